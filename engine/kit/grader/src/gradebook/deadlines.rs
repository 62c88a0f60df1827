//! Decides how late a submission is. A student's deadline is the latest of the policy's, the platform's and that of an
//! override. The extension of one member applies to the whole team.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use jiff::{Timestamp, Zoned};
use labkit_reports::report::{GradedSubmission, Platform, Source, WorkChoice};
use labkit_roster::Receipt;
use labkit_submission_files::time::WrittenTime;
use labkit_text::{Text, text};

use super::Grade;
use crate::class::StudentSubmission;
use crate::penalty::{days_late, deadline, penalty_percent};
use crate::rules::{Exception, LabRules, Rules, Times};

/// The times of the overrides in one lab, by team.
struct TeamTimes(BTreeMap<String, Times>);

impl TeamTimes {
    /// Takes the team and the times of each member.
    fn new<'a>(members: impl Iterator<Item = (&'a str, Times)>) -> TeamTimes {
        let mut teams = TeamTimes(BTreeMap::new());
        for (team, times) in members {
            teams.0.insert(team.to_owned(), teams.with_partners(times, Some(team)));
        }
        teams
    }

    /// Adds the times of a student's partners.
    fn with_partners(&self, times: Times, team: Option<&str>) -> Times {
        let Some(shared) = team.and_then(|team| self.0.get(team)) else { return times };
        Times {
            extension: deadline([times.extension, shared.extension]),
            submitted: times.submitted.or(shared.submitted),
        }
    }
}

impl Rules {
    /// Copies the policy's times and penalty into the terms of the work from the folder of a class.
    pub(crate) fn set_times(&self, lab: &str, submissions: &mut [StudentSubmission]) {
        let members = submissions
            .iter()
            .filter_map(|submitted| Some((submitted.team()?, self.times(lab, &submitted.student))));
        let team_times = TeamTimes::new(members);
        for submitted in submissions.iter_mut().filter(|submitted| submitted.is_of_class()) {
            let times = team_times.with_partners(self.times(lab, &submitted.student), submitted.team());
            submitted.terms.extension = times.extension;
            submitted.terms.submitted = times.submitted;
            submitted.terms.due = self.of(lab).due.as_ref().map(Zoned::timestamp);
            submitted.terms.late = self.of(lab).late.unwrap_or(self.late);
        }
    }

    /// Returns the share of its points that a student's file keeps after the late penalty.
    pub(crate) fn share_of_upload(&self, lab: &str, student: &str, source: &Source) -> f64 {
        let graded = GradedSubmission {
            source: Some(source.clone()),
            ..GradedSubmission::absent(student, 0, Vec::new())
        };
        let no_exception = Exception::default();
        let exception = self.exception(lab, student).unwrap_or(&no_exception);
        let mut grade = Grade::default();
        Deadlines::new(lab, &[], self).set_penalty(&graded, exception, &mut grade);
        1.0 - grade.penalty_percent / 100.0
    }
}

/// Applies the deadlines of one lab, and collects warnings about missing or doubtful times.
pub(super) struct Deadlines<'a> {
    lab: &'a str,
    rules: &'a Rules,
    lab_rules: &'a LabRules,
    /// For times without a zone, such as Moodle's.
    zone: TimeZone,
    /// Whether the platform's deadlines apply. An extension alone does not tell when the other students were due.
    uses_platform: bool,
    team_times: TeamTimes,
    /// The deadlines that the platform has given to the members of each team.
    team_deadlines: BTreeMap<&'a str, Vec<&'a String>>,
    /// Number of submissions that have a deadline but no time.
    without_time: usize,
    /// Number of submissions whose time is that of a Git commit.
    with_commit_time: usize,
    /// The students whose penalty depends on Canvas's mark `LATE` alone.
    marked_late: Vec<String>,
    warnings: Vec<Text>,
}

impl<'a> Deadlines<'a> {
    pub fn new(name: &'a str, submissions: &'a [GradedSubmission], rules: &'a Rules) -> Deadlines<'a> {
        let lab_rules = rules.of(name);
        let members = submissions.iter().filter_map(|graded| {
            let team = graded.source.as_ref()?.group.as_deref()?;
            Some((team, rules.times(name, &graded.student)))
        });
        let mut moodle_sources = submissions
            .iter()
            .filter_map(|graded| graded.source.as_ref())
            .filter(|source| source.platform == Some(Platform::Moodle));
        let mut team_deadlines: BTreeMap<&str, Vec<&String>> = BTreeMap::new();
        for source in submissions.iter().filter_map(|graded| graded.source.as_ref()) {
            if let Some(team) = &source.group {
                team_deadlines.entry(team).or_default().extend(&source.due);
            }
        }
        let zone = rules.time_zone.as_ref().or(lab_rules.due.as_ref().map(Zoned::time_zone));
        Deadlines {
            lab: name,
            rules,
            lab_rules,
            zone: zone.cloned().unwrap_or(TimeZone::UTC),
            uses_platform: lab_rules.due.is_some() || moodle_sources.all(|source| source.due.is_some()),
            team_times: TeamTimes::new(members),
            team_deadlines,
            without_time: 0,
            with_commit_time: 0,
            marked_late: Vec::new(),
            warnings: Vec::new(),
        }
    }

    /// Whether a student who has submitted nothing has missed the deadline. Without one, the lab is due.
    pub fn has_passed(
        &self,
        exception: &Exception,
        receipt: Option<&Receipt>,
        now: Option<Timestamp>,
    ) -> bool {
        let platform_due = receipt.and_then(|receipt| self.parse(receipt.due.as_ref()?));
        let due = self.due(exception.times(), platform_due);
        due.zip(now).is_none_or(|(due, now)| due < now)
    }

    /// Sets the days after the deadline, and the penalty in percent.
    pub fn set_penalty(&mut self, graded: &GradedSubmission, exception: &Exception, grade: &mut Grade) {
        let late = self.lab_rules.late.unwrap_or(self.rules.late);
        let source = graded.source.clone().unwrap_or_default();
        // Work in a class has no time until a version is chosen, and an accepted version is on time.
        let is_accepted = graded.choice.as_ref().is_some_and(WorkChoice::counts_accepted);
        if source.is_of_class() && (is_accepted || graded.outcome.is_pending()) {
            return;
        }
        let times = self.team_times.with_partners(exception.times(), source.group.as_deref());
        let platform_due = self.platform_deadline(&source, graded);
        let due = self.due(times, platform_due);
        // An unreadable time is reported only if there is a deadline.
        let submitted = if due.is_some() { self.submission_time(&source, times, graded) } else { None };
        let days = if let (Some(due), Some(submitted)) = (due, submitted) {
            if source.is_commit_time && times.submitted.is_none() {
                self.with_commit_time += 1;
            }
            days_late(due, submitted, late)
        } else {
            if due.is_some() && source.platform != Some(Platform::Canvas) {
                self.without_time += 1;
            }
            if source.late
                && late.percent_per_day > 0.0
                && !exception.is_excused
                && exception.points.is_none()
            {
                self.marked_late.push(graded.student.clone());
                grade.is_penalty_estimated = true;
            }
            // Canvas reports only that a submission is late, and knows nothing of an extension in the policy.
            u32::from(source.late && times.extension.is_none())
        };
        grade.days_late = days;
        grade.penalty_percent = penalty_percent(days, late);
    }

    /// Returns when the work was submitted. The time of an override takes precedence over the reported one.
    fn submission_time(
        &mut self,
        source: &Source,
        times: Times,
        graded: &GradedSubmission,
    ) -> Option<Timestamp> {
        let Some(written) = &source.submitted else { return times.submitted };
        // The choice of a version from a class has already applied the override.
        let is_chosen =
            source.is_of_class() && graded.choice.as_ref().is_some_and(|choice| choice.version.is_some());
        if times.submitted.is_some() && !is_chosen {
            return times.submitted;
        }
        self.parse_or_warn(written, graded)
    }

    /// Returns the latest deadline that the platform has given to the student or to a partner.
    fn platform_deadline(&mut self, source: &Source, graded: &GradedSubmission) -> Option<Timestamp> {
        if !self.uses_platform {
            return None;
        }
        let mut latest = source.due.as_ref().and_then(|due| self.parse_or_warn(due, graded));
        if let Some(partner_deadlines) =
            source.group.as_deref().and_then(|team| self.team_deadlines.get(team))
        {
            for due in partner_deadlines {
                latest = latest.max(self.parse(due));
            }
        }
        latest
    }

    fn due(&self, times: Times, platform_due: Option<Timestamp>) -> Option<Timestamp> {
        deadline([self.lab_rules.due.as_ref().map(Zoned::timestamp), platform_due, times.extension])
    }

    fn parse(&self, written: &str) -> Option<Timestamp> {
        Some(WrittenTime::parse(written)?.in_zone(Some(&self.zone))?.timestamp())
    }

    fn parse_or_warn(&mut self, written: &str, graded: &GradedSubmission) -> Option<Timestamp> {
        let time = self.parse(written);
        let lab = self.lab;
        let student = &graded.student;
        if time.is_none() {
            self.warnings.push(text!("{lab}: cannot read the submission time of {student}: {written:?}"));
        }
        time
    }

    pub fn warnings(mut self) -> Vec<Text> {
        let lab = self.lab;
        if !self.marked_late.is_empty() {
            let students = self.marked_late.join(", ");
            self.warnings.push(text!("{lab}: Canvas marks some submissions as late but reports no time ({students}); each counts as one day late, or as on time if the student has an extension. For the exact penalty, add an override with `submitted`"));
        }
        let count = self.without_time;
        if count > 0 {
            self.warnings.push(text!("{lab}: submissions without a time count as on time ({count}); add the Moodle worksheet, or an override with `submitted`"));
        }
        let count = self.with_commit_time;
        if count > 0 {
            self.warnings.push(text!("{lab}: some times come from Git commits ({count}), and a commit's author can set any time; for a firm deadline, clone the repositories when it passes"));
        }
        self.warnings
    }
}
