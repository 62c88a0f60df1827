//! Serves the control socket to any number of terminals at once.

use std::sync::Arc;

use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, Lines, Take};
use tokio::net::unix::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{UnixListener, UnixStream};

use super::{LiveLab, journal_writer, read_snapshot, verbs};
use crate::control::{Reply, Request};
use crate::failure::Failure;
use crate::node_session;
use crate::screen::localized;
use crate::state::{LabState, make_private, with_socket_path};

/// Maximum size of a request, in bytes.
const REQUEST_MAX: u64 = 1024 * 1024;

/// Binds the lab's socket. After a reset it reuses the open listener.
pub fn listen(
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
    listener.map_err(|error| Failure::file("listen on", &place.socket(), &error))
}

/// Serves terminals until the task is dropped.
pub(super) async fn accept(live: &Arc<LiveLab>, listener: &UnixListener) {
    loop {
        match listener.accept().await {
            Ok((stream, _)) => {
                labkit_sim::spawn(serve_connection(live.clone(), stream));
            }
            // The process may be out of file descriptors. Other connections may close and free some.
            Err(_) => tokio::time::sleep(std::time::Duration::from_millis(100)).await,
        }
    }
}

async fn serve_connection(live: Arc<LiveLab>, stream: UnixStream) {
    let (read, write) = stream.into_split();
    let mut replies = ReplyWriter { write };
    let mut lines = BufReader::new(read.take(REQUEST_MAX)).lines();
    while let Ok(Some(line)) = lines.next_line().await {
        live.shared().requests += 1;
        let request: Result<Request, _> = serde_json::from_str(&line);
        let (stops, is_watching) =
            (matches!(request, Ok(Request::Stop {})), matches!(request, Ok(Request::CheckOnChange { .. })));
        let reply = match request {
            Ok(Request::Restore { ref file }) => {
                match read_snapshot(live.options.language, file, &live.options.lab) {
                    Ok(snapshot) => live.shared().restore = Some(snapshot),
                    Err(failure) => {
                        if replies.send(&failure.into()).await.is_err() {
                            return;
                        }
                        continue;
                    }
                }
                pass_to_restarted_lab(&live, lines, replies);
                return;
            }
            Ok(Request::Node(request)) => {
                let mut input = lines.into_inner();
                input.get_mut().set_limit(u64::MAX);
                let (lab, language) = (&live.session, live.options.language);
                node_session::server::serve(
                    lab.cluster(),
                    Some(lab),
                    language,
                    request,
                    input,
                    replies.write,
                )
                .await;
                return;
            }
            Ok(Request::Reset {}) => {
                pass_to_restarted_lab(&live, lines, replies);
                return;
            }
            Ok(Request::CheckOnChange { after }) => tokio::select! {
                biased;
                // A client sends nothing while it waits for a change, so a finished read means that it has
                // disconnected.
                _ = lines.next_line() => return,
                reply = verbs::check_on_change(&live, after) => reply,
            },
            Ok(request) => verbs::execute(&live, request, &mut replies).await,
            Err(error) => {
                let language = live.options.language;
                let message = localized!(
                    language,
                    "this lab does not know the request: {error}",
                    "이 실습이 모르는 요청입니다: {error}"
                );
                Err(Failure::usage(message).next(localized!(
                    language,
                    "it was started by another version of labkit; labkit stop ends it",
                    "다른 버전의 labkit으로 시작한 실습입니다. labkit stop으로 끝내세요"
                )))
            }
        };
        if !is_watching {
            journal_writer::save_changes(&live).await;
            if let Some(error) = live.journal_writer.error() {
                // If the terminal has gone, sending the reply fails, too.
                let _ = replies.send(&Reply::Warning(error)).await;
            }
        }
        let sent = replies.send(&reply.map_or_else(Reply::from, Reply::Done)).await;
        if stops {
            live.stop.notify_one();
        }
        if sent.is_err() {
            return;
        }
    }
}

/// Passes the connection on to the restarted lab, which replies once it is ready.
fn pass_to_restarted_lab(live: &LiveLab, lines: Lines<BufReader<Take<OwnedReadHalf>>>, replies: ReplyWriter) {
    let stream = lines.into_inner().into_inner().into_inner().reunite(replies.write);
    live.shared().reset_for = stream.ok().and_then(|stream| stream.into_std().ok());
    live.reset.notify_one();
}

/// Sends replies to one terminal.
pub(super) struct ReplyWriter {
    write: OwnedWriteHalf,
}

impl ReplyWriter {
    pub async fn send(&mut self, reply: &Reply) -> std::io::Result<()> {
        let mut line = serde_json::to_vec(reply).expect("replies are plain data");
        line.push(b'\n');
        self.write.write_all(&line).await
    }
}
