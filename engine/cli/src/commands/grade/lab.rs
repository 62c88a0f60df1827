//! Grades the class of one lab, and writes its reports and its summary.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use labkit_grader::{
    Event, GradedLab, Grading, Limits, Marks, Outdated, Pool, Results, ResultsOptions, StudentSubmission,
};
use labkit_lab::{ClassReport, GradedSubmission, LabFolder, Outcome as GradeOutcome, text};
use labkit_live::layout::truncate;
use labkit_live::{Failure, Screen};

use super::arguments::{GradeArguments, GradeFormat};
use super::failures::no_worker;
use super::inputs::Inputs;
use super::sandboxes;
use crate::arguments::Global;
use crate::files::{cannot_write, executable};
use crate::progress_bar::Progress;

/// One invocation of `labkit grade`.
pub struct Run<'a> {
    pub screen: &'a Screen,
    pub global: &'a Global,
    pub arguments: &'a GradeArguments,
    pub inputs: &'a Inputs,
    pub interrupted: &'a AtomicBool,
}

/// The results of one lab.
pub struct LabRun {
    /// The submissions of this run, and the students who have submitted nothing.
    pub class: ClassReport,
    /// The same, with the grades of earlier runs.
    pub merged: GradedLab,
    pub has_summary: bool,
    /// The first error of writing a file.
    pub unwritten: Option<io::Error>,
}

impl Run<'_> {
    /// Grades a lab. The grades in its previous summary are added to `marks`.
    pub fn grade(
        &self,
        lab: &LabFolder,
        submissions: &[StudentSubmission],
        marks: &mut Marks,
    ) -> Result<LabRun, Failure> {
        let Run { screen, arguments, .. } = *self;
        let mut submissions = submissions.to_vec();
        if let Some(shards) = arguments.shards {
            let (own, mut number) = (own_shard(shards)?, 0..);
            submissions.retain(|_| number.next().is_some_and(|number: u64| number % shards == own));
        }
        let pool = pool(screen, self.global, arguments, lab)?;
        let results = self.open(lab, &mut submissions)?;
        let mut grading = Grading::new(lab, &submissions, results.as_ref());
        if arguments.resume {
            print_outdated(screen, &grading.resume());
        }
        let progress = screen.with_json(screen.json || arguments.format.is_some());
        let prefix = if arguments.all.is_some() { format!("{} ", lab.name()) } else { String::new() };
        let unwritten = grade_pending(&progress, &prefix, &mut grading, &pool, self.interrupted)?;
        let class = grading.into_report();
        let merged =
            GradedLab::new(class.clone(), results.as_ref().map(|results| results.folder().to_owned()));
        let mut run = LabRun { class, merged, has_summary: false, unwritten };
        // A shard writes no summary. The summary is written once all shards are done.
        if arguments.shards.is_some() {
            return Ok(run);
        }
        match &results {
            Some(results) => match self.summarize(results, &submissions, &mut run.merged.class, marks) {
                Ok(()) => run.has_summary = true,
                Err(error) => run.unwritten = Some(error),
            },
            None => self.add_absent(&mut run.merged.class),
        }
        if arguments.student.is_none() {
            let own: BTreeSet<String> =
                run.class.submissions.iter().map(|graded| graded.student.clone()).collect();
            let is_shown = |graded: &&GradedSubmission| {
                graded.outcome == GradeOutcome::Absent || own.contains(&graded.student)
            };
            run.class.submissions = run.merged.class.submissions.iter().filter(is_shown).cloned().collect();
        }
        Ok(run)
    }

    /// Merges the grades with those of earlier runs, and writes the summary.
    fn summarize(
        &self,
        results: &Results,
        submissions: &[StudentSubmission],
        class: &mut ClassReport,
        marks: &mut Marks,
    ) -> io::Result<()> {
        results.earlier_summary().iter().for_each(|summary| marks.add_summary(summary));
        let merge = results.merge(class, submissions)?;
        self.add_absent(class);
        marks.rename(class, &merge.renamed);
        let (lab, kept) = (&class.lab, merge.kept);
        if kept > 0 {
            self.screen.print_error(text!("{lab}: grades kept from earlier runs: {kept}"));
        }
        results.summarize(class)
    }

    /// Adds a row for each student on the roster who has submitted nothing.
    fn add_absent(&self, class: &mut ClassReport) {
        let present = class.submissions.iter().map(|graded| &graded.student).chain(&class.not_reached);
        let present: BTreeSet<&String> = present.collect();
        let absent = self.inputs.roster.students().iter().filter(|student| !present.contains(&student.id));
        let absent: Vec<_> = absent
            .map(|student| GradedSubmission::absent(&student.id, class.points_max, Vec::new()))
            .collect();
        class.submissions.extend(absent);
        class.submissions.sort_by(|a, b| a.student.cmp(&b.student));
    }

    /// Opens the lab's output folder.
    fn open(
        &self,
        lab: &LabFolder,
        submissions: &mut [StudentSubmission],
    ) -> Result<Option<Results>, Failure> {
        let Run { screen, arguments, inputs, .. } = *self;
        let Some(out) = &arguments.out else { return Ok(None) };
        let options = ResultsOptions {
            language: screen.language,
            gradescope: (arguments.format == Some(GradeFormat::Gradescope)).then(|| arguments.visibility()),
            scripts: arguments.allow_scripts,
            replay_only: arguments.replay_only,
            full_reports: arguments.full_reports,
            is_of_course: arguments.all.is_some() || inputs.previous.is_some(),
            is_shared: arguments.shards.is_some(),
        };
        let results =
            Results::open(out, lab, submissions, options).map_err(|error| cannot_write(out, &error))?;
        if let Some(other) = results.other_lab() {
            let (out, own, lab) = (out.display(), results.folder().display(), lab.name());
            screen.print_error(text!(
                "{out} contains the reports for {other}; the reports for {lab} are in {own}"
            ));
        }
        Ok(Some(results))
    }
}

/// Prints how many earlier grades are not reused, and why.
fn print_outdated(screen: &Screen, outdated: &Outdated) {
    let Outdated { submission_changed: again, inputs_changed: otherwise, not_graded: without } = *outdated;
    let reasons = [
        (again, text!("{again} resubmitted")),
        (otherwise, text!("{otherwise} graded with other options or another version of the lab or labkit")),
        (without, text!("{without} not graded yet")),
    ];
    let reasons =
        reasons.into_iter().filter(|(count, _)| *count > 0).map(|(_, reason)| screen.localize(reason));
    let (all, reasons) = (again + otherwise + without, reasons.collect::<Vec<_>>().join(", "));
    if all > 0 {
        screen.print_error(text!("regrading {all}: {reasons}"));
    }
}

/// Returns the shard that this pod of an Indexed Job grades.
fn own_shard(shards: u64) -> Result<u64, Failure> {
    const INDEX: &str = "JOB_COMPLETION_INDEX";
    let index = std::env::var(INDEX).ok().and_then(|index| index.parse().ok());
    index.filter(|index| *index < shards).ok_or_else(|| {
        let most = shards - 1;
        let message = text!("--shards {shards} grades a single shard, but {INDEX} is not set to a valid shard index");
        Failure::usage(message).next(text!("an Indexed Job sets it to a number from 0 to {most}; to set it manually: {INDEX}=0 labkit grade ..."))
    })
}

/// Returns the options for the workers, which run this program as `labkit grade-worker`.
fn pool(
    screen: &Screen,
    global: &Global,
    arguments: &GradeArguments,
    folder: &LabFolder,
) -> Result<Pool, Failure> {
    let (program, lab) = (executable()?, arguments.lab.as_deref().unwrap_or(folder.name()));
    let limits = Limits { cpu_seconds: arguments.time_limit, memory_mib: arguments.memory };
    let sandbox = arguments.allow_scripts.then(|| sandboxes::for_scripts(global, arguments, folder, limits));
    let (memory, seconds) =
        (format!("--memory={}", arguments.memory), format!("--time-limit={}", arguments.time_limit));
    let words = ["--lang", screen.language.code(), "grade-worker", &memory, &seconds];
    let course_flag = global.course.iter().flat_map(|course| ["--course".into(), course.into()]);
    Ok(Pool {
        arguments: words.into_iter().map(OsString::from).collect(),
        lab: [OsString::from(lab)].into_iter().chain(course_flag).collect(),
        program,
        limits,
        jobs: arguments
            .jobs
            .and_then(|jobs| usize::try_from(jobs).ok())
            .unwrap_or_else(crate::parallel::cores),
        language: screen.language,
        answer_timeout: Duration::from_secs(
            arguments.answer_timeout.unwrap_or(arguments.time_limit * 4 + 30),
        ),
        renewed_after: arguments.renewed_after,
        replay_only: arguments.replay_only,
        full_reports: arguments.full_reports,
        sandbox: sandbox.transpose()?,
        isolation: sandboxes::for_programs(screen, global, arguments, folder, limits)?,
    })
}

/// Grades the pending submissions and shows the progress. Returns the first error of writing a report.
fn grade_pending(
    screen: &Screen,
    prefix: &str,
    grading: &mut Grading<'_>,
    pool: &Pool,
    interrupted: &AtomicBool,
) -> Result<Option<io::Error>, Failure> {
    let (total, done) = (grading.pending().count(), AtomicUsize::new(0));
    let progress = Progress::of_steps(screen, total as u64);
    let graded = grading.run(pool, interrupted, &|event| match event {
        Event::Graded(graded) => {
            let (count, student) = (done.fetch_add(1, Ordering::Relaxed) + 1, truncate(&graded.student, 40));
            progress
                .set_message(format!("{prefix}[{count}/{total}] {student} {}/{}", graded.points, graded.points_max));
            progress.step();
        }
        Event::LimitsRefused(limits) => {
            let limits = limits.join("; ");
            screen.warn(text!("some resource limits cannot be set on this system, so grading continues without them: {limits}"));
        }
    });
    graded.map_err(|error| no_worker(&error.0))
}
