//! End-to-end tests of the `labkit` binary. Each test has its own home folder.

#[cfg(feature = "book")]
mod book;
#[cfg(feature = "book")]
mod book_socket;
#[cfg(feature = "book")]
mod cache;
mod certs;
mod chapters;
mod class;
mod class_server;
mod correction;
#[cfg(feature = "book")]
mod course_workflow;
mod courses;
mod demonstration;
mod desk;
mod drills;
mod editor;
mod encodings;
#[cfg(feature = "book")]
mod engine_module;
mod environments;
mod etcd;
#[cfg(feature = "book")]
mod exits;
mod explain;
mod folded;
mod grade;
mod grade_doubts;
mod grade_history;
mod grade_on_clusters;
mod grade_pending;
mod grade_shards;
mod hidden_checks;
mod home;
mod homework;
// Other systems do not limit memory, and their file systems refuse some of the names.
#[cfg(target_os = "linux")]
mod hostile_submissions;
mod install_script;
#[cfg(feature = "book")]
mod join;
mod kubectl;
mod lab_parts;
mod languages;
mod lecture_commands;
mod live;
mod marks;
#[cfg(feature = "book")]
mod names;
mod new_course;
mod node;
mod operators;
// The script needs the GNU tools.
#[cfg(target_os = "linux")]
mod oracle;
#[cfg(feature = "book")]
mod output_folders;
mod own_cluster;
mod pack;
mod playground;
mod port_forward;
mod program_submissions;
mod raft;
mod random_terms;
mod real_cluster;
mod real_cluster_cleanup;
mod record;
mod recorded_work;
mod released;
mod reports;
mod resume;
mod review;
mod running_lab;
mod sandbox_errors;
mod scenario;
mod scripts;
mod semester;
mod shared_account;
mod shell;
mod student_id;
mod submission_forms;
mod submitted_files;
mod undo;
mod up;
mod usage;
mod workshop;

use labkit_test_translations as _;
