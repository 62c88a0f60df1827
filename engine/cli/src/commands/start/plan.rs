//! Decides where a started lab begins: where an interrupted lab has left off, at a snapshot, or at the beginning. A lab
//! that was stopped continues only with `--continue`, in `labkit shell`, or during an exam.

use labkit_commands::restore;
use labkit_live::protocol::replies::Resumed;
use labkit_live::{Computer, LiveOptions, StartPoint};
use labkit_local::course_files::SelectedLab;
use labkit_local::daemon::DaemonOptions;
use labkit_local::storage::origin::{Continues, Origin, continue_unfinished, last_attempt, resume};
use labkit_local::storage::{LabState, Loaded, SavedWork, Summary, current_student, progress, real_time};
use labkit_screen::{Failure, Screen, cannot_read};
use labkit_text::Text;

use super::{Pace, StartArguments, student};
use crate::arguments::Global;
use crate::commands::host::{Disk, ThisComputer};
use crate::control::block_on;

/// The point at which a lab begins, and its student.
#[derive(Debug, Clone)]
pub struct StartPlan {
    /// The ID that was given for this start.
    pub student: Option<String>,
    pub pace: Pace,
    from: Origin,
    continues: Continues,
    saved: SavedWork,
    loaded: Loaded,
    /// Messages about the previous lab, one paragraph each.
    pub messages: Vec<Text>,
}

impl StartPlan {
    /// Decides where a lab begins.
    pub fn of(
        arguments: &StartArguments,
        selected: &SelectedLab,
        saved: SavedWork,
        continues: Continues,
    ) -> Result<StartPlan, Failure> {
        let lab = &selected.folder;
        let loaded = saved.migrate()?;
        let (from, message) = match (&arguments.snapshot, continues) {
            (Some(name), _) => (Origin::Snapshot(name.clone()), None),
            (None, Continues::Nothing) => (Origin::Beginning, None),
            (None, Continues::Unfinished) => continue_unfinished(lab, &loaded),
            (None, Continues::Any) => match last_attempt(lab, &loaded) {
                attempt if arguments.continue_last => (Origin::Attempt(attempt?), None),
                Ok(attempt) => resume(lab, attempt),
                Err(_) => continue_unfinished(lab, &loaded),
            },
        };
        let messages = Vec::from_iter(message);
        let student = arguments.given_student();
        if matches!(from, Origin::Beginning) {
            student::require(lab, student.as_deref())?;
        }
        Ok(StartPlan {
            student,
            pace: arguments.pace.unwrap_or_default(),
            from,
            continues,
            saved,
            loaded,
            messages,
        })
    }

    /// Asks before the lab starts from an export of another student.
    pub fn confirm_author(
        &self,
        screen: &Screen,
        global: &Global,
        found: &SelectedLab,
    ) -> Result<(), Failure> {
        let Origin::Snapshot(name) = &self.from else { return Ok(()) };
        let remembered = progress::remembered_student(&found.owner().course);
        let given = self.student.as_deref().filter(|id| !id.is_empty());
        let student = given.or(self.loaded.work.student()).or(remembered.as_deref());
        let host = ThisComputer { screen, global };
        block_on(restore::confirm_author(screen, &host, &Disk(self.saved.clone()), name, student))
    }

    /// Flags that make `labkit daemon` choose the same starting point.
    pub fn flags(&self) -> &'static [&'static str] {
        match self.from {
            Origin::Beginning => &["--fresh"],
            Origin::Attempt(_) if self.continues == Continues::Any => &["--continue"],
            Origin::Attempt(_) | Origin::Snapshot(_) => &[],
        }
    }

    pub fn saved_student(&self) -> Option<&str> {
        self.loaded.work.student()
    }

    pub fn resumed(&self) -> Option<Resumed> {
        let Origin::Attempt(Summary { at, task, steps, answers, .. }) = self.from else { return None };
        Some(Resumed { at: at.strftime("%FT%TZ").to_string(), task, steps, answers })
    }

    /// Returns the options for the lab's process.
    pub fn options(
        self,
        screen: &Screen,
        found: SelectedLab,
        place: LabState,
        foreground: bool,
    ) -> Result<DaemonOptions, Failure> {
        let point = self.point()?;
        let owning_course = found.owner().course;
        let folder = found.authors_folder();
        let SelectedLab { folder: lab, course, path } = found;
        let lab_argument = path.map_or_else(|| lab.name().to_owned(), |path| path.display().to_string());
        let mut live =
            LiveOptions::new(lab, self.student.clone().filter(|id| !id.is_empty()), screen.language);
        live.pace = self.pace.into();
        live.is_in_class = labkit_local::class_client::memberships::find(&course)?.is_some();
        // The secret has a file of its own, so that the files with the work contain none.
        let computer = Computer { id: self.loaded.computer, secret: None, lab_argument };
        live.open_work(self.loaded.work, computer, real_time::date());
        // This comes first, because a restored file would otherwise give the work the ID of its author.
        if self.student.is_none() && !live.lab.lab.assigns_variants() {
            live.set_student_if_none(progress::remembered_student(&owning_course));
        }
        let restart = live.begin(point, real_time::date())?;
        if matches!(self.from, Origin::Snapshot(_)) {
            student::require(&live.lab, live.student().as_deref())?;
        }
        if let Some(id) = &self.student {
            current_student::change(&owning_course, id)
                .unwrap_or_else(|failure| screen.warn(failure.message));
        }
        Ok(DaemonOptions {
            live,
            course,
            place,
            saved: self.saved,
            foreground,
            snapshot: restart.snapshot,
            folder,
        })
    }

    fn point(&self) -> Result<StartPoint, Failure> {
        Ok(match &self.from {
            Origin::Beginning => StartPoint::Fresh,
            Origin::Attempt(attempt) if Some(attempt.version) == self.loaded.work.latest() => {
                StartPoint::Latest
            }
            Origin::Attempt(attempt) => StartPoint::Version(attempt.version),
            Origin::Snapshot(name) => match restore::find(&Disk(self.saved.clone()), name) {
                Some(file) => StartPoint::File {
                    bytes: std::fs::read(&file).map_err(|error| cannot_read(&file, &error))?,
                    name: file.display().to_string(),
                },
                None => StartPoint::Named(name.clone()),
            },
        })
    }
}
