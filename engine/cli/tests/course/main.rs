//! Tests of the built-in course, with one test for each lab, README, cause, drill and page. The tests come from the
//! files, so a new lab needs no entry here.
//!
//! - `labs`, with `digests`: the submissions that a lab contains.
//! - `copies`: the students' copy of a lab.
//! - `reference`: a lab in another course.
//! - `readmes`: the commands on a lab's page, in a shell.
//! - `drills`, with `why`: each cause alone, and drawn drills.
//! - `sleep`: each solution with and without a sleeping cluster.
//! - `resume`: each solution in a live lab that is stopped and resumed.
//! - `random_play`: random actions in a live lab.
//! - `forks`: runs that share their start.
//! - `own_kubectl`: labkit's kubectl beside the real one.
//!
//! `cases` collects the tests. Of the thorough ones, a run includes a `sample`, or those that its `changes` touch.

mod cases;
mod changes;
mod copies;
mod digests;
mod drills;
mod files;
#[expect(dead_code, reason = "the tests of the command line use the rest")]
#[path = "../it/home.rs"]
mod home;
mod labs;
// It finds out from /proc whether a process waits.
mod forks;
#[cfg(target_os = "linux")]
mod own_kubectl;
mod random_play;
mod readmes;
mod reference;
mod resume;
mod sample;
mod sleep;
mod why;

use labkit_test_translations as _;

use std::process::ExitCode;

fn main() -> ExitCode {
    let mut cases = cases::Cases::new(libtest_mimic::Arguments::from_args());
    labs::add_to(&mut cases);
    random_play::add_to(&mut cases);
    readmes::add_to(&mut cases);
    drills::add_to(&mut cases);
    forks::add_to(&mut cases);
    #[cfg(target_os = "linux")]
    own_kubectl::add_to(&mut cases);
    changes::tests::add_to(&mut cases);
    cases.run()
}
