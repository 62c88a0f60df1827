//! The plugin `hosts`: records from lines in the format of `/etc/hosts`.

use std::net::Ipv4Addr;

use super::message::{Answer, Question, Record, RecordData, RecordType, ResponseCode};
use super::syntax::Line;
use super::zones::{Zones, seconds};

#[derive(Debug, Clone)]
pub(super) struct Hosts {
    pub file: String,
    /// The lines in the Corefile itself.
    inline: String,
    zones: Zones,
    fallthrough: Zones,
    ttl: u32,
    has_reverse: bool,
}

impl Hosts {
    /// Parses `hosts [FILE [ZONE]...]` with its block. `own` are the zones of the server.
    pub fn parse(line: &Line, own: &Zones, warnings: &mut Vec<String>) -> Result<Hosts, String> {
        let arguments = line.arguments();
        let (file, zones) = arguments.split_first().unwrap_or((&"/etc/hosts", &[]));
        let mut hosts = Hosts {
            file: (*file).to_owned(),
            inline: String::new(),
            zones: Zones::or(zones, own),
            fallthrough: Zones::default(),
            ttl: 3600,
            has_reverse: true,
        };
        for property in &line.block {
            match property.name.as_str() {
                "fallthrough" => hosts.fallthrough = Zones::or_all(&property.arguments()),
                "no_reverse" => hosts.has_reverse = false,
                "ttl" => hosts.ttl = seconds(property, 1..=65_535)?,
                "reload" => warnings.push(format!("{}: the file is read for each question", property.place)),
                address if address.parse::<Ipv4Addr>().is_ok() && !property.arguments.is_empty() => {
                    hosts.inline += &format!("{address} {}\n", property.arguments.join(" "));
                }
                _ => warnings.push(format!("{}: ignored: not an IPv4 address with names", property.place)),
            }
        }
        Ok(hosts)
    }

    /// Returns `None` if the next plugin is to answer. `file` is the content of the plugin's file.
    pub fn answer(&self, question: &Question, file: &str) -> Option<Answer> {
        let is_reverse = question.record_type == RecordType::Ptr;
        if !is_reverse && !self.zones.contain(&question.name) {
            return None;
        }
        let mut found = Vec::new();
        for line in file.lines().chain(self.inline.lines()) {
            let mut words = line.split('#').next().unwrap_or_default().split_whitespace();
            let Some(address) = words.next().and_then(|word| word.parse().ok()) else { continue };
            let names = words.map(|name| name.trim_end_matches('.').to_ascii_lowercase());
            for name in names.filter(|name| self.zones.contain(name)) {
                if !is_reverse && name == question.name {
                    found.push(RecordData::A(address));
                } else if self.has_reverse && *question == Question::of_address(address) {
                    found.push(RecordData::Ptr(name));
                }
            }
        }
        if found.is_empty() {
            // The plugin has no SOA record, so it cannot say that a name does not exist.
            let passes = is_reverse || self.fallthrough.contain(&question.name);
            return (!passes).then(|| Answer::error(ResponseCode::ServFail));
        }
        found.retain(|_| is_reverse || question.record_type == RecordType::A);
        let records = found.into_iter().map(|data| Record { name: question.name.clone(), data }).collect();
        Some(Answer { code: ResponseCode::NoError, records, ttl: self.ttl })
    }
}
