//! `labkit book`: builds the course's book, serves it on a local port, and acts as an mdBook preprocessor.

mod access;
mod earlier;
mod edits;
mod engine;
mod live;
pub(super) mod module;
mod relay;
mod serve;
mod socket;
mod source;

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::{Args, Subcommand};
use labkit_book::{Audience, BookError, BuildOptions, ReferenceRun};
use labkit_commands::help::examples;
use labkit_commands::solutions::{self, SolutionSummary};
use labkit_course::{LabEntry, LabFolder, LoadedCourse};
use labkit_course_files::{OpenCourse, report_withheld, require_submissions};
use labkit_handout::Handout;
use labkit_lint::lint_languages;
use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_reports::report::Report;
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_storage::files::folder_failure;
use labkit_text::{Language, text};
use serde::Serialize;

use crate::arguments::Global;
use crate::commands::grade::INTERRUPTED;
use crate::commands::run::exit;
use crate::progress_bar::Progress;
use crate::{course, parallel};
use source::Source;

#[derive(Debug, Subcommand)]
pub enum BookCommand {
    /// Grade the course and build its book.
    ///
    /// Grades each lab's reference solution and adds the results, diagrams and timelines from those runs to the book.
    /// The book works offline.
    #[command(after_help = examples(&["labkit book build --student --out ~/public/labkit"]))]
    Build(BookBuildArguments),
    /// Build the book and serve it on a local port.
    ///
    /// You can then work on a lab in its page, which starts or continues the lab on this computer. This requires the
    /// token in the printed address. When you save a file of your course, the book is built again and the page reloads.
    #[command(after_help = examples(&["labkit book serve --port 3000"]))]
    Serve(BookServeArguments),
    /// Act as an mdBook preprocessor, for `mdbook build book`.
    Preprocess(BookPreprocessArguments),
}

#[derive(Debug, Args)]
pub struct BookBuildArguments {
    /// The folder to write the book to [default: target/book in a source checkout, otherwise labkit-book].
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Leave out the answers, the solutions, the notes for lecturers, exams and unreleased labs. The pictures are kept.
    #[arg(long = "student")]
    pub for_students: bool,
    /// The engine with which labs run in the browser, as `./scripts/wasm build` writes it [default: the built-in one, if any].
    #[arg(long, value_name = "FILE")]
    pub engine: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub struct BookServeArguments {
    #[command(flatten)]
    pub build: BookBuildArguments,
    /// Port to listen on (127.0.0.1 only). Use 0 to pick a free port.
    #[arg(long, value_name = "PORT", default_value_t = 3000)]
    pub port: u16,
}

#[derive(Debug, Args)]
pub struct BookPreprocessArguments {
    #[command(subcommand)]
    pub question: Option<PreprocessQuestion>,
}

/// The query that mdBook makes before it sends the book to the preprocessor.
#[derive(Debug, Subcommand)]
pub enum PreprocessQuestion {
    /// Check whether a renderer is supported, and report the result in the exit code.
    Supports { renderer: String },
}

/// Seed of the runs that the book shows.
const SEED: u64 = 1;

pub fn run(screen: &Screen, global: &Global, command: BookCommand) -> Outcome {
    match command {
        BookCommand::Build(arguments) => {
            let built = build(screen, global, &arguments, &mut RunCache::new(), &hold_interrupts)?;
            built.show(screen);
            if !built.has_engine && !screen.json {
                screen.print_prose(engine::missing_module());
            }
            Ok(built.invalid.map_or_else(|| exit(&built.reports), |failure| failure.exit))
        }
        BookCommand::Serve(arguments) => serve::run(screen, global, &arguments),
        BookCommand::Preprocess(arguments) => match arguments.question {
            Some(PreprocessQuestion::Supports { renderer }) => {
                Ok(if labkit_book::supports(&renderer) { Exit::Passed } else { Exit::Failed })
            }
            None => preprocess(screen, global),
        },
    }
}

/// A book that has been written.
struct BuiltBook {
    index: PathBuf,
    has_engine: bool,
    reports: Vec<Report>,
    /// The names of all labs, including those without a solution.
    labs: Vec<String>,
    /// The exams and the unreleased labs that a book for students omits.
    withheld: Vec<LabEntry>,
    /// Set by Ctrl-C or SIGTERM.
    interrupted: Arc<AtomicBool>,
    /// The errors in solutions. The pages of their labs show no run.
    invalid: Option<Failure>,
}

/// The runs of the solutions by lab, which a later build reuses.
type RunCache = BTreeMap<String, CachedRun>;

struct CachedRun {
    /// The lab as it was graded.
    lab: LabFolder,
    run: ReferenceRun,
}

impl CachedRun {
    fn is_valid_for(&self, lab: &LabFolder) -> bool {
        self.lab.digest() == lab.digest() && self.lab.solution == lab.solution
    }
}

/// Grades the solutions that are not in the cache, and writes the book. `hold_interrupts` is called before the first write.
fn build(
    screen: &Screen,
    global: &Global,
    arguments: &BookBuildArguments,
    cache: &mut RunCache,
    hold_interrupts: &dyn Fn() -> Result<Arc<AtomicBool>, Failure>,
) -> Result<BuiltBook, Failure> {
    let module = module::find(arguments.engine.as_deref())?;
    let course = course::open(global)?;
    let invalid = require_submissions(course.loaded.labs.values(), is_shown).err();
    let source = Source::find(screen, global)?;
    let pages = source.pages()?;
    for warning in lint_languages(source.files.as_ref(), &course.loaded) {
        screen.warn(warning);
    }
    let (course, withheld) =
        if arguments.for_students { course.for_students()? } else { (course, Vec::new()) };
    // The book leaves out drills that do not load, so report their problems here.
    course::drills(global)?;
    let handout = if arguments.for_students { Handout::Practice } else { Handout::WithAnswers };
    let engine =
        module.map(|module| engine::with_labs(screen, module, source.files.as_ref(), &course, handout));
    let has_engine = engine.is_some();
    if !has_engine && !screen.json {
        screen.warn(text!("labs will run in this book only with labkit book serve; to add the engine for browsers, run ./scripts/install in labkit's repository"));
    }
    let runs = grade_solutions(screen, &course, cache);
    let out = arguments.out.clone().unwrap_or_else(|| source.out.clone());
    let interrupted = hold_interrupts()?;
    earlier::convert(screen, &out)?;
    let progress = Progress::spinning(screen);
    progress.set_message(text!("writing the book"));
    let built = labkit_book::build(BuildOptions {
        root: source.root.clone(),
        out,
        course: &course.loaded,
        files: source.files.as_ref(),
        pages,
        engine,
        audience: if arguments.for_students { Audience::Students } else { Audience::Everyone },
        runs: by_lab(&runs),
        program: &|language| command_line(screen, language),
    });
    drop(progress);
    if interrupted.load(Ordering::Relaxed) {
        // The folder contains a complete book: the new one, or the previous one.
        std::process::exit(INTERRUPTED);
    }
    let reports = runs.into_iter().map(|run| run.report).collect();
    let labs = course.labs().map(|(_, lab)| lab.name().to_owned()).collect();
    Ok(BuiltBook {
        index: built.map_err(failure)?,
        has_engine,
        reports,
        labs,
        withheld,
        interrupted,
        invalid,
    })
}

/// Whether the book shows one of a lab's own submissions.
fn is_shown(name: &str) -> bool {
    matches!(name, "start" | "solution")
}

/// Returns the run of each lab's reference solution, and grades those that are not in the cache.
fn grade_solutions(screen: &Screen, course: &OpenCourse, cache: &mut RunCache) -> Vec<ReferenceRun> {
    // A student's copy and a draft have no solution, so their pages show no run.
    let has_solution = |lab: &LabFolder| !lab.is_students_copy && !lab.invalid.contains_key("solution");
    let labs: Vec<_> = course.labs().filter(|(_, lab)| has_solution(lab)).collect();
    let is_cached = |lab: &LabFolder| cache.get(lab.name()).is_some_and(|cached| cached.is_valid_for(lab));
    let outdated: Vec<_> = labs.iter().copied().filter(|(_, lab)| !is_cached(lab)).collect();
    let progress = Progress::of_steps(screen, outdated.len() as u64);
    let jobs = outdated.into_iter().inspect(|(number, lab)| {
        progress.set_message(format!("{number} {}", lab.lab.title.for_language(screen.language)));
    });
    cache.extend(parallel::map(jobs, |(_, lab)| {
        let run = grade_solution(lab);
        progress.step();
        (lab.name().to_owned(), CachedRun { lab: lab.clone(), run })
    }));
    labs.iter().map(|(_, lab)| cache[lab.name()].run.clone()).collect()
}

fn grade_solution(lab: &LabFolder) -> ReferenceRun {
    let options = GradeOptions {
        seed: SEED,
        trusted: true,
        submission: "solution".to_owned(),
        reveal_answers: true,
        live_seeds_only: false,
        skips_timeline: false,
        student: None,
    };
    let (report, excerpt) =
        Grading::of(lab, &lab.solution, &options).run(Keep::Picture).into_excerpt(lab, &options);
    ReferenceRun { report, excerpt: excerpt.into() }
}

/// Returns labkit's command line in a language, from which the book generates its reference pages.
fn command_line(screen: &Screen, language: Language) -> clap::Command {
    super::clap_command(&Screen::new(screen.terminal.clone(), language))
}

fn by_lab(runs: &[ReferenceRun]) -> BTreeMap<String, ReferenceRun> {
    runs.iter().map(|run| (run.report.lab.clone(), run.clone())).collect()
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
    fn show(&self, screen: &Screen) {
        if let Some(failure) = &self.invalid {
            failure.report(&screen.with_json(false));
        }
        if screen.json {
            screen.print_json(&JsonOutput {
                index: &self.index,
                has_engine: self.has_engine,
                labs: self.reports.iter().map(SolutionSummary::of).collect(),
                withheld: self.withheld.iter().map(LabEntry::name).collect(),
            });
            return;
        }
        solutions::print_table(screen, &self.reports);
        report_withheld(screen, &self.withheld);
        let index = self.index.display();
        screen.print_prose(text!("The book is in {index}"));
    }
}

/// Completes the book that mdBook sends on stdin.
fn preprocess(screen: &Screen, global: &Global) -> Outcome {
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
    let course = course::open(&global)?;
    require_submissions(course.loaded.labs.values(), is_shown)?;
    let runs = grade_solutions(&screen.with_json(true), &course, &mut RunCache::new());
    let loaded: &LoadedCourse = &course.loaded;
    let program = |language| command_line(screen, language);
    screen.print(&labkit_book::preprocess(&input, loaded, &by_lab(&runs), &program).map_err(failure)?);
    Ok(Exit::Passed)
}
