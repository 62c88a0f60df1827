//! Serves the control socket to any number of terminals at once.

use std::convert::Infallible;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use labkit_live::protocol::requests::Page;
use labkit_live::protocol::{Reply, Request};
use labkit_live::{LiveLab, Termination};
use labkit_screen::{Failure, cannot_create, cannot_read};
use labkit_text::text;
use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, Lines, Take};
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{UnixListener, UnixStream};
use tokio::sync::mpsc::unbounded_channel;

use super::edits::{Edit, Source};
use super::{Daemon, page};
use crate::daemon::node_session;
use crate::daemon::socket::json_line;
use crate::storage::files::make_private;
use crate::storage::{LabState, with_socket_path};

/// Maximum size of a request, in bytes.
const REQUEST_MAX: u64 = 1024 * 1024;
const ACCEPT_RETRY_PAUSE: Duration = Duration::from_millis(100);

type RequestLines = Lines<BufReader<Take<OwnedReadHalf>>>;

/// Binds the lab's socket. After a reset it reuses the open listener.
pub(super) fn listen(
    place: &LabState,
    open: Option<std::os::unix::net::UnixListener>,
) -> Result<UnixListener, Failure> {
    let listener = match open {
        Some(open) => UnixListener::from_std(open),
        None => with_socket_path(place, |path| {
            let listener = UnixListener::bind(path)?;
            make_private(path)?;
            Ok(listener)
        }),
    };
    listener.map_err(|error| cannot_create(&place.socket(), &error))
}

/// Serves terminals until the task is dropped.
pub(super) async fn accept(daemon: &Arc<Daemon>, listener: &UnixListener) -> Infallible {
    loop {
        labkit_sim::spawn(serve_connection(daemon.clone(), next_connection(listener).await));
    }
}

/// Like [`accept`], until the lab's files change. A command that is typed right after a save must see the new version, so
/// its connection is returned for the next world, which gets it as `waiting`.
pub(super) async fn accept_until_edit(
    daemon: &Arc<Daemon>,
    listener: &UnixListener,
    source: Option<&Source>,
    waiting: Option<std::os::unix::net::UnixStream>,
) -> (Edit, Option<std::os::unix::net::UnixStream>) {
    let Some(source) = source else { match accept(daemon, listener).await {} };
    let mut connection = waiting.and_then(|stream| UnixStream::from_std(stream).ok());
    loop {
        if source.has_changed()
            && let Some(edit) = source.reload(&daemon.lab).await
        {
            return (edit, connection.and_then(|stream| stream.into_std().ok()));
        }
        if let Some(stream) = connection {
            labkit_sim::spawn(serve_connection(daemon.clone(), stream));
        }
        connection = tokio::select! {
            biased;
            stream = next_connection(listener) => Some(stream),
            () = source.wait_for_change() => None,
        };
    }
}

async fn next_connection(listener: &UnixListener) -> UnixStream {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => return stream,
            // The process may be out of file descriptors. Other connections may close and free some.
            Err(_) => tokio::time::sleep(ACCEPT_RETRY_PAUSE).await,
        }
    }
}

/// Answers the requests on one connection, until it closes or a request takes it over.
async fn serve_connection(daemon: Arc<Daemon>, stream: UnixStream) {
    let (read, mut write) = stream.into_split();
    let mut lines = BufReader::new(read.take(REQUEST_MAX)).lines();
    let language = daemon.lab.options().language;
    while let Ok(Some(line)) = lines.next_line().await {
        daemon.lab.note_request();
        let plan = plan(&daemon.lab, &line).await;
        let stops_lab = matches!(plan, Ok(Plan::Stop(_)));
        let result = match plan {
            Ok(Plan::Restart(termination)) => return restart(&daemon, termination, lines, write),
            Ok(Plan::Execute(Request::Node(request))) => {
                return node_session::server::serve(&daemon.lab, request, without_limit(lines), write).await;
            }
            Ok(Plan::Execute(Request::Page(Page { language, notes }))) => {
                return page::serve(&daemon, language, notes, without_limit(lines), write).await;
            }
            Ok(Plan::Execute(request @ Request::CheckOnChange(_))) => tokio::select! {
                biased;
                // A client sends nothing while it waits for a change, so a finished read means that it has
                // disconnected.
                _ = lines.next_line() => return,
                result = execute(&daemon, request, &mut write) => result,
            },
            Ok(Plan::Execute(request) | Plan::Stop(request)) => execute(&daemon, request, &mut write).await,
            Err(failure) => Err(failure),
        };
        let sent = write.write_all(&json_line(&Reply::of(result, language))).await;
        if stops_lab {
            daemon.lab.end(Termination::Stop);
        }
        if sent.is_err() {
            return;
        }
    }
}

/// How the daemon handles a request.
enum Plan {
    Execute(Request),
    /// Execute the request, reply, and then stop the lab.
    Stop(Request),
    /// Restart the lab, which then replies.
    Restart(Termination),
}

/// Parses a request. If it stops or restarts the lab, saves the work first.
async fn plan(lab: &LiveLab, line: &str) -> Result<Plan, Failure> {
    let request = serde_json::from_str(line)
        .map_err(|error| Failure::usage(text!("the running lab does not support this request: {error}")))?;
    let read = |file: &str| std::fs::read(file).map_err(|error| cannot_read(Path::new(file), &error));
    let termination = lab.plan_termination(&request, &read).await?;
    Ok(match termination {
        None => Plan::Execute(request),
        Some(Termination::Stop) => Plan::Stop(request),
        Some(restart @ Termination::Restart(_)) => Plan::Restart(restart),
    })
}

/// Lifts [`REQUEST_MAX`], for a connection that carries a stream from now on.
fn without_limit(lines: RequestLines) -> impl AsyncBufRead + Unpin {
    let mut input = lines.into_inner();
    input.get_mut().set_limit(u64::MAX);
    input
}

/// Executes a request, and sends its progress and warnings meanwhile. It continues even if the terminal has gone.
async fn execute(
    daemon: &Daemon,
    request: Request,
    write: &mut OwnedWriteHalf,
) -> Result<serde_json::Value, Failure> {
    let (sender, mut events) = unbounded_channel();
    let executing = async move { daemon.lab.execute(request, &move |event| drop(sender.send(event))).await };
    let sending = async {
        while let Some(event) = events.recv().await {
            let _ = write.write_all(&json_line(&event)).await;
        }
    };
    tokio::join!(biased; executing, sending).0
}

/// Restarts the lab and passes the connection on to the new one, which replies once it is ready.
fn restart(daemon: &Daemon, termination: Termination, lines: RequestLines, write: OwnedWriteHalf) {
    let stream = lines.into_inner().into_inner().into_inner().reunite(write);
    // If the connection cannot be kept, the lab still restarts, and the client sees it close.
    *daemon.reset_for.lock() = stream.ok().and_then(|stream| stream.into_std().ok());
    daemon.lab.end(termination);
}
