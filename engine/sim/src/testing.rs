//! The two settings that the tests of all crates share. Always compiled: with a feature, the program and its tests
//! would need two builds.

use std::path::Path;

/// Returns the number of seeds for a randomised test: `LABKIT_SEEDS`, or else `default`.
pub fn seeds(default: u64) -> u64 {
    std::env::var("LABKIT_SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(default)
}

/// With `LABKIT_BLESS=1`, writes a file of test data. Returns whether it did.
pub fn bless(path: impl AsRef<Path>, content: impl AsRef<[u8]>) -> bool {
    let is_wanted = std::env::var_os("LABKIT_BLESS").is_some();
    if is_wanted {
        std::fs::write(path, content).expect("the test data can be written");
    }
    is_wanted
}

/// Compares a text with a golden file. With `LABKIT_BLESS=1`, writes the file instead.
#[track_caller]
pub fn check_golden(path: impl AsRef<Path>, actual: &str) {
    if !bless(&path, actual) {
        let expected = std::fs::read_to_string(&path).unwrap_or_default();
        assert_eq!(actual, expected, "{} differs; LABKIT_BLESS=1 rewrites it", path.as_ref().display());
    }
}
