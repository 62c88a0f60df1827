//! `etcd` on the workstation: one member that starts from a data directory, so that a student can look into a backup.
//! Only the workstation's etcdctl reaches it, and a lab does not record its requests.

use std::net::Ipv4Addr;
use std::sync::Arc;

use labkit_etcd::{EtcdConfig, ctl};
use labkit_flags::Syntax;
use labkit_gaps::Gap;
use labkit_node::WORKSTATION;
use labkit_shell::{Call, CommandResult, Listening, Program, absolute, parent, program_fn};
use tokio::sync::oneshot;

use super::servers::{OwnMember, OwnMembers};
use crate::container_programs::flags;
use crate::control_plane::data_directories::{DATABASE, refuse_note};

const FLAGS: &[&str] = &["advertise-client-urls", "data-dir", "listen-client-urls", "name"];

pub(super) fn program(members: OwnMembers) -> Arc<dyn Program> {
    program_fn(members, |members, call| Box::pin(run(members, call)))
}

async fn run(members: &OwnMembers, call: &Call<'_>) -> CommandResult {
    let (_running, ended) = oneshot::channel();
    let mut listening = match start(members, call, ended).await {
        Ok(listening) => listening,
        Err(why) => return call.print_error(why).await,
    };
    let (now, port) = (call.now(), listening.port);
    let line =
        format!("{now:.0}\tinfo\tready to serve client requests\t{{\"address\": \"127.0.0.1:{port}\"}}\n");
    call.io.stderr.write(line).await?;
    // The port speaks only gRPC, so it closes the connections of other clients.
    while listening.connections.recv().await.is_some() {}
    Ok(0)
}

/// Starts a member, which runs until the sender of `ended` is dropped.
async fn start(
    members: &OwnMembers,
    call: &Call<'_>,
    ended: oneshot::Receiver<()>,
) -> Result<Listening, String> {
    let flags = flags::parse(Syntax::Go, call.words, FLAGS)?;
    let name = flags.value("name").unwrap_or("default");
    let directory = flags.value("data-dir").map_or_else(|| format!("{name}.etcd"), str::to_owned);
    let url = flags.value("listen-client-urls").unwrap_or("http://localhost:2379");
    let port = flags::local_port(url)
        .map_err(|_| Gap::only("etcd", "--listen-client-urls http://127.0.0.1:PORT").message())?;
    let listening = call.context.sockets.listen(Ipv4Addr::LOCALHOST, port);
    let listening = listening.map_err(|why| format!("listen tcp 127.0.0.1:{port}: bind: {why}"))?;
    let (port, database) = (listening.port, absolute(&call.path(&directory), DATABASE));
    if members.locked().values().any(|member| member.database == database) {
        return Err(format!("cannot lock data directory {directory:?}: another etcd uses it"));
    }
    let content = call.files().read(&database).ok();
    content.as_deref().map_or(Ok(()), refuse_note)?;
    if content.is_none() {
        let note = format!("labkit: {directory} has no data, so the store is empty\n");
        call.io.stderr.write(note).await.map_err(|_| "cannot write the log")?;
    }
    let urls = flags.value("advertise-client-urls").unwrap_or(url).split(',').map(str::to_owned).collect();
    let (members, context, (started, outcome)) = (members.clone(), call.context.clone(), oneshot::channel());
    // This task outlives the process, so that it can end the member.
    call.context.component.spawn(async move {
        let (world, name) = (context.component.world(), format!("{WORKSTATION}/etcd-{port}"));
        let config = EtcdConfig { own_name: Some(name.clone()), ..EtcdConfig::default() };
        let etcd = match ctl::boot_from_database(world, config, content.as_deref()).await {
            Ok(etcd) => etcd,
            Err(why) => return drop(started.send(Err(why))),
        };
        etcd.set_client_urls(&name, urls).expect("the member has this name");
        let first_revision = etcd.members()[0].revision;
        members
            .locked()
            .insert(port, OwnMember { etcd: etcd.clone(), name: name.clone(), database: database.clone() });
        let _ = started.send(Ok(()));
        let _ = ended.await;
        members.locked().remove(&port);
        let has_changed = etcd.members()[0].revision != first_revision;
        if let Some(data) = ctl::database_of(&etcd, &name).filter(|_| has_changed) {
            let (files, now) = (&context.files, context.now());
            // The process has ended, so nobody can report a full disk.
            let _ = files
                .make_directories(parent(&database), now)
                .and_then(|()| files.write(&database, &data, false, now));
        }
        etcd.kill(&name).await.expect("the member has this name");
        let disk = world.disk(&name);
        disk.files("").iter().for_each(|file| disk.remove(file));
    });
    outcome.await.map_err(|error| error.to_string())?.map(|()| listening)
}
