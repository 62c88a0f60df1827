//! `labkit status`: shows the components, their addresses and the student's points.

use labkit_cluster::LocalNodePort;
use labkit_live::protocol::replies::{ComponentState, ComponentView, FaultView, Status};
use labkit_live::protocol::{Client, requests};
use labkit_notation::shell_words::shell_quoted;
use labkit_screen::layout::{format_duration, pad};
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::{Text, text};

/// Environment variable with the folder of a cluster that `labkit up` runs.
pub const UP_FOLDER: &str = "LABKIT_UP";

/// Width of the column with the state of a component.
const STATE_WIDTH: usize = 9;

/// The student's best points.
#[derive(Debug)]
pub struct Scores {
    pub lab: u32,
    /// In each lab of the course that the student has worked on.
    pub course: Vec<u32>,
}

/// Prints the status of a lab. `scores` looks up the student's best points, if the host keeps them.
pub async fn run(screen: &Screen, lab: &dyn Client, scores: impl Fn(&Status) -> Option<Scores>) -> Outcome {
    let status = lab.ask(requests::Status {}).await?;
    if screen.json {
        screen.print_json(&status);
        return Ok(Exit::Passed);
    }
    let language = screen.language;
    screen.print_prose(format!(
        "{}: {}",
        screen.paint(Style::Bold, &status.lab),
        status.title.for_language(language)
    ));
    let elapsed = format_duration(status.elapsed_ms);
    let now = &status.now;
    let pid = status.host.pid;
    // A lab in a web page has no process.
    let process = if pid == 0 { Text::default() } else { text!("; process {pid}") };
    screen.print_prose(match &status.cluster {
        Some(cluster) => text!("running for {elapsed} on the cluster {cluster}{process}"),
        None => text!("running for {elapsed} in lab time; the lab's date is {now}{process}"),
    });
    if status.points.is_some() || status.points_max > 0 {
        print_points(screen, &status, scores);
    }
    if status.paused {
        let text = text!("time is paused: run labkit step to advance it, or labkit resume to continue");
        screen.print_prose(screen.paint(Style::Cyan, &text));
    }
    if status.cluster.is_none() {
        screen.print("");
        print_components(screen, &status.components);
    }
    if !status.faults.is_empty() {
        screen.print("");
        print_faults(screen, &status.faults);
    }
    if !status.host.node_ports.is_empty() {
        screen.print("");
        for port in &status.host.node_ports {
            screen.print_prose(node_port_line(port));
        }
    }
    screen.print("");
    print_env(screen, &status.host.env);
    for bug in &status.bugs {
        screen.print(screen.paint(Style::Red, text!("bug in labkit: {bug}")));
    }
    Ok(if status.bugs.is_empty() { Exit::Passed } else { Exit::Bug })
}

fn print_points(screen: &Screen, status: &Status, scores: impl Fn(&Status) -> Option<Scores>) {
    let points_max = status.points_max;
    if let Some(exam) = &status.exam {
        return screen.print(super::exam::time_left(screen, exam));
    }
    screen.print(match status.points {
        Some(points) => text!("{points} of {points_max} points"),
        None => text!("not checked yet; the maximum is {points_max} points"),
    });
    if status.cluster.is_some() {
        screen.print_prose(text!("Points on a real cluster are practice, and are not saved."));
    } else if let Some(scores) = scores(status) {
        screen.print_prose(describe_scores(&scores));
    }
}

/// Says where a Service's node port is on this computer, or why it could not be opened.
pub fn node_port_line(node_port: &LocalNodePort) -> Text {
    let LocalNodePort { port, service, error } = node_port;
    match error {
        None => text!("node port of {service}: http://127.0.0.1:{port}"),
        Some(error) => text!(
            "the node port {port} of {service} could not be opened on this computer: {error}. Stop the program that uses it, or choose another nodePort."
        ),
    }
}

/// Summarizes the best scores in the course.
fn describe_scores(scores: &Scores) -> Text {
    let here = scores.lab;
    let all = scores.course.iter().sum::<u32>();
    let labs = scores.course.len();
    let labs = text!("{count} lab" | "{count} labs", count = labs);
    text!(
        "your best score in this lab: {here}; in the course: {all} points in {labs}, without drills (run labkit for details)"
    )
}

pub(super) fn print_components(screen: &Screen, components: &[ComponentView]) {
    let columns = components.iter().map(|component| component.target.len()).max().unwrap_or(0);
    for component in components {
        let (style, word) = match component.state {
            ComponentState::Running => (Style::Green, text!("running")),
            ComponentState::Paused => (Style::Yellow, text!("paused")),
            ComponentState::Down => (Style::Red, text!("down")),
            ComponentState::Hidden => (Style::Dim, Text::default()),
        };
        let role = match component.role.as_deref() {
            Some("leader") => text!("leader"),
            other => Text::plain(other.unwrap_or_default()),
        };
        let word = screen.localize(word);
        let role = screen.localize(role);
        let line = format!(
            "  {}  {}",
            pad(&component.target, columns),
            screen.paint(style, pad(&word, STATE_WIDTH))
        );
        screen.print(format!("{line} {role}").trim_end());
    }
    if hides_faults(components) {
        let text =
            text!("This lab hides which components are running, so that you can diagnose it yourself.");
        screen.print_prose(screen.paint(Style::Dim, &text));
    }
}

/// Whether the lab hides its faults, so that students have to diagnose them.
pub(super) fn hides_faults(components: &[ComponentView]) -> bool {
    components.iter().any(|component| component.state == ComponentState::Hidden)
}

pub(super) fn print_faults(screen: &Screen, faults: &[FaultView]) {
    for fault in faults {
        let verb = &fault.verb;
        let target = &fault.target;
        let at = &fault.at;
        let id = &fault.id;
        let error = fault.localized_error.clone().or_else(|| fault.error.clone().map(Text::plain));
        let (style, text) = match (&fault.healed_at, error) {
            (_, Some(error)) => (Style::Yellow, error.map(|error| format!("{id}: {verb}: {error}"))),
            (Some(healed), None) => (Style::Dim, text!("{id}: {verb} {target} at {at}, healed at {healed}")),
            (None, None) => (Style::Red, text!("{id}: {verb} {target} since {at}")),
        };
        screen.print(screen.paint(style, screen.wrap("  ", text).join("\n")));
    }
}

/// Prints `export` lines for [`public_variables`].
pub fn print_env(screen: &Screen, env: &[(String, String)]) {
    for (name, value) in public_variables(env) {
        screen.print(screen.paint(Style::Cyan, format!("  export {name}={}", shell_quoted(value))));
    }
}

/// Returns the variables for kubectl and etcdctl, and the one that selects a cluster of `labkit up`.
pub fn public_variables(env: &[(String, String)]) -> impl Iterator<Item = (&str, &str)> {
    let variables = env.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    variables.filter(|(name, _)| *name == UP_FOLDER || !name.starts_with("LABKIT_"))
}
