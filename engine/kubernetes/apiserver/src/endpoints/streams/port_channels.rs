//! Port forwarding for the Python and JavaScript clients. The URL names the ports, and each gets one connection on two
//! channels: data and errors. The first byte of a message is its channel. Counterpart:
//! `k8s.io/kubelet/pkg/cri/streaming/portforward/websocket.go`.

use bytes::Bytes;
use labkit_api::Status;
use labkit_client::{Pipe, PortRequest};
use tokio::sync::mpsc;

use super::port_forward::{BUFFERED_MESSAGES_MAX, Event, connection};
use crate::endpoints::query::Query;

pub(crate) const PROTOCOL: &str = "v4.channel.k8s.io";
/// A channel's number is one byte.
const PORTS_MAX: usize = 128;

pub(crate) fn ports(query: &Query) -> Result<Vec<u16>, Status> {
    let lists = query.all("ports");
    let parse = |text: &str| {
        let port = text.parse().ok().filter(|port| *port > 0);
        port.ok_or_else(|| Status::bad_request(format!("unable to parse {text:?} as a port")))
    };
    let ports: Vec<u16> =
        lists.iter().flat_map(|list| list.split(',')).map(parse).collect::<Result<_, _>>()?;
    match ports.len() {
        0 => Err(Status::bad_request("query parameter \"port\" is required")),
        1..=PORTS_MAX => Ok(ports),
        _ => Err(Status::bad_request(format!("at most {PORTS_MAX} ports can be forwarded"))),
    }
}

/// Serves a client until it disconnects, or all connections have ended.
pub(crate) async fn serve(pipe: Pipe, numbers: Vec<u16>, ports: mpsc::Sender<PortRequest>) -> Option<()> {
    let Pipe { sender, mut receiver } = pipe;
    let send =
        async |channel: u32, bytes: &[u8]| sender.send([&[channel as u8], bytes].concat().into()).await.ok();
    let (events, mut happened) = mpsc::channel(16);
    let mut to_pods = Vec::new();
    for (data, number) in (0..).step_by(2).zip(numbers) {
        send(data, &number.to_le_bytes()).await?;
        send(data + 1, &number.to_le_bytes()).await?;
        let (to_pod, from_client) = mpsc::channel::<Bytes>(BUFFERED_MESSAGES_MAX);
        labkit_sim::spawn(connection(data, number, ports.clone(), from_client, events.clone()));
        to_pods.push(to_pod);
    }
    drop(events);
    loop {
        tokio::select! {
            biased;
            event = happened.recv() => match event? {
                Event::Bytes { data, bytes } => send(data, &bytes).await?,
                Event::End { data, why: Some(why) } => send(data + 1, why.as_bytes()).await?,
                Event::End { why: None, .. } => {}
            },
            message = receiver.recv() => {
                let message = message?;
                if let Some(channel) = message.first().filter(|channel| *channel % 2 == 0)
                    && let Some(pod) = to_pods.get(usize::from(channel / 2))
                    && let Err(mpsc::error::TrySendError::Full(_)) = pod.try_send(message.slice(1..))
                {
                    return None;
                }
            }
        }
    }
}
