//! `labkit join --grades`: the student's deadlines, and the grades that the instructor has released.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use labkit_gradebook::Feedback;
use labkit_local::class_client::{Membership, printable};
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Grades {
    labs: Vec<Lab>,
    total_percent: Option<f64>,
}

#[derive(Deserialize)]
struct Lab {
    lab: String,
    title: Text,
    due: Option<Timestamp>,
    grade: Option<IgnoredAny>,
}

pub fn run(screen: &Screen, class: &Membership) -> Outcome {
    if screen.json {
        screen.print_json(&class.server.read::<Value>("grades")?);
        return Ok(Exit::Passed);
    }
    let Grades { labs, total_percent } = class.server.read("grades")?;
    if labs.is_empty() {
        screen.print_prose(text!("Your instructor has released no grades yet."));
    }
    for Lab { lab, title, due, grade } in labs {
        screen.print_prose(screen.paint(Style::Bold, printable(&screen.localize(title))));
        if let Some(due) = due {
            let time = due.to_zoned(TimeZone::system()).strftime("%F %R %Z").to_string();
            screen.print_indented("  ", text!("Deadline: {time}"));
        }
        if grade.is_some() {
            print_feedback(screen, &class.server.read(&format!("feedback/{lab}"))?);
        }
    }
    if let Some(percent) = total_percent {
        screen.print(screen.paint(Style::Bold, text!("Total: {percent}%")));
    }
    Ok(Exit::Passed)
}

fn print_feedback(screen: &Screen, feedback: &Feedback) {
    let print = |line: &str| screen.print_indented("  ", printable(line));
    screen.print_indented("  ", screen.paint(Style::Green, printable(&feedback.score)));
    feedback.parts.iter().chain(&feedback.notes).for_each(|line| print(line));
    for check in &feedback.missed {
        print(&format!("✗ {} ({}): {}", check.title, check.points, check.found));
    }
    for answer in &feedback.written {
        print(&format!("{} ({}) {}", answer.question, answer.points, answer.comment));
    }
}
