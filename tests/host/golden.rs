//! Files with expected output, which `LABKIT_BLESS=1` rewrites.

use std::path::Path;

/// Whether tests rewrite their expected output instead of comparing it.
pub fn is_blessing() -> bool {
    std::env::var_os("LABKIT_BLESS").is_some()
}

/// With `LABKIT_BLESS=1`, writes a file of test data. Returns whether it did.
pub fn bless(path: impl AsRef<Path>, content: impl AsRef<[u8]>) -> bool {
    let is_wanted = is_blessing();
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
