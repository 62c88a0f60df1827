//! Decides whether the deletion of an object is probably a mistake in a task.

use labkit_notation::objects::ObjectRef;
use serde_json::Value;

use crate::check::Check;
use crate::task::Task;

impl Task {
    /// Whether one of the `open` checks needs an object, and the task expects no deletion of it in `deletes` or `gone`.
    pub fn misses<'a>(&self, object: &Value, open: impl IntoIterator<Item = &'a Check>) -> bool {
        let is_expected = self.deletes.iter().any(|selection| selection.matches(object))
            || self.checks.iter().any(|check| wants_gone(check, object));
        let mut needed = open.into_iter().flat_map(|check| check.as_verb().needed());
        !is_expected && needed.any(|reference| is_named_by(&reference, object))
    }
}

fn wants_gone(check: &Check, object: &Value) -> bool {
    check.gone.as_ref().is_some_and(|gone| is_named_by(&gone.0, object))
        || check.parts().iter().any(|part| wants_gone(part, object))
}

fn is_named_by(reference: &ObjectRef, object: &Value) -> bool {
    reference.name.is_some() && reference.names(object)
}
