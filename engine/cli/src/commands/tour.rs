//! `labkit tour`: runs and explains a small built-in lab. It needs no other programs.

use std::time::Duration;

use clap::Args;
use include_dir::{Dir, include_dir};
use labkit_cluster::{Cluster, TimelineEntry};
use labkit_lab::{GradeOptions, LabFolder, Report, Text, grade, load_lab, text};
use labkit_live::commands::check::row;
use labkit_live::layout::{pad, truncate};
use labkit_live::{Exit, Failure, Outcome, Screen, Style};
use labkit_sim::Pace;
use serde_json::Value;

use crate::arguments::Global;
use crate::files::EmbeddedFiles;
use crate::{course, real_time};

static TOUR: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/tour");

/// Fixed, so that every tour shows the same run.
const SEED: u64 = 1;

/// Pause after a line, so that it can be read.
const PAUSE: Duration = Duration::from_millis(900);

#[derive(Debug, Args)]
pub struct TourArguments {
    /// Print everything at once, without pauses.
    #[arg(long)]
    pub fast: bool,
}

pub fn run(screen: &Screen, global: &Global, arguments: &TourArguments) -> Outcome {
    let lab = load_lab(&EmbeddedFiles::of(&TOUR), "")
        .map_err(|problems| Failure { exit: Exit::Bug, ..Failure::diagnostics(problems) })?;
    let options = GradeOptions {
        seed: SEED,
        trusted: true,
        submission: "tour".to_owned(),
        reveal_answers: true,
        live_seeds_only: false,
        student: None,
    };
    let report = grade(&lab, &lab.start, &options);
    if screen.json {
        screen.print(report.to_json());
        return Ok(if report.bugs.is_empty() { Exit::Passed } else { Exit::Bug });
    }
    let tour = Tour { screen, pauses: screen.is_terminal && !arguments.fast };
    tour.boot(&lab);
    tour.crash(&report);
    tour.timeline(&report);
    tour.show_checks(&report);
    tour.next_steps(course::lab_names(global).unwrap_or_default().first().map_or("LAB", String::as_str));
    Ok(if report.bugs.is_empty() { Exit::Passed } else { Exit::Bug })
}

struct Tour<'a> {
    screen: &'a Screen,
    pauses: bool,
}

impl Tour<'_> {
    fn say(&self, text: Text) {
        self.screen.print_prose(text);
        self.pause();
    }

    fn head(&self, text: Text) {
        self.screen.print("");
        self.screen.print_prose(self.screen.paint(Style::Bold, text));
    }

    fn pause(&self) {
        if self.pauses {
            std::thread::sleep(PAUSE);
        }
    }

    /// Boots the lab's cluster once, only to measure how long it takes.
    fn boot(&self, lab: &LabFolder) {
        self.head(text!("1. A control plane boots"));
        let began = real_time::now();
        let components = labkit_sim::run(Pace::Virtual, SEED, |world| async move {
            let cluster = Cluster::boot(&world, &lab.lab.cluster).await;
            cluster
                .map(|cluster| crate::daemon::components(&cluster, true).join(", "))
                .unwrap_or_else(|error| error.to_string())
        });
        let boot_ms = began.elapsed().as_millis();
        self.say(text!("{components}: ready in {boot_ms} ms, in this process. No containers, root privileges or network access are needed."));
    }

    fn crash(&self, report: &Report) {
        self.head(text!("2. The leader crashes while a client writes"));
        let Some(fault) = report.faults.first() else { return };
        let (target, at) = (&fault.target, clock(fault.at_ms));
        let load = &report.tables.loads["writer"];
        let count = |name: &str| load[name].as_u64().unwrap_or_default();
        let (done, unsure) = (count("acknowledged"), count("unknown") + count("failed"));
        let elected = crash_messages(report)
            .into_iter()
            .find(|entry| entry.kind == "BecomeLeader")
            .map_or(0, |entry| entry.at_ms);
        let elected = clock(elected.saturating_sub(fault.at_ms));
        self.say(text!("A client writes a hundred keys per second. At {at} we kill the leader, {target}."));
        self.say(text!("{elected} later, the remaining members elect a new leader. {done} writes were acknowledged, and all of them are still there. Unacknowledged writes: {unsure}. These may or may not have been stored."));
    }

    fn timeline(&self, report: &Report) {
        self.head(text!("3. The messages between the members"));
        let crash = report.faults.first();
        let (mut crash_shown, mut last_ms) = (false, None);
        for entry in crash_messages(report) {
            if let Some(crash) = crash.filter(|crash| !crash_shown && entry.at_ms > crash.at_ms) {
                let at = format!("{:>6}", clock(crash.at_ms));
                let line = format!("  {} {}", pad(&crash.target, 13), crash.verb);
                self.screen.print(format!(
                    "{}{}",
                    self.screen.paint(Style::Dim, &at),
                    self.screen.paint(Style::Red, &line)
                ));
                crash_shown = true;
            }
            // The messages in between only repeat.
            if last_ms.is_some_and(|last_ms| entry.at_ms > last_ms + 2_000) {
                self.screen.print(self.screen.paint(Style::Dim, "     …"));
            }
            last_ms = Some(entry.at_ms);
            self.print_entry(entry, crash_shown);
            if self.pauses {
                std::thread::sleep(PAUSE / 6);
            }
        }
        self.say(text!("This is the actual trace of the run. The lab diagrams in the book are generated from traces like this one."));
    }

    fn print_entry(&self, entry: &TimelineEntry, after_crash: bool) {
        let screen = self.screen;
        let at = format!("{:>6}", clock(entry.at_ms));
        let who = if entry.from == entry.to {
            entry.from.clone()
        } else {
            format!("{} → {}", entry.from, entry.to)
        };
        let room = screen.prose_width().saturating_sub(8 + 14);
        let text = truncate(&entry.text, room);
        let style = if after_crash { Style::Cyan } else { Style::Dim };
        screen.print(format!(
            "{}  {} {}",
            screen.paint(Style::Dim, &at),
            pad(&who, 13),
            screen.paint(style, &text)
        ));
    }

    fn show_checks(&self, report: &Report) {
        let (screen, language) = (self.screen, self.screen.language);
        self.head(text!("4. Checks inspect the cluster and explain their results"));
        for (_, check) in report.checks() {
            let title = check.title.for_language(language);
            let (mark, style) =
                if check.verdict.is_good() { ("✓", Style::Green) } else { ("✗", Style::Red) };
            screen.print_indented(
                "  ",
                format!("{} {title}  {}/{}", screen.paint(style, mark), check.points, check.points_max),
            );
            if !check.verdict.is_good() {
                if !check.expects_code {
                    screen.print_lines(row(screen, text!("expected"), check.expected_in(language)));
                }
                screen.print_lines(row(screen, text!("found"), check.actual_in(language)));
                let hint = check.hint.as_ref().map(|hint| hint.for_language(language)).unwrap_or_default();
                screen.print_lines(row(screen, text!("look at"), hint));
            }
        }
        self.pause();
        let answer = report.tables.answers.get("leader").and_then(Value::as_str).unwrap_or_default();
        self.say(text!("Our answer was {answer}, the member that had just crashed. In a real lab, you would check with etcdctl and correct the answer."));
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
            let (command, what) =
                (screen.paint(Style::Cyan, pad(command, start.len())), screen.paint(Style::Dim, &what));
            if screen.width < start.len() + 40 {
                screen.print(format!("  {}\n    {what}", command.trim_end()));
            } else {
                screen.print(format!("  {command}  {what}"));
            }
        }
    }
}

/// Returns the first messages between the etcd members around the crash.
fn crash_messages(report: &Report) -> Vec<&TimelineEntry> {
    let is_member = |name: &str| name.starts_with("etcd");
    let Some(crash) = report.faults.first().map(|fault| fault.at_ms) else { return Vec::new() };
    let among = |entry: &&TimelineEntry| is_member(&entry.from) && is_member(&entry.to);
    let members = report.timeline.iter().filter(among).filter(|entry| entry.at_ms + 20 >= crash);
    members.take(14).collect()
}

/// Formats a time such as `2.31s`.
fn clock(at_ms: u64) -> String {
    format!("{}.{:02}s", at_ms / 1000, at_ms % 1000 / 10)
}
