//! The requests of students: joining, the pulse, and the receipts for their work.
//!
//! - `exams`: who may open an exam, and send work for it. `grades`: what a student sees of the gradebook.
//! - `record`: a student's misses and reviews.

mod exams;
mod grades;
mod record;

use std::collections::BTreeMap;
use std::time::Instant;

use jiff::Timestamp;
use labkit_grader::class_folder::Member;
use labkit_submissions::printable::readable;
use labkit_submissions::roster::Student;
use labkit_text::text;
use warp::http::StatusCode;

use crate::protocol::{JoinRequest, Pulse, PulseRequest, Welcome, WhoAmI};
use crate::refusal::Refusal;
use crate::room::{Room, WORKSHOP_MAX};
use crate::session::Session;

/// Maximum length of a name, in characters.
const NAME_LENGTH_MAX: usize = 60;

/// Removes surplus blanks from a name or an ID that somebody has typed, and escapes what cannot be printed.
pub(crate) fn tidy(typed: &str, length_max: usize) -> Result<String, Refusal> {
    let words: Vec<&str> = typed.split_whitespace().collect();
    let text = readable(words.join(" ").as_ref());
    if text.chars().count() > length_max {
        return Err(Refusal::invalid(text!("A name can have at most {length_max} characters.")));
    }
    Ok(text)
}

impl Room {
    /// Returns the reply to a student who has joined.
    ///
    /// `link` is the member whose link was opened, and `member` the one whom it leads to.
    pub(crate) fn welcome(&self, link: &Member, member: &Member) -> Welcome {
        let Student { id, name, .. } = &member.student;
        Welcome::Joined {
            token: link.token.clone(),
            id: link.work_id().to_owned(),
            name: if name.is_empty() { id } else { name }.clone(),
            course: self.course().title.clone(),
            class: self.settings().id.clone(),
        }
    }

    /// Adds a participant to a workshop. Namesakes are numbered.
    pub(crate) fn join(&self, join: JoinRequest) -> Result<Welcome, Refusal> {
        let name = tidy(join.name.as_deref().unwrap_or_default(), NAME_LENGTH_MAX)?;
        if name.is_empty() {
            let class = self.settings().id.clone();
            return Ok(Welcome::NeedsName { needs_name: true, course: self.course().title.clone(), class });
        }
        if !self.joining.lock().take(Instant::now()) {
            return Err(Refusal::busy());
        }
        let _lock = self.folder.lock_members()?;
        let others: Vec<_> =
            self.known_sessions().iter().map(|session| session.lock().member.clone()).collect();
        if others.len() >= WORKSHOP_MAX {
            let most = others.len();
            return Err(Refusal::new(
                StatusCode::FORBIDDEN,
                text!("The workshop is full: it has {most} participants."),
            ));
        }
        let mut member =
            Member::unlisted(Student { id: name.clone(), name, ..Student::default() }, others.iter());
        self.folder.store_member(&mut member)?;
        self.session_of(member.clone());
        self.grader.grade_soon();
        Ok(self.welcome(&member, &member))
    }

    /// Handles the request that a student's page sends periodically: notes what the student does, and returns the news.
    pub(crate) fn pulse(&self, session: &mut Session, pulse: PulseRequest) -> Pulse {
        let now = Timestamp::now();
        session.seen = Some(now);
        if let Some(lab) = pulse.lab.filter(|lab| self.lab(lab).is_ok()) {
            session.open_lab = Some(lab);
        }
        if let Some(is_raised) = pulse.hand {
            session.hand = is_raised.then(|| session.hand.unwrap_or(now));
        }
        if let Some(vote) = pulse.vote {
            session.vote(vote, now);
        }
        let course = self.course();
        let settings = self.settings();
        let mut records = BTreeMap::new();
        for lab in &course.labs {
            if let Some(summary) = self.summary(session, lab) {
                records.insert(lab.name().to_owned(), summary.revision.to_string());
            }
        }
        let member = &session.member;
        let released = course.labs.iter().filter(|lab| self.is_released(lab, now));
        Pulse {
            now,
            hand: session.hand.is_some(),
            announcements: settings.announcements.clone(),
            records,
            work: BTreeMap::new(),
            exams: course.labs.iter().filter_map(|lab| self.exam(lab, member, now)).collect(),
            class: settings.id.clone(),
            student: WhoAmI {
                id: member.student.id.clone(),
                name: member.student.name.clone(),
                has_left: member.has_left(),
            },
            edition: course.edition.clone(),
            released: released.map(|lab| lab.name().to_owned()).collect(),
        }
    }
}
