//! Grades the class of each lab, and writes its reports and its summary.

use std::collections::BTreeSet;
use std::io;

use labkit_course::LabFolder;
use labkit_gradebook::{GradedLab, LabVersion, Marks, StoredGradebook};
use labkit_reports::report::{ClassReport, GradedSubmission, Outcome};
use labkit_sim::seed::fnv1a;
use labkit_text::{Language, Text, text};

use super::error::RunError;
use super::host::Host;
use super::inputs::Inputs;
use super::options::RunOptions;
use super::{accept, clusters, decide, workers};
use crate::class::StudentSubmission;
use crate::doubts;
use crate::grading::{Grading, Outdated};
use crate::results::{Results, ResultsOptions};

/// One invocation of `labkit grade`.
pub struct Run<'a> {
    pub host: &'a dyn Host,
    pub options: &'a RunOptions,
    pub inputs: &'a Inputs,
}

/// The results of one lab.
pub struct LabRun {
    /// The submissions of this run, and the students who have submitted nothing.
    pub class: ClassReport,
    /// The same, with the grades of earlier runs.
    pub merged: GradedLab,
    pub(super) has_summary: bool,
    /// Whether the run has no submissions for the lab, and only brings its earlier grades up to date.
    pub(super) is_update: bool,
    /// Whether nobody has worked on the lab, although the uploads contain its handout.
    pub(super) is_untouched: bool,
    /// The first error of writing a file.
    pub(super) write_error: Option<io::Error>,
}

/// The results of all labs of a run.
pub struct LabRuns {
    pub labs: Vec<LabRun>,
    /// The grades before this run.
    pub(super) marks: Marks,
}

/// Why a run grades a lab.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Occasion {
    NewSubmissions,
    /// There are no new submissions, but the earlier grades may have changed.
    Update,
}

impl LabRuns {
    /// Fails if a submission was not reached, or a report was not written. The error of writing is returned only once.
    pub fn check_finished(&mut self, options: &RunOptions) -> Result<(), RunError> {
        for lab in &mut self.labs {
            if let Some((folder, error)) = lab.merged.folder.as_ref().zip(lab.write_error.take()) {
                return Err(RunError::NotWritten(folder.clone(), error));
            }
        }
        let left: usize = self.labs.iter().map(|lab| lab.class.not_reached.len()).sum();
        if left == 0 {
            return Ok(());
        }
        let graded = self.submissions().filter(|graded| graded.outcome != Outcome::Absent);
        Err(RunError::Interrupted { left, all: left + graded.count(), can_resume: options.out.is_some() })
    }

    /// Whether a bug in labkit has kept a submission from being graded.
    pub fn has_bug(&self) -> bool {
        let mut failures = self.submissions().filter_map(GradedSubmission::failure);
        failures.any(|failure| failure.outcome == Outcome::EngineBug)
    }

    fn submissions(&self) -> impl Iterator<Item = &GradedSubmission> {
        self.labs.iter().flat_map(|lab| &lab.class.submissions)
    }
}

impl LabRun {
    /// Replaces the grades of this run with their merged form.
    fn show_merged_grades(&mut self, with_absent: bool) {
        let in_this_run: BTreeSet<&String> =
            self.class.submissions.iter().map(|graded| &graded.student).collect();
        let is_shown = |graded: &&GradedSubmission| {
            (with_absent && graded.outcome == Outcome::Absent) || in_this_run.contains(&graded.student)
        };
        let shown = self.merged.class.submissions.iter().filter(is_shown).cloned().collect();
        self.class.submissions = shown;
    }
}

impl Run<'_> {
    /// Stores the instructor's decisions, and grades the labs that have submissions or outdated grades.
    pub fn grade_labs(&self) -> Result<LabRuns, RunError> {
        let Run { host, options, inputs } = *self;
        for (lab, _) in inputs.classes.iter().filter(|(lab, _)| lab.invalid.contains_key("solution")) {
            let name = lab.name();
            host.warn(text!(
                "the solution of {name} is invalid, so copies of it are not detected; run labkit lint {name}"
            ));
        }
        clusters::require_builds(options, inputs.classes.iter().map(|(lab, _)| lab))?;
        self.prepare_folder()?;
        accept::store(host, options, inputs)?;
        let key_of = |student: &str| inputs.roster.member_keys.get(student).cloned();
        decide::store(host, options, &inputs.context, &inputs.new_decisions, key_of)?;
        for teams in inputs.teams.values() {
            teams.store().map_err(|error| RunError::Write(options.out.clone().unwrap_or_default(), error))?;
        }
        let mut marks = inputs.context.previous.as_ref().map(StoredGradebook::marks).unwrap_or_default();
        let mut labs = Vec::new();
        for (lab, class) in &inputs.classes {
            labs.push(self.grade(lab, Occasion::NewSubmissions, &class.submissions, &mut marks)?);
        }
        for lab in &inputs.other_labs {
            labs.push(self.grade(lab, Occasion::Update, &[], &mut marks)?);
        }
        Ok(LabRuns { labs, marks })
    }

    /// Grades a lab. The grades in its previous summary are added to `marks`.
    fn grade(
        &self,
        lab: &LabFolder,
        occasion: Occasion,
        submissions: &[StudentSubmission],
        marks: &mut Marks,
    ) -> Result<LabRun, RunError> {
        let Run { host, options, .. } = *self;
        let mut submissions = submissions.to_vec();
        if let Some(shards) = options.shards {
            let shard = options.own_shard(shards)?;
            submissions = submissions.into_iter().skip(shard as usize).step_by(shards as usize).collect();
        }
        let is_update = occasion == Occasion::Update;
        let mut results = self.open_results(lab, occasion, &mut submissions)?;
        let mut grading = Grading::new(lab, &submissions, results.as_ref());
        if options.resume
            && let Some(note) = describe_outdated(&grading.resume(), options.language)
        {
            host.note(note);
        }
        let write_error = self.grade_pending(lab, occasion, &mut grading)?;
        let class = grading.into_report();
        let mut merged =
            GradedLab::new(class.clone(), results.as_ref().map(|results| results.folder().to_owned()));
        let is_outside_course = !is_update && options.is_lab_outside_course;
        merged.version = LabVersion { lab_digest: Some(format!("{:016x}", lab.digest())), is_outside_course };
        let mut run =
            LabRun { class, merged, has_summary: false, is_update, is_untouched: false, write_error };
        // A shard writes no summary. The summary is written once all shards are done.
        if options.shards.is_some() {
            return Ok(run);
        }
        match &mut results {
            Some(results) if self.is_untouched(&run.class, results) => {
                results.remove_if_empty();
                run.is_untouched = true;
            }
            Some(results) => {
                if let Some(summary) = results.earlier_summary() {
                    marks.add_summary(&summary);
                }
                let write_error = self.grade_outdated(lab, occasion, &run.class, results)?;
                run.write_error = run.write_error.or(write_error);
                match self.summarize(results, &submissions, &mut run.merged.class, marks) {
                    Ok(()) => run.has_summary = true,
                    Err(error) => run.write_error = Some(error),
                }
            }
            None => {
                self.settle(&mut run.merged.class);
                self.add_absent(&mut run.merged.class);
            }
        }
        run.show_merged_grades(!options.is_for_one());
        Ok(run)
    }

    /// Whether a lab needs no results, because nobody has ever worked on it and the instructor has not asked for
    /// it.
    fn is_untouched(&self, class: &ClassReport, results: &Results) -> bool {
        let has_work =
            class.submissions.iter().any(GradedSubmission::has_work) || !class.not_reached.is_empty();
        let is_wanted = self.options.lab.is_some() || self.inputs.counts_without_work(&class.lab);
        !has_work && !is_wanted && results.earlier_summary().is_none()
    }

    /// Grades the kept submissions of earlier runs again if their grades may change. Returns the first error of writing.
    fn grade_outdated(
        &self,
        lab: &LabFolder,
        occasion: Occasion,
        class: &ClassReport,
        results: &mut Results,
    ) -> Result<Option<io::Error>, RunError> {
        let outdated = match results.outdated(class, self.inputs.roster_of(lab.name()), &self.inputs.rules) {
            Ok(outdated) => outdated,
            Err(error) => return Ok(Some(error)),
        };
        if !outdated.is_empty() {
            let name = lab.name();
            let count = outdated.len();
            self.host.note(text!(
                "{name}: some grades are pending or outdated, so earlier submissions are graded again: {count}"
            ));
        }
        self.grade_pending(lab, occasion, &mut Grading::new(lab, &outdated, Some(results)))
    }

    /// Grades the pending submissions. Returns the first error of writing a report.
    fn grade_pending(
        &self,
        lab: &LabFolder,
        occasion: Occasion,
        grading: &mut Grading<'_>,
    ) -> Result<Option<io::Error>, RunError> {
        let Run { host, options, .. } = *self;
        if grading.pending().next().is_none() {
            return Ok(None);
        }
        let is_update = occasion == Occasion::Update;
        // The lab as the command line names it, which may be a path.
        let named = if is_update { None } else { options.lab.as_deref() };
        let progress_prefix = if named.is_none() { format!("{} ", lab.name()) } else { String::new() };
        let word = named.unwrap_or(lab.name());
        let mut pool = workers::pool(host, options, word, lab)?;
        if options.uses_clusters(lab, is_update) {
            pool = clusters::add_to(pool, host, options, word, lab)?;
        } else if !options.clusters.contexts.is_empty() && !is_update {
            host.note(text!("{word} cannot run on a real cluster, so it is graded in the simulation"));
        }
        host.grade(&progress_prefix, grading, &pool).map_err(RunError::NoWorker)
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
        let affected = self.settle(class);
        for graded in class.submissions.iter().filter(|graded| affected.contains(&graded.student)) {
            results.show_decisions(graded)?;
        }
        self.add_absent(class);
        marks.rename(class, &merge.renamed);
        let lab = &class.lab;
        let kept = merge.kept;
        if kept > 0 && !submissions.is_empty() {
            self.host.note(text!("{lab}: grades kept from earlier runs: {kept}"));
        }
        results.summarize(class)
    }

    /// Completes the questions of a class, and applies the decisions. Returns the students who may have any.
    fn settle(&self, class: &mut ClassReport) -> BTreeSet<String> {
        let is_exam = self.inputs.exams.contains(&class.lab);
        doubts::of_class::settle(class, is_exam, &self.inputs.roster, &self.inputs.context.decisions)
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
    fn open_results(
        &self,
        lab: &LabFolder,
        occasion: Occasion,
        submissions: &mut [StudentSubmission],
    ) -> Result<Option<Results>, RunError> {
        let Run { host, options, inputs } = *self;
        let Some(out) = &options.out else { return Ok(None) };
        let real_cluster = options.uses_clusters(lab, occasion == Occasion::Update);
        let build = if real_cluster { options.clusters.build_for(lab) } else { None };
        let results_options = ResultsOptions {
            language: options.language,
            gradescope: options.gradescope,
            scripts: options.allow_scripts,
            replay_only: options.replay_only,
            full_reports: options.full_reports,
            real_cluster,
            build_digest: build.map(|build| fnv1a(build.line.as_bytes())),
            is_of_course: self.is_of_course(),
            decisions: inputs.context.decisions.clone(),
        };
        let results = Results::open(&inputs.output, out, lab, submissions, &inputs.rules, results_options)
            .map_err(|error| RunError::Write(out.to_owned(), error))?;
        results.check_kept_reports(submissions).map_err(|error| RunError::Read(out.to_owned(), error))?;
        results
            .forget_reassigned_ids(&inputs.roster)
            .map_err(|error| RunError::Write(out.to_owned(), error))?;
        if !real_cluster
            && !submissions.is_empty()
            && results.earlier_summary().is_some_and(|summary| !summary.clusters().is_empty())
        {
            host.warn(text!(
                "{lab} was graded on a real cluster before; without --cluster, grades from the simulation replace those",
                lab = lab.name()
            ));
        }
        if let Some(other) = results.other_lab() {
            let out = out.display();
            let own = results.folder().display();
            let lab = lab.name();
            host.note(text!("{out} contains the reports for {other}; the reports for {lab} are in {own}"));
        }
        Ok(Some(results))
    }
}

/// Says how many earlier grades are not reused, and why. Returns `None` if all are.
fn describe_outdated(outdated: &Outdated, language: Language) -> Option<Text> {
    let Outdated { submission_changed, inputs_changed, not_graded, other_release, terms_changed } = *outdated;
    let reasons = [
        (submission_changed, text!("{again} resubmitted", again = submission_changed)),
        (other_release, text!("{other_release} graded with another release or build of labkit")),
        (
            inputs_changed,
            text!(
                "{otherwise} graded with other options or another version of the lab",
                otherwise = inputs_changed
            ),
        ),
        (terms_changed, text!("{terms_changed} in which another version of the work may count")),
        (not_graded, text!("{without} not graded yet", without = not_graded)),
    ];
    let all: usize = reasons.iter().map(|(count, _)| count).sum();
    let reasons =
        reasons.into_iter().filter(|(count, _)| *count > 0).map(|(_, reason)| reason.in_language(language));
    let reasons = reasons.collect::<Vec<_>>().join(", ");
    (all > 0).then(|| text!("regrading {all}: {reasons}"))
}
