//! Finds courses and labs on the disk and in the binary.
//!
//! - [`FolderFiles`] and [`EmbeddedFiles`]: the files of a course. `locate`: finds its folder.
//! - [`CourseSource`]: the files of a command's course. [`Reads`]: what has been read of them.
//! - [`OpenCourse`] and [`Outline`]: a course with its numbered labs. `scores`: the student's points in them.
//! - [`SelectedLab`]: the lab that a command names.
//! - [`handout`]: unpacks the course of a class. [`course_lock`]: the versions of the built-in labs that a course uses.
//! - [`lab_lock`]: records an earlier version of a lab.
//! - [`Stamp`]: notices that an author has saved a file.
//!
//! Invariant: [`FolderFiles`] reads only regular files of limited size, and none outside its folder.

pub mod course_lock;
mod edits;
mod embedded;
mod folder_files;
pub mod handout;
pub mod lab_lock;
mod locate;
mod outline;
mod reads;
mod scores;
mod selected_lab;
mod source;

pub use edits::{POLL_INTERVAL, Stamp};
pub use embedded::{EmbeddedFiles, built_in_course, course_files};
pub use folder_files::FolderFiles;
pub use locate::{course_above, course_folder, use_catalogues, with_folder};
pub use outline::{
    OpenCourse, Outline, Session, course_drills, course_key, course_lab_names, course_outline,
    how_to_release, open_course, report_withheld,
};
pub use reads::Reads;
pub use scores::scores_of_running;
pub use selected_lab::{SelectedLab, as_path, find_labs, read_lab, require_submissions};
pub use source::CourseSource;
