//! Derives the `lab.yaml` of an exam handout from a lab.

use serde_json::json;

use super::LabFolder;
use super::edits::{items, remove};
use super::inline::remove_from_embedded;
use crate::exam::{Exam, ExamQuestion};

impl LabFolder {
    /// Returns `lab.yaml` for an exam: the cluster, its setup and the faults, without checks and hints. It is written
    /// in the JSON subset of YAML, in which no value depends on the YAML version.
    pub fn exam_handout(&self, minutes: u32) -> String {
        let mut lab = self.document.clone();
        let mut exam = Exam {
            lab_version: self.version(),
            points: self.lab.points_max(),
            questions: Vec::new(),
            records_all_requests: self.lab.checks().any(|check| check.expects_messages()),
            practice: None,
        };
        let mut forms = Vec::new();
        for (task, written) in self.lab.tasks.iter().zip(items(&mut lab, "tasks")) {
            // The titles and forms are read from the file, because they may contain variants.
            let questions = items(written, "checks").filter(|check| check["answer"].is_object());
            for (answer, written) in task.answer_checks().zip(questions) {
                let title = serde_json::from_value(written["title"].take()).expect("the lab is valid");
                if !exam.questions.iter().any(|asked| asked.task == task.id && asked.id == answer.id) {
                    exam.questions.push(ExamQuestion {
                        task: task.id.clone(),
                        id: answer.id.clone(),
                        title,
                        form: None,
                        any_order: answer.form.is_some() && answer.ignores_order(),
                    });
                    forms.push(written["answer"]["form"].take());
                }
            }
            remove(Some(written), &["checks", "needs", "endsWith", "hints", "explanation"]);
        }
        // The student performs these steps now, so they are a part of the solution.
        remove(lab.get_mut("submission"), &["earlier", "continues"]);
        // The handout includes the files themselves.
        remove_from_embedded(&mut lab, "manifest");
        lab["minutes"] = json!(minutes);
        lab["exam"] = json!(exam);
        for (question, mut form) in items(&mut lab["exam"], "questions").zip(forms) {
            // Authors tend to give other names only to the correct option.
            remove(Some(&mut form), &["aliases"]);
            if !form.is_null() {
                question["form"] = form;
            }
        }
        format!("{lab:#}\n")
    }
}
