//! Pods and Pod templates.

use labkit_api::json::Json;
use labkit_api::pod_amounts::qos_class;
use labkit_api::pod_phase::PodPhase;
use serde_json::Value;

use super::page::{ANNOTATIONS, CONTROLLER, LABELS, NAME, NAMESPACE, Page, sorted_by};
use super::related::Related;
use super::{containers, events, volumes};

const IDENTITY: &str = "\
Priority:\t{spec.priority?}
Priority Class Name:\t{spec.priorityClassName?}
Runtime Class Name:\t{spec.runtimeClassName?}
Service Account:\t{spec.serviceAccountName?}
";
const TERMINATING: &str = "\
Status:\tTerminating (lasts {metadata.deletionTimestamp:age})
Termination Grace Period:\t{metadata.deletionGracePeriodSeconds|0}s
";
const STATUS: &str = "\
Reason:\t{status.reason?}
Message:\t{status.message?}
SeccompProfile:\t{spec.securityContext.seccompProfile.type?}
LocalhostProfile:\t{spec.securityContext.seccompProfile.localhostProfile?}
IP:\t{status.podIP}
";

pub(super) async fn pod(page: &mut Page, pod: &Value, related: Related<'_>) {
    let (spec, status) = (&pod["spec"], &pod["status"]);
    summary(page, pod);
    if !spec["resources"].is_null() {
        page.line("Resources:");
        containers::resources(page, &spec["resources"], "  ");
    }
    for (title, field, statuses) in [
        ("Init Containers:", "initContainers", "initContainerStatuses"),
        ("Containers:", "containers", "containerStatuses"),
        ("Ephemeral Containers:", "ephemeralContainers", "ephemeralContainerStatuses"),
    ] {
        containers::list(page, title, &spec[field], &status[statuses], pod);
    }
    conditions(page, pod);
    volumes::list(page, &spec["volumes"], "");
    page.line(format!("QoS Class:\t{}", status["qosClass"].as_str().unwrap_or_else(|| qos_class(spec))));
    placement(page, spec, "");
    spread_constraints(page, spec, "");
    page.put_some(&spec["schedulingGroup"], "SchedulingGroup:\n  PodGroupName:\t{podGroupName}\n");
    // The kubelet reports the events of a mirror Pod with the UID of its static Pod.
    let mirrored = pod["metadata"]["annotations"]["kubernetes.io/config.mirror"].as_str();
    let found = related.events_as(pod, "", mirrored.unwrap_or(pod["metadata"]["uid"].text())).await;
    events::table(page, found.map(Result::unwrap_or_default));
}

fn summary(page: &mut Page, pod: &Value) {
    let is_bound = !pod["spec"]["nodeName"].text().is_empty();
    let node = if is_bound { "Node:\t{spec.nodeName}/{status.hostIP}\n" } else { "Node:\t<none>\n" };
    page.put_all(
        pod,
        &[NAME, NAMESPACE, IDENTITY, node, "Start Time:\t{status.startTime:time?}\n", LABELS, ANNOTATIONS],
    );
    let is_terminating = !pod["metadata"]["deletionTimestamp"].is_null() && !pod.has_ended();
    page.put_all(pod, &[if is_terminating { TERMINATING } else { "Status:\t{status.phase}\n" }, STATUS]);
    if pod["status"]["podIPs"].items().is_empty() {
        page.line("IPs:\t<none>");
    }
    page.table(&pod["status"]["podIPs"], "IPs:\n", "  IP:\t{ip}\n");
    page.put_all(pod, &[CONTROLLER, "NominatedNodeName:\t{status.nominatedNodeName?}\n"]);
}

fn conditions(page: &mut Page, pod: &Value) {
    let conditions = &pod["status"]["conditions"];
    let gates = pod["spec"]["readinessGates"].items();
    if !gates.is_empty() {
        page.line("Readiness Gates:\n  Type\tStatus");
    }
    for gate in gates.iter().map(|gate| gate["conditionType"].text()) {
        let condition = conditions.items().iter().find(|condition| condition["type"] == gate);
        page.line(format!(
            "  {gate} \t{} ",
            condition.map_or("<none>", |condition| condition["status"].text())
        ));
    }
    page.table(conditions, "Conditions:\n  Type\tStatus\n", "  {type} \t{status} \n");
}

pub(super) fn template(page: &mut Page, template: &Value) {
    let spec = &template["spec"];
    page.put_all(template, &["Pod Template:\n  ", LABELS]);
    if !template["metadata"]["annotations"].entries().is_empty() {
        page.put_all(template, &["  ", ANNOTATIONS]);
    }
    page.put(spec, "  Service Account:\t{serviceAccountName?}\n");
    containers::list(page, "  Init Containers:", &spec["initContainers"], &Value::Null, &Value::Null);
    containers::list(page, "  Containers:", &spec["containers"], &Value::Null, &Value::Null);
    volumes::list(page, &spec["volumes"], "  ");
    spread_constraints(page, spec, "  ");
    page.put(spec, "  Priority Class Name:\t{priorityClassName?}\n");
    placement(page, spec, "  ");
    page.put_some(&spec["schedulingGroup"], "  SchedulingGroup:\n  PodGroupName:\t{podGroupName}\n");
}

fn placement(page: &mut Page, spec: &Value, indent: &str) {
    page.put_all(spec, &[indent, "Node-Selectors:\t{nodeSelector:labels|<none>}\n"]);
    let toleration = |toleration: &Value| {
        let mut text =
            ["{key}", "={value?}", ":{effect?}"].map(|part| page.render(toleration, part)).concat();
        if toleration["operator"] == "Exists" && toleration["value"].text().is_empty() {
            text += if text.is_empty() { "op=Exists" } else { " op=Exists" };
        }
        text + &page.render(toleration, " for {tolerationSeconds?}s")
    };
    let tolerations: Vec<String> =
        sorted_by(&spec["tolerations"], "key").into_iter().map(toleration).collect();
    page.column(&format!("{indent}Tolerations"), tolerations);
}

fn spread_constraints(page: &mut Page, spec: &Value, indent: &str) {
    let mut title = "Topology Spread Constraints:";
    for constraint in sorted_by(&spec["topologySpreadConstraints"], "topologyKey") {
        let rule = "\t{topologyKey}:{whenUnsatisfiable} when max skew {maxSkew} is exceeded";
        page.put_all(constraint, &[indent, std::mem::take(&mut title), rule]);
        page.put_some(&constraint["labelSelector"], " for selector {:selector|<none>}");
        page.line("");
    }
}
