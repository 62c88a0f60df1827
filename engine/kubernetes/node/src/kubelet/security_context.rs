//! The identity that a pod's security context gives to a container and to the files of its volumes. Pure. Counterparts:
//! `pkg/securitycontext`, and containerd's `WithUser`, `WithAdditionalGIDs` and `WithCapabilities`.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::{Container, ContainerUser, LinuxContainerUser, PodSecurityContext, PodSpec};
use labkit_images::Image;
use labkit_shell::{Capabilities, Credentials, Owner};

/// Returns the credentials of a container that runs as `user`. The image's accounts supply the groups that the pod
/// does not set.
pub(super) fn credentials(
    of_pod: Option<&PodSecurityContext>,
    container: &Container,
    user: i64,
    image: &Image,
) -> Credentials {
    let own = container.security_context.as_ref();
    let accounts = (user != 0).then(|| image.accounts());
    let group = own.and_then(|own| own.run_as_group).or(of_pod.and_then(|pod| pod.run_as_group));
    let group = group.or_else(|| accounts.as_ref()?.group_of(user)).unwrap_or_default();
    let declared =
        of_pod.iter().flat_map(|pod| pod.fs_group.iter().chain(pod.supplemental_groups.iter().flatten()));
    let mut groups: BTreeSet<i64> = declared.copied().collect();
    if of_pod.and_then(|pod| pod.supplemental_groups_policy.as_deref()) != Some("Strict") {
        groups.extend(accounts.iter().flat_map(|accounts| accounts.memberships(user)));
    }
    let capabilities = match own.and_then(|own| own.capabilities.as_ref()) {
        _ if own.and_then(|own| own.privileged) == Some(true) => Capabilities::ALL,
        Some(own) => Capabilities::of_container(
            own.add.as_deref().unwrap_or_default(),
            own.drop.as_deref().unwrap_or_default(),
        ),
        None => Capabilities::default(),
    };
    Credentials { owner: Owner { user, group }, groups, capabilities }
}

/// Whether a seccomp profile applies to the container.
pub(super) fn has_seccomp(of_pod: Option<&PodSecurityContext>, container: &Container) -> bool {
    let own = container.security_context.as_ref();
    let profile =
        own.and_then(|own| own.seccomp_profile.as_ref()).or_else(|| of_pod?.seccomp_profile.as_ref());
    profile.is_some_and(|profile| profile.type_ != "Unconfined")
        && own.and_then(|own| own.privileged) != Some(true)
}

/// Returns the `runAsUser` that all containers have in common. It owns the pod's tokens. Counterpart: `FsUserFrom`.
pub(super) fn common_user(spec: &PodSpec) -> Option<i64> {
    let of_pod = spec.security_context.as_ref().and_then(|pod| pod.run_as_user);
    let containers = spec.init_containers.iter().flatten().chain(&spec.containers);
    let mut users =
        containers.map(|own| own.security_context.as_ref().and_then(|own| own.run_as_user).or(of_pod));
    let first = users.next()??;
    users.all(|user| user == Some(first)).then_some(first)
}

/// Returns `user` of a container's status. Only pods that set supplemental groups or their policy report it.
pub(super) fn reported_user(spec: &PodSpec, credentials: &Credentials) -> Option<ContainerUser> {
    let of_pod = spec.security_context.as_ref()?;
    (of_pod.supplemental_groups.is_some() || of_pod.supplemental_groups_policy.is_some()).then(|| {
        let Owner { user: uid, group: gid } = credentials.owner;
        let groups: BTreeSet<i64> = credentials.groups.iter().copied().chain([gid]).collect();
        let supplemental_groups = Some(groups.into_iter().collect());
        ContainerUser { linux: Some(LinuxContainerUser { uid, gid, supplemental_groups }) }
    })
}
