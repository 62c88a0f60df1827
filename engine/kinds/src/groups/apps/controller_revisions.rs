//! ControllerRevisions: earlier versions of the templates of DaemonSets and StatefulSets.
//! Counterpart: `pkg/registry/apps/controllerrevision`.

use jiff::Timestamp;
use k8s_openapi::api::apps::v1::ControllerRevision;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::table::{self, or_none};
use crate::validation::field;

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
        let revision = object.i64_at(&["revision"]);
        field::validate_nonnegative_field("revision", revision).into_iter().collect()
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let data = |object: &Object| object.rest.get("data").unwrap_or(&Value::Null).clone();
        field::validate_immutable_field("data", &data(object), &data(old)).into_iter().collect()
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
