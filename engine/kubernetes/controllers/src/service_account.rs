//! serviceaccount-controller: creates the ServiceAccount `default` in every namespace. Counterpart:
//! `pkg/controller/serviceaccount`.

use k8s_openapi::api::core::v1::{Namespace, ServiceAccount};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::ObjectKey;
use labkit_client::Store;

use crate::context::Context;
use crate::worker::{ReconcileError, for_each_change, is_namespace_terminating, run_workers};

const DEFAULT: &str = "default";

pub(crate) async fn run(context: Context) {
    let (namespaces, accounts) =
        (context.informers.namespaces().clone(), context.informers.service_accounts().clone());
    let (queue, stores) = (context.queue("serviceaccount"), (namespaces.store(), accounts.store()));
    let namespace_changes =
        for_each_change(namespaces.subscribe(), |change| queue.add(change.key.name, change.cause));
    let account_changes = for_each_change(accounts.subscribe(), |change| {
        if change.new.is_none() && change.key.name == DEFAULT {
            queue.add(change.key.namespace, change.cause);
        }
    });
    let reconciles = async {
        namespaces.synced().await;
        accounts.synced().await;
        run_workers(&queue, 1, |namespace| reconcile(&context, &stores, namespace)).await
    };
    futures::join!(namespace_changes, account_changes, reconciles);
}

async fn reconcile(
    context: &Context,
    (namespaces, accounts): &(Store<Namespace>, Store<ServiceAccount>),
    namespace: String,
) -> Result<(), ReconcileError> {
    let phase = |namespace: &Namespace| namespace.status.as_ref().and_then(|status| status.phase.clone());
    let present = namespaces.get(&ObjectKey::new("", &namespace));
    let active = present.is_some_and(|present| phase(&present).as_deref() == Some("Active"));
    if !active || accounts.get(&ObjectKey::new(&namespace, DEFAULT)).is_some() {
        return Ok(());
    }
    let metadata =
        ObjectMeta { name: Some(DEFAULT.to_owned()), namespace: Some(namespace), ..Default::default() };
    match context.client.api().create(&ServiceAccount { metadata, ..Default::default() }).await {
        Err(error) if !error.is_already_exists() && !is_namespace_terminating(&error) => Err(error.into()),
        _ => Ok(()),
    }
}
