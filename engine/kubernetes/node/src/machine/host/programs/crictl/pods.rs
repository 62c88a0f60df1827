//! `crictl pods`: lists the sandboxes.

use super::super::outcome::{ProgramError, failure};
use super::output::{age, pattern, short, table};
use crate::machine::Machine;
use labkit_flags::CommandLine;

pub(super) fn list(machine: &Machine, options: &CommandLine) -> Result<String, ProgramError> {
    let (name, namespace) = (pattern(options, "name")?, pattern(options, "namespace")?);
    let (now, state) = (machine.world().clock().now(), machine.inner.state.lock());
    let mut found: Vec<_> =
        state.pods.values().filter_map(|pod| Some((&pod.id, pod.sandbox.as_ref()?))).collect();
    for label in options.values("label") {
        let Some((key, wanted)) = label.split_once('=') else {
            return failure(1, format!("incorrectly specified label: {label}"));
        };
        found.retain(|(pod, sandbox)| match key {
            "io.kubernetes.pod.name" => pod.key.name == wanted,
            "io.kubernetes.pod.namespace" => pod.key.namespace == wanted,
            "io.kubernetes.pod.uid" => pod.uid == wanted,
            _ => sandbox.labels.get(key).is_some_and(|value| value == wanted),
        });
    }
    found.retain(|(pod, _)| name.is_match(&pod.key.name) && namespace.is_match(&pod.key.namespace));
    found.sort_by_key(|(_, sandbox)| std::cmp::Reverse(sandbox.created));
    let rows = found.into_iter().map(|(pod, sandbox)| {
        let cells = vec![
            short(&sandbox.id),
            age(sandbox.created, now),
            if sandbox.ready { "Ready" } else { "NotReady" }.to_owned(),
            pod.key.name.clone(),
            pod.key.namespace.clone(),
            sandbox.attempt.to_string(),
            "(default)".to_owned(),
        ];
        (sandbox.id.clone(), cells)
    });
    let heads = ["POD ID", "CREATED", "STATE", "NAME", "NAMESPACE", "ATTEMPT", "RUNTIME"];
    Ok(table(options, &heads, rows.collect()))
}
