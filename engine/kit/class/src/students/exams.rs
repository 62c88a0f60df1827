//! Decides who may open an exam, and send work for it.

use jiff::Timestamp;
use labkit_grader::class_folder::{Member, Window};
use labkit_text::text;
use labkit_work::Receipt;
use warp::http::StatusCode;

use crate::protocol::{Exam, ExamState};
use crate::refusal::Refusal;
use crate::room::{ClassLab, Room};
use crate::secrets::{is_same_token, key_of, pass};
use crate::session::Session;

impl Room {
    /// Describes an exam with the times that apply to a member, if it has any.
    pub(super) fn exam(&self, lab: &ClassLab, member: &Member, now: Timestamp) -> Option<Exam> {
        let window = self.exam_window(lab, member, now)?;
        let Window { opens, closes } = window;
        let seconds_until = |time: Timestamp| time.duration_since(now).as_secs_f64().max(0.0);
        let minutes = closes.duration_since(opens).as_secs().max(1).unsigned_abs().div_ceil(60);
        Some(Exam {
            lab: lab.name().to_owned(),
            title: lab.lab.title.clone(),
            state: state(window, now),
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
        session: &mut Session,
        lab: &ClassLab,
        received: Timestamp,
    ) -> Result<Receipt, Refusal> {
        let mut due = None;
        if lab.is_exam {
            let settings = self.settings();
            let windows =
                settings.exams.get(lab.name()).map(|exam| exam.windows(&session.member)).unwrap_or_default();
            let opened = windows.into_iter().filter(|window| window.opens <= Timestamp::now());
            due = opened.map(Window::due).max();
            // A student whose make-up is still ahead may have unsent work from the first sitting.
            if due.is_none() {
                let earlier_due = self.summary(session, lab).and_then(|summary| summary.receipt.due);
                due = Some(earlier_due.ok_or_else(Refusal::not_open)?);
            }
        }
        session.seen = Some(received);
        Ok(Receipt { received, due })
    }

    /// Decides whether the files of an exam are served to the holder of a token or of a [`pass`].
    pub(crate) fn admit_to_exam(&self, lab: &str, credential: &str) -> Result<(), Refusal> {
        let fits = |token: &str| is_same_token(token, credential) || is_same_token(&pass(token), credential);
        let lab = self.lab(lab).ok().filter(|lab| lab.is_exam);
        let settings = self.settings();
        if fits(&settings.staff_token) {
            return lab.map(drop).ok_or_else(Refusal::not_found);
        }
        if settings.assistants.iter().any(|assistant| fits(&assistant.token)) {
            return Err(Refusal::not_allowed());
        }
        let link = self.folder.member(key_of(credential))?.filter(|member| fits(&member.token));
        let session = self.session_behind(&link.ok_or_else(Refusal::dead_link)?)?;
        let mut session = session.lock();
        if session.member.has_left() {
            return Err(Refusal::new(
                StatusCode::FORBIDDEN,
                text!("You are no longer in this class. If that is a mistake, tell your instructor."),
            ));
        }
        let lab = lab.ok_or_else(Refusal::not_open)?;
        let now = Timestamp::now();
        let window = self.exam_window(&lab, &session.member, now).ok_or_else(Refusal::not_open)?;
        may_read(window, self.summary(&mut session, &lab).map(|summary| summary.began), now)
    }
}

fn state(window: Window, now: Timestamp) -> ExamState {
    if now < window.opens {
        ExamState::Scheduled
    } else if now < window.closes {
        ExamState::Open
    } else {
        ExamState::Closed
    }
}

/// A student who was absent may get a make-up, so a closed exam is only served to those who `began` it in time.
fn may_read(window: Window, began: Option<Timestamp>, now: Timestamp) -> Result<(), Refusal> {
    match state(window, now) {
        ExamState::Scheduled => Err(Refusal::not_open()),
        ExamState::Closed if began.is_none_or(|began| began > window.due()) => {
            Err(Refusal::new(StatusCode::FORBIDDEN, text!("The exam has closed.")))
        }
        ExamState::Open | ExamState::Closed => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_closed_exam_is_served_only_to_those_who_took_it() {
        let time = |minutes: i64| Timestamp::from_second(60 * minutes).unwrap();
        let window = Window { opens: time(10), closes: time(20) };
        let is_served = |began: Option<i64>, now| may_read(window, began.map(time), time(now)).is_ok();
        assert_eq!([9, 10, 20].map(|now| is_served(None, now)), [false, true, false]);
        assert_eq!([15, 25].map(|began| is_served(Some(began), 30)), [true, false]);
    }
}
