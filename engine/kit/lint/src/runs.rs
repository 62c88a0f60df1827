//! Grades many submissions of a lab in forks, each from the last start that it has in common with the solution.

use labkit_course::{LabFolder, Submission};
use labkit_replay::{Forks, GradeOptions, Grading, Keep, SharedStart};
use labkit_reports::report::Report;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// One graded run.
pub(crate) struct Run<'a> {
    pub submission: &'a Submission,
    pub options: GradeOptions,
}

/// The runs of one fork.
struct Job {
    /// The indexes of the runs.
    runs: Vec<usize>,
    /// The task before which the first run is the same as that of the solution.
    shared_task: Option<usize>,
}

/// Returns a summary of each run, in their order. `summarize` gets the index of a run, and a report for its verdicts.
pub(crate) fn grade_all<T: Serialize + DeserializeOwned>(
    lab: &LabFolder,
    runs: &[Run<'_>],
    forks: Forks<'_>,
    summarize: impl Fn(usize, Report) -> T,
) -> Vec<T> {
    let grading = |index: usize| Grading::of(lab, runs[index].submission, &runs[index].options);
    // The trials of a program are the same for all seeds, and a fork remembers them.
    let has_programs = !lab.lab.cluster.programs.is_empty();
    let mut jobs: Vec<Job> = Vec::new();
    for (index, run) in runs.iter().enumerate() {
        let has_same_work = |job: &&mut Job| std::ptr::eq(runs[job.runs[0]].submission, run.submission);
        if has_programs && let Some(job) = jobs.iter_mut().find(has_same_work) {
            job.runs.push(index);
        } else {
            let shared_task = grading(index).last_common_start(Grading::of(lab, &lab.solution, &run.options));
            jobs.push(Job { runs: vec![index], shared_task });
        }
    }
    // In this order, the solution is played only once for each seed.
    jobs.sort_by_key(|job| (runs[job.runs[0]].options.seed, job.shared_task));

    let start = SharedStart::new(Keep::Report);
    let prepare = |job: &Job| {
        if let Some(task) = job.shared_task {
            start.advance(grading(job.runs[0]), task);
        }
    };
    let work = |job: &Job| -> Vec<(usize, T)> {
        job.runs.iter().map(|&index| (index, summarize(index, start.finish(grading(index)).report))).collect()
    };
    let mut summaries: Vec<_> = forks.map_prepared(&jobs, prepare, work).into_iter().flatten().collect();
    summaries.sort_by_key(|(index, _)| *index);
    summaries.into_iter().map(|(_, summary)| summary).collect()
}
