//! Draws the tests of `tests/run --thorough`. tests/browser/depth.js does the same for the tests in a browser.

use sha2::{Digest, Sha256};

use crate::cases::{Kind, Thorough};
use crate::readmes::CLIENTS;

/// The sample has one in this many of the tests that rotate.
const ROTATION: u64 = 32;

pub struct Sample {
    /// Without a seed, the sample has all tests.
    pub seed: Option<String>,
}

impl Sample {
    pub fn from_environment() -> Sample {
        Sample { seed: std::env::var("LABKIT_SAMPLE").ok() }
    }

    /// Each lab keeps its submissions and one kind of clients.
    pub fn includes(&self, test: &Thorough) -> bool {
        if self.seed.is_none() {
            return true;
        }
        match test.kind {
            Kind::Submissions => true,
            #[cfg(target_os = "linux")]
            Kind::Script => true,
            Kind::Clients(index) => self.draw(&test.inputs[0]) % CLIENTS.len() as u64 == index,
            Kind::Repairs | Kind::Other => self.draw(&test.name).is_multiple_of(ROTATION),
        }
    }

    /// Returns a number that depends only on the seed and the name, so that a new lab does not change the others' lots.
    pub fn draw(&self, name: &str) -> u64 {
        let digest = Sha256::digest(format!("{} {name}", self.seed.as_deref().unwrap_or_default()));
        u64::from_be_bytes(*digest.first_chunk().unwrap())
    }
}
