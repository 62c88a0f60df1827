//! Switches a shell between labs. Each shell has a symbolic link to the folder of its lab, and reads the env file through it
//! before every prompt. The shell passes the link's path only to the `labkit` commands that are typed in it. A script or a
//! terminal that was started from the shell therefore cannot switch it to another lab.

use std::path::Path;
use std::{fs, io};

use labkit_files::Access;
use labkit_screen::{Failure, cannot_create};
use labkit_text::Language;

use crate::storage::environment::variable;
use crate::storage::lab_state::LabState;

pub const LINK_VARIABLE: &str = "LABKIT_SHELL";

/// Whether this command was typed in the shell of a lab.
pub fn is_in_shell() -> bool {
    variable(LINK_VARIABLE).is_some()
}

/// Connects the shell in which this command was typed to a lab. Returns `false` if there is no such shell.
pub fn switch_to(place: &LabState, language: Option<Language>) -> Result<bool, Failure> {
    let Some(link) = variable(LINK_VARIABLE) else { return Ok(false) };
    point(Path::new(&link), place, language)?;
    Ok(true)
}

/// The `language` of `--lang` is stored beside the link. In this shell, it takes precedence over the language of any lab.
pub fn point(link: &Path, place: &LabState, language: Option<Language>) -> Result<(), Failure> {
    let replace = || -> io::Result<()> {
        if let Some(language) = language {
            labkit_files::replace(
                &link.with_extension("lang"),
                format!("{}\n", language.code()),
                Access::Usual,
            )?;
        }
        if link.is_symlink() {
            fs::remove_file(link)?;
        }
        std::os::unix::fs::symlink(&place.dir, link)
    };
    replace().map_err(|error| cannot_create(link, &error))
}

/// Returns the lab that a link points at.
pub fn target(link: &Path) -> Option<LabState> {
    LabState::in_folder(fs::read_link(link).ok()?)
}
