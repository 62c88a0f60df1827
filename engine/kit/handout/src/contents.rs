//! Chooses the files of a lab that students need: its pages, `start/`, the files that these or the setup refer to, and
//! its own programs and skeletons. Any other file is left out, because it may be an old solution or a student's
//! submission.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_course::page::{Link, Page, Reader, within};
use labkit_course::{Files, LabFolder, is_of_solutions, parse_lab};
use serde_json::Value;

use crate::error::{HandoutError, read};

/// Endings of the files that editors and `patch` leave behind.
const BACKUP_ENDINGS: [&str; 6] = ["~", "#", ".bak", ".old", ".orig", ".swp"];

/// The files of one lab in a handout. Paths are relative to the course's folder.
#[derive(Debug, Default)]
pub(crate) struct Contents {
    pub files: BTreeMap<String, Vec<u8>>,
    /// Files and folders that are left out, apart from the solutions.
    pub left_out: Vec<String>,
}

/// Collects the files that a lab needs in addition to `rewritten`, which are its `lab.yaml` and its pages by file name.
/// That `lab.yaml` already contains the `merged` files.
pub(crate) fn collect(
    source: &dyn Files,
    lab: &LabFolder,
    rewritten: BTreeMap<String, String>,
    merged: &[String],
    reader: Reader,
) -> Result<Contents, HandoutError> {
    let folder = lab.dir.to_string_lossy();
    let path_of = |name: &str| format!("{folder}/{name}");
    let mut unused = Vec::new();
    for name in source.list(&folder) {
        if !is_of_solutions(&name) && !rewritten.contains_key(&name) {
            list_files(source, &folder, name, &mut unused);
        }
    }
    // Each file that is added may refer to further ones, so its text joins those that are left to search.
    let mut texts = referring_texts(lab, &rewritten);
    let mut files: BTreeMap<String, Vec<u8>> =
        rewritten.into_iter().map(|(name, text)| (path_of(&name), text.into_bytes())).collect();
    let withheld = if matches!(reader, Reader::Exam) { lab.scripts_of_checks() } else { Vec::new() };
    while let Some(text) = texts.pop() {
        let linked: Vec<String> =
            Page::parse(&text).links.iter().filter_map(|link| target("", link)).collect();
        let is_needed = |name: &mut String| {
            let is_used = name.starts_with("start/") || linked.contains(name) || mentions(&text, name);
            is_used && !is_leftover(name) && !withheld.contains(name)
        };
        for name in unused.extract_if(.., is_needed).collect::<Vec<_>>() {
            let path = path_of(&name);
            let bytes = read_for(reader, source, &path)?;
            texts.extend(String::from_utf8(bytes.clone()).ok());
            files.insert(path, bytes);
        }
    }
    unused.retain(|name| !merged.contains(name));
    let mut left_out: Vec<String> =
        unused.iter().map(|name| outermost_unused(&files, &folder, name)).collect();
    left_out.dedup();
    Ok(Contents { files, left_out })
}

/// Returns the texts in which the search for needed files starts: the setup, the file names in `lab.yaml`, and the pages.
fn referring_texts(lab: &LabFolder, rewritten: &BTreeMap<String, String>) -> Vec<String> {
    // Comments in lab.yaml are not for students, so only its steps count as references.
    let steps: Vec<_> = lab.lab.setup_steps().collect();
    let mut texts = vec![serde_json::to_string(&steps).expect("steps are plain data")];
    // A loaded step has its source instead of its file, so the names come from the document.
    let definition = rewritten.get("lab.yaml").and_then(|text| parse_lab(text));
    texts.extend(definition.iter().flat_map(named_files));
    texts.extend(rewritten.iter().filter(|(name, _)| name.ends_with(".md")).map(|(_, page)| page.clone()));
    texts
}

/// Reads a file. A Markdown page loses the parts that are not meant for the reader.
fn read_for(reader: Reader, source: &dyn Files, path: &str) -> Result<Vec<u8>, HandoutError> {
    let bytes = read(source, path)?;
    if path.ends_with(".md")
        && let Ok(page) = str::from_utf8(&bytes)
    {
        return Ok(Page::parse(page).markdown_for(reader).into_bytes());
    }
    Ok(bytes)
}

/// Resolves the links of a lab's pages that lead to files outside the handout. A file outside the labs, such as a shared
/// picture, is added. Any other link loses its target, because a lab with a broken link does not load.
pub(crate) fn resolve_links(
    source: &dyn Files,
    lab: &LabFolder,
    labs: &[&Path],
    files: &mut BTreeMap<String, Vec<u8>>,
) {
    let folder = lab.dir.to_string_lossy();
    for language in lab.readme.keys() {
        let path = format!("{folder}/{}", language.markdown_file("README"));
        let Some(mut page) = files.get(&path).map(|page| String::from_utf8_lossy(page).into_owned()) else {
            continue;
        };
        for link in Page::parse(&page).links.into_iter().rev() {
            let Some(file) = target(&folder, &link).filter(|file| !files.contains_key(file)) else {
                continue;
            };
            let is_shared =
                !file.ends_with(".md") && !labs.iter().any(|lab| Path::new(&file).starts_with(lab));
            match source.read(&file) {
                Ok(bytes) if is_shared => {
                    files.insert(file, bytes);
                }
                _ => page.replace_range(link.span, "#"),
            }
        }
        files.insert(path, page.into_bytes());
    }
}

/// Returns the skeletons and the files of all steps, including those of trials, in a part of `lab.yaml`.
fn named_files(value: &Value) -> Vec<String> {
    match value {
        Value::Array(items) => items.iter().flat_map(named_files).collect(),
        Value::Object(fields) => {
            let names = [&value["skeleton"], &value["file"]].into_iter().filter_map(Value::as_str);
            // An absolute path is a file of a node.
            let names = names.filter(|name| !name.starts_with('/'));
            names.map(str::to_owned).chain(fields.values().flat_map(named_files)).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the path of the file that a link in `folder` leads to.
fn target(folder: &str, link: &Link) -> Option<String> {
    within(folder, &link.file()?)
}

/// Adds the file `name` to `found`, or all files below it if it is a folder.
fn list_files(source: &dyn Files, folder: &str, name: String, found: &mut Vec<String>) {
    let path = format!("{folder}/{name}");
    let entries = source.list(&path);
    let is_special =
        || source.read(&path).is_err_and(|error| error.kind() == std::io::ErrorKind::InvalidInput);
    if entries.is_empty() && !is_special() {
        found.push(name);
        return;
    }
    for entry in entries {
        list_files(source, folder, format!("{name}/{entry}"), found);
    }
}

/// Whether a file is a backup or somebody's submission, which a handout never has.
fn is_leftover(name: &str) -> bool {
    let is_submission = name.rsplit('/').next() == Some("submission.yaml") && name != "start/submission.yaml";
    is_submission || BACKUP_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// Whether a text contains the path of a file or of one of its folders, as in `kubectl apply -f manifests`.
fn mentions(text: &str, file: &str) -> bool {
    let mut folders = file.match_indices('/').map(|(end, _)| &file[..end]);
    contains_path(text, file) || folders.any(|folder| mentions_folder(text, folder))
}

/// Whether a text refers to a whole folder. Its bare name may be an ordinary word, so it counts only as the whole text,
/// as the argument of a command, or with a slash.
fn mentions_folder(text: &str, folder: &str) -> bool {
    let is_argument = ["-f", "-k", "cd"].iter().any(|word| {
        let argument = format!("{word} {folder}");
        contains_path(text, &argument) && !text.contains(&format!("{argument}/"))
    });
    text == folder || is_argument || contains_path(text, &format!("{folder}/"))
}

/// Whether a text contains a path that is not a part of a longer name. A full stop may follow it.
fn contains_path(text: &str, path: &str) -> bool {
    let is_in_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
    text.match_indices(path).any(|(start, _)| {
        let after = text[start + path.len()..].trim_start_matches('.');
        !text[..start].ends_with(is_in_name) && !after.starts_with(is_in_name)
    })
}

/// Returns the outermost folder of a file that has nothing in the handout, or else the file.
fn outermost_unused(files: &BTreeMap<String, Vec<u8>>, lab_folder: &str, name: &str) -> String {
    let mut folders = name.match_indices('/').map(|(end, _)| format!("{lab_folder}/{}", &name[..=end]));
    let unused = folders.find(|folder| !files.keys().any(|path| path.starts_with(folder)));
    unused.unwrap_or_else(|| format!("{lab_folder}/{name}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skeletons_and_the_files_of_steps_are_needed() {
        let lab = "cluster: {programs: {a: {skeleton: a.js}}}\n\
            tasks: [{checks: [{trial: {program: a, setup: [{program: {name: b, file: b.js}}, {apply: {file: c.yaml}}]}}]}]";
        assert_eq!(named_files(&parse_lab(lab).unwrap()), ["a.js", "b.js", "c.yaml"]);
    }

    #[test]
    fn a_file_is_mentioned_by_its_path_or_its_folder() {
        for text in
            ["Apply `app/web.yaml`.", "-f ./app/web.yaml", "app/web.yaml을", "see app/", "apply -k app\n"]
        {
            assert!(mentions(text, "app/web.yaml"), "{text}");
        }
        for text in
            ["the app", "web.yaml", "my-app/web.yaml", "-f app/db.yaml", "app/web.yaml.old", "-f apps"]
        {
            assert!(!mentions(text, "app/web.yaml"), "{text}");
        }
    }
}
