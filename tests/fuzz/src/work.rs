//! Reads any bytes as saved work. Whatever is accepted can be listed, chosen from, stored and read again.

use labkit_work::{Entry, RawSnapshot, Work};

pub fn run(data: &[u8]) {
    if let Ok(parsed) = Work::parse(data) {
        exercise(&parsed.work);
    }
    let mut work = Work::new("tiny");
    if work.merge_lines(&with_valid_ids(data)).is_ok() {
        exercise(&work);
    }
}

/// Turns each line with the content of an entry into a record, because a fuzzer cannot guess digests. The entry before it
/// becomes its parent.
fn with_valid_ids(data: &[u8]) -> Vec<u8> {
    let mut lines = Vec::new();
    let mut previous = None;
    for line in data.split_inclusive(|byte| *byte == b'\n') {
        let Ok(mut entry) = serde_json::from_slice::<Entry>(line) else {
            lines.extend(line);
            continue;
        };
        entry.parent = entry.parent.and(previous);
        entry.left = entry.left.and(previous);
        previous = Some(entry.id());
        let content = serde_json::to_string(&entry).unwrap();
        lines.extend(format!("{{\"entry\":{{\"id\":\"{}\",\"content\":{content}}}}}\n", entry.id()).bytes());
    }
    lines
}

fn exercise(work: &Work) {
    let mut copy = Work::new(work.lab());
    let merged = copy.merge_lines(work.lines().to_text().as_bytes()).unwrap();
    assert_eq!((merged.damaged, merged.orphans), (0, 0));
    assert_eq!(copy.lines(), work.lines());
    assert_eq!(work.best().is_some(), work.latest().is_some());
    for action in work.history().into_iter().flat_map(|attempt| attempt.actions) {
        let reversals = [work.undo_target(action.result.entry), work.redo_target(action.result.entry)];
        assert!(reversals.iter().flatten().all(|reversal| work.entry(reversal.target.entry).is_some()));
        if work.journal::<RawSnapshot>(action.result).is_ok() {
            work.export(action.result, None).unwrap();
        }
    }
}
