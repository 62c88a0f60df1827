//! The code in a worker process: reads the lab, then grades one submission per request.
//!
//! A worker is reused because loading the course usually takes longer than grading a submission.

use std::collections::BTreeSet;
use std::ffi::{OsStr, OsString};
use std::io::{self, BufRead, Write};
use std::os::unix::ffi::{OsStrExt, OsStringExt};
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
use crate::protocol::{Answer, CommandWork, GradeRequest, Origin, PortableWork, WithProgram};
use crate::results::content::is_forbidden;
use crate::variants::Claim;

/// A memory limit that is not tried out first, because usual labs need far less.
const SUFFICIENT_MEMORY_MIB: u64 = 256;
/// Maximum number of problems in a report.
const PROBLEMS_MAX: usize = 20;
/// Maximum length of a problem, in bytes.
const PROBLEM_LENGTH_MAX: usize = 1000;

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
        send(&Answer::Ready(self.refused_limits.iter().map(|limit| limit.in_language(language)).collect()))?;
        let mut class_ids = Arc::default();
        for line in io::stdin().lock().lines() {
            let mut request: GradeRequest = serde_json::from_str(&line?)?;
            if request.assignment.class_ids.is_empty() {
                request.assignment.class_ids = class_ids;
            }
            class_ids = Arc::clone(&request.assignment.class_ids);
            // A refusal was reported at the start. The pool's timeout still applies.
            let _ = limits::allow_cpu_seconds(self.limits.cpu_seconds);
            let answer = catch_unwind(AssertUnwindSafe(|| answer(lab, request, self.limits, language)));
            send(&answer.unwrap_or_else(|_| {
                let problem = text!("labkit panicked while reading the submission");
                Answer::Failed(Outcome::EngineBug, vec![problem.in_language(language)])
            }))?;
        }
        Ok(())
    }
}

fn answer(lab: &LabFolder, mut request: GradeRequest, limits: Limits, language: Language) -> Answer {
    if let Some(loaded) = request.loaded.take() {
        return match serde_json::from_str::<Submission>(&loaded) {
            Ok(submission) => Answer::Report(Box::new(replay(lab, &submission, request, limits))),
            Err(error) => Answer::Failed(Outcome::EngineBug, vec![error.to_string()]),
        };
    }
    let (mut submission, notes) = match read(lab, &request, language) {
        Ok(found) => found,
        Err(Answer::Refused(problems))
            if is_forbidden(Path::new(OsStr::from_bytes(&request.folder)), &request.beside) =>
        {
            return Answer::Failed(Outcome::Unreadable, problems);
        }
        Err(answer) => return answer,
    };
    let mut notes: Vec<String> = notes.iter().map(|note| note.in_language(language)).collect();
    if request.replay_only {
        submission.observed.clear();
    }
    if request.has_clusters {
        match require_portable_steps(&submission) {
            Ok(()) => return Answer::Portable(Box::new(PortableWork { submission, notes })),
            // The simulation would award the points without running the real images.
            Err(why) if lab.lab.real_cluster.is_some() => {
                return Answer::Failed(Outcome::NotPortable, vec![why.in_language(language)]);
            }
            Err(why) => notes.push(text!("graded in the simulation: {why}").in_language(language)),
        }
    }
    let is_script = submission.script.is_some();
    if let Some(script) = submission.script.take() {
        let Some(played) = request.played.take() else { return Answer::Script(script) };
        let played = MemoryFiles([("submission.yaml".to_owned(), played.into_bytes())].into());
        submission = match load_submission(&played, "", &lab.lab) {
            // Answers in the submission itself are kept, and the script's answers take precedence.
            Ok(played) => Submission {
                answers: submission.answers.into_iter().chain(played.answers).collect(),
                ..played
            },
            Err(problems) => return Answer::Refused(list_problems(&problems, language)),
        };
        submission.script = None;
        if request.replay_only {
            submission.observed.clear();
        }
    }
    if submission.programs().next().is_some() {
        let fingerprint = if is_script {
            Fingerprint::default()
        } else {
            summarize_work(lab, &submission, &Report::default()).fingerprint
        };
        let submission = serde_json::to_string(&submission).expect("a submission is plain data");
        return Answer::Program(Box::new(WithProgram { submission, notes, fingerprint }));
    }
    let mut replayed = Replay { notes, ..replay(lab, &submission, request, limits) };
    if is_script {
        // The run took place on this machine, so it does not identify the student.
        replayed.work.fingerprint = Fingerprint::default();
    }
    Answer::Report(Box::new(replayed))
}

/// Returns the submission with the notes about its files, or else the answer.
fn read(
    lab: &LabFolder,
    request: &GradeRequest,
    language: Language,
) -> Result<(Submission, Vec<Text>), Answer> {
    let folder = PathBuf::from(OsString::from_vec(request.folder.clone()));
    let beside = &request.beside;

    let of_class = match &request.origin {
        Origin::Upload => Ok(None),
        Origin::Class(folders) => {
            let folders: Vec<PathBuf> = folders.iter().map(PathBuf::from).collect();
            SavedWork::of_class(&folders, lab.name()).map(Some)
        }
        Origin::CopyOfClass => SavedWork::of_kept(&folder, lab.name()),
    };
    if let Some(saved) = of_class.map_err(|error| failed(&error, language))? {
        if request.version.is_none()
            && let Some(kept) = saved.to_kept()
        {
            keep(kept);
        }
        return Ok((read_version(lab, &saved, request, language)?, Vec::new()));
    }
    if let Some(found) = find_command(&folder, beside, lab) {
        let found = found.map_err(|problem| Answer::Refused(vec![problem.in_language(language)]))?;
        let kept = found.files.iter().map(|(path, text)| {
            let file = KeptFile { path: path.into(), content: text.clone().into_bytes() };
            (path.clone(), file)
        });
        keep(Kept::of(&kept.collect()));
        let notes = found.notes.iter().map(|note| note.in_language(language)).collect();
        let work = CommandWork { program: found.program, run: found.command.run, files: found.files, notes };
        return Err(Answer::Command(Box::new(work)));
    }
    if let Some(found) = find_sources(&folder, beside, lab) {
        let (submission, notes) =
            found.map_err(|problem| Answer::Refused(vec![problem.in_language(language)]))?;
        let file = KeptFile { path: PathBuf::new(), content: submission.to_yaml().into_bytes() };
        let mut kept = Kept::of_file("submission.yaml", file);
        kept.paths = student_programs(lab).iter().map(|name| format!("*{name}.js")).collect();
        keep(kept);
        return Ok((submission, notes));
    }
    if let Some(found) = FoundHomework::find(&folder, beside, lab) {
        let notes = found.notes();
        keep(found.kept);
        if found.homework.submission.steps.is_empty() {
            return Err(Answer::Refused(notes.iter().map(|note| note.in_language(language)).collect()));
        }
        return Ok((found.homework.submission, notes));
    }
    read_submission_file(lab, &folder, request, language)
}

/// Sends the copy of a submission to the grader. A closed pipe is reported when the next answer is sent.
fn keep(kept: Kept) {
    let _ = send(&Answer::Kept(kept));
}

/// Like [`read`], for a `submission.yaml` or an export.
fn read_submission_file(
    lab: &LabFolder,
    folder: &Path,
    request: &GradeRequest,
    language: Language,
) -> Result<(Submission, Vec<Text>), Answer> {
    let beside = &request.beside;
    let refused = |problems: Vec<String>| match no_work(&survey(folder, beside), lab.name()) {
        Some(why) => Answer::Absent(why.in_language(language)),
        None => Answer::Refused(problems),
    };
    let files = SubmissionFiles::find_with(folder, beside, lab.name())
        .map_err(|problem| refused(vec![problem.in_language(language)]))?;
    if let Some(file) = files.read_export()
        && let Some(saved) = SavedWork::of_export(&file.content, lab.name()).transpose()
    {
        if request.version.is_none() {
            keep(Kept::of_file("submission.yaml", file));
        }
        let saved = saved.map_err(|error| failed(&error, language))?;
        return Ok((read_version(lab, &saved, request, language)?, files.notes));
    }
    let loaded = load_submission(&files, "", &lab.lab);
    keep(Kept::of(&files.read_files()));
    match loaded {
        Ok(submission) if submission == lab.start && files.is_starting_point_of(lab.name()) => {
            Err(Answer::Absent(untouched().in_language(language)))
        }
        Ok(submission) => Ok((submission, files.notes)),
        Err(problems) if is_from_newer_release(&files) => Err(Answer::Failed(
            Outcome::NewerRelease,
            list_problems(&files.with_found_paths(problems), language),
        )),
        Err(problems) if files.is_starting_point_of(lab.name()) => {
            Err(Answer::Refused(list_problems(&files.with_found_paths(problems), language)))
        }
        Err(problems) => Err(refused(list_problems(&files.with_found_paths(problems), language))),
    }
}

/// Returns the requested version. If the request names none, the answer lists them.
fn read_version(
    lab: &LabFolder,
    saved: &SavedWork,
    request: &GradeRequest,
    language: Language,
) -> Result<Submission, Answer> {
    let Some(version) = request.version else {
        let history = saved.history(lab, language).map_err(|error| failed(&error, language))?;
        return Err(Answer::History(Box::new(history)));
    };
    let files = saved.files_of(version).map_err(|error| failed(&error, language))?;
    load_submission(&files, "", &lab.lab).map_err(|problems| {
        let outcome = if is_from_newer_release(&files) { Outcome::NewerRelease } else { Outcome::Refused };
        Answer::Failed(outcome, list_problems(&problems, language))
    })
}

fn failed(error: &Unreadable, language: Language) -> Answer {
    Answer::Failed(error.outcome, vec![error.problem.in_language(language)])
}

fn is_from_newer_release(files: &dyn Files) -> bool {
    let Ok(bytes) = files.read("submission.yaml") else { return false };
    decode("", &bytes).is_ok_and(|text| newer_release_of(&text).is_some())
}

fn replay(lab: &LabFolder, submission: &Submission, request: GradeRequest, limits: Limits) -> Replay {
    let half_hours = submission.half_hours();
    let limits = limits.with_time_multiplied(half_hours);
    if half_hours > 1 {
        // A closed pipe is reported when the next answer is sent.
        let _ = send(&Answer::Long(half_hours)).and(limits::allow_cpu_seconds(limits.cpu_seconds));
    }
    let options = GradeOptions { submission: request.student, ..GradeOptions::default() };
    let (mut report, (excerpt, observation)) =
        request.assignment.grade(lab, submission, options, |options| {
            // Each replay has the full time.
            let _ = limits::allow_cpu_seconds(limits.cpu_seconds);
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

/// A worker has one lab, and replays its solution once, when the first submission has full marks.
fn solution_objects(lab: &LabFolder, limits: Limits) -> Option<&'static SolutionObjects> {
    static OBJECTS: OnceLock<Option<SolutionObjects>> = OnceLock::new();
    let replay = || {
        let _ = limits::allow_cpu_seconds(limits.cpu_seconds);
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
    let _ = limits::allow_cpu_seconds(limits.cpu_seconds);
    let points = grade(lab, submission, &GradeOptions { seed, ..GradeOptions::default() }).points;
    let most = report.points_max;
    if points <= report.points {
        return None;
    }
    report.warnings.push(text!("with the variants that the work was done with, it earns {points}/{most}"));
    Some(points)
}

fn untouched() -> Text {
    text!("the upload has only the handout of this lab, without any change")
}

/// Explains that a student has submitted a handout or other labs, but not this one. A single file for another lab is more
/// likely the wrong upload, unless it is in that lab's folder.
fn no_work(outlines: &[Outline], lab: &str) -> Option<Text> {
    let has_handout =
        outlines.iter().any(|outline| outline.is_handed_out && outline.lab.as_deref() == Some(lab));
    if has_handout && !outlines.iter().any(|outline| outline.is_work_for(lab)) {
        return Some(untouched());
    }
    let other = |outline: &Outline| outline.lab.clone().filter(|name| name != lab && outline.folder != lab);
    let labs: BTreeSet<String> = outlines.iter().map(other).collect::<Option<_>>()?;
    let is_filed = outlines.iter().any(|outline| outline.lab.as_ref() == Some(&outline.folder));
    (labs.len() > 1 || is_filed).then(|| {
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

fn send(answer: &Answer) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(format!("{}\n", serde_json::to_string(answer)?).as_bytes())?;
    stdout.flush()
}
