//! [`Files`], and the rules for the paths in a kustomization. Counterpart: `internal/loader`.
//!
//! Paths are compared as text, so symbolic links are not resolved.

use std::io;

use crate::error::{Cause, Error, Result, invalid};
use crate::limits::Usage;

/// The names that a kustomization file can have.
pub const FILE_NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// The files that a build can read. Paths use `/`, and are absolute if the working directory is.
pub trait Files {
    fn read(&self, path: &str) -> io::Result<Vec<u8>>;
    fn is_directory(&self, path: &str) -> bool;

    /// Decodes a YAML file or a file of variables.
    fn decode(&self, bytes: &[u8]) -> String {
        String::from_utf8_lossy(bytes).into_owned()
    }

    /// Returns the directory that a build must not leave. For relative paths, that can be the empty path.
    fn root(&self) -> Option<&str> {
        None
    }
}

/// The directory of a kustomization.
#[derive(Clone, Copy)]
pub(crate) struct Directory<'a> {
    pub files: &'a dyn Files,
    pub path: &'a str,
}

impl Directory<'_> {
    /// Returns the whole path of a file or directory that the kustomization names.
    pub fn resolve(self, path: &str) -> Result<String> {
        let whole = join(self.path, path);
        if is_remote(path) && !self.files.is_directory(&whole) {
            return Err(Error::unsupported(format!("the remote Kustomize resource {path:?}")));
        }
        if self.files.root().is_some_and(|root| !contains(root, &whole)) {
            return Err(Cause::OutsideRoot(path.to_owned()).into());
        }
        Ok(whole)
    }

    /// Reads a file, which must be in or below the directory.
    pub fn read(self, path: &str, usage: &mut Usage) -> Result<Vec<u8>> {
        let whole = self.resolve(path)?;
        if self.files.is_directory(&whole) {
            return Err(invalid!("'{whole}' must resolve to a file"));
        }
        let bytes = match self.files.read(&whole) {
            Err(cause) if cause.kind() == io::ErrorKind::NotFound => return Err(Cause::Missing(whole).into()),
            _ if !contains(self.path, &whole) => {
                return Err(invalid!("security; file '{whole}' is not in or below '{}'", self.path));
            }
            Err(cause) => return Err(invalid!("open {whole}: {cause}")),
            Ok(bytes) => bytes,
        };
        usage.add_bytes(bytes.len())?;
        Ok(bytes)
    }

    pub fn read_text(self, path: &str, usage: &mut Usage) -> Result<String> {
        let text = self.files.decode(&self.read(path, usage)?);
        Ok(text.trim_start_matches('\u{feff}').to_owned())
    }

    /// Returns the path and the text of the kustomization file.
    pub fn kustomization(self, usage: &mut Usage) -> Result<(String, String)> {
        let mut found = Vec::new();
        for name in FILE_NAMES {
            let path = join(self.path, name);
            match self.read_text(name, usage) {
                Ok(text) => found.push((path, text)),
                Err(Error { cause: Cause::Missing(_), .. }) => {}
                Err(error) => return Err(error.in_file(&path)),
            }
        }
        let path = self.path;
        if found.len() > 1 {
            return Err(invalid!("Found multiple kustomization files under: {path}"));
        }
        found.pop().ok_or_else(|| {
            let [first, second, third] = FILE_NAMES;
            invalid!("unable to find one of '{first}', '{second}' or '{third}' in directory '{path}'")
        })
    }
}

fn is_remote(path: &str) -> bool {
    path.contains("://") || ["git@", "git::", "github.com/"].iter().any(|start| path.starts_with(start))
}

/// Joins two paths, and removes `.` and `..`. A relative result can start with `..`, or be empty.
pub(crate) fn join(directory: &str, path: &str) -> String {
    let directory = if path.starts_with('/') { "/" } else { directory };
    let is_absolute = directory.starts_with('/');
    let mut parts = Vec::new();
    for part in directory.split('/').chain(path.split('/')) {
        match part {
            "" | "." => {}
            ".." if is_absolute || parts.last().is_some_and(|last| *last != "..") => _ = parts.pop(),
            _ => parts.push(part),
        }
    }
    format!("{}{}", if is_absolute { "/" } else { "" }, parts.join("/"))
}

/// Whether a path is a directory or lies below it. Both are results of [`join`].
pub(crate) fn contains(directory: &str, path: &str) -> bool {
    let Some(rest) = path.strip_prefix(directory) else { return false };
    match directory {
        "" => !rest.starts_with('/') && rest.split('/').next() != Some(".."),
        "/" => true,
        _ => rest.is_empty() || rest.starts_with('/'),
    }
}
