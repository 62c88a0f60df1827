//! The data of the directive `{{drills}}`: the drills that a reader can draw, and the page that all of them share.

use std::collections::BTreeMap;

use labkit_lab::drills::Catalogue;
use labkit_lab::page::{Kind, Page, Reader};
use labkit_lab::translations::choose;
use serde::Serialize;

use crate::Language;

/// The page draws from the numbers up to this one. A reader can enter any other.
const NUMBER_MAX: u32 = 999;

#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct DrillsPage {
    /// JSON: the numbers of the drills by topic and level.
    numbers: String,
    text: String,
}

impl DrillsPage {
    pub(crate) fn new(catalogue: &Catalogue, language: Language) -> DrillsPage {
        let mut numbers: BTreeMap<&str, BTreeMap<usize, Vec<u32>>> = BTreeMap::new();
        for drill in (1..=NUMBER_MAX).map(|number| catalogue.draw(number)) {
            for (_, cause) in drill.causes {
                numbers.entry(&cause.topic).or_default().entry(drill.level).or_default().push(drill.number);
            }
        }
        let readme = choose(&catalogue.readme, language).map(|(_, readme)| readme);
        let blocks =
            Page::parse(readme.map_or("", String::as_str)).blocks_for(Reader::Terminal { commands: false });
        let text = blocks.into_iter().map(|block| match block.kind {
            // The title becomes the heading of a section.
            Kind::Heading { level: 1, text } => format!("## {text}\n"),
            Kind::Directive(_) => "\n".to_owned(),
            _ => block.source.into_owned(),
        });
        let text = text.collect();
        DrillsPage { numbers: serde_json::json!(numbers).to_string(), text }
    }
}
