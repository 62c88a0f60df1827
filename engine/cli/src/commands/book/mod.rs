//! `labkit book`: builds the course's book, serves it on a local port, and acts as an mdBook preprocessor.

mod access;
mod engine;
mod live;
pub(super) mod module;
mod relay;

mod socket;
mod source;

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use clap::{Args, Subcommand};
use labkit_book::{Audience, BookError, BuildOptions, ReferenceRun};
use labkit_lab::{GradeOptions, LabEntry, Language, LoadedCourse, Report, grade_with_excerpt, text};
use labkit_lint::lint_languages;
use labkit_live::help::examples;
use labkit_live::layout::{format_duration, truncate};
use labkit_live::{Exit, Failure, Outcome, Screen, Style};
use serde_json::json;
use tokio::signal::unix::{SignalKind, signal};
use warp::Filter;

use crate::arguments::Global;
use crate::commands::pack::Handout;
use crate::commands::run::exit;
use crate::control::block_on;
use crate::course::{self, OpenCourse};
use crate::files::cannot_read;
use crate::parallel;
use crate::progress_bar::Progress;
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
    /// token in the printed address.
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

/// Prints a run as a Mermaid diagram, or as a page.
pub(super) fn print_run(screen: &Screen, report: &Report, as_page: bool) -> Exit {
    screen.print(if as_page {
        labkit_book::page_of_run(report, screen.language)
    } else {
        labkit_book::diagram_of_run(report, screen.language)
    });
    Exit::Passed
}

/// Seed of the runs that the book shows.
const SEED: u64 = 1;

/// Exit code of a process that Ctrl-C has ended, as shells report it.
const INTERRUPTED: i32 = 130;

pub fn run(screen: &Screen, global: &Global, command: BookCommand) -> Outcome {
    match command {
        BookCommand::Build(arguments) => {
            let built = build(screen, global, &arguments)?;
            built.show(screen);
            if !built.has_engine && !screen.json {
                screen.print_prose(engine::missing_module());
            }
            Ok(exit(&built.reports))
        }
        BookCommand::Serve(arguments) => serve(screen, global, &arguments),
        BookCommand::Preprocess(arguments) => match arguments.question {
            Some(PreprocessQuestion::Supports { renderer }) => {
                Ok(if labkit_book::supports(&renderer) { Exit::Passed } else { Exit::Failed })
            }
            None => preprocess(screen, global),
        },
    }
}

struct Built {
    index: PathBuf,
    has_engine: bool,
    reports: Vec<Report>,
    /// The names of all labs, including those without a solution.
    labs: Vec<String>,
    /// The exams and the unreleased labs that a book for students omits.
    withheld: Vec<LabEntry>,
    /// Set by Ctrl-C or SIGTERM.
    interrupted: Arc<AtomicBool>,
}

fn build(screen: &Screen, global: &Global, arguments: &BookBuildArguments) -> Result<Built, Failure> {
    let module = module::find(arguments.engine.as_deref())?;
    let course = open_course(global)?;
    let source = Source::find(screen, global)?;
    let pages = source.pages()?;
    lint_languages(source.files.as_ref(), &course.loaded)
        .into_iter()
        .for_each(|warning| screen.warn(warning));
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
    let runs = graded(screen, &course);
    let out = arguments.out.clone().unwrap_or_else(|| source.out.clone());
    let interrupted = hold_interrupts()?;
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
        program: &|language| program(screen, language),
    });
    drop(progress);
    if interrupted.load(Ordering::Relaxed) {
        // The folder contains a complete book: the new one, or the previous one.
        std::process::exit(INTERRUPTED);
    }
    let reports = runs.into_iter().map(|run| run.report).collect();
    let labs = course.labs().map(|(_, lab)| lab.name().to_owned()).collect();
    Ok(Built { index: built.map_err(failure)?, has_engine, reports, labs, withheld, interrupted })
}

/// Loads the course. Its book shows the runs of the solutions, and includes start/.
fn open_course(global: &Global) -> Result<OpenCourse, Failure> {
    let course = course::open(global)?;
    course::require_submissions(course.loaded.labs.values(), |name| matches!(name, "start" | "solution"))?;
    Ok(course)
}

/// Grades each lab's reference solution.
fn graded(screen: &Screen, course: &OpenCourse) -> Vec<ReferenceRun> {
    // A student's copy of a lab has no solution, so its page shows no run.
    let labs: Vec<_> = course.labs().filter(|(_, lab)| !lab.is_students_copy).collect();
    let progress = Progress::of_steps(screen, labs.len() as u64);
    let labs = labs.into_iter().inspect(|(number, lab)| {
        progress.set_message(format!("{number} {}", lab.lab.title.for_language(screen.language)));
    });
    parallel::map(labs, |(_, lab)| {
        let options = GradeOptions {
            seed: SEED,
            trusted: true,
            submission: "solution".to_owned(),
            reveal_answers: true,
            live_seeds_only: false,
            student: None,
        };
        let (report, excerpt) = grade_with_excerpt(lab, &lab.solution, &options);
        progress.step();
        ReferenceRun { report, excerpt: excerpt.into() }
    })
}

fn program(screen: &Screen, language: Language) -> clap::Command {
    crate::help::command(&Screen::new(screen.terminal.clone(), language))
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
        BookError::NotABook(_) => Failure::usage(message).next("labkit book build --out DIR"),
        BookError::Directives(_) | BookError::Files(_) | BookError::Protocol(_) => Failure::usage(message),
        BookError::UnsupportedMdBook(_) => Failure::usage(message)
            .next(text!("install mdBook 0.5, or run labkit book build, which does not need mdBook")),
        BookError::MdBook(_) => Failure::failed(message),
    }
}

impl Built {
    fn show(&self, screen: &Screen) {
        if screen.json {
            let labs: Vec<_> = self.reports.iter().map(|report| {
                json!({"lab": report.lab, "points": report.points, "pointsMax": report.points_max, "passed": report.passed(), "virtualMs": report.virtual_ms, "bugs": report.bugs})
            }).collect();
            let withheld = Vec::from_iter(self.withheld.iter().map(LabEntry::name));
            screen.print_json(&json!({"index": self.index, "hasEngine": self.has_engine, "labs": labs, "withheld": withheld}));
            return;
        }
        print_table(screen, &self.reports);
        course::report_withheld(screen, &self.withheld);
        let index = self.index.display();
        screen.print_prose(text!("The book is in {index}"));
    }
}

/// Prints the results with one row per lab. A narrow terminal gets names instead of titles, and no times.
fn print_table(screen: &Screen, reports: &[Report]) {
    let is_wide = screen.width >= 60;
    let header = [text!("Lab"), text!("Result"), text!("Solution"), text!("Virtual time")];
    let header = &header[..if is_wide { 4 } else { 3 }];
    let rows = reports.iter().map(|report| {
        let result = match (report.bugs.is_empty(), report.passed()) {
            (false, _) => screen.paint(Style::Red, text!("engine bug")),
            (true, true) => screen.paint(Style::Green, text!("✓ full marks")),
            (true, false) => screen.paint(Style::Red, text!("✗ lost points")),
        };
        let title = report.title.for_language(screen.language);
        let lab = if is_wide { truncate(title, screen.prose_width() - 38) } else { report.lab.clone() };
        let cells = [
            lab,
            result,
            format!("{}/{}", report.points, report.points_max),
            format_duration(report.virtual_ms),
        ];
        cells[..header.len()].to_vec()
    });
    screen.print_table("", header, rows.collect(), 2);
}

fn serve(screen: &Screen, global: &Global, arguments: &BookServeArguments) -> Outcome {
    // Bind first: a port that is in use should be reported before the book is built.
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, arguments.port));
    let listener = std::net::TcpListener::bind(address).and_then(|listener| {
        listener.set_nonblocking(true)?;
        Ok(listener)
    });
    let listener = listener.map_err(|error| {
        let message = text!("cannot listen on {address}: {error}");
        Failure::usage(message).next("labkit book serve --port 0")
    })?;
    let built = build(screen, global, &arguments.build)?;
    built.show(screen);
    let folder = built.index.parent().unwrap_or(Path::new("."));
    // An absolute path is necessary because `with_socket_path` may change the current directory.
    let folder = std::path::absolute(folder).map_err(|error| cannot_read(folder, &error))?;
    let token = access::Token::generate()?;
    block_on(async {
        let listener = tokio::net::TcpListener::from_std(listener);
        let failed = |error: io::Error| Failure::failed(text!("cannot serve: {error}"));
        let listener = listener.map_err(failed)?;
        let address = listener.local_addr().map_err(failed)?;
        screen.print_prose(text!(
            "Do not share this address: its token gives full access to your labs and your answers."
        ));
        let url = screen.paint(Style::Cyan, format!("http://{address}/#token={}", token.0));
        screen.print(text!("Serving {url} (press Ctrl-C to stop)"));
        // The page's script connects to this server only if the `Server` header has this value.
        let name = warp::reply::with::header("server", "labkit");
        let labs =
            socket::route(token.clone(), relay::Labs { global: global.clone(), names: built.labs.clone() });
        let routes = access::same_origin().and(labs.or(live::events(token)).or(labkit_class::site(folder)));
        // A browser must not mix the scripts of this book with those of an earlier one at the same address.
        let revalidate = warp::reply::with::header("cache-control", "no-cache");
        let routes = routes.recover(access::explain).with(name).with(revalidate);
        let served = warp::serve(routes).incoming(listener).run();
        let mut interrupted = signal(SignalKind::interrupt()).map_err(failed)?;
        let mut terminated = signal(SignalKind::terminate()).map_err(failed)?;
        // A signal that arrived before these two handlers were installed has set the flag.
        if !built.interrupted.load(Ordering::Relaxed) {
            tokio::select! {
                biased;
                _ = interrupted.recv() => {}
                _ = terminated.recv() => {}
                () = served => {}
            }
        }
        Ok(Exit::Passed)
    })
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
    let beside =
        root.parent().map(|root| root.join("labs")).filter(|labs| labs.join("course.yaml").is_file());
    let global = Global { course: global.course.clone().or(beside), ..global.clone() };
    let course = open_course(&global)?;
    let runs = graded(&screen.with_json(true), &course);
    let loaded: &LoadedCourse = &course.loaded;
    let program = |language| program(screen, language);
    screen.print(&labkit_book::preprocess(&input, loaded, &by_lab(&runs), &program).map_err(failure)?);
    Ok(Exit::Passed)
}
