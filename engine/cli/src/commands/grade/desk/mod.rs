//! `labkit grade --desk`: asks the instructor about a few submissions, in a `page` or in the `terminal`, whose commands
//! for marks by hand are in `marks`. `examples` saves the submissions of the decisions in the lab.

mod examples;
mod marks;
#[cfg(feature = "book")]
mod page;
mod terminal;

use std::path::Path;

use clap::ValueEnum;
use labkit_grader::desk::{Desk, Leaving};
use labkit_local::course_files::SelectedLab;
use labkit_screen::{Failure, Screen};

pub use examples::save_examples;

/// Where the desk is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum DeskPlace {
    Page,
    Terminal,
}

pub(super) fn run(
    screen: &Screen,
    place: DeskPlace,
    lab: &SelectedLab,
    out: &Path,
) -> Result<Leaving, Failure> {
    let mut desk = Desk::open(&lab.folder, lab.authors_folder().as_deref(), out, screen.language)?;
    match place {
        #[cfg(feature = "book")]
        DeskPlace::Page => page::serve(screen, desk),
        _ => Ok(terminal::converse(screen, &mut desk, std::io::stdin().lock())),
    }
}
