//! Jobs. Counterpart: `pkg/registry/batch/job`, `pkg/apis/batch/v1/defaults.go`.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::batch::v1::Job;
use labkit_api::duration::human_duration;
use labkit_api::selector::LabelSelector;
use labkit_api::{Object, StatusCause};
use serde_json::{Value, json};

use crate::json::{list, spec_of, status_of, string_map, text};
use crate::kind::{self, AGE, Column, Kind, Strategy, Subresource};
use crate::pod_spec::{self, warnings as pod_warnings};
use crate::table;
use crate::validation::{field, job_policies, workload};

pub(crate) static KIND: Kind = Kind {
    categories: &["all"],
    columns: &[
        Column::text("Status", "Whether the job is running, complete, failed or suspended."),
        Column::text("Completions", "The number of succeeded pods and of desired ones."),
        Column::text("Duration", "Time from the start of the job to its completion, or until now."),
        AGE,
        Column::wide("Containers", "Names of each container in the template."),
        Column::wide("Images", "Images referenced by each container in the template."),
        Column::wide("Selector", "Label selector of the job's pods."),
    ],
    subresources: &[Subresource::Status],
    selectable_fields: &["status.successful"],
    ..Kind::defaults_for::<Job>(&Jobs)
};

/// Labels of a job's pods: the current name and the legacy one.
const UID_LABELS: [&str; 2] = ["batch.kubernetes.io/controller-uid", "controller-uid"];
const NAME_LABELS: [&str; 2] = ["batch.kubernetes.io/job-name", "job-name"];

const COMPLETION_MODES: &[&str] = &["Indexed", "NonIndexed"];
const RESTART_POLICIES: &[&str] = &["OnFailure", "Never"];

struct Jobs;

impl Strategy for Jobs {
    fn set_defaults(&self, object: &mut Object) {
        workload::set_template_defaults(object, &["spec", "template"]);
        if object.at(&["spec", "completions"]).is_none() && object.at(&["spec", "parallelism"]).is_none() {
            kind::set_missing_fields(object, &["spec"], json!({"completions": 1}));
        }
        let per_index = object.at(&["spec", "backoffLimitPerIndex"]).is_some();
        let replacement =
            if object.at(&["spec", "podFailurePolicy"]).is_some() { "Failed" } else { "TerminatingOrFailed" };
        let defaults = json!({
            "parallelism": 1, "backoffLimit": if per_index { i32::MAX } else { 6 }, "completionMode": "NonIndexed",
            "suspend": false, "manualSelector": false, "podReplacementPolicy": replacement,
        });
        kind::set_missing_fields(object, &["spec"], defaults);
        let policy = object.rest.get_mut("spec").and_then(|spec| spec.get_mut("podFailurePolicy"));
        let rules = policy.and_then(|policy| policy.get_mut("rules")?.as_array_mut()).into_iter().flatten();
        for pattern in rules.filter_map(|rule| rule.get_mut("onPodConditions")?.as_array_mut()).flatten() {
            if text(pattern, "status").is_empty() && pattern.is_object() {
                pattern["status"] = json!("True");
            }
        }
    }

    fn new_status(&self) -> Option<Value> {
        Some(json!({}))
    }

    fn has_generation(&self) -> bool {
        true
    }

    fn prepare_for_create(&self, object: &mut Object) {
        object.rest.insert("status".to_owned(), json!({}));
        object.metadata.generation = 1;
        if object.at(&["spec", "manualSelector"]) != Some(&json!(true)) {
            generate_selector(object);
        }
        if object.metadata.labels.is_empty() {
            object.metadata.labels = string_map(object.at(&["spec", "template", "metadata", "labels"]));
        }
    }

    fn validate(&self, object: &Object) -> Vec<StatusCause> {
        let spec = spec_of(object);
        let mut errors = validate_spec(spec, "spec");
        errors.extend(workload::validate_selector(object, None));
        errors
    }

    fn validate_create(&self, object: &Object) -> Vec<StatusCause> {
        validate_generated_selector(object)
    }

    fn validate_update(&self, object: &Object, old: &Object) -> Vec<StatusCause> {
        let mut errors = workload::validate_selector_update(object, old);
        let field_of =
            |object: &Object, name: &str| object.at(&["spec", name]).unwrap_or(&Value::Null).clone();
        let is_suspended =
            old.at(&["spec", "suspend"]) == Some(&json!(true)) && old.at(&["status", "startTime"]).is_none();
        // An elastic indexed job: `completions` may change together with `parallelism`.
        let is_elastic = field_of(object, "completionMode") == "Indexed"
            && field_of(object, "completions") == field_of(object, "parallelism");
        let frozen: &[(&str, bool)] = &[
            ("completions", is_elastic),
            ("template", is_suspended),
            ("completionMode", false),
            ("podFailurePolicy", false),
            ("backoffLimitPerIndex", false),
            ("managedBy", false),
            ("successPolicy", false),
        ];
        for (name, may_change) in frozen {
            if !may_change {
                let path = format!("spec.{name}");
                errors.extend(field::validate_immutable_field(
                    &path,
                    &field_of(object, name),
                    &field_of(old, name),
                ));
            }
        }
        errors
    }

    fn field(&self, object: &Object, path: &str) -> String {
        match path {
            "status.successful" => object.i64_at(&["status", "succeeded"]).unwrap_or_default().to_string(),
            path => kind::field_text(object, path),
        }
    }

    fn cells(&self, object: &Object, now: Timestamp) -> Vec<Value> {
        let succeeded = object.i64_at(&["status", "succeeded"]).unwrap_or_default();
        let parallelism = object.i64_at(&["spec", "parallelism"]).unwrap_or_default();
        let completions = match object.i64_at(&["spec", "completions"]) {
            Some(wanted) => format!("{succeeded}/{wanted}"),
            None if parallelism > 1 => format!("{succeeded}/1 of {parallelism}"),
            None => format!("{succeeded}/1"),
        };
        let own = [json!(status(object)), json!(completions), json!(duration(object, now))];
        workload::cells(own, object, &["spec"], now)
    }

    fn warnings(&self, object: &Object) -> Vec<String> {
        pod_warnings::of(object, pod_warnings::TEMPLATE, pod_warnings::POD_NAMES)
    }
}

/// Sets the selector to the job's uid, and the matching labels in the template. Existing values are kept and checked by
/// [`validate_generated_selector`].
fn generate_selector(object: &mut Object) {
    let (uid, name) = (object.metadata.uid.clone(), object.metadata.name.clone());
    let labels = ["spec", "template", "metadata", "labels"];
    let selector = ["spec", "selector", "matchLabels"];
    let of_template = [(UID_LABELS, &uid), (NAME_LABELS, &name)];
    let of_template =
        of_template.iter().flat_map(|(names, value)| names.map(|name| (labels.to_vec(), name, *value)));
    for (mut path, label, value) in of_template.chain([(selector.to_vec(), UID_LABELS[0], &uid)]) {
        path.push(label);
        if object.at(&path).is_none() {
            object.set_at(&path, json!(value));
        }
    }
}

/// Checks that the selector and labels are the generated ones, unless `manualSelector` is set.
fn validate_generated_selector(job: &Object) -> Vec<StatusCause> {
    if job.at(&["spec", "manualSelector"]) == Some(&json!(true)) {
        return Vec::new();
    }
    let labels = string_map(job.at(&["spec", "template", "metadata", "labels"]));
    let expected: BTreeMap<String, String> =
        [(UID_LABELS, &job.metadata.uid), (NAME_LABELS, &job.metadata.name)]
            .into_iter()
            .flat_map(|(names, value)| names.map(|name| (name.to_owned(), value.clone())))
            .collect();
    let mut errors = Vec::new();
    for (label, value) in expected.iter().filter(|(label, value)| labels.get(*label) != Some(value)) {
        let path = format!("spec.template.metadata.labels[{label}]");
        let shown = field::FormattedValue::literal(field::format_go_map(&labels));
        errors.push(field::invalid(path, shown, &format!("must be '{value}'")));
    }
    let selector = job.at(&["spec", "selector"]).unwrap_or(&Value::Null);
    if LabelSelector::from_value(selector).is_ok_and(|selector| !selector.matches(&expected)) {
        let shown = field::FormattedValue::literal(workload::format_label_selector(selector));
        errors.push(field::invalid("spec.selector", shown, "`selector` not auto-generated"));
    }
    errors
}

/// Validates the spec of a Job or of a CronJob's template.
pub(crate) fn validate_spec(spec: &Value, path: &str) -> Vec<StatusCause> {
    let number = |name: &str| spec.get(name).and_then(Value::as_i64);
    let mut errors = Vec::new();
    for name in
        ["parallelism", "completions", "activeDeadlineSeconds", "backoffLimit", "ttlSecondsAfterFinished"]
    {
        errors.extend(field::validate_nonnegative_field(&format!("{path}.{name}"), number(name)));
    }
    match text(spec, "completionMode") {
        "" | "NonIndexed" => {}
        "Indexed" => {
            if number("completions").is_none() {
                let detail = "when completion mode is Indexed";
                errors.push(field::required(format!("{path}.completions"), detail));
            }
        }
        other => {
            errors.push(field::not_supported(format!("{path}.completionMode"), other, COMPLETION_MODES));
        }
    }
    errors.extend(job_policies::validate_limits(spec, path));
    errors.extend(job_policies::validate_policies(spec, path));
    let template = spec.get("template").unwrap_or(&Value::Null);
    let has_failure_policy = spec.get("podFailurePolicy").is_some_and(|policy| !policy.is_null());
    let path = format!("{path}.template");
    errors.extend(pod_spec::validate::validate_any_template(template, &path));
    let path = format!("{path}.spec.restartPolicy");
    match template.get("spec").map(|spec| text(spec, "restartPolicy")).unwrap_or_default() {
        "" | "Always" => errors.push(field::required(path, "valid values: \"OnFailure\", \"Never\"")),
        policy if !RESTART_POLICIES.contains(&policy) => {
            errors.push(field::not_supported(path, policy, RESTART_POLICIES));
        }
        policy if has_failure_policy && policy != "Never" => {
            let detail = "only \"Never\" is supported when podFailurePolicy is specified";
            errors.push(field::invalid(path, policy, detail));
        }
        _ => {}
    }
    errors
}

fn status(object: &Object) -> &'static str {
    let has = |condition: &str| {
        let conditions = list(status_of(object), "conditions");
        conditions.iter().any(|found| found["type"] == condition && found["status"] == "True")
    };
    let ended = ["Complete", "Failed"].into_iter().find(|condition| has(condition));
    let going = object.metadata.is_being_deleted().then_some("Terminating");
    let ending =
        ["Suspended", "FailureTarget", "SuccessCriteriaMet"].into_iter().find(|condition| has(condition));
    ended.or(going).or(ending).unwrap_or("Running")
}

fn duration(object: &Object, now: Timestamp) -> String {
    let when = |name: &str| table::time(object.at(&["status", name])).map(|time| time.0.as_second());
    let Some(start) = when("startTime") else { return String::new() };
    let end = when("completionTime").unwrap_or(now.as_second());
    human_duration(Duration::from_secs(u64::try_from(end - start).unwrap_or_default()))
}
