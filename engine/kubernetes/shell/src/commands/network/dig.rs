//! `dig` with its usual options. The output is that of BIND 9.20, without the data of EDNS.

use std::fmt::Write as _;
use std::net::Ipv4Addr;

use crate::sockets::dns::{Answer, Question, RecordData, RecordType};
use labkit_sim::current_component;
use rand::Rng as _;

use crate::call::{Call, CommandResult};
use crate::resolver::ResolverConfig;

/// Exit codes for a wrong option, and without an answer.
const INVALID: i32 = 1;
const NO_REPLY: i32 = 9;
/// Columns of a record: time to live, class, type and data.
const COLUMNS: [usize; 4] = [24, 32, 40, 48];

/// A query, and what to print of the answer.
#[derive(Debug, PartialEq, Eq)]
struct Query {
    name: String,
    record_type: RecordType,
    server: Option<String>,
    search: bool,
    tcp: bool,
    short: bool,
    command: bool,
    comments: bool,
    question: bool,
    answer: bool,
    stats: bool,
}

impl Query {
    /// Parses the arguments. The error is the text for stderr.
    fn parse(arguments: &[String]) -> Result<Query, String> {
        let mut query = Query {
            name: String::new(),
            record_type: RecordType::A,
            server: None,
            search: false,
            tcp: false,
            short: false,
            command: true,
            comments: true,
            question: true,
            answer: true,
            stats: true,
        };
        let mut words = arguments.iter();
        let missing = |option: &str| format!("dig: labkit expects a value after {option}");
        while let Some(word) = words.next() {
            if let Some(server) = word.strip_prefix('@') {
                query.server = Some(server.to_owned());
            } else if let Some(option) = word.strip_prefix('+') {
                query.set(option)?;
            } else if word == "-x" {
                let address = words.next().ok_or_else(|| missing("-x"))?;
                let address: Ipv4Addr =
                    address.parse().map_err(|_| format!("Invalid IP address {address}"))?;
                (query.name, query.record_type) = (Question::of_address(address).name, RecordType::Ptr);
            } else if word == "-t" {
                let given = words.next().ok_or_else(|| missing("-t"))?;
                query.record_type = RecordType::parse(given)
                    .ok_or_else(|| format!(";; Warning, ignoring invalid type {given}"))?;
            } else if word == "-4" || word.eq_ignore_ascii_case("IN") {
            } else if let Some(option) = word.strip_prefix('-') {
                return Err(format!("Invalid option: -{option}"));
            } else if let Some(record_type) = RecordType::parse(word).filter(|_| !query.name.is_empty()) {
                query.record_type = record_type;
            } else if query.name.is_empty() {
                query.name.clone_from(word);
            } else if let Some(record_type) = RecordType::parse(&query.name) {
                (query.name, query.record_type) = (word.clone(), record_type);
            } else {
                return Err(format!("dig: labkit asks for one name at a time, not also for {word}"));
            }
        }
        if query.name.is_empty() {
            return Err(
                "Usage: dig [@SERVER] NAME [TYPE] [+short] [+search] [+[no]OPTION]... | dig -x ADDRESS"
                    .to_owned(),
            );
        }
        Ok(query)
    }

    fn set(&mut self, option: &str) -> Result<(), String> {
        let (name, value) = option.strip_prefix("no").map_or((option, true), |name| (name, false));
        match name {
            "all" => {
                (self.comments, self.question, self.answer, self.stats) = (value, value, value, value);
                self.command = value;
            }
            "answer" => self.answer = value,
            "cmd" => self.command = value,
            "comments" => self.comments = value,
            "question" => self.question = value,
            "search" => self.search = value,
            "short" => self.short = value,
            "stats" => self.stats = value,
            "tcp" | "vc" => self.tcp = value,
            // Nothing to show or to change in a simulated network.
            "additional" | "authority" | "cookie" | "edns" | "recurse" => {}
            name if name.starts_with("time=") || name.starts_with("tries=") => {}
            _ => return Err(format!("Invalid option: +{option}")),
        }
        Ok(())
    }
}

pub(crate) async fn run(call: &Call<'_>) -> CommandResult {
    let query = match Query::parse(call.arguments()) {
        Ok(query) => query,
        Err(message) => {
            return call.fail(INVALID, message + "\n").await;
        }
    };
    let context = call.context;
    let mut config = context.resolver_config();
    if let Some(server) = &query.server {
        config.nameservers = context.addresses_of(server).await;
        if config.nameservers.is_empty() {
            return call.fail(10, format!("dig: couldn't get address for '{server}': not found\n")).await;
        }
    }
    let found = if query.search {
        context.search(&config, &query.name, query.record_type).await
    } else {
        let question = Question::new(&query.name, query.record_type);
        context.ask(&config, &question).await.map(|answer| (question.name, answer))
    };
    let Ok((asked, answer)) = found else {
        let timeouts = config.nameservers.iter();
        let timeouts = timeouts.map(|server| format!(";; communications error to {server}#53: timed out\n"));
        call.print(timeouts.collect::<String>() + ";; no servers could be reached\n").await?;
        return Ok(NO_REPLY);
    };
    let text = if query.short { short(&answer) } else { full(call, &query, &config, &asked, &answer) };
    call.print(text).await?;
    Ok(0)
}

fn short(answer: &Answer) -> String {
    answer.records.iter().map(|record| data(&record.data).1 + "\n").collect()
}

fn full(call: &Call<'_>, query: &Query, config: &ResolverConfig, asked: &str, answer: &Answer) -> String {
    let mut text = String::new();
    if query.command {
        text +=
            &format!("\n; <<>> DiG 9.20.11 <<>> {}\n;; global options: +cmd\n", call.arguments().join(" "));
    }
    let count = answer.records.len();
    if query.comments {
        let id: u16 =
            current_component().map_or(0, |own| own.random(|random| random.gen_range(1..=u16::MAX)));
        let _ = write!(
            text,
            ";; Got answer:\n;; ->>HEADER<<- opcode: QUERY, status: {}, id: {id}\n;; flags: qr aa rd; QUERY: 1, \
             ANSWER: {count}, AUTHORITY: 0, ADDITIONAL: 0\n;; WARNING: recursion requested but not available\n\n",
            answer.code
        );
    }
    if query.question {
        let header = if query.comments { ";; QUESTION SECTION:\n" } else { "" };
        let record_type = query.record_type.to_string();
        text += &format!("{header}{}\n\n", columns(&format!(";{asked}."), &[(1, "IN"), (2, &record_type)]));
    }
    if query.answer && count > 0 {
        if query.comments {
            text += ";; ANSWER SECTION:\n";
        }
        for record in &answer.records {
            let (record_type, data) = data(&record.data);
            let ttl = answer.ttl.to_string();
            let fields = [(0, ttl.as_str()), (1, "IN"), (2, record_type), (3, &data)];
            text += &(columns(&format!("{}.", record.name), &fields) + "\n");
        }
        if query.comments || query.stats {
            text.push('\n');
        }
    }
    if query.stats {
        let server = config.nameservers.first().copied().unwrap_or(Ipv4Addr::LOCALHOST);
        let name = query.server.clone().unwrap_or_else(|| server.to_string());
        let (protocol, now) = (if query.tcp { "TCP" } else { "UDP" }, call.now());
        let when = now.strftime("%a %b %d %H:%M:%S UTC %Y");
        text += &format!(
            ";; Query time: 0 msec\n;; SERVER: {server}#53({name}) ({protocol})\n;; WHEN: {when}\n\n"
        );
    }
    text
}

/// Returns the type of a record and its data.
fn data(data: &RecordData) -> (&'static str, String) {
    match data {
        RecordData::A(address) => ("A", address.to_string()),
        RecordData::Cname(target) => ("CNAME", format!("{target}.")),
        RecordData::Ptr(target) => ("PTR", format!("{target}.")),
        RecordData::Srv { weight, port, target } => ("SRV", format!("0 {weight} {port} {target}.")),
    }
}

/// Aligns fields at their columns with tabs. If the line already reaches a field's column, adds one space instead.
fn columns(name: &str, fields: &[(usize, &str)]) -> String {
    let (mut line, mut width) = (name.to_owned(), name.len());
    for (column, field) in fields {
        if width >= COLUMNS[*column] {
            line.push(' ');
            width += 1;
        }
        while width < COLUMNS[*column] {
            line.push('\t');
            width = (width / 8 + 1) * 8;
        }
        line += field;
        width += field.len();
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_are_aligned_like_those_of_bind() {
        let record = [(0, "30"), (1, "IN"), (2, "A"), (3, "10.96.0.80")];
        assert_eq!(columns("web.", &record), "web.\t\t\t30\tIN\tA\t10.96.0.80");
        let name = "kubernetes.default.svc.cluster.local.";
        assert_eq!(columns(name, &record), format!("{name} 30 IN A\t10.96.0.80"));
        assert_eq!(columns(";web.", &[(1, "IN"), (2, "A")]), ";web.\t\t\t\tIN\tA");
    }

    #[test]
    fn invalid_arguments_are_refused() {
        let refused = |text: &str| {
            let words: Vec<String> = text.split_whitespace().map(str::to_owned).collect();
            Query::parse(&words).map(|query| query.name)
        };
        assert_eq!(refused("web +nonsense"), Err("Invalid option: +nonsense".to_owned()));
        assert_eq!(refused("-x web"), Err("Invalid IP address web".to_owned()));
        assert_eq!(refused("web SRV @10.96.0.10 +noall +answer"), Ok("web".to_owned()));
    }
}
