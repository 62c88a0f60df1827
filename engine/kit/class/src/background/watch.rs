//! Polls for changes. That also works on network file systems, and with editors that replace a file.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, SystemTime};

use jiff::Timestamp;
use labkit_gradebook::AnswerSheet;
use labkit_grader::class_folder::roster_files;
use labkit_text::text;

use crate::folder::{Author, Change};
use crate::room::{Room, Subject};

const FILES_INTERVAL: Duration = Duration::from_millis(500);
const COURSE_INTERVAL: Duration = Duration::from_secs(2);

/// The metadata that changes when a file is edited or replaced.
#[derive(Clone, PartialEq)]
struct Stamp {
    inode: u64,
    size: u64,
    modified: SystemTime,
}

impl Stamp {
    /// Returns `None` for a file that is missing or unreadable.
    fn of(path: &Path) -> Option<Stamp> {
        let metadata = path.metadata().ok()?;
        Some(Stamp { inode: metadata.ino(), size: metadata.len(), modified: metadata.modified().ok()? })
    }
}

/// Reports a change of some files once they have stayed the same for one interval, so that none is read half written.
#[derive(Default)]
struct Watch {
    reported: Option<Vec<Option<Stamp>>>,
    last: Vec<Option<Stamp>>,
}

impl Watch {
    /// Looks at the files again, and returns whether there is a change to report.
    fn poll(&mut self, paths: &[PathBuf]) -> bool {
        let stamps: Vec<_> = paths.iter().map(|path| Stamp::of(path)).collect();
        if stamps != self.last {
            self.last = stamps;
            return false;
        }
        let is_new = self.reported.as_ref() != Some(&stamps);
        self.reported = Some(stamps);
        is_new
    }
}

/// Reloads the roster and the policy after an edit, and starts the grader when a grade may have changed.
pub(super) fn files(room: &Room) -> ! {
    let folder = &room.folder;
    let mut roster = Watch::default();
    let mut policy = Watch::default();
    let mut decisions = Watch::default();
    let mut last_time = Timestamp::now();
    loop {
        sleep(FILES_INTERVAL);
        let has_new_roster = roster.poll(&roster_files(folder.path()));
        if has_new_roster {
            room.reload_roster();
        }
        let has_new_policy = policy.poll(&[folder.policy()]);
        if has_new_policy || has_new_roster {
            room.reload_policy();
        }
        // Commands record their changes, and the sheet of the answers can be edited in place.
        let has_decision =
            decisions.poll(&[folder.changes_file(), folder.gradebook().join(AnswerSheet::FILE)]);
        let now = Timestamp::now();
        if has_new_roster || has_decision || has_deadline_between(room, last_time, now) {
            room.grader.grade_now();
        }
        last_time = now;
    }
}

fn has_deadline_between(room: &Room, earlier: Timestamp, now: Timestamp) -> bool {
    let policy = room.policy.lock().clone();
    let settings = room.settings();
    let mut deadlines: Vec<_> = policy.rules.deadlines().collect();
    if !settings.exams.is_empty() {
        for session in room.known_sessions() {
            let session = session.lock();
            deadlines.extend(settings.exams.values().filter_map(|exam| exam.due(&session.member)));
        }
    }
    deadlines.iter().any(|deadline| (earlier..now).contains(deadline))
}

/// Replaces the course after an edit, or when a lab is released.
pub(super) fn course(room: &Room) -> ! {
    loop {
        sleep(COURSE_INTERVAL);
        match room.host.changed_course() {
            None => {}
            Some(Ok(course)) => {
                room.replace_course(course);
                room.set_problem(Subject::Course, None);
                room.reload_policy();
                room.record(Change::new(&Author::File, text!("changed the course, or released a lab")));
            }
            Some(Err(why)) => {
                let problem =
                    text!("the course has a mistake, so the students keep its last good version: {why}");
                room.set_problem(Subject::Course, Some(problem));
            }
        }
    }
}
