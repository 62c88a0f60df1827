//! What is special about grading the folder of a class, which has a policy, marks and a gradebook of its own.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use labkit_files::set_aside;
use labkit_gradebook::MARKS;
use labkit_gradebook::stored::lock;
use labkit_gradebook::{AnswerSheet, Context, EmptyRows, MarksFile};
use labkit_text::{Text, text};

use super::error::RunError;
use super::host::Host;
use super::options::RunOptions;
use crate::class_folder::{GOOD_POLICY, POLICY, class_of_gradebook, shown_path};

/// Locks the output folder if it is the gradebook of a class, which the class server also writes. Waits for the
/// server's own run to end.
pub fn lock_gradebook(options: &RunOptions) -> Result<Option<File>, RunError> {
    let Some(class) = options.out.as_deref().and_then(class_of_gradebook) else { return Ok(None) };
    lock(&class, "gradebook").map(Some).map_err(|error| RunError::Write(class, error))
}

/// Returns the policy to grade with. Warns unless that is the one that the wall shows.
pub(super) fn policy(options: &RunOptions, warnings: &mut Vec<Text>) -> Option<PathBuf> {
    let class = &options.submissions;
    let path = class.join(POLICY);
    let good = Some(class.join(GOOD_POLICY)).filter(|good| good.is_file());
    let shown = shown_path(&path);
    if let Some(given) = &options.policy {
        if let Ok(of_class) = fs::read(&path)
            && fs::read(given).is_ok_and(|content| content != of_class)
        {
            let given = given.display();
            warnings.push(text!("these grades follow {given}, but the class's own policy is {shown}, so they can differ from those on the wall"));
        }
        return Some(given.clone());
    }
    if options.for_wall {
        return good;
    }
    if !path.is_file() && good.is_some() {
        warnings.push(text!("{shown} is missing, so its last good version applies"));
        return good;
    }
    path.is_file().then_some(path)
}

/// Merges the marks that were entered in the answer sheet of `--out` into those of the class, and makes the run use
/// the result.
pub(super) fn share_marks(
    host: &dyn Host,
    class: &Path,
    context: &mut Context,
    warnings: &mut Vec<Text>,
) -> Result<(), RunError> {
    let take_over = |marks: &mut AnswerSheet| {
        marks.take_over(&context.sheet, context.previous.as_ref(), EmptyRows::ChangeNothing)
    };
    let mut marks = read_marks(class, warnings)?;
    let has_new = take_over(&mut marks) > 0;
    let keeps_marks = context.class.as_ref().is_some_and(|terms| terms.keeps_marks);
    if has_new && keeps_marks {
        store_marks(host, class, take_over, warnings);
    }
    context.sheet = marks;
    Ok(())
}

/// Changes the marks of a class. `enter` returns the number of those that it has entered.
pub(super) fn store_marks(
    host: &dyn Host,
    class: &Path,
    enter: impl FnOnce(&mut AnswerSheet) -> usize,
    warnings: &mut Vec<Text>,
) {
    let stored = MarksFile::of_class(class).change(enter).and_then(|count| {
        host.record_change(
            class,
            None,
            text!("entered {count} mark in a spreadsheet" | "entered {count} marks in a spreadsheet"),
        )
    });
    if let Err(error) = stored {
        warnings
            .push(text!("the wall does not get the new marks: {error}", error = Text::of_io_error(&error)));
    }
}

/// Reads the marks of a class. A damaged file is set aside, but one that cannot be read is an error.
fn read_marks(class: &Path, warnings: &mut Vec<Text>) -> Result<AnswerSheet, RunError> {
    let error = match MarksFile::of_class(class).read() {
        Ok(marks) => return Ok(marks),
        Err(error) => error,
    };
    let path = class.join(MARKS);
    let Ok(Some(damaged)) = fs::read(&path).and_then(|_| set_aside(&path, "damaged")) else {
        return Err(RunError::Read(class.to_owned(), error));
    };
    let damaged = damaged.display();
    warnings
        .push(text!("{damaged} is damaged, so the marks of the last gradebook apply; check the latest ones"));
    Ok(AnswerSheet::default())
}
