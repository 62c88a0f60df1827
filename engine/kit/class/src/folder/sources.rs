//! The roster and the policy of a class. If the instructor keeps them elsewhere, the folder has symbolic links to them
//! instead of copies, so that there is only one of each.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use labkit_files::{Access, EditableFile, Replacement, copy_aside, set_aside};
use labkit_grader::class_folder::{GOOD_POLICY, POLICY, roster_file, roster_files};

use super::Folder;

/// The label of a roster or a policy that another one has replaced.
const REPLACED: &str = "replaced";

impl Folder {
    pub fn policy(&self) -> PathBuf {
        self.0.join(POLICY)
    }

    pub(crate) fn good_policy(&self) -> PathBuf {
        self.0.join(GOOD_POLICY)
    }

    /// Whether the class already follows this policy, and has a good version of it to fall back on.
    pub fn follows_policy(&self, file: &Path) -> bool {
        is_same_file(&self.policy(), file) && self.good_policy().is_file()
    }

    pub fn follows_rosters(&self, files: &[PathBuf]) -> bool {
        let rosters = roster_files(&self.0);
        rosters.len() == files.len()
            && rosters.iter().zip(files).all(|(roster, file)| is_same_file(roster, file))
    }

    /// Makes a file the policy. Returns the new path of a different policy that the folder had.
    pub fn link_policy(&self, file: &Path) -> io::Result<Option<PathBuf>> {
        link(&self.policy(), file)
    }

    /// Makes these files the rosters. Returns the new paths of different rosters that the folder had.
    pub fn link_rosters(&self, files: &[PathBuf]) -> io::Result<Vec<PathBuf>> {
        let mut set_aside = Vec::new();
        for surplus in roster_files(&self.0).iter().skip(files.len()) {
            set_aside.extend(remove(surplus, None)?);
        }
        for (index, file) in files.iter().enumerate() {
            set_aside.extend(link(&roster_file(&self.0, index), file)?);
        }
        Ok(set_aside)
    }

    /// Replaces the content of the roster or the policy, unless it was saved since it was read. A link stays one.
    pub(crate) fn write_source(file: &mut EditableFile, bytes: &[u8]) -> io::Result<Replacement> {
        let access = if file.content().is_some() { Access::Usual } else { Access::Private };
        file.replace(bytes, access)
    }

    /// Replaces the content of a roster, and keeps what it had.
    pub(crate) fn replace_roster(&self, index: usize, bytes: &[u8]) -> io::Result<()> {
        let mut file = EditableFile::read(&roster_file(&self.0, index))?;
        loop {
            if let Some(old) = file.content().filter(|old| *old != bytes) {
                copy_aside(file.path(), old, REPLACED)?;
            }
            if Folder::write_source(&mut file, bytes)? == Replacement::Done {
                return Ok(());
            }
        }
    }

    /// Keeps a version of the policy that its file no longer has, and returns the path of the copy.
    pub(crate) fn keep_policy(&self, source: &str) -> io::Result<PathBuf> {
        copy_aside(&self.policy(), source.as_bytes(), REPLACED)
    }
}

fn is_same_file(one: &Path, other: &Path) -> bool {
    one.canonicalize().is_ok_and(|one| other.canonicalize().is_ok_and(|other| one == other))
}

fn link(place: &Path, file: &Path) -> io::Result<Option<PathBuf>> {
    if is_same_file(place, file) {
        return Ok(None);
    }
    let target = file.canonicalize()?;
    let set_aside = remove(place, Some(&fs::read(&target)?))?;
    let folder = place.with_file_name("").canonicalize()?;
    std::os::unix::fs::symlink(relative(&folder, &target), place)?;
    Ok(set_aside)
}

/// Removes a roster or a policy from the folder. Returns its new path if it was renamed instead.
///
/// A file of the folder itself may have edits from the wall, so it is kept unless it equals its successor.
fn remove(place: &Path, successor: Option<&[u8]>) -> io::Result<Option<PathBuf>> {
    let Ok(metadata) = place.symlink_metadata() else { return Ok(None) };
    if metadata.is_symlink() || Some(&fs::read(place)?[..]) == successor {
        return fs::remove_file(place).map(|()| None);
    }
    set_aside(place, REPLACED)
}

/// Returns the path from a folder to a target. A relative link stays valid if the class moves together with its files.
fn relative(folder: &Path, target: &Path) -> PathBuf {
    let shared = folder.components().zip(target.components()).take_while(|(one, other)| one == other).count();
    let up = folder.components().skip(shared).map(|_| Path::new(".."));
    up.chain(target.components().skip(shared).map(|part| Path::new(part.as_os_str()))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_wall_and_the_instructor_edit_the_same_file() {
        let home = tempfile::tempdir().unwrap();
        let folder = Folder::create(&home.path().join("fall")).unwrap();
        let own = home.path().join("mine.yaml");
        fs::write(&own, "mine").unwrap();
        let write = |bytes: &[u8]| {
            let mut file = EditableFile::read(&folder.policy()).unwrap();
            assert_eq!(Folder::write_source(&mut file, bytes).unwrap(), Replacement::Done);
        };
        write(b"from the wall");
        let set_aside = folder.link_policy(&own).unwrap().unwrap();
        assert_eq!(fs::read_to_string(set_aside).unwrap(), "from the wall");
        assert_eq!(fs::read_link(folder.policy()).unwrap(), Path::new("../mine.yaml"));
        write(b"edited");
        assert_eq!(
            (fs::read_to_string(&own).unwrap().as_str(), folder.link_policy(&own).unwrap()),
            ("edited", None)
        );
    }

    #[test]
    fn every_replaced_policy_is_kept() {
        let home = tempfile::tempdir().unwrap();
        let folder = Folder::create(&home.path().join("fall")).unwrap();
        let own = home.path().join("mine.yaml");
        fs::write(&own, "mine").unwrap();
        for content in ["first", "second"] {
            fs::write(folder.policy(), content).unwrap();
            folder.link_policy(&own).unwrap();
            fs::remove_file(folder.policy()).unwrap();
        }
        let read = |extension| fs::read_to_string(folder.policy().with_added_extension(extension)).unwrap();
        assert_eq!([read("replaced.1"), read("replaced")], ["first", "second"]);
    }
}
