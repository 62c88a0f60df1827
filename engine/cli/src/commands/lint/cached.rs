//! Keeps the results of lint in the user's cache.

use labkit_files::CacheEntry;
use labkit_lint::LintResult;
use serde::{Deserialize, Serialize};

use crate::cache;

/// A result, and the part of it that its JSON omits.
#[derive(Serialize, Deserialize)]
struct StoredResult {
    result: LintResult,
    /// One for each free value.
    short_paths: Vec<String>,
}

pub fn read(entry: &CacheEntry) -> Option<LintResult> {
    let StoredResult { mut result, short_paths } = cache::read(entry)?;
    for (value, short_path) in result.free.iter_mut().zip(short_paths) {
        value.short_path = short_path;
    }
    Some(result)
}

/// Stores a result unless it has problems, which may be bugs of labkit or failures of this computer.
pub fn write(entry: &CacheEntry, result: &LintResult) {
    if result.problems.is_empty() {
        let short_paths = result.free.iter().map(|value| value.short_path.clone()).collect();
        cache::write(entry, &StoredResult { result: result.clone(), short_paths });
    }
}
