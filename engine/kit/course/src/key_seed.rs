//! The recorded seed of a cluster's keys. It is written as a string, because JavaScript rounds numbers of 64 bits.

use std::num::ParseIntError;

use labkit_sim::Seed;
use serde::{Deserialize, Serialize};

/// The value of [`labkit_sim::World::secret`] in a live run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct KeySeed(pub Seed);

impl TryFrom<String> for KeySeed {
    type Error = ParseIntError;

    fn try_from(digits: String) -> Result<KeySeed, ParseIntError> {
        Ok(KeySeed(Seed(digits.parse()?)))
    }
}

impl From<KeySeed> for String {
    fn from(KeySeed(seed): KeySeed) -> String {
        seed.0.to_string()
    }
}
