//! The link between a lab that starts in the background and the terminal that waits for it: a pipe, and then the lab's log.

use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};

use labkit_live::protocol::ErrorReply;
use labkit_live::protocol::replies::Ready;
use labkit_text::Text;
use serde::{Deserialize, Serialize};

use crate::storage::LabState;

/// What the lab's process reports to the terminal that started it, as lines of JSON.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Announcement {
    /// Precedes the others, and says why the start takes longer.
    Notice(Text),
    Ready(Ready),
    Failed(ErrorReply),
}

/// Tells the terminal that the lab is ready. It closes the pipe then, so later output goes to the log.
pub fn detach(place: &LabState, ready: &Ready) -> std::io::Result<()> {
    announce(&Announcement::Ready(ready.clone()))?;
    nix::unistd::dup2_stdout(&open_log(place)?)?;
    std::env::set_current_dir(&place.dir)
}

pub fn announce(announcement: &Announcement) -> std::io::Result<()> {
    let mut stdout = std::io::stdout().lock();
    writeln!(stdout, "{}", serde_json::to_string(announcement)?)?;
    stdout.flush()
}

/// Opens the lab's log for appending, and creates its folder if necessary.
pub fn open_log(place: &LabState) -> std::io::Result<File> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&place.dir)?;
    OpenOptions::new().append(true).create(true).mode(0o600).open(place.log())
}
