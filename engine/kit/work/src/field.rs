//! Follows one field of the snapshot through the whole history, without rebuilding each version.

use std::collections::BTreeMap;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::entry::EntryId;
use crate::error::WorkError;
use crate::state::State;
use crate::work::Work;

/// The values of a field. An entry that does not change the field shares the value of its parent.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct FieldValues<T> {
    values: Vec<T>,
    indexes: BTreeMap<EntryId, usize>,
}

impl<T> FieldValues<T> {
    /// `None` if the entry's snapshot lacks the field.
    pub fn at(&self, id: EntryId) -> Option<&T> {
        self.values.get(*self.indexes.get(&id)?)
    }

    pub fn map<U>(self, convert: impl FnMut(T) -> U) -> FieldValues<U> {
        FieldValues { values: self.values.into_iter().map(convert).collect(), indexes: self.indexes }
    }

    pub fn into_values(self) -> Vec<T> {
        self.values
    }
}

impl Work {
    /// Returns the values of a top-level field of the snapshot.
    pub fn field<T: DeserializeOwned>(&self, name: &'static str) -> Result<FieldValues<T>, WorkError> {
        let mut entries: Vec<_> = self.entries().collect();
        entries.sort_by_key(|(_, entry)| entry.depth);
        let mut states: Vec<State> = Vec::new();
        let mut indexes: BTreeMap<EntryId, usize> = BTreeMap::new();
        for (id, entry) in entries {
            let inherited = entry.parent.and_then(|parent| indexes.get(&parent).copied());
            let Some(difference) = entry.difference.with_only(name)? else {
                indexes.extend(inherited.map(|index| (id, index)));
                continue;
            };
            let mut state = inherited.map(|index| states[index].clone()).unwrap_or_default();
            state.apply(&difference)?;
            if state.has(name) {
                indexes.insert(id, states.len());
                states.push(state);
            }
        }
        let values = states.iter().map(|state| state.require(name)).collect::<Result<_, _>>()?;
        Ok(FieldValues { values, indexes })
    }
}
