//! Decides how late a submission is. A student's deadline is the latest of the policy's, the platform's and that of an
//! override. The extension of one member applies to the whole team.

use std::collections::BTreeMap;

use jiff::tz::TimeZone;
use jiff::{Timestamp, Zoned};
use labkit_course::policy::LatePenalty;
use labkit_reports::report::{
    Doubt, Gains, GradedSubmission, Platform, Question, Reading, Source, WorkChoice,
};
use labkit_submissions::roster::Receipt;
use labkit_submissions::time::WrittenTime;
use labkit_text::{Text, text};

use super::{Grade, SeenInTime};
use crate::penalty::{days_late, deadline, penalty_percent, rounded};
use crate::rules::{Exception, LabRules, Rules, Times};

/// The times of the overrides in one lab, by team.
pub struct TeamTimes(BTreeMap<String, Times>);

impl TeamTimes {
    /// Takes the team and the times of each member.
    pub fn new<'a>(members: impl Iterator<Item = (&'a str, Times)>) -> TeamTimes {
        let mut teams = TeamTimes(BTreeMap::new());
        for (team, times) in members {
            teams.0.insert(team.to_owned(), teams.with_partners(times, Some(team)));
        }
        teams
    }

    /// Adds the times of a student's partners.
    pub fn with_partners(&self, times: Times, team: Option<&str>) -> Times {
        let Some(shared) = team.and_then(|team| self.0.get(team)) else { return times };
        Times {
            extension: deadline([times.extension, shared.extension]),
            submitted: times.submitted.or(shared.submitted),
        }
    }
}

impl Rules {
    /// Returns the share of its points that a student's file keeps after the late penalty. `decision` is the one about its time.
    pub fn share_of_upload(&self, lab: &str, student: &str, source: &Source, decision: Option<&str>) -> f64 {
        let no_exception = Exception::default();
        let exception = self.exception(lab, student).unwrap_or(&no_exception);
        let mut deadlines = Deadlines::new(lab, &[], self);
        let lateness = deadlines.lateness(source, false, exception);
        let days = match lateness.uncertain.zip(decision) {
            Some((uncertain, TimeQuestion::LATE)) => uncertain.days_if_late,
            Some(_) => 0,
            None => lateness.least_days,
        };
        1.0 - penalty_percent(days, deadlines.late()) / 100.0
    }
}

/// What is known about the days by which a submission is late.
struct Lateness {
    due: Option<Timestamp>,
    least_days: u32,
    /// `None` if `least_days` is exact.
    uncertain: Option<Uncertain>,
}

struct Uncertain {
    why: Text,
    /// The days that count if the instructor decides that the work was late.
    days_if_late: u32,
}

/// Applies the deadlines of one lab.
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
    /// Number of submissions whose time is that of a Git commit.
    with_commit_time: usize,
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
            with_commit_time: 0,
        }
    }

    /// Returns the deadline of a student who has submitted nothing.
    pub fn of_absent(&self, exception: &Exception, receipt: Option<&Receipt>) -> Option<Timestamp> {
        self.due(exception.times(), receipt.and_then(|receipt| self.parse(receipt.due.as_ref()?)))
    }

    /// Sets the days after the deadline and the penalty. Returns a question if they depend on an unknown time.
    pub fn set_penalty(
        &mut self,
        graded: &GradedSubmission,
        exception: &Exception,
        earlier: Option<&Grade>,
        clock: Option<Timestamp>,
        grade: &mut Grade,
    ) -> Option<TimeQuestion> {
        let source = graded.source.clone().unwrap_or_default();
        // Work in a class has no time until a version is chosen, and an accepted version is on time.
        let is_accepted = graded.choice.as_ref().is_some_and(WorkChoice::counts_accepted);
        if source.is_of_class() && (is_accepted || graded.outcome.is_pending()) {
            return None;
        }
        let is_chosen =
            source.is_of_class() && graded.choice.as_ref().is_some_and(|choice| choice.version.is_some());
        // The choice of a version from a class has already applied the override's time.
        let mut lateness = self.lateness(&source, is_chosen, exception);
        let has_given_time = self.times(exception, &source).submitted.is_some();
        if graded.is_time_outdated && !has_given_time && lateness.due.is_some() {
            let why = text!("the work has changed since its time was reported");
            lateness.uncertain.get_or_insert(Uncertain { why, days_if_late: lateness.least_days.max(1) });
        }
        let late = self.late();
        grade.days_late = lateness.least_days;
        grade.penalty_percent = penalty_percent(lateness.least_days, late);
        let Uncertain { why, days_if_late } = lateness.uncertain?;
        if lateness.least_days == 0 {
            grade.seen_in_time = lateness.due.and_then(|due| seen_in_time(graded, due, earlier, clock));
        }
        let is_silent =
            grade.seen_in_time.is_some() || grade.penalty_percent >= penalty_percent(u32::MAX, late);
        (!is_silent).then(|| TimeQuestion {
            why,
            days_if_late,
            percent_if_late: penalty_percent(days_if_late, late),
        })
    }

    fn lateness(&mut self, source: &Source, is_chosen: bool, exception: &Exception) -> Lateness {
        let times = self.times(exception, source);
        let platform_due = self.platform_deadline(source);
        let due = self.due(times, platform_due.clone().ok().flatten());
        let submitted = match (&source.submitted, times.submitted) {
            (Some(written), given) if given.is_none() || is_chosen => self.read(written).map(Some),
            (_, given) => Ok(given),
        };
        let uncertain = |why: Text, days: u32| Some(Uncertain { why, days_if_late: days.max(1) });
        let (least_days, uncertain) = match (due, submitted, platform_due) {
            (Some(due), Ok(Some(submitted)), platform_due) => {
                self.with_commit_time += usize::from(source.is_commit_time && times.submitted.is_none());
                match (days_late(due, submitted, self.late()), platform_due) {
                    (days @ 1.., Err(why)) => (0, uncertain(why, days)),
                    (days, _) => (days, None),
                }
            }
            (_, _, Err(why)) | (Some(_), Err(why), _) => (0, uncertain(why, 1)),
            // Canvas reports only that a submission is late, and knows nothing of an extension in the policy.
            _ if source.late => {
                (u32::from(times.extension.is_none()), uncertain(text!("Canvas marks it as late"), 1))
            }
            (Some(_), ..) if source.platform != Some(Platform::Canvas) => (0, uncertain(Text::default(), 1)),
            _ => (0, None),
        };
        Lateness { due, least_days, uncertain }
    }

    fn times(&self, exception: &Exception, source: &Source) -> Times {
        self.team_times.with_partners(exception.times(), source.group.as_deref())
    }

    fn late(&self) -> LatePenalty {
        self.lab_rules.late.unwrap_or(self.rules.late)
    }

    /// Returns the latest deadline that the platform has given to the student or to a partner.
    fn platform_deadline(&self, source: &Source) -> Result<Option<Timestamp>, Text> {
        if !self.uses_platform {
            return Ok(None);
        }
        let own = source.due.as_ref().map(|due| self.read(due)).transpose()?;
        let of_partners = source.group.as_deref().and_then(|team| self.team_deadlines.get(team));
        Ok(of_partners.into_iter().flatten().map(|due| self.parse(due)).fold(own, Option::max))
    }

    fn due(&self, times: Times, platform_due: Option<Timestamp>) -> Option<Timestamp> {
        deadline([self.lab_rules.due.as_ref().map(Zoned::timestamp), platform_due, times.extension])
    }

    fn parse(&self, written: &str) -> Option<Timestamp> {
        Some(WrittenTime::parse(written)?.in_zone(Some(&self.zone))?.timestamp())
    }

    fn read(&self, written: &str) -> Result<Timestamp, Text> {
        self.parse(written).ok_or_else(|| text!("cannot read the time {written:?}"))
    }

    pub fn warning(&self) -> Option<Text> {
        let lab = self.lab;
        let count = self.with_commit_time;
        (count > 0).then(|| text!("{lab}: some times come from Git commits ({count}), and a commit's author can set any time; for a firm deadline, clone the repositories when it passes"))
    }
}

/// Returns the proof that work was there before a deadline: this run, or an earlier one.
fn seen_in_time(
    graded: &GradedSubmission,
    due: Timestamp,
    earlier: Option<&Grade>,
    clock: Option<Timestamp>,
) -> Option<SeenInTime> {
    let of_earlier_run = earlier.and_then(|earlier| earlier.seen_in_time.clone());
    let of_this_run = clock
        .filter(|clock| *clock <= due)
        .map(|_| SeenInTime { work_digest: graded.work_digest.clone(), deadline: due });
    of_earlier_run
        .filter(|seen| seen.work_digest == graded.work_digest && seen.deadline <= due)
        .or(of_this_run)
}

/// What the instructor has to decide about work without a certain time.
pub(super) struct TimeQuestion {
    why: Text,
    days_if_late: u32,
    percent_if_late: f64,
}

impl TimeQuestion {
    const ON_TIME: &str = "on-time";
    const LATE: &str = "late";

    pub fn question(&self, id: String, points: u32) -> Question {
        let reading = |id: &str, label: Text, percent: f64| Reading {
            points: Some(rounded(f64::from(points) * (100.0 - percent) / 100.0)),
            ..Reading::new(id, label, points, Gains::new())
        };
        let count = self.days_if_late;
        let late = text!("the work was {count} day late" | "the work was {count} days late");
        let readings = vec![
            reading(TimeQuestion::ON_TIME, text!("the work was on time"), 0.0),
            reading(TimeQuestion::LATE, late, self.percent_if_late),
        ];
        Question { id, ..Question::new(Doubt::UnknownTime, self.why.clone(), readings) }
    }

    pub fn apply(&self, decided: &Reading, grade: &mut Grade) {
        let is_late = decided.id == TimeQuestion::LATE;
        (grade.days_late, grade.penalty_percent) =
            if is_late { (self.days_if_late, self.percent_if_late) } else { (0, 0.0) };
    }
}
