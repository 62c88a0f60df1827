//! Stores the versions of a student's work in one lab, and decides which one counts.
//!
//! In an exam, that is the last version that arrived in time. Otherwise it is the one with the most points, so that a
//! reset for practice costs nothing; after the deadline, a version needs more points to replace it. These points are the
//! student's own claim, and only choose among the student's own versions.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::path::PathBuf;

use jiff::Timestamp;
use labkit_grader::class_folder::Stamp;
use labkit_lab::{Release, text};
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::folder::{digest, read_if_there, write_synced};
use crate::refusal::Refusal;

/// Maximum number of versions from conflicts that are kept for a lab. The oldest is deleted first.
const OTHER_VERSIONS_MAX: usize = 20;
/// Maximum number of wrong answers that the wall gets from one journal, and of their characters.
const WRONG_MAX: usize = 50;
const ANSWER_LENGTH_MAX: usize = 120;

/// The parts of a journal that the server reads. Those that are serialized make up its revision. Times are not among
/// them, because they shift when work is resumed.
#[derive(Deserialize, Serialize)]
struct Journal {
    #[serde(skip_serializing)]
    class: Option<IgnoredAny>,
    #[serde(skip_serializing, rename = "kept")]
    _header: IgnoredAny,
    snapshot: Snapshot,
    files: Option<Value>,
}

#[derive(Deserialize, Serialize)]
struct Snapshot {
    lab: String,
    steps: Vec<Step>,
    answers: Value,
    #[serde(skip_serializing)]
    tasks: Vec<IgnoredAny>,
    #[serde(default)]
    ends: Vec<Option<End>>,
    #[serde(default)]
    effort: Effort,
    #[serde(skip_serializing)]
    done: BTreeMap<usize, Vec<Check>>,
    #[serde(default, skip_serializing)]
    passed: BTreeSet<String>,
}

#[derive(Deserialize, Serialize)]
struct Step {
    step: Value,
}

#[derive(Deserialize, Serialize)]
struct End {
    done: bool,
}

#[derive(Deserialize)]
struct Check {
    points: u32,
}

#[derive(Default, Deserialize, Serialize)]
struct Effort {
    hints: BTreeMap<String, u32>,
    tries: BTreeMap<String, Tries>,
}

#[derive(Deserialize, Serialize)]
struct Tries {
    #[serde(default)]
    wrong: Vec<String>,
}

/// What the wall knows about a version.
#[derive(Debug, Clone)]
pub(crate) struct Version {
    pub stamp: Stamp,
    /// The index of the current task, and whether each task that has ended was done.
    pub task: usize,
    pub done: Vec<bool>,
    pub points: u32,
    pub passed: Vec<String>,
    pub hints: u32,
    /// Pairs of a question and an answer.
    pub wrong: Vec<(String, String)>,
}

/// A student's work in one lab.
#[derive(Debug, Default)]
pub(crate) struct Work {
    counted: Option<Version>,
    /// `None` if the latest version is the one that counts.
    later: Option<Version>,
    pub other_versions: usize,
    /// When the student last began a task or earned points.
    pub progressed: Option<Timestamp>,
}

/// The files of a student's work in one lab.
pub(crate) struct Place<'a> {
    pub folder: PathBuf,
    pub lab: &'a str,
}

/// How a version arrives.
pub(crate) struct Delivery<'a> {
    pub now: Timestamp,
    /// The revision that the student's computer has continued.
    pub base: Option<&'a str>,
    /// Whether the student has chosen this version in a conflict.
    pub replaces: bool,
    pub deadline: Option<Timestamp>,
    pub is_exam: bool,
}

impl Journal {
    /// Accepts work from a newer release if possible, so that it has its time of receipt when the instructor upgrades.
    fn parse(bytes: &[u8]) -> Result<Journal, Refusal> {
        serde_json::from_slice(bytes).map_err(|error| match Release::check_file(bytes) {
            Ok(()) => Refusal::from(error),
            Err(newer) => {
                let reason = newer.message(text!("the submission"));
                let message = text!("Ask your instructor to upgrade the class server: {reason}");
                // Clients never resend work that got status 400.
                Refusal::new(warp::http::StatusCode::SERVICE_UNAVAILABLE, message)
            }
        })
    }
}

impl Version {
    fn of(journal: &[u8], lab: &str, received: Timestamp) -> Result<Version, Refusal> {
        let is_object = journal.starts_with(b"{");
        let journal = Journal::parse(journal)?;
        if !is_object || journal.snapshot.lab != lab || journal.class.is_some() {
            return Err(Refusal::invalid(text!("This is not saved work of the lab {lab}.")));
        }
        let revision = digest(&serde_json::to_vec(&journal)?, 16);
        let Snapshot { tasks, ends, effort, done, passed, .. } = journal.snapshot;
        let short = |text: &str| text.chars().take(ANSWER_LENGTH_MAX).collect::<String>();
        let wrong = effort
            .tries
            .iter()
            .flat_map(|(id, tries)| tries.wrong.iter().map(move |answer| (short(id), short(answer))));
        Ok(Version {
            stamp: Stamp { received, revision, due: None },
            task: tasks.len().saturating_sub(1),
            done: ends.iter().flatten().take(WRONG_MAX).map(|end| end.done).collect(),
            points: done.values().flatten().fold(0, |sum, check| check.points.saturating_add(sum)),
            passed: passed.iter().take(WRONG_MAX).map(|id| short(id)).collect(),
            hints: effort.hints.values().fold(0, |sum, count| count.saturating_add(sum)),
            wrong: wrong.take(WRONG_MAX).collect(),
        })
    }
}

impl Place<'_> {
    fn counted(&self) -> PathBuf {
        self.folder.join(format!("{}.labkit.json", self.lab))
    }

    fn other(&self, name: &str) -> PathBuf {
        self.folder.join("other").join(format!("{}.{name}.labkit.json", self.lab))
    }

    fn write_other(&self, name: &str, file: &[u8]) -> io::Result<()> {
        if fs::create_dir(self.folder.join("other")).is_ok() {
            fs::File::open(&self.folder)?.sync_all()?;
        }
        write_synced(&self.other(name), file)
    }

    /// Lists the versions from conflicts, oldest first.
    fn other_versions(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.folder.join("other")).into_iter().flatten().flatten();
        let prefix = format!("{}.", self.lab);
        let own = entries.filter(|entry| {
            entry.file_name().to_string_lossy().starts_with(&prefix) && entry.path() != self.other("latest")
        });
        let mut own: Vec<_> = own
            .map(|entry| (entry.metadata().and_then(|metadata| metadata.modified()).ok(), entry.path()))
            .collect();
        own.sort();
        own.into_iter().map(|(_, path)| path).collect()
    }
}

impl Work {
    /// Reads the versions that are on the disk.
    pub fn read(place: &Place<'_>) -> io::Result<Work> {
        let read = |path: PathBuf| -> io::Result<Option<Version>> {
            let Some((stamp, journal)) = read_if_there(&path)?.as_deref().and_then(Stamp::split) else {
                return Ok(None);
            };
            Ok(Version::of(&journal, place.lab, stamp.received)
                .ok()
                .map(|version| Version { stamp, ..version }))
        };
        let counted = read(place.counted())?;
        // A crash may have left a later version that the counted one has since replaced.
        let later = read(place.other("latest"))?.filter(|later| {
            counted.as_ref().is_none_or(|counted| later.stamp.received > counted.stamp.received)
        });
        let progressed = later.as_ref().or(counted.as_ref()).map(|version| version.stamp.received);
        Ok(Work { counted, later, other_versions: place.other_versions().len(), progressed })
    }

    pub fn latest(&self) -> Option<&Version> {
        self.later.as_ref().or(self.counted.as_ref())
    }

    pub fn counts_latest(&self) -> bool {
        self.later.is_none()
    }

    fn latest_file(&self, place: &Place<'_>) -> io::Result<Option<Vec<u8>>> {
        read_if_there(&if self.later.is_some() { place.other("latest") } else { place.counted() })
    }

    /// Returns the revision and the journal of the latest version.
    pub fn journal(&self, place: &Place<'_>) -> Result<(String, Vec<u8>), Refusal> {
        let (stamp, journal) =
            self.latest_file(place)?.as_deref().and_then(Stamp::split).ok_or_else(Refusal::not_found)?;
        Ok((stamp.revision, journal))
    }

    /// Stores a journal, and returns its revision.
    pub fn store(
        &mut self,
        place: &Place<'_>,
        journal: &[u8],
        delivery: &Delivery<'_>,
    ) -> Result<String, Refusal> {
        let mut new = Version::of(journal, place.lab, delivery.now)?;
        let (revision, latest) = (new.stamp.revision.clone(), self.latest().cloned());
        let is_late = delivery.deadline.is_some_and(|deadline| delivery.now > deadline);
        new.stamp.due = delivery.deadline.filter(|_| delivery.is_exam);
        let counts = match &latest {
            Some(latest) if latest.stamp.revision == revision && is_late => return Ok(revision),
            // A computer that was left open sends its old version again.
            Some(latest) if latest.stamp.revision != revision && delivery.base == Some(&revision) => {
                return Ok(revision);
            }
            // Only time has passed in the lab, which can matter for a check, but is no new submission.
            Some(latest) if latest.stamp.revision == revision && self.counts_latest() => {
                new.stamp.received = latest.stamp.received;
                true
            }
            Some(latest)
                if latest.stamp.revision != revision && delivery.base != Some(&latest.stamp.revision) =>
            {
                self.keep(place, &revision, &new.stamp.prepend_to(journal))?;
                let message = text!("This lab was also changed on another computer. Both versions are kept.");
                let conflict = Refusal::new(warp::http::StatusCode::CONFLICT, message);
                return Err(Refusal { revision: Some(latest.stamp.revision.clone()), ..conflict });
            }
            _ if delivery.is_exam => !is_late,
            _ => self.counted.as_ref().is_none_or(|counted| {
                new.points > counted.points || (new.points == counted.points && !is_late)
            }),
        };
        if let (Some(latest), true) = (&latest, delivery.replaces) {
            self.latest_file(place)?
                .map(|file| self.keep(place, &latest.stamp.revision, &file))
                .transpose()?;
        }
        let (file, has_progressed) = (
            new.stamp.prepend_to(journal),
            latest.is_none_or(|latest| (latest.task, latest.points) != (new.task, new.points)),
        );
        if counts {
            write_synced(&place.counted(), &file)?;
            self.counted = Some(new);
            if self.later.take().is_some() {
                let _ = fs::remove_file(place.other("latest"));
            }
        } else {
            place.write_other("latest", &file)?;
            self.later = Some(new);
        }
        if has_progressed {
            self.progressed = Some(delivery.now);
        }
        Ok(revision)
    }

    /// Keeps a version from a conflict.
    fn keep(&mut self, place: &Place<'_>, revision: &str, file: &[u8]) -> io::Result<()> {
        place.write_other(revision, file)?;
        let all = place.other_versions();
        self.other_versions = all.len().min(OTHER_VERSIONS_MAX);
        all[..all.len() - self.other_versions].iter().try_for_each(fs::remove_file)
    }
}
