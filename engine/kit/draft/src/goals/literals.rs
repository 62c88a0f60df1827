//! Proposes goals for the values that the text spells out, and that no other goal depends on: a name, or a part of a
//! script or a file.

use labkit_api::json::Json;
use labkit_lint::demands::{Leaf, leaves, places_of_word};
use labkit_lint::effect::{Change, Part};
use labkit_lint::substitutions;
use labkit_notation::template::plain_text;
use serde_json::{Value, json};

use super::Goal;
use super::fields::Fields;
use crate::bench::Trial;

impl Fields<'_> {
    /// `goals` is the lab with `checks`.
    pub(super) fn of_literals(&self, goals: &Trial, checks: &[Value]) -> Vec<Goal> {
        let mut added = Vec::new();
        for mutant in
            substitutions(self.choices.demands, goals.solution(), self.choices.effect, &json!(checks))
        {
            let run = goals.run(mutant.steps);
            if run.passed.iter().all(|passed| *passed)
                && run.report.steps.iter().all(|step| step.error.is_none())
            {
                added.extend(self.of_literal(&mutant.literal));
            }
        }
        added
    }

    fn of_literal(&self, literal: &str) -> Vec<Goal> {
        let changes = &self.choices.effect.changes;
        if let Some(change) =
            changes.iter().find(|change| change.is_creation() && change.after.name() == literal)
        {
            return vec![self.exists(&change.after)];
        }
        let of_part = |part: Part<'_>| {
            let has_it = |leaf: &Leaf<'_>| !places_of_word(&plain_text(leaf.value), literal).is_empty();
            let leaf = leaves(&part).into_iter().find(has_it);
            (leaf.is_some() || part.key() == literal).then(|| self.explained_goals(&part, leaf.as_slice()))
        };
        changes.iter().flat_map(Change::parts).find_map(of_part).unwrap_or_default()
    }
}
