//! Keeps the results of deterministic work, each in a file that is named after the digest of its inputs.
//!
//! No failure is reported, because it only costs the time to compute a result again. Files are not synced and not locked:
//! each starts with a checksum, and appears by a rename.

use std::cmp::Reverse;
use std::fmt::Debug;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use base16ct::HexDisplay;
use sha2::{Digest, Sha256};
use tempfile::NamedTempFile;

use crate::sync::parent;

const BYTES_MAX: u64 = 512 << 20;

/// A smaller file counts as this size, which limits the number of files.
const FILE_BYTES_MIN: u64 = 64 << 10;

const CHECKSUM_BYTES: usize = 32;

/// A folder of results. The default has none, and keeps nothing.
#[derive(Default)]
pub struct Cache {
    folder: Option<PathBuf>,
    context: Sha256,
}

/// The place of one result in a [`Cache`].
pub struct CacheEntry {
    path: Option<PathBuf>,
}

impl Cache {
    /// Uses a folder that exists, and that only labkit writes. `context` is an input of every result, such as the build.
    pub fn new(folder: PathBuf, context: &impl Debug) -> Cache {
        Cache { folder: Some(folder), context: digest(Sha256::new(), context) }
    }

    /// Returns the place of the result for these inputs, which must include a name for the kind of work.
    ///
    /// The inputs are hashed in their `Debug` format, so that a new field of a type becomes part of the key by itself.
    pub fn entry(&self, inputs: &impl Debug) -> CacheEntry {
        let Some(folder) = &self.folder else { return CacheEntry { path: None } };
        let key = digest(self.context.clone(), inputs).finalize();
        CacheEntry { path: Some(folder.join(format!("{:x}", HexDisplay(&key[..])))) }
    }
}

impl CacheEntry {
    /// Returns the result, unless it is missing or damaged.
    pub fn read(&self) -> Option<Vec<u8>> {
        let path = self.path.as_ref()?;
        let mut file = File::open(path).ok()?;
        let mut stored_checksum = [0; CHECKSUM_BYTES];
        file.read_exact(&mut stored_checksum).ok()?;
        let mut content = Vec::new();
        file.read_to_end(&mut content).ok()?;
        // `trim` takes this for the time of the last use.
        let _ = file.set_modified(now());
        (stored_checksum == checksum(path, &content)).then_some(content)
    }

    /// Stores the result if that is possible, and removes others if the cache is full.
    pub fn write(&self, content: &[u8]) {
        let Some(path) = &self.path else { return };
        let _ = write(path, content);
        let _ = trim(parent(path), BYTES_MAX);
    }
}

fn digest(start: Sha256, value: &impl Debug) -> Sha256 {
    start.chain_update(format!("{value:?}\n"))
}

/// Covers the name too, so that a file is valid for one key only.
fn checksum(path: &Path, content: &[u8]) -> [u8; CHECKSUM_BYTES] {
    let name = path.file_name().expect("an entry has a name");
    Sha256::new().chain_update(name.as_encoded_bytes()).chain_update(content).finalize().into()
}

fn write(path: &Path, content: &[u8]) -> io::Result<()> {
    let mut file = NamedTempFile::new_in(parent(path))?;
    file.write_all(&checksum(path, content))?;
    file.write_all(content)?;
    file.persist(path)?;
    Ok(())
}

/// Removes files until the others fit into `bytes_max`.
///
/// The file with the largest product of size and idle time goes first. By idle time alone, the books of an hour of editing
/// would push out the small results of lint, which take longer to compute.
fn trim(folder: &Path, bytes_max: u64) -> io::Result<()> {
    let now = now();
    let mut files = Vec::new();
    for entry in fs::read_dir(folder)?.flatten() {
        // Another process may have removed it.
        let Ok(metadata) = entry.metadata() else { continue };
        let idle = now.duration_since(metadata.modified()?).unwrap_or_default();
        files.push((entry.path(), metadata.len().max(FILE_BYTES_MIN), idle));
    }
    files.sort_by_key(|(_, bytes, idle)| Reverse(u128::from(*bytes) * idle.as_millis()));
    let mut bytes_total: u64 = files.iter().map(|(_, bytes, _)| bytes).sum();
    for (path, bytes, _) in files {
        if bytes_total <= bytes_max {
            break;
        }
        let _ = fs::remove_file(path);
        bytes_total -= bytes;
    }
    Ok(())
}

#[expect(clippy::disallowed_methods, reason = "it only decides which results are removed first")]
fn now() -> SystemTime {
    SystemTime::now()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;
    use std::time::Duration;

    use super::*;

    fn cache() -> (tempfile::TempDir, Cache) {
        let folder = tempfile::tempdir().unwrap();
        let cache = Cache::new(folder.path().to_owned(), &"build 1");
        (folder, cache)
    }

    fn path_of(entry: &CacheEntry) -> &Path {
        entry.path.as_ref().unwrap()
    }

    #[test]
    fn a_result_is_found_only_with_the_same_inputs_and_context() {
        let (folder, cache) = cache();
        let entry = cache.entry(&("a", "bc"));
        entry.write(b"result");
        assert_eq!(cache.entry(&("a", "bc")).read().unwrap(), b"result");
        assert_eq!(cache.entry(&("ab", "c")).read(), None);
        assert_eq!(Cache::new(folder.path().to_owned(), &"build 2").entry(&("a", "bc")).read(), None);
        assert_eq!(path_of(&entry).metadata().unwrap().permissions().mode() & 0o077, 0);
    }

    #[test]
    fn a_damaged_result_is_missing_until_it_is_written_again() {
        let (_folder, cache) = cache();
        let entry = cache.entry(&1);
        let other = cache.entry(&2);
        entry.write(b"result");
        other.write(b"other");
        let stored = fs::read(path_of(&entry)).unwrap();
        let changed = [&stored[..stored.len() - 1], b"!".as_slice()].concat();
        let truncated = stored[..stored.len() - 1].to_vec();
        for damaged in [Vec::new(), truncated, changed, fs::read(path_of(&other)).unwrap()] {
            fs::write(path_of(&entry), damaged).unwrap();
            assert_eq!(entry.read(), None);
        }
        entry.write(b"result");
        assert_eq!(entry.read().unwrap(), b"result");
    }

    #[test]
    fn a_cache_without_a_usable_folder_keeps_nothing() {
        let (folder, removed) = cache();
        drop(folder);
        for cache in [removed, Cache::default()] {
            cache.entry(&1).write(b"result");
            assert_eq!(cache.entry(&1).read(), None);
        }
    }

    #[test]
    fn a_reader_gets_a_whole_result_while_others_write_it() {
        let (_folder, cache) = cache();
        let result = vec![7_u8; 100_000];
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    for _ in 0..10 {
                        cache.entry(&1).write(&result);
                        assert!(cache.entry(&1).read().unwrap() == result);
                    }
                });
            }
        });
    }

    #[test]
    fn a_full_cache_loses_large_and_idle_results_first() {
        let (folder, cache) = cache();
        let add = |name: &str, bytes: usize, idle_days: u64| {
            let entry = cache.entry(&name);
            entry.write(&vec![0; bytes]);
            let last_use = now() - Duration::from_hours(24 * idle_days);
            File::open(path_of(&entry)).unwrap().set_modified(last_use).unwrap();
            entry
        };
        let large = add("large", 1 << 20, 1);
        let old = add("old", 1, 3);
        let recent = add("recent", 1, 2);
        let used = add("used", 1, 9);
        used.read().unwrap();
        let kept = || [&large, &old, &recent, &used].map(|entry| path_of(entry).exists());
        trim(folder.path(), 3 * FILE_BYTES_MIN).unwrap();
        assert_eq!(kept(), [false, true, true, true]);
        trim(folder.path(), 2 * FILE_BYTES_MIN).unwrap();
        assert_eq!(kept(), [false, false, true, true]);
    }
}
