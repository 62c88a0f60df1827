//! Links between components, identified by name. Sending a message records it in the trace and waits as long as the
//! rules require. The sender then calls the receiver directly.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::future::{BoxFuture, Either, Ready, ready};
use parking_lot::Mutex;
use rand::Rng as _;
use serde_json::Value;
use tokio::sync::oneshot;

use crate::seed::Rng;
use crate::trace::{Payload, RecordId, Trace};

/// Linux's shortest timeout for a retransmission.
const RETRANSMISSION_PAUSE: Duration = Duration::from_millis(200);

/// Identifies a rule, for its removal.
pub type RuleId = u64;

/// The effect of a rule on matching messages.
#[derive(Debug, Clone, PartialEq)]
pub enum Rule {
    /// Blocks messages between members of different groups. Components that are in no group are not affected.
    Partition { groups: Vec<BTreeSet<String>> },
    /// Loses messages from `from` to `to` with this probability (0.0 to 1.0). `None` matches every component.
    Drop { from: Option<String>, to: Option<String>, probability: f64 },
    /// Delays messages from `from` to `to`. `None` matches every component.
    Delay { from: Option<String>, to: Option<String>, by: Duration },
    /// Holds messages between these components until [`Network::deliver_next`] delivers them or the rule is removed.
    Hold { among: BTreeSet<String> },
}

/// A held message. It disappears when its sender gives up.
#[derive(Debug, Clone, PartialEq)]
pub struct HeldMessage {
    /// Id of the message's record in the trace.
    pub id: RecordId,
    pub from: String,
    pub to: String,
    pub kind: String,
    pub fields: Value,
}

/// The error of a send. A lost message causes no error, because the sender waits forever.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    #[error("dial {to}: connect: connection refused")]
    Refused { to: String },
}

/// A handle to the links of a world. Clones share it.
#[derive(Debug, Clone)]
pub struct Network {
    inner: Arc<Mutex<Inner>>,
    trace: Trace,
}

#[derive(Debug)]
struct Inner {
    rng: Rng,
    next_rule: RuleId,
    rules: BTreeMap<RuleId, Rule>,
    /// Components that are down and refuse connections.
    down: BTreeSet<String>,
    /// Held messages, oldest first.
    held: BTreeMap<RecordId, (HeldMessage, oneshot::Sender<()>)>,
}

/// The sender's side of a held message. Dropping it removes the message.
struct HeldGuard<'a> {
    network: &'a Network,
    id: RecordId,
    delivered: oneshot::Receiver<()>,
}

impl Drop for HeldGuard<'_> {
    fn drop(&mut self) {
        self.network.inner.lock().held.remove(&self.id);
    }
}

/// A message that has arrived or was refused at once, or else one that a rule affects.
pub type Transmission<'a> =
    Either<Ready<Result<RecordId, LinkError>>, BoxFuture<'a, Result<RecordId, LinkError>>>;

enum Delivery {
    After(Duration),
    Lost,
}

impl Network {
    pub(crate) fn new(rng: Rng, trace: Trace) -> Network {
        let inner =
            Inner { rng, next_rule: 0, rules: BTreeMap::new(), down: BTreeSet::new(), held: BTreeMap::new() };
        Network { inner: Arc::new(Mutex::new(inner)), trace }
    }

    pub fn add(&self, rule: Rule) -> RuleId {
        let mut inner = self.inner.lock();
        inner.next_rule += 1;
        let id = inner.next_rule;
        inner.rules.insert(id, rule);
        id
    }

    /// Removes a rule. The messages that it held are delivered in order.
    pub fn remove(&self, rule: RuleId) {
        let mut inner = self.inner.lock();
        inner.rules.remove(&rule);
        let freed: Vec<RecordId> = inner
            .held
            .iter()
            .filter(|(_, (held, _))| !inner.holds(&held.from, &held.to))
            .map(|(id, _)| *id)
            .collect();
        for id in freed {
            inner.deliver(id);
        }
    }

    /// Returns the held messages, oldest first.
    pub fn held(&self) -> Vec<HeldMessage> {
        self.inner.lock().held.values().map(|(held, _)| held.clone()).collect()
    }

    /// Delivers the oldest held message.
    pub fn deliver_next(&self) -> Option<HeldMessage> {
        let mut inner = self.inner.lock();
        let id = *inner.held.keys().next()?;
        inner.deliver(id)
    }

    /// Whether the component refuses connections because it was killed.
    pub fn is_down(&self, name: &str) -> bool {
        self.inner.lock().down.contains(name)
    }

    /// Marks a component as down, so that it refuses connections, or as up.
    pub fn set_down(&self, name: &str, down: bool) {
        let mut inner = self.inner.lock();
        if down {
            inner.down.insert(name.to_owned());
        } else {
            inner.down.remove(name);
        }
    }

    /// Sends a message: records it and waits as long as the rules require. If a rule loses the message, the call never
    /// returns, and the caller needs its own timeout.
    ///
    /// Returns the id of the record, which becomes the cause of the receiver's actions.
    pub async fn transmit(&self, from: &str, to: &str, payload: impl Payload) -> Result<RecordId, LinkError> {
        self.send(from, to, Arc::new(payload)).await
    }

    /// Like [`Network::transmit`], but sends the message before the first poll.
    pub fn send<'a>(&'a self, from: &'a str, to: &'a str, payload: Arc<dyn Payload>) -> Transmission<'a> {
        let refused = || Err(LinkError::Refused { to: to.to_owned() });
        let (delivery, is_held) = {
            let mut inner = self.inner.lock();
            if inner.down.contains(to) {
                return Either::Left(ready(refused()));
            }
            (inner.delivery(from, to), inner.holds(from, to))
        };
        let shown = is_held.then(|| (payload.kind().to_owned(), payload.fields()));
        let id = self.trace.push(from, to, crate::current_cause(), payload);
        if let (None, Delivery::After(Duration::ZERO)) = (&shown, &delivery) {
            return Either::Left(ready(Ok(id)));
        }
        Either::Right(Box::pin(async move {
            if let (Some((kind, fields)), Delivery::After(_)) = (shown, &delivery) {
                self.hold(HeldMessage { id, from: from.to_owned(), to: to.to_owned(), kind, fields }).await;
            }
            self.wait_for_delivery(delivery).await;
            if self.is_down(to) { refused() } else { Ok(id) }
        }))
    }

    /// Like [`Network::transmit`], but without a record. Used for responses and for messages that would clutter the
    /// trace.
    pub async fn pass(&self, from: &str, to: &str) -> Result<(), LinkError> {
        if self.is_down(to) {
            return Err(LinkError::Refused { to: to.to_owned() });
        }
        let delivery = self.inner.lock().delivery(from, to);
        self.wait_for_delivery(delivery).await;
        Ok(())
    }

    /// Like [`Network::pass`], but sends a lost message again, as TCP does. So it arrives after the link is healed.
    pub async fn pass_reliably(&self, from: &str, to: &str) {
        loop {
            let delivery = self.inner.lock().delivery(from, to);
            match delivery {
                Delivery::After(_) => return self.wait_for_delivery(delivery).await,
                Delivery::Lost => Box::pin(tokio::time::sleep(RETRANSMISSION_PAUSE)).await,
            }
        }
    }

    pub fn has_rules(&self) -> bool {
        !self.inner.lock().rules.is_empty()
    }

    /// Whether a rule loses every message on this link.
    pub fn is_cut(&self, from: &str, to: &str) -> bool {
        let matches = |name: &Option<String>, actual: &str| name.as_deref().is_none_or(|name| name == actual);
        self.inner.lock().rules.values().any(|rule| match rule {
            Rule::Partition { groups } => {
                let group_of = |name: &str| groups.iter().position(|group| group.contains(name));
                group_of(from).zip(group_of(to)).is_some_and(|(a, b)| a != b)
            }
            Rule::Drop { from: f, to: t, probability } => {
                matches(f, from) && matches(t, to) && *probability >= 1.0
            }
            Rule::Delay { .. } | Rule::Hold { .. } => false,
        })
    }

    async fn hold(&self, held: HeldMessage) {
        let (sender, delivered) = oneshot::channel();
        let mut guard = HeldGuard { network: self, id: held.id, delivered };
        self.inner.lock().held.insert(held.id, (held, sender));
        // The channel closes only when the network is dropped.
        let _ = (&mut guard.delivered).await;
    }

    async fn wait_for_delivery(&self, delivery: Delivery) {
        match delivery {
            Delivery::After(Duration::ZERO) => {}
            Delivery::After(delay) => Box::pin(tokio::time::sleep(delay)).await,
            Delivery::Lost => std::future::pending().await,
        }
    }
}

impl Inner {
    /// Whether a rule holds messages on this link.
    fn holds(&self, from: &str, to: &str) -> bool {
        let holds = |rule: &Rule| match rule {
            Rule::Hold { among } => among.contains(from) && among.contains(to),
            _ => false,
        };
        self.rules.values().any(holds)
    }

    fn deliver(&mut self, id: RecordId) -> Option<HeldMessage> {
        let (held, delivered) = self.held.remove(&id)?;
        // The sender may have given up at the same moment.
        let _ = delivered.send(());
        Some(held)
    }

    fn delivery(&mut self, from: &str, to: &str) -> Delivery {
        let matches = |name: &Option<String>, actual: &str| name.as_deref().is_none_or(|name| name == actual);
        let mut delay = Duration::ZERO;
        for rule in self.rules.values() {
            match rule {
                Rule::Partition { groups } => {
                    let group_of = |name: &str| groups.iter().position(|group| group.contains(name));
                    if let (Some(a), Some(b)) = (group_of(from), group_of(to))
                        && a != b
                    {
                        return Delivery::Lost;
                    }
                }
                Rule::Drop { from: f, to: t, probability } => {
                    if matches(f, from) && matches(t, to) && self.rng.gen_bool(probability.clamp(0.0, 1.0)) {
                        return Delivery::Lost;
                    }
                }
                Rule::Delay { from: f, to: t, by } => {
                    if matches(f, from) && matches(t, to) {
                        delay += *by;
                    }
                }
                Rule::Hold { .. } => {}
            }
        }
        Delivery::After(delay)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Pace, run};

    #[derive(Debug)]
    struct Ping;
    impl Payload for Ping {
        fn kind(&self) -> &str {
            "Ping"
        }
        fn fields(&self) -> serde_json::Value {
            serde_json::json!({})
        }
    }

    #[test]
    fn a_partition_loses_messages_until_it_is_removed() {
        run(Pace::Virtual, 1, |world| async move {
            let network = world.network().clone();
            let send = |from, to| {
                let network = network.clone();
                async move {
                    tokio::time::timeout(Duration::from_secs(1), network.transmit(from, to, Ping))
                        .await
                        .is_ok()
                }
            };
            let groups = vec![
                BTreeSet::from(["etcd1".to_owned()]),
                BTreeSet::from(["etcd2".to_owned(), "etcd3".to_owned()]),
            ];
            let rule = network.add(Rule::Partition { groups });
            assert!(!send("etcd1", "etcd2").await);
            assert!(!send("etcd3", "etcd1").await);
            assert!(send("etcd2", "etcd3").await);
            assert!(send("kubectl", "etcd1").await);
            network.remove(rule);
            assert!(send("etcd1", "etcd2").await);
        });
    }

    #[test]
    fn held_messages_are_delivered_one_by_one_or_when_the_rule_is_removed() {
        run(Pace::Virtual, 1, |world| async move {
            let network = world.network().clone();
            let among = BTreeSet::from(["etcd1".to_owned(), "etcd2".to_owned()]);
            let rule = network.add(Rule::Hold { among });
            let sender = world.component("sender");
            let arrived = Arc::new(Mutex::new(Vec::new()));
            for (number, patience) in [(1, 60), (2, 60), (3, 1), (4, 60)] {
                let (network, arrived) = (network.clone(), arrived.clone());
                sender.spawn(async move {
                    let sent = network.transmit("etcd1", "etcd2", Ping);
                    if tokio::time::timeout(Duration::from_secs(patience), sent).await.is_ok() {
                        arrived.lock().push(number);
                    }
                });
            }
            world.settle().await;
            network.transmit("kubectl", "etcd1", Ping).await.unwrap();
            assert_eq!(network.held().len(), 4);
            assert_eq!(network.deliver_next().unwrap().kind, "Ping");
            world.settle().await;
            assert_eq!(*arrived.lock(), [1]);
            assert_eq!(world.clock().elapsed(), Duration::ZERO, "no time has passed");
            tokio::time::sleep(Duration::from_secs(2)).await;
            assert_eq!(network.held().len(), 2, "one sender has given up");
            network.remove(rule);
            world.settle().await;
            assert_eq!(*arrived.lock(), [1, 2, 4]);
            assert!(network.held().is_empty() && network.deliver_next().is_none());
        });
    }

    #[test]
    fn a_killed_component_refuses_connections() {
        run(Pace::Virtual, 1, |world| async move {
            let component = world.component("etcd1");
            component.kill().await;
            assert!(
                world.network().transmit("etcd2", "etcd1", Ping).await.is_ok(),
                "only who listens can refuse"
            );
            world.network().set_down("etcd1", true);
            let refused = world.network().transmit("etcd2", "etcd1", Ping).await.unwrap_err();
            assert_eq!(refused.to_string(), "dial etcd1: connect: connection refused");
        });
    }

    #[test]
    fn a_delay_takes_virtual_time() {
        run(Pace::Virtual, 1, |world| async move {
            world.network().add(Rule::Delay {
                from: None,
                to: Some("etcd2".into()),
                by: Duration::from_millis(200),
            });
            world.network().transmit("etcd1", "etcd2", Ping).await.unwrap();
            assert_eq!(world.clock().elapsed(), Duration::from_millis(200));
        });
    }
}
