//! Creates a submission from the work that counts, and grades it before returning it.

use std::collections::BTreeMap;

use labkit_course::Lab;
use labkit_reports::withheld_checks::WithheldChecks;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::{Choice, Decision, Policy, Release, Version, choose};

use super::replay::{Replay, grade_text, replay};
use super::{LiveLab, LiveOptions, checks};
use crate::protocol::replies::ExportedSubmission;
use crate::restart::grading_digest;

/// A version of the work as a submission.
struct GradedVersion {
    replay: Replay,
    variant_seed: u64,
    left_out: BTreeMap<String, usize>,
}

/// The version that is submitted.
struct Selection {
    version: GradedVersion,
    /// Set if that is not the current state, or if the history promises more points.
    note: Option<Text>,
}

/// Creates a submission from the work that counts.
pub(super) async fn submit(live: &LiveLab) -> Result<ExportedSubmission, Failure> {
    let Selection { version, note } = work_that_counts(live).await?;
    Ok(describe(live, version, note))
}

/// Creates a submission from the current state, even if earlier work is better.
pub(super) async fn submit_current(live: &LiveLab) -> Result<ExportedSubmission, Failure> {
    Ok(describe(live, grade_current(live).await?, None))
}

fn describe(live: &LiveLab, chosen: GradedVersion, earlier_work: Option<Text>) -> ExportedSubmission {
    let Replay { submission, text, graded, lost } = chosen.replay;
    let lab = &live.options.lab;
    let student = live.options.student();
    let shows_results = live.session.mode().shows_results();
    let questions = lab.lab.exam_questions().iter().map(|question| question.id.clone());
    let mut trials =
        lab.lab.tasks.iter().flat_map(|task| &task.checks).filter_map(|check| check.trial.as_ref());
    let adds_seeds = shows_results && trials.any(|trial| !trial.faults.is_empty());
    let mut caveats = Vec::from_iter(lab.lab.withheld_checks().map(WithheldChecks::notice));
    if adds_seeds {
        caveats.push(text!("This score is not final: grading tries your program with three more seeds, which can cost points."));
    }
    let is_solved = shows_results && graded.checks().all(|(_, check)| check.verdict.is_good());
    // Other variants count in a lab, and the student has read that on entering the ID.
    let student_advice = if student.is_none() || lab.lab.assigns_variants() {
        LiveOptions::student_advice(lab, student.as_deref(), chosen.variant_seed)
    } else {
        None
    };
    ExportedSubmission {
        lab: lab.name().to_owned(),
        divergence: graded.divergence,
        student_advice,
        student,
        files: vec![("submission.yaml".to_owned(), text)],
        steps: submission.steps.len(),
        answers: submission.answers.len(),
        points: shows_results.then_some(graded.points),
        points_max: graded.points_max,
        is_solved,
        earlier_work,
        points_caveat: (!caveats.is_empty()).then(|| Text::joined(&caveats, " ")),
        lost,
        left_out: chosen.left_out,
        exam: live.exam(),
        tasks_left: lab.lab.tasks.len() - submission.played.as_ref().map_or(0, |played| played.tasks.len()),
        unanswered: questions.filter(|id| !submission.answers.contains_key(id)).collect(),
    }
}

/// Selects the version that counts. Saved points are only claims, so earlier versions are graded until the choice is
/// certain. One that was graded before is graded again only if it is chosen.
async fn work_that_counts(live: &LiveLab) -> Result<Selection, Failure> {
    let lab = live.session.lab();
    checks::points(live).await;
    let version = live.record_version()?;
    let candidates =
        live.options.with_work(|work| work.candidates_for(&[grading_digest(&live.options.lab.lab)]));
    let current = grade_current(live).await?;
    let now = current.replay.graded.points;
    let mut points = live.options.work.lock().replays.clone();
    points.insert(version, labkit_work::Replay::Points(now));
    let mut earlier_versions = BTreeMap::new();
    let Decision { counted, unconfirmed, .. } = loop {
        let choice = choose(&candidates, &policy(lab), &points);
        match choice {
            Choice::Decided(decision) => break decision,
            Choice::Replay(candidate) | Choice::Open(candidate) => {
                let other = grade_version(live, candidate.version).await;
                // A version that cannot be graded earns nothing. The note below reports its error.
                let earned = other.as_ref().map_or(0, |other| other.replay.graded.points);
                points.insert(candidate.version, labkit_work::Replay::Points(earned));
                earlier_versions.insert(candidate.version, other);
            }
        }
    };
    let chosen = match counted.map(|counted| counted.candidate.version) {
        Some(chosen) if let Some(graded) = earlier_versions.remove(&chosen) => Some(graded),
        Some(chosen) if chosen != version => Some(Ok(grade_version(live, chosen).await?)),
        _ => None,
    };
    if let Some(Ok(other)) = chosen
        && let Some(note) = reason_to_prefer(lab, &other.replay, &current.replay)
    {
        return Ok(Selection { version: other, note: Some(note) });
    }
    let note = match unconfirmed {
        Some(earlier) if let Some(Err(failure)) = earlier_versions.remove(&earlier.candidate.version) => {
            Some(text!(
                "The submission contains your current work, because your earlier work with a score of {claimed} could not be graded: {error}",
                claimed = earlier.candidate.claimed,
                error = failure.message
            ))
        }
        Some(earlier) if current.replay.lost.is_empty() => Some(text!(
            "Your earlier work showed a score of {claimed}, but gets {points} when it is graded. The submission contains your current work.",
            claimed = earlier.candidate.claimed,
            points = earlier.points
        )),
        _ => None,
    };
    Ok(Selection { version: current, note })
}

fn policy(lab: &Lab) -> Policy<'static> {
    let is_exam = lab.mode().has_time_limit();
    // The handout of an exam has no checks, so no version can earn points here.
    Policy::without_deadline(is_exam, if is_exam { 0 } else { lab.points_max() })
}

/// Explains why an earlier version is submitted. Returns `None` if the current work is just as good, because students
/// expect to submit what they see.
fn reason_to_prefer(lab: &Lab, chosen: &Replay, current: &Replay) -> Option<Text> {
    let written = |replay: &Replay| {
        replay.submission.answers.keys().filter(|id| lab.written_question(id).is_some()).count()
    };
    let best = chosen.graded.points;
    let now = current.graded.points;
    if lab.mode().has_time_limit() {
        Some(text!(
            "The submission contains your last work, which is from an earlier attempt or from another computer."
        ))
    } else if best > now {
        Some(text!(
            "The submission contains your best work, not the current state of the lab, whose score is {now} instead of {best}. labkit history shows both."
        ))
    } else if best == now && written(chosen) > written(current) {
        Some(text!(
            "The submission contains earlier work, which has the same points and more written answers than the current state of the lab."
        ))
    } else {
        None
    }
}

async fn grade_current(live: &LiveLab) -> Result<GradedVersion, Failure> {
    let replay = replay(live).await?;
    if live.state().points.is_some_and(|shown| shown < replay.graded.points) {
        checks::record_score(live, replay.graded.points);
    }
    Ok(GradedVersion { replay, variant_seed: live.session.variant_seed(), left_out: live.session.left_out() })
}

async fn grade_version(live: &LiveLab, version: Version) -> Result<GradedVersion, Failure> {
    let lab = &live.options.lab;
    let journal = live.options.journal_of(version)?;
    let variant_seed = journal.snapshot.seed;
    let has_same_checks = journal.header.grading_digest == grading_digest(&lab.lab);
    let live_verdicts = if has_same_checks { journal.snapshot.final_verdicts() } else { BTreeMap::new() };
    let mut submission = journal.snapshot.into_submission(&lab.lab, live.options.student());
    submission.answers.retain(|id, _| lab.lab.tasks.iter().any(|task| lab.lab.asks(task, id)));
    let text = Release::current().to_yaml_comment() + &submission.to_yaml();
    let graded = grade_text(live, &text, variant_seed, live_verdicts).await?;
    live.options.work.lock().replays.insert(version, labkit_work::Replay::Points(graded.points));
    let replay = Replay { submission, text, graded, lost: Vec::new() };
    Ok(GradedVersion { replay, variant_seed, left_out: BTreeMap::new() })
}
