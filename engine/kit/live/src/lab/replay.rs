//! Grades the work in a running lab as the instructor will, and reports work that a submission cannot contain.

use std::collections::BTreeMap;

use labkit_course::{MemoryFiles, Submission};
use labkit_notation::FILE_BYTES_MAX;
use labkit_notation::diagnostic::render_plain;
use labkit_replay::GradeOptions;
use labkit_reports::report::{Divergence, Report, Verdict};
use labkit_screen::Failure;
use labkit_text::{Language, Text, text};
use labkit_work::Release;

use super::LiveLab;
use crate::protocol::replies::{CheckResults, LostPoints};
use crate::recording::Omission;
use crate::session::load_submission;

/// Maximum number of actions that were left out in a reply.
const EXAMPLES_MAX: usize = 3;

/// A submission with its result.
pub(super) struct Replay {
    pub submission: Submission,
    /// The submission as a file.
    pub text: String,
    pub graded: Report,
    pub lost: Vec<LostPoints>,
}

/// Exports the work so far and grades it.
pub(super) async fn replay(live: &LiveLab) -> Result<Replay, Failure> {
    let shown = live.session.check().await;
    let mut submission = live.session.export().await;
    if let Some(played) = &mut submission.played {
        let lab = &live.options.lab;
        let seed = live.session.variant_seed();
        played.student = live.options.student();
        played.variant_seed = None;
        if !lab.lab.variants.is_empty() && played.seed(lab.name()) != seed {
            played.variant_seed = Some(seed.to_string());
        }
    }
    let text = Release::current().to_yaml_comment() + &submission.to_yaml();
    let live_verdicts = live.session.snapshot_without_digest().final_verdicts();
    let graded = grade_text(live, &text, live.session.variant_seed(), live_verdicts).await?;
    let mut lost = lost_points(&shown, &graded, left_out(live));
    if !lost.is_empty() {
        // A state that does not last is no fault of the recording.
        lost = lost_points(&live.session.check_at_rest().await, &graded, left_out(live));
    }
    Ok(Replay { submission, text, graded, lost })
}

/// Grades the submission as `labkit run` does, but without a timeline.
pub(super) async fn grade_text(
    live: &LiveLab,
    text: &str,
    seed: u64,
    live_verdicts: BTreeMap<usize, Vec<Verdict>>,
) -> Result<Report, Failure> {
    let files = MemoryFiles([("submission.yaml".to_owned(), text.as_bytes().to_vec())].into());
    let submission = load_submission(&files, "", &live.options.lab.lab).map_err(|problems| {
        Failure::bug(format!("the submission: {}", render_plain(&problems, Language::En)))
    })?;
    let options = GradeOptions {
        seed,
        live_seeds_only: true,
        skips_timeline: true,
        live_verdicts,
        ..GradeOptions::default()
    };
    live.host.machine().grade(live.options.lab.clone(), submission, options).await
}

/// Adds the checks that would lose points in grading. This takes a replay, so it is done only if the submission leaves
/// out an action, and only once for the same points.
pub(super) async fn with_lost_points(live: &LiveLab, checked: CheckResults) -> Result<CheckResults, Failure> {
    // Most omitted actions, such as reading a file on a node, cost no points, so a warning for each would be noise.
    if checked.points == live.state().replayed_points || left_out(live).is_empty() {
        return Ok(checked);
    }
    let lost = replay(live).await?.lost;
    if lost.is_empty() {
        live.state().replayed_points = checked.points;
    }
    Ok(CheckResults { lost, ..checked })
}

/// Some of the actions that the submission leaves out. Fast-forwards are not listed, because the times of the steps
/// include them.
fn left_out(live: &LiveLab) -> Vec<String> {
    live.session.left_out().into_keys().filter(|action| action != "fastForward").take(EXAMPLES_MAX).collect()
}

/// Returns a warning for each action that could not be recorded since the last call.
pub(super) fn new_omissions(live: &LiveLab) -> Vec<Text> {
    let omissions = live.session.omissions();
    let reported = std::mem::replace(&mut live.state().reported_omissions, omissions.len());
    omissions.iter().skip(reported).take(EXAMPLES_MAX).map(warning).collect()
}

fn warning(Omission { action, is_too_large, .. }: &Omission) -> Text {
    let limit = FILE_BYTES_MAX >> 20;
    if *is_too_large {
        text!(
            "not recorded, because a submission is limited to {limit} MiB and 10,000 steps: {action}. If your solution depends on it, run labkit reset --task and redo the task with less data"
        )
    } else {
        text!(
            "not recorded, because grading cannot repeat it: {action}. If your solution depends on it, use kubectl apply or kubectl exec instead"
        )
    }
}

/// Returns the checks that got more points in the running lab.
fn lost_points(live: &Report, graded: &Report, left_out: Vec<String>) -> Vec<LostPoints> {
    let divergence = graded.divergence.as_ref();
    let mut failed_steps = Vec::new();
    if let Some(Divergence { command, error: Some(error), .. }) = divergence {
        failed_steps.push(format!("{command}: {}", error.en));
    }
    let mut lost = Vec::new();
    for ((task, live), (_, graded)) in live.checks().zip(graded.checks()) {
        if graded.points < live.points {
            lost.push(LostPoints {
                check: format!("{task}/{}", live.id),
                title: live.title.clone(),
                live: live.points,
                graded: graded.points,
                actual: graded.summary().into(),
                localized_actual: graded.summary(),
                divergence: divergence.cloned(),
                failed_steps: failed_steps.clone(),
                left_out: left_out.clone(),
            });
        }
    }
    lost
}
