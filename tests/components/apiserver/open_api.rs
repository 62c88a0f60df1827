//! OpenAPI and discovery, and CustomResourceDefinitions in protobuf, as client-go sends them.

use labkit_kinds::groups::{KINDS, group_versions};

use super::*;

const PROTOBUF: &str = "application/vnd.kubernetes.protobuf";
/// The definition of the kind Gadget, encoded by protoc.
const DEFINITION: &[u8] = include_bytes!("../../../engine/kubernetes/api/src/protobuf/definition.k8s.pb");

/// Creates the kind Gadget and waits until it is served.
async fn gadgets(cluster: &TestCluster) -> Value {
    let headers = [("content-type", PROTOBUF), ("accept", PROTOBUF)];
    let response = cluster.send("POST", DEFINITIONS, &headers, DEFINITION).await;
    assert_eq!(
        (response.status().as_u16(), &response.headers()["content-type"]),
        (201, &PROTOBUF.parse().unwrap())
    );
    let made = labkit_api::protobuf::decode(&body_bytes(response)).unwrap();
    while cluster.json("GET", "/apis/lab.example/v1", Value::Null).await.0 != 200 {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    made
}

#[test]
fn a_definition_can_be_created_in_protobuf() {
    run_test(|cluster| async move {
        let made = gadgets(&cluster).await;
        assert_eq!(made["spec"]["versions"][0]["additionalPrinterColumns"][0]["jsonPath"], ".spec.size");
        let gadget =
            json!({"apiVersion": "lab.example/v1", "kind": "Gadget", "metadata": {"name": "a"}, "spec": {}});
        let gadget = cluster.post("/apis/lab.example/v1/namespaces/default/gadgets", gadget).await;
        assert_eq!(gadget["spec"]["size"], 1, "the default of the schema");
    });
}

#[test]
fn both_openapi_versions_have_merge_keys() {
    run_test(|cluster| async move {
        gadgets(&cluster).await;
        let strategic = "application/strategic-merge-patch+json";
        let path = "/apis/lab.example/v1/namespaces/{namespace}/gadgets/{name}";
        let custom = &cluster.get("/openapi/v3/apis/lab.example/v1").await["paths"][path]["patch"];
        let types = custom["requestBody"]["content"].as_object().unwrap();
        assert!(types.contains_key("application/merge-patch+json") && !types.contains_key(strategic));
        let second = cluster.get("/openapi/v2").await;
        let consumes = |path: &str| second["paths"][path]["patch"]["consumes"].as_array().unwrap().clone();
        assert!(!consumes(path).contains(&json!(strategic)));
        let path = "/apis/apps/v1/namespaces/{namespace}/deployments/{name}";
        assert!(consumes(path).contains(&json!(strategic)));
        let apps = cluster.get("/openapi/v3/apis/apps/v1").await;
        let content = &apps["paths"][path]["patch"]["requestBody"]["content"];
        let patch = "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.Patch";
        assert_eq!(content[strategic]["schema"]["$ref"], patch);
    });
}

#[test]
fn lists_watches_and_subresources_are_described() {
    run_test(|cluster| async move {
        for (document, schemas) in [("/openapi/v2", "definitions"), ("/openapi/v3/api/v1", "components")] {
            let document = cluster.get(document).await;
            let paths = document["paths"].as_object().unwrap();
            for path in [
                "/api/v1/pods",
                "/api/v1/watch/pods",
                "/api/v1/namespaces/{namespace}/pods/{name}/log",
                "/api/v1/namespaces/{namespace}/services/{name}/proxy/{path}",
                "/api/v1/namespaces/{namespace}/pods/{name}/eviction",
            ] {
                assert!(paths.contains_key(path), "{path}");
            }
            let all = document[schemas].get("schemas").unwrap_or(&document[schemas]);
            assert_eq!(all["io.k8s.api.core.v1.PodList"]["required"], json!(["items"]));
            let text = document.to_string();
            for (at, start) in text.match_indices("\"$ref\":\"#/") {
                let pointer = text[at + start.len() - 1..].split('"').next().unwrap();
                assert!(document.pointer(pointer).is_some(), "{pointer}");
            }
        }
    });
}

#[test]
fn a_schema_that_preserves_unknown_fields_has_no_properties() {
    run_test(|cluster| async move {
        let schema =
            json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
        let definition = json!({"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": "bags.lab.example"}, "spec": {"group": "lab.example", "scope": "Namespaced",
                "names": {"kind": "Bag", "plural": "bags"},
                "versions": [{"name": "v1", "served": true, "storage": true, "schema": schema}]}});
        cluster.post(DEFINITIONS, definition).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        let document = cluster.get("/openapi/v2").await;
        let gvk = json!([{"group": "lab.example", "version": "v1", "kind": "Bag"}]);
        let bare = json!({"type": "object", "x-kubernetes-group-version-kind": gvk});
        assert_eq!(document["definitions"]["example.lab.v1.Bag"], bare);
    });
}

#[test]
fn discovery_has_the_hash_of_the_stored_version() {
    run_test(|cluster| async move {
        for (path, name, hash) in [
            ("/apis/apps/v1", "deployments", json!("8aSe+NMegvE=")),
            ("/apis/autoscaling/v1", "horizontalpodautoscalers", json!("qwQve8ut294=")),
            ("/apis/events.k8s.io/v1", "events", json!("r2yiGXH7wu8=")),
            ("/apis/apiextensions.k8s.io/v1", "customresourcedefinitions", json!("jfWCUB31mvA=")),
            ("/api/v1", "bindings", Value::Null),
        ] {
            let list = cluster.get(path).await;
            let mut resources = list["resources"].as_array().unwrap().iter();
            let found = resources.find(|resource| resource["name"] == name).unwrap();
            assert_eq!(found["storageVersionHash"], hash, "{name}");
        }
    });
}

#[test]
fn metrics_count_requests_and_objects() {
    run_test(|cluster| async move {
        cluster.post(CONFIG_MAPS, config_map("a")).await;
        cluster.json("GET", &format!("{CONFIG_MAPS}/b"), Value::Null).await;
        let response = cluster.send("GET", "/metrics", &[], "").await;
        let text = String::from_utf8(body_bytes(response).to_vec()).unwrap();
        let labels = |scope: &str, verb: &str| {
            format!(
                "component=\"apiserver\",dry_run=\"\",group=\"\",resource=\"configmaps\",scope=\"{scope}\",subresource=\"\",\
                 verb=\"{verb}\",version=\"v1\""
            )
        };
        for line in [
            format!("apiserver_request_total{{code=\"201\",{}}} 1", labels("resource", "POST")),
            format!("apiserver_request_total{{code=\"404\",{}}} 1", labels("resource", "GET")),
            format!("apiserver_request_duration_seconds_count{{{}}} 1", labels("resource", "POST")),
            "apiserver_storage_objects{resource=\"configmaps\"} 1".to_owned(),
        ] {
            assert!(text.lines().any(|found| found == line), "{line}\n{text}");
        }
    });
}

#[test]
fn the_openapi_v2_document_is_cached_by_etag() {
    run_test(|cluster| async move {
        let first = cluster.send("GET", "/openapi/v2", &[], "").await;
        let etag = first.headers()["etag"].to_str().unwrap().to_owned();
        let again = cluster.send("GET", "/openapi/v2", &[("if-none-match", &etag)], "").await;
        assert_eq!(again.status(), 304);
        assert_eq!(again.headers()["etag"], etag.as_str());
        gadgets(&cluster).await;
        let changed = cluster.send("GET", "/openapi/v2", &[("if-none-match", &etag)], "").await;
        assert_eq!(changed.status(), 200, "there is a new kind");
    });
}

#[test]
fn every_kind_has_a_schema_with_valid_references() {
    run_test(|cluster| async move {
        let index = cluster.get("/openapi/v3").await;
        let paths = index["paths"].as_object().unwrap();
        let groups = group_versions();
        assert_eq!(paths.len(), groups.len());
        for &(group, version) in groups {
            let path = if group.is_empty() { "api/v1".to_owned() } else { format!("apis/{group}/{version}") };
            let document = cluster.get(paths[&path]["serverRelativeURL"].as_str().unwrap()).await;
            let schemas = document["components"]["schemas"].as_object().unwrap();
            for kind in KINDS.iter().filter(|kind| kind.group == group && kind.version == version) {
                let own = json!({"group": group, "version": version, "kind": kind.kind});
                let is_own = |schema: &&Value| schema["x-kubernetes-group-version-kind"] == json!([own]);
                assert_eq!(schemas.values().filter(is_own).count(), 1, "{}", kind.plural);
                // `kubectl explain` learns the kind of a resource from the operations of its path.
                let collection = kind.resource().path("{namespace}", None);
                let mut operations = document["paths"][collection.as_str()].as_object().unwrap().values();
                assert!(
                    operations.any(|operation| operation["x-kubernetes-group-version-kind"] == own),
                    "{collection}"
                );
            }
            let text = document.to_string();
            for reference in text.split("\"#/components/schemas/").skip(1) {
                let name = reference.split('"').next().unwrap();
                assert!(schemas.contains_key(name), "{name} of {path}");
            }
        }
        let apps = cluster.get("/openapi/v3/apis/apps/v1").await;
        let schemas = &apps["components"]["schemas"];
        let containers = &schemas["io.k8s.api.core.v1.PodSpec"]["properties"]["containers"];
        assert_eq!(containers["x-kubernetes-patch-merge-key"], "name");
        assert_eq!(containers["x-kubernetes-patch-strategy"], "merge");
        assert!(containers["description"].as_str().unwrap().starts_with("List of containers"));
        let strategy = &schemas["io.k8s.api.apps.v1.DeploymentSpec"]["properties"]["strategy"];
        assert_eq!(strategy["x-kubernetes-patch-strategy"], "retainKeys");
        let response = cluster.send("GET", "/openapi/v3/apis/batch/v1?hash=1", &[], "").await;
        assert_eq!(response.headers()["cache-control"], "public, immutable");
        let etag = response.headers()["etag"].to_str().unwrap().to_owned();
        let again = cluster.send("GET", "/openapi/v3/apis/batch/v1", &[("if-none-match", &etag)], "").await;
        assert_eq!(again.status(), 304);
        assert_eq!(cluster.send("GET", "/openapi/v3/apis/batch/v9", &[], "").await.status(), 404);
    });
}
