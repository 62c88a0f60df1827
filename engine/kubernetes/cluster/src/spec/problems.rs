//! Finds the mistakes in a spec that its types do not exclude.

use std::time::Duration;

use labkit_api::duration::parse_duration;
use labkit_apiserver::AuditPolicy;
use labkit_text::{Text, text};

use super::{ClusterSpec, SMALL_NODES_MAX};

/// Maximum number of workers, as upstream.
const NODES_MAX: u16 = 5000;

/// A problem of a spec that its types do not exclude.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SpecProblem {
    /// JSON pointer to the field, such as `/etcd/members`.
    pub pointer: String,
    /// Texts of Kubernetes stay in English.
    pub message: Text,
}

impl SpecProblem {
    pub(crate) fn new(pointer: &str, message: Text) -> SpecProblem {
        SpecProblem { pointer: pointer.to_owned(), message }
    }
}

impl ClusterSpec {
    /// Returns all problems of the spec, in the order of its fields.
    pub fn problems(&self) -> Vec<SpecProblem> {
        let mut problems = Vec::new();
        let mut report = |pointer: &str, message: Text| problems.push(SpecProblem::new(pointer, message));
        for (name, program) in &self.programs {
            let is_plugin = program.role == labkit_programs::Role::SchedulerPlugin;
            let missing = match (&self.api_server, &self.scheduler) {
                (None, _) => Some("apiServer"),
                (_, None) if is_plugin => Some("scheduler"),
                _ => None,
            };
            let missing =
                missing.map(|component| text!("this program needs `{component}: {{}}` in the cluster"));
            if let Some(problem) = program.problem(name).or(missing) {
                report(&format!("/programs/{name}"), problem);
            }
        }
        match &self.etcd {
            None => report("", text!("a cluster needs etcd: add `etcd: {{members: 1}}`")),
            Some(etcd) => {
                let members = etcd.members;
                if ![1, 3, 5].contains(&members) {
                    report("/etcd/members", text!("etcd runs here with 1, 3 or 5 members, not {members}"));
                }
                for (pointer, text) in [
                    ("/etcd/heartbeatInterval", &etcd.heartbeat_interval),
                    ("/etcd/electionTimeout", &etcd.election_timeout),
                ] {
                    match parse_duration(text) {
                        Err(_) => report(
                            pointer,
                            text!("`{text}` is not a duration such as `500ms`, `40s` or `1m30s`"),
                        ),
                        Ok(duration) if duration < Duration::from_millis(1) => {
                            report(pointer, text!("at least 1ms"))
                        }
                        Ok(_) => {}
                    }
                }
                if let Some(external) = &etcd.external {
                    #[cfg(feature = "edge")]
                    if let Err(error) = external.endpoints().check() {
                        report("/etcd/external", error.to_string().into());
                    }
                    if external.cert.is_some() != external.key.is_some() {
                        report("/etcd/external", text!("a certificate goes with its key"));
                    }
                }
            }
        }
        let needs = [
            ("/controllerManager", self.controller_manager.is_some(), text!("the controller manager")),
            ("/scheduler", self.scheduler.is_some(), text!("the scheduler")),
            ("/controlPlane", self.control_plane.is_some(), text!("the kubelet of a control-plane node")),
            ("/nodes", self.nodes.is_some(), text!("a node")),
        ];
        for (pointer, named, who) in needs {
            if named && self.api_server.is_none() {
                report(pointer, text!("{who} talks to the API server: add `apiServer: {{}}`"));
            }
        }
        match self.api_server.as_ref().map(|server| labkit_apiserver::Flags::parse(&server.flags)) {
            Some(Ok(flags))
                if (self.nodes.is_some() || self.control_plane.is_some())
                    && flags.access.refuses_kubelets() =>
            {
                report(
                    "/apiServer/flags",
                    text!(
                        "with this --authorization-mode no kubelet may do anything: put Node before it, as in Node,RBAC"
                    ),
                )
            }
            _ => {}
        }
        let flag = |name: &str| self.api_server.as_ref().and_then(|server| server.flags.get(name));
        // The server only logs a warning about these, as upstream.
        let policy = flag("audit-policy-file").and_then(|text| AuditPolicy::parse(text).ok());
        for warning in policy.iter().flat_map(|policy| &policy.warnings) {
            let message = format!("--audit-policy-file: {warning}");
            report("/apiServer/flags", message.into());
        }
        if self.control_plane.is_none() && flag("audit-log-path").is_some() {
            report(
                "/apiServer/flags",
                text!(
                    "--audit-log-path names a file on a node of the control plane: add `controlPlane: {{}}`"
                ),
            );
        }
        let programs = [
            ("/apiServer/flags", "kube-apiserver", self.api_server.as_ref().map(|own| &own.flags)),
            (
                "/controllerManager/flags",
                "kube-controller-manager",
                self.controller_manager.as_ref().map(|own| &own.flags),
            ),
            ("/scheduler/flags", "kube-scheduler", self.scheduler.as_ref().map(|own| &own.flags)),
        ];
        for (pointer, program, flags) in programs {
            if let Some(Err(message)) = flags.map(|flags| crate::upstream_flags::check(program, flags)) {
                report(pointer, message.into());
            }
        }
        let missing = [
            (self.controller_manager.is_none(), "controllerManager"),
            (self.scheduler.is_none(), "scheduler"),
            (self.nodes.is_none() && !self.runs_pods_on_control_plane(), "nodes"),
        ];
        if self.network.is_some() && self.nodes.is_none() && self.control_plane.is_none() {
            report("/network", text!("kube-proxy runs on nodes: add `nodes: {{}}`"));
        }
        if self.cloud.is_some() && self.network.is_none() {
            report("/cloud", text!("a cloud needs `network: {{}}`"));
        }
        let lacking = missing.into_iter().chain([(self.network.is_none(), "network")]);
        for (_, name) in lacking.filter(|(is_missing, _)| *is_missing) {
            if self.ingress_controller.is_some() {
                report("/ingressController", text!("the ingress controller needs `{name}: {{}}`"));
            }
            if self.gateway_controller.is_some() {
                report("/gatewayController", text!("the gateway controller needs `{name}: {{}}`"));
            }
        }
        for (url, chart) in crate::shelf::added_charts(self) {
            if let Err(error) = chart {
                report("/shelf", text!("the chart at {url} is invalid: {error}", error = error.to_string()));
            }
        }
        if self.network.is_some() && self.is_large() {
            report("/network", text!("the network of services supports at most {SMALL_NODES_MAX} nodes"));
        }
        if let Some(network) = &self.network
            && let Err(message) = labkit_network::ProxyMode::parse(&network.proxy_mode)
        {
            report("/network/proxyMode", message.into());
        }
        let runs_pods = self.nodes.is_some() || self.runs_pods_on_control_plane();
        if runs_pods && self.network.as_ref().is_some_and(|network| network.dns) {
            for (_, name) in missing.iter().filter(|(is_missing, _)| *is_missing) {
                report(
                    "/network/dns",
                    text!(
                        "CoreDNS is a deployment, which needs a pod that runs: add `{name}: {{}}`, or `dns: false`"
                    ),
                );
            }
        }
        if self.metrics_server.is_some() {
            for (_, name) in missing.iter().filter(|(is_missing, _)| *is_missing) {
                report(
                    "/metricsServer",
                    text!(
                        "the metrics server is a deployment, which needs a pod that runs: add `{name}: {{}}`"
                    ),
                );
            }
        }
        let replicas = [
            ("/apiServer/replicas", self.api_server.as_ref().map(|spec| spec.replicas.into()), 5),
            (
                "/controllerManager/replicas",
                self.controller_manager.as_ref().map(|spec| spec.replicas.into()),
                5,
            ),
            ("/scheduler/replicas", self.scheduler.as_ref().map(|spec| spec.replicas.into()), 5),
            ("/nodes/count", self.nodes.as_ref().map(|spec| spec.count), NODES_MAX),
        ];
        for (pointer, count, max) in replicas {
            if count.is_some_and(|count| count == 0 || count > max) {
                report(pointer, text!("from 1 to {max}; leave the component out for none"));
            }
        }
        if let Some(nodes) = &self.nodes {
            for (pointer, quantity) in [("/nodes/cpu", &nodes.cpu), ("/nodes/memory", &nodes.memory)] {
                if labkit_api::quantity::Quantity::parse(quantity).is_err() {
                    report(pointer, text!("`{quantity}` is not a quantity such as `500m`, `4` or `8Gi`"));
                }
            }
        }
        for (pointer, message) in labkit_images::Catalogue(self.images.clone()).problems() {
            report(&format!("/images{pointer}"), message);
        }
        problems.extend(crate::node_plugins::problems(self));
        problems.extend(self.installation_problems());
        problems
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(yaml: serde_json::Value, expected: &[&str]) {
        let spec: ClusterSpec = serde_json::from_value(yaml).unwrap();
        let problems: Vec<String> = spec
            .problems()
            .into_iter()
            .map(|problem| format!("{}: {}", problem.pointer, problem.message.en))
            .collect();
        assert_eq!(problems, expected);
    }

    /// Errors of flags are excluded, because their messages are those of Kubernetes.
    #[test]
    fn problems_of_invalid_specs_have_korean_messages() {
        use serde_json::json;
        for yaml in [
            json!({"scheduler": {}, "nodes": {"count": 0, "cpu": "much"}, "controllerManager": {}}),
            json!({"etcd": {"members": 2, "heartbeatInterval": "soon", "electionTimeout": "0s"}}),
            json!({"etcd": {"external": {"endpoints": ["http://10.0.0.1:2379"], "key": "k"}}}),
            json!({"etcd": {}, "apiServer": {"flags": {"authorization-mode": "RBAC"}}, "nodes": {}, "metricsServer": {}, "network": {}}),
            json!({"etcd": {}, "apiServer": {}, "network": {}}),
        ] {
            let spec: ClusterSpec = serde_json::from_value(yaml).unwrap();
            assert!(!spec.problems().is_empty());
            for problem in spec.problems() {
                let korean = problem.message.for_language(labkit_text::Language::Ko);
                assert!(korean.contains(|letter| ('가'..='힣').contains(&letter)), "{problem:?}");
            }
        }
    }

    #[test]
    fn all_problems_are_reported_together() {
        use serde_json::json;
        check(json!({"etcd": {"members": 3}}), &[]);
        let external = |external| json!({"etcd": {"external": external}});
        check(external(json!({"endpoints": ["http://10.0.0.1:2379"]})), &[]);
        check(external(json!({})), &["/etcd/external: no endpoint is named"]);
        check(
            external(json!({"endpoints": ["10.0.0.1"], "key": "k"})),
            &[
                "/etcd/external: \"10.0.0.1\" is no URL of an endpoint: want http://HOST:PORT or https://HOST:PORT",
                "/etcd/external: a certificate goes with its key",
            ],
        );
        check(
            external(json!({"endpoints": ["https://10.0.0.1:2379"]})),
            &["/etcd/external: \"https://10.0.0.1:2379\" needs the certificate of its authority"],
        );
        check(json!({}), &[": a cluster needs etcd: add `etcd: {members: 1}`"]);
        check(
            json!({"etcd": {"members": 1}, "apiServer": {"flags": {"authorization-mode": "ABAC"}}}),
            &["/apiServer/flags: authorization-mode ABAC's authorization policy file not passed"],
        );
        check(
            json!({"etcd": {"members": 1}, "apiServer": {"flags": {"authorization-mode": "RBAC"}}, "nodes": {}}),
            &[
                "/apiServer/flags: with this --authorization-mode no kubelet may do anything: put Node before it, as in Node,RBAC",
            ],
        );
        let policy = "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None, user: [ana]}]}";
        let flags = json!({"audit-policy-file": policy, "audit-log-path": "/var/log/audit.log"});
        check(
            json!({"etcd": {"members": 1}, "apiServer": {"flags": flags}}),
            &[
                "/apiServer/flags: --audit-policy-file: unknown field \"rules[0].user\"",
                "/apiServer/flags: --audit-log-path names a file on a node of the control plane: add `controlPlane: {}`",
            ],
        );
        check(
            json!({"etcd": {"members": 2}, "scheduler": {}, "nodes": {"count": 0}}),
            &[
                "/etcd/members: etcd runs here with 1, 3 or 5 members, not 2",
                "/scheduler: the scheduler talks to the API server: add `apiServer: {}`",
                "/nodes: a node talks to the API server: add `apiServer: {}`",
                "/nodes/count: from 1 to 5000; leave the component out for none",
            ],
        );
        check(
            json!({"etcd": {"members": 1}, "apiServer": {}, "scheduler": {}, "nodes": {}, "network": {}}),
            &[
                "/network/dns: CoreDNS is a deployment, which needs a pod that runs: add `controllerManager: {}`, or `dns: false`",
            ],
        );
        check(
            json!({"etcd": {"members": 1}, "apiServer": {}, "network": {"dns": false}}),
            &["/network: kube-proxy runs on nodes: add `nodes: {}`"],
        );
        check(
            json!({"etcd": {}, "apiServer": {}, "nodes": {}, "network": {"dns": false, "proxyMode": "userspace"}}),
            &[
                "/network/proxyMode: KubeProxyConfiguration.Mode.ProxyMode: Invalid value: \"userspace\": must be iptables, ipvs, nftables or blank (blank means the best-available proxy [currently iptables])",
            ],
        );
        check(
            json!({"etcd": {"members": 1}, "apiServer": {}, "scheduler": {}, "nodes": {}, "metricsServer": {}}),
            &[
                "/metricsServer: the metrics server is a deployment, which needs a pod that runs: add `controllerManager: {}`",
            ],
        );
    }
}
