//! The files that a container cannot use, and the volumes behind them.

use k8s_openapi::api::core::v1::VolumeMount;
use labkit_cluster::node::reasons::{ContainerRun, HiddenFile};
use labkit_cluster::shell::{FileAccess, FileError, is_within};
use labkit_objects::kinds::{Pod, ServiceAccount};
use labkit_objects::{Object, OrEmpty, Reference};
use labkit_text::{Text, text};

use super::calls::Answer;
use super::container::{Container, containers_of};
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, quote, some_of};

/// The bits of a mode that let the owner, the group or others execute a file.
const EXECUTE_BITS: i32 = 0o111;

const TOKEN_FOLDER: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// A program that gives up says why within its last lines.
const LAST_LINES: usize = 3;

impl Inquiry<'_> {
    /// Explains a file that the machine has seen a program use. Programs try many files and ignore the errors, so it
    /// counts only if the program also mentions it at the end of its log.
    pub(super) fn used_file(&self, container: Container<'_>, run: &ContainerRun) -> Option<Link> {
        let misses_token = run
            .file_accesses
            .iter()
            .any(|access| is_within(&access.path, TOKEN_FOLDER) && access.error == Some(FileError::NotFound));
        if misses_token && let Some(link) = self.missing_token(container) {
            return Some(link);
        }
        let is_mentioned = |access: &&FileAccess| {
            run.log.lines().rev().take(LAST_LINES).any(|line| line.contains(&access.path))
        };
        let mut mentioned = run.file_accesses.iter().filter(is_mentioned);
        mentioned.find_map(|access| match access.error {
            Some(error @ (FileError::ReadOnly | FileError::Denied)) if access.is_write => {
                Some(self.refused_write(container, &access.path, error, run.user))
            }
            Some(FileError::Denied) => Some(self.refused_read(container, &access.path, run.user)),
            Some(FileError::NotFound) => self.missing_file(container, &access.path, &run.hidden_files),
            Some(_) | None => self.in_volume(container, &access.path),
        })
    }

    /// Finds a command that is a file of a ConfigMap or a Secret, and has a mode without the permission to execute it.
    pub(super) fn plain_file(&self, container: Container<'_>) -> Option<Link> {
        let path = container.spec.command.or_empty().first()?;
        let mount = mount_of(container, path)?;
        let source = self.source_of_mount(container, mount)?;
        let file_name = path.rsplit('/').next()?;
        if !source.data().contains_key(file_name) {
            return None;
        }
        let volume = container.pod.volume(&mount.name)?;
        let (mode, items) = match (&volume.config_map, &volume.secret) {
            (Some(map), _) => (map.default_mode?, &map.items),
            (None, Some(secret)) => (secret.default_mode?, &secret.items),
            (None, None) => return None,
        };
        if mode & EXECUTE_BITS != 0 || items.is_some() {
            return None;
        }
        let text = text!(
            "{path} comes from the {id}, and the volume's defaultMode {mode} lets nobody execute it.",
            path = quote(path),
            id = source.id,
            mode = format!("0{mode:o}")
        );
        Some(self.objects.workload_of(container.pod).id.setting("volumes", text))
    }

    /// Finds the setting that keeps the service account's token out of a pod.
    fn missing_token(&self, container: Container<'_>) -> Option<Link> {
        let pod = container.pod;
        let account = self
            .objects
            .find::<ServiceAccount>(&pod.id.namespace, pod.spec().service_account_name.or_empty());
        let id = match pod.spec().automount_service_account_token {
            Some(false) => &self.objects.workload_of(pod).id,
            None => {
                &account.filter(|account| account.resource.automount_service_account_token == Some(false))?.id
            }
            Some(true) => return None,
        };
        let text = text!(
            "The pod has no token for the API, because the {id} sets automountServiceAccountToken to false."
        );
        Some(id.setting("automountServiceAccountToken", text))
    }

    /// Explains a write to a file that has failed because of a read-only mount, or because of the user's permissions.
    pub(super) fn refused_write(
        &self,
        container: Container<'_>,
        path: &str,
        error: FileError,
        user: i64,
    ) -> Link {
        let workload = &self.objects.workload_of(container.pod).id;
        let mount = mount_of(container, path);
        let path = quote(path);
        if error != FileError::ReadOnly {
            let text = match mount {
                None => {
                    text!("The program runs as the user {user}, who may not write to {path} in the image.")
                }
                Some(mount) => text!(
                    "The program runs as the user {user}, who may not write to {path} in the volume {name}. For most kinds of volume, fsGroup grants that.",
                    name = mount.name
                ),
            };
            return workload.setting("securityContext", text);
        }
        let Some(mount) = mount else {
            let text = text!(
                "The program writes to {path}, which is in no volume, and the {workload} sets readOnlyRootFilesystem."
            );
            return workload.setting("readOnlyRootFilesystem", text);
        };
        if let Some(source) = self.configuration_behind(container, mount) {
            let text = text!(
                "The program writes to {path}, in the volume of the {id}. Such a volume is always read-only.",
                id = source.id
            );
            return workload.setting("volumeMounts", text);
        }
        let text = text!("The program writes to {path}, in a volume that the {workload} mounts read-only.");
        workload.setting("readOnly", text)
    }

    /// Returns the ConfigMap or the Secret behind a mount.
    fn configuration_behind(&self, container: Container<'_>, mount: &VolumeMount) -> Option<&Object> {
        self.source_of_mount(container, mount).filter(|source| source.id.kind != "PersistentVolumeClaim")
    }

    fn refused_read(&self, container: Container<'_>, path: &str, user: i64) -> Link {
        let workload = &self.objects.workload_of(container.pod).id;
        let text = text!("The program runs as the user {user}, who may not read {path}.", path = quote(path));
        let link = self.blame_template(
            workload.link(text),
            container.pod,
            &["securityContext", "defaultMode", "mode"],
        );
        link.command(format!("{} -o yaml", workload.kubectl("get")))
    }

    /// Explains a file that a program has not found, by the volume that should have it or that hides it.
    fn missing_file(&self, container: Container<'_>, path: &str, hidden: &[HiddenFile]) -> Option<Link> {
        if let Some(file) = hidden.iter().find(|file| file.path == path) {
            return Some(self.hiding_mount(container, file));
        }
        let workload = &self.objects.workload_of(container.pod).id;
        let mount = mount_of(container, path);
        let host_path = mount.and_then(|mount| self.path_on_node(container, mount, path));
        let path = quote(path);
        let Some(mount) = mount else {
            let folders = some_of(mounts_of(container).map(|mount| &mount.mount_path));
            let text = text!(
                "The program misses {path}, which is in no volume. The {workload} mounts volumes only at {folders}."
            );
            return (!folders.is_empty()).then(|| workload.setting("volumeMounts", text).open());
        };
        let folder = &mount.mount_path;
        if let Some(source) = self.configuration_behind(container, mount) {
            let id = &source.id;
            let keys = some_of(source.data().keys());
            let text = text!(
                "The program misses {path}. The volume at {folder} comes from the {id}, whose keys are: {keys}."
            );
            return Some(id.setting("data", text));
        }
        let name = &mount.name;
        let text = text!("The program misses {path}, which the volume {name} does not have.");
        let elsewhere = host_path.and_then(|path| self.on_other_nodes(container.pod, &path));
        Some(workload.setting("volumes", text).and_maybe(elsewhere).open())
    }

    /// Returns the path that a file of a container has on the node, if its volume is a `hostPath`.
    fn path_on_node(&self, container: Container<'_>, mount: &VolumeMount, path: &str) -> Option<String> {
        let persistent =
            self.source_of_mount(container, mount).and_then(|source| self.volume_of(source.typed()?));
        let source = match persistent {
            Some(volume) => &volume.spec().host_path,
            None => &container.pod.volume(&mount.name)?.host_path,
        };
        let parts = [
            source.as_ref()?.path.as_str(),
            mount.sub_path.or_empty(),
            path.strip_prefix(mount.mount_path.trim_end_matches('/'))?,
        ];
        let names = parts.into_iter().flat_map(|part| part.split('/')).filter(|name| !name.is_empty());
        Some(names.flat_map(|name| ["/", name]).collect())
    }

    /// Names the nodes that have a path which the node of a pod lacks.
    pub(super) fn on_other_nodes(&self, pod: &Pod, path: &str) -> Option<Text> {
        let has_path =
            |node: &str| self.cluster.machine(node).is_some_and(|machine| machine.read_file(path).is_ok());
        let node = pod.node();
        let nodes = some_of(self.cluster.node_names().into_iter().filter(|other| has_path(other)));
        if nodes.is_empty() || has_path(node) {
            return None;
        }
        let path = quote(path);
        Some(text!(
            "{path} exists on {nodes}, but the pod is on {node}, and sees only the files of its own node."
        ))
    }

    /// Says where a file comes from. Its content may or may not be the cause.
    fn in_volume(&self, container: Container<'_>, path: &str) -> Option<Link> {
        let id = &self.source_of_mount(container, mount_of(container, path)?)?.id;
        let path = quote(path);
        Some(
            id.setting("data", text!("The program has used {path}, in a volume that comes from the {id}."))
                .open(),
        )
    }

    /// Finds a volume over the files of a web server that leaves it without its first page.
    pub(super) async fn hidden_index(&self, pod: &Pod) -> Option<Chain> {
        for container in containers_of(pod).filter(Container::is_running) {
            let Some(run) = self.latest_run(container) else { continue };
            let index = run.hidden_files.iter().find(|file| file.path.ends_with("/index.html"));
            let (Some(index), Some(port)) = (index, run.open_ports.first()) else { continue };
            if let Some(Answer::Response { code: code @ 400.., .. }) = self.http_get(pod, *port, "/").await {
                let id = &pod.id;
                let link = id.link(text!("The {id} answers a request for / with {code}."));
                return Some(vec![
                    link.command(container.logs_command()),
                    self.hiding_mount(container, index),
                ]);
            }
        }
        None
    }

    fn hiding_mount(&self, container: Container<'_>, file: &HiddenFile) -> Link {
        let workload = &self.objects.workload_of(container.pod).id;
        let HiddenFile { path, mount_path } = file;
        let text = text!(
            "The {workload} mounts a volume at {mount_path}. That hides the image's {path}, and the volume has no such file."
        );
        workload.setting("volumeMounts", text)
    }

    /// Returns the ConfigMap, the Secret or the claim behind a mount.
    pub(super) fn source_of_mount(&self, container: Container<'_>, mount: &VolumeMount) -> Option<&Object> {
        let pod = container.pod;
        self.objects.referenced(&pod.id.namespace, Reference::of_plain_volume(pod.volume(&mount.name)?)?)
    }
}

fn mounts_of(container: Container<'_>) -> impl Iterator<Item = &VolumeMount> {
    container.mounts().iter().filter(|mount| mount.mount_path != TOKEN_FOLDER)
}

/// Returns the innermost mount that contains a path.
fn mount_of<'a>(container: Container<'a>, path: &str) -> Option<&'a VolumeMount> {
    let around = mounts_of(container).filter(|mount| is_within(path, &mount.mount_path));
    around.max_by_key(|mount| mount.mount_path.len())
}
