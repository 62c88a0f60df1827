//! Audit: records which requests the server received, and what it did. Counterpart: `k8s.io/apiserver/pkg/audit`.
//!
//! - `policy`: [`AuditPolicy`] selects requests and the level of detail. `target`: what a request refers to.
//! - `recorder`: [`Audit`], the handle through which the parts of the server describe a request.
//! - `event`: the events of the log, with upstream's fields. `log_file`: writes them, and rotates the file.
//! - `webhook`: sends the events to another program.
//! - `report`: [`RequestReport`], what the server decided about a request, for `labkit explain request`.
//! - `id`: audit IDs. `origin`: addresses and user agents. `options`: the flags.
//!
//! Invariant: without a policy, no request has a recorder, and all methods of [`Audit`] return at once.

mod event;
pub(crate) mod id;
mod log_file;
mod options;
mod origin;
mod policy;
mod recorder;
mod report;
mod target;
mod webhook;

pub use log_file::LogFiles;
pub use options::{AuditOptions, LogOptions};
pub use policy::AuditPolicy;
pub(crate) use policy::Level;
pub(crate) use recorder::{Audit, Auditor};
pub(crate) use report::Phase;
pub use report::{
    Authorization, Classification, CommittedWrite, PluginResult, RequestReport, RequestReports,
};
pub(crate) use target::Target;

use std::sync::Arc;

/// How a server audits its requests.
#[derive(Debug, Clone, Default)]
pub struct AuditConfig {
    pub options: AuditOptions,
    /// The files of the server's machine. Without them, no log is written.
    pub files: Option<Arc<dyn LogFiles>>,
    /// Receives a report of each recorded request.
    pub reports: RequestReports,
}
