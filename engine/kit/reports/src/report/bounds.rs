//! Limits the size of a report, because it includes texts and objects from the submission.

use labkit_text::Text;
use serde_json::{Value, json};

use super::types::{Report, TimelineGap};

/// Maximum length of a text in the report, in bytes.
const TEXT_MAX: usize = 2048;
/// Maximum number of items in a list of the evidence.
const ITEMS_MAX: usize = 200;
/// Maximum size of a check's evidence, and of a step's output, in an abridged report, in bytes.
const ABRIDGED_EVIDENCE_MAX: usize = 1024;
const ABRIDGED_OUTPUT_MAX: usize = 256;

impl Report {
    /// Shortens the long texts of a report. Each shortened text ends with the number of omitted bytes.
    pub fn shortened(mut self) -> Report {
        for check in self.tasks.iter_mut().flat_map(|task| &mut task.checks) {
            check.error.iter_mut().for_each(cut);
            check.localized_error.iter_mut().for_each(cut_translations);
            cut_json(&mut check.evidence);
        }
        for step in &mut self.steps {
            cut(&mut step.command);
            cut(&mut step.output);
            step.error.iter_mut().for_each(cut);
            step.localized_error.iter_mut().for_each(cut_translations);
        }
        for fault in &mut self.faults {
            cut(&mut fault.target);
            fault.error.iter_mut().for_each(cut);
            fault.localized_error.iter_mut().for_each(cut_translations);
        }
        if let Some(divergence) = &mut self.divergence {
            cut(&mut divergence.command);
            divergence.error.iter_mut().for_each(cut_translations);
        }
        self.bugs.iter_mut().for_each(cut);
        self.warnings.iter_mut().for_each(cut_translations);
        cut_json(&mut self.tables.answers);
        for entry in &mut self.timeline {
            cut(&mut entry.text);
            cut_json(&mut entry.fields);
        }
        self
    }

    /// Removes the bulk of a report: the timeline becomes a single gap, and large evidence is replaced by its size.
    pub fn abridge(&mut self) {
        for check in self.tasks.iter_mut().flat_map(|task| &mut task.checks) {
            let size = check.evidence.to_string().len();
            if size > ABRIDGED_EVIDENCE_MAX {
                check.evidence = json!({"omittedBytes": size, "selfReported": check.is_self_reported()});
            }
        }
        for step in &mut self.steps {
            cut_to(&mut step.output, ABRIDGED_OUTPUT_MAX);
        }
        let kept = std::mem::take(&mut self.timeline).len();
        let count = kept + self.left_out.iter().map(|gap| gap.count).sum::<usize>();
        let gap = TimelineGap { after: 0, count, from_ms: 0, to_ms: self.virtual_ms };
        self.left_out = if count > 0 { vec![gap] } else { Vec::new() };
    }
}

/// Shortens a command, its output or its error before it is stored in the report.
pub fn shortened(mut text: String) -> String {
    const STEP_MAX: usize = 64 << 10;
    cut_to(&mut text, STEP_MAX);
    text
}

fn cut(text: &mut String) {
    cut_to(text, TEXT_MAX);
}

fn cut_translations(text: &mut Text) {
    *text = text.map(|text| {
        let mut text = text.to_owned();
        cut(&mut text);
        text
    });
}

/// Truncates a text, and appends the number of bytes that were removed.
fn cut_to(text: &mut String, bytes_max: usize) {
    if text.len() > bytes_max {
        let end = text.floor_char_boundary(bytes_max);
        let more = text.len() - end;
        text.truncate(end);
        text.push_str(&format!("… (+{more} bytes)"));
        text.shrink_to_fit();
    }
}

/// Shortens all strings, lists and maps in a value.
fn cut_json(value: &mut Value) {
    match value {
        Value::String(text) => cut(text),
        Value::Array(items) => {
            items.truncate(ITEMS_MAX);
            items.iter_mut().for_each(cut_json);
        }
        Value::Object(fields) => {
            for (mut name, mut field) in std::mem::take(fields).into_iter().take(ITEMS_MAX) {
                cut(&mut name);
                cut_json(&mut field);
                fields.insert(name, field);
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_texts_are_cut_at_a_character_boundary() {
        let mut value = json!({"a": ["가".repeat(1000), "short"], "b": vec![0; 1000]});
        cut_json(&mut value);
        assert_eq!(value["a"][0].as_str().unwrap(), format!("{}… (+954 bytes)", "가".repeat(682)));
        assert_eq!(value["a"][1], "short");
        assert_eq!(value["b"].as_array().unwrap().len(), ITEMS_MAX);
    }
}
