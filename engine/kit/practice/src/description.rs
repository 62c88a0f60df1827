//! What the report says about a question, whether or not the student has opened it.

use std::collections::BTreeMap;

use labkit_course::LabFolder;
use labkit_course::drills::number_of;
use labkit_course::variants::{fill_in, starting_seed};
use labkit_live::readme::{Folds, Part, Readme};
use labkit_notation::template::plain_text;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_sim::Seed;
use labkit_text::{Language, Text};
use schemars::JsonSchema;
use serde::Serialize;

/// A question with the names and numbers that it has in one exam.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Description {
    pub title: Text,
    /// The question as plain text. For a drill, it is only the incident.
    pub asked: Text,
    pub explanation: Option<Text>,
    pub points_max: u32,
    /// The value of each variant.
    pub variants: BTreeMap<String, String>,
}

impl Description {
    pub fn of(original: &LabFolder, attempt: ExamAttempt) -> Description {
        let seed = starting_seed(original.name(), Some(&attempt.started.to_string()));
        let (lab, values) = original.draw_variants(Seed(seed));
        let mut parts = vec![Part::Introduction];
        if number_of(original.name()).is_none() {
            parts.extend(lab.tasks.iter().map(|task| Part::Task(&task.id)));
        }
        let asked_in = |language| {
            let markdown = fill_in(original.readme_in(language).map_or("", String::as_str), &values);
            let readme = Readme::new(&lab, &markdown, language, Folds::Closed);
            let texts: Vec<String> = parts.iter().map(|part| readme.text(*part)).collect();
            texts.join("\n\n").trim().to_owned()
        };
        Description {
            title: lab.title.clone(),
            asked: Text::from_fn(Language::built_in().chain(original.readme.keys().copied()), asked_in),
            explanation: lab.tasks.iter().find_map(|task| task.explanation.clone()),
            points_max: lab.points_max(),
            variants: values.iter().map(|(name, value)| (name.clone(), plain_text(value))).collect(),
        }
    }
}
