//! The image of etcd in an ordinary pod: a store with one member, whose data ends with its container.
//!
//! Not implemented: its API on the network. Only servers of the same pod reach the store, and the port answers only
//! health checks.

use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_etcd::{Etcd, EtcdConfig};
use labkit_flags::flag_value;
use labkit_gaps::Gap;
use labkit_images::GRPC_HEALTH_PATH;
use labkit_shell::{
    Call, CommandResult, ConnectError, Connection, Message, Port, Program, ServeResult, page,
};
use tokio::sync::oneshot;

use super::pod_program::{Created, InPod, fail, process_name};
use crate::pod_stores::{PodPort, PodStores};

fn notice() -> String {
    let text = labkit_text::text!(
        "on the network, this etcd answers only health checks. It joins no cluster, keeps no files, and ignores all flags but the port of --listen-client-urls"
    );
    Gap::Difference(text).message()
}

struct InPodEtcd((PodStores, String, PodPort));

pub(super) fn program(InPod { container, .. }: InPod, stores: PodStores) -> Created {
    let urls = flag_value(&container.command, "listen-client-urls").unwrap_or("http://localhost:2379");
    let port = urls.rsplit(':').next().and_then(|port| port.parse().ok());
    let port = port.ok_or_else(|| format!("URL address does not have the form \"host:port\": {urls}"))?;
    Ok(Arc::new(InPodEtcd((stores, process_name(&container), (container.pod_uid, port)))))
}

impl Program for InPodEtcd {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        call.context.log(notice());
        Box::pin(run(self.0.clone(), call))
    }

    fn ports(&self, _: Duration) -> Vec<Port> {
        let (_, _, (_, port)) = &self.0;
        vec![Port::tcp(*port)]
    }

    fn serve<'a>(&'a self, message: Message, _: Connection<'a>) -> BoxFuture<'a, ServeResult> {
        Box::pin(async move {
            let Message::Http { request, .. } = message else { return Err(ConnectError::Reset) };
            Ok(match request.uri().path() {
                GRPC_HEALTH_PATH | "/livez" | "/readyz" => page(200, "ok\n"),
                "/health" => page(200, r#"{"health":"true","reason":""}"#),
                _ => page(501, notice() + "\n"),
            })
        })
    }
}

async fn run((stores, name, place): (PodStores, String, PodPort), call: &Call<'_>) -> CommandResult {
    if stores.locked().contains_key(&place) {
        return fail(call, &format!("listen tcp 127.0.0.1:{}: bind: address already in use", place.1));
    }
    let world = call.context.component.world().clone();
    // This task outlives the container and its machine, so that it can end the member.
    let (_running, ended) = oneshot::channel::<()>();
    world.component(&format!("{name}/runtime")).spawn(async move {
        let config = EtcdConfig { own_name: Some(name.clone()), ..EtcdConfig::default() };
        let etcd = Etcd::boot(&world, config).await;
        stores.locked().insert(place.clone(), etcd.clone());
        // The sender is dropped when the container ends.
        let _ = ended.await;
        stores.locked().remove(&place);
        etcd.kill(&name).await.expect("the member has this name");
        let disk = world.disk(&name);
        disk.files("").iter().for_each(|file| disk.remove(file));
    });
    std::future::pending().await
}
