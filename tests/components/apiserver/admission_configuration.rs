//! `--admission-control-config-file`, and the plugins that read it.

use super::gates::{GateTest, run_gates, token};
use super::*;

const NAMESPACES: &str = "/api/v1/namespaces";

fn file(plugin: Value) -> String {
    json!({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration", "plugins": [plugin]})
        .to_string()
}

fn run<Fut: Future<Output = ()>>(plugin: &str, configuration: Value, body: impl FnOnce(GateTest) -> Fut) {
    let file = file(json!({"name": plugin, "configuration": configuration}));
    run_gates(&[("enable-admission-plugins", plugin), ("admission-control-config-file", &file)], body);
}

fn limits(limits: Value) -> Value {
    json!({"apiVersion": "eventratelimit.admission.k8s.io/v1alpha1", "kind": "Configuration", "limits": limits})
}

fn pod_security(defaults: Value, exemptions: Value) -> Value {
    json!({
        "apiVersion": "pod-security.admission.config.k8s.io/v1", "kind": "PodSecurityConfiguration",
        "defaults": defaults, "exemptions": exemptions,
    })
}

/// A pod with a generated name and one more field in its spec.
fn pod_with(field: &str, value: Value) -> Value {
    let mut pod = pod("a");
    pod["metadata"] = json!({"generateName": "a-"});
    pod["spec"][field] = value;
    pod
}

#[test]
fn events_beyond_a_limit_are_refused() {
    let own = json!([{"type": "Namespace", "qps": 1, "burst": 3}, {"type": "SourceAndObject", "qps": 1, "burst": 1}]);
    run("EventRateLimit", limits(own), |test| async move {
        let send = async |namespace: &str, object: &str, query: &str| {
            let about = json!({"kind": "Pod", "namespace": namespace, "name": object});
            let event = json!({"metadata": {"generateName": "e"}, "involvedObject": about});
            test.outcome(&token("t-ana"), "POST", &format!("{NAMESPACES}/{namespace}/events{query}"), event)
                .await
        };
        let refused = |limit: &str| format!("429 Too many requests: limit reached on type {limit}");
        assert_eq!(send("default", "a", "").await, "201");
        assert_eq!(send("default", "a", "").await, refused("SourceAndObject for key Poddefaulta"));
        assert_eq!(send("default", "b", "").await, "201");
        assert_eq!(send("default", "c", "").await, refused("Namespace for key default"));
        assert_eq!(send("default", "c", "?dryRun=All").await, "201");
        assert_eq!(send("kube-system", "a", "").await, "201");
        test.cluster.post(CONFIG_MAPS, config_map("a")).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(send("default", "a", "").await, "201");
    });
}

#[test]
fn pod_security_has_defaults_and_exemptions() {
    let defaults = json!({"enforce": "baseline", "audit": "restricted", "audit-version": "v1.24"});
    let exemptions =
        json!({"usernames": ["root"], "namespaces": ["kube-system", "tools"], "runtimeClasses": ["kata"]});
    run("PodSecurity", pod_security(defaults, exemptions), |test| async move {
        let create = async |user: &str, namespace: &str, pod: Value| {
            let outcome =
                test.outcome(&token(user), "POST", &format!("{NAMESPACES}/{namespace}/pods"), pod).await;
            (outcome, test.last_event()["annotations"].take())
        };
        let mut host_pid = pod_with("hostPID", json!(true));
        let (outcome, _) = create("t-ana", "default", host_pid.clone()).await;
        assert!(
            outcome.ends_with("violates PodSecurity \"baseline:latest\": host namespaces (hostPID=true)"),
            "{outcome}"
        );
        let (outcome, annotations) = create("t-ana", "default", pod("a")).await;
        assert_eq!(outcome, "201");
        assert_eq!(annotations["pod-security.kubernetes.io/enforce-policy"], "baseline:latest");
        let violations = annotations["pod-security.kubernetes.io/audit-violations"].as_str().unwrap();
        assert!(violations.starts_with("would violate PodSecurity \"restricted:v1.24\": "), "{violations}");

        let labelled = |name: &str, level: &str| json!({"metadata": {"name": name, "labels": {"pod-security.kubernetes.io/enforce": level}}});
        test.cluster.post(NAMESPACES, labelled("open", "privileged")).await;
        assert_eq!(create("t-ana", "open", host_pid.clone()).await.0, "201");
        let response =
            test.cluster.send("POST", NAMESPACES, &[], labelled("tools", "restricted").to_string()).await;
        let warning = response.headers()["warning"].to_str().unwrap();
        assert!(
            warning
                .contains("is exempt from Pod Security, and the policy (enforce=restricted:latest) will be"),
            "{warning}"
        );

        let class = json!({"metadata": {"name": "kata"}, "handler": "kata"});
        test.cluster.post("/apis/node.k8s.io/v1/runtimeclasses", class).await;
        for (user, namespace, reason) in [
            ("t-ana", "tools", "namespace"),
            ("t-root", "default", "user"),
            ("t-ana", "default", "runtimeClass"),
        ] {
            if reason == "runtimeClass" {
                host_pid["spec"]["runtimeClassName"] = json!("kata");
            }
            let (outcome, annotations) = create(user, namespace, host_pid.clone()).await;
            assert_eq!(
                (outcome.as_str(), &annotations["pod-security.kubernetes.io/exempt"]),
                ("201", &json!(reason))
            );
        }
    });
}

#[test]
fn pods_get_the_node_selector_of_their_namespace() {
    let selectors = json!({"clusterDefaultNodeSelector": "pool=shared", "shop": "pool=shop, disk=ssd"});
    run("PodNodeSelector", json!({"podNodeSelectorPluginConfig": selectors}), |test| async move {
        let annotations = json!({"scheduler.alpha.kubernetes.io/node-selector": "pool=shop"});
        test.cluster
            .post(NAMESPACES, json!({"metadata": {"name": "shop", "annotations": annotations}}))
            .await;
        let create = async |namespace: &str, selector: Value| {
            let path = format!("{NAMESPACES}/{namespace}/pods");
            match test.cluster.json("POST", &path, pod_with("nodeSelector", selector)).await {
                (201, pod) => pod["spec"]["nodeSelector"].clone(),
                (_, status) => json!(status["message"].as_str().unwrap().rsplit(" is forbidden: ").next()),
            }
        };
        assert_eq!(create("default", json!({"gpu": "yes"})).await, json!({"gpu": "yes", "pool": "shared"}));
        assert_eq!(create("shop", json!({"disk": "ssd"})).await, json!({"disk": "ssd", "pool": "shop"}));
        let conflict = "pod node label selector conflicts with its namespace node label selector";
        assert_eq!(create("shop", json!({"pool": "shared"})).await, conflict);
        let not_allowed = "pod node label selector labels conflict with its namespace whitelist";
        assert_eq!(create("shop", json!({"gpu": "yes"})).await, not_allowed);
    });
}

#[test]
fn a_configuration_without_an_effect_is_refused_by_name() {
    #[track_caller]
    fn check(plugin: Value, expected: &str) {
        let error = parse_flags(&[("admission-control-config-file", file(plugin).as_str())]).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
    let entry = |name: &str, configuration: Value| json!({"name": name, "configuration": configuration});
    check(entry("ResourceQuota", json!({})), "plugin \"ResourceQuota\": its configuration is not served");
    check(entry("ImagePolicyWebhook", json!({})), "plugin \"ImagePolicyWebhook\" is unknown here");
    check(json!({"name": "PodSecurity", "path": "a.yaml"}), "plugin \"PodSecurity\" has a path");
    check(entry("PodSecurity", limits(json!([]))), "no kind \"Configuration\" is registered");
    check(
        entry("PodSecurity", pod_security(json!({"enforce": "strict"}), json!({}))),
        "defaults.enforce: Invalid value: \"strict\"",
    );
    check(
        entry("PodSecurity", pod_security(json!({"deny": "baseline"}), json!({}))),
        "defaults.deny: Forbidden: unknown field",
    );
    check(entry("PodSecurity", pod_security(json!({}), json!({"groups": []}))), "unknown field `groups`");
    check(
        entry("PodSecurity", pod_security(json!({}), json!({"usernames": ["a", "a"]}))),
        "exemptions.usernames[1]: Duplicate value",
    );
    check(
        entry("EventRateLimit", limits(json!([{"type": "User", "burst": 1}]))),
        "limits[0].qps: Invalid value: 0: must be positive",
    );
    check(
        entry("PodNodeSelector", json!({"podNodeSelectorPluginConfig": {"shop": "a"}})),
        "shop: invalid selector: [a]",
    );
}
