//! Runs the reference solutions, from which a book takes its results and its figures.

use std::collections::BTreeMap;

use labkit_book::ReferenceRun;
use labkit_course::LabFolder;
use labkit_replay::{GradeOptions, Grading, Keep};
use labkit_screen::Screen;

use crate::parallel;
use crate::progress_bar::Progress;

/// Seed of the runs that the book shows.
const SEED: u64 = 1;

/// The runs of the solutions by lab, which a later build reuses.
pub(super) type RunCache = BTreeMap<String, CachedRun>;

pub(super) struct CachedRun {
    /// The lab as it was graded.
    lab: LabFolder,
    run: ReferenceRun,
}

impl CachedRun {
    fn is_valid_for(&self, lab: &LabFolder) -> bool {
        self.lab.digest() == lab.digest() && self.lab.solution == lab.solution
    }
}

/// Returns the run of each lab's reference solution, and grades those that are not in the cache. The labs have their numbers.
pub(super) fn grade_solutions(
    screen: &Screen,
    mut labs: Vec<(&str, &LabFolder)>,
    cache: &mut RunCache,
) -> Vec<ReferenceRun> {
    // A student's copy and a draft have no solution, so their pages show no run.
    let has_solution = |lab: &LabFolder| !lab.is_students_copy && !lab.invalid.contains_key("solution");
    labs.retain(|(_, lab)| has_solution(lab));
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
        has_all_refusals: false,
        student: None,
    };
    let (report, excerpt) =
        Grading::of(lab, &lab.solution, &options).run(Keep::Picture).into_excerpt(lab, &options);
    ReferenceRun { report, excerpt: excerpt.into() }
}
