//! `labkit submit`, `snapshot`, `restore` and `reset` on the workstation. Submissions and snapshots are files on its disk.

use labkit_cluster::node::HOME;
use labkit_cluster::shell::Call;
use labkit_lab::{Snapshot, text};
use serde_json::json;

use super::{Labkit, OwnLab};
use crate::arguments::{ResetArguments, RestoreArguments, SubmitArguments};
use crate::commands::{snapshot, submit};
use crate::failure::{Exit, Failure, Outcome};
use crate::home;
use crate::lab::{Ending, LiveLab};
use crate::protocol::{Client, requests};

fn snapshot_folder() -> String {
    format!("{HOME}/.labkit/snapshots")
}

fn store(lab: &LiveLab, name: &str, snapshot: &Snapshot) -> Result<String, Failure> {
    let (path, text) = (format!("{}/{name}.json", snapshot_folder()), json!(snapshot).to_string());
    home::write(lab.files(), &path, text.as_bytes(), lab.clock().now()).map(|()| path)
}

/// Ends the lab's world. `labkit restore previous` undoes a restart.
pub(crate) fn end(lab: &LiveLab, ending: Ending) {
    let snapshot = lab.session().snapshot(lab.options().lab.digest());
    if matches!(ending, Ending::Restart(_))
        && !snapshot.steps().is_empty()
        && let Err(failure) = store(lab, "previous", &snapshot)
    {
        lab.session().warn(failure.message);
    }
    lab.end(ending);
}

impl Labkit {
    pub(super) async fn submit(&self, own: &OwnLab, arguments: &SubmitArguments, call: &Call<'_>) -> Outcome {
        let out = arguments.out.as_deref().map(|out| out.to_string_lossy());
        let folder = out.as_deref().unwrap_or(self.lab.options().lab.name()).trim_end_matches('/');
        let shown = format!("{folder}/{}", submit::FILE);
        if call.files().size(&call.path(&shown)).is_some() && !arguments.force {
            return Err(submit::already_exists(&shown));
        }
        let submitted = <dyn Client>::ask(own, requests::Submit {}).await?;
        for (name, text) in &submitted.files {
            home::write(call.files(), &call.path(&format!("{folder}/{name}")), text.as_bytes(), call.now())?;
            if let Some(download) = &self.download {
                download(name.clone(), text.clone());
            }
        }
        submit::print(&own.screen, &submitted, out.as_deref(), &shown);
        Ok(Exit::Passed)
    }

    pub(super) async fn snapshot(&self, own: &OwnLab, name: &str) -> Outcome {
        snapshot::check_name(name)?;
        let saved = <dyn Client>::ask(own, requests::Snapshot {}).await?;
        snapshot::print_saved(&own.screen, name, &store(&self.lab, name, &saved)?, &saved);
        Ok(Exit::Passed)
    }

    pub(super) async fn restore(
        &self,
        own: &OwnLab,
        arguments: &RestoreArguments,
        call: &Call<'_>,
    ) -> Outcome {
        own.require_own_lab()?;
        let (files, name, lab) = (call.files(), &arguments.snapshot, self.lab.options().lab.name());
        let found = files.list(&snapshot_folder()).unwrap_or_default();
        let names: Vec<&str> = found.iter().filter_map(|file| file.strip_suffix(".json")).collect();
        let path = |name: &str| format!("{}/{name}.json", snapshot_folder());
        if arguments.list {
            let read = |name: &&str| {
                Some((name.to_string(), serde_json::from_slice(&files.read(&path(name)).ok()?).ok()?))
            };
            let snapshots: Vec<(String, Snapshot)> = names.iter().filter_map(read).collect();
            snapshot::print_list(&own.screen, lab, &snapshots, &[]);
            return Ok(Exit::Passed);
        }
        let bytes = files.read(&path(name)).or_else(|_| files.read(&call.path(name)));
        let bytes = bytes.map_err(|_| snapshot::not_found(lab, name, &names))?;
        let request = requests::Restore { file: name.clone() }.into();
        let ending = self.lab.plan_ending(&request, &|_| Ok(bytes.clone())).await?;
        self.restart(own, ending.expect("a restore ends the world"))
    }

    pub(super) async fn reset(&self, own: &OwnLab, arguments: &ResetArguments) -> Outcome {
        own.require_own_lab()?;
        let request = arguments
            .task
            .clone()
            .map_or(requests::Reset {}.into(), |task| requests::ResetTask { task }.into());
        let ending = self.lab.plan_ending(&request, &|_| Ok(Vec::new())).await?;
        self.restart(own, ending.expect("a reset ends the world"))
    }

    pub(super) async fn stop(&self, own: &OwnLab) -> Outcome {
        own.require_own_lab()?;
        let ending = self.lab.plan_ending(&requests::Stop {}.into(), &|_| Ok(Vec::new())).await?;
        end(&self.lab, ending.expect("a stop ends the world"));
        Ok(Exit::Passed)
    }

    fn restart(&self, own: &OwnLab, ending: Ending) -> Outcome {
        own.screen.print_error(text!(
            "Restarting the lab and the workstation. Your files are kept.",
            "실습과 워크스테이션을 다시 시작합니다. 파일은 그대로 남습니다."
        ));
        end(&self.lab, ending);
        Ok(Exit::Passed)
    }
}
