//! `kubeadm upgrade apply` and `kubeadm upgrade node`. Counterpart: `cmd/upgrade`.

use http::Method;
use labkit_flags::{CommandLine, Flag};
use labkit_node::Version;
use serde_json::{Value, json};

use super::super::files::MANIFESTS;
use super::super::manifests::{NAMESPACE, exists, image};
use super::api::{Api, text};
use super::command::{ADMIN_CONF, KUBELET_CONF, Kubeadm, Outcome, parse};
use super::config::{CONFIG, ClusterConfig, download_kubelet_config};
use super::skew::Upgrade;
use super::static_pods::{self, Options};
use crate::image::is_ready;
use crate::layout::{PROGRAMS, SystemComponent};

pub(super) const KUBE_PROXY: &str = "/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy";
const RENEWAL: &str = "certificate-renewal";
/// All releases have the same etcd, so `--etcd-upgrade` has nothing to decide.
const SHARED_FLAGS: [Flag; 2] = [Flag::switch(RENEWAL), Flag::switch("etcd-upgrade")];

pub(super) async fn apply(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let known = [SHARED_FLAGS, [Flag::switch("yes").letter('y'), Flag::switch("force").letter('f')]].concat();
    let flags = parse("upgrade apply", arguments, &known, 1)?;
    let version = parse_version(flags.operands.first().ok_or("missing the argument [version]".to_owned())?)?;
    let api = kubeadm.connect_with(ADMIN_CONF)?;
    let config = ClusterConfig::read(kubeadm, &api, "upgrade").await?;
    check_health(kubeadm, &api).await?;
    kubeadm
        .say(format!("[upgrade/preflight] You have chosen to upgrade the cluster version to \"{version}\""))
        .await?;
    say_versions(kubeadm, config.version).await?;
    let upgrade = Upgrade { from: config.version, to: version, kubeadm: kubeadm.version() };
    upgrade.check(flags.is_on("force")).map_err(|why| format!("error execution phase preflight: {why}"))?;
    if !flags.is_on("yes") && !flags.is_on("force") {
        kubeadm.confirm("upgrade").await?;
    }
    upgrade_control_plane(kubeadm, &api, &config, options(&flags, version)).await?;
    kubeadm.say(format!("[upload-config] Storing the new version in the ConfigMap \"{CONFIG}\"")).await?;
    config.store(&api, version).await?;
    download_kubelet_config(kubeadm, &api).await?;
    upgrade_kube_proxy(kubeadm, &api, version).await?;
    kubeadm
        .say(format!(
            "\n[upgrade] SUCCESS! A control plane node of your cluster was upgraded to \"{version}\"."
        ))
        .await?;
    kubeadm
        .say("\n[upgrade] Now upgrade the kubelet of this node, and then the other nodes, one at a time.")
        .await?;
    // This is no gap of the work, which is right on a real cluster, too.
    let current = Version::current();
    kubeadm
        .say(format!(
            "\nlabkit: only the version's number changes. Every release behaves like {current} here"
        ))
        .await
}

pub(super) async fn node(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let flags = parse("upgrade node", arguments, &SHARED_FLAGS, 0)?;
    let is_on_control_plane = kubeadm.is_on_control_plane();
    let api = kubeadm.connect_with(if is_on_control_plane { ADMIN_CONF } else { KUBELET_CONF })?;
    let config = ClusterConfig::read(kubeadm, &api, "upgrade").await?;
    if kubeadm.version().minor.abs_diff(config.version.minor) > 1 {
        let why = format!(
            "kubeadm {} does not support a control plane of version {}",
            kubeadm.version(),
            config.version
        );
        return Err(why.into());
    }
    if is_on_control_plane {
        upgrade_control_plane(kubeadm, &api, &config, options(&flags, config.version)).await?;
    } else {
        kubeadm.say("[upgrade/control-plane] Skipping phase. Not a control plane node.").await?;
    }
    download_kubelet_config(kubeadm, &api).await?;
    if is_on_control_plane {
        upgrade_kube_proxy(kubeadm, &api, config.version).await?;
    }
    kubeadm.say("[upgrade] This node has the new configuration. Now upgrade the kubelet's package, and restart it.").await
}

pub(super) fn parse_version(text: &str) -> Result<Version, String> {
    Version::parse(text).ok_or_else(|| format!("version {text:?} is not of the form v1.MINOR.PATCH"))
}

fn options(flags: &CommandLine, version: Version) -> Options {
    Options { version, renews_certificates: !flags.has(RENEWAL) || flags.is_on(RENEWAL) }
}

pub(super) async fn say_versions(kubeadm: &Kubeadm<'_>, cluster: Version) -> Outcome {
    kubeadm.say(format!("[upgrade/versions] Cluster version: {cluster}")).await?;
    kubeadm.say(format!("[upgrade/versions] kubeadm version: {}", kubeadm.version())).await
}

/// Checks that the nodes of the control plane are ready, and that this one has its manifests. Returns all nodes.
pub(super) async fn check_health(kubeadm: &Kubeadm<'_>, api: &Api) -> Outcome<Vec<Value>> {
    kubeadm.say("[upgrade] Running cluster health checks").await?;
    let failed = |check: &str, why: String| {
        format!("[preflight] Some fatal errors occurred:\n\t[ERROR {check}]: {why}")
    };
    let nodes =
        api.list("/api/v1/nodes").await.map_err(|error| failed("ControlPlaneNodesReady", error.into()))?;
    for node in &nodes {
        if node["metadata"]["labels"]["node-role.kubernetes.io/control-plane"].is_string() && !is_ready(node)
        {
            let why = format!("the control plane node {} is NotReady", text(&node["metadata"]["name"]));
            return Err(failed("ControlPlaneNodesReady", why).into());
        }
    }
    for component in PROGRAMS {
        let path = format!("{MANIFESTS}/{}.yaml", component.name());
        if exists(kubeadm.cluster.spec(), kubeadm.node, component) && !kubeadm.has_file(&path) {
            return Err(failed("StaticPodManifest", format!("{path} is missing")).into());
        }
    }
    Ok(nodes)
}

async fn upgrade_control_plane(
    kubeadm: &Kubeadm<'_>,
    api: &Api,
    config: &ClusterConfig,
    options: Options,
) -> Outcome {
    let version = options.version;
    kubeadm.say("[upgrade/preflight] Pulling the images of the control plane").await?;
    let not_found = (!version.is_released()).then(|| "not found".to_owned());
    if let Some(why) = kubeadm.machine.runtime_error().or(not_found) {
        let name = image(SystemComponent::ApiServer, version);
        return Err(format!("[ERROR ImagePull]: failed to pull image {name}: {why}").into());
    }
    // Invalid settings must stop the upgrade before it replaces a manifest.
    for (component, _) in static_pods::COMPONENTS {
        static_pods::settings_of(kubeadm, config, component)?;
    }
    config.report_changes(kubeadm.cluster.spec());
    kubeadm
        .say(format!("[upgrade/control-plane] Upgrading the static pods of this node to \"{version}\""))
        .await?;
    static_pods::upgrade(kubeadm, api, config, options).await
}

/// Returns the mirror pods of a component.
pub(super) async fn pods_of(api: &Api, component: SystemComponent) -> Result<Vec<Value>, String> {
    let selector = format!("component%3D{},tier%3Dcontrol-plane", component.name());
    Ok(api.list(&format!("/api/v1/namespaces/{NAMESPACE}/pods?labelSelector={selector}")).await?)
}

/// Returns the tag of the image in the spec of a pod.
pub(super) fn tag_in(spec: &Value) -> &str {
    text(&spec["containers"][0]["image"]).rsplit(':').next().unwrap_or_default()
}

/// kube-proxy must not be newer than any API server, so the last control plane node upgrades it.
async fn upgrade_kube_proxy(kubeadm: &Kubeadm<'_>, api: &Api, version: Version) -> Outcome {
    if kubeadm.cluster.spec().network.is_none() {
        return Ok(());
    }
    for pod in pods_of(api, SystemComponent::ApiServer).await? {
        if tag_in(&pod["spec"]) != version.to_string() {
            let node = text(&pod["spec"]["nodeName"]);
            return kubeadm
                .say(format!("[upgrade/addon] Skipping kube-proxy, because {node} is not upgraded yet"))
                .await;
        }
    }
    let container = json!({"name": "kube-proxy", "image": image(SystemComponent::KubeProxy, version)});
    let patch = json!({"spec": {"template": {"spec": {"containers": [container]}}}});
    api.send(Method::PATCH, KUBE_PROXY, Some(patch))
        .await
        .map_err(|error| format!("unable to update kube-proxy: {error}"))?;
    kubeadm.say("[addons] Applied essential addon: kube-proxy").await
}
