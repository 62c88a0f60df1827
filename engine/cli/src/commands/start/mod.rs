//! `labkit start`: runs a lab in a background process, or in this terminal.

mod banner;
mod in_place;
mod pace;
mod plan;
mod student;
mod student_files;

use std::fs;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use clap::Args;
use labkit_course::{LabFolder, Mode};
use labkit_live::protocol::ErrorReply;
use labkit_live::protocol::replies::Ready;
use labkit_local::class_client::{catch_up, memberships, send_rest, student_of};
use labkit_local::course_files::SelectedLab;
use labkit_local::daemon::background::{Announcement, announce, detach, open_log};
use labkit_local::storage::files::executable;
use labkit_local::storage::origin::Continues;
use labkit_local::storage::shell_link;
use labkit_local::storage::{LabState, RunLock, SavedWork, State};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style, cannot_write};
use labkit_text::{Text, text};
use plan::StartPlan;

use crate::arguments::Global;
use crate::course;
use crate::progress_bar::Progress;

pub(super) use banner::{Started, print_connected};
pub(super) use pace::Pace;
pub(super) use student::{given_student, join_as, stop_lab_of_other_student};

#[derive(Debug, Clone, Default, Args)]
pub struct StartArguments {
    /// The lab's name, its number (such as 2.4), or the path to its folder.
    pub lab: String,
    /// Run the lab in the foreground. Press Ctrl-C to stop it.
    #[arg(long)]
    pub foreground: bool,
    /// Your student ID, which selects the variants of a new lab. labkit remembers it for the course; an empty ID makes
    /// it forget [default: $LABKIT_STUDENT, or the remembered ID].
    #[arg(long, value_name = "ID")]
    pub student: Option<String>,
    /// Start from the given snapshot, or from a file that you exported from a lab's page.
    #[arg(long, value_name = "NAME")]
    pub snapshot: Option<String>,
    /// Do not ask for confirmation if the file is the work of another student.
    #[arg(long, short)]
    pub yes: bool,
    /// Continue where you left off, even if you stopped the lab.
    #[arg(long = "continue", conflicts_with_all = ["snapshot", "fresh"])]
    pub continue_last: bool,
    /// Start from the beginning, even if the previous session was interrupted.
    #[arg(long, conflicts_with = "snapshot")]
    pub fresh: bool,
    /// When the next task begins [default: student if you type this command, auto in a script].
    #[arg(long, value_enum, value_name = "PACE")]
    pub pace: Option<Pace>,
    /// Run the lab on this context of your kubeconfig instead of the simulation. Claim it first with `labkit claim`. The
    /// points are practice, and are not saved.
    #[arg(long, value_name = "CONTEXT", conflicts_with_all = ["snapshot", "continue_last"])]
    pub cluster: Option<String>,
}

impl StartArguments {
    fn given_student(&self) -> Option<String> {
        given_student(self.student.as_deref())
    }

    fn continues(&self) -> Continues {
        if self.fresh {
            Continues::Nothing
        } else if self.continue_last || self.snapshot.is_some() {
            Continues::Any
        } else {
            Continues::Unfinished
        }
    }
}

pub fn run(screen: &Screen, global: &Global, arguments: &StartArguments) -> Outcome {
    let pace = arguments.pace.or(crate::terminal::is_typed(screen).then_some(Pace::Student));
    let arguments = &StartArguments { pace, ..arguments.clone() };
    let found = course::find(global, &arguments.lab)?;
    let state = State::open()?;
    let place = state.lab(found.folder.name());
    if place.is_running() {
        require_same_lab(&place, &found)?;
        if let Some(id) = arguments.given_student() {
            student::require_own_lab(&place, &id)?;
        }
        return Err(running_already(&place));
    }
    student_files::hand_out(screen, &found.folder);
    if let Some(context) = &arguments.cluster {
        return in_place::start(screen, global, arguments, &found, context);
    }
    let plan = plan_start(screen, arguments, &found, arguments.continues())?;
    if !arguments.yes {
        plan.confirm_author(screen, global, &found)?;
    }
    if arguments.foreground {
        let course = found.owner().course;
        // An exam may have asked for the ID, which selects the saved work.
        let arguments = StartArguments { student: plan.student, ..arguments.clone() };
        let outcome = run_in_foreground(screen, &arguments, found);
        send_rest(screen, &course);
        return outcome;
    }
    let ready = start_in_background(screen, global, arguments, &found.folder, &place, &plan)?;
    print_started(screen, global, &place, &Started::new(&found.folder, ready, plan))?;
    Ok(Exit::Passed)
}

/// Connects the shell in which the command was typed, if there is one, and prints the first task.
fn print_started(
    screen: &Screen,
    global: &Global,
    place: &LabState,
    started: &Started,
) -> Result<(), Failure> {
    let exam = started.ready.exam.as_ref();
    let has_switched = shell_link::switch_to(place, global.output.lang)?;
    started.print_with_components(screen);
    if screen.json {
        return Ok(());
    }
    if has_switched {
        return print_connected(screen, place, exam);
    }
    banner::print_how_to_connect(screen, place, exam);
    Ok(())
}

/// Starts a lab in the background for `labkit shell`, which also continues a lab that was stopped.
pub(super) fn continue_or_start(
    screen: &Screen,
    global: &Global,
    arguments: &StartArguments,
    found: SelectedLab,
    place: &LabState,
) -> Result<Started, Failure> {
    let continues = if arguments.fresh { Continues::Nothing } else { Continues::Any };
    let plan = plan_start(screen, arguments, &found, continues)?;
    let lab = found.folder;
    let ready = start_in_background(screen, global, arguments, &lab, place, &plan)?;
    Ok(Started::new(&lab, ready, plan))
}

/// Finds the student, merges the class server's work, and decides where the lab begins.
fn plan_start(
    screen: &Screen,
    arguments: &StartArguments,
    found: &SelectedLab,
    continues: Continues,
) -> Result<StartPlan, Failure> {
    let mut student = arguments.given_student();
    let has_chosen_work = arguments.continue_last || arguments.snapshot.is_some();
    if student.is_none() && found.folder.lab.assigns_variants() && !has_chosen_work {
        student = student::ask_before_exam(screen, found);
    }
    let arguments = &StartArguments { student, ..arguments.clone() };
    let owner = found.owner();
    let membership = memberships::find(&owner.course)?;
    if let Some(class) = &membership {
        student::require_member(class, arguments.student.as_deref())?;
    }
    let saved = open_saved_work(screen, arguments, found)?;
    if let Some(membership) = &membership {
        catch_up(screen, membership, owner.mode, &saved);
    }
    let plan = StartPlan::of(arguments, found, saved, continues)?;
    if membership.is_none()
        && let Some(id) = plan.student.as_deref().filter(|id| !id.is_empty())
    {
        student::stop_labs_of_others(screen, &owner.course, id)?;
    }
    Ok(plan)
}

fn open_saved_work(
    screen: &Screen,
    arguments: &StartArguments,
    found: &SelectedLab,
) -> Result<SavedWork, Failure> {
    let owner = found.owner();
    let student = student_of(&owner.course, arguments.given_student())?;
    owner.open(screen, &State::open()?, &found.folder, &student)
}

pub(super) fn running_already(place: &LabState) -> Failure {
    let name = &place.name;
    let message = text!("{name} is already running");
    let next = text!("run labkit shell {name} to work in it, or labkit stop --lab {name} to stop it");
    Failure::failed(message).next(next)
}

/// Fails if the running lab has the name of `found`, but belongs to another course or has another mode.
pub(super) fn require_same_lab(place: &LabState, found: &SelectedLab) -> Result<(), Failure> {
    let name = &place.name;
    match place.occupant() {
        Some(running) if !running.owner.is(&found.owner()) => {
            let course = running.owner.course.title;
            let message = match running.owner.mode {
                Mode::Practice => {
                    text!("{name} is already running as a practice lab from another folder ({course})")
                }
                Mode::Exam => text!(
                    "{name} is already running as an exam from another folder ({course}); to continue the exam, go to that folder"
                ),
                Mode::Playground | Mode::Free => return Err(running_already(place)),
            };
            Err(Failure::failed(message)
                .next(text!("run labkit stop --lab {name}, and then this command again")))
        }
        _ => Ok(()),
    }
}

/// Locks the lab for this process, and decides where it begins.
fn prepare(
    screen: &Screen,
    arguments: &StartArguments,
    found: &SelectedLab,
) -> Result<(RunLock, StartPlan), Failure> {
    let running = claim(&State::open()?.lab(found.folder.name()))?;
    let saved = open_saved_work(screen, arguments, found)?;
    running.occupy(found.owner(), &saved.name)?;
    Ok((running, StartPlan::of(arguments, found, saved, arguments.continues())?))
}

fn claim(place: &LabState) -> Result<RunLock, Failure> {
    let claimed = place.claim().map_err(|error| cannot_write(&place.dir, &error))?;
    claimed.ok_or_else(|| running_already(place))
}

fn run_in_foreground(screen: &Screen, arguments: &StartArguments, found: SelectedLab) -> Outcome {
    let (running, plan) = prepare(screen, arguments, &found)?;
    let lab = found.folder.clone();
    let place = running.lab().clone();
    let options = plan.clone().options(screen, found, place.clone(), true)?;
    let progress = Progress::spinning(screen);
    progress.set_message(boot_message(&lab, &plan));
    labkit_local::daemon::run(options, running, |ready| {
        drop(progress);
        Started::new(&lab, ready.clone(), plan).print_with_components(screen);
        if !screen.json {
            banner::print_how_to_connect(screen, &place, ready.exam.as_ref());
            screen.print(screen.paint(Style::Dim, text!("Press Ctrl-C to stop the lab.")));
        }
        Ok(())
    })
}

fn boot_message(lab: &LabFolder, plan: &StartPlan) -> Text {
    let title = &lab.lab.title;
    match plan.resumed() {
        None => text!("booting {title}"),
        Some(_) => text!("booting {title} and replaying your work"),
    }
}

/// Starts `labkit daemon` and waits until the lab is ready.
fn start_in_background(
    screen: &Screen,
    global: &Global,
    arguments: &StartArguments,
    lab: &LabFolder,
    place: &LabState,
    plan: &StartPlan,
) -> Result<Ready, Failure> {
    let mut command = daemon_command(screen, global, arguments, plan.student.as_deref())?;
    command.args(plan.flags());
    await_daemon(screen, command, place, boot_message(lab, plan), plan.resumed().map(|_| lab.name()))
}

/// Returns the `labkit daemon` command that runs a lab with these arguments.
fn daemon_command(
    screen: &Screen,
    global: &Global,
    arguments: &StartArguments,
    student: Option<&str>,
) -> Result<Command, Failure> {
    let mut command = Command::new(executable()?);
    command.arg("daemon").arg(&arguments.lab).args(["--lang", screen.language.code()]);
    if arguments.pace == Some(Pace::Student) {
        command.arg("--pace=student");
    }
    if let Some(course) = &global.course {
        command.arg("--course").arg(course);
    }
    if let Some(student) = student {
        command.arg(format!("--student={student}"));
    }
    if let Some(snapshot) = &arguments.snapshot {
        command.arg(format!("--snapshot={snapshot}"));
    }
    Ok(command)
}

/// Starts a lab's process, and shows `activity` until the lab is ready. `resumed` is its name if it continues saved work.
fn await_daemon(
    screen: &Screen,
    mut command: Command,
    place: &LabState,
    activity: Text,
    resumed: Option<&str>,
) -> Result<Ready, Failure> {
    let log = open_log(place).map_err(|error| cannot_write(&place.log(), &error))?;
    let spawned = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(log).spawn();
    let mut child = spawned.map_err(|error| Failure::failed(text!("cannot start a process: {error}")))?;
    let progress = Progress::spinning(screen);
    progress.set_message(activity);
    let lines = BufReader::new(child.stdout.take().expect("it is piped")).lines();
    for announcement in lines.map_while(|line| serde_json::from_str(&line.ok()?).ok()) {
        match announcement {
            Announcement::Notice(notice) => progress.suspend(|| screen.print_error(&notice)),
            Announcement::Ready(ready) => {
                // Reap the process, because `labkit book serve` outlives the lab. A failure only leaves a zombie.
                let _ = std::thread::Builder::new().spawn(move || child.wait());
                return Ok(ready);
            }
            Announcement::Failed(error) => {
                // Wait until the process has deleted its files. Its exit status adds nothing to the error.
                let _ = child.wait();
                return Err(error.into());
            }
        }
    }
    let _ = child.wait();
    Err(early_exit(place, resumed))
}

/// Returns the error for a process that has ended without an announcement. The last line of its log gives the reason.
fn early_exit(place: &LabState, resumed: Option<&str>) -> Failure {
    let log = fs::read_to_string(place.log()).unwrap_or_default();
    let why = log.lines().rfind(|line| !line.trim().is_empty());
    let why = why.map_or_else(|| text!("no reason given"), Text::plain);
    let see_log = text!("see the log in {log}", log = place.log().display().to_string());
    let next = match resumed {
        None => see_log,
        // Replaying the saved work may be what fails. `--fresh` avoids it.
        Some(name) => text!("labkit start {name} --fresh; {see_log}"),
    };
    Failure::bug(text!("the lab exited before it was ready: {why}")).next(next)
}

/// `labkit daemon`: runs the lab in the background process.
pub fn daemon(screen: &Screen, global: &Global, arguments: &StartArguments) -> Outcome {
    // In its own session the process gets no SIGHUP when the terminal closes. This fails only if it leads its group.
    let _ = nix::unistd::setsid();
    let outcome = run_detached(screen, global, arguments);
    if let Err(failure) = &outcome {
        // The error is also written to the log, in case the terminal has gone.
        let _ = announce(&Announcement::Failed(ErrorReply::of(failure, screen.language)));
    }
    outcome
}

fn run_detached(screen: &Screen, global: &Global, arguments: &StartArguments) -> Outcome {
    let found = course::find(global, &arguments.lab)?;
    if let Some(context) = &arguments.cluster {
        return in_place::detached(screen, arguments, &found, context);
    }
    let (running, plan) = prepare(screen, arguments, &found)?;
    let place = running.lab().clone();
    let options = plan.options(screen, found, place.clone(), false)?;
    labkit_local::daemon::run(options, running, |ready| detach(&place, ready))
}
