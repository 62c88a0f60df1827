//! `labkit up`: runs a lab without tasks in this terminal, on a cluster that the flags describe.

use std::collections::BTreeMap;
use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};
use labkit_cluster::node::Catalogue;
use labkit_cluster::spec::{
    ApiServerSpec, CloudSpec, ControlPlaneSpec, ControllerManagerSpec, EtcdSpec, GatewayControllerSpec,
    IngressControllerSpec, MetricsServerSpec, NetworkSpec, NodesSpec, SchedulerSpec,
};
use labkit_cluster::{
    BootError, Cluster, ClusterSpec, ServeError, ServeOptions, ServedEndpoints, StaticTokens, names_a_file,
    with_referenced_files,
};
use labkit_commands::status::{print_env, public_variables};
use labkit_course::MemoryFiles;
use labkit_course::kubeadm::{self, Kubeadm};
use labkit_daemon::{ShutdownSignals, components, open_files, serve_without_tasks};
use labkit_live::LiveLab;
use labkit_screen::layout::millis;
use labkit_screen::{Exit, Failure, Outcome, Screen, Style};
use labkit_sim::{Pace, World};
use labkit_storage::files::cannot_read;
use labkit_storage::{LabState, State};
use labkit_text::text;
use labkit_workbench::page::Shape;
use serde_json::json;

use crate::progress_bar::Progress;

/// The flags that describe a cluster, which a shape does by itself.
const CLUSTER_FLAGS: [&str; 21] = [
    "config",
    "nodes",
    "etcd",
    "service_cluster_ip_range",
    "token_auth_file",
    "authorization_mode",
    "anonymous_auth",
    "audit_policy_file",
    "audit_log_path",
    "etcd_compaction_interval",
    "enable_admission_plugins",
    "disable_admission_plugins",
    "api_server_flags",
    "controllers",
    "control_plane",
    "networked",
    "proxy_mode",
    "load_balancers",
    "node_plugins",
    "storage",
    "metrics_server",
];

#[derive(Debug, Args)]
#[command(group(ArgGroup::new("networked").multiple(true)))]
pub struct UpArguments {
    /// Start one of the playground's clusters. `basic` has the nodes controlplane and node01. `upgrade` is one minor
    /// version behind, and its machine node02 has not joined. `ha` has three control plane nodes.
    #[arg(long, value_name = "SHAPE", conflicts_with_all = CLUSTER_FLAGS)]
    pub shape: Option<Shape>,
    /// Path to a kubeadm configuration file with a ClusterConfiguration (v1beta3 or v1beta4), which may specify an
    /// external etcd. Flags take precedence over the file.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Number of worker nodes. Use 0 for a cluster without workers.
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u16).range(0..=5000))]
    pub nodes: u16,
    /// Number of etcd members. Must be 1, 3 or 5 [default: 1].
    #[arg(long, value_name = "N")]
    pub etcd: Option<u8>,
    /// Port for the API server to listen on (127.0.0.1 only). Use 0 to pick a free port.
    #[arg(long, value_name = "PORT", default_value_t = 0)]
    pub secure_port: u16,
    /// IP range from which to assign service cluster IPs [default: 10.96.0.0/12].
    #[arg(long, value_name = "CIDR")]
    pub service_cluster_ip_range: Option<String>,
    /// CA certificates (PEM) for client authentication, in addition to the cluster's own CA.
    #[arg(long, value_name = "FILE")]
    pub client_ca_file: Option<PathBuf>,
    /// File of static tokens, with one user per line in the format token,user,uid,"group1,group2".
    #[arg(long, value_name = "FILE")]
    pub token_auth_file: Option<PathBuf>,
    /// Comma-separated list of authorization modes: Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny [default:
    /// AlwaysAllow].
    #[arg(long, value_name = "MODES")]
    pub authorization_mode: Option<String>,
    /// Treat requests without credentials as system:anonymous. Disabled if the authorization mode is AlwaysAllow
    /// [default: true].
    #[arg(long, value_name = "BOOL")]
    pub anonymous_auth: Option<String>,
    /// Path to the audit policy file, which defines which requests the API server records.
    #[arg(long, value_name = "FILE")]
    pub audit_policy_file: Option<PathBuf>,
    /// Path of the audit log file on the master node. Use - to write to the API server's pod log.
    #[arg(long, value_name = "PATH", requires = "control_plane", allow_hyphen_values = true)]
    pub audit_log_path: Option<String>,
    /// The interval at which the API server compacts etcd. Use 0 to disable compaction [default: 5m].
    #[arg(long, value_name = "DURATION")]
    pub etcd_compaction_interval: Option<String>,
    /// Admission plugins to enable in addition to the default ones.
    #[arg(long, value_name = "PLUGINS")]
    pub enable_admission_plugins: Option<String>,
    /// Admission plugins to disable.
    #[arg(long, value_name = "PLUGINS")]
    pub disable_admission_plugins: Option<String>,
    /// Additional flag to pass to kube-apiserver, such as oidc-client-id=kubernetes. Can be specified multiple times.
    #[arg(long = "api-server-flag", value_name = "NAME=VALUE")]
    pub api_server_flags: Vec<String>,
    /// Controllers to enable. * enables all controllers, and -NAME disables the named controller [default: *].
    #[arg(long, value_name = "CONTROLLERS", allow_hyphen_values = true)]
    pub controllers: Option<String>,
    /// Show the control plane as static pods, on a node named master.
    #[arg(long)]
    pub control_plane: bool,
    /// Start kube-proxy and CoreDNS so that services are reachable, and enforce network policies.
    #[arg(long, group = "networked")]
    pub network: bool,
    /// Which kube-proxy mode to use: iptables, ipvs or nftables.
    #[arg(long, value_name = "MODE", default_value = "iptables", requires = "networked")]
    pub proxy_mode: String,
    /// Assign an external IP to each service of type LoadBalancer.
    #[arg(long, requires = "networked")]
    pub load_balancers: bool,
    /// Plugins to run on each worker as components that faults can stop: cri, cni, csi, devicePlugin.
    #[arg(long, value_name = "PLUGINS", value_delimiter = ',')]
    pub node_plugins: Vec<String>,
    /// Run the nodes in a simulated cloud, with a cloud controller manager for nodes, routes and load balancers.
    /// Implies --network.
    #[arg(long, group = "networked")]
    pub cloud: bool,
    /// Install an ingress controller with the default IngressClass nginx. Implies --network.
    #[arg(long, group = "networked")]
    pub ingress: bool,
    /// Install the Gateway API, and a controller with the GatewayClass nginx. Implies --network.
    #[arg(long, group = "networked")]
    pub gateway: bool,
    /// File that declares more container images, in the format of `cluster.images` in a lab file.
    #[arg(long, value_name = "FILE")]
    pub images: Option<PathBuf>,
    /// Install a default storage class, so that each claim gets a volume.
    #[arg(long)]
    pub storage: bool,
    /// Install a metrics server, for `kubectl top`.
    #[arg(long)]
    pub metrics_server: bool,
}

pub fn run(screen: &Screen, arguments: &UpArguments) -> Outcome {
    let kubeadm = arguments.config.as_deref().map(|file| kubeadm(screen, file)).transpose()?;
    let cluster_name = kubeadm.as_ref().and_then(|kubeadm| kubeadm.cluster_name.clone());
    let mut spec = spec(screen, arguments, kubeadm.unwrap_or_default())?;
    if let Some(shape) = arguments.shape {
        spec = ClusterSpec { images: spec.images, ..shape.cluster() };
    }
    let has_storage = arguments.storage || arguments.shape.is_some();
    let client_ca_pem = match &arguments.client_ca_file {
        None => String::new(),
        Some(file) => read(file)?,
    };
    let options = ServeOptions {
        secure_port: Some(arguments.secure_port),
        cluster_name: cluster_name.unwrap_or_else(|| "labkit-up".to_owned()),
        client_ca_pem,
        ..ServeOptions::default()
    };
    open_files::raise_limit_or_advise(screen);
    // Private keys are derived from the seed, so it must not be predictable.
    let seed = RandomState::new().hash_one(std::process::id());
    // Test suites also start clusters where the home folder is read-only.
    let claim = |state: State| state.claim_for_up();
    let running = State::open().and_then(claim).or_else(|_| State::open_temporary().and_then(claim))?;
    let place = running.lab();
    labkit_sim::run(Pace::Wall, seed, |world| live(screen, place, world, spec, options, has_storage))
}

/// Reads a kubeadm file, and warns about unsupported fields.
fn kubeadm(screen: &Screen, file: &Path) -> Result<Kubeadm, Failure> {
    let name = file.display();
    let read_file = |path: &Path| fs::read_to_string(path);
    let kubeadm = kubeadm::parse(&read(file)?, Some(&read_file)).map_err(|problems| {
        let problems: Vec<&str> =
            problems.iter().map(|problem| problem.for_language(screen.language)).collect();
        let problems = problems.join("; ");
        Failure::usage(format!("{name}: {problems}"))
    })?;
    for warning in &kubeadm.warnings {
        screen.warn(format!("{name}: {}", warning.for_language(screen.language)));
    }
    Ok(kubeadm)
}

/// Combines the arguments and the kubeadm file into a cluster. Invalid values are usage errors.
fn spec(screen: &Screen, arguments: &UpArguments, kubeadm: Kubeadm) -> Result<ClusterSpec, Failure> {
    let static_tokens = match &arguments.token_auth_file {
        None => StaticTokens::default(),
        Some(file) => StaticTokens::parse(&read(file)?)
            .map_err(|error| Failure::usage(format!("--token-auth-file {}: {error}", file.display())))?,
    };
    let audit_policy = arguments.audit_policy_file.as_deref().map(read).transpose()?;
    let named = [
        ("audit-policy-file", &audit_policy),
        ("audit-log-path", &arguments.audit_log_path),
        ("service-cluster-ip-range", &arguments.service_cluster_ip_range),
        ("authorization-mode", &arguments.authorization_mode),
        ("anonymous-auth", &arguments.anonymous_auth),
        ("etcd-compaction-interval", &arguments.etcd_compaction_interval),
        ("enable-admission-plugins", &arguments.enable_admission_plugins),
        ("disable-admission-plugins", &arguments.disable_admission_plugins),
    ];
    let given = |(name, value): (&str, &Option<String>)| Some((name.to_owned(), value.clone()?));
    let mut flags = kubeadm.api_server;
    if !arguments.control_plane && flags.remove("audit-log-path").is_some() {
        screen.warn(text!(
            "audit-log-path has no effect without --control-plane: the log is a file on the master node"
        ));
    }
    flags.extend(named.into_iter().filter_map(given));
    for flag in &arguments.api_server_flags {
        let (name, value) = flag
            .trim_start_matches('-')
            .split_once('=')
            .ok_or_else(|| Failure::usage(text!("--api-server-flag {flag}: expected NAME=VALUE")))?;
        let value =
            if names_a_file(name) { read_flag_file(name, Path::new(value))? } else { value.to_owned() };
        flags.insert(name.to_owned(), value);
    }
    let mut controllers = kubeadm.controller_manager;
    controllers.extend(given(("controllers", &arguments.controllers)));
    if arguments.storage {
        controllers.insert("enable-hostpath-provisioner".to_owned(), "true".to_owned());
    }
    if kubeadm.etcd.external.is_some() && arguments.etcd.is_some_and(|members| members != 1) {
        return Err(Failure::usage(text!(
            "--etcd cannot be used with a file that configures an external etcd"
        )));
    }
    let nodes = (arguments.nodes > 0).then(|| NodesSpec {
        count: arguments.nodes,
        plugins: arguments.node_plugins.clone(),
        ..NodesSpec::default()
    });
    let members = arguments.etcd.unwrap_or(kubeadm.etcd.members);
    // Each member has a node of the control plane, which also runs the other components.
    let replicas =
        if arguments.control_plane && kubeadm.etcd.external.is_none() { members.clamp(1, 5) } else { 1 };
    let spec = ClusterSpec {
        preset: None,
        edition: None,
        unknown_images: None,
        sleep: Default::default(),
        kubeadm: None,
        programs: Default::default(),
        etcd: Some(EtcdSpec { members, ..kubeadm.etcd }),
        api_server: Some(ApiServerSpec {
            flags,
            static_tokens,
            certificate_names: kubeadm.certificate_names,
            replicas,
        }),
        controller_manager: Some(ControllerManagerSpec { flags: controllers, replicas }),
        scheduler: Some(SchedulerSpec { flags: kubeadm.scheduler, replicas }),
        nodes,
        control_plane: arguments.control_plane.then(ControlPlaneSpec::default),
        network: (arguments.network || arguments.cloud || arguments.ingress || arguments.gateway).then(
            || NetworkSpec {
                proxy_mode: arguments.proxy_mode.clone(),
                load_balancers: arguments.load_balancers,
                ..NetworkSpec::default()
            },
        ),
        cloud: arguments.cloud.then(CloudSpec::default),
        ingress_controller: arguments.ingress.then(IngressControllerSpec::default),
        gateway_controller: arguments.gateway.then(GatewayControllerSpec::default),
        shelf: Default::default(),
        metrics_server: arguments.metrics_server.then(MetricsServerSpec::default),
        images: arguments.images.as_deref().map(images).transpose()?.unwrap_or_default().0,
    };
    match spec.problems().as_slice() {
        [] => Ok(spec),
        problems => {
            let messages = problems.iter().map(|problem| &problem.message);
            Err(Failure::usage(labkit_text::Text::joined(messages, "; ")).next("labkit up --help"))
        }
    }
}

fn images(file: &Path) -> Result<Catalogue, Failure> {
    let name = file.to_string_lossy();
    let files = MemoryFiles([(name.to_string(), read(file)?.into_bytes())].into());
    labkit_course::load_images(&files, &name).map_err(Failure::diagnostics)
}

/// Reads the file that a flag of the API server names, with the files that it refers to.
fn read_flag_file(flag: &str, file: &Path) -> Result<String, Failure> {
    let read_other = |other: &Path| fs::read_to_string(other).map_err(|error| error.to_string());
    with_referenced_files(flag, file, read(file)?, &read_other).map_err(Failure::usage)
}

fn read(file: &Path) -> Result<String, Failure> {
    let bytes = fs::read(file).map_err(|error| cannot_read(file, &error))?;
    labkit_notation::document::decode(&file.to_string_lossy(), &bytes)
        .map_err(|problem| Failure::diagnostics(vec![problem]))
}

async fn live(
    screen: &Screen,
    place: &LabState,
    world: World,
    spec: ClusterSpec,
    options: ServeOptions,
    storage: bool,
) -> Outcome {
    world.trace().keep(LiveLab::RECORDS_WITHOUT_TASKS);
    let mut shutdown = ShutdownSignals::listen(true)?;
    let progress = Progress::spinning(screen);
    progress.set_message(text!("booting a cluster"));
    let booted = async {
        let external = spec.etcd.as_ref().and_then(|etcd| etcd.external.as_ref());
        let cluster = Cluster::boot(&world, &spec).await.map_err(|error| match (external, &error) {
            (Some(external), BootError::ExternalEtcd | BootError::ApiServer(_)) => {
                let endpoints = external.endpoints.join(",");
                Failure::failed(text!("the control plane did not start on the etcd at {endpoints}: {error}"))
                    .next(format!("etcdctl --endpoints {endpoints} endpoint health"))
            }
            (Some(_), _) => Failure::failed(text!("the control plane did not start: {error}")),
            (None, _) => Failure::bug(text!("the control plane did not start: {error}")),
        })?;
        if storage {
            let installed = cluster.install_storage_class().await;
            installed.map_err(|error| Failure::failed(format!("--storage: {error}")))?;
        }
        let served = cluster.serve(&options).await.map_err(|error| match error {
            ServeError::ClientCa(why) => Failure::usage(format!("--client-ca-file: {why}")),
            error => {
                Failure::failed(text!("cannot open the ports: {error}")).next("labkit up --secure-port 0")
            }
        })?;
        Ok::<_, Failure>((cluster, served))
    };
    let (cluster, served) = tokio::select! {
        biased;
        () = shutdown.wait() => return Ok(Exit::Passed),
        booted = booted => booted?,
    };
    drop(progress);
    let boot_ms = millis(world.clock().elapsed());
    let announce = |env: &[(String, String)]| say_ready(screen, place, &cluster, &served, env, boot_ms);
    tokio::select! {
        biased;
        () = shutdown.wait() => {}
        stopped = serve_without_tasks(screen, place, &cluster, &served, announce) => stopped?,
    }
    Ok(if world.bugs().is_empty() { Exit::Passed } else { Exit::Bug })
}

fn say_ready(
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
        let env: BTreeMap<&str, &str> = public_variables(env).collect();
        return screen.print_json(&json!({
            "lab": name, "apiServer": url, "kubeconfig": kubeconfig, "components": components, "bootMs": boot_ms,
            "env": env,
        }));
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
    let ends = text!("Press Ctrl-C to stop.");
    screen.print(format!("\n{}", screen.paint(Style::Dim, &ends)));
}
