//! Reads the files of a course from a folder or from the binary, writes files, and describes the errors.

use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Component, Path, PathBuf};

use include_dir::{Dir, DirEntry, include_dir};
use labkit_course::Files;
use labkit_notation::manifests::ManifestFile;
use labkit_screen::Failure;
use labkit_text::{Text, text};
use labkit_work::Release;

static EMBEDDED: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/../../labs");

/// Maximum size of a file of a course, in bytes.
const FILE_MAX: u64 = labkit_notation::FILE_BYTES_MAX as u64;

/// Maximum number of entries that are read from a folder.
const ENTRIES_MAX: usize = 10_000;

#[derive(Debug, Clone)]
pub struct FolderFiles {
    root: PathBuf,
}

impl FolderFiles {
    pub fn new(root: &Path) -> FolderFiles {
        FolderFiles { root: root.to_owned() }
    }
}

impl Files for FolderFiles {
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        read_regular(&self.root, Path::new(path))
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let Ok(entries) = fs::read_dir(self.root.join(folder)) else { return Vec::new() };
        let names = entries.flatten().take(ENTRIES_MAX);
        let names = names.map(|entry| entry.file_name().to_string_lossy().into_owned());
        let mut names: Vec<String> = names.filter(|name| !name.starts_with('.')).collect();
        names.sort();
        names
    }

    fn manifests_in_archive(&self, path: &str) -> Vec<ManifestFile> {
        labkit_grader::manifests_in_archive(&self.root.join(path))
    }
}

/// Reads a regular file of limited size. Refuses paths and links that lead out of `root`.
fn read_regular(root: &Path, path: &Path) -> io::Result<Vec<u8>> {
    let refused = |kind, message: Text| Err(message.into_io_error(kind));
    if path.components().any(|part| !matches!(part, Component::Normal(_) | Component::CurDir)) {
        return refused(ErrorKind::PermissionDenied, text!("the path points outside its folder"));
    }
    let whole = root.join(path).canonicalize()?;
    if !whole.starts_with(root.canonicalize()?) {
        return refused(ErrorKind::PermissionDenied, text!("the link points outside its folder"));
    }
    // Checked before opening, because opening a pipe blocks until it has a writer.
    if !whole.metadata()?.is_file() {
        return refused(ErrorKind::InvalidInput, text!("not a regular file"));
    }
    let mut bytes = Vec::new();
    File::open(&whole)?.take(FILE_MAX + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > FILE_MAX {
        return refused(ErrorKind::FileTooLarge, text!("larger than 8 MiB, the limit per file"));
    }
    Ok(bytes)
}

/// Files that are embedded in the binary.
#[derive(Debug, Clone, Copy)]
pub struct EmbeddedFiles(&'static Dir<'static>);

impl EmbeddedFiles {
    pub fn course() -> EmbeddedFiles {
        EmbeddedFiles(&EMBEDDED)
    }

    pub fn of(folder: &'static Dir<'static>) -> EmbeddedFiles {
        EmbeddedFiles(folder)
    }
}

impl Files for EmbeddedFiles {
    /// The tests load the same files from the repository.
    fn are_validated(&self) -> bool {
        true
    }

    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        let file = self.0.get_file(path);
        let file = file.ok_or_else(|| io::Error::new(ErrorKind::NotFound, "no such file"))?;
        Ok(file.contents().to_vec())
    }

    fn list(&self, folder: &str) -> Vec<String> {
        let folder = if folder.is_empty() || folder == "." { Some(self.0) } else { self.0.get_dir(folder) };
        let entries = folder.map(Dir::entries).unwrap_or_default();
        let name = |entry: &DirEntry<'_>| Some(entry.path().file_name()?.to_string_lossy().into_owned());
        let mut names: Vec<String> = entries.iter().filter_map(name).collect();
        names.sort();
        names
    }
}

/// Writes a file under a temporary name and renames it, so that nobody reads a part of it. The umask applies to `mode`.
pub fn write_atomically(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let mut file = tempfile::Builder::new().permissions(Permissions::from_mode(mode)).tempfile_in(folder)?;
    file.write_all(bytes)?;
    file.persist(path)?;
    Ok(())
}

/// Writes a file, and creates its folder if necessary.
pub fn write_file(path: &Path, bytes: impl AsRef<[u8]>) -> Result<(), Failure> {
    create_parent(path).and_then(|()| fs::write(path, bytes)).map_err(|error| cannot_write(path, &error))
}

pub fn create_parent(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)
}

/// Returns the path of this program.
pub fn executable() -> Result<PathBuf, Failure> {
    std::env::current_exe()
        .map_err(|error| Failure::bug(text!("cannot locate the labkit executable: {error}")))
}

/// Fails if a file is from a newer release. A file that cannot be read passes, and its reader reports it.
pub fn check_release(path: &Path) -> Result<(), Failure> {
    let Ok(content) = fs::read(path) else { return Ok(()) };
    Release::check_file(&content).map_err(|newer| Failure::newer_release(&path.to_string_lossy(), &newer))
}

pub fn cannot_read(path: &Path, error: &io::Error) -> Failure {
    let (path, reason) = (path.display(), Text::of_io_error(error));
    Failure::usage(text!("cannot read {path}: {reason}"))
}

pub fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    let (path, reason) = (path.display(), Text::of_io_error(error));
    write_failure(text!("cannot write {path}: {reason}"), error)
}

pub fn cannot_create(path: &Path, error: &io::Error) -> Failure {
    let (path, reason) = (path.display(), Text::of_io_error(error));
    write_failure(text!("cannot create {path}: {reason}"), error)
}

fn write_failure(message: Text, error: &io::Error) -> Failure {
    let failure = Failure::usage(message);
    match error.kind() {
        _ if is_disk_full(error) => failure.next(text!("free up space on that disk, then try again")),
        ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => {
            failure.next(text!("use a writable folder"))
        }
        _ => failure,
    }
}

/// Whether the disk or the user's quota on it is full.
pub fn is_disk_full(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_errors_are_translated_and_have_a_next_step() {
        let path = Path::new("/x");
        let full = cannot_write(path, &ErrorKind::StorageFull.into());
        assert_eq!(full.message.en, "cannot write /x: no storage space");
        assert_eq!(
            full.message.for_language(labkit_text::Language::Ko),
            "/x: 쓸 수 없습니다: 디스크가 가득 찼습니다"
        );
        assert!(full.next.unwrap().en.starts_with("free up space"));
        let denied = io::Error::from(ErrorKind::PermissionDenied);
        assert_eq!(
            cannot_create(path, &denied).next.unwrap().for_language(labkit_text::Language::Ko),
            "쓸 수 있는 폴더에서 실행하세요"
        );
        assert_eq!(cannot_read(path, &denied).next, None);
    }

    #[test]
    fn only_regular_files_of_limited_size_inside_the_folder_are_read() {
        let folder = tempfile::tempdir().unwrap();
        let files = FolderFiles::new(folder.path());
        fs::write(folder.path().join("lab.yaml"), "kind: Lab").unwrap();
        fs::write(folder.path().join("big.yaml"), vec![b'a'; 10 << 20]).unwrap();
        std::os::unix::fs::symlink("/etc/passwd", folder.path().join("link")).unwrap();
        fs::create_dir(folder.path().join("start")).unwrap();
        let refusal = |path: &str| files.read(path).unwrap_err().to_string();
        assert_eq!(files.read("lab.yaml").unwrap(), b"kind: Lab");
        assert!(refusal("big.yaml").contains("larger than 8 MiB"));
        assert!(refusal("link").contains("points outside"));
        assert!(refusal("../x").contains("points outside"));
        assert!(refusal("start").contains("not a regular file"));
        assert_eq!(files.list(""), ["big.yaml", "lab.yaml", "link", "start"]);
        assert!(files.list("nowhere").is_empty());
    }
}
