//! clusterrole-aggregation-controller: copies the rules of the selected ClusterRoles into each ClusterRole with an
//! aggregation rule. Counterpart: `pkg/controller/clusterroleaggregation`.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::future::pending;
use k8s_openapi::api::rbac::v1::{AggregationRule, ClusterRole, PolicyRule};
use labkit_api::ObjectKey;
use labkit_client::Store;

use crate::context::Context;
use crate::worker::{ReconcileError, for_each_change, run_workers};

pub(crate) async fn run(context: Context) {
    if !context.config.has_rbac {
        return pending().await;
    }
    let roles = context.informers.cluster_roles().clone();
    let (queue, store) = (context.queue("ClusterRoleAggregator"), roles.store());
    // Any changed role may be selected by any role with an aggregation rule.
    let changes = for_each_change(roles.subscribe(), |change| {
        for role in store.list().iter().filter(|role| role.aggregation_rule.is_some()) {
            queue.add(role.metadata.name.clone().unwrap_or_default(), change.cause);
        }
    });
    let reconciles = async {
        roles.synced().await;
        run_workers(&queue, 5, |name| reconcile(&context, &store, name)).await
    };
    futures::join!(changes, reconciles);
}

async fn reconcile(
    context: &Context,
    store: &Store<ClusterRole>,
    name: String,
) -> Result<(), ReconcileError> {
    let Some(role) = store.get(&ObjectKey::new("", &name)) else { return Ok(()) };
    let Some(rule) = &role.aggregation_rule else { return Ok(()) };
    let rules = aggregated_rules(&name, rule, &store.list());
    if role.rules.as_deref().unwrap_or_default() == rules {
        return Ok(());
    }
    let updated = ClusterRole { rules: Some(rules), ..(*role).clone() };
    context.client.api().replace(&updated).await?;
    Ok(())
}

/// Returns the rules of the selected roles without duplicates, ordered by selector and then by role name.
fn aggregated_rules(name: &str, rule: &AggregationRule, all: &[Arc<ClusterRole>]) -> Vec<PolicyRule> {
    let mut rules: Vec<PolicyRule> = Vec::new();
    for selector in rule.cluster_role_selectors.iter().flatten() {
        let selector = crate::owners::selector(selector);
        let none = BTreeMap::new();
        let is_selected = |other: &&Arc<ClusterRole>| {
            let labels = other.metadata.labels.as_ref().unwrap_or(&none);
            other.metadata.name.as_deref() != Some(name) && selector.matches(labels)
        };
        for found in all.iter().filter(is_selected).flat_map(|other| other.rules.iter().flatten()) {
            if !rules.contains(found) {
                rules.push(found.clone());
            }
        }
    }
    rules
}
