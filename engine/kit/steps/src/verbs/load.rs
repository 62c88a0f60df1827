//! `load`: starts a load generator.

use std::sync::{Arc, LazyLock};

use futures::future::BoxFuture;
use labkit_notation::duration::{LabDuration, Rate};
use labkit_notation::shell_words;
use labkit_run::state::Run;
use labkit_run::{StepResult, Validator};
use labkit_text::{Text, text};
use regex::Regex;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::step_verb::{StepContext, StepVerb};

/// `load: {rate: 100/s, etcdctl: "put seq ${n}"}`
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct LoadStep {
    /// The number of writes per second. Only one write is in flight at a time, so slow responses reduce the rate.
    pub rate: Rate,
    /// The total number of writes. A `stop` step can end the load earlier.
    #[serde(default = "default_total")]
    #[schemars(range(min = 1, max = 100_000))]
    pub total: u32,
    /// The timeout of a write. The result of a write without a response is unknown. The default is 5s, as in etcdctl.
    #[serde(default = "default_timeout")]
    pub timeout: LabDuration,
    /// The write, as an etcdctl `put`. ${n} is the number of the write, starting at 1.
    #[schemars(extend("format" = "command"))]
    pub etcdctl: String,
}

/// Stands for the number of a write.
const COUNTER: &str = "${n}";

fn default_total() -> u32 {
    10_000
}

fn default_timeout() -> LabDuration {
    LabDuration::seconds(5)
}

impl LoadStep {
    /// Key and value of write number `n`. The loader has checked that the command is a `put`.
    fn write(&self, n: u32) -> Result<(String, String), Text> {
        write_of(&self.etcdctl.replace(COUNTER, &n.to_string()))
    }
}

/// Parses `put KEY VALUE`.
fn write_of(command: &str) -> Result<(String, String), Text> {
    match shell_words::split(command)?.as_slice() {
        [put, key, value] if put == "put" => Ok((key.clone(), value.clone())),
        _ => Err(text!("a load supports only `put KEY VALUE`, not `{command}`")),
    }
}

fn missing_id() -> Text {
    text!("a load needs an id so that checks can refer to it")
}

/// Component names that a load cannot use as its id.
static RESERVED_NAMES: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"^(etcd[0-9]*|driver|grader|kubectl|etcdctl|cluster)$").expect("the pattern is valid")
});

impl StepVerb for LoadStep {
    fn run<'a>(&'a self, run: &'a Arc<Run>, step: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let id = step.id.ok_or_else(missing_id)?;
            self.write(1)?;
            let load = self.clone();
            let write = move |n| load.write(n).expect("the first write was valid, so are the others");
            let writes = (1..=self.total).map(write);
            run.start_load(id, self.rate.interval(), self.timeout.0, writes)?;
            Ok(format!("writing {} as load/{id}", self.rate))
        })
    }

    fn command(&self) -> String {
        format!("# {} in the background: etcdctl {}", self.rate, self.etcdctl)
    }

    fn validate(&self, at: &str, step: StepContext<'_>, validator: &mut Validator<'_>) {
        let parent = at.trim_end_matches("/load");
        match step.id {
            None => validator.report(parent, missing_id()),
            Some(id) if RESERVED_NAMES.is_match(id) => validator.report(
                &format!("{parent}/id"),
                text!("`{id}` is the name of a component; choose another id"),
            ),
            Some(_) => {}
        }
        if let Err(message) = self.write(1) {
            validator.report(&format!("{at}/etcdctl"), message);
        } else if !self.etcdctl.contains(COUNTER) {
            let message = text!("all writes would be identical; use ${{n}} in the key or value");
            validator.report(&format!("{at}/etcdctl"), message);
        }
    }
}
