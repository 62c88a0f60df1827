//! Turns a folder of manifests into a submission that applies them. Homework and a lab's own solutions can have this form.

use std::collections::{BTreeMap, BTreeSet};

use labkit_checks::Task;
use labkit_cluster::spec::Preset;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::to_text;
use labkit_notation::manifests::{
    FoundObject, ManifestFile, Manifests, NeededFiles, has_manifest_ending, namespace_of, precedence,
};
use labkit_notation::objects::ObjectRef;
use labkit_sim::seed::fnv1a;
use labkit_steps::{Apply, Manifest, Step};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::lab::Lab;
use crate::source::{Files, files_below, join};
use crate::submission::Submission;
use crate::variants::template_names;

/// Maximum depth of the folders in a lab's folder of manifests.
const DEPTH_MAX: usize = 8;

/// Maximum number of files that an answer names.
const NAMED_FILES_MAX: usize = 10;

/// A submission that was made from manifests.
#[derive(Debug)]
pub struct Homework {
    pub submission: Submission,
    /// The files and documents that cannot be read.
    pub problems: Vec<Diagnostic>,
    /// What else is not applied, and why.
    pub notes: Vec<Text>,
}

impl Homework {
    pub fn empty(lab: &Lab) -> Homework {
        Homework { submission: Submission::new(&lab.metadata.name), problems: Vec::new(), notes: Vec::new() }
    }

    /// Says that a file or a document cannot be read.
    pub fn note_on(problem: &Diagnostic) -> Text {
        let place = format!("{}:{}", problem.file, problem.line);
        text!("{place} is not applied: {error}", error = problem.message)
    }

    /// Whether students can apply manifests in a lab.
    pub fn is_taken_by(lab: &Lab) -> bool {
        let allowed = &lab.submission.allow;
        let apply = Step { apply: Some(Apply::default()), ..Step::default() };
        let may_write = apply.is_allowed(allowed)
            || allowed.iter().any(|verb| ["create", "kubectl", "request"].contains(&verb.as_str()));
        lab.cluster.api_server.is_some() && may_write
    }

    /// Converts manifests to a submission. If several files define an object, the last one counts. The files are also the
    /// answer to each question that a person grades.
    ///
    /// Returns `None` if the lab takes no manifests, or if the files contain nothing like one.
    pub fn of(lab: &Lab, files: &[ManifestFile]) -> Option<Homework> {
        if !Homework::is_taken_by(lab) {
            return None;
        }
        let mut files_by_task: BTreeMap<Option<usize>, Vec<ManifestFile>> = BTreeMap::new();
        for file in files {
            files_by_task.entry(task_of_folder(lab, &file.path)).or_default().push(file.clone());
        }
        let mut homework = Homework::empty(lab);
        let mut steps_by_task = vec![Vec::new(); lab.tasks.len()];
        for (task, part) in files_by_task {
            // The overlay of a task counts there, even if that of a later task builds on it.
            let users = if task.is_some() { &part } else { files };
            let Manifests { objects, problems, notes, .. } = Manifests::read_part(&part, users, files);
            homework.submission.unapplied.extend(problems.iter().map(Homework::note_on));
            homework.problems.extend(problems);
            homework.notes.extend(notes);
            for object in objects {
                if let Err(note) = add_steps(lab, task, object, &mut steps_by_task) {
                    homework.submission.unapplied.push(note.clone());
                    homework.notes.push(note);
                }
            }
        }
        let mut steps = steps_by_task.concat();
        create_undefined_namespaces(&mut steps);
        if lab.cluster.preset == Some(Preset::Local) {
            pause_after_volumes(&mut steps);
        }
        let has_manifests = !steps.is_empty() || !homework.problems.is_empty();
        let has_unusable_manifests = !homework.notes.is_empty() && files.iter().any(mentions_api_version);
        homework.submission.steps = steps;
        for answer in
            lab.checks().filter_map(|check| check.answer.as_ref()).filter(|answer| answer.is_written())
        {
            homework.submission.answers.insert(answer.id.clone(), describe_files(files).into());
        }
        (has_manifests || has_unusable_manifests).then_some(homework)
    }

    /// Like [`Homework::of`], for one of the lab's own solutions. Of its templates, only variants are filled in.
    pub(super) fn of_author(lab: &Lab, files: &[ManifestFile]) -> Option<Homework> {
        let mut homework = Homework::of(lab, files)?;
        let variants: Vec<&String> = lab.variants.keys().collect();
        let applied = homework.submission.steps.iter_mut().filter_map(|step| step.apply.as_mut());
        for manifest in applied.filter_map(|apply| apply.0.manifest.as_mut()) {
            escape_templates(manifest, &variants);
        }
        Some(homework)
    }
}

/// Returns the answer to a question that a person grades, such as `db.yaml, web.yaml (5c1f09ab)`. The digest makes other
/// files another answer. The folders are left out, because they differ in the copy that the grader keeps.
fn describe_files(files: &[ManifestFile]) -> String {
    let mut readable = BTreeSet::new();
    for ManifestFile { path, content } in files {
        let name = path.rsplit('/').next().unwrap_or(path);
        readable.extend(content.as_ref().map(|content| (name, fnv1a(content))));
    }
    let digests: Vec<u8> = readable.iter().flat_map(|(_, digest)| digest.to_be_bytes()).collect();
    let mut names: Vec<&str> = readable.iter().map(|(name, _)| *name).take(NAMED_FILES_MAX).collect();
    if readable.len() > NAMED_FILES_MAX {
        names.push("…");
    }
    format!("{} ({:08x})", names.join(", "), fnv1a(&digests) >> 32)
}

fn mentions_api_version(file: &ManifestFile) -> bool {
    let text = file.content.as_deref().map(|bytes| to_text(bytes).text).unwrap_or_default();
    text.lines().any(|line| line.starts_with("apiVersion") && !line.contains("labkit.dev"))
}

/// Adds a step that applies an object to each task that needs it. `folder_task` is the task whose folder has the file.
fn add_steps(
    lab: &Lab,
    folder_task: Option<usize>,
    object: FoundObject,
    steps_by_task: &mut [Vec<Step>],
) -> Result<(), Text> {
    let tasks = match folder_task {
        Some(task) => vec![task],
        None => tasks_of_object(lab, &object.value),
    };
    let step = apply_step(object)?;
    for task in tasks {
        steps_by_task[task].push(Step { task: Some(lab.tasks[task].id.clone()), ..step.clone() });
    }
    Ok(())
}

/// Returns the step that applies an object, or a note on why it is no valid object.
fn apply_step(FoundObject { value, origin }: FoundObject) -> Result<Step, Text> {
    let manifest = Manifest {
        file: Some(origin.file.clone()),
        manifest: Some(Value::Array(vec![value.clone()])),
        namespace: None,
        force: true,
        create_namespace: false,
        origin: Some(origin.clone()),
    };
    if let Err(error) = manifest.items() {
        return Err(text!("{place} is not applied: {error}", place = origin.place("")));
    }
    Ok(Step { apply: Some(Apply(Manifest { manifest: Some(value), ..manifest })), ..Step::default() })
}

/// Lets each step create its object's namespace if no manifest defines it. Students often create one by hand or with a
/// script, and without it every object in it would be refused.
fn create_undefined_namespaces(steps: &mut [Step]) {
    let mut defined = BTreeSet::from([String::new(), "default".to_owned()]);
    for Apply(manifest) in steps.iter_mut().filter_map(|step| step.apply.as_mut()) {
        let Some(object) = &manifest.manifest else { continue };
        if object["kind"] == "Namespace" {
            defined.extend(object["metadata"]["name"].as_str().map(str::to_owned));
        }
        manifest.create_namespace = !defined.contains(&namespace_of(object));
    }
}

/// Inserts a pause after the last PersistentVolume, as there would be between two commands. A claim that arrives before
/// its volume is Available would get a new one from the default class.
fn pause_after_volumes(steps: &mut Vec<Step>) {
    let is_volume = |step: &Step| {
        step.found_object().is_some_and(|(object, _)| ObjectRef::of(object).kind == "PersistentVolume")
    };
    if let Some(last) = steps.iter().rposition(is_volume) {
        let pause = serde_json::from_value(json!({"wait": "1s", "task": steps[last].task}));
        steps.insert(last + 1, pause.expect("the step is valid"));
    }
}

/// Returns the index of the task whose id is the name of a folder in the path.
fn task_of_folder(lab: &Lab, path: &str) -> Option<usize> {
    let mut folders = path.rsplit('/').skip(1);
    folders.find_map(|folder| lab.tasks.iter().position(|task| task.id == folder))
}

/// Returns the indexes of the tasks in which an object is applied: those whose `mayChange` names it.
///
/// Any other object is applied in the first task, and again after each setup, which may have brought its namespace or
/// changed it.
fn tasks_of_object(lab: &Lab, object: &Value) -> Vec<usize> {
    let names_object = |task: &Task| {
        let mut changeable = task.may_change.iter().flatten();
        changeable.any(|allowed| allowed.name.is_some() && allowed.reference().names(object))
    };
    let indexes = 0..lab.tasks.len();
    if lab.tasks.iter().any(names_object) {
        indexes.filter(|index| names_object(&lab.tasks[*index])).collect()
    } else {
        indexes.filter(|index| *index == 0 || !lab.tasks[*index].setup.is_empty()).collect()
    }
}

/// Keeps `${HOME}` in a shell command from being read as a template.
pub(super) fn escape_templates(value: &mut Value, variants: &[&String]) {
    match value {
        Value::String(text) if text.contains("${") => {
            *text = text.replace("${", "$${");
            for name in variants.iter().flat_map(|variant| template_names(variant)) {
                *text = text.replace(&format!("$${{{name}}}"), &format!("${{{name}}}"));
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| escape_templates(item, variants)),
        Value::Object(fields) => fields.values_mut().for_each(|field| escape_templates(field, variants)),
        _ => {}
    }
}

/// Reads the manifests at a path of a lab: one file, or those in a folder or a ZIP file. Their paths begin with `path`.
/// The other files that their kustomizations and charts need are included.
pub fn manifest_files(files: &dyn Files, folder: &str, path: &str) -> Vec<ManifestFile> {
    let mut found = manifests_at(files, folder, path);
    let needed = NeededFiles::of(&found);
    if needed.is_empty() {
        return found;
    }
    for (inside, content) in files_below(files, &join(folder, path)).0 {
        let path = join(path, &inside);
        if needed.contains(&path) {
            found.push(ManifestFile { path, content: Ok(content) });
        }
    }
    found
}

fn manifests_at(files: &dyn Files, folder: &str, path: &str) -> Vec<ManifestFile> {
    let whole = join(folder, path);
    let names = files.list(&whole);
    if !names.is_empty() && path.matches('/').count() < DEPTH_MAX {
        let mut found: Vec<_> =
            names.iter().flat_map(|name| manifests_at(files, folder, &join(path, name))).collect();
        found.sort_by_cached_key(|file| precedence(&file.path));
        return found;
    }
    if path.to_lowercase().ends_with(".zip") {
        let inside = files.manifests_in_archive(&whole).into_iter();
        return inside.map(|file| ManifestFile { path: join(path, &file.path), ..file }).collect();
    }
    if !has_manifest_ending(path) {
        return Vec::new();
    }
    let content = files
        .read(&whole)
        .map_err(|error| text!("cannot read the file: {error}", error = Text::of_io_error(&error)));
    vec![ManifestFile { path: path.to_owned(), content }]
}
