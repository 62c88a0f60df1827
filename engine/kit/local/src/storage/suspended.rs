//! Detects a lab whose process is suspended, for example by Ctrl-Z. Its socket still accepts connections, so a request
//! would wait forever.

use std::process::Command;
use std::time::Duration;

use labkit_screen::Failure;
use labkit_text::text;

use crate::storage::lab_state::LabState;

const POLL_INTERVAL: Duration = Duration::from_secs(2);

/// Fails if the lab's process is suspended.
pub fn refuse(lab: &LabState) -> Result<(), Failure> {
    let Some(pid) = lab.process_id().filter(|pid| is_suspended(*pid)) else { return Ok(()) };
    let name = &lab.name;
    let message = text!("the process of the lab {name} is suspended, for example by Ctrl-Z");
    Err(Failure::failed(message).next(text!("to continue, run fg in its terminal, or kill -CONT {pid}")))
}

/// Waits until the lab's process is suspended.
pub async fn wait(lab: &LabState) -> Failure {
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        if let Err(failure) = refuse(lab) {
            return failure;
        }
    }
}

fn is_suspended(pid: u32) -> bool {
    if cfg!(target_os = "linux") {
        let status = std::fs::read_to_string(format!("/proc/{pid}/status"));
        return status.is_ok_and(|status| status.contains("\nState:\tT"));
    }
    let state = Command::new("ps").args(["-o", "state=", "-p", &pid.to_string()]).output();
    state.is_ok_and(|state| state.stdout.trim_ascii_start().starts_with(b"T"))
}
