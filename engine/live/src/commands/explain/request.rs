//! `labkit explain request`: shows what the API server decided about a request.

use labkit_cluster::{PluginResult, RequestReport};

use crate::arguments::ExplainRequestArguments;
use crate::commands::live::ask;
use crate::commands::node::place;
use crate::control::Request;
use crate::failure::{Exit, Outcome};
use crate::screen::{Screen, Style, aligned, localized};

/// Number of requests in the list.
const LISTED_MAX: usize = 20;

pub fn run(screen: &Screen, lab: Option<&str>, arguments: &ExplainRequestArguments) -> Outcome {
    let lab = place(screen, lab)?;
    match &arguments.audit_id {
        Some(audit_id) => {
            let request = Request::ExplainApiCall { audit_id: audit_id.clone() };
            let report: RequestReport = ask(screen, &lab, &request)?;
            if screen.json { screen.print_json(&report) } else { print(screen, &report) }
        }
        None => {
            let reports: Vec<RequestReport> = ask(screen, &lab, &Request::RecordedRequests {})?;
            if screen.json { screen.print_json(&reports) } else { list(screen, &reports) }
        }
    }
    Ok(Exit::Passed)
}

/// Prints the newest requests, oldest first.
fn list(screen: &Screen, reports: &[RequestReport]) {
    let language = screen.language;
    if reports.is_empty() {
        screen.print(&localized!(language, "No request is recorded yet.", "아직 기록된 요청이 없습니다."));
        return;
    }
    let mut rows = vec![vec![
        localized!(language, "AUDIT ID", "감사 ID"),
        localized!(language, "TIME", "시각"),
        localized!(language, "USER", "사용자"),
        localized!(language, "CODE", "코드"),
        localized!(language, "REQUEST", "요청"),
    ]];
    for report in &reports[reports.len().saturating_sub(LISTED_MAX)..] {
        let time = report.received.strftime("%T").to_string();
        let request = format!("{} {}", report.verb, report.request_uri);
        rows.push(vec![report.audit_id.clone(), time, report.user.clone(), report.code.to_string(), request]);
    }
    for (index, row) in aligned(&rows, 5).iter().enumerate() {
        let line = row.join("  ");
        let line = line.trim_end();
        screen.print(&if index == 0 { screen.paint(Style::Dim, line) } else { line.to_owned() });
    }
}

fn print(screen: &Screen, report: &RequestReport) {
    let head = format!("{} {} → {}", report.verb, report.request_uri, report.code);
    screen.print(&screen.paint(Style::Bold, &head));
    screen.print("");
    let language = screen.language;
    let steps = [
        (localized!(language, "authentication", "인증"), vec![user(screen, report)]),
        (localized!(language, "flow control", "흐름 제어"), vec![flow_control(screen, report)]),
        (localized!(language, "authorization", "인가"), vec![authorization(screen, report)]),
        (localized!(language, "mutating admission", "변경 어드미션"), mutation(screen, report)),
        (localized!(language, "validation", "검증"), validation(screen, report)),
        (localized!(language, "storage", "저장"), writes(screen, report)),
        (localized!(language, "response", "응답"), vec![response(report)]),
    ];
    let mut rows = Vec::new();
    for (name, results) in steps {
        for (index, result) in results.into_iter().enumerate() {
            let name = if index == 0 { name.clone() } else { String::new() };
            rows.push(vec![name, result]);
        }
    }
    for row in aligned(&rows, 2) {
        screen.print(&format!("{}  {}", screen.paint(Style::Cyan, &row[0]), row[1].trim_end()));
    }
}

fn user(screen: &Screen, report: &RequestReport) -> String {
    let RequestReport { user, groups, .. } = report;
    let groups = groups.join(", ");
    match &report.impersonated_user {
        _ if user.is_empty() => localized!(screen.language, "no valid user", "올바른 사용자가 아님"),
        None => format!("{user} ({groups})"),
        Some(other) => localized!(
            screen.language,
            "{user} ({groups}), as {other}",
            "{user} ({groups}), {other}(으)로 가장"
        ),
    }
}

fn flow_control(screen: &Screen, report: &RequestReport) -> String {
    let language = screen.language;
    let Some(result) = &report.flow_control else { return none(screen) };
    let (schema, level, waited) = (&result.flow_schema, &result.priority_level, result.waited_milliseconds);
    let mut text = localized!(
        language,
        "flow schema {schema}, priority level {level}",
        "FlowSchema {schema}, 우선순위 레벨 {level}"
    );
    if waited > 0 {
        text += &localized!(language, ", waited {waited} ms", ", {waited} ms 대기");
    }
    if let Some(reason) = &result.rejection {
        text += &localized!(language, ", rejected: {reason}", ", 거부: {reason}");
    }
    text
}

fn authorization(screen: &Screen, report: &RequestReport) -> String {
    let language = screen.language;
    let Some(authorization) = &report.authorization else { return none(screen) };
    let decision = match authorization.allowed {
        true => localized!(language, "allowed", "허용"),
        false => localized!(language, "not allowed", "허용하지 않음"),
    };
    let reason = authorization.reason.replace('\n', "; ");
    if reason.is_empty() { decision } else { format!("{decision}: {reason}") }
}

fn mutation(screen: &Screen, report: &RequestReport) -> Vec<String> {
    let language = screen.language;
    if report.mutation.is_empty() {
        return vec![none(screen)];
    }
    let changes = report.mutation.iter().filter(|result| !result.changed.is_empty()).map(|result| {
        let (plugin, fields) = (&result.plugin, result.changed.join(", "));
        localized!(language, "{plugin} changed {fields}", "{plugin}: {fields} 변경")
    });
    let results: Vec<String> = changes.chain(refusals(screen, &report.mutation)).collect();
    match results.is_empty() {
        true => vec![localized!(language, "no plugin changed the object", "오브젝트를 변경한 플러그인 없음")],
        false => results,
    }
}

fn validation(screen: &Screen, report: &RequestReport) -> Vec<String> {
    let language = screen.language;
    let refusals: Vec<String> = refusals(screen, &report.validation).collect();
    if report.validation.is_empty() {
        return vec![none(screen)];
    }
    match refusals.is_empty() {
        true => vec![localized!(language, "valid, and no plugin refused it", "유효함, 거부한 플러그인 없음")],
        false => refusals,
    }
}

fn refusals<'a>(screen: &Screen, results: &'a [PluginResult]) -> impl Iterator<Item = String> + use<'a> {
    let language = screen.language;
    results.iter().filter_map(move |result| {
        let (plugin, why) = (&result.plugin, result.refusal.as_ref()?);
        Some(localized!(language, "{plugin} refused the request: {why}", "{plugin}에서 거부: {why}"))
    })
}

fn writes(screen: &Screen, report: &RequestReport) -> Vec<String> {
    let language = screen.language;
    if report.writes.is_empty() {
        return vec![localized!(language, "nothing written", "쓴 것 없음")];
    }
    let write = |write: &labkit_cluster::CommittedWrite| {
        let (key, revision) = (&write.key, write.revision);
        localized!(language, "revision {revision}: {key}", "리비전 {revision}: {key}")
    };
    report.writes.iter().map(write).collect()
}

fn response(report: &RequestReport) -> String {
    match report.message.as_str() {
        "" => report.code.to_string(),
        message => format!("{}: {message}", report.code),
    }
}

fn none(screen: &Screen) -> String {
    localized!(screen.language, "none", "없음")
}
