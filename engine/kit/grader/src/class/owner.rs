//! Finds the student of an upload on the roster.

use std::collections::BTreeMap;

use labkit_reports::report::Platform;
use labkit_submissions::roster::{Match, Roster, Student};
use labkit_text::{Text, text};

use crate::download::Upload;

/// The student who owns an upload.
#[derive(Debug)]
pub(super) enum Owner {
    /// The student's index on the roster.
    Known(usize, Evidence),
    /// The reason, which continues a sentence that starts with the upload's name.
    Unknown(Text),
}

/// How a student was identified, from the weakest to the strongest evidence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    /// The id in the submission. It only chooses among namesakes, or identifies an anonymous upload.
    Claim,
    Name,
    Id,
    /// The policy's `owners`.
    Instructor,
}

impl Owner {
    pub fn index(&self) -> Option<usize> {
        match self {
            Owner::Known(index, _) => Some(*index),
            Owner::Unknown(_) => None,
        }
    }
}

/// Returns the name that identifies an upload in messages and in the policy: `Sora Han (70311)`.
pub(super) fn label(upload: &Upload) -> String {
    let name = &upload.source.name;
    upload.source.number.as_ref().map_or_else(|| name.clone(), |number| format!("{name} ({number})"))
}

/// Identifies the student of an upload. `owners` are the instructor's assignments of uploads to ids, which take
/// precedence.
pub(super) fn find(upload: &Upload, roster: &Roster, owners: &BTreeMap<String, String>) -> Owner {
    let assigned = [upload.file_name(), label(upload)].into_iter().find_map(|name| owners.get(&name));
    if let Some(index) = assigned.and_then(|id| roster.by_id(id)) {
        return Owner::Known(index, Evidence::Instructor);
    }
    let source = &upload.source;
    let found = match (roster.receipt_of(source).and_then(|receipt| receipt.student), source.platform) {
        (Some(index), _) => Match::Id(index),
        (None, Some(Platform::Gradescope)) => roster.find(&upload.submitters[0]),
        (None, Some(Platform::Canvas)) => {
            let canvas_id = source.number.clone().unwrap_or_default();
            roster.find(&Student { name: source.name.clone(), canvas_id, ..Student::default() })
        }
        (None, None) if upload.is_anonymous => Match::Unclear(Vec::new()),
        (None, Some(Platform::Moodle | Platform::Brightspace | Platform::Class) | None) => {
            roster.find_label(&source.name)
        }
    };
    match found {
        Match::Id(index) => Owner::Known(index, Evidence::Id),
        Match::Name(index) => Owner::Known(index, Evidence::Name),
        Match::Unclear(namesakes) => by_claim(upload, roster, &namesakes),
    }
}

/// Identifies the student by the id in the submitted files. Students can write any id there, so it is trusted only to
/// choose among `namesakes`, or for an anonymous upload.
fn by_claim(upload: &Upload, roster: &Roster, namesakes: &[usize]) -> Owner {
    let is_anonymous = upload.is_anonymous && namesakes.is_empty();
    if roster.students().is_empty() || (namesakes.is_empty() && !is_anonymous) {
        return Owner::Unknown(text!("is not on the roster"));
    }
    let claimed = upload.survey().into_iter().find_map(|outline| roster.by_id(&outline.student?));
    match claimed.filter(|index| is_anonymous || namesakes.contains(index)) {
        Some(index) => Owner::Known(index, Evidence::Claim),
        None if is_anonymous => Owner::Unknown(text!("is anonymous and contains no id from the roster")),
        None => {
            let ids: Vec<&str> =
                namesakes.iter().map(|index| roster.students()[*index].id.as_str()).collect();
            let ids = ids.join(", ");
            Owner::Unknown(text!("matches several students ({ids})"))
        }
    }
}
