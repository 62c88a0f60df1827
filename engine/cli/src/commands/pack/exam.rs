//! Warns about labs that are not suitable for an exam.

use labkit_lab::{LabFolder, Text, load_lab_by_name, text};
use labkit_live::readme;

use crate::files::EmbeddedFiles;

/// Returns the reasons why a lab may not work as an exam.
pub fn warnings(lab: &LabFolder) -> Vec<Text> {
    let (name, mut warnings) = (lab.name(), Vec::new());
    let built_in = load_lab_by_name(&EmbeddedFiles::course(), name).ok().flatten();
    if built_in.is_some() {
        warnings.push(text!(
            "{name} is a built-in lab: every copy of labkit contains its checks and its solution",
            "{name}: 내장 실습이므로 누구나 labkit에서 검사와 모범 답안을 볼 수 있습니다"
        ));
    }
    for task in &lab.lab.tasks {
        let id = &task.id;
        if lab.readme.iter().any(|(language, page)| readme::part(page, Some(id), *language, true).is_empty())
        {
            warnings.push(text!(
                "{name}: the README has no instructions for the task {id}, and an exam does not show its checks",
                "{name}: README에 과제 {id}의 설명이 없습니다. 시험에서는 검사 목록도 보이지 않습니다"
            ));
        }
        for check in task.checks.iter().filter(|check| check.live).map(|check| &check.id) {
            warnings.push(text!(
                "{name}: {id}/{check} has `live: true`, but in an exam only the replay counts, so a correct measurement may be rejected",
                "{name}: {id}/{check} 검사에 `live: true`가 있지만 시험은 다시 실행한 결과로만 채점하므로, 바르게 잰 값이 오답이 될 수 있습니다"
            ));
        }
    }
    warnings
}
