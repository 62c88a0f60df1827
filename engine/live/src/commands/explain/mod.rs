//! `labkit explain`: shows why something happens in the running lab.

mod packet;
mod request;
mod schedule;

use crate::arguments::{ExplainArguments, ExplainVerb};
use crate::failure::Outcome;
use crate::screen::Screen;

pub fn run(screen: &Screen, arguments: &ExplainArguments) -> Outcome {
    let lab = arguments.selector.name.as_deref();
    match &arguments.verb {
        ExplainVerb::Schedule(arguments) => schedule::run(screen, lab, arguments),
        ExplainVerb::Packet(arguments) => packet::run(screen, lab, arguments),
        ExplainVerb::Request(arguments) => request::run(screen, lab, arguments),
    }
}
