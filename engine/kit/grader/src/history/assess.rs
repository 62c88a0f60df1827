//! Decides which of a student's work counts, if there are several versions or a separately submitted file.
//!
//! [`choose`] names the versions to replay, and the caller runs the replays. This module turns the decision into an
//! [`Assessment`].

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use labkit_reports::report::{
    Divergence, Doubt, FailedReplay, Gains, Outcome, Question, Report, Source, UnconfirmedClaim,
    UncountedReason, UncountedWork, WorkChoice,
};
use labkit_submissions::upload::{Form, manifests_count};
use labkit_text::{Text, text};
use labkit_work::{Candidate, Choice, Confirmed, Decision, Policy, Replay, Version, choose};

use super::History;
use super::written::Written;
use crate::class::{SeparateUpload, StudentSubmission};
use crate::doubts::of_replay::unconfirmed_claim;
use crate::grade_result::{self, GradeResult};
use crate::terms::Terms;

/// A worker's response to a submission.
pub enum Response {
    Result(GradeResult),
    /// The submission has several versions, and none was requested.
    History(Box<History>),
}

/// The result that counts for a student.
#[derive(Debug)]
pub struct Assessment {
    pub result: GradeResult,
    /// With the time of the work that counts.
    pub source: Option<Source>,
    /// Which version counts. `None` if the submission has no history, or if its grade is pending.
    pub choice: Option<WorkChoice>,
    /// The failure of other work, which might earn more.
    pub failed_replay: Option<FailedReplay>,
    /// Where the replay departed from the student's own run, if a version earned fewer points than it claimed.
    pub divergence: Option<Divergence>,
    pub warnings: Vec<Text>,
    /// The question about submissions of unknown order.
    pub question: Option<Question>,
    /// The digest of a separately submitted file, if that counts.
    pub upload_digest: Option<String>,
    /// See [`Terms::last_arrival`].
    pub last_arrival: Option<Timestamp>,
    /// The share of its points that the result keeps after the late penalty.
    share: f64,
    /// The version that counts, if it has a penalty. It is listed if a separate file with fewer points displaces it.
    late_version: Option<UncountedWork>,
    /// The written answers that count. Empty if the submission has no history.
    written: Written,
}

/// Grades a submission, or one of its versions. An error stops grading.
type GradeFn<'a, E> = dyn FnMut(&StudentSubmission, Option<Version>) -> Result<Response, E> + 'a;

/// A version with the result of its replay.
struct ReplayedVersion {
    candidate: Candidate,
    result: GradeResult,
}

type ReplayedVersions = BTreeMap<Version, ReplayedVersion>;

/// Grades the work that counts for a student.
pub fn assess<E>(submitted: &StudentSubmission, grade: &mut GradeFn<'_, E>) -> Result<Assessment, E> {
    let mut assessment = assess_best_form(submitted, grade)?;
    assessment.question = submitted.kept_question.clone();
    if let Some(rivals) = &submitted.rivals {
        let mut others = BTreeMap::new();
        for (_, rival) in rivals.all.iter().filter(|(_, rival)| rival.files() != submitted.files()) {
            others.insert(rival.files(), assess_best_form(&submitted.with_files_of(rival), grade)?.result);
        }
        let results =
            rivals.all.iter().map(|(_, rival)| others.get(&rival.files()).unwrap_or(&assessment.result));
        assessment.question = rivals.question(&assessment.result, &Vec::from_iter(results));
    }
    if let Some(upload) = &submitted.separate_upload
        && assessment.result.failure().is_none()
    {
        assessment.weigh_against_upload(upload, assess(&upload.submission, grade)?);
    }
    if let (GradeResult::Report(replay), Some(choice)) = (&mut assessment.result, &mut assessment.choice) {
        let Written { answers, penalties, .. } = std::mem::take(&mut assessment.written);
        replay.work.written.extend(answers);
        if submitted.is_of_class() {
            choice.written_penalties = penalties;
        }
    }
    Ok(assessment)
}

/// If an upload has both a `submission.yaml` and manifests, the better one counts.
fn assess_best_form<E>(submitted: &StudentSubmission, grade: &mut GradeFn<'_, E>) -> Result<Assessment, E> {
    let assessment = match grade(submitted, None)? {
        Response::Result(result) => Assessment::of(submitted, result),
        Response::History(history) => assess_history(submitted, &history, grade)?,
    };
    if submitted.is_of_class() || assessment.result.has_full_marks() || assessment.result.failure().is_some()
    {
        return Ok(assessment);
    }
    let manifests = StudentSubmission { form: Form::ManifestsBesideSubmission, ..submitted.clone() };
    let Response::Result(result) = grade(&manifests, None)? else { return Ok(assessment) };
    if result.points() <= assessment.result.points() {
        return Ok(Assessment {
            failed_replay: assessment.failed_replay.clone().or(result.failure()),
            ..assessment
        });
    }
    Ok(Assessment { warnings: vec![manifests_count()], ..Assessment::of(submitted, result) })
}

/// Replays versions until [`choose`] has decided which one counts, or has found that it cannot decide yet.
fn assess_history<E>(
    submitted: &StudentSubmission,
    history: &History,
    grade: &mut GradeFn<'_, E>,
) -> Result<Assessment, E> {
    let terms = &submitted.terms;
    let is_exam = terms.is_exam(&history.candidates);
    let share = |candidate: &Candidate| terms.share(candidate, is_exam);
    let policy = Policy {
        is_exam,
        points_max: history.points_max,
        points_withheld: history.points_withheld,
        share: &share,
        accepted: terms.accepted,
    };
    let mut replayed = ReplayedVersions::new();
    let mut replays = BTreeMap::new();
    loop {
        match choose(&history.candidates, &policy, &replays) {
            Choice::Replay(candidate) => {
                let Response::Result(result) = grade(submitted, Some(candidate.version))? else {
                    unreachable!("the pool accepts a history only if no version was requested");
                };
                let replay =
                    if result.failure().is_some() { Replay::Failed } else { Replay::Points(result.points()) };
                replays.insert(candidate.version, replay);
                replayed.insert(candidate.version, ReplayedVersion { candidate, result });
            }
            Choice::Open(candidate) => {
                return Ok(Assessment::of(submitted, take_result(&mut replayed, candidate.version)));
            }
            Choice::Decided(decision) => return Ok(assess_decision(submitted, history, &decision, replayed)),
        }
    }
}

fn take_result(replayed: &mut ReplayedVersions, version: Version) -> GradeResult {
    replayed.remove(&version).expect("a choice names only versions that were replayed").result
}

/// Builds the assessment from the decision about a history.
fn assess_decision(
    submitted: &StudentSubmission,
    history: &History,
    decision: &Decision,
    mut replayed: ReplayedVersions,
) -> Assessment {
    let terms = &submitted.terms;
    let mut assessment = Assessment::of(submitted, GradeResult::Failed(Outcome::Absent, Vec::new()));
    assessment.warnings.extend(history.damage.iter().map(Text::plain));
    let mut choice = WorkChoice {
        version: decision.counted.map(|counted| counted.candidate.version.entry),
        accepted: terms.accepted,
        uncounted: decision.better.map(|better| uncounted(&better, history, terms)),
        unjudged: Some(decision.unjudged).filter(|count| *count > 0),
        ..WorkChoice::default()
    };
    let mut claim_in_doubt = None;
    if let Some(Confirmed { candidate, points, .. }) = decision.unconfirmed {
        let claimed = candidate.claimed.min(history.points_max);
        choice.unconfirmed = Some(UnconfirmedClaim { claimed, earned: points });
        if let GradeResult::Report(replay) = &replayed[&candidate.version].result {
            assessment.divergence.clone_from(&replay.report.divergence);
            claim_in_doubt = (replay.is_as_played && !candidate.is_estimate).then_some(claimed);
        }
    }
    if terms.accepted.is_some() && !history.candidates.iter().any(|candidate| terms.accepts(candidate)) {
        assessment.warnings.push(text!("the version that the instructor has accepted is not in this work"));
    }
    if decision.counted.is_none_or(|counted| counted.points < history.points_max) {
        // The class server has lost records that the student sent, which may earn more. So the grade stays pending.
        if submitted.is_of_class() && !history.damage.is_empty() {
            return Assessment::of(
                submitted,
                GradeResult::Failed(Outcome::Unreadable, history.damage.clone()),
            );
        }
        assessment.failed_replay = replayed.values().find_map(|version| version.result.failure());
    }
    if let Some(counted) = decision.counted {
        let Confirmed { candidate, share, .. } = counted;
        assessment.result = take_result(&mut replayed, candidate.version);
        assessment.share = share;
        assessment.late_version = (share < 1.0).then(|| uncounted(&counted, history, terms));
        assessment.set_times(&candidate, terms);
        if let GradeResult::Report(replay) = &mut assessment.result {
            choice.passed_elsewhere =
                passed_elsewhere(&replay.report, &replayed, |other| terms.share(other, false) >= share);
            assessment.written = Written::choose(history, terms, &candidate);
            if let Some(claimed) = claim_in_doubt {
                ask_about_claim(replay, claimed);
            }
            replay.work.fingerprint.attempt_seeds.clone_from(&history.seeds);
            if choice.uncounted.is_none()
                && let Some((version, answer)) = assessment.written.other.take()
            {
                choice.uncounted = Some(UncountedWork { version, reason: UncountedReason::WrittenAnswer });
                choice.other_answer = Some(answer);
            }
        }
    }
    Assessment { choice: Some(choice), last_arrival: terms.last_arrival(&history.candidates), ..assessment }
}

/// Asks about the points that a history claims. They include those of its finished tasks, and none of hidden checks.
fn ask_about_claim(replay: &mut grade_result::Replay, claimed: u32) {
    let points = replay.report.points;
    let visible = replay.report.checks().filter(|(_, check)| !check.withheld);
    let confirmed: u32 = visible.map(|(_, check)| check.points).sum();
    let gains = Gains::from([(Doubt::UnconfirmedClaim.name(), i64::from(claimed.saturating_sub(confirmed)))]);
    replay.questions.retain(|question| question.doubt != Doubt::UnconfirmedClaim);
    replay.questions.extend(unconfirmed_claim(points, Text::default(), gains).if_it_matters());
}

/// Returns the checks that earn more in a version that has gained by a correction of the lab. A student who gives up on a
/// faulty check and does the next tasks has no single version with all that was right.
fn passed_elsewhere(
    counted: &Report,
    others: &ReplayedVersions,
    is_in_time: impl Fn(&Candidate) -> bool,
) -> BTreeSet<String> {
    let mut checks = BTreeSet::new();
    for ReplayedVersion { candidate, result } in others.values() {
        let has_gained =
            candidate.is_outdated && !candidate.is_estimate && result.points() > candidate.claimed;
        if has_gained
            && is_in_time(candidate)
            && let GradeResult::Report(other) = result
        {
            let pairs = other.report.checks().zip(counted.checks());
            let better = pairs.filter(|((_, check), (_, counted))| check.points > counted.points);
            checks.extend(better.map(|((task, check), _)| format!("{task}/{}", check.id)));
        }
    }
    checks
}

/// Says why a version, with the points that its replay has confirmed, does not count in full.
fn uncounted(version: &Confirmed, history: &History, terms: &Terms) -> UncountedWork {
    let Confirmed { candidate, points, .. } = *version;
    let reason = match candidate.receipt.map(|receipt| receipt.received) {
        Some(received) if terms.is_after_exam(&candidate) => UncountedReason::AfterExam { points, received },
        Some(received) if !terms.is_exam(&history.candidates) => UncountedReason::Late { points, received },
        _ => UncountedReason::Replaced { points },
    };
    UncountedWork { version: candidate.version.entry, reason }
}

impl Assessment {
    fn of(submitted: &StudentSubmission, result: GradeResult) -> Assessment {
        Assessment {
            result,
            source: submitted.source.clone(),
            choice: None,
            failed_replay: None,
            divergence: None,
            warnings: Vec::new(),
            question: None,
            upload_digest: None,
            last_arrival: None,
            share: 1.0,
            late_version: None,
            written: Written::default(),
        }
    }

    /// Records when the version that counts was received, and when its exam ended.
    fn set_times(&mut self, candidate: &Candidate, terms: &Terms) {
        let (Some(source), Some(receipt)) = (&mut self.source, candidate.receipt) else { return };
        source.submitted = terms.time(candidate).map(|time| time.to_string());
        source.due = terms.end_of_exam(candidate).map(|end| end.to_string());
        if receipt.is_after_exam() && !terms.accepts(candidate) {
            self.warnings.push(text!(
                "this work arrived after the exam, and counts because the time was extended afterwards"
            ));
        }
    }

    /// Counts a separately submitted file unless the work in the class earns more after penalties. A written answer that
    /// only one of them has counts in either case, with the penalty for its own time.
    fn weigh_against_upload(&mut self, upload: &SeparateUpload, mut other: Assessment) {
        if other.result.failure().is_some() {
            if self.result.points() == 0 {
                self.result = other.result;
                self.choice = None;
            } else {
                self.failed_replay = other.result.failure();
            }
            return;
        }
        if let GradeResult::Failed(..) = other.result {
            self.warnings.push(text!("the separately submitted file is no longer valid for this lab"));
            return;
        }
        let points = other.result.points();
        let file_counts = f64::from(points) * upload.share >= f64::from(self.result.points()) * self.share;
        if let GradeResult::Report(file) = &other.result {
            self.written.add_file(&file.work.written, 100.0 * (1.0 - upload.share), file_counts);
        }
        if file_counts {
            std::mem::swap(&mut self.result, &mut other.result);
            self.upload_digest = Some(upload.work_digest.clone());
            self.warnings
                .push(text!("a separately submitted file counts instead of the work on the class server"));
            if let Some(source) = &mut self.source {
                source.copy_time_from(&other.source.unwrap_or_default());
            }
            let choice = self.choice.get_or_insert_default();
            choice.version = None;
            choice.other_answer = None;
            // Other work stays worth mentioning only if it has more points than the file.
            let with_points = choice.uncounted.filter(|uncounted| uncounted.reason.points().is_some());
            choice.uncounted = with_points.or(self.late_version);
            choice.uncounted.take_if(|uncounted| uncounted.reason.points() <= Some(points));
            choice.unconfirmed.take_if(|unconfirmed| unconfirmed.claimed <= points);
        } else if points > self.result.points() {
            self.choice.get_or_insert_default().late_file_points = Some(points);
        }
        if let (GradeResult::Report(winner), GradeResult::Report(loser)) = (&mut self.result, other.result) {
            winner.work.fingerprint.attempt_seeds.extend(loser.work.fingerprint.attempt_seeds);
        }
    }
}
