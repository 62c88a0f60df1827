//! The sentence that ends the results of a lab.

use std::collections::BTreeMap;

use labkit_reports::report::ClassReport;
use labkit_text::{Language, Text, text};

/// Summarizes the class: the mean, and the number of submissions by outcome.
pub fn summarize(class: &ClassReport, language: Language) -> Text {
    let mut by_state = BTreeMap::new();
    for graded in &class.submissions {
        let key = (graded.outcome, graded.has_open_question());
        by_state.entry(key).or_insert((graded.state(language), 0)).1 += 1;
    }
    let counts = by_state.into_values().map(|(word, count)| text!("{count} {word}").in_language(language));
    let counts = counts.collect::<Vec<_>>().join(", ");
    let most = class.points_max;
    let mut text = match class.mean() {
        Some(mean) => text!("Mean {mean:.1} of {most} points; {counts}"),
        None => text!("No grades yet; {counts}"),
    };
    let clusters = class.clusters().join(", ");
    if !clusters.is_empty() {
        text = text!("{text}. Graded on {clusters}");
    }
    text
}
