//! Unpacks a handout into a folder, or updates the folder. Files that the student has changed or added are kept.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Cursor, ErrorKind, Read};
use std::path::Path;

use labkit_notation::FILE_BYTES_MAX;
use labkit_screen::{Failure, Screen};
use labkit_sim::seed::fnv1a;
use labkit_storage::files::write_file;
use labkit_text::{Text, text};
use zip::ZipArchive;

/// The file with the digest of each file as it was unpacked.
const DIGESTS: &str = ".labkit-handout";
const FILES_MAX: usize = 10_000;
/// Maximum size of all files together, in bytes.
const TOTAL_MAX: usize = 128 << 20;

/// Whether `labkit join` has made a folder.
pub(crate) fn is_unpacked(folder: &Path) -> bool {
    folder.join(DIGESTS).is_file()
}

/// Fails if the folder has files, but no handout.
pub fn require_free(folder: &Path) -> Result<(), Failure> {
    let is_empty = fs::read_dir(folder).is_ok_and(|mut entries| entries.next().is_none());
    if !folder.exists() || is_empty || is_unpacked(folder) {
        return Ok(());
    }
    Err(Failure::usage(text!("{shown} already exists", shown = folder.display()))
        .next(text!("choose another folder with --out")))
}

/// Writes the files of a ZIP archive into a folder. Writes nothing unless the whole archive is acceptable.
pub fn unpack(screen: &Screen, archive: Vec<u8>, folder: &Path) -> Result<(), Failure> {
    let files = read(archive).map_err(|error| {
        Failure::failed(text!("cannot use the handout: {error}", error = Text::of_io_error(&error)))
            .next(text!("tell your instructor"))
    })?;
    let earlier = read_digests(folder);
    // An interrupted first attempt must not leave a folder that is refused.
    if earlier.is_empty() {
        write_file(&folder.join(DIGESTS), "{}")?;
    }
    let mut digests = earlier.clone();
    for (name, bytes) in files {
        let path = folder.join(&name);
        let digest = fnv1a(&bytes);
        match Update::decide(&path, earlier.get(&name).copied(), digest) {
            Update::Unneeded => {}
            Update::Write => write_file(&path, bytes)?,
            Update::Conflict => {
                let file = path.display();
                screen.warn(text!("{file} is not updated, because you have changed it; to get the new version, delete it and run labkit join --update"));
                continue;
            }
        }
        digests.insert(name, digest);
    }
    write_file(&folder.join(DIGESTS), serde_json::to_vec(&digests).expect("digests are plain data"))
}

/// What happens to one file of a handout.
enum Update {
    /// The file is up to date, or only the student has changed it.
    Unneeded,
    Write,
    /// Both the student and the instructor have changed it.
    Conflict,
}

impl Update {
    /// Compares a file on the disk with its digests in the previous handout and in the new one.
    fn decide(path: &Path, old: Option<u64>, new: u64) -> Update {
        // If the file is unreadable instead of missing, the write reports what is wrong with it.
        let Ok(bytes) = fs::read(path) else { return Update::Write };
        let on_disk = fnv1a(&bytes);
        if on_disk == new || old == Some(new) {
            Update::Unneeded
        } else if old == Some(on_disk) {
            Update::Write
        } else {
            Update::Conflict
        }
    }
}

/// Reads the digests of the previous handout. Losing them is harmless: every file that differs then counts as changed.
fn read_digests(folder: &Path) -> BTreeMap<String, u64> {
    let json = fs::read(folder.join(DIGESTS)).unwrap_or_default();
    serde_json::from_slice(&json).unwrap_or_default()
}

/// Returns the files of a ZIP archive by their paths. Fails if it is too large or has an unsafe path.
fn read(archive: Vec<u8>) -> io::Result<BTreeMap<String, Vec<u8>>> {
    let too_large = || text!("it is too large").into_io_error(ErrorKind::FileTooLarge);
    let mut zip = ZipArchive::new(Cursor::new(archive))?;
    if zip.len() > FILES_MAX {
        return Err(too_large());
    }
    let mut files = BTreeMap::new();
    let mut total = 0;
    for index in 0..zip.len() {
        let entry = zip.by_index(index)?;
        let name = String::from_utf8_lossy(entry.name_raw()).into_owned();
        if entry.is_dir() {
            continue;
        }
        // A handout has no hidden files. This also excludes `..`, and settings that other programs would execute.
        let is_plain =
            |part: &str| !part.is_empty() && !part.starts_with('.') && !part.contains(char::is_control);
        if entry.is_symlink() || !name.split('/').all(is_plain) {
            return Err(text!("it contains the unsafe path {name:?}").into_io_error(ErrorKind::InvalidData));
        }
        let mut bytes = Vec::new();
        total += entry.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)?;
        if bytes.len() > FILE_BYTES_MAX || total > TOTAL_MAX {
            return Err(too_large());
        }
        files.insert(name, bytes);
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::sync::Arc;

    use labkit_screen::Terminal;
    use labkit_text::Language;

    use super::*;

    #[derive(Debug)]
    struct Silent;

    impl Terminal for Silent {
        fn write_output(&self, _: &str) {}

        fn write_error(&self, _: &str) {}
    }

    fn archive(files: &[(&str, &str)]) -> Vec<u8> {
        let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
        let options =
            zip::write::SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
        for (name, text) in files {
            zip.start_file(*name, options).unwrap();
            zip.write_all(text.as_bytes()).unwrap();
        }
        zip.finish().unwrap().into_inner()
    }

    #[test]
    fn unsafe_paths_and_huge_files_are_refused() {
        let refusal = |name, text| read(archive(&[(name, text)])).unwrap_err().to_string();
        for name in ["../a", "/a", "labs/../../a", ".git/config"] {
            assert!(refusal(name, "").contains("unsafe path"), "{name}");
        }
        let huge = "a".repeat(FILE_BYTES_MAX + 1);
        assert!(read(archive(&[("a", &huge)])).unwrap_err().to_string().contains("too large"));
    }

    #[test]
    fn an_update_keeps_the_students_changes() {
        let folder = tempfile::tempdir().unwrap();
        let screen = Screen::new(Arc::new(Silent), Language::En);
        unpack(&screen, archive(&[("a", "1"), ("b", "1")]), folder.path()).unwrap();
        fs::write(folder.path().join("b"), "mine").unwrap();
        unpack(&screen, archive(&[("a", "2"), ("b", "2"), ("c", "2")]), folder.path()).unwrap();
        let texts = ["a", "b", "c"].map(|name| fs::read_to_string(folder.path().join(name)).unwrap());
        assert_eq!(texts, ["2", "mine", "2"]);
    }
}
