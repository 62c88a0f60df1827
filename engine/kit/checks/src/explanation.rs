//! Explains why a check has failed. The explanation adds four things to the check's finding: the author's message from
//! `says`, the other parts of an `all` that fail, the cause in the cluster, and the student's work that is closest to the
//! failure. They need requests, so they are computed once for a verdict, and not at each evaluation.

use std::sync::Arc;

use labkit_api::ObjectKey;
use labkit_notation::objects::ObjectRef;
use labkit_run::findings::{Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Secrets};
use labkit_text::{Text, text};

use crate::check::Check;
use crate::reported_cause::reported_cause;
use crate::timing::Judgement;

impl Check {
    /// Returns the judgement with an explanation from the present state of the cluster, if it is a failure that has none.
    pub(crate) async fn with_explanation(&self, run: &Arc<Run>, mut judgement: Judgement) -> Judgement {
        if judgement.passed || judgement.is_explained {
            return judgement;
        }
        judgement.is_explained = true;
        match self.as_evaluated(&judgement.result.evidence) {
            Some(check) => check.explain_failure(run, &mut judgement.result).await,
            None => self.explain_unmatched_alias(run, &mut judgement.result.finding).await,
        }
        judgement
    }

    /// Explains a check that was not evaluated, because no object matches one of its aliases.
    async fn explain_unmatched_alias(&self, run: &Arc<Run>, finding: &mut Finding) {
        let of_other_aliases = self.finding_despite_shortage(run).await.unwrap_or_default();
        *finding = std::mem::take(finding).and(of_other_aliases);
        finding.work = self.nearest_work(run, finding);
    }

    async fn explain_failure(&self, run: &Arc<Run>, result: &mut CheckResult) {
        if let Some(message) = self.authors_message(run, result).await {
            result.finding.says = Some(message);
        }
        let finding = &mut result.finding;
        // After an error, such as a timeout of the API server, each further part would wait for the same.
        if result.error.is_none() {
            self.add_further_failures(run, finding).await;
        }
        // The student has to find the cause if the task is a puzzle, or if the check has `hide`.
        let shows_cause = !self.hides_cause && self.hide.is_none();
        if shows_cause {
            add_cause(run, finding).await;
        }
        finding.work = self.nearest_work(run, finding);
        finding.known_words = self.secrets.written_by_student(run);
        // A problem of the student's objects could also give away what a part of the check hides.
        if shows_cause && !self.has_hidden_part() {
            let secrets = self.secrets.with_known_words(&finding.known_words);
            add_problem_of_work(run, finding, &secrets).await;
        }
    }
}

/// Adds the chain of causes that `labkit why` gives, if the finding is about an object that makes no progress.
async fn add_cause(run: &Run, finding: &mut Finding) {
    let Some(object) = &finding.stuck else { return };
    let Some(key) = key_of(object) else { return };
    let Some(simulation) = run.cluster.simulation() else {
        finding.cause = reported_cause(run, object).await;
        return;
    };
    let links = labkit_why::cause(simulation, &object.kind, key).await;
    let Some(root_cause) = links.last() else { return };
    finding.cause = Some(Text::joined(links.iter().map(|link| &link.text), "\n"));
    if runs_on_workstation(&root_cause.command) {
        finding.command = Some(root_cause.command.clone());
    }
}

/// Whether a command of `labkit why` works in the student's terminal. The others need the shell of a node.
fn runs_on_workstation(command: &str) -> bool {
    command.starts_with("kubectl ")
}

/// Adds a fact to the first of the student's objects that does not work. Its problem need not be the cause of the failure.
async fn add_problem_of_work(run: &Run, finding: &mut Finding, secrets: &Secrets) {
    let Some(simulation) = run.cluster.simulation() else { return };
    for subject in &mut finding.work {
        let Some(object) = &subject.object else { continue };
        let Some(key) = key_of(object) else { continue };
        let links = labkit_why::problem(simulation, &object.kind, key).await;
        if !links.is_empty() {
            let problem = Text::joined(links.iter().map(|link| &link.text), " ")
                .map(|text| secrets.mask_cluster_text(text));
            subject.facts.push(Fact::new(text!("problem", context = "of an object"), problem));
            return;
        }
    }
}

fn key_of(object: &ObjectRef) -> Option<ObjectKey> {
    Some(ObjectKey::new(object.namespace.as_deref().unwrap_or("default"), object.name.as_ref()?))
}
