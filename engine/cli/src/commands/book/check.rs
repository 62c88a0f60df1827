//! Finds out whether a book would build, without running a lab or writing a file.

use labkit_book::Audience;
use labkit_handout::Solutions;
use labkit_screen::{Failure, Screen};

use super::build;
use super::input::{BookInput, command_line};
use super::source::BookSource;
use crate::arguments::Global;

/// For `labkit lint`: fails if the book of an author's course would not build.
pub fn check(screen: &Screen, global: &Global) -> Result<(), Failure> {
    let source = BookSource::find(global)?;
    // labkit's own tests build the book of its course.
    if source.pages()?.is_none() {
        return Ok(());
    }
    let input = BookInput::load_quietly(&source)?;
    let for_students = input.for_students(Solutions::AsDeclared)?;
    for audience in [Audience::Lecturer(input.whole()), Audience::Students(&for_students)] {
        labkit_book::check(audience, true, &|language| command_line(screen, language))
            .map_err(build::failure)?;
    }
    Ok(())
}
