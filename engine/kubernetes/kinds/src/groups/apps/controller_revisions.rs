//! ControllerRevisions: earlier versions of the templates of DaemonSets and StatefulSets.
//! Counterpart: `pkg/registry/apps/controllerrevision`.

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::ControllerRevision;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table::{self, or_none};
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};

pub(crate) static KIND: Kind = Kind {
    columns: &[
        Column::text("Controller", "The object that the revision belongs to."),
        Column::number("Revision", "The number of the revision."),
        AGE,
    ],
    ..Kind::defaults_for::<ControllerRevision>(&ControllerRevisions)
};

struct ControllerRevisions;

impl Strategy for ControllerRevisions {
    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<ControllerRevision>(object, old, |new, old| at!(new.data).immutable(at!(old.data)))
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let owner = object.metadata.owner_references.iter().find(|owner| owner.controller == Some(true));
        let controller = owner.map(|owner| {
            let kind = owner.kind.to_lowercase();
            match owner.api_version.split_once('/') {
                Some((group, _)) => format!("{kind}.{group}/{}", owner.name),
                None => format!("{kind}/{}", owner.name),
            }
        });
        let revision = object.i64_at(&["revision"]).unwrap_or_default();
        vec![or_none(&controller.unwrap_or_default()), json!(revision), table::age(object, now)]
    }
}

fn validate(history: Field<ControllerRevision>) {
    fields!(history: ControllerRevision { revision, data; metadata });
    revision.nonnegative();
    let detail = if data.is_set() { "data must be a valid JSON object" } else { "data is mandatory" };
    data.required_if(!data.value.is_object(), detail);
}
