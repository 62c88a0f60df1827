//! The engine as a WebAssembly module, for a worker in the book's pages. The other half is `book/theme/engine/`.
//!
//! An exported function reads lines of JSON from standard input, and writes lines of JSON to standard output. A panic
//! writes its message to standard error, and ends the instance.
//!
//! - `browser`: clocks and randomness for the lab, which is a [`WorkerLab`].
//! - `output`: the messages to the page and to its watchdog.
//! - `files`: loads a lab, or the drills, from the file that `labkit book build` writes.
//!
//! Invariants: an instance runs one lab, or grades one submission. The crate is empty for other targets, so all logic
//! belongs in `labkit_workbench::page`, where native tests reach it.
#![cfg(target_family = "wasm")]
#![expect(unsafe_code, reason = "an exported function needs `no_mangle`")]

mod browser;
mod files;
mod output;

use std::cell::RefCell;
use std::sync::Arc;

use labkit_live::session::WorkPosition;
use labkit_stamp::{BUILD, MODULE_STAMP};
use labkit_text::Language;
use labkit_workbench::page::{self, GradingJob, Platform, Start, WorkerLab};

use crate::browser::Browser;

/// Lets `labkit book build` check that the module is from its own source. Stripping keeps this custom section.
#[unsafe(link_section = "labkit.release")]
#[used]
static STAMP: [u8; MODULE_STAMP.len()] =
    *MODULE_STAMP.as_bytes().first_chunk().expect("the lengths are equal");

thread_local!(static LAB: RefCell<Option<WorkerLab>> = const { RefCell::new(None) });

/// Prepares a lab. The input is the page's `start` message and then, except for the playground, the lab's files.
#[unsafe(no_mangle)]
pub extern "C" fn start() {
    set_up();
    let input = input();
    let start = match Start::parse(&input[0]) {
        Ok(start) => start,
        Err(failure) => return println!("{}", page::stopped(&failure, Language::En)),
    };
    let lab = match &start.lab {
        Some(name) => files::load(name, input.get(1).map(String::as_str), start.practice),
        None => Ok(page::playground(start.shape)),
    };
    output::watch_programs(&start.forbidden);
    match lab {
        Ok(lab) => LAB.set(WorkerLab::new(start, lab, Arc::new(Browser::new()), output::connect())),
        Err(failure) => println!("{}", page::stopped(&failure, start.language)),
    }
    output::flush();
}

/// Takes the place of [`start`] in a restored checkpoint. The input is the page's `start` message, or the result of
/// [`hand_over`]. Returns 0 if the checkpoint does not fit.
#[unsafe(no_mangle)]
pub extern "C" fn resume() -> i32 {
    let checkpoint = LAB.take().expect("a checkpoint has a lab");
    let Some(lab) = checkpoint.resume(&input()[0], output::connect()) else { return 0 };
    LAB.set(Some(lab));
    1
}

/// Selects the checkpoint that continues after a move. The input is the list of their positions.
#[unsafe(no_mangle)]
pub extern "C" fn hand_over() {
    let positions: Vec<WorkPosition> = serde_json::from_str(&input()[0]).expect("the worker sends positions");
    LAB.with_borrow(|lab| lab.as_ref().expect("a lab has moved").hand_over(&positions));
    output::flush();
}

/// Passes the page's messages to the lab, and lets it run. Returns the milliseconds until the next turn is due, or -1 if
/// the lab has ended.
#[unsafe(no_mangle)]
pub extern "C" fn turn() -> i32 {
    let pause = LAB.with_borrow_mut(|lab| lab.as_mut()?.turn(input()));
    output::flush();
    pause.map_or(-1, |pause| pause.as_millis() as i32)
}

/// Grades a submission for the lab in another instance. The input is the job, the ids of further sources that hang,
/// separated by spaces, and the lab's files.
#[unsafe(no_mangle)]
pub extern "C" fn grade() {
    set_up();
    let input = input();
    let mut job: GradingJob = serde_json::from_str(&input[0]).expect("a lab has written the job");
    job.forbidden.extend(input[1].split_whitespace().map(str::to_owned));
    output::watch_programs(&job.forbidden);
    let lab = files::load(&job.lab, Some(input[2].as_str()), None).expect("a lab runs from the same files");
    job.run(&lab, &|line: String| println!("{line}"));
}

/// Answers the page's questions about saved work.
#[unsafe(no_mangle)]
pub extern "C" fn answer() {
    set_up();
    for message in input() {
        println!("{}", page::answer(&message));
    }
}

/// Grades a question of a practice exam. The input is the page's message, and the lab's files.
#[unsafe(no_mangle)]
pub extern "C" fn grade_question() {
    set_up();
    let input = input();
    let load = |name: &str| files::load(name, input.get(1).map(String::as_str), None);
    println!("{}", page::grade_question(&input[0], load));
}

/// Draws or scores a practice exam. The input is the page's message and, for a draw, the files of the drills.
#[unsafe(no_mangle)]
pub extern "C" fn practice_exam() {
    set_up();
    let input = input();
    let browser = Browser::new();
    let now = browser.calendar()();
    let load = || files::drills(input.get(1).map(String::as_str));
    println!("{}", page::answer_practice_exam(&input[0], load, now, browser.random()));
}

/// Derives the review and the topics. The input is the page's message and, if the course has drills, their files.
#[unsafe(no_mangle)]
pub extern "C" fn today() {
    set_up();
    let input = input();
    let drills = files::drills(input.get(1).map(String::as_str)).ok();
    println!("{}", page::answer_today(&input[0], drills.as_ref(), Browser::new().random()));
}

/// Begins each function that can be the first of an instance.
fn set_up() {
    labkit_work::Release::set_build(BUILD);
    labkit_translations::supply();
}

fn input() -> Vec<String> {
    std::io::stdin().lines().collect::<Result<_, _>>().expect("the worker sends UTF-8")
}
