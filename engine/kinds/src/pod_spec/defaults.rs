//! Defaults of pod specs.

use serde_json::{Map, Value, json};

use super::disabled_fields::drop_disabled_fields;
use crate::json::{items_mut, text};
use crate::kind::set_missing;
use crate::validation::{resources, volume_drivers};

type Fields = Map<String, Value>;

/// Sets the defaults that pods and pod templates share.
pub(crate) fn set_defaults(spec: &mut Fields) {
    drop_disabled_fields(spec);
    spec.entry("restartPolicy").or_insert(json!("Always"));
    spec.entry("terminationGracePeriodSeconds").or_insert(json!(30));
    spec.entry("dnsPolicy").or_insert(json!("ClusterFirst"));
    spec.entry("securityContext").or_insert_with(|| json!({}));
    spec.entry("schedulerName").or_insert(json!("default-scheduler"));
    mirror_service_account(spec);
    for field in ["initContainers", "containers", "ephemeralContainers"] {
        objects(spec.get_mut(field)).for_each(set_container_defaults);
    }
    for volume in objects(spec.get_mut("volumes")) {
        set_volume_defaults(volume);
    }
}

/// Sets the defaults of pods, including those that templates do not get.
pub(crate) fn set_pod_defaults(spec: &mut Fields) {
    set_defaults(spec);
    spec.entry("enableServiceLinks").or_insert(json!(true));
    let host_network = spec.get("hostNetwork") == Some(&json!(true));
    for field in ["initContainers", "containers"] {
        for container in objects(spec.get_mut(field)) {
            default_requests_to_limits(container);
            if host_network {
                objects(container.get_mut("ports")).for_each(default_host_port);
            }
        }
    }
    default_pod_requests(spec);
}

/// A pod with limits of its own requests what its containers request, or else its limits.
fn default_pod_requests(spec: &mut Fields) {
    let Some(limits) = spec.get("resources").and_then(|resources| resources.get("limits")).cloned() else {
        return;
    };
    let containers =
        json!({"containers": spec.get("containers"), "initContainers": spec.get("initContainers")});
    let mut sums = labkit_api::pod_amounts::of_pod(&containers, "requests");
    sums.retain(|name, _| resources::is_for_pods(name) && resources::allows_overcommit(name));
    set_missing(&mut spec["resources"], json!({"requests": {}}));
    set_missing(&mut spec["resources"]["requests"], json!(sums));
    set_missing(&mut spec["resources"]["requests"], limits);
}

/// With `hostNetwork`, the host port of a container port defaults to the port itself.
fn default_host_port(port: &mut Fields) {
    if let Some(number) = port.get("containerPort").cloned() {
        port.entry("hostPort").or_insert(number);
    }
}

/// Keeps `serviceAccountName` and its deprecated alias `serviceAccount` equal.
pub fn mirror_service_account(spec: &mut Fields) {
    let account = spec.get("serviceAccountName").or_else(|| spec.get("serviceAccount")).cloned();
    if let Some(account) = account.filter(|account| account.as_str().is_some_and(|name| !name.is_empty())) {
        spec.insert("serviceAccountName".to_owned(), account.clone());
        spec.insert("serviceAccount".to_owned(), account);
    }
}

fn objects(list: Option<&mut Value>) -> impl Iterator<Item = &mut Fields> {
    items_mut(list).filter_map(Value::as_object_mut)
}

fn set_container_defaults(container: &mut Fields) {
    let image = container.get("image").and_then(Value::as_str).unwrap_or_default();
    let policy = if is_latest(image) { "Always" } else { "IfNotPresent" };
    container.entry("imagePullPolicy").or_insert(json!(policy));
    container.entry("terminationMessagePath").or_insert(json!("/dev/termination-log"));
    container.entry("terminationMessagePolicy").or_insert(json!("File"));
    container.entry("resources").or_insert_with(|| json!({}));
    for port in objects(container.get_mut("ports")) {
        port.entry("protocol").or_insert(json!("TCP"));
    }
    for variable in objects(container.get_mut("env")) {
        if let Some(source) = variable.get_mut("valueFrom").and_then(Value::as_object_mut) {
            set_downward_defaults(source);
        }
    }
    for probe in ["livenessProbe", "readinessProbe", "startupProbe"] {
        if let Some(probe) = container.get_mut(probe).and_then(Value::as_object_mut) {
            set_probe_defaults(probe);
        }
    }
    if let Some(lifecycle) = container.get_mut("lifecycle").and_then(Value::as_object_mut) {
        for hook in ["postStart", "preStop"] {
            set_http_get_defaults(lifecycle.get_mut(hook).and_then(|hook| hook.get_mut("httpGet")));
        }
    }
}

/// Whether an image reference has the tag `latest` or no tag.
fn is_latest(image: &str) -> bool {
    let last = image.rsplit('/').next().unwrap_or_default();
    let (name, tag) = last.split_once(':').unwrap_or((last, "latest"));
    let is_valid = !name.is_empty() && !name.contains(char::is_uppercase) && !image.contains(' ');
    is_valid && !image.contains('@') && tag == "latest"
}

fn set_probe_defaults(probe: &mut Fields) {
    for (field, seconds) in
        [("timeoutSeconds", 1), ("periodSeconds", 10), ("successThreshold", 1), ("failureThreshold", 3)]
    {
        if probe.get(field).and_then(Value::as_i64).unwrap_or_default() == 0 {
            probe.insert(field.to_owned(), json!(seconds));
        }
    }
    set_http_get_defaults(probe.get_mut("httpGet"));
    if let Some(grpc) = probe.get_mut("grpc").and_then(Value::as_object_mut) {
        grpc.entry("service").or_insert(json!(""));
    }
}

fn set_http_get_defaults(action: Option<&mut Value>) {
    if let Some(action) = action.and_then(Value::as_object_mut) {
        action.entry("path").or_insert(json!("/"));
        action.entry("scheme").or_insert(json!("HTTP"));
    }
}

/// `source` is the source of a variable, or a file of the downward API.
fn set_downward_defaults(source: &mut Fields) {
    for (name, reference) in source {
        match name.as_str() {
            "fieldRef" => set_missing(reference, json!({"apiVersion": "v1"})),
            "resourceFieldRef" => set_missing(reference, json!({"divisor": "0"})),
            "fileKeyRef" => set_missing(reference, json!({"optional": false})),
            _ => {}
        }
    }
}

fn set_volume_defaults(volume: &mut Fields) {
    if volume.keys().all(|name| name == "name") {
        volume.insert("emptyDir".to_owned(), json!({}));
    }
    for source in ["secret", "configMap", "downwardAPI", "projected"] {
        if let Some(source) = volume.get_mut(source).and_then(Value::as_object_mut) {
            source.entry("defaultMode").or_insert(json!(420));
        }
    }
    volume_drivers::set_defaults(volume);
    if let Some(image) = volume.get_mut("image") {
        let policy = if is_latest(text(image, "reference")) { "Always" } else { "IfNotPresent" };
        set_missing(image, json!({"pullPolicy": policy}));
    }
    if let Some(claim) =
        volume.get_mut("ephemeral").and_then(|source| source.pointer_mut("/volumeClaimTemplate/spec"))
    {
        set_missing(claim, json!({"volumeMode": "Filesystem"}));
    }
    for item in objects(volume.get_mut("downwardAPI").and_then(|source| source.get_mut("items"))) {
        set_downward_defaults(item);
    }
    for source in objects(volume.get_mut("projected").and_then(|source| source.get_mut("sources"))) {
        if let Some(token) = source.get_mut("serviceAccountToken").and_then(Value::as_object_mut) {
            token.entry("expirationSeconds").or_insert(json!(3600));
        }
        for item in objects(source.get_mut("downwardAPI").and_then(|source| source.get_mut("items"))) {
            set_downward_defaults(item);
        }
    }
}

/// Requests default to the limits.
fn default_requests_to_limits(container: &mut Fields) {
    let Some(resources) = container.get_mut("resources").and_then(Value::as_object_mut) else { return };
    let Some(limits) = resources.get("limits").and_then(Value::as_object).cloned() else { return };
    let requests = resources.entry("requests").or_insert_with(|| json!({}));
    if let Some(requests) = requests.as_object_mut() {
        for (name, quantity) in limits {
            requests.entry(name).or_insert(quantity);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn defaulted(spec: Value) -> Value {
        let Value::Object(mut fields) = spec else { panic!("a spec is an object") };
        set_pod_defaults(&mut fields);
        Value::Object(fields)
    }

    #[test]
    fn the_default_pull_policy_depends_on_the_tag() {
        for (image, latest) in [
            ("nginx", true),
            ("nginx:latest", true),
            ("Nginx", false),
            ("nginx:1.27", false),
            ("host:5000/nginx", true),
            ("host:5000/nginx:1", false),
            ("nginx@sha256:abc", false),
        ] {
            assert_eq!(is_latest(image), latest, "{image}");
        }
    }

    #[test]
    fn host_ports_are_defaulted_for_pods_but_not_for_templates() {
        let spec =
            json!({"hostNetwork": true, "containers": [{"name": "c", "ports": [{"containerPort": 80}]}]});
        assert_eq!(defaulted(spec.clone())["containers"][0]["ports"][0]["hostPort"], 80);
        let Value::Object(mut template) = spec else { panic!("a spec is an object") };
        set_defaults(&mut template);
        assert_eq!(template["containers"][0]["ports"][0], json!({"containerPort": 80, "protocol": "TCP"}));
    }

    #[test]
    fn a_minimal_pod_gets_upstreams_defaults() {
        let spec = defaulted(
            json!({"containers": [{"name": "c", "image": "nginx:1.27", "ports": [{"containerPort": 80}],
            "readinessProbe": {"httpGet": {"port": 80}}, "resources": {"limits": {"cpu": "1"}}}]}),
        );
        assert_eq!(spec["restartPolicy"], "Always");
        assert_eq!(spec["terminationGracePeriodSeconds"], 30);
        assert_eq!(spec["dnsPolicy"], "ClusterFirst");
        assert_eq!(spec["schedulerName"], "default-scheduler");
        assert_eq!(spec["enableServiceLinks"], true);
        let container = &spec["containers"][0];
        assert_eq!(container["imagePullPolicy"], "IfNotPresent");
        assert_eq!(container["ports"][0]["protocol"], "TCP");
        assert_eq!(container["readinessProbe"]["periodSeconds"], 10);
        assert_eq!(
            container["readinessProbe"]["httpGet"],
            json!({"port": 80, "path": "/", "scheme": "HTTP"})
        );
        assert_eq!(container["resources"]["requests"]["cpu"], "1");
    }
}
