//! Computes the figures of a report: the distribution of the scores, the hard checks, wrong answers, hints and tries.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::report::{CheckStatistics, ClassReport, Outcome, Tries, Work};
use serde::Serialize;

use super::groups::{Differences, FailedCheck, Folded};
use super::{NO_NUMBER, Page, decimal, percent};

/// Number of wrong answers that are listed for a question.
const WRONG_ANSWERS_MAX: usize = 5;
/// Up to this maximum, a histogram has one bar for each score. Otherwise it has one for each tenth.
const EXACT_BARS_MAX: u32 = 15;
/// The number of bars below full marks in any other histogram.
const COARSE_BARS: u32 = 10;

/// The figures at the top of the page.
#[derive(Serialize)]
pub(super) struct OverviewView {
    students: usize,
    submitted: usize,
    /// The number of submissions if everybody submits every lab.
    expected: usize,
    /// What follows the mean and the median, such as `%` or `/ 10`.
    unit: String,
    flagged: usize,
    distribution: Distribution,
}

/// The data of `lab.hbs`.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct LabView<'a> {
    name: &'a str,
    title: &'a str,
    points_max: u32,
    clusters: String,
    submitted: usize,
    has_scores: bool,
    mean_percent: u32,
    flagged: usize,
    distribution: Distribution,
    checks: Vec<CheckRow>,
    has_deviations: bool,
    findings: Folded<FailedCheck<'a>>,
    differences: Differences<'a>,
    questions: Vec<QuestionRow<'a>>,
    hints: Vec<HintRow<'a>>,
}

#[derive(Serialize)]
struct Distribution {
    mean: String,
    median: String,
    bars: Vec<Bar>,
}

#[derive(Serialize)]
struct Bar {
    /// The lowest score that belongs to the bar.
    from: String,
    count: u32,
    /// In percent of the highest bar.
    height: u32,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct CheckRow {
    id: String,
    title: String,
    passed: usize,
    failed: usize,
    skipped: usize,
    passed_percent: u32,
}

#[derive(Serialize)]
struct HintRow<'a> {
    task: &'a str,
    students: usize,
    percent: u32,
    /// The mean number of hints of the students who asked for any.
    mean: String,
}

#[derive(Serialize)]
struct QuestionRow<'a> {
    id: &'a str,
    answered: usize,
    /// The mean number of tries.
    tries: String,
    wrong: Vec<WrongAnswer>,
}

#[derive(Serialize)]
struct WrongAnswer {
    answer: String,
    students: usize,
}

impl Page<'_> {
    pub(super) fn overview(&self) -> OverviewView {
        let labs = &self.gradebook.labs;
        let rows = &self.gradebook.rows;
        let (scores, max) = match &labs[..] {
            [only] => (self.scores(0), only.points_max()),
            _ => (rows.iter().filter_map(|row| row.total_percent).collect(), 100),
        };
        let grades = rows.iter().flat_map(|row| &row.grades);
        OverviewView {
            students: rows.len(),
            submitted: grades.filter(|grade| grade.submission.is_some()).count(),
            expected: rows.len() * labs.len(),
            unit: if self.is_course() { "%".to_owned() } else { format!("/ {max}") },
            flagged: (0..labs.len()).map(|lab| self.flagged(lab).len()).sum(),
            distribution: distribution(scores, max),
        }
    }

    /// Prepares the section of one lab.
    pub(super) fn lab(&self, index: usize) -> LabView<'_> {
        let class = &self.gradebook.labs[index].class;
        let points_max = self.gradebook.labs[index].points_max();
        let works: Vec<&Work> = class.submissions.iter().filter_map(|graded| graded.work.as_ref()).collect();
        let scores = self.scores(index);
        let grades = self.gradebook.rows.iter().map(|row| &row.grades[index]);
        LabView {
            name: &class.lab,
            title: self.localize(&class.title),
            points_max,
            clusters: class.clusters().join(", "),
            submitted: grades.filter(|grade| grade.submission.is_some()).count(),
            has_scores: !scores.is_empty(),
            mean_percent: percent(scores.iter().sum(), scores.len() as f64 * f64::from(points_max)),
            flagged: self.flagged(index).len(),
            distribution: distribution(scores, points_max),
            checks: self.checks(class),
            has_deviations: class.has_deviations(),
            findings: self.findings(index),
            differences: self.differences(index),
            questions: questions(&works),
            hints: self.hints(class, &works),
        }
    }

    /// Returns the scores that count for a lab.
    fn scores(&self, lab: usize) -> Vec<f64> {
        self.gradebook.rows.iter().filter_map(|row| row.grades[lab].score).collect()
    }

    /// Returns the checks of a lab, the hardest first. Submissions that were not replayed are left out.
    fn checks(&self, class: &ClassReport) -> Vec<CheckRow> {
        let replayed = class.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded);
        let mut checks = CheckStatistics::of(replayed);
        checks.sort_by_key(|check| (check.passed, Reverse(check.failed)));
        let mut rows = Vec::new();
        for CheckStatistics { check: id, title, passed, failed, skipped } in checks {
            let title = self.localize(&title).to_owned();
            let passed_percent = percent(passed as f64, (passed + failed + skipped) as f64);
            rows.push(CheckRow { id, title, passed, failed, skipped, passed_percent });
        }
        rows
    }

    /// Returns the use of hints in each task in which somebody asked for one.
    fn hints<'a>(&self, class: &'a ClassReport, works: &[&Work]) -> Vec<HintRow<'a>> {
        // Any submission that was replayed lists the tasks of the lab.
        let Some(replayed) = class.submissions.iter().find(|graded| !graded.tasks.is_empty()) else {
            return Vec::new();
        };
        let mut rows = Vec::new();
        for task in &replayed.tasks {
            let counts = works.iter().filter_map(|work| work.hints.get(&task.id));
            let counts: Vec<f64> = counts.copied().map(f64::from).collect();
            if !counts.is_empty() {
                rows.push(HintRow {
                    task: task.title.as_ref().map_or(task.id.as_str(), |title| self.localize(title)),
                    students: counts.len(),
                    percent: percent(counts.len() as f64, works.len() as f64),
                    mean: mean(&counts),
                });
            }
        }
        rows
    }
}

fn mean(numbers: &[f64]) -> String {
    if numbers.is_empty() {
        NO_NUMBER.to_owned()
    } else {
        decimal(numbers.iter().sum::<f64>() / numbers.len() as f64)
    }
}

/// Returns the mean, the median and the bars of a histogram. Full marks have a bar of their own.
fn distribution(mut scores: Vec<f64>, max: u32) -> Distribution {
    scores.sort_by(f64::total_cmp);
    let last_bar = if max <= EXACT_BARS_MAX { max.max(1) } else { COARSE_BARS };
    let width = f64::from(max.max(1)) / f64::from(last_bar);
    let mut counts = vec![0_u32; last_bar as usize + 1];
    for score in &scores {
        // The small addend keeps a score on the border of two bars from being rounded into the lower one.
        let bar = (score / width + 1e-9) as usize;
        counts[bar.min(last_bar as usize)] += 1;
    }
    let highest = f64::from(counts.iter().copied().max().unwrap_or(0));
    let bars = counts.into_iter().enumerate().map(|(index, count)| Bar {
        from: decimal(index as f64 * width),
        count,
        height: percent(f64::from(count), highest),
    });
    // The middle of an even number of scores consists of two.
    let middle = scores.get(scores.len().saturating_sub(1) / 2..=scores.len() / 2).unwrap_or_default();
    Distribution { mean: mean(&scores), median: mean(middle), bars: bars.collect() }
}

/// Returns a row for each question that somebody has answered.
fn questions<'a>(works: &[&'a Work]) -> Vec<QuestionRow<'a>> {
    let mut by_question: BTreeMap<&str, Vec<&Tries>> = BTreeMap::new();
    for (id, tries) in works.iter().flat_map(|work| &work.tries) {
        by_question.entry(id).or_default().push(tries);
    }
    let mut rows = Vec::new();
    for (id, tries) in by_question {
        let counts: Vec<f64> = tries.iter().map(|tries| f64::from(tries.count)).collect();
        let wrong = common_wrong_answers(&tries);
        rows.push(QuestionRow { id, answered: tries.len(), tries: mean(&counts), wrong });
    }
    rows
}

/// Returns the wrong answers that the most students gave, regardless of letter case.
fn common_wrong_answers(tries_of_students: &[&Tries]) -> Vec<WrongAnswer> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for tries in tries_of_students {
        let distinct: BTreeSet<String> = tries.wrong.iter().map(|answer| answer.to_lowercase()).collect();
        for answer in distinct {
            *counts.entry(answer).or_default() += 1;
        }
    }
    let mut answers: Vec<WrongAnswer> =
        counts.into_iter().map(|(answer, students)| WrongAnswer { answer, students }).collect();
    answers.sort_by_key(|answer| Reverse(answer.students));
    answers.truncate(WRONG_ANSWERS_MAX);
    answers
}
