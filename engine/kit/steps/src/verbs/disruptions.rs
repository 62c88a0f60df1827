//! `replacePods`, `hang`, `leak` and `loseNode`: the things that happen to the pods of a workload. With them, a check
//! tries a template, a probe or a limit instead of reading it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_cluster::client::DeleteOptions;
use labkit_notation::objects::{ObjectRef, resource};
use labkit_objects::kinds::Pod;
use labkit_run::state::Run;
use labkit_run::{StepResult, Validator};
use labkit_text::{Text, text};
use tokio::time::Instant;

use crate::faults::{FaultSpec, schedule};
use crate::step_verb::{StepContext, StepVerb};

/// How long pods get to start or to stop.
const POD_TIMEOUT: Duration = Duration::from_secs(90);

/// Defines a step whose value is a workload. `$act` carries it out, and `$account` tells a student about it.
macro_rules! disruption {
    ($Name:ident, $verb:literal, $act:ident, portable: $is_portable:literal, $account:expr) => {
        #[derive(Debug, Clone, PartialEq, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
        #[serde(transparent)]
        pub struct $Name(pub ObjectRef);

        impl StepVerb for $Name {
            fn run<'a>(&'a self, run: &'a Arc<Run>, _: StepContext<'a>) -> BoxFuture<'a, StepResult> {
                Box::pin(async move {
                    $act(run, &self.0).await?;
                    Ok(String::new())
                })
            }

            fn is_portable(&self) -> bool {
                $is_portable
            }

            fn command(&self) -> String {
                format!("# {} {}", $verb, self.0.name.as_ref().unwrap_or(&self.0.kind))
            }

            fn account(&self, subject: Option<&ObjectRef>) -> Text {
                let account: fn(Text) -> Text = $account;
                account(match &self.0 {
                    pods if pods.kind == "Pod" => Text::plain(pods.to_string()),
                    owner if subject == Some(owner) => text!("the pods"),
                    owner => text!("the pods of {owner}"),
                })
            }

            fn validate(&self, at: &str, _: StepContext<'_>, validator: &mut Validator<'_>) {
                validator.workload(at, &self.0);
            }
        }
    };
}

disruption!(ReplacePods, "replacePods", replace_pods, portable: true, |pods| text!("We deleted {pods}."));
disruption!(Hang, "hang", hang, portable: false, |pods| text!("We made {pods} hang."));
disruption!(Leak, "leak", leak, portable: false, |pods| text!("We made {pods} leak memory."));
disruption!(LoseNode, "loseNode", lose_node, portable: false, |pods| text!("We powered off a node with {pods}."));

/// Deletes the pods, and waits until as many new ones are ready. The check reports it if they are not.
async fn replace_pods(run: &Arc<Run>, of: &ObjectRef) -> Result<(), Text> {
    let old = run.pods(of)?;
    let client = run.kubectl()?;
    let pods = resource("Pod", None)?;
    for key in old.iter().map(|pod| pod.id.object_key()) {
        let deleted = client.delete(&pods, &key.namespace, &key.name, &DeleteOptions::default()).await;
        if let Err(error) = deleted
            && !error.is_not_found()
        {
            return Err(error.to_string().into());
        }
    }
    wait_for_pods(run, of, |pods| pods.iter().filter(|pod| run.is_ready(pod)).count() >= old.len()).await?;
    Ok(())
}

async fn hang(run: &Arc<Run>, of: &ObjectRef) -> Result<(), Text> {
    for pod in ready_pods(run, of).await? {
        run.machine_of(&pod).expect("a ready pod has a node").hang_pod(&pod.id.object_key());
    }
    Ok(())
}

async fn leak(run: &Arc<Run>, of: &ObjectRef) -> Result<(), Text> {
    for pod in ready_pods(run, of).await? {
        run.machine_of(&pod).expect("a ready pod has a node").leak_memory(&pod.id.object_key());
    }
    Ok(())
}

/// Powers off the node with the most of the pods, which is the worst case.
async fn lose_node(run: &Arc<Run>, of: &ObjectRef) -> Result<(), Text> {
    let pods = ready_pods(run, of).await?;
    let mut pods_by_node: BTreeMap<&str, usize> = BTreeMap::new();
    for pod in &pods {
        *pods_by_node.entry(pod.node()).or_default() += 1;
    }
    let (busiest, _) = pods_by_node.into_iter().max_by_key(|(_, count)| *count).expect("there is a pod");
    schedule::inject(run, &FaultSpec::loss_of_node(busiest)).await?;
    Ok(())
}

/// Waits for all pods to become ready, and returns those that are. Fails if none is.
async fn ready_pods(run: &Run, of: &ObjectRef) -> Result<Vec<Arc<Pod>>, Text> {
    let mut pods =
        wait_for_pods(run, of, |pods| !pods.is_empty() && pods.iter().all(|pod| run.is_ready(pod))).await?;
    pods.retain(|pod| run.is_ready(pod));
    if pods.is_empty() { Err(text!("no pod is ready")) } else { Ok(pods) }
}

/// Returns the pods once `is_done` accepts them, or as they are after [`POD_TIMEOUT`].
async fn wait_for_pods(
    run: &Run,
    of: &ObjectRef,
    is_done: impl Fn(&[Arc<Pod>]) -> bool,
) -> Result<Vec<Arc<Pod>>, Text> {
    let deadline = Instant::now() + POD_TIMEOUT;
    loop {
        let pods = run.pods(of)?;
        if is_done(&pods) || Instant::now() >= deadline {
            return Ok(pods);
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}
