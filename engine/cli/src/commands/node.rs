//! `labkit node`: runs commands on a node of the cluster, or opens a shell there.

use std::io::{BufRead, BufReader, IsTerminal, Read, Write, stderr, stdin, stdout};
use std::os::unix::net::UnixStream;
use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use nix::sys::termios::{SetArg, Termios, cfmakeraw, tcgetattr, tcsetattr};

use crate::arguments::NodeArguments;
use crate::control::{Request, connect, select_lab};
use crate::failure::{Failure, Outcome};
use crate::node_session::{NodeInput, NodeOutput, NodeRequest, UP_FOLDER, notes};
use crate::screen::{Screen, localized};
use crate::state::LabState;

pub fn run(screen: &Screen, arguments: NodeArguments) -> Outcome {
    let place = place(screen, arguments.selector.name.as_deref())?;
    let tty = arguments.node_command.is_empty() && stdin().is_terminal() && stdout().is_terminal();
    let command = arguments.node_command;
    let request = NodeRequest { node: arguments.node, command: command.clone(), tty };
    let stream = open(screen, &place, request)?;
    print_note(notes::before(screen.language, &command));
    let raw_mode = tty.then(RawMode::enter).flatten();
    let keys = stream.try_clone().map_err(|error| lost(screen, &error))?;
    #[expect(clippy::disallowed_methods, reason = "this process runs no simulation")]
    std::thread::spawn(move || forward_stdin(keys));
    let code = receive(screen, stream, &mut stdout(), &mut stderr())?;
    drop(raw_mode);
    if code != 0 {
        print_note(notes::after_failure(screen.language, &command));
    }
    // The exit code is the command's, which `Exit` cannot express.
    std::process::exit(code)
}

/// Starts a session on a node.
pub(super) fn open(screen: &Screen, place: &LabState, request: NodeRequest) -> Result<UnixStream, Failure> {
    let mut stream = connect(place).map_err(|error| lost(screen, &error))?;
    send(&mut stream, &Request::Node(request)).map_err(|error| lost(screen, &error))?;
    Ok(stream)
}

/// Writes what a session prints, until it ends. Returns its exit code.
pub(super) fn receive(
    screen: &Screen,
    stream: UnixStream,
    out: &mut dyn Write,
    errors: &mut dyn Write,
) -> Result<i32, Failure> {
    for line in BufReader::new(stream).lines() {
        let message = line.and_then(|line| Ok(serde_json::from_str(&line)?));
        match message.map_err(|error| lost(screen, &error))? {
            NodeOutput::Stdout(bytes) => print(out, &bytes),
            NodeOutput::Stderr(bytes) => print(errors, &bytes),
            NodeOutput::Exit(code) => return Ok(code),
            NodeOutput::Failed { exit, message, next } => {
                return Err(Failure { exit, message, next, diagnostics: Vec::new() });
            }
        }
    }
    Err(lost(screen, &std::io::ErrorKind::UnexpectedEof.into()))
}

fn lost(screen: &Screen, error: &std::io::Error) -> Failure {
    Failure::failed(localized!(
        screen.language,
        "the cluster does not answer: {error}",
        "클러스터가 응답하지 않습니다: {error}"
    ))
}

/// Returns the folder with the control socket, either of a lab or of the cluster that `labkit up` runs.
pub(super) fn place(screen: &Screen, lab: Option<&str>) -> Result<LabState, Failure> {
    match std::env::var_os(UP_FOLDER).map(PathBuf::from).filter(|folder| lab.is_none() && folder.exists()) {
        Some(dir) => Ok(LabState { name: "up".to_owned(), dir }),
        None => select_lab(screen, lab),
    }
}

fn send(stream: &mut UnixStream, message: &impl serde::Serialize) -> std::io::Result<()> {
    let mut line = serde_json::to_vec(message)?;
    line.push(b'\n');
    stream.write_all(&line)
}

fn forward_stdin(mut stream: UnixStream) {
    let mut buffer = [0; 4096];
    loop {
        let message = match stdin().read(&mut buffer) {
            Ok(0) | Err(_) => NodeInput::StdinEnd,
            Ok(length) => NodeInput::Stdin(STANDARD.encode(&buffer[..length])),
        };
        if send(&mut stream, &message).is_err() || message == NodeInput::StdinEnd {
            return;
        }
    }
}

fn print_note(note: Option<String>) {
    if let Some(note) = note {
        let _nobody_reads = writeln!(stderr(), "{note}");
    }
}

fn print(to: &mut dyn Write, bytes: &str) {
    let bytes = STANDARD.decode(bytes).unwrap_or_default();
    // If the reader has gone, the next message ends this process.
    let _ = to.write_all(&bytes).and_then(|()| to.flush());
}

/// The terminal in raw mode: the node's shell edits lines itself. Dropping this restores the previous mode.
struct RawMode {
    before: Termios,
}

impl RawMode {
    fn enter() -> Option<RawMode> {
        let before = tcgetattr(stdin()).ok()?;
        let mut raw = before.clone();
        cfmakeraw(&mut raw);
        tcsetattr(stdin(), SetArg::TCSANOW, &raw).ok()?;
        Some(RawMode { before })
    }
}

impl Drop for RawMode {
    fn drop(&mut self) {
        // Nothing can be done if the terminal has gone.
        let _ = tcsetattr(stdin(), SetArg::TCSANOW, &self.before);
    }
}
