//! Namespaces, and the kinds that limit Pods: ResourceQuotas, LimitRanges, PodDisruptionBudgets and PriorityClasses.

use std::collections::BTreeSet;

use labkit_api::Quantity;
use labkit_api::json::Json;
use serde_json::Value;

use super::page::{ANNOTATIONS, LABELS, NAME, NAMESPACE, Page};
use super::related::Related;
use crate::error::Result;

pub(super) const CONDITIONS: [&str; 2] = [
    "Conditions:\n  Type\tStatus\tLastTransitionTime\tReason\tMessage\n  ----\t------\t------------------\t------\t-------\n",
    "  {type}\t{status}\t{lastTransitionTime:time}\t{reason}\t{message}\n",
];
const LIMITS: [&str; 2] = [
    "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio",
    "----\t--------\t---\t---\t---------------\t-------------\t-----------------------",
];
const SCOPES: [(&str, &str); 4] = [
    (
        "BestEffort",
        "Matches all pods that do not have resource requirements set. These pods have a best effort quality of service.",
    ),
    (
        "NotBestEffort",
        "Matches all pods that have at least one resource requirement set. These pods have a burstable or guaranteed \
         quality of service.",
    ),
    (
        "NotTerminating",
        "Matches all pods that do not have an active deadline. These pods usually include long running pods whose \
         container command is not expected to terminate.",
    ),
    (
        "Terminating",
        "Matches all pods that have an active deadline. These pods have a limited lifespan on a node before being \
         actively terminated by the system.",
    ),
];
const DISRUPTION_BUDGET: &str = "\
Min available:\t{spec.minAvailable?}
Max unavailable:\t{spec.maxUnavailable?}
";
const DISRUPTIONS: &str = "\
Status:
    Allowed disruptions:\t{status.disruptionsAllowed|0}
    Current:\t{status.currentHealthy|0}
    Desired:\t{status.desiredHealthy|0}
    Total:\t{status.expectedPods|0}
";
const PRIORITY_CLASS: &str = "\
Value:\t{value|0}
GlobalDefault:\t{globalDefault|false}
PreemptionPolicy:\t{preemptionPolicy}
Description:\t{description}
Annotations:\t{metadata.annotations:pairs|<none>}
";

pub(super) async fn namespace(page: &mut Page, namespace: &Value, related: Related<'_>) -> Result {
    let quotas = related.all("resourcequotas", namespace.name()).await?;
    let ranges = related.all("limitranges", namespace.name()).await?;
    page.put_all(namespace, &[NAME, LABELS, ANNOTATIONS, "Status:\t{status.phase}\n"]);
    page.table(&namespace["status"]["conditions"], CONDITIONS[0], CONDITIONS[1]);
    page.line(if quotas.is_empty() { "\nNo resource quota." } else { "\nResource Quotas" });
    for quota in &quotas {
        page.put_all(quota, &["  ", NAME]);
        scopes(page, quota, "  ", "  ");
        page.line("  Resource\tUsed\tHard\n  --------\t---\t---");
        for (name, hard) in quota["status"]["hard"].entries() {
            page.line(format!(
                "  {name}\t{}\t{}",
                quota["status"]["used"][name].as_str().unwrap_or("0"),
                hard.text()
            ));
        }
    }
    if ranges.is_empty() {
        page.line("\nNo LimitRange resource.");
    } else {
        page.line(format!("\nResource Limits\n {}", LIMITS.join("\n ")));
    }
    ranges.iter().for_each(|range| limits(page, range, " "));
    Ok(())
}

pub(super) fn quota(page: &mut Page, quota: &Value) {
    page.put_all(quota, &[NAME, NAMESPACE]);
    scopes(page, quota, "", " ");
    page.line("Resource\tUsed\tHard\n--------\t----\t----");
    for (name, hard) in quota["status"]["hard"].entries() {
        page.line(format!(
            "{name}\t{}\t{}",
            in_units_of(&quota["status"]["used"][name], hard.text()),
            hard.text()
        ));
    }
}

/// Formats the used amount with binary suffixes if the limit has one, and otherwise with decimal ones.
fn in_units_of(used: &Value, hard: &str) -> Quantity {
    let amount = Quantity::from_value(used).unwrap_or_default();
    let whole = Quantity::new(amount.value().try_into().unwrap_or(i64::MAX));
    match (used.text().ends_with('i'), hard.ends_with('i')) {
        (false, true) => whole.with_binary_suffix(),
        (true, false) => whole,
        _ => amount,
    }
}

fn scopes(page: &mut Page, quota: &Value, indent: &str, bullet_indent: &str) {
    let scopes: BTreeSet<&str> = quota["spec"]["scopes"].items().iter().map(Json::text).collect();
    if !scopes.is_empty() {
        page.line(format!("{indent}Scopes:\t{}", Vec::from_iter(scopes.clone()).join(", ")));
    }
    for (_, meaning) in SCOPES.iter().filter(|(scope, _)| scopes.contains(scope)) {
        page.line(format!("{bullet_indent}* {meaning}"));
    }
}

pub(super) fn limit_range(page: &mut Page, range: &Value) {
    page.put_all(range, &[NAME, NAMESPACE]);
    page.line(LIMITS.join("\n"));
    limits(page, range, "");
}

fn limits(page: &mut Page, range: &Value, indent: &str) {
    for limit in range["spec"]["limits"].items() {
        let columns =
            ["min", "max", "defaultRequest", "default", "maxLimitRequestRatio"].map(|field| &limit[field]);
        let names: BTreeSet<&str> =
            columns.iter().flat_map(|column| column.entries()).map(|(name, _)| name).collect();
        for name in names {
            let cells = columns.map(|column| column[name].as_str().unwrap_or("-")).join("\t");
            page.line(format!("{indent}{}\t{name}\t{cells}", limit["type"].text()));
        }
    }
}

pub(super) fn disruption_budget(page: &mut Page, budget: &Value) {
    let selector =
        if budget["spec"]["selector"].is_null() { "<unset>" } else { "{spec.selector:selector|<none>}" };
    page.put_all(budget, &[NAME, NAMESPACE, DISRUPTION_BUDGET, "Selector:\t", selector, "\n", DISRUPTIONS]);
}

pub(super) fn priority_class(page: &mut Page, class: &Value) {
    page.put_all(class, &[NAME, PRIORITY_CLASS]);
}
