//! Adds to the finding of a failed check what is too expensive for each evaluation: the author's sentence, the further
//! parts that fail, the cause, and the student's own work.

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
    /// Explains a failure by the cluster as it is now, unless it was explained at its own moment.
    pub(crate) async fn explained(&self, run: &Arc<Run>, mut judged: Judgement) -> Judgement {
        if judged.passed || judged.is_explained {
            return judged;
        }
        judged.is_explained = true;
        match self.as_evaluated(&judged.result.evidence) {
            Some(check) => check.explain(run, &mut judged.result).await,
            None => {
                let further = self.finding_despite_shortage(run).await.unwrap_or_default();
                let finding = std::mem::take(&mut judged.result.finding).and(further);
                judged.result.finding = Finding { work: self.nearest_work(run, &finding), ..finding };
            }
        }
        judged
    }

    async fn explain(&self, run: &Arc<Run>, result: &mut CheckResult) {
        let says = self.sentence(run, result).await;
        let finding = &mut result.finding;
        finding.says = says.or(finding.says.take());
        // After an error, such as a timeout of the API server, each further part would wait for the same.
        if result.error.is_none() {
            self.add_further_failures(run, finding).await;
        }
        let shows_cause = !self.hides_cause && self.hide.is_none();
        if shows_cause {
            add_cause(run, finding).await;
        }
        finding.work = self.nearest_work(run, finding);
        finding.known_words = self.secrets.written_by_student(run);
        if shows_cause && !self.has_hidden_part() {
            let secrets = self.secrets.knowing(&finding.known_words);
            add_problem_of_work(run, finding, &secrets).await;
        }
    }
}

async fn add_cause(run: &Run, finding: &mut Finding) {
    let Some(stuck) = &finding.stuck else { return };
    let Some(key) = key_of(stuck) else { return };
    let Some(simulation) = run.cluster.simulation() else {
        finding.cause = reported_cause(run, stuck).await;
        return;
    };
    let links = labkit_why::cause(simulation, &stuck.kind, key).await;
    let Some(last) = links.last() else { return };
    finding.cause = Some(Text::joined(links.iter().map(|link| &link.text), "\n"));
    // A command for the shell of a node would not work on the workstation.
    if last.command.starts_with("kubectl ") {
        finding.command = Some(last.command.clone());
    }
}

/// Says what is wrong with the first object of the student that does not work. That need not be the cause of the failure.
async fn add_problem_of_work(run: &Run, finding: &mut Finding, secrets: &Secrets) {
    let Some(simulation) = run.cluster.simulation() else { return };
    for subject in &mut finding.work {
        let Some(object) = &subject.object else { continue };
        let Some(key) = key_of(object) else { continue };
        let links = labkit_why::problem(simulation, &object.kind, key).await;
        if !links.is_empty() {
            let problem =
                Text::joined(links.iter().map(|link| &link.text), " ").map(|text| secrets.found(text));
            subject.facts.push(Fact::new(text!("problem", context = "of an object"), problem));
            return;
        }
    }
}

fn key_of(object: &ObjectRef) -> Option<ObjectKey> {
    Some(ObjectKey::new(object.namespace.as_deref().unwrap_or("default"), object.name.as_ref()?))
}
