//! Finds programs that a student has submitted as plain source files, without a `submission.yaml`.

use std::ffi::OsString;
use std::path::Path;

use labkit_course::{LabFolder, Submission, decode_source};
use labkit_text::{Text, text};

use crate::found_file::{FoundFile, display_path, list_paths, unreadable};
use crate::limits::FILES_READ_MAX;
use crate::located::{self, Located};
use crate::names::match_name;
use crate::survey::survey;

/// Number of bytes that are read from a file. This exceeds the limit of a source in any encoding.
const READ_BYTES_MAX: u64 = 1 << 20;

/// A source file with its text.
struct Source {
    file: FoundFile,
    text: Result<String, Text>,
}

/// How well a file fits as a student's program. The fields are compared in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    differs_from_skeleton: bool,
    has_programs_name: bool,
}

/// Returns the names of the programs that students write. If some of a lab's programs have a skeleton, the others are a
/// part of its setup.
pub fn student_programs(lab: &LabFolder) -> Vec<String> {
    if !lab.lab.submission.allow.iter().any(|verb| verb == "program") {
        return Vec::new();
    }
    let names = lab.lab.cluster.programs.keys();
    names.filter(|name| lab.skeletons.is_empty() || lab.skeletons.contains_key(*name)).cloned().collect()
}

/// Makes a submission of the source files at a path, and returns it with notes for the student. Returns `None` if there
/// is no source file for the lab, or if there is a `submission.yaml` for it.
pub(crate) fn find_sources(
    path: &Path,
    beside: &[OsString],
    lab: &LabFolder,
) -> Option<Result<(Submission, Vec<Text>), Text>> {
    let programs = student_programs(lab);
    if programs.is_empty() {
        return None;
    }
    let mut outlines = survey(path, beside);
    outlines.retain(|outline| !outline.is_handed_out);
    if outlines.iter().any(|outline| outline.is_work_for(lab.name())) {
        return None;
    }
    let is_named = |file: &FoundFile| programs.iter().any(|name| is_file_of(name, file));
    // Beside the submission of another lab, a file with another name is probably for that lab.
    let takes_any_name = programs.len() == 1 && outlines.is_empty();
    let mut files = located::list(path, beside, is_source);
    files.retain(|found| is_named(&found.file) || (outlines.is_empty() && !found.is_in_lab));
    files.sort_by_key(|found| !is_named(&found.file));
    let mut sources = Vec::new();
    for found in files.into_iter().take(FILES_READ_MAX) {
        let is_in_lab = found.is_in_lab;
        let source = read(found);
        let is_skeleton =
            source.text.as_ref().is_ok_and(|text| lab.skeletons.values().any(|skeleton| skeleton == text));
        // An unchanged skeleton in a handout is not the student's work.
        if !(is_in_lab && is_skeleton) {
            sources.push(source);
        }
    }
    if sources.is_empty() {
        return None;
    }
    Some(assemble(lab, &programs, &sources, takes_any_name))
}

/// Returns the names of the files in which students submit a lab's programs.
pub fn program_files(lab: &LabFolder) -> Vec<String> {
    let sources = student_programs(lab).into_iter().map(|name| format!("{name}.js"));
    sources.chain(lab.command_files.keys().cloned()).collect()
}

/// Returns those of the names that a file at a path has, outside a handout.
pub fn files_at<'a>(
    path: &Path,
    beside: &[OsString],
    names: impl Iterator<Item = &'a String>,
) -> Vec<&'a String> {
    let mut names: Vec<&String> = names.collect();
    let files = if names.is_empty() { Vec::new() } else { located::list(path, beside, |_| true) };
    names.retain(|name| {
        files.iter().any(|found| !found.is_in_lab && match_name(name, found.file.name()).is_some())
    });
    names
}

pub fn is_source(name: &str) -> bool {
    name.to_lowercase().ends_with(".js")
}

fn is_file_of(program: &str, file: &FoundFile) -> bool {
    match_name(&format!("{program}.js"), file.name()).is_some()
}

fn read(Located { tree, file, .. }: Located) -> Source {
    let name = display_path(&file.path);
    let bytes = tree.read(&file.at, READ_BYTES_MAX).map_err(|error| unreadable(&error));
    let text =
        bytes.and_then(|bytes| decode_source(&name, &bytes)).map_err(|problem| text!("{name}: {problem}"));
    Source { file, text }
}

/// Builds a submission with the best source file for each program. Fails if no program has one.
fn assemble(
    lab: &LabFolder,
    programs: &[String],
    sources: &[Source],
    takes_any_name: bool,
) -> Result<(Submission, Vec<Text>), Text> {
    let mut submission = Submission::new(lab.name());
    let mut notes = Vec::new();
    for name in programs {
        let Some(chosen) = choose(name, lab.skeletons.get(name), sources, takes_any_name, &mut notes)? else {
            let names = list_paths(sources.iter().map(|source| &source.file));
            notes.push(text!("there is no {name}.js; found {names}"));
            continue;
        };
        submission.steps.extend(Submission::of_program(lab.name(), name, chosen.text.clone()?).steps);
    }
    if submission.steps.is_empty() { Err(Text::joined(&notes, "\n")) } else { Ok((submission, notes)) }
}

/// Chooses the file of a program by [`Rank`]. Files of equal rank that differ are an error, unless they are
/// downloads of one name in one folder, such as `web.js` and `web (1).js`.
fn choose<'a>(
    name: &str,
    skeleton: Option<&String>,
    sources: &'a [Source],
    takes_any_name: bool,
    notes: &mut Vec<Text>,
) -> Result<Option<&'a Source>, Text> {
    let rank = |source: &Source| Rank {
        differs_from_skeleton: !source.text.as_ref().is_ok_and(|text| Some(text) == skeleton),
        has_programs_name: is_file_of(name, &source.file),
    };
    let mut candidates: Vec<&Source> =
        sources.iter().filter(|source| takes_any_name || is_file_of(name, &source.file)).collect();
    let best = candidates.iter().map(|source| rank(source)).max();
    candidates.retain(|source| Some(rank(source)) == best);
    let wanted = format!("{name}.js");
    let Some(&chosen) = candidates.iter().max_by_key(|source| match_name(&wanted, source.file.name())) else {
        return Ok(None);
    };
    for other in candidates.iter().filter(|other| other.text != chosen.text) {
        if !is_file_of(name, &chosen.file) || other.file.folder() != chosen.file.folder() {
            let names = list_paths(candidates.iter().map(|source| &source.file));
            return Err(text!("several files could be the program: {names}; submit only one, as {name}.js"));
        }
        let chosen = display_path(chosen.file.name());
        let other = display_path(other.file.name());
        notes.push(text!("{chosen} was graded; {other} in the same folder has different content"));
    }
    Ok(Some(chosen))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `PATH=TEXT` is a file. The result is the path of the chosen file, or a part of the error.
    #[track_caller]
    fn check(files: &[&str], expected: &str) {
        let source = |file: &&str| {
            let (path, text) = file.split_once('=').unwrap();
            Source { file: FoundFile { path: path.to_owned(), at: path.into() }, text: Ok(text.to_owned()) }
        };
        let sources: Vec<Source> = files.iter().map(source).collect();
        match choose("web", Some(&"skeleton".to_owned()), &sources, true, &mut Vec::new()) {
            Ok(chosen) => assert_eq!(chosen.unwrap().file.path, expected),
            Err(problem) => assert!(problem.en.contains(&format!(": {expected};")), "{}", problem.en),
        }
    }

    #[test]
    fn the_students_own_work_is_chosen_and_doubt_is_an_error() {
        check(&["notes.js=a", "Web (1).js=b"], "Web (1).js");
        check(&["web.js=a", "web-1.js=b"], "web-1.js");
        check(&["handout/web.js=skeleton", "homework.js=a"], "homework.js");
        check(&["web.js=skeleton"], "web.js");
        check(&["a.js=a", "b.js=b"], "a.js, b.js");
        check(&["new/web.js=a", "old/web.js=b"], "new/web.js, old/web.js");
    }
}
