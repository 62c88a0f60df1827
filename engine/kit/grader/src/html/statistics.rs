//! Computes the figures of a report: the distribution of the scores, the hard checks, wrong answers, hints and tries.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use labkit_reports::report::{CheckStatistics, ClassReport, Outcome, Tries, Work};
use serde_json::{Value, json};

use super::{Page, decimal, percent};

/// Number of wrong answers that are listed for a question.
const WRONG_ANSWERS_MAX: usize = 5;
/// Up to this maximum, a histogram has one bar for each score. Otherwise it has one for each tenth.
const EXACT_BARS_MAX: u32 = 15;

impl Page<'_> {
    /// The figures at the top of the page.
    pub(super) fn overview(&self) -> Value {
        let labs = &self.gradebook.labs;
        let rows = &self.gradebook.rows;
        let (scores, max) = match &labs[..] {
            [only] => (self.scores(0), only.points_max()),
            _ => (rows.iter().filter_map(|row| row.total_percent).collect(), 100),
        };
        let submitted = rows.iter().flat_map(|row| &row.grades).filter(|grade| grade.submission.is_some());
        let flagged: usize = (0..labs.len()).map(|lab| self.flagged(lab).len()).sum();
        json!({
            "students": rows.len(),
            "submitted": submitted.count(),
            "expected": rows.len() * labs.len(),
            "unit": if self.is_course() { "%".to_owned() } else { format!("/ {max}") },
            "flagged": flagged,
            "distribution": distribution(scores, max),
        })
    }

    /// The section of one lab.
    pub(super) fn lab(&self, index: usize) -> Value {
        let class = &self.gradebook.labs[index].class;
        let points_max = self.gradebook.labs[index].points_max();
        let works: Vec<&Work> = class.submissions.iter().filter_map(|graded| graded.work.as_ref()).collect();
        let scores = self.scores(index);
        json!({
            "name": class.lab,
            "title": self.localize(&class.title),
            "pointsMax": points_max,
            "clusters": class.clusters().join(", "),
            "submitted": self.gradebook.rows.iter().filter(|row| row.grades[index].submission.is_some()).count(),
            "hasScores": !scores.is_empty(),
            "meanPercent": percent(scores.iter().sum(), scores.len() as f64 * f64::from(points_max)),
            "flagged": self.flagged(index).len(),
            "distribution": distribution(scores, points_max),
            "checks": self.checks(class),
            "findings": self.findings(index),
            "differences": self.differences(index),
            "questions": questions(&works),
            "hints": self.hints(class, &works),
        })
    }

    /// The scores that count for a lab.
    fn scores(&self, lab: usize) -> Vec<f64> {
        self.gradebook.rows.iter().filter_map(|row| row.grades[lab].score).collect()
    }

    /// The checks of a lab, the hardest first. Submissions that were not replayed say nothing about a check.
    fn checks(&self, class: &ClassReport) -> Vec<Value> {
        let replayed = class.submissions.iter().filter(|graded| graded.outcome == Outcome::Graded);
        let mut checks = CheckStatistics::of(replayed);
        checks.sort_by_key(|check| (check.passed, Reverse(check.failed)));
        let rows = checks.iter().map(|check| {
            let share =
                |count: usize| percent(count as f64, (check.passed + check.failed + check.skipped) as f64);
            json!({
                "id": check.check,
                "title": self.localize(&check.title),
                "passed": check.passed,
                "failed": check.failed,
                "skipped": check.skipped,
                "passedPercent": share(check.passed),
            })
        });
        rows.collect()
    }

    /// The use of hints in each task in which somebody asked for one.
    fn hints(&self, class: &ClassReport, works: &[&Work]) -> Vec<Value> {
        let tasks = class.submissions.iter().map(|graded| &graded.tasks).find(|tasks| !tasks.is_empty());
        let rows = tasks.into_iter().flatten().filter_map(|task| {
            let counts: Vec<f64> = works
                .iter()
                .filter_map(|work| work.hints.get(&task.id))
                .map(|count| f64::from(*count))
                .collect();
            (!counts.is_empty()).then(|| {
                json!({
                    "task": task.title.as_ref().map_or(task.id.as_str(), |title| self.localize(title)),
                    "students": counts.len(),
                    "percent": percent(counts.len() as f64, works.len() as f64),
                    "mean": mean(&counts),
                })
            })
        });
        rows.collect()
    }
}

fn mean(numbers: &[f64]) -> String {
    if numbers.is_empty() {
        "–".to_owned()
    } else {
        decimal(numbers.iter().sum::<f64>() / numbers.len() as f64)
    }
}

/// Returns the mean, the median and the bars of a histogram. Full marks have a bar of their own.
fn distribution(mut scores: Vec<f64>, max: u32) -> Value {
    scores.sort_by(f64::total_cmp);
    let steps = if max <= EXACT_BARS_MAX { max.max(1) } else { 10 };
    let width = f64::from(max.max(1)) / f64::from(steps);
    let mut counts = vec![0_u32; steps as usize + 1];
    for score in &scores {
        // The small addend keeps a score on the border of two bars from being rounded into the lower one.
        let bar = (score / width + 1e-9) as usize;
        counts[bar.min(steps as usize)] += 1;
    }
    let highest = f64::from(counts.iter().copied().max().unwrap_or(0));
    let bars = counts.iter().enumerate().map(|(index, count)| {
        json!({"from": decimal(index as f64 * width), "count": count, "height": percent(f64::from(*count), highest)})
    });
    let middle = scores.get(scores.len().saturating_sub(1) / 2..=scores.len() / 2).unwrap_or_default();
    json!({"mean": mean(&scores), "median": mean(middle), "bars": bars.collect::<Vec<_>>()})
}

/// Returns the tries for each question, and the wrong answers that the most students gave.
fn questions(works: &[&Work]) -> Vec<Value> {
    let mut by_question: BTreeMap<&str, Vec<&Tries>> = BTreeMap::new();
    for (id, tries) in works.iter().flat_map(|work| &work.tries) {
        by_question.entry(id).or_default().push(tries);
    }
    let row = |(id, all): (&str, Vec<&Tries>)| {
        let mut students: BTreeMap<String, usize> = BTreeMap::new();
        for tries in &all {
            // Answers are compared regardless of letter case.
            let distinct: BTreeSet<String> = tries.wrong.iter().map(|answer| answer.to_lowercase()).collect();
            for answer in distinct {
                *students.entry(answer).or_default() += 1;
            }
        }
        let mut wrong: Vec<(String, usize)> = students.into_iter().collect();
        wrong.sort_by_key(|(_, students)| Reverse(*students));
        let wrong = wrong
            .iter()
            .take(WRONG_ANSWERS_MAX)
            .map(|(answer, students)| json!({"answer": answer, "students": students}));
        json!({
            "id": id,
            "answered": all.len(),
            "tries": mean(&all.iter().map(|tries| f64::from(tries.count)).collect::<Vec<_>>()),
            "wrong": wrong.collect::<Vec<_>>(),
        })
    };
    by_question.into_iter().map(row).collect()
}
