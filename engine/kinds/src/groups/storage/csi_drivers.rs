//! CSIDrivers. Counterpart: `pkg/registry/storage/csidriver`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::CSIDriver;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{list, spec_of, text, texts};
use crate::kind::{self, AGE, Column, Kind, Strategy};
use crate::table;
use crate::validation::webhooks::supported;

pub(crate) static KIND: Kind = Kind {
    columns: &[
        Column::text("AttachRequired", "Whether volumes must be attached before they are mounted."),
        Column::text("PodInfoOnMount", "Whether the driver receives information about the pod."),
        Column::text("StorageCapacity", "Whether the scheduler considers the free storage."),
        Column::text(
            "TokenRequests",
            "The audiences of the service account tokens that the driver receives.",
        ),
        Column::text("RequiresRepublish", "Whether kubelets publish volumes again periodically."),
        Column::text("Modes", "The supported volume lifecycle modes."),
        AGE,
    ],
    allows_unconditional_update: false,
    ..Kind::defaults_for::<CSIDriver>(&CsiDrivers)
};

struct CsiDrivers;

impl Strategy for CsiDrivers {
    fn set_defaults(&self, object: &mut Object) {
        let defaults = json!({
            "attachRequired": true, "podInfoOnMount": false, "storageCapacity": false, "requiresRepublish": false,
            "seLinuxMount": false, "fsGroupPolicy": "ReadWriteOnceWithFSType", "volumeLifecycleModes": ["Persistent"],
        });
        kind::set_missing_fields(object, &["spec"], defaults);
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let policies = ["ReadWriteOnceWithFSType", "File", "None"];
        let policy = supported("spec.fsGroupPolicy".to_owned(), text(spec, "fsGroupPolicy"), &policies);
        let modes = texts(spec, "volumeLifecycleModes");
        let modes = modes.filter_map(|mode| {
            supported("spec.volumeLifecycleModes".to_owned(), mode, &["Ephemeral", "Persistent"])
        });
        policy.into_iter().chain(modes).collect()
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let spec = spec_of(object);
        let flag = |name: &str| json!((spec.get(name) == Some(&json!(true))).to_string());
        let joined = |texts: Vec<&str>, none: &str| {
            if texts.is_empty() { json!(none) } else { json!(texts.join(",")) }
        };
        let audiences = list(spec, "tokenRequests").iter().map(|request| text(request, "audience")).collect();
        let modes = texts(spec, "volumeLifecycleModes").collect();
        vec![
            flag("attachRequired"),
            flag("podInfoOnMount"),
            flag("storageCapacity"),
            joined(audiences, "<unset>"),
            flag("requiresRepublish"),
            joined(modes, "<none>"),
            table::age(object, now),
        ]
    }
}
