//! The engine as a WebAssembly module, for a worker in the book's pages. The other half is `book/theme/engine/`.
//!
//! An exported function reads lines of JSON from standard input, and writes lines of JSON to standard output. A panic
//! writes its message to standard error, and ends the instance.
//!
//! - `running`: the lab, which advances by the real time between two turns.
//! - `machine`: real time and grading for the lab.
//! - `files`: loads a lab from the file that `labkit book build` writes.
//!
//! Invariants: an instance runs one lab. The crate is empty for other targets.
#![cfg(target_family = "wasm")]
#![expect(unsafe_code, reason = "an exported function needs `no_mangle`")]

mod files;
mod machine;
mod running;

use std::cell::RefCell;

use labkit_lab::{GradeOptions, Language, grade};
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
#[unsafe(no_mangle)]
pub extern "C" fn grade_solution(seed: u32) {
    let lab = files::load("", Some(&input()[0])).expect("the lab is valid");
    let options = GradeOptions {
        seed: seed.into(),
        trusted: true,
        submission: "solution".to_owned(),
        student: None,
        reveal_answers: true,
    };
    println!("{}", grade(&lab, &lab.solution, &options).to_json().trim_end());
}

fn input() -> Vec<String> {
    std::io::stdin().lines().collect::<Result<_, _>>().expect("the worker sends UTF-8")
}
