//! Builds the Kustomize overlays in a folder of manifests: the kustomizations that no other one uses.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use labkit_api::json::Json;
use labkit_kustomize::{BuiltObject, Cause, Error, FILE_NAMES, Files, build, used_paths};
use labkit_text::{Text, text};

use super::{FoundObject, MANIFEST_BYTES_MAX, ManifestFile, Manifests, Origin};
use crate::diagnostic::Diagnostic;
use crate::document::to_text;

/// Maximum number of overlays that are built. Each has the limits of a build.
const OVERLAYS_MAX: usize = 20;

/// Returns the paths that the kustomizations name and `files` lacks, such as the input of a generator.
pub(super) fn missing_files(files: &[ManifestFile]) -> BTreeSet<String> {
    let Overlays { folder, used, .. } = Overlays::find(files, files);
    let is_missing = |path: &String| !folder.0.contains_key(path.as_str()) && !folder.is_directory(path);
    used.into_iter().filter(is_missing).collect()
}

/// The kustomizations in a folder, and the progress of building those that are overlays.
pub(super) struct Overlays<'a> {
    folder: Folder<'a>,
    /// The directories that have a kustomization.
    directories: BTreeSet<&'a str>,
    /// The paths that any kustomization names.
    used: BTreeSet<String>,
    /// The directories of the overlays that are still to be built.
    pending: BTreeSet<&'a str>,
    build_count: usize,
    /// The kustomization files whose objects have been added, in that order.
    applied: Vec<String>,
    /// The objects that these overlays have defined.
    defined: BTreeSet<ObjectId>,
}

impl<'a> Overlays<'a> {
    /// Finds the kustomizations in `files`. The overlays are those among `users` that none of them refers to.
    pub fn find(files: &'a [ManifestFile], users: &'a [ManifestFile]) -> Overlays<'a> {
        let folder = Folder(files.iter().map(|file| (file.path.as_str(), file)).collect());
        let directories: BTreeSet<_> = files.iter().filter_map(kustomization_directory).collect();
        let uses: BTreeMap<_, _> =
            directories.iter().map(|path| (*path, used_paths(&folder, path))).collect();
        let used: BTreeSet<_> = uses.values().flatten().cloned().collect();
        let bases: BTreeSet<_> = users
            .iter()
            .filter_map(kustomization_directory)
            .flat_map(|path| &uses[path])
            .map(String::as_str)
            .collect();
        // A component is no overlay, even if nothing uses it.
        let candidates = users.iter().filter(|file| !is_component(file)).filter_map(kustomization_directory);
        let (unused, others): (Vec<&str>, Vec<&str>) = candidates.partition(|path| !bases.contains(path));
        // If bases form a circle, all are used. One of them is built, which reports the circle.
        let pending = roots(unused.into_iter().chain(others), &uses);
        Overlays {
            folder,
            directories,
            used,
            pending,
            build_count: 0,
            applied: Vec::new(),
            defined: BTreeSet::new(),
        }
    }

    /// Whether a file is in or below the directory of a kustomization, so that it is not applied as it is.
    pub fn owns(&self, file: &ManifestFile) -> bool {
        let mut parents = file.path.match_indices('/').map(|(end, _)| &file.path[..end]).chain([""]);
        parents.any(|parent| self.directories.contains(parent))
    }

    /// Builds the file if it is an overlay, and notes if no kustomization uses it.
    pub fn add_file(&mut self, file: &ManifestFile, manifests: &mut Manifests) {
        let path = &file.path;
        let directory = kustomization_directory(file);
        if let Some(directory) = directory
            && self.pending.remove(directory)
        {
            return self.add_overlay(path, directory, manifests);
        }
        if !self.used.contains(directory.unwrap_or(path)) && text_of(file).contains("kind") {
            manifests.notes.push(text!("{path} is not applied, because no kustomization uses it"));
        }
    }

    /// Says which overlays are applied, if there are several.
    pub fn summary(&self) -> Option<Text> {
        if self.applied.len() < 2 {
            return None;
        }
        let overlays = self.applied.join(", ");
        Some(text!(
            "several overlays are applied: {overlays}. If two of them define an object, the later one counts"
        ))
    }

    fn add_overlay(&mut self, path: &str, directory: &str, manifests: &mut Manifests) {
        self.build_count += 1;
        if self.build_count > OVERLAYS_MAX {
            let message = text!("the manifests contain more than {OVERLAYS_MAX} overlays");
            return manifests.problems.push(Diagnostic::of_file(path, message));
        }
        let built = match build(&self.folder, "", directory) {
            Ok(built) => built,
            Err(error) => return manifests.problems.push(build_problem(path, &error)),
        };
        // Objects of earlier overlays are replaced without the usual note, which would name the same file of a base twice.
        let ids: BTreeSet<_> = built.objects.iter().map(|object| ObjectId::of(&object.value)).collect();
        let replaced: BTreeSet<_> = ids.intersection(&self.defined).collect();
        manifests.objects.retain(|object| !replaced.contains(&ObjectId::of(&object.value)));
        self.defined.extend(ids);
        self.applied.push(path.to_owned());
        let mut sources = BTreeMap::new();
        for object in built.objects {
            let written = sources
                .entry(object.source.file.clone())
                .or_insert_with(|| self.folder.objects_in(&object.source.file));
            let origin = origin_of(&object, written);
            manifests.add_object(object.value, origin);
        }
    }
}

/// Returns the candidates that no earlier one reaches through `uses`.
fn roots<'a>(
    candidates: impl Iterator<Item = &'a str>,
    uses: &BTreeMap<&str, Vec<String>>,
) -> BTreeSet<&'a str> {
    let mut roots = BTreeSet::new();
    let mut reached = BTreeSet::new();
    for candidate in candidates {
        if reached.contains(candidate) {
            continue;
        }
        roots.insert(candidate);
        let mut next = vec![candidate];
        while let Some(path) = next.pop() {
            if reached.insert(path) {
                next.extend(uses.get(path).into_iter().flatten().map(String::as_str));
            }
        }
    }
    roots
}

fn kustomization_directory(file: &ManifestFile) -> Option<&str> {
    let (directory, name) = file.path.rsplit_once('/').unwrap_or(("", &file.path));
    FILE_NAMES.contains(&name).then_some(directory)
}

fn text_of(file: &ManifestFile) -> String {
    file.content.as_deref().map(|bytes| to_text(bytes).text).unwrap_or_default()
}

fn is_component(file: &ManifestFile) -> bool {
    let is_kind = |line: &str| line.starts_with("kind:") && line.contains("Component");
    kustomization_directory(file).is_some() && text_of(file).lines().any(is_kind)
}

/// Identifies an object across overlays.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ObjectId {
    kind: String,
    namespace: String,
    name: String,
}

impl ObjectId {
    fn of(object: &serde_json::Value) -> ObjectId {
        let namespace = if object.namespace().is_empty() { "default" } else { object.namespace() };
        ObjectId {
            kind: object["kind"].text().to_owned(),
            namespace: namespace.to_owned(),
            name: object.name().to_owned(),
        }
    }
}

/// Returns the place where an object is written, before any patch. A generated one has the first line of its
/// kustomization.
fn origin_of(built: &BuiltObject, written: &[FoundObject]) -> Origin {
    let is_same = |object: &&FoundObject| {
        object.value["kind"] == built.value["kind"] && object.value.name() == built.source.name
    };
    match written.iter().find(is_same) {
        Some(object) => Origin::clone(&object.origin),
        None => Origin::start_of(built.source.file.clone()),
    }
}

fn build_problem(overlay: &str, error: &Error) -> Diagnostic {
    let file = if error.file.is_empty() { overlay } else { &error.file };
    let reason = match &error.cause {
        Cause::Invalid(message) => Text::plain(message.clone()),
        Cause::Missing(path) => text!("{path} is not among the submitted files"),
        Cause::Unsupported(feature) => text!("labkit cannot build overlays with {feature}"),
        Cause::OutsideRoot(path) => text!("{path} is outside the submitted folder. Copy it into the folder"),
        Cause::Limit(limit) => text!("the overlay exceeds the limit of {limit}"),
    };
    Diagnostic::of_file(overlay, if file == overlay { reason } else { text!("in {file}: {reason}") })
}

/// The submitted files by their paths.
struct Folder<'a>(BTreeMap<&'a str, &'a ManifestFile>);

impl Folder<'_> {
    fn objects_in(&self, path: &str) -> Vec<FoundObject> {
        let mut manifests = Manifests::default();
        if let Some(file) = self.0.get(path) {
            manifests.add_file(file);
        }
        manifests.objects
    }
}

impl Files for Folder<'_> {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        match &self.0.get(path).ok_or(io::ErrorKind::NotFound)?.content {
            Ok(bytes) if bytes.len() > MANIFEST_BYTES_MAX => {
                Err(io::Error::other("the file exceeds the limit of 1 MiB per manifest"))
            }
            Ok(bytes) => Ok(bytes.clone()),
            Err(reason) => Err(io::Error::other(reason.en.clone())),
        }
    }

    fn is_directory(&self, path: &str) -> bool {
        let start = format!("{path}/");
        path.is_empty()
            || self.0.range(start.as_str()..).next().is_some_and(|(file, _)| file.starts_with(&start))
    }

    fn decode(&self, bytes: &[u8]) -> String {
        to_text(bytes).text
    }

    fn root(&self) -> Option<&str> {
        Some("")
    }
}
