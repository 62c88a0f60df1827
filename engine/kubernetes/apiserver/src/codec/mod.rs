//! The bodies of requests and responses. Counterpart: `k8s.io/apimachinery/pkg/runtime/serializer`.
//!
//! - `decode`: request bodies. `strict_json`, `yaml_duplicates` and `strict_errors` report Go's errors.
//! - `negotiate`: selects the format of a response. `respond`: encodes it. `response_options`: indentation and gzip.

pub(crate) mod decode;
pub(crate) mod negotiate;
pub(crate) mod respond;
pub(crate) mod response_options;
pub(crate) mod strict_errors;
pub(crate) mod strict_json;
mod yaml_duplicates;
