//! Communication with the API server. Each file adds methods to `Kubectl`. Counterpart: client-go.
//!
//! - `request`: [`Request`], which `kubectl.get(path)`, `post`, `put`, `patch` and `delete` return.
//! - `command_headers`: the headers that name the command.
//! - `response`: bodies, errors and warnings. `log`: the output of `-v`.
//! - `watch`: [`Watch`], the events of one request, and [`Observer`], the states of one object.
//! - `discovery`: [`Discovery`], the server's resources and their names.

mod command_headers;
mod discovery;
mod log;
mod request;
mod response;
mod watch;

pub(crate) use self::command_headers::command_headers;
pub(crate) use self::discovery::{ApiResource, Discovery, resource};
#[cfg(feature = "edge")]
pub(crate) use self::request::user_agent;
pub(crate) use self::request::{PatchType, Request, TABLE};
pub(crate) use self::response::{chunks, into_items};
pub(crate) use self::watch::WatchEvent;
