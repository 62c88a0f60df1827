//! Lists the arrows of a simple Mermaid flowchart or sequence diagram, such as `- kubelet → files: reads`.

use std::collections::BTreeMap;

/// The labels of the nodes or participants, by id.
type Labels<'a> = BTreeMap<&'a str, &'a str>;

/// Returns `None` if the diagram has a line that this module cannot read, so that no part of it is lost in silence.
pub(super) fn arrows(code: &str) -> Option<String> {
    let mut lines = code.lines().map(str::trim).filter(|line| !line.is_empty());
    let kind = lines.next()?.split(' ').next()?;
    let mut labels = Labels::new();
    let mut items: Vec<String> = Vec::new();
    for line in lines {
        items.extend(match kind {
            "flowchart" | "graph" => edges(line, &mut labels)?,
            "sequenceDiagram" => message(line, &mut labels)?,
            _ => return None,
        });
    }
    (!items.is_empty()).then(|| items.join("\n").replace("<br>", " "))
}

/// Reads a chain such as `a[A] --> b -- text --> c -. text .-> d`.
fn edges<'a>(line: &'a str, labels: &mut Labels<'a>) -> Option<Vec<String>> {
    let (mut from, mut rest) = node(line, labels)?;
    let mut items = Vec::new();
    while !rest.is_empty() {
        let (text, after) = match rest.strip_prefix("-->").or_else(|| rest.strip_prefix("-.->")) {
            Some(after) => ("", after),
            None if rest.starts_with("-. ") => rest[2..].split_once(".->")?,
            None => rest.strip_prefix("-- ")?.split_once("-->")?,
        };
        let (to, after) = node(after.trim_start(), labels)?;
        items.push(item(from, to, text));
        from = to;
        rest = after;
    }
    (!items.is_empty()).then_some(items)
}

/// Reads `id` or `id[label]`. Returns the label and the rest of the line.
fn node<'a>(text: &'a str, labels: &mut Labels<'a>) -> Option<(&'a str, &'a str)> {
    let (id, mut rest) = text.split_at(text.find(|c: char| !c.is_alphanumeric()).unwrap_or(text.len()));
    if let Some(inside) = rest.strip_prefix('[') {
        let (label, after) = inside.split_once(']')?;
        // `id[(label)]` draws a database.
        let database = label.strip_prefix('(').and_then(|label| label.strip_suffix(')'));
        labels.insert(id, database.unwrap_or(label).trim_matches('"'));
        rest = after;
    }
    (!id.is_empty()).then(|| (labels.get(id).copied().unwrap_or(id), rest.trim_start()))
}

/// Reads `participant a as A`, `a->>b: text` or `Note over a: text`.
fn message<'a>(line: &'a str, labels: &mut Labels<'a>) -> Option<Vec<String>> {
    if let Some(participant) = line.strip_prefix("participant ") {
        labels.extend(participant.split_once(" as "));
        return Some(Vec::new());
    }
    let label = |id: &'a str| labels.get(id.trim()).copied().unwrap_or(id.trim());
    let (head, text) = line.split_once(':')?;
    if let Some(id) = head.strip_prefix("Note over ") {
        return Some(vec![format!("- {}: {}", label(id), text.trim())]);
    }
    let (from, to) = head.split_once("->>")?;
    Some(vec![item(label(from.trim_end_matches('-')), label(to), text)])
}

fn item(from: &str, to: &str, text: &str) -> String {
    match text.trim().trim_matches('"') {
        "" => format!("- {from} → {to}"),
        text => format!("- {from} → {to}: {text}"),
    }
}
