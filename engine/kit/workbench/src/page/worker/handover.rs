//! The state that an undo or a restore passes to a checkpoint: the work, the files and the exam's attempt. With it,
//! the result is the same whether the lab continues from a checkpoint or replays from the start.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use jiff::Timestamp;
use labkit_cluster::shell::{Content, FileError, Files, Owner, Volume};
use labkit_live::protocol::replies::Moved;
use labkit_reports::exam_attempt::ExamAttempt;
use serde::{Deserialize, Serialize};

use crate::page::messages::Start;
use crate::page::standalone::Standalone;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Handover {
    work: String,
    student: Option<String>,
    moved: Option<Moved>,
    exam: Option<ExamAttempt>,
    /// All of the workstation's disk. The work has only the small regular files in the home folder.
    disk: Vec<DiskEntry>,
}

#[derive(Debug, Serialize, Deserialize)]
struct DiskEntry {
    path: String,
    content: DiskContent,
    mode: u32,
    user: i64,
    group: i64,
    modified: Timestamp,
}

#[derive(Debug, Serialize, Deserialize)]
enum DiskContent {
    Directory,
    File { base64: String },
    Link { target: String },
}

impl Handover {
    pub fn of(lab: &Standalone) -> Handover {
        let tree = files_of(lab).root().tree("/").expect("a disk has a root");
        let disk = tree.into_iter().map(|(path, node)| DiskEntry {
            path,
            content: match node.content {
                Content::Directory => DiskContent::Directory,
                Content::File(bytes) => DiskContent::File { base64: BASE64_STANDARD.encode(bytes) },
                Content::Link(target) => DiskContent::Link { target },
            },
            mode: node.mode,
            user: node.owner.user,
            group: node.owner.group,
            modified: node.modified,
        });
        Handover {
            work: lab.host.options.with_work(|work| work.lines().to_text()),
            student: lab.host.options.student(),
            moved: lab.restart.moved.clone(),
            exam: lab.exam,
            disk: disk.collect(),
        }
    }

    /// Returns the message that the page would send if it were reloaded now.
    pub fn start(&self, original: &Start) -> Start {
        Start {
            work: Some(self.work.clone()),
            student: self.student.clone(),
            starts_over: false,
            ..original.clone()
        }
    }

    /// Completes a lab that has begun with [`Handover::start`].
    pub fn apply(self, lab: &mut Standalone) -> Result<(), FileError> {
        lab.restart.moved = self.moved;
        lab.exam = self.exam;
        lab.notes.clear();
        let files = files_of(lab);
        self.disk.iter().try_for_each(|entry| entry.write(files.root()))
    }
}

fn files_of(lab: &Standalone) -> Files {
    lab.host.options.disk.files(lab.host.machine.calendar()())
}

impl DiskEntry {
    fn write(&self, disk: &Volume) -> Result<(), FileError> {
        let path = &self.path;
        match &self.content {
            DiskContent::Directory => disk.make_directories(path, self.modified)?,
            DiskContent::File { base64 } => {
                let bytes = BASE64_STANDARD.decode(base64).expect("a lab has encoded the file");
                disk.write(path, &bytes, false, self.modified)?;
            }
            DiskContent::Link { target } if disk.link(path).as_ref() == Some(target) => {}
            DiskContent::Link { target } => disk.make_link(path, target, self.modified)?,
        }
        disk.set_modified(path, self.modified);
        disk.set_owner(path, Owner { user: self.user, group: self.group })?;
        disk.set_mode(path, self.mode)
    }
}
