//! A program that fails by itself. labkit cannot look into it, so it follows what the machine has seen: the calls of the
//! program, the files that it has used, and what its image says that it needs.

use labkit_cluster::Call;
use labkit_cluster::node::{StartError, WriteRefusal};
use labkit_cluster::shell::FileError;
use labkit_objects::kinds::Pod;
use labkit_text::{Text, text};

use super::container::{Container, containers_of};
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, some_of};

impl Inquiry<'_> {
    /// Looks for the reason why a program fails. The result begins with `symptom`. `calls` are those that the program
    /// made while it served a request from labkit.
    pub(super) async fn explain_program(
        &self,
        container: Container<'_>,
        symptom: Text,
        calls: &[Call],
    ) -> Chain {
        let pod = container.pod;
        let link = pod.id.link(symptom).command(container.logs_command());
        self.visit(failing_program(pod));
        let run = self.relevant_run(container);
        if let Some(run) = &run
            && let Some(error) = &run.reasons.start_error
        {
            return vec![
                link.and_maybe(self.log_ends_with(container)),
                self.start_error(container, error, run.user),
            ];
        }
        if let Some(rest) = self.failing_dependency(pod, calls).await {
            return chain(link, rest);
        }
        let waits_for_restart = !container.is_running() && !pod.has_ended();
        if waits_for_restart && let Some(recovery) = self.recovered_callee(pod) {
            return vec![link, recovery];
        }
        let log = self.log_ends_with(container);
        let unknown = match log {
            Some(_) => text!("labkit does not know more than the program says."),
            None => text!("Its log is empty, so labkit does not know why."),
        };
        let link = link.and_maybe(log);
        if let Some(cause) = run.and_then(|run| self.used_file(container, &run)) {
            return vec![link, cause];
        }
        let unknown =
            Link { is_unexplained: true, ..pod.id.link(unknown).command(container.logs_command()).open() };
        let mounted = container.mounts().iter().filter_map(|mount| self.source_of_mount(container, mount));
        let unknown = unknown.origins(mounted.map(|source| source.id.update("data")));
        let mut links = vec![link, self.blame_template(unknown, pod, &["template"])];
        links.extend(self.sources_of_variables(container));
        links
    }

    /// Explains a requirement of an image that its container does not meet.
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
            StartError::PortTaken(port) if pod.uses_host_network() => {
                let node = pod.node();
                id.setting(
                    "hostNetwork",
                    text!("The pod uses the network of {node}, where port {port} is taken."),
                )
            }
            StartError::PortTaken(port) => {
                let listens = |other: &Container<'_>| {
                    other.is_running()
                        && self.latest_run(*other).is_some_and(|run| run.open_ports.contains(port))
                };
                let others = some_of(containers_of(pod).filter(listens).map(|other| other.name));
                let text = text!(
                    "The containers of a pod share its ports, and the container {others} already listens on port {port}."
                );
                id.setting("containers", text)
            }
        }
    }
}

/// The name under which the walk notes that a program of a pod has shown a symptom.
pub(super) fn failing_program(pod: &Pod) -> String {
    format!("{} program", pod.id.key)
}
