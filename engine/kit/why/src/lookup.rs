//! Finds the object that a user names, also a deleted one.

use std::collections::BTreeSet;

use labkit_kinds::stored::StoredKind;
use labkit_objects::Id;

use crate::{Inquiry, Question};

/// Why a question names no object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NotFound {
    /// The text is not `KIND/NAME`. `known` has the objects that have the text as their name.
    Reference {
        known: Vec<String>,
    },
    Kind {
        kind: String,
        known: BTreeSet<String>,
    },
    /// `known` has the names of this kind, and `namespaces` those in which the name exists.
    Name {
        name: String,
        known: BTreeSet<String>,
        namespaces: BTreeSet<String>,
    },
}

impl Inquiry<'_> {
    pub(crate) fn look_up(&self, question: Question<'_>) -> Result<Id, NotFound> {
        let reference = question.object.trim().split_once('/');
        let Some((kind, name)) = reference.filter(|(_, name)| !name.is_empty()) else {
            let all = self.objects.kinds.iter().flat_map(|kind| self.ids_of(kind));
            let known = all.filter(|id| id.name == question.object && id.kind != "Endpoints");
            return Err(NotFound::Reference { known: known.map(|id| id.reference()).collect() });
        };
        let kind = self.kind_named(kind)?;
        let ids = self.ids_of(kind);
        let named: Vec<&Id> = ids.iter().filter(|id| id.name.eq_ignore_ascii_case(name)).collect();
        let namespace = question.namespace.unwrap_or("default");
        let is_here = |id: &Id| !kind.is_namespaced || id.namespace.eq_ignore_ascii_case(namespace);
        if let Some(&id) = named.iter().find(|id| is_here(id)) {
            return Ok(id.clone());
        }
        if let [only] = named[..]
            && question.namespace.is_none()
        {
            return Ok(only.clone());
        }
        let known = ids.iter().filter(|id| question.namespace.is_none() || is_here(id));
        Err(NotFound::Name {
            name: name.to_owned(),
            known: known.map(|id| id.name.clone()).collect(),
            namespaces: named.iter().map(|id| id.namespace.clone()).collect(),
        })
    }

    fn kind_named(&self, typed: &str) -> Result<&StoredKind, NotFound> {
        let found = self.objects.kinds.iter().find(|kind| kind.is_named(typed));
        let known = self.objects.kinds.iter().map(|kind| kind.name.to_lowercase());
        found.ok_or_else(|| NotFound::Kind { kind: typed.to_lowercase(), known: known.collect() })
    }

    /// Returns the objects of a kind that exist, and those that the student may know to have existed.
    fn ids_of(&self, kind: &StoredKind) -> Vec<Id> {
        let prefix = kind.prefix("");
        let last_writes = self.changes.last_writes(&prefix);
        let past = last_writes.filter(|write| write.after.is_some() || !self.is_hidden(write));
        let keys: BTreeSet<&str> =
            self.objects.keys(&prefix).chain(past.map(|write| write.key.as_str())).collect();
        keys.into_iter().filter_map(|key| Id::of_key(kind, key)).collect()
    }
}
