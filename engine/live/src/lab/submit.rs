//! Creates a submission from a running lab, and grades it before returning it.

use labkit_lab::{
    CheckReport, GradeOptions, Language, MemoryFiles, Report, load_submission, render_plain, student_seed,
};

use super::LiveLab;
use crate::failure::Failure;
use crate::protocol::replies::{ExportedSubmission, LostPoints};

/// Maximum number of failed steps in the reply.
const FAILED_STEPS_MAX: usize = 3;

pub(super) async fn submit(live: &LiveLab) -> Result<ExportedSubmission, Failure> {
    let shown = live.session.check().await;
    let mut submission = live.session.export().await;
    if let Some(played) = &mut submission.played {
        played.student.clone_from(&live.options.student);
    }
    let text = submission.to_yaml();
    let lab = &live.options.lab;
    let (name, student) = (lab.name().to_owned(), live.options.student.clone());
    // The submission will be graded under a name that is not known yet. Another seed shows whether the points depend on
    // it.
    let other = (student.is_none() && !lab.lab.variants.is_empty()).then(|| student_seed(&name, "somebody"));
    let own = grade_text(live, &text, live.options.variants).await?;
    let others = match other {
        Some(seed) => Some(grade_text(live, &text, seed).await?),
        None => None,
    };
    Ok(ExportedSubmission {
        lab: name,
        student,
        files: vec![("submission.yaml".to_owned(), text)],
        steps: submission.steps.len(),
        answers: submission.answers.len(),
        points: Some(own.points).filter(|_| live.exam().is_none()),
        points_max: own.points_max,
        lost: lost_points(&shown, &own),
        points_of_others: others.map(|others| others.points).filter(|points| *points < own.points),
        left_out: live.session.left_out(),
        exam: live.exam(),
        tasks_left: lab.lab.tasks.iter().rev().take_while(|task| task.id != live.session.task().id).count(),
    })
}

/// Grades the submission as `labkit run` does.
async fn grade_text(live: &LiveLab, text: &str, seed: u64) -> Result<Report, Failure> {
    let files = MemoryFiles([("submission.yaml".to_owned(), text.as_bytes().to_vec())].into());
    let submission = load_submission(&files, "", &live.options.lab.lab).map_err(|problems| {
        Failure::bug(format!("the submission: {}", render_plain(&problems, Language::En)))
    })?;
    live.host
        .grade(live.options.lab.clone(), submission, GradeOptions { seed, ..GradeOptions::default() })
        .await
}

/// Returns the checks that got more points in the running lab.
fn lost_points(live: &Report, graded: &Report) -> Vec<LostPoints> {
    let failed = graded.steps.iter().filter_map(|step| {
        let error = step.error.as_ref()?;
        Some(format!("{}: {error}", step.command))
    });
    let failed_steps: Vec<String> = failed.take(FAILED_STEPS_MAX).collect();
    let pairs = live.checks().zip(graded.checks());
    let less = pairs.filter(|((_, live), (_, graded))| graded.points < live.points);
    less.map(|((task, live), (_, graded)): ((&str, &CheckReport), (&str, &CheckReport))| LostPoints {
        check: format!("{task}/{}", live.id),
        title: live.title.clone(),
        live: live.points,
        graded: graded.points,
        actual: graded.actual.clone(),
        in_korean: graded.in_korean.clone(),
        failed_steps: failed_steps.clone(),
    })
    .collect()
}
