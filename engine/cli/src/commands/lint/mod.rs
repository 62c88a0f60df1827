//! `labkit lint`: tests labs. `printing` shows the results.

mod printing;

use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use clap::Args;
use labkit_cluster_runs::{ClusterComparison, LabOnClusters};
use labkit_course::drills::{self, Catalogue};
use labkit_course::{Files, LabFolder, Page, load_pages};
use labkit_course_files::{
    SelectedLab, as_path, course_files, course_lock, lab_lock, read_lab, require_submissions, with_folder,
};
use labkit_lint::executor::{Executor, in_order, reporting};
use labkit_lint::{
    DrillSelection, LintOptions, LintResult, lint_drills, lint_languages, lint_numbers, lint_with,
    misnamed_pages,
};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_sim::Pace;
use labkit_text::{Text, text};
use labkit_workbench::{follow_text, paste};

use self::printing::{FreeListing, print_results};
use super::grade::install_interrupt_flag;
use crate::arguments::Global;
use crate::progress_bar::Progress;
use crate::real_cluster::BuildArguments;
use crate::{course, parallel, real_cluster};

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

pub fn run(screen: &Screen, global: &Global, arguments: &LintArguments) -> Outcome {
    if !arguments.cluster.is_empty() {
        return compare_with_clusters(screen, global, arguments);
    }
    if let Some(earlier) = &arguments.earlier {
        record_version(screen, global, arguments, earlier)?;
    }
    let labs = labs(screen, global, arguments)?;
    let catalogues = catalogues(global, arguments)?;
    require_submissions(&labs, |_| true)?;
    let progress = Progress::of_steps(screen, (labs.len() + catalogues.len()) as u64);
    let lint = |lab: &LabFolder, executor: Executor<'_>| {
        progress.set_message(lab.name());
        let report = |stage: Text| progress.set_detail(stage.map(|stage| format!("{}: {stage}", lab.name())));
        let seeds = arguments.seeds;
        let probes = !arguments.quick;
        let mutants = probes && !arguments.probes;
        let mut result = lint_with(lab, LintOptions { seeds, mutants, probes, executor, progress: &report });
        if !lab.is_referred()
            && let Some(pasted) = labkit_sim::run(Pace::Virtual, 1, |world| paste(world, lab))
        {
            result.pasted = Some(pasted.points);
            let warning = |gap: &Text| {
                text!("a command on the page prints this, and the page does not quote it: {gap}")
            };
            result.warnings.extend(pasted.unexplained_gaps.iter().map(warning));
            result.warnings.extend(labkit_sim::run(Pace::Virtual, 1, |world| follow_text(world, lab)));
        }
        progress.step();
        result
    };
    // Many labs keep the cores busy with one lab each. A few labs share them run by run.
    let mut results: Vec<LintResult> = if labs.len() > 2 * parallel::cores() {
        parallel::map(labs.iter(), |lab| lint(lab, &in_order))
    } else {
        labs.iter().map(|lab| lint(lab, &on_all_cores)).collect()
    };
    for (catalogue, cause) in &catalogues {
        progress.set_message(drills::FOLDER);
        let (causes, drawn) = match cause {
            Some(cause) => (vec![cause.as_str()], 0),
            None => (catalogue.causes.keys().map(String::as_str).collect(), arguments.seeds),
        };
        let executor = reporting(&on_all_cores, |done, count| {
            progress.set_detail(text!("{stage}: {done} of {count}", stage = drills::FOLDER));
        });
        results.push(lint_drills(catalogue, &causes, drawn.try_into().unwrap_or(u32::MAX), &executor));
        progress.step();
    }
    drop(progress);
    let all_right = results.iter().all(|result| result.problems.is_empty());
    if screen.json {
        screen.print_json(&results);
    } else {
        let listing = if arguments.free { FreeListing::All } else { FreeListing::MostTelling };
        print_results(screen, &results, listing);
    }
    let named = arguments.labs.iter().find(|path| is_course(path)).cloned();
    if named.is_some() || arguments.labs.is_empty() || arguments.accept {
        let global = Global { course: named.or_else(|| global.course.clone()), ..global.clone() };
        if let Some(folder) = course::folder(&global)? {
            course_lock::compare(screen, &folder, arguments.accept);
        }
    }
    Ok(if all_right { Exit::Passed } else { Exit::Failed })
}

fn compare_with_clusters(screen: &Screen, global: &Global, arguments: &LintArguments) -> Outcome {
    let (labs, simulated) = portable_labs(global, arguments)?;
    require_submissions(labs.iter().map(|found| &found.folder), |_| true)?;
    let clusters = arguments.build.with_contexts(&arguments.cluster);
    real_cluster::prepare(&clusters)?;
    let interrupted = install_interrupt_flag()?;
    let on_all_clusters = |count: usize, job: &(dyn Fn(usize) + Sync)| {
        parallel::map_on(clusters.contexts.len(), 0..count, job);
    };
    let mut comparisons = Vec::new();
    for found in &labs {
        // In a course, one command serves the labs that have an image.
        if labs.len() == 1 || clusters.build.is_none() {
            real_cluster::warn_about_build(screen, &clusters, found);
        }
        let progress = Progress::spinning(screen);
        progress.set_message(found.folder.name());
        let notify = |notice| progress.suspend(|| screen.print_error(notice));
        let executor = reporting(&on_all_clusters, |done, count| {
            progress.set_detail(text!("{stage}: {done} of {count}", stage = found.folder.name()));
        });
        let comparison = LabOnClusters::new(found, &clusters, &interrupted, &notify)?.compare(&executor);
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

/// Returns the named labs, which must be portable, and the portable labs of courses. Counts the other labs of these.
fn portable_labs(global: &Global, arguments: &LintArguments) -> Result<(Vec<SelectedLab>, usize), Failure> {
    let (courses, named): (Vec<&PathBuf>, Vec<&PathBuf>) =
        arguments.labs.iter().partition(|path| is_course(path));
    let named: Vec<_> = named.iter().map(|path| path.to_string_lossy().into_owned()).collect();
    let mut labs = course::find_all(global, &named)?;
    labs.iter().try_for_each(real_cluster::require_portable)?;
    let whole = arguments.labs.is_empty().then(|| global.course.clone());
    let mut simulated = 0;
    for course in courses.into_iter().cloned().map(Some).chain(whole) {
        let global = Global { course, ..global.clone() };
        let open = course::open(&global)?;
        for folder in open.labs().map(|(_, lab)| lab.clone()).chain(questions(&global)?) {
            if labkit_real_cluster::obstacles_to_grading(&folder).is_empty() {
                labs.push(SelectedLab { folder, course: course::key_of(&global)?, path: None });
            } else {
                simulated += 1;
            }
        }
    }
    Ok((labs, simulated))
}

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

fn on_all_cores(count: usize, job: &(dyn Fn(usize) + Sync)) {
    parallel::map(0..count, job);
}

/// Loads the named labs, or the whole course. Reports the problems of all files together.
fn labs(screen: &Screen, global: &Global, arguments: &LintArguments) -> Result<Vec<LabFolder>, Failure> {
    if arguments.labs.is_empty() {
        return of_course(screen, global);
    }
    let mut labs = Vec::new();
    let mut problems = Vec::new();
    for path in arguments.labs.iter().filter(|path| in_catalogue(path).is_none()) {
        let read = if is_course(path) {
            of_course(screen, &Global { course: Some(path.clone()), ..global.clone() })
        } else {
            one_lab(screen, global, &path.to_string_lossy()).map(|lab| vec![lab])
        };
        match read {
            Ok(read) => labs.extend(read),
            Err(failure) if failure.diagnostics.is_empty() => return Err(failure),
            Err(failure) => problems.extend(failure.diagnostics),
        }
    }
    if problems.is_empty() { Ok(labs) } else { Err(Failure::diagnostics(problems)) }
}

/// Loads a lab by its name, number or path, and warns about translations that are not read.
fn one_lab(screen: &Screen, global: &Global, word: &str) -> Result<LabFolder, Failure> {
    let warn = |root: Option<&Path>, folder: &str| {
        misnamed_pages(course_files(root).as_ref(), folder)
            .into_iter()
            .for_each(|warning| screen.warn(warning));
    };
    if let Some(path) = as_path(word) {
        // The warning may explain why the lab does not load.
        warn(Some(path.as_path()), "");
        return read_lab(&path);
    }
    let lab = course::find(global, word)?.folder;
    warn(course::folder(global)?.as_deref(), &lab.dir.to_string_lossy());
    Ok(lab)
}

/// Loads the drills that the arguments name, each with the only cause to test, if one is named.
fn catalogues(
    global: &Global,
    arguments: &LintArguments,
) -> Result<Vec<(Catalogue, Option<String>)>, Failure> {
    let all = DrillSelection::default;
    let of_path =
        |path: &PathBuf| if is_course(path) { Some((path.clone(), all())) } else { in_catalogue(path) };
    let named = arguments.labs.iter().filter_map(of_path).map(|(course, part)| (Some(course), part));
    let mut catalogues = Vec::new();
    for (course, part) in named.chain(arguments.labs.is_empty().then(|| (global.course.clone(), all()))) {
        let global = Global { course, ..global.clone() };
        // labkit's own tests cover the drills that a course refers to.
        if course_files(course::folder(&global)?.as_deref()).is_built_in(drills::FOLDER) {
            continue;
        }
        let Some(drills) = course::drills(&global)? else { continue };
        let selected = match &part.application {
            Some(name) => vec![labkit_practice::find_application(&drills, name)?.clone()],
            None => drills.catalogues,
        };
        catalogues.extend(selected.into_iter().map(|catalogue| (catalogue, part.cause.clone())));
    }
    Ok(catalogues)
}

fn in_catalogue(path: &Path) -> Option<(PathBuf, DrillSelection)> {
    let path = path.canonicalize().ok()?;
    DrillSelection::of_path(&path, Path::is_dir).map(|(course, part)| (course.to_owned(), part))
}

/// Loads all labs of a course, and checks the pages beside them.
fn of_course(screen: &Screen, global: &Global) -> Result<Vec<LabFolder>, Failure> {
    let course = course::open(global)?;
    if let Some(folder) = course::folder(global)? {
        let files = course_files(Some(&folder));
        pages(&folder, files.as_ref())?;
        lint_languages(files.as_ref(), &course.loaded).into_iter().for_each(|warning| screen.warn(warning));
    }
    lint_numbers(&course.loaded).into_iter().for_each(|warning| screen.warn(warning));
    Ok(course.labs().map(|(_, lab)| lab.clone()).chain(questions(global)?).collect())
}

/// Loads the questions of a course's own practice exam.
fn questions(global: &Global) -> Result<Vec<LabFolder>, Failure> {
    if course_files(course::folder(global)?.as_deref()).is_built_in(drills::FOLDER) {
        return Ok(Vec::new());
    }
    let exam = course::drills(global)?.and_then(|drills| drills.exam);
    let names: Vec<_> = exam.iter().flat_map(|exam| exam.questions()).cloned().collect();
    Ok(course::find_all(global, &names)?.into_iter().map(|found| found.folder).collect())
}

/// Loads the pages that a course has beside its labs.
pub(super) fn pages(folder: &Path, files: &dyn Files) -> Result<Vec<Page>, Failure> {
    load_pages(files).map_err(|problems| Failure::diagnostics(with_folder(folder, problems)))
}

fn is_course(path: &Path) -> bool {
    path.join("course.yaml").is_file() || path.join("labs/course.yaml").is_file()
}
