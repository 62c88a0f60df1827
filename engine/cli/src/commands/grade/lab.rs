//! Grades the class of one lab, and writes its reports and its summary.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use labkit_course::LabFolder;
use labkit_course_files::as_path;
use labkit_grader::{
    Event, GradedLab, Grading, LabVersion, Limits, Marks, Outdated, Pool, Results, ResultsOptions,
    StudentSubmission,
};
use labkit_reports::report::{ClassReport, GradedSubmission, Outcome as GradeOutcome};
use labkit_screen::layout::truncate;
use labkit_screen::{Failure, Screen};
use labkit_storage::files::{cannot_read, cannot_write, executable};
use labkit_text::text;

use super::arguments::{GradeArguments, GradeFormat};
use super::failures::no_worker;
use super::inputs::Inputs;
use super::sandboxes;
use crate::arguments::Global;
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
    /// Whether the run has no submissions for the lab, and only brings its earlier grades up to date.
    pub is_update: bool,
    /// Whether nobody has worked on the lab, although the uploads contain its handout.
    pub is_untouched: bool,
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
        let is_update = self.inputs.classes.iter().all(|(own, _)| own.name() != lab.name());
        let mut results = self.open(lab, &mut submissions)?;
        let mut grading = Grading::new(lab, &submissions, results.as_ref());
        if arguments.resume {
            print_outdated(screen, &grading.resume());
        }
        let unwritten = self.grade_pending(lab, is_update, &mut grading)?;
        let class = grading.into_report();
        let mut merged =
            GradedLab::new(class.clone(), results.as_ref().map(|results| results.folder().to_owned()));
        let is_outside_course = !is_update && arguments.lab.as_deref().and_then(as_path).is_some();
        merged.version = LabVersion { lab_digest: Some(format!("{:016x}", lab.digest())), is_outside_course };
        let mut run = LabRun { class, merged, has_summary: false, is_update, is_untouched: false, unwritten };
        // A shard writes no summary. The summary is written once all shards are done.
        if arguments.shards.is_some() {
            return Ok(run);
        }
        match &mut results {
            Some(results) if self.is_untouched(&run.class, results) => {
                results.remove_if_empty();
                run.is_untouched = true;
            }
            Some(results) => {
                results.earlier_summary().iter().for_each(|summary| marks.add_summary(summary));
                run.unwritten = run.unwritten.or(self.grade_outdated(lab, is_update, &run.class, results)?);
                match self.summarize(results, &submissions, &mut run.merged.class, marks) {
                    Ok(()) => run.has_summary = true,
                    Err(error) => run.unwritten = Some(error),
                }
            }
            None => self.add_absent(&mut run.merged.class),
        }
        if !arguments.is_for_one() {
            let own: BTreeSet<String> =
                run.class.submissions.iter().map(|graded| graded.student.clone()).collect();
            let is_shown = |graded: &&GradedSubmission| {
                graded.outcome == GradeOutcome::Absent || own.contains(&graded.student)
            };
            run.class.submissions = run.merged.class.submissions.iter().filter(is_shown).cloned().collect();
        }
        Ok(run)
    }

    fn is_untouched(&self, class: &ClassReport, results: &Results) -> bool {
        let has_work =
            class.submissions.iter().any(GradedSubmission::has_work) || !class.not_reached.is_empty();
        let is_wanted = self.arguments.lab.is_some() || self.inputs.rules.sets_points_in(&class.lab);
        !has_work && !is_wanted && results.earlier_summary().is_none()
    }

    /// Grades the kept submissions of earlier runs again if their grades may change. Returns the first error of writing.
    fn grade_outdated(
        &self,
        lab: &LabFolder,
        is_update: bool,
        class: &ClassReport,
        results: &mut Results,
    ) -> Result<Option<io::Error>, Failure> {
        let Inputs { roster, rules, .. } = self.inputs;
        let outdated = match results.outdated(class, roster, rules) {
            Ok(outdated) => outdated,
            Err(error) => return Ok(Some(error)),
        };
        if let (name, count @ 1..) = (lab.name(), outdated.len()) {
            self.screen.print_error(text!(
                "{name}: some grades are pending or outdated, so earlier submissions are graded again: {count}"
            ));
        }
        self.grade_pending(lab, is_update, &mut Grading::new(lab, &outdated, Some(results)))
    }

    /// Grades the pending submissions. Returns the first error of writing a report.
    fn grade_pending(
        &self,
        lab: &LabFolder,
        is_update: bool,
        grading: &mut Grading<'_>,
    ) -> Result<Option<io::Error>, Failure> {
        let Run { screen, global, arguments, interrupted, .. } = *self;
        if grading.pending().next().is_none() {
            return Ok(None);
        }
        let named = arguments.lab.as_deref().filter(|_| !is_update);
        let prefix = if named.is_none() { format!("{} ", lab.name()) } else { String::new() };
        let pool = pool(screen, global, arguments, named.unwrap_or(lab.name()), lab)?;
        show_progress(
            &screen.with_json(screen.json || arguments.format.is_some()),
            &prefix,
            grading,
            &pool,
            interrupted,
        )
    }

    /// Merges the grades with those of earlier runs, and writes the summary.
    fn summarize(
        &self,
        results: &Results,
        submissions: &[StudentSubmission],
        class: &mut ClassReport,
        marks: &mut Marks,
    ) -> io::Result<()> {
        let merge = results.merge(class, submissions, &self.inputs.roster)?;
        self.add_absent(class);
        marks.rename(class, &merge.renamed);
        let (lab, kept) = (&class.lab, merge.kept);
        if kept > 0 && !submissions.is_empty() {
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
            is_of_course: arguments.all.is_some()
                || inputs.context.previous.is_some()
                || !inputs.other_labs.is_empty(),
            is_shared: arguments.shards.is_some(),
        };
        let results = Results::open(out, lab, submissions, &inputs.rules, options)
            .map_err(|error| cannot_write(out, &error))?;
        results.forget_reassigned_ids(&inputs.roster).map_err(|error| cannot_write(out, &error))?;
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
    let Outdated {
        submission_changed: again,
        inputs_changed: otherwise,
        not_graded: without,
        other_release,
        terms_changed,
    } = *outdated;
    let reasons = [
        (again, text!("{again} resubmitted")),
        (other_release, text!("{other_release} graded with another release or build of labkit")),
        (otherwise, text!("{otherwise} graded with other options or another version of the lab")),
        (terms_changed, text!("{terms_changed} in which another version of the work may count")),
        (without, text!("{without} not graded yet")),
    ];
    let all: usize = reasons.iter().map(|(count, _)| count).sum();
    let reasons =
        reasons.into_iter().filter(|(count, _)| *count > 0).map(|(_, reason)| screen.localize(reason));
    let reasons = reasons.collect::<Vec<_>>().join(", ");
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
    lab: &str,
    folder: &LabFolder,
) -> Result<Pool, Failure> {
    let program = executable()?;
    let limits = Limits { cpu_seconds: arguments.time_limit, memory_mib: arguments.memory };
    let sandbox =
        arguments.allow_scripts.then(|| sandboxes::for_scripts(global, arguments, (lab, folder), limits));
    let (memory, seconds) =
        (format!("--memory={}", arguments.memory), format!("--time-limit={}", arguments.time_limit));
    let words = ["--lang", screen.language.code(), "grade-worker", &memory, &seconds];
    let course_flag = global.course.iter().flat_map(|course| ["--course".into(), course.into()]);
    let tools = arguments
        .tools
        .iter()
        .map(|folder| folder.canonicalize().map_err(|error| cannot_read(folder, &error)));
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
        tools: tools.collect::<Result<_, _>>()?,
        isolation: sandboxes::for_programs(screen, global, arguments, (lab, folder), limits)?,
    })
}

/// Grades the pending submissions and shows the progress. Returns the first error of writing a report.
fn show_progress(
    screen: &Screen,
    prefix: &str,
    grading: &mut Grading<'_>,
    pool: &Pool,
    interrupted: &AtomicBool,
) -> Result<Option<io::Error>, Failure> {
    let (total, done) = (grading.pending().count(), AtomicUsize::new(0));
    let progress = Progress::without_count(screen, total as u64);
    let graded = grading.run(pool, interrupted, &|event| match event {
        Event::Graded(graded) => {
            let (count, student) = (done.fetch_add(1, Ordering::Relaxed) + 1, truncate(&graded.student, 40));
            let points = graded.points_or_dash();
            progress.set_message(format!("{prefix}[{count}/{total}] {student} {points}/{}", graded.points_max));
            progress.step();
        }
        Event::LimitsRefused(limits) => {
            let limits = limits.join("; ");
            screen.warn(text!("some resource limits cannot be set on this system, so grading continues without them: {limits}"));
        }
    });
    graded.map_err(|error| no_worker(&error.0))
}
