//! Assigns requests to priority levels, and seats to requests. Counterpart: `util/flowcontrol/apf_controller.go`.
//!
//! Upstream moves seats between levels every ten seconds. Here a level borrows an idle seat when it needs one, which
//! takes no timer. A lender never waits for its own seats: the borrower gives them back as its requests end.

use std::time::Duration;

use http::HeaderValue;
use labkit_api::names::fnv32a;
use labkit_client::Metrics;
use labkit_kinds::flow_control::defaults::CATCH_ALL;
use labkit_kinds::flow_control::level::{LevelSpec, Limits};
use labkit_kinds::flow_control::schema::{RequestDigest, SchemaSpec};
use tokio::sync::oneshot;

use super::queues::{self, Queues};
use super::retry_after::RetryAfter;
use super::statistics::{self, EXECUTION, QUEUE_LENGTH, Rejection, Statistics, WAIT};

/// Name, uid and spec of an object.
pub(super) type Named<Spec> = (String, String, Spec);

#[derive(Debug, Default)]
pub(super) struct Dispatcher {
    /// In the order in which they are tried.
    routes: Vec<Route>,
    /// Tickets refer to levels and statistics by index, so free places stay, without a name, and are used again.
    pub levels: Vec<Level>,
    pub statistics: Vec<Statistics>,
    /// Tickets are reused with their buffers, so that a request allocates nothing.
    pub tickets: Vec<Ticket>,
    free_tickets: Vec<usize>,
    /// Number of waiting requests that are read-only, and that are mutating.
    pub waiting: [u64; 2],
}

/// A flow schema whose priority level exists.
#[derive(Debug)]
struct Route {
    name: String,
    name_hash: u32,
    spec: SchemaSpec,
    level: usize,
    statistics: usize,
    /// Of the schema and of the level.
    uids: [HeaderValue; 2],
}

#[derive(Debug, Default)]
pub(super) struct Level {
    pub name: String,
    pub spec: LevelSpec,
    limits: Limits,
    /// The level was deleted. It still serves the requests that it has.
    pub is_quiescing: bool,
    pub waiting: u64,
    pub executing: u64,
    pub queues: Queues,
    retry_after: RetryAfter,
}

/// A request that waits or has a seat.
#[derive(Debug, Default)]
pub(super) struct Ticket {
    pub is_in_use: bool,
    pub level: usize,
    pub statistics: usize,
    pub queue: Option<u64>,
    pub arrived: Duration,
    pub started: Option<Duration>,
    /// Flow, user, verb, path, namespace, name, group, version, resource and subresource.
    pub details: [String; 10],
    is_watch: bool,
    is_mutating: bool,
    wake: Option<oneshot::Sender<()>>,
}

/// What happened to a new request.
#[derive(Debug)]
pub(super) struct Arrival {
    pub statistics: usize,
    pub uids: [HeaderValue; 2],
    pub outcome: Outcome,
}

#[derive(Debug)]
pub(super) enum Outcome {
    Seated(usize),
    /// The receiver completes when the ticket has a seat.
    Queued(usize, oneshot::Receiver<()>),
    /// With the seconds after which to try again.
    Rejected(Rejection, u64),
}

impl Level {
    fn borrowed(&self) -> u64 {
        if self.spec.is_exempt { 0 } else { self.executing.saturating_sub(self.limits.nominal) }
    }

    /// The seats that other levels can use now.
    fn offered(&self) -> u64 {
        self.limits.lendable.min(self.limits.nominal.saturating_sub(self.executing))
    }

    pub fn is_gone(&self) -> bool {
        self.is_quiescing && self.waiting + self.executing == 0
    }
}

impl Dispatcher {
    /// Replaces the configuration. It must contain the schema `catch-all`, and the level of every schema.
    pub fn configure(
        &mut self,
        seats: u64,
        mut schemas: Vec<Named<SchemaSpec>>,
        levels: &[Named<LevelSpec>],
    ) {
        for level in &mut self.levels {
            (level.is_quiescing, level.limits.lendable) = (true, 0);
        }
        self.free_deleted(&schemas, levels);
        let shares = levels.iter().map(|(.., spec)| spec.shares).sum();
        for (name, _, spec) in levels {
            let index = self.level_index(name);
            let level = &mut self.levels[index];
            (level.spec, level.limits, level.is_quiescing) = (*spec, spec.limits(seats, shares), false);
        }
        schemas.sort_by(|a, b| (a.2.precedence, &a.0).cmp(&(b.2.precedence, &b.0)));
        self.routes.clear();
        for (name, uid, spec) in schemas {
            let level_uid = levels.iter().find(|level| level.0 == spec.level).map_or("", |level| &level.1);
            let header = |uid: &str| HeaderValue::from_str(uid).unwrap_or(HeaderValue::from_static(""));
            let uids = [header(&uid), header(level_uid)];
            let (level, statistics) =
                (self.level_index(&spec.level), self.statistics_index(&name, &spec.level));
            self.routes.push(Route {
                name_hash: fnv32a(name.as_bytes()),
                name,
                spec,
                level,
                statistics,
                uids,
            });
        }
    }

    /// Frees the levels and statistics that neither the new configuration nor a request refers to.
    fn free_deleted(&mut self, schemas: &[Named<SchemaSpec>], levels: &[Named<LevelSpec>]) {
        let tickets = || self.tickets.iter().filter(|ticket| ticket.is_in_use);
        for (index, level) in self.levels.iter_mut().enumerate() {
            if !levels.iter().any(|(name, ..)| *name == level.name)
                && !tickets().any(|own| own.level == index)
            {
                *level = Level { is_quiescing: true, ..Level::default() };
            }
        }
        for (index, statistics) in self.statistics.iter_mut().enumerate() {
            let is_its = |(name, _, spec): &Named<SchemaSpec>| {
                *name == statistics.schema && spec.level == statistics.level
            };
            if !schemas.iter().any(is_its) && !tickets().any(|own| own.statistics == index) {
                *statistics = Statistics::default();
            }
        }
    }

    fn level_index(&mut self, name: &str) -> usize {
        let index = place(&mut self.levels, |level| level.name == name, |level| level.name.is_empty());
        self.levels[index].name = name.to_owned();
        index
    }

    fn statistics_index(&mut self, schema: &str, level: &str) -> usize {
        let is_it = |own: &Statistics| own.schema == schema && own.level == level;
        let index = place(&mut self.statistics, is_it, |own| own.schema.is_empty());
        let statistics = &mut self.statistics[index];
        (statistics.schema, statistics.level) = (schema.to_owned(), level.to_owned());
        index
    }

    /// Seats a new request, queues it or rejects it.
    pub fn arrive(&mut self, request: &RequestDigest<'_>, now: Duration) -> Arrival {
        let route = self.routes.iter().find(|route| route.spec.matches(request));
        let route = route.or_else(|| self.routes.iter().find(|route| route.name == CATCH_ALL));
        let route = route.expect("the configuration has the mandatory schemas");
        let (index, statistics, uids) = (route.level, route.statistics, route.uids.clone());
        let flow = route.spec.flow(request);
        let hash = (u64::from(route.name_hash) << 32) | u64::from(fnv32a(flow.as_bytes()));
        let level = &self.levels[index];
        let has_seat = level.waiting == 0 && self.has_seat(level);
        let place = match level.spec.queuing {
            None if has_seat => Ok(None),
            None => Err(Rejection::ConcurrencyLimit),
            Some(queuing) if has_seat => Ok(Some((queues::card(hash, 0, queuing), 0))),
            Some(queuing) => match level.queues.shortest(hash, queuing) {
                (_, length) if length as u64 >= queuing.length_max => Err(Rejection::QueueFull),
                shortest => Ok(Some(shortest)),
            },
        };
        let place = match place {
            Ok(place) => place,
            Err(rejection) => {
                self.statistics[statistics].rejected[rejection as usize] += 1;
                let outcome = Outcome::Rejected(rejection, self.levels[index].retry_after.reject(now));
                return Arrival { statistics, uids, outcome };
            }
        };
        let id = self.new_ticket(request, flow, now);
        let ticket = &mut self.tickets[id];
        (ticket.level, ticket.statistics, ticket.queue) = (index, statistics, place.map(|(queue, _)| queue));
        if let Some((_, length)) = place {
            self.statistics[statistics].queue_lengths.add(&QUEUE_LENGTH, (length + 1) as f64);
        }
        let Some((queue, _)) = place.filter(|_| !has_seat) else {
            self.start(id, now);
            return Arrival { statistics, uids, outcome: Outcome::Seated(id) };
        };
        let (wake, woken) = oneshot::channel();
        ticket.wake = Some(wake);
        self.waiting[usize::from(ticket.is_mutating)] += 1;
        self.statistics[statistics].waiting += 1;
        self.levels[index].waiting += 1;
        self.levels[index].queues.push(queue, id);
        Arrival { statistics, uids, outcome: Outcome::Queued(id, woken) }
    }

    fn new_ticket(&mut self, request: &RequestDigest<'_>, flow: &str, now: Duration) -> usize {
        let id = self.free_tickets.pop().unwrap_or_else(|| {
            self.tickets.push(Ticket::default());
            self.tickets.len() - 1
        });
        let ticket = &mut self.tickets[id];
        (ticket.is_in_use, ticket.arrived, ticket.started) = (true, now, None);
        (ticket.is_watch, ticket.is_mutating) = (request.is_watch(), request.is_mutating());
        let (user, of) = (request.user.name.as_str(), request.resource.unwrap_or_default());
        let details = [
            flow,
            user,
            request.verb,
            request.path,
            of.namespace,
            of.name,
            of.group,
            of.version,
            of.resource,
            of.subresource,
        ];
        for (buffer, detail) in ticket.details.iter_mut().zip(details) {
            buffer.clear();
            buffer.push_str(detail);
        }
        id
    }

    /// As upstream, even a level without seats runs one request at a time.
    fn has_seat(&self, level: &Level) -> bool {
        level.spec.is_exempt
            || level.executing < level.limits.nominal.max(1)
            || level.executing < level.limits.upper
                && self.borrowed() < self.levels.iter().map(Level::offered).sum::<u64>()
    }

    fn borrowed(&self) -> u64 {
        self.levels.iter().map(Level::borrowed).sum()
    }

    fn start(&mut self, id: usize, now: Duration) {
        let ticket = &mut self.tickets[id];
        let (level, statistics) = (&mut self.levels[ticket.level], &mut self.statistics[ticket.statistics]);
        ticket.started = Some(now);
        level.executing += 1;
        statistics.executing += 1;
        statistics.dispatched += 1;
        if let Some(queue) = ticket.queue {
            level.queues.start(queue);
            statistics.waits[1].add(&WAIT, now.saturating_sub(ticket.arrived).as_secs_f64());
        }
    }

    fn end_waiting(&mut self, id: usize) -> Option<oneshot::Sender<()>> {
        let ticket = &mut self.tickets[id];
        self.waiting[usize::from(ticket.is_mutating)] -= 1;
        self.statistics[ticket.statistics].waiting -= 1;
        self.levels[ticket.level].waiting -= 1;
        ticket.wake.take()
    }

    /// Gives the free seats to waiting requests. The level that has borrowed least comes first.
    pub fn dispatch(&mut self, now: Duration) {
        while self.waiting != [0, 0] {
            let levels = self.levels.iter().enumerate();
            let ready = levels.filter(|(_, level)| level.waiting > 0 && self.has_seat(level));
            let Some((index, _)) = ready.min_by_key(|(_, level)| level.borrowed()) else { return };
            let id = self.levels[index].queues.pop().expect("the level has a waiting request");
            self.start(id, now);
            let _ = self.end_waiting(id).map(|wake| wake.send(()));
        }
    }

    /// Rejects a request that has waited too long, and returns the seconds after which to try again. Returns `None` if
    /// it has got a seat in the meantime.
    pub fn time_out(&mut self, id: usize, now: Duration) -> Option<u64> {
        if self.tickets[id].started.is_some() {
            return None;
        }
        self.leave_queue(id, Rejection::TimeOut, now);
        Some(self.levels[self.tickets[id].level].retry_after.reject(now))
    }

    fn leave_queue(&mut self, id: usize, rejection: Rejection, now: Duration) {
        self.end_waiting(id);
        let ticket = &self.tickets[id];
        self.levels[ticket.level].queues.remove(ticket.queue.unwrap_or_default(), id);
        let statistics = &mut self.statistics[ticket.statistics];
        statistics.rejected[rejection as usize] += 1;
        statistics.waits[0].add(&WAIT, now.saturating_sub(ticket.arrived).as_secs_f64());
    }

    /// Returns a ticket, whether its request has a seat, waits or has timed out.
    pub fn release(&mut self, id: usize, now: Duration) {
        self.free_tickets.push(id);
        let ticket = &mut self.tickets[id];
        ticket.is_in_use = false;
        let Some(started) = ticket.started else {
            if ticket.wake.is_some() {
                self.leave_queue(id, Rejection::Cancelled, now);
            }
            return;
        };
        let (level, statistics) = (&mut self.levels[ticket.level], &mut self.statistics[ticket.statistics]);
        let took = now.saturating_sub(started);
        level.executing -= 1;
        statistics.executing -= 1;
        statistics.executions[usize::from(ticket.is_watch)].add(&EXECUTION, took.as_secs_f64());
        if let Some(queue) = ticket.queue {
            level.queues.finish(queue, took);
        }
        self.dispatch(now);
    }

    pub fn write_metrics(&self, metrics: &Metrics) {
        self.statistics.iter().filter(|own| !own.schema.is_empty()).for_each(|own| own.write(metrics));
        let mut borrowed = self.borrowed();
        for level in self.levels.iter().filter(|level| !level.is_gone()) {
            let lent = level.offered().min(borrowed);
            borrowed -= lent;
            let current = level.limits.nominal + level.borrowed() - lent;
            statistics::write_limits(metrics, &level.name, level.limits, current);
        }
    }
}

/// Returns the index of an element, or else of a free place for it.
fn place<T: Default>(all: &mut Vec<T>, is_it: impl Fn(&T) -> bool, is_free: impl Fn(&T) -> bool) -> usize {
    all.iter().position(is_it).or_else(|| all.iter().position(is_free)).unwrap_or_else(|| {
        all.push(T::default());
        all.len() - 1
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_places_of_deleted_levels_and_schemas_are_used_again() {
        let mut dispatcher = Dispatcher::default();
        for round in 0..100 {
            let name = format!("level-{round}");
            let schema = SchemaSpec::parse(&json!({"priorityLevelConfiguration": {"name": name}}));
            let level =
                LevelSpec::parse(&json!({"type": "Limited", "limited": {"nominalConcurrencyShares": 1}}));
            let levels = [(name.clone(), String::new(), level)];
            dispatcher.configure(600, vec![(name.clone(), String::new(), schema)], &levels);
            assert_eq!((dispatcher.levels.len(), dispatcher.statistics.len()), (1, 1));
            assert_eq!((&dispatcher.levels[0].name, &dispatcher.statistics[0].schema), (&name, &name));
        }
    }
}
