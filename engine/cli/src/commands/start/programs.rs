//! Warns about missing clients before the first task needs them.

use labkit_lab::{LabFolder, text};
use labkit_live::{Screen, Style};

use crate::daemon::Ready;

/// Clients and their installation instructions.
const PROGRAMS: &[(&str, &str)] = &[
    ("kubectl", "https://kubernetes.io/docs/tasks/tools/"),
    ("etcdctl", "https://etcd.io/docs/latest/install/"),
];

pub fn say_missing(screen: &Screen, lab: &LabFolder, ready: &Ready) {
    let has_api_server = ready.env.iter().any(|(name, _)| name == "KUBECONFIG");
    for (program, url) in PROGRAMS {
        let is_served = *program != "kubectl" || has_api_server;
        if is_served && is_used(lab, program) && !is_installed(program) {
            let text = text!(
                "This lab requires {program}, which is not installed. Installation instructions: {url}",
                "이 실습에는 {program}이(가) 필요하지만 설치되어 있지 않습니다. 설치 방법: {url}"
            );
            screen.print_prose(screen.paint(Style::Yellow, &text));
        }
    }
}

/// Whether the lab's texts or its submissions use the program.
fn is_used(lab: &LabFolder, program: &str) -> bool {
    let words = |text: &str| text.split(|c: char| !c.is_ascii_alphanumeric()).any(|word| word == program);
    lab.readme.values().any(|text| words(text)) || lab.lab.submission.allow.iter().any(|verb| verb == program)
}

fn is_installed(program: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path).any(|folder| folder.join(program).is_file())
}
