//! Wraps texts with a hanging indent.

use labkit_screen::{Localize, Screen, Style};

/// Wraps and paints a text. Lines after the first are indented.
pub fn wrapped(screen: &Screen, style: Style, text: impl Localize) -> Vec<String> {
    let lines = hanging(screen, "", "  ", text);
    lines.into_iter().map(|line| screen.paint(style, line)).collect()
}

/// Wraps a text with an indent. In the first line, `head` takes the place of the indent.
pub fn hanging(screen: &Screen, head: &str, indent: &str, text: impl Localize) -> Vec<String> {
    let text = screen.wrap(indent, text).join("\n");
    format!("{head}{}", text.trim_start()).lines().map(str::to_owned).collect()
}
