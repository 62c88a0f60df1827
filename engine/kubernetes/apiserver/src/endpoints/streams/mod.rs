//! Upgraded connections: exec, attach and port-forward.
//! Counterpart: `k8s.io/apiserver/pkg/util/proxy`, `k8s.io/streaming/pkg/httpstream`.
//!
//! - `upgrade`: negotiates the subprotocol.
//! - `channels`: exec and attach over `v5.channel.k8s.io`, `v4.channel.k8s.io` and `channel.k8s.io`.
//! - `body`: a container's log over `binary.k8s.io`.
//! - `port_forward`: connections to ports as SPDY/3.1 streams; `spdy` encodes the frames.
//!
//! This module works on messages and needs no socket; `edge` converts them to WebSocket frames. SPDY without WebSocket
//! is not supported.

pub(crate) mod body;
pub(crate) mod channels;
pub(crate) mod port_channels;
pub(crate) mod port_forward;
mod spdy;
pub(crate) mod upgrade;
