//! The threads that keep a class current without a restart.
//!
//! - `grading`: runs the grader whenever something has changed.
//! - `watch`: notices edited files, passing deadlines and released labs.

mod grading;
mod watch;

use std::io;
use std::sync::Arc;

use crate::room::Room;

/// The threads end with the process.
pub(crate) fn start(room: &Arc<Room>) -> io::Result<()> {
    // Building a book and grading each take minutes in a large course, and an edited file must not wait for them.
    let loops: [fn(&Room) -> !; 3] = [grading::run, watch::files, watch::course];
    for run in loops {
        let room = Arc::clone(room);
        std::thread::Builder::new().spawn(move || run(&room))?;
    }
    Ok(())
}
