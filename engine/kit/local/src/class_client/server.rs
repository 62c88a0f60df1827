//! The requests to a class server. Its texts are printed, so their control characters are removed.

use std::collections::BTreeMap;
use std::sync::mpsc;
use std::time::Duration;

use http::{Method, Request, Response, StatusCode, Uri};
use jiff::Timestamp;
use labkit_kubectl::computer::ConnectionError;
use labkit_screen::Failure;
use labkit_text::{Language, Text, text};
use labkit_work::Changes;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// Commands wait for a pulse, and send nothing else if it fails.
const PULSE_TIMEOUT: Duration = Duration::from_secs(4);
const WORK_TIMEOUT: Duration = Duration::from_secs(20);
const HANDOUT_TIMEOUT: Duration = Duration::from_secs(120);
/// Maximum size of a reply, in bytes.
const REPLY_MAX: usize = 64 << 20;

/// The server's answer to a student's record.
pub(crate) enum RecordReply {
    /// All lines that the server has.
    Lines(Vec<u8>),
    Refused {
        reason: String,
    },
}

/// The number of letters in a workshop's code.
const CODE_LENGTH: usize = 6;

/// The address of a class server, with a student's token. It has no `Debug`, so that the token cannot reach a log.
#[derive(Clone, Serialize, Deserialize)]
pub struct Server {
    /// The address of the book, with a last slash.
    pub url: String,
    pub token: String,
    /// The certificates to trust instead of the system's.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub authority_pem: String,
    /// The language of its messages.
    pub language: String,
}

/// The reply to a request to join.
#[derive(Deserialize)]
pub struct Welcome {
    pub course: Text,
    /// Identifies the class at any address.
    pub class: String,
    /// `None` if a workshop needs a name.
    #[serde(flatten)]
    pub enrollment: Option<Enrollment>,
}

#[derive(Deserialize)]
pub struct Enrollment {
    pub token: String,
    pub id: String,
    pub name: String,
}

/// The state of the class, which a computer fetches regularly.
#[derive(Deserialize)]
pub struct Pulse {
    pub hand: bool,
    pub announcements: Vec<Announcement>,
    /// The revision of each lab that has work.
    pub records: BTreeMap<String, String>,
    pub exams: Vec<Exam>,
    pub class: String,
    pub student: WhoAmI,
    /// It changes whenever a lab is released or changed.
    pub edition: String,
    /// The labs whose grades the student can see.
    pub released: Vec<String>,
}

/// The student as the class knows them now.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct WhoAmI {
    pub id: String,
    pub has_left: bool,
}

#[derive(Deserialize, Serialize)]
pub struct Announcement {
    pub id: u64,
    at: Timestamp,
    pub text: String,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Exam {
    pub lab: String,
    pub state: ExamState,
    pub minutes: u32,
    pub seconds_left: u32,
    pub seconds_until_open: u32,
}

#[derive(Clone, Copy, PartialEq, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum ExamState {
    Scheduled,
    Open,
    Closed,
}

/// The server's confirmation that it has stored lines of work.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Acknowledgement {
    /// `None` if the server has no work in the lab.
    pub revision: Option<String>,
    /// Whether the server may have lost lines that it had acknowledged.
    pub needs_all: bool,
    /// The key of its latest entry.
    pub latest: Option<String>,
    pub is_late: bool,
}

/// The server's answer to lines of work.
pub(crate) enum Receipt {
    Stored(Acknowledgement),
    /// Sending the same lines again would not help.
    Refused(String),
}

#[derive(Serialize)]
struct JoinRequest<'a> {
    name: Option<&'a str>,
}

#[derive(Serialize)]
struct PulseRequest<'a> {
    lab: Option<&'a str>,
    hand: Option<bool>,
}

impl Pulse {
    pub fn exam(&self, lab: &str) -> Option<&Exam> {
        self.exams.iter().find(|exam| exam.lab == lab)
    }
}

impl Server {
    /// Parses `URL#join=TOKEN`, or a workshop's `HOST/CODE`. An error does not repeat the link.
    pub fn of_link(link: &str, language: Language) -> Result<Server, Failure> {
        let (url, token) = split_link(&full_link(link.trim())).ok_or_else(|| {
            Failure::usage(text!("this is not a student's link to a class")).next(text!(
                "copy the whole link, in quotes: labkit join 'https://example.edu/k8s/#join=TOKEN'"
            ))
        })?;
        Ok(Server { url, token, authority_pem: String::new(), language: language.code().to_owned() })
    }

    pub fn link(&self) -> String {
        format!("{}#join={}", self.url, self.token)
    }

    pub fn join(&self, name: Option<&str>) -> Result<Welcome, Failure> {
        self.post_json("join", &JoinRequest { name }, WORK_TIMEOUT)
    }

    /// Reports the open lab, and fetches the state of the class. `hand` raises or lowers the student's hand.
    pub fn pulse(&self, lab: Option<&str>, hand: Option<bool>) -> Result<Pulse, Failure> {
        self.post_json("pulse", &PulseRequest { lab, hand }, PULSE_TIMEOUT)
    }

    /// Sends lines of work. `base` is the revision of the last receipt. Without it, `lines` must be the whole work.
    pub(crate) fn store(&self, lab: &str, lines: &Changes, base: Option<&str>) -> Result<Receipt, Failure> {
        let query = base.map(|base| format!("?base={base}")).unwrap_or_default();
        let body = lines.to_text().into_bytes();
        let reply = self.send(Method::POST, &format!("records/{lab}{query}"), body, WORK_TIMEOUT)?;
        match (reply.status(), reason(&reply)) {
            (
                StatusCode::BAD_REQUEST | StatusCode::NOT_FOUND | StatusCode::PAYLOAD_TOO_LARGE,
                Some(reason),
            ) => Ok(Receipt::Refused(reason)),
            _ => self.parse(reply).map(Receipt::Stored),
        }
    }

    /// Returns all lines of the work in a lab.
    pub fn fetch(&self, lab: &str) -> Result<Vec<u8>, Failure> {
        let reply = self.send(Method::GET, &format!("records/{lab}"), Vec::new(), WORK_TIMEOUT)?;
        self.require_success(reply).map(Response::into_body)
    }

    /// Sends all lines of the student's record.
    pub(crate) fn exchange_record(&self, lines: String) -> Result<RecordReply, Failure> {
        let reply = self.send(Method::POST, "record", lines.into_bytes(), PULSE_TIMEOUT)?;
        if !reply.status().is_success()
            && let Some(reason) = reason(&reply)
        {
            return Ok(RecordReply::Refused { reason });
        }
        // The size limit of a proxy refuses the record without a reason.
        if reply.status() == StatusCode::PAYLOAD_TOO_LARGE {
            return Ok(RecordReply::Refused { reason: reply.status().to_string() });
        }
        Ok(RecordReply::Lines(self.require_success(reply)?.into_body()))
    }

    /// Returns the reply to a GET request below `class/`.
    pub fn read<T: DeserializeOwned>(&self, path: &str) -> Result<T, Failure> {
        self.parse(self.send(Method::GET, path, Vec::new(), WORK_TIMEOUT)?)
    }

    /// Returns the ZIP file of the course, or of an exam.
    pub fn handout(&self, exam: Option<&str>) -> Result<Vec<u8>, Failure> {
        let path = exam.map(|lab| format!("exam/{lab}/")).unwrap_or_default() + "handout.zip";
        self.require_success(self.send(Method::GET, &path, Vec::new(), HANDOUT_TIMEOUT)?)
            .map(Response::into_body)
    }

    fn post_json<T: DeserializeOwned>(
        &self,
        path: &str,
        request: &impl Serialize,
        timeout: Duration,
    ) -> Result<T, Failure> {
        let body = serde_json::to_vec(request).expect("a request is plain data");
        self.parse(self.send(Method::POST, path, body, timeout)?)
    }

    fn parse<T: DeserializeOwned>(&self, reply: Response<Vec<u8>>) -> Result<T, Failure> {
        let reply = self.require_success(reply)?;
        serde_json::from_slice(reply.body()).map_err(|error| {
            // Blame an earlier release for JSON that does not fit, because the next one keeps the fields.
            if !error.is_data() {
                return self.not_a_class_server(reply.status());
            }
            Failure::failed(text!(
                "the class server runs an earlier version of labkit, which cannot receive your work. Ask your instructor to upgrade it. If a deadline comes first, run labkit submit --all and send the file to your instructor"
            ))
        })
    }

    fn require_success(&self, reply: Response<Vec<u8>>) -> Result<Response<Vec<u8>>, Failure> {
        if reply.status().is_success() {
            return Ok(reply);
        }
        Err(reason(&reply).map_or_else(|| self.not_a_class_server(reply.status()), Failure::failed))
    }

    fn not_a_class_server(&self, status: StatusCode) -> Failure {
        Failure::failed(text!("{url} does not answer like a class server (HTTP {status})", url = self.url))
            .next(text!("check the link, and whether the network requires you to sign in"))
    }

    /// Sends a request from a thread of its own, so that the timeout also covers the lookup of the host's name.
    fn send(
        &self,
        method: Method,
        path: &str,
        body: Vec<u8>,
        timeout: Duration,
    ) -> Result<Response<Vec<u8>>, Failure> {
        let request = Request::builder()
            .method(method)
            .uri(format!("{}class/{path}", self.url))
            .header("authorization", format!("Bearer {}", self.token))
            .header("accept-language", &self.language)
            .header("content-type", "application/json")
            .body(body);
        let authority_pem = self.authority_pem.clone().into_bytes();
        let (sender, replies) = mpsc::channel();
        let exchange = move || {
            let request = request.map_err(|error| ConnectionError::Other(error.to_string()));
            let send =
                |request| labkit_kubectl::computer::exchange(request, authority_pem, REPLY_MAX, timeout);
            // The caller has stopped waiting if the timeout has passed.
            drop(sender.send(request.and_then(send)));
        };
        let reply = match std::thread::Builder::new().spawn(exchange) {
            Ok(_) => replies.recv_timeout(timeout).unwrap_or_else(|_| Err("i/o timeout".into())),
            Err(error) => Err(error.to_string().into()),
        };
        reply.map_err(|error| self.unreachable(&error))
    }

    fn unreachable(&self, error: &ConnectionError) -> Failure {
        let next = if matches!(error, ConnectionError::Untrusted(_)) {
            text!("if your instructor has given you a certificate, run labkit join LINK --ca-cert FILE")
        } else if let Some(variable) = self.proxy_variable() {
            text!(
                "check your network; labkit does not use the proxy in {variable}, so if you need it to reach the server, open your link in a browser"
            )
        } else {
            text!(
                "check your network, then try again; if the class has a new address, run labkit join with your new link"
            )
        };
        let message = text!(
            "cannot reach the class server at {url}: {error}",
            url = self.url,
            error = error.to_string()
        );
        Failure::failed(message).next(next)
    }

    /// Returns the variable that makes other programs use a proxy for this server's scheme, if one is set.
    fn proxy_variable(&self) -> Option<String> {
        let for_scheme = if self.url.starts_with("https:") { "https_proxy" } else { "http_proxy" };
        let mut names =
            [for_scheme, "all_proxy"].into_iter().flat_map(|name| [name.to_owned(), name.to_uppercase()]);
        names.find(|name| std::env::var_os(name).is_some_and(|value| !value.is_empty()))
    }
}

/// Returns the address of the book, with a last slash, and the token.
fn split_link(link: &str) -> Option<(String, String)> {
    let (url, token) = link.split_once("#join=")?;
    let is_word = token.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if token.is_empty() || !is_word {
        return None;
    }
    let uri: Uri = url.parse().ok()?;
    let scheme = uri.scheme_str().filter(|scheme| ["http", "https"].contains(scheme))?;
    let host = uri.authority().filter(|host| !host.as_str().contains('@'))?;
    let root = uri.path().trim_end_matches("index.html").trim_end_matches('/');
    Some((format!("{scheme}://{host}{root}/"), token.to_owned()))
}

/// Undoes the escapes of a mail filter, and completes a link that was typed from a projector.
fn full_link(link: &str) -> String {
    let is_code = |word: &str| word.replace('-', "").len() == CODE_LENGTH;
    match link.rsplit_once('/').filter(|(_, last)| is_code(last) && !link.contains('#')) {
        Some((url, code)) if url.contains("://") => format!("{url}/#join={code}"),
        Some((url, code)) => format!("http://{url}/#join={code}"),
        None => link.replacen("%23join", "#join", 1).replacen("#join%3D", "#join=", 1),
    }
}

/// Returns the sentence with which the server has refused a request.
fn reason(reply: &Response<Vec<u8>>) -> Option<String> {
    let body: serde_json::Value = serde_json::from_slice(reply.body()).ok()?;
    body.get("error")?.as_str().map(printable)
}

/// Replaces the control characters in a text from the server, so that it cannot control the terminal.
pub fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_has_a_root_and_a_token() {
        let root = |link| Server::of_link(link, Language::En).ok().map(|server| server.url);
        assert_eq!(root("http://[::1]:8080#join=a1").unwrap(), "http://[::1]:8080/");
        assert_eq!(
            root(" https://example.edu/k8s/index.html#join=a1\n").unwrap(),
            "https://example.edu/k8s/"
        );
        assert_eq!(root("192.0.2.1:8080/kx7-4mp").unwrap(), "http://192.0.2.1:8080/");
        assert_eq!(root("https://example.edu/k8s/%23join%3Da1").unwrap(), "https://example.edu/k8s/");
        for link in [
            "example.edu/#join=a1",
            "ftp://a/#join=a1",
            "http://a/#staff=a1",
            "http://a/#join=",
            "http://a/#join=a b",
        ] {
            assert_eq!(root(link), None, "{link}");
        }
    }
}
