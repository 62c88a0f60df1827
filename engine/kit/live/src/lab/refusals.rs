//! Refusals that a command can also give itself, before it sends a request.

use labkit_screen::Failure;
use labkit_text::text;

pub fn not_paused() -> Failure {
    let message = text!("the lab's clock is running; pause it before stepping");
    let next = text!(
        "run labkit pause and then labkit step, or run labkit clock +1s to advance the clock without pausing"
    );
    Failure::usage(message).next(next)
}

pub fn fixed_order() -> Failure {
    Failure::usage(text!("the tasks of this lab have a fixed order"))
        .next(text!("labkit next begins the next task; labkit reset --task NUMBER restarts an earlier one"))
}
