//! `labkit join --keep-local` and `--keep-server`: merge the server's work, and choose where the lab continues. The other
//! version stays in the history.

use labkit_files::Access;
use labkit_live::Snapshot;
use labkit_live::protocol::requests;
use labkit_local::class_client::{LabWork, Membership};
use labkit_local::storage::files::write_file;
use labkit_local::storage::{LabState, Loaded, SavedWork, State, real_time};
use labkit_screen::{Failure, Screen};
use labkit_text::text;
use labkit_work::{Cause, Journal, Version, Work, WorkError};

use super::{exam_folder, folder, in_folder};
use crate::arguments::Global;
use crate::control::ask;
use crate::course;

#[derive(Clone, Copy, PartialEq)]
pub enum Side {
    Local,
    Server,
}

pub fn run(
    screen: &Screen,
    global: &Global,
    class: &Membership,
    lab: &str,
    side: Side,
) -> Result<(), Failure> {
    let pulse = class.server.pulse(None, None)?;
    let is_exam = pulse.exam(lab).is_some();
    let folder = if is_exam { exam_folder(class, lab) } else { folder(class).to_owned() };
    let found = course::find(&in_folder(global, &folder), lab)?;
    let state = State::open()?;
    let saved = found.owner().open(screen, &state, &found.folder, &class.student())?;
    let mut loaded = saved.migrate()?;
    let fetched = LabWork { membership: class, is_exam, saved: saved.clone() }.fetch()?;
    let chosen = if side == Side::Local { loaded.work.latest() } else { fetched.latest() };
    let chosen = chosen
        .ok_or_else(|| Failure::usage(text!("there is no saved work to resume for {name}", name = lab)))?;
    let latest_entry = |work: &Work| work.latest().map(|latest| latest.entry);
    if latest_entry(&loaded.work) == latest_entry(&fetched) {
        screen.warn(text!(
            "this computer and the server have the same latest work. To continue another attempt, find it with labkit history, and run labkit restore"
        ));
    }
    loaded.work.merge(&fetched).map_err(|error| saved.failure(&error))?;
    let place = state.lab(&saved.lab);
    if place.is_running() && place.saved_work()?.name == saved.name {
        return restore(screen, &place, &saved, &loaded.work, chosen);
    }
    return_to(&mut loaded, chosen).map_err(|error| saved.failure(&error))?;
    loaded.set_end(None);
    saved.store(&loaded.work)
}

/// Moves a running lab. The work is passed in a file, because it can exceed the size of a request.
fn restore(
    screen: &Screen,
    place: &LabState,
    saved: &SavedWork,
    work: &Work,
    version: Version,
) -> Result<(), Failure> {
    let export = work.export(version, None).map_err(|error| saved.failure(&error))?;
    let file = saved.file("merged");
    write_file(&file, export, Access::Private)?;
    let restored = ask(screen, place, requests::Restore { file: file.display().to_string() });
    // A file that stays behind is harmless: the next merge replaces it.
    let _ = std::fs::remove_file(file);
    restored.map(drop)
}

/// Moves a lab that does not run.
fn return_to(loaded: &mut Loaded, version: Version) -> Result<(), WorkError> {
    let Some(latest) = loaded.latest().filter(|latest| latest.version.entry != version.entry) else {
        return Ok(());
    };
    let mut journal: Journal<Snapshot> = loaded.work.journal(version)?;
    journal.snapshot.keep_effort_of(&loaded.work.journal::<Snapshot>(latest.version)?.snapshot);
    journal.header.at = real_time::date();
    journal.header.lab_argument = latest.lab_argument;
    let mut cursor = loaded.work.open(&loaded.computer)?;
    loaded.work.record_return(&mut cursor, version.entry, &journal, Cause::Restore).map(drop)
}
