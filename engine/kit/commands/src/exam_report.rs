//! Prints the list of a practice exam's questions, its report, and the explanation of one question.

use std::collections::BTreeSet;

use jiff::Timestamp;
use labkit_practice::{Description, DomainScore, ExamScore, PracticeExam, Question, mean_percent};
use labkit_screen::layout::{format_duration, millis};
use labkit_screen::{Exit, Screen, Style};
use labkit_text::{Text, text};
use serde_json::{Value, json};

use crate::check::finding_lines;

/// A question in the report.
struct Entry<'a> {
    number: usize,
    question: &'a Question,
    description: Option<Description>,
}

struct Domain<'a> {
    title: &'a Text,
    percent: u32,
    entries: Vec<&'a Entry<'a>>,
}

/// Shows where the student has been. It reveals no domain and no score.
pub fn print_list(screen: &Screen, exam: &PracticeExam, now: Timestamp) -> Exit {
    let current = exam.current().map(|index| index + 1);
    let flagged = exam.flagged();
    let unopened = exam.unopened();
    let total = exam.questions.len();
    let left = exam.attempt.time_left(now);
    if screen.json {
        screen.print_json(&json!({
            "questions": total,
            "current": current,
            "flagged": flagged,
            "unopened": unopened,
            "secondsLeft": left.as_secs(),
        }));
        return Exit::Passed;
    }
    if let Some(number) = current {
        screen.print_prose(screen.paint(Style::Bold, text!("Practice exam, question {number} of {total}")));
    }
    screen.print_prose(text!("{time} left", time = format_duration(millis(left))));
    screen.print_prose(text!("Flagged: {numbers}", numbers = listed(&flagged)));
    screen.print_prose(text!("Not opened yet: {numbers}", numbers = listed(&unopened)));
    Exit::Passed
}

fn listed(numbers: &[usize]) -> String {
    let words: Vec<String> = numbers.iter().map(usize::to_string).collect();
    if words.is_empty() { "–".to_owned() } else { words.join(", ") }
}

/// Lists the questions by domain, and ends with the score. Only the JSON has the explanations. `describe` gets the index of a question.
pub fn print(screen: &Screen, exam: &PracticeExam, describe: impl Fn(usize) -> Option<Description>) -> Exit {
    let result = ExamScore::of(&exam.questions, exam.pass_percent);
    let exit = if result.passed { Exit::Passed } else { Exit::Failed };
    let entries = exam.numbered().map(|(number, question)| Entry {
        number,
        question,
        description: describe(number - 1),
    });
    let entries: Vec<Entry<'_>> = entries.collect();
    let domains = result.domains.iter().filter_map(|&DomainScore { domain, percent }| {
        let entries = entries.iter().filter(|entry| entry.question.domain == domain).collect();
        Some(Domain { title: exam.domains.get(domain)?, percent, entries })
    });
    let score = result.percent;
    let needed = result.pass_percent;
    if screen.json {
        let domains: Vec<Value> = domains.map(|domain| domain.to_json()).collect();
        screen.print_json(
            &json!({"percent": score, "passPercent": needed, "passed": result.passed, "domains": domains}),
        );
        return exit;
    }
    for Domain { title, percent, entries } in domains {
        screen.print(format!("{}: {percent}%", screen.paint(Style::Bold, title)));
        for entry in entries {
            screen.print_indented("  ", entry.line(screen));
        }
    }
    let verdict = if result.passed {
        screen.paint(Style::Green, text!("You passed with {score}%. The pass mark is {needed}%."))
    } else {
        screen.paint(Style::Red, text!("You did not pass: {score}%. The pass mark is {needed}%."))
    };
    screen.print("");
    screen.print_prose(verdict);
    screen.print_prose(text!(
        "To see what a question asked and how to solve it, run `labkit drill --exam --question NUMBER`."
    ));
    screen.print_prose(text!(
        "To reopen your cluster of a question, with its checks, run `labkit drill --exam --review NUMBER`."
    ));
    exit
}

/// Explains the question at an index.
pub fn print_question(screen: &Screen, exam: &PracticeExam, index: usize, description: Option<Description>) {
    let entry = Entry { number: index + 1, question: &exam.questions[index], description };
    if screen.json {
        screen.print_json(&entry.to_json());
    } else {
        entry.explain(screen);
    }
}

impl Domain<'_> {
    fn to_json(&self) -> Value {
        let topics: BTreeSet<&Option<String>> =
            self.entries.iter().map(|entry| &entry.question.topic).collect();
        let topics = topics.into_iter().map(|topic| {
            let entries = || self.entries.iter().filter(|entry| entry.question.topic == *topic);
            let percent = mean_percent(entries().map(|entry| entry.question));
            let drills: Vec<Value> = entries().map(|entry| entry.to_json()).collect();
            json!({"topic": topic.as_deref().unwrap_or("questions"), "percent": percent, "drills": drills})
        });
        let topics: Vec<Value> = topics.collect();
        json!({"title": self.title, "percent": self.percent, "topics": topics})
    }
}

impl Entry<'_> {
    /// A drill is named after its causes.
    fn title(&self) -> Text {
        match &self.description {
            _ if !self.question.causes.is_empty() => Text::joined(&self.question.causes, "; "),
            Some(description) => description.title.clone(),
            None => Text::plain(self.question.lab.clone()),
        }
    }

    fn explanation(&self) -> Option<&Text> {
        self.question.explanation.as_ref().or_else(|| self.description.as_ref()?.explanation.as_ref())
    }

    fn to_json(&self) -> Value {
        json!({
            "number": self.number,
            "lab": self.question.lab,
            "title": self.title(),
            "asked": self.description.as_ref().map(|description| &description.asked),
            "causes": self.question.causes,
            "score": self.question.score,
            "misses": self.question.misses,
            "explanation": self.explanation(),
            "taughtIn": self.question.taught_in,
        })
    }

    fn line(&self, screen: &Screen) -> String {
        let head = format!("{:>2} {}", self.number, screen.localize(self.title()));
        let Some(score) = self.question.score else {
            return format!("- {head} {}", screen.localize(text!("(not started)")));
        };
        let mark =
            if score.is_full() { screen.paint(Style::Green, "✓") } else { screen.paint(Style::Red, "✗") };
        format!("{mark} {head} ({}): {}/{}", self.question.lab, score.points, score.points_max)
    }

    fn explain(&self, screen: &Screen) {
        let print_heading = |heading: Text| screen.print_indented("  ", screen.paint(Style::Bold, heading));
        screen.print_indented("", self.line(screen));
        if let Some(description) = &self.description {
            print_heading(text!("What was asked"));
            screen.print_indented("    ", &description.asked);
        }
        if !self.question.misses.is_empty() {
            print_heading(text!("What was missing"));
        }
        for miss in &self.question.misses {
            screen.print_indented("    ", &miss.title);
            match &miss.finding {
                Some(finding) => screen.print_lines(finding_lines(screen, finding, "      ")),
                None => screen.print_indented("      ", &miss.found),
            }
        }
        if let Some(explanation) = self.explanation() {
            print_heading(text!("How to solve it"));
            screen.print_indented("    ", explanation);
        }
        if let Some(lab) = &self.question.taught_in {
            screen.print_indented(
                "  ",
                screen.paint(Style::Cyan, text!("The lab for this: labkit shell {lab}")),
            );
        }
    }
}
