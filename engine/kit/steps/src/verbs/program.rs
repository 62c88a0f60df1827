//! `program`: starts a program, or replaces its running version.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::programs::Program;
use labkit_run::state::Run;
use labkit_run::{StepResult, Validator};
use labkit_text::{Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::step_verb::{StepContext, StepVerb};

/// `program: {file: websites.js}`
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "program", "fields": ["file", "source", "from"]}))]
pub struct ProgramStep {
    /// The program's name in cluster.programs. It can be left out if there is only one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The file with the source, relative to this file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The source in JavaScript. labkit evaluates no templates in it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// The file that `edits` apply to, relative to the lab's folder: solution/websites.js. Allowed only in `right/*`
    /// and `wrong/*`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The differences from the file in `from`. They must not overlap.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub edits: Vec<SourceEdit>,
}

/// A change to a program's source: {replace: api.live.get, with: api.get}.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SourceEdit {
    /// A text that occurs exactly once in the file. Indentation and surrounding white space are ignored.
    pub replace: String,
    /// The new text. An empty string removes the old one.
    pub with: String,
}

impl ProgramStep {
    pub fn of_source(name: &str, source: String) -> ProgramStep {
        ProgramStep { name: Some(name.to_owned()), source: Some(source), ..ProgramStep::default() }
    }

    /// Returns warnings about the source.
    pub async fn load(&self, run: &Run) -> Result<Vec<Text>, Text> {
        let name = self.name_in(run);
        let loaded = if run.trials.starts_programs() {
            run.simulation().load_program(name, self.source()).await
        } else {
            self.load_unstarted(run, name)
        };
        run.notify();
        loaded.inspect_err(|error| run.trials.note_rejection(name, error))
    }

    fn load_unstarted(&self, run: &Run, name: &str) -> Result<Vec<Text>, Text> {
        let program = Program::new(name, run.simulation().spec().programs.get(name), self.source())?;
        let warnings = program.warnings();
        run.trials.set_unstarted(name, program);
        Ok(warnings)
    }

    /// Notes the source as its program's last version, unless there is one already or it does not load.
    pub fn offer_as_last_version(&self, run: &Run) {
        let name = self.name_in(run);
        if run.trials.last_version(name).is_none()
            && let Ok(program) = Program::new(name, run.simulation().spec().programs.get(name), self.source())
        {
            run.trials.set_last_version(name, program);
        }
    }

    fn name_in<'a>(&'a self, run: &'a Run) -> &'a str {
        self.name.as_ref().or(run.simulation().spec().programs.keys().next()).map_or("", String::as_str)
    }

    fn source(&self) -> Arc<str> {
        self.source.as_deref().unwrap_or_default().into()
    }
}

impl StepVerb for ProgramStep {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move { Ok(Text::joined(&self.load(run).await?, "\n").en) })
    }

    fn command(&self) -> String {
        self.name.as_ref().map_or_else(|| "labkit load".to_owned(), |name| format!("labkit load {name}.js"))
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        let programs = validator.programs.clone();
        match &self.name {
            _ if programs.is_empty() => {
                validator.report(at, text!("this lab declares no program in `cluster.programs`"))
            }
            Some(name) => validator.one_of(&format!("{at}/name"), &text!("program"), name, &programs),
            None if programs.len() > 1 => {
                validator.report(at, text!("this lab has several programs; add `name`"))
            }
            None => {}
        }
    }
}
