//! Writes into the folder of `--out`, where the instructor keeps and edits files too. That folder and the folder of each lab
//! have their own list of what labkit wrote.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use labkit_files::{Access, Batch, FileChange, KeptFile, SharedFolder};
use labkit_text::{Text, text};
use parking_lot::Mutex;

const LIST: &str = ".labkit-grades";

/// Writes the files of a run, and collects those of the instructor that it sets aside. Clones share them.
#[derive(Debug, Clone)]
pub struct Output {
    access: Access,
    kept: Arc<Mutex<Vec<KeptFile>>>,
}

impl Output {
    pub fn new(access: Access) -> Output {
        Output { access, kept: Arc::default() }
    }

    /// Replaces or removes files below a folder, in their order. A full disk changes none.
    pub fn write(&self, folder: &Path, changes: Vec<FileChange>) -> io::Result<()> {
        self.write_together(vec![(folder.to_owned(), changes)], || Ok(())).map(drop)
    }

    /// Like [`Output::write`], for several folders, each of which must occur once. Calls `first` before it changes any file.
    /// Returns the paths that have changed.
    pub(crate) fn write_together(
        &self,
        changes: Vec<(PathBuf, Vec<FileChange>)>,
        first: impl FnOnce() -> io::Result<()>,
    ) -> io::Result<BTreeSet<PathBuf>> {
        let folders: Vec<SharedFolder> = changes.iter().map(|(path, _)| shared_folder(path)).collect();
        let mut batches: Vec<Batch<'_>> = Vec::new();
        let mut changed = BTreeSet::new();
        for (folder, (root, mut files)) in folders.iter().zip(changes) {
            for (path, _) in &mut files {
                *path = path.strip_prefix(&root).expect("a file is below its folder").to_owned();
            }
            let batch = folder.prepare(&files, self.access)?;
            changed.extend(batch.names().map(|name| root.join(name)));
            batches.push(batch);
        }
        first()?;
        for batch in batches {
            batch.commit(|file| self.note_kept(file))?;
        }
        Ok(changed)
    }

    pub fn note_kept(&self, file: KeptFile) {
        self.kept.lock().push(file);
    }

    /// Describes the files that were set aside since the last call.
    pub fn take_kept(&self) -> Vec<Text> {
        std::mem::take(&mut *self.kept.lock()).iter().map(describe_kept).collect()
    }
}

/// Tells the instructor where an edited file is now.
pub fn describe_kept(file: &KeptFile) -> Text {
    text!(
        "{path} was edited, so your version is kept as {copy}",
        path = file.path.display(),
        copy = file.copy.display()
    )
}

/// Shortens the list of a folder at the end of a run. The same results then have the same list.
pub fn tidy_list(folder: &Path) {
    // The long list stays valid.
    let _ = shared_folder(folder).tidy_list();
}

pub fn shared_folder(path: &Path) -> SharedFolder {
    SharedFolder::new(path, LIST)
}
