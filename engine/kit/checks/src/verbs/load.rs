//! `load`: checks the writes of a load generator.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_api::duration::format_duration;
use labkit_notation::duration::LabDuration;
use labkit_reports::clients::GRADER;
use labkit_run::state::Run;
use labkit_run::{CheckResult, Secrets, Validator};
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

    fn evaluate<'a>(&'a self, run: &'a Arc<Run>, _: &'a Secrets) -> BoxFuture<'a, CheckResult> {
        Box::pin(async move {
            let Some(load) = run.load(&self.id) else {
                let id = &self.id;
                return CheckResult::failed(
                    text!("the load {id} has run"),
                    text!("the load {id} was never started"),
                );
            };
            let counts = load.counts(run.cluster.world().clock().elapsed());
            let mut conditions = Vec::new();
            let mut evidence = json!({
                "acknowledged": counts.acknowledged, "failed": counts.failed, "unknown": counts.unknown, "outageMs": counts.outage_ms,
            });
            if let Some(least) = self.acknowledged_at_least {
                let holds = counts.acknowledged >= least;
                let description = text!("etcd has acknowledged at least {least} writes");
                let actual = text!(
                    "etcd has acknowledged {count} write" | "etcd has acknowledged {count} writes",
                    count = counts.acknowledged
                );
                conditions.push(CheckResult::one(holds, description, actual));
            }
            if let Some(most) = self.acknowledged_lost {
                let description = match most {
                    0 => text!("every write that etcd has acknowledged is still there"),
                    _ => text!("at most {most} of the writes that etcd has acknowledged are lost"),
                };
                conditions.push(match load.lost(&run.cluster.etcd_client(GRADER)).await {
                    Err(error) => CheckResult::failed(description, error),
                    Ok(lost) => {
                        evidence["lost"] = json!(lost.iter().take(20).collect::<Vec<_>>());
                        let (lost_count, all) = (lost.len(), counts.acknowledged);
                        let actual = match all {
                            0 => text!("etcd has not acknowledged any write"),
                            _ => {
                                text!("{lost_count} of the {all} writes that etcd has acknowledged are lost")
                            }
                        };
                        // A load without acknowledged writes proves nothing.
                        CheckResult::one(
                            lost.len() as u64 <= most && counts.acknowledged > 0,
                            description,
                            actual,
                        )
                    }
                });
            }
            if let Some(most) = self.outage_at_most {
                let outage = std::time::Duration::from_millis(counts.outage_ms);
                let lasted = format_duration(outage);
                let actual = text!("the longest pause between acknowledged writes is {lasted}");
                let description = text!("no pause between acknowledged writes is longer than {most}");
                conditions.push(CheckResult::one(outage <= most.0, description, actual));
            }
            CheckResult::all(conditions).with_evidence(evidence)
        })
    }

    fn validate(&self, at: &str, validator: &mut Validator<'_>) {
        validator.one_of(&format!("{at}/id"), &text!("load"), &self.id, &validator.names.loads.clone());
    }
}
