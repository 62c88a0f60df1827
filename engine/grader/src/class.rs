//! Finds the submissions in a class's folder, and the student of each.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use labkit_lab::{Language, student_seed, text};

use crate::submission_files::file_tree::{Entry, EntryKind, FileTree};
use crate::submission_files::names::{Owner, owner_of_file, owner_of_folder, readable, student_of_file};
use crate::submission_files::{UNSUPPORTED_ARCHIVES, has_submissions, is_submission, is_submission_file};

/// Endings of files that count as submissions without a folder. The archive formats in `UNSUPPORTED_ARCHIVES` count,
/// too; their reports name the problem.
const SUBMISSION_ENDINGS: [&str; 5] = [".yaml", ".yml", ".yaml.txt", ".yml.txt", ".zip"];
/// Metadata that Gradescope adds to an export.
const GRADESCOPE_METADATA: &str = "submission_metadata.yml";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StudentSubmission {
    /// The student's name: printable, and unique in the class.
    pub student: String,
    /// A folder or a file, possibly within a ZIP file: `class.zip/kim`.
    pub(crate) folder: PathBuf,
    pub(crate) seed: u64,
    /// Notes for the report.
    pub(crate) notes: Vec<String>,
}

/// The content of a class's folder.
#[derive(Debug, Default)]
pub struct Class {
    /// Sorted by student.
    pub submissions: Vec<StudentSubmission>,
    /// Names of files that are not submissions.
    pub ignored: Vec<String>,
}

/// A folder that contains submissions, on disk or in a ZIP file.
struct Folder {
    /// Path on disk, which may lead into a ZIP file.
    path: PathBuf,
    tree: FileTree,
    /// Path within `tree`.
    at: PathBuf,
    entries: Vec<Entry>,
}

/// Why a folder cannot be graded.
#[derive(Debug)]
pub enum ClassError {
    Unreadable(io::Error),
    /// A student was named, but the folder has the submissions of several.
    SeveralStudents,
    NoSubmissions,
}

impl From<io::Error> for ClassError {
    fn from(error: io::Error) -> ClassError {
        ClassError::Unreadable(error)
    }
}

impl Class {
    /// Finds the submissions in a folder or ZIP file: those of a class, or a single one. `student` names its student.
    pub fn find(
        path: &Path,
        lab: &str,
        student: Option<&str>,
        language: Language,
    ) -> Result<Class, ClassError> {
        let folder = Folder::open(path)?;
        if folder.is_single_submission(lab, student.is_some())? {
            let student = readable(student.map_or_else(|| folder.student(), str::to_owned).as_ref());
            return Ok(Class {
                submissions: vec![StudentSubmission::new(lab, student, folder.path)],
                ignored: Vec::new(),
            });
        }
        if student.is_some() {
            return Err(ClassError::SeveralStudents);
        }
        let class = folder.skip_outer_folders(lab)?.class(lab, language)?;
        if class.submissions.is_empty() { Err(ClassError::NoSubmissions) } else { Ok(class) }
    }
}

impl Folder {
    fn open(path: &Path) -> io::Result<Folder> {
        let path = path.canonicalize()?;
        let (mut tree, mut at, kind) = FileTree::of(&path)?;
        if kind != EntryKind::Folder {
            if !at.to_string_lossy().to_lowercase().ends_with(".zip") {
                return Err(io::ErrorKind::NotADirectory.into());
            }
            tree = tree.archive(&at)?;
            at = PathBuf::new();
        }
        let entries = tree.entries(&at)?;
        Ok(Folder { path, tree, at, entries })
    }

    /// Whether the folder is a single submission. If the student is named, every folder without submissions counts as
    /// one.
    fn is_single_submission(&self, lab: &str, is_named: bool) -> io::Result<bool> {
        Ok(is_submission(&self.tree, &self.at, lab)? || (is_named && !has_submissions(&self.tree, &self.at)?))
    }

    /// Returns the student's name from the name of a single submission.
    fn student(&self) -> String {
        let name = self.path.file_name().map(readable).unwrap_or_else(|| "submission".to_owned());
        match (owner_of_folder(&name), &self.tree) {
            (Some(owner), _) => owner.student,
            (None, FileTree::Archive(_)) => student_of_file(&name).to_owned(),
            (None, FileTree::Folder(_)) => name,
        }
    }

    /// Skips outer folders that unpacking an archive has created.
    fn skip_outer_folders(self, lab: &str) -> io::Result<Folder> {
        let (mut path, mut at, mut entries) = (self.path.clone(), self.at.clone(), self.entries.clone());
        while let [Entry { name, kind: EntryKind::Folder }] = entries.as_slice() {
            path.push(name);
            at.push(name);
            entries = self.tree.entries(&at)?;
            if is_submission(&self.tree, &at, lab)? {
                break;
            }
            if self.is_class(&at, &entries)? {
                return Ok(Folder { path, tree: self.tree, at, entries });
            }
        }
        Ok(self)
    }

    /// Whether a folder contains submissions of several students.
    fn is_class(&self, at: &Path, entries: &[Entry]) -> io::Result<bool> {
        let has_owner = |entry: &Entry| owner_of_file(&readable(&entry.name)).is_some();
        let is_own = |entry: &&Entry| {
            let is_archive = entry.name.to_string_lossy().to_lowercase().ends_with(".zip");
            entry.kind == EntryKind::File
                && (is_archive || is_submission_file(&self.tree, &at.join(&entry.name)))
        };
        Ok(entries.iter().any(has_owner)
            || has_submissions(&self.tree, at)?
            || entries.iter().filter(is_own).take(2).count() > 1)
    }

    /// Returns every submission with its student. A link counts as a submission, so that its student gets a report. The
    /// worker refuses to read it.
    fn class(&self, lab: &str, language: Language) -> io::Result<Class> {
        let mut found: Vec<(Owner, &Entry)> = Vec::new();
        let mut ignored = Vec::new();
        let mut of_platforms = BTreeSet::new();
        for entry in &self.entries {
            let name = readable(&entry.name);
            let is_folder = matches!(entry.kind, EntryKind::Folder | EntryKind::Link);
            let owned =
                if is_folder { owner_of_folder(&name) } else { owner_of_file(&name).map(|(owner, _)| owner) };
            match owned {
                // A platform may save several files of one student beside each other. They are one submission.
                Some(owner) if is_folder || of_platforms.insert(owner.clone()) => found.push((owner, entry)),
                Some(_) => {}
                None if is_folder => found.push((Owner { student: name, number: None }, entry)),
                None if entry.kind == EntryKind::File && has_submission_ending(&name) => {
                    found.push((Owner { student: student_of_file(&name).to_owned(), number: None }, entry));
                }
                None => ignored.push(name),
            }
        }
        let mut class = Class {
            submissions: self.with_unique_names(&without_text_fields(found), lab, language),
            ignored,
        };
        class.submissions.sort_by(|a, b| a.student.cmp(&b.student));
        Ok(class)
    }

    /// Gives each submission a unique name. If students have the same name, a number or the file name is added. The
    /// variants still depend on the original name.
    fn with_unique_names(
        &self,
        found: &[(Owner, &Entry)],
        lab: &str,
        language: Language,
    ) -> Vec<StudentSubmission> {
        let mut same: BTreeMap<&str, usize> = BTreeMap::new();
        found.iter().for_each(|(owner, _)| *same.entry(&owner.student).or_default() += 1);
        let mut taken: BTreeSet<String> =
            same.iter().filter(|(_, count)| **count == 1).map(|(student, _)| (*student).to_owned()).collect();
        let submitted = found.iter().map(|(owner, entry)| {
            let student = &owner.student;
            let mut submitted = StudentSubmission::new(lab, student.clone(), self.path.join(&entry.name));
            let count = same[student.as_str()];
            if count > 1 {
                let number = owner.number.clone().unwrap_or_else(|| readable(&entry.name));
                let names = (1..).map(|nth| match nth {
                    1 => format!("{student} ({number})"),
                    _ => format!("{student} ({number}, {nth})"),
                });
                submitted.student = names.into_iter().find(|name| !taken.contains(name)).unwrap_or_default();
                taken.insert(submitted.student.clone());
                let note = text!(
                    "{count} submissions are named {student}; each is graded with the variants assigned to {student}",
                    "이름이 {student}인 제출물이 {count}개입니다. 모두 {student}의 것으로 채점했습니다"
                );
                submitted.notes.push(note.for_language(language).to_owned());
            }
            submitted
        });
        submitted.collect()
    }
}

/// Removes the folders that Moodle creates for its online text field, for students who have submitted files, too.
fn without_text_fields(found: Vec<(Owner, &Entry)>) -> Vec<(Owner, &Entry)> {
    let is_typed = |entry: &Entry| entry.name.to_string_lossy().contains("_assignsubmission_onlinetext");
    let with_files: BTreeSet<Owner> =
        found.iter().filter(|(_, entry)| !is_typed(entry)).map(|(owner, _)| owner.clone()).collect();
    found.into_iter().filter(|(owner, entry)| !is_typed(entry) || !with_files.contains(owner)).collect()
}

fn has_submission_ending(name: &str) -> bool {
    let name = name.to_lowercase();
    name != GRADESCOPE_METADATA
        && SUBMISSION_ENDINGS.iter().chain(&UNSUPPORTED_ARCHIVES).any(|ending| name.ends_with(ending))
}

impl StudentSubmission {
    fn new(lab: &str, student: String, folder: PathBuf) -> StudentSubmission {
        let seed = student_seed(lab, &student);
        StudentSubmission { student, folder, seed, notes: Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    const SUBMISSION: &str = "kind: Submission\nlab: lab\n";

    /// Creates a class with these files. A name that ends in `/` is a folder.
    fn class(files: &[&str]) -> (tempfile::TempDir, Class) {
        let dir = tempfile::tempdir().unwrap();
        for file in files {
            let path = dir.path().join(file);
            if file.ends_with('/') {
                fs::create_dir_all(path).unwrap()
            } else {
                fs::create_dir_all(path.parent().unwrap()).unwrap();
                fs::write(path, SUBMISSION).unwrap();
            }
        }
        let folder = Folder::open(dir.path()).unwrap().skip_outer_folders("lab").unwrap();
        let class = folder.class("lab", Language::En).unwrap();
        (dir, class)
    }

    #[track_caller]
    fn check(files: &[&str], students: &[&str]) -> Class {
        let (_dir, class) = class(files);
        let found: Vec<&str> = class.submissions.iter().map(|one| one.student.as_str()).collect();
        assert_eq!(found, students);
        class
    }

    #[test]
    fn a_class_lists_its_folders_in_order() {
        let dir = tempfile::tempdir().unwrap();
        for name in ["bob", "alice", ".git", "__MACOSX"] {
            fs::create_dir(dir.path().join(name)).unwrap();
        }
        fs::write(dir.path().join("grades.xlsx"), "").unwrap();
        std::os::unix::fs::symlink("alice", dir.path().join("dave")).unwrap();
        let class = Folder::open(dir.path()).unwrap().class("lab", Language::En).unwrap();
        let students: Vec<&str> = class.submissions.iter().map(|one| one.student.as_str()).collect();
        assert_eq!((students, class.ignored), (vec!["alice", "bob", "dave"], vec!["grades.xlsx".to_owned()]));
        assert_eq!(class.submissions[0].seed, student_seed("lab", "alice"));
    }

    #[test]
    fn students_are_found_in_platform_file_names() {
        let class = check(
            &[
                "Kim Minsu_17_assignsubmission_file_/submission.yaml",
                "Kim Minsu_17_assignsubmission_onlinetext_/onlinetext.html",
                "Lee Jiu_18_assignsubmission_file_/submission.yaml",
                "submission_metadata.yml",
            ],
            &["Kim Minsu", "Lee Jiu"],
        );
        assert_eq!(class.submissions[0].seed, student_seed("lab", "Kim Minsu"));
        let flat = [
            "kimminsu_17_1_submission.yaml",
            "kimminsu_17_2_note.yaml",
            "leejiu_LATE_18_3_submission-1.yaml",
        ];
        check(&flat, &["kimminsu", "leejiu"]);
        check(&["kim.yaml", "lee (1).yml", "park.zip", "choi.rar"], &["choi", "kim", "lee", "park"]);
    }

    #[test]
    fn students_with_the_same_name_are_graded_separately() {
        let class = check(
            &["Kim_17_assignsubmission_file_/a", "Kim_99_assignsubmission_file_/a", "lee/a", "lee.zip"],
            &["Kim (17)", "Kim (99)", "lee (lee)", "lee (lee.zip)"],
        );
        assert!(class.submissions.iter().all(|one| one.notes[0].starts_with("2 submissions are named ")));
        assert_eq!(class.submissions[0].seed, student_seed("lab", "Kim"));
        assert_eq!(class.submissions[0].seed, class.submissions[1].seed);
    }

    #[test]
    fn outer_folders_are_not_students() {
        check(&["handed-in/kim/submission.yaml", "handed-in/lee/a/submission.yaml"], &["kim", "lee"]);
        check(&["a/b/kim.yaml", "a/b/lee.yaml"], &["kim", "lee"]);
        check(&["kim/homework/submission.yaml"], &["kim"]);
        check(&["kim/submission.yaml", "kim/web.yaml"], &["kim"]);
        check(&["kim/lab/submission.yaml", "kim/web.yaml"], &["kim"]);
    }
}
