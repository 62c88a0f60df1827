//! Questions and answers of the DNS protocol.

use std::fmt;
use std::net::Ipv4Addr;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RecordType {
    A,
    Aaaa,
    Cname,
    Ptr,
    Srv,
}

/// A question. The name is absolute and in lower case, without the final dot.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Question {
    pub name: String,
    pub record_type: RecordType,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    pub code: ResponseCode,
    pub records: Vec<Record>,
    /// Time to live of the records, in seconds.
    pub ttl: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResponseCode {
    NoError,
    /// The name does not exist.
    NxDomain,
    /// The server could not find an answer.
    ServFail,
    /// The server is not responsible for the name, or is too busy.
    Refused,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    pub name: String,
    pub data: RecordData,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecordData {
    A(Ipv4Addr),
    Cname(String),
    Ptr(String),
    Srv { weight: u16, port: u16, target: String },
}

impl RecordType {
    pub fn parse(text: &str) -> Option<RecordType> {
        Some(match text.to_ascii_uppercase().as_str() {
            "A" => RecordType::A,
            "AAAA" => RecordType::Aaaa,
            "CNAME" => RecordType::Cname,
            "PTR" => RecordType::Ptr,
            "SRV" => RecordType::Srv,
            _ => return None,
        })
    }
}

impl Question {
    pub fn new(name: &str, record_type: RecordType) -> Question {
        Question { name: name.trim_end_matches('.').to_ascii_lowercase(), record_type }
    }

    /// Returns the PTR question for a reverse lookup of an address.
    pub fn of_address(address: Ipv4Addr) -> Question {
        let [a, b, c, d] = address.octets();
        Question::new(&format!("{d}.{c}.{b}.{a}.in-addr.arpa"), RecordType::Ptr)
    }
}

impl Answer {
    pub fn error(code: ResponseCode) -> Answer {
        Answer { code, records: Vec::new(), ttl: 0 }
    }

    /// Returns the addresses in the answer.
    pub fn addresses(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.records.iter().filter_map(|record| match record.data {
            RecordData::A(address) => Some(address),
            _ => None,
        })
    }
}

impl fmt::Display for RecordType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format!("{self:?}").to_uppercase())
    }
}

impl fmt::Display for ResponseCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ResponseCode::NoError => "NOERROR",
            ResponseCode::NxDomain => "NXDOMAIN",
            ResponseCode::ServFail => "SERVFAIL",
            ResponseCode::Refused => "REFUSED",
        })
    }
}
