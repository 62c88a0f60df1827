//! What `labkit history`, `undo` and `redo` do if their lab does not run.

use labkit_commands::LabCommand;
use labkit_commands::arguments::LabSelector;
use labkit_commands::undo::UndoArguments;
use labkit_live::protocol::replies::HistoryView;
use labkit_local::class_client::student_of;
use labkit_local::storage::unfinished::{describe_end, select_ended};
use labkit_local::storage::{SavedWork, State};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::{Failure, Screen};
use labkit_text::text;

use crate::arguments::Global;
use crate::course;

/// Returns `None` unless the selected lab has ended.
pub fn of_ended_lab(
    screen: &Screen,
    global: &Global,
    selector: &LabSelector,
) -> Result<Option<HistoryView>, Failure> {
    let state = State::open()?;
    let Some((last, latest)) = select_ended(&state, selector) else { return Ok(None) };
    let name = &last.lab;
    let next = text!("run this command in the folder of your course");
    let found = course::find(global, &latest.lab_argument).map_err(|failure| failure.next(next.clone()))?;
    let owner = found.owner();
    let student = student_of(&owner.course, None)?;
    let Some(saved) = owner.saved_work(&SavedWork::all(&state), name, &student) else {
        return Err(Failure::usage(text!("you have no saved work in {name}")).next(next));
    };
    let loaded = saved.read()?;
    for warning in &loaded.warnings {
        screen.warn(warning);
    }
    if !screen.json
        && let Some(latest) = loaded.latest()
    {
        screen.print_prose(describe_end(name, &latest));
        screen.print("");
    }
    let end = loaded.latest().and_then(|latest| latest.end);
    Ok(Some(HistoryView::of(&loaded.work, &found.folder.lab, end)))
}

/// Fails with the way to continue if a command would move in the history of a lab that has ended.
pub fn require_running(command: &LabCommand) -> Result<(), Failure> {
    let selector = match command {
        LabCommand::Undo(UndoArguments { selector, .. }) | LabCommand::Redo(selector) => selector,
        LabCommand::History(arguments) if arguments.entry.is_some() => &arguments.selector,
        _ => return Ok(()),
    };
    let Some((saved, latest)) = select_ended(&State::open()?, selector) else { return Ok(()) };
    let word = shell_quoted(&latest.lab_argument);
    Err(Failure::usage(text!("the lab {wanted} is not running", wanted = saved.lab))
        .next(text!("run labkit shell {word} to continue it, and then this command again")))
}
