//! The ingress controller in a container: a reverse proxy with the error pages of nginx.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use http::{HeaderValue, Request, Response, StatusCode};
use labkit_network::ingress::IngressController;
use labkit_network::{ConnectError, Message, Reply};
use labkit_shell::{Call, CommandResult, Connection, Port, Program, ServeResult};

use super::pod_program::{Created, InPod};

const HEALTH_PORT: u16 = 10254;
/// Time after which nginx gives up: three attempts to connect, of 5 seconds each.
const TIMEOUT: Duration = Duration::from_secs(15);
/// Maximum number of proxies that a request may have passed. An Ingress can name the controller's own Service.
const PROXIES_MAX: usize = 4;
const FORWARDED_FOR: &str = "x-forwarded-for";

struct Proxy {
    controller: IngressController,
    /// Number of requests so far, which selects the endpoint.
    requests: AtomicUsize,
}

pub(super) fn program(pod: InPod) -> Created {
    Ok(Arc::new(Proxy { controller: IngressController::start(&pod.client), requests: AtomicUsize::new(0) }))
}

impl Program for Proxy {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            call.context.log(
                "labkit: this controller imitates ingress-nginx. It has no TLS, annotations or ConfigMap",
            );
            self.controller.run(call.context.variable("HOST_IP").unwrap_or_default()).await;
            Ok(0)
        })
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        vec![Port::tcp(80), Port::tcp(HEALTH_PORT)]
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(async move {
            let Message::Http { request, .. } = message else { return Err(ConnectError::Reset) };
            if connection.port == HEALTH_PORT {
                return Ok(Reply::Http(labkit_shell::response(200, "text/plain", "ok".to_owned())));
            }
            let client = connection.client.unwrap_or(std::net::Ipv4Addr::LOCALHOST);
            let line = format!("{client} \"{} {} HTTP/1.1\"", request.method(), request.uri());
            let (response, upstream) = self.forward(request, &client.to_string(), connection).await;
            if !connection.context.is_preview {
                connection.context.log(format!("{line} {} {upstream}", response.status().as_u16()));
            }
            Ok(Reply::Http(response))
        })
    }
}

impl Proxy {
    /// Returns the response, and its origin for the log.
    async fn forward(
        &self,
        mut request: Request<Bytes>,
        client: &str,
        connection: Connection<'_>,
    ) -> (Response<Bytes>, String) {
        let host = request.headers().get("host").and_then(|host| host.to_str().ok()).unwrap_or_default();
        let host = host.split(':').next().unwrap_or_default().to_lowercase();
        let Some(upstream) = self.controller.upstream(&host, request.uri().path()) else {
            return (error_page(StatusCode::NOT_FOUND), "[upstream-default-backend]".to_owned());
        };
        let turn = self.requests.fetch_add((!connection.context.is_preview).into(), Ordering::Relaxed);
        let Some(index) = turn.checked_rem(upstream.endpoints.len()) else {
            return (
                error_page(StatusCode::SERVICE_UNAVAILABLE),
                format!("[{}] no active endpoint", upstream.service),
            );
        };
        let (endpoint, headers) = (upstream.endpoints[index], request.headers_mut());
        let origin = format!("[{}] {endpoint}", upstream.service);
        if headers.get_all(FORWARDED_FOR).iter().count() >= PROXIES_MAX {
            return (error_page(StatusCode::BAD_GATEWAY), origin);
        }
        let client = HeaderValue::from_str(client).expect("an address is a valid value");
        headers.insert("x-real-ip", client.clone());
        headers.append(FORWARDED_FOR, client);
        headers.insert("x-forwarded-proto", HeaderValue::from_static("http"));
        let sent = connection.context.sockets.send(
            *endpoint.ip(),
            endpoint.port(),
            Message::Http { request, has_tls: false },
        );
        let response = match tokio::time::timeout(TIMEOUT, sent).await {
            Ok(Ok(Reply::Http(response))) => response,
            Ok(Err(ConnectError::TimedOut)) | Err(_) => error_page(StatusCode::GATEWAY_TIMEOUT),
            Ok(_) => error_page(StatusCode::BAD_GATEWAY),
        };
        (response, origin)
    }
}

fn error_page(status: StatusCode) -> Response<Bytes> {
    let title = match status.as_u16() {
        503 => "503 Service Temporarily Unavailable".to_owned(),
        504 => "504 Gateway Time-out".to_owned(),
        _ => status.to_string(),
    };
    let page = format!(
        "<html>\r\n<head><title>{title}</title></head>\r\n<body>\r\n<center><h1>{title}</h1></center>\r\n\
         <hr><center>nginx</center>\r\n</body>\r\n</html>\r\n"
    );
    labkit_shell::response(status.as_u16(), "text/html", page)
}
