//! Tests of complete clusters in virtual pace: start, faults, healing, determinism.

mod control_plane;
mod extension_server;
mod large;
mod metrics;
mod network;
mod node_plugins;
#[cfg(target_os = "linux")]
mod ports;

use std::time::Duration;

use labkit_api::{GroupVersionKind, Object, Resource, Scope};
use labkit_client::ListParams;
use labkit_cluster::spec::{ApiServerSpec, EtcdSpec};
use labkit_cluster::timeline::timeline;
use labkit_cluster::{Cluster, ClusterSpec, Fault};
use labkit_etcd::{PutRequest, RangeRequest};
use labkit_sim::{ComponentState, Pace, World, run};
use serde_json::json;

fn resource(group: &str, kind: &str, plural: &str) -> Resource {
    Resource {
        gvk: GroupVersionKind::new(group, "v1", kind),
        plural: plural.to_owned(),
        scope: if matches!(kind, "Node" | "ClusterRole") { Scope::Cluster } else { Scope::Namespaced },
    }
}

fn only_etcd(members: u8) -> ClusterSpec {
    ClusterSpec { etcd: Some(EtcdSpec { members, ..EtcdSpec::default() }), ..ClusterSpec::default() }
}

fn deployment(name: &str, replicas: i64) -> Object {
    Object::from_value(json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "namespace": "default"},
        "spec": {
            "replicas": replicas, "selector": {"matchLabels": {"app": name}},
            "template": {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "c", "image": "nginx"}]}},
        },
    }))
    .unwrap()
}

/// Waits until the Deployment has this number of ready replicas.
async fn ready(world: &World, cluster: &Cluster, name: &str, replicas: i64) {
    let deployments = resource("apps", "Deployment", "deployments");
    let client = cluster.client("test").unwrap();
    let waiting = async {
        loop {
            let object = client.get(&deployments, "default", name).await.unwrap();
            if object.i64_at(&["status", "readyReplicas"]) == Some(replicas) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    let waited = tokio::time::timeout(Duration::from_secs(120), waiting).await;
    assert!(waited.is_ok(), "{name} is not ready at {:?}", world.clock().elapsed());
}

#[test]
fn a_deployment_runs_on_a_complete_cluster() {
    run(Pace::Virtual, 1, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(3, 3)).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        client.create(&resource("apps", "Deployment", "deployments"), &deployment("web", 3)).await.unwrap();
        ready(&world, &cluster, "web", 3).await;
        let pods = client.list(&resource("", "Pod", "pods"), &ListParams::default()).await.unwrap();
        let nodes: std::collections::BTreeSet<_> =
            pods.items.iter().map(|pod| pod.str_at(&["spec", "nodeName"])).collect();
        assert_eq!(nodes.len(), 3, "one on each node");
        assert_eq!(world.bugs(), Vec::<String>::new());
    });
}

#[test]
fn a_deployment_survives_the_failure_of_api_servers() {
    run(Pace::Virtual, 1, |world| async move {
        let mut spec = ClusterSpec::whole(1, 2);
        spec.api_server = Some(ApiServerSpec { replicas: 3, ..ApiServerSpec::default() });
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        let deployments = resource("apps", "Deployment", "deployments");
        for index in 0..3 {
            let killed = cluster.inject(&Fault::Kill(format!("apiServer/{index}"))).await.unwrap();
            let name = format!("web{index}");
            client.create(&deployments, &deployment(&name, 3)).await.unwrap();
            ready(&world, &cluster, &name, 3).await;
            tokio::time::sleep(Duration::from_secs(30)).await;
            let endpoints = resource("", "Endpoints", "endpoints");
            let living = client.get(&endpoints, "default", "kubernetes").await.unwrap();
            let living = living.rest["subsets"][0]["addresses"].as_array().unwrap().len();
            assert_eq!(living, 2, "the endpoints follow");
            killed.heal().await.unwrap();
        }
    });
}

#[test]
fn a_pod_runs_where_its_local_volume_is() {
    run(Pace::Virtual, 1, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 3)).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        let create = async |group: &str, kind: &str, plural: &str, object: serde_json::Value| {
            let mut resource = resource(group, kind, plural);
            if matches!(kind, "StorageClass" | "PersistentVolume") {
                resource.scope = Scope::Cluster;
            }
            let mut object = object;
            object["apiVersion"] = json!(resource.gvk.api_version());
            object["kind"] = json!(kind);
            client.create(&resource, &Object::from_value(object).unwrap()).await.unwrap();
        };
        create(
            "storage.k8s.io",
            "StorageClass",
            "storageclasses",
            json!({
                "metadata": {"name": "local"}, "provisioner": "kubernetes.io/no-provisioner",
                "volumeBindingMode": "WaitForFirstConsumer",
            }),
        )
        .await;
        cluster.machine("worker2").unwrap().write_file("/mnt/disk/data", "").unwrap();
        let on_worker2 = json!({"key": "kubernetes.io/hostname", "operator": "In", "values": ["worker2"]});
        create("", "PersistentVolume", "persistentvolumes", json!({
            "metadata": {"name": "disk"},
            "spec": {"storageClassName": "local", "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"},
                "local": {"path": "/mnt/disk"},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [on_worker2]}]}}},
        }))
        .await;
        create(
            "",
            "PersistentVolumeClaim",
            "persistentvolumeclaims",
            json!({
                "metadata": {"name": "data", "namespace": "default"},
                "spec": {"storageClassName": "local", "accessModes": ["ReadWriteOnce"],
                    "resources": {"requests": {"storage": "1Gi"}}},
            }),
        )
        .await;
        create(
            "",
            "Pod",
            "pods",
            json!({
                "metadata": {"name": "db", "namespace": "default"},
                "spec": {"containers": [{"name": "c", "image": "nginx"}],
                    "volumes": [{"name": "v", "persistentVolumeClaim": {"claimName": "data"}}]},
            }),
        )
        .await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        let pod = client.get(&resource("", "Pod", "pods"), "default", "db").await.unwrap();
        assert_eq!(pod.str_at(&["spec", "nodeName"]), Some("worker2"));
        assert_eq!(pod.str_at(&["status", "phase"]), Some("Running"));
        let claims = resource("", "PersistentVolumeClaim", "persistentvolumeclaims");
        let claim = client.get(&claims, "default", "data").await.unwrap();
        assert_eq!(claim.str_at(&["status", "phase"]), Some("Bound"));
        assert_eq!(claim.str_at(&["spec", "volumeName"]), Some("disk"));
        let decision = cluster.scheduler_decision("default", "db").unwrap();
        let reasons: Vec<_> = decision.nodes.iter().filter_map(|node| node.filtered_by.as_ref()).collect();
        assert_eq!(reasons.len(), 2);
        assert!(reasons.iter().all(|filter| filter.plugin == "VolumeBinding"), "{reasons:?}");
    });
}

#[test]
fn only_the_named_components_are_started() {
    run(Pace::Virtual, 1, |world| async move {
        let cluster = Cluster::boot(&world, &only_etcd(3)).await.unwrap();
        assert!(cluster.client("kubectl").is_none());
        let targets: Vec<String> = cluster.targets().iter().map(ToString::to_string).collect();
        assert_eq!(targets, ["etcd/etcd1", "etcd/etcd2", "etcd/etcd3"]);
        let error = cluster.inject(&Fault::Kill("scheduler".to_owned())).await.unwrap_err();
        let text = "there is no scheduler here; there are etcd/leader, etcd/etcd1, etcd/etcd2, etcd/etcd3";
        assert_eq!(error.to_string(), text);
    });
}

#[test]
fn healing_restarts_a_killed_leader() {
    run(Pace::Virtual, 3, |world| async move {
        let cluster = Cluster::boot(&world, &only_etcd(3)).await.unwrap();
        let before = cluster.etcd().leader().unwrap();
        let crash = cluster.inject(&Fault::Kill("etcd/leader".to_owned())).await.unwrap();
        assert_eq!(crash.target, format!("etcd/{before}"));
        tokio::time::sleep(Duration::from_secs(3)).await;
        assert_ne!(cluster.etcd().leader().unwrap(), before);
        crash.heal().await.unwrap();
        let states: Vec<ComponentState> =
            cluster.components().iter().map(|component| component.state).collect();
        assert_eq!(states, [ComponentState::Running; 3]);
    });
}

#[test]
fn the_minority_of_a_partition_cannot_write() {
    run(Pace::Virtual, 5, |world| async move {
        let cluster = Cluster::boot(&world, &only_etcd(3)).await.unwrap();
        let cut = cluster.inject(&Fault::Partition("etcd1 | etcd2, etcd3".to_owned())).await.unwrap();
        tokio::time::sleep(Duration::from_secs(5)).await;
        let minority = cluster.etcd().client_of_member("test", "etcd1");
        assert!(minority.put(PutRequest::new("a", "1")).await.is_err());
        cluster.etcd().client_of_member("test", "etcd2").put(PutRequest::new("b", "1")).await.unwrap();
        cut.heal().await.unwrap();
        tokio::time::sleep(Duration::from_secs(5)).await;
        assert_eq!(minority.range(RangeRequest::key("b")).await.unwrap().kvs.len(), 1);
    });
}

#[test]
fn pods_are_created_after_the_controller_manager_restarts() {
    run(Pace::Virtual, 2, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 1)).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        cluster.stop("controllerManager").await.unwrap();
        client.create(&resource("apps", "Deployment", "deployments"), &deployment("web", 2)).await.unwrap();
        tokio::time::sleep(Duration::from_secs(30)).await;
        let pods = client.list(&resource("", "Pod", "pods"), &ListParams::default()).await.unwrap();
        assert_eq!(pods.items.len(), 0);
        cluster.start("controllerManager").await.unwrap();
        ready(&world, &cluster, "web", 2).await;
        assert!(
            cluster.start("controllerManager").await.unwrap_err().to_string().contains("is already running")
        );
    });
}

#[test]
fn a_restarted_api_server_has_all_objects() {
    run(Pace::Virtual, 2, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 1)).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        client.create(&resource("apps", "Deployment", "deployments"), &deployment("web", 1)).await.unwrap();
        ready(&world, &cluster, "web", 1).await;
        cluster.stop("apiServer").await.unwrap();
        let error =
            client.get(&resource("apps", "Deployment", "deployments"), "default", "web").await.unwrap_err();
        assert!(error.to_string().contains("connection refused"), "{error}");
        tokio::time::sleep(Duration::from_secs(5)).await;
        cluster.start("apiServer").await.unwrap();
        client.create(&resource("apps", "Deployment", "deployments"), &deployment("shop", 1)).await.unwrap();
        ready(&world, &cluster, "shop", 1).await;
    });
}

#[test]
fn a_node_without_power_is_not_ready_until_it_returns() {
    run(Pace::Virtual, 2, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 2)).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        let nodes = resource("", "Node", "nodes");
        let status = async |name: &str| {
            let node = client.get(&nodes, "", name).await.unwrap();
            let conditions = node.at(&["status", "conditions"]).unwrap().as_array().unwrap().clone();
            let ready = conditions.into_iter().find(|condition| condition["type"] == "Ready").unwrap();
            ready["status"].as_str().unwrap().to_owned()
        };
        let fault = cluster.inject(&Fault::PowerOff("node/worker2".to_owned())).await.unwrap();
        tokio::time::sleep(Duration::from_secs(30)).await;
        assert_eq!(status("worker2").await, "True", "nobody has noticed yet");
        tokio::time::sleep(Duration::from_secs(30)).await;
        assert_eq!(status("worker2").await, "Unknown");
        assert_eq!(status("worker1").await, "True");
        fault.heal().await.unwrap();
        tokio::time::sleep(Duration::from_secs(15)).await;
        assert_eq!(status("worker2").await, "True");
    });
}

#[test]
fn pods_leave_a_node_that_is_full_or_shuts_down() {
    let node = || "node/worker2".to_owned();
    for (fault, reason) in [
        (Fault::FullDisk(node()), "Evicted"),
        (Fault::FullMemory(node()), "Evicted"),
        (Fault::ShutDown(node()), "Terminated"),
    ] {
        run(Pace::Virtual, 2, |world| async move {
            let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 2)).await.unwrap();
            let client = cluster.client("kubectl").unwrap();
            client
                .create(&resource("apps", "Deployment", "deployments"), &deployment("web", 2))
                .await
                .unwrap();
            ready(&world, &cluster, "web", 2).await;
            let injected = cluster.inject(&fault).await.unwrap();
            assert!(!injected.is_over());
            tokio::time::sleep(Duration::from_secs(40)).await;
            let pods = client.list(&resource("", "Pod", "pods"), &ListParams::default()).await.unwrap();
            let of = |pod: &Object, path: &[&str]| pod.str_at(path).unwrap_or_default().to_owned();
            let row = |pod: &Object| of(pod, &["spec", "nodeName"]) + &of(pod, &["status", "reason"]);
            let mut rows: Vec<String> = pods.items.iter().map(row).collect();
            rows.sort();
            assert_eq!(rows, ["worker1", "worker1", &format!("worker2{reason}")], "{fault:?}");
            let is_on = raw(&cluster, "/api/v1/nodes/worker2/proxy/configz").await.is_ok();
            assert_eq!(is_on, reason == "Evicted");
            injected.heal().await.unwrap();
            tokio::time::sleep(Duration::from_secs(330)).await;
            let node = raw(&cluster, "/api/v1/nodes/worker2").await.unwrap();
            assert!(node["spec"]["taints"].as_array().is_none_or(Vec::is_empty), "{node}");
            assert_eq!(world.bugs(), Vec::<String>::new());
        });
    }
}

#[test]
fn the_proxy_of_a_node_reaches_its_kubelet() {
    run(Pace::Virtual, 1, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 1)).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        client.create(&resource("apps", "Deployment", "deployments"), &deployment("web", 2)).await.unwrap();
        ready(&world, &cluster, "web", 2).await;
        let get = async |path: &str| {
            let (code, body) =
                client.raw(http::Method::GET, &format!("/api/v1/nodes/{path}"), None).await.unwrap();
            (code, String::from_utf8_lossy(&body).into_owned())
        };
        for (path, code, part) in [
            ("worker1/proxy/healthz", 200, "ok"),
            ("worker1:10250/proxy/pods", 200, "\"generateName\":\"web-"),
            ("worker1/proxy/configz", 200, "\"maxPods\":110"),
            ("worker1/proxy/metrics", 200, "kubelet_running_pods 2\n"),
            ("worker1/proxy/metrics/resource", 200, "node_memory_working_set_bytes 379584512\n"),
            ("worker1/proxy/metrics/cadvisor", 200, "container_memory_working_set_bytes{container=\"c\""),
            ("worker1/proxy/logs/pods/", 200, ">default_web-"),
            ("worker1/proxy/nothing", 404, "404 page not found"),
            ("worker9/proxy/healthz", 404, "not found"),
        ] {
            let answer = get(path).await;
            assert!(answer.0 == code && answer.1.contains(part), "{path}: {answer:?}");
        }
        let summary = raw(&cluster, "/api/v1/nodes/worker1/proxy/stats/summary").await.unwrap();
        assert_eq!(summary["pods"][1]["containers"][0]["memory"]["workingSetBytes"], 6 << 20);
        assert_eq!(summary["node"]["runtime"]["imageFs"]["usedBytes"], 72_000_000);
        cluster.stop("kubelet/worker1").await.unwrap();
        let (code, why) = get("worker1/proxy/healthz").await;
        assert!(code == 503 && why.contains("10.0.0.11:10250: connect: connection refused"), "{why}");
    });
}

#[test]
fn the_same_seed_gives_the_same_timeline() {
    let play = |seed| {
        run(Pace::Virtual, seed, |world| async move {
            let cluster = Cluster::boot(&world, &ClusterSpec::whole(3, 2)).await.unwrap();
            let client = cluster.client("kubectl").unwrap();
            client
                .create(&resource("apps", "Deployment", "deployments"), &deployment("web", 3))
                .await
                .unwrap();
            ready(&world, &cluster, "web", 3).await;
            let _fault = cluster.inject(&Fault::Kill("etcd/leader".to_owned())).await.unwrap();
            tokio::time::sleep(Duration::from_secs(20)).await;
            serde_json::to_string(&timeline(&world)).unwrap()
        })
    };
    let first = play(11);
    for _ in 0..3 {
        assert_eq!(play(11), first);
    }
    assert_ne!(play(12), first);
}

/// Reads one channel of an exec connection to its end.
async fn read_channel(pipe: &mut labkit_client::Pipe, channel: u8) -> String {
    let mut text = String::new();
    while let Some(message) = pipe.receiver.recv().await {
        if message[0] == channel {
            text.push_str(&String::from_utf8_lossy(&message[1..]));
        }
    }
    text
}

#[test]
fn an_exec_stream_passes_the_kubelet_and_its_link() {
    run(Pace::Virtual, 1, |world| async move {
        let cluster = Cluster::boot(&world, &ClusterSpec::whole(1, 1)).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        client.create(&resource("apps", "Deployment", "deployments"), &deployment("web", 1)).await.unwrap();
        ready(&world, &cluster, "web", 1).await;
        let pods = client.list(&resource("", "Pod", "pods"), &ListParams::default()).await.unwrap();
        let pod = pods.items[0].metadata.name.clone();
        let exec = async |command: &str| {
            let words: Vec<String> = command.split(' ').map(|word| format!("command={word}")).collect();
            let target = format!(
                "/api/v1/namespaces/default/pods/{pod}/exec?{}&stdin=true&stdout=true&stderr=true",
                words.join("&")
            );
            client.upgrade(&target, "v5.channel.k8s.io").await.unwrap()
        };
        let mut echo = exec("echo hi").await;
        assert_eq!(read_channel(&mut echo, 1).await, "hi\n");

        let mut cat = exec("cat").await;
        let link = Fault::Partition("apiServer/0 | kubelet/worker1".to_owned());
        let fault = cluster.inject(&link).await.unwrap();
        let before = world.clock().elapsed();
        let mut cut = exec("echo hi").await;
        let why = read_channel(&mut cut, 3).await;
        assert!(why.contains("dial tcp 10.0.0.11:10250: i/o timeout"), "{why}");
        assert_eq!((world.clock().elapsed() - before).as_secs(), 30);
        fault.heal().await.unwrap();
        cat.sender.send("\x00late".into()).await.unwrap();
        cat.sender.send(vec![0xff, 0].into()).await.unwrap();
        assert_eq!(read_channel(&mut cat, 1).await, "late");

        let mut sleep = exec("sleep 1000").await;
        let fault = cluster.inject(&Fault::Kill("kubelet/worker1".to_owned())).await.unwrap();
        let why = read_channel(&mut sleep, 3).await;
        assert!(why.contains("connection reset by peer"), "{why}");
        let why = read_channel(&mut exec("true").await, 3).await;
        assert!(why.contains("dial tcp 10.0.0.11:10250: connect: connection refused"), "{why}");
        let log = format!("/api/v1/namespaces/default/pods/{pod}/log");
        let (code, log) = client.raw(http::Method::GET, &log, None).await.unwrap();
        let log = String::from_utf8_lossy(&log).into_owned();
        assert!(
            code == 500 && log.contains("Get \\\"https://10.0.0.11:10250/containerLogs/default/"),
            "{log}"
        );
        fault.heal().await.unwrap();
        let fault = cluster.inject(&Fault::PowerOff("node/worker1".to_owned())).await.unwrap();
        let why = read_channel(&mut exec("true").await, 3).await;
        assert!(why.contains("connect: no route to host"), "{why}");
        fault.heal().await.unwrap();
        assert_eq!(world.bugs(), Vec::<String>::new());
    });
}

/// Returns the response to a GET request, or its status code if it is not 200.
async fn raw(cluster: &Cluster, target: &str) -> Result<serde_json::Value, u16> {
    let client = cluster.client("test").unwrap();
    let (code, body) = client.raw(http::Method::GET, target, None).await.unwrap();
    if code == 200 { Ok(serde_json::from_slice(&body).unwrap()) } else { Err(code) }
}

#[test]
fn with_node_and_rbac_no_request_of_a_component_is_denied() {
    run(Pace::Virtual, 1, |world| async move {
        let mut spec = ClusterSpec::whole(1, 2);
        let flags = [("authorization-mode", "Node,RBAC"), ("enable-admission-plugins", "NodeRestriction")];
        let flags = flags.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        spec.api_server = Some(ApiServerSpec { flags, ..ApiServerSpec::default() });
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        let deployments = resource("apps", "Deployment", "deployments");
        client.create(&deployments, &deployment("web", 3)).await.unwrap();
        ready(&world, &cluster, "web", 3).await;
        let roles = resource("rbac.authorization.k8s.io", "ClusterRole", "clusterroles");
        let view = client.get(&roles, "", "view").await.unwrap();
        assert_eq!(view.rest["rules"].as_array().unwrap().len(), 12, "a controller has collected them");
        client.delete(&deployments, "default", "web", &Default::default()).await.unwrap();
        tokio::time::sleep(Duration::from_secs(90)).await;
        let pods = client.list(&resource("", "Pod", "pods"), &ListParams::default()).await.unwrap();
        assert_eq!(pods.items.len(), 0);
        let records = world.trace().records();
        let refused: Vec<String> = records
            .iter()
            .map(|record| record.payload.fields().to_string())
            .filter(|payload| payload.contains("\"code\":403"))
            // Upstream denies these as well: a deleted pod is no longer associated with a node.
            .filter(|payload| !(payload.contains("/pods/web-") && payload.contains("\"GET\"")))
            .collect();
        assert_eq!(refused, [""; 0]);
        let users: std::collections::BTreeSet<String> = records
            .iter()
            .filter_map(|record| Some(record.payload.fields()["user"].as_str()?.to_owned()))
            .filter(|user| user.starts_with("system:serviceaccount:"))
            .collect();
        assert!(users.contains("system:serviceaccount:kube-system:replicaset-controller"), "{users:?}");
    });
}

#[test]
fn the_load_balancer_avoids_a_paused_api_server() {
    run(Pace::Virtual, 1, |world| async move {
        let mut spec = ClusterSpec::whole(1, 1);
        spec.api_server = Some(ApiServerSpec { replicas: 3, ..ApiServerSpec::default() });
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        let client = cluster.client("kubectl").unwrap().with_timeout(Duration::from_secs(1));
        let nodes = resource("", "Node", "nodes");
        let failures = async || {
            let mut failures = 0;
            for _ in 0..9 {
                failures += usize::from(client.get(&nodes, "", "worker1").await.is_err());
            }
            failures
        };
        let paused = cluster.inject(&Fault::Pause("apiServer/1".to_owned())).await.unwrap();
        let failed = failures().await;
        // Requests of controllers also take turns at the load balancer.
        assert!((1..=5).contains(&failed), "some of 9 requests wait for the one that is paused: {failed}");
        tokio::time::sleep(Duration::from_secs(15)).await;
        assert_eq!(failures().await, 0);
        paused.heal().await.unwrap();
        tokio::time::sleep(Duration::from_secs(15)).await;
        let before = world.trace().last_id();
        assert_eq!(failures().await, 0);
        let asked = world.trace().since(before);
        assert!(asked.iter().any(|record| record.to.as_ref() == "apiServer/1"), "it serves again");
    });
}

#[test]
fn dependents_are_collected_if_their_owner_was_replaced_between_two_lists() {
    run(Pace::Virtual, 1, |world| async move {
        let mut spec = ClusterSpec::whole(1, 1);
        spec.controller_manager.as_mut().unwrap().flags.insert("leader-elect".to_owned(), "false".to_owned());
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        let (client, deployments) =
            (cluster.client("kubectl").unwrap(), resource("apps", "Deployment", "deployments"));
        // A restart ends all watches, and the server forgets the changes before it.
        let restart = async || {
            cluster.inject(&Fault::Kill("apiServer/0".to_owned())).await.unwrap().heal().await.unwrap()
        };
        client.create(&deployments, &deployment("web", 1)).await.unwrap();
        ready(&world, &cluster, "web", 1).await;

        let paused = cluster.inject(&Fault::Pause("controllerManager/0".to_owned())).await.unwrap();
        restart().await;
        client.delete(&deployments, "default", "web", &Default::default()).await.unwrap();
        client.create(&deployments, &deployment("web", 0)).await.unwrap();
        restart().await;
        paused.heal().await.unwrap();
        tokio::time::sleep(Duration::from_secs(90)).await;
        let pods = client.list(&resource("", "Pod", "pods"), &ListParams::default()).await.unwrap();
        assert_eq!(pods.items.len(), 0);
    });
}
