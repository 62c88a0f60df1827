//! One version of the work as a whole file. Exports and links have this format.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use crate::home::HomeFiles;

/// A snapshot that has not been parsed.
pub type RawSnapshot = Box<RawValue>;

/// A snapshot of a lab with a header.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Journal<S = RawSnapshot> {
    #[serde(rename = "kept")]
    pub header: JournalHeader,
    pub snapshot: S,
    /// The home folder of the workstation.
    #[serde(default, skip_serializing_if = "HomeFiles::is_empty")]
    pub files: HomeFiles,
}

/// What a journal records in addition to the snapshot.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct JournalHeader {
    /// Host date of the write.
    pub at: Timestamp,
    /// Digest of the parts of the lab that affect grading.
    #[serde(default, rename = "judged")]
    pub grading_digest: u64,
    /// Argument for `labkit start` that finds this lab from any folder.
    #[serde(default, rename = "word")]
    pub lab_argument: String,
    /// The student's ID. The variants are those of the snapshot, which may have been started with another ID.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub student: Option<String>,
    /// Why the lab ended. `None` if its process was killed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<EndReason>,
    /// The seed of the cluster's keys, if the host has no other place for it. An export never contains it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<u64>,
}

/// Why a lab ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum EndReason {
    /// `labkit stop`, or Ctrl-C in the foreground.
    Stopped,
    /// The lab was not used for a long time.
    Idle,
    /// A signal, for example at shutdown of the machine.
    Signal,
}

impl<S: Serialize> Journal<S> {
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a journal is plain data")
    }
}
