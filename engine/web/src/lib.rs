//! The engine as a WebAssembly module, for a worker in the book's pages. The other half is `book/theme/engine/`.
//!
//! An exported function reads lines of JSON from standard input, and writes lines of JSON to standard output. A panic
//! writes its message to standard error, and ends the instance.
//!
//! - `running`: the lab, which advances by the real time between two turns.
//! - `machine`: real time and grading for the lab.
//! - `output`: the messages to the page and to its watchdog.
//! - `files`: loads a lab from the file that `labkit book build` writes.
//!
//! Invariants: an instance runs one lab. The crate is empty for other targets.
#![cfg(target_family = "wasm")]
#![expect(unsafe_code, reason = "an exported function needs `no_mangle`")]

mod files;
mod machine;
mod output;
mod running;

use std::cell::RefCell;

use labkit_lab::{GradeOptions, Language, grade, load_submission};
use labkit_live::page::{self, Start};

use crate::running::RunningLab;

thread_local!(static LAB: RefCell<Option<RunningLab>> = const { RefCell::new(None) });

/// Prepares a lab. The input is the page's `start` message and then, except for the playground, the lab's files.
#[unsafe(no_mangle)]
pub extern "C" fn start() {
    let input = input();
    let start = match Start::parse(&input[0]) {
        Ok(start) => start,
        Err(failure) => return println!("{}", page::stopped(&failure, Language::En)),
    };
    let lab = match &start.lab {
        Some(name) => files::load(name, input.get(1).map(String::as_str)),
        None => Ok(page::playground()),
    };
    match lab {
        Ok(lab) => LAB.set(RunningLab::new(start, lab)),
        Err(failure) => println!("{}", page::stopped(&failure, start.language)),
    }
}

/// Passes the page's messages to the lab, and lets it run. Returns the milliseconds until the next turn is due, or -1 if
/// the lab has ended.
#[unsafe(no_mangle)]
pub extern "C" fn turn() -> i32 {
    let pause = LAB.with_borrow_mut(|lab| lab.as_mut()?.turn(input()));
    pause.map_or(-1, |pause| pause.as_millis() as i32)
}

/// Writes the report of `labkit run --solution --format json`, so that tests can compare both. The input is a lab's files.
/// A second line names a folder among them, which is then graded as with `--submission`.
#[unsafe(no_mangle)]
pub extern "C" fn grade_solution(seed: u32) {
    let input = input();
    let lab = files::load("", Some(&input[0])).expect("the lab is valid");
    let folder = input.get(1).map(String::as_str);
    let submission = folder.map(|folder| {
        load_submission(&files::unpack(&input[0]).1, folder, &lab.lab).expect("the submission is valid")
    });
    let options = GradeOptions {
        seed: seed.into(),
        trusted: folder.is_none(),
        submission: folder.and_then(|folder| folder.rsplit('/').next()).unwrap_or("solution").to_owned(),
        reveal_answers: folder.is_none(),
        ..GradeOptions::default()
    };
    let report = grade(&lab, submission.as_ref().unwrap_or(&lab.solution), &options);
    println!("{}", report.to_json().trim_end());
}

fn input() -> Vec<String> {
    std::io::stdin().lines().collect::<Result<_, _>>().expect("the worker sends UTF-8")
}
