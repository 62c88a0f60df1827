//! Writes an imported course or lab. Edits of the files that an author works on are merged with the new import, and any
//! other file that was edited stays as it is.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use labkit_course::Files as _;
use labkit_draft::template::schema_line;
use labkit_draft::workshop::{Names, Output};
use labkit_draft::{LabFiles, Update};
use labkit_files::{Files, OutputFolder, replace_files};
use labkit_local::course_files::FolderFiles;
use labkit_local::storage::files::folder_failure;
use labkit_screen::{Failure, cannot_read};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

pub(super) const RECORD: &str = ".labkit-import.json";

/// The list of the files that are not merged.
const COPIES: &str = ".labkit-import-files";

/// What the last import has written.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Record {
    /// The id of a course. A lab has none.
    pub id: Option<String>,
    pub names: Names,
    /// The texts that the author's edits are relative to, by their folders and their names.
    pub merged: BTreeMap<String, BTreeMap<String, String>>,
}

pub(super) struct Target<'a> {
    pub folder: &'a Path,
    /// The absolute path of the folder with the schemas for editors.
    pub schemas: &'a Path,
    pub record: Record,
}

impl Record {
    /// Returns `None` if the folder was not imported.
    pub fn read(folder: &Path) -> Result<Option<Record>, Failure> {
        let path = folder.join(RECORD);
        match fs::read(&path) {
            Ok(bytes) => serde_json::from_slice(&bytes).map_err(|error| cannot_read(&path, &error.into())),
            Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => Ok(None),
            Err(error) => Err(cannot_read(&path, &error)),
        }
    }
}

impl Target<'_> {
    /// Writes the output with the files that it copies from `source`, and the `others`. Returns a warning for each file whose
    /// edits are in the way.
    pub fn write(
        mut self,
        output: &Output,
        source: &FolderFiles,
        others: Files,
    ) -> Result<Vec<Text>, Failure> {
        let mut merged: BTreeMap<String, LabFiles> = BTreeMap::new();
        let mut copies = Files::new();
        for (path, content) in &output.files {
            let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
            let is_of_lesson =
                folder.is_empty() || output.lessons.iter().any(|lesson| folder == lesson.folder());
            if is_of_lesson {
                merged
                    .entry(folder.to_owned())
                    .or_default()
                    .insert(name.to_owned(), self.with_schema(path, content));
            } else {
                copies.insert(path.into(), content.clone());
            }
        }
        for (path, original) in &output.copies {
            copies.insert(
                path.into(),
                source.read(original).map_err(|error| cannot_read(Path::new(original), &error))?,
            );
        }
        self.record
            .names
            .extend(output.lessons.iter().map(|lesson| (lesson.file.clone(), lesson.name.clone())));
        let mut warnings = self.merge(merged, others)?;
        let kept =
            OutputFolder::new(self.folder, COPIES).write_around_conflicts(&copies).map_err(folder_failure)?;
        warnings.extend(kept.iter().map(|path| {
            text!("You have edited {file}, so it is unchanged. To get the new version, delete it and import again.", file = path.display())
        }));
        Ok(warnings)
    }

    fn with_schema(&self, path: &str, content: &[u8]) -> Vec<u8> {
        let target = self.folder.join(path);
        match ["course", "lab"].into_iter().find(|kind| target.ends_with(format!("{kind}.yaml"))) {
            Some(kind) => [schema_line(kind, &target, self.schemas).as_bytes(), b"\n", content].concat(),
            None => content.to_vec(),
        }
    }

    /// Merges each folder on its own, so that a conflict in one lesson does not keep old files in the others.
    fn merge(&self, drafts: BTreeMap<String, LabFiles>, mut new: Files) -> Result<Vec<Text>, Failure> {
        let mut warnings = Vec::new();
        let mut old = Files::new();
        let mut record = Record { merged: BTreeMap::new(), ..self.record.clone() };
        for folder in drafts.keys().chain(self.record.merged.keys()).collect::<BTreeSet<_>>() {
            let inside = |name: &str| Path::new(folder).join(name);
            let earlier = self.record.merged.get(folder).into_iter().flatten();
            let earlier = earlier.map(|(name, text)| (name.clone(), text.clone().into_bytes())).collect();
            let read = RefCell::new(Files::new());
            let update =
                Update::new(drafts.get(folder).unwrap_or(&LabFiles::new()), &earlier, None, |name| {
                    let content = fs::read(self.folder.join(inside(name))).ok()?;
                    read.borrow_mut().insert(inside(name), content.clone());
                    Some(content)
                });
            new.extend(update.files.into_iter().map(|(name, content)| (inside(&name), content)));
            // Replace only the versions that were merged, because the author may save a file at any time.
            let is_replaced = |path: &PathBuf| {
                new.contains_key(path) || update.obsolete.iter().any(|name| inside(name) == *path)
            };
            old.extend(read.into_inner().into_iter().filter(|(path, _)| is_replaced(path)));
            for (name, beside) in &update.conflicts {
                let [file, beside] =
                    [name, beside].map(|name| self.folder.join(inside(name)).display().to_string());
                warnings.push(text!(
                    "You have edited {file} where the new draft differs too, so it is unchanged. Copy what is new from {beside}, because the lab's other files may need it."
                ));
            }
            let texts = update
                .base
                .into_iter()
                .map(|(name, content)| (name, String::from_utf8_lossy(&content).into_owned()));
            record.merged.insert(folder.clone(), texts.collect());
        }
        record.merged.retain(|_, texts| !texts.is_empty());
        old.extend(fs::read(self.folder.join(RECORD)).ok().map(|content| (RECORD.into(), content)));
        new.insert(RECORD.into(), serde_json::to_vec_pretty(&record).expect("the record is plain data"));
        replace_files(self.folder, &old, &new).map_err(folder_failure)?;
        Ok(warnings)
    }
}
