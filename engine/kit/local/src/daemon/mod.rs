//! The process that runs a lab on this computer, and the socket through which terminals and pages reach it.
//!
//! - `process`: [`run`] gives a lab its ports, its control socket, the disk and the clock. [`run_in_place`] runs it on a
//!   real cluster.
//! - [`background`]: reports the start of such a process to its terminal.
//! - `socket`: a client's side of the control socket. `node_session`: sessions on the nodes of a cluster.
//! - [`ShutdownSignals`]: the signals that end the process. [`open_files`]: its limit on connections.
//!
//! Invariants: a lab runs on one thread, and never waits there for the class server. A lab that has ended leaves no socket.

pub mod background;
mod node_session;
pub mod open_files;
mod process;
mod signals;
mod socket;

pub use node_session::{NodeInput, NodeOutput, client as node_client};
pub use process::{
    DaemonOptions, InPlaceOptions, clean_up, cluster_failure, components, run, run_in_place, run_playground,
    serve_practice_exam, serve_without_tasks,
};
pub use signals::ShutdownSignals;
pub use socket::{ask_if_running, connect, exchange, json_line};
