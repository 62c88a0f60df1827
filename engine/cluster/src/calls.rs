//! Remembers how the latest message from each pod to each destination ended. The trace has only the messages that arrive,
//! and not their replies.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::Duration;

use http::StatusCode;
use labkit_api::ObjectKey;
use labkit_network::dns::ResponseCode;
use labkit_network::{ConnectError, Message, Packet, Reply, Route, Sender};
use parking_lot::Mutex;

use crate::cluster::Cluster;

/// When there are this many calls, the older half is forgotten.
const CALLS_MAX: usize = 4000;

/// A message of a container, and its end.
#[derive(Debug, Clone)]
pub struct Call {
    /// Time since the start of the simulation.
    pub at: Duration,
    pub sender: Sender,
    pub sent: Packet,
    /// The name in a DNS query, or the path of an HTTP request.
    pub asked: Option<String>,
    pub route: Route,
    pub end: CallEnd,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallEnd {
    /// The sender is still waiting, or has given up.
    Open,
    Answered,
    Http(u16),
    Dns(ResponseCode),
    Failed(ConnectError),
}

/// The source, the destination and its port, and the name in a DNS query.
type Key = (Ipv4Addr, Ipv4Addr, u16, Option<String>);

#[derive(Debug, Default)]
pub(crate) struct Calls(Mutex<State>);

#[derive(Debug, Default)]
struct State {
    calls: BTreeMap<Key, Call>,
    /// For each pod, the time, the method and the path of the last request that the API server forbade.
    forbidden: BTreeMap<ObjectKey, (Duration, String)>,
}

impl Call {
    pub(crate) fn new(at: Duration, sender: &Sender, sent: Packet, message: &Message, route: &Route) -> Call {
        let asked = match message {
            Message::Dns(question) => Some(question.name.clone()),
            Message::Http { request, .. } => Some(request.uri().path().to_owned()),
            _ => None,
        };
        Call { at, sender: sender.clone(), sent, asked, route: route.clone(), end: CallEnd::Open }
    }

    pub(crate) fn ended(self, reply: Result<&Reply, ConnectError>) -> Call {
        let end = match reply {
            Ok(Reply::Http(response)) => CallEnd::Http(response.status().as_u16()),
            Ok(Reply::Dns(answer)) => CallEnd::Dns(answer.code),
            Ok(_) => CallEnd::Answered,
            Err(error) => CallEnd::Failed(error),
        };
        Call { end, ..self }
    }

    /// The name that a DNS query asks for.
    pub fn question(&self) -> Option<&str> {
        self.asked.as_deref().filter(|asked| !asked.starts_with('/'))
    }
}

impl Calls {
    pub fn note(&self, call: Call) {
        let calls = &mut self.0.lock().calls;
        if calls.len() >= CALLS_MAX {
            let mut times = Vec::from_iter(calls.values().map(|call| call.at));
            let median = *times.select_nth_unstable(CALLS_MAX / 2).1;
            calls.retain(|_, call| call.at > median);
        }
        let Packet { source, destination, port, .. } = call.sent;
        calls.insert((source, destination, port, call.question().map(str::to_owned)), call);
    }

    /// Notes the response to a pod's request to the API server.
    pub fn note_request(&self, pod: &ObjectKey, at: Duration, request: String, status: StatusCode) {
        let forbidden = &mut self.0.lock().forbidden;
        if status == StatusCode::FORBIDDEN {
            if forbidden.len() >= CALLS_MAX {
                forbidden.clear();
            }
            forbidden.insert(pod.clone(), (at, request));
        } else if forbidden.get(pod).is_some_and(|(_, own)| *own == request) {
            forbidden.remove(pod);
        }
    }

    /// Returns the calls from an address, oldest first.
    pub fn from(&self, source: Ipv4Addr) -> Vec<Call> {
        let calls = &self.0.lock().calls;
        let own =
            calls.range((source, Ipv4Addr::UNSPECIFIED, 0, None)..).take_while(|(key, _)| key.0 == source);
        let mut own = Vec::from_iter(own.map(|(_, call)| call.clone()));
        own.sort_by_key(|call| call.at);
        own
    }
}

impl Cluster {
    /// Returns the time, the method and the path of a pod's last forbidden request, unless it has succeeded since.
    pub fn forbidden_request(&self, pod: &ObjectKey) -> Option<(Duration, String)> {
        self.inner.calls.0.lock().forbidden.get(pod).cloned()
    }

    /// Returns the latest call from an address to each destination, oldest first.
    pub fn calls_from(&self, source: Ipv4Addr) -> Vec<Call> {
        self.inner.calls.from(source)
    }
}
