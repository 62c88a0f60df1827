//! The limits within which an upload is read.

/// Maximum size of a file, in bytes.
pub(crate) const FILE_BYTES_MAX: u64 = labkit_notation::FILE_BYTES_MAX as u64;
/// Maximum size of all files of a submission together, in bytes.
pub(crate) const SUBMISSION_BYTES_MAX: u64 = 8 << 20;
/// Maximum number of files that are listed.
pub(crate) const FILES_MAX: usize = 2000;
/// Maximum depth of folders that are searched.
pub(crate) const DEPTH_MAX: usize = 8;
/// Maximum depth of archives within archives.
pub(crate) const ARCHIVE_DEPTH_MAX: usize = 2;
/// Maximum number of archives that are searched at each level.
pub(crate) const ARCHIVES_MAX: usize = 8;
/// Maximum number of files that are read to recognize a submission by its content.
pub(crate) const FILES_READ_MAX: usize = 20;

/// Maximum number of different submissions in one upload that are graded, so that the instructor can choose.
pub(crate) const ALTERNATIVES_MAX: usize = 8;
