//! Answers the page of `labkit book serve` from the disk, so that it shows the same as plain `labkit`.

use std::path::Path;

use labkit_practice::record::Record;
use labkit_screen::Failure;
use labkit_sim::Seed;
use labkit_workbench::page::{ProgressOnDisk, ScoreOnDisk, TodayRequest, stopped};

use crate::class_client::{memberships, sync};
use crate::course_files::course_outline;
use crate::storage::record;
use crate::today::progress::{StudentProgress, open_lab};
use crate::today::study::Study;

/// Stores the page's predictions and the results of its practice exams, and returns the reply. `named` is the folder of `--course`.
pub fn answer(named: Option<&Path>, request: &TodayRequest, seed: Seed) -> String {
    try_answer(named, request, seed).unwrap_or_else(|failure| stopped(&failure, request.language))
}

fn try_answer(named: Option<&Path>, request: &TodayRequest, seed: Seed) -> Result<String, Failure> {
    let course = course_outline(named)?;
    let mut of_page = Record::default();
    of_page.merge(request.record.as_bytes());
    request.add_exam_results(&mut of_page);
    record::merge(&course.key(), of_page.to_text().as_bytes())?;
    // `Study` has the warning for a damaged list of classes.
    if let Ok(Some(class)) = memberships::find(&course.key()) {
        sync::exchange_record_quietly(&class);
    }
    let study = Study::of(course)?;
    let student = StudentProgress::of(&study.course)?;
    let mut on_disk = ProgressOnDisk::default();
    for (_, lab) in study.course.labs() {
        if let Some(points) = student.points(lab) {
            let score = ScoreOnDisk { points, points_max: lab.lab.points_max() };
            on_disk.scores.insert(lab.name().to_owned(), score);
        }
    }
    let mut reply = request.answer(&study.record, &study.syllabus, study.drills.as_ref(), seed)?;
    reply.next_lab = student.current_lab(&study.course).or_else(|| open_lab(&study.course, &student));
    reply.damaged = usize::from(study.warning.is_some());
    reply.on_disk = Some(on_disk);
    Ok(reply.to_json())
}
