//! Derives the `lab.yaml` of an exam handout from a lab.

use labkit_api::json::list;
use serde_json::{Value, json};

use super::LabFolder;
use super::edits::{items, remove};
use super::inline::remove_from_embedded;
use crate::exam::{Exam, ExamQuestion};

/// The fields of a task that an exam does not hand out. Students can read every field that is not listed here.
const SECRET_TASK_FIELDS: &[&str] = &["checks", "needs", "endsWith", "hints", "explanation"];

impl LabFolder {
    /// Returns `lab.yaml` for an exam: the cluster, its setup and the faults, without checks and hints. It is written
    /// in the JSON subset of YAML, in which no value depends on the YAML version.
    pub fn exam_handout(&self, minutes: u32) -> String {
        let mut lab = self.document.clone();
        let questions = self.exam_questions();
        for task in items(&mut lab, "tasks") {
            remove(Some(task), SECRET_TASK_FIELDS);
        }
        // The student performs these steps now, so they are a part of the solution.
        remove(lab.get_mut("submission"), &["earlier", "continues"]);
        // The handout includes the files themselves.
        remove_from_embedded(&mut lab, "manifest");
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
        format!("{lab:#}\n")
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
                let question = ExamQuestion {
                    task: task.id.clone(),
                    id: answer.id.clone(),
                    title: serde_json::from_value(written_check["title"].clone()).expect("the lab is valid"),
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
