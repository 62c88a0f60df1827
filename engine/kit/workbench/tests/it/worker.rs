//! Tests a lab in a worker. A native test cannot copy memory, so its checkpoint is a lab that has had no turn since, while
//! a second one has continued the work. `tests/engine` tests real checkpoints.

use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_course::LabFolder;
use labkit_live::session::WorkPosition;
use labkit_work::Changes;
use labkit_workbench::page::{GradingJob, Platform, Start, WorkerLab, playground};
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

use crate::browser::{PROMPT, start_message};
use crate::student::tiny_lab;

const LAB: &str = "\
cluster: {etcd: {members: 1}}
tasks:
  - id: only
    hints: [First hint., Second hint.]
    checks:
      - {id: a, title: A, points: 1, etcd: {keys: [{key: a, value: x}]}}
      - {id: count, title: Count, points: 2, answer: {id: count, equals: '1', tries: 1}}
";

#[derive(Default)]
struct ScriptedTime(Mutex<Duration>);

impl Platform for ScriptedTime {
    fn uptime(&self) -> Duration {
        *self.0.lock()
    }

    fn calendar(&self) -> fn() -> Timestamp {
        || Timestamp::UNIX_EPOCH
    }

    fn random(&self) -> u64 {
        1 << 20
    }
}

/// A page with its worker.
struct Tab {
    lab: WorkerLab,
    folder: LabFolder,
    time: Arc<ScriptedTime>,
    from_lab: UnboundedReceiver<String>,
    to_lab: Vec<Value>,
    records: Changes,
    unread: Vec<Value>,
}

fn start(lab: &LabFolder, records: &Changes, mut fields: Value) -> String {
    fields["work"] = records.to_text().into();
    start_message(lab, fields)
}

impl Tab {
    fn open(folder: LabFolder, records: Changes) -> Tab {
        let (output, from_lab) = unbounded_channel();
        let time = Arc::new(ScriptedTime::default());
        let start = Start::parse(&start(&folder, &records, json!({}))).unwrap();
        let lab = WorkerLab::new(start, folder.clone(), time.clone(), output).unwrap();
        Tab { lab, folder, time, from_lab, to_lab: Vec::new(), records, unread: Vec::new() }.with_terminal()
    }

    /// Runs a command in a new lab, up to its checkpoint. Also returns a tab that continues the work.
    fn checkpoint(folder: LabFolder, line: &str) -> (Tab, WorkPosition, Tab) {
        let mut tab = Tab::open(folder, Changes::default());
        tab.receive("store");
        tab.check(line, "");
        let position = serde_json::from_value(tab.receive("store")["position"].take()).unwrap();
        let later = Tab::open(tab.folder.clone(), tab.records.clone());
        (tab, position, later)
    }

    fn resume(self, input: &str) -> Option<Tab> {
        let (output, from_lab) = unbounded_channel();
        let lab = self.lab.resume(input, output)?;
        let tab = Tab { lab, from_lab, unread: Vec::new(), ..self }.with_terminal();
        assert_eq!(tab.count("replaying"), 0);
        Some(tab)
    }

    /// Resumes with the work of another tab.
    fn reload(self, other: &mut Tab, fields: Value) -> Option<Tab> {
        other.idle(1);
        let start = start(&self.folder, &other.records, fields);
        Tab { records: other.records.clone(), ..self }.resume(&start)
    }

    /// Runs a command that moves, and returns the input for a checkpoint.
    fn hand_over(&mut self, line: &str, position: &WorkPosition) -> Option<String> {
        self.enter(line);
        self.receive("move");
        self.lab.hand_over(std::slice::from_ref(position));
        let reply: Value = self.from_lab.try_recv().ok()?.parse().unwrap();
        Some(reply["input"].as_str().unwrap().to_owned())
    }

    fn with_terminal(mut self) -> Tab {
        let started = self.receive("started");
        self.unread.push(started);
        self.to_lab.push(json!({"type": "open", "terminal": 1, "columns": 200, "rows": 30}));
        self.read_to_prompt();
        self
    }

    fn turn(&mut self) {
        let pause = self.lab.turn(self.to_lab.drain(..).map(|message| message.to_string()).collect());
        *self.time.0.lock() += pause.expect("the lab runs").max(Duration::from_millis(1));
        while let Ok(message) = self.from_lab.try_recv() {
            let mut message: Value = message.parse().unwrap();
            if message["type"] == "saved" {
                self.records.extend(serde_json::from_value(message["changes"].take()).unwrap());
            } else {
                self.unread.push(message);
            }
        }
    }

    fn idle(&mut self, seconds: u64) {
        let end = self.time.uptime() + Duration::from_secs(seconds);
        while self.time.uptime() < end {
            self.turn();
        }
    }

    #[track_caller]
    fn receive(&mut self, kind: &str) -> Value {
        for _ in 0..500 {
            if let Some(index) = self.unread.iter().position(|message| has_kind(message, kind)) {
                return self.unread.remove(index);
            }
            self.turn();
        }
        panic!("no {kind}, but {:?}", self.unread)
    }

    fn count(&self, kind: &str) -> usize {
        self.unread.iter().filter(|message| has_kind(message, kind)).count()
    }

    fn enter(&mut self, line: &str) {
        self.to_lab.push(json!({"type": "input", "terminal": 1, "text": format!("{line}\r")}));
    }

    /// Returns the output after the echo of the command line.
    fn read_to_prompt(&mut self) -> String {
        let mut printed = String::new();
        while !printed.contains(PROMPT) {
            printed += self.receive("output")["text"].as_str().unwrap();
            self.to_lab.push(json!({"type": "ack", "terminal": 1}));
        }
        printed.rsplit("\u{1b}[?2004l").next().unwrap().replace('\r', "")
    }

    #[track_caller]
    fn check(&mut self, line: &str, expected: &str) {
        self.enter(line);
        let printed = self.read_to_prompt();
        assert!(printed.contains(expected), "{expected:?} is not in:\n{printed}");
    }
}

fn has_kind(message: &Value, kind: &str) -> bool {
    message["type"] == kind || message["worker"] == kind
}

#[test]
fn a_checkpoint_catches_up_with_newer_steps_hints_and_files() {
    let (checkpoint, _, mut later) =
        Tab::checkpoint(tiny_lab(LAB), "etcdctl put a x; echo old | tee note gone");
    later.check("labkit clock +5m; etcdctl put b y; echo new > note; rm gone; labkit hint", "First hint.");
    let mut tab = checkpoint.reload(&mut later, json!({})).unwrap();
    tab.check("etcdctl get b; echo *; cat note", "b\ny\nnote\nnew\n");
    tab.check("labkit hint", "Second hint.");
    tab.check("etcdctl put c z", "OK");
    tab.idle(1);
    // Each step is in the work once.
    Tab::open(tiny_lab(LAB), tab.records).check("etcdctl get c -w json", r#""revision":4"#);
}

#[test]
fn a_checkpoint_fits_a_command_that_arrived_while_it_was_stored() {
    let mut first = Tab::open(tiny_lab(LAB), Changes::default());
    first.idle(1);
    let [mut checkpoint, mut tab] = [(); 2].map(|()| Tab::open(tiny_lab(LAB), first.records.clone()));
    assert_eq!(checkpoint.receive("store"), tab.receive("store"));
    tab.check("etcdctl put a x", "OK");
    checkpoint.reload(&mut tab, json!({})).expect("the checkpoint fits").check("etcdctl get a", "a\nx\n");
}

#[test]
fn a_checkpoint_fits_only_its_own_student_language_and_programs() {
    for fields in [
        json!({"student": "1002"}),
        json!({"language": "ko"}),
        json!({"lab": "other"}),
        json!({"forbidden": ["1"]}),
        json!({"startsOver": true}),
    ] {
        let (checkpoint, _, mut later) = Tab::checkpoint(tiny_lab(LAB), "etcdctl put a x");
        assert!(checkpoint.reload(&mut later, fields.clone()).is_none(), "{fields}");
    }
}

#[test]
fn a_checkpoint_with_a_command_that_was_undone_does_not_fit() {
    let (checkpoint, position, mut later) = Tab::checkpoint(tiny_lab(LAB), "etcdctl put a x");
    assert_eq!(later.hand_over("labkit undo", &position), None);
    later.unread.clear();
    let mut later = later.with_terminal();
    later.check("sleep 30; etcdctl put a y", "OK");
    assert!(checkpoint.reload(&mut later, json!({})).is_none());
}

#[test]
fn undo_hands_over_the_tries_and_the_whole_disk_and_ends_old_jobs() {
    let line = "etcdctl put a x; (sleep 20; etcdctl put a job) &";
    let (checkpoint, position, mut later) = Tab::checkpoint(tiny_lab(LAB), line);
    later.check("mkdir empty; echo kept > /tmp/file; ln -s /tmp/file link", "");
    later.check("labkit answer count 2; labkit check", "");
    let mut tab = checkpoint.resume(&later.hand_over("labkit undo", &position).unwrap()).unwrap();
    let started = tab.receive("started");
    assert!(started["moved"].as_str().unwrap().starts_with("Undid: labkit answer count"), "{started}");
    assert_eq!(started["notes"], json!([]));
    tab.check("sleep 30; echo *; cat link; etcdctl get a", "empty link\nkept\na\nx\n");
    tab.check("labkit answer count 1", "takes no more answers");
}

#[test]
fn the_playground_is_resumed_and_undone_like_a_lab() {
    let (checkpoint, position, mut later) = Tab::checkpoint(playground(None), "kubectl create configmap one");
    later.check("kubectl create configmap two; kubectl delete configmap one", "deleted");
    later.check("labkit history", "kubectl delete configmap one");
    later.check("labkit reset --task", "the playground has no tasks");
    let mut tab = checkpoint.resume(&later.hand_over("labkit undo", &position).unwrap()).unwrap();
    tab.check("kubectl get configmap one two -o name", "configmap/one\nconfigmap/two\n");
}

#[test]
fn only_changes_cause_checkpoints() {
    let mut tab = Tab::open(tiny_lab(LAB), Changes::default());
    tab.receive("store");
    for line in ["ls", "etcdctl put a x", "ls", "ls"] {
        tab.check(line, "");
    }
    tab.idle(120);
    assert_eq!((tab.count("keep"), tab.count("store")), (1, 1));
}

#[test]
fn the_lab_answers_during_a_grading_and_survives_its_failure() {
    let mut tab = Tab::open(tiny_lab(LAB), Changes::default());
    tab.check("etcdctl put a x", "OK");
    let submit = json!({"type": "request", "id": 1, "request": {"verb": "submit"}});
    tab.to_lab.push(submit.clone());
    let id = tab.receive("grade")["id"].take();
    tab.check("etcdctl get a", "x");
    tab.to_lab.push(json!({"graded": {"id": id, "outcome": {"error": "out of memory"}}}));
    let message = tab.receive("reply")["reply"]["failed"]["message"].take();
    assert_eq!(message, "the browser could not replay your work: out of memory");

    tab.to_lab.push(submit);
    let request = tab.receive("grade");
    let job: GradingJob = serde_json::from_str(request["job"].as_str().unwrap()).unwrap();
    let sent = Mutex::new(Vec::<Value>::new());
    job.run(&tab.folder, &|message| sent.lock().push(message.parse().unwrap()));
    let sent = sent.into_inner();
    let [.., progress, result] = sent.as_slice() else { panic!("{sent:?}") };
    assert_eq!(progress["done"].as_u64().unwrap(), progress["total"]);
    tab.to_lab.push(json!({"graded": {"id": request["id"], "outcome": {"report": result["report"]}}}));
    assert_eq!(tab.receive("reply")["reply"]["done"]["points"], 1);
}
