//! Writes files into a folder that may have files of a person too.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::Files;
use super::list::{List, digest, is_inside};
use super::new_folder::NewFolder;
use super::plan::Plan;
use super::steps::{Lists, Update};
use crate::error::FolderError;
use crate::rename::read_if_present;

/// Adds files to a folder, and creates it if necessary. A new folder appears complete or not at all.
///
/// Fails before any change if a file exists with other content.
pub fn create_files(folder: &Path, files: &Files) -> Result<(), FolderError> {
    replace_files(folder, &Files::new(), files)
}

/// Like [`create_files`], but also replaces or removes the `old` files, unless someone has changed them since they were read.
pub fn replace_files(folder: &Path, old: &Files, new: &Files) -> Result<(), FolderError> {
    let mut output = OutputFolder { path: folder.to_owned(), list_name: None, adopted: List::default() };
    for (name, content) in old {
        output.adopt(name, content);
    }
    output.write(new)
}

/// A folder that labkit writes again and again, such as that of a book.
///
/// A hidden list in the folder has the digest of each file that labkit wrote. labkit replaces or removes a file only
/// if it still has that digest. After a crash, the folder can have old and new files, and the next run completes it.
#[derive(Debug)]
pub struct OutputFolder {
    path: PathBuf,
    list_name: Option<PathBuf>,
    adopted: List,
}

impl OutputFolder {
    /// Each kind of output needs a `list_name` of its own, so that it does not remove the files of another.
    pub fn new(path: &Path, list_name: &str) -> OutputFolder {
        OutputFolder { path: path.to_owned(), list_name: Some(list_name.into()), adopted: List::default() }
    }

    /// Treats a file as labkit's if it has this content. This converts the folder of a release that kept no list.
    pub fn adopt(&mut self, name: &Path, content: &[u8]) {
        if is_inside(name) {
            self.adopted.add(name, content);
        }
    }

    /// Writes the files, and removes those that labkit wrote earlier and no longer writes.
    ///
    /// Fails before any change if that would replace or remove a file of a person, unless it has the new content.
    pub fn write(&self, files: &Files) -> Result<(), FolderError> {
        if self.create(files)? {
            return Ok(());
        }
        let _lock = lock(&self.path);
        let update = self.update(files)?;
        if !update.plan.conflicts.is_empty() {
            let conflicts = update.plan.conflicts.into_iter().map(|(_, conflict)| conflict);
            return Err(FolderError::Conflicts(Vec::from_iter(BTreeSet::from_iter(conflicts))));
        }
        update.run()
    }

    /// Like [`OutputFolder::write`], for a folder in which people work: their files stay, and the rest is written.
    ///
    /// Returns the paths of the files that are in the way of new content.
    pub fn write_around_conflicts(&self, files: &Files) -> Result<BTreeSet<PathBuf>, FolderError> {
        if self.create(files)? {
            return Ok(BTreeSet::new());
        }
        let _lock = lock(&self.path);
        let update = self.update(files)?;
        update.run()?;
        let is_new = |name: &Path| files.get(name).is_some_and(|new| !update.written.has_content(name, new));
        let conflicts = update.plan.conflicts.iter().filter(|(name, _)| is_new(name));
        Ok(conflicts.map(|(_, conflict)| conflict.path().to_owned()).collect())
    }

    /// Like [`OutputFolder::write_around_conflicts`], for a folder that belongs to a person. A file of theirs stays theirs
    /// even if it has the new content, so that labkit does not remove it later.
    pub fn lend(&self, files: &Files) -> Result<BTreeSet<PathBuf>, FolderError> {
        let written = self.update(&Files::new())?.written;
        let mut lent = files.clone();
        lent.retain(|name, content| {
            written.has_content(name, content)
                || !fs::read(self.path.join(name)).is_ok_and(|own| own == *content)
        });
        self.write_around_conflicts(&lent)
    }

    /// Identifies the files that labkit has written. Returns `None` if one of them is missing or has changed since.
    pub fn digest(&self) -> Option<String> {
        let stored = fs::read(self.path.join(self.list_name.as_ref()?)).ok()?;
        let list = List::parse(&stored);
        let is_intact = |name: &Path| {
            fs::read(self.path.join(name)).is_ok_and(|content| list.has_content(name, &content))
        };
        list.names().all(is_intact).then(|| digest(&stored))
    }

    /// Returns the [digest](OutputFolder::digest) that a folder has after these files were written.
    pub fn digest_of(files: &Files) -> String {
        digest(&List::of(files).to_bytes())
    }

    /// Creates the folder with all its files in one step. Returns false if it exists.
    fn create(&self, files: &Files) -> Result<bool, FolderError> {
        if let Some(name) = files.keys().find(|name| !is_inside(name)) {
            return Err(FolderError::writing(&self.path.join(name))(ErrorKind::InvalidFilename.into()));
        }
        match self.create_if_missing(files) {
            // Someone has created the folder meanwhile.
            Err(error) if error.kind() == ErrorKind::AlreadyExists && self.path.is_dir() => Ok(false),
            created => created.map_err(FolderError::writing(&self.path)),
        }
    }

    fn create_if_missing(&self, files: &Files) -> io::Result<bool> {
        // Rename the outermost missing folder, so that a failure leaves no empty folders.
        let path = std::path::absolute(&self.path)?;
        let missing = path.ancestors().take_while(|folder| folder.symlink_metadata().is_err());
        let Some(outermost) = missing.last() else { return Ok(false) };
        let inner = path.strip_prefix(outermost).expect("it is an ancestor");
        if path != outermost && !is_inside(inner) {
            // A path with `..` leads out of that folder again.
            return fs::create_dir_all(&path).map(|()| false);
        }
        let lock = outermost.parent().and_then(lock);
        if outermost.symlink_metadata().is_ok() {
            // Another labkit has created it meanwhile.
            drop(lock);
            return self.create_if_missing(files);
        }
        let new = NewFolder::beside(outermost)?;
        new.write_below(inner, files)?;
        if let Some(list_name) = &self.list_name {
            let list = List::of(files);
            new.write_below(inner, &Files::from([(list_name.clone(), list.to_bytes())]))?;
        }
        new.create().map(|()| true)
    }

    pub(super) fn update<'a>(&'a self, files: &'a Files) -> Result<Update<'a>, FolderError> {
        let mut stored = None;
        if let Some(name) = &self.list_name {
            stored = read_if_present(&self.path.join(name)).map_err(FolderError::writing(&self.path))?;
        }
        let mut written = stored.as_deref().map(List::parse).unwrap_or_default();
        written.merge(&self.adopted);
        let plan = Plan::new(&self.path, &written, files)?;
        let mut both = written.clone();
        both.merge(&plan.list);
        let mut lists = self.list_name.as_deref().map(|name| Lists {
            name,
            both: both.to_bytes(),
            new: plan.list.to_bytes(),
        });
        lists.take_if(|lists| lists.both == lists.new && stored.as_ref() == Some(&lists.new));
        Ok(Update { folder: &self.path, files, written, plan, lists })
    }
}

/// Waits until no other labkit writes into a folder. Returns `None` where folders cannot be locked, such as on NFS.
fn lock(folder: &Path) -> Option<File> {
    let folder = File::open(folder).ok()?;
    folder.lock().ok()?;
    Some(folder)
}
