//! Prints the list of a practice exam's questions, its report, and the explanation of one question.

use std::collections::BTreeMap;

use jiff::Timestamp;
use labkit_live::BestScore;
use labkit_practice::{Description, DomainScore, ExamScore, Miss, PracticeExam, Question, mean_percent};
use labkit_screen::layout::{format_duration, millis};
use labkit_screen::{Exit, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::check::finding_lines;

/// A question in the report.
struct Entry<'a> {
    number: usize,
    question: &'a Question,
    description: Option<Description>,
}

/// A subject area of the exam, with its score and its questions.
struct Domain<'a> {
    title: &'a Text,
    percent: u32,
    entries: Vec<&'a Entry<'a>>,
}

/// The output of `--list --json`. Questions are given by their numbers.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ListJson<'a> {
    questions: usize,
    current: Option<usize>,
    flagged: &'a [usize],
    unopened: &'a [usize],
    seconds_left: u64,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReportJson<'a> {
    percent: u32,
    pass_percent: u32,
    passed: bool,
    domains: Vec<DomainJson<'a>>,
}

#[derive(Serialize)]
struct DomainJson<'a> {
    title: &'a Text,
    percent: u32,
    topics: Vec<TopicJson<'a>>,
}

#[derive(Serialize)]
struct TopicJson<'a> {
    topic: &'a str,
    percent: u32,
    drills: Vec<QuestionJson<'a>>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct QuestionJson<'a> {
    number: usize,
    lab: &'a str,
    title: Text,
    asked: Option<&'a Text>,
    causes: &'a [Text],
    score: Option<BestScore>,
    misses: &'a [Miss],
    explanation: Option<&'a Text>,
    taught_in: Option<&'a str>,
}

/// Prints the current, the flagged and the unopened questions of a running exam. It reveals no domain and no score.
pub fn print_list(screen: &Screen, exam: &PracticeExam, now: Timestamp) -> Exit {
    let current = exam.current().map(|index| index + 1);
    let flagged = exam.flagged();
    let unopened = exam.unopened();
    let total = exam.questions.len();
    let left = exam.attempt.time_left(now);
    if screen.json {
        screen.print_json(&ListJson {
            questions: total,
            current,
            flagged: &flagged,
            unopened: &unopened,
            seconds_left: left.as_secs(),
        });
        return Exit::Passed;
    }
    if let Some(number) = current {
        screen.print_prose(screen.paint(Style::Bold, text!("Practice exam, question {number} of {total}")));
    }
    screen.print_prose(text!("{time} left", time = format_duration(millis(left))));
    screen.print_prose(text!("Flagged: {numbers}", numbers = join_numbers(&flagged)));
    screen.print_prose(text!("Not opened yet: {numbers}", numbers = join_numbers(&unopened)));
    Exit::Passed
}

fn join_numbers(numbers: &[usize]) -> String {
    let words: Vec<String> = numbers.iter().map(usize::to_string).collect();
    if words.is_empty() { "–".to_owned() } else { words.join(", ") }
}

/// Prints the report of an exam that has ended: its questions by domain, and the score. `describe` gets the index of a
/// question.
pub fn print(screen: &Screen, exam: &PracticeExam, describe: impl Fn(usize) -> Option<Description>) -> Exit {
    let score = ExamScore::of(&exam.questions, exam.pass_percent);
    let mut entries = Vec::new();
    for (number, question) in exam.numbered() {
        entries.push(Entry { number, question, description: describe(number - 1) });
    }
    let mut domains = Vec::new();
    for &DomainScore { domain, percent } in &score.domains {
        let Some(title) = exam.domains.get(domain) else { continue };
        let entries = entries.iter().filter(|entry| entry.question.domain == domain).collect();
        domains.push(Domain { title, percent, entries });
    }
    if screen.json {
        screen.print_json(&ReportJson {
            percent: score.percent,
            pass_percent: score.pass_percent,
            passed: score.passed,
            domains: domains.iter().map(Domain::to_json).collect(),
        });
    } else {
        for domain in &domains {
            domain.print(screen);
        }
        print_verdict(screen, &score);
    }
    if score.passed { Exit::Passed } else { Exit::Failed }
}

/// Prints whether the student has passed, and how to look into a question.
fn print_verdict(screen: &Screen, result: &ExamScore) {
    let score = result.percent;
    let needed = result.pass_percent;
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
    fn print(&self, screen: &Screen) {
        screen.print(format!("{}: {}%", screen.paint(Style::Bold, self.title), self.percent));
        for entry in &self.entries {
            screen.print_indented("  ", entry.line(screen));
        }
    }

    fn to_json(&self) -> DomainJson<'_> {
        let mut by_topic: BTreeMap<Option<&str>, Vec<&Entry<'_>>> = BTreeMap::new();
        for &entry in &self.entries {
            by_topic.entry(entry.question.topic.as_deref()).or_default().push(entry);
        }
        let topics = by_topic.into_iter().map(|(topic, entries)| TopicJson {
            // Only drills have a topic.
            topic: topic.unwrap_or("questions"),
            percent: mean_percent(entries.iter().map(|entry| entry.question)),
            drills: entries.into_iter().map(Entry::to_json).collect(),
        });
        DomainJson { title: self.title, percent: self.percent, topics: topics.collect() }
    }
}

impl Entry<'_> {
    /// Returns the causes of a drill, or the title of another question.
    fn title(&self) -> Text {
        if !self.question.causes.is_empty() {
            return Text::joined(&self.question.causes, "; ");
        }
        match &self.description {
            Some(description) => description.title.clone(),
            None => Text::plain(self.question.lab.clone()),
        }
    }

    fn explanation(&self) -> Option<&Text> {
        self.question.explanation.as_ref().or_else(|| self.description.as_ref()?.explanation.as_ref())
    }

    fn to_json(&self) -> QuestionJson<'_> {
        QuestionJson {
            number: self.number,
            lab: &self.question.lab,
            title: self.title(),
            asked: self.description.as_ref().map(|description| &description.asked),
            causes: &self.question.causes,
            score: self.question.score,
            misses: &self.question.misses,
            explanation: self.explanation(),
            taught_in: self.question.taught_in.as_deref(),
        }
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

    /// Prints what the question asked, what the student missed, and the solution.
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
            screen.print_lines(finding_lines(screen, &miss.finding, "      "));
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
