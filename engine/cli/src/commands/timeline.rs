//! `labkit timeline`: selects the running lab or the last run, and the format.

use labkit_live::commands::timeline::{self, Filter};
use labkit_live::{Client, Outcome, Screen};

use crate::arguments::{TimelineArguments, TimelineFormat};
use crate::control::{Connection, block_on};
use crate::last_run::LastRun;
use crate::state::State;

pub fn run(screen: &Screen, arguments: &TimelineArguments) -> Outcome {
    let shows_last_run =
        arguments.last || (arguments.selector.name.is_none() && State::open()?.running().is_empty());
    let lab: &dyn Client =
        if shows_last_run { &LastRun } else { &Connection::to_cluster(screen, &arguments.selector) };
    block_on(show(screen, lab, arguments))
}

pub async fn show(screen: &Screen, lab: &dyn Client, arguments: &TimelineArguments) -> Outcome {
    let object = arguments.object.as_deref();
    if let Some(revision) = arguments.at {
        return timeline::at(screen, lab, revision, object).await;
    }
    let filter = Filter { object, component: arguments.component.as_deref(), limit: arguments.limit };
    let json = match arguments.format {
        None => screen.json,
        Some(TimelineFormat::Text) => false,
        Some(TimelineFormat::Json) => true,
        #[cfg(feature = "book")]
        Some(format @ (TimelineFormat::Mermaid | TimelineFormat::Html)) => {
            let (report, _) = timeline::report(screen, lab, &filter).await?;
            return Ok(super::book::print_run(screen, &report, format == TimelineFormat::Html));
        }
    };
    timeline::run(&screen.with_json(json), lab, &filter).await
}
