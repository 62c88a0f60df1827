//! The content of the wall. Apart from the times, it is what the students' computers report.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use jiff::Timestamp;
use serde_json::{Value, json};

use crate::refusal::Refusal;
use crate::room::{ClassLab, Desk, Room};
use crate::work::Work;

/// A student counts as active in a lab for this long after a request.
const ACTIVE_SECONDS: i64 = 60;
/// Maximum number of wrong answers, of quizzes, and of the choices of a quiz.
const WRONG_ANSWERS_MAX: usize = 12;
const QUIZZES_MAX: usize = 3;
const CHOICES_MAX: usize = 8;

/// The votes on one quiz.
#[derive(Default)]
struct Poll {
    question: String,
    latest: Timestamp,
    choices: BTreeMap<String, usize>,
}

impl Room {
    /// Describes one lab. By default, that is the one in which most students are active.
    pub(crate) fn wall(&self, wanted: Option<&str>) -> Result<Value, Refusal> {
        let (desks, now) = (self.desks()?, Timestamp::now());
        let mut active: BTreeMap<String, usize> = BTreeMap::new();
        for desk in desks.iter().map(|desk| desk.lock()) {
            if let Some(lab) = desk
                .open_lab
                .clone()
                .filter(|_| seconds(desk.seen, now).is_some_and(|age| age < ACTIVE_SECONDS))
            {
                *active.entry(lab).or_default() += 1;
            }
        }
        let count = |lab: &ClassLab| active.get(lab.name()).copied().unwrap_or(0);
        let busiest =
            || self.course.labs.iter().min_by_key(|lab| Reverse(count(lab))).ok_or_else(Refusal::not_found);
        let lab = wanted.map_or_else(busiest, |name| self.lab(name))?;
        let (mut students, mut wrong, mut polls) =
            (Vec::new(), BTreeMap::new(), BTreeMap::<String, Poll>::new());
        for desk in desks.iter().map(|desk| desk.lock()) {
            students.push((desk.seat.student.name.clone(), student(&desk, lab, now)));
            for pair in desk
                .work
                .get(lab.name())
                .and_then(Work::latest)
                .into_iter()
                .flat_map(|version| &version.wrong)
            {
                *wrong.entry(pair.clone()).or_insert(0) += 1;
            }
            for (quiz, vote) in &desk.votes {
                let poll = polls.entry(quiz.clone()).or_default();
                (poll.question, poll.latest) = (vote.question.clone(), poll.latest.max(vote.at));
                *poll.choices.entry(vote.choice.clone()).or_default() += 1;
            }
        }
        students.sort_by(|a, b| a.0.cmp(&b.0));
        Ok(json!({
            "now": now,
            "course": self.course.title,
            "joinLink": self.workshop_link(),
            "lab": lab.name(),
            "labs": self.course.labs.iter().map(|lab| self.describe(lab, count(lab))).collect::<Vec<_>>(),
            "students": students.into_iter().map(|(_, student)| student).collect::<Vec<_>>(),
            "wrongAnswers": wrong_answers(lab, wrong),
            "votes": votes(polls),
            "announcements": self.settings().announcements,
        }))
    }

    fn describe(&self, own: &ClassLab, active: usize) -> Value {
        let (lab, (opens, closes)) = (&own.lab, self.exam_times(own, 0).unzip());
        let tasks = lab.tasks.iter().map(|task| json!({"id": task.id, "title": task.title.clone().unwrap_or_else(|| task.id.as_str().into())}));
        json!({
            "name": own.name(),
            "number": own.number,
            "title": lab.title,
            "pointsMax": lab.points_max(),
            "active": active,
            "tasks": tasks.collect::<Vec<_>>(),
            "exam": own.is_exam.then(|| json!({"opens": opens, "closes": closes, "minutes": lab.minutes})),
        })
    }
}

fn seconds(since: Option<Timestamp>, now: Timestamp) -> Option<i64> {
    since.map(|since| now.duration_since(since).as_secs().max(0))
}

fn student(desk: &Desk, lab: &ClassLab, now: Timestamp) -> Value {
    let work = desk.work.get(lab.name()).and_then(|work| {
        let (latest, tasks) = (work.latest()?, &lab.lab.tasks);
        let open = tasks.get(latest.task).filter(|_| latest.done.len() <= latest.task && !lab.is_exam);
        let check = open.and_then(|task| task.checks.iter().find(|check| !latest.passed.contains(&check.id)));
        Some(json!({
            "task": latest.task.min(tasks.len().saturating_sub(1)),
            "done": latest.done[..latest.done.len().min(tasks.len())],
            "points": latest.points.min(lab.lab.points_max()),
            "check": check.map(|check| &check.title),
            "secondsSinceProgress": seconds(work.progressed, now),
            "hints": latest.hints,
            "otherVersions": work.other_versions,
            "received": latest.stamp.received,
            "isLate": lab.is_exam && !work.counts_latest(),
        }))
    });
    json!({
        "key": desk.seat.key(),
        "id": desk.seat.student.id,
        "name": desk.seat.student.name,
        "secondsSinceSeen": seconds(desk.seen, now),
        "secondsWithHand": seconds(desk.hand, now),
        "openLab": desk.open_lab,
        "extraMinutes": desk.seat.extra_minutes,
        "work": work,
    })
}

/// Returns the entries with the highest counts first.
fn commonest<T>(counts: BTreeMap<T, usize>) -> impl Iterator<Item = (T, usize)> {
    let mut counts = Vec::from_iter(counts);
    counts.sort_by_key(|(_, count)| Reverse(*count));
    counts.into_iter()
}

fn wrong_answers(lab: &ClassLab, wrong: BTreeMap<(String, String), usize>) -> Vec<Value> {
    let checks = || lab.lab.tasks.iter().flat_map(|task| &task.checks);
    let known = commonest(wrong).filter_map(|((question, answer), count)| {
        let check = checks().find(|check| check.answer.as_ref().is_some_and(|own| own.id == question))?;
        Some(json!({"question": check.title, "answer": answer, "count": count}))
    });
    known.take(WRONG_ANSWERS_MAX).collect()
}

/// Returns the quizzes with the latest votes first.
fn votes(polls: BTreeMap<String, Poll>) -> Vec<Value> {
    let mut polls = Vec::from_iter(polls);
    polls.sort_by_key(|(_, poll)| Reverse(poll.latest));
    let poll = |(quiz, poll): (String, Poll)| {
        let choices = commonest(poll.choices)
            .take(CHOICES_MAX)
            .map(|(choice, count)| json!({"choice": choice, "count": count}));
        json!({"quiz": quiz, "question": poll.question, "choices": choices.collect::<Vec<_>>()})
    };
    polls.into_iter().take(QUIZZES_MAX).map(poll).collect()
}
