//! The list of commands in `labkit help`: first those that every student needs, then the others in groups.

use clap::Command;
use labkit_screen::layout::{columns, pad, wrap};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};

/// The commands that take a student through a lab, in the order of use.
const ESSENTIAL: [&str; 8] = ["shell", "task", "check", "hint", "answer", "undo", "next", "submit"];

type Heading = fn() -> Text;

/// All other commands.
const GROUPS: &[(Heading, &[&str])] = &[
    (
        || text!("Course and class"),
        &["tour", "review", "drill", "start", "stop", "join", "student", "completion"],
    ),
    (|| text!("More for tasks"), &["watch", "quiz", "lesson", "goto", "give-up"]),
    (|| text!("Inspection"), &["status", "why", "timeline", "explain", "trial"]),
    (|| text!("Cluster access"), &["kubectl", "helm", "etcdctl", "node", "certs"]),
    (|| text!("Faults and time"), &["fault", "clock", "pause", "step", "resume", "raft"]),
    (|| text!("Your programs"), &["skeleton", "load", "logs"]),
    (|| text!("Saved work"), &["history", "redo", "reset", "snapshot", "restore"]),
    (|| text!("Other clusters"), &["up", "etcd", "claim"]),
    (
        || text!("Instructors"),
        &["run", "grade", "class", "lint", "record", "keep", "new", "pack", "schema", "book"],
    ),
];

const NAME_COLUMNS: usize = 12;

/// Whether labkit has this command on the student's computer.
pub fn is_command(name: &str) -> bool {
    ESSENTIAL.contains(&name) || GROUPS.iter().any(|(_, names)| names.contains(&name))
}

/// Returns clap's template. In a terminal it only names the commands of the groups, so that the essential ones do not
/// scroll out of view.
pub(super) fn template(screen: &Screen, root: &Command, footer: &Text) -> String {
    let essential = described(screen, root, &text!("Work through a lab"), &ESSENTIAL);
    let for_lecturers = for_lecturers(screen, root);
    let mut paragraphs = Vec::new();
    if screen.is_terminal {
        let more = text!("For one command: labkit help COMMAND. For all, with options: labkit help | cat");
        paragraphs.extend([essential, for_lecturers, named_groups(screen, root), screen.wrap("", more)]);
    } else {
        let usage = format!("{{about-with-newline}}\n{} {{usage}}", screen.localize(text!("Usage:")));
        paragraphs.extend([vec![usage], essential, for_lecturers]);
        paragraphs.extend(GROUPS.iter().map(|(heading, names)| described(screen, root, &heading(), names)));
        paragraphs.push(vec![screen.localize(text!("Options:")), "{options}".to_owned()]);
        paragraphs.push(screen.wrap("", footer));
    }
    paragraphs.retain(|lines| !lines.is_empty());
    paragraphs.join(&String::new()).join("\n") + "\n"
}

/// Shows the first command of a lecturer. The workstation does not have it.
fn for_lecturers(screen: &Screen, root: &Command) -> Vec<String> {
    if root.find_subcommand("new").is_none() {
        return Vec::new();
    }
    let heading = screen.localize(text!("Turn your Markdown lessons into a course:"));
    vec![screen.paint(Style::Bold, heading), "  labkit new course NAME --from DIR".to_owned()]
}

/// Lists commands with their summaries. The workstation lacks some commands, and some whole groups.
fn described(screen: &Screen, root: &Command, heading: &Text, names: &[&str]) -> Vec<String> {
    let mut lines = Vec::new();
    for command in names.iter().filter_map(|name| root.find_subcommand(name)) {
        let about = command.get_about().map(ToString::to_string).unwrap_or_default();
        lines.extend(row(screen, command.get_name(), NAME_COLUMNS, &about));
    }
    if !lines.is_empty() {
        lines.insert(0, screen.paint(Style::Bold, screen.localize(heading) + ":"));
    }
    lines
}

/// Lists each group on one line.
fn named_groups(screen: &Screen, root: &Command) -> Vec<String> {
    let widths = GROUPS.iter().map(|(heading, _)| columns(&screen.localize(heading())));
    let heading_columns = widths.max().unwrap_or(0) + 2;
    let mut lines = vec![screen.paint(Style::Bold, text!("More commands:"))];
    for (heading, names) in GROUPS {
        let mut names = names.to_vec();
        names.retain(|name| root.find_subcommand(name).is_some());
        lines.extend(row(screen, &screen.localize(heading()), heading_columns, &names.join(", ")));
    }
    lines
}

/// Wraps a text beside its label. An empty text has no row.
fn row(screen: &Screen, label: &str, label_columns: usize, text: &str) -> Vec<String> {
    let lines = wrap(text, screen.prose_width().saturating_sub(2 + label_columns), "");
    let labels = std::iter::once(label).chain(std::iter::repeat(""));
    labels.zip(lines).map(|(label, line)| format!("  {}{line}", pad(label, label_columns))).collect()
}
