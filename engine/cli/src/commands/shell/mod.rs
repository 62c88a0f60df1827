//! `labkit shell`: starts or continues a lab, and opens the student's own shell for it, or runs one command.
//!
//! - [`environment`]: the variables of the shell, and labkit's own clients on its `PATH`.
//! - [`interactive`]: the start-up files of bash, zsh and fish.
//!
//! In such a shell, the command switches it to another lab through [`shell_link`], so that shells are not nested.

mod environment;
mod interactive;

use std::ffi::OsString;
use std::io::ErrorKind;
use std::os::unix::process::CommandExt;

use clap::Args;
use labkit_commands::arguments::LabSelector;
use labkit_commands::task;
use labkit_live::protocol::replies::Status;
use labkit_live::protocol::requests;
use labkit_local::course_files::SelectedLab;
use labkit_local::storage::environment::variable;
use labkit_local::storage::running::{select_cluster, terminals_cluster};
use labkit_local::storage::shell_link;
use labkit_local::storage::{LAB_VARIABLE, LabState, State};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;

use super::start::{self, Pace, StartArguments, Started};
use crate::arguments::Global;
use crate::control::ask;
use crate::course;
use crate::terminal::has_person;
use environment::Environment;
use interactive::{ShellExit, UserShell};

/// The exit codes with which a shell reports a command that it cannot run.
const NOT_EXECUTABLE: i32 = 126;
const NOT_FOUND: i32 = 127;

#[derive(Debug, Default, Args)]
pub struct ShellArguments {
    /// The lab's name, its number (such as 2.4), or the path to its folder [default: the lab that was started last, or
    /// your next lab if none is running].
    pub lab: Option<String>,
    /// Your student ID, which selects the variants of a new lab. labkit remembers it for the course; an empty ID makes
    /// it forget [default: $LABKIT_STUDENT, or the remembered ID].
    #[arg(long, value_name = "ID")]
    pub student: Option<String>,
    /// Start from the beginning, even if the lab has saved work.
    #[arg(long)]
    pub fresh: bool,
    /// When the next task begins [default: student if you type this command, auto in a script].
    #[arg(long, value_enum, value_name = "PACE")]
    pub pace: Option<Pace>,
    /// Run this line in your shell, and exit with its exit code.
    #[arg(short = 'c', value_name = "LINE", conflicts_with = "shell_command")]
    pub line: Option<String>,
    /// Run this command instead of a shell, and exit with its exit code.
    #[arg(last = true, value_name = "COMMAND")]
    pub shell_command: Vec<OsString>,
}

impl ShellArguments {
    pub fn is_interactive(&self) -> bool {
        self.line.is_none() && self.shell_command.is_empty()
    }
}

pub fn run(screen: &Screen, global: &Global, arguments: &ShellArguments) -> Outcome {
    let (place, started) = find_or_start(screen, global, arguments)?;
    if let Some(started) = &started {
        started.hand_out_files(screen);
    }
    let status = ask(screen, &place, requests::Status {})?;
    let environment = Environment::new(screen, global, &place, &status.host.env)?;
    let shell = UserShell::find();
    if !arguments.is_interactive() {
        if let Some(started) = &started {
            started.print_briefly(screen);
        }
        return run_command(screen, arguments, &environment, &shell);
    }
    let has_switched = shell_link::switch_to(&place, global.output.lang)?;
    match &started {
        Some(started) => started.print(screen),
        None if screen.json => screen.print_json(&status),
        None => print_position(screen, &place, &status),
    }
    if !screen.json {
        start::print_connected(screen, &place, status.exam.as_ref())?;
    }
    if has_switched {
        return Ok(Exit::Passed);
    }
    let ShellExit { code, last_lab } = shell.open(screen, global, &environment, &place)?;
    if last_lab.is_running() && !screen.json {
        let name = &last_lab.name;
        screen.print_prose(text!(
            "{name} is still running. To return: labkit shell {name}. To stop it: labkit stop --lab {name}."
        ));
    }
    // The exit code is the shell's, which `Exit` cannot express.
    std::process::exit(code)
}

/// Returns the lab of the shell, and how it was started if it was not running.
fn find_or_start(
    screen: &Screen,
    global: &Global,
    arguments: &ShellArguments,
) -> Result<(LabState, Option<Started>), Failure> {
    let join = |place| {
        check_course(screen, global, arguments, &place)?;
        check_flags(screen, arguments, &place)?;
        Ok((place, None))
    };
    let state = State::open()?;
    let wanted = match &arguments.lab {
        Some(wanted) => wanted.clone(),
        // A command has no prompt that shows its lab, so the choice must be certain.
        None if !arguments.is_interactive() => return join(select_cluster(&LabSelector { name: None })?),
        None => match default_running(&state) {
            Some(place) => return join(place),
            None => labkit_local::today::next_lab(&course::outline(global)?)?,
        },
    };
    if let Some(place) = state.running().into_iter().find(|place| place.name == wanted) {
        return join(place);
    }
    let found = match course::find(global, &wanted) {
        Err(_) if State::is_name_for_up(&wanted) => {
            let message = text!("the cluster {wanted} is not running");
            return Err(Failure::usage(message).next(text!("run labkit up in another terminal")));
        }
        found => found?,
    };
    let place = state.lab(found.folder.name());
    if place.is_running() {
        return join(place);
    }
    if found.folder.lab.mode().has_time_limit() && arguments.lab.is_none() {
        let message = text!("{wanted} is an exam, and starting it starts its time limit");
        let word = shell_quoted(&wanted);
        return Err(Failure::usage(message).next(text!("when you are ready, run labkit shell {word}")));
    }
    let student = arguments.student.clone();
    let fresh = arguments.fresh;
    let is_for_person = arguments.is_interactive() && has_person(screen);
    let pace = arguments.pace.or(is_for_person.then_some(Pace::Student));
    let arguments = StartArguments { lab: wanted, student, fresh, pace, ..Default::default() };
    let started = start::continue_or_start(screen, global, &arguments, found, &place)?;
    Ok((place, Some(started)))
}

/// Returns the lab of this terminal, else the one that was started last. In a lab's shell, `labkit shell` is only useful
/// for following another terminal to the next lab.
fn default_running(state: &State) -> Option<LabState> {
    let of_terminal = terminals_cluster().or_else(|| Some(state.lab(&variable(LAB_VARIABLE)?)));
    match of_terminal {
        Some(place) if place.is_running() && !shell_link::is_in_shell() => Some(place),
        _ => state.running().into_iter().max_by_key(LabState::started_at),
    }
}

/// Fails if the flags ask for another start than the running lab had.
fn check_flags(screen: &Screen, arguments: &ShellArguments, place: &LabState) -> Result<(), Failure> {
    let name = &place.name;
    if arguments.fresh {
        let next = text!("to start over, run labkit reset --lab {name}");
        return Err(start::running_already(place).next(next));
    }
    if arguments.pace.is_some() {
        screen.warn(text!("{name} is already running, and keeps its pace. To change it, stop the lab first"));
    }
    let student = start::given_student(arguments.student.as_deref());
    student.map_or(Ok(()), |student| start::join_as(screen, place, &student))
}

/// Fails if the command means another lab with the name of the running one. Without a course in this folder or in the
/// arguments, the running lab is meant, so that any terminal can join it.
fn check_course(
    screen: &Screen,
    global: &Global,
    arguments: &ShellArguments,
    place: &LabState,
) -> Result<(), Failure> {
    match find_intended_lab(global, arguments, place) {
        Ok(Some(found)) => start::require_same_lab(place, &found),
        Ok(None) => Ok(()),
        Err(_) => {
            let name = &place.name;
            screen.warn(text!("the course here cannot be loaded, so the running lab {name} may belong to another course; labkit lint shows the errors"));
            Ok(())
        }
    }
}

/// Returns `None` if the command has only the running lab's name, and the course here has no lab of that name.
fn find_intended_lab(
    global: &Global,
    arguments: &ShellArguments,
    place: &LabState,
) -> Result<Option<SelectedLab>, Failure> {
    let wanted = arguments.lab.as_ref().unwrap_or(&place.name);
    if *wanted == place.name {
        let is_listed = course::folder(global)?.is_some() && course::lab_names(global)?.contains(wanted);
        if !is_listed {
            return Ok(None);
        }
    }
    course::find(global, wanted).map(Some)
}

/// Prints the title of a lab that was already running, and its current task if it has one.
fn print_position(screen: &Screen, place: &LabState, status: &Status) {
    screen.print_prose(screen.paint(Style::Bold, &status.title));
    let request = requests::Task { task: None, commands: false, title_only: true };
    // The request fails if the lab has no current task.
    if let Ok(current) = ask(screen, place, request) {
        screen.print_lines(task::page(screen, (current.number, current.count), &current.title, ""));
    }
}

/// Replaces this process with the command. Returns only if that fails.
fn run_command(
    screen: &Screen,
    arguments: &ShellArguments,
    environment: &Environment,
    shell: &UserShell,
) -> Outcome {
    let mut command = match (&arguments.line, arguments.shell_command.split_first()) {
        (None, Some((program, words))) => {
            let mut command = environment.command(program);
            command.args(words);
            command
        }
        (line, _) => shell.for_line(environment, line.as_deref().unwrap_or_default()),
    };
    let error = command.exec();
    let program = command.get_program().display();
    Failure::failed(text!("cannot run {program}: {error}")).report(screen);
    std::process::exit(if error.kind() == ErrorKind::NotFound { NOT_FOUND } else { NOT_EXECUTABLE })
}
