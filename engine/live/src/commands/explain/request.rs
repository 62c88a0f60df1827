//! `labkit explain request`: shows what the API server decided about a request.

use labkit_cluster::{PluginResult, RequestReport};
use labkit_lab::{Text, text};

use crate::failure::{Exit, Outcome};
use crate::layout::aligned;
use crate::protocol::{Client, Request};
use crate::screen::{Screen, Style};

/// Number of requests in the list.
const LISTED_MAX: usize = 20;

/// Without an audit ID, lists the newest requests.
pub async fn run(screen: &Screen, lab: &dyn Client, audit_id: Option<&str>) -> Outcome {
    match audit_id {
        Some(audit_id) => {
            let request = Request::ExplainApiCall { audit_id: audit_id.to_owned() };
            let report: RequestReport = lab.ask(request).await?;
            if screen.json { screen.print_json(&report) } else { print(screen, &report) }
        }
        None => {
            let reports: Vec<RequestReport> = lab.ask(Request::RecordedRequests {}).await?;
            if screen.json { screen.print_json(&reports) } else { list(screen, &reports) }
        }
    }
    Ok(Exit::Passed)
}

/// Prints the newest requests, oldest first.
fn list(screen: &Screen, reports: &[RequestReport]) {
    if reports.is_empty() {
        screen.print(text!("No requests have been recorded yet.", "아직 기록된 요청이 없습니다."));
        return;
    }
    let header = [
        text!("AUDIT ID", "감사 ID"),
        text!("TIME", "시각"),
        text!("USER", "사용자"),
        text!("CODE", "코드"),
        text!("REQUEST", "요청"),
    ];
    let mut rows = Vec::new();
    for report in &reports[reports.len().saturating_sub(LISTED_MAX)..] {
        let time = report.received.strftime("%T").to_string();
        let request = format!("{} {}", report.verb, report.request_uri);
        rows.push(vec![report.audit_id.clone(), time, report.user.clone(), report.code.to_string(), request]);
    }
    screen.print_table("", &header, rows, 5);
}

fn print(screen: &Screen, report: &RequestReport) {
    let head = format!("{} {} → {}", report.verb, report.request_uri, report.code);
    screen.print(screen.paint(Style::Bold, &head));
    screen.print("");

    let steps = [
        (text!("authentication", "인증"), vec![user(report)]),
        (text!("flow control", "흐름 제어"), vec![flow_control(report)]),
        (text!("authorization", "인가"), vec![authorization(report)]),
        (text!("mutating admission", "변경 어드미션"), mutation(report)),
        (text!("validation", "검증"), validation(report)),
        (text!("storage", "저장"), writes(report)),
        (text!("response", "응답"), vec![response(report)]),
    ];
    let mut rows = Vec::new();
    for (name, results) in steps {
        for (index, result) in results.into_iter().enumerate() {
            let name = if index == 0 { screen.paint(Style::Cyan, &name) } else { String::new() };
            rows.push(vec![name, screen.localize(result)]);
        }
    }
    screen.print_lines(aligned(&rows, 2));
}

fn user(report: &RequestReport) -> Text {
    let RequestReport { user, groups, .. } = report;
    let groups = groups.join(", ");
    match &report.impersonated_user {
        _ if user.is_empty() => text!("not authenticated", "올바른 사용자가 아님"),
        None => Text::plain(format!("{user} ({groups})")),
        Some(other) => text!("{user} ({groups}), as {other}", "{user} ({groups}), {other}(으)로 가장"),
    }
}

fn flow_control(report: &RequestReport) -> Text {
    let Some(result) = &report.flow_control else { return none() };
    let (schema, level, waited) = (&result.flow_schema, &result.priority_level, result.waited_milliseconds);
    let mut text =
        text!("flow schema {schema}, priority level {level}", "FlowSchema {schema}, 우선순위 레벨 {level}");
    if waited > 0 {
        text = text!("{text}, waited {waited} ms", "{text}, {waited} ms 대기", text);
    }
    if let Some(reason) = &result.rejection {
        text = text!("{text}, rejected: {reason}", "{text}, 거부: {reason}", text);
    }
    text
}

fn authorization(report: &RequestReport) -> Text {
    let Some(authorization) = &report.authorization else { return none() };
    let decision = if authorization.allowed {
        text!("allowed", "허용")
    } else {
        text!("not allowed", "허용하지 않음")
    };
    let reason = authorization.reason.replace('\n', "; ");
    if reason.is_empty() { decision } else { text!("{decision}: {reason}", "{decision}: {reason}", decision) }
}

fn mutation(report: &RequestReport) -> Vec<Text> {
    if report.mutation.is_empty() {
        return vec![none()];
    }
    let changes = report.mutation.iter().filter(|result| !result.changed.is_empty()).map(|result| {
        let (plugin, fields) = (&result.plugin, result.changed.join(", "));
        text!("{plugin} changed {fields}", "{plugin}: {fields} 변경")
    });
    let results: Vec<Text> = changes.chain(refusals(&report.mutation)).collect();
    if results.is_empty() {
        vec![text!("no plugin changed the object", "오브젝트를 변경한 플러그인 없음")]
    } else {
        results
    }
}

fn validation(report: &RequestReport) -> Vec<Text> {
    let refusals: Vec<Text> = refusals(&report.validation).collect();
    if report.validation.is_empty() {
        return vec![none()];
    }
    if refusals.is_empty() {
        vec![text!("valid, and no plugin rejected it", "유효함, 거부한 플러그인 없음")]
    } else {
        refusals
    }
}

fn refusals(results: &[PluginResult]) -> impl Iterator<Item = Text> {
    results.iter().filter_map(|result| {
        let (plugin, why) = (&result.plugin, result.refusal.as_ref()?);
        Some(text!("{plugin} rejected the request: {why}", "{plugin}에서 거부: {why}"))
    })
}

fn writes(report: &RequestReport) -> Vec<Text> {
    if report.writes.is_empty() {
        return vec![text!("nothing written", "쓴 것 없음")];
    }
    let write = |write: &labkit_cluster::CommittedWrite| {
        let (key, revision) = (&write.key, write.revision);
        text!("revision {revision}: {key}", "리비전 {revision}: {key}")
    };
    report.writes.iter().map(write).collect()
}

fn response(report: &RequestReport) -> Text {
    Text::plain(match report.message.as_str() {
        "" => report.code.to_string(),
        message => format!("{}: {message}", report.code),
    })
}

fn none() -> Text {
    text!("none", "없음")
}
