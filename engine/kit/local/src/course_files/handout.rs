//! Unpacks a handout into a folder, or updates the folder. Files that the student has changed or added are kept.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Cursor, ErrorKind, Read};
use std::path::{Path, PathBuf};

use labkit_files::{Files, OutputFolder, is_vacant};
use labkit_notation::FILE_BYTES_MAX;
use labkit_screen::{Failure, Screen};
use labkit_sim::seed::fnv1a;
use labkit_text::{Text, text};
use zip::ZipArchive;

use crate::storage::files::folder_failure;

/// The list of the files as they were unpacked.
const FILE_LIST: &str = ".labkit-handout.sha256";
/// The list of release 0.3.0 and earlier ones: JSON with the FNV-1a hash of each file.
const EARLIER_LIST: &str = ".labkit-handout";
const FILES_MAX: usize = 10_000;
/// Maximum size of all files together, in bytes.
const TOTAL_MAX: usize = 128 << 20;

/// Whether `labkit join` has made a folder.
pub(crate) fn is_unpacked(folder: &Path) -> bool {
    folder.join(FILE_LIST).is_file() || folder.join(EARLIER_LIST).is_file()
}

/// Fails if the folder has files, but no handout.
pub fn require_free(folder: &Path) -> Result<(), Failure> {
    if is_vacant(folder) || is_unpacked(folder) {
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
    let mut output = OutputFolder::new(folder, FILE_LIST);
    adopt_earlier_files(&mut output, folder, &files);
    for path in output.write_around_conflicts(&files).map_err(folder_failure)? {
        let file = path.display();
        screen.warn(text!("{file} is not updated, because you have changed it; to get the new version, delete it and run labkit join --update"));
    }
    Ok(())
}

/// Converts [`EARLIER_LIST`]. Losing it is harmless: every file that differs then counts as changed.
fn adopt_earlier_files(output: &mut OutputFolder, folder: &Path, new: &Files) {
    let Ok(json) = fs::read(folder.join(EARLIER_LIST)) else { return };
    output.adopt(Path::new(EARLIER_LIST), &json);
    let digests: BTreeMap<PathBuf, u64> = serde_json::from_slice(&json).unwrap_or_default();
    for (name, digest) in digests {
        // If the student has changed a file, the new handout may still have its earlier content.
        let on_disk = fs::read(folder.join(&name)).ok();
        if let Some(content) = on_disk.iter().chain(new.get(&name)).find(|content| fnv1a(content) == digest) {
            output.adopt(&name, content);
        }
    }
}

/// Returns the files of a ZIP archive by their paths. Fails if it is too large or has an unsafe path.
fn read(archive: Vec<u8>) -> io::Result<Files> {
    let too_large = || text!("it is too large").into_io_error(ErrorKind::FileTooLarge);
    let mut zip = ZipArchive::new(Cursor::new(archive))?;
    if zip.len() > FILES_MAX {
        return Err(too_large());
    }
    let mut files = Files::new();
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
        files.insert(name.into(), bytes);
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

    #[test]
    fn the_folder_of_an_earlier_release_is_updated() {
        let folder = tempfile::tempdir().unwrap();
        let screen = Screen::new(Arc::new(Silent), Language::En);
        for (name, text) in [("a", "1"), ("b", "mine"), ("withdrawn", "1"), ("notes", "mine")] {
            fs::write(folder.path().join(name), text).unwrap();
        }
        let list = serde_json::json!({"a": fnv1a(b"1"), "b": fnv1a(b"1"), "withdrawn": fnv1a(b"1")});
        fs::write(folder.path().join(EARLIER_LIST), list.to_string()).unwrap();
        require_free(folder.path()).unwrap();
        unpack(&screen, archive(&[("a", "2"), ("b", "2")]), folder.path()).unwrap();
        let mut found = labkit_files::read_files(folder.path()).unwrap();
        found.remove(Path::new(FILE_LIST)).unwrap();
        let expected = [("a", "2"), ("b", "mine"), ("notes", "mine")];
        assert_eq!(found, Files::from(expected.map(|(name, text)| (name.into(), text.into()))));
    }
}
