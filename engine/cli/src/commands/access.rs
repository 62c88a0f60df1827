//! Decides who may use `labkit book serve` and the desk. Every user of this computer can reach its port, and so can every web site
//! that is open in a browser here. The pages therefore require a local `Host` and `Origin`. The running lab and the
//! lecturer's book also require the token from the printed address.
//!
//! The page keeps the token in local storage. A cookie would also be sent to other users' servers on this computer.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use labkit_screen::{Failure, cannot_read};
use sha1::{Digest, Sha1};
use warp::http::StatusCode;
use warp::reject::Reject;
use warp::{Filter, Rejection, Reply};

/// A secret of one run of the server.
#[derive(Clone)]
pub struct Token(pub String);

impl Token {
    pub fn generate() -> Result<Token, Failure> {
        let source = Path::new("/dev/urandom");
        let mut bytes = [0; 18];
        let read = File::open(source).and_then(|mut file| file.read_exact(&mut bytes));
        read.map_err(|error| cannot_read(source, &error))?;
        Ok(Token(URL_SAFE_NO_PAD.encode(bytes)))
    }

    /// Derives a secret that does not reveal the token, because a projector shows the address of a page.
    pub fn key_for_reading(&self) -> Token {
        Token(base16ct::lower::encode_string(&Sha1::digest(&self.0)))
    }

    /// Refuses any other token. The time of the comparison does not depend on the position of a difference.
    pub fn require(&self, given: &str) -> Result<(), Rejection> {
        let pairs = self.0.bytes().zip(given.bytes());
        let difference = pairs.fold(0, |bits, (expected, actual)| bits | (expected ^ actual));
        let is_equal = difference == 0 && given.len() == self.0.len();
        allow_if(is_equal, "The token is missing or wrong. Open the address that labkit has printed.\n")
    }
}

#[derive(Debug)]
struct Forbidden(&'static str);

impl Reject for Forbidden {}

fn allow_if(is_allowed: bool, otherwise: &'static str) -> Result<(), Rejection> {
    if is_allowed { Ok(()) } else { Err(warp::reject::custom(Forbidden(otherwise))) }
}

/// Refuses requests from other web sites, including those that resolve their own name to 127.0.0.1.
pub fn same_origin() -> impl Filter<Extract = (), Error = Rejection> + Clone {
    let headers = warp::header::optional::<String>("host").and(warp::header::optional::<String>("origin"));
    let checked = headers.and_then(|host: Option<String>, origin: Option<String>| async move {
        let is_allowed = is_same_origin(&host.unwrap_or_default(), origin.as_deref());
        allow_if(is_allowed, "This book is served only to its own pages at 127.0.0.1 or localhost.\n")
    });
    checked.untuple_one()
}

/// Any port is accepted, because `ssh -L` may forward another one.
fn is_same_origin(host: &str, origin: Option<&str>) -> bool {
    let name = host.rsplit_once(':').filter(|(_, port)| !port.ends_with(']')).map_or(host, |(name, _)| name);
    ["127.0.0.1", "localhost", "[::1]"].iter().any(|local| name.eq_ignore_ascii_case(local))
        && origin.is_none_or(|origin| origin.strip_prefix("http://") == Some(host))
}

/// Answers a refused request with the reason.
pub async fn explain(rejection: Rejection) -> Result<impl Reply, Rejection> {
    let reason = rejection.find::<Forbidden>().map(|forbidden| forbidden.0);
    reason.map(|reason| warp::reply::with_status(reason, StatusCode::FORBIDDEN)).ok_or(rejection)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_local_hosts_and_their_own_pages_are_accepted() {
        for host in ["127.0.0.1:3000", "LOCALHOST:8000", "localhost", "[::1]", "[::1]:3000"] {
            assert!(
                is_same_origin(host, None) && is_same_origin(host, Some(&format!("http://{host}"))),
                "{host}"
            );
        }
        for host in ["", "example.com:3000", "localhost.example.com", "127.0.0.1.example.com:3000"] {
            assert!(!is_same_origin(host, None), "{host}");
        }
        for origin in ["null", "http://127.0.0.1:3001", "https://example.com"] {
            assert!(!is_same_origin("127.0.0.1:3000", Some(origin)), "{origin}");
        }
    }
}
