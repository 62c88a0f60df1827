//! Runs the reference solutions, from which a book takes its results and its figures.

use std::sync::atomic::{AtomicBool, Ordering};

use labkit_book::{ReferenceRun, Runs};
use labkit_course::LabFolder;
use labkit_files::Cache;
use labkit_replay::{Grading, Keep, trusted};
use labkit_screen::Screen;

use crate::progress_bar::Progress;
use crate::{cache, parallel};

/// Seed of the runs that the book shows.
const SEED: u64 = 1;

/// Grading this many solutions takes less time than writing the book a second time.
const FEW_SOLUTIONS: usize = 4;

/// Which of the solutions that are not in the cache are graded. The others are pending.
#[derive(Clone, Copy)]
pub(super) enum Patience<'a> {
    All,
    /// All if they are few, and else none.
    Few,
    /// All that begin before the flag is set.
    Until(&'a AtomicBool),
}

/// Returns the runs of the reference solutions, in the order of the labs. The labs have their numbers.
pub(super) fn grade_solutions(
    screen: &Screen,
    mut labs: Vec<(&str, &LabFolder)>,
    cache: &Cache,
    patience: Patience<'_>,
) -> Runs {
    // A student's copy and a draft have no solution, so their pages show no run.
    let has_solution = |lab: &LabFolder| !lab.is_students_copy && !lab.invalid.contains_key("solution");
    labs.retain(|(_, lab)| has_solution(lab));
    let entries = parallel::map(labs.iter(), |(_, lab)| cache.entry(&("reference run", lab)));
    let mut found = parallel::map(entries.iter(), cache::read::<ReferenceRun>);
    let mut missing: Vec<usize> = (0..labs.len()).filter(|index| found[*index].is_none()).collect();
    if matches!(patience, Patience::Few) && missing.len() > FEW_SOLUTIONS {
        missing.clear();
    }

    let progress = Progress::of_steps(screen, missing.len() as u64);
    let jobs = missing.iter().copied().inspect(|index| {
        let (number, lab) = labs[*index];
        progress.set_message(format!("{number} {}", lab.lab.title.for_language(screen.language)));
    });
    let graded = parallel::map(jobs, |index| {
        if matches!(patience, Patience::Until(has_ended) if has_ended.load(Ordering::Relaxed)) {
            return None;
        }
        let run = grade_solution(labs[index].1);
        if run.report.bugs.is_empty() {
            cache::write(&entries[index], &run);
        }
        progress.step();
        Some(run)
    });
    for (index, run) in missing.into_iter().zip(graded) {
        found[index] = run;
    }

    let mut runs = Runs::default();
    for ((_, lab), run) in labs.iter().zip(found) {
        match run {
            Some(run) => runs.finished.push(run),
            None => runs.pending.push(lab.name().to_owned()),
        }
    }
    runs
}

fn grade_solution(lab: &LabFolder) -> ReferenceRun {
    let options = trusted("solution", SEED);
    let (report, excerpt) =
        Grading::of(lab, &lab.solution, &options).run(Keep::Picture).into_excerpt(lab, &options);
    ReferenceRun::new(report, excerpt)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use labkit_course::load_lab;
    use labkit_local::course_files::FolderFiles;

    use super::*;

    /// One lab has an election and a fault, and the other one has pods and requests.
    #[test]
    fn a_stored_run_has_all_that_figures_show() {
        let labs = FolderFiles::new(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../labs"));
        for folder in ["session-2/kill-the-leader", "session-1/the-first-pod"] {
            let run = grade_solution(&load_lab(&labs, folder).unwrap());
            let stored: ReferenceRun = serde_json::from_slice(&serde_json::to_vec(&run).unwrap()).unwrap();
            assert!(format!("{:?}", stored.excerpt) == format!("{:?}", run.excerpt), "{folder}");
        }
    }
}
