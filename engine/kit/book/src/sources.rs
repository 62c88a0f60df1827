//! Identifies the chapters and the theme of a book, so that a command can tell whether they have changed.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use labkit_sim::seed::fnv1a;

/// With this configuration, mdBook runs no other program, and reads only the [`SOURCES`].
const OWN_CONFIG: &str = include_str!("../../../../book/book.toml");
const SOURCES: [&str; 3] = ["book.toml", "src", "theme"];

/// Returns the name and the digest of each source of the book at `root`.
pub fn source_digests(root: &Path) -> io::Result<Vec<(PathBuf, u64)>> {
    let mut digests = Vec::new();
    for name in SOURCES.map(Path::new) {
        if root.join(name).exists() {
            add_digests(root, name, &mut digests)?;
        }
    }
    digests.sort();
    Ok(digests)
}

pub(crate) fn has_own_config(root: &Path) -> bool {
    fs::read_to_string(root.join("book.toml")).is_ok_and(|config| config == OWN_CONFIG)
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

    #[test]
    fn each_source_changes_the_digests() {
        let root = tempfile::tempdir().unwrap();
        let edit = |name: &str, text: &str| write_file(&root.path().join(name), text.as_bytes()).unwrap();
        edit("book.toml", OWN_CONFIG);
        edit("src/en/index.md", "");
        assert!(has_own_config(root.path()));
        for name in ["src/en/index.md", "src/en/.htaccess", "theme/index.hbs", "book.toml"] {
            let before = source_digests(root.path()).unwrap();
            edit(name, "edited");
            assert_ne!(source_digests(root.path()).unwrap(), before, "{name}");
        }
        assert!(!has_own_config(root.path()));
    }
}
