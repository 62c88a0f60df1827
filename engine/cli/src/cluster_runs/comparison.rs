//! Compares the verdicts of a lab's own submissions in the simulation and on a real cluster. The caller reaches the cluster.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};

use labkit_course::{LabFolder, Submission};
use labkit_lint::SEED;
use labkit_replay::{GradeOptions, for_verdicts, grade};
use labkit_reports::report::{CheckReport, ClusterReport, Report};
use labkit_screen::{Screen, Style};
use labkit_text::{Text, text};
use serde::Serialize;

use crate::parallel;

const INDENT: &str = "    ";
const FINDING_INDENT: &str = "      ";

/// The result of grading a submission on a real cluster.
#[derive(Debug)]
pub enum RealRun {
    Graded(Box<Report>),
    /// Only the simulation can replay it, for this reason.
    NotPortable(Text),
    /// The cluster or the build has failed.
    Failed(Text),
}

/// How the verdicts of one lab differ between the simulation and a real cluster.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterComparison {
    lab: String,
    points_max: u32,
    submissions: Vec<ComparedSubmission>,
    /// The submissions that are not portable.
    left_out: Vec<Uncompared>,
    /// The submissions without a result on the real cluster.
    not_graded: Vec<Uncompared>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct ComparedSubmission {
    name: String,
    cluster: Option<ClusterReport>,
    simulated_points: u32,
    real_points: u32,
    differences: Vec<DifferentCheck>,
    /// The warnings of the real run, such as the output of a failed build.
    warnings: Vec<Text>,
}

#[derive(Debug, Serialize)]
struct DifferentCheck {
    /// As `task/check`.
    check: String,
    simulated: CheckReport,
    real: CheckReport,
}

#[derive(Debug, Serialize)]
struct Uncompared {
    name: String,
    reason: Text,
}

impl ClusterComparison {
    /// Grades `start`, `solution`, `right/` and `wrong/` in both ways. The options of `on_cluster` name the submission.
    /// `progress` gets the number of finished runs and of all runs.
    pub fn of(
        lab: &LabFolder,
        cluster_count: usize,
        progress: &(dyn Fn(usize, usize) + Sync),
        on_cluster: &(dyn Fn(&Submission, &GradeOptions) -> RealRun + Sync),
    ) -> ClusterComparison {
        let submissions = example_submissions(lab);
        let done = AtomicUsize::new(0);
        let runs = parallel::map_on(cluster_count, submissions.iter(), |(name, submission)| {
            let run = on_cluster(submission, &for_verdicts(name, SEED));
            progress(done.fetch_add(1, Ordering::Relaxed) + 1, submissions.len());
            run
        });
        let mut comparison = ClusterComparison {
            lab: lab.name().to_owned(),
            points_max: lab.lab.points_max(),
            submissions: Vec::new(),
            left_out: Vec::new(),
            not_graded: Vec::new(),
        };
        for ((name, submission), run) in submissions.into_iter().zip(runs) {
            match run {
                RealRun::Graded(real) if real.bugs.is_empty() => {
                    let simulated = grade(lab, submission, &for_verdicts(&name, SEED));
                    comparison.submissions.push(ComparedSubmission::of(name, &simulated, *real));
                }
                RealRun::Graded(real) => {
                    comparison
                        .not_graded
                        .push(Uncompared { name, reason: Text::plain(real.bugs.join("; ")) });
                }
                RealRun::NotPortable(reason) => comparison.left_out.push(Uncompared { name, reason }),
                RealRun::Failed(reason) => comparison.not_graded.push(Uncompared { name, reason }),
            }
        }
        comparison
    }

    /// Whether each portable submission has the same verdicts on both clusters.
    pub fn agrees(&self) -> bool {
        self.not_graded.is_empty() && self.submissions.iter().all(|compared| compared.differences.is_empty())
    }

    pub fn print(&self, screen: &Screen) {
        let mark =
            if self.agrees() { screen.paint(Style::Green, "✓") } else { screen.paint(Style::Red, "✗") };
        screen.print_prose(format!("{mark} {}: {}", self.lab, screen.localize(self.summary())));
        if !self.submissions.is_empty() {
            self.print_table(screen);
        }
        for compared in &self.submissions {
            compared.print_details(screen);
        }
        for Uncompared { name, reason } in &self.not_graded {
            screen.print_indented(INDENT, text!("{name} has no result: {reason}"));
        }
        for Uncompared { name, reason } in &self.left_out {
            screen.print_indented(INDENT, screen.paint(Style::Dim, text!("{name} is left out: {reason}")));
        }
    }

    fn summary(&self) -> Text {
        let clusters = self.submissions.iter().filter_map(|compared| compared.cluster.as_ref());
        let distinct: BTreeSet<String> = clusters.map(ClusterReport::to_string).collect();
        let clusters = distinct.into_iter().collect::<Vec<_>>().join(", ");
        if self.submissions.is_empty() {
            text!("no submission was compared")
        } else if self.submissions.iter().any(|compared| !compared.differences.is_empty()) {
            text!("the verdicts differ between the simulation and {clusters}")
        } else if self.agrees() {
            text!("the same verdicts in the simulation and on {clusters}")
        } else {
            text!("some submissions have no result on {clusters}")
        }
    }

    fn print_table(&self, screen: &Screen) {
        let header =
            [Text::default(), text!("simulation"), text!("real cluster"), text!("different verdicts")];
        let row = |compared: &ComparedSubmission| {
            vec![
                compared.name.clone(),
                format!("{}/{}", compared.simulated_points, self.points_max),
                format!("{}/{}", compared.real_points, self.points_max),
                compared.differences.len().to_string(),
            ]
        };
        screen.print_table(INDENT, &header, self.submissions.iter().map(row).collect(), 1);
    }
}

/// Returns the submissions that come with a lab, each with its name.
fn example_submissions(lab: &LabFolder) -> Vec<(String, &Submission)> {
    let mut named = vec![("start".to_owned(), &lab.start)];
    if !lab.is_students_copy {
        named.push(("solution".to_owned(), &lab.solution));
    }
    for (folder, submissions) in [("right", &lab.right), ("wrong", &lab.wrong)] {
        named.extend(submissions.iter().map(|(name, submission)| (format!("{folder}/{name}"), submission)));
    }
    named
}

impl ComparedSubmission {
    fn of(name: String, simulated: &Report, real: Report) -> ComparedSubmission {
        let mut differences = Vec::new();
        for ((task, simulated), (_, real)) in simulated.checks().zip(real.checks()) {
            if simulated.verdict != real.verdict {
                let check = format!("{task}/{}", real.id);
                differences.push(DifferentCheck { check, simulated: simulated.clone(), real: real.clone() });
            }
        }
        ComparedSubmission {
            name,
            cluster: real.cluster,
            simulated_points: simulated.points,
            real_points: real.points,
            differences,
            warnings: real.warnings,
        }
    }

    fn print_details(&self, screen: &Screen) {
        let name = &self.name;
        for DifferentCheck { check, simulated, real } in &self.differences {
            let line = text!(
                "{name}, {check}: {in_simulation} in the simulation, {on_cluster} on the real cluster",
                in_simulation = simulated.verdict.word(screen.language),
                on_cluster = real.verdict.word(screen.language)
            );
            screen.print_indented(INDENT, screen.paint(Style::Red, line));
            // A check that has passed has no finding.
            print_finding(screen, if real.verdict.is_good() { simulated } else { real });
        }
        if self.differences.is_empty() {
            return;
        }
        for warning in &self.warnings {
            screen.print_indented(INDENT, text!("{name}, on the real cluster: {warning}"));
        }
    }
}

fn print_finding(screen: &Screen, check: &CheckReport) {
    for line in check.finding.lines(screen.language, screen.width.saturating_sub(FINDING_INDENT.len())) {
        screen.print(format!("{FINDING_INDENT}{}", line.text()));
    }
    if let Some(error) = check.error_text() {
        screen.print_indented(FINDING_INDENT, error);
    }
}
