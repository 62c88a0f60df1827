//! labkit on a student's computer: its files, its running labs, and its connection to a class.
//!
//! - [`storage`]: saved work, scores, and the folders of running labs.
//! - [`course_files`]: finds courses and labs, on the disk and in the binary.
//! - [`class_client`]: exchanges work with a class server.
//! - [`daemon`]: the process that runs a lab, and its socket.
//! - [`today`]: the student's place in a course.
//!
//! Invariant: each module uses only those before it.

pub mod class_client;
pub mod course_files;
pub mod daemon;
pub mod storage;
pub mod today;

#[cfg(test)]
use labkit_test_translations as _;
