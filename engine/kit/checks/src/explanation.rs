//! Adds to the finding of a failed check what is too expensive for each evaluation: the author's sentence, and the cause.

use labkit_api::ObjectKey;
use labkit_run::findings::Finding;
use labkit_run::state::Run;
use labkit_text::Text;

use crate::check::Check;
use crate::timing::Judgement;

impl Check {
    /// Explains a failure by the cluster as it is now, unless it was explained at its own moment.
    pub(crate) async fn explained(&self, run: &Run, mut judged: Judgement) -> Judgement {
        if judged.passed || std::mem::replace(&mut judged.is_explained, true) {
            return judged;
        }
        let says = self.sentence(run, &judged.result).await;
        let finding = &mut judged.result.finding;
        finding.says = says.or(finding.says.take());
        if !self.hides_cause && self.hide.is_none() {
            add_cause(run, finding).await;
        }
        judged
    }
}

async fn add_cause(run: &Run, finding: &mut Finding) {
    let Some(stuck) = &finding.stuck else { return };
    let Some(name) = &stuck.name else { return };
    let key = ObjectKey::new(stuck.namespace.as_deref().unwrap_or("default"), name);
    let links = labkit_why::cause(&run.cluster, &stuck.kind, key).await;
    let Some(last) = links.last() else { return };
    finding.cause = Some(Text::joined(links.iter().map(|link| &link.text), "\n"));
    // A command for the shell of a node would not work on the workstation.
    if last.command.starts_with("kubectl ") {
        finding.command = Some(last.command.clone());
    }
}
