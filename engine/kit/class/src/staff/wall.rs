//! The content of the wall. Apart from the times, it is what the students' computers report.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_grader::class_folder::{ExamSchedule, Window};
use labkit_text::{Text, text};

use super::{Staff, answers};
use crate::folder::Author;
use crate::grader::Progress;
use crate::protocol::{
    ChoiceCount, Empty, Grading, Poll, Wall, WallExam, WallLab, WallStudent, WallTask, WallWork, WrongAnswer,
};
use crate::refusal::Refusal;
use crate::room::{AllSessions, ClassLab, SharedSession};
use crate::session::{Session, Vote};
use crate::work::GivenAnswer;

/// A student counts as active in a lab for this long after a request.
const ACTIVE_SECONDS: i64 = 60;
/// Maximum number of wrong answers, of quizzes, and of the choices of a quiz.
const WRONG_ANSWERS_MAX: usize = 12;
const QUIZZES_MAX: usize = 3;
const CHOICES_MAX: usize = 8;

/// The votes on one quiz.
#[derive(Default)]
struct Tally {
    question: String,
    latest: Timestamp,
    choices: BTreeMap<String, usize>,
}

/// What the students of a class report about one lab.
#[derive(Default)]
struct Survey {
    students: Vec<WallStudent>,
    /// How many students have given each wrong answer.
    wrong: BTreeMap<GivenAnswer, usize>,
    /// The votes by quiz.
    tallies: BTreeMap<String, Tally>,
}

impl Staff<'_> {
    /// Describes one lab. By default, that is the one in which most students are active.
    pub fn wall(&self, wanted: Option<&str>) -> Result<Wall, Refusal> {
        let room = self.room;
        let AllSessions { mut sessions, damage } = room.load_sessions()?;
        sessions.retain(|session| {
            let member = &session.lock().member;
            member.merged_into.is_none() && !member.has_left()
        });
        let course = room.course();
        let now = Timestamp::now();
        let active = active_by_lab(&sessions, now);
        let count = |lab: &ClassLab| active.get(lab.name()).copied().unwrap_or(0);
        let lab = match wanted {
            Some(name) => room.lab(name)?,
            None => {
                // Of equally busy labs, `max_by_key` would choose the last.
                let busiest = course.labs.iter().min_by_key(|lab| Reverse(count(lab)));
                busiest.cloned().ok_or_else(Refusal::not_found)?
            }
        };
        let Survey { students, wrong, tallies } = self.survey(&sessions, &lab, now);
        let (problems, moved) = if self.is_instructor() {
            (self.problems(damage), room.notice_of_move())
        } else {
            (Vec::new(), None)
        };
        Ok(Wall {
            now,
            course: course.title.clone(),
            assistant: if let Author::Assistant(name) = &self.author { Some(name.clone()) } else { None },
            join_link: room.workshop_link(),
            short_link: room.short_link(),
            problems,
            moved,
            grading: self.grading(),
            lab: lab.name().to_owned(),
            labs: course.labs.iter().map(|lab| self.describe_lab(lab, count(lab))).collect(),
            students,
            wrong_answers: if self.may_open(&lab) { wrong_answers(&lab, wrong) } else { Vec::new() },
            votes: polls(tallies),
            announcements: room.settings().announcements.clone(),
        })
    }

    /// Whether the caller may see a lab's content. An assistant may not see that of an exam.
    pub fn may_open(&self, lab: &ClassLab) -> bool {
        !lab.is_exam || self.is_instructor()
    }

    /// Collects what the students report about a lab. Each session is locked once.
    fn survey(&self, sessions: &[SharedSession], lab: &ClassLab, now: Timestamp) -> Survey {
        let mut survey = Survey::default();
        for session in sessions {
            let mut session = session.lock();
            survey.students.push(self.describe_student(&mut session, lab, now));
            if let Some(summary) = self.room.summary(&mut session, lab) {
                for answer in &summary.wrong_answers {
                    *survey.wrong.entry(answer.clone()).or_default() += 1;
                }
            }
            for (quiz, vote) in &session.votes {
                survey.tallies.entry(quiz.clone()).or_default().add(vote);
            }
        }
        survey.students.sort_by(|one, other| one.name.cmp(&other.name));
        survey
    }

    /// Returns the room's current problems, followed by the warnings about damaged files.
    fn problems(&self, damage: Vec<Text>) -> Vec<Text> {
        self.room.problems.lock().values().cloned().chain(damage).collect()
    }

    fn grading(&self) -> Grading {
        let Progress { revision, is_current } = self.room.grader.progress();
        let overview = self.room.grader.overview();
        let settings = self.room.settings();
        let open = overview
            .concerns
            .iter()
            .filter(|concern| concern.affects_grade && !concern.is_settled(&settings.settled));
        // The grader reports damaged marks.
        let questions = answers::questions(self, Empty {}).unwrap_or_default();
        let to_review = if self.is_instructor() { open.count() } else { 0 };
        Grading {
            revision,
            is_current,
            to_review,
            to_mark: questions.iter().map(|question| question.unmarked).sum(),
        }
    }

    fn describe_lab(&self, class_lab: &ClassLab, active: usize) -> WallLab {
        let lab = &class_lab.lab;
        let tasks = lab.tasks.iter().zip(1..).map(|(task, number)| {
            if !self.may_open(class_lab) {
                return WallTask { id: number.to_string(), title: text!("Task {number}") };
            }
            WallTask {
                id: task.id.clone(),
                title: task.title.clone().unwrap_or_else(|| task.id.as_str().into()),
            }
        });
        let exam = class_lab.is_exam.then(|| {
            let ExamSchedule { opens, closes, sittings } =
                self.room.settings().exams.get(class_lab.name()).cloned().unwrap_or_default();
            WallExam { opens, closes, minutes: lab.minutes, sittings }
        });
        WallLab {
            name: class_lab.name().to_owned(),
            number: class_lab.known.number.clone(),
            title: lab.title.clone(),
            points_max: lab.points_max(),
            active,
            tasks: tasks.collect(),
            exam,
        }
    }

    fn describe_student(&self, session: &mut Session, lab: &ClassLab, now: Timestamp) -> WallStudent {
        let work = self.describe_work(session, lab, now);
        let member = &session.member;
        let window = self.room.exam_window(lab, member, now);
        WallStudent {
            key: member.key().to_owned(),
            id: member.student.id.clone(),
            name: member.student.name.clone(),
            seconds_since_seen: session.seen.map(|seen| seconds_between(seen, now)),
            seconds_with_hand: session.hand.map(|raised| seconds_between(raised, now)),
            open_lab: session.open_lab.clone(),
            extra_minutes: member.extra_minutes,
            sections: member.student.sections().map(str::to_owned).collect(),
            has_time_until: window
                .filter(|window| (window.opens..window.closes).contains(&now))
                .map(|window| window.closes),
            work,
        }
    }

    fn describe_work(&self, session: &mut Session, lab: &ClassLab, now: Timestamp) -> Option<WallWork> {
        let due = self.room.exam_window(lab, &session.member, now).map(Window::due);
        let summary = self.room.summary(session, lab)?;
        let open_check = if lab.is_exam { None } else { summary.open_check };
        let check = open_check.and_then(|index| lab.lab.tasks.get(summary.task)?.checks.get(index));
        Some(WallWork {
            task: summary.task,
            done: summary.done.clone(),
            points: summary.points.min(lab.lab.points_max()),
            check: check.map(|check| check.title.clone()),
            seconds_since_progress: seconds_between(summary.progressed, now),
            hints: summary.hints,
            other_versions: summary.attempts.saturating_sub(1),
            received: summary.receipt.received,
            is_late: summary.is_late(due),
        })
    }
}

impl Tally {
    fn add(&mut self, vote: &Vote) {
        self.question.clone_from(&vote.question);
        self.latest = self.latest.max(vote.at);
        *self.choices.entry(vote.choice.clone()).or_default() += 1;
    }
}

/// Counts the students who have each lab open.
fn active_by_lab(sessions: &[SharedSession], now: Timestamp) -> BTreeMap<String, usize> {
    let mut counts = BTreeMap::new();
    for session in sessions {
        let session = session.lock();
        let is_active = session.seen.is_some_and(|seen| seconds_between(seen, now) < ACTIVE_SECONDS);
        if is_active && let Some(lab) = &session.open_lab {
            *counts.entry(lab.clone()).or_default() += 1;
        }
    }
    counts
}

fn seconds_between(since: Timestamp, now: Timestamp) -> i64 {
    now.duration_since(since).as_secs().max(0)
}

/// Returns the entries with the highest counts first.
fn commonest<T>(counts: BTreeMap<T, usize>) -> impl Iterator<Item = (T, usize)> {
    let mut counts: Vec<_> = counts.into_iter().collect();
    counts.sort_by_key(|(_, count)| Reverse(*count));
    counts.into_iter()
}

/// Returns the most frequent wrong answers. Those to questions that the lab does not have are left out.
fn wrong_answers(lab: &ClassLab, wrong: BTreeMap<GivenAnswer, usize>) -> Vec<WrongAnswer> {
    let checks = || lab.lab.tasks.iter().flat_map(|task| &task.checks);
    let known = commonest(wrong).filter_map(|(GivenAnswer { question, answer }, count)| {
        let check =
            checks().find(|check| check.answer.as_ref().is_some_and(|expected| expected.id == question))?;
        Some(WrongAnswer { question: check.title.clone(), answer, count })
    });
    known.take(WRONG_ANSWERS_MAX).collect()
}

/// Returns the quizzes with the latest votes first.
fn polls(tallies: BTreeMap<String, Tally>) -> Vec<Poll> {
    let mut tallies: Vec<_> = tallies.into_iter().collect();
    tallies.sort_by_key(|(_, tally)| Reverse(tally.latest));
    let poll = |(quiz, tally): (String, Tally)| {
        let choices = commonest(tally.choices).map(|(choice, count)| ChoiceCount { choice, count });
        Poll { quiz, question: tally.question, choices: choices.take(CHOICES_MAX).collect() }
    };
    tallies.into_iter().take(QUIZZES_MAX).map(poll).collect()
}
