//! The type of `drills/exam.yaml`.

use std::collections::BTreeMap;

use labkit_text::Text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::lab::ApiVersion;

/// The practice exam of `labkit drill --exam`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct DrillExam {
    pub api_version: ApiVersion,
    pub kind: DrillExamKind,
    /// The number of drills and questions in one exam.
    #[schemars(range(min = 1, max = 100))]
    pub drills: u16,
    /// The time limit for all of them together.
    #[schemars(range(min = 1, max = 1440))]
    pub minutes: u32,
    /// The lowest score that passes.
    #[schemars(range(max = 100))]
    pub pass_percent: u32,
    #[schemars(length(min = 1))]
    pub domains: Vec<Domain>,
    /// The lab of the course that teaches a question or a topic. The report names it after a miss.
    #[serde(default)]
    pub taught_in: BTreeMap<String, String>,
}

/// `DrillExam`, the kind of this file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum DrillExamKind {
    DrillExam,
}

/// A part of the exam's curriculum.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Domain {
    pub title: Text,
    /// The domain's share of the exam, relative to the other weights.
    #[schemars(range(min = 1, max = 1000))]
    pub weight: u16,
    /// The topics of the causes that belong to the domain.
    #[serde(default)]
    pub topics: Vec<String>,
    /// The names of its labs in `drills/questions/`. If the domain also has topics, every second place gets a drill.
    #[serde(default)]
    pub questions: Vec<String>,
}

impl DrillExam {
    pub fn questions(&self) -> impl Iterator<Item = &String> {
        self.domains.iter().flat_map(|domain| &domain.questions)
    }

    /// Returns the domain of each drill. A domain whose share is 2.5 drills gets three for half of the values of
    /// `random`, and two for the others.
    pub fn allot(&self, random: u64) -> Vec<&Domain> {
        let slots: Vec<&Domain> = self
            .domains
            .iter()
            .flat_map(|domain| std::iter::repeat_n(domain, domain.weight.into()))
            .collect();
        // Each domain has as many slots as its weight. The drills take slots at equal distances, from a random offset.
        let count = usize::from(self.drills);
        let offset = (random % slots.len() as u64) as usize;
        (0..count).map(|index| slots[(index * slots.len() + offset) / count]).collect()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn domains_get_their_share_of_the_drills() {
        let weights = [30, 25, 20, 15, 10];
        let domains = weights.map(|weight| json!({"title": "A", "weight": weight, "topics": ["a"]}));
        let exam = json!({"apiVersion": "labkit.dev/v1", "kind": "DrillExam", "drills": 10, "minutes": 1, "passPercent": 1, "domains": domains});
        let exam: DrillExam = serde_json::from_value(exam).unwrap();
        for weight in weights {
            let count = |random| exam.allot(random).iter().filter(|domain| domain.weight == weight).count();
            assert!((0..100).all(|random| (10 * count(random)).abs_diff(weight.into()) < 10));
            assert_eq!((0..100).map(count).sum::<usize>(), 10 * usize::from(weight));
        }
    }
}
