//! Grades a submission in WebAssembly, so that `tests/engine/reports.test.js` can compare the report with the native one.
//! It is linked from the same compiled crates as the engine's module, and is not part of a release.
#![cfg(target_family = "wasm")]
#![expect(unsafe_code, reason = "an exported function needs `no_mangle`")]

use std::collections::BTreeMap;

use labkit_course::{MemoryFiles, load_lab};
use labkit_replay::{GradeOptions, grade};
use labkit_work::Release;
use serde::Deserialize;

#[derive(Deserialize)]
struct Job {
    files: BTreeMap<String, Vec<u8>>,
    /// The lab's folder among the files.
    lab: String,
    /// `solution`, `right/NAME` or `wrong/NAME`.
    submission: String,
    seed: u64,
}

/// Reads a job as JSON, and writes the report of `labkit run --format json`.
#[unsafe(no_mangle)]
pub extern "C" fn run() {
    Release::set_build(labkit_stamp::BUILD);
    labkit_translations::supply();
    let job: Job = serde_json::from_reader(std::io::stdin().lock()).expect("the test sends a job");
    let files = MemoryFiles(job.files);
    let lab = load_lab(&files, &job.lab).expect("the lab is valid");
    let submission = lab.submission(&job.submission).expect("the lab has this submission");
    let is_solution = job.submission == "solution";
    let options = GradeOptions {
        seed: job.seed,
        trusted: true,
        submission: job.submission.rsplit('/').next().expect("a split has a part").to_owned(),
        reveal_answers: is_solution,
        ..GradeOptions::default()
    };
    println!("{}", grade(&lab, submission, &options).to_json().trim_end());
}
