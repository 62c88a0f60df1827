//! Simulated disks with files. Appended data survives a kill of the process. A power loss discards data that was not
//! synced, or keeps the first part of it, cut at any byte. Large values that the process also holds in memory are
//! shared with it, not copied.
//!
//! Every change of a disk is a step. A test can make the disk hang after any number of steps, and so kill the process
//! after each one.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::Notify;

/// The error of a write.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DiskError {
    #[error("write {file}: no space left on device")]
    NoSpace { file: String },
}

/// The effect of a power loss on data that was not synced.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unsynced {
    /// All of it is lost. Files that were never synced no longer exist.
    Lost,
    /// The first half of each file's unsynced data is kept.
    Torn,
    /// The files keep their length, but the unsynced data is zeros.
    Zeros,
}

/// The point at which a disk hangs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Hang {
    /// Number of steps that the disk performs before it hangs.
    pub after: u64,
    /// Whether the call that performs the last of these steps returns. If not, that call hangs, too.
    pub answers_last: bool,
}

/// A handle to one disk. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Disk {
    inner: Arc<Mutex<Inner>>,
    hangs: Arc<Notify>,
}

#[derive(Debug, Default)]
struct Inner {
    files: BTreeMap<String, File>,
    sync_delay: Duration,
    full: bool,
    /// Number of steps so far.
    steps: u64,
    /// The current hang. Its `after` counts from the first step of the disk.
    hang: Option<Hang>,
}

#[derive(Debug, Default)]
struct File {
    /// The content without the shared parts.
    own: Vec<u8>,
    /// The shared parts, ordered by their offset.
    shared: Vec<Shared>,
    length: usize,
    /// Number of bytes at the start of the file that are synced.
    synced: usize,
}

/// A part of a file that the writer also holds in memory.
#[derive(Debug)]
struct Shared {
    /// Offset in the file.
    at: usize,
    bytes: Bytes,
}

impl Shared {
    fn end(&self) -> usize {
        self.at + self.bytes.len()
    }
}

impl File {
    fn append(&mut self, bytes: &[u8], shared: &[(usize, Bytes)]) {
        let mut from = 0;
        for (at, part) in shared {
            debug_assert_eq!(bytes[*at..][..part.len()], **part, "it is a part of what is appended");
            self.own.extend_from_slice(&bytes[from..*at]);
            self.shared.push(Shared { at: self.length + at, bytes: part.clone() });
            from = at + part.len();
        }
        self.own.extend_from_slice(&bytes[from..]);
        self.length += bytes.len();
    }

    fn content(&self) -> Vec<u8> {
        let mut content = Vec::with_capacity(self.length);
        let mut rest = &self.own[..];
        for shared in &self.shared {
            let (before, after) = rest.split_at(shared.at - content.len());
            content.extend_from_slice(before);
            content.extend_from_slice(&shared.bytes);
            rest = after;
        }
        content.extend_from_slice(rest);
        content
    }

    fn truncate(&mut self, length: usize) {
        while let Some(last) = self.shared.last_mut().filter(|last| last.end() > length) {
            if last.at < length {
                last.bytes.truncate(length - last.at);
                break;
            }
            self.shared.pop();
        }
        self.length = self.length.min(length);
        self.synced = self.synced.min(length);
        self.own.truncate(self.length - self.shared.iter().map(|shared| shared.bytes.len()).sum::<usize>());
    }

    /// Flips a bit of the byte at `offset`. The writer's copy of a shared part does not change.
    fn flip(&mut self, offset: usize) -> bool {
        const BIT: u8 = 0x10;
        if offset >= self.length {
            return false;
        }
        let mut before = 0;
        for shared in self.shared.iter_mut().take_while(|shared| shared.at <= offset) {
            if offset < shared.end() {
                let mut flipped = shared.bytes.to_vec();
                flipped[offset - shared.at] ^= BIT;
                shared.bytes = flipped.into();
                return true;
            }
            before += shared.bytes.len();
        }
        self.own[offset - before] ^= BIT;
        true
    }
}

impl Disk {
    /// Appends to a file. The data is durable after [`Disk::sync`].
    pub fn append(&self, file: &str, bytes: &[u8]) -> Result<(), DiskError> {
        self.append_shared(file, bytes, &[])
    }

    /// Appends bytes. `shared` lists the parts that the caller also keeps in memory, with their offsets, in ascending
    /// order.
    pub fn append_shared(
        &self,
        file: &str,
        bytes: &[u8],
        shared: &[(usize, Bytes)],
    ) -> Result<(), DiskError> {
        let Some(mut inner) = self.step() else { return Ok(()) };
        if inner.full {
            return Err(DiskError::NoSpace { file: file.to_owned() });
        }
        match inner.files.get_mut(file) {
            Some(file) => file.append(bytes, shared),
            None => inner.files.entry(file.to_owned()).or_default().append(bytes, shared),
        }
        Ok(())
    }

    /// Makes all appended data durable. A slow disk delays the call.
    pub async fn sync(&self, file: &str) {
        let (delay, appended) = {
            let inner = self.inner.lock();
            (inner.sync_delay, inner.files.get(file).map_or(0, |file| file.length))
        };
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
        if let Some(mut inner) = self.step()
            && let Some(file) = inner.files.get_mut(file)
        {
            file.synced = file.synced.max(appended.min(file.length));
        }
        self.wait_if_hung().await;
    }

    /// Waits forever if the disk hangs, and returns at once otherwise. Callers await it after each change that is not
    /// an append or a sync.
    pub async fn wait_if_hung(&self) {
        let hangs = {
            let inner = self.inner.lock();
            inner.hang.is_some_and(|hang| inner.steps >= hang.after + u64::from(hang.answers_last))
        };
        if hangs {
            self.hangs.notify_one();
            std::future::pending().await
        }
    }

    /// Replaces a file's content atomically and durably, like writing a temporary file and renaming it.
    pub fn replace(&self, file: &str, bytes: Vec<u8>) -> Result<(), DiskError> {
        let Some(mut inner) = self.step() else { return Ok(()) };
        if inner.full {
            return Err(DiskError::NoSpace { file: file.to_owned() });
        }
        let length = bytes.len();
        let replaced = File { own: bytes, shared: Vec::new(), length, synced: length };
        inner.files.insert(file.to_owned(), replaced);
        Ok(())
    }

    /// Renames a file durably and replaces an existing one.
    pub fn rename(&self, from: &str, to: &str) {
        if let Some(mut inner) = self.step()
            && let Some(file) = inner.files.remove(from)
        {
            inner.files.insert(to.to_owned(), file);
        }
    }

    /// Truncates a file to its first `length` bytes.
    pub fn truncate(&self, file: &str, length: usize) {
        if let Some(mut inner) = self.step()
            && let Some(file) = inner.files.get_mut(file)
        {
            file.truncate(length);
        }
    }

    pub fn remove(&self, file: &str) {
        if let Some(mut inner) = self.step() {
            inner.files.remove(file);
        }
    }

    /// Returns a file's content, or nothing if the file does not exist.
    pub fn read(&self, file: &str) -> Vec<u8> {
        self.inner.lock().files.get(file).map(File::content).unwrap_or_default()
    }

    /// Returns the names of all files with this prefix, sorted.
    pub fn files(&self, prefix: &str) -> Vec<String> {
        let inner = self.inner.lock();
        let from = inner.files.range(prefix.to_owned()..).map(|(name, _)| name);
        from.take_while(|name| name.starts_with(prefix)).cloned().collect()
    }

    /// Fault: loses power and keeps the first half of each file's unsynced data.
    pub fn power_loss(&self) {
        self.power_loss_with(Unsynced::Torn);
    }

    /// Fault: loses power, with this effect on unsynced data.
    pub fn power_loss_with(&self, unsynced: Unsynced) {
        let mut inner = self.inner.lock();
        if unsynced == Unsynced::Lost {
            inner.files.retain(|_, file| file.synced > 0 || file.length == 0);
        }
        for file in inner.files.values_mut() {
            let (synced, length) = (file.synced, file.length);
            match unsynced {
                Unsynced::Lost => file.truncate(synced),
                Unsynced::Torn => file.truncate(synced + (length - synced) / 2),
                Unsynced::Zeros => {
                    file.truncate(synced);
                    file.append(&vec![0; length - synced], &[]);
                }
            }
            file.synced = file.length;
        }
    }

    /// Fault: after some more steps, the disk no longer writes, and calls do not return. See [`Disk::hung`].
    pub fn hang(&self, hang: Hang) {
        let mut inner = self.inner.lock();
        inner.hang = Some(Hang { after: inner.steps + hang.after, ..hang });
    }

    /// Waits until a call hangs.
    pub async fn hung(&self) {
        self.hangs.notified().await;
    }

    /// Ends the hang. Calls that already hang never return, so their process must be killed first.
    pub fn recover(&self) {
        self.inner.lock().hang = None;
    }

    /// Number of steps so far: appends, syncs, renames, truncations and removals.
    pub fn steps(&self) -> u64 {
        self.inner.lock().steps
    }

    /// Fault: flips a bit of a byte. A second call restores it. Returns false if the file is shorter.
    pub fn corrupt(&self, file: &str, offset: usize) -> bool {
        let mut inner = self.inner.lock();
        inner.files.get_mut(file).is_some_and(|file| file.flip(offset))
    }

    /// Fault: delays each sync. Zero removes the fault.
    pub fn set_sync_delay(&self, delay: Duration) {
        self.inner.lock().sync_delay = delay;
    }

    /// Fault: makes all writes fail for lack of space. `false` removes the fault.
    pub fn set_full(&self, full: bool) {
        self.inner.lock().full = full;
    }

    /// Starts a step. Returns `None` if the disk hangs and the step has no effect.
    fn step(&self) -> Option<parking_lot::MutexGuard<'_, Inner>> {
        let mut inner = self.inner.lock();
        inner.steps += 1;
        if inner.hang.is_some_and(|hang| inner.steps > hang.after) {
            self.hangs.notify_one();
            return None;
        }
        Some(inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_power_loss_truncates_unsynced_data() {
        let disk = Disk::default();
        disk.append("log", b"1234").unwrap();
        disk.sync("log").await;
        disk.append("log", b"5678").unwrap();
        disk.power_loss();
        assert_eq!(disk.read("log"), b"123456");
        disk.power_loss();
        assert_eq!(disk.read("log"), b"123456", "what was left is on the disk");
    }

    #[tokio::test]
    async fn a_full_disk_rejects_writes_and_keeps_its_content() {
        let disk = Disk::default();
        disk.append("log", b"1").unwrap();
        disk.set_full(true);
        let error = disk.append("log", b"2").unwrap_err();
        assert_eq!(error.to_string(), "write log: no space left on device");
        assert_eq!(disk.read("log"), b"1");
    }

    #[tokio::test]
    async fn a_power_loss_removes_unsynced_files_or_leaves_zeros() {
        let written = async || {
            let disk = Disk::default();
            disk.append("old", b"12").unwrap();
            disk.sync("old").await;
            disk.append("old", b"34").unwrap();
            disk.append("new", b"56").unwrap();
            disk
        };
        let disk = written().await;
        disk.power_loss_with(Unsynced::Lost);
        assert_eq!((disk.files(""), disk.read("old")), (vec!["old".to_owned()], b"12".to_vec()));
        let disk = written().await;
        disk.power_loss_with(Unsynced::Zeros);
        assert_eq!((disk.read("old"), disk.read("new")), (b"12\0\0".to_vec(), b"\0\0".to_vec()));
    }

    #[tokio::test]
    async fn a_hanging_disk_performs_no_step_and_does_not_return() {
        for answers_last in [true, false] {
            let disk = Disk::default();
            disk.append("log", b"1").unwrap();
            disk.hang(Hang { after: 2, answers_last });
            disk.append("log", b"2").unwrap();
            let synced = tokio::time::timeout(Duration::from_millis(1), disk.sync("log")).await;
            assert_eq!(synced.is_ok(), answers_last);
            disk.append("log", b"3").unwrap();
            disk.rename("log", "other");
            disk.hung().await;
            disk.recover();
            disk.power_loss_with(Unsynced::Lost);
            assert_eq!((disk.read("log"), disk.steps()), (b"12".to_vec(), 5));
        }
    }

    #[test]
    fn files_are_listed_by_prefix_and_a_corrupted_byte_can_be_healed() {
        let disk = Disk::default();
        for file in ["wal/2", "snap/1", "wal/1"] {
            disk.append(file, b"a").unwrap();
        }
        assert_eq!(disk.files("wal/"), ["wal/1", "wal/2"]);
        assert!(disk.corrupt("wal/1", 0) && !disk.corrupt("wal/1", 1) && !disk.corrupt("wal/3", 0));
        assert_ne!(disk.read("wal/1"), b"a");
        assert!(disk.corrupt("wal/1", 0));
        assert_eq!(disk.read("wal/1"), b"a");
    }

    #[test]
    fn shared_parts_are_read_truncated_and_corrupted_like_others() {
        let value = Bytes::from_static(b"value");
        let written = || {
            let disk = Disk::default();
            disk.append("log", b"0").unwrap();
            disk.append_shared("log", b"a=value;", &[(2, value.clone())]).unwrap();
            disk.append_shared("log", b"valuevalue", &[(0, value.clone()), (5, value.clone())]).unwrap();
            disk.append("log", b".").unwrap();
            disk
        };
        let whole = b"0a=value;valuevalue.";
        assert_eq!(written().read("log"), whole);
        for offset in 0..whole.len() {
            let disk = written();
            let mut rotten = whole.to_vec();
            rotten[offset] ^= 0x10;
            assert!(disk.corrupt("log", offset));
            assert_eq!(disk.read("log"), rotten, "{offset}");
            assert_eq!(value, "value", "who shares it keeps it");
            assert!(disk.corrupt("log", offset));
            assert_eq!(disk.read("log"), whole, "{offset}");
            disk.truncate("log", offset);
            disk.append("log", b"!").unwrap();
            assert_eq!(disk.read("log"), [&whole[..offset], b"!"].concat());
        }
        assert!(!written().corrupt("log", whole.len()));
    }
}
