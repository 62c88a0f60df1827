//! `facts.yaml`: what the solution of a drafted assignment does beyond its checks, and what the instructor has decided about
//! that. Students do not get this file. `exceptions`: decisions about single values.

mod exceptions;

use std::collections::BTreeMap;
use std::iter::successors;

use labkit_api::json::Json;
use labkit_notation::document::{to_compact_yaml, to_flow_yaml};
use labkit_sim::seed::fnv1a;
use labkit_text::{Language, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::lab::ApiVersion;
pub use exceptions::Exception;

pub const FACTS_FILE: &str = "facts.yaml";

/// The field of a fact with the id of the fact or check that it details. A check has no such field.
pub const PART_OF: &str = "partOf";

/// The id of the fact that all pods work, whichever workloads they belong to.
pub const PODS_WORK: &str = "pods-work";

/// Ends a chain of parts, which an edit can turn into a circle.
const DEPTH_MAX: usize = 8;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum FactsKind {
    #[default]
    Facts,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Facts {
    pub api_version: ApiVersion,
    pub kind: FactsKind,
    /// The task that they belong to.
    pub task: String,
    /// The checks that `lab.yaml` has without a decision, and that labkit asks about.
    pub drafted: Vec<String>,
    #[serde(default)]
    pub decisions: Vec<Decision>,
    /// The checks that `lab.yaml` has or can get.
    pub facts: Vec<Value>,
}

/// What the instructor has said about the differences of one submission. They are named by the ids of checks and facts.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Decision {
    /// The folder of the lab that has the submission, such as `right/example-1`.
    pub example: String,
    /// A hash of the submission.
    #[serde(default)]
    pub work: String,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mistakes: Vec<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accepted: Vec<String>,
    /// A hash of the submission's value for each of these. The value itself may name the student.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub values: BTreeMap<String, String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub exceptions: Vec<Exception>,
}

impl Decision {
    pub fn note_value(&mut self, id: &str, fields: &Value) {
        self.values.insert(id.to_owned(), hash_of(fields));
    }

    /// Whether the submission had this value. Nothing tells two differences apart if it had none.
    pub fn may_have_value(&self, id: &str, fields: &Value) -> bool {
        self.values.get(id).is_none_or(|hash| *hash == hash_of(fields))
    }
}

/// Identifies a value in `facts.yaml` without showing it.
pub fn hash_of(value: &Value) -> String {
    format!("{:x}", fnv1a(value.to_string().as_bytes()))
}

/// What a difference means for a grade.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Ruling<'a> {
    Open,
    Accepted(&'a Decision),
    /// A check that the author has written needs no decision.
    Mistake(Option<&'a Decision>),
}

impl Facts {
    pub fn find(&self, id: &str) -> Option<&Value> {
        self.facts.iter().find(|fact| fact["id"] == id)
    }

    /// Returns an id, followed by those that it is a part of.
    pub fn lineage<'a>(&'a self, id: &'a str) -> impl Iterator<Item = &'a str> {
        successors(Some(id), |id| self.find(id)?[PART_OF].as_str()).take(DEPTH_MAX)
    }

    /// A difference is accepted with anything that it is a part of. `is_check` is whether `lab.yaml` has it.
    pub fn ruling(&self, id: &str, is_check: bool) -> Ruling<'_> {
        if let Some(decision) = self.decisions.iter().find(|decision| has(&decision.mistakes, id)) {
            return Ruling::Mistake(Some(decision));
        }
        let accepts = |decision: &&Decision| self.lineage(id).any(|id| has(&decision.accepted, id));
        match self.decisions.iter().find(accepts) {
            Some(decision) if !is_check => Ruling::Accepted(decision),
            None if !is_check || has(&self.drafted, id) => Ruling::Open,
            _ => Ruling::Mistake(None),
        }
    }

    /// Returns an earlier decision that a new one contradicts, and the mistake that one of them accepts.
    pub fn contradiction<'a>(&'a self, new: &'a Decision) -> Option<(&'a Decision, &'a str)> {
        let accepted_mistake = |strict: &'a Decision, lenient: &Decision| {
            strict.mistakes.iter().find(|mistake| self.lineage(mistake).any(|id| has(&lenient.accepted, id)))
        };
        self.decisions.iter().find_map(|earlier| {
            let mistake = accepted_mistake(earlier, new).or_else(|| accepted_mistake(new, earlier))?;
            Some((earlier, mistake.as_str()))
        })
    }

    /// Returns the decision about exactly this value of a fact, if there is one.
    pub fn ruling_of_value(&self, id: &str, fields: &Value) -> Option<Ruling<'_>> {
        self.decisions.iter().find_map(|decision| {
            let exception =
                decision.exceptions.iter().find(|value| value.of == id && value.fields == *fields)?;
            Some(if exception.is_right {
                Ruling::Accepted(decision)
            } else {
                Ruling::Mistake(Some(decision))
            })
        })
    }

    /// The exceptions that change the check of a fact: the right values of a required one, or the wrong values of a free one.
    pub fn exceptions_of(&self, id: &str) -> Vec<&Exception> {
        let is_required = self.requires(id);
        let all = self.decisions.iter().flat_map(|decision| &decision.exceptions);
        let mut values: Vec<&Exception> = Vec::new();
        for value in all.filter(|value| value.of == id && value.is_right == is_required) {
            if !values.contains(&value) {
                values.push(value);
            }
        }
        values
    }

    /// Returns the check that the decisions make of a fact.
    pub fn check_of(&self, id: &str) -> Option<Value> {
        let fact = self.find(id)?;
        let mut check = match (self.requires(id), &self.exceptions_of(id)[..]) {
            (true, []) if self.is_implied(fact) => return None,
            (true, []) => fact.clone(),
            (true, values) => exceptions::allowing(fact, values),
            (false, []) => return None,
            (false, values) => exceptions::forbidding(fact, values),
        };
        check.remove(PART_OF);
        Some(check)
    }

    /// Whether a fact only asks for an object that another check needs anyway.
    fn is_implied(&self, fact: &Value) -> bool {
        let [(alias, _)] = fact["some"].entries()[..] else { return false };
        let needs_object = |other: &Value| {
            other["id"] != fact["id"]
                && other["some"].get(alias).is_some()
                && self.requires(other["id"].text())
        };
        fact["has"].is_string() && self.facts.iter().any(needs_object)
    }

    /// Whether the decisions want a check in `lab.yaml`.
    pub fn requires(&self, id: &str) -> bool {
        match self.ruling(id, false) {
            Ruling::Open => has(&self.drafted, id),
            Ruling::Accepted(_) => false,
            Ruling::Mistake(_) => true,
        }
    }

    /// Stores the definition of a check, and keeps what it is a part of.
    pub fn define(&mut self, mut check: Value) {
        match self.facts.iter_mut().find(|fact| fact["id"] == check["id"]) {
            Some(fact) => {
                if let Some(whole) = fact.remove(PART_OF) {
                    check[PART_OF] = whole;
                }
                *fact = check;
            }
            None => self.facts.push(check),
        }
    }

    /// Each fact has one line, so that a decision changes few.
    pub fn to_yaml(&self, language: Language) -> String {
        let purpose = text!(
            "What the solution does, and what you have decided about it. labkit grade --desk edits this file.\nStudents do not get it. Without it, the checks of lab.yaml count as they are."
        );
        let mut yaml: String =
            purpose.in_language(language).lines().map(|line| format!("# {line}\n")).collect();
        let mut head = json!(self);
        head.as_object_mut().expect("a struct is a mapping").shift_remove("facts");
        yaml += &to_compact_yaml(&head);
        yaml += if self.facts.is_empty() { "facts: []\n" } else { "facts:\n" };
        yaml.extend(self.facts.iter().map(|fact| format!("  - {}\n", to_flow_yaml(fact))));
        yaml
    }
}

/// Writes a check of an assignment with one line for each field, so that its titles can be read as a list.
pub fn check_to_yaml(check: &Value) -> String {
    check
        .as_object()
        .into_iter()
        .flatten()
        .map(|(name, value)| format!("{name}: {}\n", to_flow_yaml(value)))
        .collect()
}

fn has(ids: &[String], id: &str) -> bool {
    ids.iter().any(|listed| listed == id)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decision(example: &str, mistakes: &[&str], accepted: &[&str]) -> Decision {
        let ids = |ids: &[&str]| ids.iter().map(|id| (*id).to_owned()).collect();
        Decision {
            example: example.to_owned(),
            mistakes: ids(mistakes),
            accepted: ids(accepted),
            ..Decision::default()
        }
    }

    fn facts(decisions: Vec<Decision>) -> Facts {
        let facts =
            vec![json!({"id": "probe"}), json!({"id": "path", PART_OF: "probe"}), json!({"id": "image"})];
        Facts {
            task: "work".to_owned(),
            drafted: vec!["probe".to_owned()],
            decisions,
            facts,
            ..Facts::default()
        }
    }

    #[test]
    fn only_a_check_of_the_author_needs_no_decision() {
        let facts = facts(Vec::new());
        assert_eq!([facts.ruling("probe", true), facts.ruling("image", false)], [Ruling::Open; 2]);
        assert_eq!(facts.ruling("own", true), Ruling::Mistake(None));
    }

    #[test]
    fn the_parts_of_an_accepted_fact_are_accepted() {
        let facts = facts(vec![decision("right/a", &[], &["probe"])]);
        assert_eq!(facts.ruling("path", false), Ruling::Accepted(&facts.decisions[0]));
        assert!(!facts.requires("probe"));
        let stricter = decision("wrong/b", &["path"], &[]);
        assert_eq!(facts.contradiction(&stricter), Some((&facts.decisions[0], "path")));
    }

    #[test]
    fn exceptions_widen_a_required_fact_and_narrow_a_free_one() {
        let size = |size: Value| json!({"spec": {"size": size}});
        let with_values = |general: Decision| {
            let exception = |(value, is_right): (u8, bool)| Exception {
                of: "size".to_owned(),
                is_right,
                fields: size(json!(value)),
                shown: value.to_string(),
            };
            let exceptions = [(2, true), (3, false), (4, false)].map(exception).into();
            let fact = json!({"id": "size", "title": "It has size: 1", "has": {"fields": size(json!(1))}});
            let decisions = vec![general, Decision { exceptions, ..Decision::default() }];
            let check = Facts { facts: vec![fact], decisions, ..Facts::default() }.check_of("size").unwrap();
            (check["title"].text().to_owned(), check["has"]["fields"].clone())
        };
        assert_eq!(
            with_values(decision("wrong/a", &["size"], &[])),
            ("It has size: 1, or 2".to_owned(), size(json!({"$oneOf": [1, 2]})))
        );
        assert_eq!(
            with_values(decision("right/a", &[], &["size"])),
            (
                "It has size: 1, or anything else but 3, 4".to_owned(),
                size(json!({"$not": {"$oneOf": [3, 4]}}))
            )
        );
    }

    #[test]
    fn a_missing_object_gets_a_check_once_no_other_needs_it() {
        let some = json!({"web": "services -A"});
        let mut facts = facts(vec![decision("wrong/a", &["there"], &[])]);
        facts.facts =
            vec![json!({"id": "probe", "some": some}), json!({"id": "there", "some": some, "has": "${web}"})];
        assert_eq!(facts.check_of("there"), None);
        facts.decisions.push(decision("right/b", &[], &["probe"]));
        assert_eq!(facts.check_of("there").as_ref(), facts.find("there"));
    }

    #[test]
    fn a_mistake_cannot_be_accepted_with_its_whole() {
        let facts = facts(vec![decision("wrong/a", &["path"], &["image"])]);
        assert!(facts.requires("path") && facts.requires("probe") && !facts.requires("image"));
        assert!(facts.contradiction(&decision("right/b", &[], &["probe"])).is_some());
        assert!(facts.contradiction(&decision("wrong/b", &["probe"], &["image"])).is_none());
    }
}
