//! A kubelet without a kubeconfig asks for its first certificate with a bootstrap token. Counterpart:
//! `pkg/kubelet/certificate/bootstrap`.

use std::time::Duration;

use futures::future::BoxFuture;
use http::Method;
use labkit_api::UserInfo;
use labkit_client::Client;
use labkit_node::Machine;
use labkit_pki::{Extensions, Key, Leaf, SigningRequest, kubeconfig};
use labkit_sim::log_error;
use rand::RngCore as _;
use serde_json::{Value, json};

use super::api::{Api, from_base64, text, to_base64};
use super::command::{BOOTSTRAP_CONF, KUBELET_CONF};
use super::discovery::ClusterInfo;
use crate::cluster::Cluster;
use crate::spec::Flags;
use crate::target::Target;

const REQUESTS: &str = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const POLL: Duration = Duration::from_secs(1);
const RETRY: Duration = Duration::from_secs(10);

type Connect = Box<dyn Fn(Flags) -> Result<Client, String> + Send + Sync>;

/// Runs the kubelet's service, after the bootstrap if one is due. Never returns.
pub(crate) fn run_kubelet(cluster: &Cluster, node: &str, connect: Connect) -> BoxFuture<'static, ()> {
    let machine = cluster.inner.machines[node].clone();
    let is_due = |machine: &Machine| {
        machine.read_file(BOOTSTRAP_CONF).is_ok() && machine.read_file(KUBELET_CONF).is_err()
    };
    if !cluster.spec().has_packages() || !is_due(&machine) {
        return machine.run_kubelet_service(connect);
    }
    let component = Target::Kubelet(node.to_owned()).component();
    let client = cluster.client_as(&component, UserInfo::new("system:anonymous", &[]));
    let client = client.with_address(machine.config().internal_ip.into());
    Box::pin(async move {
        while is_due(&machine) {
            if let Err(why) = request_certificate(&machine, &client).await {
                log_error(|| format!("\"Failed while requesting a signed certificate\" err={why:?}"));
                tokio::time::sleep(RETRY).await;
            }
        }
        machine.run_kubelet_service(connect).await;
    })
}

/// Sends a request for a new key, waits for its certificate, and writes the kubelet's kubeconfig.
async fn request_certificate(machine: &Machine, client: &Client) -> Result<(), String> {
    let config: Value = serde_yaml::from_str(&machine.read_file(BOOTSTRAP_CONF)?)
        .map_err(|error| format!("{BOOTSTRAP_CONF}: {error}"))?;
    let info = ClusterInfo::of(&config);
    let token = text(&config["users"][0]["user"]["token"]).to_owned();
    let api = Api::of_kubelet(client.clone(), info.server.trim_start_matches("https://").to_owned(), token);

    let user = format!("system:node:{}", machine.config().name);
    let number = client.world().draw(&user).rng.next_u64();
    let key = Key::generate(&mut client.world().secret().stream(&format!("pki/{user}/{number}")));
    let pem = SigningRequest::create(&key, &[("O", "system:nodes"), ("CN", &user)], &Extensions::default())?;
    let request = json!({
        "apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": {"generateName": "csr-"},
        "spec": {
            "request": to_base64(&pem), "signerName": "kubernetes.io/kube-apiserver-client-kubelet",
            "usages": ["digital signature", "client auth"],
        },
    });
    let created = api.send(Method::POST, REQUESTS, Some(request)).await?;
    let cert_pem = wait_for_certificate(&api, text(&created["metadata"]["name"])).await?;
    let leaf = Leaf::load(&cert_pem, &key.pem())?;
    machine
        .write_file(KUBELET_CONF, &kubeconfig("kubernetes", &info.server, &info.authority_pem, &user, &leaf))
}

async fn wait_for_certificate(api: &Api, name: &str) -> Result<String, String> {
    loop {
        tokio::time::sleep(POLL).await;
        let request = api.get(&format!("{REQUESTS}/{name}")).await?;
        let status = &request["status"];
        if status["certificate"].is_string() {
            return Ok(from_base64(&status["certificate"]));
        }
        let mut conditions = status["conditions"].as_array().into_iter().flatten();
        if let Some(refusal) = conditions.find(|condition| condition["type"] != "Approved") {
            return Err(format!("certificate signing request {name} is {}", text(&refusal["type"])));
        }
    }
}
