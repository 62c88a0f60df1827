//! The state of `kubelet.service`.

use labkit_gaps::Gap;

use super::unit_files::Service;

/// What systemd knows about the unit.
#[derive(Debug, Default, Clone)]
pub(in crate::machine) struct KubeletUnit {
    /// The paths and texts of the unit file and its drop-ins as systemd last read them, and the id of that boot.
    pub(super) files: Vec<(String, String)>,
    pub(super) boot_id: String,
    /// The words of the last start.
    pub(super) command: Vec<String>,
    /// The settings that the last start has ignored.
    pub(super) gaps: Vec<Gap>,
    /// Why the last start failed.
    pub(super) failure: Option<StartError>,
    /// Whether `systemctl disable` keeps the unit from starting with the machine.
    pub(super) is_disabled: bool,
}

#[derive(Debug, Clone)]
pub(super) enum StartError {
    /// systemd cannot build the command.
    Unit(&'static str),
    /// systemd cannot execute the program, for this reason.
    Exec(&'static str),
    /// The kubelet exits with this message.
    Exit(String),
}

impl StartError {
    /// Returns the exit status of the process, if there was one.
    pub fn status(&self) -> Option<&'static str> {
        match self {
            StartError::Unit(_) => None,
            StartError::Exec(_) => Some("203/EXEC"),
            StartError::Exit(_) => Some("1/FAILURE"),
        }
    }

    /// Returns the unit's property `Result`.
    pub fn result(&self) -> &'static str {
        if self.status().is_some() { "exit-code" } else { "resources" }
    }
}

impl KubeletUnit {
    pub(super) fn texts(&self) -> Vec<String> {
        self.files.iter().map(|(_, text)| text.replace("\\\n", " ")).collect()
    }

    /// Returns the reason why systemd refuses to start the unit.
    pub(super) fn bad_setting(&self) -> Option<&'static str> {
        Service::parse(&self.texts()).exec_start().err()
    }
}
