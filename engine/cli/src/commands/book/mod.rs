//! `labkit book`: builds the course's book, serves it on a local port, and acts as an mdBook preprocessor.

mod access;
mod earlier;
mod edits;
mod engine;
mod input;
mod lecturer;
mod live;
pub(super) mod module;
mod relay;
mod runs;
mod serve;
mod socket;
mod source;
mod unchanged;

use std::io::{self, Read};
use std::panic::resume_unwind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::{Args, Subcommand};
use labkit_book::{Audience, BookError};
use labkit_commands::help::examples;
use labkit_commands::solutions::{self, SolutionSummary};
use labkit_course::LabEntry;
use labkit_files::Access;
use labkit_handout::Solutions;
use labkit_local::course_files::report_withheld;
use labkit_local::storage::files::{folder_failure, write_file};
use labkit_reports::report::Report;
use labkit_screen::{Exit, Failure, Outcome, Screen, cannot_write};
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use crate::arguments::Global;
use crate::cache;
use crate::commands::grade::INTERRUPTED;
use crate::commands::run::exit;
use crate::progress_bar::Progress;
use input::{BookInput, WrittenBook, command_line};
use runs::{Patience, grade_solutions};
use source::BookSource;
use unchanged::LastBuild;

#[derive(Debug, Subcommand)]
pub enum BookCommand {
    /// Grade the course and build the students' book.
    ///
    /// Grades each lab's reference solution and adds the diagrams and timelines from those runs to the book. The book has
    /// no exams, unreleased labs or notes for lecturers, and has solutions only if course.yaml says so. It works offline.
    #[command(after_help = examples(&["labkit book build --out ~/public/labkit", "labkit book build --lecturer"]))]
    Build(BookBuildArguments),
    /// Build the book and serve it on a local port.
    ///
    /// The printed address has a token. With it, you see the lecturer's book, and can work on a lab in its page, which
    /// starts or continues the lab on this computer. Without it, the server shows the students' book. When you save a file
    /// of your course, the book is built again and the page reloads.
    #[command(after_help = examples(&["labkit book serve --port 3000"]))]
    Serve(BookServeArguments),
    /// Act as an mdBook preprocessor, for `mdbook build book`.
    Preprocess(BookPreprocessArguments),
}

#[derive(Debug, Args)]
pub struct BookArguments {
    /// The folder to write the book to [default: target/book in a source checkout, otherwise labkit-book].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Leave out the solutions and their results, even if the course shows them to students.
    #[arg(long = "student")]
    pub without_solutions: bool,
    /// The engine with which labs run in the browser, as `./scripts/wasm build` writes it [default: the built-in one, if any].
    #[arg(long, value_name = "FILE")]
    pub engine: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct BookBuildArguments {
    #[command(flatten)]
    pub book: BookArguments,
    /// Build the whole book, with solutions, exams, unreleased labs and notes. Its default folder is target/lecturer-book
    /// or labkit-lecturer-book.
    #[arg(long, conflicts_with = "without_solutions")]
    pub lecturer: bool,
    /// For `labkit class serve`: unless few solutions have to be graded, grade none, and list their labs in this file.
    #[arg(long, value_name = "FILE", hide = true)]
    pub pending: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct BookServeArguments {
    #[command(flatten)]
    pub book: BookArguments,
    /// Port to listen on (127.0.0.1 only). Use 0 to pick a free port.
    #[arg(long, value_name = "PORT", default_value_t = 3000)]
    pub port: u16,
}

#[derive(Debug, Args)]
pub struct BookPreprocessArguments {
    /// Build the whole book, with solutions, exams, unreleased labs and notes.
    #[arg(long)]
    pub lecturer: bool,
    #[command(subcommand)]
    pub question: Option<PreprocessQuestion>,
}

/// The query that mdBook makes before it sends the book to the preprocessor.
#[derive(Debug, Subcommand)]
pub enum PreprocessQuestion {
    /// Check whether a renderer is supported, and report the result in the exit code.
    Supports { renderer: String },
}

pub fn run(screen: &Screen, global: &Global, command: BookCommand) -> Outcome {
    match command {
        BookCommand::Build(arguments) => build_once(screen, global, &arguments),
        BookCommand::Serve(arguments) => serve::run(screen, global, &arguments),
        BookCommand::Preprocess(arguments) => match arguments.question {
            Some(PreprocessQuestion::Supports { renderer }) => {
                Ok(if labkit_book::supports(&renderer) { Exit::Passed } else { Exit::Failed })
            }
            None => preprocess(screen, global, &arguments),
        },
    }
}

fn build_once(screen: &Screen, global: &Global, arguments: &BookBuildArguments) -> Outcome {
    let books = if arguments.lecturer {
        Books::Lecturer
    } else if arguments.book.without_solutions {
        Books::Students(Solutions::Never)
    } else {
        Books::Students(Solutions::AsDeclared)
    };
    let source = BookSource::find(global)?;
    let out = arguments.book.out(&source, books)?;
    let last_build = LastBuild::find(&source, books, &out, arguments.book.engine.as_deref());
    let built = match last_build.as_ref().and_then(LastBuild::summary) {
        Some(summary) => {
            summary.warnings.iter().for_each(|warning| screen.warn(warning.clone()));
            warn_of_missing_engine(screen, summary.has_engine);
            BuiltBook::new(&source, books, out, summary)
        }
        None => {
            let patience = if arguments.pending.is_some() { Patience::Few } else { Patience::All };
            let built = build(screen, &source, &arguments.book, books, patience, &hold_interrupts)?;
            if let Some((last_build, digest)) = last_build.zip(built.lasting_digest.clone()) {
                last_build.replace(digest, &built.summary);
            }
            built
        }
    };
    if let Some(list) = &arguments.pending {
        write_file(list, built.pending.join("\n"), Access::Usual)?;
    }
    built.show(screen);
    if !screen.json {
        screen.print_prose(if arguments.lecturer {
            text!("It has everything that students do not get, so keep it private.")
        } else {
            text!("It is the students' book. For the whole one, run labkit book build --lecturer.")
        });
        if !built.summary.has_engine {
            screen.print_prose(engine::missing_module());
        }
    }
    Ok(built.invalid.map_or_else(|| exit(&built.summary.reports), |failure| failure.exit))
}

impl BookArguments {
    /// Returns the absolute path of the book's folder.
    fn out(&self, source: &BookSource, books: Books<'_>) -> Result<PathBuf, Failure> {
        let out = self.out.clone().unwrap_or_else(|| source.default_out(matches!(books, Books::Lecturer)));
        std::path::absolute(&out).map_err(|error| cannot_write(&out, &error))
    }
}

/// A book that has been written.
struct BuiltBook {
    out: PathBuf,
    summary: Summary,
    /// The digest of its files, if they stay as they are until the course or the chapters change.
    lasting_digest: Option<String>,
    /// The names of the labs whose solutions have not been graded.
    pending: Vec<String>,
    /// The exams and the unreleased labs that a book for students omits.
    withheld: Vec<LabEntry>,
    /// Set by Ctrl-C or SIGTERM.
    interrupted: Arc<AtomicBool>,
    /// The errors in solutions. The pages of their labs show no run.
    invalid: Option<Failure>,
}

/// What a build reports.
#[derive(Serialize, Deserialize)]
struct Summary {
    has_engine: bool,
    reports: Vec<Report>,
    /// The names of all labs, including those without a solution.
    labs: Vec<String>,
    warnings: Vec<Text>,
}

/// The books that a command writes.
#[derive(Debug, Clone, Copy)]
enum Books<'a> {
    Students(Solutions),
    Lecturer,
    /// The students' book, and the lecturer's in this further folder.
    Both(&'a Path),
}

/// Grades the solutions that are not in the cache, and writes the books. `hold_interrupts` is called before the first write.
fn build(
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

fn warn_of_missing_engine(screen: &Screen, has_engine: bool) {
    if !has_engine && !screen.json {
        screen.warn(text!("labs will run in this book only with labkit book serve; to add the engine for browsers, run ./scripts/install in labkit's repository"));
    }
}

/// Defers Ctrl-C and SIGTERM until the book is written, so that no half-written book remains.
fn hold_interrupts() -> Result<Arc<AtomicBool>, Failure> {
    let interrupted = Arc::new(AtomicBool::new(false));
    for signal in [signal_hook::consts::SIGINT, signal_hook::consts::SIGTERM] {
        signal_hook::flag::register(signal, interrupted.clone())
            .map_err(|error| Failure::failed(text!("cannot listen for signals: {error}")))?;
    }
    Ok(interrupted)
}

fn failure(error: BookError) -> Failure {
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
    fn new(source: &BookSource, books: Books<'_>, out: PathBuf, summary: Summary) -> BuiltBook {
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

    fn show(&self, screen: &Screen) {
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

/// Completes the book that mdBook sends on stdin.
fn preprocess(screen: &Screen, global: &Global, arguments: &BookPreprocessArguments) -> Outcome {
    let mut input = String::new();
    io::stdin()
        .read_to_string(&mut input)
        .map_err(|error| Failure::usage(text!("cannot read stdin: {error}")))?;
    let root = labkit_book::root(&input).map_err(|error| match error {
        BookError::Protocol(_) => {
            failure(error).next(text!("this command is meant to be run by mdBook; try: mdbook build book"))
        }
        error => failure(error),
    })?;
    let course_beside_book =
        root.parent().map(|root| root.join("labs")).filter(|labs| labs.join("course.yaml").is_file());
    let global = Global { course: global.course.clone().or(course_beside_book), ..global.clone() };
    let source = BookSource::find(&global)?;
    let book = BookInput::load(screen, &source)?;
    book.require_submissions()?;
    let copy = if arguments.lecturer { None } else { Some(book.for_students(Solutions::AsDeclared)?) };
    let audience = copy.as_ref().map_or(Audience::Lecturer(book.whole()), Audience::Students);
    let labs = book.labs_of(audience);
    let runs = grade_solutions(&screen.with_json(true), labs, &cache::open(), Patience::All);
    let program = |language| command_line(screen, language);
    screen.print(&labkit_book::preprocess(&input, audience, &runs, &program).map_err(failure)?);
    Ok(Exit::Passed)
}
