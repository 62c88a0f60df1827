//! `kubectl wait`. Counterpart: `pkg/cmd/wait`.

use std::time::Duration;

use jiff::Timestamp;
use labkit_api::Status;
use labkit_api::canonical::go_text;
use labkit_api::json::Json;
use labkit_api::json_path::{JsonPath, MissingKeys};
use serde_json::Value;

use crate::command::shared::{ALL, ALL_NAMESPACES, FIELD_SELECTOR, FILES, OUTPUT, SELECTOR};
use crate::command::{Command, Flag, Operands, run};
use crate::context::Kubectl;
use crate::error::{Error, Result, TIMED_OUT, error};
use crate::output::{Printer, complete_path};
use crate::selection::{Item, Selection};

pub(super) static COMMAND: Command = Command {
    name: "wait",
    summary: "Wait until objects meet a condition",
    usage: "(TYPE/NAME... | TYPE (-l SELECTOR | --all) | -f FILENAME) --for=CONDITION",
    examples: "kubectl wait --for=condition=Ready pod/web\n\
        kubectl wait --for=jsonpath='{.status.phase}'=Running pods -l app=web\n\
        kubectl wait --for=delete pod/web --timeout=60s",
    flags: &[
        &[
            Flag::array(
                "for",
                "create, delete, condition=TYPE[=STATUS] or jsonpath=PATH[=VALUE]. Can be repeated.",
            ),
            Flag::bool("recursive", "Also read the subdirectories of a directory.")
                .letter('R')
                .default("true"),
            Flag::duration(
                "timeout",
                "How long to wait. 0 checks once, and a negative value waits for a week.",
            )
            .default("30s"),
        ],
        &[ALL, ALL_NAMESPACES, FIELD_SELECTOR, SELECTOR],
        FILES,
        OUTPUT,
    ],
    refused: &["local"],
    operands: Operands::Objects,
    run: run!(wait),
    ..Command::DEFAULT
};

const WEEK: Duration = Duration::from_secs(7 * 24 * 3600);
/// How often `--for=create` looks for the objects.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

enum Condition {
    Created,
    Deleted,
    Status {
        kind: String,
        status: String,
    },
    /// Without a value, the field only has to exist.
    Field {
        path: JsonPath,
        value: Option<String>,
    },
}

/// One timeout for all objects and conditions.
struct Waiter<'a> {
    kubectl: &'a Kubectl,
    started: Timestamp,
    timeout: Duration,
}

async fn wait(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let printer = Printer::new(kubectl)?;
    let conditions: Vec<_> =
        flags.strings("for").iter().map(|text| Condition::parse(text)).collect::<Result<_>>()?;
    if conditions.is_empty() {
        return Err(error!("unrecognized condition: []"));
    }
    let timeout = if flags.string("timeout").starts_with('-') { WEEK } else { flags.duration("timeout") };
    let waiter = Waiter { kubectl, started: kubectl.host.now(), timeout };
    let selection = Selection { latest: true, ..Selection::from_flags(kubectl, &kubectl.operands) };
    if conditions.iter().any(|condition| matches!(condition, Condition::Created)) {
        waiter.until_created(&selection).await?;
    }
    kubectl.until_interrupted(waiter.until_all_met(selection, &conditions, &printer)).await
}

impl Waiter<'_> {
    fn remaining(&self) -> Duration {
        let elapsed = self.kubectl.host.now().duration_since(self.started);
        self.timeout.saturating_sub(elapsed.try_into().unwrap_or_default())
    }

    async fn until_created(&self, selection: &Selection) -> Result {
        loop {
            let (items, mut errors) = selection.clone().resolve(self.kubectl).await?.partial().await;
            if errors.is_empty() && !items.is_empty() {
                return Ok(());
            }
            errors.retain(|error| !error.is_not_found());
            Error::all(errors)?;
            self.kubectl.host.sleep(POLL_INTERVAL.min(self.remaining())).await;
            if self.remaining().is_zero() {
                return Err(TIMED_OUT.into());
            }
        }
    }

    async fn until_all_met(
        &self,
        selection: Selection,
        conditions: &[Condition],
        printer: &Printer<'_>,
    ) -> Result {
        let may_be_absent = conditions.iter().any(|condition| matches!(condition, Condition::Deleted));
        let mut objects = selection.resolve(self.kubectl).await?;
        let (mut errors, mut is_empty) = (Vec::new(), true);
        while let Some(item) = objects.next().await {
            is_empty = false;
            let meet_all = async {
                let item = item?;
                for condition in conditions {
                    printer.print(&self.until_met(&item, condition).await?, "condition met").await?;
                }
                Ok::<(), Error>(())
            };
            errors.extend(meet_all.await.err().filter(|error| !(may_be_absent && error.is_not_found())));
        }
        if is_empty && !may_be_absent {
            Err(error!("no matching resources found"))
        } else {
            Error::all(errors)
        }
    }

    /// Returns the state of the object that meets the condition, or the last one before its deletion.
    async fn until_met(&self, item: &Item, condition: &Condition) -> Result<Value> {
        let request = self.kubectl.get(item.path());
        let name = format!("{}/{}", item.resource.plural, item.name);
        let state = match condition {
            Condition::Created => return Ok(item.object.clone()),
            Condition::Deleted => match request.optional().await? {
                None => return Ok(item.object.clone()),
                Some(state) => state,
            },
            _ if self.timeout.is_zero() => request.json().await?,
            _ => item.object.clone(),
        };
        if self.timeout.is_zero() {
            return if condition.is_met(&state)? {
                Ok(state)
            } else {
                Err(error!("condition not met for {name}"))
            };
        }
        let result = match self.remaining() {
            Duration::ZERO => None,
            remaining => self.kubectl.within(remaining, self.observe(item, condition, state)).await,
        };
        result.unwrap_or_else(|| Err(error!("{TIMED_OUT} on {name}")))
    }

    async fn observe(&self, item: &Item, condition: &Condition, state: Value) -> Result<Value> {
        let mut observer = self.kubectl.observe(&item.resource, &item.namespace, &item.name);
        let mut is_first = true;
        loop {
            match observer.next().await? {
                Some(object) if condition.is_met(&object)? => return Ok(object),
                None if matches!(condition, Condition::Deleted) => return Ok(state),
                None if is_first => return Err(Status::not_found(&item.resource, &item.name).into()),
                _ => is_first = false,
            }
        }
    }
}

impl Condition {
    fn parse(text: &str) -> Result<Condition> {
        match text.split_once('=') {
            None if text.eq_ignore_ascii_case("create") => Ok(Condition::Created),
            None if text.eq_ignore_ascii_case("delete") => Ok(Condition::Deleted),
            Some(("condition", rest)) => {
                let (kind, status) = rest.split_once('=').unwrap_or((rest, "true"));
                Ok(Condition::Status { kind: kind.to_lowercase(), status: status.to_lowercase() })
            }
            Some(("jsonpath", rest)) => Condition::parse_field(rest),
            _ => Err(error!("unrecognized condition: {text:?}")),
        }
    }

    fn parse_field(text: &str) -> Result<Condition> {
        const EXAMPLE: &str = "--for=jsonpath='{.status.readyReplicas}'";
        // The operator `==` of a filter does not separate the value.
        let masked = text.replace("==", "  ");
        let (path, value) = match masked.match_indices('=').collect::<Vec<_>>()[..] {
            [] => (text, None),
            [(at, _)] => (&text[..at], Some(text[at + 1..].trim_matches(['\'', '"']))),
            _ => return Err(error!("jsonpath wait format must be {EXAMPLE}=3 or {EXAMPLE}")),
        };
        let path = complete_path(path)?;
        if value == Some("") {
            return Err(error!("jsonpath wait has to have a value after equal sign, like {EXAMPLE}=3"));
        }
        if path.is_empty() {
            return Err(error!("jsonpath expression cannot be empty"));
        }
        Ok(Condition::Field {
            path: JsonPath::parse(&path)?,
            value: value.map(|value| value.trim().to_owned()),
        })
    }

    /// Whether an object that exists meets the condition.
    fn is_met(&self, object: &Value) -> Result<bool> {
        match self {
            Condition::Created => Ok(true),
            Condition::Deleted => Ok(false),
            Condition::Status { kind, status } => {
                let mut conditions = object["status"]["conditions"].items().iter();
                let Some(found) = conditions.find(|found| found["type"].text().to_lowercase() == *kind)
                else {
                    return Ok(false);
                };
                let observed =
                    [found, &object["status"]].into_iter().find_map(|at| at["observedGeneration"].as_i64());
                let is_stale =
                    observed.is_some_and(|observed| observed < object["metadata"]["generation"].integer());
                Ok(!is_stale && found["status"].text().to_lowercase() == *status)
            }
            Condition::Field { path, value } => {
                match (&path.find(object, MissingKeys::Allow)?.concat()[..], value) {
                    ([], _) => Ok(false),
                    ([_, _, ..], _) => Err(error!("given jsonpath expression matches more than one value")),
                    (_, None) => Ok(true),
                    ([Value::Array(_) | Value::Object(_)], _) => {
                        Err(error!("jsonpath leads to a nested object or list which is not supported"))
                    }
                    ([found], Some(value)) => Ok(go_text(found).trim() == value),
                }
            }
        }
    }
}
