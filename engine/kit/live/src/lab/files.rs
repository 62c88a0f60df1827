//! The requests of a page's file list and editor.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_cluster::node::HOME;
use labkit_cluster::shell::{FileError, absolute, parent};
use labkit_screen::Failure;
use labkit_text::text;
use labkit_work::HomeFiles;

use crate::home;
use crate::lab::LiveLab;
use crate::protocol::replies::FileView;

/// Maximum size of a file in the editor, and of an upload, in MiB. `book/theme/lab/file-actions.js` states it too.
const FILE_MIB_MAX: usize = 1;

/// Maximum size of a download, in MiB. It is larger, because a file that is too large for the journal has no other copy.
const DOWNLOAD_MIB_MAX: usize = 16;

pub(super) fn list(lab: &LiveLab) -> Vec<FileView> {
    let visible = home::list(lab.files()).into_iter().filter(|(path, _)| !HomeFiles::is_hidden(path));
    visible.map(|(path, size)| FileView { path, size }).collect()
}

pub(super) fn read(lab: &LiveLab, name: &str) -> Result<String, Failure> {
    let path = absolute(HOME, name);
    limit_size(name, lab.files().size(&path).unwrap_or(0))?;
    let bytes = lab.files().read(&path).map_err(|error| home::cannot_read(name, error))?;
    String::from_utf8(bytes).map_err(|_| Failure::usage(text!("{name} is not a text file in UTF-8")))
}

pub(super) fn write(lab: &LiveLab, name: &str, text: &str) -> Result<(), Failure> {
    limit_size(name, text.len())?;
    home::write(lab.files(), &absolute(HOME, name), text.as_bytes(), lab.clock().now())
}

/// Writes a file, and returns its content.
pub(super) fn upload(lab: &LiveLab, name: &str, base64: &str) -> Result<Vec<u8>, Failure> {
    let bytes =
        STANDARD.decode(base64).map_err(|error| Failure::usage(text!("cannot read {name}: {error}")))?;
    limit_transfer(name, &bytes, FILE_MIB_MAX)?;
    home::write(lab.files(), &absolute(HOME, name), &bytes, lab.clock().now())?;
    Ok(bytes)
}

pub(super) fn download(lab: &LiveLab, name: &str) -> Result<String, Failure> {
    let bytes = lab.files().read(&absolute(HOME, name)).map_err(|error| home::cannot_read(name, error))?;
    limit_transfer(name, &bytes, DOWNLOAD_MIB_MAX)?;
    Ok(STANDARD.encode(bytes))
}

/// Moves a file with its mode, or a link, and creates the new folder if necessary.
pub(super) fn rename(lab: &LiveLab, name: &str, new_name: &str) -> Result<(), Failure> {
    let files = lab.files();
    let now = lab.clock().now();
    let from = absolute(HOME, name);
    let to = absolute(HOME, new_name);
    let rename = || {
        files.node_itself(&from).ok_or(FileError::NotFound)?;
        if files.node_itself(&to).is_some() {
            return Err(FileError::Exists);
        }
        files.make_directories(parent(&to), now)?;
        files.rename(&from, &to, now)
    };
    rename().map_err(|error| Failure::failed(text!("cannot rename {name} to {new_name}: {error}")))
}

pub(super) fn delete(lab: &LiveLab, name: &str) -> Result<(), Failure> {
    let removed = lab.files().remove(&absolute(HOME, name), false);
    removed.map_err(|error| Failure::failed(text!("cannot delete {name}: {error}")))
}

/// Fails if an upload or a download has more than `limit` MiB.
fn limit_transfer(name: &str, bytes: &[u8], limit: usize) -> Result<(), Failure> {
    if bytes.len() > limit << 20 {
        return Err(Failure::usage(text!("{name} exceeds the limit of {limit} MiB per file")));
    }
    Ok(())
}

/// Fails if a file is too large for the editor.
fn limit_size(name: &str, bytes: usize) -> Result<(), Failure> {
    if bytes > FILE_MIB_MAX << 20 {
        return Err(Failure::usage(text!("{name} exceeds the editor's limit of {FILE_MIB_MAX} MiB")));
    }
    Ok(())
}
