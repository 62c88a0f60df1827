//! `labkit up`: runs a lab without tasks in this terminal, on a cluster that the flags describe.

mod arguments;
mod spec;

use std::collections::BTreeMap;

use labkit_cluster::spec::ApiServerSpec;
use labkit_cluster::{BootError, Cluster, ClusterSpec, ServeError, ServeOptions, ServedEndpoints};
use labkit_commands::status::{print_env, public_variables};
use labkit_live::LiveLab;
use labkit_local::daemon::{ShutdownSignals, components, open_files, serve_without_tasks};
use labkit_local::storage::{LabState, State};
use labkit_screen::layout::millis;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_sim::{Pace, World};
use labkit_text::text;
use serde::Serialize;

use crate::progress_bar::Progress;
use crate::random::random_seed;
pub(super) use spec::read_text;
use spec::{cluster_spec, read_kubeadm};

pub use arguments::UpArguments;

pub fn run(screen: &Screen, arguments: &UpArguments) -> Outcome {
    let kubeadm = arguments.config.as_deref().map(|file| read_kubeadm(screen, file)).transpose()?;
    let cluster_name = kubeadm.as_ref().and_then(|kubeadm| kubeadm.cluster_name.clone());
    let mut spec = cluster_spec(screen, arguments, kubeadm.unwrap_or_default())?;
    if let Some(shape) = arguments.shape {
        spec = ClusterSpec { images: spec.images, ..shape.cluster() };
    }
    let has_storage = arguments.storage || arguments.shape.is_some();
    let client_ca_pem = match &arguments.client_ca_file {
        None => String::new(),
        Some(file) => read_text(file)?,
    };
    let options = ServeOptions {
        secure_port: Some(arguments.secure_port),
        cluster_name: cluster_name.unwrap_or_else(|| "labkit-up".to_owned()),
        client_ca_pem,
        ..ServeOptions::default()
    };
    open_files::raise_limit_or_advise(screen);
    // Private keys are derived from the seed, so it must not be predictable.
    let seed = random_seed().0;
    // Test suites also start clusters where the home folder is read-only.
    let claim = |state: State| state.claim_for_up();
    let running = State::open().and_then(claim).or_else(|_| State::open_temporary().and_then(claim))?;
    let place = running.lab();
    labkit_sim::run(Pace::Wall, seed, |world| serve(screen, place, world, spec, options, has_storage))
}

/// Boots the cluster, and serves it until it is stopped.
async fn serve(
    screen: &Screen,
    place: &LabState,
    world: World,
    spec: ClusterSpec,
    options: ServeOptions,
    has_storage: bool,
) -> Outcome {
    world.trace().keep(LiveLab::RECORDS_WITHOUT_TASKS);
    let mut shutdown = ShutdownSignals::listen_in_foreground()?;
    let progress = Progress::spinning(screen);
    progress.set_message(text!("booting a cluster"));

    let (cluster, served) = tokio::select! {
        biased;
        () = shutdown.wait() => return Ok(Exit::Passed),
        booted = boot(&world, &spec, &options, has_storage) => booted?,
    };
    drop(progress);
    let boot_ms = millis(world.clock().elapsed());
    let announce = |env: &[(String, String)]| print_ready(screen, place, &cluster, &served, env, boot_ms);
    tokio::select! {
        biased;
        () = shutdown.wait() => {}
        stopped = serve_without_tasks(screen, place, &cluster, &served, announce) => stopped?,
    }
    Ok(if world.bugs().is_empty() { Exit::Passed } else { Exit::Bug })
}

/// Boots the cluster and opens its ports.
async fn boot(
    world: &World,
    spec: &ClusterSpec,
    options: &ServeOptions,
    has_storage: bool,
) -> Result<(Cluster, ServedEndpoints), Failure> {
    let external = spec.etcd.as_ref().and_then(|etcd| etcd.external.as_ref());
    let cluster = Cluster::boot(world, spec).await.map_err(|error| match (external, &error) {
        (Some(external), BootError::ExternalEtcd | BootError::ApiServer(_)) => {
            let endpoints = external.endpoints.join(",");
            Failure::failed(text!("the control plane did not start on the etcd at {endpoints}: {error}"))
                .next(format!("etcdctl --endpoints {endpoints} endpoint health"))
        }
        (Some(_), _) => Failure::failed(text!("the control plane did not start: {error}")),
        (None, _) => Failure::bug(text!("the control plane did not start: {error}")),
    })?;
    if has_storage {
        let installed = cluster.install_storage_class().await;
        installed.map_err(|error| Failure::failed(format!("--storage: {error}")))?;
    }
    let served = cluster.serve(options).await.map_err(|error| match error {
        ServeError::ClientCa(why) => Failure::usage(format!("--client-ca-file: {why}")),
        error => Failure::failed(text!("cannot open the ports: {error}")).next("labkit up --secure-port 0"),
    })?;
    Ok((cluster, served))
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsonOutput<'a> {
    lab: &'a str,
    api_server: &'a str,
    kubeconfig: &'a str,
    components: &'a [String],
    boot_ms: u64,
    env: BTreeMap<&'a str, &'a str>,
}

fn print_ready(
    screen: &Screen,
    place: &LabState,
    cluster: &Cluster,
    served: &ServedEndpoints,
    env: &[(String, String)],
    boot_ms: u64,
) {
    let name = &place.name;
    let kubeconfig = place.kubeconfig().display().to_string();
    let url = served.api_server_url.as_deref().unwrap_or_default();
    let components = components(cluster, true);
    if screen.json {
        let env = public_variables(env).collect();
        return screen.print_json(&JsonOutput {
            lab: name,
            api_server: url,
            kubeconfig: &kubeconfig,
            components: &components,
            boot_ms,
            env,
        });
    }
    let components = components.join(", ");
    screen.print_prose(text!("Ready in {boot_ms} ms: {components}"));
    screen.print(text!("API server: {url}"));
    screen.print(format!("kubeconfig: {kubeconfig}"));
    if cluster.spec().api_server.as_ref().is_some_and(ApiServerSpec::allows_everything) {
        let text = text!(
            "Every authenticated user and service account may do everything (AlwaysAllow). To enforce roles, add `--authorization-mode Node,RBAC`."
        );
        screen.print_prose(screen.paint(Style::Yellow, text));
    }
    screen.print("");
    screen.print_prose(text!("In another terminal, run labkit shell {name}, or set these variables:"));
    print_env(screen, env);
    let advice = text!("Press Ctrl-C to stop.");
    screen.print(format!("\n{}", screen.paint(Style::Dim, &advice)));
}
