//! The state that a new world begins with, and whether saved work fits the lab's current files.

use labkit_course::{Lab, LabFolder};
use labkit_reports::withheld_checks::WithheldChecks;
use labkit_screen::Failure;
use labkit_text::text;
use labkit_work::Journal;
use serde_json::Value;

use crate::protocol::replies::Moved;
use crate::session::snapshot::Snapshot;

/// The fields of a lab file that do not affect grading. Saved work has a digest without them, so the list must not change.
const UNGRADED_FIELDS: [&str; 8] = ["title", "hint", "minutes", "allowUndo", "puzzle", "hide", "en", "ko"];
/// The fields whose texts may also have languages other than those two.
const TRANSLATED_FIELDS: [&str; 3] = ["hints", "objectives", "explanation"];

/// The state that a new world begins with.
#[derive(Debug, Clone, Default)]
pub struct Restart {
    /// `None` starts the lab from the beginning.
    pub snapshot: Option<Snapshot>,
    /// Whether the lab has changed since, so that the work is checked again.
    pub is_from_other_version: bool,
    /// `None` if the lab continues where the student has left off.
    pub moved: Option<Moved>,
}

impl Restart {
    /// Adapts saved work to the lab's current files. `file` is its name in errors.
    pub fn of(file: &str, journal: Journal<Snapshot>, lab: &LabFolder) -> Result<Restart, Failure> {
        let Journal { header, mut snapshot, .. } = journal;
        let own = snapshot.lab.clone();
        let name = lab.name();
        if own != name {
            return Err(Failure::usage(text!("{file} belongs to the lab {own}, not to {name}")));
        }
        let is_from_other_version = lab.lab.mode().has_tasks()
            && !lab.continues(snapshot.digest)
            && header.grading_digest != grading_digest(&lab.lab);
        if is_from_other_version && !snapshot.adapt_to(&lab.lab) {
            let failure = Failure::usage(text!(
                "the snapshot is from another version of {own}: tasks have been removed or reordered since then, or only one of the two is an exam"
            ));
            return Err(failure.next(text!("to use the snapshot, start the lab from its original files")));
        }
        snapshot.digest = lab.digest();
        Ok(Restart { snapshot: Some(snapshot), is_from_other_version, moved: None })
    }
}

/// Returns a digest of everything in a lab that affects grading. Titles and hints are left out, so that correcting them
/// does not invalidate the students' journals.
pub fn grading_digest(lab: &Lab) -> u64 {
    let mut graded = lab.clone();
    for task in &mut graded.tasks {
        task.needs.clear();
        task.ends_with.clear();
        // A live lab depends only on whether a task has hidden checks.
        if let Some(withheld) = &mut task.withheld_checks {
            *withheld = WithheldChecks::default();
        }
    }
    let mut lab = graded.to_unconverted_json();
    if let Some(fields) = lab.as_object_mut() {
        fields.shift_remove("picture");
    }
    remove_prose(&mut lab);
    labkit_sim::seed::fnv1a(lab.to_string().as_bytes())
}

fn remove_languages(texts: &mut Value) {
    match texts {
        Value::Object(fields) => fields.retain(|name, _| name.parse::<labkit_text::Language>().is_err()),
        Value::Array(items) => items.iter_mut().for_each(remove_languages),
        _ => {}
    }
}

/// Removes texts that only people read. The number of hints stays, because hints are counted.
fn remove_prose(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|name, _| !UNGRADED_FIELDS.contains(&name.as_str()));
            for (name, value) in fields {
                if TRANSLATED_FIELDS.contains(&name.as_str()) {
                    remove_languages(value);
                }
                remove_prose(value);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(remove_prose),
        _ => {}
    }
}
