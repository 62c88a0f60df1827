//! The files that the workstation and the nodes can download: labkit's editions of well-known manifests, and those that a
//! lab adds, which can include charts for Helm. No request leaves the simulation, so a lab works offline and replays.

use bytes::Bytes;
use labkit_api::go_yaml::yaml;
use labkit_gaps::Gap;
use labkit_helm::{Chart, Shelf};
use labkit_text::text;
use serde_json::Value;

use crate::spec::ClusterSpec;
use crate::{gateway, ingress, metrics_server};

const CONTROLLER_URL: &str =
    "https://raw.githubusercontent.com/nginx/nginx-gateway-fabric/main/deploy/default/deploy.yaml";

#[derive(Clone, Copy)]
enum Edition {
    GatewayDefinitions,
    /// With the type of its Services.
    GatewayController(&'static str),
    IngressController(&'static str),
    MetricsServer,
}

/// `*` stands for any text, such as a version.
const EDITIONS: [(&str, Edition); 7] = [
    ("github.com/kubernetes-sigs/gateway-api/releases/*/standard-install.yaml", Edition::GatewayDefinitions),
    ("github.com/kubernetes-sigs/metrics-server/releases/*/components.yaml", Edition::MetricsServer),
    (
        "raw.githubusercontent.com/nginx*/nginx-gateway-fabric/*/deploy/default/deploy.yaml",
        Edition::GatewayController("LoadBalancer"),
    ),
    (
        "raw.githubusercontent.com/nginx*/nginx-gateway-fabric/*/deploy/nodeport/deploy.yaml",
        Edition::GatewayController("NodePort"),
    ),
    (
        "raw.githubusercontent.com/kubernetes/ingress-nginx/*/provider/cloud/deploy.yaml",
        Edition::IngressController("LoadBalancer"),
    ),
    (
        "raw.githubusercontent.com/kubernetes/ingress-nginx/*/provider/baremetal/deploy.yaml",
        Edition::IngressController("NodePort"),
    ),
    (
        "raw.githubusercontent.com/kubernetes/ingress-nginx/*/provider/kind/deploy.yaml",
        Edition::IngressController("NodePort"),
    ),
];

/// Returns the file at a URL. If it is labkit's edition, a gap says so.
pub(crate) fn download(spec: &ClusterSpec, url: &str) -> Option<Bytes> {
    let wanted = address(url);
    if let Some((_, text)) = spec.shelf.iter().find(|(pattern, _)| matches(address(pattern), wanted)) {
        return Some(text.clone().into());
    }
    let (_, edition) = EDITIONS.iter().find(|(pattern, _)| matches(pattern, wanted))?;
    let file = wanted.rsplit('/').next().unwrap_or_default();
    let (text, note) = match *edition {
        Edition::GatewayDefinitions => (gateway::DEFINITIONS.to_owned(), Some(CONTROLLER_URL)),
        Edition::GatewayController(service_type) => (documents(&gateway::manifests(service_type)), None),
        Edition::IngressController(service_type) => {
            (documents(&ingress::manifests(spec, service_type)), None)
        }
        Edition::MetricsServer => (documents(&metrics_server::manifests()), None),
    };
    Gap::Offline(match note {
        Some(controller) => text!(
            "{file} was not downloaded. It is labkit's own edition, with GatewayClass, Gateway, HTTPRoute and ReferenceGrant. For a controller, apply {controller}"
        ),
        None => text!("{file} was not downloaded. It is labkit's own edition, which is the same for all versions"),
    })
    .report();
    Some(format!("# labkit's own edition of this manifest, for its simulated cluster.\n{text}").into())
}

/// Returns a chart for each `Chart.yaml` that the lab adds, with the files below its folder, and by the folder's URL.
pub(crate) fn added_charts(spec: &ClusterSpec) -> Vec<(&str, Result<Chart, labkit_helm::Error>)> {
    let folders: Vec<&str> = spec.shelf.keys().filter_map(|url| url.strip_suffix("/Chart.yaml")).collect();
    let below = |url: &str, folder: &str| Some(url.strip_prefix(folder)?.strip_prefix('/')?.to_owned());
    let chart = |folder: &str| {
        let files =
            spec.shelf.iter().filter_map(|(url, text)| Some((below(url, folder)?, text.clone().into())));
        Chart::from_files(files.collect())
    };
    let is_subchart = |folder: &str| folders.iter().any(|other| below(folder, other).is_some());
    folders.iter().filter(|folder| !is_subchart(folder)).map(|folder| (*folder, chart(folder))).collect()
}

/// Returns labkit's charts and the lab's.
pub(crate) fn charts(spec: &ClusterSpec) -> Shelf {
    let mut shelf = Shelf::default();
    for (_, chart) in added_charts(spec) {
        shelf.add(chart.expect("a spec without problems has valid charts"));
    }
    shelf
}

/// Returns the host and the path of a URL.
fn address(url: &str) -> &str {
    let rest = url.split_once("://").map_or(url, |(_, rest)| rest);
    rest.split(['?', '#']).next().unwrap_or_default()
}

fn matches(pattern: &str, address: &str) -> bool {
    let Some((start, rest)) = pattern.split_once('*') else { return pattern == address };
    let (middle, end) = rest.rsplit_once('*').unwrap_or(("", rest));
    let Some(between) = address.strip_prefix(start).and_then(|rest| rest.strip_suffix(end)) else {
        return false;
    };
    middle.split('*').try_fold(between, |rest, part| Some(rest.split_once(part)?.1)).is_some()
}

fn documents(manifests: &[Value]) -> String {
    Vec::from_iter(manifests.iter().map(yaml)).join("---\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_stands_for_any_text() {
        assert!(matches("a.test/*/b", "a.test/v1/x/b"));
        assert!(matches("a*/b/*/c", "a/b/v1/c"));
        assert!(!matches("a*/b/*/c", "a/x/v1/c"));
        assert!(!matches("a.test/*/b", "a.test/b"));
        assert!(!matches("a.test/b", "a.test/b.yaml"));
    }
}
