//! Nodes, with their Pods and the resources that these Pods request.

use std::collections::{BTreeMap, BTreeSet};

use labkit_api::json::Json;
use labkit_api::pod_amounts;
use labkit_api::pod_resources::{Amounts, ResourceList};
use serde_json::Value;

use super::events;
use super::page::{ANNOTATIONS, CREATED, LABELS, NAME, Page};
use super::related::Related;
use crate::error::Result;

const LEASE: &str = "\
Lease:
  HolderIdentity:\t{spec.holderIdentity|<unset>}
  AcquireTime:\t{spec.acquireTime:time|<unset>}
  RenewTime:\t{spec.renewTime:time|<unset>}
";
const SYSTEM: &str = "\
System Info:
  Machine ID:\t{machineID}
  System UUID:\t{systemUUID}
  Boot ID:\t{bootID}
  Kernel Version:\t{kernelVersion}
  OS Image:\t{osImage}
  Operating System:\t{operatingSystem}
  Architecture:\t{architecture}
  Container Runtime Version:\t{containerRuntimeVersion}
  Kubelet Version:\t{kubeletVersion}
";
const PODS: &str = "  Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge
  ---------\t----\t\t------------\t----------\t---------------\t-------------\t---";
const TOTALS: &str = "\
Allocated resources:
  (Total limits may be over 100 percent, i.e., overcommitted.)
  Resource\tRequests\tLimits
  --------\t--------\t------";
const STANDARD_RESOURCES: [&str; 3] = ["cpu", "memory", "ephemeral-storage"];
const POOLS_MAX: usize = 10;

pub(super) async fn node(page: &mut Page, node: &Value, related: Related<'_>) -> Result {
    let (kubectl, name, status) = (related.kubectl, node.name(), &node["status"]);
    let selector = format!("spec.nodeName={name},status.phase!=Succeeded,status.phase!=Failed");
    let pods = match related.list("/api/v1/pods".to_owned(), ("fieldSelector", &selector)).await {
        Err(error) if error.is("Forbidden") => None,
        pods => Some(pods?),
    };
    let mut found = related.events(node).await;
    // The kubelet uses the name of its node as the UID.
    if let (Some(found), Some(Ok(more))) = (&mut found, related.events_as(node, "Node", name).await) {
        found.extend(more);
    }
    let slices = kubectl.get("/apis/resource.k8s.io/v1/resourceslices");
    let slices =
        slices.param("fieldSelector", format!("spec.nodeName={name}")).list(0).await.unwrap_or_default();
    summary(page, node);
    match kubectl
        .get(format!("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}"))
        .json()
        .await
    {
        Ok(lease) => page.put(&lease, LEASE),
        Err(error) => page.line(format!("Lease:\tFailed to get lease: {error}")),
    }
    page.table(
        &status["conditions"],
        "Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage\n  \
         ----\t------\t-----------------\t------------------\t------\t-------\n",
        "  {type} \t{status} \t{lastHeartbeatTime:time} \t{lastTransitionTime:time} \t{reason} \t{message}\n",
    );
    page.line("Addresses:");
    page.table(&status["addresses"], "", "  {type}:\t{address}\n");
    page.fields(&status["capacity"], "", "Capacity");
    page.fields(&status["allocatable"], "", "Allocatable");
    pools(page, &slices);
    page.put(&status["nodeInfo"], SYSTEM);
    page.put(
        &node["spec"],
        "PodCIDR:\t{podCIDR?}\nPodCIDRs:\t{podCIDRs:comma?}\nProviderID:\t{providerID?}\n",
    );
    match pods {
        Some(pods) => allocation(page, status, &pods),
        None => page.line("Pods:\tnot authorized"),
    }
    events::table(page, found);
    Ok(())
}

fn summary(page: &mut Page, node: &Value) {
    let labels = node["metadata"]["labels"].entries().into_iter();
    let roles = labels.filter_map(|(key, value)| match key {
        "kubernetes.io/role" => value.as_str(),
        _ => key.strip_prefix("node-role.kubernetes.io/"),
    });
    let roles = Vec::from_iter(roles.filter(|role| !role.is_empty()).collect::<BTreeSet<_>>());
    page.put(node, NAME);
    page.column("Roles", (!roles.is_empty()).then(|| roles.join(",")));
    page.put_all(node, &[LABELS, ANNOTATIONS, CREATED]);
    let mut taints: Vec<&Value> = node["spec"]["taints"].items().iter().collect();
    taints.sort_by_key(|taint| (taint["effect"].text(), taint["key"].text()));
    let taint = |taint| ["{key}", "={value?}", ":{effect}"].map(|part| page.render(taint, part)).concat();
    let taints: Vec<String> = taints.into_iter().map(taint).collect();
    page.column("Taints", taints);
    page.put(node, "Unschedulable:\t{spec.unschedulable|false}\n");
}

/// Counts the ResourceSlices and the devices of each pool.
fn pools(page: &mut Page, slices: &[Value]) {
    let mut pools: BTreeMap<String, (usize, usize)> = BTreeMap::new();
    for spec in slices.iter().map(|slice| &slice["spec"]) {
        let (slices, devices) = pools.entry(page.render(spec, "{driver}\t{pool.name}")).or_default();
        *slices += 1;
        *devices += spec["devices"].items().len();
    }
    if !pools.is_empty() {
        page.line(
            "Node-Local ResourceSlices:\n  Driver\tPool\tSlices\tDevices\n  ------\t----\t------\t-------",
        );
    }
    for (pool, (slices, devices)) in pools.iter().take(POOLS_MAX) {
        page.line(format!("  {pool}\t{slices}\t{devices}"));
    }
    if pools.len() > POOLS_MAX {
        page.line(format!("  ...and {} more pools", pools.len() - POOLS_MAX));
    }
}

fn allocation(page: &mut Page, status: &Value, pods: &[Value]) {
    let available = pod_amounts::parse(status.get("allocatable").or(status.get("capacity")));
    let amount = |list: &ResourceList, name: &str| list.get(name).copied().unwrap_or_default();
    let share = |list: &ResourceList, name: &str| {
        let (used, all) = (amount(list, name), amount(&available, name));
        let percent = if all.is_zero() { 0.0 } else { used.milli() as f64 / all.milli() as f64 * 100.0 };
        format!("{used} ({}%)", percent as i64)
    };
    page.line(format!("Non-terminated Pods:\t({} in total)\n{PODS}", pods.len()));
    let mut totals = [ResourceList::new(), ResourceList::new()];
    for pod in pods {
        let own = ["requests", "limits"].map(|field| amounts(&pod["spec"], field));
        let shares =
            ["cpu", "memory"].map(|name| format!("{}\t{}", share(&own[0], name), share(&own[1], name)));
        page.put(pod, "  {metadata.namespace}\t{metadata.name}\t\t");
        page.put_all(pod, &[&shares.join("\t"), "\t{metadata.creationTimestamp:age}\n"]);
        totals.iter_mut().zip(&own).for_each(|(total, own)| total.add(own));
    }
    page.line(TOTALS);
    let [requests, limits] = &totals;
    let others = available
        .keys()
        .map(String::as_str)
        .filter(|name| !STANDARD_RESOURCES.contains(name) && *name != "pods");
    let (huge_pages, extended): (Vec<&str>, Vec<&str>) =
        others.partition(|name| name.starts_with("hugepages-"));
    for name in STANDARD_RESOURCES.into_iter().chain(huge_pages) {
        page.line(format!("  {name}\t{}\t{}", share(requests, name), share(limits, name)));
    }
    for name in extended {
        page.line(format!("  {name}\t{}\t{}", amount(requests, name), amount(limits, name)));
    }
}

/// Returns the `requests` or `limits` of a Pod. Its own amounts replace those of its containers, and its overhead is
/// added. The overhead does not create a limit.
fn amounts(spec: &Value, field: &str) -> ResourceList {
    let mut amounts = pod_amounts::of_pod(spec, field);
    amounts.extend(pod_amounts::of_container(spec, field));
    let mut overhead = pod_amounts::parse(spec.get("overhead"));
    overhead.retain(|name, _| field == "requests" || amounts.get(name).is_some_and(|limit| !limit.is_zero()));
    amounts.add(&overhead);
    amounts
}
