//! The types of `lab.yaml`: the cluster, its setup, the variants and the rules for submissions.

use std::collections::BTreeMap;

use labkit_checks::{AnswerForm, Check, Task};
use labkit_cluster::ClusterSpec;
use labkit_reports::exam_attempt::ExamAttempt;
use labkit_reports::withheld_checks::WithheldChecks;
use labkit_steps::Step;
use labkit_steps::faults::FaultSpec;
use labkit_text::{Text, text};
use schemars::{JsonSchema, Schema};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::exam::{Exam, ExamQuestion};
use crate::mode::Mode;
use crate::real_cluster::RealClusterSpec;
use crate::variants::Variant;

/// A lab defines a small cluster, the tasks to perform on it, and the checks that grade them.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(transform = require_checks_or_exam)]
pub struct Lab {
    pub api_version: ApiVersion,
    pub kind: LabKind,
    pub metadata: Metadata,
    /// The lab's title.
    pub title: Text,
    /// Expected working time, in minutes.
    #[schemars(range(min = 1, max = 240))]
    pub minutes: u32,
    /// The learning objectives, one sentence each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub objectives: Vec<Text>,
    /// The control plane to boot. Only the components listed here are started.
    #[serde(deserialize_with = "crate::kubeadm::in_lab::deserialize")]
    #[schemars(schema_with = "crate::kubeadm::in_lab::schema")]
    pub cluster: ClusterSpec,
    /// Settings for a real cluster. The simulation ignores them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub real_cluster: Option<RealClusterSpec>,
    /// Values that differ from student to student, used as `${name}`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub variants: BTreeMap<String, Variant>,
    /// Values that differ between the runs of a program's trials, used there as `${name}`. The first run has the first choice
    /// or the lowest number, and each seed has other values.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub inputs: BTreeMap<String, Variant>,
    /// Restrictions on a student's submission.
    #[serde(default)]
    pub submission: SubmissionRules,
    /// Whether students must diagnose the faults themselves. If true, `labkit status` and `labkit fault` hide the state
    /// of the components and the lab's own faults.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hides_faults: bool,
    /// Whether students may do the tasks of an exam in any order, with `labkit goto`. No task may depend on the work in
    /// an earlier one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub any_order: bool,
    /// Whether students may use `labkit undo` and `labkit redo` in an exam, and return to any command of `labkit history`.
    /// Outside of exams, they always may.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_undo: bool,
    /// The view that the picture of the running lab shows first: `controlPlane` (the default) or `application`. Changing it
    /// affects neither the lab's version nor saved work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<PictureView>,
    /// The node on which students work. The terminals of the lab's page log in to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub terminal: Option<String>,
    /// The files and folders of the lab that students find in their own folder, such as `[memo.yaml, manifests]`. Each keeps
    /// its path and its content. `files/*` hands out what is inside the folder `files`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
    /// Whether students follow the commands of the page from top to bottom, as in a tutorial. The whole page then stays
    /// open, and each task begins as soon as the one before it is done.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub guided: bool,
    /// Steps that run before the first task begins.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub setup: Vec<Step>,
    /// The tasks, in order.
    #[schemars(length(min = 1))]
    pub tasks: Vec<Task>,
    /// Marks the lab as an exam handout, which has no checks. `labkit pack --exam` writes this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<Exam>,
    /// No file can set this.
    #[serde(skip)]
    pub is_playground: bool,
    /// Whether `submission.allow` and `cluster.unknownImages` get no defaults. Only the loader sets it.
    #[serde(default, skip_serializing)]
    #[schemars(skip)]
    pub skips_defaults: bool,
}

/// Makes the schema require checks with points in every task, except in an exam handout. The checks of a trial need no
/// points.
fn require_checks_or_exam(schema: &mut Schema) {
    let fields = schema.ensure_object();
    fields.insert("if".to_owned(), json!({"required": ["exam"]}));
    let task =
        json!({"required": ["checks"], "properties": {"checks": {"items": {"required": ["id", "points"]}}}});
    fields.insert("else".to_owned(), json!({"properties": {"tasks": {"items": task}}}));
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum PictureView {
    ControlPlane,
    Application,
}

/// The version of the file format.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum ApiVersion {
    #[default]
    #[serde(rename = "labkit.dev/v1")]
    V1,
}

/// `Lab`, the kind of this file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum LabKind {
    #[default]
    Lab,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct Metadata {
    /// The lab's name, such as kill-the-leader. It must match the name of the lab's folder.
    #[schemars(regex(pattern = "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$"), length(max = 63))]
    pub name: String,
    /// The lab's number in the course, such as 2.4. By default, it is derived from the lab's position in its session.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(regex(pattern = "^[0-9]+[.][0-9]+$"))]
    pub number: Option<String>,
    /// The version that submissions record. labkit writes this field for a built-in lab that a course has adapted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
}

/// Restrictions on a student's submission.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct SubmissionRules {
    /// The commands of labkit that students must not use: fault, heal, stop, start, fastForward, node or raft. labkit
    /// refuses them at once. To restrict requests to the cluster, use `mayChange`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub forbid: Vec<String>,
    /// The verbs that a submission's steps may use, besides answers. Only the loader sets them.
    #[serde(default)]
    #[schemars(skip)]
    pub allow: Vec<String>,
    /// Steps that an earlier version of the lab ran automatically and that the student now performs. They are prepended
    /// to submissions made for that version.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier: Vec<Step>,
    /// Not needed: saved work is checked again after the lab has changed. Work from the versions with these digests
    /// keeps its results without that. `any` stands for every version. `labkit lint --earlier` records digests in lab.lock.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub continues: Vec<String>,
}

impl SubmissionRules {
    /// The verbs that a running lab can refuse.
    pub(crate) const FORBIDDABLE: [&str; 7] =
        ["fault", "heal", "stop", "start", "fastForward", "node", "raft"];

    pub(crate) fn forbids(&self, verb: &str) -> bool {
        self.forbid.iter().any(|forbidden| forbidden == verb)
    }

    pub fn permit(&self, verb: &str) -> Result<(), Text> {
        if self.forbids(verb) {
            Err(text!("this lab does not allow that command, so nothing has changed"))
        } else {
            Ok(())
        }
    }
}

impl Lab {
    /// The form of a question, if it is typed.
    pub fn answer_form(&self, id: &str) -> Option<&AnswerForm> {
        if let Some(question) = self.exam_questions().iter().find(|question| question.id == id) {
            return question.form.as_ref();
        }
        let questions = self.checks().filter_map(|check| check.answer.as_ref());
        questions.filter(|question| question.id == id).find_map(|question| question.form.as_ref())
    }

    /// A lab file needs at least one task, so only [`crate::load::LabFolder::without_tasks`] is free.
    pub fn mode(&self) -> Mode {
        match self.exam {
            Some(_) => Mode::Exam,
            None if self.is_playground => Mode::Playground,
            None if self.tasks.is_empty() => Mode::Free,
            None => Mode::Practice,
        }
    }

    /// Whether the lab is an exam whose tasks stay open.
    pub fn has_free_order(&self) -> bool {
        self.any_order && self.mode() == Mode::Exam
    }

    /// Whether the lab has a setting that applies only to an exam, which shows that it was written as one.
    pub fn is_written_as_exam(&self) -> bool {
        self.exam.is_some() || self.any_order || self.allow_undo
    }

    pub fn allows_undo(&self) -> bool {
        self.allow_undo || self.mode() != Mode::Exam
    }

    /// Returns the attempt if the lab is a part of a practice exam.
    pub fn practice_attempt(&self) -> Option<ExamAttempt> {
        self.exam.as_ref()?.practice
    }

    /// Whether a student must work with the variants of their own ID.
    pub fn assigns_variants(&self) -> bool {
        self.mode() == Mode::Exam && self.practice_attempt().is_none()
    }

    pub fn task(&self, id: &str) -> Option<&Task> {
        self.tasks.iter().find(|task| task.id == id)
    }

    /// The checks of all tasks, in order.
    pub fn checks(&self) -> impl Iterator<Item = &Check> {
        self.tasks.iter().flat_map(|task| &task.checks)
    }

    /// The setup steps of the lab and of all tasks.
    pub fn setup_steps(&self) -> impl Iterator<Item = &Step> {
        self.setup.iter().chain(self.tasks.iter().flat_map(|task| &task.setup))
    }

    /// Faults of the setup and of all tasks.
    pub fn faults(&self) -> impl Iterator<Item = &FaultSpec> {
        let setup = self.setup_steps().filter_map(|step| step.fault.as_ref());
        self.tasks.iter().flat_map(|task| &task.faults).chain(setup)
    }

    pub fn hides_fault(&self, id: &str) -> bool {
        self.hides_faults && self.faults().any(|fault| fault.id == id)
    }

    /// Ids of all questions.
    pub fn answer_ids(&self) -> Vec<&str> {
        let answers = self.checks().filter_map(|check| check.answer.as_ref());
        let of_exam = self.exam_questions().iter().map(|question| question.id.as_str());
        answers.map(|answer| answer.id.as_str()).chain(of_exam).collect()
    }

    /// Whether a task asks the question with this id.
    pub fn asks(&self, task: &Task, id: &str) -> bool {
        task.checks.iter().filter_map(|check| check.answer.as_ref()).any(|answer| answer.id == id)
            || self.exam_questions().iter().any(|asked| asked.task == task.id && asked.id == id)
    }

    /// The questions of an exam handout. In other labs, the questions belong to checks.
    pub fn exam_questions(&self) -> &[ExamQuestion] {
        self.exam.as_ref().map_or(&[], |exam| &exam.questions)
    }

    /// Returns the check of a question that a person grades.
    pub fn written_question(&self, id: &str) -> Option<&Check> {
        self.checks()
            .find(|check| check.answer.as_ref().is_some_and(|answer| answer.is_written() && answer.id == id))
    }

    /// Total points for written answers. They are not a part of [`Lab::points_max`].
    pub fn instructor_points(&self) -> u32 {
        self.checks().map(Check::instructor_points).sum()
    }

    /// In the students' copy, the hidden checks that it lacks.
    pub fn withheld_checks(&self) -> Option<WithheldChecks> {
        self.tasks.iter().filter_map(|task| task.withheld_checks).sum()
    }

    /// In the instructor's lab, the part of [`Lab::points_max`] that hidden checks award.
    pub fn points_withheld(&self) -> u32 {
        self.checks().filter(|check| check.withheld).map(|check| check.points).sum()
    }

    /// Total points of all checks.
    pub fn points_max(&self) -> u32 {
        match &self.exam {
            Some(exam) => exam.points,
            None => self.checks().map(|check| check.points).sum(),
        }
    }
}
