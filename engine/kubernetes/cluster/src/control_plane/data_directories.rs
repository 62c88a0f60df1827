//! etcd's data directory on a control-plane node. A running member keeps its data on a simulated disk, and the file
//! `member/snap/db` has only a note. When its container stops, the file gets the data. A member that finds another file
//! at its start, such as a restored one, takes its data from there.

use std::collections::{BTreeMap, BTreeSet};

use labkit_shell::{Files, parent};
use labkit_sim::seed::fnv1a;
use parking_lot::{Mutex, MutexGuard};

pub(super) const DEFAULT: &str = "/var/lib/etcd";
/// The file with the data, within a data directory.
pub(crate) const DATABASE: &str = "member/snap/db";
const NOTE: &str = "labkit: this file has the data only after etcd's container has stopped. \
                    To back up a running member, use `etcdctl snapshot save`";

#[derive(Debug, Default)]
pub(crate) struct DataDirectories(Mutex<State>);

#[derive(Debug, Default)]
pub(super) struct State {
    pub members: BTreeMap<String, Member>,
    /// Each file that members have started from. Only members of one history can form a cluster.
    pub histories: Vec<History>,
    pub notes: u32,
}

#[derive(Debug, Default)]
pub(super) struct Member {
    /// Hash of the file that stands for the member's disk. `None` for the first note.
    pub file: Option<u64>,
    /// Position in `histories`. `None` for the data with which the cluster began.
    pub history: Option<usize>,
    /// The files of its container, and the path of its database there.
    pub place: Option<(Files, String)>,
}

#[derive(Debug)]
pub(super) struct History {
    pub file: Option<u64>,
    /// The first revision of the history before this one, and of this one.
    pub revisions: (i64, i64),
    pub members: BTreeSet<String>,
}

/// Returns the content of the database while a member runs. The number tells the runs apart.
pub(super) fn note(number: u32) -> String {
    format!("{NOTE} (run {number}).\n")
}

/// Refuses the database of a running member, and its copies.
pub(crate) fn refuse_note(content: &[u8]) -> Result<(), String> {
    if content.starts_with(NOTE.as_bytes()) { Err(NOTE.to_owned()) } else { Ok(()) }
}

/// For each member, the hash of the file that stands for its disk.
pub(super) type Image = BTreeMap<String, Option<u64>>;

impl DataDirectories {
    pub(super) fn image(&self) -> Image {
        self.locked().members.iter().map(|(name, member)| (name.clone(), member.file)).collect()
    }

    pub(super) fn start_from(&self, image: &Image) {
        let member = |(name, file): (&String, &Option<u64>)| {
            (name.clone(), Member { file: *file, ..Member::default() })
        };
        self.locked().members = image.iter().map(member).collect();
    }

    pub(super) fn locked(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }
}

impl Member {
    pub fn owns(&self, content: &[u8]) -> bool {
        fnv1a(content) == self.file.unwrap_or_else(|| fnv1a(note(0).as_bytes()))
    }

    /// Writes the database. If the disk is full, the old file keeps standing for the member's disk.
    pub fn write(&mut self, content: &[u8], now: jiff::Timestamp) {
        let Some((files, path)) = &self.place else { return };
        if files
            .make_directories(parent(path), now)
            .and_then(|()| files.write(path, content, false, now))
            .is_ok()
        {
            self.file = Some(fnv1a(content));
        }
    }
}
