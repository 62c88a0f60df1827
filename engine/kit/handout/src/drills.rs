//! The students' copy of the drills and of the questions of the practice exam.

use labkit_course::drills::{self, Catalogue, Cause, Drills};
use labkit_course::{Examples, Files, Lab, join, load_lab_with};
use labkit_notation::document::to_yaml;
use serde_json::json;

use crate::copy::CourseCopy;
use crate::definition::{Answers, Handout, remove_comments};
use crate::error::HandoutError;

/// Adds the drills of a course. Their answers stay plain, so that work on them continues in a terminal.
pub(crate) fn add(
    copy: &mut CourseCopy<'_>,
    source: &dyn Files,
    drills: &Drills,
) -> Result<(), HandoutError> {
    for catalogue in &drills.catalogues {
        add_catalogue(copy, catalogue)?;
    }
    let Some(exam) = &drills.exam else { return Ok(()) };
    copy.add_text(&join(drills::FOLDER, "exam.yaml"), to_yaml(exam));
    for name in exam.questions() {
        let question = load_lab_with(source, &drills::question_folder(name), Examples::Skip)
            .map_err(HandoutError::Invalid)?;
        copy.add_lab_with(&question, Handout::Practice, Answers::Plain)?;
    }
    Ok(())
}

fn add_catalogue(copy: &mut CourseCopy<'_>, catalogue: &Catalogue) -> Result<(), HandoutError> {
    let folder = drills::folder_of(&catalogue.application);
    copy.open_folder(&folder);
    let mut lab = catalogue.lab.clone();
    Lab::withhold_checks(&mut lab);
    remove_comments(&mut lab, &folder)?;
    copy.add_text(&join(&folder, "lab.yaml"), to_yaml(&lab));
    for (language, readme) in &catalogue.readme {
        copy.add_page(&join(&folder, &language.markdown_file("README")), readme, Handout::Practice.reader());
    }
    for (name, cause) in &catalogue.causes {
        let mut cause = json!(without_repairs(cause));
        remove_comments(&mut cause, &folder)?;
        copy.add_text(&join(&folder, &format!("causes/{name}.yaml")), to_yaml(&cause));
    }
    Ok(())
}

/// Names each field, so that a new one has to be decided here.
fn without_repairs(cause: &Cause) -> Cause {
    Cause {
        api_version: cause.api_version,
        kind: cause.kind,
        title: cause.title.clone(),
        topic: cause.topic.clone(),
        level: cause.level,
        order: cause.order,
        uses: cause.uses.clone(),
        breaking: cause.breaking.clone(),
        hints: cause.hints.clone(),
        explanation: cause.explanation.clone(),
        find: cause.find.clone(),
        repair: Vec::new(),
        right: Default::default(),
        wrong: Default::default(),
    }
}
