//! The kubelet's calls to the plugins of its node, and what faults of the plugins do.

use labkit_cluster::timeline::timeline;
use labkit_cluster::{Cluster, ClusterSpec, Fault, InjectedFault};
use serde_json::{Value, json};

use crate::{create, delete, get, list, readiness, wait, with_cluster};

const DRIVER: &str = "hostpath.csi.k8s.io";

/// A cluster whose only worker has all plugins, and a claim `data` on a volume of the CSI plugin.
struct Test(Cluster);

fn with_plugins(test: impl AsyncFnOnce(Test)) {
    let mut spec = ClusterSpec::whole(1, 1);
    spec.nodes.as_mut().unwrap().plugins = ["cri", "cni", "csi", "devicePlugin"].map(str::to_owned).into();
    with_cluster(1, spec, |cluster| async move {
        let (modes, size) = (["ReadWriteOnce"], json!({"storage": "1Gi"}));
        let volume = json!({"accessModes": modes, "capacity": size, "csi": {"driver": DRIVER, "volumeHandle": "disk"}});
        create(&cluster, "PersistentVolume", "data", json!({"spec": volume})).await;
        let claim = json!({"accessModes": modes, "resources": {"requests": size}});
        create(&cluster, "PersistentVolumeClaim", "data", json!({"spec": claim})).await;
        // The claim is bound at the next resync of the volume controller.
        wait(20).await;
        test(Test(cluster)).await;
    });
}

impl Test {
    /// Creates a pod with the claim and with devices, and gives it time to start.
    async fn pod(&self, name: &str, devices: u8) {
        let container = json!({"name": "c", "image": "nginx", "resources": {"limits": {"example.com/gpu": devices.to_string()}}});
        let volume = json!({"name": "v", "persistentVolumeClaim": {"claimName": "data"}});
        let spec = json!({"nodeName": "worker1", "containers": [container], "volumes": [volume]});
        create(&self.0, "Pod", name, json!({"spec": spec})).await;
        wait(10).await;
    }

    async fn delete(&self, pod: &str) {
        delete(&self.0, "Pod", pod).await;
        wait(10).await;
    }

    /// Returns null if the pod does not exist.
    async fn phase(&self, pod: &str) -> Value {
        get(&self.0, "Pod", pod).await["status"]["phase"].clone()
    }

    /// Returns the status and the message of the node's condition `Ready`.
    async fn readiness(&self) -> String {
        let ready = readiness(&self.0, "worker1").await;
        format!("{}: {}", ready["status"].as_str().unwrap(), ready["message"].as_str().unwrap())
    }

    async fn devices(&self) -> [Value; 2] {
        let node = get(&self.0, "Node", "worker1").await;
        ["capacity", "allocatable"].map(|field| node["status"][field]["example.com/gpu"].clone())
    }

    async fn expect_event(&self, reason: &str, text: &str) {
        let events = list(&self.0, "Event").await;
        let events = events.iter().filter(|event| event.str_at(&["reason"]) == Some(reason));
        let messages: Vec<&str> = events.map(|event| event.str_at(&["message"]).unwrap()).collect();
        assert!(messages.iter().any(|message| message.contains(text)), "{reason}: {messages:?}");
    }

    async fn inject(&self, fault: fn(String) -> Fault, kind: &str) -> InjectedFault {
        self.0.inject(&fault(format!("{kind}/worker1"))).await.unwrap()
    }

    /// Returns the calls to plugins about a pod.
    fn calls(&self, pod: &str) -> String {
        let all = timeline(self.0.world())
            .into_iter()
            .filter(|entry| entry.fields["pod"] == format!("default/{pod}"));
        let calls = all.filter(|entry| entry.to.starts_with(['c', 'd']) && !entry.kind.ends_with("Response"));
        calls.map(|entry| entry.kind).collect::<Vec<_>>().join(" ")
    }
}

#[test]
fn the_kubelet_calls_the_plugins_for_each_pod() {
    with_plugins(async |test| {
        test.pod("a", 1).await;
        test.pod("b", 1).await;
        test.pod("c", 1).await;
        test.expect_event("UnexpectedAdmissionError", "Requested: 1, Available: 0").await;
        test.delete("a").await;
        test.delete("b").await;
        let life = "RunPodSandbox ADD CreateContainer StartContainer StopContainer StopPodSandbox DEL NodeUnpublishVolume";
        assert_eq!(
            test.calls("a"),
            format!("Allocate NodeStageVolume NodePublishVolume {life} RemovePodSandbox")
        );
        assert_eq!(
            test.calls("b"),
            format!("Allocate NodePublishVolume {life} NodeUnstageVolume RemovePodSandbox")
        );
        test.pod("d", 2).await;
        let power = test.inject(Fault::PowerOff, "node").await;
        power.heal().await.unwrap();
        wait(30).await;
        assert_eq!(test.calls("d").matches("NodeStageVolume NodePublishVolume RunPodSandbox ADD").count(), 2);
        assert!(test.0.inject(&Fault::Partition("cni/worker1 | kubelet/worker1".to_owned())).await.is_err());
    });
}

#[test]
fn a_node_without_its_runtime_is_not_ready() {
    with_plugins(async |test| {
        test.pod("old", 0).await;
        let fault = test.inject(Fault::Kill, "cri").await;
        test.pod("new", 0).await;
        test.expect_event("FailedCreatePodSandBox", "containerd.sock: connect: connection refused").await;
        test.delete("old").await;
        test.expect_event("FailedKillPod", "connection refused").await;
        assert!(test.readiness().await.starts_with("True"));
        wait(15).await;
        assert_eq!(test.readiness().await, "False: container runtime is down");
        assert_eq!([test.phase("old").await, test.phase("new").await], ["Running", "Pending"]);
        fault.heal().await.unwrap();
        wait(20).await;
        assert!(test.readiness().await.starts_with("True"));
        assert_eq!([test.phase("old").await, test.phase("new").await], [Value::Null, json!("Running")]);
    });
}

#[test]
fn pods_wait_for_the_network_plugin() {
    with_plugins(async |test| {
        let fault = test.inject(Fault::Pause, "cni").await;
        test.pod("web", 0).await;
        wait(120).await;
        test.expect_event("FailedCreatePodSandBox", "DeadlineExceeded").await;
        assert!(test.readiness().await.starts_with("True"));
        fault.heal().await.unwrap();
        let fault = test.inject(Fault::Kill, "cni").await;
        let host = json!({"nodeName": "worker1", "hostNetwork": true, "containers": [{"name": "c", "image": "nginx"}]});
        create(&test.0, "Pod", "host", json!({"spec": host})).await;
        test.pod("late", 0).await;
        test.expect_event("NetworkNotReady", "cni plugin not initialized").await;
        assert!(test.readiness().await.starts_with("False: container runtime network not ready"));
        assert_eq!([test.phase("host").await, test.phase("late").await], ["Running", "Pending"]);
        fault.heal().await.unwrap();
        wait(20).await;
        assert_eq!([test.phase("web").await, test.phase("late").await], ["Running", "Running"]);
    });
}

#[test]
fn volumes_and_devices_need_their_plugins() {
    with_plugins(async |test| {
        test.pod("old", 1).await;
        let faults = [test.inject(Fault::Kill, "csi").await, test.inject(Fault::Kill, "devicePlugin").await];
        test.pod("new", 0).await;
        test.expect_event("FailedMount", "not found in the list of registered CSI drivers").await;
        test.pod("trainer", 1).await;
        test.expect_event("UnexpectedAdmissionError", "no healthy devices present").await;
        assert_eq!(test.devices().await, ["2", "0"]);
        test.delete("old").await;
        wait(300).await;
        assert_eq!(test.devices().await, ["0", "0"]);
        assert_eq!([test.phase("old").await, test.phase("new").await], ["Running", "Pending"]);
        for fault in faults {
            fault.heal().await.unwrap();
        }
        wait(70).await;
        assert_eq!(test.devices().await, ["2", "2"]);
        assert_eq!([test.phase("old").await, test.phase("new").await], [Value::Null, json!("Running")]);
    });
}
