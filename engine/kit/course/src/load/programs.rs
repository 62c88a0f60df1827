//! Reads the sources of programs: the files of `program` steps, and the skeletons.

use std::collections::BTreeMap;

use labkit_cluster::programs::{SOURCE_BYTES_MAX, too_large};
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Part, decode_leniently};
use labkit_text::Text;

use super::reader::LoadedFile;
use crate::lab::Lab;
use crate::source::{Files, read_within};

/// Decodes a source, and converts its line endings to `\n`.
pub fn decode_source(path: &str, bytes: &[u8]) -> Result<String, Text> {
    // UTF-16 takes twice the space.
    if bytes.len() > 2 * SOURCE_BYTES_MAX {
        return Err(too_large());
    }
    let source = decode_leniently(path, bytes)
        .map_err(|problem| Text::joined([problem.message].iter().chain(&problem.help), "; "))?;
    if source.len() > SOURCE_BYTES_MAX { Err(too_large()) } else { Ok(source) }
}

pub(super) fn read_source(files: &dyn Files, folder: &str, file: &str) -> Result<String, Text> {
    decode_source(file, &read_within(files, folder, file)?)
}

/// Returns the skeletons by the names of their programs.
pub(super) fn skeletons(
    files: &dyn Files,
    folder: &str,
    loaded: &LoadedFile<Lab>,
    problems: &mut Vec<Diagnostic>,
) -> BTreeMap<String, String> {
    let mut skeletons = BTreeMap::new();
    for (name, program) in &loaded.typed.cluster.programs {
        let Some(file) = &program.skeleton else { continue };
        match read_source(files, folder, file) {
            Ok(source) => {
                skeletons.insert(name.clone(), source);
            }
            Err(problem) => {
                let at = format!("/cluster/programs/{name}/skeleton");
                problems.push(loaded.document.problem(&at, Part::Value, problem));
            }
        }
    }
    skeletons
}

/// Returns the skeletons for the commands of programs, by the names of their files.
pub(super) fn command_files(
    files: &dyn Files,
    folder: &str,
    loaded: &LoadedFile<Lab>,
    problems: &mut Vec<Diagnostic>,
) -> BTreeMap<String, String> {
    let mut skeletons = BTreeMap::new();
    for (name, program) in &loaded.typed.cluster.programs {
        let Some(command) = &program.command else { continue };
        match read_source(files, folder, &command.file) {
            Ok(source) => {
                skeletons.insert(command.file.clone(), source);
            }
            Err(problem) => {
                let at = format!("/cluster/programs/{name}/command/file");
                problems.push(loaded.document.problem(&at, Part::Value, problem));
            }
        }
    }
    skeletons
}
