//! The controller of the Gateway API, and the proxy that it starts for each Gateway. Counterparts: the control plane and
//! the data plane of NGINX Gateway Fabric.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::ObjectKey;
use labkit_client::Client;
use labkit_network::Message;
use labkit_network::gateway::{follow_table, run_gateway_controller};
use labkit_shell::{Call, CommandResult, Connection, Port, Program, ServeResult, program_fn};

use super::ReverseProxy;
use super::certificates::check_key_pair;
use crate::container_programs::pod_program::{Created, InPod, fail};

pub(crate) fn controller(pod: InPod) -> Created {
    Ok(program_fn(pod.client, |client, call| {
        Box::pin(async move {
            call.context.log(
                "labkit: this controller imitates NGINX Gateway Fabric. It serves Gateways and HTTPRoutes",
            );
            let service_type = call.context.variable("SERVICE_TYPE").unwrap_or("LoadBalancer");
            let why = run_gateway_controller(client, service_type, check_key_pair).await;
            fail(call, &why)
        })
    }))
}

struct GatewayProxy {
    client: Client,
    config_map: ObjectKey,
    proxy: ReverseProxy,
}

pub(crate) fn proxy(InPod { container, client }: InPod) -> Created {
    let [_, name] = container.command.as_slice() else {
        return Err("usage: gateway-proxy CONFIGMAP".to_owned());
    };
    let config_map = ObjectKey::new(&container.pod.namespace, name);
    Ok(Arc::new(GatewayProxy { client, config_map, proxy: ReverseProxy::default() }))
}

impl Program for GatewayProxy {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        Box::pin(async move {
            call.context.log(format!(
                "labkit: this proxy reads its routes from the ConfigMap {}",
                self.config_map.name
            ));
            follow_table(&self.client, &self.config_map, &|table| self.proxy.load(table)).await;
            Ok(0)
        })
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        self.proxy.ports()
    }

    fn serve<'a>(&'a self, message: Message, connection: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(self.proxy.serve(message, connection))
    }
}
