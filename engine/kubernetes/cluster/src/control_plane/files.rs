//! The files of control-plane nodes: manifests, certificates and units.

use labkit_node::Machine;

use super::certificates;
use super::data_directories::{DATABASE, DEFAULT, note};
use super::flag_files::FLAG_FILES;
use super::manifests::{command, exists, image, manifest};
use crate::cluster::Inner;
use crate::layout::{PROGRAMS, SystemComponent, control_plane_nodes};

pub(super) const MANIFESTS: &str = "/etc/kubernetes/manifests";
const UNITS: &str = "/etc/systemd/system";

/// Writes the files of all nodes, before their kubelets start.
pub(crate) fn write(inner: &Inner) {
    let nodes = control_plane_nodes(&inner.spec);
    if nodes.is_empty() {
        return;
    }
    certificates::install(inner);
    for machine in inner.machines.values() {
        machine.install_kubeadm_drop_in().expect("the disk of a new machine has space");
        if inner.spec.has_packages() {
            machine.install_packages().expect("the disk of a new machine has space");
        }
    }
    for node in inner.spec.unjoined() {
        let (_, path) = Machine::usual_kubelet_config();
        inner.machines[node].remove_file(path).expect("the packages come with the usual files");
    }
    let version = inner.spec.version();
    for node in &nodes {
        let machine = &inner.machines[node];
        let put = |path: String, text: &str| {
            machine.write_file(&path, text).expect("the disk of a new machine has space");
        };
        let flags = inner.spec.api_server.as_ref().map(|spec| &spec.flags);
        for file in &FLAG_FILES {
            if let Some(text) = flags.and_then(|flags| flags.get(file.flag)) {
                put(file.path.to_owned(), text);
            }
        }
        for program in PROGRAMS.into_iter().filter(|program| exists(&inner.spec, node, *program)) {
            machine.load_image(&image(program, version));
            let name = program.name();
            let text = serde_yaml::to_string(&manifest(&inner.world, &inner.spec, node, program, version))
                .expect("JSON is YAML");
            put(format!("{MANIFESTS}/{name}.yaml"), &text);
            if program == SystemComponent::Etcd {
                put(format!("{DEFAULT}/{DATABASE}"), &note(0));
            } else {
                put(
                    format!("{UNITS}/{name}.service"),
                    &unit(name, &command(&inner.world, &inner.spec, node, program)),
                );
            }
        }
    }
}

/// Returns the systemd unit that an installation without static pods has.
fn unit(name: &str, command: &[String]) -> String {
    let command = command.join(" \\\n  ");
    format!(
        "[Unit]\nDescription={name}\n\n\
         [Service]\nExecStart=/usr/local/bin/{command}\nRestart=on-failure\n\n\
         [Install]\nWantedBy=multi-user.target\n"
    )
}
