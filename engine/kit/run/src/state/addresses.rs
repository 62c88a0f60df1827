//! Finds the Service or the pod behind an IP address. It reads etcd, so it sends no request.

use std::net::Ipv4Addr;

use labkit_notation::objects::ObjectRef;
use serde::Deserialize;

use super::Run;

/// The Service or the pod that has an address.
#[derive(Debug, Clone)]
pub struct Addressee {
    pub object: ObjectRef,
    /// Whether the lab has created it, as opposed to the student.
    pub is_given: bool,
}

/// The fields that are read of a Service or a pod.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Addresses {
    spec: Spec,
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    #[serde(rename = "clusterIP")]
    cluster_ip: String,
    host_network: bool,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Status {
    #[serde(rename = "podIP")]
    pod_ip: String,
}

impl Run {
    pub fn service_at(&self, address: Ipv4Addr) -> Option<Addressee> {
        self.addressee("/registry/services/specs/", |service| service.spec.cluster_ip.parse() == Ok(address))
    }

    /// A pod on its node's network has no address of its own.
    pub fn pod_at(&self, address: Ipv4Addr) -> Option<Addressee> {
        self.addressee("/registry/pods/", |pod| {
            !pod.spec.host_network && pod.status.pod_ip.parse() == Ok(address)
        })
    }

    fn addressee(&self, folder: &str, has_address: impl Fn(&Addresses) -> bool) -> Option<Addressee> {
        for stored in self.cluster.stored(folder)? {
            let object = self.store.decode(&stored);
            if Addresses::deserialize(&*object).is_ok_and(|addresses| has_address(&addresses)) {
                let is_given = self.store.is_given(&stored);
                return Some(Addressee { object: ObjectRef::of(&object), is_given });
            }
        }
        None
    }
}
