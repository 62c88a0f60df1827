//! The requests of students: joining, the pulse, and the receipts for their work.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_grader::{Student, readable};
use labkit_lab::text;
use labkit_work::Receipt;
use warp::http::StatusCode;

use crate::folder::Seat;
use crate::protocol::{self, Exam, ExamState, JoinRequest, Pulse, PulseRequest, Welcome};
use crate::refusal::Refusal;
use crate::room::{ClassLab, Desk, Room, Vote};

/// Maximum length of a name, and of the texts of a vote, in characters.
const NAME_LENGTH_MAX: usize = 60;
const VOTE_LENGTH_MAX: usize = 300;
/// Maximum number of quizzes for which a student's vote is remembered.
const VOTES_MAX: usize = 20;

impl Room {
    pub(crate) fn welcome(&self, seat: &Seat) -> Welcome {
        Welcome::Joined {
            token: seat.token.clone(),
            id: seat.student.id.clone(),
            name: seat.student.name.clone(),
            course: self.course.title.clone(),
        }
    }

    /// Gives a workshop's participant a seat. Namesakes are numbered.
    pub(crate) fn join(&self, join: JoinRequest) -> Result<Welcome, Refusal> {
        let words: Vec<&str> = join.name.iter().flat_map(|name| name.split_whitespace()).collect();
        let name = readable(words.join(" ").as_ref());
        if name.is_empty() {
            return Ok(Welcome::NeedsName { needs_name: true, course: self.course.title.clone() });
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

    pub(crate) fn pulse(&self, desk: &mut Desk, pulse: PulseRequest) -> Pulse {
        let now = Timestamp::now();
        desk.seen = Some(now);
        if let Some(lab) = pulse.lab.filter(|lab| self.lab(lab).is_ok()) {
            desk.open_lab = Some(lab);
        }
        if let Some(is_raised) = pulse.hand {
            desk.hand = desk.hand.or(Some(now)).filter(|_| is_raised);
        }
        if let Some(protocol::Vote { quiz, question, choice }) = pulse.vote {
            let [quiz, question, choice] =
                [quiz, question, choice].map(|text| text.chars().take(VOTE_LENGTH_MAX).collect());
            desk.votes.insert(quiz, Vote { question, choice, at: now });
            let oldest =
                desk.votes.values().map(|vote| vote.at).min().filter(|_| desk.votes.len() > VOTES_MAX);
            desk.votes.retain(|_, vote| Some(vote.at) != oldest);
        }
        let mut records = BTreeMap::new();
        let mut work = BTreeMap::new();
        for lab in &self.course.labs {
            if let Some(summary) = self.summary(desk, lab) {
                records.insert(lab.name().to_owned(), summary.revision.to_string());
                work.insert(lab.name().to_owned(), summary.journal_revision.clone());
            }
        }
        let exams = self.course.labs.iter().filter(|lab| lab.is_exam);
        Pulse {
            now,
            hand: desk.hand.is_some(),
            announcements: self.settings().announcements,
            records: Some(records),
            work,
            exams: exams.filter_map(|lab| self.exam(lab, &desk.seat, now)).collect(),
        }
    }

    fn exam(&self, lab: &ClassLab, seat: &Seat, now: Timestamp) -> Option<Exam> {
        let (opens, closes) = self.exam_times(lab, seat.extra_minutes)?;
        let seconds_until = |time: Timestamp| time.duration_since(now).as_secs_f64().max(0.0);
        let state = if now < opens {
            ExamState::Scheduled
        } else if now < closes {
            ExamState::Open
        } else {
            ExamState::Closed
        };
        let minutes = closes.duration_since(opens).as_secs().max(1).unsigned_abs().div_ceil(60);
        Some(Exam {
            lab: lab.name().to_owned(),
            title: lab.lab.title.clone(),
            state,
            opens,
            closes,
            minutes: u32::try_from(minutes).unwrap_or(u32::MAX),
            seconds_left: seconds_until(closes).floor() as u32,
            seconds_until_open: seconds_until(opens).ceil() as u32,
        })
    }

    /// Admits work that has arrived at a time. An exam accepts work after its end, but not before its start.
    pub(crate) fn admit_work(
        &self,
        desk: &mut Desk,
        lab: &ClassLab,
        received: Timestamp,
    ) -> Result<Receipt, Refusal> {
        if lab.is_exam && !self.has_opened(lab) {
            return Err(Refusal::not_open());
        }
        desk.seen = Some(received);
        Ok(Receipt { received, due: self.exam_due(lab, &desk.seat) })
    }
}
