//! Creates a submission from a running lab, and grades it before returning it.

use super::LiveLab;
use super::replay::{Replay, grade_text, replay};
use crate::failure::Failure;
use crate::protocol::replies::ExportedSubmission;

pub(super) async fn submit(live: &LiveLab) -> Result<ExportedSubmission, Failure> {
    let Replay { submission, text, graded: own, lost } = replay(live).await?;
    let lab = &live.options.lab;
    let (name, student) = (lab.name().to_owned(), live.options.student.clone());
    // The submission will be graded under a name that is not known yet. Another seed shows whether the points depend on
    // it.
    let other =
        (student.is_none() && !lab.lab.variants.is_empty()).then(|| lab.seed_unlike(live.options.variants));
    let others = match other {
        Some(seed) => Some(grade_text(live, &text, seed).await?),
        None => None,
    };
    let questions = lab.lab.exam_questions().iter().map(|question| question.id.clone());
    Ok(ExportedSubmission {
        lab: name,
        student,
        files: vec![("submission.yaml".to_owned(), text)],
        steps: submission.steps.len(),
        answers: submission.answers.len(),
        points: Some(own.points).filter(|_| live.session.mode().shows_results()),
        points_max: own.points_max,
        lost,
        points_of_others: others.map(|others| others.points).filter(|points| *points < own.points),
        left_out: live.session.left_out(),
        exam: live.exam(),
        tasks_left: lab.lab.tasks.iter().rev().take_while(|task| task.id != live.session.task().id).count(),
        unanswered: questions.filter(|id| !submission.answers.contains_key(id)).collect(),
    })
}
