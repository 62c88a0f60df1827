//! `labkit undo` and `labkit redo`: take back the last commands that changed something, and bring them back.

use clap::Args;
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Outcome, Screen};

use super::restore::print_move;
use crate::arguments::LabSelector;

#[derive(Debug, Args)]
pub struct UndoArguments {
    /// The number of commands to take back [default: 1].
    #[arg(value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub count: Option<u32>,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn undo(screen: &Screen, lab: &dyn Client, count: Option<u32>) -> Outcome {
    Ok(print_move(screen, lab.ask(requests::Undo { count }).await?, None))
}

pub async fn redo(screen: &Screen, lab: &dyn Client) -> Outcome {
    Ok(print_move(screen, lab.ask(requests::Redo {}).await?, None))
}
