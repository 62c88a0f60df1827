//! Work that was recorded in a running lab, such as that on a class server. It has steps instead of manifests.

use labkit_api::json::Json;
use labkit_course::{MemoryFiles, Submission};
use labkit_live::session::load_submission;
use labkit_notation::document::to_yaml;
use labkit_steps::Request;
use labkit_submissions::SubmissionFiles;
use serde_json::{Value, json};

use super::Desk;
use super::listing::{self, Listing};
use crate::history::SavedWork;
use crate::results::kept_path;

impl Desk {
    /// Lists a student's manifests, or else the recorded steps. `places` are those of [`listing::of`].
    pub(super) fn files_of(&self, student: &str, places: &[(&str, usize)]) -> Vec<Listing> {
        let manifests = listing::of(&kept_path(&self.results, student), places);
        if !manifests.is_empty() {
            return manifests;
        }
        let text = self.recording(student).map(|submission| describe_steps(&submission));
        Vec::from_iter(text.map(|text| listing::of_text("submission.yaml", &text, &[])))
    }

    /// Returns a folder with the version that counts, if the student's work has a history.
    pub(super) fn counted_version(&self, student: &str) -> Option<MemoryFiles> {
        let entry = *self.versions.get(student)?;
        let copy = kept_path(&self.results, student);
        let lab = self.lab.name();
        let of_export =
            || SavedWork::of_export(&self.submission_files(student)?.read_export()?.content, lab).ok()?;
        SavedWork::of_kept(&copy, lab).ok()?.or_else(of_export)?.files_of_entry(&self.lab, entry)
    }

    fn submission_files(&self, student: &str) -> Option<SubmissionFiles> {
        SubmissionFiles::find_all(&kept_path(&self.results, student), &[], self.lab.name()).ok()?.pop()
    }

    fn recording(&self, student: &str) -> Option<Submission> {
        match self.counted_version(student) {
            Some(files) => load_submission(&files, "", &self.lab.lab).ok(),
            None => load_submission(&self.submission_files(student)?, "", &self.lab.lab).ok(),
        }
    }
}

/// Formats each step as a document. A request is shown as its body, which is the object that the student has applied.
fn describe_steps(submission: &Submission) -> String {
    let mut documents = Vec::new();
    for step in &submission.steps {
        documents.push(match &step.request {
            Some(Request { method, path, body: Some(body), .. }) => {
                let path = path.split_once('?').map_or(path.as_str(), |(path, _)| path);
                format!("# {} {path}\n{}", json!(method).text(), to_yaml(&without_copy(body.clone())))
            }
            _ => to_yaml(&json!(step)),
        });
    }
    documents.join("---\n")
}

/// Removes the annotation in which `kubectl apply` repeats the whole object.
fn without_copy(mut object: Value) -> Value {
    if let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut)
        && let Some(annotations) = metadata.get_mut("annotations").and_then(Value::as_object_mut)
    {
        annotations.retain(|name, _| name != "kubectl.kubernetes.io/last-applied-configuration");
        if annotations.is_empty() {
            metadata.retain(|name, _| name != "annotations");
        }
    }
    object
}
