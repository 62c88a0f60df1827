//! Flowcharts of the writes in a run.

use std::collections::BTreeSet;

use labkit_reports::picture::Writer;
use labkit_reports::request_stages::RequestStages;

use super::{Diagram, component};
use crate::Language;

/// Number of resources that are named for a controller. The namespace controller deletes all kinds.
const RESOURCES_MAX: usize = 5;
const RESOURCES_PER_LINE: usize = 3;

/// Draws each controller with its own resources. Other writers share one store, behind their receivers.
pub fn of_component(writes: &[(&Writer, &BTreeSet<String>)], language: Language) -> Diagram {
    let node = |name: &str| writer_node(name, language);
    let mut source = "flowchart LR\n".to_owned();
    let mut receivers = BTreeSet::new();
    let mut stored = BTreeSet::new();
    for (index, (Writer { from, controller, to }, resources)) in writes.iter().enumerate() {
        if let Some(controller) = controller {
            source +=
                &format!("  {} --> resources{index}[{}]\n", node(controller), resources_label(resources));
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

/// Returns Mermaid's node for a component such as `kubelet/worker1`, or for a client.
fn writer_node(name: &str, language: Language) -> String {
    let title = match name.split_once('/') {
        Some((kind, instance)) => format!("{} {instance}", component(kind, language)),
        None => name.to_owned(),
    };
    let id = name.replace(|letter: char| !letter.is_alphanumeric(), "_");
    format!("{id}[{}]", label(&[title]))
}

/// Returns a label with the first few resources of a controller.
fn resources_label(resources: &BTreeSet<String>) -> String {
    let mut names: Vec<&str> = resources.iter().map(String::as_str).take(RESOURCES_MAX).collect();
    if resources.len() > RESOURCES_MAX {
        names.push("…");
    }
    let lines: Vec<_> = names.chunks(RESOURCES_PER_LINE).map(|line| line.join(", ")).collect();
    label(&lines)
}

/// Draws the stages of a request. The results of a stage label the edge to the next one.
pub fn of_request((request, stages): (String, RequestStages), language: Language) -> Diagram {
    let mut source = format!("flowchart TB\n  request[{}] --> stage0\n", label(&[request]));
    for (index, (name, results)) in stages.iter().enumerate() {
        let lines: Vec<_> =
            [name].into_iter().chain(results).map(|text| text.for_language(language)).collect();
        let next = index + 1;
        if next < stages.len() {
            source +=
                &format!("  stage{index}[{}] -->|{}| stage{next}\n", label(&lines[..1]), label(&lines[1..]));
        } else {
            source += &format!("  stage{index}[{}]\n", label(&[lines.join(" ")]));
        }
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
