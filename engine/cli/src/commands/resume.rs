//! What `labkit resume` does only in a terminal: it continues a lab that has ended.

use labkit_commands::arguments::LabSelector;
use labkit_commands::clock;
use labkit_local::storage::environment::variable;
use labkit_local::storage::unfinished::select_ended;
use labkit_local::storage::{LAB_VARIABLE, State};
use labkit_screen::{Outcome, Screen};
use labkit_text::text;

use super::shell::{self, ShellArguments};
use crate::arguments::Global;
use crate::control::{Connection, block_on};
use crate::terminal::is_typed;

pub fn run(screen: &Screen, global: &Global, selector: &LabSelector) -> Outcome {
    let is_interactive = is_typed(screen);
    if is_interactive && let Some((_, latest)) = select_ended(&State::open()?, selector) {
        let arguments = ShellArguments { lab: Some(latest.lab_argument), ..Default::default() };
        return shell::run(screen, global, &arguments);
    }
    let exit = block_on(clock::resume(screen, &Connection::to_cluster(screen, selector)))?;
    if is_interactive
        && let Some(name) = &selector.name
        && selector.name != variable(LAB_VARIABLE)
    {
        screen.print_prose(text!("To work in this lab, run labkit shell {name}."));
    }
    Ok(exit)
}
