//! `labkit join`: connects this computer to a class server, and acts on a class that it has joined.

mod enter;
mod grades;
mod keep;
mod overview;

use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use labkit_local::class_client::{ExamState, Membership, memberships, printable, send_rest};
use labkit_local::course_files::{Outline, handout};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use serde::Serialize;

use super::shell::{self, ShellArguments};
use crate::arguments::Global;
use crate::course;
use keep::Side;

/// The subfolder of a class with a handout for each exam.
const EXAMS: &str = "exams";

#[derive(Args)]
#[command(group(ArgGroup::new("action")))]
pub struct JoinArguments {
    /// The link that your instructor has given you, in quotes.
    #[arg(group = "action")]
    link: Option<String>,
    /// Your name, if the link is for a whole workshop.
    #[arg(long, requires = "link")]
    name: Option<String>,
    /// The folder for the course [default: a subfolder of the current folder, named after the course].
    #[arg(long, value_name = "DIR", requires = "link")]
    out: Option<PathBuf>,
    /// Trust the certificates in this PEM file instead of the system's.
    #[arg(long, value_name = "FILE", requires = "link")]
    ca_cert: Option<PathBuf>,
    /// Fetch the labs that are new or have changed.
    #[arg(long, group = "action")]
    update: bool,
    /// Fetch an exam that has opened, and start or continue it.
    #[arg(long, value_name = "LAB", group = "action")]
    exam: Option<String>,
    /// Show your deadlines, and the grades that your instructor has released.
    #[arg(long, group = "action")]
    grades: bool,
    /// Raise your hand, or lower it if it is raised.
    #[arg(long, group = "action")]
    hand: bool,
    /// Continue with this computer's work in a lab that was also changed on another one.
    #[arg(long, value_name = "LAB", group = "action")]
    keep_local: Option<String>,
    /// Continue with the server's work in a lab. This computer's work stays in the history.
    #[arg(long, value_name = "LAB", group = "action")]
    keep_server: Option<String>,
    /// Print your personal link, for another computer or a browser.
    #[arg(long, group = "action")]
    show_link: bool,
    /// Stop sending work, and delete your link from this computer.
    #[arg(long, group = "action")]
    leave: bool,
}

/// Omits the fields, because the link contains the student's token.
impl std::fmt::Debug for JoinArguments {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("JoinArguments").finish_non_exhaustive()
    }
}

#[derive(Serialize)]
struct LinkJson<'a> {
    link: &'a str,
}

#[derive(Serialize)]
struct LeftJson<'a> {
    left: &'a Text,
}

/// Runs the action of the command line. clap allows at most one.
pub fn run(screen: &Screen, global: &Global, arguments: &JoinArguments) -> Outcome {
    if let Some(link) = &arguments.link {
        return enter::run(screen, global, link, arguments);
    }
    let mut class = select(global)?;
    if let Some(lab) = &arguments.exam {
        take_exam(screen, global, &class, lab)
    } else if arguments.leave {
        leave(screen, &class)
    } else if arguments.grades {
        grades::run(screen, &class)
    } else if arguments.show_link {
        let link = class.server.link();
        if screen.json {
            screen.print_json_line(&LinkJson { link: &link });
        } else {
            screen.print(link);
        }
        Ok(Exit::Passed)
    } else {
        apply_change(screen, global, arguments, &mut class)?;
        overview::run(screen, &class)
    }
}

/// Runs an action that has no output of its own, if the command line has one.
fn apply_change(
    screen: &Screen,
    global: &Global,
    arguments: &JoinArguments,
    class: &mut Membership,
) -> Result<(), Failure> {
    if arguments.update {
        class.edition = Some(class.server.pulse(None, None)?.edition);
        class.course = enter::fetch_course(screen, global, &class.server, folder(class))?;
        enter::remember(class)?;
    } else if arguments.hand {
        let is_raised = class.server.pulse(None, None)?.hand;
        class.server.pulse(None, Some(!is_raised))?;
    } else if let Some(lab) = &arguments.keep_local {
        keep::run(screen, global, class, lab, Side::Local)?;
    } else if let Some(lab) = &arguments.keep_server {
        keep::run(screen, global, class, lab, Side::Server)?;
    }
    Ok(())
}

/// Returns the class of the course here, else the only one.
fn select(global: &Global) -> Result<Membership, Failure> {
    let mut all = memberships::all()?;
    let here = course::key_of(global).ok().and_then(|key| all.iter().position(|class| class.is_for(&key)));
    match (here, all.len()) {
        (Some(index), _) => Ok(all.swap_remove(index)),
        (None, 1) => Ok(all.remove(0)),
        (None, 0) => Err(Failure::usage(text!("this computer has not joined a class"))
            .next(text!("run labkit join with the link that your instructor has given you"))),
        (None, _) => {
            let folders =
                all.iter().map(|class| folder(class).display().to_string()).collect::<Vec<_>>().join(", ");
            Err(Failure::usage(text!("this computer has joined several classes"))
                .next(text!("run this command in one of their folders: {folders}")))
        }
    }
}

/// The folder into which the handout was unpacked.
fn folder(class: &Membership) -> &Path {
    class.course.folder.as_deref().and_then(Path::parent).unwrap_or(Path::new("."))
}

/// Returns the global options with the course in `folder`.
fn in_folder(global: &Global, folder: &Path) -> Global {
    Global { course: Some(folder.to_owned()), ..global.clone() }
}

fn exam_folder(class: &Membership, lab: &str) -> PathBuf {
    folder(class).join(EXAMS).join(lab.replace(['/', '.'], "-"))
}

/// Returns the exams that this computer has fetched. Each is a course of its own. Warns about those that it cannot read.
pub(super) fn fetched_exams(screen: &Screen, global: &Global, class: &Membership) -> Vec<Outline> {
    let entries = std::fs::read_dir(folder(class).join(EXAMS)).into_iter().flatten().flatten();
    let mut folders: Vec<PathBuf> = entries.map(|entry| entry.path()).collect();
    folders.sort();
    let mut exams = Vec::new();
    for folder in folders.iter().filter(|folder| folder.is_dir()) {
        match course::outline(&in_folder(global, folder)) {
            Ok(exam) => exams.push(exam),
            Err(failure) => screen.warn(failure.message),
        }
    }
    exams
}

fn take_exam(screen: &Screen, global: &Global, class: &Membership, lab: &str) -> Outcome {
    let folder = exam_folder(class, lab);
    let fetched = class.server.pulse(None, None).and_then(|pulse| {
        if pulse.exam(lab).is_none_or(|exam| exam.state == ExamState::Scheduled) {
            return Err(
                Failure::usage(text!("no exam {lab} has opened")).next(text!("labkit join lists the exams"))
            );
        }
        handout::unpack(screen, class.server.handout(Some(lab))?, &folder)
    });
    // An exam that has begun continues without the network.
    if !folder.join("labs").is_dir() {
        fetched?;
    }
    screen.print_error(text!("Your work is sent to the class server as you go, so you submit no file. To check that it has arrived, run labkit join."));
    // With its path, the exam can be resumed from any folder.
    let global = in_folder(global, &folder);
    let path = folder.join("labs").join(&course::outline(&global)?.lab(lab)?.path);
    let lab = Some(path.display().to_string());
    let student = Some(class.id.clone());
    shell::run(screen, &global, &ShellArguments { lab, student, ..ShellArguments::default() })
}

fn leave(screen: &Screen, class: &Membership) -> Outcome {
    send_rest(screen, &class.course);
    memberships::change(|all| all.retain(|joined| !joined.is_for(&class.course)))?;
    labkit_local::storage::current_student::change(&class.course, "")?;
    if screen.json {
        screen.print_json(&LeftJson { left: &class.title });
    } else {
        let title = printable(&screen.localize(&class.title));
        screen.print_prose(text!("You have left {title}, and nothing more is sent. Your work stays on this computer, and the class server keeps what it has received."));
    }
    Ok(Exit::Passed)
}
