//! Validation of ephemeral containers. They can be added, but not changed or removed.
//! Counterparts: `validateEphemeralContainers`, `ValidatePodEphemeralContainersUpdate`.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1;

use crate::validation::cursor::{Field, at, fields};

const UNSUPPORTED: &str = "cannot be set for an Ephemeral Container";

/// The checks in addition to those of all containers. `targets` are the names of the pod's other containers.
pub(super) fn validate(container: Field<v1::EphemeralContainer>, targets: &BTreeSet<&str>) {
    fields!(container: v1::EphemeralContainer {
        target_container_name, ports, resources, resize_policy, restart_policy, restart_policy_rules,
        liveness_probe, readiness_probe, startup_probe, lifecycle, volume_mounts;
        args, command, env, env_from, image, image_pull_policy, name, security_context, stdin, stdin_once,
        termination_message_path, termination_message_policy, tty, volume_devices, working_dir
    });
    target_container_name
        .not_found_if(target_container_name.is_set() && !targets.contains(target_container_name.text()));
    let unsupported = [
        *ports,
        *resources.nonempty(),
        *resize_policy,
        *restart_policy,
        *restart_policy_rules,
        *liveness_probe,
        *readiness_probe,
        *startup_probe,
        *lifecycle,
    ];
    unsupported.iter().for_each(|field| field.forbidden_if_set(UNSUPPORTED));
    for mount in volume_mounts.items() {
        at!(mount.sub_path).forbidden_if_set(UNSUPPORTED);
        at!(mount.sub_path_expr).forbidden_if_set(UNSUPPORTED);
    }
}

/// Validates an update of the subresource `ephemeralcontainers`.
pub(crate) fn validate_update(new: Field<v1::Pod>, old: Field<v1::Pod>) {
    let containers = at!(new.spec.ephemeral_containers);
    let after: BTreeMap<_, _> =
        containers.items().into_iter().map(|own| (at!(own.name).text(), own.value)).collect();
    for before in at!(old.spec.ephemeral_containers).items() {
        let name = at!(before.name).text();
        let change = match after.get(name) {
            None => "removed",
            Some(after) if *after != before.value => "changed",
            Some(_) => continue,
        };
        containers.forbidden(&format!("existing ephemeral containers {name:?} may not be {change}\n"));
    }
}
