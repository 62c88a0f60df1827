//! Duplicate keys in YAML, with their lines. Counterpart: strict mode of `sigs.k8s.io/yaml/goyaml.v2`.

use std::collections::BTreeSet;

use labkit_api::yaml_events;
use saphyr_parser::Event;

/// A mapping or sequence that is not closed yet.
enum Open {
    Mapping { keys: BTreeSet<String>, expects_key: bool },
    Sequence,
}

/// Returns messages such as `line 9: key "foo" already set in map`, up to `most`.
pub(crate) fn find(text: &str, most: usize) -> Vec<String> {
    let mut open: Vec<Open> = Vec::new();
    let mut found = Vec::new();
    for event in yaml_events(text) {
        // Another parser has already accepted the text. If this one does not, the search ends here.
        let Ok((event, span)) = event else { break };
        match event {
            Event::MappingStart(..) => {
                open.push(Open::Mapping { keys: BTreeSet::new(), expects_key: true });
                continue;
            }
            Event::SequenceStart(..) => {
                open.push(Open::Sequence);
                continue;
            }
            Event::MappingEnd | Event::SequenceEnd => drop(open.pop()),
            Event::Scalar(name, ..) => {
                if let Some(Open::Mapping { keys, expects_key: true }) = open.last_mut()
                    && !keys.insert(name.to_string())
                    && found.len() < most
                {
                    found.push(format!("line {}: key {name:?} already set in map", span.start.line()));
                }
            }
            Event::Alias(_) => {}
            _ => continue,
        }
        // The key or the value is complete. In a mapping, keys and values alternate.
        if let Some(Open::Mapping { expects_key, .. }) = open.last_mut() {
            *expects_key = !*expects_key;
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::find;

    #[test]
    fn each_duplicate_key_is_reported_with_its_line() {
        let text = "\na: 1\nb:\n  c: [{d: 1, d: 2}]\n  c: {a: 1}\n  a: x\na: |\n  b: 1\n  b: 2\nb: 3\n";
        let expected = [
            "line 4: key \"d\" already set in map",
            "line 5: key \"c\" already set in map",
            "line 7: key \"a\" already set in map",
            "line 10: key \"b\" already set in map",
        ];
        assert_eq!(find(text, 100), expected);
        assert_eq!(find(text, 1), expected[..1]);
        assert_eq!(find("a: 1\nb: {a: 1}\nc: [a, a]\nd: a\n", 100), [""; 0]);
    }
}
