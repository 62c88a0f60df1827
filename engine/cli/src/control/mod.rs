//! The protocol between terminals and a running lab: one JSON document per line over the lab's Unix socket. The lab
//! answers a request with any number of `progress` lines, then with `done` or `failed`.

#[path = "../../../live/src/protocol/replies.rs"]
pub mod replies;

use std::io::{BufRead, BufReader, ErrorKind, Write};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::time::Duration;

use labkit_cluster::network::Protocol;
use labkit_lab::steps::Raft;
use labkit_lab::{ObjectOrKey, Query};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::daemon::shell_quoted;
use crate::failure::{Exit, Failure, process_language};
use crate::node_session::NodeRequest;
use crate::screen::{Screen, localized};
use crate::state::{LabState, State, with_socket_path};
use crate::unfinished::{describe_end, unfinished};

/// A request from a terminal.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "verb", rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub enum Request {
    Status {},
    Check {},
    /// Waits until the lab's change count exceeds `after`, then checks. Without `after` it checks at once.
    #[serde(rename = "news")]
    CheckOnChange {
        after: Option<u64>,
    },
    Hint {},
    /// Ends the current task as it is and begins the next one. The reply is that of `Check`.
    Next {},
    Answer {
        id: String,
        value: Value,
    },
    /// Injects a fault, written as in a lab file: `{"kill": "etcd/leader"}`.
    Fault {
        fault: Value,
    },
    Faults {},
    /// Heals one fault, or all without an id.
    Heal {
        id: Option<String>,
    },
    StopComponent {
        target: String,
    },
    StartComponent {
        target: String,
    },
    Clock {
        forward_ms: u64,
    },
    Pause {},
    Resume {},
    /// Advances the paused time.
    Step {
        by_ms: u64,
    },
    /// Returns the store's members and the messages between them, after executing `raft` if it is given.
    Raft {
        raft: Option<Raft>,
    },
    /// Returns the scheduler's last decision about a pod.
    ExplainSchedule {
        namespace: String,
        name: String,
    },
    /// Explains the route of the next packet from a pod.
    ExplainPacket {
        from: String,
        host: String,
        port: u16,
        protocol: Protocol,
    },
    /// Returns what the API server decided about a request.
    ExplainApiCall {
        audit_id: String,
    },
    /// Returns the API server's decisions about all requests that are still recorded, oldest first.
    RecordedRequests {},
    /// Returns the names of the control-plane nodes.
    ControlPlaneNodes {},
    /// Returns the report so far, with the messages that match the query.
    Timeline {
        query: Query,
    },
    /// Returns the store, or one object, at a revision.
    Past {
        revision: i64,
        object: Option<ObjectOrKey>,
    },
    /// Starts a session on a node. The rest of the connection belongs to it.
    Node(NodeRequest),
    Submit {},
    /// Returns everything that was done in the lab, as a snapshot.
    Snapshot {},
    /// Restores the snapshot in a file. The lab replies once it is ready again.
    Restore {
        file: PathBuf,
    },
    /// Restarts the lab. The lab replies once it is ready again.
    Reset {},
    Stop {},
}

/// A line that the lab sends back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Reply {
    Progress {
        done: u64,
        total: u64,
    },
    /// A message for the student that is unrelated to the request, such as a full disk.
    Warning(String),
    Done(Value),
    Failed {
        exit: Exit,
        message: String,
        next: Option<String>,
    },
}

impl From<Failure> for Reply {
    fn from(failure: Failure) -> Reply {
        Reply::Failed { exit: failure.exit, message: failure.message, next: failure.next }
    }
}

/// Selects the lab that a command is for: the named one, else the lab of this terminal (`LABKIT_LAB`, set by the lab's
/// env file), else the only running lab. If the terminal's lab has ended, no other lab is selected: a second `labkit
/// stop` must not stop a different lab.
pub fn select_lab(screen: &Screen, wanted: Option<&str>) -> Result<LabState, Failure> {
    let state = State::open()?;
    let own = std::env::var("LABKIT_LAB").ok().filter(|own| !own.is_empty());
    let mut running = state.running();
    if let Some(index) = running.iter().position(|lab| Some(lab.name.as_str()) == wanted.or(own.as_deref())) {
        return Ok(running.swap_remove(index));
    }
    match (wanted, own, running.as_slice()) {
        (Some(wanted), ..) => Err(not_running(screen, wanted, &running)),
        (None, _, []) => Err(no_lab_running(screen, &state)),
        (None, Some(own), _) => Err(terminals_lab_not_running(screen, &own, &running)),
        (None, None, [_]) => Ok(running.remove(0)),
        (None, None, _) => Err(several_running(screen, &running)),
    }
}

fn names(running: &[LabState]) -> String {
    running.iter().map(|lab| lab.name.as_str()).collect::<Vec<_>>().join(", ")
}

fn not_running(screen: &Screen, wanted: &str, running: &[LabState]) -> Failure {
    let message = localized!(
        screen.language,
        "the lab {wanted} is not running",
        "실습 {wanted}은(는) 실행 중이 아닙니다"
    );
    Failure::usage(message).next(match names(running).as_str() {
        "" => format!("labkit start {wanted}"),
        names => localized!(screen.language, "running now: {names}", "지금 실행 중: {names}"),
    })
}

fn no_lab_running(screen: &Screen, state: &State) -> Failure {
    let message = localized!(screen.language, "no lab is running", "실행 중인 실습이 없습니다");
    let next = match unfinished(state).first() {
        Some((name, found)) => {
            let (end, word) =
                (describe_end(screen.language, name, found), shell_quoted(&found.header.lab_argument));
            localized!(
                screen.language,
                "{end}; labkit start {word} continues it",
                "{end}. 이어서 하려면: labkit start {word}"
            )
        }
        None => localized!(
            screen.language,
            "labkit start LAB (labkit lists the labs)",
            "labkit start LAB (실습 목록: labkit)"
        ),
    };
    Failure::usage(message).next(next)
}

fn terminals_lab_not_running(screen: &Screen, own: &str, running: &[LabState]) -> Failure {
    let message = localized!(
        screen.language,
        "this terminal belongs to the lab {own}, which is not running",
        "이 터미널은 실습 {own}에 연결되어 있지만, 그 실습은 실행 중이 아닙니다"
    );
    let (first, env, names) = (&running[0].name, running[0].env(), names(running));
    let env = shell_quoted(&env.display().to_string());
    Failure::usage(message).next(localized!(
        screen.language,
        "running now: {names}. To use this terminal for {first}: . {env}; for one command: --lab {first}",
        "지금 실행 중: {names}. 이 터미널을 {first}에 연결하려면: . {env}; 명령 하나에만 지정하려면: --lab {first}"
    ))
}

fn several_running(screen: &Screen, running: &[LabState]) -> Failure {
    let names = names(running);
    let message = localized!(
        screen.language,
        "several labs are running: {names}",
        "실습 여러 개가 실행 중입니다: {names}"
    );
    let env = running[0].env();
    let (first, env) = (&running[0].name, env.display());
    let next = localized!(
        screen.language,
        "choose one: --lab {first}; for every command in this terminal: . {env}",
        "하나를 지정하세요: --lab {first}. 이 터미널의 모든 명령에 지정하려면: . {env}"
    );
    Failure::usage(message).next(next)
}

/// Number of connection attempts to a lab that is starting, and the time between them.
const CONNECT_ATTEMPTS: (u32, Duration) = (500, Duration::from_millis(20));

/// Opens a connection. Waits for the socket of a lab that another terminal has just started.
pub fn connect(lab: &LabState) -> std::io::Result<UnixStream> {
    let open = || with_socket_path(lab, |path| UnixStream::connect(path));
    for _ in 0..CONNECT_ATTEMPTS.0 {
        match open() {
            Err(error) if error.kind() == ErrorKind::NotFound && lab.is_running() => {
                std::thread::sleep(CONNECT_ATTEMPTS.1);
            }
            outcome => return outcome,
        }
    }
    open()
}

/// Sends a request to a running lab and waits for the reply.
pub fn ask(lab: &LabState, request: &Request, progress: &mut dyn FnMut(u64, u64)) -> Result<Value, Failure> {
    let lost = |error: std::io::Error| {
        let (name, log) = (&lab.name, lab.log());
        let message = localized!(
            process_language(),
            "the lab {name} does not answer: {error}",
            "실습 {name}이(가) 응답하지 않습니다: {error}"
        );
        Failure::failed(message).next(localized!(
            process_language(),
            "its log is {}; labkit stop --lab {name} ends it",
            "로그: {}. 끝내기: labkit stop --lab {name}",
            log.display()
        ))
    };
    let mut stream = connect(lab).map_err(lost)?;
    let mut line = serde_json::to_vec(request).expect("requests are plain data");
    line.push(b'\n');
    stream.write_all(&line).map_err(lost)?;
    for line in BufReader::new(stream).lines() {
        let reply = serde_json::from_str(&line.map_err(lost)?).map_err(std::io::Error::from).map_err(lost)?;
        match reply {
            Reply::Progress { done, total } => progress(done, total),
            Reply::Warning(warning) => {
                let label = localized!(process_language(), "warning", "경고");
                eprintln!("{label}: {warning}");
            }
            Reply::Done(value) => return Ok(value),
            Reply::Failed { exit, message, next } => {
                return Err(Failure { exit, message, next, diagnostics: Vec::new() });
            }
        }
    }
    Err(lost(std::io::ErrorKind::UnexpectedEof.into()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[track_caller]
    fn check(request: Request, expected: Value) {
        assert_eq!(serde_json::to_value(&request).unwrap(), expected);
        assert_eq!(serde_json::from_value::<Request>(expected).unwrap(), request);
    }

    #[test]
    fn requests_are_serialized_with_their_verb() {
        check(Request::Check {}, json!({"verb": "check"}));
        check(Request::Clock { forward_ms: 300_000 }, json!({"verb": "clock", "forwardMs": 300_000}));
        check(
            Request::Fault { fault: json!({"kill": "etcd/leader"}) },
            json!({"verb": "fault", "fault": {"kill": "etcd/leader"}}),
        );
        assert!(serde_json::from_value::<Request>(json!({"verb": "explode"})).is_err());
    }
}
