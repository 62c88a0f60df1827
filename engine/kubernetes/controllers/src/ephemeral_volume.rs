//! ephemeral-volume-controller: creates the claim `POD-VOLUME` for each generic ephemeral volume of a pod. The pod owns
//! the claim, so the garbage collector deletes it. Counterpart: `pkg/controller/volume/ephemeral`.

use k8s_openapi::api::core::v1::{PersistentVolumeClaim, PersistentVolumeClaimTemplate, Pod};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::ObjectKey;
use labkit_client::{EventType, reference};

use crate::context::Context;
use crate::objects::{is_being_deleted, key, name, uid};
use crate::owners::{controller_of, controller_reference};
use crate::worker::{ReconcileError, for_each_change, run_workers};

pub(crate) async fn run(context: Context) {
    let context = context.with_event_source("ephemeral_volume");
    let (pods, claims) = (context.informers.pods(), context.informers.persistent_volume_claims());
    let queue = context.queue("ephemeral_volume");
    let pod_changes = for_each_change(pods.subscribe(), |change| {
        // The volumes of a pod never change.
        if let Some(pod) = change.new.filter(|pod| templates(pod).next().is_some())
            && change.old.is_none_or(|old| uid(&*old) != uid(&*pod))
        {
            queue.add(change.key, change.cause);
        }
    });
    let claim_changes = for_each_change(claims.subscribe(), |change| {
        if change.new.is_some() {
            return;
        }
        // Any dash in the claim's name can be the end of a pod's name.
        for (end, _) in change.key.name.match_indices('-') {
            let pod = ObjectKey::new(&change.key.namespace, &change.key.name[..end]);
            if pods.store().get(&pod).is_some_and(|pod| templates(&pod).next().is_some()) {
                queue.add(pod, change.cause);
            }
        }
    });
    let reconciles = async {
        claims.synced().await;
        let workers = context.config.concurrent_ephemeralvolume_syncs;
        run_workers(&queue, workers, |key| reconcile(&context, key)).await
    };
    futures::join!(pod_changes, claim_changes, reconciles);
}

/// Returns the names and templates of the pod's ephemeral volumes.
fn templates(pod: &Pod) -> impl Iterator<Item = (&String, &PersistentVolumeClaimTemplate)> {
    let volumes = pod.spec.as_ref().and_then(|spec| spec.volumes.as_deref()).unwrap_or_default();
    volumes
        .iter()
        .filter_map(|volume| Some((&volume.name, volume.ephemeral.as_ref()?.volume_claim_template.as_ref()?)))
}

async fn reconcile(context: &Context, key: ObjectKey) -> Result<(), ReconcileError> {
    let pod = context.informers.pods().store().get(&key);
    let Some(pod) = pod.filter(|pod| !is_being_deleted(&**pod)) else { return Ok(()) };
    let templates: Vec<_> = templates(&pod).collect();
    for (volume, template) in templates {
        if let Err(why) = ensure_claim(context, &pod, claim(&pod, volume, template)).await {
            let message = format!("ephemeral volume {volume}: {why}");
            context.event(reference(&*pod), EventType::Warning, "FailedBinding", message.clone());
            return Err(ReconcileError::Message(message));
        }
    }
    Ok(())
}

async fn ensure_claim(context: &Context, pod: &Pod, claim: PersistentVolumeClaim) -> Result<(), String> {
    let claim_key = key(&claim);
    match context.informers.persistent_volume_claims().store().get(&claim_key) {
        Some(present) if controller_of(&present.metadata).is_some_and(|owner| owner.uid == uid(pod)) => {
            Ok(())
        }
        Some(_) => Err(format!("PVC {claim_key} was not created for pod {} (pod is not owner)", key(pod))),
        None => match context.client.api().create(&claim).await {
            Ok(_) => Ok(()),
            Err(error) => Err(format!("create PVC {}: {error}", claim_key.name)),
        },
    }
}

fn claim(pod: &Pod, volume: &str, template: &PersistentVolumeClaimTemplate) -> PersistentVolumeClaim {
    let ObjectMeta { labels, annotations, .. } = template.metadata.clone().unwrap_or_default();
    let metadata = ObjectMeta {
        name: Some(format!("{}-{volume}", name(pod))),
        namespace: pod.metadata.namespace.clone(),
        labels,
        annotations,
        owner_references: Some(vec![controller_reference(pod)]),
        ..Default::default()
    };
    PersistentVolumeClaim { metadata, spec: Some(template.spec.clone()), status: None }
}
