//! `etcdRequest`: sends any request to etcd. `labkit submit` uses it for the requests that it does not write as an
//! `etcdctl` command, such as transactions, reads and binary values.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_cluster::etcd::{
    CompareResult, CompareTarget, DeleteRangeRequest, PutRequest, RangeRequest, Request, RequestOp,
    TxnRequest, WatchRequest,
};
use labkit_run::state::Run;
use labkit_run::{Content, StepResult, Validator};
use labkit_text::text;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::step_verb::{RequestTarget, StepContext, StepVerb};

/// The method that opens a watch, which is not a [`Request`].
const WATCH: &str = "Watch";

/// The fields of requests that contain bytes.
const BYTE_FIELDS: [&str; 4] = ["key", "range_end", "value", "Value"];

/// `etcdRequest: {method: Range, body: {key: color, serializable: true}, members: [etcd2]}`
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub struct EtcdRequest {
    /// The type of the request, such as Range, Put, Txn, Watch, Status, Member or Auth.
    pub method: String,
    /// The fields of the request. Keys and values are text or {base64: DATA}.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "std::collections::BTreeMap<String, Value>")]
    pub body: Option<Value>,
    /// The members to send the request to, in the order in which they are tried. The default is all members.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub members: Vec<String>,
    /// Whether the transaction succeeded in the live run. If set, its comparisons with revisions have this result,
    /// because revisions can differ in a replay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub succeeded: Option<bool>,
    /// The same for each nested transaction that ran, in order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub nested: Vec<bool>,
    /// For Range and Watch: the number of revisions between the requested revision and the current one. If set, it
    /// replaces the revision in the body, because revisions can differ in a replay.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revisions_ago: Option<i32>,
}

impl EtcdRequest {
    /// Creates the step that repeats a request. `succeeded` is the result of a transaction.
    pub fn of(request: &Request, members: Vec<String>, succeeded: Option<bool>) -> EtcdRequest {
        let succeeded = match request {
            Request::Txn(txn) if compares_revisions(txn) => succeeded,
            _ => None,
        };
        let mut value = json!(request);
        abbreviate(&mut value);
        let (method, body) = split_variant(value);
        EtcdRequest { method, body, members, succeeded, ..EtcdRequest::default() }
    }

    /// Creates the step that opens a watch on the keys in these fields of a trace record.
    pub fn watch(fields: &Value, member: &str) -> EtcdRequest {
        let range_end = fields["rangeEnd"].as_str().unwrap_or_default();
        let mut body = json!({"key": fields["key"], "range_end": range_end});
        if fields["startRevision"] != 0 {
            body["revision"] = fields["startRevision"].clone();
        }
        let method = WATCH.to_owned();
        let members = vec![member.to_owned()];
        EtcdRequest { method, body: Some(body), members, ..EtcdRequest::default() }
    }

    /// Makes a read keep its distance from the current revision. Revisions up to `fixed` are the same in every run.
    pub fn keep_distance(&mut self, run: &Run, fixed: i64) {
        if let Ok(Request::Range(RangeRequest { revision, .. })) = self.request()
            && revision > fixed
        {
            self.revisions_ago = i32::try_from(run.cluster.revision() - revision).ok();
        }
    }

    /// Parses the request. A watch is returned as the read of its keys.
    fn request(&self) -> serde_json::Result<Request> {
        let method = if self.method == WATCH { "Range" } else { self.method.as_str() };
        let mut value = json!({method: self.body});
        decode_base64(&mut value)?;
        let mut request: Request = serde_json::from_value(value)?;
        if let (Request::Txn(txn), Some(succeeded)) = (&mut request, self.succeeded) {
            force_results(txn, &mut [succeeded].into_iter().chain(self.nested.iter().copied()));
        }
        Ok(request)
    }
}

/// Splits a serialized [`Request`] into the name of its variant and its fields.
fn split_variant(request: Value) -> (String, Option<Value>) {
    let variant = match request {
        Value::String(method) => return (method, None),
        Value::Object(variants) => variants.into_iter().next(),
        _ => None,
    };
    match variant.expect("a request is an enum") {
        // A body is always an object, also for `Auth: Enable`.
        (method, Value::String(name)) => (method, Some(json!({name: null}))),
        (method, body) => (method, Some(body)),
    }
}

fn compares_revisions(txn: &TxnRequest) -> bool {
    let mut operations = txn.success.iter().chain(&txn.failure);
    txn.compare.iter().any(|compare| is_revision(&compare.target))
        || operations
            .any(|operation| matches!(operation, RequestOp::Txn(nested) if compares_revisions(nested)))
}

/// Gives the comparisons with revisions the results that a transaction and its nested ones had live.
fn force_results(txn: &mut TxnRequest, results: &mut impl Iterator<Item = bool>) {
    let Some(succeeded) = results.next() else { return };
    for compare in txn.compare.iter_mut().filter(|compare| is_revision(&compare.target)) {
        // Every key has a greater revision, even one that does not exist.
        compare.target = CompareTarget::Mod(-1);
        compare.result = if succeeded { CompareResult::Greater } else { CompareResult::Less };
    }
    let operations = if succeeded { &mut txn.success } else { &mut txn.failure };
    for operation in operations {
        if let RequestOp::Txn(nested) = operation {
            force_results(nested, results);
        }
    }
}

/// Whether a comparison refers to a revision. 0 only tests whether the key exists.
fn is_revision(target: &CompareTarget) -> bool {
    matches!(target, CompareTarget::Create(revision) | CompareTarget::Mod(revision) if *revision != 0)
}

/// Removes the fields that have their default value, and writes bytes as [`Content`].
fn abbreviate(value: &mut Value) {
    if let Value::Array(items) = value {
        items.iter_mut().for_each(abbreviate);
    }
    for (name, field) in value.as_object_mut().into_iter().flatten() {
        let defaults = match name.as_str() {
            "Range" => json!(RangeRequest::default()),
            "Put" => json!(PutRequest::default()),
            "DeleteRange" => json!(DeleteRangeRequest::default()),
            "Txn" => json!(TxnRequest::default()),
            _ => Value::Null,
        };
        if let Value::Object(fields) = field {
            fields.retain(|name, value| defaults.get(name) != Some(&*value));
        }
        if field.is_array() && BYTE_FIELDS.contains(&name.as_str()) {
            *field = json!(Content(serde_json::from_value(field.take()).expect("the field contains bytes")));
        }
        abbreviate(field);
    }
}

/// Replaces each `{base64: DATA}` by its bytes.
fn decode_base64(value: &mut Value) -> serde_json::Result<()> {
    if value.get("base64").is_some() {
        let content: Content = serde_json::from_value(value.take())?;
        *value = json!(content.0);
        return Ok(());
    }
    match value {
        Value::Array(items) => items.iter_mut().try_for_each(decode_base64),
        Value::Object(fields) => fields.values_mut().try_for_each(decode_base64),
        _ => Ok(()),
    }
}

impl StepVerb for EtcdRequest {
    fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
        Box::pin(async move {
            let client = run.etcdctl().with_members(&self.members).map_err(|error| error.to_string())?;
            let mut request = self.request().map_err(|error| error.to_string())?;
            if let (Request::Range(range), Some(ago)) = (&mut request, self.revisions_ago) {
                range.revision = (run.cluster.revision() - i64::from(ago)).max(1);
            }
            match request {
                Request::Range(RangeRequest { key, range_end, revision, .. }) if self.method == WATCH => {
                    let request =
                        WatchRequest { key, range_end, start_revision: revision, ..WatchRequest::default() };
                    let mut watch = client.watch(request).await.map_err(|error| error.to_string())?;
                    run.component().spawn(async move { while watch.next().await.is_some() {} });
                }
                request => client.send(request).await.map_err(|error| error.to_string())?,
            }
            Ok(String::new())
        })
    }

    fn command(&self) -> String {
        let body = self.body.as_ref().map(|body| format!(" {body}")).unwrap_or_default();
        format!("# etcd request: {}{body}", self.method)
    }

    fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
        if let Err(error) = self.request() {
            validator.report(at, text!("invalid etcd request: {error}", error = error.to_string()));
        }
    }

    /// Reads are always allowed, and changes together with `etcdctl`.
    fn is_equivalent_to(&self, verbs: &[&str]) -> bool {
        verbs.contains(&"etcdctl")
            || self.request().is_ok_and(|request| !labkit_cluster::etcd::is_change(&request))
    }

    fn request_target(&self) -> RequestTarget {
        RequestTarget::Etcd
    }
}

#[cfg(test)]
mod tests {
    use labkit_cluster::etcd::{AuthRequest, Compare};

    use super::*;

    #[track_caller]
    fn check(request: Request, expected: Value) {
        let step = EtcdRequest::of(&request, Vec::new(), Some(true));
        assert_eq!(json!(step), expected);
        assert_eq!(step.request().unwrap(), request);
    }

    #[test]
    fn a_request_is_written_without_its_defaults_and_read_back() {
        check(Request::Status, json!({"method": "Status"}));
        check(Request::Auth(AuthRequest::Enable), json!({"method": "Auth", "body": {"Enable": null}}));
        let read = RangeRequest { serializable: true, ..RangeRequest::key("color") };
        check(
            Request::Range(read),
            json!({"method": "Range", "body": {"key": "color", "serializable": true}}),
        );
        let txn = TxnRequest {
            compare: vec![Compare::create_revision("a", 0)],
            success: vec![RequestOp::Put(PutRequest::new("a", vec![0xff]))],
            failure: Vec::new(),
        };
        let body = json!({
            "compare": [{"key": "a", "range_end": "", "result": "Equal", "target": {"Create": 0}}],
            "success": [{"Put": {"key": "a", "value": {"base64": "/w=="}}}],
        });
        check(Request::Txn(txn), json!({"method": "Txn", "body": body}));
    }
}
