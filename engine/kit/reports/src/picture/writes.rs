//! The writes of a whole run, including its setup: the resources that each component wrote, and the stages of requests.

use std::collections::{BTreeMap, BTreeSet};

use labkit_cluster::RequestReport;
use labkit_cluster::client::HttpRequest;
use labkit_notation::document::list_of;
use labkit_sim::Record;
use labkit_text::{Text, text};
use serde::{Deserialize, Serialize};

use super::selection::is_named;
use crate::message_fields::MessageFields;
use crate::request_info::RequestInfo;
use crate::request_stages::{RequestStages, request_stages};

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Writes {
    /// Sorted by the writer.
    resources: Vec<(Writer, BTreeSet<String>)>,
    /// Only those that wrote a key.
    requests: Vec<RequestReport>,
}

/// A component that sends writes to another one.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Writer {
    pub from: String,
    /// The controller within the component, such as `deployment-controller`.
    pub controller: Option<String>,
    pub to: String,
}

impl Writes {
    pub fn of(trace: &[Record], mut requests: Vec<RequestReport>) -> Writes {
        requests.retain(|report| !report.writes.is_empty());
        let mut resources: BTreeMap<Writer, BTreeSet<String>> = BTreeMap::new();
        for record in trace {
            let Some(resource) = written_resource(record) else { continue };
            // Nearly all components write these.
            if !resource.ends_with("events") && !resource.ends_with("leases") {
                let agent = record.payload_as::<HttpRequest>().map(|request| request.user_agent.to_string());
                let controller = agent.filter(|agent| agent.ends_with("-controller"));
                let writer = Writer { from: record.from.to_string(), controller, to: record.to.to_string() };
                resources.entry(writer).or_default().insert(resource);
            }
        }
        Writes { resources: resources.into_iter().collect(), requests }
    }

    /// Returns the resources that a component wrote. For an API server, these are folders in etcd.
    pub fn by(&self, component: &str) -> Result<Vec<(&Writer, &BTreeSet<String>)>, Text> {
        let named = self.resources.iter().filter(|(writer, _)| is_named(&writer.from, component));
        let writers: Vec<_> = named.map(|(writer, resources)| (writer, resources)).collect();
        if writers.is_empty() {
            let known = self.resources.iter().map(|(writer, _)| writer.from.as_str()).collect();
            return Err(not_found(component, known));
        }
        Ok(writers)
    }

    /// Returns the verb and the path of the first request that wrote a key, and its stages.
    pub fn request(&self, key: &str) -> Result<(String, RequestStages), Text> {
        let has_written = |report: &&RequestReport| report.writes.iter().any(|write| write.key == key);
        let Some(report) = self.requests.iter().find(has_written) else {
            let writes = self.requests.iter().flat_map(|report| &report.writes);
            return Err(not_found(key, writes.map(|write| write.key.as_str()).collect()));
        };
        let path = report.request_uri.split('?').next().unwrap_or_default();
        Ok((format!("{} {path}", report.verb), request_stages(report)))
    }
}

fn written_resource(record: &Record) -> Option<String> {
    if let Some(request) = record.payload_as::<HttpRequest>().filter(|request| !request.method.is_safe()) {
        return Some(RequestInfo::of(request.method.as_str(), &request.target).plural.to_owned());
    }
    if record.payload.kind() != "Txn" {
        return None;
    }
    let fields = record.payload.fields();
    let (folder, _) = fields.key()?.strip_prefix("/registry/")?.split_once('/')?;
    Some(format!("/registry/{folder}"))
}

fn not_found(name: &str, known: BTreeSet<&str>) -> Text {
    let known = list_of(known);
    text!("the run has recorded no write for `{name}`; available: {known}")
}
