//! Webhooks in containers: the certificate of their server, and their answers to reviews.

use std::net::Ipv4Addr;

use labkit_client::{Request, Response};

use super::Machine;
use super::network::target;
use crate::metrics_server;
use labkit_images::catalogue::HttpService;
use labkit_images::webhooks::{self, Answer};

/// Why a server on an open port presents no certificate. The text is Go's.
const NO_TLS: &str = "http: server gave HTTP response to HTTPS client";

impl Machine {
    /// Returns the certificates that a server presents for a TLS connection, as PEM, or an error with Go's text.
    /// `None` if the port is closed.
    pub fn certificates(&self, address: Ipv4Addr, port: u16) -> Option<Result<Vec<u8>, String>> {
        if let Some(own) = self.own_certificates(address, port) {
            return Some(own);
        }
        let service = self.service_at(address, port)?;
        let Some(path) = service.certificate_file else { return Some(Err(NO_TLS.to_owned())) };
        let (uid, id) = self.container_at(address, port)?;
        let file = self.files(&uid, &id)?.read(&path);
        Some(file.map_err(|_| "remote error: tls: internal error".to_owned()))
    }

    /// Answers a review. Returns `None` if the port has no webhook for this path.
    pub(super) async fn answer_review(
        &self,
        address: Ipv4Addr,
        port: u16,
        request: &Request,
    ) -> Option<Response> {
        let service = self.service_at(address, port)?;
        let path = target(request).split('?').next().unwrap_or_default();
        let (code, body) = match webhooks::answer(service.other_paths, path, request.body())? {
            Ok(Answer::After(delay, review)) => {
                tokio::time::sleep(delay).await;
                (200, review.to_string())
            }
            Ok(Answer::Never) => std::future::pending().await,
            Err(why) => (400, why),
        };
        Some(metrics_server::response(code, "application/json", body.into()))
    }

    fn service_at(&self, address: Ipv4Addr, port: u16) -> Option<HttpService> {
        self.find_service(address, port, |service, _| service.clone())
    }
}
