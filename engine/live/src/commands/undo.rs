//! `labkit undo` and `labkit redo`: take back the last command that changed something, and bring it back.

use super::restore::print_move;
use crate::failure::Outcome;
use crate::protocol::{Client, requests};
use crate::screen::Screen;

pub async fn undo(screen: &Screen, lab: &dyn Client) -> Outcome {
    Ok(print_move(screen, lab.ask(requests::Undo {}).await?, None))
}

pub async fn redo(screen: &Screen, lab: &dyn Client) -> Outcome {
    Ok(print_move(screen, lab.ask(requests::Redo {}).await?, None))
}
