//! `kubectl create namespace`, `quota`, `poddisruptionbudget` and `priorityclass`.

use serde_json::json;

use super::{GENERATOR, WRITE, name, submit};
use crate::command::shared::OUTPUT;
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::generate::{int_or_string, parse_quantities, parse_selector};

pub(super) static NAMESPACE: Command = Command {
    name: "namespace",
    aliases: &["ns"],
    summary: "Create a Namespace",
    run: run!(namespace),
    ..GENERATOR
};

async fn namespace(kubectl: &Kubectl) -> Result {
    submit(kubectl, ("v1", "Namespace"), json!({}), "").await
}

pub(super) static QUOTA: Command = Command {
    name: "quota",
    aliases: &["resourcequota"],
    summary: "Create a ResourceQuota",
    examples: "kubectl create quota team --hard=cpu=2,memory=4Gi,pods=10",
    flags: &[
        &[
            Flag::string("hard", "The limits, as RESOURCE=AMOUNT separated by commas."),
            Flag::string("scopes", "The scopes that an object must match, separated by commas."),
        ],
        WRITE,
        OUTPUT,
    ],
    run: run!(quota),
    ..GENERATOR
};

async fn quota(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let (hard, scopes) = (parse_quantities(kubectl.flags.string("hard"))?, kubectl.flags.string("scopes"));
    let scopes: Vec<&str> = scopes.split(',').filter(|_| !scopes.is_empty()).collect();
    if scopes.contains(&"") {
        return Err(error!("invalid resource quota scope \"\""));
    }
    submit(kubectl, ("v1", "ResourceQuota"), json!({"spec": {"hard": hard, "scopes": scopes}}), "quota:")
        .await
}

pub(super) static DISRUPTION_BUDGET: Command = Command {
    name: "poddisruptionbudget",
    aliases: &["pdb"],
    summary: "Create a PodDisruptionBudget",
    usage: "NAME --selector=SELECTOR (--min-available=N | --max-unavailable=N)",
    examples: "kubectl create poddisruptionbudget web --selector=app=web --min-available=50%",
    flags: &[
        &[
            Flag::string("max-unavailable", "The number or percentage of Pods that may be unavailable."),
            Flag::string("min-available", "The number or percentage of Pods that must stay available."),
            Flag::string("selector", "The label selector for the Pods."),
        ],
        WRITE,
        OUTPUT,
    ],
    run: run!(disruption_budget),
    ..GENERATOR
};

async fn disruption_budget(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let flags = &kubectl.flags;
    let (flag, field) = match (flags.string("min-available"), flags.string("max-unavailable")) {
        _ if flags.string("selector").is_empty() => return Err(error!("a selector must be specified")),
        ("", "") => return Err(error!("one of min-available or max-unavailable must be specified")),
        (_, "") => ("min-available", "minAvailable"),
        ("", _) => ("max-unavailable", "maxUnavailable"),
        _ => return Err(error!("min-available and max-unavailable cannot be both specified")),
    };
    let amount = flags.string(flag);
    let digits = amount.strip_suffix('%').unwrap_or(amount);
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(error!("invalid format specified for {flag}"));
    }
    let spec = json!({field: int_or_string(amount), "selector": parse_selector(flags.string("selector"))?});
    submit(kubectl, ("policy/v1", "PodDisruptionBudget"), json!({"spec": spec}), "poddisruptionbudgets:")
        .await
}

pub(super) static PRIORITY_CLASS: Command = Command {
    name: "priorityclass",
    aliases: &["pc"],
    summary: "Create a PriorityClass",
    usage: "NAME --value=VALUE",
    flags: &[
        &[
            Flag::string("description", "A text that explains when to use this class."),
            Flag::bool("global-default", "Use this class for Pods that name none."),
            Flag::string("preemption-policy", "PreemptLowerPriority or Never.")
                .default("PreemptLowerPriority"),
            Flag::int32("value", "The priority."),
        ],
        WRITE,
        OUTPUT,
    ],
    run: run!(priority_class),
    ..GENERATOR
};

async fn priority_class(kubectl: &Kubectl) -> Result {
    let fields = json!({
        "value": kubectl.flags.int("value"),
        "globalDefault": kubectl.flags.bool("global-default"),
        "description": kubectl.flags.string("description"),
        "preemptionPolicy": kubectl.flags.string("preemption-policy"),
    });
    submit(kubectl, ("scheduling.k8s.io/v1", "PriorityClass"), fields, "priorityclass:").await
}
