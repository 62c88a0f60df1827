//! Removes fields whose feature gate is off by default. Counterpart: `dropDisabledFields` in `pkg/api/pod/util.go`.

use labkit_api::json::items_mut;
use serde_json::{Map, Value};

/// Removes `schedulingGroup` (gate GenericWorkload), `stopSignal` (ContainerStopSignals) and the projected volume
/// sources for certificates (ClusterTrustBundleProjection, PodCertificateRequest).
pub(crate) fn drop_disabled_fields(spec: &mut Map<String, Value>) {
    spec.shift_remove("schedulingGroup");
    for field in ["initContainers", "containers", "ephemeralContainers"] {
        for container in items_mut(spec.get_mut(field)) {
            remove(container.get_mut("lifecycle"), "stopSignal");
        }
    }
    for volume in items_mut(spec.get_mut("volumes")) {
        for source in
            items_mut(volume.get_mut("projected").and_then(|projected| projected.get_mut("sources")))
        {
            remove(Some(&mut *source), "clusterTrustBundle");
            remove(Some(source), "podCertificate");
        }
    }
}

fn remove(object: Option<&mut Value>, field: &str) {
    if let Some(fields) = object.and_then(Value::as_object_mut) {
        fields.shift_remove(field);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn fields_of_disabled_feature_gates_are_dropped() {
        let mut spec = json!({
            "schedulingGroup": {"podGroupName": "g"},
            "hostnameOverride": "h",
            "containers": [{"name": "c", "lifecycle": {"stopSignal": "SIGINT", "preStop": {"sleep": {"seconds": 1}}}}],
            "volumes": [{"name": "v", "projected": {"sources": [{"podCertificate": {}}, {"secret": {"name": "s"}}]}}],
        });
        drop_disabled_fields(spec.as_object_mut().unwrap());
        assert_eq!(
            spec,
            json!({
                "hostnameOverride": "h",
                "containers": [{"name": "c", "lifecycle": {"preStop": {"sleep": {"seconds": 1}}}}],
                "volumes": [{"name": "v", "projected": {"sources": [{}, {"secret": {"name": "s"}}]}}],
            })
        );
    }
}
