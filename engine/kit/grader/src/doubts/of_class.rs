//! Completes the questions of a whole class, and gives them the instructor's decisions.

use std::collections::{BTreeMap, BTreeSet};

use labkit_gradebook::{Decisions, question_id};
use labkit_reports::report::{ClassReport, Doubt, GradedSubmission, Question, Work};
use labkit_submissions::roster::Roster;
use labkit_text::Text;

use super::of_work::all_or_nothing;

/// Takes grades as their reports store them. Returns the students whose reports may now have to say something else.
pub(crate) fn settle(
    class: &mut ClassReport,
    is_exam: bool,
    roster: &Roster,
    decisions: &Decisions,
) -> BTreeSet<String> {
    let has_exam_handout = |graded| live_work(graded).is_some_and(|work| work.exam.is_some());
    let is_exam = is_exam || class.submissions.iter().any(has_exam_handout);
    let shared_seeds = shared_seeds(&class.submissions);
    let mut affected = BTreeSet::new();
    for graded in &mut class.submissions {
        if is_exam {
            graded.questions.extend(outside_exam(graded));
        }
        if graded.questions.is_empty() {
            continue;
        }
        affected.insert(graded.student.clone());
        let mut questions = std::mem::take(&mut graded.questions);
        questions.retain(|question| {
            question.doubt != Doubt::SharedVariants || shared_seeds.contains(&graded.seed)
        });
        for question in questions.iter_mut().filter(|question| question.id.is_empty()) {
            question.id = question_id(&class.lab, question.doubt, graded, roster);
        }
        graded.questions = questions;
        let student = graded.student.clone();
        graded.decide(|question| decisions.about(&class.lab, &student, question));
    }
    affected
}

/// Returns the seeds of variants that several students or teams have been graded with.
fn shared_seeds(submissions: &[GradedSubmission]) -> BTreeSet<u64> {
    let mut authors: BTreeMap<u64, BTreeSet<_>> = BTreeMap::new();
    for graded in submissions.iter().filter(|graded| graded.work.is_some()) {
        authors.entry(graded.seed).or_default().insert(graded.author());
    }
    authors.into_iter().filter(|(_, authors)| authors.len() > 1).map(|(seed, _)| seed).collect()
}

fn outside_exam(graded: &GradedSubmission) -> Option<Question> {
    live_work(graded).filter(|work| work.exam.is_none())?;
    Question::new(Doubt::OutsideExam, Text::default(), all_or_nothing(graded)).if_it_matters()
}

/// Returns the work of a submission, unless it is only a source file, which cannot show how it was made.
fn live_work(graded: &GradedSubmission) -> Option<&Work> {
    graded.work.as_ref().filter(|work| !work.is_only_source)
}
