//! `labkit drill --history`: prints the student's strength by topic.

use labkit_live::BestScore;
use labkit_practice::{History, Strength, is_repaired};
use labkit_screen::{Screen, Style};
use labkit_text::text;
use serde_json::json;

/// Width of the bar of a topic, in columns.
const BAR_COLUMNS: usize = 12;

pub fn print(screen: &Screen, history: &History<'_>) {
    let topics = history.strengths();
    let next = match history.weakest() {
        Some((topic, level)) => format!("labkit drill --topic {topic} --level {level}"),
        None => "labkit drill --level 3".to_owned(),
    };
    if screen.json {
        let drill = |(lab, score): (&String, &BestScore)| json!({"lab": lab, "repaired": is_repaired(score), "gaveUp": score.gave_up, "at": score.at});
        let drills: Vec<_> = history.scores().iter().map(drill).collect();
        return screen.print_json(&json!({"topics": topics, "drills": drills, "next": next}));
    }
    let row = |own: &Strength<'_>| {
        let columns = |causes: usize| (BAR_COLUMNS * causes).div_ceil(own.total());
        let good = columns(own.repaired);
        let seen = columns(own.repaired + own.failed);
        let bar = ["█".repeat(good), "▒".repeat(seen - good), "·".repeat(BAR_COLUMNS - seen)].concat();
        let counts = [own.repaired, own.failed, own.unseen].map(|count| count.to_string());
        [own.topic.to_owned(), bar].into_iter().chain(counts).collect::<Vec<_>>()
    };
    let header = [text!("Topic"), "".into(), text!("Repaired"), text!("Failed"), text!("Not seen")];
    screen.print_table("", &header, topics.iter().map(row).collect(), 2);
    screen.print("");
    screen.print_prose(text!("Each cause counts with the latest drill that had it."));
    screen.print(format!("{} {}", screen.localize(text!("Next:")), screen.paint(Style::Cyan, &next)));
}
