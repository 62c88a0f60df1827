//! Remembers how the latest message from each pod to each destination ended. The trace has only the messages that arrive,
//! and not their replies.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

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

/// The uid of the pod, the destination and its port, and the name in a DNS query.
type Key = (Arc<str>, Ipv4Addr, u16, Option<String>);

#[derive(Debug, Default)]
pub(crate) struct Calls(Mutex<BTreeMap<Key, Call>>);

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
        let Some(pod) = call.sender.pod.clone() else { return };
        let mut calls = self.0.lock();
        if calls.len() >= CALLS_MAX {
            let mut times = Vec::from_iter(calls.values().map(|call| call.at));
            let median = *times.select_nth_unstable(CALLS_MAX / 2).1;
            calls.retain(|_, call| call.at > median);
        }
        let key = (pod, call.sent.destination, call.sent.port, call.question().map(str::to_owned));
        calls.insert(key, call);
    }
}

impl Cluster {
    /// Returns the latest call of the pod with this uid to each destination, oldest first.
    pub fn calls_of(&self, uid: &str) -> Vec<Call> {
        let all = self.inner.calls.0.lock();
        let from = all.range((Arc::from(uid), Ipv4Addr::UNSPECIFIED, 0, None)..);
        let mut calls: Vec<Call> =
            from.take_while(|(key, _)| *key.0 == *uid).map(|(_, call)| call.clone()).collect();
        calls.sort_by_key(|call| call.at);
        calls
    }
}
