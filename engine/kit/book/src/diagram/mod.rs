//! Draws diagrams as SVG while the book is built, so that a page needs no script for them.
//!
//! - `sequence`: a sequence diagram, from a run or from Mermaid's syntax. `lifelines` draws it.
//! - `flowchart`: parses and draws a flowchart. `layers` places its nodes. `writes`: the flowcharts of a run.
//! - `svg`: shapes and text. `book/theme/picture/diagram.css` has their colours.
//!
//! Only the common subset of Mermaid's syntax is understood. The browser draws all other diagrams with Mermaid itself.

mod flowchart;
mod layers;
mod lifelines;
mod sequence;
mod svg;
pub mod writes;

use labkit_reports::picture::Picture;
use labkit_text::text;
use serde::Serialize;

use crate::Language;
use flowchart::Direction;
use sequence::Sequence;

/// The data for the template `diagram`.
#[derive(Debug, Serialize)]
pub struct Diagram {
    /// `None` if the source needs Mermaid.
    pub svg: Option<String>,
    /// The diagram in Mermaid's syntax.
    pub mermaid: String,
    /// For a run, the number of messages that are shown and of all messages.
    pub counts: Option<[usize; 2]>,
}

impl Diagram {
    pub fn of_picture(picture: &Picture, language: Language) -> Diagram {
        let sequence = Sequence::of_picture(picture, language);
        Diagram {
            svg: Some(sequence_svg(&sequence, language)),
            mermaid: sequence.to_mermaid(),
            counts: Some([picture.shown, picture.messages]),
        }
    }

    pub fn of_mermaid(source: &str, language: Language) -> Diagram {
        let mut lines = source.lines().map(str::trim).filter(|line| !line.is_empty());
        let header: Vec<&str> = lines.next().unwrap_or_default().split_whitespace().collect();
        let lines = lines.filter(|line| !line.starts_with("%% "));
        let svg = match header[..] {
            ["sequenceDiagram"] => Sequence::parse(lines).map(|sequence| sequence_svg(&sequence, language)),
            ["flowchart" | "graph", direction @ ("LR" | "TB" | "TD")] => {
                let direction = if direction == "LR" { Direction::Right } else { Direction::Down };
                flowchart::draw(lines, direction)
                    .map(|svg| svg.finish(text!("Flowchart. Its text follows.").for_language(language)))
            }
            _ => None,
        };
        Diagram { svg, mermaid: source.to_owned(), counts: None }
    }
}

fn sequence_svg(sequence: &Sequence, language: Language) -> String {
    lifelines::draw(sequence).finish(text!("Sequence diagram. Its text follows.").for_language(language))
}

/// Splits a label of Mermaid into its lines. Returns `None` if it contains other markup.
fn label_lines(label: &str) -> Option<Vec<String>> {
    let label = label.trim();
    let label = label.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or(label);
    let label = label.replace("<br/>", "\n").replace("<br />", "\n").replace("<br>", "\n");
    let has_markup = label.contains(['<', ';', '`', '\\']) || label.contains("fa:") || label.contains("$$");
    (!has_markup).then(|| label.lines().map(|line| line.trim().to_owned()).collect())
}

/// Returns the name of a kind of component, such as `apiServer`.
pub(crate) fn component(kind: &str, language: Language) -> String {
    let name = match kind {
        "apiServer" => text!("API server"),
        "controllerManager" => text!("controller manager"),
        "scheduler" => text!("scheduler"),
        "cloudControllerManager" => text!("cloud controller manager"),
        "program" => text!("program", context = "component"),
        "cloud" => text!("cloud"),
        "nodes" => text!("worker node"),
        other => other.into(),
    };
    name.in_language(language)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::disk::list_files;

    fn svg(source: &str) -> Option<String> {
        Diagram::of_mermaid(source, Language::En).svg
    }

    #[test]
    fn no_page_of_the_book_needs_mermaid() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
        let mut drawn = 0;
        let files = ["book/src", "labs"].into_iter().flat_map(|folder| {
            let folder = root.join(folder);
            list_files(&folder).unwrap().into_iter().map(move |path| folder.join(path))
        });
        for path in files.filter(|path| path.extension().is_some_and(|extension| extension == "md")) {
            let text = std::fs::read_to_string(&path).unwrap();
            let page = labkit_course::page::Page::parse(&text);
            for (_, source) in page.fenced_code().filter(|(language, _)| *language == "mermaid") {
                assert!(svg(source).is_some(), "{}:\n{source}", path.display());
                drawn += 1;
            }
        }
        assert!(drawn > 20, "{drawn}");
    }

    #[test]
    fn other_syntax_is_left_to_mermaid() {
        for source in [
            "pie\n\"a\": 1",
            "sequenceDiagram\nloop daily\na->>b: hello\nend",
            "sequenceDiagram\na->>+b: hello",
            "sequenceDiagram",
            "flowchart LR\na --> b\nstyle a fill:red",
            "flowchart LR\na((circle)) --> b",
            "flowchart LR\na[<b>bold</b>] --> b",
            "flowchart LR\na --> a",
            "flowchart LR\nsubgraph one\na\nend\none --> b",
            "flowchart LR\na --> b --> c\nsubgraph ends\na\nc\nend",
            "%%{init: {}}%%\nflowchart LR\na --> b",
        ] {
            assert_eq!(svg(source), None, "{source}");
        }
    }
}
