//! Parses JSON without the values that do not fit its type, so that one wrong field does not hide the others.

use serde::de::DeserializeOwned;
use serde_json::{Map, Value, json};

/// Parses what fits. Every field of `T` must be optional, at every depth.
///
/// It takes a parser and only asks whether that accepts a value, because a second deserializer for each type of
/// k8s-openapi would slow the build down and enlarge the WebAssembly module.
pub(crate) fn parse<T>(value: &Value, strict: impl Fn(&Value) -> Option<T>) -> Option<T> {
    strict(value).or_else(|| strict(&fitting_part(value, &|part| strict(part).is_some())?))
}

/// Like [`parse`], with the default for a value of which nothing fits.
pub(crate) fn or_default<T: DeserializeOwned + Default>(value: &Value) -> T {
    parse(value, |value| T::deserialize(value).ok()).unwrap_or_default()
}

/// Tries each field and each item alone in its place: `{"spec": {"ports": [7]}}` shows that 7 is not a port.
fn fitting_part(value: &Value, fits: &dyn Fn(&Value) -> bool) -> Option<Value> {
    if fits(value) {
        return Some(value.clone());
    }
    let part = match value {
        Value::Object(fields) if fits(&json!({})) => {
            let mut kept = Map::new();
            for (name, field) in fields {
                if let Some(field) = fitting_part(field, &|part| fits(&json!({name.as_str(): part}))) {
                    kept.insert(name.clone(), field);
                }
            }
            Value::Object(kept)
        }
        Value::Array(items) if fits(&json!([])) => {
            let kept = items.iter().filter_map(|item| fitting_part(item, &|part| fits(&json!([part]))));
            Value::Array(kept.collect())
        }
        _ => return None,
    };
    // Values that fit alone may not fit together, because serde also reads a list as the fields of a struct.
    fits(&part).then_some(part)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value, json};

    use crate::gateway_api::Gateway;
    use crate::kinds::{Deployment, Pod, Secret, Service};
    use crate::{Id, Object, Objects};

    fn stored(key: &str, value: &Value) -> Object {
        Object::decode(key, Id::of_built_in(key), value.to_string().into(), 1)
    }

    #[test]
    fn a_pod_with_wrong_fields_is_listed_with_the_others() {
        let container = json!({"name": "web", "image": "nginx", "ports": [{"containerPort": "http"}]});
        let spec = json!({"priority": "high", "nodeName": "node-1", "containers": [7, container]});
        let pod = json!({"apiVersion": "v1", "kind": "Pod", "spec": spec, "status": {"phase": "Running"}});
        let objects = Objects::of([Arc::new(stored("/registry/pods/default/web", &pod))]);
        let pods = objects.list::<Pod>("default");
        assert_eq!(pods.len(), 1);
        assert_eq!(pods[0].node(), "node-1");
        assert_eq!(pods[0].phase(), "Running");
        assert_eq!(pods[0].spec().containers.len(), 1);
        assert_eq!(pods[0].spec().containers[0].image.as_deref(), Some("nginx"));
    }

    #[test]
    fn a_service_with_a_wrong_port_keeps_its_pods() {
        let service = json!({"spec": {"selector": {"app": "web"}, "ports": [{"port": "80"}]}});
        let service = stored("/registry/services/specs/default/web", &service);
        let metadata = json!({"creationTimestamp": "today", "labels": {"app": "web", "version": 2}});
        let pod = stored("/registry/pods/default/web", &json!({"metadata": metadata}));
        assert!(service.typed::<Service>().unwrap().has_pod(&pod.to_pod()));
    }

    #[test]
    fn the_key_decides_the_kind_of_a_stored_object() {
        let value = json!({"apiVersion": "v1", "kind": "deployment", "spec": {"replicas": 3}});
        let object = stored("/registry/deployments/default/web", &value);
        assert_eq!(object.typed::<Deployment>().unwrap().spec().replicas, Some(3));
    }

    #[test]
    fn a_custom_kind_is_not_the_built_in_kind_of_its_name() {
        let value = json!({"apiVersion": "serving.knative.dev/v1", "kind": "Service"});
        let object = stored("/registry/serving.knative.dev/services/default/web", &value);
        assert!(object.typed::<Service>().is_none());
    }

    #[test]
    fn a_gateway_with_a_wrong_status_keeps_its_spec() {
        let gateway = Object::of_json(json!({
            "apiVersion": "gateway.networking.k8s.io/v1",
            "kind": "Gateway",
            "spec": {"gatewayClassName": "nginx"},
            "status": {"listeners": "none"},
        }));
        assert_eq!(gateway.typed::<Gateway>().unwrap().resource.spec.gateway_class_name, "nginx");
    }

    #[test]
    fn a_wrong_condition_does_not_hide_the_others() {
        let ready = json!({"type": "Ready", "status": "True", "message": null, "lastTransitionTime": "now"});
        let too_long = json!(["a", "b", "c", "d", "e", "f", "g"]);
        let conditions = json!(["Synced", too_long, ready, {"type": "Failed", "status": "True"}]);
        let object = Object::of_json(json!({"status": {"conditions": conditions}}));
        assert!(object.is("Ready"));
        assert!(object.is("Failed"));
    }

    #[test]
    fn an_encrypted_object_has_no_typed_fields() {
        let key = "/registry/secrets/default/token";
        let text = "k8s:enc:aescbc:v1:key1:0123";
        let object = Object::new(key, Id::of_built_in(key), json!({"value": text}), text.into(), 1);
        assert!(object.typed::<Secret>().is_none());
    }
}
