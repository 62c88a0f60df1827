//! `labkit node`: opens a session on a node, and adds notes to outdated commands of the lectures. These commands still
//! print the same as on a real node.

use std::sync::Arc;

use labkit_cluster::client::Session;
use labkit_cluster::shell::Editor;
use labkit_lab::{Text, text};

use crate::failure::Failure;
use crate::protocol::requests;

/// The commands of etcdctl that only version 2 of the API had.
const VERSION_2: [&str; 5] = ["backup", "cluster-health", "mk", "mkdir", "set"];

/// Opens a session on a node. The lab records it.
pub fn open(
    lab: &labkit_lab::Session,
    request: requests::Node,
    editor: Option<Arc<dyn Editor>>,
) -> Result<Session, Failure> {
    let (cluster, requests::Node { node, command, tty }) = (lab.cluster(), request);
    if cluster.machine(&node).is_none() {
        let known = cluster.node_names().join(", ");
        let failure = Failure::usage(text!("there is no node {node}", "{node}라는 노드는 없습니다"));
        return Err(match known.as_str() {
            "" => failure,
            known => failure.next(text!("the nodes are {known}", "노드: {known}")),
        });
    }
    lab.open_on_node(node.clone(), command, tty, editor).ok_or_else(|| {
        Failure::failed(text!("the node {node} is powered off", "노드 {node}의 전원이 꺼져 있습니다"))
            .next("labkit fault heal")
    })
}

/// Returns a note on a command that will wait forever without output.
pub fn note_before(command: &[String]) -> Option<Text> {
    let text = command.join(" ");
    let words: Vec<&str> = text.split_whitespace().collect();
    let lacks_tls =
        words.starts_with(&["etcdctl", "watch"]) && !text.contains("--cacert") && !text.contains(" --help");
    lacks_tls.then(|| {
        text!(
            "note: etcd requires --cacert, --cert and --key. The files are in /etc/kubernetes/pki/etcd.",
            "참고: etcd는 --cacert, --cert, --key가 있어야 응답합니다. 파일은 /etc/kubernetes/pki/etcd에 있습니다."
        )
    })
}

/// Returns a note on a command that has failed.
pub fn note_after_failure(command: &[String]) -> Option<Text> {
    let text = command.join(" ");
    let words: Vec<&str> = text.split_whitespace().collect();
    Some(match words.as_slice() {
        ["etcdctl" | "./etcdctl", verb, ..] if VERSION_2.contains(verb) => text!(
            "note: `{verb}` is a v2 API command. The v3 API provides `put`, `endpoint health` and `snapshot save`.",
            "참고: `{verb}` 명령은 API 버전 2의 것입니다. 버전 3에는 `put`, `endpoint health`, `snapshot save`가 있습니다."
        ),
        ["etcdctl" | "./etcdctl", "--version"] => text!(
            "note: since etcdctl 3.4, the command is `etcdctl version`.",
            "참고: etcdctl 3.4부터는 `etcdctl version`을 씁니다."
        ),
        ["./etcd" | "./etcdctl", ..] | [_, "./etcdctl", ..] => text!(
            "note: on control-plane nodes, run `etcdctl` without `./`. On your computer, use `labkit etcd` to run your own etcd.",
            "참고: 컨트롤 플레인 노드에는 `./` 없이 쓰는 `etcdctl`이 있습니다. 내 컴퓨터에서는 `labkit etcd`로 etcd를 따로 시작할 수 있습니다."
        ),
        ["curl" | "wget", ..]
            if ["//github.com/", "//storage.googleapis.com/"].iter().any(|host| text.contains(host)) =>
        {
            text!(
                "note: nodes have no internet access. The components run from the manifests in /etc/kubernetes/manifests.",
                "참고: 노드는 인터넷에 연결되어 있지 않습니다. 컴포넌트는 /etc/kubernetes/manifests의 매니페스트로 실행됩니다."
            )
        }
        _ => return None,
    })
}
