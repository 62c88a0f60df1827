//! Computes the digest of the workspace's manifest, its lock file and the crates in `engine/`. Labs have their own digests.

use std::path::{Path, PathBuf};
use std::{fs, io};

use base16ct::HexDisplay;
use sha2::{Digest, Sha256};

/// The folders of a crate that are not part of the product.
const EXCLUDED: [&str; 4] = ["benches", "examples", "testdata", "tests"];

fn main() -> io::Result<()> {
    let mut digest = Sha256::new();
    for path in sources(Path::new("../../.."))? {
        println!("cargo::rerun-if-changed={}", path.display());
        add(&mut digest, &path)?;
    }
    println!("cargo::rustc-env=LABKIT_BUILD={:x}", HexDisplay(&digest.finalize()[..4]));
    Ok(())
}

fn sources(workspace: &Path) -> io::Result<Vec<PathBuf>> {
    let mut sources = vec![workspace.join("Cargo.toml"), workspace.join("Cargo.lock")];
    for package in packages(&workspace.join("engine"))? {
        sources.extend(entries(&package)?);
    }
    sources.retain(|path| !EXCLUDED.iter().any(|name| path.ends_with(name)));
    Ok(sources)
}

/// Returns the folder if it is a crate, or else the crates below it.
fn packages(folder: &Path) -> io::Result<Vec<PathBuf>> {
    if folder.join("Cargo.toml").is_file() {
        return Ok(vec![folder.to_owned()]);
    }
    let mut found = Vec::new();
    for entry in entries(folder)?.iter().filter(|entry| entry.is_dir()) {
        found.extend(packages(entry)?);
    }
    Ok(found)
}

/// Adds the path and the content of a file, or of all files below a folder.
fn add(digest: &mut Sha256, path: &Path) -> io::Result<()> {
    if path.is_dir() {
        return entries(path)?.iter().try_for_each(|entry| add(digest, entry));
    }
    let content = fs::read(path)?;
    digest.update(format!("{} {}\n", path.display(), content.len()));
    digest.update(content);
    Ok(())
}

/// Lists a folder by name, without the hidden files and backups of editors and file managers.
fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let name = entry?.file_name();
        if !matches!(name.as_encoded_bytes(), [b'.', ..] | [.., b'~']) {
            paths.push(folder.join(name));
        }
    }
    paths.sort();
    Ok(paths)
}
