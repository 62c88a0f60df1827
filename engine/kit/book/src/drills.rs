//! The data of the directive `{{drills}}`: the drills that a reader can draw, and the text of each application.

use labkit_course::drills::{Catalogue, Drill, Drills};
use labkit_course::page::{Directive, Kind, Page, Reader};
use labkit_course::translations::choose;
use serde::Serialize;

use crate::Language;
use crate::directive::{DETAILS_END, runbook_start};

#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct DrillsPage {
    /// A list of [`Application`] as JSON, for the page's script.
    applications: String,
    tickets: Vec<Ticket>,
    has_exam: bool,
}

/// The README of an application.
#[derive(Debug, Clone, PartialEq, Serialize)]
struct Ticket {
    application: String,
    text: String,
}

impl DrillsPage {
    pub(crate) fn new(drills: &Drills, language: Language) -> DrillsPage {
        let applications: Vec<Application<'_>> =
            drills.catalogues.iter().map(|catalogue| application(catalogue, language)).collect();
        DrillsPage {
            applications: serde_json::to_string(&applications).expect("applications are plain data"),
            tickets: drills.catalogues.iter().map(|catalogue| ticket(catalogue, language)).collect(),
            has_exam: drills.exam.is_some(),
        }
    }
}

/// The counterpart of `Application` in `drills.js`.
#[derive(Serialize)]
struct Application<'a> {
    name: &'a str,
    title: String,
    /// The topic of each cause.
    topics: Vec<&'a str>,
    /// One [`row`] for each drill.
    drills: Vec<Vec<usize>>,
}

fn application(catalogue: &Catalogue, language: Language) -> Application<'_> {
    Application {
        name: &catalogue.application,
        title: catalogue.title.in_language(language),
        topics: catalogue.causes.values().map(|cause| cause.topic.as_str()).collect(),
        drills: catalogue.pool().map(|drill| row(catalogue, &drill)).collect(),
    }
}

/// The level of a drill, followed by the indexes of its causes in the catalogue.
fn row(catalogue: &Catalogue, drill: &Drill<'_>) -> Vec<usize> {
    let mut row = vec![drill.level];
    for (name, _) in &drill.causes {
        row.push(catalogue.causes.keys().take_while(|earlier| earlier != name).count());
    }
    row
}

/// Converts the README of an application to a section of the page, with its runbooks collapsed.
fn ticket(catalogue: &Catalogue, language: Language) -> Ticket {
    let readme = choose(&catalogue.readme, language).map(|(_, readme)| readme);
    let blocks =
        Page::parse(readme.map_or("", String::as_str)).blocks_for(Reader::Terminal { commands: false });
    let mut text = String::new();
    // The offsets at which the open runbooks end.
    let mut open = Vec::new();
    for block in blocks {
        while open.pop_if(|end| *end <= block.start).is_some() {
            text += DETAILS_END;
        }
        text += &match block.kind {
            // The title becomes the heading of a section.
            Kind::Heading { level: 1, text } => format!("## {text}\n"),
            Kind::Directive(Directive::Runbook) => {
                open.push(block.scope.end);
                format!("\n{}\n\n", runbook_start(language))
            }
            Kind::Directive(_) => "\n".to_owned(),
            _ => block.source.into_owned(),
        };
    }
    text += &DETAILS_END.repeat(open.len());
    // The page replaces these placeholders with the values of the running drill.
    for name in catalogue.variants() {
        text = text.replace(&format!("${{{name}}}"), &name.to_uppercase());
    }
    Ticket { application: catalogue.application.clone(), text }
}
