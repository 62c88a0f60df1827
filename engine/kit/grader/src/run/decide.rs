//! `--decide`: the instructor's answers to the questions that the previous run has listed.

use labkit_gradebook::{Context, Decision, Decisions, GradedLab};
use labkit_reports::report::{Question, Reading};
use labkit_text::{Text, text};

use super::error::RunError;
use super::host::Host;
use super::options::RunOptions;
use crate::results::read_graded_labs;

/// A question of the previous run.
struct Listed {
    lab: String,
    student: String,
    question: Question,
}

/// A decision on the command line, with the questions that it answers.
pub(super) struct NewDecision {
    reading: Reading,
    questions: Vec<Listed>,
}

/// Reads the stored decisions into `context`, and adds those on the command line, unless one of them is invalid.
pub(super) fn read(options: &RunOptions, context: &mut Context) -> Result<Vec<NewDecision>, RunError> {
    let class = context.class.as_ref().map(|_| options.submissions.as_path());
    context.decisions = Decisions::read(options.out.as_deref(), class)
        .map_err(|error| RunError::Read(options.out.clone().unwrap_or_default(), error))?;
    let mut new = Vec::new();
    for value in &options.decide {
        let malformed = || RunError::MalformedDecision { value: value.clone(), form: Decision::FORM };
        let decision = Decision::parse(value).ok_or_else(malformed)?;
        if decision.doubt.is_about_lab() && decision.student.is_some() {
            let doubt = decision.doubt.name();
            return Err(RunError::InvalidDecision(text!("{doubt} is decided for the whole lab")));
        }
        if options.out.is_none() {
            context.decisions.add_for_this_run(decision);
            continue;
        }
        let found =
            find_questions(&decision, listed(options, context)?).map_err(RunError::InvalidDecision)?;
        for listed in &found.questions {
            context.decisions.choose(&listed.question, &found.reading.id);
        }
        new.push(found);
    }
    Ok(new)
}

/// Stores the decisions in the output folder, and the new ones in the class.
pub(super) fn store(
    host: &dyn Host,
    options: &RunOptions,
    context: &Context,
    new: &[NewDecision],
    key_of: impl Fn(&str) -> Option<String>,
) -> Result<(), RunError> {
    let Some(out) = options.out.as_ref().filter(|_| options.shards.is_none()) else { return Ok(()) };
    let class = &options.submissions;
    for NewDecision { reading, questions } in new.iter().filter(|_| context.class.is_some()) {
        let chosen = questions.iter().map(|listed| (listed.question.id.clone(), reading.id.clone()));
        let not_written = |error| RunError::Write(class.clone(), error);
        Decisions::add_to_class(class, chosen).map_err(not_written)?;
        for Listed { lab, student, .. } in questions {
            let Some(key) = key_of(student) else { continue };
            host.record_change(class, Some((&key, lab)), reading.for_log()).map_err(not_written)?;
        }
    }
    context.decisions.store_in_results(out).map_err(|error| RunError::Write(out.clone(), error))
}

/// Returns the questions of the gradebook, or else those of the labs' summaries.
fn listed(options: &RunOptions, context: &Context) -> Result<Vec<Listed>, RunError> {
    let listed = |lab: &str, student: &str, question: &Question| Listed {
        lab: lab.to_owned(),
        student: student.to_owned(),
        question: question.clone(),
    };
    if let Some(previous) = &context.previous {
        return Ok(previous
            .questions()
            .map(|(lab, student, question)| listed(lab, student, question))
            .collect());
    }
    let out = options.out.clone().unwrap_or_default();
    let mut all = Vec::new();
    for GradedLab { class, .. } in read_graded_labs(&out, &[]).map_err(|error| RunError::Read(out, error))? {
        for graded in &class.submissions {
            all.extend(graded.questions.iter().map(|question| listed(&class.lab, &graded.student, question)));
        }
    }
    Ok(all)
}

/// A decision for all students leaves those alone who have one of their own, as long as any question is open.
fn find_questions(decision: &Decision, mut questions: Vec<Listed>) -> Result<NewDecision, Text> {
    let Decision { lab, doubt, student, reading } = decision;
    questions.retain(|listed| decision.is_about(&listed.lab, &listed.student, &listed.question));
    if questions.iter().any(|listed| listed.question.is_open()) {
        questions.retain(|listed| listed.question.is_open());
    }
    let Some(first) = questions.first() else {
        let about = Vec::from_iter([lab.clone(), Some(doubt.name()), student.clone()].into_iter().flatten())
            .join("/");
        return Err(text!("the previous run has not asked about {about}"));
    };
    let known = Vec::from_iter(first.question.readings.iter().map(|reading| reading.id.as_str())).join(", ");
    let find = |listed: &Listed| listed.question.readings.iter().find(|known| known.id == *reading).cloned();
    questions.retain(|listed| find(listed).is_some());
    let Some(reading) = questions.first().and_then(find) else {
        return Err(text!("`{reading}` is not an answer to this question; choose one of {known}"));
    };
    Ok(NewDecision { reading, questions })
}
