//! `load`: checks the writes of a load generator.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::duration::format_duration;
use labkit_notation::duration::LabDuration;
use labkit_reports::clients::GRADER;
use labkit_run::findings::bounds::wanted;
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input};

/// `load: {id: writer, acknowledgedLost: 0}`: all conditions must hold.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("minProperties" = 2))]
pub struct LoadCheck {
    /// The id of the step that started the load.
    pub id: String,
    /// The maximum number of writes that were acknowledged but are missing in etcd. After a compaction, the writes
    /// of a key that was deleted also count as missing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub acknowledged_lost: Option<u64>,
    /// The longest allowed period without an acknowledged write.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outage_at_most: Option<LabDuration>,
    /// The minimum number of acknowledged writes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub acknowledged_at_least: Option<u64>,
}

impl CheckVerb for LoadCheck {
    fn input(&self) -> Input {
        Input::State
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let Some(load) = run.load(&self.id) else {
                let id = &self.id;
                return CheckResult::failed(text!("the load {id} was never started"));
            };
            let condition = |holds, fact| {
                CheckResult::one(holds, Finding::about(text!("load {id}", id = self.id), vec![fact]))
            };
            let counts = load.counts(run.cluster.world().clock().elapsed());
            let mut conditions = Vec::new();
            let mut evidence = json!({
                "acknowledged": counts.acknowledged,
                "failed": counts.failed,
                "unknown": counts.unknown,
                "outageMs": counts.outage_ms,
            });
            let acknowledged = |least: u64| {
                let fact = Fact::new(text!("acknowledged writes"), json!(counts.acknowledged));
                condition(counts.acknowledged >= least, fact.wanting(wanted(None, Some(least), None)))
            };
            conditions.extend(self.acknowledged_at_least.map(acknowledged));
            if let Some(most) = self.acknowledged_lost {
                conditions.push(match load.lost(&run.simulation().etcd_client(GRADER)).await {
                    Err(error) => CheckResult::failed(error),
                    Ok(lost) => {
                        evidence["lost"] = json!(lost.iter().take(20).collect::<Vec<_>>());
                        let found =
                            text!("{failed} of {all}", failed = lost.len(), all = counts.acknowledged);
                        let at_most = wanted(None, None, Some(most));
                        let fact = Fact::new(text!("acknowledged, but lost"), found).wanting(at_most);
                        // A load without acknowledged writes proves nothing.
                        if counts.acknowledged == 0 {
                            acknowledged(1)
                        } else {
                            condition(lost.len() as u64 <= most, fact)
                        }
                    }
                });
            }
            if let Some(most) = self.outage_at_most {
                let outage = std::time::Duration::from_millis(counts.outage_ms);
                let fact = Fact::new(text!("longest pause"), Datum::plain(format_duration(outage)));
                conditions.push(condition(outage <= most.0, fact.wanting(text!("at most {most}"))));
            }
            CheckResult::all(conditions).with_evidence(evidence)
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.one_of(&format!("{at}/id"), &text!("load"), &self.id, &validator.names.loads.clone());
    }
}
