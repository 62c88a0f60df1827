//! The process on a node that enforces network policies.

use std::future::pending;

use futures::future::BoxFuture;
use k8s_openapi::api::core::v1::{Namespace, Pod};
use k8s_openapi::api::networking::v1::NetworkPolicy;
use labkit_client::{Client, Informer, ListParams};

use super::policy_set::PolicySet;
use crate::kernel::Kernel;

/// Keeps the policies of a node up to date. Never returns. As long as there are no policies, it watches nothing else.
pub fn run_policy_agent(client: Client, kernel: Kernel) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let policies = Informer::<NetworkPolicy>::start(&client, ListParams::default());
        let mut policy_changes = policies.subscribe();
        if policy_changes.recv().await.is_none() {
            return pending().await;
        }
        let pods = Informer::<Pod>::start(&client, ListParams::default());
        let namespaces = Informer::<Namespace>::start(&client, ListParams::default());
        let (mut pod_changes, mut namespace_changes) = (pods.subscribe(), namespaces.subscribe());
        futures::join!(pods.synced(), namespaces.synced());
        loop {
            while policy_changes.try_recv().is_ok()
                || pod_changes.try_recv().is_ok()
                || namespace_changes.try_recv().is_ok()
            {}
            let (policies, pods) = (policies.store().list(), pods.store().list());
            kernel.set_policies(PolicySet::new(&policies, &pods, &namespaces.store().list()));
            tokio::select! {
                biased;
                _ = policy_changes.recv() => {}
                _ = pod_changes.recv() => {}
                _ = namespace_changes.recv() => {}
            }
        }
    })
}
