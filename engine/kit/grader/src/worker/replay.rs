//! Replays a submission in a worker process.

use std::sync::OnceLock;

use labkit_course::{LabFolder, Submission};
use labkit_gradebook::html::player;
use labkit_replay::{GradeOptions, Grading, Keep, grade, refused_manifests, summarize_work};
use labkit_reports::report::Report;
use labkit_text::text;

use crate::deviations::{self, Model};
use crate::doubts::of_replay::Replayed;
use crate::grade_result::Replay;
use crate::limits::{self, Limits};
use crate::protocol::GradeRequest;
use crate::solution::SolutionObjects;
use crate::variants::Claim;

/// Gives the process its full CPU time again.
pub(super) fn renew_cpu_time(limits: Limits) {
    // If the system refuses the limit, that was reported at the start. The pool's timeout still applies.
    let _ = limits::allow_cpu_seconds(limits.cpu_seconds);
}

/// Grades a submission in the simulation, and collects what the reports need.
pub(super) fn replay(
    lab: &LabFolder,
    submission: &Submission,
    request: &GradeRequest,
    limits: Limits,
) -> Replay {
    let options = GradeOptions { submission: request.student.clone(), ..GradeOptions::default() };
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
    if let Some(model) = model(lab, limits) {
        renew_cpu_time(limits);
        let bugs = model.compare(submission, &report, &mut work);
        report.bugs.extend(bugs);
    } else if report.passed()
        && let Some(solution) = solution_objects(lab, limits)
    {
        work.differences = solution.differences(&observation);
    }
    let claim = Claim::of(lab, submission);
    let points_as_played =
        claim.as_ref().and_then(|claim| points_as_played(lab, submission, claim.seed, &report, limits));
    if let Some(points) = points_as_played {
        report.warnings.push(text!(
            "with the variants that the work was done with, it earns {points}/{most}",
            most = report.points_max
        ));
    }
    let is_as_played = is_as_played(lab, submission, &report) && !request.replay_only;
    let replay = |submission: &Submission, options: &GradeOptions| {
        renew_cpu_time(limits);
        grade(lab, submission, options)
    };
    let aliases = &request.assignment.aliases;
    let mut questions =
        Replayed { lab, submission, report: &report, aliases, is_as_played, replay: &replay }.questions();
    questions.extend(deviations::question(lab, &work, report.points));
    if !request.full_report {
        report.abridge();
    }
    Replay { report, notes: Vec::new(), claim, points_as_played, is_as_played, questions, work, picture }
}

/// Grading tries a program with more seeds than the student's lab, so it can earn less.
fn is_as_played(lab: &LabFolder, submission: &Submission, report: &Report) -> bool {
    submission.played.as_ref().is_some_and(|played| played.lab_version == lab.version())
        && Claim::of(lab, submission).is_none_or(|claim| claim.seed == report.seed)
        && submission.programs().next().is_none()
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

/// Like [`solution_objects`], for a lab with facts.
fn model(lab: &LabFolder, limits: Limits) -> Option<&'static Model> {
    static MODEL: OnceLock<Option<Model>> = OnceLock::new();
    let replay = || {
        renew_cpu_time(limits);
        Model::of(lab)
    };
    MODEL.get_or_init(replay).as_ref()
}

/// Replays a submission with the variants that the student worked on. Returns the points if they exceed the report's.
fn points_as_played(
    lab: &LabFolder,
    submission: &Submission,
    seed: u64,
    report: &Report,
    limits: Limits,
) -> Option<u32> {
    if seed == report.seed || report.points == report.points_max {
        return None;
    }
    renew_cpu_time(limits);
    let points = grade(lab, submission, &GradeOptions { seed, ..GradeOptions::default() }).points;
    (points > report.points).then_some(points)
}
