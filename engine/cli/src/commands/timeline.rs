//! `labkit timeline`: selects the running lab or the last run, and the format.

#[cfg(feature = "book")]
use labkit_commands::timeline::TimelineFormat;
use labkit_commands::timeline::{self, TimelineArguments};
use labkit_live::protocol::Client;
use labkit_local::storage::State;
use labkit_local::storage::last_run::LastRun;
use labkit_screen::{Outcome, Screen};

use crate::control::{Connection, block_on};

pub fn run(screen: &Screen, arguments: &TimelineArguments) -> Outcome {
    let shows_last_run =
        arguments.last || (arguments.selector.name.is_none() && State::open()?.running().is_empty());
    let lab: &dyn Client =
        if shows_last_run { &LastRun } else { &Connection::to_cluster(screen, &arguments.selector) };
    #[cfg(feature = "book")]
    if let Some(format @ (TimelineFormat::Mermaid | TimelineFormat::Html)) = arguments.format {
        let (report, _) = block_on(timeline::report(screen, lab, arguments))?;
        for warning in &report.warnings {
            screen.warn(warning);
        }
        screen.print(match format {
            TimelineFormat::Html => labkit_book::page_of_run(&report, screen.language),
            _ => labkit_book::diagram_of_run(&report, screen.language),
        });
        return Ok(labkit_screen::Exit::Passed);
    }
    block_on(timeline::run(screen, lab, arguments))
}
