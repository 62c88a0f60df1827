//! The TLS endpoint for clients outside this process. All of its tasks run in the server's component, so that killing
//! the server closes every connection. `clients` applies faults to the requests. `outgoing` connects to webhooks outside of the cluster.

mod clients;
mod http;
pub(crate) mod outgoing;
mod server_tls;
mod signatures;
mod tls;
mod websocket;

pub use clients::{OutsideClients, Sender};
pub use server_tls::ServerTls;
pub use tls::{load_balance, serve};
