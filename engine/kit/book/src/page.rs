//! Types for the templates: the course, its labs and their runs, in one language and in display order. `from_lab`
//! creates them from the lab engine's types.

use std::sync::Arc;

use labkit_reports::picture::Excerpt;
use labkit_reports::report::{FaultReport, Verdict};
use labkit_text::Language;
use serde::{Serialize, Serializer};

#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CoursePage {
    pub title: String,
    pub sessions: Vec<SessionPage>,
    #[serde(skip)]
    pub drills: Option<crate::drills::DrillsPage>,
    pub exam: Option<crate::exam::ExamPage>,
}

#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SessionPage {
    pub id: String,
    pub title: String,
    pub labs: Vec<LabPage>,
    /// The chapter that precedes the labs. Templates get its path in the book.
    #[serde(serialize_with = "serialize_place")]
    pub chapter: Option<AuthorPage>,
    /// The pages that the session lists.
    pub pages: Vec<ListedPage>,
    /// The page for lecturers.
    #[serde(skip)]
    pub lecturer: Option<AuthorPage>,
}

#[derive(Debug, Clone, Serialize)]
pub struct ListedPage {
    /// The folder of the lab that it follows.
    pub after: Option<String>,
    #[serde(flatten)]
    pub page: AuthorPage,
}

/// A lab in one language, with the run of its reference solution if there is one.
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LabPage {
    /// Name of the lab, as on the command line.
    pub id: String,
    /// Folder under `labs/`: `2-etcd/kill-the-leader`.
    pub folder: String,
    /// Title with the lab's number: `2.4 Kill the leader mid-write`.
    pub title: String,
    pub number: Option<String>,
    /// Title without the number.
    pub name: String,
    pub minutes: u64,
    pub points_max: u64,
    pub objectives: Vec<String>,
    /// Components that the lab boots, such as `etcd × 3`.
    pub components: Vec<String>,
    /// Whether the page asks for a student ID: the lab is an exam, or has variants.
    pub needs_student: bool,
    /// Whether the lab does not start without the ID.
    pub requires_student: bool,
    /// Identifies the course in every language: its id, else its English title.
    pub course_key: String,
    pub is_guided: bool,
    /// These three mark what students do not get, in the lecturer's book.
    pub is_exam: bool,
    pub is_withheld: bool,
    pub is_solution_withheld: bool,
    pub tasks: Vec<TaskPage>,
    pub run: Option<RunPage>,
    /// Whether a later version of the book will have the run.
    pub is_run_pending: bool,
    /// README text, before directives are expanded.
    #[serde(skip)]
    pub prose: String,
    /// The language of the README, which is not the book's if the README has no translation.
    pub written_in: Language,
    #[serde(skip)]
    pub linked_pages: Vec<LinkedPage>,
}

/// A Markdown file that a page links to. It becomes a subchapter of that page.
#[derive(Debug, Clone)]
pub struct LinkedPage {
    /// Path relative to `course.yaml`.
    pub file: String,
    /// Path in the book.
    pub place: String,
    pub text: String,
}

/// A page written by the author of a course.
#[derive(Debug, Clone, Serialize)]
pub struct AuthorPage {
    /// Path relative to `course.yaml`.
    pub file: String,
    /// Path in the book.
    pub place: String,
    pub title: String,
    /// The language of the text, which is not the book's if the page has no translation.
    pub written_in: Language,
    /// Markdown text, before directives are expanded.
    #[serde(skip)]
    pub text: String,
    #[serde(skip)]
    pub linked_pages: Vec<LinkedPage>,
}

#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct TaskPage {
    pub id: String,
    /// Position in the lab, from 1.
    pub number: usize,
    pub title: Option<String>,
    pub points_max: u64,
    pub checks: Vec<CheckPage>,
    /// Says how many hidden checks the task has.
    pub withheld_notice: Option<String>,
    pub hints: Vec<HintPage>,
}

/// A hint, in Markdown. Numbers start at 1, in the order in which the hints are given.
#[derive(Debug, Clone, Serialize)]
pub struct HintPage {
    pub number: usize,
    pub text: String,
}

#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CheckPage {
    pub id: String,
    /// Only the lecturer's book has such checks.
    pub withheld: bool,
    pub title: String,
    pub points: u64,
}

#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RunPage {
    pub points: u64,
    pub points_max: u64,
    pub verdict: Verdict,
    pub seed: u64,
    pub virtual_ms: u64,
    pub rows: Vec<ResultRow>,
    pub faults: Vec<FaultReport>,
    #[serde(skip)]
    pub excerpt: Arc<Excerpt>,
}

/// Result of a check.
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ResultRow {
    pub task: String,
    pub id: String,
    pub title: String,
    pub points: u64,
    pub points_max: u64,
    /// Its serialized name is a CSS class.
    pub verdict: Verdict,
    /// The verdict as a word.
    pub label: String,
    /// The correct answer to a question that has failed.
    pub expected: Option<String>,
    pub actual: String,
    pub error: Option<String>,
}

fn serialize_place<S: Serializer>(page: &Option<AuthorPage>, serializer: S) -> Result<S::Ok, S::Error> {
    page.as_ref().map(|page| &page.place).serialize(serializer)
}

impl CoursePage {
    pub fn first_lab(&self) -> Option<&LabPage> {
        self.sessions.iter().flat_map(|session| &session.labs).next()
    }
}

impl LabPage {
    pub fn task(&self, id: &str) -> Option<&TaskPage> {
        self.tasks.iter().find(|task| task.id == id)
    }

    /// Path of the chapter in the book.
    pub fn chapter(&self) -> String {
        format!("labs/{}/index.md", self.folder)
    }
}
