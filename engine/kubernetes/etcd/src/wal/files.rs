//! Names of a member's files, the identity that they belong to, and the reasons why they cannot be used.

use std::sync::Arc;

use labkit_sim::DiskError;
use serde::{Deserialize, Serialize};

/// Folder of the segments.
pub(crate) const SEGMENTS: &str = "member/wal/";
/// Folder of the snapshots.
pub(crate) const SNAPSHOTS: &str = "member/snap/";

/// Reason why a member's files cannot be used.
#[derive(Debug, Clone, thiserror::Error)]
pub enum WalError {
    #[error("{file}: corrupt at byte {offset}: {what}")]
    Corrupt { file: String, offset: u64, what: &'static str },
    #[error("{file}: written by another version of labkit, which this one cannot read")]
    OtherVersion { file: String },
    #[error("{file}: it belongs to cluster {found:x}, but the log belongs to cluster {expected:x}")]
    OtherCluster { file: String, found: u64, expected: u64 },
    #[error("the log starts after entry {purged}, but {SNAPSHOTS} has no snapshot that includes this entry")]
    NoSnapshot { purged: u64 },
    #[error("there are snapshots in {SNAPSHOTS}, but {SEGMENTS} has no log")]
    NoLog,
    #[error("{attempt} {file}: {error}")]
    Io { attempt: &'static str, file: String, error: Arc<std::io::Error> },
    #[error(transparent)]
    Disk(#[from] DiskError),
}

/// Member and cluster that the files belong to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub member_id: u64,
    pub cluster_id: u64,
}

/// Returns the name of a segment, which consists of the segment's number and the index of its first entry.
pub(super) fn segment_name(number: u64, index: u64) -> String {
    format!("{SEGMENTS}{number:016x}-{index:016x}.wal")
}

pub(super) fn parse_name(name: &str, extension: &str) -> Option<(u64, u64)> {
    let stem = name.rsplit('/').next()?.strip_suffix(extension)?;
    let (first, second) = stem.split_once('-')?;
    let number = |text: &str| {
        let digits = text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        digits.then(|| u64::from_str_radix(text, 16).ok()).flatten()
    };
    Some((number(first)?, number(second)?))
}
