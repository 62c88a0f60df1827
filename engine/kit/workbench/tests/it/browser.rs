//! Plays the part of a page whose lab runs in a worker.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use labkit_course::LabFolder;
use labkit_sim::Pace;
use labkit_work::{Changes, Work};
use labkit_workbench::page::{Channel, Standalone, Start};
use serde_json::{Value, json};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender};

use crate::student::VirtualMachine;

/// The shell switches bracketed paste mode on when it waits at its prompt.
pub const PROMPT: &str = "\u{1b}[?2004h";

pub struct Page {
    lab: Option<Standalone>,
    to_lab: UnboundedSender<String>,
    from_lab: UnboundedReceiver<String>,
    /// Messages that no test has asked for yet.
    pub unread: Vec<Value>,
    /// The work that the page has stored.
    pub work: Option<String>,
    records: Changes,
}

/// Returns `start` with further fields.
pub fn start_message(lab: &LabFolder, fields: Value) -> String {
    let mut start = json!({"type": "start", "lab": lab.name(), "language": "en", "computer": "browser", "storageKey": "key"});
    let Value::Object(fields) = fields else { panic!("{fields} is not an object") };
    start.as_object_mut().unwrap().extend(fields);
    start.to_string()
}

impl Page {
    /// Sends `start` with further fields.
    pub fn open(lab: LabFolder, fields: Value) -> Page {
        static SECRETS: AtomicU64 = AtomicU64::new(1);
        let start = Start::parse(&start_message(&lab, fields)).unwrap();
        let stored = Work::new(lab.name()).merge_lines(start.work.as_deref().unwrap_or_default().as_bytes());
        let records = stored.map(|merged| merged.changes).unwrap_or_default();
        let (channel, to_lab, from_lab) = Channel::open();
        let secret = SECRETS.fetch_add(1, Ordering::Relaxed);
        let lab = Standalone::new(&start, lab, Arc::new(VirtualMachine), channel, secret);
        Page { lab, to_lab, from_lab, unread: Vec::new(), work: start.work, records }
    }

    /// Runs the lab's next world until `work` ends. `work` gets the message `started`.
    pub fn in_world<T>(&mut self, work: impl AsyncFnOnce(&mut Page, Value) -> T) -> T {
        let lab = self.lab.take().expect("the lab continues");
        let secret = lab.secret();
        labkit_sim::run_with_secret(Pace::Virtual, lab.seed().unwrap_or(1), secret, |world| async move {
            let running = labkit_sim::spawn(lab.run(world.clone()));
            let started = self.receive("started").await;
            let result = work(self, started).await;
            if running.is_finished() {
                self.lab = running.await.unwrap();
            }
            assert_eq!(world.bugs(), [""; 0]);
            result
        })
    }

    /// Returns the message of a lab that could not start.
    pub fn refusal(mut self) -> Value {
        assert!(self.lab.is_none());
        self.from_lab.try_recv().unwrap().parse().unwrap()
    }

    pub fn send(&self, message: Value) {
        self.to_lab.send(message.to_string()).unwrap();
    }

    /// Returns the next message of a type.
    pub async fn receive(&mut self, kind: &str) -> Value {
        loop {
            if let Some(index) = self.unread.iter().position(|message| message["type"] == kind) {
                return self.unread.remove(index);
            }
            let next = tokio::time::timeout(Duration::from_secs(20), self.from_lab.recv()).await;
            self.keep(&next.ok().flatten().unwrap_or_else(|| panic!("no {kind}, but {:?}", self.unread)));
        }
    }

    /// Lets a second pass.
    pub async fn wait(&mut self) {
        tokio::time::sleep(Duration::from_secs(1)).await;
        while let Ok(message) = self.from_lab.try_recv() {
            self.keep(&message);
        }
    }

    fn keep(&mut self, message: &str) {
        let mut message: Value = message.parse().unwrap();
        if message["type"] == "saved" {
            self.records.extend(serde_json::from_value(message["changes"].take()).unwrap());
            self.work = Some(self.records.to_text());
        } else {
            self.unread.push(message);
        }
    }

    /// Returns the last reply to a request.
    pub async fn request(&mut self, request: Value) -> Value {
        self.send(json!({"type": "request", "id": 7, "request": request}));
        loop {
            let mut message = self.receive("reply").await;
            assert_eq!(message["id"], 7);
            if ["done", "failed"].iter().any(|last| message["reply"].get(last).is_some()) {
                return message["reply"].take();
            }
        }
    }

    pub async fn open_terminal(&mut self, terminal: u32) {
        self.send(json!({"type": "open", "terminal": terminal, "columns": 120, "rows": 30}));
        self.read_until(PROMPT).await;
    }

    /// Types into the first terminal.
    pub fn press(&self, text: &str) {
        self.send(json!({"type": "input", "terminal": 1, "text": text}));
    }

    /// Reads and acknowledges the output of all terminals.
    pub async fn read_until(&mut self, end: &str) -> String {
        let mut printed = String::new();
        loop {
            let output = self.receive("output").await;
            self.send(json!({"type": "ack", "terminal": output["terminal"]}));
            let start = printed.floor_char_boundary(printed.len().saturating_sub(end.len()));
            printed += output["text"].as_str().unwrap();
            if printed[start..].contains(end) {
                return printed;
            }
        }
    }

    /// Returns the output up to the next prompt.
    async fn output(&mut self) -> String {
        let printed = self.read_until(PROMPT).await;
        // The echo of the command line ends with the end of bracketed paste mode.
        printed.split_once("\u{1b}[?2004l").map_or(&*printed, |(_, output)| output).to_owned()
    }

    /// Checks the output up to the next prompt.
    pub async fn expect(&mut self, text: &str) {
        let output = self.output().await;
        assert!(output.contains(text), "{text:?} is not in:\n{output}");
    }

    /// Runs a command in the first terminal, and returns its output.
    pub async fn run(&mut self, line: &str) -> String {
        self.press(&format!("{line}\r"));
        self.output().await
    }

    /// Runs a command in the first terminal, and checks its output.
    pub async fn check(&mut self, line: &str, text: &str) {
        self.press(&format!("{line}\r"));
        self.expect(text).await;
    }
}
