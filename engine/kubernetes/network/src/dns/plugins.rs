//! Answers a question with the plugins of a Corefile. Their order is fixed, whatever their order in the file: `log`,
//! `loadbalance`, `cache`, `rewrite`, `hosts`, `kubernetes`, `forward`.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};
use std::time::Duration;

use futures::future::BoxFuture;
use parking_lot::{Mutex, MutexGuard};
use tokio::time::Instant;

use super::corefile::{Corefile, Forward, Kubernetes, Server};
use super::message::{Answer, Question, RecordData, RecordType, ResponseCode};
use super::records::{Domain, Objects};
use super::zones::relative;
use crate::message::{ConnectError, Message, Reply};

const FORWARD_TIMEOUT: Duration = Duration::from_secs(2);
/// Limit of the questions that wait for other servers, so that a loop ends.
const FORWARDED_MAX: u32 = 64;
/// Maximum length of a name. Rules that rewrite names could make them grow without end.
const NAME_MAX: usize = 253;
/// CoreDNS' default number of entries.
const CACHE_MAX: usize = 9984;

/// The container that a DNS server runs in.
pub trait DnsContainer: Sync {
    /// Reads a file. The error is the reason.
    fn read(&self, path: &str) -> Result<String, String>;

    /// Writes a line to the container's log.
    fn print(&self, line: &str);

    fn send(&self, to: SocketAddrV4, message: Message) -> BoxFuture<'static, Result<Reply, ConnectError>>;

    /// Whether the question must not affect the cache, the log or the order of later answers.
    fn is_preview(&self) -> bool {
        false
    }
}

/// Answers by port and question, with the time at which they expire.
type CacheEntries = BTreeMap<(u16, Question), (Instant, Answer)>;

/// The plugins of a Corefile with their state. A reload starts new ones.
#[derive(Debug, Default)]
pub(super) struct Plugins {
    pub corefile: Corefile,
    cache: Mutex<CacheEntries>,
    /// Number of answers with addresses so far, of all questions, and of those that wait for other servers.
    balanced: AtomicUsize,
    asked: AtomicU32,
    forwarded: AtomicU32,
}

/// A question with all that is needed to answer it.
#[derive(Clone, Copy)]
pub(super) struct Query<'a> {
    pub question: &'a Question,
    pub source: Ipv4Addr,
    pub port: u16,
    pub objects: &'a Objects,
    pub container: &'a dyn DnsContainer,
}

/// Counts a forwarded question until it is answered or given up.
struct Forwarded<'a>(&'a AtomicU32);

impl Drop for Forwarded<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Plugins {
    pub fn new(corefile: Corefile) -> Plugins {
        Plugins { corefile, ..Plugins::default() }
    }

    pub async fn answer(&self, query: Query<'_>) -> Answer {
        let Some(server) = self.server(&query) else { return Answer::error(ResponseCode::Refused) };
        if query.container.is_preview() {
            return self.resolve(server, query, true).await;
        }
        let (start, name) = (Instant::now(), &query.question.name);
        let mut answer = self.cached(server, query).await;
        let first = answer.records.iter().position(|record| matches!(record.data, RecordData::A(_)));
        if let Some(addresses) = first.filter(|_| server.balances).map(|first| &mut answer.records[first..]) {
            addresses.rotate_left(self.balanced.fetch_add(1, Ordering::Relaxed) % addresses.len());
        }
        if server.log.as_ref().is_some_and(|zones| zones.contain(name)) {
            let number = self.asked.fetch_add(1, Ordering::Relaxed);
            query.container.print(&log_line(&query, number, &answer, start.elapsed()));
        }
        answer
    }

    /// Returns the server with the longest zone that contains the name.
    fn server(&self, query: &Query<'_>) -> Option<&Server> {
        let on_port = self.corefile.servers.iter().filter(|server| server.port == query.port);
        let own = on_port.filter(|server| relative(&query.question.name, &server.zone).is_some());
        own.max_by_key(|server| server.zone.len())
    }

    async fn cached(&self, server: &Server, query: Query<'_>) -> Answer {
        let name = &query.question.name;
        let Some(cache) = server.cache.as_ref().filter(|cache| cache.zones.contain(name)) else {
            return self.resolve(server, query, true).await;
        };
        let (key, now) = ((query.port, query.question.clone()), Instant::now());
        if let Some((expires, known)) = self.entries().get(&key).filter(|(expires, _)| *expires > now) {
            let ttl = u32::try_from((*expires - now).as_secs()).unwrap_or(u32::MAX);
            return Answer { ttl, ..known.clone() };
        }
        let mut answer = self.resolve(server, query, true).await;
        answer.ttl = answer.ttl.min(cache.ttl_max);
        let disabled = if answer.records.is_empty() { &cache.no_denial } else { &cache.no_success };
        if answer.ttl > 0 && !disabled.contain(name) {
            let mut entries = self.entries();
            if entries.len() >= CACHE_MAX {
                entries.pop_first();
            }
            entries.insert(key, (now + Duration::from_secs(answer.ttl.into()), answer.clone()));
        }
        answer
    }

    /// Rewrites a question and answers it. With `follows_alias`, the target of an external name is resolved, too.
    fn resolve<'a>(
        &'a self,
        server: &'a Server,
        query: Query<'a>,
        follows_alias: bool,
    ) -> BoxFuture<'a, Answer> {
        Box::pin(async move {
            let (mut question, mut applied) = (query.question.clone(), Vec::new());
            for rule in &server.rewrites {
                let Some(new) = rule.apply(&question.name) else { continue };
                if new.len() > NAME_MAX {
                    return Answer::error(ResponseCode::ServFail);
                }
                applied.push((rule, std::mem::replace(&mut question.name, new.clone()), new));
                if !rule.continues {
                    break;
                }
            }
            let mut answer =
                self.look_up(server, Query { question: &question, ..query }).await.unwrap_or_else(|why| {
                    if server.logs_errors {
                        let Question { name, record_type } = query.question;
                        query
                            .container
                            .print(&format!("[ERROR] plugin/errors: 2 {name}. {record_type}: {why}"));
                    }
                    Answer::error(ResponseCode::ServFail)
                });
            if let Some(RecordData::Cname(target)) = answer.records.last().map(|record| &record.data)
                && follows_alias
                && question.record_type == RecordType::A
            {
                let target = Question::new(target, RecordType::A);
                let query = Query { question: &target, ..query };
                if let Some(server) = self.server(&query) {
                    answer.records.extend(self.resolve(server, query, false).await.records);
                }
            }
            for (rule, asked, new) in applied.iter().rev() {
                answer.records.iter_mut().for_each(|record| rule.revert(&mut record.name, asked, new));
            }
            answer
        })
    }

    /// Asks the plugins that have records, until one answers. The error is the text for the log.
    async fn look_up(&self, server: &Server, query: Query<'_>) -> Result<Answer, String> {
        let Query { question, container, objects, .. } = query;
        let hosts = server.hosts.as_ref();
        let own =
            hosts.and_then(|hosts| hosts.answer(question, &container.read(&hosts.file).unwrap_or_default()));
        if let Some(answer) = own.or_else(|| kubernetes(server.kubernetes.as_ref()?, objects, question)) {
            return Ok(answer);
        }
        let is_own = |plugin: &&Forward| {
            plugin.zones.contain(&question.name) && !plugin.except.contain(&question.name)
        };
        if let Some(plugin) = server.forwards.iter().find(is_own) {
            return self.forward(plugin, query).await;
        }
        let last = [
            (!server.forwards.is_empty(), "forward"),
            (server.kubernetes.is_some(), "kubernetes"),
            (hosts.is_some(), "hosts"),
        ];
        let last = last.iter().find(|(exists, _)| *exists).map_or("errors", |(_, name)| name);
        Err(format!("plugin/{last}: no next plugin found"))
    }

    async fn forward(&self, plugin: &Forward, query: Query<'_>) -> Result<Answer, String> {
        let waiting = self.forwarded.fetch_add(1, Ordering::Relaxed);
        let _counted = Forwarded(&self.forwarded);
        if waiting >= plugin.concurrent_max.unwrap_or(u32::MAX).min(FORWARDED_MAX) {
            return Ok(Answer::error(ResponseCode::Refused));
        }
        let mut error = String::new();
        for upstream in &plugin.upstreams {
            // There is no Internet, so its name servers know no names.
            if !upstream.ip().is_private() && !upstream.ip().is_loopback() {
                return Ok(Answer::error(ResponseCode::NxDomain));
            }
            let asked = query.container.send(*upstream, Message::Dns(query.question.clone()));
            let why = match tokio::time::timeout(FORWARD_TIMEOUT, asked).await {
                Ok(Ok(Reply::Dns(answer))) => return Ok(answer),
                Ok(_) => "read: connection refused",
                Err(_) => "i/o timeout",
            };
            error = format!("read udp {upstream}: {why}");
        }
        Err(error)
    }

    fn entries(&self) -> MutexGuard<'_, CacheEntries> {
        self.cache.lock()
    }
}

/// Returns `None` if the next plugin is to answer.
fn kubernetes(plugin: &Kubernetes, objects: &Objects, question: &Question) -> Option<Answer> {
    let zone = plugin.zones.find(&question.name)?;
    let name = if relative(&question.name, "arpa").is_some() { plugin.zones.first_forward()? } else { zone };
    let answer = Domain { name, has_pods: plugin.has_pods, objects }.answer(question);
    let passes = answer.code == ResponseCode::NxDomain && plugin.fallthrough.contain(&question.name);
    (!passes).then_some(Answer { ttl: plugin.ttl, ..answer })
}

/// Returns the line of the plugin `log`. Messages have neither a source port nor an id here, so the line has the
/// question's `number` in both.
fn log_line(query: &Query<'_>, number: u32, answer: &Answer, took: Duration) -> String {
    let Question { name, record_type } = query.question;
    // A header has 12 bytes, and a name two more than its text. 4 bytes follow the name of a question, 10 that of a
    // record.
    let asked = 12 + name.len() + 2 + 4;
    let sizes = answer.records.iter().map(|record| {
        let data = match &record.data {
            RecordData::A(_) => 4,
            RecordData::Cname(target) | RecordData::Ptr(target) => target.len() + 2,
            RecordData::Srv { target, .. } => 6 + target.len() + 2,
        };
        record.name.len() + 2 + 10 + data
    });
    let (port, id, size) = (32_768 + number % 28_232, number % 65_535 + 1, asked + sizes.sum::<usize>());
    let flags = if answer.code == ResponseCode::ServFail { "qr,rd" } else { "qr,aa,rd" };
    format!(
        "[INFO] {}:{port} - {id} \"{record_type} IN {name}. udp {asked} false 512\" {} {flags} {size} {}s",
        query.source,
        answer.code,
        took.as_secs_f64()
    )
}
