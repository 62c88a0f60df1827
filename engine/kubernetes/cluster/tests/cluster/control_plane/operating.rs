//! What operators do on a node: etcd's backup and restore, and the kubelet's configuration.

use labkit_cluster::Cluster;

use super::{MANIFESTS, TLS, log, on_node, run, spec};
use crate::{RBAC, wait, with_cluster, with_flags};

async fn deployments(cluster: &Cluster, node: &str) -> String {
    on_node(cluster, node, "kubectl get deployments --no-headers | awk '{print $1, $2}'").await
}

/// Saves a snapshot with the Deployment `old`, and then replaces that with `new`. Returns the old pods.
async fn save_and_change(cluster: &Cluster, node: &str) -> String {
    on_node(cluster, node, "kubectl create deployment old --image=nginx").await;
    wait(5).await;
    let pods = on_node(cluster, node, "kubectl get pods -o name").await;
    let save = format!("etcdctl {TLS} snapshot save /opt/backup.db");
    assert_eq!(on_node(cluster, node, &save).await, "Snapshot saved at /opt/backup.db\n");
    on_node(cluster, node, "kubectl delete deployment old; kubectl create deployment new --image=nginx")
        .await;
    wait(5).await;
    pods
}

#[test]
fn etcd_runs_with_the_data_directory_of_its_manifest() {
    run(1, |cluster| async move {
        let master = async |command: &str| on_node(&cluster, "master", command).await;
        let pods = save_and_change(&cluster, "master").await;
        assert!(
            master("etcdutl --write-out=table snapshot status /opt/backup.db").await.contains("TOTAL KEYS")
        );
        assert!(master("etcdctl snapshot status /var/lib/etcd/member/snap/db").await.contains("labkit: "));
        let restore = "etcdutl --data-dir /var/lib/restored snapshot restore /opt/backup.db";
        assert!(master(restore).await.contains("restored snapshot"));
        assert!(master(restore).await.contains("not empty"));
        let switch = async |from: &str, to: &str| {
            master(&format!("sed -i 's#{from}$#{to}#' {MANIFESTS}/etcd.yaml")).await;
            wait(60).await;
            deployments(&cluster, "master").await
        };
        assert_eq!(switch("path: /var/lib/etcd", "path: /var/lib/restored").await, "old 1/1\n");
        assert_eq!(master("kubectl get pods -o name").await, pods);
        assert!(log(&cluster, "etcd").contains("labkit: /var/lib/etcd has other data"));
        assert_eq!(on_node(&cluster, "worker1", "crictl pods | grep -o 'old-\\|new-'").await, "old-\n");
        assert_eq!(switch("path: /var/lib/restored", "path: /var/lib/etcd").await, "new 1/1\n");
        // The usual mistake: the flag names a directory that the container does not have.
        assert!(!switch("dir=/var/lib/etcd", "dir=/var/lib/restored").await.contains("1/1"));
        assert!(log(&cluster, "etcd").contains("the store is empty"));
        assert_eq!(switch("dir=/var/lib/restored", "dir=/var/lib/etcd").await, "new 1/1\n");
    });
}

#[test]
fn etcdctl_on_a_node_keeps_bytes_that_are_not_text() {
    run(1, |cluster| async move {
        let command = format!(
            "echo mnXT | base64 -d | etcdctl {TLS} put key; etcdctl {TLS} get key --print-value-only | base64"
        );
        assert_eq!(on_node(&cluster, "master", &command).await, "OK\nmnXTCg==\n");
    });
}

#[test]
fn several_members_are_restored_only_together() {
    run(3, |cluster| async move {
        save_and_change(&cluster, "master1").await;
        let encoded = on_node(&cluster, "master1", "base64 /opt/backup.db").await;
        let stop = format!("mv {MANIFESTS}/etcd.yaml /root");
        let start = format!("mv /root/etcd.yaml {MANIFESTS}");
        let restore = "base64 -d /opt/text > /opt/db; rm -r /var/lib/etcd; etcdctl snapshot restore /opt/db --data-dir /var/lib/etcd";
        for (node, restarts) in [("master1", true), ("master2", false), ("master3", false)] {
            cluster.machine(node).unwrap().write_file("/opt/text", &encoded).unwrap();
            on_node(&cluster, node, &stop).await;
            wait(3).await;
            assert!(on_node(&cluster, node, restore).await.contains("restored snapshot"));
            if restarts {
                on_node(&cluster, node, &start).await;
                wait(3).await;
                let said = on_node(&cluster, node, "cat /var/log/containers/etcd-*").await;
                assert!(said.contains("labkit: etcd2 runs with other data"), "{said}");
            }
        }
        for node in ["master2", "master3"] {
            on_node(&cluster, node, &start).await;
        }
        wait(60).await;
        assert_eq!(deployments(&cluster, "master1").await, "old 1/1\n");
        assert!(cluster.etcd().members().iter().all(|member| member.revision > 1_000_000_000));
    });
}

#[test]
fn a_lost_member_is_replaced() {
    run(3, |cluster| async move {
        on_node(
            &cluster,
            "master3",
            &format!("mv {MANIFESTS}/etcd.yaml /root; sleep 5; rm -r /var/lib/etcd"),
        )
        .await;
        let replace = format!(
            "sleep 10; etcdctl {TLS} member remove $(etcdctl {TLS} member list | grep etcd3 | cut -d, -f1); \
             sleep 10; etcdctl {TLS} member add etcd3 --peer-urls=https://etcd3:2380"
        );
        assert!(on_node(&cluster, "master1", &replace).await.contains("added to cluster"));
        let join = "/initial-cluster-state/d; s/^    - etcd$/&\\n    - --initial-cluster-state=existing/";
        on_node(&cluster, "master3", &format!("sed '{join}' /root/etcd.yaml > {MANIFESTS}/etcd.yaml")).await;
        wait(60).await;
        let health = on_node(&cluster, "master3", &format!("etcdctl {TLS} endpoint health")).await;
        assert!(health.contains("is healthy"), "{health}");
        assert!(cluster.etcd().members().iter().all(|member| (1..1_000_000).contains(&member.revision)));
    });
}

#[test]
fn a_pod_gets_pull_secrets_linked_files_and_its_own_resources() {
    run(1, |cluster| async move {
        let script = r#"
            kubectl patch sa default -p '{"imagePullSecrets": [{"name": "key"}]}'
            kubectl run a --image=nginx --overrides '{"spec": {"resources": {"limits": {"cpu": 1, "memory": "1Gi"}}}}'
            kubectl run b --image=nginx --overrides '{"spec": {"resources": {"requests": {"cpu": 99}}}}'
            sleep 10
            kubectl get pods -o jsonpath='{range .items[*]}{.spec.imagePullSecrets[0].name} {.status.qosClass} {.status.phase},{end}'
            kubectl exec a -- cat /sys/fs/cgroup/memory.max
            kubectl exec a -- ls -l /var/run/secrets/kubernetes.io/serviceaccount"#;
        let said = on_node(&cluster, "master", script).await;
        assert!(said.contains("key Guaranteed Running,key Burstable Pending,1073741824\n"), "{said}");
        assert!(said.contains("token -> ..data/token"), "{said}");
        let script = r#"
            kubectl patch pod a --subresource resize -p '{"spec": {"resources": {"limits": {"cpu": 2}, "requests": {"cpu": 2}}}}'
            sleep 5; kubectl exec a -- cat /sys/fs/cgroup/cpu.max"#;
        assert_eq!(on_node(&cluster, "master", script).await.lines().last(), Some("200000 100000"));
    });
}

#[test]
fn a_node_says_what_it_lacks() {
    run(1, |cluster| async move {
        for command in
            ["sysctl -a", "crictl pull nginx", "wget http://example.org", "curl https://example.com/a"]
        {
            let said = on_node(&cluster, "worker1", command).await;
            assert!(said.contains("labkit: "), "{command}: {said}");
        }
        assert!(on_node(&cluster, "worker1", "wget http://web.default").await.contains("/etc/hosts"));
    });
}

#[test]
fn an_extended_resource_in_the_capacity_becomes_allocatable() {
    run(1, |cluster| async move {
        let add = async |amount: &str| {
            let patch = format!(r#"{{"status": {{"capacity": {{"example.com/dongle": "{amount}"}}}}}}"#);
            on_node(
                &cluster,
                "master",
                &format!("kubectl patch node worker1 --subresource status -p '{patch}'"),
            )
            .await
        };
        assert!(add("4.5").await.contains("must be an integer"));
        assert!(add("4").await.contains("labkit: the allocatable amount of example.com/dongle"));
        wait(320).await;
        let shown = "kubectl get node worker1 -o jsonpath={.status.allocatable}";
        assert!(on_node(&cluster, "master", shown).await.contains(r#""example.com/dongle":"4""#));
    });
}

#[test]
fn the_kubelet_reads_its_unit_and_its_configuration_when_it_starts() {
    run(1, |cluster| async move {
        let worker = async |command: &str| on_node(&cluster, "worker1", command).await;
        let restart = async |change: &str| {
            let said =
                worker(&format!("{change}; systemctl restart kubelet; systemctl is-active kubelet")).await;
            wait(1).await;
            said + &worker("journalctl -u kubelet | tail -n 20").await
        };
        let file = "/var/lib/kubelet/config.yaml";
        let said = restart(&format!("echo 'maxPods: few' >> {file}")).await;
        assert!(
            said.starts_with("activating\n") && said.contains("failed to load kubelet config file"),
            "{said}"
        );
        let pod =
            "{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: c, image: nginx}]}}";
        worker(&format!("echo '{pod}' > /opt/a.yaml; sed -i 's/few/7/; s#{MANIFESTS}#/opt#' {file}")).await;
        wait(15).await;
        let get = "kubectl get node worker1 -o jsonpath='{.status.capacity.pods} '; kubectl get pods -o name";
        assert_eq!(on_node(&cluster, "master", get).await, "7 pod/a-worker1\n");
        let said = restart("sed -i s#/usr/bin#/usr/local/bin# /etc/systemd/system/kubelet.service").await;
        assert!(said.contains("to reload units.\nactive\n"), "{said}");
        let said = restart("systemctl daemon-reload; systemctl enable kubelet").await;
        assert!(said.starts_with("activating\n") && said.contains("status=203/EXEC"), "{said}");
        let said = restart("ln -s $(which kubelet) /usr/local/bin/kubelet").await;
        assert!(said.contains("systemd would use that of the drop-in\nactive\n"), "{said}");
        let said = worker("systemctl restart containerd && systemctl stop containerd").await;
        assert!(said.contains("only on workers that have the node plugin `cri`"), "{said}");
        let said = on_node(
            &cluster,
            "master",
            "rm /usr/bin/kubelet; systemctl restart kubelet; systemctl status kubelet",
        )
        .await;
        assert!(said.contains("status=203/EXEC"), "{said}");
    });
}

#[test]
fn a_setting_of_the_kubelet_takes_effect_or_the_restart_says_that_it_does_not() {
    with_cluster(1, with_flags(spec(1), &[RBAC]), |cluster| async move {
        let change = async |edit: &str, then: &str| {
            let restart = format!("sed -i '{edit}' /var/lib/kubelet/config.yaml; systemctl restart kubelet");
            on_node(&cluster, "master", &format!("{restart}; sleep 5; {then}")).await
        };
        let get = "curl -sk https://localhost:10250/pods";
        assert!(change("s/false/true/", get).await.starts_with("Forbidden (user=system:anonymous"));
        assert!(change("s/Webhook/AlwaysAllow/", get).await.contains("PodList"));
        let pod = r#"kubectl run a --image=nginx --overrides '{"spec": {"nodeName": "master"}}'
            sleep 10; kubectl exec a -- cat /etc/resolv.conf"#;
        assert!(change("s/10.96.0.10/10.96.0.53/", pod).await.contains("nameserver 10.96.0.53\n"));
        let said = change("s/systemd/cgroupfs/", "true").await;
        assert_eq!(
            said,
            "labkit: the field cgroupDriver of /var/lib/kubelet/config.yaml has no effect in this simulation\n"
        );
    });
}

#[test]
fn kubectl_reads_a_manifest_from_dev_stdin() {
    run(1, |cluster| async move {
        let create = "kubectl create namespace a --dry-run=client -o yaml | kubectl create -f /dev/stdin";
        assert_eq!(on_node(&cluster, "master", create).await, "namespace/a created\n");
    });
}
