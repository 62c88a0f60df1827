//! The image of etcd in an ordinary pod: a store with one member, whose data ends with its container.
//!
//! Not implemented: its ports. Only servers of the same pod reach it.

use labkit_etcd::{Etcd, EtcdConfig};
use labkit_shell::{Call, CommandResult, program_fn};
use tokio::sync::oneshot;

use super::flags;
use super::pod_program::{Created, InPod, fail, process_name};
use crate::pod_stores::{PodPort, PodStores};

const LISTEN: &str = "listen-client-urls";

pub(super) fn program(InPod { container, .. }: InPod, stores: PodStores) -> Created {
    // No client asks for the advertised URLs.
    let flags = flags::parse(&container.command, &[LISTEN, "advertise-client-urls"])?;
    let port = flags::local_port(flags.value(LISTEN).unwrap_or("http://localhost:2379"))?;
    let state = (stores, process_name(&container), (container.pod_uid, port));
    Ok(program_fn(state, |state, call| Box::pin(run(state.clone(), call))))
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
