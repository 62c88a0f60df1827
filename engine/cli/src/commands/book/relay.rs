//! Connects a page to the lab that it asks for. The lab runs in a background process, as with `labkit start`, so it
//! outlives the page and the server, and `labkit shell` can join it.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use labkit_daemon::{connect, json_line, serve_practice_exam};
use labkit_live::protocol::{Reply, Request, requests};
use labkit_screen::{Failure, Screen, Terminal};
use labkit_storage::{LabState, State, suspended};
use labkit_text::{Language, Text, text};
use labkit_workbench::page::{self, Channel, Start, TodayRequest};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;

use crate::arguments::Global;
use crate::commands::start::{self, StartArguments};
use crate::course;
use crate::random::random_seed;

/// Maximum time between the end of a lab's socket and the end of its process.
const END_TIMEOUT: Duration = Duration::from_secs(10);

/// A question runs with the stack of a lab that has its own process.
const EXAM_STACK_BYTES: usize = 8 << 20;

/// The labs of the book that is served.
pub struct Labs {
    pub global: Global,
    /// A page can start only its labs, and drills. It cannot name a folder.
    pub book: super::edits::SharedBook,
}

/// Keeps the start of a lab from printing anything but warnings.
#[derive(Debug)]
struct NoTerminal;

impl Terminal for NoTerminal {
    fn write_output(&self, _: &str) {}

    fn write_error(&self, text: &str) {
        crate::terminal::print_error(text.trim_end());
    }
}

impl Labs {
    /// Waits for the page's `start`, and serves it.
    pub async fn serve(self: Arc<Self>, mut channel: Channel) {
        let Some(first) = channel.from_page.recv().await else { return };
        if page::is_question(&first) {
            let _ = channel.to_page.send(page::answer(&first));
            return;
        }
        if let Some(kind) = page::ExamMessage::of(&first) {
            let serve = move || serve_practice_exam(kind, &first, self.global.course.as_deref(), channel);
            let _ = std::thread::Builder::new().stack_size(EXAM_STACK_BYTES).spawn(serve);
            return;
        }
        if let Some(request) = TodayRequest::parse(&first) {
            let answer =
                move || labkit_today::page::answer(self.global.course.as_deref(), &request, random_seed());
            if let Ok(reply) = tokio::task::spawn_blocking(answer).await {
                let _ = channel.to_page.send(reply);
            }
            return;
        }
        let start = match Start::parse(&first) {
            Ok(start) => start,
            Err(failure) => {
                let _ = channel.to_page.send(page::stopped(&failure, Language::En));
                return;
            }
        };
        let Some(name) = start.lab.clone() else {
            // A world needs a thread of its own, which must not keep the server from exiting.
            let _ = std::thread::Builder::new().spawn(move || labkit_daemon::run_playground(start, channel));
            return;
        };
        let language = start.language;
        let started = tokio::task::spawn_blocking(move || self.start(&name, start)).await;
        let failure = match started.unwrap_or_else(|error| Err(Failure::bug(error.to_string()))) {
            Ok((lab, notes)) => relay(&lab, language, notes, &mut channel).await,
            Err(failure) => Some(failure),
        };
        let last_message = match failure {
            Some(failure) => page::stopped(&failure, language),
            None => page::ended(),
        };
        let _ = channel.to_page.send(last_message);
    }

    /// Starts or continues a lab, unless it is running. Returns it with the notes for the page.
    fn start(&self, name: &str, start: Start) -> Result<(LabState, Vec<Text>), Failure> {
        if !self.book.lock().labs.iter().any(|lab| lab == name) && !labkit_course::drills::is_drawn(name) {
            return Err(Failure::usage(text!("this book has no lab {name}")));
        }
        let place = State::open()?.lab(name);
        let found = course::find(&self.global, name);
        let screen = Screen::new(Arc::new(NoTerminal), start.language);
        if place.is_running() {
            // The lab's files may have errors by now, which do not affect the running lab.
            if let Ok(found) = &found {
                start::require_same_lab(&place, found)?;
            }
            suspended::refuse(&place)?;
            let mut notes = Vec::new();
            if let Some(student) = &start.student
                && let Err(refusal) = start::join_as(&screen, &place, student)
            {
                notes.push(refusal.message);
                notes.extend(refusal.next);
            }
            return Ok((place, notes));
        }
        let arguments = StartArguments {
            lab: name.to_owned(),
            student: start.student,
            pace: Some(start::Pace::Student),
            ..Default::default()
        };
        match start::continue_or_start(&screen, &self.global, &arguments, found?, &place) {
            Ok(started) => Ok((place, started.into_messages())),
            // Another page has started it at the same time.
            Err(_) if place.is_running() => Ok((place, Vec::new())),
            Err(failure) => Err(failure),
        }
    }
}

/// Passes messages between the page and the lab until the lab ends. The lab closes its connections when it restarts.
async fn relay(
    lab: &LabState,
    language: Language,
    mut notes: Vec<Text>,
    channel: &mut Channel,
) -> Option<Failure> {
    loop {
        let request = Request::Page(requests::Page { language, notes: std::mem::take(&mut notes) });
        match relay_to_world(lab, &request, channel).await {
            Ok(None) => drop(channel.to_page.send(page::restarting())),
            Ok(Some(refusal)) => return Some(refusal),
            Err(_) => {
                // The page may start the lab again as soon as it gets `stopped`.
                let lab = lab.clone();
                let _ = tokio::task::spawn_blocking(move || lab.wait_until_ended(END_TIMEOUT)).await;
                return None;
            }
        }
    }
}

/// Fails if the lab has ended. A lab of an older version refuses the request.
async fn relay_to_world(
    lab: &LabState,
    request: &Request,
    channel: &mut Channel,
) -> io::Result<Option<Failure>> {
    let stream = connect(lab).await?;
    stream.set_nonblocking(true)?;
    let (read, mut write) = UnixStream::from_std(stream)?.into_split();
    write.write_all(&json_line(request)).await?;
    let mut lines = BufReader::new(read).lines();
    let started = lines.next_line().await?.ok_or(io::ErrorKind::UnexpectedEof)?;
    if let Ok(Reply::Failed(refusal)) = serde_json::from_str(&started) {
        return Ok(Some(refusal.into()));
    }
    // These messages were meant for the previous world.
    while channel.from_page.try_recv().is_ok() {}
    let _ = channel.to_page.send(started);
    let receiving = async {
        while let Ok(Some(line)) = lines.next_line().await {
            let _ = channel.to_page.send(line);
        }
    };
    let sending = async {
        while let Some(message) = channel.from_page.recv().await {
            // JSON has line breaks only between its tokens. After an error, `receiving` ends.
            let _ = write.write_all((message.replace('\n', " ") + "\n").as_bytes()).await;
        }
    };
    tokio::select! {
        biased;
        () = receiving => Ok(None),
        () = sending => Err(io::ErrorKind::BrokenPipe.into()),
    }
}
