//! Fields that two programs keep setting back, such as the replicas of a workload with both an autoscaler and a sync.
//! Such an object looks healthy at most moments.

use std::collections::BTreeMap;

use labkit_cluster::health::STEADY_PERIOD;
use labkit_objects::Object;
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, Linked, quote};
use crate::changes::{Author, Change};
use crate::health::outlasting;

/// The most writes to an object that are compared.
const WRITES_MAX: usize = 100;

/// A write to one field.
struct FieldWrite<'a> {
    change: &'a Change,
    value: Option<String>,
}

impl Inquiry<'_> {
    /// Finds a field of an object that two programs keep changing back and forth.
    pub(super) fn dispute(&self, object: &Object) -> Option<Chain> {
        let id = &object.id;
        let (field, writes) =
            self.writes_by_field(object).into_iter().find(|(_, writes)| self.is_disputed(writes))?;
        let text = text!(
            "Two programs keep undoing each other's changes to {field} of the {id}.",
            field = quote(&field)
        );
        let command = format!("{} -o yaml --show-managed-fields", id.kubectl("get"));
        let mut links = vec![id.link(text).command(command).open()];
        for write in writes[..2].iter().rev() {
            links.extend(self.back_from(write.change, &field).into_iter().next());
        }
        Some(links)
    }

    /// Returns the writes to each setting of an object, newest first.
    fn writes_by_field(&self, object: &Object) -> BTreeMap<String, Vec<FieldWrite<'_>>> {
        let updates = self.changes.of(&object.id.key).take_while(|change| change.is_update());
        let mut writes: BTreeMap<String, Vec<FieldWrite<'_>>> = BTreeMap::new();
        for change in updates.take(WRITES_MAX).filter(|change| !self.is_hidden(change)) {
            for field in change.settings() {
                writes.entry(field.path).or_default().push(FieldWrite { change, value: field.after });
            }
        }
        writes
    }

    /// Whether two programs have taken turns twice, and have not stopped since.
    fn is_disputed(&self, writes: &[FieldWrite<'_>]) -> bool {
        let [fourth, third, second, first, ..] = writes else { return false };
        let is_by_program = |write: &FieldWrite<'_>| !matches!(write.change.author, Author::User { .. });
        let take_turns = first.change.author == third.change.author
            && second.change.author == fourth.change.author
            && first.change.author != second.change.author;
        let repeats_value = first.value == third.value || second.value == fourth.value;
        // Two schedules that scale up in the morning and down at night do not react to each other.
        let reaction = (fourth.change.at - third.change.at).min(third.change.at - second.change.at);
        let round = fourth.change.at - second.change.at;
        let is_ongoing = self.now().saturating_sub(fourth.change.at) < outlasting(round);
        is_by_program(first)
            && is_by_program(second)
            && take_turns
            && repeats_value
            && reaction < STEADY_PERIOD
            && is_ongoing
    }
}
