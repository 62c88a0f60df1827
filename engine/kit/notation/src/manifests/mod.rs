//! Reads the objects in a folder of manifests, as people write them: beside other files, in any order, and in any usual
//! encoding. A broken document costs only its own object.

mod charts;
mod file_names;
mod origin;
mod overlays;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use labkit_api::json::Json;
use labkit_text::{Text, text};
use serde_json::Value;

use crate::diagnostic::Diagnostic;
use crate::document::{Document, decode_leniently, parse_manifest, to_text};
use crate::objects::{is_built_in, namespace, resource};

use charts::Charts;
pub use file_names::{NameMatch, Precedence, is_left_by_tool, match_name, precedence};
pub use origin::Origin;
use overlays::Overlays;

/// Maximum number of objects in all manifests of a lab or a submission.
pub const OBJECTS_MAX: usize = 2000;

/// Maximum size of a manifest, in bytes.
pub const MANIFEST_BYTES_MAX: usize = 1 << 20;

/// The fields that only the API server sets. Manifests from `kubectl get -o yaml` have them.
const ASSIGNED_METADATA: [&str; 5] =
    ["resourceVersion", "uid", "creationTimestamp", "generation", "managedFields"];

/// The beginnings of the API versions of files that describe no object of a cluster.
const LABKIT_GROUP: &str = "labkit.dev/";
const KUSTOMIZE_GROUP: &str = "kustomize.config.k8s.io/";

/// A file that may be a manifest. `content` is the reason if it cannot be read.
#[derive(Debug, Clone)]
pub struct ManifestFile {
    pub path: String,
    pub content: Result<Vec<u8>, Text>,
}

/// An object, with the place in the files that defines it.
#[derive(Debug, Clone)]
pub struct FoundObject {
    pub value: Value,
    pub origin: Arc<Origin>,
}

/// The result of reading a folder of manifests.
#[derive(Debug, Default)]
pub struct Manifests {
    /// In an order in which they can be created.
    pub objects: Vec<FoundObject>,
    /// The files and documents that cannot be read.
    pub problems: Vec<Diagnostic>,
    /// What else is left out, and why.
    pub notes: Vec<Text>,
    /// The files of other tools, such as workflows.
    pub other_files: Vec<String>,
}

/// Maximum number of the files of other tools that a note names.
const OTHER_FILES_NAMED_MAX: usize = 8;

/// Whether a file may define an object, in any encoding.
pub fn mentions_object(bytes: &[u8]) -> bool {
    // Ignore NUL bytes, so that UTF-16 without a byte order mark is reported as a broken manifest.
    let text = to_text(bytes).text.replace('\0', "");
    text.contains("apiVersion") || text.contains("kind:")
}

pub fn has_manifest_ending(name: &str) -> bool {
    if name.rsplit('/').next() == Some("Kustomization") {
        return true;
    }
    let name = name.to_lowercase();
    // Windows hides the `.txt` that Notepad appends.
    let name = name.strip_suffix(".txt").unwrap_or(&name);
    [".yaml", ".yml", ".json"].iter().any(|ending| name.ends_with(ending))
}

/// The other files that the kustomizations and charts among some manifests need, such as the input of a generator.
pub struct NeededFiles {
    of_overlays: BTreeSet<String>,
    charts: Charts,
}

impl NeededFiles {
    pub fn of(manifests: &[ManifestFile]) -> NeededFiles {
        NeededFiles { of_overlays: overlays::missing_files(manifests), charts: Charts::find(manifests) }
    }

    pub fn is_empty(&self) -> bool {
        self.of_overlays.is_empty() && self.charts.is_empty()
    }

    pub fn contains(&self, path: &str) -> bool {
        let mut ancestors = path.match_indices('/').map(|(end, _)| &path[..end]).chain([path]);
        ancestors.any(|path| self.of_overlays.contains(path)) || self.charts.needs(path)
    }
}

impl Manifests {
    /// Reads all files of a folder. If several files define an object, the last one counts.
    pub fn read(files: &[ManifestFile]) -> Manifests {
        Manifests::read_part(files, files, files)
    }

    /// Reads some of the files of a folder. An overlay among them can have its bases anywhere in `all`. A kustomization
    /// that one of the `users` names is only a base.
    pub fn read_part(files: &[ManifestFile], users: &[ManifestFile], all: &[ManifestFile]) -> Manifests {
        let mut manifests = Manifests::default();
        let charts = Charts::find(files);
        charts.add_to(&mut manifests, all);
        let mut overlays = Overlays::find(all, users);
        for file in files {
            if charts.owns(file) || charts.needs(&file.path) {
                // Its chart has been rendered.
            } else if overlays.owns(file) {
                overlays.add_file(file, &mut manifests);
            } else {
                manifests.add_file(file);
            }
            if manifests.objects.len() > OBJECTS_MAX {
                let message = text!("the manifests contain more than {OBJECTS_MAX} objects in total");
                return Manifests {
                    problems: vec![Diagnostic::of_file(&file.path, message)],
                    ..Manifests::default()
                };
            }
        }
        manifests.notes.extend(overlays.summary());
        manifests.keep_last_definitions();
        manifests.name_other_files();
        manifests
    }

    /// Adds the objects of a plain manifest, or notes that the file belongs to another tool.
    fn add_file(&mut self, file: &ManifestFile) {
        let path = &file.path;
        if let Ok(bytes) = &file.content
            && !mentions_object(bytes)
        {
            if !bytes.trim_ascii().is_empty() {
                self.other_files.push(path.clone());
            }
            return;
        }
        let ParsedFile { objects, problems } = match file.decode() {
            Ok(text) => ParsedFile::parse(path, &text.into()),
            Err(problem) => return self.problems.push(problem),
        };
        if problems.is_empty() && objects.iter().all(|(value, _)| is_of_other_tool(value)) {
            return self.other_files.push(path.clone());
        }
        self.problems.extend(problems);
        for (value, origin) in objects {
            self.add_object(value, origin);
        }
    }

    /// Adds a note that lists the YAML files without an object.
    fn name_other_files(&mut self) {
        // JSON files are usually the data of the application.
        let yaml_files = self.other_files.iter().rev().filter(|path| !path.to_lowercase().contains(".json"));
        let mut names: Vec<&str> = yaml_files.map(String::as_str).collect();
        if names.len() > OTHER_FILES_NAMED_MAX {
            names.truncate(OTHER_FILES_NAMED_MAX);
            names.push("...");
        }
        if !names.is_empty() {
            let files = names.join(", ");
            self.notes.push(text!("these files have no Kubernetes object, so they are not applied: {files}"));
        }
    }

    /// Adds an object without the fields that the API server sets. The files of labkit and Kustomize are skipped.
    fn add_object(&mut self, mut value: Value, origin: Origin) {
        let version = value["apiVersion"].text();
        if version.starts_with(LABKIT_GROUP) {
            return;
        }
        if version.starts_with(KUSTOMIZE_GROUP) {
            let file = &origin.file;
            return self.notes.push(text!("{file} is not built, because its name is not kustomization.yaml"));
        }
        if let Some(metadata) = value.get_mut("metadata") {
            for field in ASSIGNED_METADATA {
                metadata.remove(field);
            }
        }
        value.remove("status");
        self.objects.push(FoundObject { value, origin: Arc::new(origin) });
    }

    /// Drops all but the last definition of each object, and sorts the objects in the order of their creation.
    fn keep_last_definitions(&mut self) {
        let mut by_name: BTreeMap<ObjectKey, FoundObject> = BTreeMap::new();
        for (index, object) in std::mem::take(&mut self.objects).into_iter().enumerate() {
            let value = &object.value;
            let key = ObjectKey {
                stage: stage(value),
                kind: value["kind"].text().to_owned(),
                namespace: namespace_of(value),
                name: value.name().to_owned(),
                position: value.name().is_empty().then_some(index),
            };
            if let Some(earlier) = by_name.insert(key, object.clone())
                && earlier.value != object.value
            {
                self.notes.push(text!(
                    "{kind} {name} is defined twice; {applied} is applied, and {other} is not",
                    kind = value["kind"].text(),
                    name = value.name(),
                    applied = object.origin.place(""),
                    other = earlier.origin.place("")
                ));
            }
        }
        self.objects = by_name.into_values().collect();
    }
}

impl ManifestFile {
    fn decode(&self) -> Result<String, Diagnostic> {
        match &self.content {
            Ok(bytes) if bytes.len() > MANIFEST_BYTES_MAX => Err(Diagnostic::of_file(
                &self.path,
                text!("the file exceeds the limit of 1 MiB per manifest"),
            )),
            Ok(bytes) => decode_leniently(&self.path, bytes),
            Err(reason) => Err(Diagnostic::of_file(&self.path, reason.clone())),
        }
    }
}

/// The objects in the valid documents of a file, and a problem for each other document.
#[derive(Default)]
struct ParsedFile {
    objects: Vec<(Value, Origin)>,
    problems: Vec<Diagnostic>,
}

impl ParsedFile {
    fn parse(path: &str, source: &Arc<str>) -> ParsedFile {
        let mut file = ParsedFile::default();
        let mut offset = 0;
        let mut lines_before = 0;
        for text in documents(source) {
            match parse_manifest(text) {
                Ok(values) => {
                    // This parser is stricter. If it fails, the objects only lack the lines of their fields.
                    let document = Document::parse(path, text).ok().map(Arc::new);
                    for (pointer, value) in values.into_iter().flat_map(with_items) {
                        let origin = Origin {
                            file: path.to_owned(),
                            lines_before,
                            document: document.clone(),
                            pointer,
                        };
                        file.objects.push((value, origin));
                    }
                }
                Err(error) => {
                    let span = offset + error.span.start..offset + error.span.end;
                    file.problems.push(Diagnostic::new(path, source, span, error.message));
                }
            }
            offset += text.len();
            lines_before += text.matches('\n').count();
        }
        file
    }
}

/// Identifies an object. Objects are created in the order of their keys.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ObjectKey {
    stage: u8,
    kind: String,
    namespace: String,
    name: String,
    /// Keeps objects without a name apart.
    position: Option<usize>,
}

/// Whether a document is no attempt at an object, such as a workflow. The configuration of kind or kubeadm has a kind, but
/// neither metadata nor a built-in group.
fn is_of_other_tool(document: &Value) -> bool {
    let version = document["apiVersion"].text();
    if !document["metadata"].is_null() {
        return version.is_empty() && document["kind"].is_null() && document["spec"].is_null();
    }
    if version.is_empty() {
        return resource(document["kind"].text(), None).is_err();
    }
    // A misnamed kustomization has a note of its own, and a file of labkit needs none.
    !is_built_in(version) && !version.starts_with(KUSTOMIZE_GROUP) && !version.starts_with(LABKIT_GROUP)
}

/// Returns the namespace in which an object is created. It is empty for a built-in kind that has none, even if the
/// manifest names one.
pub fn namespace_of(object: &Value) -> String {
    let named = Some(object.namespace()).filter(|name| !name.is_empty());
    match resource(object["kind"].text(), Some(object["apiVersion"].text())) {
        Ok(resource) => namespace(&resource, named),
        Err(_) => named.unwrap_or("default").to_owned(),
    }
}

/// Splits a file before each `---`, as kubectl does.
fn documents(text: &str) -> Vec<&str> {
    let is_separator = |at: &usize| text[at + 3..].chars().next().is_none_or(char::is_whitespace);
    let starts = text.match_indices("\n---").map(|(at, _)| at + 1).filter(is_separator);
    let borders: Vec<usize> = [0].into_iter().chain(starts).chain([text.len()]).collect();
    borders.windows(2).map(|pair| &text[pair[0]..pair[1]]).collect()
}

/// Returns the objects of a document, each with its JSON pointer.
fn with_items(document: Value) -> Vec<(String, Value)> {
    if !document["kind"].text().ends_with("List") || !document["items"].is_array() {
        return vec![(String::new(), document)];
    }
    let items = document["items"].items().iter().enumerate();
    items.map(|(index, item)| (format!("/items/{index}"), item.clone())).collect()
}

/// The stages in which objects are created. An object can depend on those of earlier stages.
enum Stage {
    NamespacesAndDefinitions,
    ClassesVolumesAndLimits,
    OtherBuiltIn,
    Workloads,
    CustomResources,
    /// Comes last, because it may refuse the others.
    Admission,
}

/// Returns the rank of an object in the order of creation. An object can depend on those of a lower rank.
pub fn stage(object: &Value) -> u8 {
    let version = object["apiVersion"].text();
    let stage = match object["kind"].text() {
        "Namespace" | "CustomResourceDefinition" => Stage::NamespacesAndDefinitions,
        "PriorityClass" | "StorageClass" | "IngressClass" | "PersistentVolume" | "LimitRange"
        | "ResourceQuota" => Stage::ClassesVolumesAndLimits,
        _ if version.starts_with("admissionregistration.k8s.io/") => Stage::Admission,
        "Pod" | "ReplicationController" => Stage::Workloads,
        _ if version.starts_with("apps/") || version.starts_with("batch/") => Stage::Workloads,
        _ if is_built_in(version) => Stage::OtherBuiltIn,
        _ => Stage::CustomResources,
    };
    stage as u8
}
