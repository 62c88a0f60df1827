//! The DNS server of the cluster. Counterpart: CoreDNS with the plugins `kubernetes` and `loadbalance`.

use std::sync::Mutex;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::{Namespace, Service};
use k8s_openapi::api::discovery::v1::EndpointSlice;
use labkit_client::{Client, Informer, ListParams};

use super::message::{Answer, Question, RecordData};
use super::zone::Objects;

/// A running server.
#[derive(Debug)]
pub struct DnsServer {
    services: Informer<Service>,
    slices: Informer<EndpointSlice>,
    namespaces: Informer<Namespace>,
    /// Number of answers so far.
    answered: Mutex<usize>,
}

impl DnsServer {
    /// Starts the server's watches in the caller's component.
    pub fn start(client: &Client) -> DnsServer {
        DnsServer {
            services: Informer::start(client, ListParams::default()),
            slices: Informer::start(client, ListParams::default()),
            namespaces: Informer::start(client, ListParams::default()),
            answered: Mutex::default(),
        }
    }

    /// Waits until the server knows the services of the cluster.
    pub async fn ready(&self) {
        futures::join!(self.services.synced(), self.slices.synced(), self.namespaces.synced());
    }

    /// Answers a question. The order of addresses changes with each answer, so that clients use all of them.
    pub fn answer<'a>(&'a self, question: &'a Question) -> BoxFuture<'a, Answer> {
        Box::pin(async move {
            self.ready().await;
            let namespaces = self.namespaces.store().list();
            let objects = Objects {
                services: self.services.store().list(),
                slices: self.slices.store().list(),
                namespaces: namespaces.iter().filter_map(|one| one.metadata.name.clone()).collect(),
            };
            let mut answer = objects.answer(question);
            let first = answer.records.iter().position(|record| matches!(record.data, RecordData::A(_)));
            if let Some(addresses) = first.map(|first| &mut answer.records[first..]) {
                let mut answered = self.answered.lock().expect("no panic happens under this lock");
                addresses.rotate_left(*answered % addresses.len());
                *answered += 1;
            }
            answer
        })
    }
}
