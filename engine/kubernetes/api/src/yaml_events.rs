//! The events of a YAML text, with their positions.

use saphyr_parser::{Event, Parser, ScanError, Span};

/// The parser is generic. Behind the box, it is compiled only once, and with this crate's optimisation.
pub fn yaml_events(text: &str) -> Box<dyn Iterator<Item = Result<(Event<'_>, Span), ScanError>> + '_> {
    Box::new(Parser::new_from_str(text))
}
