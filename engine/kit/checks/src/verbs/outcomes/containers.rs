//! A container as its kubelet runs it, so that a pattern matches each way to write the same.

use k8s_openapi::api::core::v1::{Container, PodSecurityContext, PodSpec, Volume, VolumeMount};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use labkit_objects::{ContainerRole, containers_in};

pub(super) fn containers_and_sidecars(spec: &PodSpec) -> impl Iterator<Item = &Container> {
    let sidecars = containers_in(spec).filter(|(_, role)| *role == ContainerRole::Sidecar);
    spec.containers.iter().chain(sidecars.map(|(container, _)| container))
}

/// Returns the forms in which a container may match a pattern. Both have what it inherits.
pub(super) fn forms(container: &Container, pod_spec: &PodSpec) -> [Container; 2] {
    let mut whole = container.clone();
    if let Some(of_pod) = &pod_spec.security_context {
        inherit(&mut whole, of_pod.clone());
    }
    [resolved(whole.clone()), whole]
}

/// Adds the security settings that a container takes from its pod, unless it has its own.
fn inherit(container: &mut Container, of_pod: PodSecurityContext) {
    let mut context = container.security_context.clone().unwrap_or_default();
    context.app_armor_profile = context.app_armor_profile.or(of_pod.app_armor_profile);
    context.run_as_group = context.run_as_group.or(of_pod.run_as_group);
    context.run_as_non_root = context.run_as_non_root.or(of_pod.run_as_non_root);
    context.run_as_user = context.run_as_user.or(of_pod.run_as_user);
    context.se_linux_options = context.se_linux_options.or(of_pod.se_linux_options);
    context.seccomp_profile = context.seccomp_profile.or(of_pod.seccomp_profile);
    if context != Default::default() {
        container.security_context = Some(context);
    }
}

/// Gives the probes the numbers of named ports, and ends no mount path with a slash.
fn resolved(mut container: Container) -> Container {
    let probes =
        [&mut container.liveness_probe, &mut container.readiness_probe, &mut container.startup_probe];
    for probe in probes.into_iter().flatten() {
        let of_request = probe.http_get.as_mut().map(|action| &mut action.port);
        for port in of_request.into_iter().chain(probe.tcp_socket.as_mut().map(|action| &mut action.port)) {
            let IntOrString::String(name) = &*port else { continue };
            if let Some(named) =
                container.ports.iter().flatten().find(|named| named.name.as_ref() == Some(name))
            {
                *port = IntOrString::Int(named.container_port);
            }
        }
    }
    for mount in container.volume_mounts.iter_mut().flatten() {
        if mount.mount_path.len() > 1 && mount.mount_path.ends_with('/') {
            mount.mount_path.pop();
        }
    }
    container
}

/// The volumes of a container, each with its path. No path ends with a slash.
pub(super) fn mounts<'a>(
    container: &'a Container,
    pod_spec: &'a PodSpec,
) -> impl Iterator<Item = (&'a str, &'a Volume)> {
    container.volume_mounts.iter().flatten().filter_map(|VolumeMount { name, mount_path, .. }| {
        let volume = pod_spec.volumes.iter().flatten().find(|volume| volume.name == *name)?;
        Some((mount_path.trim_end_matches('/'), volume))
    })
}

/// Whether the volume at a path projects the token of a service account. Admission mounts one in every container.
pub(super) fn has_token_at(pod_spec: &PodSpec, path: &str) -> bool {
    let projects_token = |volume: &&Volume| {
        let mut sources = volume.projected.iter().flat_map(|projected| projected.sources.iter().flatten());
        sources.any(|source| source.service_account_token.is_some())
    };
    let is_mounted = |volume: &Volume| {
        let mut mounts =
            pod_spec.containers.iter().flat_map(|container| container.volume_mounts.iter().flatten());
        mounts.any(|mount| mount.name == volume.name && mount.mount_path == path)
    };
    pod_spec.volumes.iter().flatten().filter(projects_token).any(is_mounted)
}

/// The paths at which a container has a volume that another container of its pod also mounts.
pub fn shared_paths<'a>(container: &'a Container, pod_spec: &'a PodSpec) -> impl Iterator<Item = &'a str> {
    let is_shared = move |mount: &&VolumeMount| {
        let others = containers_in(pod_spec).filter(|(other, _)| other.name != container.name);
        others
            .flat_map(|(other, _)| other.volume_mounts.iter().flatten())
            .any(|other| other.name == mount.name)
    };
    container
        .volume_mounts
        .iter()
        .flatten()
        .filter(is_shared)
        .map(|mount| mount.mount_path.trim_end_matches('/'))
}
