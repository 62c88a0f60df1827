//! What the tests of all crates take from the computer that runs them: its programs, and the `LABKIT_*` variables.
//!
//! A test starts a program with [`isolated`], so that proxies, the locale, `KUBECONFIG` and the like do not reach it.
//! It asks [`has`] before it uses an optional program, and calls [`skip`] if anything else is missing.

mod depth;
mod golden;
pub mod masks;
pub mod typescript;

use std::env;
use std::ffi::OsStr;
use std::fs::File;
use std::io::Write;
use std::net::{TcpListener, UdpSocket};
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;

pub use depth::{is_thorough, number_in, seeds, takes_all};
pub use golden::{bless, check_golden, is_blessing};

/// The minor version of the installed kubectl, or 0 if there is none.
pub static KUBECTL_MINOR: LazyLock<u32> = LazyLock::new(|| minor("kubectl", &["version", "--client"]));

fn minor(program: &str, arguments: &[&str]) -> u32 {
    let output = isolated(program).args(arguments).output().map(|output| output.stdout);
    let text = String::from_utf8(output.unwrap_or_default()).unwrap_or_default();
    text.split('.').nth(1).and_then(|minor| minor.parse().ok()).unwrap_or(0)
}

/// Returns a command that inherits only `PATH` and `TMPDIR`. Set `HOME` if the program writes there, as kubectl does.
pub fn isolated(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.env_clear().envs(env::vars_os().filter(|(name, _)| name == "PATH" || name == "TMPDIR"));
    // A short run of kubectl spends a third of its time collecting garbage. With these, Go collects only near the limit.
    command.env("GOGC", "off").env("GOMEMLIMIT", "256MiB");
    // This is the default since kubectl 1.31.
    command.env("KUBECTL_PORT_FORWARD_WEBSOCKETS", "true");
    command
}

/// Reserves a port on the loopback until this process ends, for a program that listens later, or restarts.
///
/// The port is outside the range of node ports, and the range from which the system assigns ports. A UDP socket with the
/// same number tells other tests that it is taken.
pub fn reserve_port() -> u16 {
    let ports = 20_000..30_000;
    // Each process starts elsewhere, so that the clients of a finished test do not reach the server of the next one.
    let start = std::process::id() as usize % ports.len();
    let reserve = |port| {
        let marker = UdpSocket::bind(("127.0.0.1", port)).ok()?;
        TcpListener::bind(("127.0.0.1", port)).ok()?;
        std::mem::forget(marker);
        Some(port)
    };
    ports.clone().skip(start).chain(ports).find_map(reserve).expect("the loopback has a free port")
}

/// Returns the path of a program in `PATH`.
pub fn find_program(program: &str) -> Option<PathBuf> {
    env::split_paths(&env::var_os("PATH")?).map(|folder| folder.join(program)).find(|file| file.is_file())
}

/// Whether a program is installed, in a version that the tests can use. If it is not, this calls [`skip`].
#[track_caller]
pub fn has(program: &str) -> bool {
    let problem = match program {
        _ if find_program(program).is_none() => "is not installed",
        "kubectl" if *KUBECTL_MINOR < 30 => "is older than 1.30",
        // The recorded sessions have the commands and messages of this version.
        "etcd" if minor(program, &["--version"]) != 4 => "is not version 3.4",
        "etcdctl" if minor(program, &["version"]) != 4 => "is not version 3.4",
        _ => return true,
    };
    skip(&format!("{program} {problem}"));
    false
}

/// Returns the path of a client that `tests/run --thorough` installs and names in a variable. Without it, this
/// calls [`skip`].
#[track_caller]
pub fn installed_client(variable: &str) -> Option<String> {
    let path = env::var(variable).ok();
    if path.is_none() {
        skip(&format!(
            "{variable} is not set: ./tests/run sets it if it can install the client, for some only with --thorough"
        ));
    }
    path
}

/// Reports that a test, or a part of it, cannot run on this computer. Panics if `CI` is set.
#[track_caller]
pub fn skip(reason: &str) {
    assert!(env::var_os("CI").is_none(), "no test may be skipped in CI: {reason}");
    report(reason, "");
}

/// Whether the installed kubectl has one of these minor versions. If it has not, `what` is reported as skipped. That is
/// no failure in CI, which tests several versions.
pub fn is_kubectl_in(minors: RangeInclusive<u32>, what: &str) -> bool {
    let applies = minors.contains(&KUBECTL_MINOR);
    if !applies {
        report(&format!("not applicable to kubectl 1.{}", *KUBECTL_MINOR), what);
    }
    applies
}

/// Appends a line to the file `LABKIT_SKIPPED`, which `tests/run` prints at the end. Without the variable, the line must
/// get past the test runner: `cargo test` captures only `eprintln!`, and nextest captures all of standard error.
fn report(reason: &str, part: &str) {
    let line = format!("SKIPPED: {reason}\t{} {part}\n", std::thread::current().name().unwrap_or("a test"));
    let terminal = || env::var_os("NEXTEST").and_then(|_| File::options().write(true).open("/dev/tty").ok());
    let list = env::var_os("LABKIT_SKIPPED").map(|path| File::options().append(true).open(path));
    match list.or_else(|| terminal().map(Ok)) {
        Some(file) => file.and_then(|mut file| file.write_all(line.as_bytes())),
        None => std::io::stderr().write_all(line.as_bytes()),
    }
    .expect("a skipped test can be reported");
}
