//! Writes the certificates of new nodes. Counterpart: `kubeadm init` and `kubeadm join`.

use std::collections::BTreeMap;

use labkit_node::Machine;
use labkit_pki::token::service_account_key;
use labkit_pki::{Authority, Leaf, kubeconfig};
use labkit_sim::Difference;

use super::list::{
    AUTHORITIES, CERTIFICATES, CertificateEntry, KUBELET_CONF, NodeNames, PKI, contents, kubelet_contents,
};
use crate::cluster::Inner;
use crate::layout::{control_plane_nodes, kubernetes_service_ip};

const CLUSTER: &str = "kubernetes";
const KUBELET_NOTE: &str = "# labkit: the certificate is renewed in this file. On a real node, it is in /var/lib/kubelet/pki/kubelet-client-current.pem.";

/// The kubeconfig that only `kubeadm init` writes, and not `kubeadm join`.
const ON_FIRST_NODE: &str = "super-admin.conf";
/// The copy of `admin.conf` that kubeadm tells the administrator to make.
const ROOT_KUBECONFIG: &str = "/root/.kube/config";

/// Writes the certificates of all nodes.
pub(in crate::control_plane) fn install(inner: &Inner) {
    let authorities: BTreeMap<&str, Authority> = AUTHORITIES
        .iter()
        .map(|entry| match entry.common_name {
            "kubernetes" => (entry.name, inner.authority.clone()),
            common_name => (entry.name, Authority::at_boot(&inner.world, common_name)),
        })
        .collect();
    let masters = control_plane_nodes(&inner.spec);
    let service = kubernetes_service_ip(&inner.spec);
    for (index, node) in masters.iter().enumerate() {
        let machine = &inner.machines[node];
        for entry in &AUTHORITIES {
            let authority = &authorities[entry.name];
            put(machine, &format!("{PKI}/{}.crt", entry.file), authority.cert_pem());
            put(machine, &format!("{PKI}/{}.key", entry.file), &authority.key_pem());
        }
        let accounts = service_account_key(&inner.world);
        put(machine, &format!("{PKI}/sa.key"), &accounts.pem());
        put(machine, &format!("{PKI}/sa.pub"), &accounts.public_pem());
        let names = NodeNames {
            node: node.clone(),
            address: address(machine),
            service: service.clone(),
            more: inner.spec.api_server.as_ref().map_or_else(Vec::new, |spec| spec.certificate_names.clone()),
        };
        for entry in CERTIFICATES.iter().filter(|entry| index == 0 || entry.name != ON_FIRST_NODE) {
            let spec = contents(entry.name, &names);
            let authority = &authorities[entry.authority];
            let leaf = authority.issue(&spec);
            match entry.file {
                Some(_) => write_pair(machine, entry, &leaf),
                None => {
                    let server = format!("https://{}:6443", names.address);
                    let text = kubeconfig(CLUSTER, &server, authority.cert_pem(), &spec.common_name, &leaf);
                    put(machine, &entry.path(), &text);
                    if entry.name == "admin.conf" {
                        put(machine, ROOT_KUBECONFIG, &text);
                    }
                }
            }
        }
    }
    let first_address = masters.first().map(|node| address(&inner.machines[node])).unwrap_or_default();
    for (node, machine) in inner.machines.iter().filter(|(node, _)| !inner.spec.unjoined().contains(node)) {
        let (spec, authority) = (kubelet_contents(node), &inner.authority);
        let server = format!("https://{first_address}:6443");
        let leaf = authority.issue(&spec);
        put(machine, &format!("{PKI}/ca.crt"), authority.cert_pem());
        let config = kubeconfig(CLUSTER, &server, authority.cert_pem(), &spec.common_name, &leaf);
        if inner.world.edition().has(Difference::LongerNodeFiles) {
            put(machine, KUBELET_CONF, &format!("{KUBELET_NOTE}\n{config}"));
        } else {
            put(machine, KUBELET_CONF, &config);
        }
    }
}

/// Writes a certificate and its key.
fn write_pair(machine: &Machine, entry: &CertificateEntry, leaf: &Leaf) {
    let path = entry.path();
    put(machine, &path, &leaf.cert_pem);
    put(machine, &path.replace(".crt", ".key"), &leaf.key_pem);
}

fn put(machine: &Machine, path: &str, text: &str) {
    machine.write_file(path, text).expect("the disk of a new machine has space");
}

fn address(machine: &Machine) -> String {
    machine.config().internal_ip.to_string()
}
