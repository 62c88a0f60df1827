//! The student's actions other than requests to the cluster: faults, programs, skipped time and sessions on nodes. Each
//! is recorded as a step.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::client::Session as ProcessSession;
use labkit_cluster::node::SessionOptions;
use labkit_cluster::shell::Editor;
use labkit_notation::duration::SkippedTime;
use labkit_run::state::Moment;
use labkit_steps::faults::FaultSpec;
use labkit_steps::{Heal, ProgramStep, Start, Step, Stop};
use labkit_text::{Language, Text, text};

use super::Session;
use crate::recording::{self, Command, Source};

impl Session {
    /// Injects a fault that the student asked for. Generates an id if the fault has none.
    pub async fn fault(&self, mut spec: FaultSpec) -> Result<String, Text> {
        if spec.id.is_empty() {
            let mut state = self.inner.state.lock();
            state.faults += 1;
            spec.id = format!("live-{}", state.faults);
        }
        let id = spec.id.clone();
        let outcome = self.run_step(Step { fault: Some(spec), ..Step::default() }).await;
        // A refused step is not recorded, so the report must not have its fault either.
        outcome.inspect_err(|_| self.inner.run.forget_failed_fault(&id))
    }

    /// Starts a program, or replaces its running version. Returns warnings about the source.
    pub fn load_program<'a>(
        &'a self,
        name: &'a str,
        source: String,
    ) -> BoxFuture<'a, Result<Vec<Text>, Text>> {
        Box::pin(async move {
            if self.mode().has_tasks() && !self.lab().cluster.programs.contains_key(name) {
                return Err(text!("this lab has no program {name}"));
            }
            self.wait_for_setup().await;
            let moment = self.moment();
            let program = ProgramStep::of_source(name, source);
            let warnings = program.load(&self.inner.run).await?;
            self.record_command(moment, Step { program: Some(program), ..Step::default() });
            Ok(warnings)
        })
    }

    /// Heals a fault.
    pub async fn heal(&self, id: &str) -> Result<String, Text> {
        self.run_step(Step { heal: Some(Heal(id.to_owned())), ..Step::default() }).await
    }

    /// Heals any number of faults as one command.
    pub async fn heal_all(&self, ids: &[&str]) -> Result<(), Text> {
        if let [id] = ids {
            return self.heal(id).await.map(drop);
        }
        self.lab().submission.permit("heal")?;
        self.wait_for_setup().await;
        let command = Command::new("labkit fault heal", Source::Invocation(ids.join(" ")));
        for id in ids {
            let moment = self.moment();
            let step = Step { heal: Some(Heal((*id).to_owned())), ..Step::default() };
            step.run(&self.inner.run).await.map_err(|failure| failure.error)?;
            self.inner.recorder.note_command(moment.at, command.clone());
            self.inner.recorder.record_step(moment, step);
        }
        Ok(())
    }

    pub async fn stop(&self, target: &str) -> Result<String, Text> {
        self.run_step(Step { stop: Some(Stop(target.to_owned())), ..Step::default() }).await
    }

    /// Starts a stopped component.
    pub async fn start_component(&self, target: &str) -> Result<String, Text> {
        self.run_step(Step { start: Some(Start(target.to_owned())), ..Step::default() }).await
    }

    /// Advances the lab's clock by `by`.
    pub async fn fast_forward(&self, by: impl Into<SkippedTime>) -> Result<String, Text> {
        self.run_step(Step { fast_forward: Some(by.into()), ..Step::default() }).await
    }

    /// Opens a session on a node, and records it for the export. Returns `None` if the node is off or does not exist.
    pub fn open_on_node(
        &self,
        name: String,
        command: Vec<String>,
        tty: bool,
        editor: Option<Arc<dyn Editor>>,
        language: Language,
    ) -> Option<ProcessSession> {
        self.note_activity();
        let options = SessionOptions { editor, language, ..SessionOptions::on_machine(command.clone(), tty) };
        if !self.mode().records_work() {
            return self.cluster().machine(&name)?.open_host_session(options);
        }
        recording::record_session(&self.inner.run, &self.inner.recorder, name, command, options)
    }

    /// Runs a step, records it for the export, and returns its output.
    fn run_step(&self, step: Step) -> BoxFuture<'_, Result<String, Text>> {
        Box::pin(async move {
            self.lab().submission.permit(step.verb_name())?;
            self.wait_for_setup().await;
            let moment = self.moment();
            let printed = step.run(&self.inner.run).await.map_err(|failure| failure.error)?;
            self.record_command(moment, step);
            Ok(printed)
        })
    }

    /// Records a step that is a whole command.
    pub(super) fn record_command(&self, moment: Moment, step: Step) {
        let command = match step.fast_forward {
            Some(by) if self.cluster().world().clock().is_frozen() => {
                Command::pacing(&format!("labkit step {by}"))
            }
            Some(_) => Command::pacing(&step.command()),
            None => Command::single(&step.command()),
        };
        self.inner.recorder.note_command(moment.at, command);
        self.record_step(moment, step);
    }

    /// Records a step that the trace does not show.
    pub fn record_step(&self, moment: Moment, step: Step) {
        self.inner.recorder.record_step(moment, step);
    }
}
