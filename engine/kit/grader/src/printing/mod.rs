//! Prints the results of a run on a screen.
//!
//! - [`class`]: those of one lab. [`course`]: those of the whole run. [`copies`]: the submissions that may be copies.

mod class;
mod copies;
mod course;

use labkit_reports::report::Visibility;

pub use class::{OutputFolder, print_class};
pub use course::print_course;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    Text,
    Json,
    Junit,
    Csv,
    Markdown,
    Gradescope(Visibility),
}
