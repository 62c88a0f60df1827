//! The code in a worker process: reads the lab, then grades one submission per request.
//!
//! A worker is reused because loading the course usually takes longer than grading a submission.

use std::collections::BTreeSet;
use std::io::{self, BufRead, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use labkit_correction::SolutionObjects;
use labkit_course::{Files, LabFolder, MemoryFiles, Submission};
use labkit_live::session::{load_submission, newer_release_of};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::decode;
use labkit_real_cluster::require_portable_steps;
use labkit_replay::{GradeOptions, Grading, Keep, grade, refused_manifests, summarize_work};
use labkit_reports::copies::Fingerprint;
use labkit_reports::report::{Outcome, Report};
use labkit_submission_files::SubmissionFiles;
use labkit_submission_files::commands::find_command;
use labkit_submission_files::kept::{Kept, KeptFile};
use labkit_submission_files::manifests::FoundHomework;
use labkit_submission_files::printable::readable;
use labkit_submission_files::sources::{find_sources, student_programs};
use labkit_submission_files::survey::{Outline, survey};
use labkit_text::{Language, Text, text};

use crate::grade_result::Replay;
use crate::history::{SavedWork, Unreadable};
use crate::html::player;
use crate::limits::{self, Limits};
use crate::protocol::{
    Action, Answer, CommandWork, GradeRequest, Message, Origin, PortableWork, Target, WithProgram,
};
use crate::results::content::is_forbidden;
use crate::variants::Claim;

const SUBMISSION_FILE: &str = "submission.yaml";
/// With a lower memory limit than this, a worker first tests that the lab itself fits.
const SUFFICIENT_MEMORY_MIB: u64 = 256;
/// Maximum number of problems in a report.
const PROBLEMS_MAX: usize = 20;
/// Maximum length of a problem, in bytes.
const PROBLEM_LENGTH_MAX: usize = 1000;

/// A submission that was found among a student's files.
struct FoundSubmission {
    submission: Submission,
    /// Notes for the student about the files.
    notes: Vec<Text>,
}

/// A worker process whose limits are in force.
#[derive(Debug)]
pub struct Worker {
    limits: Limits,
    refused_limits: Vec<Text>,
}

impl Worker {
    /// Limits this process for the rest of its life.
    pub fn restrict_process(limits: Limits) -> Worker {
        Worker { limits, refused_limits: limits::restrict_process(limits) }
    }

    /// Answers the requests on stdin until it is closed.
    pub fn serve(self, lab: &LabFolder, language: Language) -> io::Result<()> {
        if limits::memory_mib() < SUFFICIENT_MEMORY_MIB {
            // If the lab itself does not fit, the worker must fail here. Later the failure would count against a student.
            drop(grade(lab, &lab.start, &GradeOptions::default()));
        }
        send(&Message::Ready { refused_limits: localize(&self.refused_limits, language) })?;
        let mut class_ids = Arc::default();
        for line in io::stdin().lock().lines() {
            let mut request: GradeRequest = serde_json::from_str(&line?)?;
            if request.assignment.class_ids.is_empty() {
                request.assignment.class_ids = class_ids;
            }
            class_ids = Arc::clone(&request.assignment.class_ids);
            renew_cpu_time(self.limits);
            let answer = catch_unwind(AssertUnwindSafe(|| answer(lab, request, self.limits, language)));
            let answer = answer.unwrap_or_else(|_| {
                let problem = text!("labkit panicked while reading the submission");
                Answer::failed(Outcome::EngineBug, &problem, language)
            });
            send(&Message::Answer(answer))?;
        }
        Ok(())
    }
}

/// Gives the process its full CPU time again.
fn renew_cpu_time(limits: Limits) {
    // If the system refuses the limit, that was reported at the start. The pool's timeout still applies.
    let _ = limits::allow_cpu_seconds(limits.cpu_seconds);
}

fn answer(lab: &LabFolder, request: GradeRequest, limits: Limits, language: Language) -> Answer {
    let (target, script_output) = match &request.action {
        Action::Read { target, script_output } => (*target, script_output.as_deref()),
        Action::Replay { submission_json } => {
            return match serde_json::from_str::<Submission>(submission_json) {
                Ok(submission) => Answer::Report(Box::new(replay(lab, &submission, request, limits))),
                Err(error) => {
                    Answer::Failed { outcome: Outcome::EngineBug, problems: vec![error.to_string()] }
                }
            };
        }
    };
    let FoundSubmission { mut submission, notes } = match read(lab, &request, language) {
        Ok(found) => found,
        Err(Answer::Refused { problems }) if is_forbidden(Path::new(&request.path), &request.beside) => {
            return Answer::Failed { outcome: Outcome::Unreadable, problems };
        }
        Err(answer) => return answer,
    };
    let mut notes = localize(&notes, language);
    if request.replay_only {
        submission.observed.clear();
    }
    if target == Target::RealCluster {
        match require_portable_steps(&submission) {
            Ok(()) => return Answer::Portable(Box::new(PortableWork { submission, notes })),
            // The simulation would award the points without running the real images.
            Err(why) if lab.lab.real_cluster.is_some() => {
                return Answer::failed(Outcome::NotPortable, &why, language);
            }
            Err(why) => notes.push(text!("graded in the simulation: {why}").in_language(language)),
        }
    }
    let is_script = submission.script.is_some();
    if let Some(source) = submission.script.take() {
        let Some(output) = script_output else { return Answer::Script { source } };
        submission = match load_script_output(lab, submission, output) {
            Ok(submission) => submission,
            Err(problems) => return Answer::Refused { problems: list_problems(&problems, language) },
        };
        if request.replay_only {
            submission.observed.clear();
        }
    }
    // A script ran on this machine, so its run does not identify the student and gets no fingerprint.
    if submission.programs().next().is_some() {
        let fingerprint = if is_script {
            Fingerprint::default()
        } else {
            summarize_work(lab, &submission, &Report::default()).fingerprint
        };
        let submission_json = serde_json::to_string(&submission).expect("a submission is plain data");
        return Answer::Program(Box::new(WithProgram { submission_json, notes, fingerprint }));
    }
    let mut result = Replay { notes, ..replay(lab, &submission, request, limits) };
    if is_script {
        result.work.fingerprint = Fingerprint::default();
    }
    Answer::Report(Box::new(result))
}

/// Loads the submission that a script has produced. The answers of the `original` stay unless the script gives others.
fn load_script_output(
    lab: &LabFolder,
    original: Submission,
    output: &str,
) -> Result<Submission, Vec<Diagnostic>> {
    let files = MemoryFiles([(SUBMISSION_FILE.to_owned(), output.as_bytes().to_vec())].into());
    let submission = load_submission(&files, "", &lab.lab)?;
    let answers = original.answers.into_iter().chain(submission.answers).collect();
    Ok(Submission { answers, script: None, ..submission })
}

/// Finds the submission in whichever form the student has handed it in, and sends a copy of its files to the grader.
/// If there is nothing to replay, the error is the answer to the request.
fn read(lab: &LabFolder, request: &GradeRequest, language: Language) -> Result<FoundSubmission, Answer> {
    let path = Path::new(&request.path);
    let beside = &request.beside;

    let class_work = match &request.origin {
        Origin::Upload => Ok(None),
        Origin::Class(folders) => {
            let folders: Vec<PathBuf> = folders.iter().map(PathBuf::from).collect();
            SavedWork::of_class(&folders, lab.name()).map(Some)
        }
        Origin::CopyOfClass => SavedWork::of_kept(path, lab.name()),
    };
    if let Some(work) = class_work.map_err(|error| unreadable(&error, language))? {
        if request.version.is_none()
            && let Some(kept) = work.to_kept()
        {
            send_progress(&Message::Files(kept));
        }
        let submission = read_version(lab, &work, request, language)?;
        return Ok(FoundSubmission { submission, notes: Vec::new() });
    }
    if let Some(found) = find_command(path, beside, lab) {
        let found = found.map_err(|problem| Answer::refused(&problem, language))?;
        let kept = found.files.iter().map(|(path, text)| {
            let file = KeptFile { path: path.into(), content: text.clone().into_bytes() };
            (path.clone(), file)
        });
        send_progress(&Message::Files(Kept::of(&kept.collect())));
        let notes = localize(&found.notes, language);
        let work = CommandWork { program: found.program, run: found.command.run, files: found.files, notes };
        return Err(Answer::Command(Box::new(work)));
    }
    if let Some(found) = find_sources(path, beside, lab) {
        let (submission, notes) = found.map_err(|problem| Answer::refused(&problem, language))?;
        let file = KeptFile { path: PathBuf::new(), content: submission.to_yaml().into_bytes() };
        let mut kept = Kept::of_file(SUBMISSION_FILE, file);
        kept.paths = student_programs(lab).iter().map(|name| format!("*{name}.js")).collect();
        send_progress(&Message::Files(kept));
        return Ok(FoundSubmission { submission, notes });
    }
    if let Some(found) = FoundHomework::find(path, beside, lab) {
        let notes = found.notes();
        send_progress(&Message::Files(found.kept));
        if found.homework.submission.steps.is_empty() {
            return Err(Answer::Refused { problems: localize(&notes, language) });
        }
        return Ok(FoundSubmission { submission: found.homework.submission, notes });
    }
    read_submission_file(lab, request, language)
}

/// Like [`read`], for a `submission.yaml` or an export.
fn read_submission_file(
    lab: &LabFolder,
    request: &GradeRequest,
    language: Language,
) -> Result<FoundSubmission, Answer> {
    let path = Path::new(&request.path);
    let beside = &request.beside;
    let absent_or_refused = |problems: Vec<String>| match explain_absence(&survey(path, beside), lab.name()) {
        Some(why) => Answer::Absent { explanation: why.in_language(language) },
        None => Answer::Refused { problems },
    };
    let files = SubmissionFiles::find_with(path, beside, lab.name())
        .map_err(|problem| absent_or_refused(vec![problem.in_language(language)]))?;
    if let Some(file) = files.read_export()
        && let Some(work) = SavedWork::of_export(&file.content, lab.name()).transpose()
    {
        if request.version.is_none() {
            send_progress(&Message::Files(Kept::of_file(SUBMISSION_FILE, file)));
        }
        let work = work.map_err(|error| unreadable(&error, language))?;
        let submission = read_version(lab, &work, request, language)?;
        return Ok(FoundSubmission { submission, notes: files.notes });
    }
    let submission = load_submission(&files, "", &lab.lab);
    send_progress(&Message::Files(Kept::of(&files.read_files())));
    match submission {
        Ok(submission) if submission == lab.start && files.is_starting_point_of(lab.name()) => {
            Err(Answer::Absent { explanation: unchanged_handout().in_language(language) })
        }
        Ok(submission) => Ok(FoundSubmission { submission, notes: files.notes }),
        Err(problems) => {
            let problems = list_problems(&files.with_found_paths(problems), language);
            if is_from_newer_release(&files) {
                Err(Answer::Failed { outcome: Outcome::NewerRelease, problems })
            } else if files.is_starting_point_of(lab.name()) {
                Err(Answer::Refused { problems })
            } else {
                Err(absent_or_refused(problems))
            }
        }
    }
}

/// Returns the requested version. If the request names none, the answer lists them.
fn read_version(
    lab: &LabFolder,
    work: &SavedWork,
    request: &GradeRequest,
    language: Language,
) -> Result<Submission, Answer> {
    let Some(version) = request.version else {
        let history = work.history(lab, language).map_err(|error| unreadable(&error, language))?;
        return Err(Answer::History(Box::new(history)));
    };
    let files = work.files_of(version).map_err(|error| unreadable(&error, language))?;
    load_submission(&files, "", &lab.lab).map_err(|problems| {
        let outcome = if is_from_newer_release(&files) { Outcome::NewerRelease } else { Outcome::Refused };
        Answer::Failed { outcome, problems: list_problems(&problems, language) }
    })
}

fn unreadable(error: &Unreadable, language: Language) -> Answer {
    Answer::failed(error.outcome, &error.problem, language)
}

fn localize(texts: &[Text], language: Language) -> Vec<String> {
    texts.iter().map(|text| text.in_language(language)).collect()
}

fn is_from_newer_release(files: &dyn Files) -> bool {
    let Ok(bytes) = files.read(SUBMISSION_FILE) else { return false };
    decode("", &bytes).is_ok_and(|text| newer_release_of(&text).is_some())
}

/// Grades a submission in the simulation, and collects what the reports need.
fn replay(lab: &LabFolder, submission: &Submission, request: GradeRequest, limits: Limits) -> Replay {
    let half_hours = submission.half_hours();
    let limits = limits.with_time_multiplied(half_hours);
    if half_hours > 1 {
        send_progress(&Message::LongRun { time_factor: half_hours });
        renew_cpu_time(limits);
    }
    let options = GradeOptions { submission: request.student, ..GradeOptions::default() };
    let (mut report, (excerpt, observation)) =
        request.assignment.grade(lab, submission, options, |options| {
            // Each replay has the full time.
            renew_cpu_time(limits);
            let mut graded = Grading::of(lab, submission, options).run(Keep::Picture);
            let observation = std::mem::take(&mut graded.observation);
            let (report, excerpt) = graded.into_excerpt(lab, options);
            (report, (excerpt, observation))
        });
    report.warnings.extend(refused_manifests(&report, submission));
    let picture = player::pack(&excerpt);
    let mut work = summarize_work(lab, submission, &report);
    if report.passed()
        && let Some(solution) = solution_objects(lab, limits)
    {
        work.differences = solution.differences(&observation);
    }
    let claim = Claim::of(lab, submission);
    let points_as_played =
        claim.as_ref().and_then(|claim| points_as_played(lab, submission, claim.seed, &mut report, limits));
    if !request.full_report {
        report.abridge();
    }
    Replay { report, notes: Vec::new(), claim, points_as_played, work, picture }
}

/// Returns the objects that the solution leaves in the cluster. They are computed once, because a worker has only
/// one lab.
fn solution_objects(lab: &LabFolder, limits: Limits) -> Option<&'static SolutionObjects> {
    static OBJECTS: OnceLock<Option<SolutionObjects>> = OnceLock::new();
    let replay = || {
        renew_cpu_time(limits);
        SolutionObjects::of(lab)
    };
    OBJECTS.get_or_init(replay).as_ref()
}

/// Replays a submission with the variants that the student worked on, if they differ. If that earns more points, adds a
/// warning to the report and returns them.
fn points_as_played(
    lab: &LabFolder,
    submission: &Submission,
    seed: u64,
    report: &mut Report,
    limits: Limits,
) -> Option<u32> {
    if seed == report.seed || report.points == report.points_max {
        return None;
    }
    renew_cpu_time(limits);
    let points = grade(lab, submission, &GradeOptions { seed, ..GradeOptions::default() }).points;
    let most = report.points_max;
    if points <= report.points {
        return None;
    }
    report.warnings.push(text!("with the variants that the work was done with, it earns {points}/{most}"));
    Some(points)
}

fn unchanged_handout() -> Text {
    text!("the upload has only the handout of this lab, without any change")
}

/// Explains that a student has submitted a handout or other labs, but not this one. A single file for another lab is more
/// likely the wrong upload, unless it is in that lab's folder.
fn explain_absence(outlines: &[Outline], lab: &str) -> Option<Text> {
    let has_handout =
        outlines.iter().any(|outline| outline.is_handed_out && outline.lab.as_deref() == Some(lab));
    if has_handout && !outlines.iter().any(|outline| outline.is_work_for(lab)) {
        return Some(unchanged_handout());
    }
    // A single outline that may belong to this lab ends the search.
    let other_lab =
        |outline: &Outline| outline.lab.clone().filter(|name| name != lab && outline.folder != lab);
    let labs: BTreeSet<String> = outlines.iter().map(other_lab).collect::<Option<_>>()?;
    let is_in_its_labs_folder = outlines.iter().any(|outline| outline.lab.as_ref() == Some(&outline.folder));
    (labs.len() > 1 || is_in_its_labs_folder).then(|| {
        let labs: Vec<String> = labs.into_iter().collect();
        let mut labs = readable(labs.join(", ").as_ref());
        labs.truncate(labs.floor_char_boundary(PROBLEM_LENGTH_MAX));
        text!("there are only submissions for other labs: {labs}")
    })
}

fn list_problems(problems: &[Diagnostic], language: Language) -> Vec<String> {
    let first = problems.iter().take(PROBLEMS_MAX);
    let mut lines: Vec<String> = first.map(|problem| format_problem(problem, language)).collect();
    if problems.len() > PROBLEMS_MAX {
        let more = problems.len() - PROBLEMS_MAX;
        lines.push(text!("and {more} more").for_language(language).to_owned());
    }
    lines
}

fn format_problem(problem: &Diagnostic, language: Language) -> String {
    let mut text = problem.render_plain(language);
    text.truncate(text.floor_char_boundary(PROBLEM_LENGTH_MAX));
    let plain = |c: char| if c.is_control() && c != '\n' { '\u{fffd}' } else { c };
    text.trim_end().chars().map(plain).collect()
}

/// Sends a message that precedes the answer.
fn send_progress(message: &Message) {
    // A closed pipe is reported when the answer is sent.
    let _ = send(message);
}

fn send(message: &Message) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(format!("{}\n", serde_json::to_string(message)?).as_bytes())?;
    stdout.flush()
}
