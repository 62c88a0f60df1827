//! `labkit join` without a link: sends the work that is waiting, and shows the state of the class.

use std::collections::BTreeMap;
use std::path::Path;

use labkit_local::class_client::{
    Announcement, Exam, ExamState, Membership, Pulse, Standing, Standings, printable,
};
use labkit_local::class_client::{LabWork, claims, memberships, sync};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::layout::format_duration;
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use super::folder;

#[derive(Serialize)]
struct JsonOutput<'a> {
    course: &'a Text,
    url: &'a str,
    id: &'a str,
    name: &'a str,
    folder: &'a Path,
    online: bool,
    work: BTreeMap<&'a str, &'a str>,
    hand: Option<bool>,
    exams: Option<&'a [Exam]>,
    announcements: Option<&'a [Announcement]>,
}

/// Sends the waiting work, and prints the overview. If the server cannot be reached, it fails only after printing.
pub fn run(screen: &Screen, class: &Membership) -> Outcome {
    let claimed = claims::claim_all(class)?;
    let reached = class.server.pulse(None, None);
    let pulse = reached.as_ref().ok();
    let (of_folders, sent) = match pulse.map(|pulse| sync::send_all(class, pulse)).transpose() {
        Ok(Some(standings)) => (standings, Ok(())),
        unsent => (LabWork::standings(&claimed), unsent.map(drop)),
    };
    let labs = standings(claimed, of_folders, pulse);
    if screen.json {
        screen.print_json(&JsonOutput {
            course: &class.title,
            url: &class.server.url,
            id: &class.id,
            name: &class.name,
            folder: folder(class),
            online: pulse.is_some(),
            work: labs.iter().map(|(lab, standing)| (lab.as_str(), standing.name())).collect(),
            hand: pulse.map(|pulse| pulse.hand),
            exams: pulse.map(|pulse| pulse.exams.as_slice()),
            announcements: pulse.map(|pulse| pulse.announcements.as_slice()),
        });
    } else {
        print(screen, class, &labs, pulse);
    }
    for warning in claims::work_kept_apart(class)? {
        screen.warn(warning);
    }
    let pulse = reached?;
    memberships::note_pulse(class, &pulse);
    sent?;
    Ok(Exit::Passed)
}

/// Returns whether the server has the work, by lab instead of by folder.
fn standings(
    claimed: Vec<LabWork<'_>>,
    mut of_folders: Standings,
    pulse: Option<&Pulse>,
) -> BTreeMap<String, Standing> {
    let mut labs = BTreeMap::new();
    // Work from another computer is fetched when its lab starts.
    if let Some(pulse) = pulse {
        labs.extend(pulse.records.keys().map(|lab| (printable(lab), Standing::Saved)));
    }
    for work in claimed {
        let standing = of_folders.remove(&work.saved.name).unwrap_or(Standing::Nothing);
        if standing != Standing::Nothing && pulse.is_none_or(|pulse| work.belongs(pulse)) {
            labs.insert(work.saved.lab, standing);
        }
    }
    labs
}

fn print(screen: &Screen, class: &Membership, labs: &BTreeMap<String, Standing>, pulse: Option<&Pulse>) {
    let id = printable(pulse.map_or(&class.id, |pulse| &pulse.student.id));
    let url = &class.server.url;
    let folder = folder(class).display();
    screen.print_prose(screen.paint(Style::Bold, printable(&screen.localize(&class.title))));
    screen.print_prose(text!("You have joined {url} as {id}. The course is in {folder}."));
    for (lab, standing) in labs {
        let style = if *standing == Standing::Saved { Style::Green } else { Style::Yellow };
        screen.print_indented("  ", screen.paint(style, standing.line(lab)));
    }
    let Some(pulse) = pulse else { return };
    let print_news = |news: Text| screen.print_prose(screen.paint(Style::Cyan, news));
    if pulse.student.has_left {
        print_news(text!("You are no longer in this class. If that is a mistake, tell your instructor."));
    }
    if class.edition.as_ref().is_some_and(|edition| *edition != pulse.edition) {
        print_news(text!("The course has new or changed labs. To fetch them, run labkit join --update."));
    }
    if !pulse.released.is_empty() {
        print_news(text!("To see your grades, run labkit join --grades."));
    }
    for exam in &pulse.exams {
        print_news(describe(exam));
    }
    for announcement in &pulse.announcements {
        screen.print_prose(text!("From your instructor: {text}", text = printable(&announcement.text)));
    }
    if pulse.hand {
        screen.print_prose(text!("Your hand is raised. To lower it, run labkit join --hand."));
    }
}

fn describe(exam: &Exam) -> Text {
    let lab = printable(&exam.lab);
    let minutes = exam.minutes;
    let word = shell_quoted(&lab);
    let time = |seconds: u32| format_duration(u64::from(seconds) * 1000);
    match exam.state {
        ExamState::Scheduled => {
            let wait = time(exam.seconds_until_open);
            text!(
                "The exam {lab} opens in {wait}, and lasts {minutes} min. Then run labkit join --exam {word}"
            )
        }
        ExamState::Open => {
            let left = time(exam.seconds_left);
            text!("The exam {lab} is open, with {left} left. To take it, run labkit join --exam {word}")
        }
        ExamState::Closed => text!("The exam {lab} has closed."),
    }
}
