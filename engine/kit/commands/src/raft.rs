//! `labkit raft`: delivers the messages between the etcd members one by one.

use clap::{Args, Subcommand};
use labkit_cluster::{RaftMember, RaftMessage, RaftView};
use labkit_live::protocol::{Client, requests};
use labkit_screen::layout::{columns, pad, truncate};
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_steps::Raft;
use labkit_text::{Text, text};

use crate::arguments::LabSelector;

/// Maximum number of waiting messages that are listed.
const LISTED_MAX: usize = 8;

/// Width of a waiting message's position in the list, with the spaces around it.
const POSITION_WIDTH: usize = 6;

/// The name and the role of a member are text. The other columns are numbers.
const TEXT_COLUMNS: usize = 2;

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct RaftArguments {
    #[command(subcommand)]
    pub verb: Option<RaftVerb>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum RaftVerb {
    /// Hold the messages between the members, and pause the lab's clock.
    Hold,
    /// Deliver the next message, and show what it changed.
    Deliver {
        /// Number of messages to deliver.
        #[arg(default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=1000))]
        count: u32,
    },
    /// Resume automatic message delivery and unpause the lab's clock.
    Release,
}

/// Executes the verb if there is one, and shows the members and the waiting messages.
pub async fn run(screen: &Screen, lab: &dyn Client, verb: Option<RaftVerb>) -> Outcome {
    let raft = verb.map(|verb| match verb {
        RaftVerb::Hold => Raft::Hold,
        RaftVerb::Deliver { count } => Raft::Deliver(count),
        RaftVerb::Release => Raft::Release,
    });
    let view = lab.ask(requests::Raft { raft }).await?;
    if screen.json {
        screen.print_json(&view);
        return Ok(Exit::Passed);
    }
    for (index, step) in view.delivered.iter().enumerate() {
        let before = index.checked_sub(1).map(|before| view.delivered[before].members.as_slice());
        screen.print(screen.paint(Style::Bold, message_line(screen, &step.message, 0)));
        print_members(screen, &step.members, before);
        screen.print("");
    }
    if view.delivered.is_empty() {
        print_members(screen, &view.members, None);
        screen.print("");
    }
    print_waiting(screen, &view);
    screen.print_prose(screen.paint(Style::Dim, advice(&view, raft)));
    Ok(Exit::Passed)
}

/// Formats a message, as in `etcd1 → etcd2  AppendEntries  term=2 prevIndex=5 entries=1 commit=5`.
fn message_line(screen: &Screen, message: &RaftMessage, kind_columns: usize) -> String {
    let kind = pad(&message.kind, kind_columns);
    let line = format!("{} → {}  {kind}  {}", message.from, message.to, message.described());
    truncate(line.trim_end(), screen.width.saturating_sub(POSITION_WIDTH))
}

/// Prints the members as a table, and highlights the cells that changed.
fn print_members(screen: &Screen, members: &[RaftMember], before: Option<&[RaftMember]>) {
    let heads = [
        text!("MEMBER"),
        text!("ROLE"),
        Text::plain("TERM"),
        text!("LAST INDEX"),
        text!("COMMITTED"),
        text!("APPLIED"),
    ];
    let mut rows = Vec::new();
    for (index, member) in members.iter().enumerate() {
        let mut row = member_row(screen, member);
        if let Some(earlier) = before.and_then(|before| before.get(index)) {
            for (cell, earlier_cell) in row.iter_mut().zip(member_row(screen, earlier)) {
                if *cell != earlier_cell {
                    *cell = screen.paint(Style::Yellow, cell.as_str());
                }
            }
        }
        rows.push(row.to_vec());
    }
    screen.print_table("  ", &heads, rows, TEXT_COLUMNS);
}

fn member_row(screen: &Screen, member: &RaftMember) -> [String; 6] {
    let role = match member.role.as_str() {
        "leader" => text!("leader"),
        "follower" => text!("follower"),
        "candidate" => text!("candidate"),
        "learner" => text!("learner"),
        _ => text!("down"),
    };
    let number = |number: u64| if member.role == "down" { "-".to_owned() } else { number.to_string() };
    [
        member.name.clone(),
        screen.localize(role),
        number(member.term),
        number(member.last_index),
        number(member.commit_index),
        number(member.applied_index),
    ]
}

fn print_waiting(screen: &Screen, view: &RaftView) {
    if !view.held || view.waiting.is_empty() {
        return;
    }
    let count = view.waiting.len();
    screen.print(text!("Pending messages, in order of delivery: {count}"));
    let kinds = view.waiting.iter().take(LISTED_MAX).map(|message| columns(&message.kind)).max().unwrap_or(0);
    for (index, waiting) in view.waiting.iter().take(LISTED_MAX).enumerate() {
        screen.print(format!("  {:>2}  {}", index + 1, message_line(screen, waiting, kinds)));
    }
    if count > LISTED_MAX {
        screen.print("   …");
    }
    screen.print("");
}

/// Says what the student can do next. `action` is what this command has done.
fn advice(view: &RaftView, action: Option<Raft>) -> Text {
    if !view.held && action == Some(Raft::Release) {
        text!("Automatic message delivery has resumed.")
    } else if !view.held {
        text!("Messages are delivered automatically. To hold them: labkit raft hold")
    } else if view.waiting.is_empty() {
        text!(
            "No messages are pending, and time is paused. Send a request from another terminal (etcdctl --command-timeout=10m put a 1), \
             or advance the clock: labkit step 200ms."
        )
    } else {
        text!(
            "Run labkit raft deliver to deliver the next message, or labkit raft release to deliver them all."
        )
    }
}
