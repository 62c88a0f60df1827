//! The reasons why a real cluster gives no result.

use labkit_api::Status;
use labkit_notation::document::suggestion;
use labkit_text::{Text, text};

/// A failure of the cluster or of the way to it. None of these is the student's fault.
#[derive(Debug, Clone)]
pub enum ClusterError {
    /// The kubeconfig cannot be read, or its credentials cannot be loaded.
    Kubeconfig(String),
    UnknownContext {
        known: Vec<String>,
    },
    Unreachable(String),
    Unauthorized,
    Unclaimed,
    /// The API server has refused one of labkit's own requests.
    Refused(Box<Status>),
    /// Another run has the cluster.
    InUse {
        holder: String,
    },
    /// These objects of a run could not be removed.
    NotClean(Vec<String>),
    /// A node, a registry or the network of the cluster has failed.
    Unhealthy(Text),
    Interrupted,
}

/// The most objects that a message names.
const NAMES_MAX: usize = 5;

impl ClusterError {
    pub fn message(&self, context: &str) -> Text {
        match self {
            ClusterError::Kubeconfig(why) => {
                text!("cannot use the context {context} of the kubeconfig: {why}")
            }
            ClusterError::UnknownContext { known } if known.is_empty() => {
                text!("there is no context {context}, because the kubeconfig has none")
            }
            ClusterError::UnknownContext { known } => {
                let help = suggestion(context, known.iter().map(String::as_str));
                text!("the kubeconfig has no context {context}; {help}")
            }
            ClusterError::Unreachable(why) => text!("cannot reach the cluster {context}: {why}"),
            ClusterError::Unauthorized => {
                text!(
                    "the cluster {context} does not accept the credentials in the kubeconfig; they may have expired"
                )
            }
            ClusterError::Unclaimed => {
                text!("the cluster {context} has not been claimed for labkit, so labkit does not write to it")
            }
            ClusterError::Refused(status) => {
                text!("the cluster {context} has refused a request of labkit: {status}")
            }
            ClusterError::InUse { holder } => text!("the cluster {context} is in use by {holder}"),
            ClusterError::NotClean(objects) => {
                let names = objects[..objects.len().min(NAMES_MAX)].join(", ");
                text!("the cluster {context} is not clean, because labkit cannot remove {names}")
            }
            ClusterError::Unhealthy(why) => text!("the cluster {context} has a problem: {why}"),
            ClusterError::Interrupted => text!("the run on the cluster {context} was interrupted"),
        }
    }

    /// The command that helps, if there is one.
    pub fn next_command(&self, context: &str) -> Option<String> {
        match self {
            ClusterError::Unclaimed => Some(format!("labkit claim {context}")),
            ClusterError::Unreachable(_) | ClusterError::Unauthorized | ClusterError::Unhealthy(_) => {
                Some(format!("kubectl --context {context} get nodes"))
            }
            _ => None,
        }
    }

    /// Whether the user has named a cluster that cannot work, as opposed to one that has failed.
    pub fn is_usage(&self) -> bool {
        matches!(
            self,
            ClusterError::Kubeconfig(_) | ClusterError::UnknownContext { .. } | ClusterError::Unclaimed
        )
    }

    pub(crate) fn has_code(&self, code: http::StatusCode) -> bool {
        matches!(self, ClusterError::Refused(status) if status.code == code)
    }
}
