//! `kubeadm join`: makes a machine a worker. Counterpart: `cmd/join.go`, `cmd/phases/join`.

use std::time::Duration;

use labkit_flags::{CommandLine, Flag};
use labkit_gaps::Gap;
use serde_json::json;

use super::api::{Api, ApiError, Identity, to_base64};
use super::command::{BOOTSTRAP_CONF, CA_FILE, KUBELET_CONF, Kubeadm, Outcome, parse};
use super::config::{ClusterConfig, download_kubelet_config, to_yaml};
use super::discovery::{ClusterInfo, discover};
use super::skew::report_newer_kubelet;
use super::token::Token;
use crate::image::is_ready;
use crate::process;
use crate::target::Target;

const HASH: &str = "discovery-token-ca-cert-hash";
const UNSAFE: &str = "discovery-token-unsafe-skip-ca-verification";
const FLAGS: [Flag; 5] = [
    Flag::value("token"),
    Flag::value(HASH),
    Flag::switch(UNSAFE),
    Flag::value("cri-socket"),
    Flag::value("node-name"),
];
const IP_FORWARD: &str = "/proc/sys/net/ipv4/ip_forward";
const TLS_BOOTSTRAP_TIMEOUT: Duration = Duration::from_secs(300);
const POLL: Duration = Duration::from_millis(500);
const JOINED: &str = "\nThis node has joined the cluster:\n\
                      * The kubelet has sent a certificate signing request, and has received its certificate.\n\
                      * It now connects to the API server with that certificate.\n\n\
                      Run 'kubectl get nodes' on the control plane to see this node.";

pub(super) async fn run(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let flags = parse("join", arguments, &FLAGS, 1)?;
    let (Some(server), Some(token)) = (flags.operands.first(), flags.value("token")) else {
        return Err("discovery: the address of an API server and --token must be set".to_owned().into());
    };
    let token = Token::parse(token)?;
    let pins = pins(&flags)?;
    check_machine_flags(kubeadm, &flags)?;

    kubeadm.say("[preflight] Running pre-flight checks").await?;
    let failed = |why: String| format!("error execution phase preflight: {why}");
    if kubeadm.machine.has_swap() {
        kubeadm
            .say("\t[WARNING Swap]: swap is on. Turn it off, or configure the kubelet to tolerate it")
            .await?;
    }
    preflight(kubeadm).map_err(failed)?;
    if !kubeadm.machine.is_kubelet_enabled() {
        kubeadm
            .say(
                "\t[WARNING Service-Kubelet]: kubelet service is not enabled; run 'systemctl enable kubelet'",
            )
            .await?;
    }
    let info = discover(kubeadm, server, &token, &pins).await;
    let info =
        info.map_err(|why| failed(format!("couldn't validate the identity of the API Server: {why}")))?;
    let api = kubeadm.connect(&info.server, Some(&info.authority_pem), Identity::Token(token.to_string()))?;
    let config = ClusterConfig::read(kubeadm, &api, "preflight").await?;
    if kubeadm.version().minor > config.version.minor + 1 {
        let why =
            format!("kubeadm {} cannot join a cluster of version {}", kubeadm.version(), config.version);
        return Err(failed(why).into());
    }
    check_name(kubeadm, &api).await.map_err(|why| format!("error execution phase kubelet-start: {why}"))?;

    start_kubelet(kubeadm, &api, &info, &token).await?;
    kubeadm.say("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap").await?;
    let waited = tokio::time::timeout(TLS_BOOTSTRAP_TIMEOUT, wait_for_node(kubeadm)).await;
    waited.map_err(|_| {
        "the kubelet has not registered the node in time; see 'journalctl -u kubelet'".to_owned()
    })?;
    // The token is no longer needed.
    let _ = kubeadm.machine.remove_file(BOOTSTRAP_CONF);
    kubeadm.say(JOINED).await
}

fn pins(flags: &CommandLine) -> Result<Vec<String>, String> {
    let pins: Vec<String> =
        flags.values(HASH).flat_map(|list| list.split(',')).map(str::to_lowercase).collect();
    if pins.is_empty() && !flags.is_on(UNSAFE) {
        return Err(format!("token-based discovery without --{HASH} is unsafe. Set it, or pass --{UNSAFE}"));
    }
    let is_hash = |digits: &str| digits.len() == 64 && digits.bytes().all(|byte| byte.is_ascii_hexdigit());
    if let Some(pin) = pins.iter().find(|pin| !pin.strip_prefix("sha256:").is_some_and(is_hash)) {
        return Err(format!(
            "invalid discovery token CA certificate hash {pin:?}: expected sha256: and 64 hex digits"
        ));
    }
    Ok(pins)
}

/// Accepts the flags that say what is true of the machine anyway.
fn check_machine_flags(kubeadm: &Kubeadm<'_>, flags: &CommandLine) -> Result<(), String> {
    if flags.value("node-name").is_some_and(|name| name != kubeadm.node) {
        return Err(Gap::only("kubeadm join", format!("--node-name={}", kubeadm.node)).message());
    }
    if flags.value("cri-socket").is_some_and(|socket| !socket.ends_with("/run/containerd/containerd.sock")) {
        return Err(
            Gap::only("kubeadm join", "--cri-socket=unix:///run/containerd/containerd.sock").message()
        );
    }
    Ok(())
}

fn preflight(kubeadm: &Kubeadm<'_>) -> Result<(), String> {
    let mut errors = Vec::new();
    if let Some(why) = kubeadm.machine.runtime_error() {
        errors.push(format!("\n\t[ERROR CRI]: container runtime is not running: {why}"));
    }
    if !kubeadm.machine.forwards_packets() {
        let name = IP_FORWARD.replace('/', "-");
        errors.push(format!("\n\t[ERROR FileContent-{name}]: {IP_FORWARD} contents are not set to 1"));
    }
    for path in [KUBELET_CONF, BOOTSTRAP_CONF, CA_FILE].into_iter().filter(|path| kubeadm.has_file(path)) {
        errors.push(format!("\n\t[ERROR FileAvailable-{}]: {path} already exists", path.replace('/', "-")));
    }
    if kubeadm.machine.has_kubelet() {
        errors.push("\n\t[ERROR Port-10250]: Port 10250 is in use".to_owned());
    }
    if errors.is_empty() {
        return Ok(());
    }
    Err(format!("[preflight] Some fatal errors occurred:{}", errors.concat()))
}

async fn check_name(kubeadm: &Kubeadm<'_>, api: &Api) -> Result<(), String> {
    let name = kubeadm.node;
    match api.get(&format!("/api/v1/nodes/{name}")).await {
        Ok(node) if is_ready(&node) => Err(format!(
            "a Node with name {name:?} and status \"Ready\" already exists in the cluster. Delete that Node first"
        )),
        Ok(_) | Err(ApiError::NotFound(_)) => Ok(()),
        Err(error) => Err(format!("cannot get Node {name:?}: {error}")),
    }
}

/// Gives the kubelet its configuration, the CA and the token, and restarts it.
async fn start_kubelet(kubeadm: &Kubeadm<'_>, api: &Api, info: &ClusterInfo, token: &Token) -> Outcome {
    let user = "tls-bootstrap-token-user";
    let context = format!("{user}@kubernetes");
    let cluster =
        json!({"certificate-authority-data": to_base64(&info.authority_pem), "server": info.server});
    let kubeconfig = json!({
        "apiVersion": "v1", "kind": "Config",
        "clusters": [{"name": "kubernetes", "cluster": cluster}],
        "users": [{"name": user, "user": {"token": token.to_string()}}],
        "contexts": [{"name": context, "context": {"cluster": "kubernetes", "user": user}}],
        "current-context": context,
    });
    download_kubelet_config(kubeadm, api).await?;
    kubeadm.machine.write_file(BOOTSTRAP_CONF, &to_yaml(&kubeconfig))?;
    kubeadm.machine.write_file(CA_FILE, &info.authority_pem)?;
    kubeadm.say("[kubelet-start] Starting the kubelet").await?;
    let kubelet = Target::Kubelet(kubeadm.node.to_owned());
    process::end(kubeadm.cluster, &kubelet).await;
    process::start(kubeadm.cluster, &kubelet).await.map_err(|error| error.to_string())?;
    report_newer_kubelet(kubeadm.cluster, kubeadm.node);
    Ok(())
}

/// Waits until the kubelet has a certificate with which it finds its Node.
async fn wait_for_node(kubeadm: &Kubeadm<'_>) {
    let path = format!("/api/v1/nodes/{}", kubeadm.node);
    loop {
        tokio::time::sleep(POLL).await;
        let Ok(api) = kubeadm.connect_with(KUBELET_CONF) else { continue };
        if api.get(&path).await.is_ok() {
            return;
        }
    }
}
