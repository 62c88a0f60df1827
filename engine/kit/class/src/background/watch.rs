//! Polls for changes. That also works on network file systems, and with editors that replace a file.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, SystemTime};

use jiff::Timestamp;
use labkit_grader::AnswerSheet;
use labkit_grader::class_folder::roster_files;
use labkit_text::text;

use crate::folder::{Author, Change};
use crate::room::{Room, Subject};

const FILES_INTERVAL: Duration = Duration::from_millis(500);
const COURSE_INTERVAL: Duration = Duration::from_secs(2);

/// The inode, the size and the time of a file.
type Stamp = Option<(u64, u64, SystemTime)>;

/// Reports a change of some files once they have stayed the same for one interval, so that none is read half written.
#[derive(Default)]
struct Watch {
    reported: Option<Vec<Stamp>>,
    last: Vec<Stamp>,
}

impl Watch {
    fn has_changed(&mut self, paths: &[PathBuf]) -> bool {
        let stamp = |path: &Path| {
            let metadata = path.metadata().ok()?;
            Some((metadata.ino(), metadata.len(), metadata.modified().ok()?))
        };
        let stamps: Vec<_> = paths.iter().map(|path| stamp(path)).collect();
        if stamps != self.last {
            self.last = stamps;
            return false;
        }
        let is_new = self.reported.as_ref() != Some(&stamps);
        self.reported = Some(stamps);
        is_new
    }
}

pub(super) fn files(room: &Room) -> ! {
    let folder = &room.folder;
    let mut roster = Watch::default();
    let mut policy = Watch::default();
    let mut decisions = Watch::default();
    let mut last_time = Timestamp::now();
    loop {
        sleep(FILES_INTERVAL);
        let has_new_roster = roster.has_changed(&roster_files(folder.path()));
        if has_new_roster {
            room.reload_roster();
        }
        if policy.has_changed(&[folder.policy()]) || has_new_roster {
            room.reload_policy();
        }
        // Commands record their changes, and the sheet of the answers can be edited in place.
        let has_decision =
            decisions.has_changed(&[folder.changes_file(), folder.gradebook().join(AnswerSheet::FILE)]);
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
