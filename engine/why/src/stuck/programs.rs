//! A program that fails by itself. labkit cannot look into it, so it follows what the program calls, and the settings that
//! its log mentions.

use labkit_api::ObjectKey;
use labkit_api::json::Json;
use labkit_cluster::Call;
use labkit_cluster::node::PodContainer;
use labkit_text::{Text, text};
use serde_json::Value;

use super::containers::{Container, containers_of};
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, quote, some_of};
use crate::objects::{Id, Object};

const TOKEN_FOLDER: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// A variable of a container.
struct Variable<'a> {
    name: String,
    /// Empty if it is in a Secret.
    value: String,
    /// The ConfigMap or the Secret with the value.
    source: Option<&'a Object>,
}

impl Inquiry<'_> {
    /// Continues after `symptom`. `calls` are those of a request that labkit has tried.
    pub(super) async fn program(&self, container: Container<'_>, symptom: Text, calls: &[Call]) -> Chain {
        let pod = container.pod;
        if let Some(rest) = self.dependencies(pod, calls).await {
            return chain(pod.id.link(symptom).command(container.logs_command()), rest);
        }
        let line = self.last_line(container);
        let logged = line.as_ref().map(|line| text!("Its log ends with: \"{line}\"", line = quote(line)));
        let link = pod
            .id
            .link(Text::joined([&symptom].into_iter().chain(&logged), " "))
            .command(container.logs_command());
        let has_said_nothing = line.is_none() && calls.is_empty();
        // The path in a line of an access log is not that of a file.
        let line = line.filter(|line| !line.contains(" HTTP/1."));
        let said =
            format!("{} {}", symptom.en.split_once('"').unwrap_or_default().1, line.unwrap_or_default());

        if let Some(rest) = self.token(container, &said).or_else(|| self.variable_in(container, &said)) {
            return chain(link, rest);
        }
        match self.path_in(container, &said) {
            Some(rest) => chain(link, rest),
            None => {
                let unknown = match has_said_nothing {
                    true => text!("Its log is empty, so labkit does not know why."),
                    false => text!("labkit does not know more than the program says."),
                };
                let unknown = pod.id.link(unknown).command(container.logs_command());
                chain(link, self.in_template(unknown.open(), pod, "template.spec"))
            }
        }
    }

    /// Returns the last line of a container's log, or of its previous run.
    fn last_line(&self, Container { pod, name, .. }: Container<'_>) -> Option<String> {
        let container = PodContainer {
            pod: ObjectKey::new(&pod.id.namespace, &pod.id.name),
            name: name.to_owned(),
            node: pod["spec"]["nodeName"].text().to_owned(),
        };
        self.logs(&container)
            .find_map(|log| log.lines().rfind(|line| !line.trim().is_empty()).map(str::to_owned))
    }

    /// Returns the logs of a container's current and previous run.
    pub(super) fn logs<'a>(&'a self, container: &'a PodContainer) -> impl Iterator<Item = String> + 'a {
        [false, true]
            .into_iter()
            .filter_map(|previous| self.cluster.machine(&container.node)?.log_text(container, previous).ok())
    }

    fn token(&self, Container { pod, spec, .. }: Container<'_>, said: &str) -> Option<Chain> {
        let is_mounted = spec["volumeMounts"].items().iter().any(|mount| mount["mountPath"] == TOKEN_FOLDER);
        // Without a token, kubectl falls back to this address.
        if is_mounted || !(said.contains(TOKEN_FOLDER) || said.contains("server localhost:8080")) {
            return None;
        }
        let text = |id| {
            text!(
                "The pod has no token for the API, because the {id} sets automountServiceAccountToken to false."
            )
        };
        let id = match pod["spec"]["automountServiceAccountToken"] == false {
            true => self.objects.workload_of(pod).id.clone(),
            false => {
                self.objects.id("ServiceAccount", &pod.id.namespace, pod["spec"]["serviceAccountName"].text())
            }
        };
        Some(vec![id.setting("automount", text(&id))])
    }

    /// Finds the variable whose name or value a program mentions.
    fn variable_in(&self, container: Container<'_>, said: &str) -> Option<Chain> {
        let words = Vec::from_iter(said.split(|c: char| !c.is_ascii_alphanumeric() && c != '_'));
        let variables = self.variables(container);
        let named = variables.iter().find(|own| own.name.len() > 2 && words.contains(&own.name.as_str()));
        let quoted = || variables.iter().find(|own| own.value.len() > 4 && said.contains(&own.value));
        if let Some(variable) = named {
            return Some(vec![self.source_of(container, variable)]);
        }
        // A program may call WAREHOUSE_TOKEN just a token.
        let is_meant = |own: &&Variable<'_>| {
            let last = own.name.rsplit('_').next().unwrap_or_default();
            own.source.is_some_and(|source| source.id.kind == "Secret")
                && words.iter().any(|word| word.eq_ignore_ascii_case(last))
        };
        if let Some(variable) = quoted().or_else(|| variables.iter().find(is_meant)) {
            return Some(vec![self.source_of(container, variable).open()]);
        }
        let is_variable =
            |word: &&&str| word.contains('_') && word.chars().all(|c| c.is_ascii_uppercase() || c == '_');
        let (name, id) = (words.iter().find(is_variable)?, &self.objects.workload_of(container.pod).id);
        Some(vec![id.setting("env", text!("The {id} gives the container no variable {name}."))])
    }

    /// Finds the variable from which a pod has the name of a host.
    pub(super) fn source_of_host(&self, pod: &Object, host: &str) -> Option<Link> {
        containers_of(pod).find_map(|container| {
            let is_named = |value: &str| {
                value
                    .split(|c: char| !c.is_ascii_alphanumeric() && !"-.".contains(c))
                    .any(|word| word == host)
            };
            if let Some(variable) = self.variables(container).iter().find(|own| is_named(&own.value)) {
                return Some(self.source_of(container, variable));
            }
            let mut words = ["command", "args"].into_iter().flat_map(|list| container.spec[list].items());
            let (id, name) = (&self.objects.workload_of(pod).id, container.name);
            let link = || {
                id.setting(
                    "ontainers",
                    text!("The name is in the command of the container {name}, in the {id}."),
                )
            };
            words.any(|word| is_named(word.text())).then(link)
        })
    }

    /// Finds a ConfigMap or a Secret that has changed since a container read its variables from it.
    pub(super) fn outdated_variables(&self, pod: &Object) -> Option<Link> {
        containers_of(pod).find_map(|container| {
            let variables = self.variables(container);
            let outdated = variables
                .iter()
                .find(|own| own.source.is_some_and(|source| self.is_newer(&source.id, container)));
            Some(self.source_of(container, outdated?))
        })
    }

    fn source_of(&self, container: Container<'_>, Variable { name, value, source }: &Variable<'_>) -> Link {
        let value = quote(value);
        match source.map(|source| &source.id) {
            Some(id) if self.is_newer(id, container) => container.pod.id.link(text!(
                "The variable {name} comes from the {id}, which has changed since the container started. A container reads its variables only once, so the pod must be replaced."
            )),
            Some(id) if id.kind == "Secret" => id.setting("data", text!("The variable {name} comes from the {id}.")),
            Some(id) => id.setting("data", text!("The variable {name} is `{value}`, and comes from the {id}.")),
            None => {
                let id = &self.objects.workload_of(container.pod).id;
                id.setting("env", text!("The variable {name} is `{value}`, and comes from the {id}."))
            }
        }
    }

    fn is_newer(&self, source: &Id, container: Container<'_>) -> bool {
        let Ok(started) = container.status["state"]["running"]["startedAt"].text().parse::<jiff::Timestamp>()
        else {
            return false;
        };
        let change =
            self.changes.of(&source.key).find(|change| change.is_creation() || !change.settings().is_empty());
        // The status has whole seconds.
        change.is_some_and(|change| {
            self.cluster.world().clock().date_at(change.at).as_second() > started.as_second()
        })
    }

    fn variables<'a>(&'a self, Container { pod, spec, .. }: Container<'a>) -> Vec<Variable<'a>> {
        let source = |holder: &Value, [config_map, secret]: [&str; 2]| {
            let find =
                |kind, field: &str| self.objects.find(kind, &pod.id.namespace, holder[field]["name"].text());
            find("ConfigMap", config_map).or_else(|| find("Secret", secret))
        };
        let read = |name: String, source: &'a Object, key: &str| {
            let value = if source.id.kind == "Secret" { "" } else { source["data"][key].text() };
            Variable { name, value: value.to_owned(), source: Some(source) }
        };
        let single = spec["env"].items().iter().map(|variable| {
            let (name, from) = (variable["name"].text().to_owned(), &variable["valueFrom"]);
            match source(from, ["configMapKeyRef", "secretKeyRef"]) {
                Some(source) => read(name, source, from["configMapKeyRef"]["key"].text()),
                None => Variable { name, value: variable["value"].text().to_owned(), source: None },
            }
        });
        let whole = spec["envFrom"].items().iter().flat_map(|from| {
            let source = source(from, ["configMapRef", "secretRef"]);
            let keys = source
                .into_iter()
                .flat_map(|source| source["data"].string_map().into_keys().map(move |key| (source, key)));
            keys.map(|(source, key)| read(format!("{}{key}", from["prefix"].text()), source, &key))
        });
        single.chain(whole).collect()
    }

    /// Finds the volume of a file that a program mentions.
    fn path_in(&self, Container { pod, spec, .. }: Container<'_>, said: &str) -> Option<Chain> {
        let words = said.split(|c: char| c.is_whitespace() || "'\"`:,()".contains(c));
        let path = words
            .filter(|word| word.starts_with('/') && !word.starts_with("//") && word.len() > 1)
            .max_by_key(|word| word.len())?;
        let mut mounts = Vec::from_iter(spec["volumeMounts"].items());
        mounts.retain(|mount| mount["mountPath"] != TOKEN_FOLDER);
        let contains = |mount: &&&Value| std::path::Path::new(path).starts_with(mount["mountPath"].text());
        let (workload, is_read_only) =
            (&self.objects.workload_of(pod).id, said.to_lowercase().contains("read-only"));
        let Some(mount) = mounts.iter().rfind(contains) else {
            let folders = some_of(mounts.iter().map(|mount| mount["mountPath"].text()));
            return Some(vec![match () {
                () if is_read_only => workload.setting("readOnly", text!("{path} is in no volume, and the {workload} makes the container's own files read-only.")),
                () if !mounts.is_empty() => workload.setting("volumeMounts", text!("{path} is in no volume. The {workload} mounts volumes only at {folders}.")),
                () => return None,
            }]);
        };
        let volume = pod["spec"]["volumes"].items().iter().find(|volume| volume["name"] == mount["name"])?;
        let sources = [
            ("ConfigMap", "/configMap/name"),
            ("Secret", "/secret/secretName"),
            ("PersistentVolumeClaim", "/persistentVolumeClaim/claimName"),
        ];
        let source = sources.iter().find_map(|(kind, name)| {
            self.objects.find(kind, &pod.id.namespace, volume.at_pointer(name).text())
        });
        let folder = mount["mountPath"].text();
        let file = path.strip_prefix(folder).unwrap_or_default().trim_start_matches('/');
        let lacks_file = |source: &Object| {
            source.id.kind != "PersistentVolumeClaim" && !file.is_empty() && source["data"][file].is_null()
        };
        let link = match source.map(|source| (&source.id, lacks_file(source))) {
            _ if is_read_only => {
                return Some(vec![workload.setting(
                    "readOnly",
                    text!("{path} is in a volume that the {workload} mounts read-only."),
                )]);
            }
            Some((id, true)) => {
                let text = text!(
                    "The {workload} mounts the {id} at {folder}. That hides the image's files there, and has no key {file}."
                );
                workload.setting("volumeMounts", text)
            }
            Some((id, false)) => id.setting("data", text!("{path} is in a volume that comes from the {id}.")),
            None => workload
                .setting("volume", text!("{path} is in a volume that comes from the {id}.", id = workload)),
        };
        Some(vec![link.open()])
    }
}
