//! Finds a controller in another language: the file that the lab names, with the files beside it.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::Path;

use labkit_cluster::programs::CommandSpec;
use labkit_course::LabFolder;
use labkit_notation::document::decode_leniently;
use labkit_text::{Text, text};

use crate::found_file::{display_path, list_paths, unreadable};
use crate::located::{self, Located};
use crate::names::match_name;
use crate::sources::find_sources;
use crate::survey::survey;

const FILE_BYTES_MAX: u64 = 1 << 20;
const OTHER_FILES_MAX: usize = 50;

/// A submitted controller, with the lab's command that runs it.
#[derive(Debug)]
pub struct FoundCommand {
    pub program: String,
    pub command: CommandSpec,
    /// By their paths below the folder of the main file, which has the name that the lab expects.
    pub files: BTreeMap<String, String>,
    pub notes: Vec<Text>,
}

/// Finds the controller in an upload. An unchanged skeleton does not count. Returns `None` if there is no such file,
/// or if the student has also submitted work in JavaScript or from a running lab.
pub(crate) fn find_command(
    path: &Path,
    beside: &[OsString],
    lab: &LabFolder,
) -> Option<Result<FoundCommand, Text>> {
    let (program, command) =
        lab.lab.cluster.programs.iter().find_map(|(name, spec)| Some((name, spec.command.as_ref()?)))?;
    let all = located::list(path, beside, |_| true);
    let skeleton = lab.command_files.get(&command.file);
    let mut candidates = candidates(&all, &command.file);
    candidates.retain(|found| !read(found).is_ok_and(|text| Some(&text) == skeleton));
    if candidates.is_empty() || has_other_work(path, beside, lab) {
        return None;
    }
    let main = *candidates.iter().max_by_key(|found| match_name(&command.file, found.file.name()))?;
    if candidates.iter().any(|other| other.file.folder() != main.file.folder() && read(other) != read(main)) {
        let names = list_paths(candidates.iter().map(|found| &found.file));
        let file = &command.file;
        return Some(Err(text!(
            "several files could be the controller: {names}; submit only one, as {file}"
        )));
    }
    let text = match read(main) {
        Ok(text) => text,
        Err(problem) => return Some(Err(problem)),
    };
    let (mut files, notes) = files_beside(&all, main);
    files.insert(command.file.clone(), text);
    Some(Ok(FoundCommand { program: program.clone(), command: command.clone(), files, notes }))
}

fn extension(name: &str) -> Option<String> {
    Some(name.rsplit_once('.')?.1.to_lowercase())
}

/// Returns the files with the wanted name. If there is none, a single file in that language will do.
fn candidates<'a>(all: &'a [Located], wanted: &str) -> Vec<&'a Located> {
    let named: Vec<_> = all.iter().filter(|found| match_name(wanted, found.file.name()).is_some()).collect();
    let of_language: Vec<_> =
        all.iter().filter(|found| extension(found.file.name()) == extension(wanted)).collect();
    if named.is_empty() && of_language.len() == 1 { of_language } else { named }
}

/// Whether the upload has a changed JavaScript program, or a submission for this lab.
fn has_other_work(path: &Path, beside: &[OsString], lab: &LabFolder) -> bool {
    let is_changed = |source: &String| lab.skeletons.values().all(|skeleton| skeleton != source);
    let has_changed_source = match find_sources(path, beside, lab) {
        Some(Ok((submission, _))) => {
            submission.steps.iter().filter_map(|step| step.program.as_ref()?.source.as_ref()).any(is_changed)
        }
        Some(Err(_)) | None => false,
    };
    has_changed_source || survey(path, beside).iter().any(|outline| outline.is_work_for(lab.name()))
}

/// Returns the modules and the manifests in the folder of the main file and below it, and notes about those that are left out.
fn files_beside(all: &[Located], main: &Located) -> (BTreeMap<String, String>, Vec<Text>) {
    let folder = &main.file.path[..main.file.path.len() - main.file.name().len()];
    let mut others = all.iter().filter(|found| found.file != main.file).filter_map(|found| {
        let path = found.file.path.strip_prefix(folder)?;
        is_module_or_manifest(path, main.file.name()).then_some((path, found))
    });
    let mut files = BTreeMap::new();
    let mut notes = Vec::new();
    for (path, found) in others.by_ref().take(OTHER_FILES_MAX) {
        match read(found) {
            Ok(text) => {
                files.insert(path.to_owned(), text);
            }
            Err(problem) => notes.push(problem),
        }
    }
    if others.next().is_some() {
        notes.push(text!("the controller got only the first {OTHER_FILES_MAX} of the files beside it"));
    }
    (files, notes)
}

/// Whether a file is in the language of the main file or is a manifest, and is neither hidden nor an installed package.
pub(crate) fn is_module_or_manifest(path: &str, main_name: &str) -> bool {
    if path.split('/').any(|part| part.is_empty() || part.starts_with('.') || part == "site-packages") {
        return false;
    }
    let ending = extension(path);
    ending == extension(main_name) || matches!(ending.as_deref(), Some("json" | "yaml" | "yml"))
}

/// Reads a file as text. An error names the file.
fn read(Located { tree, file, .. }: &Located) -> Result<String, Text> {
    let name = display_path(&file.path);
    let text = match tree.read(&file.at, FILE_BYTES_MAX + 1) {
        Ok(bytes) if bytes.len() as u64 > FILE_BYTES_MAX => Err(text!("the file is larger than 1 MiB")),
        Ok(bytes) => decode_leniently(&name, &bytes).map_err(|problem| problem.message),
        Err(error) => Err(unreadable(&error)),
    };
    text.map_err(|problem| text!("{name}: {problem}"))
}
