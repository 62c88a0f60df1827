//! Creates, reads and deletes an object of every kind, and checks its table row and validation.

use super::manifests::manifests;
use super::*;
use labkit_kinds::groups::KINDS;
use labkit_kinds::kind::Kind;

#[test]
fn invalid_extensions_are_refused() {
    run_test(|cluster| async move {
        let group = "/apis/admissionregistration.k8s.io/v1";
        let webhook = json!({"metadata": {"name": "w"}, "webhooks": [{"name": "short", "sideEffects": "Some", "timeoutSeconds": 31, "clientConfig": {}}]});
        let message = "ValidatingWebhookConfiguration.admissionregistration.k8s.io \"w\" is invalid: [\
            webhooks[0].name: Invalid value: \"short\": should be a domain with at least three segments separated by dots, \
            webhooks[0].sideEffects: Unsupported value: \"Some\": supported values: \"None\", \"NoneOnDryRun\", \
            webhooks[0].timeoutSeconds: Invalid value: 31: the timeout value must be between 1 and 30 seconds, \
            webhooks[0].clientConfig: Required value: exactly one of url or service is required, \
            webhooks[0].admissionReviewVersions: Required value: must specify one of v1, v1beta1]";
        cluster
            .refused("POST", &format!("{group}/validatingwebhookconfigurations"), webhook, 422, message)
            .await;
        let level = json!({"metadata": {"name": "p"}, "spec": {"type": "Exempt", "limited": {"limitResponse": {"type": "Reject"}}}});
        let message = "PriorityLevelConfiguration.flowcontrol.apiserver.k8s.io \"p\" is invalid: [spec.type: Invalid value: \"Exempt\": \
            must be 'Exempt' if and only if `name` is 'exempt', spec.limited: Forbidden: must be nil if the type is not Limited]";
        cluster
            .refused(
                "POST",
                "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
                level,
                422,
                message,
            )
            .await;
    });
}

/// Returns a kind and the path of its collection, in the namespace `default` if it is namespaced.
fn collection(api_version: &str, plural: &str) -> (&'static Kind, String) {
    let kind = KINDS.iter().find(|kind| kind.api_version() == api_version && kind.plural == plural).unwrap();
    let namespace = if kind.is_namespaced() { "default" } else { "" };
    (kind, kind.resource().path(namespace, None))
}

#[test]
fn each_sample_manifest_is_created_read_and_deleted() {
    run_test(|cluster| async move {
        for (api_version, plural, manifest, cells) in manifests() {
            let (kind, path) = collection(api_version, plural);
            let mut manifest = manifest;
            manifest["apiVersion"] = json!(api_version);
            manifest["metadata"] = json!({"name": "x"});
            let made = cluster.post(&path, manifest.clone()).await;
            assert_eq!((&made["apiVersion"], &made["kind"]), (&json!(api_version), &json!(kind.kind)));
            // Every field in a response must exist in the protobuf schema.
            let mut known = made.clone();
            let unknown = labkit_api::protobuf::prune_unknown(&kind.gvk(), &mut known).unwrap();
            assert_eq!(unknown, [""; 0], "{plural}");
            cluster
                .refused(
                    "POST",
                    &path,
                    manifest,
                    409,
                    &format!("{} \"x\" already exists", kind.resource().qualified()),
                )
                .await;
            let table = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")];
            let table = body_json(cluster.send("GET", &format!("{path}/x"), &table, "").await);
            let names = strings_at(&table["columnDefinitions"], "/name").into_iter();
            let row = table["rows"][0]["cells"].as_array().unwrap();
            let shown: Vec<String> = names
                .zip(row)
                .filter(|(name, _)| !matches!(*name, "Name" | "Age" | "Created At"))
                .map(|(_, cell)| cell.as_str().map_or_else(|| cell.to_string(), str::to_owned))
                .collect();
            // Compares only the listed cells: the selector of a job contains its random uid.
            assert_eq!(&shown[..cells.len()], cells, "{plural}");
            // Finalizers protect volumes and claims.
            let labels = json!({"metadata": {"labels": {"a": "b"}, "finalizers": null}});
            assert_eq!(cluster.patch(&format!("{path}/x"), labels).await["metadata"]["labels"]["a"], "b");
            assert_eq!(
                cluster.get(&format!("{path}?labelSelector=a=b")).await["items"].as_array().unwrap().len(),
                1
            );
            let options = json!({"propagationPolicy": "Background"});
            assert_eq!(cluster.json("DELETE", &format!("{path}/x"), options).await.0, 200, "{plural}");
            assert_eq!(cluster.json("GET", &format!("{path}/x"), Value::Null).await.0, 404, "{plural}");
        }
    });
}

#[test]
fn an_unused_kind_has_no_watch() {
    run_test(|cluster| async move {
        let followed = async |plural: &str| {
            // Only a running watch cache has this series.
            let metrics = super::body_bytes(cluster.send("GET", "/metrics", &[], "").await);
            let series = format!("apiserver_storage_objects{{resource=\"{plural}");
            String::from_utf8_lossy(&metrics).contains(&series)
        };
        assert!(followed("pods").await && !followed("jobs").await && !followed("roles").await);
        cluster.get("/apis/batch/v1/jobs").await;
        assert!(!followed("jobs").await);
        cluster.get("/apis/batch/v1/jobs?resourceVersion=0").await;
        assert!(followed("jobs").await && !followed("cronjobs").await);
        let mut events =
            cluster.watch("/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles?watch=true").await;
        let rules = json!([{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]);
        cluster
            .post(
                "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles",
                json!({"metadata": {"name": "r"}, "rules": rules}),
            )
            .await;
        assert_eq!(events.line().await, "ADDED r");
    });
}

#[test]
fn the_provisioner_of_a_storage_class_cannot_change() {
    run_test(|cluster| async move {
        let classes = "/apis/storage.k8s.io/v1/storageclasses";
        cluster.post(classes, json!({"metadata": {"name": "fast"}, "provisioner": "a.example/disk"})).await;
        let message = "StorageClass.storage.k8s.io \"fast\" is invalid: provisioner: Invalid value: \"b\": field is immutable";
        cluster
            .refused(
                "PUT",
                &format!("{classes}/fast"),
                json!({"metadata": {"name": "fast"}, "provisioner": "b"}),
                422,
                message,
            )
            .await;
    });
}
