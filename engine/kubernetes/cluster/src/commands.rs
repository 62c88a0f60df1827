//! Connects a command to the cluster, and tells when it has finished its work.

use std::time::Duration;

use tokio::time::sleep;

use crate::cluster::Cluster;
use crate::outside::{Command, TICK};

/// A tick counts this much less as silence while the process computes, or waits for a processor.
const BUSY_FACTOR: u32 = 5;

impl Cluster {
    /// Opens the cluster's port for a command, which then runs in the place of a program's source.
    #[cfg(feature = "edge")]
    pub async fn use_command(
        &self,
        name: &str,
        spec: &labkit_programs::ProgramSpec,
        launcher: std::sync::Arc<dyn crate::outside::Launcher>,
    ) -> Result<(), labkit_text::Text> {
        use labkit_text::{Text, text};
        let served = self.serve(&Default::default()).await.map_err(|error| Text::plain(error.to_string()))?;
        let url = served.api_server_url.ok_or_else(|| text!("this lab has no API server"))?;
        let (user, authority) = (spec.user(name), &self.inner.authority);
        let now = self.world().clock().now();
        // The cluster's date runs ahead of this computer's when it skips time.
        let day = labkit_sim::SignedDuration::from_hours(24);
        let leaf = authority.issue(&labkit_pki::LeafSpec {
            organizations: user.groups.clone(),
            validity: Some((now - day, now + day * 365)),
            ..labkit_pki::LeafSpec::new(&user.name)
        });
        let access = crate::outside::Access {
            kubeconfig: labkit_pki::kubeconfig("labkit", &url, authority.cert_pem(), name, &leaf),
            server: url.trim_start_matches("https://").parse().expect("the URL has an address and a port"),
        };
        let command = Command::new(name, access, launcher);
        self.inner.balancer.outside.command.set(command.into()).expect("a cluster runs one command");
        Ok(())
    }

    pub fn is_command(&self, program: &str) -> bool {
        self.inner.balancer.outside.command(program).is_some()
    }

    /// How long the command or this cluster has waited for a processor.
    pub fn command_delay(&self) -> Duration {
        self.inner.balancer.outside.command.get().map_or(Duration::ZERO, |command| command.waited())
    }

    /// Waits until the command has sent a request, or labkit has stopped it.
    pub async fn command_connected(&self) {
        let Some(command) = self.inner.balancer.outside.command.get() else { return };
        while !command.is_connected() && !self.has_stopped(command) {
            sleep(TICK).await;
        }
    }

    /// Waits until the command has been connected for `span`, and no object has changed. On a slow machine, that takes
    /// longer. Returns at once if labkit has stopped the command.
    pub async fn command_silent_for(&self, span: Duration) {
        let Some(command) = self.inner.balancer.outside.command.get() else { return };
        let (mut silence, mut before) = (Duration::ZERO, self.fingerprint());
        while silence < span && !self.has_stopped(command) {
            sleep(TICK).await;
            let now = self.fingerprint();
            if std::mem::replace(&mut before, now) != now || !command.is_connected() {
                silence = Duration::ZERO;
            } else {
                silence += if command.is_busy() { TICK / BUSY_FACTOR } else { TICK };
            }
        }
    }

    fn has_stopped(&self, command: &Command) -> bool {
        self.programs().end(&command.name).is_some()
    }
}
