//! Makes a decision about a submission, or takes one back.

use labkit_course::{Decision, Exception, Facts, PART_OF, Ruling};
use labkit_reports::report::{Deviation, OwnValue};
use labkit_text::{Text, text};

use super::{Desk, lab_files};

/// Why a decision was not made.
#[derive(Debug)]
pub enum Refusal {
    /// An earlier decision says the opposite about a difference.
    Contradiction {
        example: String,
        difference: Text,
    },
    Other(Text),
}

impl Desk {
    /// Decides that a submission is right, whatever its differences. Returns what has changed.
    pub fn decide_right(&mut self, student: &str) -> Result<Vec<Text>, Refusal> {
        self.decide(student, &[])
    }

    /// Decides that these differences of a submission are mistakes, and that its others are not.
    pub fn decide_wrong(&mut self, student: &str, mistakes: &[String]) -> Result<Vec<Text>, Refusal> {
        let deviations = self.work_of(student).map_or(&[][..], |work| &work.deviations);
        if deviations.iter().any(|deviation| mistakes.contains(&deviation.id)) {
            return self.decide(student, mistakes);
        }
        let by_hand = text!("You can mark it by hand instead, with an item of the rubric.");
        let reason =
            if deviations.iter().all(|deviation| matches!(self.ruling(deviation), Ruling::Accepted(_))) {
                text!("labkit sees no difference between this submission and a right one.")
            } else {
                text!("Mark each difference that is a mistake. If none is, labkit cannot see the mistake.")
            };
        Err(Refusal::Other(Text::joined([&reason, &by_hand], " ")))
    }

    fn decide(&mut self, student: &str, mistakes: &[String]) -> Result<Vec<Text>, Refusal> {
        let work = self
            .work_of(student)
            .ok_or_else(|| Refusal::Other(text!("{student} has no graded submission")))?;
        let mut facts = self.facts.clone();
        let group = if mistakes.is_empty() { "right" } else { "wrong" };
        let mut decision = Decision { example: self.free_example(group), ..Decision::default() };
        for deviation in &work.deviations {
            decision.work.clone_from(&deviation.work);
            let is_right = !mistakes.contains(&deviation.id);
            if !is_right && self.fails_through_other_mistake(deviation) {
                continue;
            }
            if let Some(exception) = self.exception(deviation, is_right)? {
                decision.exceptions.push(exception);
                continue;
            }
            if let Some(value) = &deviation.value {
                decision.note_value(&deviation.id, &value.fields);
            }
            if is_right {
                decision.accepted.push(self.widest_acceptance(deviation).to_owned());
                decision.accepted.extend(deviation.consequences.iter().cloned());
            } else {
                decision.mistakes.push(deviation.id.clone());
                deviation.new_fact.iter().for_each(|fact| facts.define(fact.clone()));
            }
        }
        if let Some((earlier, id)) = facts.contradiction(&decision) {
            return Err(Refusal::Contradiction {
                example: earlier.example.clone(),
                difference: self.title_of(id),
            });
        }
        let example = decision.example.clone();
        facts.decisions.push(decision);
        let changes = self.store(facts, None).map_err(Refusal::Other)?;
        self.new_examples.insert(example, student.to_owned());
        Ok(changes)
    }

    /// Whether a missing object is accepted in itself, but a later check needs it. Marking it then contradicts nothing.
    fn fails_through_other_mistake(&self, deviation: &Deviation) -> bool {
        !deviation.consequences.is_empty()
            && matches!(self.facts.ruling(&deviation.id, false), Ruling::Accepted(_))
            && matches!(self.ruling(deviation), Ruling::Mistake(_))
    }

    /// Returns the exception that a verdict on a difference needs, so that the field's other values keep their verdicts.
    fn exception(&self, deviation: &Deviation, is_right: bool) -> Result<Option<Exception>, Refusal> {
        let Deviation { id, value: Some(OwnValue { fields, shown }), .. } = deviation else {
            return Ok(None);
        };
        let exception = || {
            let shown = shown.clone().unwrap_or_else(|| text!("nothing").in_language(self.language));
            Some(Exception { of: id.clone(), is_right, fields: fields.clone(), shown })
        };
        let contradiction = |earlier: &Decision| Refusal::Contradiction {
            example: earlier.example.clone(),
            difference: self.title_of(id),
        };
        let of_value = self.facts.ruling_of_value(id, fields);
        match (self.ruling(deviation), is_right) {
            (Ruling::Accepted(earlier), false) | (Ruling::Mistake(Some(earlier)), true) => {
                let is_same = |decision: &&Decision| {
                    decision.values.contains_key(id) && decision.may_have_value(id, fields)
                };
                if of_value.is_some() || earlier.may_have_value(id, fields) {
                    return Err(contradiction(earlier));
                }
                self.facts
                    .decisions
                    .iter()
                    .find(is_same)
                    .map_or_else(|| Ok(exception()), |same| Err(contradiction(same)))
            }
            // Another value does not make a drafted check pointless, as a missing one does.
            (Ruling::Open, true) if self.facts.requires(id) && shown.is_some() => Ok(exception()),
            _ if of_value.is_some() => Ok(exception()),
            _ => Ok(None),
        }
    }

    /// Accepting an added field accepts it in all objects, unless it is a mistake in one.
    fn widest_acceptance<'a>(&self, deviation: &'a Deviation) -> &'a str {
        let whole = deviation.new_fact.as_ref().and_then(|fact| fact[PART_OF].as_str());
        let mut mistakes = self.facts.decisions.iter().flat_map(|decision| &decision.mistakes);
        match whole {
            Some(whole) if !mistakes.any(|mistake| self.facts.lineage(mistake).any(|id| id == whole)) => {
                whole
            }
            _ => &deviation.id,
        }
    }

    /// Takes a decision back, and deletes its example. Returns what has changed.
    pub fn withdraw(&mut self, example: &str) -> Result<Vec<Text>, Text> {
        let mut facts = self.facts.clone();
        if facts.decisions.extract_if(.., |decision| decision.example == example).count() == 0 {
            return Err(text!("there is no decision to take back"));
        }
        let changes = self.store(facts, Some(example))?;
        self.new_examples.remove(example);
        Ok(changes)
    }

    fn store(&mut self, facts: Facts, obsolete_example: Option<&str>) -> Result<Vec<Text>, Text> {
        let stored = lab_files::store(&self.folder, &self.facts, facts, obsolete_example, self.language)?;
        let earlier = std::mem::replace(&mut self.checks, stored.checks);
        let earlier_facts = std::mem::replace(&mut self.facts, stored.facts);
        let is_changed =
            |id: &&String| earlier.contains(id) && earlier_facts.check_of(id) != self.facts.check_of(id);
        let changed = self
            .checks
            .iter()
            .filter(is_changed)
            .map(|id| text!("Changed check: {title}", title = self.title_of(id)));
        let added = self.checks.iter().filter(|id| !earlier.contains(id));
        let removed = earlier.iter().filter(|id| !self.checks.contains(id));
        let added = added.map(|id| text!("New check: {title}", title = self.title_of(id)));
        Ok(added
            .chain(changed)
            .chain(removed.map(|id| text!("No longer a check: {title}", title = self.title_of(id))))
            .collect())
    }

    fn title_of(&self, id: &str) -> Text {
        let mut deviations = self.class.iter().flat_map(|(_, work)| &work.deviations);
        let fact = self.facts.check_of(id).or_else(|| self.facts.find(id).cloned());
        let of_fact = fact.and_then(|fact| serde_json::from_value(fact["title"].clone()).ok());
        of_fact
            .or_else(|| Some(deviations.find(|deviation| deviation.id == id)?.title.clone()))
            .unwrap_or_else(|| Text::plain(id))
    }

    fn free_example(&self, group: &str) -> String {
        let is_free = |example: &String| {
            !self.folder.join(example).exists()
                && self.facts.decisions.iter().all(|decision| decision.example != *example)
        };
        (1..).map(|number| format!("{group}/example-{number}")).find(is_free).expect("the numbers do not end")
    }
}
