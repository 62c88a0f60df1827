//! Pods from their creation to their end.

use std::time::Duration;

use serde_json::{Value, json};

use crate::node::test_cluster::{self, condition, field};

#[test]
fn a_pod_is_scheduled_and_started_with_events() {
    test_cluster::run(1, 3, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        let pod = cluster.get("web").await;
        let node = pod["spec"]["nodeName"].as_str().unwrap().to_owned();
        let events = cluster.events("web").await;
        let expected = [
            &format!("Scheduled: Successfully assigned default/web to {node}"),
            "Pulling: Pulling image \"nginx\"",
            "Pulled: Successfully pulled image \"nginx\" in 1s (1s including waiting). Image size: 72000000 bytes.",
            "Created: Container created",
            "Started: Container started",
        ];
        assert_eq!(events, expected);
        let status = &pod["status"];
        assert_eq!(status["phase"], "Running");
        let number = node.trim_start_matches("worker");
        assert_eq!(status["podIP"], json!(format!("10.244.{number}.2")));
        assert_eq!(status["hostIP"], json!(format!("10.0.0.1{number}")));
        assert_eq!(status["qosClass"], "BestEffort");
        for type_ in ["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"]
        {
            assert_eq!(condition(&pod, type_)["status"], "True", "{type_}");
            assert_eq!(condition(&pod, type_)["reason"], Value::Null, "{type_}");
        }
        let container = &status["containerStatuses"][0];
        assert_eq!(container["image"], "docker.io/library/nginx:latest");
        assert_eq!((&container["restartCount"], &container["started"]), (&json!(0), &json!(true)));
        assert!(container["containerID"].as_str().unwrap().starts_with("containerd://"));
    });
}

#[test]
fn a_starting_pod_is_written_four_times() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        let writes: Vec<String> = ["POST", "PATCH", "PUT", "DELETE"]
            .iter()
            .flat_map(|method| cluster.records(method))
            .filter(|record| field(record, "target").as_str().is_some_and(|target| target.contains("/pods")))
            .map(|record| {
                format!(
                    "{} {} {}",
                    record.from,
                    record.payload.kind(),
                    field(&record, "target").as_str().unwrap()
                )
            })
            .collect();
        let pods = "/api/v1/namespaces/default/pods";
        let expected = [
            format!("kubectl POST {pods}"),
            format!("scheduler/0 POST {pods}/web/binding"),
            format!("kubelet/worker1 PATCH {pods}/web/status"),
            format!("kubelet/worker1 PATCH {pods}/web/status"),
        ];
        assert_eq!(writes, expected);
    });
}

#[test]
fn the_kubelet_calls_the_runtime_in_order() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        let asked: Vec<String> = cluster
            .world
            .trace()
            .records()
            .iter()
            .filter(|record| &*record.from == "kubelet/worker1" && &*record.to == "node/worker1")
            .map(|record| record.payload.kind().to_owned())
            .collect();
        assert_eq!(asked, ["RunPodSandbox", "PullImage", "CreateContainer", "StartContainer"]);
    });
}

#[test]
fn init_containers_run_in_order_before_the_others() {
    test_cluster::run(1, 1, |cluster| async move {
        let init = |name: &str| json!({"name": name, "image": "busybox:1.36", "command": ["sleep", "5"]});
        let spec = json!({"initContainers": [init("i1"), init("i2")], "containers": [{"name": "c", "image": "nginx:1.27"}]});
        cluster.pod("web", spec).await;
        tokio::time::sleep(Duration::from_secs(3)).await;
        let pod = cluster.get("web").await;
        let initialized = condition(&pod, "Initialized");
        assert_eq!(initialized["reason"], "ContainersNotInitialized");
        assert_eq!(initialized["message"], "containers with incomplete status: [i1 i2]");
        assert_eq!(pod["status"]["containerStatuses"][0]["state"]["waiting"]["reason"], "PodInitializing");
        cluster.until_ready("web").await;
        let started: Vec<Value> =
            cluster.records("StartContainer").iter().map(|record| field(record, "container")).collect();
        assert_eq!(started, ["i1", "i2", "c"]);
        let present = "Pulled: Container image \"busybox:1.36\" already present on machine and can be accessed by the pod";
        cluster.expect_event("web", present).await;
    });
}

#[test]
fn a_finished_pod_succeeds_or_fails() {
    test_cluster::run(1, 1, |cluster| async move {
        let once = |command: &str| {
            let container = json!({"name": "c", "image": "busybox", "command": ["sh", "-c", command]});
            json!({"restartPolicy": "Never", "containers": [container]})
        };
        cluster.pod("good", once("echo hello; sleep 2")).await;
        cluster.pod("bad", once("sleep 2; exit 3")).await;
        let good = cluster.until_phase("good", "Succeeded").await;
        let bad = cluster.until_phase("bad", "Failed").await;
        assert_eq!(condition(&good, "Ready")["reason"], "PodCompleted");
        assert_eq!(condition(&bad, "ContainersReady")["reason"], "PodFailed");
        let end = |pod: &Value| pod["status"]["containerStatuses"][0]["state"]["terminated"].clone();
        assert_eq!((&end(&good)["reason"], &end(&good)["exitCode"]), (&json!("Completed"), &json!(0)));
        assert_eq!((&end(&bad)["reason"], &end(&bad)["exitCode"]), (&json!("Error"), &json!(3)));
        assert_eq!(cluster.log("good"), "hello\n");
        assert!(good["status"]["podIP"].is_string(), "the address stays in the status");
    });
}

#[test]
fn an_unschedulable_pod_is_scheduled_once_a_node_fits() {
    test_cluster::run(1, 3, |cluster| async move {
        let taint = json!({"spec": {"taints": [{"key": "k", "value": "v", "effect": "NoSchedule"}]}});
        cluster.patch_node("worker1", taint).await;
        let large = json!({"resources": {"requests": {"cpu": "3500m"}}});
        for name in ["a", "b", "web"] {
            cluster.container(name, "nginx", large.clone()).await;
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        let expected = "0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 Insufficient cpu. \
                        preemption: 0/3 nodes are available: 1 Preemption is not helpful for scheduling, \
                        2 No preemption victims found for incoming pod.";
        assert_eq!(cluster.events("web").await, [format!("FailedScheduling: {expected}")]);
        let scheduled = condition(&cluster.get("web").await, "PodScheduled");
        assert_eq!((&scheduled["status"], &scheduled["reason"]), (&json!("False"), &json!("Unschedulable")));
        assert_eq!(scheduled["message"], expected);
        cluster.delete("a", None).await;
        cluster.until_ready("web").await;
        let scheduled = condition(&cluster.get("web").await, "PodScheduled");
        assert_eq!((&scheduled["status"], &scheduled["message"]), (&json!("True"), &Value::Null));
    });
}

#[test]
fn a_cordoned_node_gets_no_pods() {
    test_cluster::run(1, 2, |cluster| async move {
        cluster.patch_node("worker1", json!({"spec": {"unschedulable": true}})).await;
        for name in ["a", "b", "c"] {
            cluster.start(name, "nginx", json!({})).await;
            assert_eq!(cluster.get(name).await["spec"]["nodeName"], "worker2");
        }
        cluster.patch_node("worker2", json!({"spec": {"unschedulable": true}})).await;
        cluster.container("d", "nginx", json!({})).await;
        tokio::time::sleep(Duration::from_secs(5)).await;
        let message = cluster.decision("d").unwrap().message;
        assert!(message.starts_with("0/2 nodes are available: 2 node(s) were unschedulable."), "{message}");
    });
}

#[test]
fn the_scheduler_ignores_pods_of_other_schedulers_and_bound_pods() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.pod("mine", json!({"schedulerName": "mine"})).await;
        cluster.pod("placed", json!({"nodeName": "worker1"})).await;
        cluster.until_ready("placed").await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(cluster.get("mine").await["spec"]["nodeName"], Value::Null);
        assert_eq!(cluster.events("mine").await, [""; 0]);
        assert_eq!(cluster.decision("placed"), None);
    });
}

#[test]
fn the_kubelet_corrects_a_condition_that_another_client_wrote() {
    test_cluster::run(1, 1, |cluster| async move {
        cluster.start("web", "nginx", json!({})).await;
        let unready = json!({"status": {"conditions": [{"type": "Ready", "status": "False"}]}});
        let pods = cluster.client.api::<k8s_openapi::api::core::v1::Pod>();
        pods.patch("default", "web", Some("status"), unready).await.unwrap();
        cluster.until_condition("web", "Ready", "True").await;
    });
}
