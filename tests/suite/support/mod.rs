//! What the tests of this suite share: random faults, clusters for real clients, a real etcd, and the repository's files.

pub mod chaos;
pub mod live;
pub mod real_etcd;

use std::path::{Path, PathBuf};

pub fn repository() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap()
}

/// Returns the sorted entries of a folder of the repository.
pub fn entries(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(repository().join(folder)).unwrap();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths
}

/// Returns all files below a path of the repository, or the path itself if it is a file.
pub fn files(path: &str) -> Vec<PathBuf> {
    fn below(path: PathBuf) -> Vec<PathBuf> {
        if path.is_dir() { entries(path).into_iter().flat_map(below).collect() } else { vec![path] }
    }
    let path = repository().join(path);
    assert!(path.exists(), "{} is missing", path.display());
    below(path)
}

/// Returns the folders of the crates in `engine/`, which are in a group's folder or directly there.
pub fn crates() -> Vec<PathBuf> {
    let is_crate = |path: &PathBuf| path.join("Cargo.toml").exists();
    let members = |path: PathBuf| if is_crate(&path) { vec![path] } else { entries(path) };
    entries("engine").into_iter().flat_map(members).filter(is_crate).collect()
}
