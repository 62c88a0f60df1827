//! `labkit why` in a live lab. The crate `labkit_why` finds the answer, and this module decides how much of it to give.

use std::time::Duration;

use labkit_cluster::Cluster;
use labkit_notation::document::{did_you_mean, list_of, suggestion};
use labkit_text::{Text, text};
use labkit_why::{ChangeLog, Circumstances, Explanation, Fault, Link, NotFound, Question, State};

use super::Session;

/// Whether the cluster has an API server whose etcd labkit can look into.
pub(super) fn has_stored_objects(cluster: &Cluster) -> bool {
    let spec = cluster.spec();
    spec.api_server.is_some() && spec.etcd.as_ref().is_some_and(|etcd| etcd.external.is_none())
}

impl Session {
    /// Explains an object. While the student is meant to find the cause alone, each call adds one link, which counts as a
    /// hint.
    pub async fn why(&self, question: Question<'_>, has_given_up: bool) -> Result<Explanation, Text> {
        let answer =
            labkit_why::why(self.cluster(), self.change_log()?, &self.circumstances(), question).await;
        let mut explanation = answer.map_err(|error| not_found(question.object, error))?;
        if !question.history && !has_given_up && self.is_puzzle() {
            self.reveal_one_more_link(&mut explanation);
        }
        Ok(explanation)
    }

    /// Lists the objects that are stuck, unless the student is meant to find them.
    pub async fn stuck_objects(
        &self,
        namespace: Option<&str>,
        has_given_up: bool,
    ) -> Result<Vec<Link>, Text> {
        let log = self.change_log()?;
        if !has_given_up && self.is_puzzle() {
            return Err(text!(
                "in this task, finding the object is up to you; then ask about it, as in labkit why pod/NAME"
            ));
        }
        Ok(labkit_why::stuck_objects(self.cluster(), log, namespace).await)
    }

    fn change_log(&self) -> Result<&ChangeLog, Text> {
        let no_objects =
            || text!("this lab has no API server, and so no objects; labkit timeline shows what happened");
        self.inner.changes.as_ref().ok_or_else(no_objects)
    }

    fn is_puzzle(&self) -> bool {
        self.mode().has_tasks() && !self.is_complete() && self.lab().is_puzzle(self.task())
    }

    /// Withholds the links after the first one that the student has not seen, and counts that one as a hint.
    fn reveal_one_more_link(&self, explanation: &mut Explanation) {
        let task = &self.task().id;
        let links = &explanation.links;
        let mut state = self.inner.state.lock();
        let index = state.task;
        // A text can contain a time, which is different in the next call.
        let name = |link: &Link| {
            format!("{} {}", link.subject, link.text.en.replace(|c: char| c.is_ascii_digit(), ""))
        };
        let Some(new) = links.iter().position(|link| !state.given_links.contains(&(index, name(link))))
        else {
            return;
        };
        state.given_links.insert((index, name(&links[new])));
        state.effort.count_hint(task);
        self.inner.recorder.changed();
        // The past of an object that works leads to no cause.
        if explanation.state == State::Healthy && links.iter().skip(1).all(|link| link.at_ms.is_some()) {
            state.given_links.extend(links.iter().map(|link| (index, name(link))));
        } else {
            explanation.withhold_after(new + 1);
        }
    }

    /// Returns the faults that an explanation may name, and the trace records of the setups.
    fn circumstances(&self) -> Circumstances {
        let run = &self.inner.run;
        let mut preparations = Vec::new();
        for (task, (before, last)) in run.task_setups().into_iter().enumerate() {
            // The first task is also prepared by the boot and by the lab's setup.
            preparations.push(if task == 0 { 0..=last } else { before + 1..=last });
        }
        let hidden: Vec<_> =
            self.hidden_setups().into_iter().map(|task| preparations[task].clone()).collect();
        let mut faults = self.faults();
        faults.retain(|fault| {
            fault.error.is_none() && !hidden.iter().any(|records| records.contains(&(fault.after + 1)))
        });
        let faults = faults.into_iter().map(|fault| Fault {
            is_students: !self.lab().faults().any(|declared| declared.id == fault.id),
            at: Duration::from_millis(fault.at_ms),
            healed: fault.healed_ms.map(Duration::from_millis),
            verb: fault.verb,
            target: fault.target,
        });
        Circumstances { faults: faults.collect(), preparations, hidden }
    }
}

fn not_found(typed: &str, error: NotFound) -> Text {
    let typed = typed.escape_debug();
    match error {
        NotFound::Reference { known } if known.is_empty() => {
            text!("`{text}` is not a valid object reference; use KIND/NAME", text = typed)
        }
        NotFound::Reference { known } => text!("`{typed}` needs its kind: {known}", known = known.join(", ")),
        NotFound::Kind { kind, known } => {
            text!(
                "unknown kind `{kind}`; {help}",
                help = suggestion(&kind, known.iter().map(String::as_str)),
                kind = kind.escape_debug()
            )
        }
        NotFound::Name { namespaces, .. } if !namespaces.is_empty() => {
            let namespaces = list_of(namespaces.iter().map(String::as_str));
            text!("{typed} is in another namespace; add -n with one of these: {namespaces}")
        }
        NotFound::Name { known, .. } if known.is_empty() => {
            text!("there is no {typed}, and no other object of its kind")
        }
        NotFound::Name { name, known, .. } => {
            let names = known.iter().map(String::as_str);
            // The names of pods begin with that of their workload.
            let longer = || names.clone().find(|known| known.starts_with(&name));
            let help = match did_you_mean(&name, names.clone()).or_else(longer) {
                Some(near) => text!("did you mean `{near}`?"),
                None => suggestion(&name, names),
            };
            text!("there is no {typed}; {help}")
        }
    }
}
