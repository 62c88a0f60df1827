//! `labkit submit`: writes the student's work as a submission.

use std::path::{Path, PathBuf};

use clap::Args;
use labkit_live::protocol::replies::ExportedSubmission;
use labkit_live::protocol::{Client, requests};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::layout::steps_and_answers;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;

use super::check::lost_points;
use crate::arguments::LabSelector;
use crate::host::{Existing, Store};

/// The name of a submission's main file.
pub const FILE: &str = "submission.yaml";

#[derive(Debug, Args)]
pub struct SubmitArguments {
    /// Output folder [default: a subfolder of the current folder, named after the lab].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Write one ZIP file with your saved work in all labs of the course, without starting them.
    #[arg(long, conflicts_with = "name")]
    pub all: bool,
    /// Submit the current state of the lab, even if earlier work has more points.
    #[arg(long, conflicts_with = "all")]
    pub current: bool,
    /// Replace an existing submission.
    #[arg(long)]
    pub force: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(
    screen: &Screen,
    lab: &dyn Client,
    store: &dyn Store,
    arguments: &SubmitArguments,
) -> Outcome {
    if arguments.all {
        return Err(Failure::usage(text!("--all works only in a terminal on your computer")));
    }
    let out = arguments.out.as_deref();
    let folder = out.unwrap_or(Path::new(store.lab_name()));
    let file = folder.join(FILE);
    if store.locate(&file).is_some() && !arguments.force {
        return Err(already_exists(&file.to_string_lossy()));
    }
    let submitted = if arguments.current {
        lab.ask(requests::SubmitCurrent {}).await?
    } else {
        lab.ask(requests::Submit {}).await?
    };
    let existing = if arguments.force { Existing::Replace } else { Existing::Refuse };
    store.write_submission(screen, folder, &submitted.files, existing)?;
    print(screen, &submitted, out.map(Path::to_string_lossy).as_deref(), &file.to_string_lossy());
    if submitted.exam.is_some_and(|exam| !exam.is_practice) && !screen.json && !store.has_class() {
        screen.print_prose(text!("Send the file to your instructor, who will grade it."));
    }
    Ok(Exit::Passed)
}

pub fn already_exists(file: &str) -> Failure {
    Failure::usage(text!("{file} already exists"))
        .next(text!("choose another folder with --out, or replace it with --force"))
}

/// Prints the content and the points of a submission. `out` is the value of `--out`, and `file` the stored file.
fn print(screen: &Screen, submitted: &ExportedSubmission, out: Option<&str>, file: &str) {
    if screen.json {
        return screen.print_json(submitted);
    }
    let name = &submitted.lab;
    let steps = submitted.steps;
    let answers = submitted.answers;
    let counts = steps_and_answers(steps, answers);
    screen.print_prose(text!("Wrote {file}: {counts}."));
    if let Some(note) = &submitted.earlier_work {
        screen.print_prose(screen.paint(Style::Cyan, note));
    }
    // Fast-forwards need no mention: the submission contains waits instead.
    let left_out = submitted.left_out.iter().filter(|(verb, _)| *verb != "fastForward");
    let left_out: Vec<String> = left_out.map(|(verb, count)| format!("{verb} ×{count}")).collect();
    if !left_out.is_empty() {
        let left_out = left_out.join(", ");
        screen.print_prose(screen.paint(Style::Yellow, text!("Not included in the submission: {left_out}.")));
    }
    if let Some(advice) = &submitted.student_advice {
        screen.print_prose(screen.paint(Style::Yellow, advice));
    }
    // A difference between the lab and its replay that costs points is explained with the lost points below.
    if submitted.lost.is_empty()
        && let Some(divergence) = &submitted.divergence
    {
        screen.warn(divergence.message());
        screen.print_prose(match submitted.points {
            Some(_) => text!("This costs no points."),
            None => text!("Your instructor's report also names the step."),
        });
    }
    if let Some(exam) = &submitted.exam {
        return super::exam::print_submitted(screen, exam, submitted);
    }
    for line in lost_points(screen, &submitted.lost) {
        screen.print(line);
    }
    let out_flag = out.map(|out| format!(" --out {}", shell_quoted(out))).unwrap_or_default();
    print_points(screen, submitted, &out_flag);
    if screen.is_workstation {
        return;
    }
    screen.print_prose(if submitted.points_caveat.is_some() {
        text!("To test it:")
    } else {
        text!("To grade it as your instructor will:")
    });
    let folder = shell_quoted(out.unwrap_or(name));
    let mut command = format!("labkit run {name} --submission {folder}");
    if let Some(student) = &submitted.student {
        command += &format!(" --student {}", shell_quoted(student));
    }
    screen.print(format!("  {command}"));
}

/// Prints the points that the submission gets when it is graded.
fn print_points(screen: &Screen, submitted: &ExportedSubmission, out_flag: &str) {
    let Some(points) = submitted.points else { return };
    let max = submitted.points_max;
    let is_unfinished = points < max && !submitted.is_solved;
    let style = if is_unfinished { Style::Yellow } else { Style::Green };
    let text = if is_unfinished {
        text!(
            "The submission earns {points} of {max} points. Run labkit check to see what is missing. To resubmit: labkit submit{out_flag} --force."
        )
    } else if points < max {
        text!(
            "The submission earns {points} of {max} points. All tasks are done, and wrong answers have cost the rest."
        )
    } else {
        text!("The submission earns {points} of {max} points.")
    };
    screen.print_prose(screen.paint(style, &text));
    if let Some(caveat) = &submitted.points_caveat {
        screen.print_prose(screen.paint(Style::Yellow, caveat));
    }
}
