//! Why a request is refused.

use std::io;

use labkit_text::{Text, text};
use labkit_work::{BYTES_MAX, RECORDS_MAX, WorkError};
use warp::http::StatusCode;

/// A parser's error can quote the request, so it is cut after this many characters.
const QUOTED_ERROR_LENGTH_MAX: usize = 200;

#[derive(Debug)]
pub(crate) struct Refusal {
    pub status: StatusCode,
    pub message: Text,
}

impl Refusal {
    pub fn new(status: StatusCode, message: Text) -> Refusal {
        Refusal { status, message }
    }

    pub fn dead_link() -> Refusal {
        Refusal::new(
            StatusCode::UNAUTHORIZED,
            text!("This link is not valid. Ask your instructor for a new one."),
        )
    }

    pub fn not_found() -> Refusal {
        Refusal::new(StatusCode::NOT_FOUND, text!("The class has no such lab, student or work."))
    }

    pub fn not_allowed() -> Refusal {
        Refusal::new(StatusCode::FORBIDDEN, text!("This link does not allow that."))
    }

    /// The status is not one after which a client gives up, so the work is sent after the upgrade.
    pub fn earlier_release() -> Refusal {
        let message = text!(
            "This page or labkit is too old for the class server. Reload the page, or upgrade labkit. Your work stays on this computer."
        );
        Refusal::new(StatusCode::GONE, message)
    }

    pub fn not_open() -> Refusal {
        Refusal::new(StatusCode::FORBIDDEN, text!("The exam has not opened yet."))
    }

    pub fn wrong_code() -> Refusal {
        Refusal::new(
            StatusCode::UNAUTHORIZED,
            text!("This is not the code of the workshop. Check how you have typed it."),
        )
    }

    pub fn too_many_codes() -> Refusal {
        let message = text!("Too many wrong codes were tried. Try again in a moment, or scan the QR code.");
        Refusal::new(StatusCode::TOO_MANY_REQUESTS, message)
    }

    pub fn conflict(message: Text) -> Refusal {
        Refusal::new(StatusCode::CONFLICT, message)
    }

    /// Fails if somebody else has changed a value since the sender has seen it.
    pub fn unless_unchanged<T: PartialEq>(current: &T, seen: &T, wanted: &T) -> Result<(), Refusal> {
        if current == seen || current == wanted {
            return Ok(());
        }
        Err(Refusal::changed_meanwhile())
    }

    pub fn changed_meanwhile() -> Refusal {
        Refusal::conflict(text!(
            "Somebody else has changed this in the meantime, so yours was not saved. To replace theirs, save again."
        ))
    }

    pub fn busy() -> Refusal {
        Refusal::new(StatusCode::TOO_MANY_REQUESTS, text!("Too many requests. Try again in a moment."))
    }

    pub fn invalid(message: Text) -> Refusal {
        Refusal::new(StatusCode::BAD_REQUEST, message)
    }
}

impl From<io::Error> for Refusal {
    fn from(error: io::Error) -> Refusal {
        let error = Text::of_io_error(&error);
        Refusal::new(StatusCode::INSUFFICIENT_STORAGE, text!("The class server cannot store this: {error}"))
    }
}

impl From<WorkError> for Refusal {
    fn from(error: WorkError) -> Refusal {
        match error {
            WorkError::Malformed(error) => error.into(),
            WorkError::Newer(newer) => {
                let reason = newer.message(text!("the submission"));
                let message = text!("Ask your instructor to upgrade the class server: {reason}");
                // Clients do not resend work that got status 400.
                Refusal::new(StatusCode::SERVICE_UNAVAILABLE, message)
            }
            WorkError::OtherLab { expected: lab, .. } => {
                Refusal::invalid(text!("This is not saved work of the lab {lab}."))
            }
            WorkError::TooLarge => {
                let message = text!(
                    "The work exceeds the limit of {mib} MiB and {RECORDS_MAX} records for one lab. The class server keeps what it has received before. Tell your instructor.",
                    mib = BYTES_MAX >> 20
                );
                Refusal::new(StatusCode::PAYLOAD_TOO_LARGE, message)
            }
            WorkError::UnknownEntry(_) => Refusal::not_found(),
        }
    }
}

impl From<serde_json::Error> for Refusal {
    fn from(error: serde_json::Error) -> Refusal {
        let error: String = error.to_string().chars().take(QUOTED_ERROR_LENGTH_MAX).collect();
        Refusal::invalid(text!("The request is damaged, so nothing was stored: {error}"))
    }
}
