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

use labkit_lab::Language;
use labkit_live::page::{self, Start};
use labkit_stamp::{BUILD, MODULE_STAMP};

use crate::running::RunningLab;

/// Lets `labkit book build` check that the module is from its own source. Stripping keeps this custom section.
#[unsafe(link_section = "labkit.release")]
#[used]
static STAMP: [u8; MODULE_STAMP.len()] =
    *MODULE_STAMP.as_bytes().first_chunk().expect("the lengths are equal");

thread_local!(static LAB: RefCell<Option<RunningLab>> = const { RefCell::new(None) });

/// Prepares a lab. The input is the page's `start` message and then, except for the playground, the lab's files.
#[unsafe(no_mangle)]
pub extern "C" fn start() {
    labkit_lab::Release::set_build(BUILD);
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

fn input() -> Vec<String> {
    std::io::stdin().lines().collect::<Result<_, _>>().expect("the worker sends UTF-8")
}
