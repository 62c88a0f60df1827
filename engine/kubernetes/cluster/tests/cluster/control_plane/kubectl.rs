//! kubectl on nodes and in containers: its credentials, its route to the API server, and its streams.

use std::time::Duration;

use labkit_cluster::spec::NetworkSpec;
use labkit_cluster::{Cluster, ClusterSpec, Fault, PreviewHost};

use super::host_programs::check;
use super::{log, run, spec};
use crate::{RBAC, with_cluster, with_flags};

/// Runs a test on a cluster with RBAC and network policies.
fn run_secured<F: Future<Output = ()>>(test: impl FnOnce(Cluster) -> F) {
    let spec = ClusterSpec { network: Some(NetworkSpec::default()), ..spec(1) };
    with_cluster(1, with_flags(spec, &[RBAC]), test);
}

#[test]
fn nodes_have_the_kubeconfigs_of_kubeadm() {
    run_secured(|cluster| async move {
        check(&cluster, "master", "kubectl auth whoami", &["kubernetes-admin", "kubeadm:cluster-admins"])
            .await;
        check(&cluster, "master", "kubectl create namespace shop", &["namespace/shop created"]).await;
        check(&cluster, "worker1", "kubectl get nodes", &["server localhost:8080 was refused"]).await;
        let script =
            "export KUBECONFIG=/etc/kubernetes/kubelet.conf; kubectl get node worker1; kubectl get secrets";
        let expected = ["worker1   Ready", r#"User "system:node:worker1" cannot list resource "secrets""#];
        check(&cluster, "worker1", script, &expected).await;
        let _cut = cluster.inject(&Fault::Partition("node/worker1 | node/master".to_owned())).await.unwrap();
        check(
            &cluster,
            "worker1",
            script,
            &["Unable to connect to the server: dial tcp 10.0.0.1:6443: i/o timeout"],
        )
        .await;
    });
}

#[test]
fn a_pod_has_the_permissions_of_its_account_and_obeys_policies() {
    run_secured(|cluster| async move {
        let on_master =
            async |script: &str, expected: &[&str]| check(&cluster, "master", script, expected).await;
        let start = "kubectl run tool --image=bitnami/kubectl --command -- sleep 1d; sleep 10";
        on_master(start, &["pod/tool created"]).await;
        let (list, forbidden) = (
            "kubectl exec tool -- kubectl get pods -o name",
            r#""system:serviceaccount:default:default" cannot list"#,
        );
        on_master(list, &[forbidden, "command terminated with exit code 1"]).await;
        on_master("kubectl create rolebinding view --clusterrole=view --serviceaccount=default:default", &[])
            .await;
        on_master(list, &["pod/tool\n"]).await;
        on_master(
            "kubectl exec tool -- kubectl exec tool -- true",
            &[r#"cannot create resource "pods/exec""#],
        )
        .await;
        let policy = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, \
            spec: {podSelector: {}, policyTypes: [Egress]}}";
        on_master(&format!("printf -- '---\\n%s' '{policy}' | kubectl create -f -; sleep 2"), &["created"])
            .await;
        on_master(list, &["dial tcp 10.96.0.1:443: i/o timeout"]).await;
    });
}

#[test]
fn images_run_kubectl_or_say_that_they_lack_it() {
    run(1, |cluster| async move {
        let run = |image: &str, rest: &str| {
            format!("kubectl run job --rm -iq --restart=Never --image={image} {rest}")
        };
        let watch =
            "--command -- sh -c '(sleep 3; kubectl create cm late) & timeout 5 kubectl get cm -w -o name'";
        for (script, expected) in [
            (run("registry.k8s.io/kubectl:v1.36.0", "-- get nodes -o name"), "node/master\nnode/worker1\n"),
            (run("alpine/k8s:1.36.0", watch), "configmap/late\n"),
            (run("busybox", "-- sh -c 'kubectl get pods'"), "kubectl: not found\n"),
            (
                run("registry.example/tools", "--command -- sh -c 'kubectl get pods'"),
                "use registry.k8s.io/kubectl\n",
            ),
        ] {
            check(&cluster, "master", &format!("{script}; sleep 5"), &[expected]).await;
        }
    });
}

#[test]
fn both_sides_check_certificates() {
    run(1, |cluster| async move {
        let wrong = "kubectl get nodes --certificate-authority=/etc/kubernetes/pki/etcd/ca.crt";
        check(&cluster, "master", wrong, &["x509: certificate signed by unknown authority"]).await;
        check(&cluster, "master", "kubectl get nodes --tls-server-name=shop", &["not shop"]).await;
        cluster.world().clock().fast_forward(Duration::from_secs(366 * 24 * 3600)).await;
        check(&cluster, "master", "kubectl get nodes", &["x509: certificate has expired"]).await;
        let unchecked = "kubectl get nodes --insecure-skip-tls-verify";
        check(&cluster, "master", unchecked, &["You must be logged in to the server"]).await;
        assert!(log(&cluster, "kube-apiserver").contains("Unable to authenticate the request"));
    });
}

#[test]
fn a_check_cannot_run_kubectl() {
    run(1, |cluster| async move {
        let command = ["kubectl", "delete", "node", "worker1"].map(str::to_owned).to_vec();
        let output = cluster.preview_command(&PreviewHost::Node("master".to_owned()), command).await.unwrap();
        assert_eq!((output.code, output.stderr.as_str()), (126, "labkit: a check cannot run kubectl\n"));
    });
}
