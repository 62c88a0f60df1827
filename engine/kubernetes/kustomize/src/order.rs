//! Sorts the output, so that most objects come after those that they need. Counterpart: the `legacy` sort order.

use labkit_api::GroupVersionKind;

use crate::resource::{Resource, text_or};

/// The order of kinds. `*` stands for all others.
const KINDS: &str = "Namespace ResourceQuota StorageClass CustomResourceDefinition ServiceAccount PodSecurityPolicy \
    Role ClusterRole RoleBinding ClusterRoleBinding ConfigMap Secret Endpoints Service LimitRange PriorityClass \
    PersistentVolume PersistentVolumeClaim Deployment StatefulSet CronJob PodDisruptionBudget * \
    MutatingWebhookConfiguration ValidatingWebhookConfiguration";

pub(crate) fn sort(resources: &mut [Resource]) {
    let position = |wanted: &str| KINDS.split(' ').position(|kind| kind == wanted);
    resources.sort_by_cached_key(|resource| {
        let id = resource.id();
        let GroupVersionKind { group, version, kind } = &id.gvk;
        // The separators take part in the comparison, and `~` puts empty parts last.
        let type_key = format!("{}_{}_{kind}", text_or(group, "~"), text_or(version, "~"));
        let name_key = format!("{}|{}", text_or(&id.namespace, "~"), id.name);
        (position(kind).or_else(|| position("*")), type_key, name_key)
    });
}
