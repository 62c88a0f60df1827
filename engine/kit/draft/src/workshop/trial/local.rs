//! Adapts the commands and the names of minikube and kind to the lab's cluster.

use std::sync::LazyLock;

use regex::{Captures, Regex};

use crate::markup::pattern;

pub(super) const NODE_ADDRESS: &str =
    "kubectl get nodes -o jsonpath='{.items[-1].status.addresses[0].address}'";

/// Matches a command that manages the cluster as a whole, such as `minikube start` or `kind load`.
static OF_CLUSTER: LazyLock<Regex> =
    LazyLock::new(|| pattern(r#"^(?:sudo |eval "?\$\()?(?:minikube|kind) +[a-z-]"#));

static KUBECTL: LazyLock<Regex> = LazyLock::new(|| pattern(r"\bminikube kubectl(?: +--)? "));
static ADDRESS: LazyLock<Regex> = LazyLock::new(|| pattern(r"\bminikube ip\b"));
static SERVICE: LazyLock<Regex> = LazyLock::new(|| pattern(r"\bminikube service ([^|;&()`\n]*)"));
static SHELL: LazyLock<Regex> = LazyLock::new(|| pattern(r"\bminikube ssh(?: +--)?( |$)"));

/// Matches the name of a context, a cluster or a user in a command of `kubectl config`, or in a flag.
static IN_KUBECONFIG: LazyLock<Regex> = LazyLock::new(|| {
    pattern(
        r"((?:use|set)-context +|--context[ =]|--cluster[ =]|--user[ =])(?:minikube|kind-[a-z0-9-]+|docker-desktop|kubernetes-admin@kubernetes)( |$)",
    )
});

/// Returns `None` for a command that the lab does not need. `node` is the name of a node.
pub(super) fn adapt(command: &str, node: &str) -> Option<String> {
    let command = KUBECTL.replace_all(command, "kubectl ");
    let command = ADDRESS.replace_all(&command, NODE_ADDRESS);
    let command = SERVICE.replace_all(&command, |found: &Captures<'_>| address_of_service(&found[1]));
    let command = SHELL.replace_all(&command, format!("ssh {node}$1"));
    let command = IN_KUBECONFIG.replace_all(&command, |found: &Captures<'_>| {
        let own = match &found[1] {
            flag if flag.starts_with("--cluster") => "labkit",
            flag if flag.starts_with("--user") => "kubernetes-admin",
            _ => "kubernetes-admin@labkit",
        };
        format!("{}{own}{}", &found[1], &found[2])
    });
    (!OF_CLUSTER.is_match(&command)).then(|| command.into_owned())
}

/// The command that prints what `minikube service --url` does.
fn address_of_service(arguments: &str) -> String {
    let arguments: Vec<&str> =
        arguments.split_whitespace().filter(|word| !word.starts_with("--url")).collect();
    match arguments[..] {
        ["list", ..] => "kubectl get services -A".to_owned(),
        _ => format!(
            r#"kubectl get service {} -o jsonpath='http://localhost:{{.spec.ports[0].nodePort}}{{"\n"}}'"#,
            arguments.join(" ")
        ),
    }
}
