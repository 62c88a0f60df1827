//! DNS: questions and answers, and the server of the cluster's domain. Counterpart: CoreDNS.
//!
//! - `message`: [`Question`] and [`Answer`]. `server`: [`DnsServer`], the process.
//! - `syntax` and `corefile`: its configuration. `zones`: the names that a plugin is responsible for.
//! - `plugins`: the way of a question through the plugins. `hosts` and `rewrite`: two of them. `records`: the records of
//!   services and pods, a pure function of the API's objects.
//!
//! Invariant: a setting of the Corefile has its effect, is refused, or causes a warning in the log. Not implemented: zone
//! transfers and IPv6. Names outside of the cluster do not exist, because there is no Internet.

mod corefile;
mod hosts;
pub(crate) mod message;
mod plugins;
mod records;
mod rewrite;
mod server;
mod syntax;
#[cfg(test)]
mod tests;
mod zones;

pub use corefile::KUBEADM_COREFILE;
pub use message::{Answer, Question, Record, RecordData, RecordType, ResponseCode};
pub use plugins::DnsContainer;
pub use server::{COREDNS_VERSION, DnsServer};
