//! Keeps the gradebook current. A change by the staff is graded at once. New work arrives all the time, so it waits for a
//! pause that grows with the time that a run takes.

use std::time::{Duration, Instant};

use labkit_gradebook::Overview;
use labkit_text::{Text, text};

use crate::room::{Room, Subject};

const PAUSE_MIN: Duration = Duration::from_secs(10);
/// The pause is this many times as long as the last run.
const PAUSE_FACTOR: u32 = 3;
/// A run that has failed is repeated after this time, because the cause may be outside the class.
const RETRY_PAUSE: Duration = Duration::from_secs(60);

pub(super) fn run(room: &Room) -> ! {
    // The server may have ended while the desk was open.
    for lab in &room.course().labs {
        room.save_examples(lab.name(), room.grader.language());
    }
    let mut pause = Duration::ZERO;
    loop {
        let turn = room.grader.wait_for_turn(pause);
        let start = Instant::now();
        let read = || Overview::read(&room.folder.gradebook()).map_err(|error| Text::of_io_error(&error));
        let result = room.host.grade(&room.folder, turn.language).and_then(|()| read());
        pause = (PAUSE_FACTOR * start.elapsed()).max(if result.is_ok() { PAUSE_MIN } else { RETRY_PAUSE });
        let problem = |why: &Text| text!("the gradebook is out of date, because grading has failed: {why}");
        room.set_problem(Subject::Grading, result.as_ref().err().map(problem));
        room.grader.finish_turn(turn, result);
    }
}
