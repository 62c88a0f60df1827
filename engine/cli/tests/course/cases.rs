//! Collects the tests, and decides which of them the quick run includes. It reports the others as ignored.
//!
//! nextest starts this program once for each test, so adding a test must be cheap: load a lab only inside its test.

use std::process::ExitCode;
use std::{panic, thread};

use labkit_test_host::is_thorough;
use libtest_mimic::{Arguments, Trial};

/// The thorough tests that the quick run includes, so that each kind of test always runs.
const SAMPLE: &[&str] = &[
    "labs::keep-it-running::submissions",
    "labs::lost-update::submissions",
    "labs::leader-election::sleep",
    "labs::leases-and-locks::sleep",
    "readmes::the-first-pod::real_clients",
    "readmes::kill-the-leader::real_clients",
    "readmes::apply-twice::real_clients",
    "readmes::run-a-pod::built_in_clients",
    "readmes::leases-and-locks::built_in_clients",
    "readmes::be-the-scheduler::built_in_clients",
    "readmes::rest-by-curl::workstation",
    "readmes::restore-a-snapshot::workstation",
    "readmes::who-are-you::workstation",
    "drills::main::etcd-manifest::why",
    "drills::main::role-verb::why",
    "drills::reports::suspended::lint",
    "drills::reports::suspended::sleep",
    #[cfg(target_os = "linux")]
    "own_kubectl::pages::session-3/apply-twice",
    #[cfg(target_os = "linux")]
    "own_kubectl::scripts::change",
    #[cfg(target_os = "linux")]
    "own_kubectl::scripts::create",
    #[cfg(target_os = "linux")]
    "own_kubectl::scripts::get",
];

pub struct Cases {
    arguments: Arguments,
    trials: Vec<Trial>,
}

impl Cases {
    pub fn from_arguments() -> Cases {
        Cases { arguments: Arguments::from_args(), trials: Vec::new() }
    }

    /// Adds a test that always runs.
    pub fn quick(&mut self, name: impl Into<String>, test: impl FnOnce() + Send + 'static) {
        self.trials.push(trial(name.into(), test));
    }

    /// Adds a test that the quick run includes only if it is in [`SAMPLE`].
    pub fn thorough(&mut self, name: String, test: impl FnOnce() + Send + 'static) {
        let is_included = is_thorough() || SAMPLE.contains(&name.as_str());
        self.trials.push(trial(name, test).with_ignored_flag(!is_included));
    }

    /// Whether the filter on the command line, if there is one, matches a name.
    pub fn is_selected(&self, name: &str) -> bool {
        self.arguments.filter.as_ref().is_none_or(|filter| name.contains(filter))
    }

    pub fn run(self) -> ExitCode {
        for name in SAMPLE.iter().filter(|name| self.is_selected(name)) {
            assert!(self.trials.iter().any(|trial| trial.name() == *name), "{name} in SAMPLE is not a test");
        }
        libtest_mimic::run(&self.arguments, self.trials).exit_code()
    }
}

/// As in Rust's own harness, a test's thread has its name, which the messages of panics and skips show.
fn trial(name: String, test: impl FnOnce() + Send + 'static) -> Trial {
    Trial::test(name.clone(), move || {
        let outcome = thread::Builder::new().name(name).spawn(test)?.join();
        outcome.map_err(|payload| panic::resume_unwind(payload))
    })
}
