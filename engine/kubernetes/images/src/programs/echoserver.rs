//! `echoserver`: describes each request in its response.

use labkit_shell::{Connection, Port, Reply, page};

use crate::entrypoint::Entrypoint;
use crate::launch::Launch;
use crate::web_server::{Request, target, text, web_server};

pub(super) fn start(entrypoint: &mut Entrypoint, _: &Launch) {
    entrypoint.program = web_server(vec![Port::tcp(8080)], respond);
}

fn respond(request: &Request, connection: Connection<'_>) -> Reply {
    let Some(client) = connection.client else { return page(200, "ok\n") };
    let host = connection.context.host_name();
    let (method, path, query) =
        (request.method(), target(request), request.uri().query().unwrap_or_default());
    let header = |(name, value): (_, &http::HeaderValue)| format!("\t{name}={}\n", text(value.as_bytes()));
    let headers: String = request.headers().iter().map(header).collect();
    let body =
        if request.body().is_empty() { "\t-no body in request-".to_owned() } else { text(request.body()) };
    let description = format!(
        "\n\nHostname: {host}\n\nRequest Information:\n\tclient_address={client}\n\tmethod={method}\n\treal path={path}\n\
             \tquery={query}\n\nRequest Headers:\n{headers}\nRequest Body:\n{body}\n\n"
    );
    page(200, description)
}
