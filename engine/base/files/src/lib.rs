//! Writes files on the user's computer, so that labkit changes only what it wrote. Unix only.
//!
//! | To write | Use |
//! |---|---|
//! | a file that only labkit writes, or that the user has named as the output | [`replace`], [`Prepared`] |
//! | a file that must be new | [`create`] |
//! | a file of lines that only grows | [`append_lines`] |
//! | a file that people edit too | [`EditableFile`] |
//! | over a file or folder that must be kept | [`set_aside`], [`copy_aside`] |
//! | several files that must be new | [`create_files`] |
//! | several files in the place of those that labkit has read | [`replace_files`] |
//! | a folder that is written again and again, and to which people add files | [`OutputFolder`] |
//! | such a folder, a few files at a time and from several processes | [`SharedFolder`] |
//! | a folder that only labkit writes | [`NewFolder`] |
//! | a result that can be computed again | [`Cache`] |
//!
//! # Invariants
//!
//! - A reader sees the old content of a file or the new one, also after a crash or on a full disk.
//! - A function returns only once its change would survive a power failure, except in a cache.
//! - A copy that was set aside is never replaced or removed.

mod append;
mod aside;
mod cache;
mod editable;
mod error;
mod folder;
mod rename;
mod replace;
mod sync;

pub use append::append_lines;
pub use aside::{copy_aside, set_aside};
pub use cache::{Cache, CacheEntry};
pub use editable::{EditableFile, Replacement};
pub use error::{Conflict, FolderError};
pub use folder::{
    Batch, FileChange, Files, KeptFile, NewFolder, OutputFolder, SharedFolder, create_files, is_vacant,
    read_files, replace_files,
};
pub use replace::{Access, Prepared, create, is_temporary, replace};
pub use sync::sync_parent;
