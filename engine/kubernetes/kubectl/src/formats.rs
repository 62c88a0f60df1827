//! Go's formats for another program, such as Helm: YAML, JSON, tables, templates and the errors of files.

pub use crate::error::os_message;
pub use crate::manifest::{decode_text, parse_json, parse_yaml};
pub use crate::output::{go_json, go_template, indented_json};

/// Aligns text at its tabs, like `kubectl get`.
pub fn table(text: &str) -> String {
    crate::output::Columns::table().align(text)
}
