//! The text of a table in the format of `nft list`.

use std::fmt;

use ipnet::Ipv4Net;
use jiff::Timestamp;

use super::table::{BaseChain, Chain, Element, Key, Rule, Set, Statement, Table, Verdict};
use crate::packet::Pattern;
use crate::passage::RecentSources;

pub const TABLE_NAME: &str = "kube-proxy";
const MARK: &str = "0x00004000";

/// The part of the table to list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Listed<'a> {
    Table,
    Chain(&'a str),
    Set(&'a str),
    Map(&'a str),
}

impl Table {
    /// Returns what `nft list` prints, or `None` if the part does not exist.
    pub fn list(&self, listed: Listed<'_>, recent: &RecentSources, now: Timestamp) -> Option<String> {
        let set = |name, is_map| Some(self.set(name).filter(|set| set.is_map == is_map)?.text(recent, now));
        let body = match listed {
            Listed::Table => {
                let sets = self.sets.iter().map(|set| set.text(recent, now));
                let parts: Vec<String> = sets.chain(self.chains.iter().map(Chain::text)).collect();
                format!("\tcomment \"rules for kube-proxy\"\n{}", parts.join("\n"))
            }
            Listed::Chain(name) => self.chain(name)?.text(),
            Listed::Set(name) => set(name, false)?,
            Listed::Map(name) => set(name, true)?,
        };
        Some(format!("table ip {TABLE_NAME} {{\n{body}}}\n"))
    }
}

impl Set {
    fn text(&self, recent: &RecentSources, now: Timestamp) -> String {
        let verdict = if self.is_map { " : verdict" } else { "" };
        let mut lines = vec![format!("type {}{verdict}", self.key.types())];
        let mut sorted: Vec<&Element> = self.elements.iter().collect();
        sorted.sort_by_key(|element| element.pattern);
        sorted.dedup();
        let mut elements: Vec<String> = sorted.iter().map(ToString::to_string).collect();
        if let Some(timeout) = self.timeout_seconds.map(i64::from) {
            lines.extend(["size 65535", "flags dynamic,timeout"].map(str::to_owned));
            lines.push(format!("timeout {}", duration(timeout)));
            for (source, at) in recent.get(&self.name).into_iter().flatten() {
                let left = timeout - now.duration_since(*at).as_secs();
                elements.extend((left > 0).then(|| format!("{source} expires {}", duration(left))));
            }
        }
        lines.extend(self.comment.map(|comment| format!("comment \"{comment}\"")));
        if !elements.is_empty() {
            let in_line = if matches!(self.key, Key::Source | Key::Destination) { 2 } else { 1 };
            let rows: Vec<String> = elements.chunks(in_line).map(|row| row.join(", ")).collect();
            lines.push(format!("elements = {{ {} }}", rows.join(",\n\t\t\t     ")));
        }
        block(if self.is_map { "map" } else { "set" }, &self.name, &lines)
    }
}

impl Chain {
    fn text(&self) -> String {
        let mut lines = Vec::from_iter(self.comment.map(|comment| format!("comment \"{comment}\"")));
        if let Some(BaseChain { is_nat, hook, priority }) = self.base {
            let priority = match priority {
                0 => "filter".to_owned(),
                100 => "srcnat".to_owned(),
                -100 => "dstnat".to_owned(),
                earlier => format!("dstnat - {}", -100 - earlier),
            };
            let (kind, hook) = (if is_nat { "nat" } else { "filter" }, hook.chain().to_lowercase());
            lines.push(format!("type {kind} hook {hook} priority {priority}; policy accept;"));
        }
        lines.extend(self.rules.iter().map(Rule::to_string));
        block("chain", &self.name, &lines)
    }
}

fn block(kind: &str, name: &str, lines: &[String]) -> String {
    let mut text = format!("\t{kind} {name} {{\n");
    text.extend(lines.iter().map(|line| format!("\t\t{line}\n")));
    text + "\t}\n"
}

/// Returns a duration such as `2h59m30s`.
fn duration(seconds: i64) -> String {
    let parts =
        [(seconds / 86_400, 'd'), (seconds / 3600 % 24, 'h'), (seconds / 60 % 60, 'm'), (seconds % 60, 's')];
    let mut text = String::new();
    text.extend(parts.iter().filter(|(count, _)| *count > 0).map(|(count, unit)| format!("{count}{unit}")));
    text
}

impl Key {
    fn types(self) -> &'static str {
        match self {
            Key::Source | Key::Destination => "ipv4_addr",
            Key::Port => "inet_proto . inet_service",
            Key::DestinationAndPort => "ipv4_addr . inet_proto . inet_service",
            Key::Connection => "ipv4_addr . ipv4_addr . inet_proto . inet_service",
        }
    }

    fn fields(self) -> &'static str {
        match self {
            Key::Source => "ip saddr",
            Key::Destination => "ip daddr",
            Key::Port => "meta l4proto . th dport",
            Key::DestinationAndPort => "ip daddr . meta l4proto . th dport",
            Key::Connection => "ip saddr . ip daddr . meta l4proto . th dport",
        }
    }
}

impl fmt::Display for Element {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Pattern { source, destination, port } = self.pattern;
        let fields = [
            source.map(|range| ranges(&[range])),
            destination.map(|address| address.to_string()),
            port.map(|(protocol, port)| format!("{protocol} . {port}")),
        ];
        f.write_str(&fields.into_iter().flatten().collect::<Vec<_>>().join(" . "))?;
        if let Some(comment) = &self.comment {
            write!(f, " comment \"{comment}\"")?;
        }
        self.verdict.as_ref().map_or(Ok(()), |verdict| write!(f, " : {verdict}"))
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.statements.iter().map(statement).collect::<Vec<_>>().join(" "))?;
        self.comment.map_or(Ok(()), |comment| write!(f, " comment \"{comment}\""))
    }
}

fn statement(statement: &Statement) -> String {
    match statement {
        Statement::IsNew => "ct state new".to_owned(),
        Statement::HasNewDestination => "ct status dnat".to_owned(),
        Statement::IsMarked => format!("meta mark & {MARK} != 0x00000000"),
        Statement::IsFromNode => "fib saddr type local".to_owned(),
        Statement::Source { ranges: all, is_negated } => {
            format!("ip saddr {}{}", if *is_negated { "!= " } else { "" }, ranges(all))
        }
        Statement::Destination(all) => format!("ip daddr {}", ranges(all)),
        Statement::InSet(key, set) => format!("{} @{set}", key.fields()),
        Statement::VerdictMap(key, map) => format!("{} vmap @{map}", key.fields()),
        Statement::Update(set) => format!("update @{set} {{ ip saddr }}"),
        Statement::Mark => format!("meta mark set meta mark | {MARK}"),
        Statement::ClearMark => format!("meta mark set meta mark ^ {MARK}"),
        Statement::Masquerade => "masquerade fully-random".to_owned(),
        Statement::Protocol(protocol) => format!("meta l4proto {protocol}"),
        Statement::Dnat(to) => format!("dnat to {to}"),
        Statement::RandomDnat(all) => {
            let choices = all.iter().map(|to| format!("{} . {}", to.ip(), to.port())).collect();
            format!("dnat ip to {}", random("map", choices))
        }
        Statement::RandomGoto(all) => {
            random("vmap", all.iter().map(|chain| format!("goto {chain}")).collect())
        }
        Statement::Reject => "reject".to_owned(),
        Statement::Verdict(verdict) => verdict.to_string(),
    }
}

fn random(kind: &str, choices: Vec<String>) -> String {
    let numbered = choices.into_iter().enumerate().map(|(number, choice)| format!("{number} : {choice}"));
    let numbered: Vec<String> = numbered.collect();
    format!("numgen random mod {} {kind} {{ {} }}", numbered.len(), numbered.join(", "))
}

/// Returns one range, or several as an anonymous set.
fn ranges(all: &[Ipv4Net]) -> String {
    let texts: Vec<String> = all.iter().map(|range| range.to_string().replace("/32", "")).collect();
    if let [one] = texts.as_slice() { one.clone() } else { format!("{{ {} }}", texts.join(", ")) }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Verdict::Jump(chain) => write!(f, "jump {chain}"),
            Verdict::Goto(chain) => write!(f, "goto {chain}"),
            Verdict::Drop => f.write_str("drop"),
        }
    }
}
