//! What the desk shows, in a page and in a terminal alike.

use std::collections::BTreeSet;

use labkit_course::Ruling;
use labkit_reports::finding::Finding;
use labkit_reports::report::{Deviation, Work};
use labkit_text::Text;
use serde::Serialize;

use super::Desk;
use super::lab_files::example_folder;
use super::listing::{self, Listing};
use super::order::{self, Open};

/// The state of a grade, or of a difference.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Standing {
    Open,
    Right,
    Wrong,
}

#[derive(Debug, Default, Serialize)]
pub struct Counts {
    pub right: usize,
    pub wrong: usize,
    pub open: usize,
    pub decisions: usize,
}

pub struct SubmissionView<'a> {
    pub student: &'a str,
    pub standing: Standing,
    /// Those that are accepted come last.
    pub differences: Vec<DifferenceView<'a>>,
    /// The number of grades that a decision makes final, including this one.
    pub settles: usize,
    pub files: Vec<Listing>,
    pub pods: &'a [[String; 3]],
}

pub struct DifferenceView<'a> {
    pub id: &'a str,
    pub title: &'a Text,
    pub finding: &'a Finding,
    pub standing: Standing,
    /// Whether it costs points, as `lab.yaml` is now.
    pub is_marked: bool,
    /// The number of submissions that have it.
    pub count: usize,
}

impl Desk {
    /// The students in the order of the class.
    pub fn standings(&self) -> impl Iterator<Item = (&str, Standing)> {
        self.class
            .iter()
            .map(|(student, work)| (student.as_str(), self.marks.standing(student, self.standing(work))))
    }

    pub fn counts(&self) -> Counts {
        let count = |wanted| self.standings().filter(|(_, standing)| *standing == wanted).count();
        let decisions = self.facts.decisions.len();
        Counts {
            right: count(Standing::Right),
            wrong: count(Standing::Wrong),
            open: count(Standing::Open),
            decisions,
        }
    }

    /// The students whose grades are pending, in the order in which to ask about them.
    pub fn pending(&self) -> Vec<&str> {
        order::ranked(&self.open_differences())
    }

    pub fn view(&self, student: &str) -> Option<SubmissionView<'_>> {
        let (student, work) = self.class.iter().find(|(id, _)| id == student)?;
        let mut differences: Vec<DifferenceView<'_>> =
            work.deviations.iter().map(|deviation| self.difference(deviation)).collect();
        differences.sort_by_key(|difference| (difference.standing == Standing::Right, !difference.is_marked));
        let shown = differences.iter().filter(|difference| difference.standing != Standing::Right);
        let places = (1..).zip(shown).flat_map(|(number, difference)| {
            difference.finding.places.iter().map(move |place| (place.as_str(), number))
        });
        let open = differences.iter().filter(|difference| difference.standing == Standing::Open);
        Some(SubmissionView {
            student,
            standing: self.standing(work),
            settles: order::settled_by(
                &self.open_differences(),
                &open.map(|difference| difference.id).collect(),
            ),
            files: self.files_of(student, &Vec::from_iter(places)),
            pods: &work.pods,
            differences,
        })
    }

    /// The files of the submission that a decision was about.
    pub fn files_of_example(&self, example: &str) -> Vec<Listing> {
        if let Some(student) = self.new_examples.get(example) {
            return self.files_of(student, &[]);
        }
        example_folder(&self.folder, example).map(|path| listing::of(&path, &[])).unwrap_or_default()
    }

    /// The ids of the differences that are mistakes, or undecided.
    pub(super) fn unaccepted_differences<'a>(&self, work: &'a Work) -> BTreeSet<&'a str> {
        let deviations =
            work.deviations.iter().filter(|deviation| self.standing_of(deviation) != Standing::Right);
        deviations.map(|deviation| deviation.id.as_str()).collect()
    }

    fn difference<'a>(&self, deviation: &'a Deviation) -> DifferenceView<'a> {
        let Deviation { id, title, finding, .. } = deviation;
        let standing = self.standing_of(deviation);
        let count =
            self.class.iter().filter(|(_, work)| work.deviations.iter().any(|other| other.id == *id)).count();
        DifferenceView {
            id,
            title,
            finding,
            standing,
            is_marked: standing == Standing::Wrong || deviation.costs_points(&self.checks),
            count,
        }
    }

    fn standing_of(&self, deviation: &Deviation) -> Standing {
        match self.ruling(deviation) {
            Ruling::Open => Standing::Open,
            Ruling::Accepted(_) => Standing::Right,
            Ruling::Mistake(_) => Standing::Wrong,
        }
    }

    fn standing(&self, work: &Work) -> Standing {
        let standings: Vec<Standing> =
            work.deviations.iter().map(|deviation| self.standing_of(deviation)).collect();
        [Standing::Open, Standing::Wrong]
            .into_iter()
            .find(|worst| standings.contains(worst))
            .unwrap_or(Standing::Right)
    }

    fn open_differences(&self) -> Vec<Open<'_>> {
        let mut class = Vec::new();
        for (student, work) in &self.class {
            let open = work.deviations.iter().filter(|deviation| self.ruling(deviation) == Ruling::Open);
            let failures =
                work.deviations.iter().filter(|deviation| deviation.costs_points(&self.checks)).count();
            class.push(Open {
                student,
                ids: open.map(|deviation| deviation.id.as_str()).collect(),
                failures,
            });
        }
        class
    }
}
