//! The output formats with a template: JSONPath and Go templates.

use serde_json::Value;

use crate::context::Kubectl;
use crate::error::{Error, Result};

pub(super) enum Template {}

impl Template {
    /// Parses a value of `--output` such as `jsonpath={.kind}`. Returns `None` if it is not a format with a template.
    pub fn new(_kubectl: &Kubectl, output: &str) -> Result<Option<Template>> {
        let format = output.split('=').next().unwrap_or_default();
        if format.contains("template") || format.starts_with("jsonpath") {
            return Err(Error::unsupported(format!("the output format {format}")));
        }
        Ok(None)
    }

    pub fn render(&self, _object: &Value) -> Result<String> {
        match *self {}
    }
}
