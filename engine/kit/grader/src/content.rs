//! Detects whether a submission has changed since it was graded. A submission is a folder, a file, or a part of an
//! archive.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use labkit_sim::seed::fnv1a;
use labkit_submissions::file_tree::{FileTree, Location};

/// Maximum number of files and folders in a digest. Larger submissions have no digest and are always graded again.
const ENTRIES_MAX: usize = 10_000;
/// Maximum size of all files of a folder that are read for its digest, in bytes.
const READ_MAX: u64 = 64 << 20;
/// The size in bytes above which a file is too large to be a manifest, so that its content may be left out.
const FILE_MAX: u64 = 1 << 20;
/// Files that operating systems create when a folder is opened.
const SYSTEM_FILES: [&str; 3] = [".DS_Store", "Thumbs.db", "desktop.ini"];

/// What a digest contains of a file in a folder that exceeds [`FILE_MAX`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LargeFiles {
    Size,
    /// A build can read any file.
    Content,
}

/// Returns the digests of all readable submissions, each given by its path and the student's files beside it.
/// Submissions in an archive that cannot be opened share its digest.
pub fn digests<'a>(
    submissions: impl Iterator<Item = (&'a Path, &'a [OsString])>,
    large_files: LargeFiles,
) -> BTreeMap<PathBuf, String> {
    let mut of_archives = BTreeMap::new();
    let mut digests = BTreeMap::new();
    for (path, beside) in submissions {
        // A submission without a digest is graded again, which reports why it cannot be read.
        let Ok(on_disk) = path_on_disk(path) else { continue };
        let found = if on_disk == path {
            digest_with_others(path, beside, large_files)
        } else if let Ok(Location { tree: FileTree::Archive(archive), inside, .. }) = FileTree::locate(path) {
            let mut described = archive.describe(&inside.to_string_lossy());
            for name in beside {
                described += &archive.describe(&inside.with_file_name(name).to_string_lossy());
            }
            Some(format!("{:016x}", fnv1a(described.as_bytes())))
        } else {
            of_archives.entry(on_disk).or_insert_with(|| digest(on_disk, large_files)).clone()
        };
        if let Some(found) = found {
            digests.insert(path.to_owned(), found);
        }
    }
    digests
}

/// Joins the digests of a submission and of the files beside it.
fn digest_with_others(path: &Path, beside: &[OsString], large_files: LargeFiles) -> Option<String> {
    let mut joined = digest(path, large_files)?;
    for name in beside {
        joined += &digest(&path.with_file_name(name), large_files)?;
    }
    Some(joined)
}

/// Whether this user lacks the permission to read a part of a submission.
pub fn is_forbidden(submission: &Path, beside: &[OsString]) -> bool {
    let open = |path: &Path, metadata: &fs::Metadata| {
        if metadata.is_file() { File::open(path).map(drop) } else { Ok(()) }
    };
    let mut paths = beside.iter().map(|name| submission.with_file_name(name)).chain([submission.to_owned()]);
    paths.any(|path| {
        visit_all(&path, open).is_err_and(|error| error.kind() == io::ErrorKind::PermissionDenied)
    })
}

/// Returns the path of the submission itself, or of the archive that contains it: `class.zip` for `class.zip/kim`.
fn path_on_disk(submission: &Path) -> io::Result<&Path> {
    let existing = submission.ancestors().find(|path| path.symlink_metadata().is_ok());
    existing
        .filter(|path| *path == submission || path.is_file())
        .ok_or_else(|| io::ErrorKind::NotFound.into())
}

/// Returns a digest of all file names and contents. `None` if the files cannot be read or are too many.
fn digest(submission: &Path, large_files: LargeFiles) -> Option<String> {
    let mut text = Vec::new();
    let mut bytes_left = READ_MAX;
    let read = |path: &Path, metadata: &fs::Metadata| {
        let name = path.strip_prefix(submission).unwrap_or(path).as_os_str().as_bytes();
        let is_read = metadata.len() <= FILE_MAX || large_files == LargeFiles::Content;
        let content = if metadata.is_symlink() {
            fnv1a(fs::read_link(path)?.as_os_str().as_bytes())
        } else if metadata.is_file() && path == submission {
            file_digest(path)?
        } else if metadata.is_file() && is_read {
            bytes_left = bytes_left.checked_sub(metadata.len()).ok_or(io::ErrorKind::FileTooLarge)?;
            file_digest(path)?
        } else {
            0
        };
        let size = if metadata.is_dir() { 0 } else { metadata.len() };
        text.extend_from_slice(name);
        // The bits of the mode above the twelve of the permissions are the type of the file.
        text.extend_from_slice(format!("\0{:x} {size} {content:x}\n", metadata.mode() >> 12).as_bytes());
        Ok(())
    };
    visit_all(submission, read).ok()?;
    Some(format!("{:016x}", fnv1a(&text)))
}

/// Returns the digest of a file. It is read in chunks, because an archive may be larger than the memory.
fn file_digest(path: &Path) -> io::Result<u64> {
    let mut file = File::open(path)?;
    let mut chunk = Vec::new();
    let mut chunk_digests = Vec::new();
    while file.by_ref().take(FILE_MAX).read_to_end(&mut chunk)? > 0 {
        chunk_digests.extend(fnv1a(&chunk).to_be_bytes());
        chunk.clear();
    }
    Ok(fnv1a(&chunk_digests))
}

/// Visits a path and everything below it, sorted by name. Does not follow links.
fn visit_all(folder: &Path, mut visit: impl FnMut(&Path, &fs::Metadata) -> io::Result<()>) -> io::Result<()> {
    let mut open = vec![folder.to_owned()];
    let mut seen = 0;
    while let Some(path) = open.pop() {
        seen += 1;
        if seen > ENTRIES_MAX {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        let metadata = path.symlink_metadata()?;
        visit(&path, &metadata)?;
        if metadata.is_dir() {
            let mut within = Vec::new();
            for entry in fs::read_dir(&path)?.take(ENTRIES_MAX + 1) {
                let entry = entry?;
                if !SYSTEM_FILES.iter().any(|name| entry.file_name() == *name) {
                    within.push(entry.path());
                }
            }
            within.sort_by(|a, b| b.cmp(a));
            open.extend(within);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_depends_on_names_and_contents_but_not_on_times() {
        let home = tempfile::tempdir().unwrap();
        let folder = home.path().join("kim");
        let write = |name: &str, text: &str| {
            fs::create_dir_all(folder.join(name).parent().unwrap()).unwrap();
            fs::write(folder.join(name), text).unwrap();
            digest(&folder, LargeFiles::Size).unwrap()
        };
        write("inner/a.yaml", "1");
        let first = write("submission.yaml", "x");
        assert_eq!(write("submission.yaml", "x"), first, "written again");
        assert_eq!(write(".DS_Store", "a window's place"), first);
        let second = write("submission.yaml", "y");
        assert_ne!(second, first);
        fs::rename(folder.join("inner/a.yaml"), folder.join("inner/b.yaml")).unwrap();
        assert_ne!(digest(&folder, LargeFiles::Size).unwrap(), second, "a file of another name");
        fs::rename(&folder, home.path().join("lee")).unwrap();
        assert_eq!(digest(&folder, LargeFiles::Size), None, "nothing is there");
        assert!(digests([(folder.as_path(), &[][..])].into_iter(), LargeFiles::Size).is_empty());
    }

    #[test]
    fn a_build_depends_on_the_content_of_a_large_file() {
        let home = tempfile::tempdir().unwrap();
        let [before, after] = [0, 1].map(|byte| {
            fs::write(home.path().join("server.jar"), vec![byte; 2 << 20]).unwrap();
            digest(home.path(), LargeFiles::Content).unwrap()
        });
        assert_ne!(before, after);
    }

    #[test]
    fn a_submission_in_an_archive_has_its_own_digest() {
        let home = tempfile::tempdir().unwrap();
        let [before, after] = [("a.zip", "1"), ("b.zip", "2")].map(|(name, text)| {
            let archive = home.path().join(name);
            fs::write(
                &archive,
                labkit_submissions::kept::zipped([("kim/a", &b"1"[..]), ("kim2/a", text.as_bytes())].into()),
            )
            .unwrap();
            let paths = ["kim", "kim2"].map(|student| archive.join(student));
            Vec::from_iter(
                digests(paths.iter().map(|path| (path.as_path(), &[][..])), LargeFiles::Size).into_values(),
            )
        });
        assert!(before[0] == after[0] && before[1] != after[1]);
    }

    #[test]
    fn submissions_in_a_damaged_archive_share_its_digest() {
        let home = tempfile::tempdir().unwrap();
        let archive = home.path().join("class.zip");
        let gone = home.path().join("gone/lee");
        let kim = archive.join("kim");
        let paths = [kim.as_path(), archive.as_path(), gone.as_path()].map(|path| (path, &[][..]));
        fs::write(&archive, vec![0; 3 << 20]).unwrap();
        let before = digests(paths.into_iter(), LargeFiles::Size);
        assert_eq!((before.len(), &before[&kim]), (2, &before[&archive]));
        let mut bytes = vec![0; 3 << 20];
        bytes[2 << 20] = 1;
        fs::write(&archive, bytes).unwrap();
        assert_ne!(digests(paths.into_iter(), LargeFiles::Size)[&kim], before[&kim]);
    }

    #[test]
    fn a_digest_covers_the_files_beside_a_submission() {
        let home = tempfile::tempdir().unwrap();
        let first = home.path().join("a.yaml");
        let beside = ["b.yaml".into()];
        fs::write(&first, "").unwrap();
        let [before, after] = ["1", "2"].map(|text| {
            fs::write(home.path().join("b.yaml"), text).unwrap();
            digests([(first.as_path(), &beside[..])].into_iter(), LargeFiles::Size)
        });
        assert_ne!(before, after);
    }
}
