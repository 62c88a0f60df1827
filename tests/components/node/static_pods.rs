//! Static pods and their mirror pods.

use std::collections::BTreeSet;
use std::time::Duration;

use labkit_sim::Rule;
use serde_json::{Value, json};

use crate::node::test_cluster::{self, TestCluster};

const MANIFEST: &str = "/etc/kubernetes/manifests/web.yaml";

fn write_manifest(cluster: &TestCluster, image: &str) {
    let manifest = format!(
        "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\nspec:\n  containers:\n  - name: c\n    image: {image}\n"
    );
    cluster.machine("worker1").write_file(MANIFEST, &manifest).unwrap();
}

#[test]
fn a_manifest_becomes_a_pod_with_a_mirror_pod() {
    test_cluster::run(1, 1, |cluster| async move {
        write_manifest(&cluster, "nginx");
        cluster.until_ready("web-worker1").await;
        let pod = cluster.get("web-worker1").await;
        let (metadata, node) = (&pod["metadata"], cluster.node("worker1").await);
        let annotations = &metadata["annotations"];
        assert_eq!(annotations["kubernetes.io/config.source"], "file");
        assert_eq!(annotations["kubernetes.io/config.mirror"], annotations["kubernetes.io/config.hash"]);
        let owner = json!({
            "apiVersion": "v1", "kind": "Node", "name": "worker1", "uid": node["metadata"]["uid"], "controller": true,
        });
        assert_eq!(metadata["ownerReferences"], json!([owner]));
        assert_eq!(pod["status"]["phase"], "Running");
    });
}

#[test]
fn a_deleted_mirror_pod_comes_back_while_its_container_runs_on() {
    test_cluster::run(1, 1, |cluster| async move {
        write_manifest(&cluster, "nginx");
        cluster.until_ready("web-worker1").await;
        let before = cluster.get("web-worker1").await;
        cluster.delete("web-worker1", None).await;
        let is_new = async |cluster: &TestCluster| {
            let pod = cluster.get("web-worker1").await;
            !pod.is_null() && pod["metadata"]["uid"] != before["metadata"]["uid"]
        };
        cluster.until("the mirror pod is back", is_new).await;
        cluster.until_ready("web-worker1").await;
        let container = |pod: &Value| pod["status"]["containerStatuses"][0]["containerID"].clone();
        assert_eq!(container(&cluster.get("web-worker1").await), container(&before));
    });
}

#[test]
fn a_changed_manifest_replaces_the_pod_and_a_removed_one_ends_it() {
    test_cluster::run(1, 1, |cluster| async move {
        write_manifest(&cluster, "nginx");
        cluster.until_ready("web-worker1").await;
        write_manifest(&cluster, "redis");
        tokio::time::sleep(Duration::from_secs(20)).await;
        let pod = cluster.get("web-worker1").await;
        assert_eq!(pod["spec"]["containers"][0]["image"], "redis");
        assert_eq!(pod["status"]["containerStatuses"][0]["ready"], true);
        assert_eq!(cluster.records("ContainerDied").len(), 1);
        cluster.machine("worker1").remove_file(MANIFEST).unwrap();
        cluster.until_gone("web-worker1").await;
        cluster.until_records("ContainerDied", 2).await;
    });
}

#[test]
fn an_invalid_manifest_ends_its_pod_at_the_next_full_check() {
    test_cluster::run(1, 1, |cluster| async move {
        write_manifest(&cluster, "nginx");
        cluster.until_ready("web-worker1").await;
        cluster.machine("worker1").write_file(MANIFEST, "apiVersion: v1\nkind: Po").unwrap();
        tokio::time::sleep(Duration::from_millis(100)).await;
        assert!(cluster.get("web-worker1").await["status"]["phase"] == "Running");
        tokio::time::sleep(Duration::from_secs(20)).await;
        assert_eq!(cluster.get("web-worker1").await, Value::Null);
    });
}

#[test]
fn static_pods_survive_a_restart_of_the_kubelet_and_start_without_an_api_server() {
    test_cluster::run(1, 1, |cluster| async move {
        write_manifest(&cluster, "nginx");
        cluster.until_ready("web-worker1").await;
        cluster.kill_kubelet("worker1").await;
        let groups = ["kubelet/worker1", "apiServer/0"].map(|name| BTreeSet::from([name.to_owned()]));
        let cut = cluster.world.network().add(Rule::Partition { groups: groups.to_vec() });
        let manifest = "{apiVersion: v1, kind: Pod, metadata: {name: two}, spec: {containers: [{name: c, image: nginx}]}}";
        cluster.machine("worker1").write_file("/etc/kubernetes/manifests/two.yaml", manifest).unwrap();
        cluster.start_kubelet("worker1");
        tokio::time::sleep(Duration::from_secs(10)).await;
        let log = cluster.machine("worker1").logs("default", "two-worker1", "c", &Default::default());
        assert!(log.is_ok(), "the container has started");
        assert_eq!(cluster.get("two-worker1").await, Value::Null);
        cluster.world.network().remove(cut);
        cluster.until_ready("two-worker1").await;
        assert_eq!(cluster.records("ContainerDied").len(), 0, "the first pod runs on");
    });
}

#[test]
fn links_are_followed_and_the_journal_names_the_manifests_without_effect() {
    test_cluster::run(1, 1, |cluster| async move {
        write_manifest(&cluster, "nginx");
        let script = "cd /etc/kubernetes/manifests; sed s/nginx/redis/ web.yaml > /opt/web; ln -s /opt/web web.yaml.bak
            ln -s /opt/none broken; ln -s circle circle; mkdir old";
        cluster.on_node(script).await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!(cluster.get("web-worker1").await["spec"]["containers"][0]["image"], "redis");
        let journal = cluster.on_node("journalctl -u kubelet").await;
        for line in [
            "web.yaml has no effect, because /etc/kubernetes/manifests/web.yaml.bak",
            "broken: no such file or directory",
            "circle: too many levels of symbolic links",
            "not recursing into manifest path",
        ] {
            assert_eq!(journal.matches(line).count(), 1, "{line}: {journal}");
        }
    });
}
