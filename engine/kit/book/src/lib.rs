//! Builds the course as a book with mdBook, in each of its languages. Results, diagrams and timelines come from graded
//! runs.
//!
//! - `audience`: the readers of a book, and the course that they get.
//! - `runs`: the runs of the reference solutions.
//! - `page`: types for the templates, in one language. `from_lab` creates them from the lab engine's types.
//! - `directive`: expands `{{task ID}}` and other directives with the `templates` from `book/templates`.
//! - `figure`: the player or the diagram of a run. `diagram` draws diagrams as SVG, and `timeline` lists the messages.
//! - `schema`: reference tables for lab files, from their JSON schemas. `commands`: those for the commands, from clap.
//! - `plain`: formats titles and hints. `emoji`: names such as `:bulb:`.
//! - `glossary` links terms to their explanation, and `lab_numbers` links the numbers of labs to their pages.
//! - `search`: the text of each section, for the search dialog.
//! - `links`: copies the files that pages link to.
//! - `chapters`: completes the book in one language. `custom_course` adapts it to a course other than labkit's own.
//! - `site`: writes the books of all languages, and `assets` the scripts that they share. `disk` handles the files.
//! - `sources`: identifies the chapters and the theme.
//! - `redirects`: keeps the addresses of released books working.
//! - `playable`: adds the engine, with which labs run in a browser.
//! - `preprocess`: the preprocessor for plain mdBook.
//!
//! Invariants: the built book needs no network. The same reports give the same pages. This crate hides nothing: the
//! students' book is built from their copy of the course.

mod assets;
mod audience;
mod chapters;
mod commands;
mod custom_course;
mod diagram;
mod directive;
mod disk;
mod drills;
mod emoji;
mod error;
mod exam;
mod figure;
mod from_lab;
mod glossary;
mod kubectl;
mod lab_numbers;
mod links;
mod page;
mod plain;
mod playable;
mod preprocess;
mod redirects;
mod runs;
#[cfg(test)]
mod sample;
mod schema;
mod search;
mod site;
mod sources;
mod templates;
mod timeline;

#[cfg(test)]
use labkit_test_translations as _;

use std::path::PathBuf;

use labkit_reports::picture::Excerpt;
use labkit_reports::report::Report;
use labkit_text::Language;
use serde::Serialize;

use from_lab::BookInput;

pub use assets::has_theme;
pub use audience::{Audience, WholeCourse};
pub use error::BookError;
pub use playable::Engine;
pub use preprocess::{root, supports};
pub use runs::{ReferenceRun, Runs};
pub use site::{FILE_LIST, Site};
pub use sources::source_digests;

/// Options for building a book.
pub struct BuildOptions<'a> {
    /// Folder with `book.toml`.
    pub root: PathBuf,
    /// Output folder. It must be missing, empty, or contain an earlier book.
    pub out: PathBuf,
    pub audience: Audience<'a>,
    /// Whether the book begins with the pages beside `course.yaml`, and has only those chapters at `root` that students
    /// need. Otherwise it has all chapters, as for labkit's own course.
    pub is_custom_course: bool,
    /// Without an engine, labs run only with `labkit book serve`.
    pub engine: Option<Engine>,
    pub runs: &'a Runs,
    pub program: Program<'a>,
}

/// Returns labkit's commands with their help in a language.
pub type Program<'a> = &'a dyn Fn(Language) -> clap::Command;

/// Builds the book in all languages of the course. In `out`, it changes only files that labkit wrote.
/// Its `index.html` links to all languages.
pub fn build(options: BuildOptions<'_>) -> Result<Site, BookError> {
    let BuildOptions { audience, is_custom_course, runs, program, .. } = options;
    let input = BookInput::new(audience, is_custom_course, runs, program);
    let is_authored = |language: &Language| options.root.join("src").join(language.code()).is_dir();
    let languages = audience.languages();
    let contents = |language: &Language| {
        let candidates = [*language, Language::En].into_iter().chain(languages.iter().copied());
        let authored: Vec<Language> = candidates.chain(Language::built_in()).filter(is_authored).collect();
        let chapters_in = language.closest(authored.iter().copied()).or(authored.first().copied());
        from_lab::contents(&input, *language, chapters_in.unwrap_or(*language), &languages)
    };
    site::build(
        &options.root,
        &options.out,
        languages.iter().map(contents).collect(),
        options.engine.as_ref(),
    )
}

/// Expands the pages of a course as [`build`] does, but without runs, and writes nothing.
pub fn check(audience: Audience<'_>, is_custom_course: bool, program: Program<'_>) -> Result<(), BookError> {
    let runs = Runs::default();
    let input = BookInput::new(audience, is_custom_course, &runs, program);
    let languages = audience.languages();
    for language in &languages {
        let mistakes = chapters::mistakes(&from_lab::contents(&input, *language, *language, &languages));
        if !mistakes.is_empty() {
            return Err(BookError::Directives(mistakes));
        }
    }
    Ok(())
}

/// Formats a run as a sequence diagram in Mermaid's syntax.
pub fn diagram_of_run(report: &Report, language: Language) -> String {
    figure::diagram_of_report(&Excerpt::of_report(report), language).mermaid
}

/// The data for the template `run`.
#[derive(Serialize)]
struct StandalonePage<'a> {
    language: &'a str,
    title: &'a str,
    style: String,
    run: timeline::Timeline,
    diagram: diagram::Diagram,
}

/// Formats a run as a single HTML page with its diagram and a timeline that can be filtered.
pub fn page_of_run(report: &Report, language: Language) -> String {
    let excerpt = Excerpt::of_report(report);
    let templates = templates::Templates::new(language);
    let styles = [
        include_str!("../../../../book/theme/picture/standalone.css"),
        include_str!("../../../../book/theme/picture/diagram.css"),
    ];
    let page = StandalonePage {
        language: language.code(),
        title: report.title.for_language(language),
        style: styles.concat(),
        run: timeline::timeline(&excerpt, templates.language),
        diagram: figure::diagram_of_report(&excerpt, templates.language),
    };
    templates.render("run", &page)
}

/// Handles the input that mdBook sends to `labkit book preprocess`. Returns the completed book as JSON.
pub fn preprocess(
    input: &str,
    audience: Audience<'_>,
    runs: &Runs,
    program: Program<'_>,
) -> Result<String, BookError> {
    let is_custom_course = false;
    let book_input = BookInput::new(audience, is_custom_course, runs, program);
    preprocess::process(input, |language| {
        from_lab::contents(&book_input, language, language, &audience.languages())
    })
}
