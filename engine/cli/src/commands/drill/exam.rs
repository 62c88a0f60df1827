//! `labkit drill --exam`: a set of questions with one time limit. Each runs as an exam handout, so it has no checks or
//! hints, and its saved work is separate from practice. Whenever the student leaves it, it is graded with the original
//! lab. [`SavedExam`] stores it.

use std::path::Path;

use labkit_commands::arguments::LabSelector;
use labkit_commands::{CommandHost, exam_report};
use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_files::Access;
use labkit_live::protocol::requests;
use labkit_local::course_files::course_files;
use labkit_local::storage::files::write_file;
use labkit_local::storage::running::select_lab;
use labkit_local::storage::{LabState, SavedExam, State, progress, real_time, record};
use labkit_notation::diagnostic::Diagnostic;
use labkit_practice::{Description, PracticeExam, QuestionResult, for_review, handout};
use labkit_screen::layout::{format_duration, millis};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use labkit_work::{HomeFiles, Journal, JournalHeader};

use super::DrillArguments;
use crate::arguments::Global;
use crate::commands::host::ThisComputer;
use crate::commands::shell::{self, ShellArguments};
use crate::commands::start::{self, StartArguments};
use crate::commands::stop;
use crate::control::{ask, block_on};
use crate::course;
use crate::progress_bar::Progress;
use crate::random::random_seed;
use crate::terminal::has_person;

pub(super) fn run(screen: &Screen, global: &Global, arguments: &DrillArguments) -> Outcome {
    if let Some(number) = &arguments.review {
        return review(screen, global, number);
    }
    if let Some(number) = &arguments.question {
        return explain(screen, number);
    }
    let in_progress = match SavedExam::in_progress() {
        Ok(exam) => exam,
        // `--fresh` is the way out of an exam that cannot be read.
        Err(_) if arguments.fresh => None,
        Err(failure) => return Err(failure),
    };
    match in_progress {
        Some(saved) if arguments.finish => finish(screen, global, saved),
        Some(saved) if arguments.flag => toggle_flag(screen, saved),
        Some(saved) if arguments.list => Ok(print_list(screen, &saved)),
        Some(saved) if !arguments.fresh => proceed(screen, global, saved),
        None if arguments.list => Ok(print_report(screen, &SavedExam::last_ended()?)),
        None if arguments.finish || arguments.flag => Err(no_exam()),
        earlier => begin(screen, global, arguments.level.into(), earlier),
    }
}

/// Draws an exam in place of the `earlier` one, and opens its first question.
fn begin(screen: &Screen, global: &Global, level: usize, earlier: Option<SavedExam>) -> Outcome {
    let (drills, course) = super::load(global)?;
    let scores = labkit_local::today::latest_scores(&course)?;
    let mut exam = PracticeExam::draw(&drills, &scores, level, real_time::date(), random_seed())?;
    // A course can take the built-in drills without the labs that teach them.
    let outline = course::outline(global)?;
    for question in &mut exam.questions {
        question.taught_in.take_if(|lab| outline.lab(lab).is_err());
    }
    if let Some(place) = earlier.and_then(|earlier| earlier.running_lab()) {
        stop::end(screen, &place, stop::Force::Yes)?;
    }
    proceed(screen, global, SavedExam::create(course, exam)?)
}

/// Whether a command is for the current question of the exam.
pub fn is_current(selector: &LabSelector) -> bool {
    let Ok(Some(saved)) = SavedExam::in_progress() else { return false };
    let Some(running) = saved.running_lab() else { return false };
    select_lab(selector).is_ok_and(|selected| selected.name == running.name)
}

/// Whether a lab is a question of the exam that is in progress.
pub(super) fn includes(lab: &str) -> bool {
    let Ok(Some(saved)) = SavedExam::in_progress() else { return false };
    saved.exam.questions.iter().any(|question| question.lab == lab)
}

/// `labkit next`: starts the next question, or ends the exam if all have begun.
pub fn next(screen: &Screen, global: &Global) -> Outcome {
    let saved = SavedExam::in_progress()?.ok_or_else(no_exam)?;
    if let Some(index) = saved.exam.following() {
        return open(screen, global, saved, index);
    }
    if saved.is_time_up() {
        return finish(screen, global, saved);
    }
    if !screen.json && saved.exam.questions.iter().any(|question| question.is_flagged) {
        print_list(screen, &saved);
    }
    let host = ThisComputer { screen, global };
    let question = text!("You have opened every question. End the exam and show your report?");
    if !has_person(screen) || block_on(host.confirm(&question))? {
        return finish(screen, global, saved);
    }
    screen.print_prose(text!("The exam continues. To return to a question, run labkit goto NUMBER."));
    Ok(Exit::Failed)
}

/// `labkit goto`: opens a question as the student has left it.
pub fn goto(screen: &Screen, global: &Global, number: &str) -> Outcome {
    let saved = SavedExam::in_progress()?.ok_or_else(no_exam)?;
    let index = saved.exam.destination(number)?;
    open(screen, global, saved, index)
}

/// Describes the exam that is in progress, if there is one.
pub fn reminder() -> Option<Text> {
    let exam = SavedExam::in_progress().ok()??.exam;
    if exam.is_time_up(real_time::date()) {
        return Some(text!(
            "The time of your practice exam is up. For your report, run labkit drill --exam."
        ));
    }
    Some(text!(
        "Your practice exam is at question {number} of {total}, with {left} left.",
        number = exam.current()? + 1,
        total = exam.questions.len(),
        left = format_duration(millis(exam.attempt.time_left(real_time::date())))
    ))
}

/// Explains a question of the last exam. An exam in progress may have the same question.
fn explain(screen: &Screen, number: &str) -> Outcome {
    if SavedExam::in_progress()?.is_some() {
        return Err(Failure::usage(text!("an exam shows no explanations"))
            .next(text!("to end the exam, run labkit drill --exam --finish")));
    }
    let saved = SavedExam::last_ended()?;
    let index = saved.exam.index_of(number)?;
    exam_report::print_question(screen, &saved.exam, index, describe(&saved, index));
    Ok(Exit::Passed)
}

/// Opens a question of the last exam as an ordinary lab, with the student's work.
fn review(screen: &Screen, global: &Global, number: &str) -> Outcome {
    let saved = SavedExam::last_ended()?;
    let index = saved.exam.index_of(number)?;
    let question = &saved.exam.questions[index];
    let course = saved.course.folder.clone().or_else(|| global.course.clone());
    let global = &Global { course, ..global.clone() };
    let found = course::find(global, &question.lab)?;
    let place = State::open()?.lab(&question.lab);
    if place.is_running() {
        start::require_same_lab(&place, &found)?;
        stop::end(screen, &place, stop::Force::Yes)?;
    }
    let file = saved.snapshot_file(index);
    let snapshot = file.exists().then(|| file.display().to_string());
    let arguments = StartArguments { lab: question.lab.clone(), snapshot, ..Default::default() };
    start::continue_or_start(screen, global, &arguments, found, &place)?;
    shell::run(screen, global, &ShellArguments { lab: Some(arguments.lab), ..Default::default() })
}

fn no_exam() -> Failure {
    Failure::usage(text!("no practice exam is in progress")).next("labkit drill --exam")
}

fn toggle_flag(screen: &Screen, mut saved: SavedExam) -> Outcome {
    let index = saved.exam.current().ok_or_else(no_exam)?;
    let question = &mut saved.exam.questions[index];
    question.is_flagged = !question.is_flagged;
    saved.save()?;
    Ok(print_list(screen, &saved))
}

/// Leaves the current question, and opens a shell for another.
fn open(screen: &Screen, global: &Global, mut saved: SavedExam, index: usize) -> Outcome {
    if saved.exam.current() != Some(index) && !saved.is_time_up() {
        grade_current(screen, global, &mut saved)?;
        saved.exam.opened = Some(index);
        saved.save()?;
    }
    proceed(screen, global, saved)
}

/// Opens a shell for the current question, or ends the exam if no question or no time is left.
fn proceed(screen: &Screen, global: &Global, saved: SavedExam) -> Outcome {
    let index = match saved.exam.current() {
        Some(index) if !saved.is_time_up() => index,
        _ => return finish(screen, global, saved),
    };
    // An earlier exam may have had the same question, whose work is still saved.
    let fresh = !saved.has_begun(index);
    if fresh {
        let source = course_files(saved.course.folder.as_deref());
        let folder = saved.exam.questions[index].folder();
        let files = handout(source.as_ref(), &folder, saved.exam.place(index)).map_err(invalid_question)?;
        saved.write_handout(files)?;
    }
    let lab = Some(saved.handout_folder(index).display().to_string());
    shell::run(screen, global, &ShellArguments { lab, fresh, ..Default::default() })
}

/// Ends the exam, and prints its report.
fn finish(screen: &Screen, global: &Global, mut saved: SavedExam) -> Outcome {
    grade_current(screen, global, &mut saved)?;
    if saved.is_time_up() && !screen.json {
        screen.print_prose(text!("The time is up. Only the work that you did in time counts."));
    }
    record::add_exam(screen, &saved.course, &saved.exam);
    saved.archive()?;
    Ok(print_report(screen, &saved))
}

fn print_list(screen: &Screen, saved: &SavedExam) -> Exit {
    exam_report::print_list(screen, &saved.exam, real_time::date())
}

fn print_report(screen: &Screen, saved: &SavedExam) -> Exit {
    exam_report::print(screen, &saved.exam, |index| describe(saved, index))
}

/// Describes a question for the report. One that is no longer in the course keeps its score, and has no description.
fn describe(saved: &SavedExam, index: usize) -> Option<Description> {
    let lab = load_original(saved, index).ok()?;
    Some(Description::of(&lab, saved.exam.attempt))
}

/// Loads a question with its checks.
fn load_original(saved: &SavedExam, index: usize) -> Result<LabFolder, Failure> {
    let files = course_files(saved.course.folder.as_deref());
    load_lab(files.as_ref(), &saved.exam.questions[index].folder()).map_err(invalid_question)
}

fn invalid_question(problems: Vec<Diagnostic>) -> Failure {
    Failure::diagnostics(problems).next(SavedExam::start_over_advice())
}

/// Saves the state of a running question, so that `--review` can reopen it after the exam.
fn save_for_review(screen: &Screen, place: &LabState, lab: &LabFolder, file: &Path) -> Result<(), Failure> {
    let snapshot = ask(screen, place, requests::Snapshot { name: None })?;
    let journal = Journal { header: JournalHeader::default(), snapshot, files: HomeFiles::default() };
    write_file(file, for_review(journal, lab), Access::Private)
}

/// Grades and stops the current question, if it has begun.
fn grade_current(screen: &Screen, global: &Global, saved: &mut SavedExam) -> Result<(), Failure> {
    let Some(index) = saved.exam.current().filter(|index| saved.has_begun(*index)) else { return Ok(()) };
    let lab = load_original(saved, index)?;
    let path = saved.handout_folder(index).display().to_string();
    let place = State::open()?.lab(lab.name());
    let found = course::find(global, &path)?;
    if place.is_running() {
        start::require_same_lab(&place, &found)?;
    } else {
        let arguments = StartArguments { lab: path, ..Default::default() };
        start::continue_or_start(screen, global, &arguments, found, &place)?;
    }

    // `Submit` would prefer the work of an earlier exam to a question that was left untouched.
    let submitted = ask(screen, &place, requests::SubmitCurrent {})?;
    save_for_review(screen, &place, &lab, &saved.snapshot_file(index))?;

    let spinner = Progress::spinning(screen);
    spinner.set_message(text!("grading {name}", name = lab.name()));
    let files = submitted.files.into_iter().map(|(name, text)| (name, text.into_bytes()));
    let result = QuestionResult::of(&lab, &MemoryFiles(files.collect())).map_err(Failure::diagnostics)?;
    let score = saved.exam.questions[index].record(result);
    drop(spinner);

    stop::end(screen, &place, stop::Force::Yes)?;
    progress::record(screen, &saved.course, lab.name(), score);
    saved.save()
}
