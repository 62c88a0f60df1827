//! `labkit start`: runs a lab in a background process, or in this terminal.

mod programs;
mod start_point;

use std::fs::{self, File, OpenOptions};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::process::{Command, Stdio};

use labkit_lab::{LabFolder, Text, shell_quoted, text};
use labkit_live::commands::{exam, task};
use labkit_live::protocol::ErrorReply;
use labkit_live::{Exit, Failure, Outcome, Screen, Style, readme};

use crate::arguments::{Global, StartArguments};
use crate::commands::restore;
use crate::course::{self, SelectedLab};
use crate::daemon::{self, Announcement, Ready};
use crate::files::{cannot_write, executable};
use crate::progress_bar::Progress;
use crate::state::{LabState, RunLock, State};
use start_point::StartPoint;

pub fn run(screen: &Screen, global: &Global, arguments: &StartArguments) -> Outcome {
    let found = course::find(global, &arguments.lab)?;
    let place = State::open()?.lab(&found.folder.lab.metadata.name);
    if place.is_running() {
        return Err(running_already(&place));
    }
    let start = StartPoint::of(arguments, &found.folder)?;
    if arguments.foreground {
        return foreground(screen, arguments, found, place, start);
    }
    let lab = found.folder;
    let ready = background(screen, global, arguments, &lab, &place, &start)?;
    say_ready(screen, &lab, &ready, &start);
    Ok(Exit::Passed)
}

fn running_already(place: &LabState) -> Failure {
    let name = &place.name;
    let message = text!("{name} is already running", "{name}은(는) 이미 실행 중입니다");
    let next = text!(
        "run labkit stop --lab {name} to stop it, or labkit status to see how to connect",
        "접속 정보 보기: labkit status. 끝내기: labkit stop --lab {name}"
    );
    Failure::failed(message).next(next)
}

fn claim(place: &LabState) -> Result<RunLock, Failure> {
    let claimed = place.claim().map_err(|error| cannot_write(&place.dir, &error))?;
    claimed.ok_or_else(|| running_already(place))
}

fn foreground(
    screen: &Screen,
    arguments: &StartArguments,
    found: SelectedLab,
    place: LabState,
    start: StartPoint,
) -> Outcome {
    let running = claim(&place)?;
    let lab = found.folder.clone();
    let options = start.clone().options(screen, arguments, found, place, true)?;
    let progress = Progress::spinning(screen);
    progress.set_message(booting(&lab));
    daemon::run(options, running, |ready| {
        drop(progress);
        say_ready(screen, &lab, ready, &start);
        if !screen.json {
            screen.print(
                screen.paint(Style::Dim, text!("Press Ctrl-C to stop the lab.", "Ctrl-C를 누르면 끝납니다.")),
            );
        }
        Ok(())
    })
}

fn booting(lab: &LabFolder) -> Text {
    let title = &lab.lab.title;
    text!("booting {title}", "{title} 시작하는 중", title)
}

/// Starts `labkit daemon` and waits until the lab is ready.
fn background(
    screen: &Screen,
    global: &Global,
    arguments: &StartArguments,
    lab: &LabFolder,
    place: &LabState,
    start: &StartPoint,
) -> Result<Ready, Failure> {
    let log = open_log(place).map_err(|error| cannot_write(&place.log(), &error))?;
    let mut command = Command::new(executable()?);
    command.arg("daemon").arg(&arguments.lab).args(["--lang", screen.language.code()]).args(start.flags());
    if let Some(course) = &global.course {
        command.arg("--course").arg(course);
    }
    for (flag, value) in [("--student", &arguments.student), ("--snapshot", &arguments.snapshot)] {
        command.args(value.iter().flat_map(|value| [flag, value.as_str()]));
    }
    let spawned = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(log).spawn();
    let mut child = spawned.map_err(|error| Failure::failed(format!("cannot start a process: {error}")))?;
    let progress = Progress::spinning(screen);
    progress.set_message(booting(lab));
    let line = BufReader::new(child.stdout.take().expect("it is piped")).lines().next();
    drop(progress);
    let announcement = line.and_then(Result::ok).and_then(|line| serde_json::from_str(&line).ok());
    match announcement {
        Some(Announcement::Ready(ready)) => Ok(ready),
        Some(Announcement::Failed(error)) => {
            // Wait until the process has deleted its files.
            let _ = child.wait();
            Err(error.into())
        }
        None => {
            let _ = child.wait();
            let log = fs::read_to_string(place.log()).unwrap_or_default();
            let why = log
                .lines()
                .rev()
                .find(|line| !line.trim().is_empty())
                .unwrap_or("no reason given")
                .to_owned();
            let log = place.log();
            let next = match start.resumed() {
                None => format!("see the log in {}", log.display()),
                // Replaying the saved work may be what fails. `--fresh` avoids it.
                Some(_) => {
                    format!("labkit start {} --fresh; see the log in {}", lab.name(), log.display())
                }
            };
            Err(Failure::bug(format!("the lab exited before it was ready: {why}")).next(next))
        }
    }
}

fn open_log(place: &LabState) -> std::io::Result<File> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&place.dir)?;
    OpenOptions::new().append(true).create(true).mode(0o600).open(place.log())
}

/// `labkit daemon`: runs the lab in the background process.
pub fn daemon(screen: &Screen, global: &Global, arguments: &StartArguments) -> Outcome {
    // In its own session the process gets no SIGHUP when the terminal closes.
    let _ = nix::unistd::setsid();
    let outcome = detached(screen, global, arguments);
    if let Err(failure) = &outcome {
        // The error is also written to the log, in case the terminal has gone.
        let _ = announce(&Announcement::Failed(ErrorReply::of(failure, screen.language)));
    }
    outcome
}

fn detached(screen: &Screen, global: &Global, arguments: &StartArguments) -> Outcome {
    let found = course::find(global, &arguments.lab)?;
    let place = State::open()?.lab(&found.folder.lab.metadata.name);
    let running = claim(&place)?;
    let (dir, log) = (place.dir.clone(), place.log());
    let start = StartPoint::of(arguments, &found.folder)?;
    let options = start.options(screen, arguments, found, place, false)?;
    daemon::run(options, running, |ready| {
        announce(&Announcement::Ready(ready.clone()))?;
        // The terminal closes the pipe now. Later output goes to the log.
        let log = OpenOptions::new().append(true).create(true).mode(0o600).open(log)?;
        nix::unistd::dup2_stdout(&log)?;
        std::env::set_current_dir(dir)
    })
}

fn announce(announcement: &Announcement) -> std::io::Result<()> {
    let mut stdout = std::io::stdout().lock();
    writeln!(stdout, "{}", serde_json::to_string(announcement)?)?;
    stdout.flush()
}

/// Prints the first task and how to use the lab.
fn say_ready(screen: &Screen, lab: &LabFolder, ready: &Ready, start: &StartPoint) {
    if screen.json {
        screen.print_json(&Ready { resumed: start.resumed(), ..ready.clone() });
        return;
    }
    let (language, lab) =
        (screen.language, &lab.with_variants_of(ready.seed_text.parse().unwrap_or_default()));
    let page = lab.readme.get(&language).map(String::as_str).unwrap_or_default();
    screen.print_prose(screen.paint(Style::Bold, lab.lab.title.for_language(language)));
    for message in &start.messages {
        screen.print("");
        screen.print_prose(screen.paint(Style::Cyan, message));
    }
    let introduction = readme::introduction(page);
    // A student who continues has already read the introduction.
    if !introduction.is_empty() && start.resumed().is_none() {
        screen.print("");
        screen.print_prose(&introduction);
    }
    restore::print_differences(screen, ready);
    let number = start.task(lab);
    if let Some(task) = lab.lab.tasks.get(number) {
        let title = task.title.as_ref().map_or(task.id.as_str(), |title| title.for_language(language));
        screen.print("");
        screen.print_lines(task::page(
            screen,
            (number + 1, lab.lab.tasks.len()),
            title,
            readme::task(page, &task.id),
        ));
    }
    let (boot_ms, components) = (ready.boot_ms, ready.components.join(", "));
    screen.print("");
    screen
        .print_prose(text!("Ready in {boot_ms} ms: {components}", "{boot_ms} ms 만에 준비됨: {components}"));
    programs::say_missing(screen, lab, ready);
    say_how_to_use(screen, ready);
}

/// Prints the line to type in each terminal, and the next commands.
fn say_how_to_use(screen: &Screen, ready: &Ready) {
    let is_for_kubectl = ready.env.iter().any(|(name, _)| name == "KUBECONFIG");
    let variables = if is_for_kubectl { "KUBECONFIG, ETCDCTL_*" } else { "ETCDCTL_*" };
    let (line, which) = (
        text!(
            "Run this command in every terminal that you use:",
            "kubectl이나 etcdctl을 쓸 터미널마다 이 줄을 입력하세요:"
        ),
        text!(
            "It sets {variables}. Run labkit status to see the values.",
            "환경 변수를 설정합니다: {variables}. 값 보기: labkit status"
        ),
    );
    screen.print_prose(&line);
    screen.print(screen.paint(Style::Cyan, format!("  . {}", shell_quoted(&ready.env_file))));
    screen.print_prose(screen.paint(Style::Dim, &which));
    if let Some(limit) = &ready.exam {
        return exam::print_rules(screen, limit);
    }
    screen.print_prose(text!(
        "Then run labkit watch in a separate terminal. Other commands: `labkit check`, `labkit hint`, `labkit status`, `labkit stop`.",
        "그다음 다른 터미널에서 labkit watch를 실행하세요. 또는 하나씩: labkit check, labkit hint, labkit status, labkit stop."
    ));
}
