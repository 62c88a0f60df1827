//! The certificates of the control plane: their files, their expiry, and faults.

use std::time::Duration;

use k8s_openapi::api::core::v1::Node;
use labkit_cluster::{Cluster, Fault};

use super::host_programs::check;
use super::{log, on_node, run};
use crate::{readiness, wait};

const YEAR_AND_A_DAY: Duration = Duration::from_secs(366 * 24 * 3600);
const EXPIRED: &str = "x509: certificate has expired or is not yet valid: current time 2027-01-0";
const RESTART: &str =
    "for name in controller scheduler; do crictl stop $(crictl ps | grep $name | cut -d' ' -f1); done";

/// Returns the error that kubectl gets, or an empty string.
async fn kubectl_error(cluster: &Cluster) -> String {
    let client = cluster.kubectl("kubectl").unwrap().with_timeout(Duration::from_secs(5));
    client.api::<Node>().get("", "master").await.err().map(|error| error.to_string()).unwrap_or_default()
}

async fn is_ready(cluster: &Cluster, node: &str) -> bool {
    readiness(cluster, node).await["status"] == "True"
}

#[test]
fn the_files_are_those_of_kubeadm() {
    run(1, |cluster| async move {
        let files = on_node(&cluster, "master", "cd /etc/kubernetes && ls . pki pki/etcd").await;
        let expected = "\
.:\nadmin.conf\ncontroller-manager.conf\nkubelet.conf\nmanifests\npki\nscheduler.conf\nsuper-admin.conf\n
pki:\napiserver-etcd-client.crt\napiserver-etcd-client.key\napiserver-kubelet-client.crt
apiserver-kubelet-client.key\napiserver.crt\napiserver.key\nca.crt\nca.key\netcd\nfront-proxy-ca.crt
front-proxy-ca.key\nfront-proxy-client.crt\nfront-proxy-client.key\nsa.key\nsa.pub\n
pki/etcd:\nca.crt\nca.key\nhealthcheck-client.crt\nhealthcheck-client.key\npeer.crt\npeer.key\nserver.crt
server.key\n";
        assert_eq!(files, expected);
        let listed = on_node(&cluster, "master", "kubeadm certs check-expiration").await;
        let config = "[check-expiration] Reading configuration from the \"kubeadm-config\" ConfigMap";
        assert!(listed.starts_with(config) && !listed.contains("Error"), "{listed}");
        assert!(listed.contains("\nadmin.conf                 Jan 01, 2027 00:00 UTC   364d "), "{listed}");
        assert!(listed.contains("\nca                      Dec 30, 2035 00:00 UTC   9y "), "{listed}");
        let refused = on_node(&cluster, "master", "kubeadm init").await;
        assert!(refused.contains("kubeadm supports only `certs check-expiration`"), "{refused}");
    });
}

#[test]
fn kubeadm_creates_a_missing_certificate_and_lists_its_images() {
    run(1, |cluster| async move {
        let master =
            async |command: &str, expected: &str| check(&cluster, "master", command, &[expected]).await;
        let (phase, file) = ("kubeadm init phase certs", "/etc/kubernetes/pki/apiserver");
        master(&format!("{phase} all"), "Using existing etcd/peer certificate").await;
        master(&format!("{phase} ca"), "supports only all, apiserver").await;
        master(&format!("rm {file}.crt; {phase} apiserver"), "failure loading apiserver certificate").await;
        let create = format!("{phase} apiserver --apiserver-cert-extra-sans");
        master(&format!("rm {file}.key; {create}=é"), "Invalid value").await;
        master(
            &format!("{create} api.example --service-cidr 10.7.0.0/24"),
            "api.example] and IPs [10.7.0.1 ",
        )
        .await;
        master(&format!("openssl x509 -in {file}.crt -text"), "DNS:api.example").await;
        master("crictl stop $(crictl ps -q --name apiserver); sleep 60; kubectl get nodes", " Ready ").await;
        master("kubeadm config images list", "\nregistry.k8s.io/kube-proxy:v1.").await;
    });
}

#[test]
fn after_a_year_the_control_plane_needs_new_certificates() {
    run(1, |cluster| async move {
        assert_eq!(kubectl_error(&cluster).await, "");
        cluster.world().clock().fast_forward(YEAR_AND_A_DAY).await;
        let error = kubectl_error(&cluster).await;
        assert!(error.starts_with(&format!("tls: failed to verify certificate: {EXPIRED}")), "{error}");
        let server = log(&cluster, "kube-apiserver");
        assert!(server.contains("\"Unable to authenticate the request\" err=\"verifying certificate SN="));
        let scheduler = log(&cluster, "kube-scheduler");
        assert!(
            scheduler.contains("error retrieving resource lock kube-system/kube-scheduler: Unauthorized"),
            "{scheduler}"
        );
        let renewed = on_node(&cluster, "master", "kubeadm certs renew all").await;
        assert!(
            renewed.contains("Falling back to default configuration\n\ncertificate embedded"),
            "{renewed}"
        );
        assert!(renewed.contains("certificate for serving the Kubernetes API renewed\n"), "{renewed}");
        // The API server and etcd read the new files. A component reads its kubeconfig only when it starts.
        wait(60).await;
        assert_eq!(kubectl_error(&cluster).await, "");
        let scheduler = log(&cluster, "kube-scheduler");
        assert!(scheduler.lines().last().unwrap().contains("Unauthorized"), "{scheduler}");
        on_node(&cluster, "master", RESTART).await;
        wait(60).await;
        assert_eq!(kubectl_error(&cluster).await, "");
        assert!(is_ready(&cluster, "master").await && is_ready(&cluster, "worker1").await);
        let leader =
            on_node(&cluster, "master", "crictl logs $(crictl ps | grep scheduler | cut -d' ' -f1)").await;
        assert!(leader.contains("successfully acquired lease kube-system/kube-scheduler"), "{leader}");
    });
}

#[test]
fn an_api_server_with_an_old_certificate_cannot_connect_to_etcd() {
    run(1, |cluster| async move {
        cluster.world().clock().fast_forward(YEAR_AND_A_DAY).await;
        on_node(&cluster, "master", "kubeadm certs renew apiserver").await;
        on_node(&cluster, "master", "crictl stop $(crictl ps | grep apiserver | cut -d' ' -f1)").await;
        wait(20).await;
        let logged = log(&cluster, "kube-apiserver");
        let expected = "transport: authentication handshake failed: tls: failed to verify certificate: ";
        assert!(logged.contains(&format!("{expected}{EXPIRED}")), "{logged}");
    });
}

#[test]
fn certificate_faults_are_injected_and_healed() {
    run(1, |cluster| async move {
        // A kubelet waits longer for each restart.
        let restart = || wait(120);
        let inject = async |fault: Fault| {
            let injected = cluster.inject(&fault).await.unwrap();
            restart().await;
            (kubectl_error(&cluster).await, injected)
        };
        let (error, wrong) = inject(Fault::WrongNames("apiserver".to_owned())).await;
        let expected = "x509: certificate is valid for 192.0.2.1, not 127.0.0.1";
        assert_eq!(error, format!("tls: failed to verify certificate: {expected}"));
        wrong.heal().await.unwrap();
        restart().await;
        assert_eq!(kubectl_error(&cluster).await, "");
        let (error, swapped) = inject(Fault::SwapAuthority("ca".to_owned())).await;
        assert_eq!(error, "Unauthorized");
        assert!(log(&cluster, "kube-apiserver").contains("x509: certificate signed by unknown authority"));
        swapped.heal().await.unwrap();
        restart().await;
        assert_eq!(kubectl_error(&cluster).await, "");
        let unknown = cluster.inject(&Fault::WrongNames("ca".to_owned())).await.unwrap_err();
        assert_eq!(
            unknown.to_string(),
            "there is no certificate ca here; there are apiserver, etcd-server, etcd-peer"
        );
    });
}

/// Injects a fault, waits for the restarts, and runs `observe`. Then heals the fault, after which the cluster must work.
async fn during(cluster: &Cluster, fault: Fault, observe: impl AsyncFnOnce()) {
    let injected = cluster.inject(&fault).await.unwrap();
    wait(50).await;
    observe().await;
    injected.heal().await.unwrap();
    wait(100).await;
    assert_eq!(cluster.etcd().members().iter().filter(|member| member.is_leader).count(), 1, "{fault:?}");
    assert!(is_ready(cluster, "worker1").await, "{fault:?}");
}

/// Checks the log of a component's newest container on a node.
async fn check_log(cluster: &Cluster, node: &str, component: &str, expected: &str) {
    let command = format!("crictl logs $(crictl ps | grep {component} | cut -d' ' -f1)");
    check(cluster, node, &command, &[expected]).await;
}

fn expire(name: &str) -> Fault {
    Fault::ExpireCertificate(name.to_owned())
}

#[test]
fn expired_certificates_are_refused_between_clients_and_the_api_server() {
    run(1, |cluster| async move {
        during(&cluster, expire("scheduler.conf"), async || {
            check_log(&cluster, "master", "scheduler", "failed to list *v1.Pod: Unauthorized").await;
            check_log(&cluster, "master", "apiserver", "x509: certificate has expired").await;
            assert_eq!(kubectl_error(&cluster).await, "");
        })
        .await;
        during(&cluster, expire("apiserver"), async || {
            assert!(kubectl_error(&cluster).await.contains("is after 2025-12-31T"));
            let expected = ["\"name\": \"apiserver\",\n      \"expirationDate\": \"2025-12-31T"];
            check(&cluster, "master", "kubeadm certs check-expiration -o json", &expected).await;
        })
        .await;
        assert_eq!(kubectl_error(&cluster).await, "");
    });
}

#[test]
fn etcd_and_kubelets_refuse_expired_certificates_of_the_api_server() {
    run(1, |cluster| async move {
        let logs = async || {
            let path = "/api/v1/namespaces/kube-system/pods/etcd-master/log";
            cluster.client("test").unwrap().raw(http::Method::GET, path, None).await.unwrap().0
        };
        during(&cluster, expire("apiserver-kubelet-client"), async || {
            assert_ne!(logs().await, 200);
            check(&cluster, "master", "journalctl -u kubelet", &["x509: certificate has expired"]).await;
        })
        .await;
        assert_eq!(logs().await, 200);
        during(&cluster, expire("apiserver-etcd-client"), async || {
            check_log(&cluster, "master", "apiserver", "remote error: tls: expired certificate").await;
        })
        .await;
    });
}

#[test]
fn etcd_members_check_each_other() {
    run(3, |cluster| async move {
        for (fault, expected) in [
            (expire("etcd-peer"), "x509: certificate has expired"),
            (
                Fault::WrongNames("etcd-peer".to_owned()),
                "x509: certificate is valid for 192.0.2.1, not 10.0.0.",
            ),
        ] {
            during(&cluster, fault, async || {
                assert_eq!(cluster.etcd().leader(), None);
                check_log(&cluster, "master2", "etcd", expected).await;
            })
            .await;
        }
    });
}

#[test]
fn after_a_year_only_a_restarted_member_is_refused() {
    run(3, |cluster| async move {
        cluster.world().clock().fast_forward(YEAR_AND_A_DAY).await;
        let old = cluster.etcd().leader().unwrap();
        cluster.stop(&format!("etcd/{old}")).await.unwrap();
        wait(60).await;
        assert!(
            cluster.etcd().leader().is_some_and(|new| new != old),
            "open connections are not checked again"
        );
        let restarted = cluster.etcd().members().into_iter().find(|member| member.name == old).unwrap();
        assert!(
            restarted.role != "down"
                && restarted.term < cluster.etcd().members().iter().map(|member| member.term).max().unwrap(),
            "{restarted:?}"
        );
    });
}

#[test]
fn an_authority_is_swapped_under_running_components() {
    run(1, |cluster| async move {
        let container = async |name: &str| {
            on_node(&cluster, "master", &format!("crictl ps | grep {name} | cut -d' ' -f1")).await
        };
        let server = container("apiserver").await;
        during(&cluster, Fault::SwapAuthority("etcd-ca".to_owned()), async || {
            assert_eq!(container("apiserver").await, server, "the API server keeps running");
            check_log(&cluster, "master", "apiserver", "remote error: tls: unknown certificate authority")
                .await;
        })
        .await;
        during(&cluster, Fault::SwapAuthority("ca".to_owned()), async || {
            check(&cluster, "worker1", "journalctl -u kubelet", &["Unauthorized"]).await;
        })
        .await;
    });
}
