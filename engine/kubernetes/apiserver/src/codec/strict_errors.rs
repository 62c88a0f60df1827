//! The findings of strict decoding, in upstream's order and words. Counterparts: `sigs.k8s.io/json`,
//! `parseYAMLWarnings`.

use bytes::Bytes;

use super::strict_json::{self, ParseReport};

/// Unknown and duplicate fields of one body.
#[derive(Debug)]
pub(crate) struct StrictErrors {
    /// One entry for each warning.
    pub warnings: Vec<String>,
    /// Number of warnings at the start that upstream reports as one error of its YAML parser.
    yaml: usize,
}

/// Where a body comes from, which decides the order of its errors.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Body<'a> {
    /// The JSON of an object whose Go type is known: errors are in the order of the document.
    Typed(&'a Bytes),
    /// Anything that Go converts to a map first, such as YAML or a patched object: unknown fields come last, sorted.
    Map,
    /// A custom resource: unknown fields come last, as the kind reports them.
    Custom,
}

impl StrictErrors {
    pub fn new(report: &ParseReport, mut unknown: Vec<String>, body: Body<'_>) -> StrictErrors {
        let yaml = if report.is_yaml { report.duplicates.len() } else { 0 };
        match body {
            Body::Typed(text) if !report.duplicates.is_empty() && !unknown.is_empty() => {
                return StrictErrors { warnings: strict_json::with_unknown(text, &unknown), yaml };
            }
            Body::Map => unknown.sort_by_cached_key(|field| field.replace('.', "\0")),
            Body::Typed(_) | Body::Custom => {}
        }
        StrictErrors { warnings: report.duplicates.iter().cloned().chain(unknown).collect(), yaml }
    }

    /// All errors as one text.
    pub fn text(&self) -> String {
        let (yaml, others) = self.warnings.split_at(self.yaml);
        let yaml = (!yaml.is_empty()).then(|| yaml_error(yaml));
        yaml.into_iter().chain(others.iter().cloned()).collect::<Vec<String>>().join(", ")
    }
}

/// The error of upstream's YAML parser for these duplicate keys.
pub(crate) fn yaml_error(lines: &[String]) -> String {
    format!("yaml: unmarshal errors:\n  {}", lines.join("\n  "))
}
