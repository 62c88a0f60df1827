//! Writes and loads `lab.yaml`, for the trial of a lesson and for its finished lab.

use labkit_course::{LabFolder, MemoryFiles, load_lab};
use labkit_lint::effect::without_templates;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::to_compact_yaml;
use labkit_notation::manifests::stage;
use labkit_text::Text;
use serde_json::{Value, json};

use crate::LabFiles;

const INHERITED: &str = "setup/objects.yaml";

/// The time in which the pods of a setup start.
const SETUP_TIME: &str = "30s";

/// A lab with this cluster and these objects, whose only task does not end.
pub(super) fn for_trial(cluster: &Value, objects: &[Value]) -> Result<LabFolder, Text> {
    let check = json!({"id": "never", "points": 1, "has": "namespace/labkit-never"});
    let lab = json!({"metadata": {"name": "trial"}, "title": "trial", "minutes": 1, "cluster": cluster});
    let mut files = with_setup(lab, objects, json!([{"id": "all", "title": "all", "checks": [check]}]));
    files.insert("README.md".to_owned(), b"{{task all}}\n".into());
    load(files).map_err(|problems| first_message(&problems))
}

/// Completes `lab.yaml`, and adds the objects with which the lab starts.
pub(super) fn with_setup(fields: Value, objects: &[Value], tasks: Value) -> LabFiles {
    let mut files = LabFiles::new();
    let mut lab = json!({"apiVersion": "labkit.dev/v1", "kind": "Lab"});
    for (key, value) in fields.as_object().into_iter().flatten() {
        lab[key] = value.clone();
    }
    lab["guided"] = true.into();
    if !objects.is_empty() {
        let mut objects: Vec<&Value> = objects.iter().collect();
        objects.sort_by_key(|object| stage(object));
        let documents: Vec<String> = objects.into_iter().map(to_compact_yaml).collect();
        files.insert(INHERITED.to_owned(), documents.join("---\n").into());
        lab["setup"] = json!([{"apply": {"file": INHERITED}}, {"wait": SETUP_TIME}]);
    }
    lab["tasks"] = tasks;
    files.insert("lab.yaml".to_owned(), to_compact_yaml(&without_templates(&lab)).into());
    files
}

pub(super) fn load(files: LabFiles) -> Result<LabFolder, Vec<Diagnostic>> {
    load_lab(&MemoryFiles(files), "")?.with_valid_submissions()
}

pub(super) fn first_message(problems: &[Diagnostic]) -> Text {
    problems.first().map(|problem| problem.message.clone()).unwrap_or_default()
}
