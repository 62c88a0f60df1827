//! Opens and closes the data directory of an etcd member when its container starts and stops.

use std::collections::BTreeSet;

use labkit_etcd::ctl;
use labkit_shell::{Call, absolute};
use labkit_sim::seed::fnv1a;
use parking_lot::MutexGuard;

use super::data_directories::{DATABASE, History, State, note, refuse_note};
use crate::cluster::Cluster;
use crate::process;
use crate::target::Target;

impl Cluster {
    fn data_directories(&self) -> MutexGuard<'_, State> {
        self.inner.control_plane.data_directories.locked()
    }

    /// Gives a member the data of a directory in its new container, unless it has them already.
    pub(super) async fn open_data_directory(
        &self,
        name: &str,
        directory: &str,
        call: &Call<'_>,
    ) -> Result<(), String> {
        let path = absolute(&call.path(directory), DATABASE);
        let content = call.files().read(&path).ok();
        let is_own = {
            let mut state = self.data_directories();
            let member = state.members.entry(name.to_owned()).or_default();
            content.as_ref().is_some_and(|content| member.owns(content))
        };
        // A member that replaces a lost one gets its data from the others.
        let joins =
            content.is_none() && call.words.iter().any(|word| word == "--initial-cluster-state=existing");
        if let Some(other) = self.running_member_besides(name).filter(|_| joins) {
            let history = self.history_of(&other);
            self.data_directories().members.entry(name.to_owned()).or_default().history = history;
        } else if !is_own {
            content.as_deref().map_or(Ok(()), refuse_note).map_err(|why| format!("{path}: {why}"))?;
            let revision = self.load(name, content.as_deref()).await?;
            let what =
                if content.is_some() { "has other data" } else { "has no data, so the store is empty" };
            call.context.log(format!(
                "labkit: {directory} {what}. The revision is now {revision} and compacted, as with --bump-revision and \
                 --mark-compacted, so that all components read the store again"
            ));
        }
        let state = &mut *self.data_directories();
        let member = state.members.entry(name.to_owned()).or_default();
        member.place = Some((call.files().clone(), path));
        if content.is_none_or(|content| refuse_note(&content).is_ok()) {
            state.notes += 1;
            member.write(note(state.notes).as_bytes(), call.now());
        }
        Ok(())
    }

    /// Replaces a member's disk. Returns the new revision.
    async fn load(&self, name: &str, content: Option<&[u8]>) -> Result<i64, String> {
        let file = content.map(fnv1a);
        let (index, after) = match &self.data_directories().histories[..] {
            [earlier @ .., last] if last.file == file && !last.members.contains(name) => {
                (earlier.len(), last.revisions.0)
            }
            all => (all.len(), all.last().map_or(0, |last| last.revisions.1)),
        };
        self.check_history(name, Some(index))?;
        process::end(self, &Target::Etcd(name.to_owned())).await;
        let revision = ctl::load_database(self.etcd(), name, content, after).await?;
        let mut state = self.data_directories();
        if state.histories.len() == index {
            state.histories.push(History { file, revisions: (after, revision), members: BTreeSet::new() });
        }
        state.histories[index].members.insert(name.to_owned());
        state.members.entry(name.to_owned()).or_default().history = Some(index);
        Ok(revision)
    }

    /// Writes the data of a member whose container stops, unless someone has moved or replaced its directory.
    pub(super) fn close_data_directory(&self, name: &str) {
        let mut state = self.data_directories();
        let Some(member) = state.members.get_mut(name) else { return };
        let content = member.place.as_ref().and_then(|(files, path)| files.read(path).ok());
        if content.is_some_and(|content| member.owns(&content))
            && let Some(database) = ctl::database_of(self.etcd(), name)
        {
            member.write(&database, self.world().clock().now());
        }
    }

    /// Refuses to start a member next to members with other data.
    pub(crate) fn check_data_directory(&self, name: &str) -> Result<(), String> {
        self.check_history(name, self.history_of(name))
    }

    fn running_member_besides(&self, name: &str) -> Option<String> {
        let known: Vec<String> = self.data_directories().members.keys().cloned().collect();
        known.into_iter().find(|other| other != name && self.is_up(&Target::Etcd(other.clone())))
    }

    fn history_of(&self, name: &str) -> Option<usize> {
        self.data_directories().members.get(name)?.history
    }

    fn check_history(&self, name: &str, history: Option<usize>) -> Result<(), String> {
        // A member that was added later has no container, and gets its data from the others.
        let known: Vec<String> = self.data_directories().members.keys().cloned().collect();
        let differs = |other: &&String| {
            *other != name && self.history_of(other) != history && self.is_up(&Target::Etcd((*other).clone()))
        };
        match known.iter().find(differs).filter(|_| known.iter().any(|member| member == name)) {
            None => Ok(()),
            Some(other) => Err(format!(
                "labkit: {other} runs with other data. To restore a cluster, stop all members, restore the same \
                 snapshot on each node, and then start them"
            )),
        }
    }
}
