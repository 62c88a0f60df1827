//! The files of a course: their types, their JSON schemas, and the loader.
//!
//! - `course`, `lab`, `submission` with `earlier_run`, `key_seed` and `webhook_answer`, [`policy`], [`drills`], `exam`, `facts`: the types of the files. [`schema`]: their JSON schemas.
//! - [`kubeadm`]: a cluster that a kubeadm file describes. [`variants`]: values that differ between students. `mode`: [`Mode`].
//! - `availability`: how much of a lab students get at a time. `summary`: the part of a lab that lists show.
//! - `real_cluster`: the settings for a real cluster, and the parts of a lab that need the simulation.
//! - [`page`]: a page in Markdown. [`translations`]: the languages of a course. [`syllabus`]: where it teaches what.
//! - `load`: reads and validates all of these, through the trait [`Files`] in `source`. Only it knows the formats of earlier releases.
//!
//! Invariants: this crate opens no files and boots no cluster. It reports all problems of all files at once.

mod availability;
mod course;
pub mod drills;
mod earlier_run;
mod exam;
mod facts;
mod key_seed;
pub mod kubeadm;
mod lab;
mod load;
mod mode;
pub mod page;
pub mod policy;
mod real_cluster;
pub mod schema;
mod source;
mod submission;
mod summary;
pub mod syllabus;
pub mod translations;
pub mod variants;
mod webhook_answer;

#[cfg(test)]
use labkit_test_translations as _;

pub use availability::Availability;
pub use course::{BUILT_IN_FOLDER, BUILT_IN_PREFIX, Course, CourseSession, LabEntry, PageEntry};
pub use earlier_run::{EARLIER_RUNS_MAX, EarlierRun, WorkItem, origin_of};
pub use facts::{
    Decision, Exception, FACTS_FILE, Facts, FactsKind, PART_OF, PODS_WORK, Ruling, check_to_yaml, hash_of,
};
pub use key_seed::KeySeed;
pub use lab::{Lab, PictureView};
pub use load::{
    BuiltInCourse, CHAPTERS, EditedCourse, Examples, Homework, LECTURER, LabFolder, LabLock, LabOutline,
    LoadedCourse, Lock, MergedDefinition, Page, PolicyFile, STUDENT_BYTES_MAX, STUDENT_FILES_MAX,
    StudentFile, UNTRUSTED_FILE, add_lab_to_course, check_pointers, decode_source, drill_files,
    is_of_solutions, load_course, load_course_file, load_drill_outline, load_drills, load_images, load_lab,
    load_lab_by_name, load_lab_names, load_lab_with, load_languages, load_outline, load_pages,
    load_student_submission, manifest_files, merged_definition, parse_answer, parse_lab, renamed_copy,
    step_lists, with_built_in,
};
pub use mode::Mode;
pub use real_cluster::{PodSecurity, RealClusterSpec, SimulatedPart};
pub use source::{Files, MemoryFiles, files_below, join};
pub use submission::{
    ANSWER_TIMES_MAX, AnswerTime, Equivalent, Expect, Played, PlayedTask, STEP_COUNT_MAX, Submission,
};
pub use summary::LabSummary;
pub use webhook_answer::{ANSWERS_MAX, WebhookAnswer};
