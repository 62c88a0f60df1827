//! Loads a grading policy.

use std::collections::BTreeMap;

use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::Part;
use labkit_notation::template::escaped;
use labkit_text::Text;

use super::reader::{self, FileKind, LoadedFile};
use crate::policy::GradingPolicy;
use crate::source::Files;

/// A policy that is valid according to its schema. Its times, labs and students are not validated yet.
pub struct PolicyFile(LoadedFile<GradingPolicy>);

impl PolicyFile {
    pub fn load(files: &dyn Files, path: &str) -> Result<PolicyFile, Vec<Diagnostic>> {
        reader::read(files, path, FileKind::Policy, &BTreeMap::new()).map(PolicyFile)
    }

    pub fn policy(&self) -> &GradingPolicy {
        &self.0.typed
    }

    /// Creates a diagnostic for the value at a path such as `["labs", "web", "due"]`.
    pub fn problem(&self, path: &[&str], message: Text) -> Diagnostic {
        let segments = path.iter().map(|segment| format!("/{}", escaped(segment)));
        self.0.document.problem(&segments.collect::<String>(), Part::Value, message)
    }
}
