//! What `labkit submit` does only in a terminal: it packs the work in all labs, and reports on the class server.

use std::collections::BTreeMap;
use std::io::{self, Cursor, Write};
use std::path::Path;

use labkit_commands::CommandHost;
use labkit_commands::arguments::LabSelector;
use labkit_commands::student::is_same_id;
use labkit_commands::submit::{self, SubmitArguments};
use labkit_files::Access;
use labkit_live::protocol::requests;
use labkit_local::class_client::{Standing, memberships, send_rest, student_of};
use labkit_local::course_files::Outline;
use labkit_local::storage::files::create_parent;
use labkit_local::storage::running::select_lab;
use labkit_local::storage::unfinished::select_ended;
use labkit_local::storage::{BestWork, CourseKey, Owner, SavedWork, State, current_student};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style, cannot_write};
use labkit_text::text;
use serde::Serialize;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::host::ThisComputer;
use super::start::{self, Pace, StartArguments};
use super::{join, stop};
use crate::arguments::Global;
use crate::control::{ask, block_on};
use crate::course;

/// The output of `--all --json`.
#[derive(Serialize)]
struct JsonOutput<'a> {
    file: &'a str,
    student: Option<&'a str>,
    labs: Vec<&'a str>,
    points: BTreeMap<&'a str, Option<u32>>,
}

/// Submits the work in one lab or in all. A lab that has ended is started for the submission, and stopped again.
pub fn run(screen: &Screen, global: &Global, arguments: &SubmitArguments) -> Outcome {
    if arguments.all {
        return pack_all(screen, global, arguments);
    }
    let state = State::open()?;
    let Some((saved, latest)) = select_ended(&state, &arguments.selector) else {
        return submit_running(screen, global, arguments, &arguments.selector);
    };
    // A submission is made from a running lab.
    let found = course::find(global, &latest.lab_argument)?;
    let place = state.lab(found.folder.name());
    let lab = latest.lab_argument;
    let start = StartArguments { lab, continue_last: true, pace: Some(Pace::Student), ..Default::default() };
    start::continue_or_start(screen, global, &start, found, &place)?;
    let outcome = submit_running(screen, global, arguments, &LabSelector { name: Some(place.name.clone()) });
    stop::end(screen, &place, stop::Force::No)?;
    // An interrupted lab still resumes at its next start.
    let mut loaded = saved.read()?;
    loaded.set_end(latest.end);
    saved.store(&loaded.work)?;
    outcome
}

fn submit_running(
    screen: &Screen,
    global: &Global,
    arguments: &SubmitArguments,
    selector: &LabSelector,
) -> Outcome {
    let host = ThisComputer { screen, global };
    let place = select_lab(selector)?;
    let exit = block_on(submit::run(screen, &*host.lab(selector), &*host.store(selector)?, arguments))?;
    if let Some(occupant) = place.occupant() {
        report_class(screen, &occupant.owner.course, &[place.saved_work()?]);
    }
    Ok(exit)
}

/// Says whether the class server has the work in these folders, if the course has a class.
fn report_class(screen: &Screen, course: &CourseKey, folders: &[SavedWork]) {
    let Some(standings) = send_rest(screen, course) else { return };
    let labs: Vec<_> =
        folders.iter().filter_map(|saved| Some((standings.get(&saved.name)?, &saved.lab))).collect();
    let unsaved: Vec<_> = labs.iter().filter(|(standing, _)| **standing != Standing::Saved).collect();
    for (standing, lab) in &unsaved {
        screen.warn(standing.line(lab));
    }
    let is_any_waiting = standings.values().any(|standing| *standing == Standing::Waiting);
    if unsaved.is_empty() && !is_any_waiting && labs.len() == folders.len() && !screen.json {
        let saved = text!("The class server has your work, so you do not need to upload anything.");
        screen.print_prose(screen.paint(Style::Green, saved));
    }
}

/// Returns the student's best work in each lab of a course and of its exams. Fails if there is none.
fn work_to_submit<'a>(
    screen: &Screen,
    course: &'a Outline,
    exams: &'a [Outline],
) -> Result<Vec<BestWork<'a>>, Failure> {
    let mut chosen: Vec<BestWork<'_>> = Vec::new();
    for outline in std::iter::once(course).chain(exams) {
        let found = find_best_work(screen, outline)?;
        // An exam takes the place of the practice in its lab.
        chosen.retain(|earlier| found.iter().all(|work| work.lab.name() != earlier.lab.name()));
        chosen.extend(found);
    }
    if chosen.is_empty() {
        return Err(Failure::usage(text!(
            "no lab of {title} has saved work on this computer",
            title = course.course.title
        ))
        .next(text!("run this command in the folder of your course")));
    }
    Ok(chosen)
}

/// `labkit submit --all`: writes one ZIP file, named after the student.
fn pack_all(screen: &Screen, global: &Global, arguments: &SubmitArguments) -> Outcome {
    let course = course::outline(global)?;
    let class = memberships::find(&course.key())?;
    let exams = class.map(|class| join::fetched_exams(screen, global, &class)).unwrap_or_default();
    let chosen = work_to_submit(screen, &course, &exams)?;
    let id_in_work = || chosen.iter().find_map(|work| work.loaded.work.student().map(str::to_owned));
    let student = current_student::id(&course.key()).or_else(id_in_work);
    let name = student.as_deref().unwrap_or("work").trim_start_matches('.').replace('/', "-");
    let path = arguments.out.as_deref().unwrap_or(Path::new("")).join(format!("{name}.zip"));
    let file = path.display().to_string();
    if path.exists() && !arguments.force {
        return Err(submit::already_exists(&file));
    }
    let exports = chosen.iter().map(|work| work.export(student.as_deref())).collect::<Result<Vec<_>, _>>()?;
    let zip = zipped(&exports).map_err(|error| cannot_write(&path, &error))?;
    let write = if arguments.force { labkit_files::replace } else { labkit_files::create };
    create_parent(&path)
        .and_then(|()| write(&path, zip, Access::Usual))
        .map_err(|error| cannot_write(&path, &error))?;
    print_packed(screen, &file, &chosen, student.as_deref());
    warn_about_ids(screen, &chosen, student.as_deref());
    let folders: Vec<_> = chosen.into_iter().map(|work| work.saved).collect();
    report_class(screen, &course.key(), &folders);
    Ok(Exit::Passed)
}

fn print_packed(screen: &Screen, file: &str, chosen: &[BestWork<'_>], student: Option<&str>) {
    if screen.json {
        let labs = chosen.iter().map(|work| work.lab.name()).collect();
        let points = chosen.iter().map(|work| (work.lab.name(), work.points())).collect();
        return screen.print_json(&JsonOutput { file, student, labs, points });
    }
    let counts = text!("{count} lab" | "{count} labs", count = chosen.len());
    screen.print_prose(text!("Wrote {file}: {counts}."));
    for work in chosen {
        screen.print_indented("  ", format!("{}: {}", work.lab.name(), screen.localize(work.describe())));
    }
}

/// Warns if the student has no ID, or if some of the work has another one.
fn warn_about_ids(screen: &Screen, chosen: &[BestWork<'_>], student: Option<&str>) {
    let Some(student) = student else {
        let warning =
            text!("you have entered no student ID, so name the file after your ID before you send it");
        return screen.warn(warning);
    };
    for work in chosen {
        if let Some(author) = work.loaded.work.student()
            && !is_same_id(author, student)
        {
            screen.warn(text!(
                "the work in {lab} has the student ID {author}, not {student}",
                lab = work.lab.name()
            ));
        }
    }
}

/// Finds the student's best work in each lab of one course, and warns about work that is damaged or left out.
fn find_best_work<'a>(screen: &Screen, course: &'a Outline) -> Result<Vec<BestWork<'a>>, Failure> {
    let state = State::open()?;
    let all = SavedWork::try_all(&state)?;
    let student = student_of(&course.key(), None)?;
    let mut chosen = Vec::new();
    for (_, lab) in course.labs() {
        let owner = Owner { course: course.key(), mode: lab.lab.mode() };
        let saved = owner.saved_work(&all, lab.name(), &student);
        for advice in student.advice(&owner.folders(&all, lab.name()), saved.as_ref()) {
            screen.warn(advice);
        }
        let Some(saved) = saved else { continue };
        let place = state.lab(lab.name());
        let is_running = place.is_running() && place.saved_work()?.name == saved.name;
        // A lab saves the latest requests of kubectl before it replies.
        if is_running && let Err(failure) = ask(screen, &place, requests::Status {}) {
            screen.warn(failure.message);
        }
        let loaded = saved.read()?;
        if !is_running {
            for warning in &loaded.warnings {
                screen.warn(warning);
            }
        }
        if !loaded.is_empty()
            && let Some(best) = loaded.work.best()
        {
            chosen.push(BestWork { lab, saved, loaded, best });
        }
    }
    Ok(chosen)
}

fn zipped(files: &[(String, String)]) -> io::Result<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(name, SimpleFileOptions::default())?;
        zip.write_all(content.as_bytes())?;
    }
    Ok(zip.finish()?.into_inner())
}
