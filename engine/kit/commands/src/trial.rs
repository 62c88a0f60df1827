//! `labkit trial`: shows the run of a trial, or lists the trials.

use std::ffi::OsString;
use std::path::PathBuf;

use clap::Args;
use labkit_live::protocol::replies::{CheckView, TrialView};
use labkit_live::protocol::{Client, requests};
use labkit_reports::query::Query;
use labkit_reports::report::Report;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_text::text;

use super::check::{CheckDisplay, check_lines, detail_rows, status_label};
use super::timeline::{MessageFilter, print_messages};
use crate::arguments::LabSelector;
use crate::wrapping::hanging;

#[derive(Debug, Args)]
pub struct TrialArguments {
    /// The name of the trial [default: the first failed trial of the current task].
    #[arg(value_name = "NAME")]
    pub trial: Option<String>,
    /// List the trials of the tasks that you have begun.
    #[arg(long, conflicts_with_all = ["trial", "object", "seed", "component", "limit"])]
    pub list: bool,
    /// Run the trial of a program with the random faults and the inputs of this seed.
    #[arg(long, value_name = "N", requires = "trial")]
    pub seed: Option<u64>,
    /// Show only messages about this object, such as pod/web. Use key/NAME for an etcd key.
    #[arg(long, value_name = "KIND/NAME")]
    pub object: Option<String>,
    /// Show only messages to or from this component, such as scheduler, etcd1 or worker1.
    #[arg(long, value_name = "NAME")]
    pub component: Option<String>,
    /// Show the last N messages instead of a summary.
    #[arg(long, value_name = "N")]
    pub limit: Option<usize>,
    #[command(flatten)]
    pub selector: LabSelector,
    #[command(flatten)]
    pub outside: CommandArguments,
}

/// The arguments for testing a process of this computer.
#[derive(Debug, Args)]
#[command(next_help_heading = "Options for a command")]
pub struct CommandArguments {
    /// Run the lab's trials against this command, in the place of its controller.
    #[arg(last = true, value_name = "COMMAND", conflicts_with_all = ["list", "object", "component", "limit"])]
    pub command: Vec<OsString>,
    /// Show a run that the last command has failed.
    #[arg(long, conflicts_with_all = ["command", "list", "seed"])]
    pub last: bool,
    /// Without a lab: a file or a folder with sample objects. Each further one is applied as the next step.
    #[arg(long, value_name = "PATH", requires = "command", conflicts_with_all = ["trial", "seed"])]
    pub samples: Vec<PathBuf>,
    /// Without a lab: a file or a folder with what must exist first, such as CustomResourceDefinitions. Can be repeated.
    #[arg(long, value_name = "PATH", requires = "samples")]
    pub definitions: Vec<PathBuf>,
    /// Without a lab: do not compare this field, such as status.attempts. Can be repeated.
    #[arg(long, value_name = "FIELD", requires = "samples")]
    pub ignore: Vec<String>,
    /// Without a lab: a step of an undisturbed run ends when nothing has changed for this long [default: 10].
    #[arg(long, value_name = "SECONDS", requires = "samples", value_parser = clap::value_parser!(u64).range(1..=600))]
    pub settle: Option<u64>,
    /// Stop waiting for a result when nothing has changed for this long [default: 65].
    #[arg(long, value_name = "SECONDS", requires = "command", value_parser = clap::value_parser!(u64).range(1..=600))]
    pub patience: Option<u64>,
    /// The most runs at the same time. Each has its own cluster and process [default: 24].
    #[arg(long, value_name = "N", requires = "command", value_parser = clap::value_parser!(u16).range(1..=200))]
    pub jobs: Option<u16>,
    /// Also write the results to this file, as JUnit XML.
    #[arg(long, value_name = "FILE", requires = "command")]
    pub junit: Option<PathBuf>,
}

impl CommandArguments {
    /// Whether the command needs the student's own computer.
    pub fn is_given(&self) -> bool {
        self.last || !self.command.is_empty()
    }

    /// Fails if the arguments need the student's own computer, which the simulated workstation is not.
    pub(super) fn refuse(&self) -> Result<(), Failure> {
        if !self.is_given() {
            return Ok(());
        }
        let refusal = Failure::usage(text!("this terminal is simulated, so it cannot run your own programs"));
        Err(refusal.next(text!("install labkit, and run this command on your computer")))
    }
}

pub async fn run(screen: &Screen, lab: &dyn Client, arguments: &TrialArguments) -> Outcome {
    let TrialArguments { object, component, limit, .. } = arguments;
    let filter = MessageFilter::parse(screen, lab, object.as_deref(), component.as_deref(), *limit).await?;
    let is_summary = !screen.json && limit.is_none() && filter.query == Query::default();
    let query = (!is_summary).then(|| filter.query.clone());
    let request = requests::Trial {
        id: arguments.trial.clone(),
        list: arguments.list,
        query,
        picture: false,
        seed: arguments.seed,
    };
    let mut reply = lab.ask(request).await?;
    let left_out = reply.opened.as_mut().map_or(0, |opened| filter.cut(&mut opened.timeline));
    let has_bugs = reply.opened.as_ref().is_some_and(|opened| !opened.bugs.is_empty());
    if screen.json {
        screen.print_json(&reply);
    } else if let Some(opened) = reply.opened {
        print_result(screen, &opened);
        print_timeline(screen, opened, &filter, left_out, is_summary);
    } else {
        print_list(screen, &reply.trials);
    }
    Ok(if has_bugs { Exit::Bug } else { Exit::Passed })
}

fn print_list(screen: &Screen, trials: &[CheckView]) {
    if trials.is_empty() {
        screen.print_prose(text!("The tasks that you have begun have no trials."));
    }
    for trial in trials {
        let display = CheckDisplay { explains: false, is_task_over: false };
        screen.print_lines(check_lines(screen, trial, display));
        screen.print(format!("    {}", screen.paint(Style::Cyan, format!("labkit trial {}", trial.id))));
    }
}

/// Prints the steps of a trial, and the results of its checks.
fn print_result(screen: &Screen, trial: &TrialView) {
    screen.print_prose(screen.paint(Style::Bold, &trial.title));
    let place = if trial.is_fresh {
        text!("This trial ran in a new cluster. Your own cluster has not changed.")
    } else {
        text!("This trial ran in a copy of your cluster. Your own cluster has not changed.")
    };
    screen.print_prose(screen.paint(Style::Dim, &place));
    screen.print("");
    screen.print_prose(&trial.does);
    for step in &trial.steps {
        screen.print(format!("  {}", screen.paint(Style::Cyan, format!("$ {}", step.command.trim_end()))));
        if let Some(error) = step.error_text() {
            screen.print_indented("    ", error);
        }
    }
    screen.print("");
    for check in &trial.checks {
        let label = status_label(check);
        let head = format!("  {} ", screen.paint(label.style, label.mark));
        screen.print_lines(hanging(screen, &head, "    ", &check.title));
        if !check.verdict.is_good() {
            screen.print_lines(detail_rows(screen, check, true));
        }
    }
    let bugs = trial.bugs.iter().map(|bug| text!("bug in labkit: {bug}"));
    for problem in trial.problem.iter().cloned().chain(bugs) {
        let head = format!("  {} ", screen.paint(Style::Red, "✗"));
        screen.print_lines(hanging(screen, &head, "    ", problem));
    }
}

/// Prints the messages of a trial. `left_out` is the number of earlier ones that exceed the limit.
fn print_timeline(
    screen: &Screen,
    trial: TrialView,
    filter: &MessageFilter,
    left_out: usize,
    is_summary: bool,
) {
    if is_summary && trial.timeline.is_empty() {
        return;
    }
    screen.print("");
    if trial.timeline.is_empty() && left_out == 0 {
        screen.print_prose(text!("No messages of this trial match."));
        return;
    }
    let TrialView { steps, faults, timeline, left_out: gaps, is_program, .. } = trial;
    let report = Report { steps, faults, timeline, left_out: gaps, ..Report::default() };
    print_messages(screen, &report, filter, left_out);
    if is_summary {
        let next = if is_program {
            text!(
                "These are the requests and the log of your program. To see the other components too, add --limit 200."
            )
        } else {
            text!("This is a summary. For more, add --object pod/web, --component scheduler or --limit 200.")
        };
        screen.print("");
        screen.print_prose(screen.paint(Style::Dim, &next));
    }
}
