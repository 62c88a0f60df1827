//! `kubectl` on nodes, in containers, on the student's simulated computer and in the steps of a lab. Like the real one,
//! it finds its server and credentials in the files and variables of its process. `helm` runs on the same host.

pub(super) mod helm;
mod host;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_api::UserInfo;
use labkit_shell::{Call, CommandResult, Files, Io, ProcessContext, Program, Sink, Stdin, lazy_files};
use labkit_sim::{Component, effects};
use parking_lot::Mutex;

use self::host::ShellHost;
use super::Placement;
use crate::api_connection::Origin;
use crate::cluster::{Cluster, Inner, admin_kubeconfig};
use crate::preview::CommandOutput;

const NAME: &str = "kubectl";
/// The kubeconfig of steps.
const KUBECONFIG: &str = "/root/kubeconfig";
/// Maximum size of each stream that a step keeps.
const OUTPUT_BYTES_MAX: usize = 64 << 10;

/// The real kubectl is slower than a controller. Scripts rely on that when they read a certificate that they have just approved.
const EXIT_TIME: Duration = Duration::from_millis(10);

pub(super) fn program(Placement { inner, node, container }: Placement) -> Arc<dyn Program> {
    from(Arc::downgrade(&inner), Origin::Node { name: node, pod: container.map(|container| container.pod) })
}

fn from(cluster: Weak<Inner>, origin: Origin) -> Arc<dyn Program> {
    Arc::new(Kubectl { cluster, origin })
}

struct Kubectl {
    cluster: Weak<Inner>,
    origin: Origin,
}

impl Kubectl {
    fn host(&self, context: &ProcessContext, io: Io) -> Arc<ShellHost> {
        let (cluster, origin) = (self.cluster.clone(), self.origin.clone());
        Arc::new(ShellHost { cluster, origin, context: context.clone(), io })
    }
}

impl Program for Kubectl {
    fn run<'a>(&'a self, call: &'a Call<'a>) -> BoxFuture<'a, CommandResult> {
        let host = self.host(call.context, call.io.clone());
        Box::pin(async move {
            let code = labkit_kubectl::run(host, call.arguments()).await;
            let world = call.context.component.world();
            let (takes, is_in_pod) =
                (world.latency(EXIT_TIME), matches!(self.origin, Origin::Node { pod: Some(_), .. }));
            if !takes.is_zero() && !is_in_pod && !call.context.is_preview {
                // A frozen clock would never end the wait.
                let _ = tokio::time::timeout(takes, world.clock().frozen()).await;
            }
            Ok(code)
        })
    }

    fn complete<'a>(
        &'a self,
        words: &'a [String],
        context: &'a ProcessContext,
    ) -> BoxFuture<'a, Vec<String>> {
        let host =
            self.host(context, Io { stdin: Stdin::from_bytes(b""), stdout: Sink::Null, stderr: Sink::Null });
        Box::pin(async move {
            labkit_kubectl::complete(host, words).await.into_iter().map(|candidate| candidate.word).collect()
        })
    }
}

impl Cluster {
    /// Returns the student's kubectl. A live lab records its requests like those of the real one.
    pub fn kubectl_program(&self) -> Arc<dyn Program> {
        from(Arc::downgrade(&self.inner), Origin::External { name: NAME, user: None })
    }

    /// Returns the administrator's kubeconfig for [`Cluster::kubectl_program`], or `None` without an API server.
    pub fn kubeconfig(&self) -> Option<String> {
        self.inner.spec.api_server.as_ref()?;
        let issue = || admin_kubeconfig(&self.inner.authority, self.world());
        Some(self.inner.kubeconfig.get_or_init(issue).clone())
    }

    /// Runs the student's kubectl for a step, as the administrator or as `user`. All steps share one kubeconfig and one
    /// file system.
    pub fn run_kubectl(
        &self,
        component: &Component,
        (arguments, input): (Vec<String>, &[u8]),
        user: Option<UserInfo>,
    ) -> BoxFuture<'static, CommandOutput> {
        let create_files = || {
            let now = self.world().clock().now();
            let files = Files::new(now);
            files.seed(KUBECONFIG, self.kubeconfig().unwrap_or_default().as_bytes(), now);
            files
        };
        let files = self.inner.files_of_steps.get_or_init(|| effects::ignore(create_files)).clone();
        let context = ProcessContext {
            files: lazy_files(move || files),
            environment: Arc::new(BTreeMap::from([("KUBECONFIG".to_owned(), KUBECONFIG.to_owned())])),
            ..ProcessContext::new(component)
        };
        let [(stdout, printed), (stderr, reported)] = [shortened(), shortened()];
        let (origin, io) =
            (Origin::External { name: NAME, user }, Io { stdin: Stdin::from_bytes(input), stdout, stderr });
        let host = Arc::new(ShellHost { cluster: Arc::downgrade(&self.inner), origin, context, io });
        Box::pin(async move {
            let code = labkit_kubectl::run(host, &arguments).await;
            let [stdout, stderr] =
                [printed, reported].map(|bytes| String::from_utf8_lossy(&bytes.lock()).into_owned());
            CommandOutput { code, stdout, stderr }
        })
    }
}

/// Returns a stream that keeps the start of its output.
fn shortened() -> (Sink, Arc<Mutex<Vec<u8>>>) {
    let kept = Arc::new(Mutex::new(Vec::new()));
    let shared = kept.clone();
    let append = move |bytes: &[u8]| {
        let mut kept = shared.lock();
        let space = OUTPUT_BYTES_MAX - kept.len();
        kept.extend_from_slice(&bytes[..bytes.len().min(space)]);
    };
    (Sink::Log(Arc::new(append)), kept)
}
