//! A sequence diagram. In that of a run, the components are ordered along the path of a request, the messages have
//! numbers and times, and the time of a fault is shaded.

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
    /// The name of each participant, and the lines of its heading.
    pub participants: Vec<(String, Vec<String>)>,
    pub rows: Vec<Row>,
}

/// An arrow between two participants, or a note over them. The kind `Change` is a wait.
#[derive(Debug, Default)]
pub(super) struct Row {
    pub kind: FrameKind,
    pub ends: (usize, usize),
    pub lines: Vec<String>,
    pub number: Option<usize>,
    /// Set if it differs from that of the row before.
    pub time: Option<String>,
    /// Whether a fault is active.
    pub is_shaded: bool,
}

impl Row {
    pub fn arrow(&self) -> Option<&'static str> {
        let arrow = ARROWS.iter().find(|(kind, _)| *kind == self.kind && self.ends.0 != self.ends.1);
        arrow.map(|(_, arrow)| *arrow)
    }
}

impl Sequence {
    pub fn of_picture(picture: &Picture, language: Language) -> Sequence {
        let mut sequence = Sequence { participants: participants(picture, language), rows: Vec::new() };
        let all_columns = (0, sequence.participants.len() - 1);
        let mut active_faults = 0_usize;
        let mut count = 0;
        let mut last_ms = None;
        let mut scene = picture.scene.clone();
        for frame in &picture.frames {
            apply(&mut scene, frame.set.clone());
            if frame.kind == FrameKind::Change {
                continue;
            }
            let wait_ms = last_ms.map_or(0, |last_ms| frame.at_ms.saturating_sub(last_ms));
            if wait_ms >= WAIT_MS {
                let lines =
                    vec![text!("{time} later", time = duration(wait_ms, language)).in_language(language)];
                sequence.rows.push(Row {
                    ends: all_columns,
                    lines,
                    is_shaded: active_faults > 0,
                    ..Row::default()
                });
            }
            match frame.kind {
                FrameKind::Fault => active_faults += 1,
                FrameKind::Healed => active_faults = active_faults.saturating_sub(1),
                kind => count += usize::from(kind.is_message()),
            }
            let ends = match (sequence.index(&column(&frame.from)), sequence.index(&column(&frame.to))) {
                (from, Some(to)) => (from.unwrap_or(to), to),
                _ => all_columns,
            };
            let time = duration(frame.at_ms, language);
            let mut kind = frame.kind;
            let mut lines = label(frame, language);
            if scene.values().any(|part| part.status == "partition" && separates(&part.on, frame)) {
                kind = FrameKind::Failure;
                lines = vec![format!("{} ({})", lines[0], text!("lost").for_language(language))];
            }
            sequence.rows.push(Row {
                kind,
                ends,
                lines,
                number: frame.kind.is_message().then_some(count),
                time: last_ms.is_none_or(|last_ms| duration(last_ms, language) != time).then_some(time),
                is_shaded: active_faults > 0,
            });
            last_ms = Some(frame.at_ms);
        }
        sequence
    }

    /// Parses participants, arrows and notes. Returns `None` if there is any other statement.
    pub fn parse<'a>(lines: impl Iterator<Item = &'a str>) -> Option<Sequence> {
        let mut sequence = Sequence::default();
        for line in lines {
            let statement = STATEMENT.captures(line)?;
            let part = |name: &str| statement.name(name).map(|part| part.as_str());
            if let Some(id) = part("id") {
                let index = sequence.declare(id);
                sequence.participants[index].1 = label_lines(part("name").unwrap_or(id))?;
                continue;
            }
            let from = part("from").or(part("first"))?;
            let ends =
                (sequence.declare(from), sequence.declare(part("to").or(part("last")).unwrap_or(from)));
            let arrow = ARROWS.iter().find(|(_, arrow)| Some(*arrow) == part("arrow"));
            if arrow.is_some() && ends.0 == ends.1 {
                return None;
            }
            let kind = arrow.map_or(FrameKind::Event, |(kind, _)| *kind);
            sequence.rows.push(Row { kind, ends, lines: label_lines(part("label")?)?, ..Row::default() });
        }
        (!sequence.participants.is_empty()).then_some(sequence)
    }

    pub fn to_mermaid(&self) -> String {
        let mut lines = vec!["sequenceDiagram".to_owned()];
        let participants = self.participants.iter().enumerate();
        lines.extend(
            participants.map(|(index, (name, _))| format!("participant p{index} as {}", escape(name))),
        );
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
        self.participants.iter().position(|(participant, _)| participant == name)
    }

    fn declare(&mut self, name: &str) -> usize {
        self.index(name).unwrap_or_else(|| {
            self.participants.push((name.to_owned(), vec![name.to_owned()]));
            self.participants.len() - 1
        })
    }
}

fn statement(row: &Row) -> String {
    let mark = match (row.number, row.kind) {
        (Some(number), _) => format!("{number}. "),
        (_, FrameKind::Fault) => "⚡ ".to_owned(),
        _ => String::new(),
    };
    let label = row.lines.iter().map(|line| escape(line)).collect::<Vec<_>>().join("<br/>");
    let time = row.time.as_ref().map(|time| format!(" ({time})")).unwrap_or_default();
    match (row.ends, row.arrow()) {
        ((from, to), Some(arrow)) => format!("p{from}{arrow}p{to}: {mark}{label}{time}"),
        ((first, last), None) if first == last => format!("Note over p{first}: {mark}{label}{time}"),
        ((first, last), None) => format!("Note over p{first},p{last}: {mark}{label}{time}"),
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
fn participants(picture: &Picture, language: Language) -> Vec<(String, Vec<String>)> {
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
    let heading = |name: &String| match name.split_once('/') {
        Some((kind, "0"))
            if !names.iter().any(|other| other != name && other.starts_with(&format!("{kind}/"))) =>
        {
            vec![component(kind, language)]
        }
        Some((kind, instance)) => vec![component(kind, language), instance.to_owned()],
        None => vec![name.clone()],
    };
    let mut participants: Vec<_> = names.iter().map(|name| (name.clone(), heading(name))).collect();
    participants
        .sort_by_key(|(name, _)| ORDER.iter().position(|kind| name.starts_with(kind) && name != "etcdctl"));
    if participants.is_empty() {
        participants.push(("labkit".to_owned(), vec!["labkit".to_owned()]));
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
