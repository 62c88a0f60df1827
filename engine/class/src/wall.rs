//! The content of the wall. Apart from the times, it is what the students' computers report.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use jiff::Timestamp;

use crate::protocol::{
    ChoiceCount, Poll, Wall, WallExam, WallLab, WallStudent, WallTask, WallWork, WrongAnswer,
};
use crate::refusal::Refusal;
use crate::room::{ClassLab, Desk, Room};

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

impl Room {
    /// Describes one lab. By default, that is the one in which most students are active.
    pub(crate) fn wall(&self, wanted: Option<&str>) -> Result<Wall, Refusal> {
        let desks = self.desks()?;
        let now = Timestamp::now();
        let mut active: BTreeMap<String, usize> = BTreeMap::new();
        for desk in desks.iter().map(|desk| desk.lock()) {
            if let Some(lab) = desk
                .open_lab
                .clone()
                .filter(|_| desk.seen.is_some_and(|seen| seconds(seen, now) < ACTIVE_SECONDS))
            {
                *active.entry(lab).or_default() += 1;
            }
        }
        let count = |lab: &ClassLab| active.get(lab.name()).copied().unwrap_or(0);
        let busiest =
            || self.course.labs.iter().min_by_key(|lab| Reverse(count(lab))).ok_or_else(Refusal::not_found);
        let lab = wanted.map_or_else(busiest, |name| self.lab(name))?;
        let mut students = Vec::new();
        let mut wrong = BTreeMap::new();
        let mut tallies: BTreeMap<String, Tally> = BTreeMap::new();
        for mut desk in desks.iter().map(|desk| desk.lock()) {
            students.push(self.describe_student(&mut desk, lab, now));
            for pair in self.summary(&mut desk, lab).into_iter().flat_map(|summary| &summary.wrong_answers) {
                *wrong.entry(pair.clone()).or_insert(0) += 1;
            }
            for (quiz, vote) in &desk.votes {
                let tally = tallies.entry(quiz.clone()).or_default();
                tally.question.clone_from(&vote.question);
                tally.latest = tally.latest.max(vote.at);
                *tally.choices.entry(vote.choice.clone()).or_default() += 1;
            }
        }
        students.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(Wall {
            now,
            course: self.course.title.clone(),
            join_link: self.workshop_link(),
            lab: lab.name().to_owned(),
            labs: self.course.labs.iter().map(|lab| self.describe_lab(lab, count(lab))).collect(),
            students,
            wrong_answers: wrong_answers(lab, wrong),
            votes: polls(tallies),
            announcements: self.settings().announcements,
        })
    }

    fn describe_lab(&self, class_lab: &ClassLab, active: usize) -> WallLab {
        let lab = &class_lab.lab;
        let (opens, closes) = self.exam_times(class_lab, 0).unzip();
        let tasks = lab.tasks.iter().map(|task| WallTask {
            id: task.id.clone(),
            title: task.title.clone().unwrap_or_else(|| task.id.as_str().into()),
        });
        WallLab {
            name: class_lab.name().to_owned(),
            number: class_lab.number.clone(),
            title: lab.title.clone(),
            points_max: lab.points_max(),
            active,
            tasks: tasks.collect(),
            exam: class_lab.is_exam.then_some(WallExam { opens, closes, minutes: lab.minutes }),
        }
    }

    fn describe_student(&self, desk: &mut Desk, lab: &ClassLab, now: Timestamp) -> WallStudent {
        WallStudent {
            key: desk.seat.key().to_owned(),
            id: desk.seat.student.id.clone(),
            name: desk.seat.student.name.clone(),
            seconds_since_seen: desk.seen.map(|seen| seconds(seen, now)),
            seconds_with_hand: desk.hand.map(|raised| seconds(raised, now)),
            open_lab: desk.open_lab.clone(),
            extra_minutes: desk.seat.extra_minutes,
            work: self.describe_work(desk, lab, now),
        }
    }

    fn describe_work(&self, desk: &mut Desk, lab: &ClassLab, now: Timestamp) -> Option<WallWork> {
        let due = self.exam_due(lab, &desk.seat);
        let summary = self.summary(desk, lab)?;
        let open_check = if lab.is_exam { None } else { summary.open_check };
        Some(WallWork {
            task: summary.task,
            done: summary.done.clone(),
            points: summary.points.min(lab.lab.points_max()),
            check: open_check.map(|index| lab.lab.tasks[summary.task].checks[index].title.clone()),
            seconds_since_progress: seconds(summary.progressed, now),
            hints: summary.hints,
            other_versions: summary.attempts.saturating_sub(1),
            received: summary.receipt.received,
            is_late: summary.is_late(due),
        })
    }
}

fn seconds(since: Timestamp, now: Timestamp) -> i64 {
    now.duration_since(since).as_secs().max(0)
}

/// Returns the entries with the highest counts first.
fn commonest<T>(counts: BTreeMap<T, usize>) -> impl Iterator<Item = (T, usize)> {
    let mut counts = Vec::from_iter(counts);
    counts.sort_by_key(|(_, count)| Reverse(*count));
    counts.into_iter()
}

fn wrong_answers(lab: &ClassLab, wrong: BTreeMap<(String, String), usize>) -> Vec<WrongAnswer> {
    let checks = || lab.lab.tasks.iter().flat_map(|task| &task.checks);
    let known = commonest(wrong).filter_map(|((question, answer), count)| {
        let check = checks().find(|check| check.answer.as_ref().is_some_and(|own| own.id == question))?;
        Some(WrongAnswer { question: check.title.clone(), answer, count })
    });
    known.take(WRONG_ANSWERS_MAX).collect()
}

/// Returns the quizzes with the latest votes first.
fn polls(tallies: BTreeMap<String, Tally>) -> Vec<Poll> {
    let mut tallies = Vec::from_iter(tallies);
    tallies.sort_by_key(|(_, tally)| Reverse(tally.latest));
    let poll = |(quiz, tally): (String, Tally)| {
        let choices = commonest(tally.choices).map(|(choice, count)| ChoiceCount { choice, count });
        Poll { quiz, question: tally.question, choices: choices.take(CHOICES_MAX).collect() }
    };
    tallies.into_iter().take(QUIZZES_MAX).map(poll).collect()
}
