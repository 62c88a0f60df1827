//! `labkit drill --history`: prints the student's strength by topic.

use labkit_live::BestScore;
use labkit_practice::{History, Strength, is_repaired, topic_title};
use labkit_screen::{Screen, Style};
use labkit_text::text;
use serde_json::{Value, json};

/// Width of the bar of a topic, in columns.
const BAR_COLUMNS: usize = 12;

pub fn print(screen: &Screen, history: &History<'_>) {
    let topics = history.strengths();
    let next = match history.weakest() {
        Some((topic, level)) => format!("labkit drill --topic {topic} --level {level}"),
        None => "labkit drill --level 3".to_owned(),
    };
    if screen.json {
        let drills: Vec<_> = history.scores().iter().map(|(lab, score)| drill_json(lab, score)).collect();
        return screen.print_json(&json!({"topics": topics, "drills": drills, "next": next}));
    }
    let header = [text!("Topic"), "".into(), text!("Repaired"), text!("Failed"), text!("Not seen")];
    let rows = topics.iter().map(|strength| row(screen, strength)).collect();
    screen.print_table("", &header, rows, 2);
    screen.print("");
    screen.print_prose(text!("Each cause counts with the latest drill that had it."));
    screen.print(format!("{} {}", screen.localize(text!("Next:")), screen.paint(Style::Cyan, &next)));
}

fn drill_json(lab: &str, score: &BestScore) -> Value {
    json!({"lab": lab, "repaired": is_repaired(score), "gaveUp": score.gave_up, "at": score.at})
}

fn row(screen: &Screen, strength: &Strength<'_>) -> Vec<String> {
    let Strength { topic, repaired, failed, unseen, .. } = *strength;
    let columns = |causes: usize| (BAR_COLUMNS * causes).div_ceil(strength.total());
    let good = columns(repaired);
    let seen = columns(repaired + failed);
    let bar = ["█".repeat(good), "▒".repeat(seen - good), "·".repeat(BAR_COLUMNS - seen)].concat();
    // `--topic` takes the English name.
    let title = screen.localize(topic_title(topic));
    let label = if title == topic { title } else { format!("{title} ({topic})") };
    vec![label, bar, repaired.to_string(), failed.to_string(), unseen.to_string()]
}
