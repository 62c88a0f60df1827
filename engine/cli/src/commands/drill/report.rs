//! The result of a practice exam, by domain and topic.

use std::collections::BTreeSet;

use labkit_lab::{Text, text};
use labkit_live::{Exit, Screen, Style};
use serde_json::json;

use super::exam::{Exam, ExamDrill};

/// Returns the mean score. Every drill has the same weight, because the domains' weights decided how many were drawn.
fn percent(drills: &[&ExamDrill]) -> u32 {
    let scores = drills.iter().filter_map(|drill| drill.score);
    scores.map(|score| 100 * score.points / score.points_max.max(1)).sum::<u32>() / drills.len().max(1) as u32
}

/// Groups the drills of a domain by topic.
fn by_topic<'a>(drills: &[&'a ExamDrill]) -> Vec<(&'a str, Vec<&'a ExamDrill>)> {
    let topics: BTreeSet<&'a str> = drills.iter().copied().map(|drill| drill.topic.as_str()).collect();
    let of = |topic: &str| Vec::from_iter(drills.iter().copied().filter(|drill| drill.topic == topic));
    topics.into_iter().map(|topic| (topic, of(topic))).collect()
}

pub(super) fn print(screen: &Screen, exam: &Exam) -> Exit {
    let (score, needed) = (percent(&Vec::from_iter(&exam.drills)), exam.pass_percent);
    let exit = if score >= needed { Exit::Passed } else { Exit::Failed };
    let of_domain = |index| Vec::from_iter(exam.drills.iter().filter(|drill| drill.domain == index));
    let domains = exam.domains.iter().enumerate().map(|(index, title)| (title, of_domain(index)));
    let domains = domains.filter(|(_, drills)| !drills.is_empty());
    if screen.json {
        let domains = domains.map(|(title, drills)| {
            let topics = by_topic(&drills).into_iter().map(|(topic, drills)| {
                let results = drills
                    .iter()
                    .map(|drill| json!({"lab": drill.lab, "causes": drill.causes, "score": drill.score}));
                json!({"topic": topic, "percent": percent(&drills), "drills": Vec::from_iter(results)})
            });
            json!({"title": title, "percent": percent(&drills), "topics": Vec::from_iter(topics)})
        });
        let domains = Vec::from_iter(domains);
        screen.print_json(
            &json!({"percent": score, "passPercent": needed, "passed": score >= needed, "domains": domains}),
        );
        return exit;
    }
    for (title, drills) in domains {
        screen.print(format!("{}: {}%", screen.paint(Style::Bold, title), percent(&drills)));
        for (topic, drills) in by_topic(&drills) {
            screen.print(format!("  {topic}: {}%", percent(&drills)));
            drills.into_iter().for_each(|drill| screen.print_indented("    ", line(screen, drill)));
        }
    }
    let (style, verdict) = match exit {
        Exit::Passed => (Style::Green, text!("You passed with {score}%. The pass mark is {needed}%.")),
        _ => (Style::Red, text!("You did not pass: {score}%. The pass mark is {needed}%.")),
    };
    screen.print("");
    screen.print_prose(screen.paint(style, &verdict));
    screen.print_prose(text!("To retry a drill with checks and hints, run `labkit drill NAME`. To read its explanation, add `--explain`."));
    exit
}

fn line(screen: &Screen, drill: &ExamDrill) -> String {
    let Some(score) = drill.score else {
        return format!("- {} {}", drill.lab, screen.localize(text!("(not started)")));
    };
    let mark =
        if score.is_full() { screen.paint(Style::Green, "✓") } else { screen.paint(Style::Red, "✗") };
    let causes = screen.localize(Text::joined(&drill.causes, "; "));
    format!("{mark} {} {}/{} {causes}", drill.lab, score.points, score.points_max)
}
