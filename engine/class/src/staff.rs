//! The requests with which the instructor changes the class.

use std::fmt::Write;

use jiff::Timestamp;
use labkit_lab::{Language, text};
use qrcodegen::{QrCode, QrCodeEcc};
use serde::Deserialize;
use serde_json::{Value, json};
use warp::http::StatusCode;

use crate::folder::{Announcement, ExamTimes, Seat};
use crate::refusal::Refusal;
use crate::room::Room;

/// Every pulse carries the announcements, so only the latest ones are kept, and they are short.
const ANNOUNCEMENTS_MAX: usize = 10;
const ANNOUNCEMENT_LENGTH_MAX: usize = 500;
const EXTRA_MINUTES_MAX: u32 = 7 * 24 * 60;

/// A request of the wall. The last part of its path is the name of the variant.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Order {
    Announce { text: String },
    Hand { key: String },
    Exam { lab: String, opens: Option<Timestamp>, closes: Option<Timestamp> },
    Extra { key: String, minutes: u32 },
    Revoke { key: String },
    Link { key: String },
}

impl Room {
    pub(crate) fn seat(&self, key: &str) -> Result<Seat, Refusal> {
        self.folder.seat(key)?.ok_or_else(Refusal::not_found)
    }

    pub(crate) fn execute(&self, order: Order) -> Result<Value, Refusal> {
        match order {
            Order::Announce { text } => self.announce(text.trim())?,
            Order::Hand { key } => self.desk_of(self.seat(&key)?)?.lock().hand = None,
            Order::Exam { opens: Some(opens), closes: Some(closes), .. } if closes <= opens => {
                return Err(Refusal::invalid(text!("An exam must close after it opens.")));
            }
            Order::Exam { lab, opens, closes } => {
                self.lab(&lab).ok().filter(|lab| lab.is_exam).ok_or_else(Refusal::not_found)?;
                self.change_settings(|settings| {
                    settings.exams.insert(lab, ExamTimes { opens, closes });
                })?;
            }
            Order::Extra { minutes, .. } if minutes > EXTRA_MINUTES_MAX => {
                return Err(Refusal::invalid(text!(
                    "Extra time can be at most {EXTRA_MINUTES_MAX} minutes."
                )));
            }
            Order::Extra { key, minutes } => {
                self.folder.store_seat(&Seat { extra_minutes: minutes, ..self.seat(&key)? })?
            }
            Order::Revoke { key } => return Ok(json!({"link": self.folder.revoke(&self.seat(&key)?)?})),
            Order::Link { key } => return Ok(json!({"link": self.folder.link(&self.seat(&key)?)?})),
        }
        Ok(json!({}))
    }

    fn announce(&self, text: &str) -> Result<(), Refusal> {
        if !(1..=ANNOUNCEMENT_LENGTH_MAX).contains(&text.chars().count()) {
            return Err(Refusal::invalid(text!(
                "An announcement must have between 1 and {ANNOUNCEMENT_LENGTH_MAX} characters."
            )));
        }
        Ok(self.change_settings(|settings| {
            let all = &mut settings.announcements;
            all.push(Announcement {
                id: all.last().map_or(1, |last| last.id + 1),
                at: Timestamp::now(),
                text: text.to_owned(),
            });
            all.drain(..all.len().saturating_sub(ANNOUNCEMENTS_MAX));
        })?)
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
