//! Lists the submissions in a folder or ZIP file that was downloaded from a learning platform.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use labkit_course::LabFolder;
use labkit_reports::report::{Platform, Source};
use labkit_submissions::file_tree::{Entry, EntryKind, FileTree, Location};
use labkit_submissions::manifests::object_names;
use labkit_submissions::names::{PlatformName, is_export, student_of_file};
use labkit_submissions::printable::readable;
use labkit_submissions::roster::Student;
use labkit_submissions::sources::is_source;
use labkit_submissions::survey::{Outline, survey};
use labkit_submissions::{
    UNSUPPORTED_ARCHIVES, has_several_authors, has_submissions, is_in_several_folders, is_submission,
    is_submission_file, is_submission_name,
};

use crate::gradescope_export::{METADATA, METADATA_MAX, Metadata};

/// Endings of files that count as submissions without a folder. The archive formats in `UNSUPPORTED_ARCHIVES` count,
/// too; their reports name the problem.
const SUBMISSION_ENDINGS: [&str; 6] = [".yaml", ".yml", ".yaml.txt", ".yml.txt", ".js", ".zip"];

/// Maximum number of entries whose manifests are compared, to tell a class from one student.
const ENTRIES_COMPARED_MAX: usize = 10;

/// The content of a download.
#[derive(Debug, Default)]
pub struct Download {
    pub(crate) uploads: Vec<Upload>,
    /// Files that are not submissions.
    pub ignored: Vec<PathBuf>,
}

/// The files of one student in a download.
#[derive(Debug, Clone)]
pub(crate) struct Upload {
    pub source: Source,
    /// A folder or a file, possibly within a ZIP file: `class.zip/kim`.
    pub path: PathBuf,
    /// The student's other files, if the platform saves the files of all students in one folder.
    pub beside: Vec<OsString>,
    /// The folder of the student in the folder of a class, or those of a team's members.
    pub class_folders: Vec<PathBuf>,
    /// The beginning and the end of each of the student's sittings, if the lab is an exam of a class.
    pub sittings: Vec<(Timestamp, Timestamp)>,
    /// The student as Gradescope describes them, followed by the other members of the group.
    pub submitters: Vec<Student>,
    /// A number of the platform that grows with every upload, or 0.
    pub sequence: u64,
    /// Whether the download does not name the student.
    pub is_anonymous: bool,
}

/// A folder that contains submissions, on disk or in a ZIP file.
struct Folder {
    /// Path on disk, which may lead into a ZIP file.
    path: PathBuf,
    tree: FileTree,
    /// Path within `tree`.
    at: PathBuf,
    entries: Vec<Entry>,
    /// The endings of a controller's files, such as `.py`. They count beside [`SUBMISSION_ENDINGS`].
    command_endings: Vec<String>,
}

/// What the files of one submission have in common, if a platform saves those of all students in one folder.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct UploadKey {
    name: String,
    number: Option<String>,
    submitted: Option<String>,
}

impl UploadKey {
    fn of(source: &Source) -> UploadKey {
        UploadKey {
            name: source.name.clone(),
            number: source.number.clone(),
            submitted: source.submitted.clone(),
        }
    }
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

impl Download {
    /// Finds the submissions in a folder or ZIP file: those of a class, or a single one. `student` names its student.
    pub fn open(path: &Path, lab: &str, student: Option<&str>) -> Result<Download, ClassError> {
        Download::of_folder(Folder::open(path)?, lab, student)
    }

    /// Like [`Download::open`]. If the lab takes a controller in another language, a file such as `kim.py` counts, too.
    pub fn of_lab(path: &Path, lab: &LabFolder, student: Option<&str>) -> Result<Download, ClassError> {
        let ending = |file: &String| Some(file[file.rfind('.')?..].to_lowercase());
        let command_endings = lab.command_files.keys().filter_map(ending).collect();
        Download::of_folder(Folder { command_endings, ..Folder::open(path)? }, lab.name(), student)
    }

    fn of_folder(folder: Folder, lab: &str, student: Option<&str>) -> Result<Download, ClassError> {
        if folder.is_single_submission(lab, student.is_some())? {
            let source =
                student.map_or_else(|| folder.source(), |student| source_named(&readable(student.as_ref())));
            return Ok(Download { uploads: vec![Upload::new(source, folder.path)], ignored: Vec::new() });
        }
        if student.is_some() {
            return Err(ClassError::SeveralStudents);
        }
        let download = folder.skip_outer_folders(Some(lab))?.list()?;
        if download.uploads.is_empty() { Err(ClassError::NoSubmissions) } else { Ok(download) }
    }

    /// Opens the submission in Gradescope's autograder. `metadata` is the content of `submission_metadata.json`.
    pub fn of_autograder(path: &Path, metadata: &[u8]) -> Result<Download, ClassError> {
        let metadata = Metadata::of_autograder(metadata)?;
        let path = Folder::open(path)?.path;
        // All members of a group see the same results.
        let uploads: Vec<Upload> =
            gradescope_uploads(&metadata, "submission", &path).into_iter().take(1).collect();
        if uploads.is_empty() {
            Err(ClassError::NoSubmissions)
        } else {
            Ok(Download { uploads, ignored: Vec::new() })
        }
    }

    /// Lists a folder or ZIP file, whatever labs it is for. Outer folders are skipped if they contain a whole class.
    pub(crate) fn of_any_lab(path: &Path) -> io::Result<Download> {
        Folder::open(path)?.skip_outer_folders(None)?.list()
    }

    /// Lists a folder or ZIP file as it is.
    pub(crate) fn of_entries(path: &Path) -> io::Result<Download> {
        Folder::open(path)?.list()
    }
}

impl Upload {
    pub fn new(source: Source, path: PathBuf) -> Upload {
        Upload {
            source,
            path,
            beside: Vec::new(),
            class_folders: Vec::new(),
            sittings: Vec::new(),
            submitters: Vec::new(),
            sequence: 0,
            is_anonymous: false,
        }
    }

    pub fn file_name(&self) -> String {
        readable(self.path.file_name().unwrap_or_default())
    }

    pub fn survey(&self) -> Vec<Outline> {
        survey(&self.path, &self.beside)
    }

    /// Takes the name from the submission itself, if the file still has the name that labkit gave it.
    fn name_after_its_author(&mut self) {
        let Some(Outline { lab, student, .. }) = self.survey().into_iter().next() else { return };
        if self.source.name.eq_ignore_ascii_case("submission") || Some(&self.source.name) == lab.as_ref() {
            self.source.name = student.map_or_else(|| self.file_name(), |id| readable(id.as_ref()));
            self.is_anonymous = true;
        }
    }
}

fn source_named(name: &str) -> Source {
    Source { name: name.to_owned(), ..Source::default() }
}

impl Folder {
    fn open(path: &Path) -> io::Result<Folder> {
        let is_in_archive = path.ancestors().skip(1).any(Path::is_file);
        let path = if is_in_archive { std::path::absolute(path)? } else { path.canonicalize()? };
        let Location { mut tree, inside: mut at, kind } = FileTree::locate(&path)?;
        if kind != EntryKind::Folder {
            if !at.to_string_lossy().to_lowercase().ends_with(".zip") {
                return Err(io::ErrorKind::NotADirectory.into());
            }
            tree = tree.archive(&at)?;
            at = PathBuf::new();
        }
        let entries = tree.entries(&at)?;
        Ok(Folder { path, tree, at, entries, command_endings: Vec::new() })
    }

    /// Whether the folder is a single submission. If the student is named, every folder without submissions counts as
    /// one.
    fn is_single_submission(&self, lab: &str, is_named: bool) -> io::Result<bool> {
        if is_named {
            return Ok(is_submission(&self.tree, &self.at, lab)? || !has_submissions(&self.tree, &self.at)?);
        }
        Ok(is_submission(&self.tree, &self.at, lab)?
            && !has_several_authors(&self.tree, &self.at, &self.entries))
    }

    /// Returns the student in the name of a single submission.
    fn source(&self) -> Source {
        let name = self.path.file_name().map(readable).unwrap_or_else(|| "submission".to_owned());
        match (PlatformName::of_folder(&name), &self.tree) {
            (Some(parts), _) => parts.source,
            (None, FileTree::Archive(_)) => source_named(student_of_file(&name)),
            (None, FileTree::Folder(_)) => source_named(&name),
        }
    }

    /// Skips outer folders that unpacking an archive has created.
    fn skip_outer_folders(self, lab: Option<&str>) -> io::Result<Folder> {
        let mut path = self.path.clone();
        let mut at = self.at.clone();
        let mut entries = self.entries.clone();
        while let [Entry { name, kind: EntryKind::Folder }] = entries.as_slice() {
            path.push(name);
            at.push(name);
            entries = self.tree.entries(&at)?;
            // Without a lab, a student's folder is recognized by taking one of its several subfolders for the lab.
            let mut folders = entries.iter().filter(|entry| entry.kind == EntryKind::Folder);
            let lab = lab.or_else(|| folders.nth(1)?.name.to_str()).unwrap_or_default();
            let is_named_by_platform =
                PlatformName::of_folder(&readable(at.file_name().unwrap_or_default())).is_some();
            if is_named_by_platform
                || (is_submission(&self.tree, &at, lab)? && !has_several_authors(&self.tree, &at, &entries))
            {
                break;
            }
            if self.is_class(&at, &entries)? {
                return Ok(Folder { path, at, entries, ..self });
            }
        }
        Ok(self)
    }

    /// Whether a folder contains submissions of several students.
    fn is_class(&self, at: &Path, entries: &[Entry]) -> io::Result<bool> {
        let has_owner =
            |entry: &Entry| entry.name == METADATA || PlatformName::of_file(&readable(&entry.name)).is_some();
        let is_program = |name: &str| is_source(name) || self.has_command_ending(name);
        let is_work = |entry: &&Entry| {
            let name = entry.name.to_string_lossy().to_lowercase();
            entry.kind == EntryKind::File
                && (name.ends_with(".zip")
                    || is_program(&name)
                    || is_submission_file(&self.tree, &at.join(&entry.name)))
        };
        Ok(entries.iter().any(has_owner)
            || has_submissions(&self.tree, at)?
            || is_in_several_folders(&self.tree, at, is_program)?
            || entries.iter().filter(is_work).take(2).count() > 1
            || self.repeats_objects(at, entries))
    }

    /// Whether most of the first entries define a Kubernetes object that another one defines, too. That is so for
    /// the homework of several students, but not for the files of one.
    fn repeats_objects(&self, at: &Path, entries: &[Entry]) -> bool {
        let folder = self.path.join(at.strip_prefix(&self.at).unwrap_or(at));
        let names =
            entries.iter().take(ENTRIES_COMPARED_MAX).map(|entry| object_names(&folder.join(&entry.name)));
        let names: Vec<_> = names.filter(|names| !names.is_empty()).collect();
        let is_repeated =
            |one: &&BTreeSet<String>| names.iter().filter(|other| !one.is_disjoint(other)).count() > 1;
        names.iter().filter(is_repeated).count() * 2 > names.len()
    }

    /// Returns every submission with its student. A link counts as a submission, so that its student gets a report. The
    /// worker refuses to read it.
    fn list(&self) -> io::Result<Download> {
        let gradescope = self.gradescope_metadata()?;
        let platform = |entry: &Entry| PlatformName::of_folder(&readable(&entry.name))?.source.platform;
        let is_of_brightspace = self.entries.first().and_then(platform) == Some(Platform::Brightspace);
        let mut uploads = Vec::new();
        let mut ignored = Vec::new();
        // A platform may save several files of one student beside each other. They are one submission.
        let mut by_student: BTreeMap<UploadKey, Upload> = BTreeMap::new();
        let has_several_authors = has_several_authors(&self.tree, &self.at, &self.entries);
        for entry in self.entries.iter().filter(|entry| entry.name != METADATA) {
            let name = readable(&entry.name);
            let path = self.path.join(&entry.name);
            let is_folder = matches!(entry.kind, EntryKind::Folder | EntryKind::Link);
            let gradescope_group =
                gradescope.get(&name).map(|metadata| gradescope_uploads(metadata, &name, &path));
            if let Some(group) = gradescope_group.filter(|group| !group.is_empty()) {
                uploads.extend(group);
            } else if is_folder {
                uploads.push(match PlatformName::of_folder(&name) {
                    Some(parts) => Upload { sequence: parts.upload, ..Upload::new(parts.source, path) },
                    None => Upload::new(source_named(&name), path),
                });
            } else if let Some(PlatformName { source, upload: sequence, file }) = PlatformName::of_file(&name)
            {
                let upload = by_student
                    .entry(UploadKey::of(&source))
                    .and_modify(|upload| upload.beside.push(entry.name.clone()))
                    .or_insert_with(|| Upload::new(source, path));
                if is_submission_name(file) {
                    upload.source.upload = Some(name.clone());
                }
                upload.sequence = upload.sequence.max(sequence);
            } else if entry.kind == EntryKind::File
                && (has_submission_ending(&name) || self.has_command_ending(&name))
            {
                let mut upload = Upload::new(source_named(student_of_file(&name)), path);
                if has_several_authors && is_submission_name(&name) {
                    upload.name_after_its_author();
                }
                uploads.push(upload);
            } else if !(name == "index.html" && is_of_brightspace) {
                ignored.push(path);
            }
        }
        let mut uploads = without_text_fields(uploads);
        uploads.extend(by_student.into_values());
        mark_hidden_names(&mut uploads);
        Ok(Download { uploads, ignored })
    }

    fn has_command_ending(&self, name: &str) -> bool {
        self.command_endings.iter().any(|ending| name.to_lowercase().ends_with(ending))
    }

    /// Reads the metadata of a Gradescope export, by the name of each submission's folder. It is empty for any
    /// other download.
    fn gradescope_metadata(&self) -> io::Result<BTreeMap<String, Metadata>> {
        let is_submission_folder =
            |entry: &Entry| entry.name.to_string_lossy().starts_with("submission_") && entry.name != METADATA;
        if !self.entries.iter().any(|entry| entry.name == METADATA)
            || !self.entries.iter().any(is_submission_folder)
        {
            return Ok(BTreeMap::new());
        }
        Metadata::parse(&self.tree.read(&self.at.join(METADATA), METADATA_MAX)?)
    }
}

/// Returns the upload of each member of the group that has submitted a folder such as `submission_9001`.
fn gradescope_uploads(metadata: &Metadata, folder: &str, path: &Path) -> Vec<Upload> {
    let students = metadata.students();
    let sequence = folder.rsplit('_').next().and_then(|number| number.parse().ok()).unwrap_or(0);
    let upload = |(index, student): (usize, &Student)| {
        let source = Source {
            name: if student.name.is_empty() { student.id.clone() } else { student.name.clone() },
            platform: Some(Platform::Gradescope),
            number: Some(student.id.clone()),
            submitted: metadata.created_at.clone(),
            group: (students.len() > 1).then(|| folder.to_owned()),
            ..Source::default()
        };
        let submitters = [&students[index..], &students[..index]].concat();
        Upload { submitters, sequence, ..Upload::new(source, path.to_owned()) }
    };
    students.iter().enumerate().map(upload).collect()
}

/// Marks the uploads whose student the platform hides. Moodle gives all of them its word for "participant".
fn mark_hidden_names(uploads: &mut [Upload]) {
    let of_moodle = uploads.iter().filter(|upload| upload.source.platform == Some(Platform::Moodle));
    let names: BTreeSet<&str> = of_moodle.map(|upload| upload.source.name.as_str()).collect();
    let has_one_word = names.len() == 1 && names.iter().all(|name| !name.contains(' '));
    for upload in uploads {
        upload.is_anonymous |= match upload.source.platform {
            Some(Platform::Canvas) => upload.source.number.is_none(),
            Some(Platform::Moodle) => has_one_word || upload.source.name == "Participant",
            _ => false,
        };
    }
}

/// Removes the folders that Moodle creates for its online text field, for students who have submitted files, too.
fn without_text_fields(mut uploads: Vec<Upload>) -> Vec<Upload> {
    let is_text_field = |upload: &Upload| upload.file_name().contains("_assignsubmission_onlinetext");
    let student = |upload: &Upload| (upload.source.name.clone(), upload.source.number.clone());
    let with_files: BTreeSet<_> =
        uploads.iter().filter(|upload| !is_text_field(upload)).map(student).collect();
    uploads.retain(|upload| !is_text_field(upload) || !with_files.contains(&student(upload)));
    uploads
}

fn has_submission_ending(name: &str) -> bool {
    let name = name.to_lowercase();
    is_export(&name)
        || SUBMISSION_ENDINGS.iter().chain(&UNSUPPORTED_ARCHIVES).any(|ending| name.ends_with(ending))
}
