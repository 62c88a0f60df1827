//! Runs students' programs as components, and connects API servers to those that are webhooks.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_client::{Body, CONNECTION_REFUSED, Request, Response};
use labkit_programs::{Program, Programs};
use labkit_sim::{Component, ComponentState};
use labkit_text::Text;

use crate::cluster::{Cluster, administrator};
use crate::process;
use crate::target::Target;

/// The webhook `NAME` has the host name `NAME.programs.internal`.
const DOMAIN: &str = ".programs.internal";

impl Cluster {
    pub fn programs(&self) -> &Programs {
        &self.inner.programs
    }

    /// Starts a program, or replaces its running version. Returns warnings. After an error, nothing has changed.
    pub fn load_program<'a>(
        &'a self,
        name: &'a str,
        source: Arc<str>,
    ) -> BoxFuture<'a, Result<Vec<Text>, Text>> {
        Box::pin(async move {
            let program = Program::new(name, self.spec().programs.get(name), source)?;
            let warnings = program.warnings();
            self.start_program(name, program).await;
            Ok(warnings)
        })
    }

    pub fn start_program<'a>(&'a self, name: &'a str, program: Program) -> BoxFuture<'a, ()> {
        Box::pin(async move {
            for replica in self.replicas_of(name) {
                process::end(self, &replica).await;
            }
            self.programs().insert(name, program);
            self.inner.balancer.faults.count_program_writes();
            for replica in self.replicas_of(name) {
                process::start(self, &replica).await.expect("a program starts without conditions");
            }
        })
    }

    /// Returns the replicas of all loaded programs.
    pub(crate) fn program_targets(&self) -> Vec<Target> {
        let of_program = |(name, program): (String, Program)| {
            let components = program.spec.components(&name).into_iter();
            components.map(move |component| Target::Program { name: name.clone(), component })
        };
        self.programs().all().into_iter().flat_map(of_program).collect()
    }

    pub fn replicas_of(&self, program: &str) -> Vec<Target> {
        let mut targets = self.program_targets();
        targets.retain(|target| matches!(target, Target::Program { name, .. } if name == program));
        targets
    }

    /// A program that no lab has declared acts as the administrator, unless it names a service account.
    pub(crate) fn run_replica(&self, name: &str, target: &Target, replica: Component) {
        let spec = &self.programs().all()[name].spec;
        let has_account = self.spec().programs.contains_key(name) || spec.service_account.is_some();
        let user = if has_account { spec.user(name) } else { administrator() };
        let client = self.client_as(replica.name(), user).with_user_agent(name);
        let running = match self.inner.balancer.outside.command(name) {
            Some(command) => replica.spawn(command.clone().run(self.programs().clone(), replica.clone())),
            None => replica.spawn(self.programs().run(name, &replica, client, labkit_apiserver::resources())),
        };
        let (cluster, target) = (self.clone(), target.clone());
        self.supervisor().spawn(async move {
            if running.await.is_ok() && replica.state() != ComponentState::Killed {
                process::end(&cluster, &target).await;
            }
        });
    }

    /// The component that ends and restarts others, which cannot do that themselves.
    pub(crate) fn supervisor(&self) -> &Component {
        self.inner.supervisor.get_or_init(|| self.world().component("supervisor"))
    }

    /// Sends an AdmissionReview from the current component to a webhook. Returns `None` if the host is not a program's.
    pub(crate) fn call_webhook(
        &self,
        host: &str,
        request: &Request,
    ) -> Option<BoxFuture<'static, Result<Response, String>>> {
        let (name, server) = (host.strip_suffix(DOMAIN)?, labkit_sim::current_component()?);
        let call = self.programs().review(name, serde_json::from_slice(request.body()).unwrap_or_default());
        let (network, refused) =
            (self.world().network().clone(), format!("dial tcp {host}:443: {CONNECTION_REFUSED}"));
        Some(Box::pin(async move {
            let (webhook, review) = call.ok_or(&refused)?;
            network.pass(server.name(), webhook.name()).await.map_err(|_| refused)?;
            let (code, body) = match webhook.spawn(review).await.map_err(|_| "EOF")? {
                Ok(review) => (200, review.to_string()),
                Err(error) => (500, error.en.lines().next().unwrap_or_default().to_owned()),
            };
            network.pass(webhook.name(), server.name()).await.map_err(|_| "EOF")?;
            Ok(http::Response::builder()
                .status(code)
                .body(Body::Full(body.into()))
                .expect("the code is valid"))
        }))
    }
}
