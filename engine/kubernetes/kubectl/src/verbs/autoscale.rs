//! `kubectl autoscale`: creates a HorizontalPodAutoscaler.
//!
//! If the server rejects it, the real kubectl tries `autoscaling/v1` or reports that it cannot. This command reports
//! the server's error instead.

use labkit_api::Quantity;
use serde_json::{Value, json};

use crate::command::shared::{DRY_RUN, FILES, OUTPUT, RECORD, field_manager};
use crate::command::{Command, Flag, Flags, Operands, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Result, error};
use crate::generate::{SAVE_CONFIG, typed, with_saved_config};
use crate::output::Printer;
use crate::selection::{Item, Selection};

pub(super) static COMMAND: Command = Command {
    name: "autoscale",
    summary: "Create a HorizontalPodAutoscaler for a workload",
    usage: "(-f FILENAME | TYPE NAME) [--min=COUNT] --max=COUNT",
    examples: "kubectl autoscale deployment web --min=2 --max=10 --cpu=70%",
    flags: &[
        &[
            Flag::string("cpu", "The average CPU usage to aim for, such as 70% or 500m."),
            Flag::int32("cpu-percent", ""),
            Flag::int32("max", "The maximum number of Pods."),
            Flag::string("memory", "The average memory usage to aim for, such as 70% or 200Mi."),
            Flag::int32("min", "The minimum number of Pods."),
            Flag::string("name", "The name of the autoscaler. By default, that of the workload."),
        ],
        &[DRY_RUN, SAVE_CONFIG, field_manager("kubectl-autoscale")],
        FILES,
        &[RECORD],
        OUTPUT,
    ],
    operands: Operands::ObjectsOf(super::scale::TYPES),
    run: run!(autoscale),
    ..Command::DEFAULT
};

async fn autoscale(kubectl: &Kubectl) -> Result {
    if kubectl.flags.is_set("cpu-percent") {
        let advice = "Use --cpu with percentage or resource quantity format (e.g., '70%' for utilization or '500m' \
            for milliCPU).";
        kubectl.eprintln(format!("Flag --cpu-percent has been deprecated, {advice}")).await;
    }
    kubectl.require_flags(&["max"])?;
    let (spec, printer) = (spec(&kubectl.flags)?, Printer::new(kubectl)?.typed());
    let objects = Selection::from_flags(kubectl, &kubectl.operands).resolve(kubectl).await?;
    objects.for_at_least_one("autoscale", |item| autoscale_item(kubectl, &printer, spec.clone(), item)).await
}

async fn autoscale_item(kubectl: &Kubectl, printer: &Printer<'_>, mut spec: Value, item: Item) -> Result {
    let found = kubectl.discovery().await?.of_kind(&item.resource.gvk);
    if !found.is_some_and(|found| found.subresources.iter().any(|name| name == "scale")) {
        let cause =
            format!("could not find scale subresource for {} in discovery information", item.resource_text());
        return Err(error!("cannot autoscale a {}: {cause}", item.kind()));
    }
    spec["scaleTargetRef"] =
        json!({"apiVersion": item.resource.gvk.api_version(), "kind": item.kind(), "name": item.name});
    let name = Some(kubectl.flags.string("name")).filter(|name| !name.is_empty()).unwrap_or(&item.name);
    let mut autoscaler = typed(&json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": name, "namespace": kubectl.flags.string("namespace")},
        "spec": spec,
    }))?;
    kubectl.record(&mut autoscaler);
    if kubectl.dry_run() == DryRun::Client {
        return printer.print(&autoscaler, "created").await;
    }
    let path = format!("/apis/autoscaling/v2/namespaces/{}/horizontalpodautoscalers", kubectl.namespace()?);
    let created = kubectl.post(path, &with_saved_config(kubectl, autoscaler)?).write_options().json().await?;
    printer.print(&typed(&created)?, "autoscaled").await
}

/// Returns the autoscaler's spec without its target.
fn spec(flags: &Flags) -> Result<Value> {
    let (min, max) = (flags.int("min"), flags.int("max"));
    if max < 1 {
        return Err(error!("--max=MAXPODS is required and must be at least 1, max: {max}"));
    }
    if max < min {
        return Err(error!("--max=MAXPODS must be larger or equal to --min=MINPODS, max: {max}, min: {min}"));
    }
    let cpu = match (flags.int("cpu-percent"), flags.string("cpu")) {
        (..=0, cpu) => cpu.to_owned(),
        (percent, "") => format!("{percent}%"),
        _ => return Err(error!("--cpu-percent and --cpu are mutually exclusive")),
    };
    let mut metrics = Vec::new();
    for (name, amount, unit) in [("cpu", cpu.trim(), "m"), ("memory", flags.string("memory").trim(), "Mi")] {
        if !amount.is_empty() {
            let target = target(name, amount, unit)?;
            metrics.push(json!({"type": "Resource", "resource": {"name": name, "target": target}}));
        }
    }
    Ok(json!({"minReplicas": (min > 0).then_some(min), "maxReplicas": max, "metrics": metrics}))
}

/// Parses a percentage, a quantity, or a plain number of `unit`.
fn target(resource: &str, amount: &str, unit: &str) -> Result<Value> {
    if let Some(percent) = amount.strip_suffix('%') {
        let percent: u32 = percent.parse().map_err(|_| error!("invalid percentage value: {percent}"))?;
        return Ok(json!({"type": "Utilization", "averageUtilization": percent}));
    }
    let text = amount.parse::<f64>().map_or_else(|_| amount.to_owned(), |number| format!("{number}{unit}"));
    let quantity =
        Quantity::parse(&text).map_err(|_| error!("invalid resource {resource} value: {amount}"))?;
    Ok(json!({"type": "AverageValue", "averageValue": quantity.to_string()}))
}
