//! Derives the `lab.yaml` of an exam handout from a lab.

use labkit_api::json::list;
use labkit_text::Text;
use serde_json::{Value, json};

use super::LabFolder;
use super::edits::{items, keep_only, remove};
use super::inline::remove_from_embedded;
use crate::exam::{Exam, ExamQuestion};

/// The fields of a lab, of its `submission` and of its tasks that an exam hands out. A new field is private until it is
/// listed here.
const LAB_FIELDS: &[&str] = &[
    "apiVersion",
    "kind",
    "metadata",
    "title",
    "minutes",
    "objectives",
    "cluster",
    "realCluster",
    "variants",
    "submission",
    "hidesFaults",
    "anyOrder",
    "allowUndo",
    "picture",
    "terminal",
    "files",
    "setup",
    "tasks",
];
const SUBMISSION_FIELDS: &[&str] = &["forbid", "allow"];
const TASK_FIELDS: &[&str] =
    &["id", "title", "lasts", "setup", "faults", "mayChange", "showsSetup", "puzzle"];

impl LabFolder {
    /// Returns `lab.yaml` for an exam whose folder has the lab's manifests. It is written in the JSON subset of YAML, in
    /// which no value depends on the YAML version.
    pub fn exam_handout(&self, minutes: u32) -> String {
        let mut lab = self.exam_definition(minutes);
        remove_from_embedded(&mut lab, "manifest");
        format!("{lab:#}\n")
    }

    /// Returns the [definition](Self::definition) of an exam: the cluster, its setup and the faults, without checks and hints.
    pub fn exam_definition(&self, minutes: u32) -> Value {
        let mut lab = self.document.clone();
        let questions = self.exam_questions();
        keep_only(Some(&mut lab), LAB_FIELDS);
        keep_only(lab.get_mut("submission"), SUBMISSION_FIELDS);
        for task in items(&mut lab, "tasks") {
            keep_only(Some(task), TASK_FIELDS);
        }
        lab["minutes"] = json!(minutes);
        lab["exam"] = json!(Exam {
            lab_version: self.version(),
            points: self.lab.points_max(),
            questions: questions.iter().map(|written| written.question.clone()).collect(),
            records_all_requests: self.lab.checks().any(|check| check.expects_messages()),
            practice: None,
        });
        for (question, WrittenQuestion { mut form, .. }) in
            items(&mut lab["exam"], "questions").zip(questions)
        {
            // Authors tend to give other names only to the correct option.
            remove(Some(&mut form), &["aliases"]);
            if !form.is_null() {
                question["form"] = form;
            }
        }
        lab
    }

    /// Returns each question of each task once. Titles and forms come from the file, because they may contain variants.
    fn exam_questions(&self) -> Vec<WrittenQuestion> {
        let mut questions: Vec<WrittenQuestion> = Vec::new();
        for (task, written_task) in self.lab.tasks.iter().zip(list(&self.document, "tasks")) {
            let written_checks =
                list(written_task, "checks").iter().filter(|check| check["answer"].is_object());
            for (answer, written_check) in task.answer_checks().zip(written_checks) {
                let is_same = |asked: &WrittenQuestion| {
                    asked.question.task == task.id && asked.question.id == answer.id
                };
                if questions.iter().any(is_same) {
                    continue;
                }
                // Without a title, name the question by its id, because a generated title may state the answer.
                let title = serde_json::from_value(written_check["title"].clone());
                let question = ExamQuestion {
                    task: task.id.clone(),
                    id: answer.id.clone(),
                    title: title.unwrap_or_else(|_| Text::plain(&answer.id)),
                    form: None,
                    any_order: answer.form.is_some() && answer.ignores_order(),
                };
                questions.push(WrittenQuestion { question, form: written_check["answer"]["form"].clone() });
            }
        }
        questions
    }
}

/// A question with its form as `lab.yaml` has it. With templates in it, the form may not fit its Rust type.
struct WrittenQuestion {
    question: ExamQuestion,
    /// Null if the question has none.
    form: Value,
}
