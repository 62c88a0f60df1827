//! The clocks and the randomness that `book/theme/engine/wasi.js` provides.

use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

use labkit_workbench::page::Platform;

pub(crate) struct Browser {
    started: Instant,
}

impl Browser {
    #[expect(clippy::disallowed_methods, reason = "the host measures real time")]
    pub(crate) fn new() -> Browser {
        Browser { started: Instant::now() }
    }
}

impl Platform for Browser {
    fn uptime(&self) -> Duration {
        self.started.elapsed()
    }

    #[expect(clippy::disallowed_methods, reason = "the host knows the real date")]
    fn calendar(&self) -> fn() -> jiff::Timestamp {
        jiff::Timestamp::now
    }

    fn random(&self) -> u64 {
        // The keys of the hash are part of a checkpoint, so two copies would draw the same numbers without the date.
        RandomState::new().hash_one(self.calendar()())
    }
}
