//! One run over a class: reuses earlier grades, grades the other submissions, and stores each report when it is done.

use std::io;
use std::sync::atomic::AtomicBool;
use std::sync::{Once, OnceLock};

use labkit_course::LabFolder;
use labkit_replay::report::empty;
use labkit_reports::report::{ClassReport, GradedSubmission, Guess, Outcome, Source};
use labkit_submissions::kept::Kept;
use labkit_text::Text;
use parking_lot::Mutex;

use crate::class::StudentSubmission;
use crate::commit_time::commit_time;
use crate::doubts;
use crate::grade_result::GradeResult;
use crate::history::Assessment;
use crate::pool::{Notice, Pool, StartError};
use crate::results::{EarlierGrade, Reports, Results, zip_digest};

/// The submissions of a class, with their grades so far.
#[derive(Debug)]
pub struct Grading<'a> {
    lab: &'a LabFolder,
    submissions: &'a [StudentSubmission],
    results: Option<&'a Results>,
    grades: Vec<Option<GradedSubmission>>,
}

/// Numbers of earlier grades that cannot be reused, by reason.
#[derive(Debug, Default)]
pub struct Outdated {
    pub submission_changed: usize,
    pub other_release: usize,
    /// The lab or the options have changed.
    pub inputs_changed: usize,
    /// A deadline, a penalty or a decision of the instructor has changed, so another version may count.
    pub terms_changed: usize,
    /// The grader has failed on the submission.
    pub not_graded: usize,
}

/// The progress of [`Grading::run`].
#[derive(Debug)]
pub enum Event<'a> {
    Graded(&'a GradedSubmission),
    /// The system refuses these limits for workers, so grading continues without them. Reported at most once.
    LimitsRefused(&'a [String]),
    /// A real cluster keeps the run waiting, or has failed.
    Cluster(Text),
}

impl<'a> Grading<'a> {
    pub fn new(
        lab: &'a LabFolder,
        submissions: &'a [StudentSubmission],
        results: Option<&'a Results>,
    ) -> Grading<'a> {
        Grading { lab, submissions, results, grades: vec![None; submissions.len()] }
    }

    /// Reuses the stored grades that are still valid.
    pub fn resume(&mut self) -> Outdated {
        let mut outdated = Outdated::default();
        for (submitted, grade) in self.submissions.iter().zip(&mut self.grades) {
            match self.results.map(|results| results.earlier_grade(submitted)) {
                Some(EarlierGrade::Valid(graded)) => *grade = Some(*graded),
                Some(EarlierGrade::SubmissionChanged) => outdated.submission_changed += 1,
                Some(EarlierGrade::OtherRelease) => outdated.other_release += 1,
                Some(EarlierGrade::InputsChanged) => outdated.inputs_changed += 1,
                Some(EarlierGrade::TermsChanged) => outdated.terms_changed += 1,
                Some(EarlierGrade::NotGraded) => outdated.not_graded += 1,
                Some(EarlierGrade::Missing) | None => {}
            }
        }
        outdated
    }

    /// Returns the submissions without a grade, with their indexes.
    pub fn pending(&self) -> impl Iterator<Item = (usize, &'a StudentSubmission)> {
        self.submissions.iter().enumerate().filter(|(index, _)| self.grades[*index].is_none())
    }

    /// Grades the pending submissions until `interrupted` is set. A report that cannot be stored does not stop the run;
    /// the first such error is returned.
    pub fn run(
        &mut self,
        pool: &Pool,
        interrupted: &AtomicBool,
        notify: &(dyn Fn(Event<'_>) + Sync),
    ) -> Result<Option<io::Error>, StartError> {
        let (indexes, pending): (Vec<usize>, Vec<&StudentSubmission>) = self.pending().unzip();
        let lab = self.lab;
        let results = self.results;
        let warning = Once::new();
        let grades = Mutex::new(&mut self.grades);
        let write_error = OnceLock::new();
        let forward = |notice: Notice<'_>| match notice {
            Notice::LimitsRefused(limits) => warning.call_once(|| notify(Event::LimitsRefused(limits))),
            Notice::Cluster(notice) => notify(Event::Cluster(notice)),
        };
        pool.grade(&pending, interrupted, &forward, &|index, assessment, kept| {
            let (graded, error) = store(lab, results, pending[index], assessment, kept.as_ref());
            // The lock also keeps two jobs from reporting at once.
            let mut grades = grades.lock();
            notify(Event::Graded(&graded));
            grades[indexes[index]] = Some(graded);
            if let Some(error) = error {
                write_error.get_or_init(|| error);
            }
        })?;
        Ok(write_error.into_inner())
    }

    pub fn into_report(self) -> ClassReport {
        let not_reached = self.pending().map(|(_, submitted)| submitted.student.clone()).collect();
        let submissions = self.grades.into_iter().flatten().collect();
        ClassReport {
            lab: self.lab.name().to_owned(),
            title: self.lab.lab.title.clone(),
            points_max: self.lab.lab.points_max(),
            instructor_points: Some(self.lab.lab.instructor_points()).filter(|points| *points > 0),
            not_reached,
            submissions,
        }
    }
}

/// Summarizes a result and writes its reports. Returns the error if they cannot be written.
fn store(
    lab: &LabFolder,
    results: Option<&Results>,
    submitted: &StudentSubmission,
    assessment: Assessment,
    kept: Option<&Kept>,
) -> (GradedSubmission, Option<io::Error>) {
    let Assessment {
        result,
        source,
        choice,
        failed_replay,
        divergence,
        warnings,
        question,
        upload_digest,
        last_arrival,
        ..
    } = assessment;
    let mut questions = Vec::from_iter(question);
    let mut picture = None;
    let mut claim = None;
    let mut points_as_played = None;
    let mut work = None;
    let (mut report, outcome, problems) = match result {
        GradeResult::Report(replay) => {
            picture = replay.picture;
            claim = replay.claim;
            points_as_played = replay.points_as_played;
            questions.extend(replay.questions);
            work = Some(replay.work);
            (replay.report, Outcome::Graded, replay.notes)
        }
        // An upload without work may have a rival with some.
        GradeResult::Failed(Outcome::Absent, problems) if !questions.is_empty() => {
            (empty(&lab.lab, submitted.seed, &submitted.student), Outcome::Refused, problems)
        }
        // No report is written, so that a grade from an earlier run is kept.
        GradeResult::Failed(Outcome::Absent, problems) if choice.is_none() => {
            return (GradedSubmission::absent(&submitted.student, lab.lab.points_max(), problems), None);
        }
        GradeResult::Failed(outcome, problems) => {
            (empty(&lab.lab, submitted.seed, &submitted.student), outcome, problems)
        }
    };
    // The notes of a kept submission include those that reading it has found again.
    let mut notes = submitted.notes.clone();
    notes.retain(|note| !problems.contains(note));
    notes.extend(problems);
    report.warnings.extend(warnings);
    let guesses = guesses(submitted, kept);
    report.warnings.extend(guesses.iter().map(|guess| guess.notice.clone()));
    let graded = GradedSubmission::of(&report, outcome, notes);
    let source = with_commit_time(submitted, source, kept);
    let lab_digest = Some(format!("{:016x}", lab.digest()));
    let mut graded = GradedSubmission {
        source,
        lab_digest,
        points_as_played,
        work,
        choice,
        failed_replay,
        guesses,
        ..graded
    };
    graded.divergence = divergence.or(graded.divergence);
    // A class's history grows, so only the version that counts identifies the work.
    let version =
        graded.choice.as_ref().and_then(|choice| choice.version).filter(|_| submitted.is_of_class());
    let of_class = upload_digest.or(version.map(|version| version.to_string()));
    graded.work_digest = of_class.or_else(|| kept.map(|kept| zip_digest(&kept.zip()))).unwrap_or_default();
    if !graded.outcome.is_pending() {
        questions.extend(doubts::of_work::questions(&lab.lab, &graded));
        graded.questions = questions;
    }
    if outcome == Outcome::Absent {
        graded.tasks.clear();
    }
    let reports =
        Reports { report: &report, claim: claim.as_ref(), picture: picture.as_deref(), kept, last_arrival };
    let error = results.and_then(|results| results.write_reports(submitted, &mut graded, &reports).err());
    (graded, error)
}

/// Returns the guesses of encodings. A copy cannot show them all, so those that are stored with it apply.
fn guesses(submitted: &StudentSubmission, kept: Option<&Kept>) -> Vec<Guess> {
    let mut guesses = submitted.guesses.clone();
    if submitted.is_kept && !guesses.is_empty() {
        return guesses;
    }
    for guess in kept.iter().flat_map(|kept| &kept.guesses) {
        if !guesses.contains(guess) {
            guesses.push(guess.clone());
        }
    }
    guesses
}

/// Returns the source of a submission. If no platform reports its time, its repository may.
fn with_commit_time(
    submitted: &StudentSubmission,
    source: Option<Source>,
    kept: Option<&Kept>,
) -> Option<Source> {
    let is_known = source.as_ref().is_some_and(|source| {
        source.platform.is_some() || (source.submitted.is_some() && !source.is_commit_time)
    });
    if is_known {
        return source;
    }
    let Some(kept) = kept else { return source };
    let of_files = commit_time(&submitted.folder, &kept.paths);
    let Some(time) = of_files.or_else(|| commit_time(&submitted.folder, &[])) else { return source };
    let source = source.unwrap_or_else(|| Source { name: submitted.student.clone(), ..Source::default() });
    Some(Source { submitted: Some(time.to_string()), is_commit_time: true, ..source })
}
