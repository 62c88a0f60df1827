//! Describes the decisions of the API server about one request, for `labkit explain request` and for diagrams.

use labkit_cluster::{CommittedWrite, PluginResult, RequestReport};
use labkit_text::{Text, text};

/// The name of each stage, with its results.
pub type RequestStages = [(Text, Vec<Text>); 7];

/// Describes each stage of a request, in the order in which the API server runs them.
pub fn request_stages(report: &RequestReport) -> RequestStages {
    [
        (text!("authentication"), vec![user(report)]),
        (text!("flow control"), vec![flow_control(report)]),
        (text!("authorization"), vec![authorization(report)]),
        (text!("mutating admission"), mutation(report)),
        (text!("validation"), validation(report)),
        (text!("storage"), writes(report)),
        (text!("response"), vec![response(report)]),
    ]
}

fn user(report: &RequestReport) -> Text {
    let RequestReport { user, groups, .. } = report;
    if user.is_empty() {
        return text!("not authenticated");
    }
    let groups = groups.join(", ");
    match &report.impersonated_user {
        None => Text::plain(format!("{user} ({groups})")),
        Some(other) => text!("{user} ({groups}), as {other}"),
    }
}

fn flow_control(report: &RequestReport) -> Text {
    let Some(result) = &report.flow_control else { return not_reached() };
    let schema = &result.flow_schema;
    let level = &result.priority_level;
    let waited = result.waited_milliseconds;
    let mut text = text!("flow schema {schema}, priority level {level}");
    if waited > 0 {
        text = text!("{text}, waited {waited} ms");
    }
    if let Some(reason) = &result.rejection {
        text = text!("{text}, rejected: {reason}");
    }
    text
}

fn authorization(report: &RequestReport) -> Text {
    let Some(authorization) = &report.authorization else { return not_reached() };
    let decision = if authorization.allowed { text!("allowed") } else { text!("not allowed") };
    let reason = authorization.reason.replace('\n', "; ");
    if reason.is_empty() { decision } else { text!("{decision}: {reason}") }
}

fn mutation(report: &RequestReport) -> Vec<Text> {
    if report.mutation.is_empty() {
        return vec![not_reached()];
    }
    let mut results = Vec::new();
    for result in report.mutation.iter().filter(|result| !result.changed.is_empty()) {
        let plugin = &result.plugin;
        let fields = result.changed.join(", ");
        results.push(text!("{plugin} changed {fields}"));
    }
    results.extend(refusals(&report.mutation));
    if results.is_empty() { vec![text!("no plugin changed the object")] } else { results }
}

fn validation(report: &RequestReport) -> Vec<Text> {
    if report.validation.is_empty() {
        return vec![not_reached()];
    }
    let refusals: Vec<Text> = refusals(&report.validation).collect();
    if refusals.is_empty() { vec![text!("valid, and no plugin rejected it")] } else { refusals }
}

fn refusals(results: &[PluginResult]) -> impl Iterator<Item = Text> {
    results.iter().filter_map(|result| {
        let plugin = &result.plugin;
        let why = result.refusal.as_ref()?;
        Some(text!("{plugin} rejected the request: {why}"))
    })
}

fn writes(report: &RequestReport) -> Vec<Text> {
    if report.writes.is_empty() {
        return vec![text!("nothing written")];
    }
    let describe =
        |CommittedWrite { key, revision, .. }: &CommittedWrite| text!("revision {revision}: {key}");
    report.writes.iter().map(describe).collect()
}

fn response(report: &RequestReport) -> Text {
    Text::plain(match report.message.as_str() {
        "" => report.code.to_string(),
        message => format!("{}: {message}", report.code),
    })
}

/// The result of a stage that has recorded nothing.
fn not_reached() -> Text {
    text!("none")
}
