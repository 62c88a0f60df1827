//! Builds the course as a book with mdBook, in each of its languages. Results, diagrams and timelines come from graded
//! runs.
//!
//! - `page`: types for the templates, in one language. `from_lab` creates them from the lab engine's types.
//! - `directive`: expands `{{task ID}}` and other directives with the `templates` from `book/templates`.
//! - `figure`: the player or the diagram of a run. `diagram` draws diagrams as SVG, and `timeline` lists the messages.
//! - `schema`: reference tables for lab files, from their JSON schemas. `commands`: those for the commands, from clap.
//! - `plain`: formats titles and hints.
//! - `glossary` links terms to their explanation, and `lab_numbers` links the numbers of labs to their pages.
//! - `search`: the text of each section, for the search dialog.
//! - `links`: copies the files that pages link to.
//! - `chapters`: completes the book in one language. `custom_course` adapts it to a course other than labkit's own.
//! - `site`: writes the books of all languages, and `assets` the scripts that they share. `disk` handles the files.
//! - `redirects`: keeps the addresses of released books working.
//! - `playable`: adds the engine, with which labs run in a browser.
//! - `preprocess`: the preprocessor for plain mdBook.
//!
//! Invariants: the built book needs no network. The same reports give the same pages.

mod assets;
mod chapters;
mod commands;
mod custom_course;
mod diagram;
mod directive;
mod disk;
mod drills;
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
#[cfg(test)]
mod sample;
mod schema;
mod search;
mod site;
mod templates;
mod timeline;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use labkit_course::page::Reader;
use labkit_course::{Files, LoadedCourse, MemoryFiles, Page};
use labkit_reports::picture::Excerpt;
use labkit_reports::report::Report;
use labkit_text::Language;
use serde::Serialize;

use from_lab::BookInput;

pub use assets::has_theme;
pub use error::BookError;
pub use playable::Engine;
pub use preprocess::{root, supports};
pub use site::FILE_LIST;

/// The readers of a book.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    Everyone,
    /// The book has no results of reference runs, solutions, speaker notes or pages for lecturers.
    Students,
}

impl Audience {
    fn reader(self) -> Reader {
        if self == Audience::Students { Reader::StudentBook } else { Reader::Book }
    }
}

/// Options for building a book.
pub struct BuildOptions<'a> {
    /// Folder with `book.toml`.
    pub root: PathBuf,
    /// Output folder. It must be missing, empty, or contain an earlier book.
    pub out: PathBuf,
    pub course: &'a LoadedCourse,
    /// The course's files. Pictures and data that its pages link to are copied into the book.
    pub files: &'a dyn Files,
    /// Pages written by the author of a course. If set, only the chapters at `root` that students need are included.
    /// `None` for labkit's own course, which uses all of them.
    pub pages: Option<Vec<Page>>,
    pub audience: Audience,
    /// Without an engine, labs run only with `labkit book serve`.
    pub engine: Option<Engine>,
    /// Runs of the reference solutions, by lab name. The page of a lab without a run says so.
    pub runs: BTreeMap<String, ReferenceRun>,
    pub program: Program<'a>,
}

/// Returns labkit's commands with their help in a language.
pub type Program<'a> = &'a dyn Fn(Language) -> clap::Command;

/// The run of a lab's reference solution.
#[derive(Debug, Clone)]
pub struct ReferenceRun {
    pub report: Report,
    pub excerpt: Arc<Excerpt>,
}

/// Builds the book in all languages of the course. In `out`, it changes only files that labkit wrote.
/// Returns the start page, which links to all languages.
pub fn build(options: BuildOptions<'_>) -> Result<PathBuf, BookError> {
    let BuildOptions { course, files, runs, .. } = &options;
    let input = BookInput {
        course,
        files: *files,
        pages: options.pages.as_deref(),
        runs,
        audience: options.audience,
        program: options.program,
    };
    let is_authored = |language: &Language| options.root.join("src").join(language.code()).is_dir();
    let languages = course.languages();
    let contents = |language: &Language| {
        let candidates = [*language, Language::En].into_iter().chain(languages.iter().copied());
        let authored: Vec<Language> = candidates.chain(Language::built_in()).filter(is_authored).collect();
        let chapters_in = language.closest(authored.iter().copied()).or(authored.first().copied());
        from_lab::contents(input, *language, chapters_in.unwrap_or(*language), &languages)
    };
    site::build(
        &options.root,
        &options.out,
        languages.iter().map(contents).collect(),
        options.engine.as_ref(),
    )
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
    course: &LoadedCourse,
    runs: &BTreeMap<String, ReferenceRun>,
    program: Program<'_>,
) -> Result<String, BookError> {
    // mdBook empties the output folder after its preprocessors have run, so linked files cannot be copied here.
    let book_input = BookInput {
        course,
        files: &MemoryFiles::default(),
        pages: None,
        runs,
        audience: Audience::Everyone,
        program,
    };
    preprocess::process(input, |language| {
        from_lab::contents(book_input, language, language, &course.languages())
    })
}
