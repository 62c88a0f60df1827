//! StorageClasses. Counterpart: `pkg/registry/storage/storageclass`.

use jiff::Timestamp;
use k8s_openapi::api::storage::v1::StorageClass;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::kind::{AGE, Column, Kind, Strategy};
use crate::pod_spec::warnings::deprecated_label;
use crate::table;
use crate::validation::cursor::{Field, at, fields, validate_change, validate_object, warnings_of};
use labkit_api::validation::is_qualified_name;
use std::collections::BTreeMap;
use std::collections::BTreeSet;

pub static KIND: Kind = Kind {
    short_names: &["sc"],
    columns: &[
        Column::text("Provisioner", "The provisioner of the volumes."),
        Column::text("ReclaimPolicy", "What happens to a volume after its claim is deleted."),
        Column::text("VolumeBindingMode", "When a claim is bound to a volume."),
        Column {
            format: "boolean",
            ..Column::text("AllowVolumeExpansion", "Whether volumes can be expanded.")
        },
        AGE,
    ],
    ..Kind::defaults_for::<StorageClass>(&StorageClasses)
};

/// Annotations of the default class, for claims that name none. The second one is deprecated.
const IS_DEFAULT_ANNOTATIONS: [&str; 2] =
    ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"];

pub fn is_default(class: &Object) -> bool {
    let annotations = &class.metadata.annotations;
    IS_DEFAULT_ANNOTATIONS.iter().any(|name| annotations.get(*name).is_some_and(|value| value == "true"))
}

struct StorageClasses;

impl Strategy for StorageClasses {
    fn set_defaults(&self, object: &mut Object) {
        object.rest.entry("reclaimPolicy").or_insert(json!("Delete"));
        object.rest.entry("volumeBindingMode").or_insert(json!("Immediate"));
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        validate_object(object, validate)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        validate_change::<StorageClass>(object, old, |new, old| {
            at!(new.parameters).immutable(at!(old.parameters));
            at!(new.provisioner).immutable(at!(old.provisioner));
            at!(new.reclaim_policy).immutable(at!(old.reclaim_policy));
            at!(new.volume_binding_mode).immutable(at!(old.volume_binding_mode));
        })
    }

    fn name_cell(&self, object: &Object) -> String {
        let name = object.metadata.name.clone();
        if is_default(object) { name + " (default)" } else { name }
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let text = |name: &str| json!(object.str_at(&[name]).unwrap_or_default());
        vec![
            text("provisioner"),
            text("reclaimPolicy"),
            text("volumeBindingMode"),
            json!(object.at(&["allowVolumeExpansion"]) == Some(&json!(true))),
            table::age(object, now),
        ]
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        warnings_of::<StorageClass>(object, |class| {
            for requirement in at!(class.allowed_topologies)
                .items()
                .into_iter()
                .flat_map(|term| at!(term.match_label_expressions).items())
            {
                deprecated_label(at!(requirement.key).text())
                    .inspect(|warning| at!(requirement.key).warn(warning));
            }
        })
    }
}

fn validate(class: Field<StorageClass>) {
    fields!(class: StorageClass {
        provisioner, parameters, reclaim_policy, volume_binding_mode, allowed_topologies;
        allow_volume_expansion, metadata, mount_options
    });
    validate_driver(provisioner, parameters);
    reclaim_policy.nonempty().one_of(&["Delete", "Retain"]);
    volume_binding_mode.one_of(&["Immediate", "WaitForFirstConsumer"]);
    // Upstream also reports an empty term as a duplicate.
    let mut terms = BTreeSet::from([BTreeMap::new()]);
    for term in allowed_topologies.items() {
        fields!(term: k8s_openapi::api::core::v1::TopologySelectorTerm { match_label_expressions });
        let mut requirements = BTreeMap::new();
        for requirement in match_label_expressions.items() {
            fields!(requirement: k8s_openapi::api::core::v1::TopologySelectorLabelRequirement {
                key, values
            });
            let mut seen = BTreeSet::new();
            values.require().each(|value| value.unique(&mut seen));
            key.or_zero()
                .check(is_qualified_name)
                .duplicate_if(requirements.insert(key.text(), seen).is_some());
        }
        term.below("matchLabelExpressions").duplicate_if(!terms.insert(requirements));
    }
}

/// Validates the name of a driver, and the parameters for it.
pub(super) fn validate_driver(name: Field<String>, parameters: Field<BTreeMap<String, String>>) {
    name.require().if_set(|name| name.check_as(&name.text().to_lowercase(), is_qualified_name));
    let entries = parameters.entries();
    parameters.too_long_if_above(entries.len(), 512);
    if parameters.entry("").is_set() {
        parameters.invalid_as("", "field can not be empty.");
    }
    parameters.too_long_if_above(
        entries.iter().map(|(key, value)| key.len() + value.text().len()).sum(),
        256 * 1024,
    );
}
