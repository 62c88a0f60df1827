//! Reads a student's work from the folder of a class, for the server and for grading. Nothing here writes.
//!
//! ```text
//! LAB.work.jsonl                    the records, with their receipts
//! LAB.labkit.json                   release 0.1.0: the journal that counted
//! other/LAB.latest.labkit.json      release 0.1.0: a later journal that did not count
//! other/LAB.REVISION.labkit.json    release 0.1.0: a journal from a conflict
//! ```
//!
//! Each journal becomes an entry, and the stamp in its first line becomes the entry's receipt.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use jiff::SignedDuration;
use labkit_text::{Language, Text, text};
use labkit_work::{
    Changes, FileError, HomeFiles, Journal, Merged, Origin, Placement, Receipt, Work, WorkError, WorkFile,
};

/// The time for work that was sent in the last moment of an exam to arrive.
pub const EXAM_GRACE: SignedDuration = SignedDuration::from_secs(5);

/// A journal does not name its computer, so the files of all journals belong to this one.
const JOURNAL_COMPUTER: &str = "journal";
/// The computer of the journals that the student has not continued.
const ASIDE_COMPUTER: &str = "journal-aside";

const RECORDS_SUFFIX: &str = ".work.jsonl";
const JOURNAL_SUFFIX: &str = ".labkit.json";
const OTHER_FOLDER: &str = "other";
const LATEST: &str = "latest";

const STAMP_START: &[u8] = br#"{"class":"#;
/// More than the size of a stamp, in bytes.
const STAMP_BYTES_MAX: u64 = 512;

/// A student's work in one lab, as the folder of a class has it.
#[derive(Debug)]
pub struct ClassWork {
    pub work: Work,
    /// A warning for each file that could not be read completely.
    pub damage: Vec<Text>,
    /// Whether the file of records is damaged, or lacks a journal.
    pub needs_rewrite: bool,
}

struct JournalFile {
    lab: String,
    path: PathBuf,
    is_from_conflict: bool,
}

pub fn work_file(student_folder: &Path, lab: &str) -> WorkFile {
    WorkFile { path: student_folder.join(format!("{lab}{RECORDS_SUFFIX}")) }
}

/// Lists the labs in which a student has work.
pub fn labs(student_folder: &Path) -> io::Result<BTreeSet<String>> {
    let mut labs: BTreeSet<String> = files_ending_in(student_folder, RECORDS_SUFFIX)?.into_keys().collect();
    labs.extend(journal_files(student_folder)?.into_iter().map(|file| file.lab));
    Ok(labs)
}

/// Lists the files that [`read`] reads. The first one has the work that counts.
pub fn files(student_folder: &Path, lab: &str) -> io::Result<Vec<PathBuf>> {
    let journals = journal_files(student_folder)?.into_iter().filter(|file| file.lab == lab);
    let records = Some(work_file(student_folder, lab).path).filter(|path| path.exists());
    Ok(records.into_iter().chain(journals.map(|file| file.path)).collect())
}

/// Reads all work in one lab. Records of a newer release or of another lab are an error of the kind `InvalidData`.
pub fn read(student_folder: &Path, lab: &str) -> io::Result<ClassWork> {
    let mut stored = read_records(&work_file(student_folder, lab), lab)?;
    let mut journals = Vec::new();
    for file in journal_files(student_folder)?.into_iter().filter(|file| file.lab == lab) {
        journals.push((read_stamp(&file.path)?, file));
    }
    journals.sort_by_key(|(receipt, file)| (file.is_from_conflict, *receipt));
    for (receipt, file) in journals {
        let work = &mut stored.work;
        let receipts: Vec<_> = work.entries().map(|(id, _)| work.receipt(id)).collect();
        if receipt.is_some() && receipts.contains(&receipt) {
            continue;
        }
        let is_latest = !file.is_from_conflict && receipts.iter().all(|earlier| *earlier < receipt);
        let placement = if is_latest { Placement::Latest } else { Placement::Aside };
        let journal = serde_json::from_slice(&fs::read(&file.path)?).map_err(WorkError::from);
        match journal.and_then(|journal| import(work, journal, placement, receipt)) {
            Ok(changes) => stored.needs_rewrite |= !changes.is_empty(),
            Err(error) => stored.damage.push(error.message(name_of(&file.path))),
        }
    }
    Ok(stored)
}

/// Adds a journal. Its files become the student's only if the student continues with it.
fn import(
    work: &mut Work,
    mut journal: Journal,
    placement: Placement,
    receipt: Option<Receipt>,
) -> Result<Changes, WorkError> {
    let computer = match placement {
        Placement::Latest => JOURNAL_COMPUTER,
        Placement::Aside => {
            journal.files = HomeFiles::default();
            journal.header.secret = None;
            ASIDE_COMPUTER
        }
    };
    let (_, mut changes) = work.import(&journal, Origin { computer, placement, receipt })?;
    // The order of arrival decides, whatever the clocks of the student's computers say.
    changes.extend(work.replace_files_of(computer, &journal.files, journal.header.at));
    Ok(changes)
}

/// Reads the file of records, and describes any damage to it.
fn read_records(file: &WorkFile, lab: &str) -> io::Result<ClassWork> {
    let mut work = Work::new(lab);
    let merged = merge_file(file, &mut work)?;
    let mut lost = merged.damaged + merged.orphans;
    let needs_rewrite = lost > 0;
    let mut path = file.path.clone();
    if lost == 0 && file.damaged_path().exists() {
        // A rewrite has set the damaged file aside. The records behind the damage are missing until it is repaired.
        path = file.damaged_path();
        lost = merge_file(&WorkFile { path: path.clone() }, &mut work.clone())?.orphans;
    }
    let mut damage = Vec::new();
    // A first save on a full disk also leaves an empty file, and the student has work in that case too.
    if fs::metadata(&file.path).is_ok_and(|metadata| metadata.len() == 0) {
        damage.push(text!(
            "{file} is empty; the student's computer sends the work again when it next connects",
            file = name_of(&file.path)
        ));
    } else if lost > 0 {
        damage.push(text!(
            "{file} is damaged (unreadable records: {lost}); the student's computer sends them again when it next connects",
            file = name_of(&path)
        ));
    }
    Ok(ClassWork { work, damage, needs_rewrite })
}

fn merge_file(file: &WorkFile, work: &mut Work) -> io::Result<Merged> {
    file.read_into(work).map_err(|error| match error {
        FileError::Read(error) => error,
        FileError::Content(error) => {
            let message = error.message(Text::plain(format!("{}{RECORDS_SUFFIX}", work.lab())));
            io::Error::new(ErrorKind::InvalidData, message.for_language(Language::En).to_owned())
        }
    })
}

/// Reads the receipt that the server has stamped into a journal's first line. Returns `None` for a journal that the
/// instructor has copied into the folder.
fn read_stamp(path: &Path) -> io::Result<Option<Receipt>> {
    let mut start = Vec::new();
    File::open(path)?.take(STAMP_BYTES_MAX).read_to_end(&mut start)?;
    let line = start.split(|byte| *byte == b'\n').next();
    let stamp = line.and_then(|line| line.strip_prefix(STAMP_START)?.strip_suffix(b","));
    Ok(stamp.and_then(|stamp| serde_json::from_slice(stamp).ok()))
}

fn journal_files(student_folder: &Path) -> io::Result<Vec<JournalFile>> {
    let mut files = Vec::new();
    for (lab, path) in files_ending_in(student_folder, JOURNAL_SUFFIX)? {
        files.push(JournalFile { lab, path, is_from_conflict: false });
    }
    for (stem, path) in files_ending_in(&student_folder.join(OTHER_FOLDER), JOURNAL_SUFFIX)? {
        if let Some((lab, version)) = stem.rsplit_once('.') {
            files.push(JournalFile { lab: lab.to_owned(), path, is_from_conflict: version != LATEST });
        }
    }
    Ok(files)
}

/// Returns paths by their names without the suffix. A missing folder is empty.
fn files_ending_in(folder: &Path, suffix: &str) -> io::Result<BTreeMap<String, PathBuf>> {
    let mut files = BTreeMap::new();
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(files),
        entries => entries?,
    };
    for entry in entries {
        let entry = entry?;
        if let Some(stem) = entry.file_name().to_string_lossy().strip_suffix(suffix) {
            files.insert(stem.to_owned(), entry.path());
        }
    }
    Ok(files)
}

fn name_of(path: &Path) -> Text {
    Text::plain(path.display().to_string())
}
