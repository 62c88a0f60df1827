//! API Priority and Fairness: limits the number of requests that run at the same time. Counterpart:
//! `k8s.io/apiserver/pkg/util/flowcontrol`.
//!
//! - `filter`: [`FlowControl`](filter::FlowControl), the step of the request chain. `options`: its flags.
//! - `digest`: describes a request for the flow schemas of [`labkit_kinds::flow_control`].
//! - `dispatcher`: gives seats to requests. `queues`: the queues of one level. `retry_after`: the advice in a 429.
//! - `controller`: stores the default objects, and applies the stored ones.
//! - `statistics`, `debug`: metrics, and the tables at `/debug/api_priority_and_fairness`.
//! - `token_bucket`: a plain rate limit, for other parts of the server.
//!
//! Invariants: a request that finds a free seat neither yields nor sets a timer. Until somebody asks for the objects,
//! the defaults apply without being stored, and there is no timer. Every request takes one seat.

pub(crate) mod controller;
pub(crate) mod debug;
pub(crate) mod digest;
mod dispatcher;
pub(crate) mod filter;
pub(crate) mod options;
mod queues;
mod retry_after;
mod statistics;
pub(crate) mod token_bucket;
