//! Kubeconfig files. Counterpart: `clientcmd` in client-go.
//!
//! - `files`: [`Kubeconfig`], the merged contents of the files.
//! - `settings`: [`Settings`], the server and the credentials that a command uses.

mod files;
mod settings;

use std::time::Duration;

pub(crate) use self::files::{File, Kubeconfig, Section};
use crate::error::Result;
use crate::host::Endpoint;

/// The current context with the overrides of the command line.
pub(crate) struct Settings {
    /// The URL of the server: `https://127.0.0.1:6443`.
    pub server: String,
    /// The path in that URL, without a slash at the end.
    pub path_prefix: String,
    /// An error here concerns only the commands that send requests.
    pub endpoint: Result<Endpoint>,
    /// The headers for the token and for impersonation.
    pub headers: Vec<(&'static str, String)>,
    pub namespace: String,
    /// The value of `--request-timeout`, or zero.
    pub timeout: Duration,
}
