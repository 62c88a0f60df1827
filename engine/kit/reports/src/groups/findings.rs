//! Groups the submissions that fail a check by their finding.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::commonest;
use super::masks::{is_chosen_field, without_names, without_variants};
use crate::finding::{Datum, Fact};
use crate::report::{CheckReport, ClassReport, GradedSubmission, Outcome};

/// Maximum number of the facts without a wanted value in a summary.
const DETAILS_MAX: usize = 2;

/// The submissions that fail one check.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CheckGroups {
    /// The check as `task/check`.
    pub check: String,
    pub title: Text,
    pub failed: usize,
    pub groups: Vec<FindingGroup>,
}

/// The submissions with the same finding, apart from their names and variants.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FindingGroup {
    pub students: Vec<String>,
    /// The finding in one line.
    pub summary: Text,
    /// It is empty if the finding consists of sentences.
    pub facts: Vec<GroupedFact>,
    /// The cause for the first student. Those of the others may differ.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_cause: Option<Text>,
}

/// A fact that all members of a group have.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct GroupedFact {
    pub subject: Text,
    pub label: Text,
    /// If the students have used different names, the most frequent ones.
    pub found: Text,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wanted: Option<Text>,
}

/// What makes two facts the same. A finding without facts has one key, with its sentences as `found`.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct FactKey {
    subject: String,
    label: String,
    found: String,
    wanted: String,
}

/// One student's failure of a check.
struct Failure<'a> {
    student: &'a str,
    check: &'a CheckReport,
    variants: &'a BTreeMap<String, String>,
}

impl ClassReport {
    /// Whether any work differs from the facts of a drafted lab. The desk shows those differences.
    pub fn has_deviations(&self) -> bool {
        self.submissions
            .iter()
            .filter_map(|graded| graded.work.as_ref())
            .any(|work| !work.deviations.is_empty())
    }

    /// Returns the [`ClassReport::findings`], unless the desk groups the mistakes of this lab.
    pub fn findings_beside_desk(&self) -> Vec<CheckGroups> {
        if self.has_deviations() { Vec::new() } else { self.findings() }
    }

    /// Returns the checks that any submission fails, those with the most failures first.
    pub fn findings(&self) -> Vec<CheckGroups> {
        let mut failures: BTreeMap<String, Vec<Failure<'_>>> = BTreeMap::new();
        for graded in self.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded) {
            for (task, check) in graded.checks().filter(|(_, check)| check.has_failed()) {
                let failure = Failure { student: &graded.student, check, variants: variants_of(graded) };
                failures.entry(check.qualified_id(task)).or_default().push(failure);
            }
        }
        let mut checks = Vec::new();
        for row in self.statistics() {
            if let Some(failures) = failures.remove(&row.check) {
                let failed = failures.len();
                checks.push(CheckGroups {
                    check: row.check,
                    title: row.title,
                    failed,
                    groups: group_by_finding(failures),
                });
            }
        }
        checks.sort_by_key(|check| Reverse(check.failed));
        checks
    }
}

fn variants_of(graded: &GradedSubmission) -> &BTreeMap<String, String> {
    static NONE: BTreeMap<String, String> = BTreeMap::new();
    graded.work.as_ref().map_or(&NONE, |work| &work.variants)
}

/// Groups the failures of one check, the largest group first.
fn group_by_finding(failures: Vec<Failure<'_>>) -> Vec<FindingGroup> {
    let mut by_keys: BTreeMap<BTreeSet<FactKey>, Vec<Failure<'_>>> = BTreeMap::new();
    for failure in failures {
        by_keys.entry(failure.keys()).or_default().push(failure);
    }
    let mut groups: Vec<FindingGroup> = by_keys.values().map(|members| FindingGroup::of(members)).collect();
    groups.sort_by_key(|group| Reverse(group.students.len()));
    groups
}

impl<'a> Failure<'a> {
    /// Returns each fact with its subject.
    fn all_facts(&self) -> impl Iterator<Item = (&'a Text, &'a Fact)> + use<'a> {
        let subjects = self.check.finding.subjects.iter();
        subjects.flat_map(|subject| subject.facts.iter().map(|fact| (&subject.name, fact)))
    }

    /// Returns the facts that fail the check. The others only help to understand these.
    fn facts(&self) -> Vec<(&'a Text, &'a Fact)> {
        let mut facts: Vec<(&Text, &Fact)> = self.all_facts().collect();
        if facts.iter().any(|(_, fact)| fact.wanted.is_some()) {
            facts.retain(|(_, fact)| fact.wanted.is_some());
        }
        facts
    }

    /// Says what has failed if there are no facts.
    fn sentences(&self) -> Text {
        let finding = &self.check.finding;
        let sentences = Text::joined(finding.says.iter().chain(&finding.notes), " ");
        let sentences = if sentences.en.is_empty() { finding.summary() } else { sentences };
        sentences.map(|sentences| sentences.lines().next().unwrap_or_default().to_owned())
    }

    fn cause(&self) -> Option<Text> {
        self.check.finding.cause.clone()
    }

    /// Removes this student's names and variants from a text.
    fn mask(&self, text: &str) -> String {
        without_names(&without_variants(text, self.variants))
    }

    /// Returns the keys that decide the group of this failure.
    fn keys(&self) -> BTreeSet<FactKey> {
        let facts = self.facts();
        if facts.is_empty() {
            return BTreeSet::from([FactKey {
                found: self.mask(&self.sentences().en),
                ..FactKey::default()
            }]);
        }
        facts.into_iter().map(|(subject, fact)| self.key(subject, fact)).collect()
    }

    fn key(&self, subject: &Text, fact: &Fact) -> FactKey {
        let is_absent = fact.found == Datum::Nothing;
        // The name of a missing object is the lab's.
        let subject = if is_absent && fact.label.en.is_empty() {
            without_variants(&subject.en, self.variants)
        } else {
            self.mask(&subject.en)
        };
        let is_chosen = is_chosen_field(&fact.label.en);
        let found = if is_chosen && !is_absent { String::new() } else { self.mask(&fact.found.text().en) };
        // A wanted value can be computed from the variants, or be the student's name for another object.
        let wanted = match &fact.wanted {
            Some(wanted) if self.variants.is_empty() && !is_chosen => self.mask(&wanted.text().en),
            _ => String::new(),
        };
        FactKey { subject, label: self.mask(&fact.label.en), found, wanted }
    }
}

impl FindingGroup {
    /// `members` have the same keys.
    fn of(members: &[Failure<'_>]) -> FindingGroup {
        let first = &members[0];
        let mut seen = BTreeSet::new();
        let mut facts = Vec::new();
        for (subject, fact) in first.facts() {
            let key = first.key(subject, fact);
            if seen.insert(key.clone()) {
                facts.push(GroupedFact::of(&key, members));
            }
        }
        let summary = if facts.is_empty() {
            shared_text(members.iter().map(Failure::sentences), first)
        } else {
            summarize(&facts, members)
        };
        FindingGroup {
            students: members.iter().map(|member| member.student.to_owned()).collect(),
            summary: summary.map(|summary| summary.replace('\n', " ")),
            facts,
            first_cause: first.cause(),
        }
    }
}

/// Lists the facts of a group and their details. Consecutive facts about one subject name it only once.
fn summarize(facts: &[GroupedFact], members: &[Failure<'_>]) -> Text {
    let mut lines = Vec::new();
    for (index, fact) in facts.iter().enumerate() {
        let is_new_subject = index == 0 || facts[index - 1].subject != fact.subject;
        if is_new_subject && !fact.subject.en.is_empty() {
            lines.push(Text::joined([&fact.subject, &fact.line()], ": "));
        } else {
            lines.push(fact.line());
        }
    }
    lines.extend(details(members));
    Text::joined(&lines, "; ")
}

impl GroupedFact {
    fn of(key: &FactKey, members: &[Failure<'_>]) -> GroupedFact {
        let mut facts: Vec<(&Text, &Fact)> = Vec::new();
        for member in members {
            let same_fact =
                member.facts().into_iter().find(|(subject, fact)| member.key(subject, fact) == *key);
            facts.extend(same_fact);
        }
        let wanted: Vec<Text> =
            facts.iter().filter_map(|(_, fact)| fact.wanted.as_ref()).map(Datum::text).collect();
        GroupedFact {
            subject: shared_text(facts.iter().map(|(subject, _)| (*subject).clone()), &members[0]),
            label: shared_text(facts.iter().map(|(_, fact)| fact.label.clone()), &members[0]),
            found: commonest(facts.iter().map(|(_, fact)| fact.found.text())),
            wanted: (!wanted.is_empty()).then(|| commonest(wanted)),
        }
    }

    /// Such as `.spec.resources.requests.storage found "2Gi", wanted "1Gi"`.
    fn line(&self) -> Text {
        let found = &self.found;
        let values = match &self.wanted {
            Some(wanted) => text!("found {found}, wanted {wanted}"),
            None => text!("found {found}"),
        };
        let parts = [&self.label, &values];
        Text::joined(parts.into_iter().filter(|part| !part.en.is_empty()), " ")
    }
}

/// Lists the facts that only help to understand a failure, such as `similar (9 of 12 submissions): pvc/claim | pvc/pvc`.
fn details(members: &[Failure<'_>]) -> Vec<Text> {
    let mut by_label: BTreeMap<&str, BTreeMap<&str, &Fact>> = BTreeMap::new();
    for member in members {
        // Without a wanted value, the summary already has all facts.
        if member.all_facts().all(|(_, fact)| fact.wanted.is_none()) {
            continue;
        }
        for (_, fact) in member.all_facts() {
            if fact.wanted.is_none() && !fact.label.en.is_empty() {
                by_label.entry(&fact.label.en).or_default().entry(member.student).or_insert(fact);
            }
        }
    }
    let mut details: Vec<Vec<&Fact>> =
        by_label.into_values().map(|facts| facts.into_values().collect()).collect();
    details.sort_by_key(|facts| Reverse(facts.len()));
    let line = |facts: &Vec<&Fact>| {
        let found = commonest(facts.iter().map(|fact| fact.found.text()));
        let label = &facts[0].label;
        if facts.len() == members.len() {
            return Text::joined([label, &found], ": ");
        }
        text!("{label} ({count} of {total} submissions): {found}", count = facts.len(), total = members.len())
    };
    details.iter().take(DETAILS_MAX).map(line).collect()
}

/// Returns the text that all members have, or else that of the first one, without its names and variants.
fn shared_text(mut texts: impl Iterator<Item = Text>, first_member: &Failure<'_>) -> Text {
    let first = texts.next().unwrap_or_default();
    if texts.all(|text| text.en == first.en) { first } else { first.map(|text| first_member.mask(text)) }
}
