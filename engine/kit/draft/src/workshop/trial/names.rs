//! Fills in placeholders such as `<pod-name>`, and the generated names that an author has copied from their own cluster.
//!
//! A name that differs from run to run becomes a variable, which a command before it sets.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::LazyLock;

use labkit_api::json::Json;
use labkit_lint::effect::{kind_of, written};
use labkit_notation::objects::built_in_kind;
use regex::Regex;
use serde_json::Value;

use super::local::NODE_ADDRESS;
use super::state::State;
use crate::markup::{Replacement, pattern, replaced};
use crate::names::slug;
use crate::work::GENERATED_LETTERS;
use crate::workshop::lesson::{head, placeholders};

/// Matches a word in capitals that stands for a name, such as `POD_NAME`, in the group.
static CAPITALS: LazyLock<Regex> = LazyLock::new(|| pattern(r"[ /]((?:[A-Z]+[_-])+NAME)(?:\s|$)"));
static NAME: LazyLock<Regex> = LazyLock::new(|| pattern(r"[a-z0-9][a-z0-9.]*(?:-[a-zX0-9.]+)+"));
static NAMESPACE: LazyLock<Regex> = LazyLock::new(|| pattern(r"\s(?:-n[ =]?|--namespace[ =]) *([a-z0-9-]+)"));

/// Matches what a Deployment adds to its name for a ReplicaSet, or a workload for a pod. An author may write `xxxxx`.
static SUFFIX: LazyLock<Regex> = LazyLock::new(|| {
    pattern(&format!(
        r"^-(?:(?<set>[{GENERATED_LETTERS}]{{8,10}})|(?<hash>[a-zX0-9]{{4,10}}-)?(?:[{GENERATED_LETTERS}]{{5}}|(?<blank>[xX]{{3,}})))$"
    ))
});

/// The words of kubectl after which the name of a pod follows.
const BEFORE_POD: [&str; 7] = ["-it", "-ti", "attach", "cp", "exec", "logs", "port-forward"];

/// A command that can be entered.
#[derive(Debug, Default)]
pub(super) struct Filled {
    /// The commands that set its variables.
    pub assignments: Vec<String>,
    pub command: String,
}

/// The variables for the copied names. The same name stands for the same pod in all commands.
#[derive(Default)]
pub(super) struct Names {
    variables: BTreeMap<String, String>,
}

/// The work on one command.
struct Filler<'a> {
    state: &'a State,
    /// Without its here-document.
    command: &'a str,
    assignments: Vec<String>,
    /// The number of pods that the command names already.
    pods: usize,
}

impl Names {
    /// Fails with a placeholder that no object fits, or more than one.
    pub fn fill(&mut self, command: &str, state: &State) -> Result<Filled, String> {
        let mut filler = Filler { state, command: head(command), assignments: Vec::new(), pods: 0 };
        let mut replacements: Vec<Replacement> = Vec::new();
        for range in placeholders(filler.command) {
            if replacements.last().is_none_or(|(done, _)| done.end <= range.start) {
                replacements.push(filler.placeholder(range.clone()).ok_or(&command[range])?);
            }
        }
        for found in CAPITALS.captures_iter(filler.command).filter_map(|found| found.get(1)) {
            replacements.extend(filler.placeholder(found.range()));
        }
        for name in NAME.find_iter(filler.command) {
            let new = self
                .variables
                .get(name.as_str())
                .cloned()
                .or_else(|| self.copied(name.as_str(), &mut filler));
            replacements.extend(new.map(|new| (name.range(), new)));
        }
        Ok(Filled { assignments: filler.assignments, command: replaced(command, replacements) })
    }

    /// Returns what takes the place of a name from another cluster.
    fn copied(&mut self, name: &str, filler: &mut Filler<'_>) -> Option<String> {
        let state = filler.state;
        if filler.creates() || state.objects().any(|object| object.name() == name) {
            return None;
        }
        // The name of a static pod ends with that of its node.
        let is_same_component = |pod: &&Value| {
            let component = pod.name().strip_suffix(pod["spec"]["nodeName"].text());
            filler.namespace() == Some(pod.namespace())
                && component.is_some_and(|start| start.ends_with('-') && name.starts_with(start))
        };
        if let Some(pod) = state.of_kind("Pod").find(is_same_component) {
            return Some(pod.name().to_owned());
        }
        let kind_after = |workload: &Value| {
            let suffix = SUFFIX.captures(name.strip_prefix(workload.name())?)?;
            let [is_set, has_hash, is_blank] =
                ["set", "hash", "blank"].map(|group| suffix.name(group).is_some());
            // `kubectl run` used to create a Deployment.
            let fits = is_blank || ["Deployment", "Pod"].contains(&kind_of(workload)) == (is_set || has_hash);
            fits.then_some(if is_set { "replicasets" } else { "pods" })
        };
        let fitting =
            filler.workloads().into_iter().filter_map(|workload| Some((workload, kind_after(workload)?)));
        let (workload, resource) = fitting.max_by_key(|(workload, _)| workload.name().len())?;
        if kind_of(workload) == "Pod" {
            return (resource == "pods").then(|| workload.name().to_owned());
        }
        let stem = if resource == "pods" { "POD" } else { "REPLICASET" };
        let number = self.variables.values().filter(|variable| variable[1..].starts_with(stem)).count() + 1;
        let variable = filler.newest(&format!("{stem}{number}"), resource, workload, ".metadata.name")?;
        self.variables.insert(name.to_owned(), variable.clone());
        Some(variable)
    }
}

impl<'a> Filler<'a> {
    fn placeholder(&mut self, range: Range<usize>) -> Option<Replacement> {
        let before = &self.command[..range.start];
        let after = &self.command[range.end..];
        let stem = before.rsplit([' ', '/', '=']).next().unwrap_or_default();
        // As in `web-<hash>-<id>`.
        if let Some(name) = stem.strip_suffix('-') {
            let workload = self.workloads().into_iter().find(|workload| workload.name() == name)?;
            let whole = range.start - stem.len()..range.end + after.find([' ', ':']).unwrap_or(after.len());
            return Some((whole, self.pod(workload, "POD", ".metadata.name")?));
        }
        let slug = slug(&self.command[range.clone()]);
        let words: Vec<&str> = slug.split('-').collect();
        let previous = before.trim_end_matches([' ', '/', '=']).rsplit(' ').next().unwrap_or_default();
        let kind = |word: &str| built_in_kind(word.trim_end_matches("name")).map(|kind| kind.kind);
        let named = words.iter().filter(|word| word.len() > 2).find_map(|word| kind(word));
        let value = if ["-n", "--namespace"].contains(&previous) || kind(previous) == Some("Namespace") {
            self.own_namespace()
        } else if slug.replace('-', "").contains("nodeport") {
            self.node_port(&words)
        } else if words.contains(&"ip") {
            self.address(named, &words)
        } else if self.creates() || words.contains(&"port") {
            None
        } else {
            let of_place = kind(previous).or(BEFORE_POD.contains(&previous).then_some("Pod"));
            self.name(of_place.or(named)?, &words)
        };
        Some((range, value?))
    }

    /// Whether the command makes up a new name.
    fn creates(&self) -> bool {
        self.command.split_whitespace().take(2).any(|word| ["create", "run"].contains(&word))
    }

    fn namespace(&self) -> Option<&'a str> {
        Some(NAMESPACE.captures(self.command)?.get(1)?.as_str())
    }

    fn is_in_reach(&self, object: &Value) -> bool {
        self.namespace().is_none_or(|namespace| [namespace, ""].contains(&object.namespace()))
    }

    /// The workloads that have pods, and the pods that have no workload.
    fn workloads(&self) -> Vec<&'a Value> {
        let pods = self.state.of_kind("Pod").filter(|pod| self.is_in_reach(pod));
        let by_name: BTreeMap<&str, &Value> =
            pods.map(|pod| self.state.workload_of(pod)).map(|workload| (workload.name(), workload)).collect();
        by_name.into_values().collect()
    }

    fn own_namespace(&self) -> Option<String> {
        match self.state.own("Namespace").collect::<Vec<_>>()[..] {
            [] => Some("default".to_owned()),
            [only] => Some(only.name().to_owned()),
            _ => None,
        }
    }

    fn name(&mut self, kind: &str, words: &[&str]) -> Option<String> {
        match kind {
            "Pod" => self.pod(self.own_workload(words)?, "POD", ".metadata.name"),
            "ReplicaSet"
                if let Some(workload) =
                    self.own_workload(words).filter(|own| kind_of(own) == "Deployment") =>
            {
                self.newest("REPLICASET", "replicasets", workload, ".metadata.name")
            }
            // The nodes of a lab are all alike.
            "Node" => self.state.worker().map(str::to_owned),
            _ => Some(
                only(self.state.own(kind).filter(|object| self.is_in_reach(object)), words)?
                    .name()
                    .to_owned(),
            ),
        }
    }

    fn own_workload(&self, words: &[&str]) -> Option<&'a Value> {
        only(self.workloads().into_iter().filter(|workload| written(workload).is_some()), words)
    }

    fn address(&mut self, kind: Option<&str>, words: &[&str]) -> Option<String> {
        match kind {
            Some("Pod") => self.pod(self.own_workload(words)?, "POD_IP", ".status.podIP"),
            Some("Node") => Some(self.assign("NODE_IP", NODE_ADDRESS)),
            None if words.contains(&"minikube") => Some(self.assign("NODE_IP", NODE_ADDRESS)),
            Some("Service") | None if kind.is_some() || words.contains(&"cluster") => {
                Some(self.field("SERVICE_IP", only(self.state.own("Service"), words)?, ".spec.clusterIP"))
            }
            _ => None,
        }
    }

    fn node_port(&mut self, words: &[&str]) -> Option<String> {
        let exposed =
            self.state.own("Service").filter(|service| service.pointer("/spec/ports/0/nodePort").is_some());
        Some(self.field("NODE_PORT", only(exposed, words)?, ".spec.ports[0].nodePort"))
    }

    fn pod(&mut self, workload: &Value, variable: &str, path: &str) -> Option<String> {
        match kind_of(workload) {
            "Pod" if path == ".metadata.name" => Some(workload.name().to_owned()),
            "Pod" => Some(self.field(variable, workload, path)),
            _ if self.pods == 0 => self.newest(variable, "pods", workload, path),
            _ => self.newest(&format!("{variable}_{}", self.pods + 1), "pods", workload, path),
        }
    }

    /// Takes a field of the newest object that the command does not name yet. Older ones may be on their way out.
    fn newest(&mut self, variable: &str, resource: &str, workload: &Value, path: &str) -> Option<String> {
        let selector = self.state.selector_of(workload)?;
        let position = self.pods % self.state.pods_of(workload).count() + 1;
        self.pods += 1;
        let namespace = self.flag_for(workload);
        let command = format!(
            "kubectl get {resource}{namespace} -l {selector} --sort-by=.metadata.creationTimestamp -o jsonpath='{{.items[-{position}]{path}}}'"
        );
        Some(self.assign(variable, &command))
    }

    fn field(&mut self, variable: &str, object: &Value, path: &str) -> String {
        let kind = kind_of(object).to_lowercase();
        let name = object.name();
        let namespace = self.flag_for(object);
        self.assign(variable, &format!("kubectl get {kind} {name}{namespace} -o jsonpath='{{{path}}}'"))
    }

    fn flag_for(&self, object: &Value) -> String {
        let is_implied = object.namespace() == "default" && self.namespace().is_none();
        if is_implied { String::new() } else { format!(" -n {}", object.namespace()) }
    }

    fn assign(&mut self, variable: &str, command: &str) -> String {
        self.assignments.push(format!("{variable}=$({command})"));
        format!("${variable}")
    }
}

/// Returns the only object, or else the only one whose name has a word of the placeholder.
fn only<'a>(objects: impl Iterator<Item = &'a Value>, words: &[&str]) -> Option<&'a Value> {
    let mut objects: Vec<&Value> = objects.collect();
    if objects.len() > 1 {
        let is_hint = |part: &str| words.contains(&part) && built_in_kind(part).is_none();
        objects.retain(|object| object.name().split('-').any(is_hint));
    }
    if let [only] = objects[..] { Some(only) } else { None }
}
