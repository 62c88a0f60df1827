//! A folder of submissions, on disk or in a ZIP file. The content is not trusted: links are not followed, paths must
//! stay inside, and only regular files are read.

use std::cell::RefCell;
use std::ffi::OsString;
use std::fs::{self, File, FileType};
use std::io::{self, Cursor, Read};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;
use std::time::SystemTime;

use labkit_text::text;
use nix::fcntl::OFlag;

use crate::archive::{Archive, Source};
use crate::names::is_system_file;

/// Maximum size of an archive within an archive, in bytes.
const INNER_ARCHIVE_MAX: u64 = 32 << 20;

/// Maximum number of entries that are read from a folder.
const ENTRIES_MAX: usize = 100_000;

/// A folder on disk or the content of a ZIP file. The paths that its methods take are relative to its root.
#[derive(Debug)]
pub enum FileTree {
    Folder(PathBuf),
    Archive(Rc<Archive>),
}

/// An entry of a folder.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub name: OsString,
    pub kind: EntryKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntryKind {
    Folder,
    File,
    Link,
    /// A pipe, a socket or a device.
    Other,
}

/// A file or a folder, with the tree that contains it.
pub struct Location {
    pub tree: FileTree,
    /// The path within the tree.
    pub inside: PathBuf,
    pub kind: EntryKind,
}

impl FileTree {
    /// Opens the tree that contains a path. The path may lead into a ZIP file, such as `class.zip/kim`. For a file the
    /// tree is its folder.
    pub fn locate(path: &Path) -> io::Result<Location> {
        let error = match path.symlink_metadata() {
            Ok(metadata) if metadata.is_dir() => {
                let tree = FileTree::Folder(path.to_owned());
                return Ok(Location { tree, inside: PathBuf::new(), kind: EntryKind::Folder });
            }
            Ok(metadata) => {
                let folder = path.parent().filter(|parent| !parent.as_os_str().is_empty());
                let tree = FileTree::Folder(folder.unwrap_or(Path::new(".")).to_owned());
                let inside = path.file_name().unwrap_or_default().into();
                return Ok(Location { tree, inside, kind: metadata.file_type().into() });
            }
            Err(error) => error,
        };
        // The path is not on the disk, but one of its ancestors may be a ZIP file.
        let Some(file) = path.ancestors().find(|ancestor| ancestor.is_file()) else { return Err(error) };
        let archive = open_class_archive(file)?;
        let inside = path.strip_prefix(file).unwrap_or(path).to_owned();
        let kind = archive.kind(&archive_path(&inside)?).ok_or(error)?;
        Ok(Location { tree: FileTree::Archive(archive), inside, kind })
    }

    /// Lists a folder in the order of names, without hidden files and those of the operating system.
    pub fn entries(&self, folder: &Path) -> io::Result<Vec<Entry>> {
        let mut entries = self.entries_with_hidden(folder)?;
        // `..` in an archive is kept, so that reading it fails with a clear error.
        entries.retain(|entry| entry.name == ".." || !entry.name.as_encoded_bytes().starts_with(b"."));
        Ok(entries)
    }

    /// Lists a folder like [`FileTree::entries`], including the names that start with a dot.
    pub(crate) fn entries_with_hidden(&self, folder: &Path) -> io::Result<Vec<Entry>> {
        let mut entries = match self {
            FileTree::Archive(archive) => archive.entries(&archive_path(folder)?),
            FileTree::Folder(root) => fs::read_dir(root.join(folder))?
                .take(ENTRIES_MAX)
                .map(|entry| {
                    let entry = entry?;
                    Ok(Entry { name: entry.file_name(), kind: entry.file_type()?.into() })
                })
                .collect::<io::Result<Vec<Entry>>>()?,
        };
        entries.retain(|entry| !is_system_file(&entry.name));
        entries.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(entries)
    }

    /// Reads at most `bytes_max` bytes of a regular file.
    pub fn read(&self, path: &Path, bytes_max: u64) -> io::Result<Vec<u8>> {
        match self {
            FileTree::Archive(archive) => archive.read(&archive_path(path)?, bytes_max),
            FileTree::Folder(root) => {
                let mut bytes = Vec::new();
                open(root, path)?.take(bytes_max).read_to_end(&mut bytes)?;
                Ok(bytes)
            }
        }
    }

    /// Opens a ZIP file in this tree.
    pub fn archive(&self, path: &Path) -> io::Result<FileTree> {
        let source: Box<dyn Source> = match self {
            FileTree::Folder(root) => Box::new(open(root, path)?),
            FileTree::Archive(_) => {
                let bytes = self.read(path, INNER_ARCHIVE_MAX + 1)?;
                if bytes.len() as u64 > INNER_ARCHIVE_MAX {
                    let message = text!("a nested ZIP file larger than 32 MiB");
                    return Err(message.into_io_error(io::ErrorKind::FileTooLarge));
                }
                Box::new(Cursor::new(bytes))
            }
        };
        Ok(FileTree::Archive(Rc::new(Archive::open(source)?)))
    }
}

/// Opens the ZIP file of a class, or reuses the last one. Reading its directory for each student would take quadratic
/// time.
fn open_class_archive(path: &Path) -> io::Result<Rc<Archive>> {
    type Version = (PathBuf, u64, SystemTime);
    thread_local!(static LAST: RefCell<Option<(Version, Rc<Archive>)>> = const { RefCell::new(None) });
    let file = File::open(path)?;
    let metadata = file.metadata()?;
    let version = (path.to_owned(), metadata.len(), metadata.modified()?);
    let archive = match LAST.take() {
        Some((last, archive)) if last == version => archive,
        _ => Rc::new(Archive::open(Box::new(file))?),
    };
    LAST.set(Some((version, archive.clone())));
    Ok(archive)
}

/// Opens a file on disk. Refuses every link, even one that stays inside `root`.
fn open(root: &Path, path: &Path) -> io::Result<File> {
    let mut whole = root.to_owned();
    for part in path.components() {
        match part {
            Component::Normal(name) => whole.push(name),
            Component::CurDir => continue,
            _ => return Err(outside_error()),
        }
        if whole.symlink_metadata()?.is_symlink() {
            return Err(link_error());
        }
    }
    if !whole.symlink_metadata()?.is_file() {
        return Err(text!("not a regular file").into_io_error(io::ErrorKind::InvalidInput));
    }
    // O_NONBLOCK: opening a pipe would block until it has a writer.
    let flags = (OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_NOCTTY).bits();
    File::options().read(true).custom_flags(flags).open(&whole)
}

/// Converts a path to the form of the entries of an archive.
fn archive_path(path: &Path) -> io::Result<String> {
    let parts = path.components().filter(|part| !matches!(part, Component::CurDir));
    let parts = parts.map(|part| match part {
        Component::Normal(name) => name.to_str().ok_or_else(|| io::Error::from(io::ErrorKind::NotFound)),
        _ => Err(outside_error()),
    });
    parts.collect::<io::Result<Vec<&str>>>().map(|parts| parts.join("/"))
}

fn outside_error() -> io::Error {
    text!("the path points outside its folder").into_io_error(io::ErrorKind::PermissionDenied)
}

pub(super) fn link_error() -> io::Error {
    text!("a link, which is not allowed in a submission").into_io_error(io::ErrorKind::PermissionDenied)
}

impl From<FileType> for EntryKind {
    fn from(kind: FileType) -> EntryKind {
        if kind.is_symlink() {
            EntryKind::Link
        } else if kind.is_dir() {
            EntryKind::Folder
        } else if kind.is_file() {
            EntryKind::File
        } else {
            EntryKind::Other
        }
    }
}
