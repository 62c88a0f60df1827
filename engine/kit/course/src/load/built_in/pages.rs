//! Adapts a built-in page to a course: its title, its tasks, the instructor's texts, and what it says about other labs.

use labkit_api::json::list;
use labkit_checks::YOUR_TURN;
use labkit_text::{Language, Text, text};
use serde_json::Value;

use super::definition::left_out;
use super::{CourseFiles, ReferredLab, definition_in, text_of};
use crate::page::{Block, Directive, Kind, Page, Renamed, renumber, up_to_next_section, without_title};
use crate::source::Files;

impl CourseFiles {
    /// Returns the built-in languages and those of the instructor's texts, possibly with duplicates.
    pub(super) fn page_languages(&self, lab: &ReferredLab) -> impl Iterator<Item = Language> + use<> {
        let texts = [&lab.entry.title, &lab.entry.before, &lab.entry.after].into_iter().flatten();
        let languages: Vec<Language> = Language::built_in().chain(texts.flat_map(Text::languages)).collect();
        languages.into_iter()
    }

    /// Returns the README of a built-in lab, with the title, the tasks and the texts of its entry.
    pub(super) fn lab_page(&self, lab: &ReferredLab, language: Language) -> String {
        let entry = &lab.entry;
        let original = lab.original(&self.built_in);
        let exists = |language: &Language| original.read(&language.markdown_file("README")).is_ok();
        let written_in = language.closest(Language::built_in().filter(exists)).unwrap_or(Language::En);
        let text = text_of(original, &written_in.markdown_file("README"));
        let text = self.adapt(&without_tasks(&text, &entry.tasks), written_in, entry.name());
        let page = Page::parse(&text);
        let (heading, body) =
            text.split_at(without_title(&page.blocks).first().map_or(0, |block| block.start));
        let mut parts = vec![match &entry.title {
            Some(title) => format!("# {}", title.for_language(language)),
            None => heading.to_owned(),
        }];
        parts.extend(entry.before.iter().map(|text| from_course_folder(text.for_language(language))));
        parts.push(body.to_owned());
        if let Some(after) = entry.after.as_ref().map(|text| text.for_language(language)) {
            // Without a heading, the text would be folded away with the lab's last section.
            if !after.trim_start().starts_with("## ") {
                parts.push(format!("## {}", text!("From your instructor").for_language(language)));
            }
            parts.push(from_course_folder(after));
        }
        parts.iter().map(|part| part.trim_matches('\n')).collect::<Vec<_>>().join("\n\n") + "\n"
    }

    /// Renumbers the labs that a page mentions, and replaces the figures of runs that the course lacks. `lab_name` is the
    /// page's lab, and empty for a chapter.
    pub(super) fn adapt(&self, text: &str, language: Language, lab_name: &str) -> String {
        let source = |block: &Block<'_>| match block.directive() {
            Some(Directive::Figure { lab, options, .. })
                if !self.has_run(lab.unwrap_or(lab_name), options) =>
            {
                let note = text!("This figure is omitted, because its task is not part of this course.");
                format!("*{}*\n", note.for_language(language))
            }
            _ => block.source.to_string(),
        };
        let text: String = Page::parse(text).blocks.iter().map(source).collect();
        self.renumbered(&text, language)
    }

    /// Gives the labs that a page mentions their numbers in this course, or their titles if it lacks them.
    pub(super) fn renumbered(&self, text: &str, language: Language) -> String {
        renumber(text, |number| match self.built_in.name_of(number).and_then(|name| self.number(name)) {
            Some(here) => Some(Renamed::Number(here.clone())),
            None => self.built_in.quoted_title(number, language).map(Renamed::Title),
        })
    }

    /// Whether the course has the part of a lab that a figure with these options shows.
    fn has_run(&self, name: &str, options: &str) -> bool {
        let Some(lab) = self.resolved.labs.get(name) else { return false };
        if lab.entry.tasks.is_empty() {
            return true;
        }
        let definition = definition_in(lab.original(&self.built_in), "");
        let option = |name: &str| options.split_whitespace().find_map(|option| option.strip_prefix(name));
        let is_shown = |task: &Value| match (option("task="), option("check=")) {
            (Some(id), _) => task["id"] == id,
            (None, Some(id)) => list(task, "checks").iter().any(|check| check["id"] == id),
            (None, None) => task["id"] != YOUR_TURN,
        };
        !left_out(&definition, &lab.entry).iter().any(is_shown)
    }
}

/// Removes the tasks that follow those in `kept`, unless it is empty.
fn without_tasks(text: &str, kept: &[String]) -> String {
    if kept.is_empty() {
        return text.to_owned();
    }
    let blocks = Page::parse(text).blocks;
    let is_left_out = |id: &str| kept.iter().all(|task| task != id);
    let is_cut = |block: &Block<'_>| block.task().is_some_and(is_left_out);
    let (Some(first), Some(last)) = (blocks.iter().position(is_cut), blocks.iter().rposition(is_cut)) else {
        return text.to_owned();
    };
    let rest = up_to_next_section(&blocks[last..]).iter();
    let end = last + rest.take_while(|block| block.kind != Kind::Directive(Directive::Results)).count();
    blocks[..first].iter().chain(&blocks[end..]).map(|block| &*block.source).collect()
}

/// Adjusts the links of a text in `course.yaml` for a page in `builtin/LAB/`.
fn from_course_folder(text: &str) -> String {
    let mut changed = text.to_owned();
    for link in Page::parse(text).links.iter().rev().filter(|link| link.file().is_some()) {
        changed.insert_str(link.span.start, "../../");
    }
    changed
}
