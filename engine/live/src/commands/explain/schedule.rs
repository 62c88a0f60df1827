//! `labkit explain schedule`: shows the scheduler's last decision about a pod.

use std::cmp::Reverse;

use labkit_cluster::scheduler::{Decision, NodeResult};

use crate::arguments::ExplainScheduleArguments;
use crate::commands::live::ask;
use crate::commands::node::place;
use crate::control::Request;
use crate::failure::{Exit, Outcome};
use crate::screen::{Screen, Style, aligned, localized};

pub fn run(screen: &Screen, lab: Option<&str>, arguments: &ExplainScheduleArguments) -> Outcome {
    let lab = place(screen, lab)?;
    let (namespace, name) = (arguments.namespace.clone(), arguments.pod.clone());
    let name = name.strip_prefix("pod/").map(str::to_owned).unwrap_or(name);
    let decision: Decision = ask(screen, &lab, &Request::ExplainSchedule { namespace, name })?;
    if screen.json || arguments.output.is_some() {
        screen.print_json(&decision);
        return Ok(Exit::Passed);
    }
    screen.print_prose("", &screen.paint(Style::Bold, &summary(screen, &decision)));
    let mut nodes: Vec<&NodeResult> = decision.nodes.iter().collect();
    nodes.sort_by_key(|node| (Some(&node.node) != decision.chosen.as_ref(), Reverse(node.total)));
    print_rejected(screen, &nodes);
    print_scores(screen, &nodes);
    Ok(Exit::Passed)
}

/// Says which node won, and how.
fn summary(screen: &Screen, decision: &Decision) -> String {
    let (language, pod) = (screen.language, &decision.pod);
    let Some(chosen) = &decision.chosen else {
        let message = &decision.message;
        return localized!(language, "{pod} has no node. {message}", "{pod}에는 노드가 없습니다. {message}");
    };
    let feasible: Vec<&NodeResult> =
        decision.nodes.iter().filter(|node| node.filtered_by.is_none()).collect();
    let best = feasible.iter().map(|node| node.total).max();
    let tied = feasible.iter().filter(|node| Some(node.total) == best).count();
    match (feasible.len(), tied) {
        (1, _) => localized!(
            language,
            "{pod} → {chosen}, the only node that can run it",
            "{pod} → {chosen}. 실행할 수 있는 노드는 여기뿐입니다"
        ),
        (_, 1) => localized!(
            language,
            "{pod} → {chosen}, which has the highest score",
            "{pod} → {chosen}. 점수가 가장 높습니다"
        ),
        _ => localized!(
            language,
            "{pod} → {chosen}, chosen at random among the {tied} nodes with the highest score",
            "{pod} → {chosen}. 점수가 가장 높은 노드 {tied}개 중에서 무작위로 골랐습니다"
        ),
    }
}

fn print_rejected(screen: &Screen, nodes: &[&NodeResult]) {
    let language = screen.language;
    let mut rows = vec![vec![
        localized!(language, "REJECTED NODE", "제외된 노드"),
        localized!(language, "FILTER", "필터"),
        localized!(language, "REASON", "이유"),
    ]];
    for node in nodes {
        if let Some(filter) = &node.filtered_by {
            rows.push(vec![node.node.clone(), filter.plugin.clone(), filter.reason.clone()]);
        }
    }
    print_table(screen, &rows, 3);
}

fn print_scores(screen: &Screen, nodes: &[&NodeResult]) {
    let language = screen.language;
    let mut rows = vec![vec![
        localized!(language, "NODE", "노드"),
        localized!(language, "PLUGIN", "플러그인"),
        localized!(language, "RAW", "원점수"),
        localized!(language, "NORMALIZED", "정규화"),
        localized!(language, "WEIGHT", "가중치"),
        localized!(language, "SCORE", "점수"),
    ]];
    for node in nodes.iter().filter(|node| !node.scores.is_empty()) {
        for (index, score) in node.scores.iter().enumerate() {
            let name = if index == 0 { node.node.clone() } else { String::new() };
            let numbers = [score.raw, score.normalized, score.weight, score.normalized * score.weight];
            let numbers = numbers.iter().map(i64::to_string);
            rows.push([name, score.plugin.clone()].into_iter().chain(numbers).collect());
        }
        let total = localized!(language, "total", "합계");
        let blank = String::new;
        rows.push(vec![blank(), total, blank(), blank(), blank(), node.total.to_string()]);
    }
    print_table(screen, &rows, 2);
}

/// Prints a table whose first row is the heading, unless it has no other rows.
fn print_table(screen: &Screen, rows: &[Vec<String>], text_columns: usize) {
    if rows.len() < 2 {
        return;
    }
    screen.print("");
    for (index, row) in aligned(rows, text_columns).iter().enumerate() {
        let line = format!("  {}", row.join("  "));
        let line = line.trim_end();
        screen.print(&if index == 0 { screen.paint(Style::Dim, line) } else { line.to_owned() });
    }
}
