//! A folder that several processes write a few files at a time, such as that of the grades.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use tempfile::TempPath;

use super::list::List;
use crate::aside::set_aside;
use crate::error::Conflict;
use crate::rename::{read_if_present, rename_if_free, rename_if_unchanged};
use crate::replace::{Access, create, open_new, replace};
use crate::sync::{parent, sync_all, sync_parent};

/// The label of a file that a person had changed, or put in the place of one of labkit's.
const EDITED: &str = "edited";

/// A folder with a hidden list of what labkit wrote, like an [`OutputFolder`](super::OutputFolder). Its results must stay
/// current without a person, so a file that is in the way is set aside instead of refused.
///
/// Paths are relative to the folder. One with a hidden part is labkit's alone, and is not listed.
#[derive(Debug)]
pub struct SharedFolder {
    path: PathBuf,
    list_path: PathBuf,
}

/// A file and its new content. `None` removes the file, if labkit wrote it.
pub type FileChange = (PathBuf, Option<Vec<u8>>);

/// A person's file that was in the way, and its new path.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeptFile {
    pub path: PathBuf,
    pub copy: PathBuf,
}

/// Changes that are on the disk but not yet in their places. Other processes wait until this is committed or dropped.
#[derive(Debug)]
pub struct Batch<'a> {
    folder: &'a SharedFolder,
    /// `None` if all files are hidden.
    list_file: Option<ListFile>,
    /// The temporary file of each change. A removal has none.
    steps: Vec<(PathBuf, Option<TempPath>)>,
}

/// The locked list, and its content before a batch.
#[derive(Debug)]
struct ListFile {
    file: File,
    list: List,
    is_new: bool,
}

impl SharedFolder {
    pub fn new(path: &Path, list_name: &str) -> SharedFolder {
        SharedFolder { path: path.to_owned(), list_path: path.join(list_name) }
    }

    pub fn has_list(&self) -> bool {
        self.list_path.exists()
    }

    /// Starts the list with these files as they are, unless there is one. This converts the folder of a release that kept none.
    pub fn adopt(&self, names: &[PathBuf]) -> io::Result<()> {
        let mut list = List::default();
        for name in names {
            list.add(name, &fs::read(self.path.join(name))?);
        }
        match create(&self.list_path, list.to_bytes(), Access::Usual) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(()),
            created => created,
        }
    }

    /// Returns the files that labkit has written. Some may be gone.
    pub fn names(&self) -> io::Result<Vec<PathBuf>> {
        Ok(self.read_list()?.names().map(Path::to_owned).collect())
    }

    /// Returns those of the paths at which there is something that labkit did not write.
    pub fn foreign(&self, names: &[PathBuf]) -> io::Result<Vec<Conflict>> {
        // Read the list last, because another process lists a file before it creates it.
        let taken: Vec<&PathBuf> =
            names.iter().filter(|name| self.path.join(name).symlink_metadata().is_ok()).collect();
        let list = self.read_list()?;
        let unlisted = taken.into_iter().filter(|name| !list.has_name(name));
        Ok(unlisted.map(|name| Conflict::Foreign(self.path.join(name))).collect())
    }

    /// Writes the new contents under temporary names, and lists them. A full disk fails here, and has replaced no file.
    pub fn prepare(&self, changes: &[FileChange], access: Access) -> io::Result<Batch<'_>> {
        let mut batch = Batch { folder: self, list_file: None, steps: Vec::new() };
        if changes.iter().any(|(name, _)| !is_hidden(name)) {
            fs::create_dir_all(&self.path)?;
            batch.list_file = Some(ListFile::open(&self.list_path)?);
        }
        let mut added = List::default();
        for (name, content) in changes {
            let path = self.path.join(name);
            let Some(content) = content else {
                if path.symlink_metadata().is_ok() && (is_hidden(name) || batch.has_name(name)) {
                    batch.steps.push((name.clone(), None));
                }
                continue;
            };
            if !is_hidden(name) && !batch.has_content(name, content) {
                added.add(name, content);
            }
            if !fs::read(&path).is_ok_and(|found| found == *content) {
                batch.steps.push((name.clone(), Some(stage(&path, content, access)?)));
            }
        }
        let mut written: Vec<PathBuf> =
            batch.steps.iter().filter_map(|(_, staged)| Some(staged.as_ref()?.to_path_buf())).collect();
        if let Some(list_file) = &mut batch.list_file
            && added != List::default()
        {
            list_file.append(&added)?;
            written.push(self.list_path.clone());
        }
        if !written.is_empty() {
            sync_all(&self.path, &written)?;
        }
        Ok(batch)
    }

    /// Removes the list, after the last of its files.
    pub fn remove_list(&self) -> io::Result<()> {
        match fs::remove_file(&self.list_path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            removed => removed.and_then(|()| sync_parent(&self.list_path)),
        }
    }

    fn read_list(&self) -> io::Result<List> {
        Ok(read_if_present(&self.list_path)?.as_deref().map(List::parse).unwrap_or_default())
    }

    /// Sorts the list, and drops the contents that its files no longer have. Each batch only appends to it.
    pub fn tidy_list(&self) -> io::Result<()> {
        if !self.has_list() {
            return Ok(());
        }
        let locked = ListFile::open(&self.list_path)?;
        let old = &locked.list;
        let mut new = List::default();
        for name in old.names().filter(|name| self.path.join(name).symlink_metadata().is_ok()) {
            let content =
                if old.has_several_contents(name) { fs::read(self.path.join(name)).ok() } else { None };
            match content {
                Some(content) if old.has_content(name, &content) => new.add(name, &content),
                _ => new.add_from(old, name),
            }
        }
        let text = new.to_bytes();
        if fs::read(&self.list_path)? == text {
            return Ok(());
        }
        replace(&self.list_path, text, Access::Usual)
    }
}

impl Batch<'_> {
    /// Returns the files that get another content, or are removed.
    pub fn names(&self) -> impl Iterator<Item = &Path> {
        self.steps.iter().map(|(name, _)| name.as_path())
    }

    /// Makes the changes in their order. Calls `keep` for each file that it sets aside.
    pub fn commit(self, mut keep: impl FnMut(KeptFile)) -> io::Result<()> {
        let mut folders = BTreeSet::new();
        for (name, staged) in &self.steps {
            let path = self.folder.path.join(name);
            while !self.try_change(name, &path, staged.as_deref())? {
                if let Some(copy) = set_aside(&path, EDITED)? {
                    keep(KeptFile { path: path.clone(), copy });
                }
            }
            folders.insert(parent(&path).to_owned());
        }
        if !folders.is_empty() {
            sync_all(&self.folder.path, &Vec::from_iter(folders))?;
        }
        Ok(())
    }

    /// Replaces or removes a file. Returns false if something of a person is in the way.
    fn try_change(&self, name: &Path, path: &Path, staged: Option<&Path>) -> io::Result<bool> {
        let is_labkits = |content: &[u8]| self.has_content(name, content);
        let found = path.symlink_metadata().ok();
        // A file that cannot be read is another user's.
        let is_readable = found.as_ref().is_some_and(fs::Metadata::is_file) && File::open(path).is_ok();
        match staged {
            Some(staged) if is_hidden(name) => fs::rename(staged, path).map(|()| true),
            Some(staged) if is_readable => rename_if_unchanged(staged, path, is_labkits),
            Some(staged) => match rename_if_free(staged, path) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => Ok(false),
                renamed => renamed.map(|()| true),
            },
            None if found.is_none() => Ok(true),
            None if is_hidden(name) || (is_readable && is_labkits(&fs::read(path)?)) => {
                fs::remove_file(path).map(|()| true)
            }
            None => Ok(false),
        }
    }

    fn has_name(&self, name: &Path) -> bool {
        self.list_file.as_ref().is_some_and(|list_file| list_file.list.has_name(name))
    }

    fn has_content(&self, name: &Path, content: &[u8]) -> bool {
        self.list_file.as_ref().is_some_and(|list_file| list_file.list.has_content(name, content))
    }
}

impl ListFile {
    /// Opens or creates the list, and waits until no other process has it.
    fn open(path: &Path) -> io::Result<ListFile> {
        loop {
            let mut file = File::options().read(true).append(true).create(true).open(path)?;
            // On a file system without locks, a single process can still write.
            let is_locked = file.lock().is_ok();
            // The process before may have replaced the list.
            if is_locked && path.metadata()?.ino() != file.metadata()?.ino() {
                continue;
            }
            let mut content = Vec::new();
            file.read_to_end(&mut content)?;
            // A crash or a full disk can have cut the last line.
            if content.last().is_some_and(|byte| *byte != b'\n') {
                file.write_all(b"\n")?;
            }
            return Ok(ListFile { file, list: List::parse(&content), is_new: content.is_empty() });
        }
    }

    fn append(&mut self, added: &List) -> io::Result<()> {
        let text = if self.is_new { added.to_bytes() } else { added.lines().into_bytes() };
        self.file.write_all(&text)
    }
}

/// Writes the content that `target` will have beside it, without a sync.
fn stage(target: &Path, content: &[u8], access: Access) -> io::Result<TempPath> {
    fs::create_dir_all(parent(target))?;
    let temporary =
        tempfile::Builder::new().make_in(parent(target), |path| open_new(path, target, access))?;
    let (mut file, temporary) = temporary.into_parts();
    file.write_all(content)?;
    Ok(temporary)
}

fn is_hidden(name: &Path) -> bool {
    name.iter().any(|part| part.as_encoded_bytes().starts_with(b"."))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAME: &str = "reports/a.md";

    fn write(folder: &SharedFolder, name: &str, content: Option<&str>) -> Vec<KeptFile> {
        let mut kept = Vec::new();
        let batch = folder.prepare(&[(name.into(), content.map(Vec::from))], Access::Usual).unwrap();
        batch.commit(|file| kept.push(file)).unwrap();
        kept
    }

    /// labkit writes `first`, a person saves `saved`, and labkit writes `second`. `expected` is the file and its copy.
    #[track_caller]
    fn check(first: Option<&str>, saved: Option<&str>, second: Option<&str>, expected: [Option<&str>; 2]) {
        let root = tempfile::tempdir().unwrap();
        let folder = SharedFolder::new(root.path(), ".list");
        let path = root.path().join(NAME);
        fs::create_dir(root.path().join("reports")).unwrap();
        write(&folder, NAME, first);
        if let Some(saved) = saved {
            fs::write(&path, saved).unwrap();
        }
        assert_eq!(
            folder.foreign(&[NAME.into()]).unwrap().len(),
            usize::from(first.is_none() && saved.is_some())
        );
        assert_eq!(write(&folder, NAME, second).len(), usize::from(expected[1].is_some()));
        let found =
            [path.clone(), path.with_added_extension(EDITED)].map(|path| fs::read_to_string(path).ok());
        assert_eq!(found.each_ref().map(Option::as_deref), expected);
        assert_eq!(
            fs::read_dir(root.path().join("reports")).unwrap().count(),
            expected.iter().flatten().count()
        );
    }

    #[test]
    fn only_what_labkit_wrote_is_replaced_or_removed() {
        check(Some("old"), None, Some("new"), [Some("new"), None]);
        check(Some("old"), None, None, [None, None]);
        check(Some("old"), Some("mine"), Some("new"), [Some("new"), Some("mine")]);
        check(Some("old"), Some("mine"), None, [None, Some("mine")]);
        check(None, Some("mine"), Some("new"), [Some("new"), Some("mine")]);
        check(None, Some("mine"), None, [Some("mine"), None]);
    }

    #[test]
    fn a_crash_before_the_commit_leaves_the_file_labkits() {
        let root = tempfile::tempdir().unwrap();
        let folder = SharedFolder::new(root.path(), ".list");
        write(&folder, NAME, Some("old"));
        drop(folder.prepare(&[(NAME.into(), Some("lost".into()))], Access::Usual).unwrap());
        File::options().append(true).open(&folder.list_path).unwrap().write_all(b"0123").unwrap();
        assert_eq!(fs::read_to_string(root.path().join(NAME)).unwrap(), "old");
        for content in ["new", "newer"] {
            assert_eq!(write(&folder, NAME, Some(content)), []);
        }
    }

    #[test]
    fn writers_share_a_list_that_stays_short() {
        let root = tempfile::tempdir().unwrap();
        let folder = &SharedFolder::new(root.path(), ".list");
        std::thread::scope(|scope| {
            for name in ["a", "b", "c"] {
                scope.spawn(move || {
                    for round in 0..20 {
                        assert_eq!(write(folder, name, Some(&round.to_string())), []);
                        folder.tidy_list().unwrap();
                    }
                });
            }
        });
        assert_eq!(fs::read_to_string(&folder.list_path).unwrap().lines().count(), 4);
    }
}
