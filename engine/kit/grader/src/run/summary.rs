//! The sentence that ends the results of a lab.

use labkit_reports::report::{ClassReport, Outcome};
use labkit_text::{Language, Text, text};

/// Summarizes the class: the mean, and the number of submissions by outcome.
pub fn summarize(class: &ClassReport, language: Language) -> Text {
    let outcomes = [
        Outcome::Graded,
        Outcome::Refused,
        Outcome::OverLimit,
        Outcome::NoSandbox,
        Outcome::Unreadable,
        Outcome::EngineBug,
        Outcome::NewerRelease,
        Outcome::NoCluster,
        Outcome::NoBuild,
        Outcome::NotPortable,
        Outcome::Absent,
    ];
    let counts = outcomes.map(|outcome| {
        let count = class.submissions.iter().filter(|graded| graded.outcome == outcome).count();
        let word = outcome.word(language);
        (count > 0).then(|| text!("{count} {word}").in_language(language))
    });
    let counts = counts.into_iter().flatten().collect::<Vec<_>>().join(", ");
    let most = class.points_max;
    let mut text = match class.mean() {
        Some(mean) => text!("Mean {mean:.1} of {most} points; {counts}"),
        None => text!("No grades yet; {counts}"),
    };
    let clusters = class.clusters().join(", ");
    if !clusters.is_empty() {
        text = text!("{text}. Graded on {clusters}");
    }
    let self_reported = class.submissions.iter().filter(|graded| graded.self_reported > 0).count();
    if self_reported > 0 {
        text = text!(
            "{text}. For {self_reported} of the submissions, the score depends partly on self-reported observations; use --replay-only to ignore those observations"
        );
    }
    text
}
