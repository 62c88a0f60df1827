//! The ingress controller and its proxy in one container. Counterpart: ingress-nginx.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_client::Client;
use labkit_network::ingress::{empty_table, run_ingress_controller};
use labkit_network::{Message, Reply};
use labkit_shell::{Call, CommandResult, Connection, Port, Program, ServeResult};

use super::ReverseProxy;
use super::certificates::check_key_pair;
use crate::container_programs::pod_program::{Created, InPod};

const HEALTH_PORT: u16 = 10254;

struct IngressController {
    client: Client,
    proxy: ReverseProxy,
}

pub(crate) fn program(pod: InPod) -> Created {
    let proxy = ReverseProxy::default();
    proxy.load(empty_table());
    Ok(Arc::new(IngressController { client: pod.client, proxy }))
}

impl Program for IngressController {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            call.context.log(
                "labkit: this controller imitates ingress-nginx. It has no ConfigMap, and few annotations",
            );
            let node_address = call.context.variable("HOST_IP").unwrap_or_default();
            run_ingress_controller(&self.client, node_address, check_key_pair, &|table| {
                self.proxy.load(table)
            })
            .await;
            Ok(0)
        })
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        [self.proxy.ports(), vec![Port::tcp(HEALTH_PORT)]].concat()
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(async move {
            if connection.port == HEALTH_PORT && matches!(message, Message::Http { .. }) {
                return Ok(Reply::Http(labkit_shell::response(200, "text/plain", "ok".to_owned())));
            }
            self.proxy.serve(message, connection).await
        })
    }
}
