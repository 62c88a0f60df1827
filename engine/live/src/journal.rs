//! The journal of a lab: everything that was done in it, so that the lab can continue after it has ended.

use jiff::Timestamp;
use labkit_lab::{Lab, LabFolder, Release, Snapshot, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::failure::Failure;
use crate::home::HomeFiles;

/// A snapshot of a lab with a header.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Journal<S = Snapshot> {
    #[serde(rename = "kept")]
    pub header: JournalHeader,
    pub snapshot: S,
    /// The home folder of the workstation.
    #[serde(default, skip_serializing_if = "HomeFiles::is_empty")]
    pub files: HomeFiles,
}

impl Journal {
    /// Returns a file that the student may pass on: without credentials for the cluster, and without this computer's paths.
    pub fn into_export(mut self) -> String {
        self.header =
            JournalHeader { lab_argument: self.snapshot.lab.clone(), end: None, secret: None, ..self.header };
        Journal { files: self.files.without_kubeconfig(), ..self }.to_json()
    }

    pub(crate) fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a journal is plain data")
    }
}

/// What a journal records in addition to the snapshot.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct JournalHeader {
    /// Host date of the write.
    pub at: Timestamp,
    /// Digest of the parts of the lab that affect grading. See [`grading_digest`].
    #[serde(rename = "judged")]
    pub grading_digest: u64,
    /// Argument for `labkit start` that finds this lab from any folder.
    #[serde(rename = "word")]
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

/// The state from which a lab continues.
#[derive(Debug, Clone)]
pub struct Work {
    pub snapshot: Snapshot,
    /// Whether the lab has changed since, so that the work is checked again.
    pub is_from_other_version: bool,
    pub(crate) student: Option<String>,
    pub(crate) files: HomeFiles,
    pub(crate) secret: Option<u64>,
}

impl From<Snapshot> for Work {
    fn from(snapshot: Snapshot) -> Work {
        Work {
            snapshot,
            is_from_other_version: false,
            student: None,
            files: HomeFiles::default(),
            secret: None,
        }
    }
}

impl Work {
    /// Parses a journal or a snapshot, and adapts it to the lab's current files. `file` is its name in errors.
    pub fn parse(file: &str, bytes: &[u8], lab: &LabFolder) -> Result<Work, Failure> {
        Release::check_file(bytes).map_err(|newer| Failure::newer_release(file, &newer))?;
        let (mut work, digest) = match serde_json::from_slice(bytes) {
            Ok(Journal::<Snapshot> { header, snapshot, files }) => Ok((
                Work { student: header.student, files, secret: header.secret, ..Work::from(snapshot) },
                Some(header.grading_digest),
            )),
            Err(_) => serde_json::from_slice::<Snapshot>(bytes).map(|snapshot| (snapshot.into(), None)),
        }
        .map_err(|error| Failure::usage(text!("{file} is not a snapshot: {error}")))?;
        let (own, name) = (work.snapshot.lab.clone(), lab.name());
        if own != name {
            return Err(Failure::usage(text!("{file} belongs to the lab {own}, not to {name}")));
        }
        work.is_from_other_version =
            !lab.continues(work.snapshot.digest) && digest != Some(grading_digest(&lab.lab));
        if work.is_from_other_version && !work.snapshot.adapt_to(&lab.lab) {
            let failure = Failure::usage(text!(
                "the snapshot is from another version of {own}: tasks have been removed or reordered since then, or only one of the two is an exam"
            ));
            return Err(failure.next(text!("to use the snapshot, start the lab from its original files")));
        }
        work.snapshot.digest = lab.digest();
        Ok(work)
    }
}

/// Returns a digest of everything in a lab that affects grading. Titles and hints are left out, so that correcting them
/// does not invalidate the students' journals.
pub fn grading_digest(lab: &Lab) -> u64 {
    let mut lab = serde_json::to_value(lab).expect("a lab is plain data");
    remove_prose(&mut lab);
    labkit_sim::seed::fnv1a(lab.to_string().as_bytes())
}

fn remove_languages(texts: &mut Value) {
    match texts {
        Value::Object(fields) => fields.retain(|name, _| name.parse::<labkit_lab::Language>().is_err()),
        Value::Array(items) => items.iter_mut().for_each(remove_languages),
        _ => {}
    }
}

/// Removes texts that only people read. The number of hints stays, because hints are counted.
fn remove_prose(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|name, _| !["title", "hint", "minutes", "en", "ko"].contains(&name.as_str()));
            for (name, value) in fields {
                if ["hints", "objectives", "explanation"].contains(&name.as_str()) {
                    remove_languages(value);
                }
                remove_prose(value);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(remove_prose),
        _ => {}
    }
}
