//! A finding as Markdown: its sentences, a table of its facts, and a list with the rest.

use labkit_text::{Language, Text, text};

use super::terminal::{cause, file, look, more, your_work};
use super::{Datum, Finding};
use crate::markdown_text::{code, escaped};

impl Finding {
    /// Formats the finding. The result ends within a list, which the caller may continue.
    pub(crate) fn to_markdown(&self, language: Language) -> String {
        let prose = |text: &Text| escaped(text.for_language(language));
        let mut blocks: Vec<String> = self.says.iter().chain(&self.context).map(prose).collect();
        if !self.subjects.is_empty() {
            blocks.push(self.table(language));
        }
        if self.omitted > 0 {
            blocks.push(prose(&more(self.omitted)));
        }
        blocks.extend(self.notes.iter().map(prose));
        if !self.work.is_empty() {
            blocks.extend([prose(&your_work()), self.table_of_work(language)]);
        }
        let mut markdown: String = blocks.iter().map(|block| format!("{block}\n\n")).collect();
        let mut add_item =
            |label: Text, value: String| markdown += &format!("- {}: {value}\n", prose(&label));
        if let Some(text) = &self.cause {
            add_item(cause(), prose(text));
        }
        for place in &self.places {
            add_item(file(), code(place));
        }
        if let Some(command) = &self.command {
            add_item(look(), code(command));
        }
        markdown
    }

    fn table(&self, language: Language) -> String {
        let prose = |text: &Text| escaped(text.for_language(language));
        let cell = |datum: &Datum| cell(datum, language);
        let mut rows = vec![
            format!("| | | {} | {} |", prose(&text!("found")), prose(&text!("wanted"))),
            "|---|---|---|---|".to_owned(),
        ];
        for subject in &self.subjects {
            let mut name = prose(&subject.name);
            for fact in &subject.facts {
                let wanted = fact.wanted.as_ref().map_or_else(String::new, cell);
                rows.push(format!("| {name} | {} | {} | {wanted} |", prose(&fact.label), cell(&fact.found)));
                name.clear();
            }
        }
        rows.join("\n")
    }

    fn table_of_work(&self, language: Language) -> String {
        let prose = |text: &Text| escaped(text.for_language(language));
        let mut rows = vec!["| | | |".to_owned(), "|---|---|---|".to_owned()];
        for subject in &self.work {
            let mut name = prose(&subject.name);
            if subject.facts.is_empty() {
                rows.push(format!("| {name} | | |"));
            }
            for fact in &subject.facts {
                rows.push(format!("| {name} | {} | {} |", prose(&fact.label), cell(&fact.found, language)));
                name.clear();
            }
        }
        rows.join("\n")
    }
}

fn cell(datum: &Datum, language: Language) -> String {
    match datum {
        // A bar ends a cell even within code.
        Datum::Literal(literal) => code(&literal.text).replace('|', "\\|"),
        other => escaped(other.text().for_language(language)),
    }
}
