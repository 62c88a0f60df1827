//! The requests of students: joining, the pulse, and sending and fetching work.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};
use labkit_grader::{Student, readable};
use labkit_lab::text;
use serde::Deserialize;
use serde_json::{Value, json};
use warp::http::StatusCode;

use crate::folder::Seat;
use crate::refusal::Refusal;
use crate::room::{ClassLab, Desk, Room, Vote};
use crate::work::Delivery;

/// Maximum length of a name, and of the texts of a vote, in characters.
const NAME_LENGTH_MAX: usize = 60;
const VOTE_LENGTH_MAX: usize = 300;
/// Maximum number of quizzes for which a student's vote is remembered.
const VOTES_MAX: usize = 20;
/// The time for work that was sent in the last moment of an exam to arrive.
const EXAM_GRACE: SignedDuration = SignedDuration::from_secs(5);

#[derive(Default, Deserialize)]
pub(crate) struct Join {
    name: Option<String>,
}

#[derive(Default, Deserialize)]
pub(crate) struct Pulse {
    lab: Option<String>,
    hand: Option<bool>,
    vote: Option<SentVote>,
}

#[derive(Deserialize)]
struct SentVote {
    quiz: String,
    question: String,
    choice: String,
}

pub(crate) struct WorkQuery {
    pub base: Option<String>,
    pub replace: bool,
}

impl Room {
    pub(crate) fn welcome(&self, seat: &Seat) -> Value {
        json!({"token": seat.token, "id": seat.student.id, "name": seat.student.name, "course": self.course.title})
    }

    /// Gives a workshop's participant a seat. Namesakes are numbered.
    pub(crate) fn join(&self, join: Join) -> Result<Value, Refusal> {
        let words: Vec<&str> = join.name.iter().flat_map(|name| name.split_whitespace()).collect();
        let name = readable(words.join(" ").as_ref());
        if name.is_empty() {
            return Ok(json!({"needsName": true, "course": self.course.title}));
        }
        if name.chars().count() > NAME_LENGTH_MAX {
            return Err(Refusal::invalid(text!("A name can have at most {NAME_LENGTH_MAX} characters.")));
        }
        let mut joining = self.joining.lock();
        joining.take()?;
        if let most @ Room::WORKSHOP_MAX.. = self.folder.keys()?.len() {
            return Err(Refusal::new(
                StatusCode::FORBIDDEN,
                text!("The workshop is full: it has {most} participants."),
            ));
        }
        for number in 1.. {
            let id = if number == 1 { name.clone() } else { format!("{name} ({number})") };
            if let Some(seat) = self.folder.add(Student { name: id.clone(), id, ..Student::default() })? {
                return Ok(self.welcome(&seat));
            }
        }
        unreachable!("the numbers do not end")
    }

    pub(crate) fn pulse(&self, desk: &mut Desk, pulse: Pulse) -> Value {
        let now = Timestamp::now();
        desk.seen = Some(now);
        if let Some(lab) = pulse.lab.filter(|lab| self.lab(lab).is_ok()) {
            desk.open_lab = Some(lab);
        }
        if let Some(is_raised) = pulse.hand {
            desk.hand = desk.hand.or(Some(now)).filter(|_| is_raised);
        }
        if let Some(SentVote { quiz, question, choice }) = pulse.vote {
            let [quiz, question, choice] =
                [quiz, question, choice].map(|text| text.chars().take(VOTE_LENGTH_MAX).collect());
            desk.votes.insert(quiz, Vote { question, choice, at: now });
            let oldest =
                desk.votes.values().map(|vote| vote.at).min().filter(|_| desk.votes.len() > VOTES_MAX);
            desk.votes.retain(|_, vote| Some(vote.at) != oldest);
        }
        let work = desk.work.iter().filter_map(|(lab, work)| Some((lab, &work.latest()?.stamp.revision)));
        let exams = self
            .course
            .labs
            .iter()
            .filter(|lab| lab.is_exam)
            .filter_map(|lab| self.exam(lab, &desk.seat, now));
        json!({
            "now": now,
            "hand": desk.hand.is_some(),
            "announcements": self.settings().announcements,
            "work": work.collect::<BTreeMap<_, _>>(),
            "exams": exams.collect::<Vec<_>>(),
        })
    }

    fn exam(&self, lab: &ClassLab, seat: &Seat, now: Timestamp) -> Option<Value> {
        let (opens, closes) = self.exam_times(lab, seat.extra_minutes)?;
        let seconds_until = |time: Timestamp| time.duration_since(now).as_secs_f64().max(0.0);
        Some(json!({
            "lab": lab.name(),
            "title": lab.lab.title,
            "state": if now < opens { "scheduled" } else if now < closes { "open" } else { "closed" },
            "opens": opens,
            "closes": closes,
            "minutes": closes.duration_since(opens).as_secs().max(1).unsigned_abs().div_ceil(60),
            "secondsLeft": seconds_until(closes).floor() as u64,
            "secondsUntilOpen": seconds_until(opens).ceil() as u64,
        }))
    }

    pub(crate) fn store_work(
        &self,
        desk: &mut Desk,
        lab: &str,
        query: &WorkQuery,
        journal: &[u8],
    ) -> Result<Value, Refusal> {
        let (lab, now) = (self.lab(lab)?, Timestamp::now());
        let deadline = match self.exam_times(lab, desk.seat.extra_minutes) {
            _ if !lab.is_exam => self.course.rules.deadline(lab.name(), &desk.seat.student.id),
            Some((opens, closes)) if opens <= now => closes.checked_add(EXAM_GRACE).ok(),
            _ => return Err(Refusal::not_open()),
        };
        let delivery = Delivery {
            now,
            base: query.base.as_deref(),
            replaces: query.replace,
            deadline,
            is_exam: lab.is_exam,
        };
        let work = desk.work.entry(lab.name().to_owned()).or_default();
        let revision = work.store(&self.place(&desk.seat, lab), journal, &delivery)?;
        desk.seen = Some(now);
        Ok(json!({"revision": revision, "isLate": lab.is_exam && !work.counts_latest()}))
    }

    /// Returns the revision and the journal of a student's latest work.
    pub(crate) fn fetch_work(&self, desk: &Desk, lab: &str) -> Result<(String, Vec<u8>), Refusal> {
        let lab = self.lab(lab)?;
        desk.work.get(lab.name()).ok_or_else(Refusal::not_found)?.journal(&self.place(&desk.seat, lab))
    }
}
