//! The variables of a container, and the objects that they come from.

use k8s_openapi::api::core::v1::EnvVar;
use labkit_objects::kinds::Pod;
use labkit_objects::{Id, Object, OrEmpty, Reference};
use labkit_text::text;

use super::container::{Container, containers_of};
use crate::Inquiry;
use crate::answer::{Link, Linked, quote, some_of};

struct Variable<'a> {
    name: String,
    /// That of a Secret must not be shown.
    value: String,
    /// The ConfigMap or the Secret with the value.
    source: Option<&'a Object>,
}

impl Variable<'_> {
    fn is_secret(&self) -> bool {
        self.source.is_some_and(|source| source.id.kind == "Secret")
    }

    fn ends_with_line_break(&self) -> bool {
        self.value.ends_with('\n')
    }
}

impl Inquiry<'_> {
    /// Explains a program that needs one of these variables. `NAME=VALUE` requires a value, which may be a secret.
    pub(super) fn unset_variable(&self, container: Container<'_>, wanted: &[String]) -> Link {
        let names: Vec<&str> = wanted.iter().filter_map(|wanted| wanted.split('=').next()).collect();
        let variables = self.variables(container);
        if let Some(variable) = variables.iter().find(|variable| names.contains(&variable.name.as_str())) {
            let remark = if variable.ends_with_line_break() {
                text!("Its value ends with a line break.")
            } else {
                text!("The program does not accept its value.")
            };
            return self.source_of(container, variable).and(remark);
        }
        let id = &self.objects.workload_of(container.pod).id;
        let text = match names[..] {
            [name] => text!("The program needs the variable {name}, which the {id} does not give it."),
            _ => text!(
                "The program needs one of the variables {names}, and the {id} gives it none.",
                names = some_of(names)
            ),
        };
        id.setting("env", text)
    }

    /// Names the first object from which a container has variables. Any of them may be wrong.
    pub(super) fn sources_of_variables(&self, container: Container<'_>) -> Option<Link> {
        let variables = self.variables(container);
        let id = &variables.iter().find_map(|variable| variable.source)?.id;
        let of_source =
            variables.iter().filter(|variable| variable.source.is_some_and(|source| source.id == *id));
        let names = some_of(of_source.clone().map(|variable| &variable.name));
        let mut link = id.link(text!("The container has these variables from the {id}: {names}."));
        if let Some(variable) =
            of_source.clone().find(|variable| variable.is_secret() && variable.ends_with_line_break())
        {
            link = link.and(text!("The value of {name} ends with a line break.", name = variable.name));
        }
        let workload = &self.objects.workload_of(container.pod).id;
        let updates = [(id, "data"), (workload, "template")].map(|(id, field)| id.update(field));
        Some(link.command(container.logs_command()).origins(updates).open())
    }

    /// Finds the variable or the command from which a pod has a host's name, or a name with a port.
    pub(super) fn source_of_address(&self, pod: &Pod, address: &str) -> Option<Link> {
        let mentions = |text: &str| has_address(text, address);
        containers_of(pod).find_map(|container| {
            let variables = self.variables(container);
            if let Some(variable) =
                variables.iter().find(|variable| !variable.is_secret() && mentions(&variable.value))
            {
                return Some(self.source_of(container, variable));
            }
            let mut words = container.spec.command.or_empty().iter().chain(container.spec.args.or_empty());
            words.find(|word| mentions(word))?;
            let id = &self.objects.workload_of(pod).id;
            let name = container.name;
            Some(id.setting(
                "command",
                text!("The name is in the command of the container {name}, in the {id}."),
            ))
        })
    }

    /// Finds a reference to a variable that comes later in the list, which the kubelet leaves as it is.
    pub(super) fn unexpanded_variable(&self, pod: &Pod) -> Option<Link> {
        let (name, other) =
            containers_of(pod).find_map(|container| forward_reference(container.spec.env.or_empty()))?;
        let text = text!(
            "The variable {name} refers to {other}, which comes later in the list, so the reference is not expanded."
        );
        Some(self.objects.workload_of(pod).id.setting("env", text))
    }

    /// Finds a ConfigMap or a Secret that has changed since a container read its variables from it.
    pub(super) fn outdated_variables(&self, pod: &Pod) -> Option<Link> {
        containers_of(pod).find_map(|container| {
            let is_outdated = |variable: &&Variable<'_>| {
                variable.source.is_some_and(|source| self.has_changed_since_start(&source.id, container))
            };
            Some(self.source_of(container, self.variables(container).iter().find(is_outdated)?))
        })
    }

    /// Whether the data of a ConfigMap or a Secret has changed since a container started.
    pub(super) fn has_changed_since_start(&self, source: &Id, container: Container<'_>) -> bool {
        let Some(age) = self.age(container.started_at()) else { return false };
        let change = self.changes.of(&source.key).find(|change| change.is_creation() || change.sets("data"));
        // The status has whole seconds.
        change.is_some_and(|change| self.now().saturating_sub(change.at).as_secs() + 1 < age.as_secs())
    }

    /// Says where a variable comes from. The value of a Secret is never shown.
    fn source_of(&self, container: Container<'_>, variable: &Variable<'_>) -> Link {
        let name = &variable.name;
        let value = quote(&variable.value);
        let Some(id) = variable.source.map(|source| &source.id) else {
            let id = &self.objects.workload_of(container.pod).id;
            return id.setting("env", text!("The variable {name} is `{value}`, and comes from the {id}."));
        };
        if self.has_changed_since_start(id, container) {
            return container.pod.id.link(text!(
                "The variable {name} comes from the {id}, which has changed since the container started. A container reads its variables only once, so the pod must be replaced."
            ));
        }
        if variable.is_secret() {
            return id.setting("data", text!("The variable {name} comes from the {id}."));
        }
        id.setting("data", text!("The variable {name} is `{value}`, and comes from the {id}."))
    }

    /// Returns the variables of a container, with the values that their sources have now.
    fn variables(&self, container: Container<'_>) -> Vec<Variable<'_>> {
        let namespace = &container.pod.id.namespace;
        let mut variables = Vec::new();
        for variable in container.spec.env.or_empty() {
            let name = variable.name.clone();
            if let Some(reference) = Reference::of_variable(variable)
                && let Some(key) = reference.key
                && let Some(source) = self.objects.referenced(namespace, reference)
            {
                let bytes = source.data().get(key).copied().unwrap_or_default();
                let value = String::from_utf8_lossy(bytes).into_owned();
                variables.push(Variable { name, value, source: Some(source) });
            } else {
                variables.push(Variable { name, value: variable.value.or_empty().to_owned(), source: None });
            }
        }
        for from in container.spec.env_from.or_empty() {
            let source =
                Reference::of_source(from).and_then(|source| self.objects.referenced(namespace, source));
            for (key, value) in source.into_iter().flat_map(Object::data) {
                let name = format!("{}{key}", from.prefix.or_empty());
                variables.push(Variable { name, value: String::from_utf8_lossy(value).into_owned(), source });
            }
        }
        variables
    }
}

/// Whether a text contains an address, and not only a longer one that includes it.
fn has_address(text: &str, address: &str) -> bool {
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || "-.".contains(letter);
    text.match_indices(address)
        .any(|(at, _)| !text[..at].ends_with(is_part) && !text[at + address.len()..].starts_with(is_part))
}

/// Returns the name of the first variable that refers to a later one, and the name of that one.
fn forward_reference(variables: &[EnvVar]) -> Option<(&str, &str)> {
    for (index, variable) in variables.iter().enumerate() {
        for later in &variables[index + 1..] {
            let is_referenced = variable.value.or_empty().contains(&format!("$({})", later.name));
            let is_defined_earlier = variables[..index].iter().any(|earlier| earlier.name == later.name);
            if is_referenced && !is_defined_earlier {
                return Some((&variable.name, &later.name));
            }
        }
    }
    None
}
