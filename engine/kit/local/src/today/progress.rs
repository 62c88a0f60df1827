//! The student's points and labs in a course, and the lab that comes next.

use labkit_course::drills::parse_review_name;
use labkit_course::{LabOutline, Mode};
use labkit_live::{BestScore, BestScores};
use labkit_screen::Failure;
use labkit_text::text;

use crate::class_client::{student_of, student_outside_class};
use crate::course_files::Outline;
use crate::storage::environment::variable;
use crate::storage::unfinished::ended;
use crate::storage::{LAB_VARIABLE, Owner, SavedWork, State, Summary, progress};

/// The student's progress and labs on this machine.
pub struct StudentProgress {
    pub best: BestScores,
    pub running: Vec<RunningLab>,
    /// Labs that ended without `labkit stop`.
    pub unfinished: Vec<(String, Summary)>,
    /// The lab with a score whose work was saved last.
    latest_lab: Option<String>,
}

/// A running lab with tasks.
pub struct RunningLab {
    pub name: String,
    /// Another course can have a lab of the same name.
    is_of_course: bool,
}

impl StudentProgress {
    /// Reads the student's scores, saved work and running labs from the disk.
    pub fn of(course: &Outline) -> Result<StudentProgress, Failure> {
        let state = State::open()?;
        let all_work = SavedWork::all(&state);
        // The overview must open with a damaged list of classes. `Study` has the warning.
        let student =
            student_of(&course.key(), None).unwrap_or_else(|_| student_outside_class(&course.key(), None));
        let students_work = |name: &str| owner_of(course, name).saved_work(&all_work, name, &student);

        // A lab of another course can be continued from here only by its path.
        let can_continue = |saved: &SavedWork, latest: &Summary| {
            latest.lab_argument != saved.lab
                || students_work(&saved.lab).is_some_and(|work| work.name == saved.name)
        };
        let mut unfinished = ended(&state);
        unfinished.retain(|(saved, latest)| latest.is_unfinished() && can_continue(saved, latest));
        // The review decides whether its question is still due.
        unfinished.retain(|(saved, _)| parse_review_name(&saved.lab).is_none());

        let mut best = progress::best_scores(&state, &course.key())?;
        let mut saves = Vec::new();
        for (_, lab) in course.labs().filter(|(_, lab)| lab.lab.mode().shows_results()) {
            let name = lab.name();
            let saved = students_work(name);
            // Earlier releases have not kept the best scores of students apart.
            let has_other_students =
                owner_of(course, name).folders(&all_work, name).len() > usize::from(saved.is_some());
            if has_other_students {
                best.remove(name);
            }
            // Unreadable work must not hide the overview of all other labs.
            let Some(loaded) = saved.and_then(|saved| saved.read().ok()) else { continue };
            let reached = loaded.work.points_reached();
            if reached > best.get(name).map_or(0, |score| score.points) {
                best.insert(name.to_owned(), BestScore::new(reached, lab.lab.points_max()));
            }
            if best.contains_key(name)
                && let Some(latest) = loaded.latest()
            {
                saves.push((latest.at, name));
            }
        }
        Ok(StudentProgress {
            best,
            latest_lab: saves.into_iter().max().map(|(_, name)| name.to_owned()),
            running: running_labs(&state, course),
            unfinished: unfinished.into_iter().map(|(saved, latest)| (saved.lab, latest)).collect(),
        })
    }

    fn lacks_points(&self, lab: &LabOutline) -> bool {
        self.points(lab).is_none_or(|points| points < lab.lab.points_max())
    }

    /// Returns the best points, limited to what the lab is worth today.
    pub fn points(&self, lab: &LabOutline) -> Option<u32> {
        self.best.get(lab.name()).map(|best| best.points.min(lab.lab.points_max()))
    }

    /// Returns a lab of the course that is running, and lacks points.
    pub(crate) fn current_lab(&self, course: &Outline) -> Option<String> {
        let (_, lab) = course.labs().find(|(_, lab)| self.is_running(lab) && self.lacks_points(lab))?;
        Some(lab.name().to_owned())
    }

    pub fn is_running(&self, lab: &LabOutline) -> bool {
        self.running.iter().any(|running| running.is_of_course && running.name == lab.name())
    }

    /// Whether the lab has ended without `labkit stop`.
    pub fn is_unfinished(&self, lab: &LabOutline) -> bool {
        self.unfinished.iter().any(|(name, _)| name == lab.name())
    }
}

/// Returns the lab that was interrupted last, else the first one without full marks. The search begins at the lab of this
/// terminal, else at the one that the student has worked on last, else at the first one with a score.
pub fn open_lab(course: &Outline, student: &StudentProgress) -> Option<String> {
    if let Some((_, found)) = student.unfinished.first() {
        return Some(found.lab_argument.clone());
    }
    let labs = || course.labs().map(|(_, lab)| lab);
    let in_terminal = variable(LAB_VARIABLE).filter(|name| labs().any(|lab| lab.name() == name));
    let start = in_terminal.or_else(|| student.latest_lab.clone());
    let is_start = |lab: &LabOutline| match &start {
        Some(name) => name == lab.name(),
        None => student.points(lab).is_some(),
    };
    let mut labs = labs().skip_while(|lab| !is_start(lab)).chain(labs());
    let open = labs.find(|lab| student.lacks_points(lab));
    open.map(|lab| lab.name().to_owned())
}

/// Returns the lab that the student should start next.
pub fn next_lab(course: &Outline) -> Result<String, Failure> {
    open_lab(course, &StudentProgress::of(course)?).ok_or_else(|| {
        Failure::usage(text!("you have completed every lab of this course"))
            .next(text!("to repeat one, run labkit shell LAB --fresh"))
    })
}

/// Returns the course and the mode under which the work in a lab is stored.
fn owner_of(course: &Outline, name: &str) -> Owner {
    let lab = course.labs().find(|(_, lab)| lab.name() == name);
    Owner { course: course.key(), mode: lab.map_or(Mode::Practice, |(_, lab)| lab.lab.mode()) }
}

fn running_labs(state: &State, course: &Outline) -> Vec<RunningLab> {
    let mut labs = Vec::new();
    for lab in state.running().into_iter().filter(|lab| lab.mode().has_tasks()) {
        let is_of_course =
            lab.occupant().is_none_or(|occupant| occupant.owner.is(&owner_of(course, &lab.name)));
        labs.push(RunningLab { name: lab.name, is_of_course });
    }
    labs
}
