//! The content of a sequence diagram, from a run or from Mermaid's syntax. For a run, the components are ordered along
//! the path of a request, the messages have numbers and times, and the rows during a fault are shaded.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use labkit_reports::picture::{Frame, FrameKind, Picture, apply};
use labkit_text::text;
use regex::Regex;

use super::{component, label_lines};
use crate::Language;
use crate::templates::duration;

/// A wait of at least this length gets a row of its own.
const WAIT_MS: u64 = 1_000;

/// Maximum length of a label in characters. Longer ones make the diagram too wide.
const LABEL_MAX: usize = 72;

/// Mermaid's arrow for each kind of message.
const ARROWS: [(FrameKind, &str); 4] = [
    (FrameKind::Reply, "-->>"),
    (FrameKind::Request, "->>"),
    (FrameKind::Failure, "--x"),
    (FrameKind::Notice, "--)"),
];

static STATEMENT: LazyLock<Regex> = LazyLock::new(|| {
    let participant = r"participant\s+(?<id>\w+)(?:\s+as\s+(?<name>.+))?";
    let arrow = r"(?<from>\w+)\s*(?<arrow>-->>|->>|--x|--\))\s*(?<to>\w+)";
    let note = r"[Nn]ote\s+over\s+(?<first>\w+)(?:\s*,\s*(?<last>\w+))?";
    Regex::new(&format!(r"^(?:{participant}|(?:{arrow}|{note})\s*:(?<label>.*))$"))
        .expect("the pattern is valid")
});

#[derive(Debug, Default)]
pub(super) struct Sequence {
    pub participants: Vec<Participant>,
    pub rows: Vec<Row>,
}

/// A column of the diagram.
#[derive(Debug)]
pub(super) struct Participant {
    pub name: String,
    /// The lines in the box above its lifeline.
    pub heading: Vec<String>,
}

impl Participant {
    /// A participant whose heading is its name.
    fn named(name: &str) -> Participant {
        Participant { name: name.to_owned(), heading: vec![name.to_owned()] }
    }
}

/// An arrow between two participants, or a note over them. The kind `Change` is a wait.
#[derive(Debug, Default)]
pub(super) struct Row {
    pub kind: FrameKind,
    /// The indexes of the participants at its two ends.
    pub from: usize,
    pub to: usize,
    pub lines: Vec<String>,
    pub number: Option<usize>,
    /// Set if it differs from that of the row before.
    pub time: Option<String>,
    /// Whether a fault is active.
    pub is_shaded: bool,
}

impl Row {
    /// Returns Mermaid's arrow for the row, or `None` if it is a note.
    pub fn arrow(&self) -> Option<&'static str> {
        let arrow = ARROWS.iter().find(|(kind, _)| *kind == self.kind && self.from != self.to);
        arrow.map(|(_, arrow)| *arrow)
    }
}

impl Sequence {
    /// Converts the frames of a run to rows.
    pub fn of_picture(picture: &Picture, language: Language) -> Sequence {
        let mut sequence = Sequence { participants: participants(picture, language), rows: Vec::new() };
        let mut active_faults = 0_usize;
        let mut message_count = 0;
        let mut last_ms = None;
        let mut scene = picture.scene.clone();
        for frame in &picture.frames {
            apply(&mut scene, frame.set.clone());
            if frame.kind == FrameKind::Change {
                continue;
            }
            let wait_ms = last_ms.map_or(0, |last_ms| frame.at_ms.saturating_sub(last_ms));
            if wait_ms >= WAIT_MS {
                let wait = Row { is_shaded: active_faults > 0, ..sequence.wait_row(wait_ms, language) };
                sequence.rows.push(wait);
            }
            match frame.kind {
                FrameKind::Fault => active_faults += 1,
                FrameKind::Healed => active_faults = active_faults.saturating_sub(1),
                _ => {}
            }

            let mut row = Row { is_shaded: active_faults > 0, ..sequence.frame_row(frame, language) };
            if frame.kind.is_message() {
                message_count += 1;
                row.number = Some(message_count);
            }
            let time = duration(frame.at_ms, language);
            if last_ms.is_none_or(|last_ms| duration(last_ms, language) != time) {
                row.time = Some(time);
            }
            if scene.values().any(|part| part.status == "partition" && separates(&part.on, frame)) {
                row.kind = FrameKind::Failure;
                row.lines = vec![format!("{} ({})", row.lines[0], text!("lost").for_language(language))];
            }
            sequence.rows.push(row);
            last_ms = Some(frame.at_ms);
        }
        sequence
    }

    /// Returns a note over all columns that says how much time has passed.
    fn wait_row(&self, wait_ms: u64, language: Language) -> Row {
        let line = text!("{time} later", time = duration(wait_ms, language)).in_language(language);
        Row { from: 0, to: self.participants.len() - 1, lines: vec![line], ..Row::default() }
    }

    /// Returns the row for a frame. It spans all columns if the frame's target has none.
    fn frame_row(&self, frame: &Frame, language: Language) -> Row {
        let (from, to) = match self.index(&column(&frame.to)) {
            Some(to) => (self.index(&column(&frame.from)).unwrap_or(to), to),
            None => (0, self.participants.len() - 1),
        };
        Row { kind: frame.kind, from, to, lines: label(frame, language), ..Row::default() }
    }

    /// Parses participants, arrows and notes. Returns `None` if there is any other statement.
    pub fn parse<'a>(lines: impl Iterator<Item = &'a str>) -> Option<Sequence> {
        let mut sequence = Sequence::default();
        for line in lines {
            let statement = STATEMENT.captures(line)?;
            let part = |name: &str| statement.name(name).map(|part| part.as_str());
            if let Some(id) = part("id") {
                let index = sequence.declare(id);
                sequence.participants[index].heading = label_lines(part("name").unwrap_or(id))?;
                continue;
            }
            let sender = part("from").or(part("first"))?;
            let receiver = part("to").or(part("last")).unwrap_or(sender);
            let from = sequence.declare(sender);
            let to = sequence.declare(receiver);
            let arrow = ARROWS.iter().find(|(_, arrow)| Some(*arrow) == part("arrow"));
            if arrow.is_some() && from == to {
                return None;
            }
            let kind = arrow.map_or(FrameKind::Event, |(kind, _)| *kind);
            sequence.rows.push(Row { kind, from, to, lines: label_lines(part("label")?)?, ..Row::default() });
        }
        (!sequence.participants.is_empty()).then_some(sequence)
    }

    pub fn to_mermaid(&self) -> String {
        let mut lines = vec!["sequenceDiagram".to_owned()];
        for (index, participant) in self.participants.iter().enumerate() {
            lines.push(format!("participant p{index} as {}", escape(&participant.name)));
        }
        for rows in self.rows.chunk_by(|a, b| a.is_shaded == b.is_shaded) {
            let is_shaded = rows[0].is_shaded;
            if is_shaded {
                lines.push("rect rgba(216, 67, 21, 0.09)".to_owned());
            }
            lines.extend(rows.iter().map(statement));
            if is_shaded {
                lines.push("end".to_owned());
            }
        }
        lines.join("\n  ") + "\n"
    }

    fn index(&self, name: &str) -> Option<usize> {
        self.participants.iter().position(|participant| participant.name == name)
    }

    /// Returns the index of a participant, and adds the participant if it is new.
    fn declare(&mut self, name: &str) -> usize {
        if let Some(index) = self.index(name) {
            return index;
        }
        self.participants.push(Participant::named(name));
        self.participants.len() - 1
    }
}

/// Formats a row in Mermaid's syntax.
fn statement(row: &Row) -> String {
    let mark = match (row.number, row.kind) {
        (Some(number), _) => format!("{number}. "),
        (_, FrameKind::Fault) => "⚡ ".to_owned(),
        _ => String::new(),
    };
    let label = row.lines.iter().map(|line| escape(line)).collect::<Vec<_>>().join("<br/>");
    let time = row.time.as_ref().map(|time| format!(" ({time})")).unwrap_or_default();
    let Row { from, to, .. } = *row;
    match row.arrow() {
        Some(arrow) => format!("p{from}{arrow}p{to}: {mark}{label}{time}"),
        None if from == to => format!("Note over p{from}: {mark}{label}{time}"),
        None => format!("Note over p{from},p{to}: {mark}{label}{time}"),
    }
}

fn label(frame: &Frame, language: Language) -> Vec<String> {
    let Frame { text, agent, to, .. } = frame;
    let first = match frame.kind {
        FrameKind::Fault => format!("{}: {text} {to}", text!("fault").for_language(language)),
        FrameKind::Healed => format!("{}: {text} {to}", text!("healed").for_language(language)),
        FrameKind::Command => format!("$ {text}"),
        FrameKind::Request if !agent.is_empty() => format!("{agent}: {text}"),
        _ => text.clone(),
    };
    let count = if frame.repeats > 0 { format!(" ×{}", frame.repeats + 1) } else { String::new() };
    let mut lines = vec![shortened(&first) + &count];
    if !frame.error.is_empty() {
        lines.push(shortened(&frame.error));
    }
    lines
}

/// Whether the ends of a message are on different sides of a link such as `etcd1 | etcd2, etcd3`.
fn separates(link: &str, message: &Frame) -> bool {
    let side =
        |end: &str| link.split(" | ").position(|side| side.split(", ").any(|name| name == column(end)));
    side(&message.from).zip(side(&message.to)).is_some_and(|(from, to)| from != to)
}

/// The column of a component or of a fault's target. A machine shares the column of its kubelet.
fn column(name: &str) -> String {
    let name = name.strip_prefix("etcd/").unwrap_or(name);
    name.strip_prefix("node/").map_or_else(|| name.to_owned(), |machine| format!("kubelet/{machine}"))
}

/// Returns the ends of all messages, in the order clients, API servers, etcd, controllers, schedulers, programs, nodes.
fn participants(picture: &Picture, language: Language) -> Vec<Participant> {
    const ORDER: [&str; 13] = [
        "apiServer/",
        "etcd",
        "controllerManager/",
        "scheduler/",
        "program/",
        "cloudControllerManager/",
        "cloud/",
        "kubelet/",
        "kubeProxy/",
        "cri/",
        "cni/",
        "csi/",
        "devicePlugin/",
    ];
    let messages = picture.frames.iter().filter(|frame| frame.kind.is_message());
    let names: BTreeSet<String> =
        messages.flat_map(|frame| [column(&frame.from), column(&frame.to)]).collect();
    let has_sibling = |name: &String, kind: &str| {
        names.iter().any(|other| other != name && other.starts_with(&format!("{kind}/")))
    };
    let mut participants = Vec::new();
    for name in &names {
        let heading = match name.split_once('/') {
            // The only instance of a component needs no number.
            Some((kind, "0")) if !has_sibling(name, kind) => vec![component(kind, language)],
            Some((kind, instance)) => vec![component(kind, language), instance.to_owned()],
            None => vec![name.clone()],
        };
        participants.push(Participant { name: name.clone(), heading });
    }
    // Clients have no position in the order, and so come first. etcdctl is one, although its name begins like etcd's.
    participants.sort_by_key(|Participant { name, .. }| {
        ORDER.iter().position(|kind| name.starts_with(kind) && name != "etcdctl")
    });
    if participants.is_empty() {
        participants.push(Participant::named("labkit"));
    }
    participants
}

fn shortened(label: &str) -> String {
    match label.char_indices().nth(LABEL_MAX) {
        Some((end, _)) => format!("{}…", label[..end].trim_end()),
        None => label.to_owned(),
    }
}

/// Escapes text for Mermaid, which treats `;`, `#`, `<` and the word `end` as syntax.
fn escape(text: &str) -> String {
    let escaped = text.chars().map(|c| match c {
        ';' | '#' | '<' | '>' | '&' | '%' | '{' | '}' | '\\' => format!("#{};", u32::from(c)),
        c => c.to_string(),
    });
    let escaped: String = escaped.collect();
    escaped.split(' ').map(|word| if word == "end" { "#101;nd" } else { word }).collect::<Vec<_>>().join(" ")
}
