//! Decides how the unquoted scalars of a lab or a submission are read. Answers and choices stay as they are written,
//! Kubernetes objects mean what they mean to kubectl, and all other fields are YAML 1.2. That includes the body of a
//! `request`, in which earlier releases wrote strings such as `off` without quotes.

use labkit_api::GroupVersionKind;
use labkit_notation::document::{
    Document, keep_as_written, kind_of_manifest, read_fields_as_kubectl, read_manifest_as_kubectl,
};
use labkit_notation::objects::ObjectRef;
use labkit_notation::template::{escaped, expressions};
use serde_json::{Value, json};

/// The fields of a lab that take a fraction.
const FRACTIONS: [&str; 2] = ["/tolerance", "/probability"];

/// Returns the content of a lab or a submission.
pub(super) fn content(document: &Document) -> Value {
    let mut value = document.value();
    let spellings = document.spellings();
    for list in step_lists(&value) {
        for (step, spellings) in items(&mut value, &spellings, &list) {
            read_step(step, spellings);
        }
    }
    for (task, spellings) in items(&mut value, &spellings, "/tasks") {
        for (check, spellings) in items(task, spellings, "/checks") {
            if let Some(answers) = check.pointer_mut("/answer/oneOf").filter(|answers| answers.is_array()) {
                keep_as_written(answers, &spellings["answer"]["oneOf"]);
            }
            read_patterns(check, spellings, None);
        }
        for list in ["/needs", "/endsWith"] {
            for (condition, spellings) in items(task, spellings, list) {
                read_patterns(condition, spellings, None);
            }
        }
    }
    if let Some(answers) = value.get_mut("answers") {
        keep_as_written(answers, &spellings["answers"]);
    }
    read_choices(&mut value, &spellings, "variants");
    read_choices(&mut value, &spellings, "inputs");
    value
}

/// Reads the patterns and manifests in a check as kubectl would. `outer` is the kind in the `of` of the enclosing check.
fn read_patterns(check: &mut Value, spellings: &Value, outer: Option<&'static GroupVersionKind>) {
    let inherited = check.get("of").map_or(outer, built_in_kind);
    // This precedes the conversion of `resource`, because the digest of a lab has these values.
    for (verb, field) in [("resource", "object"), ("has", "fields")] {
        let kind = check[verb].get("of").map_or(inherited, built_in_kind);
        if let Some(fields) = check.pointer_mut(&format!("/{verb}/{field}")) {
            read_fields_as_kubectl(kind, fields, &spellings[verb][field]);
        }
    }
    for (wanted, spellings) in items(check, spellings, "/file/manifests") {
        if let Some(fields) = wanted.get_mut("fields") {
            read_manifest_as_kubectl(fields, &spellings["fields"]);
        }
    }
    for verb in ["runs", "pods"] {
        if let Some(traits) = check.get_mut(verb) {
            read_pod_traits(traits, &spellings[verb]);
        }
    }
    if let Some(manifest) = check.pointer_mut("/matches/manifest") {
        read_manifest_as_kubectl(manifest, &spellings["matches"]["manifest"]);
    }
    for list in ["/all", "/any", "/trial/checks"] {
        for (part, spellings) in items(check, spellings, list) {
            read_patterns(part, spellings, inherited);
        }
    }
}

/// Reads the patterns for a pod and its container in the verbs `runs` and `pods`.
fn read_pod_traits(traits: &mut Value, spellings: &Value) {
    let kind = built_in_kind(&Value::from("pods"));
    if let Some(fields) = traits.get_mut("fields") {
        read_fields_as_kubectl(kind, fields, &spellings["fields"]);
    }
    if let Some(container) = traits.get_mut("container") {
        let in_pod = |container: &Value| json!({"spec": {"containers": [container]}});
        let mut pod = in_pod(container);
        read_fields_as_kubectl(kind, &mut pod, &in_pod(&spellings["container"]));
        *container = pod["spec"]["containers"][0].take();
    }
}

/// The JSON pointers of all checks of a lab, including those in other checks.
pub fn check_pointers(file: &Value) -> Vec<String> {
    checks_in_tasks(file, &["checks"])
}

/// Like [`check_pointers`], with the conditions of the tasks.
pub(super) fn checks_and_conditions(file: &Value) -> Vec<String> {
    checks_in_tasks(file, &["checks", "needs", "endsWith"])
}

fn checks_in_tasks(file: &Value, lists: &[&str]) -> Vec<String> {
    let mut checks = Vec::new();
    for (pointer, task) in located_items("", "tasks", &file["tasks"]) {
        for list in lists {
            checks.extend(located_items(&pointer, list, &task[list]));
        }
    }
    add_inner_checks(checks)
}

/// Adds the JSON pointers of the checks in these checks.
pub(super) fn with_inner_checks(file: &Value, checks: Vec<String>) -> Vec<String> {
    let located = |pointer: String| {
        let check = file.pointer(&pointer).unwrap_or(&Value::Null);
        (pointer, check)
    };
    add_inner_checks(checks.into_iter().map(located).collect())
}

/// Takes each check with its pointer, because following a pointer is slow.
fn add_inner_checks(mut checks: Vec<(String, &Value)>) -> Vec<String> {
    // The list grows while it is searched.
    let mut next = 0;
    while let Some((pointer, check)) = checks.get(next).cloned() {
        checks.extend(located_items(&pointer, "all", &check["all"]));
        checks.extend(located_items(&pointer, "any", &check["any"]));
        checks.extend(located_items(&pointer, "trial/checks", &check["trial"]["checks"]));
        next += 1;
    }
    checks.into_iter().map(|(pointer, _)| pointer).collect()
}

/// Returns the items of a list with their JSON pointers. The list is at the path `field` below the pointer `owner`.
fn located_items<'a>(owner: &str, field: &str, list: &'a Value) -> Vec<(String, &'a Value)> {
    let items = list.as_array().into_iter().flatten().enumerate();
    items.map(|(index, item)| (format!("{owner}/{field}/{index}"), item)).collect()
}

/// The JSON pointers at which a lab, a submission or a cause of drills can have a list of steps.
pub fn step_lists(file: &Value) -> Vec<String> {
    let mut lists =
        ["/setup", "/steps", "/submission/earlier", "/break", "/repair"].map(str::to_owned).to_vec();
    let indexes = |list: &Value| 0..list.as_array().map_or(0, Vec::len);
    for task in indexes(&file["tasks"]) {
        lists.push(format!("/tasks/{task}/setup"));
    }
    for run in indexes(&file["played"]["earlierRuns"]) {
        lists.push(format!("/played/earlierRuns/{run}/steps"));
    }
    for check in check_pointers(file) {
        lists.extend(["when", "trial/setup", "trial/steps"].map(|list| format!("{check}/{list}")));
    }
    for field in ["right", "wrong"] {
        let named = file[field].as_object().into_iter().flatten();
        lists.extend(named.map(|(name, _)| format!("/{field}/{}", escaped(name))));
    }
    lists
}

/// Parses `lab.yaml` without validating it. Written with [`to_yaml`](labkit_notation::document::to_yaml), the value is the same lab.
pub fn parse_lab(text: &str) -> Option<Value> {
    Document::parse("lab.yaml", text.trim_start_matches('\u{feff}')).ok().map(|document| content(&document))
}

/// Parses an answer from a command line: a JSON value, a list such as `[a, b]`, or any other text.
pub fn parse_answer(text: &str) -> Value {
    let has_structure = text.trim_start().starts_with('[') || serde_json::from_str::<Value>(text).is_ok();
    if !has_structure {
        return Value::from(text);
    }
    let Ok(document) = Document::parse("", text) else { return Value::from(text) };
    let mut answer = document.value();
    keep_as_written(&mut answer, &document.spellings());
    answer
}

/// Returns the items of the list at a JSON pointer, each with its spellings.
fn items<'a>(
    value: &'a mut Value,
    spellings: &'a Value,
    pointer: &str,
) -> impl Iterator<Item = (&'a mut Value, &'a Value)> + use<'a> {
    let items = value.pointer_mut(pointer).and_then(Value::as_array_mut);
    items
        .into_iter()
        .flatten()
        .zip(spellings.pointer(pointer).and_then(Value::as_array).into_iter().flatten())
}

/// Reads the manifests and patches of a step as kubectl would, and keeps its answers and conditions as they are written.
fn read_step(step: &mut Value, spellings: &Value) {
    if let Some(only) = step.get_mut("only") {
        keep_as_written(only, &spellings["only"]);
    }
    for (verb, fields) in step.as_object_mut().into_iter().flatten() {
        let kind = built_in_kind(fields);
        let spellings = &spellings[verb.as_str()];
        for (name, field) in fields.as_object_mut().into_iter().flatten() {
            let spellings = &spellings[name.as_str()];
            match (verb.as_str(), name.as_str()) {
                (_, "manifest") => read_manifest_as_kubectl(field, spellings),
                ("patch", "patch") => read_fields_as_kubectl(kind, field, spellings),
                ("answer", "value") => keep_as_written(field, spellings),
                _ => {}
            }
        }
    }
}

/// Keeps the choices of each variant as they are written, unless the lab uses the variant as a fraction.
fn read_choices(lab: &mut Value, spellings: &Value, field: &str) {
    let Some(variants) = spellings[field].as_object() else { return };
    let mut fraction_uses = Vec::new();
    expressions(lab, "", &mut fraction_uses);
    fraction_uses.retain(|(pointer, _)| FRACTIONS.iter().any(|field| pointer.ends_with(field)));
    for (name, spellings) in variants {
        if fraction_uses.iter().any(|(_, expression)| expression == name) {
            continue;
        }
        let variant = lab.get_mut(field).and_then(|variants| variants.get_mut(name));
        if let Some(choices) = variant.and_then(|variant| variant.get_mut("choice")) {
            keep_as_written(choices, &spellings["choice"]);
        }
    }
}

/// Returns the built-in kind of a name such as `deployment/web`, or of the fields `kind` and `apiVersion`.
fn built_in_kind(names: &Value) -> Option<&'static GroupVersionKind> {
    let Some(name) = names.as_str() else { return kind_of_manifest(names) };
    kind_of_manifest(&json!({"kind": ObjectRef::parse(name).ok()?.kind}))
}

#[cfg(test)]
mod tests {
    use super::*;
    use labkit_notation::document::to_yaml;

    #[track_caller]
    fn check(yaml: &str, pointer: &str, expected: Value) {
        let value = parse_lab(yaml).unwrap();
        assert_eq!(value.pointer(pointer), Some(&expected));
        assert_eq!(parse_lab(&to_yaml(&value)), Some(value), "rewriting the file keeps its meaning");
    }

    #[test]
    fn answers_and_choices_stay_as_they_are_written() {
        check(
            "answers: {a: [1.20, 007, 1e3, 1.2, 2.0, 7, no]}",
            "/answers/a",
            json!(["1.20", "007", "1e3", 1.2, 2.0, 7, "no"]),
        );
        check("steps: [{answer: {id: a, value: 1.10}}]", "/steps/0/answer/value", json!("1.10"));
        check("variants: {v: {choice: [1.20, 1.21]}}", "/variants/v/choice", json!(["1.20", 1.21]));
        let tolerance = "variants: {v: {choice: [0.50]}}\ntasks: [{checks: [{answer: {tolerance: '${v}'}}]}]";
        check(tolerance, "/variants/v/choice", json!([0.5]));
    }

    #[test]
    fn answers_from_the_command_line_lose_no_digit() {
        for text in ["1.20", "-0", "007", "1e3", "123456789012345678901234", "null", "etcd2", "a: b", "[a, b"]
        {
            assert_eq!(parse_answer(text), json!(text));
        }
        assert_eq!(parse_answer("43"), json!(43));
        assert_eq!(parse_answer(r#"["a", "b"]"#), json!(["a", "b"]));
        assert_eq!(parse_answer("[kubectl, 3, 1.20]"), json!(["kubectl", 3, "1.20"]));
    }

    #[test]
    fn objects_in_steps_and_checks_are_read_as_by_kubectl() {
        let spec = "{hostNetwork: no, hostname: no, volumes: [{secret: {defaultMode: 0400}}]}";
        let read =
            json!({"hostNetwork": false, "hostname": "no", "volumes": [{"secret": {"defaultMode": 256}}]});
        let create =
            format!("setup: [{{create: {{manifest: [{{apiVersion: v1, kind: Pod, spec: {spec}}}]}}}}]");
        check(&create, "/setup/0/create/manifest/0/spec", read.clone());
        let patch = format!("steps: [{{patch: {{kind: Pod, patch: {{spec: {{<<: {spec}}}}}}}}}]");
        check(&patch, "/steps/0/patch/patch/spec", read.clone());
        let task =
            format!("tasks: [{{checks: [{{resource: {{of: {{kind: Pod}}, object: {{spec: {spec}}}}}}}]}}]");
        check(&task, "/tasks/0/checks/0/resource/object/spec", read);
        let task = "tasks: [{checks: [{runs: {container: {name: no, stdin: no}}}]}]";
        check(task, "/tasks/0/checks/0/runs/container", json!({"name": "no", "stdin": false}));
    }

    #[test]
    fn other_fields_and_recorded_requests_are_yaml_1_2() {
        check("title: no", "/title", json!("no"));
        check(
            "steps: [{request: {body: {spec: {mode: off}}}}]",
            "/steps/0/request/body/spec/mode",
            json!("off"),
        );
    }
}
