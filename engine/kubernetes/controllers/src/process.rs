//! The controller manager's process: waits for the leadership, then runs all enabled controllers.

use std::sync::Arc;

use futures::future::BoxFuture;
use labkit_client::{Client, Elector, LeaderElection, Metric, Metrics};
use tokio::task::JoinHandle;

use crate::config::ControllerManagerConfig;
use crate::context::Context;
use crate::list::{CONTROLLERS, Controller};

const NAME: &str = "kube-controller-manager";

static RUNNING: Metric = Metric::gauge(
    "running_managed_controllers",
    &["manager", "name"],
    "1 if this process runs the controller, otherwise 0.",
);

/// Runs the controller manager in the caller's component. Never returns.
///
/// Upstream's process exits when it loses the lease. This one stops its controllers and takes part in the election
/// again.
pub fn run(client: Client, config: ControllerManagerConfig) -> BoxFuture<'static, ()> {
    Box::pin(async move {
        let election = LeaderElection {
            lease_duration: config.leader_elect_lease_duration,
            renew_deadline: config.leader_elect_renew_deadline,
            retry_period: config.leader_elect_retry_period,
            ..LeaderElection::new("kube-system", NAME, &config.identity)
        };
        let config = Arc::new(config);
        let mut elector = Elector::new(&client, NAME, election);
        loop {
            if config.leader_elect {
                elector.acquire().await;
            }
            // Each term starts with new informers, like a new process. The caches of the previous term may be outdated.
            let _tasks = ControllerTasks::start(&Context::new(client.clone(), config.clone()));
            if config.leader_elect {
                elector.hold().await;
            } else {
                std::future::pending::<()>().await;
            }
        }
    })
}

/// The tasks of the controllers. Dropping it aborts them.
struct ControllerTasks {
    tasks: Vec<(&'static str, JoinHandle<()>)>,
    metrics: Metrics,
}

impl ControllerTasks {
    fn start(context: &Context) -> ControllerTasks {
        let enabled = CONTROLLERS.iter().filter(|controller| context.config.is_enabled(controller.name));
        let start = |controller: &Controller| {
            let task = labkit_sim::spawn((controller.run)(context.of(controller.name, controller.account)));
            labkit_sim::log_info(0, || format!("\"Started controller\" controller={:?}", controller.name));
            context.client.metrics().set(&RUNNING, &[NAME, controller.name], 1.0);
            (controller.name, task)
        };
        ControllerTasks { tasks: enabled.map(start).collect(), metrics: context.client.metrics().clone() }
    }
}

impl Drop for ControllerTasks {
    fn drop(&mut self) {
        for (name, task) in &self.tasks {
            task.abort();
            self.metrics.set(&RUNNING, &[NAME, name], 0.0);
        }
    }
}
