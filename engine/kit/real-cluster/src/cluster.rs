//! A real cluster that is reserved for one run. It implements [`LabCluster`], through which checks and steps reach it.

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use http::{Method, header};
use k8s_openapi::api::core::v1::Pod;
use labkit_api::selector::LabelSelector;
use labkit_api::{Status, UserInfo};
use labkit_cluster::client::{ApiServers, Client, Decode, Request, Response, Transport};
use labkit_cluster::etcd::KeyValue;
use labkit_cluster::network::Message;
use labkit_cluster::node::PodContainer;
use labkit_cluster::spec::NodesSpec;
use labkit_cluster::{Cluster, CommandOutput, OutsideKubectl, PreviewError, PreviewHost};
use labkit_course::PodSecurity;
use labkit_kubectl::Connection;
use labkit_reports::clients::{GRADER, KUBECTL};
use labkit_reports::report::ClusterReport;
use labkit_run::cluster::{Actor, Exchange, LabCluster, ReadLogError, Replies, Times, WriteObserver};
use labkit_sim::{Component, World};
use labkit_text::{Text, text};
use serde_json::Value;
use tokio::time::Instant;

use crate::api::{ApiServer, has_failed, status_of};
use crate::claim::Claim;
use crate::cleanup::clean;
use crate::containers::{Containers, has_running_container};
use crate::error::ClusterError;
use crate::guard::{BuiltImage, Guard, response_of};
use crate::health::{Workloads, free_room, problem_of_nodes};
use crate::mirror::Mirror;
use crate::outage::Outage;
use crate::ownership::{Ownership, is_within_reach};
use crate::reservation::{Attempt, Record, Reservation};
use crate::restarts::Restarts;
use crate::rules::{DEFAULT, PODS_MAX};

/// The user of a client that acts as no other user.
const OWN_USER: &str = "labkit";

/// The kubeconfig of steps. It has no credentials, because the guard sends each request.
const KUBECONFIG: &str = r#"
current-context: lab
contexts: [{name: lab, context: {cluster: lab, user: lab}}]
clusters: [{name: lab, cluster: {server: "https://kubernetes"}}]
users: [{name: lab, user: {token: none}}]
"#;

/// The longest wait for a cluster that other runs are grading on.
const QUEUE_TIME_MAX: Duration = Duration::from_secs(30 * 60);
const POD_COUNT_INTERVAL: Duration = Duration::from_millis(500);

/// What a cluster is reserved for.
#[derive(Debug, Clone)]
pub enum Purpose {
    /// labkit applies a submission that it does not trust, and afterwards removes all that it has created.
    Grading { pod_security: PodSecurity, image: Option<BuiltImage> },
    /// Students work on their own cluster with their own tools. labkit removes only what the lab has made.
    Practice,
}

/// What the user is told besides the result of a run.
#[derive(Debug, Clone)]
pub enum Notice {
    Waiting {
        holder: String,
    },
    CleaningUp,
    LostRecord,
    /// Objects that have appeared in `default` during the run, and are not its own.
    Kept(Vec<String>),
}

/// A cluster that is reserved for one run. It must be [closed](RealCluster::close); otherwise the next run cleans up.
pub struct RealCluster {
    report: ClusterReport,
    /// Runs the watches, the renewals and the requests.
    component: Component,
    outage: Outage,
    pub(crate) guard: Arc<Guard>,
    containers: Containers,
    restarts: Arc<Restarts>,
    kubectl: OutsideKubectl,
}

/// Carries one client's requests. Those of checks have no actor, and need no guard.
#[derive(Clone)]
struct Route {
    component: Component,
    guard: Arc<Guard>,
    outage: Outage,
    actor: Option<Actor>,
    user: Option<UserInfo>,
}

impl Notice {
    pub fn message(&self, context: &str) -> Text {
        match self {
            Notice::Waiting { holder } => {
                text!("waiting for the cluster {context}, which is in use by {holder}")
            }
            Notice::CleaningUp => text!("removing what an interrupted run has left in the cluster {context}"),
            Notice::LostRecord => text!(
                "cannot read the record of an interrupted run, so its objects stay in the cluster {context}. They can change grades, so delete them"
            ),
            Notice::Kept(objects) => text!(
                "labkit leaves {names} in the cluster {context}, because the run has not created them. Later runs see them",
                names = objects.join(", ")
            ),
        }
    }
}

impl RealCluster {
    /// Reserves the claimed cluster of a context, after cleaning up for a run that has died. Only grading waits for a run
    /// that is alive. `world` must keep real time.
    pub async fn open(
        world: &World,
        context: &str,
        purpose: Purpose,
        notify: &(dyn Fn(Notice) + Sync),
    ) -> Result<Arc<RealCluster>, ClusterError> {
        RealCluster::open_at(ApiServer::of_context(context).await?, world, context, purpose, notify).await
    }

    pub(crate) async fn open_at(
        api: ApiServer,
        world: &World,
        context: &str,
        purpose: Purpose,
        notify: &(dyn Fn(Notice) + Sync),
    ) -> Result<Arc<RealCluster>, ClusterError> {
        let Claim { probe_image } = Claim::read(&api).await?;
        let report = ClusterReport::new(context, api.version().await?);
        let reservation = reserve(&api, world, &purpose, notify).await?;
        let component = world.component("apiServer/0");
        let outage = Outage::default();
        component.spawn(reservation.clone().renew(outage.clone()));
        let mirror = Mirror::start(api.clone(), component.clone(), outage.clone()).await?;
        clean_up_after_dead_run(Ownership::new(api.clone(), mirror.clone(), reservation.clone()), notify)
            .await?;
        let before = keys_within_reach(&mirror);
        let (pod_security, image) = match purpose {
            Purpose::Grading { pod_security, image } => (Some(pod_security), image),
            Purpose::Practice => (None, None),
        };
        let record = Record { before, ..Record::default() };
        reservation.update(|stored| *stored = record).await?;
        let ownership = Arc::new(Ownership::new(api.clone(), mirror.clone(), reservation.clone()));
        component.spawn(ownership.clone().keep_stored(outage.clone()));
        let containers =
            Containers { api: api.clone(), mirror: mirror.clone(), outage: outage.clone(), probe_image };
        let restarts = Arc::new(Restarts::default());
        let observer = restarts.clone();
        mirror.observe("restarts", Box::new(move |write, _| observer.observe(write, Instant::now())));
        let guard = Arc::new(Guard { api, mirror, reservation, ownership, pod_security, image });
        let kubectl = OutsideKubectl::new(KUBECONFIG, world.clock().now());
        let cluster =
            Arc::new(RealCluster { report, component, outage, guard, containers, restarts, kubectl });
        if let Err(error) = cluster.guard.prepare().await {
            // The first error is the one that explains the others.
            let _ = cluster.close().await;
            return Err(error);
        }
        Ok(cluster)
    }

    /// Ends the run's checks and steps, removes its objects, and frees the cluster.
    pub async fn close(&self) -> Result<(), ClusterError> {
        if let Some(grader) = self.world().find(GRADER) {
            grader.kill().await;
        }
        let Guard { reservation, ownership, .. } = &*self.guard;
        reservation.confirm().await?;
        clean(ownership).await?;
        reservation.release().await?;
        self.component.kill().await;
        Ok(())
    }

    pub fn report(&self) -> &ClusterReport {
        &self.report
    }

    /// Waits until the cluster fails. Verdicts from that moment on mean nothing.
    pub async fn failed(&self) {
        self.outage.wait().await;
    }

    /// Returns the first failure since the last call.
    pub fn take_failure(&self) -> Option<ClusterError> {
        self.outage.take()
    }

    /// Fails if the cluster can be the cause of a failed check. `nodes` are those that the lab has in the simulation.
    pub fn require_health(&self, nodes: &NodesSpec) -> Result<(), ClusterError> {
        let mirror = &self.guard.mirror;
        match problem_of_nodes(mirror)
            .or_else(|| self.workloads().problem_of_cluster(nodes, &free_room(mirror)))
        {
            Some(problem) => Err(ClusterError::Unhealthy(problem)),
            None => Ok(()),
        }
    }

    /// Waits until the run has more than [`PODS_MAX`] pods.
    pub(crate) async fn overloaded(&self) {
        while self.guard.ownership.objects().iter().filter(|object| object.kind.is("", "pods")).count()
            <= PODS_MAX
        {
            tokio::time::sleep(POD_COUNT_INTERVAL).await;
        }
    }

    /// Returns the names of the objects that others have created in `default` during the run, without their dependents.
    pub(crate) fn arrivals_in_default(&self) -> Vec<String> {
        let mut objects = self.guard.ownership.objects_of_others();
        objects.retain(|object| {
            object.namespace() == Some(DEFAULT)
                && object.metadata.owner_references.is_none()
                && !object.kind.is("", "events")
        });
        objects.iter().map(ToString::to_string).collect()
    }

    pub(crate) fn workloads(&self) -> Workloads {
        let objects = self.guard.ownership.objects();
        let of_kind = |plural| objects.iter().filter(move |object| object.kind.is("", plural));
        Workloads {
            pods: of_kind("pods").filter_map(|pod| pod.decode()).collect(),
            events: of_kind("events").filter_map(|event| event.decode()).collect(),
        }
    }

    fn route(&self, actor: Option<Actor>, user: Option<UserInfo>) -> Arc<Route> {
        let component = self.component.clone();
        Arc::new(Route { component, guard: self.guard.clone(), outage: self.outage.clone(), actor, user })
    }

    fn client(&self, name: &str, actor: Option<Actor>) -> Client {
        Client::new(self.world(), name, UserInfo::new(OWN_USER, &[]), name, self.route(actor, None))
    }
}

/// Removes the objects in the record that a reservation has taken over, if it is that of a run that has died.
async fn clean_up_after_dead_run(
    ownership: Ownership,
    notify: &(dyn Fn(Notice) + Sync),
) -> Result<(), ClusterError> {
    let record = ownership.reservation.read(Record::clone);
    if record.is_lost {
        notify(Notice::LostRecord);
    } else if record.died_at.is_some() {
        notify(Notice::CleaningUp);
        clean(&ownership).await?;
        ownership.mirror.refresh().await?;
    }
    Ok(())
}

/// Returns the keys of the objects in `default` and of those without a namespace, which steps could otherwise change.
fn keys_within_reach(mirror: &Mirror) -> BTreeSet<String> {
    let mut objects = mirror.with_prefix("");
    objects.retain(|object| is_within_reach(object));
    objects.iter().map(|object| object.key.clone()).collect()
}

/// Reserves the cluster. For grading, it waits while another run has it; each attempt takes a second or more.
async fn reserve(
    api: &ApiServer,
    world: &World,
    purpose: &Purpose,
    notify: &(dyn Fn(Notice) + Sync),
) -> Result<Arc<Reservation>, ClusterError> {
    let began = Instant::now();
    let name = format!("labkit (process {}, since {})", std::process::id(), world.clock().now());
    let mut has_notified = false;
    loop {
        let holder = match Reservation::attempt(api, &name).await? {
            Attempt::Reserved(reservation) => return Ok(reservation),
            Attempt::InUse { holder } => holder,
        };
        if matches!(purpose, Purpose::Practice) || began.elapsed() > QUEUE_TIME_MAX {
            return Err(ClusterError::InUse { holder });
        }
        if !has_notified {
            has_notified = true;
            notify(Notice::Waiting { holder });
        }
    }
}

impl LabCluster for RealCluster {
    fn world(&self) -> &World {
        self.component.world()
    }

    fn simulation(&self) -> Option<&Cluster> {
        None
    }

    /// A program that fails within half a minute of its start earns nothing, and a submission takes about a minute.
    fn times(&self) -> Times {
        Times {
            rest_period: Duration::from_secs(30),
            rest_wait_max: Duration::from_secs(45),
            reaction_time: Duration::from_millis(500),
            sample_interval: Duration::from_secs(1),
            poll_interval: Duration::from_secs(2),
        }
    }

    fn grader(&self) -> Option<Client> {
        Some(self.client(GRADER, None))
    }

    fn client_of(&self, actor: Actor) -> Option<Client> {
        Some(self.client(KUBECTL, Some(actor)))
    }

    fn kubectl_of(
        &self,
        actor: Actor,
        component: &Component,
        command: (Vec<String>, &[u8]),
        user: Option<UserInfo>,
    ) -> BoxFuture<'static, CommandOutput> {
        self.kubectl.run(component, command, self.route(Some(actor), user))
    }

    fn stored(&self, prefix: &str) -> Option<Vec<KeyValue>> {
        Some(self.guard.mirror.with_prefix(prefix).iter().map(|object| object.stored.clone()).collect())
    }

    fn revision(&self) -> i64 {
        self.guard.mirror.revision()
    }

    fn fingerprint(&self) -> u64 {
        self.guard.mirror.last_activity().unsigned_abs()
    }

    fn observe_writes(&self, name: &'static str, observer: WriteObserver) {
        self.guard.mirror.observe(name, observer);
    }

    fn stop_observing_writes(&self, name: &str) {
        self.guard.mirror.stop_observing(name);
    }

    fn is_pulling(&self) -> bool {
        self.workloads().current_pull().is_some()
    }

    fn runs_pod(&self, pod: &Value) -> bool {
        Pod::from_value(pod).is_ok_and(|pod| has_running_container(&pod))
    }

    fn has_just_restarted(&self, uid: &str) -> bool {
        self.restarts.is_recent(uid, Instant::now())
    }

    fn count_restarts_within(&self, time: Option<Duration>) {
        self.restarts.count_since(time.and_then(|time| Instant::now().checked_sub(time)));
    }

    fn find_containers(
        &self,
        namespace: &str,
        labels: &LabelSelector,
        name: Option<&str>,
    ) -> Vec<PodContainer> {
        self.containers.find(namespace, labels, name)
    }

    fn variable<'a>(&'a self, container: &'a PodContainer, name: &'a str) -> BoxFuture<'a, Option<String>> {
        Box::pin(self.containers.variable(container, name))
    }

    fn log<'a>(
        &'a self,
        container: &'a PodContainer,
        previous: bool,
    ) -> BoxFuture<'a, Result<String, ReadLogError>> {
        Box::pin(self.containers.log(container, previous))
    }

    fn exec<'a>(
        &'a self,
        host: &PreviewHost,
        command: Vec<String>,
    ) -> BoxFuture<'a, Result<(CommandOutput, Vec<Exchange>), PreviewError>> {
        let container = container_of(host);
        Box::pin(async move { Ok((self.containers.exec(&container, &command).await?, Vec::new())) })
    }

    fn send<'a>(
        &'a self,
        host: &PreviewHost,
        server: (String, u16),
        message: Message,
    ) -> BoxFuture<'a, Result<Replies, PreviewError>> {
        let container = container_of(host);
        Box::pin(async move { self.containers.send(&container, server, &message).await })
    }

    fn certified_groups(&self, _: &str) -> Vec<String> {
        Vec::new()
    }
}

fn container_of(host: &PreviewHost) -> PodContainer {
    match host {
        PreviewHost::Container(container) => container.clone(),
        PreviewHost::Node(_) => unreachable!("a check on a node is not portable"),
    }
}

impl Route {
    async fn answer(&self, request: Request) -> Response {
        let of_client = request.extensions().get::<UserInfo>().filter(|user| user.name != OWN_USER).cloned();
        let is_write = request.method() != Method::GET && !request.headers().contains_key(header::UPGRADE);
        let answered = match self.actor {
            Some(actor) => self.guard.send(actor, of_client.as_ref().or(self.user.as_ref()), request).await,
            None => self.guard.api.send(request).await,
        };
        // A read can fail because of the work, such as that of a pod's log, and checks repeat theirs anyway.
        if let Some(response) = answered.as_ref().ok().filter(|response| is_write && has_failed(response)) {
            let status = status_of(response);
            self.outage
                .report(ClusterError::Unhealthy(text!("its API server has failed a request: {status}")));
        }
        answered.unwrap_or_else(|error| {
            self.outage.report(error);
            response_of(&Status::failure(503, "ServiceUnavailable", "the cluster does not answer"))
        })
    }
}

impl ApiServers for Route {
    fn pick(&self) -> Result<(Component, Transport), String> {
        let route = self.clone();
        let answer = move |request| {
            let route = route.clone();
            async move { Ok::<_, Infallible>(route.answer(request).await) }
        };
        Ok((self.component.clone(), Transport::new(tower::service_fn(answer))))
    }
}

impl Connection for Route {
    fn send(&self, request: Request) -> BoxFuture<'_, Result<Response, String>> {
        Box::pin(async { Ok(self.answer(request).await) })
    }
}

impl std::fmt::Debug for Route {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Route").field("actor", &self.actor).finish_non_exhaustive()
    }
}

impl std::fmt::Debug for RealCluster {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RealCluster").field("context", &self.report.context).finish_non_exhaustive()
    }
}
