//! `kubectl top node` and `kubectl top pod`. Counterparts: `pkg/cmd/top`, `pkg/metricsutil`.

use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::format_duration;
use labkit_api::json::Json;
use labkit_api::{FieldSelector, LabelSelector, Quantity};
use serde_json::Value;

use crate::command::shared::{ALL_NAMESPACES, FIELD_SELECTOR, SELECTOR};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::output::Columns;
use crate::server::resource;

pub(super) static COMMAND: Command = Command {
    name: "top",
    summary: "Show the CPU and memory usage of nodes or Pods",
    subcommands: &[&NODE, &POD],
    ..Command::DEFAULT
};

const FLAGS: &[Flag] = &[
    Flag::bool("no-headers", "Omit the header of the table."),
    Flag::string("sort-by", "Sort by cpu or memory, the highest usage first."),
    SELECTOR,
    Flag::refused("show-swap"),
    Flag::refused("use-protocol-buffers"),
];

static NODE: Command = Command {
    name: "node",
    aliases: &["nodes", "no"],
    summary: "Show the CPU and memory usage of nodes",
    usage: "[NAME | -l label]",
    flags: &[
        &[Flag::bool("show-capacity", "Show percentages of the capacity instead of the allocatable amount.")],
        FLAGS,
    ],
    operands: Operands::Names("nodes"),
    run: run!(nodes),
    ..Command::DEFAULT
};

static POD: Command = Command {
    name: "pod",
    aliases: &["pods", "po"],
    summary: "Show the CPU and memory usage of Pods",
    usage: "[NAME | -l label]",
    examples: "kubectl top pod --containers\nkubectl top pod -A --sort-by=memory",
    flags: &[
        &[
            Flag::bool("containers", "Show one row for each container."),
            Flag::bool("sum", "Add a row with the total usage."),
        ],
        &[ALL_NAMESPACES, FIELD_SELECTOR],
        FLAGS,
    ],
    operands: Operands::Names("pods"),
    run: run!(pods),
    ..Command::DEFAULT
};

const METRICS: &str = "metrics.k8s.io/v1beta1";
/// The time after its creation within which a Pod is expected to have metrics.
const METRICS_DELAY: Duration = Duration::from_secs(120);

#[derive(Clone, Copy, Default)]
struct Usage {
    cpu_milli: i128,
    memory_bytes: i128,
}

impl Usage {
    fn of(amounts: &Value) -> Usage {
        let amount = |name: &str| Quantity::from_value(&amounts[name]).unwrap_or_default();
        Usage { cpu_milli: amount("cpu").milli(), memory_bytes: amount("memory").value() }
    }

    /// Adds the usage of containers.
    fn total<'a>(containers: impl IntoIterator<Item = &'a Value>) -> Usage {
        containers.into_iter().map(|container| Usage::of(&container["usage"])).fold(
            Usage::default(),
            |sum, one| Usage {
                cpu_milli: sum.cpu_milli + one.cpu_milli,
                memory_bytes: sum.memory_bytes + one.memory_bytes,
            },
        )
    }

    fn cells(self) -> [String; 2] {
        [format!("{}m", self.cpu_milli), format!("{}Mi", self.memory_bytes >> 20)]
    }

    /// Returns the key by which `--sort-by` sorts, or 0 without the flag.
    fn rank(self, kubectl: &Kubectl) -> i128 {
        match kubectl.flags.string("sort-by") {
            "cpu" => -self.cpu_milli,
            "memory" => -self.memory_bytes,
            _ => 0,
        }
    }
}

/// The objects that the command line selects. The same selection applies to metrics and to their nodes or Pods.
struct Query<'a> {
    kubectl: &'a Kubectl,
    plural: &'static str,
    labels: String,
    fields: String,
}

impl<'a> Query<'a> {
    async fn new(kubectl: &'a Kubectl, plural: &'static str) -> Result<Query<'a>> {
        let flags = &kubectl.flags;
        let (labels, fields) = (flags.string("selector"), flags.string("field-selector"));
        if kubectl.operands.len() > 1 {
            return Err(kubectl.usage_error(format!("{} [NAME | -l label]", plural.trim_end_matches('s'))));
        }
        if !["", "cpu", "memory"].contains(&flags.string("sort-by")) {
            return Err(error!("--sort-by accepts only cpu or memory"));
        }
        if !(kubectl.operands.is_empty() || labels.is_empty() && fields.is_empty()) {
            let dashes = if plural == "nodes" { "--" } else { "" };
            return Err(error!("only one of NAME or {dashes}selector can be provided"));
        }
        let labels = LabelSelector::parse(labels)?.to_string();
        let fields = FieldSelector::parse(fields)?.to_string();
        if !kubectl.discovery().await?.versions.iter().any(|version| version == METRICS) {
            return Err(error!("Metrics API not available"));
        }
        Ok(Query { kubectl, plural, labels, fields })
    }

    async fn fetch(&self, api_version: &str, namespace: &str) -> Result<Vec<Value>> {
        let name = self.kubectl.operands.first().map(String::as_str);
        let request = self.kubectl.get(resource::named(api_version, "", self.plural).path(namespace, name));
        match name {
            Some(_) => Ok(vec![request.json().await?]),
            None => {
                request
                    .param("labelSelector", &self.labels)
                    .param("fieldSelector", &self.fields)
                    .list(0)
                    .await
            }
        }
    }
}

async fn nodes(kubectl: &Kubectl) -> Result {
    let query = Query::new(kubectl, "nodes").await?;
    let mut metrics = query.fetch(METRICS, "").await?;
    if metrics.is_empty() {
        return Err(error!("metrics not available yet"));
    }
    let mut nodes = query.fetch("v1", "").await?;
    metrics.sort_by_cached_key(|node| (Usage::of(&node["usage"]).rank(kubectl), node.name().to_owned()));
    let basis = if kubectl.flags.bool("show-capacity") { "capacity" } else { "allocatable" };
    let percent =
        |used: i128, available: i128| format!("{}%", (used * 100).checked_div(available).unwrap_or(0));
    let mut rows = String::new();
    for measured in &metrics {
        let node = nodes.iter().position(|node| node.name() == measured.name()).map(|at| nodes.remove(at));
        let (used, available) =
            (Usage::of(&measured["usage"]), Usage::of(&node.unwrap_or_default()["status"][basis]));
        let [cpu, memory] = used.cells();
        let shares = (
            percent(used.cpu_milli, available.cpu_milli),
            percent(used.memory_bytes, available.memory_bytes),
        );
        rows += &format!("{}\t{cpu}\t{}\t{memory}\t{}\t\n", measured.name(), shares.0, shares.1);
    }
    rows.extend(nodes.iter().map(|node| format!("{}\t{}\n", node.name(), "<unknown>\t".repeat(4))));
    print(kubectl, "NAME\tCPU(cores)\tCPU(%)\tMEMORY(bytes)\tMEMORY(%)\t\n", &rows).await
}

async fn pods(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let (has_namespace, has_containers) = (flags.bool("all-namespaces"), flags.bool("containers"));
    let query = Query::new(kubectl, "pods").await?;
    let mut metrics = query.fetch(METRICS, if has_namespace { "" } else { kubectl.namespace()? }).await?;
    if metrics.is_empty() {
        return explain_absence(kubectl, &query.fetch("v1", kubectl.namespace()?).await?).await;
    }
    metrics.sort_by_cached_key(|pod| {
        (
            Usage::total(pod["containers"].items()).rank(kubectl),
            pod.namespace().to_owned(),
            pod.name().to_owned(),
        )
    });
    let cells = |usage: Usage| usage.cells().join("\t") + "\t\n";
    let mut rows = String::new();
    for pod in &metrics {
        let namespace = if has_namespace { format!("{}\t", pod.namespace()) } else { String::new() };
        let mut containers: Vec<&Value> = pod["containers"].items().iter().collect();
        if !has_containers {
            rows += &format!("{namespace}{}\t{}", pod.name(), cells(Usage::total(containers)));
            continue;
        }
        containers
            .sort_by_key(|container| (Usage::total([*container]).rank(kubectl), container["name"].text()));
        for container in containers {
            let (name, usage) = (container["name"].text(), cells(Usage::total([container])));
            rows += &format!("{namespace}{}\t{name}\t{usage}", pod.name());
        }
    }
    let prefix = [(has_namespace, "NAMESPACE\t"), (has_containers, "POD\t")];
    let prefix: String = prefix.iter().filter(|(is_shown, _)| *is_shown).map(|(_, name)| *name).collect();
    if flags.bool("sum") {
        let indent = "\t".repeat(1 + prefix.matches('\t').count());
        let total = Usage::total(metrics.iter().flat_map(|pod| pod["containers"].items()));
        rows += &format!("{indent}________\t________\t\n{indent}{}", cells(total));
    }
    print(kubectl, &format!("{prefix}NAME\tCPU(cores)\tMEMORY(bytes)\t\n"), &rows).await
}

/// Reports why there are no metrics for the selected Pods.
async fn explain_absence(kubectl: &Kubectl, pods: &[Value]) -> Result {
    for pod in pods {
        let created: Timestamp = pod["metadata"]["creationTimestamp"].text().parse().unwrap_or_default();
        let age: Duration = kubectl.host.server_now().duration_since(created).try_into().unwrap_or_default();
        if age > METRICS_DELAY {
            let (namespace, name, age) = (pod.namespace(), pod.name(), format_duration(age));
            return Err(error!("Metrics not available for pod {namespace}/{name}, age: {age}"));
        }
    }
    if pods.is_empty() {
        kubectl.report_no_resources(true).await
    } else {
        Err(error!("metrics not available yet"))
    }
}

async fn print(kubectl: &Kubectl, header: &str, rows: &str) -> Result {
    let header = if kubectl.flags.bool("no-headers") { "" } else { header };
    kubectl.print(Columns::table().align(&format!("{header}{rows}"))).await;
    Ok(())
}
