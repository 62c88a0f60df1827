//! Tests of the built-in course, with one test for each lab, README, cause, drill and page. The tests come from the
//! files, so a new lab needs no entry here.
//!
//! - `labs`, with `digests`: the submissions that a lab contains.
//! - `readmes`: the commands on a lab's page, in a shell.
//! - `drills`, with `why`: each cause alone, and drawn drills.
//! - `sleep`: each solution with and without a sleeping cluster.
//! - `own_kubectl`: labkit's kubectl beside the real one.

mod cases;
mod copies;
mod digests;
mod drills;
mod files;
#[expect(dead_code, reason = "the tests of the command line use the rest")]
#[path = "../it/home.rs"]
mod home;
mod labs;
// It finds out from /proc whether a process waits.
#[cfg(target_os = "linux")]
mod own_kubectl;
mod readmes;
mod sleep;
mod why;

use labkit_test_translations as _;

use std::process::ExitCode;

fn main() -> ExitCode {
    let mut cases = cases::Cases::from_arguments();
    labs::add_to(&mut cases);
    readmes::add_to(&mut cases);
    drills::add_to(&mut cases);
    #[cfg(target_os = "linux")]
    own_kubectl::add_to(&mut cases);
    cases.run()
}
