//! Mistakes in manifests, kubeconfigs and units. Each has the real effect and log line, and its repair heals the cluster.

use labkit_cluster::Cluster;
use labkit_cluster::spec::NetworkSpec;

use super::{MANIFESTS, on_node, run, spec};
use crate::{readiness, wait, with_cluster};

/// Edits a file with `sed`, runs `apply`, and looks for a text in the logs of the node. Then undoes the edit.
async fn check(
    cluster: &Cluster,
    (node, file, apply): (&str, &str, &str),
    (edit, expected): (&str, &str),
    is_broken: impl AsyncFn() -> bool,
) {
    on_node(cluster, node, &format!("cp {file} /root/saved; sed -i '{edit}' {file}; {apply}")).await;
    wait(24).await;
    let logs = on_node(cluster, node, "tail -n 8 /var/log/containers/*; tail -n 300 /var/log/syslog").await;
    assert!(logs.contains(expected), "{edit}: {logs}");
    assert!(is_broken().await, "{edit}");
    on_node(cluster, node, &format!("cp /root/saved {file}; {apply}")).await;
    wait(24).await;
    assert!(!is_broken().await, "{edit} was undone");
}

/// Whether the holder of a lease fails to renew it.
async fn is_stale(cluster: &Cluster, namespace: &str, name: &str) -> bool {
    let renewed = async || {
        let leases = cluster.client("test")?.api::<k8s_openapi::api::coordination::v1::Lease>();
        leases.get(namespace, name).await.ok()?.spec?.renew_time
    };
    let before = renewed().await;
    wait(11).await;
    renewed().await == before
}

#[test]
fn a_static_pod_starts_from_its_command_and_its_mounts() {
    run(1, |cluster| async move {
        for (program, edit, expected) in [
            ("kube-scheduler", "s/- kube-scheduler$/&rrr/", "executable file not found in $PATH"),
            ("kube-scheduler", "s/:v1.*/:v1.99.0/", "v1.99.0: not found"),
            ("kube-scheduler", "s,path: /etc/kubernetes/,&x,", "no configuration has been provided"),
            (
                "kube-scheduler",
                "s,=/etc/kubernetes/,&x,",
                "stat /etc/kubernetes/xscheduler.conf: no such file",
            ),
            (
                "kube-controller-manager",
                "s,path: .*/pki$,&x,",
                "open /etc/kubernetes/pki/ca.crt: no such file",
            ),
            ("kube-apiserver", "s/:2379/:23000/", "Error creating leases: error creating storage factory"),
            ("kube-apiserver", "s,etcd/ca.crt,ca.crt,", "x509: certificate signed by unknown authority"),
            ("kube-scheduler", "s,tion-kubeconfig=.*,&x,", "scheduler.confx: no such file"),
            (
                "kube-apiserver",
                "s,etcd-client,kubelet-client,",
                "Error creating leases: error creating storage factory",
            ),
            ("kube-apiserver", "s/=6443/=6444/", "labkit: no client reaches port 6444"),
            ("etcd", "s/server.crt/x.crt/", "open /etc/kubernetes/pki/etcd/x.crt: no such file"),
            ("etcd", "s/0.1:2379,/0.1:2378,/", "dial tcp 127.0.0.1:2379: connect: connection refused"),
        ] {
            // Without the API, leaders lose their leases and then wait for the kubelet's back-off.
            let is_leader = !["etcd", "kube-apiserver"].contains(&program);
            let (namespace, name) =
                if is_leader { ("kube-system", program) } else { ("kube-node-lease", "worker1") };
            let is_broken = async || is_stale(&cluster, namespace, name).await;
            let file = format!("{MANIFESTS}/{program}.yaml");
            check(&cluster, ("master", &file, "true"), (edit, expected), is_broken).await;
        }
    });
}

#[test]
fn a_kubelet_starts_from_its_unit_and_its_files() {
    const DROP_IN: &str = "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf";
    const KUBECONFIG: &str = "/etc/kubernetes/kubelet.conf";
    run(1, |cluster| async move {
        for (file, edit, expected) in [
            (KUBECONFIG, "s/:6443/:6553/", "dial tcp 10.0.0.1:6553: connect: connection refused"),
            (KUBECONFIG, "s/10.0.0.1/nowhere/", "dial tcp: lookup nowhere: no such host"),
            ("/var/lib/kubelet/config.yaml", "s/ca.crt/x.crt/", "unable to load client CA file"),
            ("/var/lib/kubelet/kubeadm-flags.env", "s/\"$/ --faster\"/", "unknown flag: --faster"),
            (DROP_IN, "s,/usr/bin,/usr/local/bin,", "spawning /usr/local/bin/kubelet: No such file"),
            (
                DROP_IN,
                "s,kubernetes/kubelet.conf,kubernetes/x.conf,",
                "stat /etc/kubernetes/x.conf: no such file",
            ),
        ] {
            let place = ("worker1", file, "systemctl daemon-reload; service kubelet restart");
            check(&cluster, place, (edit, expected), async || {
                is_stale(&cluster, "kube-node-lease", "worker1").await
            })
            .await;
        }
        assert_eq!(readiness(&cluster, "worker1").await["status"], "True");
    });
}

#[test]
fn a_container_finds_its_files_wherever_they_are_mounted() {
    run(1, |cluster| async move {
        let edit = "s,=/etc/kubernetes/pki,=/certs,; s,mountPath: /etc/kubernetes/pki,mountPath: /certs,";
        on_node(&cluster, "master", &format!("sed -i '{edit}' {MANIFESTS}/kube-apiserver.yaml")).await;
        wait(20).await;
        let said = on_node(&cluster, "master", "ps -aux; kubectl get node worker1 -o name").await;
        assert!(said.contains("=/certs/apiserver.crt") && said.ends_with("node/worker1\n"), "{said}");
    });
}

#[test]
fn kube_proxy_reads_its_config_map() {
    let spec = labkit_cluster::ClusterSpec { network: Some(NetworkSpec::default()), ..spec(1) };
    with_cluster(1, spec, |cluster| async move {
        let logs = async |object: &str, edit: &str| {
            let script = format!(
                "kubectl get {object} kube-proxy -n kube-system -o yaml | sed '{edit}' | kubectl replace -f -; \
                 kubectl delete pods -n kube-system -l k8s-app=kube-proxy; sleep 15; \
                 kubectl logs -n kube-system -l k8s-app=kube-proxy"
            );
            on_node(&cluster, "master", &script).await
        };
        let said = logs("configmap", "s/mode: .*/mode: ipvs/").await;
        assert!(said.contains("Using ipvs Proxier"), "{said}");
        let said = logs("daemonset", "s/config.conf/x.conf/").await;
        assert!(said.contains("failed complete: open /var/lib/kube-proxy/x.conf: no such file"), "{said}");
    });
}
