//! Collects the tests, and decides which of them a run includes. It reports the others as ignored.
//!
//! nextest starts this program once for each test, so adding a test must be cheap: load a lab only inside its test.

use std::collections::BTreeSet;
use std::process::ExitCode;
use std::{panic, thread};

use labkit_test_host::is_thorough;
use libtest_mimic::{Arguments, Trial};

use crate::changes;
use crate::sample::Sample;

/// The thorough tests that the quick run includes, so that a fault in the code of these tests shows early.
const ALSO_QUICK: &[&str] = &[
    "labs::keep-it-running::submissions",
    "labs::keep-it-running::page",
    "labs::keep-it-running::resume_after_hours",
    "labs::lost-update::submissions",
    "labs::lost-update::page",
    "labs::leases-and-locks::sleep",
    "readmes::the-first-pod::real_clients",
    "readmes::run-a-pod::built_in_clients",
    "readmes::be-the-scheduler::built_in_clients",
    "readmes::rest-by-curl::workstation",
    "readmes::who-are-you::workstation",
    "drills::main::etcd-manifest::why",
    "drills::main::role-verb::why",
    "drills::reports::hung-job::resume",
    "drills::reports::suspended::lint",
    #[cfg(target_os = "linux")]
    "own_kubectl::pages::session-3/apply-twice",
    #[cfg(target_os = "linux")]
    "own_kubectl::scripts::change",
    #[cfg(target_os = "linux")]
    "own_kubectl::scripts::create",
    #[cfg(target_os = "linux")]
    "own_kubectl::scripts::get",
];

/// A test with this in its name needs a process of its own, which nextest gives it.
const FORKS: &str = "forks";

/// Decides how often a thorough test is in the sample, and which changes touch it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Grades the right and wrong submissions of a lab or a question.
    Submissions,
    /// Grades the repairs of a drill.
    Repairs,
    /// Follows a lab's page with the clients that have this index.
    Clients(u64),
    /// Compares the commands of a script with the real kubectl.
    #[cfg(target_os = "linux")]
    Script,
    Other,
}

/// A test that is too slow for the quick run.
#[derive(Debug)]
pub struct Thorough {
    pub name: String,
    pub kind: Kind,
    /// The files and folders that it tests, from the root of the repository.
    pub inputs: Vec<String>,
}

pub struct Cases {
    arguments: Arguments,
    trials: Vec<Trial>,
    pub thorough: Vec<Thorough>,
}

impl Cases {
    pub fn new(mut arguments: Arguments) -> Cases {
        if arguments.exact {
            arguments.test_threads = Some(1);
        }
        Cases { arguments, trials: Vec::new(), thorough: Vec::new() }
    }

    /// Adds a test that always runs.
    pub fn quick(&mut self, name: impl Into<String>, test: impl FnOnce() + Send + 'static) {
        self.trials.push(trial(name.into(), test));
    }

    /// Adds a test that the quick run includes only if it is in [`ALSO_QUICK`], or if a change touches it.
    pub fn thorough(
        &mut self,
        name: String,
        kind: Kind,
        inputs: &[String],
        test: impl FnOnce() + Send + 'static,
    ) {
        if !ALSO_QUICK.contains(&name.as_str()) {
            self.thorough.push(Thorough { name: name.clone(), kind, inputs: inputs.to_vec() });
        }
        self.trials.push(trial(name, test));
    }

    /// Whether the filter on the command line, if there is one, matches a name.
    pub fn is_selected(&self, name: &str) -> bool {
        self.arguments.filter.as_ref().is_none_or(|filter| name.contains(filter))
    }

    pub fn run(self) -> ExitCode {
        for name in ALSO_QUICK.iter().filter(|name| self.is_selected(name)) {
            assert!(self.trials.iter().any(|trial| trial.name() == *name), "{name} is not a test");
        }
        // nextest names each test that it has found in the list, so the choice is not made again.
        let left_out = if self.arguments.exact { BTreeSet::new() } else { left_out(&self.thorough) };
        let has_threads = !self.arguments.exact && !self.arguments.list;
        let trials = self.trials.into_iter().map(|trial| {
            let is_ignored = left_out.contains(trial.name()) || (has_threads && trial.name().contains(FORKS));
            trial.with_ignored_flag(is_ignored)
        });
        libtest_mimic::run(&self.arguments, trials.collect()).exit_code()
    }
}

/// Returns the names of the thorough tests that this run does not include.
fn left_out(tests: &[Thorough]) -> BTreeSet<&str> {
    let sample = Sample::from_environment();
    let touched = changes::choose(tests, &sample);
    let is_included =
        |test: &Thorough| touched.contains(test.name.as_str()) || (is_thorough() && sample.includes(test));
    tests.iter().filter(|test| !is_included(test)).map(|test| test.name.as_str()).collect()
}

/// As in Rust's own harness, a test's thread has its name, which the messages of panics and skips show. Only a test of
/// forks stays on the main thread, because a process with two threads has none.
fn trial(name: String, test: impl FnOnce() + Send + 'static) -> Trial {
    if name.contains(FORKS) {
        return Trial::test(name, || {
            test();
            Ok(())
        });
    }
    Trial::test(name.clone(), move || {
        let outcome = thread::Builder::new().name(name).spawn(test)?.join();
        outcome.map_err(|payload| panic::resume_unwind(payload))
    })
}
