//! Keeps the files that mdBook has rendered, so that the same input is not rendered again.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use labkit_files::{Cache, CacheEntry, Files};
use labkit_sim::seed::fnv1a;

use crate::chapters::Contents;

/// With this configuration, mdBook runs no other program, and its sources are the [`FOLDERS`].
const OWN_CONFIG: &str = include_str!("../../../../book/book.toml");
const FOLDERS: [&str; 2] = ["src", "theme"];

/// Returns the place of the files that are rendered from the book at `root` and from these contents.
/// There is none if they can depend on anything else.
pub(crate) fn entry(cache: &Cache, root: &Path, contents: &[Contents]) -> Option<CacheEntry> {
    if fs::read_to_string(root.join("book.toml")).ok()? != OWN_CONFIG {
        return None;
    }
    let mut sources = Vec::new();
    for folder in FOLDERS {
        add_digests(root, Path::new(folder), &mut sources).ok()?;
    }
    sources.sort();
    Some(cache.entry(&("pages", sources, contents)))
}

pub(crate) fn read(entry: &CacheEntry) -> Option<Files> {
    postcard::from_bytes(&entry.read()?).ok()
}

pub(crate) fn write(entry: &CacheEntry, files: &Files) {
    // This fails for a name that is not UTF-8.
    if let Ok(bytes) = postcard::to_vec(files) {
        entry.write(&bytes);
    }
}

/// Adds a file, or the files below a folder. Like mdBook, it follows links and includes hidden files.
fn add_digests(root: &Path, name: &Path, digests: &mut Vec<(PathBuf, u64)>) -> io::Result<()> {
    let path = root.join(name);
    if !path.is_dir() {
        digests.push((name.to_owned(), fnv1a(&fs::read(path)?)));
        return Ok(());
    }
    for entry in fs::read_dir(path)? {
        add_digests(root, &name.join(entry?.file_name()), digests)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::write_file;
    use crate::{Language, sample};

    #[test]
    fn pages_are_found_only_for_the_same_sources_and_contents() {
        let root = tempfile::tempdir().unwrap();
        let folder = tempfile::tempdir().unwrap();
        let cache = Cache::new(folder.path().to_owned(), &());
        let edit = |name: &str, text: &str| write_file(&root.path().join(name), text.as_bytes()).unwrap();
        let entry_in = |language| entry(&cache, root.path(), &[sample::contents(language)]);
        let pages = Files::from([(PathBuf::from("en/index.html"), b"page".to_vec())]);
        edit("book.toml", OWN_CONFIG);
        edit("src/en/index.md", "");
        edit("theme/index.hbs", "");
        for name in ["src/en/index.md", "src/en/.htaccess", "theme/index.hbs"] {
            write(&entry_in(Language::En).unwrap(), &pages);
            assert_eq!(read(&entry_in(Language::En).unwrap()).unwrap(), pages);
            assert_eq!(read(&entry_in(Language::Ko).unwrap()), None);
            edit(name, "edited");
            assert_eq!(read(&entry_in(Language::En).unwrap()), None, "{name}");
        }
        edit("book.toml", &format!("{OWN_CONFIG}\n[preprocessor.other]\n"));
        assert!(entry_in(Language::En).is_none());
    }
}
