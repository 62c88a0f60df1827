//! `labkit tour`: runs the small lab in `tour/`, whose page explains each step. It needs no other programs.

use std::time::Duration;

use clap::Args;
use include_dir::{Dir, include_dir};
use labkit_commands::check::{finding_lines, row};
use labkit_course::{LabFolder, load_lab};
use labkit_live::readme::{Folds, Part, Readme};
use labkit_local::course_files::EmbeddedFiles;
use labkit_replay::{grade, trusted};
use labkit_reports::report::Report;
use labkit_screen::layout::{pad, truncate};
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::{Text, text};

use crate::arguments::Global;
use crate::course;

static TOUR: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/tour");

/// Fixed, so that every tour shows the same run.
const SEED: u64 = 1;

/// Pause after a paragraph or a command, so that it can be read.
const PAUSE: Duration = Duration::from_secs(3);

/// Room that the purpose of a command needs in order to stand beside it.
const PURPOSE_WIDTH: usize = 40;

#[derive(Debug, Args)]
pub struct TourArguments {
    /// Print everything at once, without pauses.
    #[arg(long)]
    pub fast: bool,
}

pub fn run(screen: &Screen, global: &Global, arguments: &TourArguments) -> Outcome {
    let lab = load_lab(&EmbeddedFiles::of(&TOUR), "")
        .map_err(|problems| Failure { exit: Exit::Bug, ..Failure::diagnostics(problems) })?;
    let report = grade(&lab, &lab.start, &trusted("tour", SEED));
    if screen.json {
        screen.print(report.to_json());
    } else {
        let tour = Tour { screen, pauses: screen.is_terminal && !arguments.fast };
        tour.narrate(&lab, &report);
        tour.show_checks(&report);
        // The tour also works in a course that does not load.
        let labs = course::lab_names(global).unwrap_or_default();
        tour.next_steps(labs.first().map_or("LAB", String::as_str));
    }
    Ok(if report.bugs.is_empty() { Exit::Passed } else { Exit::Bug })
}

struct Tour<'a> {
    screen: &'a Screen,
    pauses: bool,
}

impl Tour<'_> {
    fn head(&self, text: Text) {
        self.screen.print("");
        self.screen.print_prose(self.screen.paint(Style::Bold, text));
    }

    fn pause(&self) {
        if self.pauses {
            std::thread::sleep(PAUSE);
        }
    }

    /// Prints the lab's page. Each command in it is followed by the output of the next kubectl step of the run.
    fn narrate(&self, lab: &LabFolder, report: &Report) {
        let screen = self.screen;
        let markdown = lab.readme_in(screen.language).map_or("", String::as_str);
        let text = Readme::new(&lab.lab, markdown, screen.language, Folds::Open).text(Part::Introduction);
        let mut steps = report.steps.iter().filter(|step| step.command.starts_with("kubectl"));
        screen.print_prose(screen.paint(Style::Bold, &lab.lab.title));
        for paragraph in text.split("\n\n") {
            screen.print("");
            if !paragraph.starts_with(' ') {
                screen.print_prose(paragraph);
                self.pause();
                continue;
            }
            for (command, step) in paragraph.lines().zip(&mut steps) {
                screen.print(screen.paint(Style::Cyan, format!("  $ {}", command.trim())));
                for line in step.output.lines() {
                    screen.print(truncate(&format!("  {line}"), screen.width));
                }
                self.pause();
            }
        }
    }

    fn show_checks(&self, report: &Report) {
        let screen = self.screen;
        let language = screen.language;
        screen.print("");
        screen.print(screen.paint(Style::Cyan, "  $ labkit check"));
        for (_, check) in report.checks() {
            let title = check.title.for_language(language);
            let (mark, style) =
                if check.verdict.is_good() { ("✓", Style::Green) } else { ("✗", Style::Red) };
            screen.print_indented(
                "  ",
                format!("{} {title}  {}/{}", screen.paint(style, mark), check.points, check.points_max),
            );
            if !check.verdict.is_good() {
                screen.print_lines(finding_lines(screen, &check.finding, "    "));
                let hint = check.hint.as_ref().map(|hint| hint.for_language(language)).unwrap_or_default();
                screen.print_lines(row(screen, text!("hint"), hint));
            }
        }
        self.pause();
    }

    fn next_steps(&self, first_lab: &str) {
        let screen = self.screen;
        self.head(text!("Your turn"));
        let start = format!("labkit shell {first_lab}");
        let lines = [
            ("labkit", text!("the course and your progress")),
            (start.as_str(), text!("start the first lab of the course")),
        ];
        for (command, what) in lines {
            let command = screen.paint(Style::Cyan, pad(command, start.len()));
            let what = screen.paint(Style::Dim, &what);
            if screen.width < start.len() + PURPOSE_WIDTH {
                screen.print(format!("  {}\n    {what}", command.trim_end()));
            } else {
                screen.print(format!("  {command}  {what}"));
            }
        }
    }
}
