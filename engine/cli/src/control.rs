//! Connects a terminal to a running lab. Requests and replies are JSON documents, one per line, on the lab's Unix socket.

use std::convert::Infallible;
use std::io::{self, ErrorKind};
use std::os::unix::net::UnixStream;
use std::sync::OnceLock;
use std::time::Duration;

use async_trait::async_trait;
use labkit_commands::arguments::LabSelector;
use labkit_commands::status::UP_FOLDER;
use labkit_live::protocol::{Client, Reply, Request, TypedRequest, parse_result};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::layout::format_duration;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};

use crate::progress_bar::Progress;
use crate::state::{LAB_VARIABLE, LabState, State, with_socket_path};
use crate::suspended;
use crate::terminal::variable;
use crate::unfinished::{describe_end, ended};

/// Number of connection attempts to a lab that is starting, and the time between them.
const CONNECT_ATTEMPTS: (u32, Duration) = (2000, Duration::from_millis(5));

/// The time without a reply after which a terminal shows a spinner.
const SPINNER_DELAY: Duration = Duration::from_secs(1);

/// A client of a running lab that prints progress and warnings.
pub struct Connection<'a> {
    screen: &'a Screen,
    /// A missing lab is reported at the first request, so that mistakes in the command line are reported first.
    lab: Result<LabState, Failure>,
}

impl<'a> Connection<'a> {
    pub fn to_lab(screen: &'a Screen, selector: &LabSelector) -> Connection<'a> {
        Connection { screen, lab: select_lab(selector) }
    }

    /// Connects like [`select_cluster`].
    pub fn to_cluster(screen: &'a Screen, selector: &LabSelector) -> Connection<'a> {
        Connection { screen, lab: select_cluster(selector) }
    }
}

#[async_trait]
impl Client for Connection<'_> {
    async fn send(&self, request: Request) -> Result<Value, Failure> {
        let (screen, lab) = (self.screen, self.lab.clone()?);
        let progress: OnceLock<Progress> = OnceLock::new();
        let show = |event| match event {
            Reply::Progress { done, total } => {
                let progress = progress.get_or_init(|| Progress::without_count(screen, total));
                progress.set_position(done);
                if screen.is_terminal {
                    progress.set_message(format!("{} / {}", format_duration(done), format_duration(total)));
                }
            }
            Reply::Warning(warning) => match progress.get() {
                Some(progress) => progress.suspend(|| screen.warn(warning)),
                None => screen.warn(warning),
            },
            Reply::Done(_) | Reply::Failed(_) => {}
        };
        let spin = async {
            tokio::time::sleep(SPINNER_DELAY).await;
            if let Some(activity) = activity(&request).filter(|_| screen.is_terminal) {
                progress.get_or_init(|| Progress::spinning(screen)).set_message(activity);
            }
            std::future::pending::<Infallible>().await
        };
        tokio::select! {
            biased;
            result = exchange(&lab, &request, show) => result.map_err(|error| not_responding(&lab, &error))?,
            failure = suspended::wait(&lab) => Err(failure),
            never = spin => match never {},
        }
    }
}

/// Says what a slow request waits for. Returns `None` if the request reports its own progress, or waits for news.
fn activity(request: &Request) -> Option<Text> {
    match request {
        Request::Clock(_) | Request::Step(_) | Request::CheckOnChange(_) | Request::Logs(_) => None,
        Request::Submit(_) => Some(text!("Replaying your actions on a new cluster…")),
        Request::Undo(_)
        | Request::Redo(_)
        | Request::Return(_)
        | Request::Restore(_)
        | Request::Import(_)
        | Request::ResetTask(_)
        | Request::ReturnToTask(_) => Some(text!("Restoring your work")),
        _ => Some(text!("waiting for the lab")),
    }
}

fn not_responding(lab: &LabState, error: &io::Error) -> Failure {
    let (name, log) = (&lab.name, lab.log().display().to_string());
    Failure::failed(text!("the lab {name} is not responding: {error}"))
        .next(text!("run labkit status to check whether it is still running; see the log at {log}"))
}

/// Sends a request to a running lab and waits for its result.
pub fn ask<R: TypedRequest<Reply: DeserializeOwned>>(
    screen: &Screen,
    lab: &LabState,
    request: R,
) -> Result<R::Reply, Failure> {
    parse_result(block_on(Connection { screen, lab: Ok(lab.clone()) }.send(request.into()))?)
}

/// Sends a request and returns its result, or `None` if the lab has ended or is restarting. Warnings are dropped: the lab
/// repeats them for the next command.
pub async fn ask_if_running<R: TypedRequest<Reply: DeserializeOwned>>(
    lab: &LabState,
    request: R,
) -> Result<Option<R::Reply>, Failure> {
    exchange(lab, &request.into(), drop).await.ok().map(|result| parse_result(result?)).transpose()
}

/// Sends a request, and passes the replies before the last one to `on_event`.
async fn exchange(
    lab: &LabState,
    request: &Request,
    on_event: impl Fn(Reply),
) -> io::Result<Result<Value, Failure>> {
    let stream = connect(lab).await?;
    stream.set_nonblocking(true)?;
    let mut stream = tokio::net::UnixStream::from_std(stream)?;
    stream.write_all(&json_line(request)).await?;
    let mut lines = BufReader::new(stream).lines();
    while let Some(line) = lines.next_line().await? {
        match serde_json::from_str(&line)? {
            Reply::Done(value) => return Ok(Ok(value)),
            Reply::Failed(error) => return Ok(Err(error.into())),
            event => on_event(event),
        }
    }
    Err(ErrorKind::UnexpectedEof.into())
}

/// Opens a connection. Waits for the socket of a lab that another terminal has just started.
pub async fn connect(lab: &LabState) -> io::Result<UnixStream> {
    let open = || with_socket_path(lab, |path| UnixStream::connect(path));
    for _ in 0..CONNECT_ATTEMPTS.0 {
        match open() {
            Err(error) if error.kind() == ErrorKind::NotFound && lab.is_running() => {}
            outcome => return outcome,
        }
        tokio::time::sleep(CONNECT_ATTEMPTS.1).await;
    }
    open()
}

/// Encodes a message for the socket.
pub fn json_line(message: &impl Serialize) -> Vec<u8> {
    let mut line = serde_json::to_vec(message).expect("messages are plain data");
    line.push(b'\n');
    line
}

/// Runs a future outside a simulated world.
pub fn block_on<T>(work: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.map_err(|error| Failure::failed(text!("cannot start the event loop: {error}")))?.block_on(work)
}

/// Selects the lab for a command that needs no tasks. Fails if the lab cannot respond.
pub fn select_cluster(selector: &LabSelector) -> Result<LabState, Failure> {
    let lab = find_cluster(selector)?;
    suspended::refuse(&lab)?;
    Ok(lab)
}

/// Finds the cluster of `labkit up` if this terminal has its variables, else a lab.
pub fn find_cluster(selector: &LabSelector) -> Result<LabState, Failure> {
    terminals_cluster().filter(|_| selector.name.is_none()).map_or_else(|| find_lab(selector), Ok)
}

/// Returns the running cluster of `labkit up` whose variables this terminal has.
pub fn terminals_cluster() -> Option<LabState> {
    LabState::in_folder(variable(UP_FOLDER)?.into()).filter(LabState::is_running)
}

/// Selects the lab that a command is for. Fails if the lab cannot respond.
pub fn select_lab(selector: &LabSelector) -> Result<LabState, Failure> {
    let lab = find_lab(selector)?;
    suspended::refuse(&lab)?;
    Ok(lab)
}

/// Finds the lab that a command is for: the named one, else the lab of this terminal (`LABKIT_LAB`, set by the lab's
/// env file), else the only running lab. If the terminal's lab has ended, no other lab is selected: a second `labkit
/// stop` must not stop a different lab. Clusters of `labkit up` count only if no other lab is running.
pub fn find_lab(selector: &LabSelector) -> Result<LabState, Failure> {
    let state = State::open()?;
    let (wanted, own) = (selector.name.as_deref(), variable(LAB_VARIABLE));
    let mut running = state.running();
    if let Some(index) = running.iter().position(|lab| Some(lab.name.as_str()) == wanted.or(own.as_deref())) {
        return Ok(running.swap_remove(index));
    }
    if let Some(wanted) = wanted {
        return Err(not_running(wanted, &running));
    }
    if running.iter().any(|lab| lab.mode().has_tasks()) {
        running.retain(|lab| lab.mode().has_tasks());
    }
    match (own, running.as_slice()) {
        (_, []) => Err(no_lab_running(&state)),
        (Some(own), _) => Err(terminals_lab_not_running(&own, &running)),
        (None, [_]) => Ok(running.remove(0)),
        (None, _) => Err(several_running(&running)),
    }
}

fn names(running: &[LabState]) -> String {
    running.iter().map(|lab| lab.name.as_str()).collect::<Vec<_>>().join(", ")
}

fn not_running(wanted: &str, running: &[LabState]) -> Failure {
    let message = text!("the lab {wanted} is not running");
    Failure::usage(message).next(match names(running).as_str() {
        "" => format!("labkit shell {wanted}").into(),
        names => text!("currently running: {names}"),
    })
}

fn no_lab_running(state: &State) -> Failure {
    let message = text!("no lab is running");
    let ended = ended(state);
    let terminals_lab = variable(LAB_VARIABLE);
    let of_terminal = ended.iter().find(|(saved, _)| Some(&saved.lab) == terminals_lab.as_ref());
    let next = match of_terminal.or_else(|| ended.iter().find(|(_, latest)| latest.is_unfinished())) {
        Some((saved, found)) => {
            let (end, word) = (describe_end(&saved.lab, found), shell_quoted(&found.lab_argument));
            text!("{end}; to continue, run labkit shell {word}")
        }
        None => text!("labkit shell LAB (run labkit to list the labs)"),
    };
    Failure::usage(message).next(next)
}

fn terminals_lab_not_running(own: &str, running: &[LabState]) -> Failure {
    let message = text!("this terminal belongs to the lab {own}, which is not running");
    let (first, names) = (&running[0].name, names(running));
    Failure::usage(message).next(text!("currently running: {names}. Pass --lab {first} for one command, or run labkit shell {first} to switch this terminal to that lab"))
}

fn several_running(running: &[LabState]) -> Failure {
    let names = names(running);
    let message = text!("several labs are running: {names}");
    let first = &running[0].name;
    let next = text!(
        "select a lab with --lab {first}, or run labkit shell {first} to use that lab for every command in this terminal"
    );
    Failure::usage(message).next(next)
}
