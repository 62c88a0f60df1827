//! Tells a student what to do at the end of a lab. A member of a class submits nothing.

use labkit_text::{Text, text};

/// Continues an error message.
pub fn finish_advice(is_in_class: bool) -> Text {
    if is_in_class {
        text!("your work goes to the class server, so there is nothing to submit")
    } else {
        text!("when you have finished, run labkit submit")
    }
}

pub fn nothing_to_submit() -> Text {
    text!("Your work goes to the class server, so there is nothing to submit.")
}
