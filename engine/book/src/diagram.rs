//! Draws a run as a mermaid sequence diagram. Components are ordered from left to right along the path of a request.
//! Faults are notes, the time until they are healed is shaded, and long waits are dividers.

use std::collections::BTreeSet;
use std::fmt::Write;

use serde::Serialize;

use crate::page::{Action, Fault, RunPage};
use crate::summary::{MessageGroup, MessageType, Summary, SummaryLimits, summarize};
use crate::words::Words;

/// Limits for a diagram that fits on a page. Tiers after the third contain only internal messages.
const LIMITS: SummaryLimits = SummaryLimits { groups_max: 40, tier_max: 3 };

/// A wait of at least this length gets a divider.
const WAIT_MS: u64 = 1_000;

/// Maximum length of a label in characters. Longer ones make the diagram too wide.
const LABEL_MAX: usize = 64;

/// A diagram, with the number of messages that it shows.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Diagram {
    /// Mermaid source code.
    pub mermaid: String,
    pub shown: usize,
    pub messages: usize,
}

pub fn draw(run: &RunPage, words: &Words) -> Diagram {
    let summary = summarize(run, LIMITS);
    let participants = participants(&summary, &run.faults);
    let text = "sequenceDiagram\n".to_owned();
    let mut drawing = Drawing { participants, words, text, active: 0, is_shaded: false, last_ms: None };
    for index in 0..drawing.participants.len() {
        let name = escape(&drawing.participants[index]);
        writeln!(drawing.text, "  participant p{index} as {name}").expect("writing to a String cannot fail");
    }
    let mut notes = notes(run).into_iter().peekable();
    for group in &summary.groups {
        while let Some(note) =
            notes.next_if(|note| (note.at_ms, note.after) < (group.first.at_ms, group.first.id))
        {
            drawing.add_note(&note);
        }
        drawing.message(group);
    }
    notes.for_each(|note| drawing.add_note(&note));
    drawing.end_shade();
    Diagram { mermaid: drawing.text, shown: summary.shown, messages: summary.messages }
}

/// A note between the arrows.
struct Note<'a> {
    at_ms: u64,
    /// Id of the last message before it.
    after: u64,
    what: NoteKind<'a>,
}

enum NoteKind<'a> {
    Injected(&'a Fault),
    Healed(&'a Fault),
    Done(&'a Action),
}

fn notes(run: &RunPage) -> Vec<Note<'_>> {
    let mut notes = Vec::new();
    for fault in &run.faults {
        let (after, healed_after) = fault.after;
        notes.push(Note { at_ms: fault.at_ms, after, what: NoteKind::Injected(fault) });
        let healed = fault.healed_ms;
        notes.extend(healed.map(|at_ms| Note { at_ms, after: healed_after, what: NoteKind::Healed(fault) }));
    }
    let done = run.actions.iter();
    notes.extend(done.map(|action| Note {
        at_ms: action.at_ms,
        after: action.after,
        what: NoteKind::Done(action),
    }));
    notes.sort_by_key(|note| (note.at_ms, note.after));
    notes
}

struct Drawing<'a> {
    participants: Vec<String>,
    words: &'a Words,
    text: String,
    /// Number of active faults. The diagram is shaded while there are any.
    active: usize,
    /// Whether the shaded part has started. It starts with its first line, because mermaid does not draw anything after
    /// an empty one.
    is_shaded: bool,
    /// Time of the last line.
    last_ms: Option<u64>,
}

impl Drawing<'_> {
    fn line(&mut self, line: &str) {
        if self.active > 0 && !self.is_shaded {
            self.is_shaded = true;
            self.text.push_str("  rect rgba(216, 67, 21, 0.09)\n");
        }
        writeln!(self.text, "  {line}").expect("writing to a String cannot fail");
    }

    fn end_shade(&mut self) {
        if std::mem::take(&mut self.is_shaded) {
            self.text.push_str("  end\n");
        }
    }

    fn index(&self, name: &str) -> usize {
        let column = column(name);
        let index = self.participants.iter().position(|participant| *participant == column);
        index.expect("both ends of an arrow are participants")
    }

    fn message(&mut self, group: &MessageGroup<'_>) {
        self.add_time_divider(group.first.at_ms);
        let from = self.index(&group.first.from);
        let to = self.index(&group.first.to);
        let label = escape(&shortened(&group.label, &group.count()));
        match group.message_type {
            MessageType::Event => self.line(&format!("Note over p{from}: {label}")),
            _ if from == to => self.line(&format!("Note over p{from}: {label}")),
            MessageType::Request => self.line(&format!("p{from}->>p{to}: {label}")),
            MessageType::Reply => self.line(&format!("p{from}-->>p{to}: {label}")),
            MessageType::Failure => self.line(&format!("p{from}--xp{to}: {label}")),
            MessageType::Notice => self.line(&format!("p{from}--)p{to}: {label}")),
        }
    }

    fn add_note(&mut self, note: &Note<'_>) {
        match note.what {
            NoteKind::Injected(fault) => {
                self.last_ms = Some(note.at_ms);
                self.fault_note(fault, "⚡");
                self.active += 1;
            }
            NoteKind::Healed(fault) => {
                self.last_ms = Some(note.at_ms);
                self.active -= 1;
                if self.active == 0 {
                    self.end_shade();
                }
                let healed = self.words.get("healed");
                self.fault_note(fault, &format!("✚ {healed}:"));
            }
            NoteKind::Done(action) => {
                self.last_ms = Some(action.at_ms);
                let mut text = escape(&shortened(
                    &format!("t = {}: $ {}", self.words.duration(action.at_ms), action.command),
                    "",
                ));
                if let Some(error) = &action.error {
                    text = format!("{text}<br/>{}", escape(&shortened(error, "")));
                }
                let all = self.all();
                self.line(&format!("Note over {all}: {text}"));
            }
        }
    }

    /// Writes a note above the target of a fault.
    fn fault_note(&mut self, fault: &Fault, sign: &str) {
        let time = self.last_ms.unwrap_or(0);
        let text = escape(&format!("{} ({}), t = {}", fault.id, fault.target, self.words.duration(time)));
        let place = self.place(&fault.target);
        self.line(&format!("Note over {place}: {sign} {text}"));
    }

    /// Adds a divider if there was no message for a long time.
    fn add_time_divider(&mut self, at_ms: u64) {
        if at_ms >= self.last_ms.unwrap_or(0) + WAIT_MS {
            let time = escape(&self.words.duration(at_ms));
            let all = self.all();
            self.line(&format!("Note over {all}: t = {time}"));
        }
        self.last_ms = Some(at_ms);
    }

    fn all(&self) -> String {
        match self.participants.len() {
            1 => "p0".to_owned(),
            count => format!("p0,p{}", count - 1),
        }
    }

    /// Position of a fault's note: above its target, or across all participants if the target is a link.
    fn place(&self, target: &str) -> String {
        match self.participants.iter().position(|participant| is_target(participant, target)) {
            Some(index) => format!("p{index}"),
            None => self.all(),
        }
    }
}

/// Whether a participant is the target of a fault. `etcd/etcd2` is the component `etcd2`, `scheduler` is `scheduler/0`,
/// and `node/worker2` includes its kubelet.
fn is_target(participant: &str, target: &str) -> bool {
    let last = |name: &str| name.rsplit('/').next().unwrap_or_default().to_owned();
    let whole_machine = target.starts_with("node/") && last(participant) == last(target);
    participant == target
        || whole_machine
        || target.strip_prefix("etcd/") == Some(participant)
        || participant.strip_prefix(target).is_some_and(|rest| rest.starts_with('/'))
}

/// Puts a machine and its kubelet in the same column. Messages between them become notes.
fn column(name: &str) -> String {
    name.strip_prefix("node/").map_or_else(|| name.to_owned(), |machine| format!("kubelet/{machine}"))
}

fn participants(summary: &Summary<'_>, faults: &[Fault]) -> Vec<String> {
    let ends = summary.groups.iter().flat_map(|group| [column(&group.first.from), column(&group.first.to)]);
    let mut names: BTreeSet<String> = ends.collect();
    for fault in faults {
        let lone = fault.target.strip_prefix("etcd/").unwrap_or(&fault.target);
        let is_link = lone.contains(['|', ',']);
        if !is_link && !names.iter().any(|name| is_target(name, &fault.target)) {
            names.insert(column(lone));
        }
    }
    if names.is_empty() {
        names.insert("-".to_owned());
    }
    let mut names: Vec<String> = names.into_iter().collect();
    names.sort_by_key(|name| (rank(name), name.clone()));
    names
}

/// Order of the participants: clients, API server, etcd, controllers, scheduler, nodes.
fn rank(name: &str) -> usize {
    let prefixes: [&[&str]; 5] = [
        &["apiServer"],
        &["etcd"],
        &["controllerManager"],
        &["scheduler"],
        &["kubelet", "node", "kubeProxy", "dns"],
    ];
    let is_client = name.starts_with("etcdctl");
    let rank = prefixes.iter().position(|of_rank| of_rank.iter().any(|prefix| name.starts_with(prefix)));
    if is_client { 0 } else { rank.map_or(0, |rank| rank + 1) }
}

fn shortened(label: &str, count: &str) -> String {
    let text = if label.chars().count() <= LABEL_MAX {
        label.to_owned()
    } else {
        let kept: String = label.chars().take(LABEL_MAX - 1).collect();
        format!("{}…", kept.trim_end())
    };
    format!("{text} {count}").trim_end().to_owned()
}

/// Escapes text for mermaid, which treats `;`, `#`, `<` and the word `end` as syntax.
fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            ';' | '#' | '<' | '>' | '&' | '%' | '{' | '}' | '\\' => {
                write!(escaped, "#{};", u32::from(c)).expect("writing to a String cannot fail");
            }
            '\n' | '\r' | '\t' => escaped.push(' '),
            c => escaped.push(c),
        }
    }
    escaped.split(' ').map(|word| if word == "end" { "#101;nd" } else { word }).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Language;

    /// Counts the shaded parts of the diagram for a fault that is injected and healed at these times. None of them may
    /// be empty.
    #[track_caller]
    fn check(at_ms: u64, healed_ms: Option<u64>, shades: usize) {
        let mut run = crate::sample::lab(Language::En).run.unwrap();
        (run.faults[0].at_ms, run.faults[0].healed_ms) = (at_ms, healed_ms);
        let lines = draw(&run, &Words(Language::En)).mermaid;
        let lines: Vec<&str> = lines.lines().map(str::trim).collect();
        let is_shade = |line: &str| line.starts_with("rect ");
        assert_eq!(lines.iter().filter(|line| is_shade(line)).count(), shades, "{lines:#?}");
        assert_eq!(lines.iter().filter(|line| **line == "end").count(), shades, "{lines:#?}");
        assert!(!lines.windows(2).any(|pair| is_shade(pair[0]) && pair[1] == "end"), "{lines:#?}");
    }

    #[test]
    fn a_fault_without_messages_is_not_shaded() {
        check(3_000, Some(9_000), 1);
        check(3_000, None, 1);
        check(3_000, Some(3_001), 0);
        check(60_000, None, 0);
    }
}
