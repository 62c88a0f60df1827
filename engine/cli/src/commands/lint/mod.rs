//! `labkit lint`: tests labs. `selection` loads the labs and drills that the arguments name.

mod selection;

use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use clap::Args;
use labkit_course::{Submission, drills, files_below};
use labkit_files::{Cache, CacheEntry};
use labkit_lint::printing::{FreeListing, print_results};
use labkit_lint::{LintOptions, LintResult, SandboxedReplay, lint_drills, lint_with};
use labkit_local::course_files::course_lock::{self, OnChange};
use labkit_local::course_files::{FolderFiles, SelectedLab, lab_lock, require_submissions};
use labkit_notation::document::{decode_leniently, encoding_notice};
use labkit_replay::{Forks, GradeOptions};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_sim::Pace;
use labkit_text::{Text, text};
use labkit_workbench::{follow_text, paste};

use self::selection::{PortableLabs, SelectedDrills, catalogues, is_course, labs, portable_labs};
use super::grade::{install_interrupt_flag, replayer_of_examples};
use crate::arguments::Global;
use crate::cluster_runs::{ClusterComparison, LabOnClusters};
use crate::progress_bar::Progress;
use crate::real_cluster::BuildArguments;
use crate::{cache, course, parallel, real_cluster};

#[cfg(feature = "book")]
#[derive(Debug, Args)]
pub struct LintArguments {
    /// Labs to test, by name, number (such as 2.4), or path to a lab or course folder [default: the whole course].
    #[arg(value_name = "LAB")]
    pub labs: Vec<PathBuf>,
    /// The number of seeds to grade with.
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub seeds: u64,
    /// Grade only the lab's own submissions, without mutants and probes.
    #[arg(long)]
    pub quick: bool,
    /// Try pauses, shortcuts and variations, but no mutants.
    #[arg(long, conflicts_with = "quick")]
    pub probes: bool,
    /// List all values that the checks leave free, instead of the most telling ones.
    #[arg(long, conflicts_with_all = ["quick", "probes"])]
    pub free: bool,
    /// Accept the changes of built-in labs after an upgrade, and update course.lock.
    #[arg(long)]
    pub accept: bool,
    /// Record an earlier version of the lab in lab.lock, so that its saved work keeps its results. PATH is the lab's folder
    /// as the students have it. With --waive, it can also be one of their submissions.
    #[arg(long, value_name = "PATH", requires = "labs")]
    pub earlier: Option<PathBuf>,
    /// Instead, let submissions for the earlier version pass this check. Can be repeated.
    #[arg(long, value_name = "TASK/CHECK", requires = "earlier")]
    pub waive: Vec<String>,
    /// Instead, compare the verdicts of the lab's own submissions in the simulation and on the real cluster of this context.
    /// Can be repeated to share the work.
    #[arg(long, value_name = "CONTEXT", conflicts_with_all = ["seeds", "probes", "free", "accept", "earlier"])]
    pub cluster: Vec<String>,
    #[command(flatten)]
    pub build: BuildArguments,
}

/// The arguments that decide the result for a lab.
#[derive(Debug, Clone, Copy)]
struct Thoroughness {
    seeds: u64,
    mutants: bool,
    probes: bool,
}

impl LintArguments {
    fn thoroughness(&self) -> Thoroughness {
        Thoroughness { seeds: self.seeds, mutants: !self.quick && !self.probes, probes: !self.quick }
    }
}

/// `check_book` fails if the book of a course would not build.
pub fn run(
    screen: &Screen,
    global: &Global,
    arguments: &LintArguments,
    check_book: fn(&Screen, &Global) -> Result<(), Failure>,
) -> Outcome {
    if !arguments.cluster.is_empty() {
        return compare_with_clusters(screen, global, arguments);
    }
    if let Some(earlier) = &arguments.earlier {
        record_version(screen, global, arguments, earlier)?;
    }
    let labs = labs(screen, global, arguments)?;
    let catalogues = catalogues(global, arguments)?;
    require_submissions(labs.iter().map(|found| &found.folder), |_| true)?;
    labs.iter().for_each(|lab| name_guessed_encodings(screen, lab));
    let progress = Progress::of_steps(screen, (labs.len() + catalogues.len()) as u64).without_thread();
    let cache = cache::open();
    let mut results = lint_labs(screen, &labs, arguments.thoroughness(), &cache, &progress);
    for selected in &catalogues {
        results.push(lint_catalogue(selected, arguments.seeds, &cache, &progress));
        progress.step();
    }
    drop(progress);
    let has_passed = results.iter().all(|result| result.problems.is_empty());
    if screen.json {
        screen.print_json(&results);
    } else {
        let listing = if arguments.free { FreeListing::All } else { FreeListing::MostTelling };
        print_results(screen, &results, listing);
    }
    check_course_lock(screen, global, arguments)?;
    if has_passed {
        for course in selection::courses(global, arguments) {
            check_book(screen, &course)?;
        }
    }
    Ok(if has_passed { Exit::Passed } else { Exit::Failed })
}

/// Returns the result of each lab, and tests those that are not in the cache.
fn lint_labs(
    screen: &Screen,
    labs: &[SelectedLab],
    thoroughness: Thoroughness,
    cache: &Cache,
    progress: &Progress,
) -> Vec<LintResult> {
    let entries: Vec<_> = labs.iter().map(|lab| cache.entry(&("lint", &lab.folder, thoroughness))).collect();
    let found: Vec<Option<LintResult>> = entries.iter().map(cache::read).collect();
    let missing: Vec<usize> = (0..labs.len()).filter(|index| found[*index].is_none()).collect();
    let cached_count = labs.len() - missing.len();
    progress.set_position(cached_count as u64);
    let name = |index: &usize| labs[*index].folder.name();
    let lint = |index: &usize, forks: usize, progress: &dyn Fn(Text)| {
        lint_lab(screen, &labs[*index], thoroughness, &entries[*index], forks, progress)
    };
    // Many labs keep the cores busy with one lab each. A few labs share them run by run.
    let cores = parallel::cores();
    let mut tested = Vec::new();
    if missing.len() > 2 * cores {
        let forks =
            Forks { count: cores, progress: &|done, _| progress.set_position((cached_count + done) as u64) };
        let announce = |index: &usize| progress.set_message(name(index));
        let work = |index: &usize| lint(index, 1, &|_| {});
        tested = forks.map_prepared(&missing, announce, work);
    } else {
        for index in &missing {
            progress.set_message(name(index));
            let report =
                |stage: Text| progress.set_detail(stage.map(|stage| format!("{}: {stage}", name(index))));
            tested.push(lint(index, cores, &report));
            progress.step();
        }
    }
    let mut tested = tested.into_iter();
    found.into_iter().filter_map(|result| result.or_else(|| tested.next())).collect()
}

/// Tests the causes of an application's drills. Unless only one is selected, also tests `seeds` random drills.
fn lint_catalogue(selected: &SelectedDrills, seeds: u64, cache: &Cache, progress: &Progress) -> LintResult {
    let SelectedDrills { catalogue, cause } = selected;
    let entry = cache.entry(&("lint of drills", catalogue, cause, seeds));
    if let Some(result) = cache::read(&entry) {
        return result;
    }
    progress.set_message(drills::FOLDER);
    let (causes, drawn) = match cause {
        Some(cause) => (vec![cause.as_str()], 0),
        None => (catalogue.causes.keys().map(String::as_str).collect(), seeds),
    };
    let report = |done: usize, count: usize| {
        progress.set_detail(text!("{stage}: {done} of {count}", stage = drills::FOLDER));
    };
    let forks = Forks { count: parallel::cores(), progress: &report };
    let result = lint_drills(catalogue, &causes, drawn.try_into().unwrap_or(u32::MAX), forks);
    cache::write(&entry, &result);
    result
}

/// Reports or accepts the changes of a course's built-in labs. A test of single labs does so only with `--accept`.
fn check_course_lock(screen: &Screen, global: &Global, arguments: &LintArguments) -> Result<(), Failure> {
    let named = arguments.labs.iter().find(|path| is_course(path)).cloned();
    if named.is_none() && !arguments.labs.is_empty() && !arguments.accept {
        return Ok(());
    }
    let global = Global { course: named.or_else(|| global.course.clone()), ..global.clone() };
    if let Some(folder) = course::folder(&global)? {
        let on_change = if arguments.accept { OnChange::Accept } else { OnChange::Report };
        course_lock::compare(screen, &folder, on_change);
    }
    Ok(())
}

/// Grades the lab's own submissions and their variations, and then follows the commands of its page. Stores the result in
/// `entry`, unless it depends on a sandbox.
fn lint_lab(
    screen: &Screen,
    found: &SelectedLab,
    thoroughness: Thoroughness,
    entry: &CacheEntry,
    forks: usize,
    progress: &dyn Fn(Text),
) -> LintResult {
    let lab = &found.folder;
    let replayer = (!lab.untrusted.is_empty()).then(|| replayer_of_examples(screen, found));
    let in_sandbox = replayer.as_ref().map(|replayer| {
        move |submission: &Submission, options: &GradeOptions| {
            let replayer = replayer.as_ref().map_err(|failure| failure.message.clone())?;
            replayer.report(submission, options).map_err(|failure| failure.message)
        }
    });
    let sandbox = in_sandbox.as_ref().map(|replay| replay as SandboxedReplay<'_>);
    let Thoroughness { seeds, mutants, probes } = thoroughness;
    let options = LintOptions { seeds, mutants, probes, forks, progress, sandbox };
    let mut result = lint_with(lab, options);
    if !lab.is_referred()
        && !lab.lab.guided
        && let Some(pasted) = labkit_sim::run(Pace::Virtual, 1, |world| paste(world, lab))
    {
        result.pasted = Some(pasted.points);
        for gap in &pasted.unexplained_gaps {
            let warning = text!("a command on the page prints this, and the page does not quote it: {gap}");
            result.warnings.push(warning);
        }
    }
    if !lab.is_referred() {
        result.warnings.extend(labkit_sim::run(Pace::Virtual, 1, |world| follow_text(world, lab)));
    }
    if replayer.is_none() {
        cache::write(entry, &result);
    }
    result
}

/// `--cluster`: compares the verdicts in the simulation with those on real clusters.
fn compare_with_clusters(screen: &Screen, global: &Global, arguments: &LintArguments) -> Outcome {
    let PortableLabs { labs, skipped: simulated } = portable_labs(global, arguments)?;
    require_submissions(labs.iter().map(|found| &found.folder), |_| true)?;
    let clusters = arguments.build.with_contexts(&arguments.cluster);
    real_cluster::prepare(&clusters)?;
    let interrupted = install_interrupt_flag()?;
    let mut comparisons = Vec::new();
    for found in &labs {
        // In a course, one command serves the labs that have an image.
        if labs.len() == 1 || clusters.build.is_none() {
            real_cluster::warn_about_build(screen, &clusters, found);
        }
        let progress = Progress::spinning(screen);
        progress.set_message(found.folder.name());
        let notify = |notice| progress.suspend(|| screen.print_error(notice));
        let report = |done: usize, count: usize| {
            progress.set_detail(text!("{stage}: {done} of {count}", stage = found.folder.name()));
        };
        let on_clusters = LabOnClusters::new(found, &clusters, &interrupted, &notify)?;
        let comparison = on_clusters.compare(clusters.contexts.len(), &report);
        if interrupted.load(Ordering::Relaxed) {
            return Err(Failure::failed(text!("interrupted")));
        }
        if !screen.json {
            progress.suspend(|| comparison.print(screen));
        }
        comparisons.push(comparison);
    }
    if screen.json {
        screen.print_json(&comparisons);
    }
    if simulated > 0 {
        screen.print_error(text!("Labs that need the simulation, and were not compared: {simulated}"));
    }
    Ok(if comparisons.iter().all(ClusterComparison::agrees) { Exit::Passed } else { Exit::Failed })
}

/// `--earlier`: records an earlier version of a lab in its `lab.lock`.
fn record_version(
    screen: &Screen,
    global: &Global,
    arguments: &LintArguments,
    earlier: &Path,
) -> Result<(), Failure> {
    let refusal = || Failure::usage(text!("--earlier needs exactly one lab of your own"));
    let [lab] = arguments.labs.as_slice() else { return Err(refusal()) };
    let folder = course::find(global, &lab.to_string_lossy())?.authors_folder().ok_or_else(refusal)?;
    let path = lab_lock::record(&folder, earlier, &arguments.waive)?;
    if !screen.json {
        screen.print_prose(text!("Wrote {list}", list = path.display()));
    }
    Ok(())
}

/// Loading a lab refuses to guess the encoding of its files, except for manifests and programs.
fn name_guessed_encodings(screen: &Screen, lab: &SelectedLab) {
    let Some(folder) = lab.authors_folder() else { return };
    for (path, bytes) in files_below(&FolderFiles::new(&folder), "").0 {
        if decode_leniently(&path, &bytes).is_ok()
            && let Some(notice) = encoding_notice(&folder.join(&path).to_string_lossy(), &bytes)
        {
            screen.warn(notice);
        }
    }
}
