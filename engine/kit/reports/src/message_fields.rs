//! Reads the fields of a message in the trace. They are JSON, because each kind of message has its own. A method
//! returns `None` if the message has no such field.

use serde_json::Value;

pub(crate) trait MessageFields {
    /// The path and the query of an HTTP request, or of the request that a response answers.
    fn target(&self) -> Option<&str>;
    /// The status code of an HTTP response.
    fn status_code(&self) -> Option<u64>;
    fn user_agent(&self) -> Option<&str>;
    /// The resource of a watch event, such as `deployments.apps`.
    fn resource(&self) -> Option<&str>;
    /// The key of a request to etcd.
    fn key(&self) -> Option<&str>;
    /// `NAMESPACE/NAME`, in a message of a scheduler, a kubelet or a container runtime.
    fn pod(&self) -> Option<&str>;
    fn exit_code(&self) -> Option<i64>;
    /// The Raft term.
    fn term(&self) -> Option<u64>;
    /// Whether the message grants a vote.
    fn grants_vote(&self) -> bool;
    /// Whether a follower refuses the entries of a leader.
    fn refuses_entries(&self) -> bool;
    fn has_error(&self) -> bool;

    /// The target without its query.
    fn path(&self) -> Option<&str> {
        self.target()?.split('?').next()
    }
}

impl MessageFields for Value {
    fn target(&self) -> Option<&str> {
        self.get("target")?.as_str()
    }

    fn status_code(&self) -> Option<u64> {
        self.get("code")?.as_u64()
    }

    fn user_agent(&self) -> Option<&str> {
        self.get("userAgent")?.as_str()
    }

    fn resource(&self) -> Option<&str> {
        self.get("resource")?.as_str()
    }

    fn key(&self) -> Option<&str> {
        self.get("key")?.as_str()
    }

    fn pod(&self) -> Option<&str> {
        self.get("pod")?.as_str()
    }

    fn exit_code(&self) -> Option<i64> {
        self.get("exitCode")?.as_i64()
    }

    fn term(&self) -> Option<u64> {
        self.get("term")?.as_u64()
    }

    fn grants_vote(&self) -> bool {
        self.get("granted") == Some(&Value::Bool(true))
    }

    fn refuses_entries(&self) -> bool {
        self.get("success") == Some(&Value::Bool(false))
    }

    fn has_error(&self) -> bool {
        self.get("error").is_some_and(|error| !error.is_null())
    }
}
