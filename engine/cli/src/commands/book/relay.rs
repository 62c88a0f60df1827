//! Connects a page to the lab that it asks for. The lab runs in a background process, as with `labkit start`, so it
//! outlives the page and the server, and `labkit shell` can join it.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use labkit_live::protocol::{Request, requests};
use labkit_local::daemon::{connect, json_line, serve_practice_exam};
use labkit_local::storage::{LabState, State, suspended};
use labkit_screen::{Failure, Screen, Terminal};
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

/// A lab that a page can connect to.
struct RunningLab {
    place: LabState,
    /// Messages about its start, which the page shows once.
    notes: Vec<Text>,
}

impl Labs {
    /// Serves one connection. The page's first message says what it wants.
    pub async fn serve(self: Arc<Self>, mut channel: Channel) {
        let Some(first) = channel.from_page.recv().await else { return };
        if page::is_question(&first) {
            send(&channel, page::answer(&first));
        } else if let Some(kind) = page::ExamMessage::of(&first) {
            let serve = move || serve_practice_exam(kind, &first, self.global.course.as_deref(), channel);
            // If no thread can be started, the channel is dropped, which disconnects the page.
            let _ = std::thread::Builder::new().stack_size(EXAM_STACK_BYTES).spawn(serve);
        } else if let Some(request) = TodayRequest::parse(&first) {
            let answer = move || {
                labkit_local::today::page::answer(self.global.course.as_deref(), &request, random_seed())
            };
            // A panic has already been printed.
            if let Ok(reply) = tokio::task::spawn_blocking(answer).await {
                send(&channel, reply);
            }
        } else {
            match Start::parse(&first) {
                Ok(start) => self.serve_lab(start, channel).await,
                Err(failure) => send(&channel, page::stopped(&failure, Language::En)),
            }
        }
    }

    /// Starts a lab or a playground, and connects the page to it until it ends.
    async fn serve_lab(self: Arc<Self>, start: Start, mut channel: Channel) {
        let Some(name) = start.lab.clone() else {
            // A world needs a thread of its own, which must not keep the server from exiting. As above, a failure
            // disconnects the page.
            let _ = std::thread::Builder::new()
                .spawn(move || labkit_local::daemon::run_playground(start, channel));
            return;
        };
        let language = start.language;
        let started = tokio::task::spawn_blocking(move || self.start(&name, start)).await;
        let ended = match started.unwrap_or_else(|error| Err(Failure::bug(error.to_string()))) {
            Ok(lab) => relay(lab, language, &mut channel).await,
            Err(failure) => Err(failure),
        };
        match ended {
            Ok(()) => send(&channel, page::ended()),
            Err(failure) => send(&channel, page::stopped(&failure, language)),
        }
    }

    /// Starts or continues a lab, unless it is running.
    fn start(&self, name: &str, start: Start) -> Result<RunningLab, Failure> {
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
            return join(&screen, place, start.student.as_deref());
        }
        let arguments = StartArguments {
            lab: name.to_owned(),
            student: start.student.clone(),
            pace: Some(start::Pace::Student),
            ..Default::default()
        };
        match start::continue_or_start(&screen, &self.global, &arguments, found?, &place) {
            Ok(started) => Ok(RunningLab { place, notes: started.into_messages() }),
            // Another page has started it at the same time.
            Err(_) if place.is_running() => join(&screen, place, start.student.as_deref()),
            Err(failure) => Err(failure),
        }
    }
}

/// Fails if the running lab has the work of another student than the page's.
fn join(screen: &Screen, place: LabState, student: Option<&str>) -> Result<RunningLab, Failure> {
    if let Some(student) = student {
        start::join_as(screen, &place, student)?;
    }
    Ok(RunningLab { place, notes: Vec::new() })
}

/// Passes messages between the page and the lab until either ends. Reconnects when the lab restarts.
async fn relay(lab: RunningLab, language: Language, channel: &mut Channel) -> Result<(), Failure> {
    let RunningLab { place, mut notes } = lab;
    place.require_same_release()?;
    loop {
        let request = Request::Page(requests::Page { language, notes: std::mem::take(&mut notes) });
        if relay_one_connection(&place, &request, channel).await.is_err() {
            break;
        }
        send(channel, page::restarting());
    }
    // The page may start the lab again as soon as it learns of the end, so the process gets time to exit.
    let _ = tokio::task::spawn_blocking(move || place.wait_until_ended(END_TIMEOUT)).await;
    Ok(())
}

/// Sends a message to the page. A page that has been closed needs none.
fn send(channel: &Channel, message: String) {
    let _ = channel.to_page.send(message);
}

/// Passes messages until the lab closes the connection, as it does when it restarts. Fails if the lab or the page has gone.
async fn relay_one_connection(lab: &LabState, request: &Request, channel: &mut Channel) -> io::Result<()> {
    let stream = connect(lab).await?;
    stream.set_nonblocking(true)?;
    let (read, mut write) = UnixStream::from_std(stream)?.into_split();
    write.write_all(&json_line(request)).await?;
    let mut lines = BufReader::new(read).lines();
    let started = lines.next_line().await?.ok_or(io::ErrorKind::UnexpectedEof)?;
    // These messages were meant for the previous world.
    while channel.from_page.try_recv().is_ok() {}
    send(channel, started);
    let receiving = async {
        while let Ok(Some(line)) = lines.next_line().await {
            // If the page has gone, `sending` ends.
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
        () = receiving => Ok(()),
        () = sending => Err(io::ErrorKind::BrokenPipe.into()),
    }
}
