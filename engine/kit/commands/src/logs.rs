//! `labkit logs`: prints the log of a program.

use std::time::Duration;

use clap::Args;
use labkit_live::protocol::replies::{LogLineView, ProgramLog};
use labkit_live::protocol::{Client, requests};
use labkit_screen::layout::columns;
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::text;

use crate::arguments::LabSelector;

/// Time between two requests of `--follow`. On the workstation, it is lab time.
const FOLLOW_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Debug, Args)]
pub struct LogsArguments {
    /// The name of the program [default: the lab's only program].
    pub program: Option<String>,
    /// Show only the last N entries.
    #[arg(long, value_name = "N")]
    pub tail: Option<usize>,
    /// Keep printing new entries until you press Ctrl-C.
    #[arg(short, long)]
    pub follow: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, lab: &dyn Client, arguments: &LogsArguments) -> Outcome {
    let mut log = lab.ask(requests::Logs { name: arguments.program.clone(), after: 0 }).await?;
    let after = log.lines.last().map_or(0, |line| line.number);
    if log.lines.is_empty() && !screen.json {
        explain_empty(screen, &log);
    }
    let earlier = arguments.tail.map_or(0, |tail| log.lines.len().saturating_sub(tail));
    log.lines.drain(..earlier);
    if screen.json && !arguments.follow {
        screen.print_json(&log);
    } else {
        for line in &log.lines {
            print_line(screen, line);
        }
    }
    if !arguments.follow {
        return Ok(Exit::Passed);
    }
    // Without tasks, the name of a program is not known until it is loaded.
    let name = if log.is_loaded { Some(log.name) } else { arguments.program.clone() };
    follow(screen, lab, name, after).await
}

/// Prints the entries after the one with the number `after` as they appear, until the command is interrupted.
async fn follow(screen: &Screen, lab: &dyn Client, name: Option<String>, mut after: u64) -> Outcome {
    loop {
        tokio::time::sleep(FOLLOW_INTERVAL).await;
        let new = lab.ask(requests::Logs { name: name.clone(), after }).await?;
        for line in &new.lines {
            // The lab keeps only the latest entries.
            let count = line.number.saturating_sub(after + 1);
            if count > 0 {
                screen.warn(text!("{count} entry omitted" | "{count} entries omitted"));
            }
            print_line(screen, line);
            after = line.number;
        }
    }
}

/// Says why a log is empty. The note goes to the error stream, so that a pipe gets only the log.
fn explain_empty(screen: &Screen, log: &ProgramLog) {
    let name = &log.name;
    let note = if log.is_loaded {
        text!(
            "program/{name} has not logged anything yet. Its errors and the output of console.log appear here."
        )
    } else {
        text!("program/{name} is not loaded. To start it, run labkit load {name}.js")
    };
    screen.print_error(screen.wrap("", note).join("\n"));
}

/// Prints an entry without wrapping it. Further lines are aligned with the first.
fn print_line(screen: &Screen, line: &LogLineView) {
    if screen.json {
        return screen.print_json_line(line);
    }
    let time = line.date.strftime("%T%.3f").to_string();
    let head = match &line.replica {
        Some(replica) => format!("{time} {replica}"),
        None => time,
    };
    let paint = |row: &str| if line.is_error { screen.paint(Style::Red, row) } else { row.to_owned() };
    let rows: Vec<String> = line.text.for_language(screen.language).lines().map(paint).collect();
    let separator = format!("\n{} ", " ".repeat(columns(&head)));
    screen.print(format!("{} {}", screen.paint(Style::Dim, &head), rows.join(&separator)));
}
