//! A program that fails by itself. labkit cannot look into it, so it follows what the machine has seen: the calls of the
//! program, the files that it has used, and what its image says that it needs.

use labkit_api::json::Json;
use labkit_cluster::Call;
use labkit_cluster::node::{StartError, WriteRefusal};
use labkit_cluster::shell::FileError;
use labkit_text::{Text, text};

use super::container::{Container, containers_of};
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, some_of};

impl Inquiry<'_> {
    /// Continues after `symptom`. `calls` are those of a request that labkit has tried.
    pub(super) async fn program(&self, container: Container<'_>, symptom: Text, calls: &[Call]) -> Chain {
        let pod = container.pod;
        let link = pod.id.link(symptom).command(container.logs_command());
        let runs = self.runs(container);
        let start_error = runs.iter().find_map(|run| Some((run.reasons.start_error.as_ref()?, run.user)));
        if let Some((error, user)) = start_error {
            return vec![
                link.and_maybe(self.log_ends_with(container)),
                self.start_error(container, error, user),
            ];
        }
        if let Some(rest) = self.dependencies(pod, calls).await {
            return chain(link, rest);
        }
        let log = self.log_ends_with(container);
        let unknown = match log {
            Some(_) => text!("labkit does not know more than the program says."),
            None => text!("Its log is empty, so labkit does not know why."),
        };
        let link = link.and_maybe(log);
        if let Some(cause) = runs.iter().find_map(|run| self.used_file(container, run)) {
            return vec![link, cause];
        }
        let unknown = pod.id.link(unknown).command(container.logs_command()).open();
        let mounted = container.spec["volumeMounts"]
            .items()
            .iter()
            .filter_map(|mount| self.source_of_mount(container, mount));
        let unknown = unknown.origins(mounted.map(|source| source.id.update("data")));
        let mut links = vec![link, self.in_template(unknown, pod, &["template"])];
        links.extend(self.sources_of_variables(container));
        links
    }

    fn start_error(&self, container: Container<'_>, error: &StartError, user: i64) -> Link {
        let pod = container.pod;
        let id = &self.objects.workload_of(pod).id;
        match error {
            StartError::Variable(wanted) => self.unset_variable(container, wanted),
            StartError::Write { path, refusal: WriteRefusal::Denied } => {
                self.refused_write(container, path, FileError::Denied, user)
            }
            StartError::Write { path, refusal: WriteRefusal::ReadOnly } => {
                self.refused_write(container, path, FileError::ReadOnly, user)
            }
            StartError::Capability(name) => id.setting(
                "capabilities",
                text!("The program needs the capability {name}, which the {id} drops."),
            ),
            StartError::PortTaken(port) if pod["spec"]["hostNetwork"] == true => {
                let node = pod.node();
                id.setting(
                    "hostNetwork",
                    text!("The pod uses the network of {node}, where port {port} is taken."),
                )
            }
            StartError::PortTaken(port) => {
                let listens = |other: &Container<'_>| {
                    other.is_running()
                        && self.runs(*other).first().is_some_and(|run| run.open_ports.contains(port))
                };
                let others =
                    some_of(containers_of(pod).filter(listens).map(|other| other.spec["name"].text()));
                let text = text!(
                    "The containers of a pod share its ports, and the container {others} already listens on port {port}."
                );
                id.setting("containers", text)
            }
        }
    }
}
