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
        screen.print(screen.paint(Style::Bold, message(screen, &step.message, 0)));
        print_members(screen, &step.members, before);
        screen.print("");
    }
    if view.delivered.is_empty() {
        print_members(screen, &view.members, None);
        screen.print("");
    }
    print_waiting(screen, &view);
    screen.print_prose(screen.paint(Style::Dim, next(&view, raft)));
    Ok(Exit::Passed)
}

/// `etcd1 → etcd2  AppendEntries  term=2 prevIndex=5 entries=1 commit=5`
fn message(screen: &Screen, message: &RaftMessage, kind_columns: usize) -> String {
    let kind = pad(&message.kind, kind_columns);
    let line = format!("{} → {}  {kind}  {}", message.from, message.to, message.described());
    truncate(line.trim_end(), screen.width.saturating_sub(6))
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
    let rows = members.iter().enumerate().map(|(index, member)| {
        let old = before.and_then(|before| before.get(index)).map(|member| row(screen, member));
        let cells = row(screen, member).into_iter().enumerate().map(|(column, cell)| match &old {
            Some(old) if old[column] != cell => screen.paint(Style::Yellow, cell),
            _ => cell,
        });
        cells.collect()
    });
    screen.print_table("  ", &heads, rows.collect(), 2);
}

fn row(screen: &Screen, member: &RaftMember) -> [String; 6] {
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
        screen.print(format!("  {:>2}  {}", index + 1, message(screen, waiting, kinds)));
    }
    if count > LISTED_MAX {
        screen.print("   …");
    }
    screen.print("");
}

fn next(view: &RaftView, raft: Option<Raft>) -> Text {
    match (view.held, view.waiting.is_empty()) {
        (false, _) if raft == Some(Raft::Release) => text!("Automatic message delivery has resumed."),
        (false, _) => text!("Messages are delivered automatically. To hold them: labkit raft hold"),
        (true, true) => text!(
            "No messages are pending, and time is paused. Send a request from another terminal (etcdctl --command-timeout=10m put a 1), \
             or advance the clock: labkit step 200ms."
        ),
        (true, false) => text!(
            "Run labkit raft deliver to deliver the next message, or labkit raft release to deliver them all."
        ),
    }
}
