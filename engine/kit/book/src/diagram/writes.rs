//! Flowcharts of the writes in a run.

use std::collections::BTreeSet;

use labkit_reports::picture::Writer;
use labkit_reports::request_stages::RequestStages;

use super::{Diagram, component};
use crate::Language;

/// Number of resources that are named for a controller. The namespace controller deletes all kinds.
const RESOURCES_MAX: usize = 5;

/// Draws each controller with its own resources. Other writers share one store, behind their receivers.
pub fn of_component(writes: &[(&Writer, &BTreeSet<String>)], language: Language) -> Diagram {
    let node = |name: &str| {
        let title =
            name.split_once('/').map(|(kind, instance)| format!("{} {instance}", component(kind, language)));
        let id = name.replace(|c: char| !c.is_alphanumeric(), "_");
        format!("{id}[{}]", label(&[title.as_deref().unwrap_or(name)]))
    };
    let mut source = "flowchart LR\n".to_owned();
    let mut receivers = BTreeSet::new();
    let mut stored = BTreeSet::new();
    for (index, (Writer { from, controller, to }, resources)) in writes.iter().enumerate() {
        if let Some(controller) = controller {
            let mut names: Vec<&str> = resources.iter().map(String::as_str).take(RESOURCES_MAX).collect();
            if resources.len() > RESOURCES_MAX {
                names.push("…");
            }
            let lines: Vec<_> = names.chunks(3).map(|line| line.join(", ")).collect();
            source += &format!("  {} --> resources{index}[{}]\n", node(controller), label(&lines));
        } else {
            source += &format!("  {} --> {}\n", node(from), node(to));
            receivers.insert(node(to));
            stored.extend(*resources);
        }
    }
    if !stored.is_empty() {
        let receivers: Vec<String> = receivers.into_iter().collect();
        let stored: Vec<&String> = stored.into_iter().collect();
        source += &format!("  {} --> store[({})]\n", receivers.join(" & "), label(&stored));
    }
    Diagram::of_mermaid(&source, language)
}

/// Draws the stages of a request. The results of a stage label the edge to the next one.
pub fn of_request((request, stages): (String, RequestStages), language: Language) -> Diagram {
    let mut source = format!("flowchart TB\n  request[{}] --> stage0\n", label(&[request]));
    for (index, (name, results)) in stages.iter().enumerate() {
        let lines: Vec<_> =
            [name].into_iter().chain(results).map(|text| text.for_language(language)).collect();
        source += &if index + 1 < stages.len() {
            format!("  stage{index}[{}] -->|{}| stage{}\n", label(&lines[..1]), label(&lines[1..]), index + 1)
        } else {
            format!("  stage{index}[{}]\n", label(&[lines.join(" ")]))
        };
    }
    Diagram::of_mermaid(&source, language)
}

/// Quotes lines, and replaces the characters that Mermaid would read as markup.
fn label(lines: &[impl AsRef<str>]) -> String {
    let plain = |line: &str| line.replace(['"', '`'], "'").replace(['<', ';', '\\', '\n'], " ");
    let lines: Vec<String> = lines.iter().map(|line| plain(line.as_ref())).collect();
    format!("\"{}\"", lines.join("<br>"))
}

#[cfg(test)]
mod tests {
    use labkit_text::{Language, Text};

    use super::*;

    #[test]
    fn names_and_results_stay_text() {
        let stages = std::array::from_fn(|_| (Text::plain("stage"), vec![Text::plain("role \"a\"; <b>|]")]));
        let svg = of_request(("create /a".to_owned(), stages), Language::En).svg.unwrap();
        assert_eq!((svg.matches(">stage<").count(), svg.matches("b&gt;|]").count()), (6, 7));

        let writer = Writer { from: "apiServer/1".to_owned(), controller: None, to: "etcd2".to_owned() };
        let svg =
            of_component(&[(&writer, &["/registry/pods".to_owned()].into())], Language::Ko).svg.unwrap();
        assert!(svg.contains(">API 서버 1<") && svg.contains(">/registry/pods<"), "{svg}");
    }
}
