//! `load`: checks the writes of a load generator.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::duration::format_duration;
use labkit_notation::duration::LabDuration;
use labkit_notation::objects::ObjectRef;
use labkit_reports::clients::GRADER;
use labkit_run::findings::bounds::wanted;
use labkit_run::findings::{Datum, Fact, Finding};
use labkit_run::state::Run;
use labkit_run::{CheckResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::check_verb::{CheckVerb, Input, Sort};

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

/// The most lost writes in the evidence.
const LOST_SHOWN_MAX: usize = 20;

impl CheckVerb for LoadCheck {
    fn input(&self) -> Input {
        Input::State
    }

    fn sort(&self) -> Sort {
        let has_limit = self.acknowledged_lost.is_some() || self.outage_at_most.is_some();
        if has_limit { Sort::State } else { Sort::Event }
    }

    fn needed(&self) -> Vec<ObjectRef> {
        Vec::new()
    }

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>) -> BoxFuture<'a, CheckResult> {
        Box::pin(self.judge(run))
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.one_of(&format!("{at}/id"), &text!("load"), &self.id, &validator.names.loads.clone());
    }
}

impl LoadCheck {
    async fn judge(&self, run: &Run) -> CheckResult {
        let Some(load) = run.load(&self.id) else {
            return CheckResult::failed(text!("the load {id} was never started", id = self.id));
        };
        let counts = load.counts(run.cluster.world().clock().elapsed());
        let mut evidence = json!({
            "acknowledged": counts.acknowledged,
            "failed": counts.failed,
            "unknown": counts.unknown,
            "outageMs": counts.outage_ms,
        });
        let mut results = Vec::new();
        if let Some(least) = self.acknowledged_at_least {
            results.push(self.judge_acknowledged(counts.acknowledged, least));
        }
        if let Some(most) = self.acknowledged_lost {
            match load.lost(&run.simulation().etcd_client(GRADER)).await {
                Ok(lost) => {
                    evidence["lost"] = json!(lost.iter().take(LOST_SHOWN_MAX).collect::<Vec<_>>());
                    results.push(self.judge_lost(lost.len(), counts.acknowledged, most));
                }
                Err(error) => results.push(CheckResult::failed(error)),
            }
        }
        if let Some(most) = self.outage_at_most {
            results.push(self.judge_outage(Duration::from_millis(counts.outage_ms), most));
        }
        CheckResult::all(results).with_evidence(evidence)
    }

    fn judge_acknowledged(&self, acknowledged: u64, least: u64) -> CheckResult {
        let fact = Fact::new(text!("acknowledged writes"), json!(acknowledged));
        self.result(acknowledged >= least, fact.wanting(wanted(None, Some(least), None)))
    }

    fn judge_lost(&self, lost: usize, acknowledged: u64, most: u64) -> CheckResult {
        // A load without acknowledged writes proves nothing.
        if acknowledged == 0 {
            return self.judge_acknowledged(acknowledged, 1);
        }
        let found = text!("{failed} of {all}", failed = lost, all = acknowledged);
        let fact = Fact::new(text!("acknowledged, but lost"), found);
        self.result(lost as u64 <= most, fact.wanting(wanted(None, None, Some(most))))
    }

    fn judge_outage(&self, outage: Duration, most: LabDuration) -> CheckResult {
        let fact = Fact::new(text!("longest pause"), Datum::plain(format_duration(outage)));
        self.result(outage <= most.0, fact.wanting(text!("at most {most}")))
    }

    fn result(&self, holds: bool, fact: Fact) -> CheckResult {
        CheckResult::one(holds, Finding::about(text!("load {id}", id = self.id), vec![fact]))
    }
}
