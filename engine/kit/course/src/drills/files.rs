//! Writes the files of a drill, as an author would write those of a lab.

use std::collections::BTreeMap;

use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::{Cause, Drill};
use crate::source::{MemoryFiles, join};
use crate::submission::Submission;

impl Drill<'_> {
    /// Returns a lab folder that has the name of the drill. Its YAML files are written as JSON, in which no value depends
    /// on the YAML version.
    pub fn files(&self) -> MemoryFiles {
        let name = self.name();
        let start = Submission::new(&name);
        let steps = self.in_order_of_repair().flat_map(|cause| cause.repair.clone()).collect();
        let mut documents = vec![("lab.yaml", self.lab()), ("start/submission.yaml", json!(start))];
        if self.in_order_of_repair().all(|cause| !cause.repair.is_empty()) {
            documents.push(("solution/submission.yaml", json!(Submission { steps, ..start })));
        }
        let mut files = BTreeMap::new();
        for (language, page) in &self.catalogue.readme {
            files.insert(join(&name, &language.markdown_file("README")), page.clone().into_bytes());
        }
        for (file, document) in documents {
            files.insert(join(&name, file), format!("{document:#}\n").into_bytes());
        }
        MemoryFiles(files)
    }

    /// Explains each cause, and the shortest way to find it.
    pub fn explanation(&self) -> Text {
        let explain = |Cause { title, explanation, find, .. }: &Cause| {
            let commands = find.join("\n    ");
            text!("Cause: {title}\n{explanation}\nThe shortest way to find it:\n    {commands}")
        };
        let explanations: Vec<Text> = self.in_order_of_repair().map(explain).collect();
        Text::joined(&explanations, "\n\n")
    }

    fn in_order_of_repair(&self) -> impl Iterator<Item = &Cause> {
        self.causes.iter().rev().map(|(_, cause)| *cause)
    }

    fn lab(&self) -> Value {
        let mut lab = self.catalogue.lab.clone();
        let number = self.id();
        let level = self.level;
        lab["metadata"] = json!({"name": self.name()});
        lab["title"] = json!(text!("Drill {number}, level {level}"));
        append(
            &mut lab["setup"],
            self.causes.iter().flat_map(|(_, cause)| &cause.breaking).map(|step| json!(step)),
        );
        // The student gets the first hint of every cause before any second one.
        let mut hints: Vec<_> =
            self.in_order_of_repair().flat_map(|cause| cause.hints.iter().enumerate()).collect();
        hints.sort_by_key(|(position, _)| *position);
        append(&mut lab["tasks"][0]["hints"], hints.iter().map(|(_, hint)| json!(hint)));
        if !self.causes.is_empty() {
            lab["tasks"][0]["explanation"] = json!(self.explanation());
        }
        lab
    }
}

fn append(list: &mut Value, more: impl Iterator<Item = Value>) {
    *list = list.as_array().into_iter().flatten().cloned().chain(more).collect();
}
