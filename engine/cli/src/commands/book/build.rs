//! Grades a course's solutions, writes its books, and reports the result.

use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use labkit_book::{Audience, BookError};
use labkit_commands::solutions::{self, SolutionSummary};
use labkit_course::LabEntry;
use labkit_handout::Solutions;
use labkit_local::course_files::report_withheld;
use labkit_local::storage::files::folder_failure;
use labkit_reports::report::Report;
use labkit_screen::{Failure, Screen};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::input::{BookInput, WrittenBook, command_line};
use super::runs::{Patience, grade_solutions};
use super::source::BookSource;
use super::{BookArguments, earlier, module};
use crate::arguments::Global;
use crate::cache;
use crate::commands::grade::INTERRUPTED;
use crate::progress_bar::Progress;

/// A book that has been written.
pub(super) struct BuiltBook {
    pub out: PathBuf,
    pub summary: Summary,
    /// The digest of its files, if they stay as they are until the course or the chapters change.
    pub lasting_digest: Option<String>,
    /// The names of the labs whose solutions have not been graded.
    pub pending: Vec<String>,
    /// The exams and the unreleased labs that a book for students omits.
    withheld: Vec<LabEntry>,
    /// Set by Ctrl-C or SIGTERM.
    pub interrupted: Arc<AtomicBool>,
    /// The errors in solutions. The pages of their labs show no run.
    pub invalid: Option<Failure>,
}

/// What a build reports.
#[derive(Serialize, Deserialize)]
pub(super) struct Summary {
    pub has_engine: bool,
    pub reports: Vec<Report>,
    /// The names of all labs, including those without a solution.
    pub labs: Vec<String>,
    pub warnings: Vec<Text>,
}

/// The books that a command writes.
#[derive(Debug, Clone, Copy)]
pub(super) enum Books<'a> {
    Students(Solutions),
    Lecturer,
    /// The students' book, and the lecturer's in this further folder.
    Both(&'a Path),
}

/// Grades the solutions that are not in the cache, and writes the books. `hold_interrupts` is called before the first write.
pub(super) fn build(
    screen: &Screen,
    source: &BookSource,
    arguments: &BookArguments,
    books: Books<'_>,
    patience: Patience<'_>,
    hold_interrupts: &dyn Fn() -> Result<Arc<AtomicBool>, Failure>,
) -> Result<BuiltBook, Failure> {
    let module = module::find(arguments.engine.as_deref())?;
    let input = BookInput::load(screen, source)?;
    let copy = match books {
        Books::Students(solutions) => Some(input.for_students(solutions)?),
        Books::Both(_) => Some(input.for_students(Solutions::AsDeclared)?),
        Books::Lecturer => None,
    };
    let whole = Audience::Lecturer(input.whole());
    let audience = copy.as_ref().map_or(whole, Audience::Students);
    warn_of_missing_engine(screen, module.is_some());
    let labs = input.labs_of(if let Books::Both(_) = books { whole } else { audience });
    let names = labs.iter().map(|(_, lab)| lab.name().to_owned()).collect();
    let runs = grade_solutions(screen, labs, &cache::open(), patience);
    let out = arguments.out(source, books)?;
    let interrupted = hold_interrupts()?;
    earlier::convert(screen, &out)?;
    let progress = Progress::spinning(screen);
    progress.set_message(text!("writing the book"));
    let writer = input.writer(screen, module.as_deref(), &runs);
    let written = match (books, &copy) {
        (Books::Both(folder), Some(copy)) => std::thread::scope(|scope| {
            let for_students = scope.spawn(|| writer.write(Audience::Students(copy), &out));
            let for_lecturer = writer.write(whole, folder);
            for_lecturer.and(for_students.join().unwrap_or_else(|panic| resume_unwind(panic)))
        }),
        _ => writer.write(audience, &out),
    };
    drop(progress);
    if interrupted.load(Ordering::Relaxed) {
        // The folder contains a complete book: the new one, or the previous one.
        std::process::exit(INTERRUPTED);
    }
    let WrittenBook { site, warnings } = written.map_err(failure)?;
    let summary = Summary {
        has_engine: module.is_some(),
        reports: runs.finished.into_iter().map(|run| run.report).collect(),
        labs: names,
        warnings: [input.warnings.as_slice(), &warnings].concat(),
    };
    let invalid = input.require_submissions().err();
    let has_bugs = summary.reports.iter().any(|report| !report.bugs.is_empty());
    let lasts = site.has_known_inputs && runs.pending.is_empty() && invalid.is_none() && !has_bugs;
    Ok(BuiltBook {
        lasting_digest: lasts.then_some(site.digest),
        pending: runs.pending,
        interrupted,
        invalid,
        ..BuiltBook::new(source, books, out, summary)
    })
}

pub(super) fn warn_of_missing_engine(screen: &Screen, has_engine: bool) {
    if !has_engine && !screen.json {
        screen.warn(text!("labs will run in this book only with labkit book serve; to add the engine for browsers, run ./scripts/install in labkit's repository"));
    }
}

/// Defers Ctrl-C and SIGTERM until the book is written, so that no half-written book remains.
pub(super) fn hold_interrupts() -> Result<Arc<AtomicBool>, Failure> {
    let interrupted = Arc::new(AtomicBool::new(false));
    for signal in [signal_hook::consts::SIGINT, signal_hook::consts::SIGTERM] {
        signal_hook::flag::register(signal, interrupted.clone())
            .map_err(|error| Failure::failed(text!("cannot listen for signals: {error}")))?;
    }
    Ok(interrupted)
}

/// For `labkit lint`: fails if the book of an author's course would not build.
pub fn check(screen: &Screen, global: &Global) -> Result<(), Failure> {
    let source = BookSource::find(global)?;
    // labkit's own tests build the book of its course.
    if source.pages()?.is_none() {
        return Ok(());
    }
    let input = BookInput::load_quietly(&source)?;
    let for_students = input.for_students(Solutions::AsDeclared)?;
    for audience in [Audience::Lecturer(input.whole()), Audience::Students(&for_students)] {
        labkit_book::check(audience, true, &|language| command_line(screen, language)).map_err(failure)?;
    }
    Ok(())
}

pub(super) fn failure(error: BookError) -> Failure {
    let message = error.message();
    match error {
        BookError::Output(error) => folder_failure(error),
        BookError::Directives(_) | BookError::Files(_) | BookError::Protocol(_) => Failure::usage(message),
        BookError::UnsupportedMdBook(_) => Failure::usage(message)
            .next(text!("install mdBook 0.5, or run labkit book build, which does not need mdBook")),
        BookError::MdBook(_) => Failure::failed(message),
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    index: &'a Path,
    has_engine: bool,
    labs: Vec<SolutionSummary<'a>>,
    withheld: Vec<&'a str>,
}

impl BuiltBook {
    /// Describes a book that has all runs, and no error.
    pub fn new(source: &BookSource, books: Books<'_>, out: PathBuf, summary: Summary) -> BuiltBook {
        BuiltBook {
            out,
            summary,
            lasting_digest: None,
            pending: Vec::new(),
            withheld: if let Books::Lecturer = books { Vec::new() } else { source.withheld() },
            interrupted: Arc::default(),
            invalid: None,
        }
    }

    pub fn show(&self, screen: &Screen) {
        let index = self.out.join("index.html");
        if let Some(failure) = &self.invalid {
            failure.report(&screen.with_json(false));
        }
        if screen.json {
            screen.print_json(&JsonOutput {
                index: &index,
                has_engine: self.summary.has_engine,
                labs: self.summary.reports.iter().map(SolutionSummary::of).collect(),
                withheld: self.withheld.iter().map(LabEntry::name).collect(),
            });
            return;
        }
        if self.pending.is_empty() {
            solutions::print_table(screen, &self.summary.reports);
        } else {
            screen.print_prose(text!(
                "Solutions that are still to be graded: {count}",
                count = self.pending.len()
            ));
        }
        report_withheld(screen, &self.withheld);
        let index = index.display();
        screen.print_prose(text!("The book is in {index}"));
    }
}
