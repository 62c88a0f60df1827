//! `labkit book`: builds the course's book, serves it on a local port, and acts as an mdBook preprocessor.

mod build;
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

pub use build::check;

use std::io::{self, Read};
use std::path::PathBuf;

use clap::{Args, Subcommand};
use labkit_book::{Audience, BookError};
use labkit_commands::help::examples;
use labkit_files::Access;
use labkit_handout::Solutions;
use labkit_local::storage::files::write_file;
use labkit_screen::{Exit, Failure, Outcome, Screen, cannot_write};
use labkit_text::text;

use crate::arguments::Global;
use crate::cache;
use crate::commands::run::exit;
use build::{Books, BuiltBook, Summary, build, failure, hold_interrupts, warn_of_missing_engine};
use input::{BookInput, command_line};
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
    let built = match last_build.as_ref().and_then(LastBuild::summary::<Summary>) {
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
