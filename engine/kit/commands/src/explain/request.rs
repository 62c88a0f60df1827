//! `labkit explain request`: shows what the API server decided about a request.

use labkit_cluster::RequestReport;
use labkit_live::protocol::{Client, requests};
use labkit_reports::request_stages::request_stages;
use labkit_screen::layout::aligned;
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::text;

/// Number of requests in the list.
const LISTED_MAX: usize = 20;

/// The table of a request has the name of each stage and its result, both aligned as text.
const STAGE_COLUMNS: usize = 2;

/// Explains the request with this audit ID. Without an ID, lists the newest requests.
pub async fn run(screen: &Screen, lab: &dyn Client, audit_id: Option<&str>) -> Outcome {
    match audit_id {
        Some(audit_id) => {
            let request = requests::ExplainApiCall { audit_id: audit_id.to_owned() };
            let report = lab.ask(request).await?;
            if screen.json { screen.print_json(&report) } else { print(screen, &report) }
        }
        None => {
            let reports = lab.ask(requests::RecordedRequests {}).await?;
            if screen.json { screen.print_json(&reports) } else { list(screen, &reports) }
        }
    }
    Ok(Exit::Passed)
}

/// Prints the newest requests, oldest first.
fn list(screen: &Screen, reports: &[RequestReport]) {
    if reports.is_empty() {
        screen.print(text!("No requests have been recorded yet."));
        return;
    }
    let header = [text!("AUDIT ID"), text!("TIME"), text!("USER"), text!("CODE"), text!("REQUEST")];
    let mut rows = Vec::new();
    for report in &reports[reports.len().saturating_sub(LISTED_MAX)..] {
        let time = report.received.strftime("%T").to_string();
        let request = format!("{} {}", report.verb, report.request_uri);
        rows.push(vec![report.audit_id.clone(), time, report.user.clone(), report.code.to_string(), request]);
    }
    screen.print_table("", &header, rows, header.len());
}

/// Prints a request, and the result of each stage that it went through.
fn print(screen: &Screen, report: &RequestReport) {
    let head = format!("{} {} → {}", report.verb, report.request_uri, report.code);
    screen.print(screen.paint(Style::Bold, &head));
    screen.print("");

    let mut rows = Vec::new();
    for (name, results) in request_stages(report) {
        for (index, result) in results.into_iter().enumerate() {
            let name = if index == 0 { screen.paint(Style::Cyan, &name) } else { String::new() };
            rows.push(vec![name, screen.localize(result)]);
        }
    }
    screen.print_lines(aligned(&rows, STAGE_COLUMNS));
}
