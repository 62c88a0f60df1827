//! The requests of the staff during a lecture: raised hands, announcements, and the QR code for joining.

use jiff::Timestamp;
use labkit_text::text;
use qrcodegen::{QrCode, QrCodeEcc};

use super::Staff;
use crate::protocol::{AnnounceRequest, Announcement, Empty, StudentRequest};
use crate::refusal::Refusal;

/// Every pulse carries the announcements, so only the latest ones are kept, and they are short.
const ANNOUNCEMENTS_MAX: usize = 10;
const ANNOUNCEMENT_LENGTH_MAX: usize = 500;
/// The blank border that a QR code needs, in modules.
const QR_MARGIN: i32 = 4;

pub(super) fn lower_hand(staff: &Staff<'_>, request: StudentRequest) -> Result<Empty, Refusal> {
    staff.room.session_of(staff.member(&request.key)?).lock().hand = None;
    Ok(Empty {})
}

pub(super) fn announce(staff: &Staff<'_>, request: AnnounceRequest) -> Result<Empty, Refusal> {
    let text = request.text.trim();
    if !(1..=ANNOUNCEMENT_LENGTH_MAX).contains(&text.chars().count()) {
        return Err(Refusal::invalid(text!(
            "An announcement must have between 1 and {ANNOUNCEMENT_LENGTH_MAX} characters."
        )));
    }
    staff.room.change_settings(|settings| {
        let all = &mut settings.announcements;
        let id = all.last().map_or(1, |last| last.id + 1);
        all.push(Announcement { id, at: Timestamp::now(), text: text.to_owned() });
        all.drain(..all.len().saturating_sub(ANNOUNCEMENTS_MAX));
        Ok(())
    })?;
    staff.room.record(staff.change(text!("announced: {text}")));
    Ok(Empty {})
}

/// Dismisses the notice that the class has moved to another address.
pub(super) fn dismiss_move(staff: &Staff<'_>, _: Empty) -> Result<Empty, Refusal> {
    staff.room.change_settings(|settings| {
        settings.former_url = None;
        Ok(Empty {})
    })
}

impl Staff<'_> {
    /// Draws the workshop's link as SVG, with the margin that scanners need.
    pub fn qr_code(&self) -> Result<String, Refusal> {
        let code = self.room.workshop_link().and_then(|link| QrCode::encode_text(&link, QrCodeEcc::Low).ok());
        let code = code.ok_or_else(Refusal::not_found)?;
        let mut path = String::new();
        for y in 0..code.size() {
            for x in 0..code.size() {
                if code.get_module(x, y) {
                    path += &format!("M{},{}h1v1h-1z", x + QR_MARGIN, y + QR_MARGIN);
                }
            }
        }
        let size = code.size() + 2 * QR_MARGIN;
        Ok(format!(
            r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {size} {size}" shape-rendering="crispEdges"><path d="M0,0h{size}v{size}H0z" fill="#fff"/><path d="{path}"/></svg>"##
        ))
    }
}
