//! `labkit why`: prints why an object is stuck or has changed, or the writes to it.

use clap::Args;
use labkit_live::protocol::{Client, requests};
use labkit_screen::layout::truncate;
use labkit_screen::{Exit, Outcome, Screen, Style};
use labkit_text::text;
use labkit_why::{Explanation, FieldChange, Link, PastWrite};

use crate::arguments::LabSelector;

/// The most fields that the history shows for one write. The JSON has all of them.
const FIELDS_MAX: usize = 6;

/// The most stuck objects that the list shows. The JSON has all of them.
const LISTED_MAX: usize = 10;

const VALUE_COLUMNS_MAX: usize = 40;

#[derive(Debug, Args)]
pub struct WhyArguments {
    /// The object, such as pod/web or svc/web [default: list the objects that are stuck].
    #[arg(value_name = "KIND/NAME")]
    pub object: Option<String>,
    /// The name, if you write it after the kind: labkit why pod web.
    #[arg(value_name = "NAME")]
    pub object_name: Option<String>,
    /// The object's namespace [default: default, or the only namespace that has the name].
    #[arg(short, long, value_name = "NAMESPACE")]
    pub namespace: Option<String>,
    /// List the writes to the object: who changed which fields.
    #[arg(long, requires = "object")]
    pub history: bool,
    #[command(flatten)]
    pub selector: LabSelector,
}

pub async fn run(screen: &Screen, lab: &dyn Client, arguments: &WhyArguments) -> Outcome {
    let WhyArguments { object, object_name, namespace, history, .. } = arguments;
    let Some(object) = object else { return list_stuck_objects(screen, lab, namespace.clone()).await };
    let object = object_name.as_ref().map_or_else(|| object.clone(), |name| format!("{object}/{name}"));
    let explanation =
        lab.ask(requests::Why { object, namespace: namespace.clone(), history: *history }).await?;
    if screen.json {
        screen.print_json(&explanation);
    } else if *history {
        let notes = explanation.links.iter().flat_map(|note| screen.wrap("", &note.text));
        let writes = explanation.history.iter().flat_map(|write| lines_of_write(screen, write));
        screen.print_lines(notes.chain(writes).collect());
    } else {
        screen.print_lines(explanation_lines(screen, &explanation));
    }
    Ok(Exit::Passed)
}

async fn list_stuck_objects(screen: &Screen, lab: &dyn Client, namespace: Option<String>) -> Outcome {
    let stuck = lab.ask(requests::Stuck { namespace }).await?;
    if screen.json {
        screen.print_json(&stuck);
        return Ok(Exit::Passed);
    }
    for Link { text, command, .. } in stuck.iter().take(LISTED_MAX) {
        screen.print(screen.paint(Style::Cyan, command.as_str()));
        screen.print_lines(screen.wrap("  ", text));
    }
    let count = stuck.len().saturating_sub(LISTED_MAX);
    if stuck.is_empty() {
        screen.print_prose(text!(
            "labkit finds no object that is stuck. To ask what happened to one, give its kind and name, as in labkit why pod/NAME."
        ));
    } else if count > 0 {
        screen.print_prose(text!("To see the other objects ({count}), add --json."));
    }
    Ok(Exit::Passed)
}

/// Lays out the chain of causes, the command for a real cluster, and the number of steps that are still withheld.
fn explanation_lines(
    screen: &Screen,
    Explanation { links, command, withheld, .. }: &Explanation,
) -> Vec<String> {
    let mut lines = Vec::new();
    for (index, Link { text, at_ms, .. }) in links.iter().enumerate() {
        let prefix = match at_ms {
            Some(at_ms) => time_column(*at_ms),
            None if index == 0 => String::new(),
            None => "  - ".to_owned(),
        };
        // The prefix takes the place of the first line's indent, so that its colour does not count as width.
        let mut wrapped = screen.wrap(&" ".repeat(prefix.len()), text);
        if !prefix.is_empty()
            && let Some(first) = wrapped.first_mut()
        {
            first.replace_range(..prefix.len(), &screen.paint(Style::Dim, prefix.as_str()));
        }
        lines.extend(wrapped);
    }
    if let Some(command) = command {
        lines.push(screen.localize(text!(
            "On a real cluster: {command}",
            command = screen.paint(Style::Cyan, command.as_str())
        )));
    }
    if *withheld > 0 {
        let count = withheld;
        let advice = text!(
            "{count} more step leads to the cause. Ask again to see it; each step counts as a hint."
                | "{count} more steps lead to the cause. Ask again to see the next; each step counts as a hint."
        );
        lines.extend(screen.wrap("", advice));
    }
    lines
}

/// Lays out one write to an object, with the fields that it changed.
fn lines_of_write(screen: &Screen, write: &PastWrite) -> Vec<String> {
    let time = time_column(write.at_ms);
    let indent = " ".repeat(time.len()) + "  ";
    let shorten = |value: &Option<String>| truncate(value.as_deref().unwrap_or("<none>"), VALUE_COLUMNS_MAX);
    let mut lines = vec![screen.paint(Style::Dim, time.as_str()) + &screen.localize(&write.text)];
    for FieldChange { path, before, after } in write.fields.iter().take(FIELDS_MAX) {
        lines.push(format!("{indent}{path}: {} -> {}", shorten(before), shorten(after)));
    }
    let count = write.fields.len().saturating_sub(FIELDS_MAX);
    if count > 0 {
        let more = screen.localize(text!("and {count} more field" | "and {count} more fields"));
        lines.push(format!("{indent}{more}"));
    }
    lines
}

/// Formats a time as minutes and seconds, in a column of its own.
fn time_column(at_ms: u64) -> String {
    format!("{:>3}:{:02}  ", at_ms / 60_000, at_ms / 1000 % 60)
}
