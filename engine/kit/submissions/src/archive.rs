//! Reads ZIP files in place. Nothing is unpacked to the disk, and of each entry only a limited number of bytes is
//! decompressed, which protects against ZIP bombs.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt;
use std::io::{self, ErrorKind, Read, Seek};

use labkit_notation::document::{Decoded, to_text};
use labkit_text::text;
use zip::ZipArchive;
use zip::result::ZipError;

use crate::file_tree::{Entry, EntryKind};

/// Maximum number of entries in an archive.
const ENTRIES_MAX: usize = 200_000;

/// The data of an archive: a file, or bytes in memory.
pub trait Source: Read + Seek {}

impl<T: Read + Seek> Source for T {}

/// An open ZIP file with its entries by normalized path.
pub struct Archive {
    zip: RefCell<ZipArchive<Box<dyn Source>>>,
    entries: BTreeMap<String, PackedEntry>,
    /// The encoding of the names, if it was guessed.
    pub guess: Option<&'static str>,
}

#[derive(Debug, Clone, Copy)]
struct PackedEntry {
    index: usize,
    kind: EntryKind,
    size: u64,
    checksum: u32,
}

impl fmt::Debug for Archive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Archive").field("entries", &self.entries).finish_non_exhaustive()
    }
}

impl Archive {
    pub fn open(source: Box<dyn Source>) -> io::Result<Archive> {
        let zip = ZipArchive::new(source).map_err(io_error)?;
        if zip.len() > ENTRIES_MAX {
            let message = text!("a ZIP file with more than {ENTRIES_MAX} files");
            return Err(message.into_io_error(ErrorKind::FileTooLarge));
        }
        let legacy = decode_legacy_names(&zip)?;
        let mut legacy_names = legacy.text.split('\n').skip(1);
        let mut entries = BTreeMap::new();
        for index in 0..zip.len() {
            let entry = zip.by_index_data(index).map_err(io_error)?;
            let name = match str::from_utf8(entry.name_raw()) {
                Ok(name) => name,
                Err(_) => legacy_names.next().expect("each such name has a line"),
            };
            let kind = if name.ends_with(['/', '\\']) {
                EntryKind::Folder
            } else if entry.is_symlink() {
                EntryKind::Link
            } else {
                EntryKind::File
            };
            entries.insert(
                normalize_path(name),
                PackedEntry { index, kind, size: entry.size(), checksum: entry.crc32() },
            );
        }
        Ok(Archive { zip: RefCell::new(zip), entries, guess: legacy.guess })
    }

    /// Lists a folder. The empty path is the root of the archive.
    pub fn entries(&self, folder: &str) -> Vec<Entry> {
        let prefix = if folder.is_empty() { String::new() } else { format!("{folder}/") };
        let below = self.entries.range(prefix.clone()..).take_while(|(path, _)| path.starts_with(&prefix));
        let mut found: BTreeMap<&str, EntryKind> = BTreeMap::new();
        for (path, packed) in below {
            let relative = &path[prefix.len()..];
            // An archive need not have entries for its folders.
            if let Some((subfolder, _)) = relative.split_once('/') {
                found.insert(subfolder, EntryKind::Folder);
            } else if !relative.is_empty() {
                found.insert(relative, packed.kind);
            }
        }
        found.into_iter().map(|(name, kind)| Entry { name: name.into(), kind }).collect()
    }

    /// Describes the names, sizes and checksums of the files at a path and below it.
    pub fn describe(&self, path: &str) -> String {
        let mut description = String::new();
        for (name, packed) in self.entries.range(path.to_owned()..) {
            let Some(rest) = name.strip_prefix(path) else { break };
            if rest.is_empty() || rest.starts_with('/') {
                description += &format!("{name}\0({}, {})\n", packed.size, packed.checksum);
            }
        }
        description
    }

    /// Returns the type of an entry, or `None` if there is none at the path.
    pub fn kind(&self, path: &str) -> Option<EntryKind> {
        let here = self.entries.get(path).map(|packed| packed.kind);
        here.or_else(|| (path.is_empty() || !self.entries(path).is_empty()).then_some(EntryKind::Folder))
    }

    /// Reads at most `bytes_max` bytes of a file.
    pub fn read(&self, path: &str, bytes_max: u64) -> io::Result<Vec<u8>> {
        let Some(packed) = self.entries.get(path).filter(|packed| packed.kind != EntryKind::Folder) else {
            return Err(io::Error::new(ErrorKind::NotFound, "no such file"));
        };
        if packed.kind == EntryKind::Link {
            return Err(crate::file_tree::link_error());
        }
        let mut zip = self.zip.borrow_mut();
        let mut bytes = Vec::new();
        zip.by_index(packed.index).map_err(io_error)?.take(bytes_max).read_to_end(&mut bytes)?;
        Ok(bytes)
    }
}

/// Normalizes a path to `/` as separator. An absolute path gets a leading `..`, so that it is refused like other paths
/// that lead out of the archive.
fn normalize_path(name: &str) -> String {
    let name = name.replace('\\', "/");
    let root = name.starts_with('/').then_some("..");
    let parts = name.split('/').filter(|part| !part.is_empty() && *part != ".");
    root.into_iter().chain(parts).collect::<Vec<_>>().join("/")
}

/// Decodes the names that are not UTF-8, one in each line. Windows writes them in the local code page without declaring
/// it, and together they give a better guess than each alone.
fn decode_legacy_names(zip: &ZipArchive<Box<dyn Source>>) -> io::Result<Decoded> {
    let mut lines = Vec::new();
    for index in 0..zip.len() {
        let entry = zip.by_index_data(index).map_err(io_error)?;
        if str::from_utf8(entry.name_raw()).is_err() {
            // The line break comes first, so that no name is taken for a byte order mark.
            lines.push(b'\n');
            lines.extend(entry.name_raw().iter().filter(|byte| !byte.is_ascii_control()));
        }
    }
    Ok(to_text(&lines))
}

/// Converts an error to one whose message a student can understand.
fn io_error(error: ZipError) -> io::Error {
    let reason = match error {
        ZipError::Io(error) => return error,
        ZipError::InvalidPassword | ZipError::UnsupportedArchive(ZipError::PASSWORD_REQUIRED) => {
            text!("a password-protected ZIP file")
        }
        ZipError::CompressionMethodNotSupported(_) | ZipError::UnsupportedArchive(_) => {
            text!("an unsupported ZIP format; create the file with your operating system's built-in tool")
        }
        _ => text!("a damaged ZIP file"),
    };
    reason.into_io_error(ErrorKind::Other)
}
