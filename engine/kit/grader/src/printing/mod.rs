//! Prints the results of a run on a screen.
//!
//! - [`class`]: those of one lab. [`course`]: those of the whole run. [`copies`]: the submissions that may be copies.

mod class;
mod copies;
mod course;

use labkit_reports::report::Visibility;
use labkit_screen::Screen;
use labkit_screen::layout::truncate;
use labkit_text::text;

pub use class::{OutputFolder, print_class};
pub use course::print_course;

/// The format in which results are printed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Text,
    Json,
    Junit,
    Csv,
    Markdown,
    Gradescope(Visibility),
}

/// Lists the first `count_max` ids of students, each cut to `width_max`, and counts the rest.
fn list_ids(screen: &Screen, ids: &[impl AsRef<str>], count_max: usize, width_max: usize) -> String {
    let mut items: Vec<String> =
        ids.iter().take(count_max).map(|id| truncate(id.as_ref(), width_max)).collect();
    let more = ids.len() - items.len();
    if more > 0 {
        items.push(screen.localize(text!("and {more} more", context = "students")));
    }
    items.join(", ")
}
