//! Tests what administrators do on the workstation and on nodes: ports, copies, keys and a second etcd.

use labkit_workbench::page::{Shape, playground};
use serde_json::json;

use crate::browser::Page;
use crate::student::tiny_lab;

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 2}}
tasks:
  - id: first
    checks:
      - {id: a, title: A, points: 1, etcd: {keys: [{key: a, value: never}]}}
";

/// Runs each command in one terminal, and checks its output.
fn check(mut page: Page, cases: &[(&str, &str)]) {
    page.in_world(async |page, _| {
        page.open_terminal(1).await;
        for (line, expected) in cases {
            page.check(line, expected).await;
        }
    });
}

fn check_in_lab(cases: &[(&str, &str)]) {
    check(Page::open(tiny_lab(LAB), json!({})), cases);
}

#[test]
fn ports_are_forwarded_and_other_addresses_are_explained() {
    check_in_lab(&[
        (
            "kubectl run web --image=nginx --port=80 --expose; kubectl wait --for=condition=Ready pod/web",
            "met",
        ),
        ("curl $(kubectl get pod web -o jsonpath={.status.podIP})", "is a pod IP"),
        (
            "wget $(kubectl get service web -o jsonpath={.spec.clusterIP})",
            "port-forward service/NAME 8080:80 &",
        ),
        ("nc web.default.svc 80", "port-forward -n default service/web"),
        ("ping -c 1 -W 1 8.8.8.8", "no internet access"),
        ("kubectl port-forward service/web 8080:80 & sleep 1; curl localhost:8080", "Welcome to nginx"),
        ("kubectl proxy -p 8080", "127.0.0.1:8080: bind: address already in use"),
        ("kill $!; sleep 1; curl localhost:8080", "nothing listens on port 8080"),
        ("kubectl proxy & sleep 1; api=localhost:8001/api/v1/namespaces", "serve on 127.0.0.1:8001"),
        (r#"curl $api -H 'Content-Type: application/json' -d '{"metadata": {"name": "a"}}'"#, "Active"),
        ("curl -m 2 \"$api?watch=1\"", "ADDED"),
        ("curl -H 'Host: example.com' $api", "Forbidden"),
        ("curl $api/default/pods/web/%65xec", "Forbidden"),
    ]);
}

#[test]
fn files_are_copied_between_machines() {
    check_in_lab(&[
        (
            "mkdir -p d/e; echo '{\"a\": 42}' > 'd/e/x y'; chmod 700 d/e/x*; scp d worker1:",
            "not a regular file",
        ),
        ("scp -r d root@worker1:/tmp/copy; ssh worker1 'jq .a /tmp/copy/e/*'", "42"),
        ("ssh worker1 'scp /tmp/copy/e/* worker2:; ssh worker2 ls -l'", "-rwx------"),
        ("scp 'worker2:~/x*' back; cat back", "42"),
        ("scp back back worker2:/missing/", "Not a directory"),
        ("ln -s .. d/e/up; scp -r d worker2:", "d/e/up: Too many levels"),
        ("labkit fault power-off node/worker2; ssh worker1 ssh worker2", "No route to host"),
    ]);
}

#[test]
fn a_second_etcd_starts_from_a_backup_and_keeps_its_data() {
    let own = "etcdctl --endpoints 127.0.0.1:2379";
    check_in_lab(&[
        ("etcdctl put a old; etcdctl snapshot save b.db; etcdctl put a new", "saved"),
        (&format!("{own} get a"), "Start one with `labkit etcd`"),
        ("etcdctl snapshot restore b.db --data-dir d; labkit etcd --data-dir d & sleep 1", "ready to serve"),
        (&format!("{own} get a; {own} put a own"), "old"),
        ("kill $!; sleep 1; labkit etcd --data-dir d & sleep 1", "ready to serve"),
        (&format!("{own} get a"), "own"),
        ("etcdctl get a", "new"),
    ]);
}

#[test]
fn the_first_shape_has_local_volumes_and_restores_etcd() {
    let tls = "--cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
               --key /etc/kubernetes/pki/etcd/server.key";
    let claim = json!({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data"}, "spec": {
        "storageClassName": "local-path", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}},
    }});
    let volume =
        json!({"spec": {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}});
    let manifest = "/etc/kubernetes/manifests/etcd.yaml";
    let cases: [(&str, &str); 13] = [
        ("k get nodes -o name | xargs", "node/controlplane node/node01"),
        (
            &format!("echo '{claim}' | k create -f -; k run web --image=nginx --overrides='{volume}'"),
            "pod/web",
        ),
        ("sleep 10; k get pv -o jsonpath={..nodeAffinity..values}", "node01"),
        ("k delete pod/web pvc/data; sleep 5; k get pv", "No resources found"),
        ("k create configmap before", "created"),
        (&format!("ssh controlplane etcdctl {tls} snapshot save /opt/a.db"), "Snapshot saved"),
        ("k delete configmap before", "deleted"),
        ("ssh controlplane etcdutl snapshot restore /opt/a.db --data-dir /var/lib/new", "restored snapshot"),
        (&format!("ssh controlplane \"sed -i 's#path: /var/lib/etcd#path: /var/lib/new#' {manifest}\""), ""),
        ("sleep 15", ""),
        ("sleep 15", ""),
        ("sleep 15", ""),
        ("k get configmaps -o name", "configmap/before"),
    ];
    check(Page::open(playground(Some(Shape::Basic)), json!({})), &cases);
}

#[test]
fn the_documentation_works_in_the_playground() {
    let request = r#"{"apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest",
        "metadata": {"name": "jane"}, "spec": {"signerName": "kubernetes.io/kube-apiserver-client",
        "usages": ["client auth"], "request": "'$(base64 jane.csr | tr -d '\n')'"}}"#
        .replace('\n', "");
    let sign = "openssl x509 -req -in jane.csr -CA tls.crt -CAkey jane.key -CAcreateserial -extfile more";
    let cases = [
        ("kubectl config current-context", "kubernetes-admin@kubernetes"),
        ("kubectl --context kubernetes-admin@labkit get storageclass,ingressclass", "standard (default)"),
        ("openssl genrsa -out jane.key 2048; ls -l jane.key", "-rw-------"),
        (
            "openssl req -new -key jane.key -subj /CN=jane/O=dev | tee jane.csr | openssl req -text",
            "(2048 bit)",
        ),
        (&format!("echo '{request}' | kubectl create -f -; kubectl certificate approve jane"), "approved"),
        ("kubectl get csr jane -o jsonpath={.status.certificate} | base64 -d | tee jane.crt", "BEGIN"),
        ("kubectl config set-credentials jane --client-key=jane.key --client-certificate=jane.crt", "set"),
        (
            "kubectl config set-context jane --cluster=kubernetes --user=jane; k --context jane auth whoami",
            "[dev ",
        ),
        (
            "openssl req -x509 -key jane.key -subj /C=KR/CN=ca -out tls.crt; echo subjectAltName=DNS:web > more",
            "",
        ),
        ("kubectl create secret tls web --cert=tls.crt --key=jane.key", "created"),
        (&format!("{sign} | tee web.crt | openssl x509 -text"), "DNS:web"),
        ("openssl verify -CAfile tls.crt web.crt", "web.crt: OK"),
        ("openssl verify -CAfile tls.crt jane.crt", "unable to get local issuer"),
        ("ssh master1 'k proxy & sleep 1; curl localhost:8001/version; kill $!'", "gitVersion"),
        ("ssh -o StrictHostKeyChecking=no root@master1 ssh -qt worker1 hostname -s", "worker1"),
        ("k create deployment quick --image=shop.example/private; k get pods", "quick-"),
        ("sleep 15", ""),
        ("sleep 15", ""),
        ("sleep 15; kubectl top nodes", "worker2"),
        ("k events", "no registry was asked"),
    ];
    check(Page::open(playground(None), json!({})), &cases);
}
