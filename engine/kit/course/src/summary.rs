//! The part of a lab that lists show: its name, its title, its time and its points.

use labkit_checks::Task;
use labkit_notation::document::Fields;
use labkit_text::Text;
use serde::Deserialize;

use crate::lab::{ApiVersion, Lab, Metadata};
use crate::mode::Mode;

/// Has the fields of [`Lab`] with the same names, and ignores the others of `lab.yaml`.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LabSummary {
    /// Only the loader can read another version of the format.
    pub api_version: ApiVersion,
    pub metadata: Metadata,
    pub title: Text,
    pub minutes: u32,
    pub tasks: Vec<TaskSummary>,
    exam: Option<ExamSummary>,
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
pub struct TaskSummary {
    pub id: String,
    #[serde(default)]
    pub checks: Vec<CheckSummary>,
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
pub struct CheckSummary {
    pub id: String,
    pub points: u32,
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
struct ExamSummary {
    points: u32,
}

impl LabSummary {
    /// The fields of `lab.yaml` that a summary has.
    pub(crate) const FIELDS: Fields = Fields::Keys(&[
        ("apiVersion", Fields::All),
        ("metadata", Fields::All),
        ("title", Fields::All),
        ("minutes", Fields::All),
        (
            "tasks",
            Fields::Keys(&[
                ("id", Fields::All),
                ("checks", Fields::Keys(&[("id", Fields::All), ("points", Fields::All)])),
            ]),
        ),
        ("exam", Fields::Keys(&[("points", Fields::All)])),
    ]);

    /// A lab of a course has tasks, and is not the playground.
    pub fn mode(&self) -> Mode {
        if self.exam.is_some() { Mode::Exam } else { Mode::Practice }
    }

    pub fn checks(&self) -> impl Iterator<Item = &CheckSummary> {
        self.tasks.iter().flat_map(|task| &task.checks)
    }

    /// See [`Lab::points_max`].
    pub fn points_max(&self) -> u32 {
        match &self.exam {
            Some(exam) => exam.points,
            None => self.checks().map(|check| check.points).sum(),
        }
    }
}

impl From<&Lab> for LabSummary {
    fn from(lab: &Lab) -> LabSummary {
        LabSummary {
            api_version: lab.api_version,
            metadata: lab.metadata.clone(),
            title: lab.title.clone(),
            minutes: lab.minutes,
            tasks: lab.tasks.iter().map(TaskSummary::of).collect(),
            exam: lab.exam.as_ref().map(|exam| ExamSummary { points: exam.points }),
        }
    }
}

impl TaskSummary {
    fn of(task: &Task) -> TaskSummary {
        let checks =
            task.checks.iter().map(|check| CheckSummary { id: check.id.clone(), points: check.points });
        TaskSummary { id: task.id.clone(), checks: checks.collect() }
    }
}
