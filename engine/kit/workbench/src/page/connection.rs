//! Answers the messages of one page in a running lab.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_live::protocol::replies::Moved;
use labkit_live::protocol::{Property, Reply, Request};
use labkit_live::{LiveLab, Termination};
use labkit_screen::Failure;
use labkit_text::{Language, Text, text};
use serde_json::Value;
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};

use super::Channel;
use super::editor::Edits;
use super::messages::{FromPage, Outbox, ToPage, malformed};
use super::terminal::{self, Event, Size};
use crate::workstation::{self, OfferedFile};

const TERMINALS_MAX: usize = 16;

/// Sends `started` with the notes, and serves the page until it disconnects. If the future is dropped, the page's
/// terminals close, and it gets no further message.
pub fn serve<'a>(
    lab: Arc<LiveLab>,
    language: Language,
    notes: &'a [Text],
    moved: Option<Moved>,
    channel: &'a mut Channel,
) -> BoxFuture<'a, ()> {
    Box::pin(async move {
        let (sender, mut outgoing) = unbounded_channel();
        let outbox = Outbox { sender, language };
        outbox.send(&started(&lab, language, notes, moved));
        let mut student = lab.options().student.subscribe();
        let mut connection = Connection { lab, outbox, edits: Edits::default(), terminals: BTreeMap::new() };
        loop {
            tokio::select! {
                biased;
                // If the page has gone, the last branch ends the loop.
                Some(message) = outgoing.recv() => drop(channel.to_page.send(message)),
                Ok(()) = student.changed() => connection.send_student(),
                message = channel.from_page.recv() => {
                    let Some(message) = message else { return };
                    connection.receive(&message);
                }
            }
        }
    })
}

/// Returns the first message for a page, which describes the lab.
fn started(lab: &LiveLab, language: Language, notes: &[Text], moved: Option<Moved>) -> ToPage {
    let localize = |notes: &[Text]| -> Vec<String> {
        notes.iter().map(|note| note.for_language(language).to_owned()).collect()
    };
    ToPage::Started {
        lab: lab.options().lab.name().to_owned(),
        title: lab.session().lab().title.clone(),
        has_tasks: lab.session().mode().has_tasks(),
        task: lab.task_number(),
        notes: localize(notes),
        moved: moved.map(|moved| localize(&moved.notes()).join("\n")),
        programs: lab.session().lab().cluster.programs.keys().cloned().collect(),
        picture: lab.session().first_view(),
    }
}

struct Connection {
    lab: Arc<LiveLab>,
    outbox: Outbox,
    edits: Edits,
    terminals: BTreeMap<u32, UnboundedSender<Event>>,
}

impl Connection {
    /// Tells the page the student's ID, which it remembers for other labs.
    fn send_student(&self) {
        if let Some(id) = self.lab.options().student() {
            self.outbox.send(&ToPage::Student { id });
        }
    }

    /// Acts on a message of the page. An invalid one gets a warning.
    fn receive(&mut self, json: &str) {
        let message = match FromPage::parse(json) {
            Ok(message) => message,
            Err(failure) => return self.outbox.warn(&failure.message),
        };
        match message {
            FromPage::Start(_) => self.outbox.warn(&malformed("the lab has already started").message),
            // A request continues if the page disconnects, because the lab records it only at its end.
            FromPage::Request { id, request } => {
                labkit_sim::spawn(answer(self.lab.clone(), self.outbox.clone(), id, request));
            }
            FromPage::Open { terminal, columns, rows } => self.open(terminal, Size { columns, rows }),
            FromPage::Input { terminal, text } => {
                self.lab.session().note_activity();
                self.pass_on(terminal, Event::Input(text));
            }
            FromPage::Resize { terminal, columns, rows } => {
                self.pass_on(terminal, Event::Resize(Size { columns, rows }));
            }
            FromPage::Ack { terminal } => self.pass_on(terminal, Event::Ack),
            FromPage::Close { terminal } => drop(self.terminals.remove(&terminal)),
            FromPage::Edited { id, text } => self.edits.answer(id, text),
        }
    }

    /// Opens the terminal with this number. It replaces an earlier one with the same number.
    fn open(&mut self, number: u32, size: Size) {
        if let Some(cluster) = self.lab.session().real_cluster() {
            let notice = text!(
                "This lab runs on the cluster {cluster}. To work in it, run labkit shell in a terminal on your computer."
            );
            let text = notice.in_language(self.outbox.language) + "\r\n";
            return self.outbox.send(&ToPage::Output { terminal: number, text });
        }
        self.terminals.retain(|other, events| *other != number && !events.is_closed());
        if self.terminals.len() == TERMINALS_MAX {
            self.outbox.warn(&text!("a page can have at most {TERMINALS_MAX} terminals"));
            return self.outbox.send(&ToPage::Exited { terminal: number, code: 1 });
        }
        let outbox = self.outbox.clone();
        let download = move |OfferedFile { name, text }| outbox.send(&ToPage::Download { name, text });
        let workstation = workstation::open(&self.lab, self.outbox.language, Some(Arc::new(download)));
        let editor = self.edits.editor(number, self.outbox.clone());
        let node = self.lab.session().lab().terminal.clone();
        let events = terminal::open(number, size, workstation, node, editor, self.outbox.clone());
        self.terminals.insert(number, events);
    }

    /// Passes an event to a terminal. It is dropped if the terminal has closed while the message was on its way.
    fn pass_on(&self, terminal: u32, event: Event) {
        if let Some(events) = self.terminals.get(&terminal) {
            let _ = events.send(event);
        }
    }
}

/// The result of a request.
enum Answer {
    Done(Value),
    /// The lab ends after the reply.
    Ends(Termination),
}

/// Executes a request, and sends its warnings and its reply to the page.
async fn answer(lab: Arc<LiveLab>, outbox: Outbox, id: u64, request: Value) {
    lab.note_request();
    let reply = |reply| outbox.send(&ToPage::Reply { id, reply });
    let answer = execute(&lab, request, &reply).await;
    // A page may never send the requests that return these warnings. If it has gone, they wait for the next one.
    if !outbox.sender.is_closed() {
        for warning in &lab.session().take_warnings() {
            outbox.warn(warning);
        }
    }
    match answer {
        Ok(Answer::Done(value)) => reply(Reply::Done(value)),
        Ok(Answer::Ends(termination)) => {
            reply(Reply::Done(Value::Null));
            lab.end(termination);
        }
        Err(failure) => reply(Reply::of(Err(failure), outbox.language)),
    }
}

async fn execute(lab: &LiveLab, request: Value, events: &(dyn Fn(Reply) + Sync)) -> Result<Answer, Failure> {
    let request: Request = serde_json::from_value(request).map_err(|error| malformed(&error.to_string()))?;
    let refusal = || malformed("this verb is for the command line");
    if request.has(Property::NotForPages) {
        return Err(refusal());
    }
    if let Some(termination) = lab.plan_termination(&request, &|_| Err(refusal())).await? {
        return Ok(Answer::Ends(termination));
    }
    let writes_file = matches!(request, Request::WriteFile(_));
    let result = lab.execute(request, events).await?;
    // The page drops its draft when it gets the reply, and a program may hang before the next save in the background.
    if writes_file && let Err(warning) = lab.save(None).await {
        lab.session().warn(warning);
    }
    Ok(Answer::Done(result))
}
