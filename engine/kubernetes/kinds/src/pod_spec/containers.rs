//! Validation of containers.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1;
use labkit_api::validation::{is_dns1123_label, is_valid_port_name};

use super::volumes::{self, Volumes};
use super::{claims, environment, ephemeral, probes, security};
use crate::validation::cursor::{Field, at, fields};
use crate::validation::{field, resources};

pub(super) const PULL_POLICIES: &[&str] = &["Always", "IfNotPresent", "Never"];

/// The parts of a pod that its containers refer to.
pub(super) struct Pod<'a> {
    pub volumes: Volumes<'a>,
    pub claims: BTreeSet<&'a str>,
    pub grace_period_seconds: i64,
    pub restart_policy: &'a str,
    pub has_host_users: bool,
}

/// Returns the init containers, the regular containers and the ephemeral containers.
pub(super) fn all(spec: Field<'_, v1::PodSpec>) -> Vec<Field<'_, v1::Container>> {
    [at!(spec.init_containers), at!(spec.containers), at!(spec.ephemeral_containers).cast()]
        .map(Field::items)
        .concat()
}

pub(super) fn validate_all<'a>(
    pod: &Pod<'_>,
    containers: Field<'a, Vec<v1::Container>>,
    init_containers: Field<'a, Vec<v1::Container>>,
    ephemeral_containers: Field<'a, Vec<v1::EphemeralContainer>>,
) {
    let mut names = BTreeSet::new();
    for container in containers.require().items() {
        common(container, pod);
        at!(container.name).or_zero().unique(&mut names);
        probes::validate(container, pod.grace_period_seconds);
        restarts(container);
    }
    host_ports(&containers.items());
    for container in init_containers.items() {
        common(container, pod);
        restarts(container);
        at!(container.name).nonempty().unique(&mut names);
        // Init containers run one at a time, so they can use the same port. Upstream reports each as the first.
        host_ports(&[container.reported_at(&init_containers.item(0))]);
        if at!(container.restart_policy).is("Always") {
            probes::validate(container, pod.grace_period_seconds);
        } else {
            runs_once(container);
        }
    }
    let targets = names.clone();
    for container in ephemeral_containers.items() {
        common(container.cast(), pod);
        image_has_no_padding(container.cast());
        at!(container.name).or_zero().unique(&mut names);
        ephemeral::validate(container, &targets);
    }
}

/// The checks for all three kinds of containers. Their callers check the probes, the hooks and the restart policy.
fn common(container: Field<v1::Container>, pod: &Pod<'_>) {
    fields!(container: v1::Container {
        name, image, termination_message_policy, ports, env, env_from, volume_mounts, volume_devices,
        image_pull_policy, resources, resize_policy, security_context;
        lifecycle, liveness_probe, readiness_probe, startup_probe, restart_policy, restart_policy_rules, args,
        command, stdin, stdin_once, termination_message_path, tty, working_dir
    });
    name.require().check(is_dns1123_label);
    image.require();
    termination_message_policy.require().one_of(&["File", "FallbackToLogsOnError"]);
    let mut port_names = BTreeSet::new();
    for port in ports.items() {
        fields!(port: v1::ContainerPort { name, container_port, host_port, protocol; host_ip });
        if is_valid_port_name(name.check(is_valid_port_name).text()).is_empty() {
            name.unique(&mut port_names);
        }
        container_port.require().port();
        host_port.port();
        protocol.require().one_of(probes::PROTOCOLS);
    }
    env.each(environment::variable);
    environment::sources(env_from);
    volumes::mounts(volume_mounts, volume_devices, &pod.volumes, at!(security_context.privileged).is_true());
    volumes::devices(volume_devices, volume_mounts, &pod.volumes);
    image_pull_policy.require().one_of(PULL_POLICIES);
    resources::requirements(resources, false);
    claims::validate_uses(at!(resources.claims), &pod.claims);
    resize_policies(resize_policy, pod.restart_policy);
    security_context.if_set(|context| security::of_container(context, pod.has_host_users));
}

pub(super) fn image_has_no_padding(container: Field<v1::Container>) {
    let image = at!(container.image);
    image.invalid_if(image.text().trim() != image.text(), "must not have leading or trailing whitespace");
}

fn host_ports(containers: &[Field<v1::Container>]) {
    let mut taken = BTreeSet::new();
    for port in containers.iter().flat_map(|container| at!(container.ports).items()) {
        let host_port = at!(port.host_port);
        let Some(number) = host_port.nonempty().number() else { continue };
        let address = format!("{}/{}/{number}", at!(port.protocol).text(), at!(port.host_ip).text());
        if let Some(address) = taken.replace(address) {
            port.add([field::duplicate(host_port.path(), &address)]);
        }
    }
}

fn resize_policies(policies: Field<Vec<v1::ContainerResizePolicy>>, pod_restart_policy: &str) {
    let mut names = BTreeSet::new();
    for policy in policies.items() {
        fields!(policy: v1::ContainerResizePolicy { resource_name, restart_policy });
        resource_name.or_zero().reported_at(&policy).unique(&mut names);
        resource_name.reported_at(&policies).require().one_of(&["cpu", "memory"]);
        let restart_policy = restart_policy.reported_at(&policies);
        restart_policy.require().one_of(&["NotRequired", "RestartContainer"]);
        let detail = "must be 'NotRequired' when pod `restartPolicy` is 'Never'";
        restart_policy.invalid_if(pod_restart_policy == "Never" && !restart_policy.is("NotRequired"), detail);
    }
}

fn restarts(container: Field<v1::Container>) {
    let (policy, rules) = (at!(container.restart_policy), at!(container.restart_policy_rules));
    let detail = "must specify restartPolicy when restart rules are used";
    policy.required_if(!policy.is_set() && rules.is_set(), detail);
    policy.one_of(&["Always", "Never", "OnFailure"]);
    for rule in rules.at_most(20).items() {
        fields!(rule: v1::ContainerRestartRule { action, exit_codes });
        action.or_zero().one_of(&["Restart", "RestartAllContainers"]);
        exit_codes.required_if(!exit_codes.is_set(), "must be specified");
        if exit_codes.is_set() {
            fields!(exit_codes: v1::ContainerRestartRuleOnExitCodes { operator, values });
            operator.or_zero().one_of(&["In", "NotIn"]);
            values.at_most(255);
        }
    }
}

/// An init container that is not a sidecar has no probes and no hooks, and is not restarted for a resize.
fn runs_once(container: Field<v1::Container>) {
    const DETAIL: &str = "may not be set for init containers without restartPolicy=Always";
    at!(container.lifecycle).forbidden_if_set(DETAIL);
    at!(container.liveness_probe).forbidden_if_set(DETAIL);
    at!(container.readiness_probe).forbidden_if_set(DETAIL);
    at!(container.startup_probe).forbidden_if_set(DETAIL);
    for policy in at!(container.resize_policy).items() {
        let (policy, detail) = (
            at!(policy.restart_policy),
            "must not be set to 'RestartContainer' for non-sidecar initContainers",
        );
        policy.invalid_if(policy.is("RestartContainer"), detail);
    }
}
