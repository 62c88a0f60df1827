//! Combines the best scores of a running lab with the outline of its course.

use labkit_commands::status::Scores;
use labkit_course::{LabOutline, load_outline};
use labkit_live::BestScore;
use labkit_live::protocol::replies::Status;

use crate::course_files::embedded::course_files;
use crate::storage::progress::best_scores;
use crate::storage::{CourseKey, State};

/// Returns the best scores in a running lab and in the labs that its course lists. They are only displayed, so
/// there are none if the record cannot be read.
pub fn scores_of_running(status: &Status) -> Option<Scores> {
    let state = State::open().ok()?;
    let key = CourseKey::new(status.host.course_id.clone(), status.host.course.clone(), None);
    let best = best_scores(&state, &key).ok()?;
    let lab = best.get(&status.lab)?.counted();
    if key == CourseKey::of_labs_by_path() {
        return Some(Scores { lab, course: best.values().map(BestScore::counted).collect() });
    }
    let folder = state.lab(&status.lab).occupant()?.owner.course.folder;
    let (_, labs) = load_outline(course_files(folder.as_deref()).as_ref()).ok()?;
    let points = |lab: &LabOutline| Some(best.get(lab.name())?.points.min(lab.lab.points_max()));
    Some(Scores { lab, course: labs.iter().filter_map(points).collect() })
}
