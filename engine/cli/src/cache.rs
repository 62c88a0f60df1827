//! The user's cache, which has the results of lint, the runs for books, and a note about each book that was built.
//!
//! Invariant: no grade comes from it. Only `labkit lint` and `labkit book` use it.

use std::sync::LazyLock;
use std::time::SystemTime;

use labkit_cluster::programs::watchdog;
use labkit_files::{Cache, CacheEntry};
use labkit_local::storage::cache_folder;
use labkit_local::storage::files::executable;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The size and the date of this program. The stamp of the build covers neither the compiler nor the book's templates.
/// They are read once, because the file may be replaced while a server runs.
static PROGRAM: LazyLock<Option<(u64, SystemTime)>> = LazyLock::new(|| {
    let metadata = executable().ok()?.metadata().ok()?;
    Some((metadata.len(), metadata.modified().ok()?))
});

/// Opens the cache. Call it after loading the course, because a result has its messages in the course's languages.
pub fn open() -> Cache {
    let (Some(folder), Some(program)) = (cache_folder(), *PROGRAM) else { return Cache::default() };
    Cache::new(folder, &(labkit_stamp::BUILD, program, labkit_text::installed()))
}

pub fn read<T: DeserializeOwned>(entry: &CacheEntry) -> Option<T> {
    serde_json::from_slice(&entry.read()?).ok()
}

/// Stores the result of simulated runs, unless a program has hung in this process. That is decided in real time.
pub fn write(entry: &CacheEntry, result: &impl Serialize) {
    if !watchdog::has_hung() {
        entry.write(&serde_json::to_vec(result).expect("a result is plain data"));
    }
}
