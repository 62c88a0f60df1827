//! The requests of an exam, which has questions and a time limit, but no checks and no hints.

use jiff::Timestamp;
use labkit_course::Mode;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::report::Report;
use labkit_screen::Failure;
use labkit_text::{Text, text};

use super::LiveLab;
use crate::protocol::replies::{ExamView, Question};
use crate::protocol::{Property, Request};
use crate::session::Session;

impl ExamView {
    /// Returns `None` if the lab is not an exam.
    pub fn of(session: &Session) -> Option<ExamView> {
        let (attempt, left) = session.exam()?;
        let seconds_left = left.as_secs() + u64::from(left.subsec_nanos() > 0);
        let is_practice = session.lab().practice_attempt().is_some();
        Some(ExamView {
            attempt: attempt.attempt,
            minutes: attempt.minutes,
            seconds_left,
            is_practice,
            any_order: session.lab().any_order,
            allows_undo: session.lab().allows_undo(),
        })
    }
}

impl LiveLab {
    pub(super) fn exam(&self) -> Option<ExamView> {
        ExamView::of(&self.session)
    }
}

/// How much the end of an exam can differ between two pulses, which report whole seconds and take time to arrive.
const CLOCK_SLACK_SECONDS: u64 = 2;

/// Moves the start of the attempt, so that its time ends when the class server's does. This computer's clock may be wrong.
pub(super) fn set_deadline(live: &LiveLab, seconds_left: u32, minutes: u32) {
    let calendar = live.host.machine().calendar();
    let end = calendar().as_second() + i64::from(seconds_left);
    // A change after the end would be work that has arrived too late.
    if seconds_left == 0 && live.session.exam().is_some_and(|(_, left)| left.as_secs() <= CLOCK_SLACK_SECONDS)
    {
        return;
    }
    if let Ok(started) = Timestamp::from_second(end - 60 * i64::from(minutes))
        && live.session.exam().is_some()
    {
        live.session.limit_time(ExamAttempt { attempt: 1, started, minutes }, calendar);
    }
}

/// Rejects the requests that an exam does not allow.
pub(super) fn permit(live: &LiveLab, request: &Request) -> Result<(), Failure> {
    let refuse =
        |message: Text| Err(Failure::usage(message).next(text!("labkit task shows the current task")));
    let mode = live.session.mode();
    match request {
        Request::Hint(_) | Request::Why(_) | Request::Stuck(_) if mode == Mode::Exam => {
            refuse(text!("an exam has no hints"))
        }
        Request::GiveUp(_) if !mode.gives_hints() => refuse(text!("an exam shows no explanations")),
        Request::Trial(_) if !mode.shows_results() => refuse(text!("an exam shows no trials")),
        Request::Quizzes(_) | Request::Lesson(_) if !mode.shows_results() => {
            refuse(text!("an exam shows no outcomes or explanations"))
        }
        Request::Undo(_) | Request::Redo(_) if !live.session.lab().allows_undo() => Err(no_undo()),
        _ if request.has(Property::NeedsExamTime) => require_time(live),
        _ => Ok(()),
    }
}

pub(super) fn no_undo() -> Failure {
    Failure::usage(text!("this exam has no undo")).next(text!(
        "correct the mistake with further commands, or start the task over with labkit reset --task"
    ))
}

/// Fails if the lab is an exam whose time is up.
pub(super) fn require_time(live: &LiveLab) -> Result<(), Failure> {
    if live.exam().is_some_and(|exam| exam.seconds_left == 0) {
        let next = if live.options().is_in_class {
            crate::finish::finish_advice(true)
        } else {
            text!("to submit the work that you did in time, run labkit submit")
        };
        return Err(Failure::failed(text!("the time for this exam is up")).next(next));
    }
    Ok(())
}

/// Returns a warning if the student has used further verbs that the exam does not allow. Without checks, nothing else
/// shows that they earn no points.
pub(super) fn new_disallowed_verbs(live: &LiveLab) -> Option<Text> {
    if live.session.mode().shows_results() {
        return None;
    }
    let mut left_out = live.session.left_out();
    let omissions = live.session.omissions();
    let mut state = live.state();
    // The times of the steps include fast-forwards, and omissions get a warning of their own.
    left_out.retain(|verb, _| {
        verb != "fastForward"
            && !state.reported_verbs.contains(verb)
            && omissions.iter().all(|omission| omission.action != *verb)
    });
    let verbs: Vec<String> = left_out.into_keys().collect();
    let list = verbs.join(", ");
    state.reported_verbs.extend(verbs);
    (!list.is_empty()).then(|| {
        text!("a submission for this exam cannot contain these actions: {list}. If your solution depends on them, run labkit reset --task and redo the task without them")
    })
}

/// Returns a warning, once, about a revision that may differ in grading. There, the checks of earlier tasks take time in
/// which revisions advance. A handout has no checks, so not even its own replay shows that.
pub(super) fn new_copied_revision(live: &LiveLab) -> Option<Text> {
    if live.session.mode().shows_results()
        || live.state().has_reported_revision
        || !live.session.has_copied_revision()
    {
        return None;
    }
    live.state().has_reported_revision = true;
    Some(text!(
        "a command on a node or in a container names a revision of etcd, which can have another number in grading. If your solution depends on it, run that etcdctl command in the lab's own shell instead"
    ))
}

/// Returns the questions of an exam up to the current task, with their answers.
pub(super) fn questions(session: &Session, current: usize, report: &Report) -> Vec<Question> {
    let lab = session.lab();
    let mut questions = Vec::new();
    for question in lab.exam_questions() {
        let begun = &lab.tasks[..=current];
        let Some(index) = begun.iter().position(|task| task.id == question.task) else { continue };
        questions.push(Question {
            id: question.id.clone(),
            title: question.title.clone(),
            answer: report.tables.answers.get(&question.id).cloned(),
            is_right: false,
            is_wrong: false,
            waits: None,
            is_over: index < current,
            tries_left: None,
            limit: None,
            form: session.question_form(&question.id),
        });
    }
    questions
}
