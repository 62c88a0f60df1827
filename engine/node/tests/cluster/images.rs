//! Image pulls and their failures.

use std::net::Ipv4Addr;
use std::time::Duration;

use serde_json::json;

use crate::test_cluster::{self, TestCluster};

#[test]
fn the_pull_of_a_missing_image_backs_off() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.container("web", "nginx:missing", json!({})).await;
        let mut reasons = Vec::new();
        for _ in 0..200 {
            let pod = cluster.get("web").await;
            let waiting = &pod["status"]["containerStatuses"][0]["state"]["waiting"];
            let reason = waiting["reason"].as_str().unwrap_or_default().to_owned();
            if reasons.last() != Some(&reason) {
                reasons.push(reason);
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        assert_eq!(reasons, ["ContainerCreating", "ErrImagePull", "ImagePullBackOff"]);
        let error = "rpc error: code = NotFound desc = failed to pull and unpack image \
                     \"docker.io/library/nginx:missing\": failed to resolve reference \
                     \"docker.io/library/nginx:missing\": docker.io/library/nginx:missing: not found";
        let waiting = &cluster.get("web").await["status"]["containerStatuses"][0]["state"]["waiting"];
        assert_eq!(
            waiting["message"],
            json!(format!("Back-off pulling image \"nginx:missing\": ErrImagePull: {error}"))
        );
        let expected = [
            "Pulling: Pulling image \"nginx:missing\"",
            &format!("Failed: Failed to pull image \"nginx:missing\": {error}"),
            "Failed: Error: ErrImagePull",
            "BackOff: Back-off pulling image \"nginx:missing\"",
            "Failed: Error: ImagePullBackOff",
        ];
        assert_eq!(cluster.events("web").await[1..], expected);
        tokio::time::sleep(Duration::from_secs(1200)).await;
        let pulls: Vec<u64> = cluster.records("PullImage").iter().map(|record| record.at.as_secs()).collect();
        let waits: Vec<u64> = pulls.windows(2).map(|pair| pair[1] - pair[0]).collect();
        assert_eq!(waits[..6], [10, 20, 40, 80, 160, 300]);
    });
}

#[test]
fn the_pull_policy_decides_whether_an_image_is_pulled() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.container("never", "nginx:1.27", json!({"imagePullPolicy": "Never"})).await;
        cluster
            .until("it cannot start", async |cluster| {
                let waiting =
                    &cluster.get("never").await["status"]["containerStatuses"][0]["state"]["waiting"];
                waiting["reason"] == "ErrImageNeverPull"
            })
            .await;
        cluster.container("first", "nginx:1.27", json!({})).await;
        cluster.until_ready("first").await;
        cluster.container("second", "nginx:1.27", json!({})).await;
        cluster.until_ready("second").await;
        let present = "Pulled: Container image \"nginx:1.27\" already present on machine and can be accessed by the pod";
        assert_eq!(cluster.events("second").await[1], present);
        cluster.container("bad", "Nginx", json!({})).await;
        cluster
            .until("the name is refused", async |cluster| {
                let waiting = &cluster.get("bad").await["status"]["containerStatuses"][0]["state"]["waiting"];
                waiting["reason"] == "InvalidImageName"
            })
            .await;
    });
}

#[test]
fn a_shell_image_without_a_command_ends_at_once() {
    test_cluster::run(1, 1, |cluster| async move {
        let spec = json!({
            "restartPolicy": "Never",
            "containers": [{"name": "c", "image": "registry.k8s.io/e2e-test-images/busybox:1.37.0-1"}],
        });
        cluster.pod("job", spec).await;
        let pod = cluster.until_phase("job", "Succeeded").await;
        assert_eq!(pod["status"]["containerStatuses"][0]["state"]["terminated"]["exitCode"], 0);
    });
}

async fn address(cluster: &TestCluster, pod: &str) -> Ipv4Addr {
    cluster.get(pod).await["status"]["podIP"].as_str().unwrap().parse().unwrap()
}

#[test]
fn a_database_needs_its_password_and_opens_its_port() {
    test_cluster::run(1, 1, |cluster| async move {
        for (image, variable, port) in [
            ("postgres", "POSTGRES_PASSWORD", 5432),
            ("mysql", "MYSQL_ROOT_PASSWORD", 3306),
            ("redis", "ANY", 6379),
        ] {
            let probe = json!({"tcpSocket": {"port": port}});
            let settings = json!({"env": [{"name": variable, "value": "x"}], "readinessProbe": probe});
            cluster.container(image, image, settings).await;
            cluster.until_ready(image).await;
            assert_eq!(
                cluster.machine("worker1").http_get(address(&cluster, image).await, port, "/").await,
                None
            );
            assert!(cluster.log(image).contains("the database protocol is not simulated"), "{image}");
        }
        for image in ["postgres", "mysql"] {
            let pod = format!("{image}-without");
            cluster.container(&pod, image, json!({})).await;
            cluster.until_waiting(&pod, "CrashLoopBackOff").await;
            assert!(cluster.log(&pod).contains("Database is uninitialized"), "{image}");
        }
    });
}

#[test]
fn httpd_of_busybox_serves_a_directory() {
    test_cluster::run(1, 1, |cluster| async move {
        let prepare = "mkdir -p /www/empty; echo hello > /www/index.html";
        for (pod, start) in
            [("foreground", "httpd -f -p 8080 -h /www"), ("daemon", "cd /www; httpd -p 8080; sleep 3600")]
        {
            let probe = json!({"httpGet": {"port": 8080}});
            let settings =
                json!({"command": ["sh", "-c", format!("{prepare}; {start}")], "readinessProbe": probe});
            cluster.container(pod, "busybox", settings).await;
            cluster.until_ready(pod).await;
            let (machine, address) = (cluster.machine("worker1"), address(&cluster, pod).await);
            assert_eq!(machine.http_get(address, 8080, "/").await, Some((200, "hello\n".to_owned())));
            assert_eq!(machine.http_get(address, 8080, "/empty/").await.unwrap().0, 404);
        }
        cluster.container("lost", "busybox", json!({"command": ["httpd", "-f", "-h", "/www"]})).await;
        cluster.until_waiting("lost", "CrashLoopBackOff").await;
        assert!(cluster.log("lost").contains("httpd: can't change directory to '/www'"));
    });
}
