//! `kubeadm upgrade plan`: the versions that a cluster has, and those that it can get. Counterpart: `cmd/upgrade/plan.go`.

use labkit_node::Version;
use labkit_shell::columns;
use serde_json::Value;

use super::api::{Api, text};
use super::command::{ADMIN_CONF, Kubeadm, Outcome, parse};
use super::config::ClusterConfig;
use super::static_pods::COMPONENTS;
use super::upgrade::{KUBE_PROXY, check_health, parse_version, pods_of, say_versions, tag_in};
use crate::layout::SystemComponent;

const CORE_DNS: &str = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";

/// A component on a node, with its present version.
struct Row {
    component: &'static str,
    node: String,
    current: String,
}

pub(super) async fn run(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let flags = parse("upgrade plan", arguments, &[], 1)?;
    let wanted = flags.operands.first().map(|text| parse_version(text)).transpose()?;
    let api = kubeadm.connect_with(ADMIN_CONF)?;
    let cluster = ClusterConfig::read(kubeadm, &api, "upgrade/config").await?.version;
    let nodes = check_health(kubeadm, &api).await?;
    say_versions(kubeadm, cluster).await?;
    let targets = wanted.map_or_else(|| targets(cluster, kubeadm.version()), |version| vec![version]);
    if targets.is_empty() {
        return kubeadm.say("\nThe control plane has the latest version that this kubeadm offers.").await;
    }
    let kubelets: Vec<Row> = nodes.iter().map(kubelet).collect();
    let components = components(&api).await?;
    for target in targets {
        let mut offer = format!(
            "\nComponents that must be upgraded manually after 'kubeadm upgrade apply':\n{}\n\
             Upgrade to {target}:\n\n{}\n\
             You can now apply the upgrade with this command:\n\n\tkubeadm upgrade apply {target}",
            table(&kubelets, target),
            table(&components, target),
        );
        if target > kubeadm.version() {
            offer
                .push_str(&format!("\n\nNote: Before this upgrade, you have to update kubeadm to {target}."));
        }
        kubeadm.say(offer).await?;
    }
    Ok(())
}

/// Returns the last release of the cluster's minor version, and that of the next one if kubeadm knows it.
fn targets(cluster: Version, kubeadm: Version) -> Vec<Version> {
    let last_minor = kubeadm.minor.clamp(cluster.minor, cluster.minor.saturating_add(1));
    (cluster.minor..=last_minor).filter_map(Version::latest_of).filter(|latest| *latest > cluster).collect()
}

fn kubelet(node: &Value) -> Row {
    Row {
        component: "kubelet",
        node: text(&node["metadata"]["name"]).to_owned(),
        current: text(&node["status"]["nodeInfo"]["kubeletVersion"]).to_owned(),
    }
}

async fn components(api: &Api) -> Result<Vec<Row>, String> {
    let row = |component: &'static str, spec: &Value| Row {
        component,
        node: text(&spec["nodeName"]).to_owned(),
        current: tag_in(spec).to_owned(),
    };
    let mut rows = Vec::new();
    for (component, _) in COMPONENTS {
        for pod in pods_of(api, component).await? {
            rows.push(row(component.name(), &pod["spec"]));
        }
    }
    for (name, path) in [("kube-proxy", KUBE_PROXY), ("CoreDNS", CORE_DNS)] {
        // A cluster may lack these add-ons.
        if let Ok(add_on) = api.get(path).await {
            rows.push(row(name, &add_on["spec"]["template"]["spec"]));
        }
    }
    for pod in pods_of(api, SystemComponent::Etcd).await? {
        rows.push(row("etcd", &pod["spec"]));
    }
    Ok(rows)
}

fn table(rows: &[Row], target: Version) -> String {
    let mut lines = vec![["COMPONENT", "NODE", "CURRENT", "TARGET"].map(str::to_owned).to_vec()];
    for Row { component, node, current } in rows {
        // CoreDNS and etcd have versions of their own, which are the same in all releases.
        let target = if component.starts_with("kube") { target.to_string() } else { current.clone() };
        lines.push(vec![(*component).to_owned(), node.clone(), current.clone(), target]);
    }
    columns(&lines, 10)
}
