//! How much the tests run: the quick selection, a sample, or everything.
//!
//! A test that is too expensive for the quick run has a name that starts with `thorough_`, which `tests/run` leaves
//! out. A test that only does more in a longer run asks [`is_thorough`], [`takes_all`] or [`seeds`].

use std::env;

/// Whether `LABKIT_THOROUGH` is 1, as with `tests/run --thorough` and `--all`.
pub fn is_thorough() -> bool {
    env::var_os("LABKIT_THOROUGH").is_some_and(|value| value == "1")
}

/// Whether a thorough run has no sample, as with `tests/run --all`.
pub fn takes_all() -> bool {
    is_thorough() && env::var_os("LABKIT_SAMPLE").is_none()
}

/// Returns the number of seeds for a randomised test. `LABKIT_SEEDS` overrides both numbers, as in `just soak`.
pub fn seeds(usual: u64, for_all: u64) -> u64 {
    number_in("LABKIT_SEEDS").unwrap_or(if takes_all() { for_all } else { usual })
}

/// Returns the number in an environment variable. Panics if the variable holds anything else.
pub fn number_in(variable: &str) -> Option<u64> {
    let text = env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, but is {text:?}")))
}
