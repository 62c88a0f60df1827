//! HorizontalPodAutoscalers.

use labkit_api::json::Json;
use serde_json::Value;

use super::page::{CREATED, Page};

pub(super) fn autoscaler(page: &mut Page, autoscaler: &Value) {
    let (spec, status) = (&autoscaler["spec"], &autoscaler["status"]);
    page.head(autoscaler);
    page.put(autoscaler, CREATED);
    page.put(&spec["scaleTargetRef"], "Reference:\t{kind}/{name}\nMetrics:\t( current / target )\n");
    for (index, wanted) in spec["metrics"].items().iter().enumerate() {
        metric(page, wanted, &status["currentMetrics"][index]);
    }
    page.put(spec, "Min replicas:\t{minReplicas|<unset>}\nMax replicas:\t{maxReplicas}\n");
    page.put_some(&spec["behavior"], "Behavior:\n");
    for (title, field) in [("  Scale Up:\n", "scaleUp"), ("  Scale Down:\n", "scaleDown")] {
        let rules = &spec["behavior"][field];
        page.put_some(
            rules,
            &[title, "    Stabilization Window: {stabilizationWindowSeconds?} seconds\n"].concat(),
        );
        let heading = page.render(rules, "    Select Policy: {selectPolicy|Max}\n    Policies:\n");
        page.table(
            &rules["policies"],
            &heading,
            "      - Type: {type}\tValue: {value}\tPeriod: {periodSeconds} seconds\n",
        );
    }
    page.put(spec, "{scaleTargetRef.kind} pods:\t");
    page.put(status, "{currentReplicas|0} current / {desiredReplicas|0} desired\n");
    let heading = "Conditions:\n  Type\tStatus\tReason\tMessage\n  ----\t------\t------\t-------\n";
    page.table(&status["conditions"], heading, "  {type}\t{status}\t{reason}\t{message}\n");
}

fn metric(page: &mut Page, wanted: &Value, measured: &Value) {
    let (field, name) = match wanted["type"].text() {
        "ContainerResource" => ("containerResource", "resource {name} of container \"{container}\" on pods"),
        "External" => ("external", "\"{metric.name}\""),
        "Object" => ("object", "\"{metric.name}\" on {describedObject.kind}/{describedObject.name}"),
        "Pods" => ("pods", "\"{metric.name}\" on pods"),
        _ => ("resource", "resource {name} on pods"),
    };
    let target = &wanted[field]["target"];
    let (unit, current, goal) = match (field, target["averageValue"].is_null()) {
        ("external" | "object", false) => (" (target average value)", "{averageValue?}", "{averageValue}"),
        ("external" | "object", true) => (" (target value)", "{value?}", "{value}"),
        (_, false) => ("", "{averageValue?}", "{averageValue}"),
        (_, true) => (
            "  (as a percentage of request)",
            "{averageUtilization?}% ({averageValue})",
            "{averageUtilization}%",
        ),
    };
    let current = page.render(&measured[field]["current"], current);
    page.put_all(&wanted[field], &["  ", name, unit, ":\t"]);
    page.line(format!(
        "{} / {}",
        if current.is_empty() { "<unknown>" } else { &current },
        page.render(target, goal)
    ));
}
