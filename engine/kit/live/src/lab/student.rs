//! Shows and changes the student's ID. The work and its variants stay as they are.

use labkit_screen::Failure;
use labkit_text::{Text, text};

use super::{Events, LiveLab, LiveOptions};
use crate::protocol::Reply;
use crate::protocol::replies::StudentView;

/// Maximum length of an ID, in characters. An email address fits.
const ID_LENGTH_MAX: usize = 254;

/// Sets the ID if one is given, and returns the current one.
pub(super) async fn enter(
    live: &LiveLab,
    id: Option<&str>,
    events: Events<'_>,
) -> Result<StudentView, Failure> {
    if let Some(id) = id.map(str::trim) {
        if id.is_empty() || id.chars().count() > ID_LENGTH_MAX || id.contains(char::is_control) {
            let most = ID_LENGTH_MAX;
            return Err(Failure::usage(text!("a student ID is one line of 1 to {most} characters")));
        }
        live.options.student.send_replace(Some(id.to_owned()));
        let saved = live.save(None).await;
        for warning in saved.err().into_iter().chain(live.host.remember_student(id).err()) {
            events(Reply::Warning(warning.for_language(live.options.language).to_owned()));
        }
    }
    Ok(StudentView { id: live.options.student(), advice: advice(live) })
}

pub(super) fn advice(live: &LiveLab) -> Option<Text> {
    LiveOptions::student_advice(
        &live.options.lab,
        live.options.student().as_deref(),
        live.session.variant_seed(),
    )
}
