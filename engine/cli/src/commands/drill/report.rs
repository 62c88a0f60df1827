//! Prints the list of a practice exam's questions, and its result by domain.

use std::collections::BTreeSet;

use labkit_commands::check::finding_lines;
use labkit_practice::{DomainScore, ExamScore, Paper, Question, mean_percent};
use labkit_screen::{Exit, Screen, Style};
use labkit_text::{Text, text};
use serde_json::{Value, json};

/// A question with its number.
type Numbered<'a> = (usize, &'a Question);

/// Shows where the student has been. It reveals no domain and no score.
pub(super) fn print_list(screen: &Screen, paper: &Paper) -> Exit {
    let current = paper.current().map(|index| index + 1);
    let flagged = paper.flagged();
    let unopened = paper.unopened();
    let total = paper.questions.len();
    if screen.json {
        screen.print_json(
            &json!({"questions": total, "current": current, "flagged": flagged, "unopened": unopened}),
        );
        return Exit::Passed;
    }
    let listed = |numbers: &[usize]| match numbers {
        [] => "–".to_owned(),
        _ => Vec::from_iter(numbers.iter().map(usize::to_string)).join(", "),
    };
    if let Some(number) = current {
        screen.print_prose(text!("Practice exam, question {number} of {total}"));
    }
    screen.print_prose(text!("Flagged: {numbers}", numbers = listed(&flagged)));
    screen.print_prose(text!("Not opened yet: {numbers}", numbers = listed(&unopened)));
    Exit::Passed
}

pub(super) fn print(screen: &Screen, paper: &Paper) -> Exit {
    let result = ExamScore::of(&paper.questions, paper.pass_percent);
    let score = result.percent;
    let needed = result.pass_percent;
    let exit = if result.passed { Exit::Passed } else { Exit::Failed };
    let domains = result.domains.iter().filter_map(|&DomainScore { domain, percent }| {
        let questions = Vec::from_iter(paper.numbered().filter(|(_, question)| question.domain == domain));
        Some((paper.domains.get(domain)?, percent, questions))
    });
    if screen.json {
        let domains = Vec::from_iter(
            domains.map(|(title, percent, questions)| domain_as_json(title, percent, &questions)),
        );
        screen.print_json(
            &json!({"percent": score, "passPercent": needed, "passed": result.passed, "domains": domains}),
        );
        return exit;
    }
    paper
        .numbered()
        .filter(|(_, own)| own.score.is_some_and(|score| !score.is_full()))
        .for_each(|own| explain(screen, own));
    for (title, percent, questions) in domains {
        screen.print(format!("{}: {percent}%", screen.paint(Style::Bold, title)));
        questions.into_iter().for_each(|question| screen.print_indented("  ", line(screen, question)));
    }
    let (style, verdict) = match exit {
        Exit::Passed => (Style::Green, text!("You passed with {score}%. The pass mark is {needed}%.")),
        _ => (Style::Red, text!("You did not pass: {score}%. The pass mark is {needed}%.")),
    };
    screen.print("");
    screen.print_prose(screen.paint(style, &verdict));
    screen.print_prose(text!(
        "To reopen your cluster of a question, with its checks, run `labkit drill --exam --review NUMBER`."
    ));
    exit
}

fn domain_as_json(title: &Text, percent: u32, questions: &[Numbered<'_>]) -> Value {
    let result = |(number, own): &Numbered<'_>| {
        json!({
            "number": number,
            "lab": own.lab,
            "causes": own.causes,
            "score": own.score,
            "misses": own.misses,
            "explanation": own.explanation,
            "taughtIn": own.taught_in,
        })
    };
    let topics = BTreeSet::from_iter(questions.iter().map(|(_, own)| &own.topic)).into_iter().map(|topic| {
        let own = Vec::from_iter(questions.iter().copied().filter(|(_, own)| own.topic == *topic));
        let topic = topic.as_deref().unwrap_or("questions");
        let percent = mean_percent(own.iter().map(|(_, question)| *question));
        json!({"topic": topic, "percent": percent, "drills": Vec::from_iter(own.iter().map(result))})
    });
    json!({"title": title, "percent": percent, "topics": Vec::from_iter(topics)})
}

fn explain(screen: &Screen, numbered @ (_, question): Numbered<'_>) {
    screen.print_indented("", line(screen, numbered));
    for miss in &question.misses {
        screen.print_indented("    ", screen.paint(Style::Bold, &miss.title));
        match &miss.finding {
            Some(finding) => screen.print_lines(finding_lines(screen, finding, "      ")),
            None => screen.print_indented("      ", screen.localize(&miss.found)),
        }
    }
    let lab = question.taught_in.as_ref().map(|lab| text!("The lab for this: labkit shell {lab}"));
    for text in question.explanation.iter().chain(&lab) {
        screen.print_indented("    ", screen.localize(text));
    }
    screen.print("");
}

fn line(screen: &Screen, (number, question): Numbered<'_>) -> String {
    let Some(score) = question.score else {
        return format!("- {number:>2} {}", screen.localize(text!("(not started)")));
    };
    let mark =
        if score.is_full() { screen.paint(Style::Green, "✓") } else { screen.paint(Style::Red, "✗") };
    let title = screen.localize(Text::joined(&question.causes, "; "));
    format!("{mark} {number:>2} {title} ({}): {}/{}", question.lab, score.points, score.points_max)
}
