//! The files that a component of Kubernetes reads and writes: those of its container, with the volumes in it.

use labkit_sim::World;

use labkit_shell::{FileError, Files, absolute};

/// The files of a container, or of the machine itself. Errors have the C library's text.
#[derive(Debug, Clone)]
pub struct SystemFiles {
    world: World,
    files: Files,
}

impl SystemFiles {
    pub fn new(world: &World, files: Files) -> SystemFiles {
        SystemFiles { world: world.clone(), files }
    }

    pub fn read(&self, path: &str) -> Result<String, String> {
        let read = self.files.read(&absolute("/", path)).map_err(|error| error.to_string())?;
        Ok(String::from_utf8_lossy(&read).into_owned())
    }

    /// Returns the size of a file in bytes; 0 if it does not exist.
    pub fn size(&self, path: &str) -> usize {
        self.files.size(&absolute("/", path)).unwrap_or_default()
    }

    /// Appends to a file. Creates it and its directories if they are missing.
    pub fn append(&self, path: &str, text: &str) -> Result<(), String> {
        let (path, now) = (absolute("/", path), self.world.clock().now());
        let append = || self.files.write(&path, text.as_bytes(), true, now);
        let written = match append() {
            Err(FileError::NotFound) => {
                let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);
                self.files.make_directories(directory, now).and_then(|()| append())
            }
            written => written,
        };
        written.map_err(|error| error.to_string())
    }

    pub fn rename(&self, path: &str, to: &str) -> Result<(), String> {
        let (path, to, now) = (absolute("/", path), absolute("/", to), self.world.clock().now());
        let renamed = self.files.read(&path).and_then(|content| {
            self.files.remove(&path, false)?;
            self.files.write(&to, &content, false, now)
        });
        renamed.map_err(|error| error.to_string())
    }

    pub fn remove(&self, path: &str) -> Result<(), String> {
        self.files.remove(&absolute("/", path), false).map_err(|error| error.to_string())
    }

    /// Returns the names in a directory, sorted.
    pub fn list(&self, directory: &str) -> Vec<String> {
        self.files.list(&absolute("/", directory)).unwrap_or_default()
    }
}
