//! Tests `labkit certs`, and kubeadm's certificate files with openssl.

use labkit_test_host::{has, isolated};
use serde_json::Value;

use crate::home::{CommandOutput, Home};
use crate::playground::Playground;

/// Certificates, their authorities, and what they are for.
const PURPOSES: [(&str, &str, &str); 8] = [
    ("apiserver", "ca", "sslserver -verify_hostname kubernetes.default.svc -verify_ip 10.96.0.1"),
    ("apiserver-kubelet-client", "ca", "sslclient"),
    ("apiserver-etcd-client", "etcd/ca", "sslclient"),
    ("front-proxy-client", "front-proxy-ca", "sslclient"),
    ("etcd/server", "etcd/ca", "sslserver -verify_ip 127.0.0.1"),
    ("etcd/peer", "etcd/ca", "sslserver -verify_ip 10.0.0.1"),
    ("etcd/peer", "etcd/ca", "sslclient"),
    ("etcd/healthcheck-client", "etcd/ca", "sslclient"),
];

#[test]
fn certificates_are_listed_and_renewed_and_openssl_accepts_them() {
    let home = Home::new();
    let cluster = Playground::start(&home, &["--control-plane", "--nodes", "0"]);
    let folder = cluster.ready["env"]["LABKIT_UP"].as_str().unwrap();
    let run = |words: &[&str]| home.run_with("LABKIT_UP", folder, words);
    let file =
        |name: &str| run(&["node", "master", "--", "cat", &format!("/etc/kubernetes/pki/{name}.crt")]).out;
    let verify = |name: &str, authority: &str, purpose: &str| {
        home.write("leaf.crt", file(name));
        home.write("ca.crt", file(authority));
        let line = format!("verify -CAfile ca.crt -purpose {purpose} leaf.crt");
        CommandOutput::of(
            isolated("openssl").args(line.split(' ')).current_dir(home.path()).output().unwrap(),
        )
    };
    run(&["certs", "check-expiration"]).out_has(&["\napiserver-etcd-client ", " 364d "]);
    let json: Value = run(&["certs", "check-expiration", "--json"]).out.parse().unwrap();
    let node = &json["nodes"][0];
    assert_eq!(
        [&node["node"], &node["certificates"][1]["name"], &node["certificateAuthorities"][0]["name"]],
        ["master", "apiserver", "ca"]
    );
    let before = file("apiserver");
    run(&["certs", "renew", "apiserver"]).exits_with(0).out_has(&["serving the Kubernetes API renewed"]);
    assert_ne!(file("apiserver"), before);
    run(&["certs", "renew", "web"]).exits_with(1).err_has(&["unknown command \"web\""]);
    run(&["certs", "renew", "--node", "worker1"])
        .exits_with(2)
        .err_has(&["worker1 is not a control-plane node"]);
    if has("openssl") {
        for (name, authority, purpose) in PURPOSES {
            let output = verify(name, authority, purpose);
            assert_eq!(output.out, "leaf.crt: OK\n", "{name} {purpose}: {}", output.err);
        }
        assert!(!verify("apiserver", "etcd/ca", "any").out.contains("OK"));
    }
}

#[test]
fn the_handshake_names_the_authority_of_clients() {
    if !has("openssl") {
        return;
    }
    let home = Home::new();
    let cluster = Playground::start(&home, &["--nodes", "0"]);
    let address = cluster.ready["apiServer"].as_str().unwrap().strip_prefix("https://").unwrap();
    let output = isolated("openssl").args(["s_client", "-connect", address]).output().unwrap();
    let printed = String::from_utf8_lossy(&output.stdout).replace(" = ", "=");
    assert!(printed.contains("Acceptable client certificate CA names\nCN=kubernetes\n"), "{printed}");
}
