//! Reads the penalty, the deadlines and the overrides from a policy, and decides how a change of them is written.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use labkit_course::policy::{LabPolicy, LatePenalty, Override};
use labkit_gradebook::{KnownLab, Rules};
use labkit_grader::class_folder::Member;
use serde_json::{Value, json};

use super::{Edit, Policy};
use crate::protocol::{Exception, LabTerms};

impl Policy {
    pub fn penalty(&self) -> Option<LatePenalty> {
        self.typed.as_ref()?.late
    }

    pub fn overrides(&self) -> &[Override] {
        self.typed.as_ref().map_or(&[], |policy| &policy.overrides)
    }

    pub fn lab_terms(&self, lab: &KnownLab) -> LabTerms {
        let Some((_, entry)) = self.entry_of(lab) else { return LabTerms { due: None, weight: None } };
        LabTerms { due: entry.due.as_ref().and_then(|due| self.rules.time(due)), weight: entry.weight }
    }

    pub fn exception(&self, entry: &Override) -> Exception {
        Exception {
            points: entry.points,
            excused: entry.excused,
            due: entry.due.as_ref().and_then(|due| self.rules.time(due)),
            reason: entry.reason.clone(),
        }
    }

    /// Returns the index of a student's override in a lab.
    pub fn override_of(&self, member: &Member, lab: &KnownLab) -> Option<usize> {
        let mut overrides = self.overrides().iter().zip(&self.students);
        overrides.position(|(entry, student)| lab.is_called(&entry.lab) && member.student.has_id(student))
    }

    /// Returns a student's extension, points or excuse in a lab.
    pub fn exception_of(&self, member: &Member, lab: &KnownLab) -> Option<Exception> {
        let index = self.override_of(member, lab)?;
        Some(self.exception(&self.overrides()[index]))
    }

    /// Returns the edits that make overrides follow corrected student IDs. `moved` has each member before and after a change.
    pub fn with_new_ids(&self, moved: &[(&Member, &Member)]) -> Vec<Edit> {
        let mut edits = Vec::new();
        for (index, entry) in self.overrides().iter().enumerate() {
            let id = &entry.student.0;
            let owner =
                moved.iter().find(|(before, after)| before.student.has_id(id) && !after.student.has_id(id));
            if let Some((_, after)) = owner {
                let fields = json!({"student": after.student.id});
                edits.push(Edit::Item { section: "overrides", index: Some(index), fields });
            }
        }
        edits
    }

    pub fn set_penalty(penalty: Option<LatePenalty>) -> Vec<Edit> {
        let Some(late) = penalty else { return vec![Edit::Section("late", Value::Null)] };
        let mut fields = json!({"percentPerDay": number(late.percent_per_day)});
        if let Some(percent_max) = late.percent_max {
            fields["percentMax"] = number(percent_max);
        }
        if late.grace_minutes > 0 {
            fields["graceMinutes"] = late.grace_minutes.into();
        }
        vec![Edit::Section("late", fields)]
    }

    /// Returns the edits that set a lab's deadline and weight. `zone` is the time zone of the instructor's browser.
    pub fn set_lab_terms(&self, lab: &KnownLab, terms: &LabTerms, zone: &str) -> Vec<Edit> {
        let (due, zone_edit) = self.written_time(terms.due, zone);
        let key = self.entry_of(lab).map_or(&lab.name, |(key, _)| key).clone();
        let fields = json!({"due": due, "weight": terms.weight.map(number)});
        zone_edit.into_iter().chain([Edit::Entry { section: "labs", key, fields }]).collect()
    }

    /// Returns the edits that set or remove a student's override in a lab.
    pub fn set_exception(
        &self,
        member: &Member,
        lab: &KnownLab,
        exception: Option<&Exception>,
        zone: &str,
    ) -> Vec<Edit> {
        let index = self.override_of(member, lab);
        let Some(exception) = exception else {
            return vec![Edit::Item { section: "overrides", index, fields: Value::Null }];
        };
        let (due, zone_edit) = self.written_time(exception.due, zone);
        let mut fields = json!({
            "student": member.student.id,
            "lab": lab.name,
            "points": exception.points.map(number),
            "excused": exception.excused.then_some(true),
            "due": due,
            "reason": exception.reason.as_deref().map(str::trim).filter(|reason| !reason.is_empty()),
        });
        if exception.points.is_some() || exception.excused {
            fields["submitted"] = Value::Null;
        }
        zone_edit.into_iter().chain([Edit::Item { section: "overrides", index, fields }]).collect()
    }

    fn entry_of(&self, lab: &KnownLab) -> Option<(&String, &LabPolicy)> {
        self.typed.as_ref()?.labs.iter().find(|(name, _)| lab.is_called(name))
    }

    /// Formats a time in the policy's zone. If the policy has none, also returns the edit that gives it the browser's.
    fn written_time(&self, time: Option<Timestamp>, browser_zone: &str) -> (Option<String>, Option<Edit>) {
        let Some(time) = time else { return (None, None) };
        let policy_zone = self.typed.as_ref().and_then(|policy| policy.time_zone.as_deref());
        let known = Rules::time_zone_named(policy_zone.unwrap_or(browser_zone));
        let name = if known.is_some() { browser_zone } else { "UTC" };
        let written = time.to_zoned(known.unwrap_or(TimeZone::UTC)).strftime("%F %R").to_string();
        (Some(written), policy_zone.is_none().then(|| Edit::Section("timeZone", name.into())))
    }
}

/// Writes 2 instead of 2.0.
fn number(value: f64) -> Value {
    if value.fract() == 0.0 { json!(value as i64) } else { json!(value) }
}

#[cfg(test)]
mod tests {
    use labkit_grader::class_folder::enrolled;
    use labkit_submissions::roster::{Roster, Student};

    use super::*;

    fn web() -> KnownLab {
        KnownLab { name: "web".to_owned(), number: "1.2".to_owned(), points_max: 10, programs: Vec::new() }
    }

    fn renumbered() -> Student {
        Student { id: "7".to_owned(), former_ids: vec!["1".to_owned()], ..Student::default() }
    }

    fn parse(source: &str) -> Policy {
        let mut roster = Roster::default();
        let class = tempfile::tempdir().unwrap();
        let key = "0123456789abcdef";
        let folder = class.path().join("work").join(key);
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::write(
            folder.join("student.json"),
            json!({"student": renumbered(), "token": key}).to_string(),
        )
        .unwrap();
        enrolled(class.path(), &mut roster).unwrap();
        Policy::parse_leniently("policy", source.as_bytes(), &[web()], &roster)
            .and_then(|parsed| parsed.without_problems())
            .unwrap()
    }

    fn edited(policy: &Policy, edits: Vec<Edit>) -> Policy {
        parse(&policy.edited_source(&edits))
    }

    #[test]
    fn a_deadline_is_written_in_the_zone_of_the_policy() {
        let terms = LabTerms { due: "2027-03-01T14:59:00Z".parse().ok(), weight: Some(1.5) };
        let empty = parse(super::super::EMPTY);
        let first = edited(&empty, empty.set_lab_terms(&web(), &terms, "Asia/Seoul"));
        assert!(
            first
                .source
                .ends_with("timeZone: Asia/Seoul\nlabs: {web: {due: \"2027-03-01 23:59\", weight: 1.5}}\n"),
            "{}",
            first.source
        );
        assert_eq!(first.lab_terms(&web()), terms);
        assert_eq!(edited(&first, first.set_lab_terms(&web(), &terms, "Europe/Berlin")).source, first.source);
    }

    #[test]
    fn an_override_is_found_by_a_former_id_and_by_the_number_of_the_lab() {
        let policy =
            parse(&format!("{}overrides:\n  - {{student: 1, lab: '1.2', points: 3}}\n", super::super::EMPTY));
        let member = Member { student: renumbered(), ..Member::default() };
        let excused = Exception { excused: true, reason: Some("ill: #1".to_owned()), ..Exception::default() };
        let changed = edited(&policy, policy.set_exception(&member, &web(), Some(&excused), "UTC"));
        assert_eq!(Vec::from_iter(changed.overrides().iter().map(|own| changed.exception(own))), [excused]);
        assert_eq!(edited(&changed, changed.set_exception(&member, &web(), None, "UTC")).overrides(), []);
    }
}
