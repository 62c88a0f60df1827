//! The requests of a page's file list and editor.

use labkit_cluster::node::HOME;
use labkit_cluster::shell::absolute;
use labkit_lab::text;

use crate::failure::Failure;
use crate::home;
use crate::lab::LiveLab;
use crate::protocol::replies::FileView;

/// Maximum size of a file in the editor, in MiB.
const FILE_MIB_MAX: usize = 1;

pub(super) fn list(lab: &LiveLab) -> Vec<FileView> {
    let visible = home::list(lab.files()).into_iter().filter(|(path, _)| !home::is_hidden(path));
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

fn limit_size(name: &str, bytes: usize) -> Result<(), Failure> {
    if bytes > FILE_MIB_MAX << 20 {
        return Err(Failure::usage(text!("{name} exceeds the editor's limit of {FILE_MIB_MAX} MiB")));
    }
    Ok(())
}
