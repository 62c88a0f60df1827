//! Sends the lab's messages to the page, and tells the page's watchdog when a student's program runs. The other half is
//! `book/theme/engine/watchdog.js`.

use std::cell::RefCell;

use labkit_cluster::programs::watchdog;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

thread_local!(static FROM_LAB: RefCell<Option<UnboundedReceiver<String>>> = const { RefCell::new(None) });

/// Returns the output for a lab. The messages of an earlier one are discarded from now on.
pub(crate) fn connect() -> UnboundedSender<String> {
    let (output, from_lab) = unbounded_channel();
    FROM_LAB.set(Some(from_lab));
    output
}

/// `forbidden` has the ids of the sources that have hung an earlier worker.
pub(crate) fn watch_programs(forbidden: &[String]) {
    forbidden.iter().filter_map(|id| id.parse::<u64>().ok()).for_each(watchdog::forbid);
    watchdog::on_enter(|source| {
        // If the program hangs, the page must have the latest work.
        flush();
        println!(r#"{{"type":"running","source":"{source}"}}"#);
    });
    watchdog::on_leave(|| println!(r#"{{"type":"running","source":null}}"#));
}

/// Writes the messages that are waiting. Each line reaches the page at once.
pub(crate) fn flush() {
    while let Some(message) = FROM_LAB.with_borrow_mut(|from_lab| from_lab.as_mut()?.try_recv().ok()) {
        println!("{message}");
    }
}
