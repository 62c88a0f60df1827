//! Proposes goals for single parts of objects. A part of a workload is stated as a trait of its pods where there is one,
//! so that it does not matter how a student writes it.

use labkit_api::json::Json;
use labkit_lint::demands::{Demands, Leaf, is_command, leaves};
use labkit_lint::effect::workloads::{pod_of, pod_pointer, reference_in};
use labkit_lint::effect::{Change, Effect, Part, decoded, kubectl_name, title_of};
use labkit_lint::{Mistake, is_essential, mistakes};
use labkit_syntax::template::plain_text;
use labkit_text::{Text, text};
use serde_json::{Value, json};

use super::{Goal, Role, merge, stem};
use crate::bench::{Bench, Trial};
use crate::cluster::repository;

/// The kinds whose fields the outcomes often depend on.
const WITH_OUTCOMES: [&str; 7] =
    ["Service", "Ingress", "NetworkPolicy", "Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"];

/// Maximum length of a value that the page quotes.
const QUOTED_MAX: usize = 100;

pub(super) struct Fields<'a> {
    pub bench: &'a Bench,
    pub effect: &'a Effect,
    pub demands: &'a Demands,
    /// The lab with the outcomes as its checks.
    pub outcomes: &'a Trial,
    /// The workloads that run at the end, as kubectl names them.
    pub running: &'a [String],
}

impl Fields<'_> {
    pub fn propose(&self) -> Vec<Goal> {
        let mut goals = Vec::new();
        for change in &self.effect.changes {
            let count = goals.len();
            for part in change.parts().iter().filter(|part| self.demands.ask_for(part) || is_essential(part))
            {
                goals.extend(self.of_part(part));
            }
            for part in change.safeguards().iter().filter(|part| self.demands.keep(part)) {
                goals.extend(self.goals(part, &[]));
            }
            if goals.len() == count && change.is_creation() && self.needs_own_goal(change) {
                goals.push(self.has(&change.after, None));
            }
        }
        goals
    }

    /// Goals for all changes of existing objects, whether the text asks for them or not.
    pub fn of_all_changes(&self) -> Vec<Goal> {
        let changes = self.effect.changes.iter().filter(|change| !change.is_creation());
        changes.flat_map(Change::parts).flat_map(|part| self.goals(&part, &leaves(&part))).collect()
    }

    /// Whether an object must exist although the outcomes do not show it.
    fn needs_own_goal(&self, change: &Change) -> bool {
        let object = &change.after;
        let has_content = self.effect.changes.iter().any(|other| other.after.namespace() == object.name());
        let is_implied =
            (change.kind() == "Namespace" && has_content) || self.running.contains(&kubectl_name(object));
        let without = self.effect.steps(|other| (!std::ptr::eq(other, change)).then_some(&other.after));
        let is_named_in_text =
            self.demands.has_text() && self.demands.mention(object.name()) && change.kind() != "Service";
        !is_implied && (is_named_in_text || self.outcomes.run(without).passed.iter().all(|passed| *passed))
    }

    fn of_part(&self, part: &Part<'_>) -> Vec<Goal> {
        let change = part.change;
        if change.is_creation() && !is_essential(part) && !WITH_OUTCOMES.contains(&change.kind()) {
            return self.goals(part, &self.demands.values_in(part));
        }
        // Without a text, nothing says that a repair must use the author's value.
        let unasked = Demands::of_text("");
        let demands = if change.is_creation() || self.demands.has_text() { self.demands } else { &unasked };
        let survivors = Vec::from_iter(
            mistakes(part, self.effect, demands).into_iter().filter(|mistake| self.survives(change, mistake)),
        );
        if survivors.is_empty() {
            return Vec::new();
        }
        let mut values = if is_essential(part) { leaves(part) } else { self.demands.values_in(part) };
        values.retain(|leaf| {
            survivors.iter().any(|mistake| leaf.pointer.starts_with(&mistake.pointer))
                && !self.is_free_choice(leaf)
        });
        let mut goals = self.goals(part, &values);
        goals.iter_mut().for_each(|goal| goal.is_unsaid = !self.demands.ask_for(part));
        goals
    }

    fn is_free_choice(&self, leaf: &Leaf<'_>) -> bool {
        match leaf.key {
            "apiGroup" | "apiVersion" | "protocol" => true,
            "pathType" => !self.demands.mention(leaf.value.text()),
            _ => false,
        }
    }

    fn survives(&self, change: &Change, mistake: &Mistake) -> bool {
        mistake.manifests.iter().all(|manifest| {
            let steps = self
                .effect
                .steps(|other| Some(if std::ptr::eq(other, change) { manifest } else { &other.after }));
            let run = self.outcomes.run(steps);
            run.passed.iter().all(|passed| *passed)
                && run.report.steps.iter().all(|step| step.error.is_none())
        })
    }

    /// `values` are those of the part that count.
    fn goals(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Vec<Goal> {
        let object = &part.change.after;
        if let Some(script) = values.last().filter(|_| is_command(part)) {
            return vec![self.command(part, script)];
        }
        let in_pod = pod_pointer(object).and_then(|pod| part.pointer.strip_prefix(pod));
        let is_running = self.running.contains(&kubectl_name(object));
        let goals = match in_pod.filter(|_| is_running) {
            _ if is_running && part.pointer == "/spec/replicas" => {
                vec![self.runs(object, "runs", json!({"pods": part.after}))]
            }
            Some(pointer) => {
                self.traits(part).unwrap_or_else(|| vec![self.pattern_of_pod(part, pointer, values)])
            }
            None => vec![Goal {
                facts: facts(part, values),
                ..self.has(object, Some(at(&part.pointer, self.pattern(part, values))))
            }],
        };
        let is_named = |goal: &Goal| goal.check["has"].get("count").is_none();
        goals
            .into_iter()
            .map(|goal| if is_named(&goal) { goal.naming(object, self.effect) } else { goal })
            .collect()
    }

    /// A script may be in `command` or in `args`, after any shell.
    fn command(&self, part: &Part<'_>, script: &Leaf<'_>) -> Goal {
        let object = &part.change.after;
        let forms =
            ["command", "args"].map(|field| json!({field: {"$contains": script.value.text().trim()}}));
        let container = part.pointer.rsplit_once('/').map_or("", |(container, _)| container);
        let title = text!("{object} has the required {field}", object = title_of(object), field = "command");
        let has = json!({"of": kubectl_name(object), "fields": at(container, json!({"$oneOf": forms}))});
        let goal = Goal::new(
            &format!("{}-command", stem(object, self.effect)),
            json!({"title": self.written(&title), "has": has}),
        );
        Goal { role: Role::Field, facts: facts(part, std::slice::from_ref(script)), ..goal }
            .naming(object, self.effect)
    }

    fn traits(&self, part: &Part<'_>) -> Option<Vec<Goal>> {
        let (object, item) = (&part.change.after, part.after);
        if part.parent() != "containers" || item.is_null() {
            return None;
        }
        let reference = reference_in(object, item);
        let source = reference.map(|used| {
            let kind = used.kind.to_lowercase().replace("persistentvolumeclaim", "pvc");
            if self.demands.mention(used.name) { format!("{kind}/{}", used.name) } else { kind }
        });
        let uses =
            reference.filter(|used| self.demands.mention(used.name) || self.demands.mention(used.kind));
        let uses =
            uses.map(|used| self.runs(object, &format!("uses-{}", used.name), json!({"uses": source})));
        Some(match part.key() {
            "image" => {
                let aspect = if part.pointer.ends_with("/0/image") {
                    "runs".to_owned()
                } else {
                    format!("runs-{}", container_of(part)["name"].text())
                };
                vec![self.runs(object, &aspect, json!({"image": self.image(item.text())}))]
            }
            "env" => {
                let name = item["name"].text();
                let value = part
                    .value_of_variable(self.effect)
                    .filter(|value| self.demands.mention(name) && self.demands.mention(value));
                let variable =
                    value.map(|value| self.runs(object, &name.to_lowercase(), json!({"env": {name: value}})));
                let goals = Vec::from_iter(variable.into_iter().chain(uses));
                if goals.is_empty() { return None } else { goals }
            }
            "envFrom" => vec![uses?],
            "volumeMounts" if self.demands.mention(item["mountPath"].text()) => {
                vec![self.runs(object, "mounts", json!({"mounts": {item["mountPath"].text(): source?}}))]
            }
            "volumeMounts" => vec![uses?],
            _ => return None,
        })
    }

    /// The tag counts only if the text gives it.
    fn image<'a>(&self, image: &'a str) -> &'a str {
        let with_tag = image.rsplit('/').next().unwrap_or(image);
        let tag = with_tag.split_once(':').map(|(_, tag)| tag).filter(|tag| *tag != "latest");
        if tag.is_some_and(|tag| self.demands.mention(tag)) { image } else { repository(image) }
    }

    fn pattern_of_pod(&self, part: &Part<'_>, pointer: &str, values: &[Leaf<'_>]) -> Goal {
        let object = &part.change.after;
        let pattern = self.pattern(part, values);
        let in_container = pointer.strip_prefix("/spec/containers/").and_then(|rest| rest.split_once('/'));
        let (aspect, traits) = match in_container {
            Some((_, rest)) => {
                (rest.split('/').next(), json!({"container": at(&format!("/{rest}"), pattern)}))
            }
            None => (pointer.split('/').nth(2), json!({"fields": at(pointer, pattern)})),
        };
        let field = aspect.unwrap_or_default();
        let mut goal = self.runs(object, field, traits);
        if in_container.is_some()
            && pod_of(object).is_some_and(|pod| pod["spec"]["containers"].items().len() > 1)
        {
            goal.id = format!("{}-{}", goal.id, container_of(part)["name"].text());
            goal.check["runs"]["image"] = repository(container_of(part)["image"].text()).into();
        }
        let title = text!("{object} has the required {field}", object = title_of(object));
        goal.check["title"] = self.written(&title);
        Goal { facts: facts(part, values), ..goal }
    }

    fn has(&self, object: &Value, fields: Option<Value>) -> Goal {
        let is_new = self.effect.changes.iter().any(|change| change.is_creation() && change.after == *object);
        let is_free = is_new
            && !self.demands.mention(object.name())
            && pod_pointer(object).is_none()
            && object["kind"] != "Service";
        let name = kubectl_name(object);
        let (owner, mut has) = if is_free && fields.is_some() {
            let of = name.replacen(&format!("/{}", object.name()), "", 1);
            (text!("Your {kind}", kind = object["kind"].text()), json!({"of": of, "count": {"atLeast": 1}}))
        } else {
            (Text::plain(title_of(object)), json!({"of": name}))
        };
        let mut check = json!({});
        if let Some(fields) = fields {
            has["fields"] = fields;
            check["title"] = self.written(&text!("{owner} is as the task describes"));
        }
        check["has"] = has;
        let goal = Goal { role: Role::Field, ..Goal::new(&stem(object, self.effect), check) };
        if goal.check["has"].get("fields").is_none() { goal.naming(object, self.effect) } else { goal }
    }

    /// Without values that count, the part only has to be there.
    fn pattern(&self, part: &Part<'_>, values: &[Leaf<'_>]) -> Value {
        if part.after.is_null() {
            return json!({"$oneOf": [null]});
        }
        let mut pattern = if values.is_empty() { json!({"$not": null}) } else { Value::Null };
        for leaf in values {
            let value = match leaf.value.as_str() {
                Some(image) if leaf.key == "image" && self.image(image) == repository(image) => {
                    json!({"$contains": repository(image)})
                }
                _ => leaf.value.clone(),
            };
            merge(&mut pattern, &at(&leaf.pointer, value));
        }
        if *part.after == json!({}) { json!({}) } else { pattern }
    }

    fn runs(&self, workload: &Value, aspect: &str, traits: Value) -> Goal {
        let mut runs = json!({"of": kubectl_name(workload)});
        merge(&mut runs, &traits);
        Goal {
            role: Role::Field,
            ..Goal::new(&format!("{}-{aspect}", stem(workload, self.effect)), json!({"runs": runs}))
        }
    }

    fn written(&self, text: &Text) -> Value {
        self.bench.written(&text.in_language(self.bench.demonstration.language))
    }
}

fn container_of<'a>(part: &Part<'a>) -> &'a Value {
    let (pod, rest) = part.pointer.split_once("/containers/").unwrap_or_default();
    part.change.after.at_pointer(&format!("{pod}/containers/{}", rest.split('/').next().unwrap_or_default()))
}

/// A pattern with one value at a JSON pointer.
fn at(pointer: &str, value: Value) -> Value {
    let keys = Vec::from_iter(pointer.split('/').skip(1));
    let wrap = |inner: Value, (index, key): (usize, &&str)| match key.parse() {
        Ok(place) if index == 0 || keys[index - 1] != "data" => {
            std::iter::repeat_n(Value::Null, place).chain([inner]).collect()
        }
        _ => json!({key.replace("~1", "/").replace("~0", "~"): inner}),
    };
    keys.iter().enumerate().rev().fold(value, wrap)
}

fn facts(part: &Part<'_>, values: &[Leaf<'_>]) -> Vec<Text> {
    let (object, name) = (
        title_of(&part.change.after),
        format!("`{}`", if part.parent() == "data" { part.key().to_owned() } else { part.name() }),
    );
    if part.after.is_null() {
        return vec![text!("{object} has no {name}")];
    }
    let shown = |leaf: &Leaf<'_>| {
        let value = if part.is_encoded() {
            decoded(leaf.value.text()).unwrap_or_default()
        } else {
            plain_text(leaf.value)
        };
        let is_short = value.len() <= QUOTED_MAX && !value.contains('\n');
        let value = if is_short { value } else { Value::from(value).to_string() };
        if leaf.key == part.key() { format!("`{value}`") } else { format!("`{}: {value}`", leaf.key) }
    };
    if let ([leaf], "labels") = (values, part.parent()) {
        return vec![text!(
            "{object} has the label {label}",
            label = format!("`{}={}`", leaf.key, plain_text(leaf.value))
        )];
    }
    let values = Vec::from_iter(values.iter().map(shown)).join(", ");
    vec![if values.is_empty() {
        text!("{object} has the required {field}", field = name)
    } else {
        text!("{object} sets {name} to {values}")
    }]
}
