//! Single requests to a URL: for the manifests of `--filename URL`, and for other commands of labkit.

use std::time::Duration;

use bytes::Bytes;
use http::{Request, Response, Uri};
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use labkit_sim::{Clock, Pace};

use super::connection::{Pool, ServerClock, message};
use super::connection_error::ConnectionError;
use crate::context::INPUT_BYTES_MAX;
use crate::host::Endpoint;
use crate::selection::is_url;
use crate::server::user_agent;

const REDIRECTS_MAX: usize = 10;

pub(super) async fn get(url: &str, clock: &Clock) -> Result<Response<Bytes>, String> {
    let mut url = url.to_owned();
    for _ in 0..REDIRECTS_MAX {
        let invalid = |cause: http::Error| format!("parse {url:?}: {cause}");
        let uri = url.parse::<Uri>().map_err(|cause| invalid(cause.into()))?;
        let request = Request::get(&uri).body(Vec::new()).map_err(invalid)?;
        let response =
            send(request, Vec::new(), INPUT_BYTES_MAX, clock).await.map_err(|error| error.to_string())?;
        let location = response.headers().get("location").filter(|_| response.status().is_redirection());
        let Some(location) = location.and_then(|location| location.to_str().ok()) else {
            return Ok(response);
        };
        url = resolve(&uri, location);
    }
    Err(format!("stopped after {REDIRECTS_MAX} redirects"))
}

/// Sends a request with an absolute URI, and blocks until the whole response has arrived. It follows no redirect. With
/// an empty `authority_pem`, the system's authorities are trusted.
pub fn exchange(
    request: Request<Vec<u8>>,
    authority_pem: Vec<u8>,
    bytes_max: usize,
    timeout: Duration,
) -> Result<Response<Vec<u8>>, ConnectionError> {
    labkit_sim::run(Pace::Wall, 0, |world| async move {
        let sent =
            tokio::time::timeout(timeout, send(request, authority_pem, bytes_max, world.clock())).await;
        Ok(sent.map_err(|_| "i/o timeout")??.map(Vec::from))
    })
}

async fn send(
    request: Request<Vec<u8>>,
    authority_pem: Vec<u8>,
    bytes_max: usize,
    clock: &Clock,
) -> Result<Response<Bytes>, ConnectionError> {
    let (mut head, body) = request.into_parts();
    let endpoint = Endpoint { authority_pem, ..Endpoint::of(&head.uri) };
    let host = head.uri.authority().map_or("", |authority| authority.as_str()).to_owned();
    for (name, value) in [("host", host), ("user-agent", user_agent())] {
        head.headers.insert(name, value.parse().map_err(|_| "invalid host name")?);
    }
    let target = head.uri.path_and_query().map_or("/", |target| target.as_str()).parse::<Uri>();
    head.uri = target.map_err(|cause| cause.to_string())?;
    let mut sender = Pool::new(&endpoint, &ServerClock::new(clock.clone()))?.open().await?;
    let sent = sender.send_request(Request::from_parts(head, Full::from(body))).await;
    let (head, body) = sent.map_err(|error| message(&error))?.into_parts();
    match Limited::new(body, bytes_max).collect().await {
        Ok(body) => Ok(Response::from_parts(head, body.to_bytes())),
        Err(cause) if cause.is::<LengthLimitError>() => {
            Err(format!("the file exceeds the limit of {} MiB", bytes_max >> 20).into())
        }
        Err(_) => Err("unexpected EOF".into()),
    }
}

/// Returns the URL that a redirect refers to.
fn resolve(base: &Uri, location: &str) -> String {
    let (scheme, host) =
        (base.scheme_str().unwrap_or_default(), base.authority().map_or("", |host| host.as_str()));
    match location.as_bytes() {
        _ if is_url(location) => location.to_owned(),
        [b'/', b'/', ..] => format!("{scheme}:{location}"),
        [b'/', ..] => format!("{scheme}://{host}{location}"),
        _ => format!("{scheme}://{host}{}/{location}", base.path().rsplit_once('/').unwrap_or_default().0),
    }
}
