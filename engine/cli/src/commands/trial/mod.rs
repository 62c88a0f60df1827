//! `labkit trial -- COMMAND`: tests a process of this computer as an operator. `last`: keeps the runs that it has failed.

mod last;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use labkit_commands::check::finding_lines;
use labkit_commands::trial::{self, CommandArguments, TrialArguments};
use labkit_course::{LabFolder, manifest_files};
use labkit_files::Access;
use labkit_handout::require_checks;
use labkit_local::course_files::FolderFiles;
use labkit_local::daemon::open_files;
use labkit_local::storage::files::write_file;
use labkit_local::storage::running::find_lab;
use labkit_notation::manifests::Manifests;
use labkit_notation::shell_words::shell_quoted;
use labkit_operator_trials::{
    Bench, BenchOptions, Finding, Findings, JOBS, LocalCommand, PATIENCE_SECONDS, Samples, Scenario,
    Selection, compare, try_lab,
};
use labkit_reports::report::{Report, Verdict};
use labkit_run::program_cases::LIVE_SEEDS;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style, cannot_read};
use labkit_sim::Seed;
use labkit_text::{Text, text};

use super::grade::install_interrupt_flag;
use crate::arguments::Global;
use crate::control::block_on;
use crate::course;
use crate::progress_bar::Progress;

/// The default of `--settle`.
const SETTLE_SECONDS: u64 = 10;

pub fn run(screen: &Screen, global: &Global, arguments: &TrialArguments) -> Outcome {
    let options = &arguments.outside;
    let Some((program, rest)) = options.command.split_first() else {
        return block_on(trial::run(screen, &last::LastTrials, arguments));
    };
    let command = LocalCommand::new(program.clone(), rest.to_vec()).map_err(Failure::usage)?;
    let interrupted = install_interrupt_flag()?;
    open_files::raise_limit();
    let progress = Progress::spinning(screen);
    let show_progress = |sentence| progress.set_detail(sentence);
    let bench = Bench::new(BenchOptions {
        launcher: Arc::new(command),
        jobs: options.jobs.map_or(JOBS, usize::from),
        patience: Duration::from_secs(options.patience.unwrap_or(PATIENCE_SECONDS)),
        interrupted: &interrupted,
        progress: &show_progress,
    });
    let announce =
        || progress.set_message(text!("The trials run in real time, which can take a few minutes."));
    let mut findings = if options.samples.is_empty() {
        let (lab, _) = select_lab(global, arguments)?.draw_variants(Seed(1));
        let selection = Selection {
            trial: arguments.trial.as_deref(),
            seeds: LIVE_SEEDS,
            seed: arguments.seed,
            program: None,
        };
        announce();
        try_lab(&bench, &lab, selection).map_err(|why| Failure::usage(why).next(advice_without_lab()))?
    } else {
        let scenario = scenario(screen, options)?;
        announce();
        compare(&bench, &scenario)
    };
    drop(bench);
    drop(progress);
    if interrupted.load(Ordering::Relaxed) {
        return Err(Failure::failed(text!("interrupted")));
    }
    findings.report.submission = program.to_string_lossy().into_owned();
    last::store(&findings)?;
    if screen.json {
        screen.print(findings.report.to_json());
    } else {
        print(screen, &findings, options.samples.is_empty() && arguments.trial.is_none());
    }
    if let Some(file) = &options.junit {
        write_file(file, findings.report.to_junit(), Access::Usual)?;
    }
    let has_problems = findings.trials.iter().any(|trial| trial.finding.is_problem());
    Ok(if has_problems { Exit::Failed } else { Exit::Passed })
}

fn advice_without_lab() -> Text {
    text!(
        "name a lab, as in --lab 8.1, or test without one: labkit trial --definitions FILE --samples FILE -- COMMAND"
    )
}

/// Loads the lab that `--lab` names, which need not be running, or else the running one.
fn select_lab(global: &Global, arguments: &TrialArguments) -> Result<LabFolder, Failure> {
    let name = match &arguments.selector.name {
        Some(name) => name.clone(),
        None => find_lab(&arguments.selector).map_err(|failure| failure.next(advice_without_lab()))?.name,
    };
    let lab = course::find(global, &name)?.folder;
    require_checks(&lab)?;
    Ok(lab)
}

fn scenario(screen: &Screen, options: &CommandArguments) -> Result<Scenario, Failure> {
    let read_all = |paths: &[PathBuf]| {
        paths.iter().map(|path| read_samples(screen, path)).collect::<Result<Vec<_>, _>>()
    };
    let settling_time = Duration::from_secs(options.settle.unwrap_or(SETTLE_SECONDS));
    Ok(Scenario::new(
        &read_all(&options.definitions)?,
        &read_all(&options.samples)?,
        settling_time,
        options.ignore.clone(),
    ))
}

fn read_samples(screen: &Screen, path: &Path) -> Result<Samples, Failure> {
    let whole = path.canonicalize().map_err(|error| cannot_read(path, &error))?;
    let folder = whole.parent().unwrap_or(&whole);
    let name = whole.file_name().unwrap_or_default().to_string_lossy();
    let Manifests { objects, problems, notes, .. } =
        Manifests::read(&manifest_files(&FolderFiles::new(folder), "", &name));
    if !problems.is_empty() {
        return Err(Failure::diagnostics(problems));
    }
    for note in notes {
        screen.warn(note);
    }
    let path = path.display().to_string();
    if objects.is_empty() {
        return Err(Failure::usage(text!("{shown} has no manifest that can be applied", shown = path)));
    }
    Ok(Samples { path, objects: objects.into_iter().map(|object| object.value).collect() })
}

/// The symbol before a trial in the report.
#[derive(Clone, Copy, PartialEq)]
enum Mark {
    Undecided,
    Skipped,
    Passed,
    Failed,
}

impl Mark {
    fn of(finding: &Finding, verdict: Verdict) -> Mark {
        match finding {
            Finding::Undecided(_) => Mark::Undecided,
            _ if verdict == Verdict::Skipped => Mark::Skipped,
            _ if finding.has_passed() => Mark::Passed,
            _ => Mark::Failed,
        }
    }

    fn paint(self, screen: &Screen) -> String {
        match self {
            Mark::Undecided => screen.paint(Style::Yellow, "?"),
            Mark::Skipped => screen.paint(Style::Dim, "-"),
            Mark::Passed => screen.paint(Style::Green, "✓"),
            Mark::Failed => screen.paint(Style::Red, "✗"),
        }
    }
}

/// Cuts each note that was already printed to its first line, and adds the others to `printed`. A command that does not
/// start fails all trials with the same long note.
fn shorten_repeated(notes: &mut [Text], printed: &mut Vec<Text>) {
    for note in notes {
        if printed.contains(note) {
            *note = note.map(|note| note.lines().next().unwrap_or(note).to_owned());
        } else {
            printed.push(note.clone());
        }
    }
}

fn print(screen: &Screen, Findings { report, trials }: &Findings, shows_points: bool) {
    screen.print_prose(screen.paint(Style::Bold, &report.title));
    let mut printed_notes = Vec::new();
    for ((_, check), trial) in report.checks().zip(trials) {
        let mark = Mark::of(&trial.finding, check.verdict);
        let title = screen.localize(&check.title);
        let id = screen.paint(Style::Dim, format!("({})", check.id));
        screen.print(format!("  {} {title} {id}", mark.paint(screen)));
        if trial.finding.has_passed() {
            continue;
        }
        let mut finding = check.finding.clone();
        shorten_repeated(&mut finding.notes, &mut printed_notes);
        screen.print_lines(finding_lines(screen, &finding, "      "));
        if mark == Mark::Failed {
            let command = format!("labkit trial --last {}", shell_quoted(&check.id));
            screen.print(format!("      {}", screen.paint(Style::Cyan, command)));
        }
    }
    screen.print("");
    if shows_points {
        let Report { points, points_max, .. } = report;
        screen.print_prose(text!("{points}/{points_max} points. Grading also tries three more seeds."));
    }
    for warning in &report.warnings {
        screen.print_prose(screen.paint(Style::Dim, text!("Note: {warning}")));
    }
}
