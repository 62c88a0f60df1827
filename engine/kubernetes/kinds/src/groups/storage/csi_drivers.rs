//! CSIDrivers. Counterpart: `pkg/registry/storage/csidriver`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::{self, CSIDriver};
use labkit_api::json::{list, spec_of, text, texts};
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{self, AGE, Column, Kind, Strategy};
use crate::pod_spec::volumes::token_lifetime;
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object};
use std::collections::BTreeSet;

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
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<CSIDriver>(object, old, |new, old| {
            let (new, old) = (at!(new.spec), at!(old.spec));
            at!(new.attach_required)
                .reported_at(&new.below("attachedRequired"))
                .immutable(at!(old.attach_required));
            at!(new.volume_lifecycle_modes).immutable(at!(old.volume_lifecycle_modes));
        })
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

fn validate(driver: Field<CSIDriver>) {
    let spec = at!(driver.spec);
    fields!(spec: v1::CSIDriverSpec {
        fs_group_policy, token_requests, volume_lifecycle_modes, node_allocatable_update_period_seconds,
        service_account_token_in_secrets;
        attach_required, pod_info_on_mount, prevent_pod_scheduling_if_missing, requires_republish,
        se_linux_mount, storage_capacity
    });
    fs_group_policy.one_of(&["File", "None", "ReadWriteOnceWithFSType"]);
    let mut audiences = BTreeSet::new();
    for request in token_requests.items() {
        fields!(request: v1::TokenRequest { audience, expiration_seconds });
        audience.or_zero().unique(&mut audiences);
        token_lifetime(expiration_seconds);
    }
    volume_lifecycle_modes
        .each(|mode| mode.reported_at(&volume_lifecycle_modes).one_of(&["Persistent", "Ephemeral"]));
    node_allocatable_update_period_seconds.within(10.., "must be greater than or equal to 10 seconds");
    let lacks_requests = service_account_token_in_secrets.is_set() && token_requests.is_empty();
    let detail = "serviceAccountTokenInSecrets is set but no tokenRequests are specified";
    service_account_token_in_secrets.invalid_if(lacks_requests, detail);
}
