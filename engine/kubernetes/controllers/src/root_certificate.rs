//! root-ca-certificate-publisher-controller: keeps the certificate of the cluster's CA in the ConfigMap
//! `kube-root-ca.crt` of every namespace, so that pods can verify the API server. Counterpart:
//! `pkg/controller/certificates/rootcacertpublisher`.

use std::collections::BTreeMap;

use k8s_openapi::api::core::v1::{ConfigMap, Namespace};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::ObjectKey;
use labkit_client::{Change, Store};

use crate::context::Context;
use crate::worker::{ReconcileError, for_each_change, is_namespace_terminating, run_workers};

const NAME: &str = "kube-root-ca.crt";
const DATA_KEY: &str = "ca.crt";
const DESCRIPTION_KEY: &str = "kubernetes.io/description";
/// The description that users see, with upstream's words.
const DESCRIPTION: &str = "Contains a CA bundle that can be used to verify the kube-apiserver when using internal \
                           endpoints such as the internal service IP or kubernetes.default.svc. No other usage is \
                           guaranteed across distributions of Kubernetes clusters.";

pub(crate) async fn run(context: Context) {
    let (namespaces, config_maps) =
        (context.informers.namespaces().clone(), context.informers.config_maps().clone());
    let (queue, store) = (context.queue("root_ca_cert_publisher"), config_maps.store());
    let namespace_changes = for_each_change(namespaces.subscribe(), |change| {
        if is_new_or_active(&change) {
            queue.add(change.key.name, change.cause);
        }
    });
    let config_map_changes = for_each_change(config_maps.subscribe(), |change| {
        // A new ConfigMap is skipped: usually this controller has just created it.
        if change.old.is_some() && change.key.name == NAME {
            queue.add(change.key.namespace, change.cause);
        }
    });
    let reconciles = async {
        config_maps.synced().await;
        run_workers(&queue, 1, |namespace| reconcile(&context, &store, namespace)).await
    };
    futures::join!(namespace_changes, config_map_changes, reconciles);
}

fn is_new_or_active(change: &Change<Namespace>) -> bool {
    let phase = |namespace: &Namespace| namespace.status.as_ref().and_then(|status| status.phase.clone());
    let is_active = |namespace: &Namespace| phase(namespace).as_deref() == Some("Active");
    change.new.as_ref().is_some_and(|namespace| change.old.is_none() || is_active(namespace))
}

async fn reconcile(
    context: &Context,
    store: &Store<ConfigMap>,
    namespace: String,
) -> Result<(), ReconcileError> {
    let certificate = &context.config.root_ca_pem;
    let Some(present) = store.get(&ObjectKey::new(&namespace, NAME)) else {
        let metadata =
            ObjectMeta { name: Some(NAME.to_owned()), namespace: Some(namespace), ..Default::default() };
        let empty = ConfigMap { metadata, ..Default::default() };
        let created = context.client.api().create(&with_certificate(empty, certificate)).await;
        return match created {
            Err(error) if !error.is_not_found() && !is_namespace_terminating(&error) => Err(error.into()),
            _ => Ok(()),
        };
    };
    if !is_published(&present, certificate) {
        context.client.api().replace(&with_certificate((*present).clone(), certificate)).await?;
    }
    Ok(())
}

/// Whether the data is the certificate alone. Any description is accepted.
fn is_published(config_map: &ConfigMap, certificate: &str) -> bool {
    let annotations = config_map.metadata.annotations.as_ref();
    let description = annotations.and_then(|annotations| annotations.get(DESCRIPTION_KEY));
    config_map.data.as_ref() == Some(&data(certificate)) && description.is_some_and(|text| !text.is_empty())
}

fn with_certificate(mut config_map: ConfigMap, certificate: &str) -> ConfigMap {
    config_map.data = Some(data(certificate));
    let annotations = config_map.metadata.annotations.get_or_insert_default();
    annotations.insert(DESCRIPTION_KEY.to_owned(), DESCRIPTION.to_owned());
    config_map
}

fn data(certificate: &str) -> BTreeMap<String, String> {
    BTreeMap::from([(DATA_KEY.to_owned(), certificate.to_owned())])
}
