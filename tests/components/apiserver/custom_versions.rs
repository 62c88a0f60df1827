//! Several versions of a custom kind: which are served, which one is stored, and how objects are migrated.

use super::custom::{cron_tab, cron_tabs, defined, patched};
use super::*;

const NAME: &str = "crontabs.stable.example.com";

fn of(version: &str) -> String {
    format!("/apis/stable.example.com/{version}/namespaces/default/crontabs")
}

/// Returns the definition's versions, with the fields `served` and `storage`.
fn versions(all: &[(&str, bool, bool)]) -> Value {
    let first = cron_tabs()["spec"]["versions"][0].clone();
    let version = |(name, served, storage): &(&str, bool, bool)| {
        let mut version = first.clone();
        version["name"] = json!(name);
        version["served"] = json!(served);
        version["storage"] = json!(storage);
        version
    };
    json!({"spec": {"versions": all.iter().map(version).collect::<Vec<Value>>()}})
}

async fn redefine(cluster: &TestCluster, all: &[(&str, bool, bool)]) -> (u16, Value) {
    let answer = patched(cluster, &format!("{DEFINITIONS}/{NAME}"), MERGE, &versions(all)).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    answer
}

/// Returns the `apiVersion` of the object in etcd.
async fn stored_in(cluster: &TestCluster, name: &str) -> Value {
    let key = format!("/registry/stable.example.com/crontabs/default/{name}");
    serde_json::from_slice::<Value>(&cluster.stored(&key).await.value).unwrap()["apiVersion"].clone()
}

#[test]
fn an_update_migrates_an_object_to_the_storage_version() {
    run_test(|cluster| async move {
        defined(&cluster, cron_tabs()).await;
        cluster.post(&of("v1"), cron_tab("a")).await;
        let (code, changed) = redefine(&cluster, &[("v2", true, true), ("v1", true, false)]).await;
        assert_eq!((code, &changed["status"]["storedVersions"]), (200, &json!(["v1", "v2"])), "{changed}");
        assert_eq!(stored_in(&cluster, "a").await, "stable.example.com/v1", "nobody has written it yet");
        let old = cluster.get(&format!("{}/a", of("v2"))).await;
        assert_eq!(
            (&old["apiVersion"], &old["spec"]["image"]),
            (&json!("stable.example.com/v2"), &json!("nginx"))
        );

        let (code, status) = redefine(&cluster, &[("v2", true, true)]).await;
        let why = "missing from spec.versions; v1 was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in v1 and removes v1 from status.storedVersions";
        assert!(code == 422 && status["message"].as_str().unwrap().contains(why), "{status}");

        let (code, same) = cluster.json("PUT", &format!("{}/a", of("v2")), old.clone()).await;
        assert_eq!(code, 200, "{same}");
        assert_ne!(
            same["metadata"]["resourceVersion"], old["metadata"]["resourceVersion"],
            "it is rewritten"
        );
        assert_eq!(stored_in(&cluster, "a").await, "stable.example.com/v2");
        let status = json!({"status": {"storedVersions": ["v2"]}});
        let (code, done) = patched(&cluster, &format!("{DEFINITIONS}/{NAME}/status"), MERGE, &status).await;
        assert_eq!((code, &done["status"]["storedVersions"]), (200, &json!(["v2"])), "{done}");
        let (code, status) = redefine(&cluster, &[("v2", true, true)]).await;
        assert_eq!(code, 200, "{status}");
        assert_eq!(cluster.send("GET", &of("v1"), &[], "").await.status(), 404);
        assert_eq!(cluster.get(&of("v2")).await["items"][0]["metadata"]["name"], "a");
    });
}

#[test]
fn objects_of_an_unserved_version_stay_readable() {
    run_test(|cluster| async move {
        let mut definition = cron_tabs();
        definition["spec"]["versions"] =
            versions(&[("v1", false, true), ("v1beta1", true, false)])["spec"]["versions"].clone();
        defined(&cluster, definition).await;
        let mut made = cron_tab("a");
        made["apiVersion"] = json!("stable.example.com/v1beta1");
        cluster.post(&of("v1beta1"), made).await;
        assert_eq!(stored_in(&cluster, "a").await, "stable.example.com/v1");
        assert_eq!(cluster.send("GET", &of("v1"), &[], "").await.status(), 404);
        let group = cluster.get("/apis/stable.example.com").await;
        assert_eq!(
            group["versions"],
            json!([{"groupVersion": "stable.example.com/v1beta1", "version": "v1beta1"}])
        );
        let list = cluster.get(&of("v1beta1")).await;
        assert_eq!(
            (&list["apiVersion"], &list["items"][0]["apiVersion"]),
            (&json!("stable.example.com/v1beta1"), &json!("stable.example.com/v1beta1"))
        );
    });
}

#[test]
fn a_definition_has_one_storage_version() {
    run_test(|cluster| async move {
        defined(&cluster, cron_tabs()).await;
        for all in
            [&[("v1", true, true), ("v2", true, true)][..], &[("v1", true, false), ("v2", true, false)]]
        {
            let (code, status) = redefine(&cluster, all).await;
            let message = status["message"].as_str().unwrap_or_default();
            assert!(
                code == 422 && message.contains("must have exactly one version marked as storage version"),
                "{status}"
            );
        }
    });
}

#[test]
fn an_apply_can_drop_its_last_field_of_the_metadata() {
    run_test(|cluster| async move {
        defined(&cluster, cron_tabs()).await;
        let (target, apply) = (format!("{}/a?fieldManager=m", of("v1")), "application/apply-patch+yaml");
        let mut first = cron_tab("a");
        first["metadata"]["finalizers"] = json!(["example.com/hold"]);
        assert_eq!(patched(&cluster, &target, apply, &first).await.0, 201);
        patched(&cluster, &format!("{}/a", of("v1")), MERGE, &json!({"metadata": {"labels": {"a": "b"}}}))
            .await;
        let (code, object) = patched(&cluster, &target, apply, &cron_tab("a")).await;
        let metadata = &object["metadata"];
        assert_eq!(
            (code, &metadata["finalizers"], &metadata["labels"]),
            (200, &Value::Null, &json!({"a": "b"}))
        );
    });
}
