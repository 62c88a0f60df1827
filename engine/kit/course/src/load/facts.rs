//! Reads `facts.yaml`, and makes the lab that tries its facts.

use std::io::ErrorKind;

use labkit_api::json::Json;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, Part};
use labkit_notation::schema::SchemaValidator;
use labkit_text::text;
use serde_json::Value;

use super::LabFolder;
use super::edits::items;
use crate::facts::{FACTS_FILE, Facts, PART_OF};
use crate::lab::Lab;
use crate::schema;
use crate::source::{Files, join};

/// The time that pods get to start before the facts are tried. Until then, each change would choose all aliases again.
const START_TIME: &str = "45s";

pub(super) fn load(files: &dyn Files, folder: &str, lab: &Lab) -> Result<Option<Facts>, Vec<Diagnostic>> {
    let path = join(folder, FACTS_FILE);
    let bytes = match files.read(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        Err(error) => {
            return Err(vec![Diagnostic::unreadable(&path, &error)]);
        }
        Ok(bytes) => bytes,
    };
    let document = Document::parse(&path, &Document::text(&path, &bytes).map_err(|problem| vec![problem])?)?;
    // An earlier lab can have a manifest or a handed-out file of this name.
    let value = document.value();
    if value["kind"] != "Facts" {
        return Ok(None);
    }
    let problems = SchemaValidator::new(schema::facts).check(&document, &value);
    if !problems.is_empty() {
        return Err(problems);
    }
    let facts: Facts = serde_json::from_value(value)
        .map_err(|error| vec![document.problem("", Part::Value, error.to_string())])?;
    if lab.task(&facts.task).is_none() {
        return Err(vec![document.problem(
            "/task",
            Part::Value,
            text!("there is no task {id}", id = facts.task),
        )]);
    }
    Ok(Some(facts))
}

impl LabFolder {
    /// A lab whose facts cannot be tried would give final grades without asking.
    pub(super) fn with_valid_facts(self) -> Result<LabFolder, Vec<Diagnostic>> {
        if self.facts.is_some() && self.with_facts().is_none() {
            let path = join(&self.dir.to_string_lossy(), FACTS_FILE);
            return Err(vec![Diagnostic::of_file(&path, text!("one of the facts is not a valid check"))]);
        }
        Ok(self)
    }

    /// Returns the lab with its facts as further checks, none of which is skipped. `None` if it has none, or an invalid one.
    pub fn with_facts(&self) -> Option<LabFolder> {
        let facts = self.facts.as_ref()?;
        let mut document = self.document.clone();
        let task = items(&mut document, "tasks").find(|task| task["id"] == facts.task)?;
        if task.get("lasts").is_none() {
            task["lasts"] = START_TIME.into();
        }
        let checks = task["checks"].as_array_mut()?;
        // The checks are here only to choose the aliases.
        checks.iter_mut().for_each(evaluate_once);
        for mut fact in facts.facts.iter().cloned() {
            if checks.iter().all(|check| check["id"] != fact["id"]) {
                fact.remove(PART_OF);
                fact.remove("after");
                // An alias then stands for the object that it has in a grade, and the facts decide only among equals.
                fact["points"] = 0.into();
                if fact.get("has").is_some() {
                    evaluate_once(&mut fact);
                }
                checks.push(fact);
            }
        }
        let lab = self.edited_lab(|edited| *edited = document.clone())?;
        Some(LabFolder { lab, document, ..self.clone() })
    }
}

/// Spares a check the minutes in which it would have to keep holding, unless its author has given it a time.
fn evaluate_once(check: &mut Value) {
    if ["when", "trial", "script", "atRest", "eventually", "always", "never", "throughout", "sometime"]
        .iter()
        .all(|field| check.get(field).is_none())
    {
        check["atRest"] = false.into();
        check["eventually"] = "1s".into();
    }
}
