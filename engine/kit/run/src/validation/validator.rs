//! Validation of steps and checks. Verbs use it to report mistakes that the JSON schema cannot detect.

use std::collections::BTreeSet;

use labkit_api::selector::{FieldSelector, LabelSelector};
use labkit_cluster::{ClusterSpec, EtcdMembers, Fault};
use labkit_notation::cel::Condition;
use labkit_notation::diagnostic::Diagnostic;
use labkit_notation::document::{Document, PROBLEMS_MAX, Part, did_you_mean, suggestion};
use labkit_notation::objects::{CustomKinds, ObjectRef, RbacTarget};
use labkit_notation::template::escaped;
use labkit_text::{Text, text};

use super::names::KnownNames;
use crate::state::workloads::KINDS_WITH_PODS;

/// The kind of file that is validated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DocumentKind {
    /// A lab or a drill.
    Lab,
    Submission,
}

/// Validates a document and collects its problems. Positions are JSON pointers.
pub struct Validator<'a> {
    pub document: &'a Document,
    pub names: KnownNames,
    pub document_kind: DocumentKind,
    cluster: ClusterSpec,
    has_api_server: bool,
    has_dns: bool,
    /// Whether the API server has an authorization mode other than AlwaysAllow.
    authorizes: bool,
    /// Names of the components that write to the API, such as `scheduler/0`.
    pub writers: Vec<String>,
    /// Names of the declared programs.
    pub programs: Vec<String>,
    /// Custom resources defined by the lab or the submission.
    custom: CustomKinds,
    pub problems: Vec<Diagnostic>,
}

impl<'a> Validator<'a> {
    /// Creates a validator for a lab or a submission. `custom` are the custom resources that the document may use.
    pub fn new(
        document: &'a Document,
        names: KnownNames,
        cluster: &ClusterSpec,
        custom: CustomKinds,
        document_kind: DocumentKind,
    ) -> Validator<'a> {
        Validator {
            document,
            names,
            document_kind,
            cluster: cluster.clone(),
            has_api_server: cluster.api_server.is_some(),
            has_dns: cluster.network.as_ref().is_some_and(|network| network.dns),
            authorizes: authorizes(cluster),
            writers: writers(cluster),
            programs: cluster.programs.keys().cloned().collect(),
            custom,
            problems: Vec::new(),
        }
    }

    /// Reports a problem with the value at a JSON pointer.
    pub fn report(&mut self, pointer: &str, message: impl Into<Text>) {
        if self.problems.len() >= PROBLEMS_MAX {
            return;
        }
        self.problems.push(self.document.problem(pointer, Part::Value, message));
    }

    /// Reports an unknown name and suggests known ones. `what` is the type of the name, such as "task".
    pub fn report_unknown(&mut self, pointer: &str, part: Part, what: &Text, name: &str, known: &[&str]) {
        if self.problems.len() >= PROBLEMS_MAX {
            return;
        }
        let message = text!("unknown {what} `{name}`");
        let help = suggestion(name, known.iter().copied());
        self.problems.push(self.document.problem(pointer, part, message).with_help(help));
    }

    /// Validates an expression: it must compile, and the names that it uses must exist.
    pub fn condition(&mut self, at: &str, condition: &Condition) {
        let bound_names = condition.bound_names();
        if let Some(problem) = self.names.check_expression(condition.cel.source(), &bound_names, &[]) {
            // Without bound names, the condition is written as a plain string.
            let pointer = if bound_names.is_empty() { at.to_owned() } else { format!("{at}/cel") };
            self.report(&pointer, problem);
        }
        let parent = at.trim_end_matches("/cel");
        for (name, object) in &condition.objects {
            self.object(&format!("{parent}/objects/{}", escaped(name)), object);
        }
    }

    /// Validates an object reference: the lab must have an API server, and the kind and the selectors must be valid.
    pub fn object(&mut self, at: &str, object: &ObjectRef) {
        if object.is_missing() {
            return self.report(at, text!("the object is missing; add `of`, such as `of: deployment/web`"));
        }
        self.api_server(at);
        self.kind(&format!("{at}/kind"), &object.kind, object.api_version.as_deref());
        let mut templates = Vec::new();
        let value = serde_json::to_value(object).expect("a reference is plain data");
        labkit_notation::template::expressions(&value, "", &mut templates);
        // A selector with a template can only be parsed once that is filled in.
        if !templates.is_empty() {
            return;
        }
        self.selectors(at, object.label_selector.as_deref(), object.field_selector.as_deref());
    }

    /// Validates a reference to objects that stand for pods.
    pub fn workload(&mut self, at: &str, object: &ObjectRef) {
        if object.is_missing() || KINDS_WITH_PODS.contains(&object.kind.as_str()) {
            return self.object(at, object);
        }
        self.report_unknown(at, Part::Value, &text!("workload"), &object.kind, &KINDS_WITH_PODS);
    }

    /// Validates `labelSelector` and `fieldSelector` of the value at `at`.
    pub fn selectors(&mut self, at: &str, labels: Option<&str>, fields: Option<&str>) {
        if let Some(Err(error)) = labels.map(LabelSelector::parse) {
            self.report(&format!("{at}/labelSelector"), error);
        }
        if let Some(Err(error)) = fields.map(FieldSelector::parse) {
            self.report(&format!("{at}/fieldSelector"), error);
        }
    }

    /// Validates a kind, which must be built in or defined by the lab.
    pub fn kind(&mut self, at: &str, kind: &str, api_version: Option<&str>) {
        let is_custom = match api_version {
            Some(version) => !labkit_notation::objects::is_built_in(version),
            None => self.custom.kinds.contains(kind),
        };
        if !is_custom && let Err(error) = labkit_notation::objects::resource(kind, api_version) {
            let message = match did_you_mean(kind, self.custom.kinds.iter().map(String::as_str)) {
                Some(near) => {
                    let help = text!("did you mean `{near}`?");
                    text!("unknown kind `{kind}`; {help}")
                }
                None => error,
            };
            self.report(at, message);
        }
    }

    /// Validates a resource name: a plural name with or without its group, or a path.
    pub fn resource(&mut self, at: &str, text: &str) {
        let named = RbacTarget::of(text);
        let RbacTarget::Resource { plural, group, .. } = named else { return };
        let served = labkit_cluster::resources();
        let is_served = |resource: &labkit_api::Resource| {
            resource.plural == plural && group.is_none_or(|group| resource.gvk.group == group)
        };
        let is_custom = match group {
            Some(group) => !served.iter().any(|resource| resource.gvk.group == group),
            None => self.custom.plurals.contains(plural) || plural == "*",
        };
        if !is_custom && !served.iter().any(is_served) {
            let known: BTreeSet<&str> = served.iter().map(|resource| resource.plural.as_str()).collect();
            let known: Vec<&str> = known.into_iter().collect();
            self.report_unknown(at, Part::Value, &text!("resource"), text, &known);
        }
    }

    /// Reports an API server that allows every request, because permission checks have no effect there.
    pub fn authorization(&mut self, at: &str) {
        self.api_server(at);
        if self.has_api_server && !self.authorizes {
            let message = text!(
                "this lab's API server allows all requests; add `flags: {{authorization-mode: \"Node,RBAC\"}}` \
                 to its apiServer"
            );
            self.report(at, message);
        }
    }

    /// Reports a fault that cannot find its target.
    pub fn fault(&mut self, at: &str, fault: &Fault, members: EtcdMembers) {
        if let Err(error) = fault.validate(&self.cluster, members) {
            self.report(at, error.text());
        }
    }

    pub fn node_names(&self) -> Vec<String> {
        self.writers.iter().filter_map(|writer| writer.strip_prefix("kubelet/")).map(str::to_owned).collect()
    }

    /// Reports a host name that pods cannot resolve, because the lab has no DNS server.
    pub fn host_name(&mut self, at: &str, host: &str) {
        if !self.has_dns && host != "localhost" && host.parse::<std::net::Ipv4Addr>().is_err() {
            let message =
                text!("this lab has no DNS server to resolve `{host}`; add `network: {{}}` to its cluster");
            self.report(at, message);
        }
    }

    /// Reports a word that is not in `known`.
    pub fn one_of(&mut self, at: &str, what: &Text, word: &str, known: &[impl AsRef<str>]) {
        let known: Vec<&str> = known.iter().map(AsRef::as_ref).collect();
        if !known.contains(&word) {
            self.report_unknown(at, Part::Value, what, word, &known);
        }
    }

    /// Reports a missing API server, for a verb that needs one.
    pub fn api_server(&mut self, at: &str) {
        if !self.has_api_server {
            let message = text!("this lab has no API server; add `apiServer: {{}}` to its cluster");
            self.report(at, message);
        }
    }
}

fn authorizes(cluster: &ClusterSpec) -> bool {
    let flags = cluster.api_server.as_ref().map(|spec| &spec.flags);
    let modes = flags.and_then(|flags| flags.get("authorization-mode"));
    let file = flags.and_then(|flags| flags.get("authorization-config"));
    modes.or(file).is_some_and(|text| !text.contains("AlwaysAllow"))
}

fn writers(cluster: &ClusterSpec) -> Vec<String> {
    let managers = cluster.controller_manager.as_ref().map_or(0, |spec| spec.replicas);
    let schedulers = cluster.scheduler.as_ref().map_or(0, |spec| spec.replicas);
    let kubelets = cluster.node_names().into_iter().map(|node| format!("kubelet/{node}"));
    let managers = (0..managers).map(|index| format!("controllerManager/{index}"));
    let schedulers = (0..schedulers).map(|index| format!("scheduler/{index}"));
    let cloud = cluster.cloud.iter().map(|_| "cloudControllerManager/0".to_owned());
    let programs = cluster.programs.iter().flat_map(|(name, program)| program.components(name));
    managers.chain(schedulers).chain(cloud).chain(kubelets).chain(programs).collect()
}

/// Message for two fields that cannot be used together.
pub fn exclusive_fields(one: &str, other: &str) -> Text {
    text!("`{one}` and `{other}` are mutually exclusive")
}
