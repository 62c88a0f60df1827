//! Log lines of requests, for `--v=3`. Counterpart: `httplog.go`.

use labkit_client::Request;
use labkit_sim::{World, current_component, log_info};
use std::time::Duration;

/// Level from which requests are logged.
const VERBOSITY: u8 = 3;

/// A request that will be logged at its end.
pub(crate) struct LoggedRequest {
    world: World,
    began: Duration,
    verb: String,
    uri: String,
    user_agent: String,
}

impl LoggedRequest {
    /// Returns `None` if the server does not log requests.
    pub fn start(request: &Request) -> Option<LoggedRequest> {
        let world = current_component().filter(|server| server.logs(VERBOSITY))?.world().clone();
        let user_agent = request.headers().get(http::header::USER_AGENT);
        Some(LoggedRequest {
            began: world.clock().elapsed(),
            world,
            verb: request.method().to_string(),
            uri: request.uri().to_string(),
            user_agent: user_agent.and_then(|name| name.to_str().ok()).unwrap_or_default().to_owned(),
        })
    }

    pub fn end(self, code: u16) {
        let LoggedRequest { world, began, verb, uri, user_agent } = self;
        log_info(VERBOSITY, || {
            let latency = world.clock().elapsed().saturating_sub(began).as_secs_f64() * 1000.0;
            format!(
                "\"HTTP\" verb={verb:?} URI={uri:?} latency=\"{latency:.3}ms\" userAgent={user_agent:?} resp={code}"
            )
        });
    }
}
