//! Decides where a started lab begins: at the state of an interrupted lab, at a snapshot, or at the beginning. A lab
//! that was stopped continues only with `--continue` or in `labkit shell`.

use std::path::PathBuf;

use labkit_lab::{LabFolder, Text, text};
use labkit_live::commands::restore;
use labkit_live::journal::Work;
use labkit_live::protocol::replies::Resumed;
use labkit_live::{Failure, LiveOptions, Screen};

use super::{StartArguments, student};
use crate::commands::host::Disk;
use crate::course::SelectedLab;
use crate::daemon::DaemonOptions;
use crate::files::cannot_read;
use crate::journal::{CurrentJournal, JournalSummary, Journals};
use crate::state::LabState;
use crate::unfinished::{describe_end, is_unfinished};
use crate::{progress, real_time};

/// The point at which a lab begins, and its student.
#[derive(Debug, Clone)]
pub struct StartPoint {
    /// The ID that was given for this start.
    pub student: Option<String>,
    from: Origin,
    pub journals: Journals,
    /// Messages about the previous lab, one paragraph each.
    pub messages: Vec<Text>,
}

#[derive(Debug, Clone)]
enum Origin {
    Beginning,
    Snapshot(PathBuf),
    Journal(JournalSummary),
}

impl StartPoint {
    pub fn of(
        screen: &Screen,
        arguments: &StartArguments,
        selected: &SelectedLab,
        journals: Journals,
    ) -> Result<StartPoint, Failure> {
        let (lab, mut student) = (&selected.folder, student::given(arguments));
        let (from, messages) = match &arguments.snapshot {
            Some(name) => (
                Origin::Snapshot(restore::find(
                    &Disk { lab: lab.name().to_owned(), journals: journals.clone() },
                    name,
                )?),
                Vec::new(),
            ),
            None if arguments.fresh => (Origin::Beginning, Vec::new()),
            None if arguments.continue_last => (Origin::Journal(latest(lab, &journals)?), Vec::new()),
            None => continue_interrupted(lab, &journals),
        };
        if matches!(from, Origin::Beginning) && lab.lab.assigns_variants() {
            student = student.or_else(|| student::ask_before_exam(screen, selected));
            student::require(lab, student.as_deref())?;
        }
        Ok(StartPoint { student, from, journals, messages })
    }

    /// Like [`StartPoint::of`], but continues a lab that was stopped.
    pub fn continuing(
        screen: &Screen,
        arguments: &StartArguments,
        selected: &SelectedLab,
        journals: Journals,
    ) -> Result<StartPoint, Failure> {
        let lab = &selected.folder;
        let stopped = latest(lab, &journals).ok().filter(|found| {
            !arguments.fresh
                && !is_unfinished(found)
                && !matches!(journals.current(), CurrentJournal::Damaged(_))
                && why_not_continue(lab, &journals, found).is_none()
        });
        let Some(found) = stopped else { return StartPoint::of(screen, arguments, selected, journals) };
        Ok(StartPoint {
            student: student::given(arguments),
            journals,
            messages: vec![resuming(lab, &found)],
            from: Origin::Journal(found),
        })
    }

    /// Flags that make `labkit daemon` choose the same starting point.
    pub fn flags(&self) -> &'static [&'static str] {
        match self.from {
            Origin::Beginning => &["--fresh"],
            Origin::Journal(_) => &["--continue"],
            Origin::Snapshot(_) => &[],
        }
    }

    pub fn resumed(&self) -> Option<Resumed> {
        let Origin::Journal(found) = &self.from else { return None };
        let (task, steps, answers) = (found.task, found.steps, found.answers);
        Some(Resumed { at: found.header.at.strftime("%FT%TZ").to_string(), task, steps, answers })
    }

    /// Returns the options for the lab's process. This archives the previous journal, so the caller must have locked
    /// the lab.
    pub fn options(
        self,
        screen: &Screen,
        found: SelectedLab,
        place: LabState,
        foreground: bool,
    ) -> Result<DaemonOptions, Failure> {
        let own_course = found.owner().course;
        let (SelectedLab { folder: lab, course, path }, language) = (found, screen.language);
        let file = match &self.from {
            Origin::Beginning => None,
            Origin::Snapshot(file) => Some(file),
            Origin::Journal(found) => Some(&found.file),
        };
        let read = |file: &PathBuf| {
            let bytes = std::fs::read(file).map_err(|error| cannot_read(file, &error))?;
            Work::parse(&file.to_string_lossy(), &bytes, &lab)
        };
        let mut work = file.map(read).transpose()?;
        let has_changed = work.as_ref().is_some_and(|work| work.is_from_other_version);
        if let (Origin::Journal(found), Some(work), false) = (&self.from, &mut work, has_changed) {
            work.snapshot.at_ms = found.resume_at_ms();
        }
        let live = LiveOptions::new(lab, self.student.clone().filter(|id| !id.is_empty()), language);
        let snapshot = work.map(|work| live.adopt(work, real_time::date()));
        if matches!(self.from, Origin::Snapshot(_)) {
            student::require(&live.lab, live.student().as_deref())?;
        }
        match &self.student {
            Some(id) => progress::remember_student(&own_course, id)
                .unwrap_or_else(|failure| screen.warn(failure.message)),
            None if live.lab.lab.assigns_variants() => {}
            None => live.default_student(progress::remembered_student(&own_course)),
        }
        let journals = self.journals;
        match self.from {
            // Otherwise the journal is archived, in case the lab's files are changed back.
            Origin::Journal(found) if !has_changed => {
                if found.is_fallback
                    && let Err(error) = journals.set_aside_damaged()
                {
                    screen.warn(text!("cannot keep the damaged journal: {error}"));
                }
            }
            _ => journals.archive_or_log(language),
        }
        Ok(DaemonOptions {
            lab_argument: path.map_or_else(|| live.lab.name().to_owned(), |path| path.display().to_string()),
            snapshot,
            live,
            course,
            place,
            journals,
            foreground,
        })
    }
}

fn resuming(lab: &LabFolder, found: &JournalSummary) -> Text {
    let end = describe_end(lab.name(), found);
    text!("{end}. Resuming where you left off. To start over, run labkit reset.")
}

/// With `--continue`: returns the interrupted lab, else the last one that was stopped.
fn latest(lab: &LabFolder, journals: &Journals) -> Result<JournalSummary, Failure> {
    let left = match journals.current() {
        CurrentJournal::Readable(found) if found.has_progress() => Some(found),
        _ => None,
    };
    let name = lab.name();
    // The lab's files may have been changed, and changed back.
    let mut archived = journals.all_previous().into_iter().map(|(_, found)| found);
    let stopped = || archived.find(|found| found.is_compatible_with(lab)).or_else(|| journals.previous());
    let message = match left.or_else(stopped) {
        Some(found) if found.is_compatible_with(lab) => return Ok(found),
        Some(found) => {
            let end = describe_end(name, &found);
            text!("{end}, and its files have changed since then")
        }
        None => text!("there is no saved work to resume for {name}"),
    };
    Err(Failure::usage(message).next(format!("labkit start {name} --fresh")))
}

/// Without a flag: continues an interrupted lab, unless its work does not fit its tasks any more.
fn continue_interrupted(lab: &LabFolder, journals: &Journals) -> (Origin, Vec<Text>) {
    // A prompt would block scripts, and the student can still start over with `labkit reset`.
    let found = match journals.current() {
        CurrentJournal::Damaged(_) => {
            let file = journals.file("damaged").display().to_string();
            let message = text!(
                "The saved state of the previous lab cannot be read, so the lab starts from the beginning. The file was moved to {file}."
            );
            return (Origin::Beginning, vec![message]);
        }
        CurrentJournal::Readable(found) if is_unfinished(&found) => found,
        // The process was killed before it could archive the journal.
        CurrentJournal::Readable(found) if found.has_progress() => {
            return (Origin::Beginning, vec![can_be_restored(lab, &found)]);
        }
        CurrentJournal::Missing | CurrentJournal::Readable(_) => {
            let previous = journals.previous();
            return (Origin::Beginning, previous.iter().map(|found| can_be_restored(lab, found)).collect());
        }
    };
    let end = describe_end(lab.name(), &found);
    if let Some(why) = why_not_continue(lab, journals, &found) {
        return (Origin::Beginning, vec![text!("{end}. {why}")]);
    }
    let mut messages = vec![resuming(lab, &found)];
    if found.is_fallback {
        messages.push(text!("The lab's latest saved state could not be read, so the previous one was used. Check whether your last step was restored."));
    }
    (Origin::Journal(found), messages)
}

/// Returns the reason if an interrupted lab cannot continue.
fn why_not_continue(lab: &LabFolder, journals: &Journals, found: &JournalSummary) -> Option<Text> {
    if !found.has_progress() {
        return Some(text!("There was no progress to save, so the lab starts from the beginning."));
    }
    if !found.is_compatible_with(lab) {
        let file = journals.file("previous").display().to_string();
        return Some(text!(
            "Tasks have been removed or reordered since then, so the lab starts from the beginning. Your work is saved in {file}. To recover it, put the old files back and run labkit restore previous."
        ));
    }
    None
}

/// Explains how to return to the previous lab.
fn can_be_restored(lab: &LabFolder, found: &JournalSummary) -> Text {
    let end = describe_end(lab.name(), found);
    if found.is_compatible_with(lab) {
        text!(
            "{end}. Starting from the beginning. To continue the earlier session, run labkit restore previous"
        )
    } else {
        text!(
            "{end}. Tasks have been removed or reordered since then, so it cannot be resumed. labkit keeps it among your last five attempts."
        )
    }
}
