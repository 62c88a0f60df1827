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
    let Some(object) = object else { return list(screen, lab, namespace.clone()).await };
    let object = object_name.as_ref().map_or_else(|| object.clone(), |name| format!("{object}/{name}"));
    let explanation =
        lab.ask(requests::Why { object, namespace: namespace.clone(), history: *history }).await?;
    if screen.json {
        screen.print_json(&explanation);
    } else if *history {
        let notes = explanation.links.iter().flat_map(|note| screen.wrap("", &note.text));
        let writes = explanation.history.iter().flat_map(|write| write_lines(screen, write));
        screen.print_lines(notes.chain(writes).collect());
    } else {
        screen.print_lines(page(screen, &explanation));
    }
    Ok(Exit::Passed)
}

async fn list(screen: &Screen, lab: &dyn Client, namespace: Option<String>) -> Outcome {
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

fn page(screen: &Screen, Explanation { links, command, withheld, .. }: &Explanation) -> Vec<String> {
    let mut lines = Vec::new();
    for (index, Link { text, at_ms, .. }) in links.iter().enumerate() {
        let mark = match at_ms {
            Some(at_ms) => time(*at_ms),
            None if index == 0 => String::new(),
            None => "  - ".to_owned(),
        };
        let mut wrapped = screen.wrap(&" ".repeat(mark.len()), text);
        if !mark.is_empty()
            && let Some(first) = wrapped.first_mut()
        {
            first.replace_range(..mark.len(), &screen.paint(Style::Dim, mark.as_str()));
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
        lines.extend(screen.wrap("", text!(
            "{count} more step leads to the cause. Ask again to see it; each step counts as a hint."
                | "{count} more steps lead to the cause. Ask again to see the next; each step counts as a hint."
        )));
    }
    lines
}

fn write_lines(screen: &Screen, write: &PastWrite) -> Vec<String> {
    let time = time(write.at_ms);
    let count = write.fields.len().saturating_sub(FIELDS_MAX);
    let indent = " ".repeat(time.len() + 2);
    let field = |FieldChange { path, before, after }: &FieldChange| {
        let [before, after] =
            [before, after].map(|value| truncate(value.as_deref().unwrap_or("<none>"), VALUE_COLUMNS_MAX));
        format!("{indent}{path}: {before} -> {after}")
    };
    let mut lines = vec![screen.paint(Style::Dim, time.as_str()) + &screen.localize(&write.text)];
    lines.extend(write.fields.iter().take(FIELDS_MAX).map(field));
    if count > 0 {
        lines.push(
            indent.clone() + &screen.localize(text!("and {count} more field" | "and {count} more fields")),
        );
    }
    lines
}

/// Formats a time as minutes and seconds, in a column of its own.
fn time(at_ms: u64) -> String {
    format!("{:>3}:{:02}  ", at_ms / 60_000, at_ms / 1000 % 60)
}
