//! Loads the drills for a review, which needs only their topics and the causes that each number draws.

use std::collections::BTreeMap;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Fields;
use labkit_text::Text;
use serde::Deserialize;
use serde_json::Value;

use super::drills::{cause_files, load_catalogue, load_drills_with};
use super::reader::read_fields;
use crate::drills::{Catalogue, Cause, CauseKind, Drills, folder_of};
use crate::lab::ApiVersion;
use crate::source::{Files, join};

const LAB_FIELDS: Fields = Fields::Keys(&[("title", Fields::All), ("minutes", Fields::All)]);

const CAUSE_FIELDS: Fields = Fields::Keys(&[
    ("topic", Fields::All),
    ("level", Fields::All),
    ("order", Fields::All),
    ("uses", Fields::All),
]);

/// The fields of a [`Cause`] that decide which drills have it.
#[derive(Deserialize)]
struct CauseSummary {
    topic: String,
    level: usize,
    #[serde(default)]
    order: i32,
    #[serde(default)]
    uses: Vec<String>,
}

/// Like [`load_drills`](super::load_drills), without the steps and the texts. These drills can be chosen and counted. To
/// run one, load it by its name.
pub fn load_drill_outline(files: &dyn Files) -> Result<Option<Drills>, Vec<Diagnostic>> {
    load_drills_with(files, |application| match read_catalogue(files, application) {
        Some(catalogue) => Ok(catalogue),
        None => load_catalogue(files, application),
    })
}

fn read_catalogue(files: &dyn Files, application: &str) -> Option<Catalogue> {
    let folder = folder_of(application);
    let lab: Value = read_fields(files, &join(&folder, "lab.yaml"), LAB_FIELDS)?;
    let title = Text::deserialize(&lab["title"]).ok()?;
    let mut causes = BTreeMap::new();
    for (name, path) in cause_files(files, &folder) {
        let summary: CauseSummary = read_fields(files, &path, CAUSE_FIELDS)?;
        causes.insert(name, summary.into_cause());
    }
    Some(Catalogue { application: application.to_owned(), title, lab, readme: BTreeMap::new(), causes })
}

impl CauseSummary {
    fn into_cause(self) -> Cause {
        Cause {
            api_version: ApiVersion::V1,
            kind: CauseKind::Cause,
            title: Text::default(),
            topic: self.topic,
            level: self.level,
            order: self.order,
            uses: self.uses,
            breaking: Vec::new(),
            repair: Vec::new(),
            right: BTreeMap::new(),
            wrong: BTreeMap::new(),
            hints: Vec::new(),
            explanation: Text::default(),
            find: Vec::new(),
        }
    }
}
