//! The names of components. A question asks for a program, so `apiServer/0`, `kube-apiserver-master` and `API 서버` are the
//! same answer.

/// The default options, each with its other names in the form of [`program`].
const COMPONENTS: [(&str, &[&str]); 11] = [
    ("kubectl", &[]),
    ("kube-apiserver", &["api", "api서버"]),
    ("etcd", &[]),
    ("kube-controller-manager", &["kcm", "컨트롤러매니저"]),
    ("cloud-controller-manager", &["ccm", "클라우드컨트롤러매니저"]),
    ("kube-scheduler", &["defaultscheduler", "스케줄러"]),
    ("kubelet", &["큐블릿", "쿠블릿"]),
    ("kube-proxy", &["프록시"]),
    ("cri", &["containerd", "runtime", "containerruntime", "criruntime", "런타임", "컨테이너런타임"]),
    ("cni", &["cniplugin", "networkplugin", "네트워크플러그인"]),
    ("csi", &["csidriver", "csiplugin", "volumedriver", "볼륨드라이버"]),
];

/// Words that do not change which program is meant, without their final digits.
const QUALIFIERS: [&str; 10] =
    ["kube", "kubernetes", "k8s", "쿠버네티스", "usr", "bin", "on", "master", "worker", "leader"];

pub(super) fn default_options() -> Vec<String> {
    COMPONENTS.iter().map(|(name, _)| (*name).to_owned()).collect()
}

pub(super) fn is_same(one: &str, other: &str) -> bool {
    let one = main_name(one);
    !one.is_empty() && one == main_name(other)
}

fn main_name(name: &str) -> String {
    let name = program(name);
    let known = COMPONENTS.iter().find(|(_, others)| others.contains(&name.as_str()));
    known.map_or(name, |(main, _)| program(main))
}

/// Removes case, punctuation, the prefix `kube`, and the replica or the node.
fn program(name: &str) -> String {
    let name = name.to_lowercase();
    let words = name.trim_end_matches(".service").split(|character: char| !character.is_alphanumeric());
    let words = words.map(|word| word.trim_end_matches(|character: char| character.is_ascii_digit()));
    let joined: String = words.filter(|word| !QUALIFIERS.contains(word)).collect();
    joined.trim_start_matches("kube").to_owned()
}
