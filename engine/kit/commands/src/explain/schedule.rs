//! `labkit explain schedule`: shows the scheduler's last decision about a pod.

use std::cmp::Reverse;

use labkit_cluster::scheduler::{Decision, NodeResult};
use labkit_live::protocol::{Client, requests};
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::{Text, text};

pub async fn run(screen: &Screen, lab: &dyn Client, namespace: &str, pod: &str) -> Outcome {
    let namespace = namespace.to_owned();
    let name = pod.strip_prefix("pod/").unwrap_or(pod).to_owned();
    let decision = lab.ask(requests::ExplainSchedule { namespace, name }).await?;
    if screen.json {
        screen.print_json(&decision);
        return Ok(Exit::Passed);
    }
    screen.print_prose(screen.paint(Style::Bold, summary(&decision)));
    let mut nodes: Vec<&NodeResult> = decision.nodes.iter().collect();
    nodes.sort_by_key(|node| (Some(&node.node) != decision.chosen.as_ref(), Reverse(node.total)));
    print_rejected(screen, &nodes);
    print_scores(screen, &nodes);
    Ok(Exit::Passed)
}

/// Says which node won, and how.
fn summary(decision: &Decision) -> Text {
    let pod = &decision.pod;
    let Some(chosen) = &decision.chosen else {
        let message = &decision.message;
        return text!("{pod} is not scheduled. {message}");
    };
    let feasible: Vec<&NodeResult> =
        decision.nodes.iter().filter(|node| node.filtered_by.is_none()).collect();
    let best = feasible.iter().map(|node| node.total).max();
    let tied = feasible.iter().filter(|node| Some(node.total) == best).count();
    match (feasible.len(), tied) {
        (1, _) => text!("{pod} → {chosen}, the only node that can run it"),
        (_, 1) => text!("{pod} → {chosen}, which has the highest score"),
        _ => text!("{pod} → {chosen}, chosen at random among the {tied} nodes with the highest score"),
    }
}

fn print_rejected(screen: &Screen, nodes: &[&NodeResult]) {
    let header = [text!("REJECTED NODE"), text!("FILTER"), text!("REASON")];
    let mut rows = Vec::new();
    for node in nodes {
        if let Some(filter) = &node.filtered_by {
            rows.push(vec![node.node.clone(), filter.plugin.clone(), filter.reason.clone()]);
        }
    }
    print_table(screen, &header, rows, header.len());
}

fn print_scores(screen: &Screen, nodes: &[&NodeResult]) {
    let header =
        [text!("NODE"), text!("PLUGIN"), text!("RAW"), text!("NORMALIZED"), text!("WEIGHT"), text!("SCORE")];
    let mut rows = Vec::new();
    for node in nodes.iter().filter(|node| !node.scores.is_empty()) {
        for (index, score) in node.scores.iter().enumerate() {
            let name = if index == 0 { node.node.clone() } else { String::new() };
            let numbers = [score.raw, score.normalized, score.weight, score.normalized * score.weight];
            let numbers = numbers.iter().map(i64::to_string);
            rows.push([name, score.plugin.clone()].into_iter().chain(numbers).collect());
        }
        let total = screen.localize(text!("total"));
        let blank = String::new;
        rows.push(vec![blank(), total, blank(), blank(), blank(), node.total.to_string()]);
    }
    print_table(screen, &header, rows, 2);
}

/// Prints a table, unless it has no rows. The columns after the first `text_columns` hold numbers.
fn print_table(screen: &Screen, header: &[Text], rows: Vec<Vec<String>>, text_columns: usize) {
    if !rows.is_empty() {
        screen.print("");
        screen.print_table("  ", header, rows, text_columns);
    }
}
