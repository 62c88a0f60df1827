//! Downloads the manifests of `--filename URL`.

use bytes::Bytes;
use http::{Request, Response, Uri};
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use labkit_sim::Clock;

use super::connection::{Pool, ServerClock, message};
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
        let host = uri.authority().map_or("", |authority| authority.as_str());
        let request = Request::get(uri.path_and_query().map_or("/", |target| target.as_str()));
        let request = request.header("host", host).header("user-agent", user_agent());
        let request = request.body(Full::default()).map_err(invalid)?;
        let mut sender = Pool::new(&Endpoint::of(&uri), &ServerClock::new(clock.clone()))?.open().await?;
        let (head, body) = sender.send_request(request).await.map_err(|error| message(&error))?.into_parts();
        let location = head.headers.get("location").filter(|_| head.status.is_redirection());
        let Some(location) = location.and_then(|location| location.to_str().ok()) else {
            return match Limited::new(body, INPUT_BYTES_MAX).collect().await {
                Ok(body) => Ok(Response::from_parts(head, body.to_bytes())),
                Err(cause) if cause.is::<LengthLimitError>() => {
                    Err(format!("the file exceeds the limit of {} MiB", INPUT_BYTES_MAX >> 20))
                }
                Err(_) => Err("unexpected EOF".to_owned()),
            };
        };
        url = resolve(&uri, location);
    }
    Err(format!("stopped after {REDIRECTS_MAX} redirects"))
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
