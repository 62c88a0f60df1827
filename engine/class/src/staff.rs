//! The requests with which the instructor changes the class.

use std::fmt::Write;

use jiff::{SignedDuration, Timestamp};
use labkit_lab::{Language, text};
use qrcodegen::{QrCode, QrCodeEcc};
use warp::http::StatusCode;

use crate::folder::{ExamTimes, Seat};
use crate::protocol::{
    AnnounceRequest, Announcement, Done, ExamRequest, ExtraTimeRequest, Link, StudentRequest,
};
use crate::refusal::Refusal;
use crate::room::Room;

/// Every pulse carries the announcements, so only the latest ones are kept, and they are short.
const ANNOUNCEMENTS_MAX: usize = 10;
const ANNOUNCEMENT_LENGTH_MAX: usize = 500;
const EXTRA_MINUTES_MAX: u32 = 7 * 24 * 60;

impl Room {
    pub(crate) fn seat(&self, key: &str) -> Result<Seat, Refusal> {
        self.folder.seat(key)?.ok_or_else(Refusal::not_found)
    }

    pub(crate) fn lower_hand(&self, request: &StudentRequest) -> Result<Done, Refusal> {
        self.desk_of(self.seat(&request.key)?).lock().hand = None;
        Ok(Done {})
    }

    pub(crate) fn schedule_exam(&self, request: &ExamRequest) -> Result<Done, Refusal> {
        let lab = self.lab(&request.lab).ok().filter(|lab| lab.is_exam).ok_or_else(Refusal::not_found)?;
        let duration = SignedDuration::from_mins(lab.lab.minutes.into());
        let opens = request.opens;
        // Grading reads the end from the folder.
        let closes = request.closes.or_else(|| opens?.checked_add(duration).ok());
        if opens.zip(request.closes).is_some_and(|(opens, closes)| closes <= opens) {
            return Err(Refusal::invalid(text!("An exam must close after it opens.")));
        }
        self.change_settings(|settings| {
            settings.exams.insert(request.lab.clone(), ExamTimes { opens, closes });
        })?;
        Ok(Done {})
    }

    pub(crate) fn give_extra_time(&self, request: &ExtraTimeRequest) -> Result<Done, Refusal> {
        if request.minutes > EXTRA_MINUTES_MAX {
            return Err(Refusal::invalid(text!("Extra time can be at most {EXTRA_MINUTES_MAX} minutes.")));
        }
        self.folder.store_seat(&Seat { extra_minutes: request.minutes, ..self.seat(&request.key)? })?;
        Ok(Done {})
    }

    pub(crate) fn link(&self, request: &StudentRequest) -> Result<Link, Refusal> {
        Ok(Link { link: self.folder.link(&self.seat(&request.key)?)? })
    }

    pub(crate) fn revoke(&self, request: &StudentRequest) -> Result<Link, Refusal> {
        Ok(Link { link: self.folder.revoke(&self.seat(&request.key)?)? })
    }

    pub(crate) fn announce(&self, request: &AnnounceRequest) -> Result<Done, Refusal> {
        let text = request.text.trim();
        if !(1..=ANNOUNCEMENT_LENGTH_MAX).contains(&text.chars().count()) {
            return Err(Refusal::invalid(text!(
                "An announcement must have between 1 and {ANNOUNCEMENT_LENGTH_MAX} characters."
            )));
        }
        self.change_settings(|settings| {
            let all = &mut settings.announcements;
            all.push(Announcement {
                id: all.last().map_or(1, |last| last.id + 1),
                at: Timestamp::now(),
                text: text.to_owned(),
            });
            all.drain(..all.len().saturating_sub(ANNOUNCEMENTS_MAX));
        })?;
        Ok(Done {})
    }

    pub(crate) fn gradebook(&self, language: Language) -> Result<Vec<u8>, Refusal> {
        let _alone = self.grading.lock();
        (self.course.grade)(language).map_err(|why| Refusal::new(StatusCode::UNPROCESSABLE_ENTITY, why))
    }

    /// Draws the workshop's link as SVG, with the margin that scanners need.
    pub(crate) fn qr_code(&self) -> Result<String, Refusal> {
        let code = self.workshop_link().and_then(|link| QrCode::encode_text(&link, QrCodeEcc::Low).ok());
        let (code, mut path) = (code.ok_or_else(Refusal::not_found)?, String::new());
        for (x, y) in (0..code.size()).flat_map(|y| (0..code.size()).map(move |x| (x, y))) {
            if code.get_module(x, y) {
                let _ = write!(path, "M{},{}h1v1h-1z", x + 4, y + 4);
            }
        }
        let size = code.size() + 8;
        Ok(format!(
            r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {size} {size}" shape-rendering="crispEdges"><path d="M0,0h{size}v{size}H0z" fill="#fff"/><path d="{path}"/></svg>"##
        ))
    }
}
