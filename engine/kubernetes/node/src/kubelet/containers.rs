//! Starts a pod's containers: restart back-off, image pull, creation and start. Counterpart: `startContainer`,
//! `images.EnsureImageExists`.

use std::time::Duration;

use jiff::Timestamp;
use k8s_openapi::api::core::v1::Container;
use labkit_api::duration::format_duration;
use labkit_client::EventType::{self, Normal, Warning};
use labkit_gaps::Gap;
use labkit_text::Language;
use tokio::time::Instant;

use super::container_settings::ContainerConfig;
use super::event_sink::ContainerRef;
use super::plan::{Plan, as_container, last_run};
use super::pod_status::Waiting;
use super::pod_worker::{CONFIG_ERROR, PodWorker, RELIST};
use super::volumes::{image_content, image_source};
use crate::machine::ContainerState;
use crate::reasons::StartObstacle;
use labkit_images::{Entrypoint, ImageName, Launch};

/// Interval at which a container with an incomplete configuration is tried again.
const CONFIG_RETRY: Duration = Duration::from_secs(60);

/// The container cannot start yet. The worker retries at this time.
struct RetryAt(Instant);

impl PodWorker {
    /// Starts the containers that the plan lists. Returns when to retry those that could not start.
    pub(super) async fn start_containers(&mut self, plan: &Plan) -> Option<Instant> {
        let pod = self.pod.clone();
        let spec = pod.spec.as_ref()?;
        let ephemeral: Vec<Container> =
            spec.ephemeral_containers.iter().flatten().map(as_container).collect();
        let ephemeral = plan.start_ephemeral.iter().filter_map(|index| ephemeral.get(*index));
        let init = plan.start_init.iter().filter_map(|index| spec.init_containers.as_ref()?.get(*index));
        let main = plan.start.iter().filter_map(|index| spec.containers.get(*index));
        let all = ephemeral
            .map(|container| (container, "ephemeralContainers"))
            .chain(init.map(|container| (container, "initContainers")))
            .chain(main.map(|container| (container, "containers")));
        let mut retry_at = None;
        for (container, list) in all {
            match Box::pin(self.start(container, list)).await {
                Ok(()) => drop(self.waiting.remove(&container.name)),
                Err(RetryAt(at)) => retry_at = Some(retry_at.map_or(at, |before: Instant| before.min(at))),
            }
        }
        retry_at
    }

    async fn start(&mut self, container: &Container, list: &'static str) -> Result<(), RetryAt> {
        let own = ContainerRef { name: &container.name, list };
        let reference = container.image.as_deref().unwrap_or_default();
        self.check_restart_backoff(own, reference)?;
        self.set_up_image_volumes(container, own).await?;
        let image = self.ensure_image(reference, container.image_pull_policy.as_deref(), own).await?;
        let machine = self.kubelet.machine.clone();
        let declared = machine.image(&image);
        let config = match self.container_config(container, &declared).await {
            Ok(config) => config,
            Err(error) => {
                let why = error.to_string();
                self.set_obstacle(own, Some(StartObstacle::Config(error)));
                return Err(self.refuse(own, CONFIG_ERROR, why));
            }
        };
        let ContainerConfig { settings, launch } = config;
        if let Some(why) = self.missing_image_path(&settings.mounts) {
            self.set_obstacle(own, Some(StartObstacle::Other(why.clone())));
            return Err(self.refuse(own, "ImageVolumeMountFailed", why));
        }
        if let Err(why) = self.check_seccomp_profile(container) {
            self.set_obstacle(own, Some(StartObstacle::Other(why.clone())));
            return Err(self.refuse(own, "CreateContainerError", why));
        }
        self.set_obstacle(own, None);
        let tag = image.tag().map(str::to_owned);
        let launch =
            Launch { image: reference.to_owned(), tag, edition: machine.world().edition(), ..launch };
        let entrypoint = Entrypoint::new(&declared, &launch);
        self.check_limits(container, &launch, &entrypoint);
        let made = machine.create_container(&self.id, &container.name, &image, entrypoint, settings).await;
        let Some(id) = made else { return Err(RetryAt(Instant::now() + RELIST)) };
        if declared.is_doubtful(&image) {
            machine.add_gap(&self.id.uid, &id, &Gap::Pull { image: reference.to_owned() });
        }
        self.record_event(own, Normal, "Created", "Container created".to_owned());
        if let Err(why) = machine.start_container(&self.id, &id).await {
            self.record_event(own, Warning, "Failed", format!("Error: {why}"));
            let waiting = Waiting { reason: "RunContainerError", message: why };
            self.waiting.insert(own.name.to_owned(), waiting);
            return Err(RetryAt(Instant::now() + RELIST));
        }
        self.record_event(own, Normal, "Started", "Container started".to_owned());
        self.set_obstacle(own, Some(StartObstacle::Hook));
        let hooked = self.run_post_start(&id).await;
        self.set_obstacle(own, None);
        if let Err(message) = hooked {
            self.waiting.insert(own.name.to_owned(), Waiting { reason: "PostStartHookError", message });
            return Err(RetryAt(Instant::now() + RELIST));
        }
        Ok(())
    }

    fn set_obstacle(&self, container: ContainerRef<'_>, obstacle: Option<StartObstacle>) {
        self.kubelet.machine.note_pod(&self.id, |reasons| match obstacle {
            Some(obstacle) => drop(reasons.waiting.insert(container.name.to_owned(), obstacle)),
            None => drop(reasons.waiting.remove(container.name)),
        });
    }

    /// Pulls the images that a container mounts as volumes. A pod pulls each of them once.
    async fn set_up_image_volumes(
        &mut self,
        container: &Container,
        own: ContainerRef<'_>,
    ) -> Result<(), RetryAt> {
        let (pod, machine) = (self.pod.clone(), self.kubelet.machine.clone());
        for mount in container.volume_mounts.iter().flatten() {
            let Some(source) = image_source(&pod, &mount.name) else { continue };
            if !machine.has_volume(&self.id.uid, &mount.name) {
                let reference = source.reference.as_deref().unwrap_or_default();
                let image = self.ensure_image(reference, source.pull_policy.as_deref(), own).await?;
                machine.set_up_volume(&self.id, &mount.name, image_content(&machine.image(&image)));
            }
        }
        Ok(())
    }

    /// Reports a container that cannot be created. If its configuration is incomplete, a change of a config map or a
    /// secret wakes the worker.
    fn refuse(&mut self, own: ContainerRef<'_>, reason: &'static str, why: String) -> RetryAt {
        let waiting = Waiting { reason, message: why.clone() };
        let until = self.kubelet.now().checked_add(CONFIG_RETRY).unwrap_or(Timestamp::MAX);
        self.set_waiting(own, waiting, until, |worker| {
            worker.record_event(own, Warning, "Failed", format!("Error: {why}"));
        })
    }

    /// Fails while the restart back-off of an exited container lasts. Each image has its own back-off.
    fn check_restart_backoff(&mut self, own: ContainerRef<'_>, image: &str) -> Result<(), RetryAt> {
        let view = self.kubelet.machine.pod(&self.id.uid);
        let Some(ContainerState::Exited { finished, .. }) = last_run(&view, own.name).map(|run| run.state)
        else {
            return Ok(());
        };
        let now = self.kubelet.now();
        let backoff = self.restarts.entry(format!("{}/{image}", own.name)).or_default();
        match backoff.since_event(finished).filter(|(_, until)| *until > now) {
            None => {
                backoff.next(finished, now);
                Ok(())
            }
            Some((wait, until)) => {
                let pod = format!("{}_{}({})", self.id.key.name, self.id.key.namespace, self.id.uid);
                let wait = format_duration(wait);
                let message = format!("back-off {wait} restarting failed container={} pod={pod}", own.name);
                let waiting = Waiting { reason: "CrashLoopBackOff", message };
                Err(self.set_waiting(own, waiting, until, |worker| {
                    let event = format!("Back-off restarting failed container {} in pod {pod}", own.name);
                    worker.record_event(own, Warning, "BackOff", event);
                }))
            }
        }
    }

    async fn ensure_image(
        &mut self,
        text: &str,
        policy: Option<&str>,
        own: ContainerRef<'_>,
    ) -> Result<ImageName, RetryAt> {
        let image = match ImageName::parse(text) {
            Ok(image) => image,
            Err(error) => {
                let message = format!(
                    "Failed to apply default image tag \"{text}\": couldn't parse image name \"{text}\": {error}"
                );
                self.set_obstacle(own, Some(StartObstacle::InvalidImageName));
                let waiting = Waiting { reason: "InvalidImageName", message: message.clone() };
                return Err(self.set_waiting(own, waiting, Timestamp::MAX, |worker| {
                    worker.record_event(own, Warning, "InspectFailed", message);
                    worker.record_event(own, Warning, "Failed", "Error: InvalidImageName".to_owned());
                }));
            }
        };
        let machine = self.kubelet.machine.clone();
        let is_there = machine.has_image(&image);
        let is_latest = image.to_string().ends_with(":latest");
        let policy = policy.unwrap_or(if is_latest { "Always" } else { "IfNotPresent" });
        match (policy, is_there) {
            ("Never", false) if !machine.image(&image).pull.is_loaded => {
                let message = format!("Container image \"{text}\" is not present with pull policy of Never");
                self.set_obstacle(own, Some(StartObstacle::ImageAbsent));
                let waiting = Waiting { reason: "ErrImageNeverPull", message: message.clone() };
                Err(self.set_waiting(own, waiting, Timestamp::MAX, |worker| {
                    worker.record_event(own, Warning, "ErrImageNeverPull", message);
                    worker.record_event(own, Warning, "Failed", "Error: ErrImageNeverPull".to_owned());
                }))
            }
            ("Never" | "IfNotPresent", true) => {
                self.record_event(
                    own,
                    Normal,
                    "Pulled",
                    format!(
                        "Container image \"{text}\" already present on machine and can be accessed by the pod"
                    ),
                );
                Ok(image)
            }
            _ => self.pull(own, text, &image).await.map(|()| image),
        }
    }

    async fn pull(&mut self, own: ContainerRef<'_>, text: &str, image: &ImageName) -> Result<(), RetryAt> {
        let now = self.kubelet.now();
        if let Some((backoff, error)) = self.pulls.get(text)
            && let Some((_, until)) = backoff.since_attempt(now).filter(|(_, until)| *until > now)
        {
            // Another container of the pod may have met the failure.
            self.set_obstacle(own, self.kubelet.machine.image(image).pull.fails.map(StartObstacle::Pull));
            let event = format!("Back-off pulling image \"{text}\"");
            let waiting =
                Waiting { reason: "ImagePullBackOff", message: format!("{event}: ErrImagePull: {error}") };
            return Err(self.set_waiting(own, waiting, until, |worker| {
                worker.record_event(own, Normal, "BackOff", event);
                worker.record_event(own, Warning, "Failed", "Error: ImagePullBackOff".to_owned());
            }));
        }
        self.record_event(own, Normal, "Pulling", format!("Pulling image \"{text}\""));
        let began = Instant::now();
        let machine = self.kubelet.machine.clone();
        if !self.pulls.contains_key(text) {
            let until = machine.world().clock().elapsed() + machine.pull_duration(image);
            self.set_obstacle(own, Some(StartObstacle::Pulling { until }));
        }
        match machine.pull_image(image).await {
            Ok(pulled) => {
                let size = pulled.size_bytes;
                let note = if pulled.is_doubtful(image) {
                    format!(" {}.", Gap::Pull { image: text.to_owned() }.line(Language::En))
                } else {
                    String::new()
                };
                let took = format_duration(Duration::from_millis(began.elapsed().as_millis() as u64));
                let message = format!(
                    "Successfully pulled image \"{text}\" in {took} ({took} including waiting). Image size: {size} bytes.{note}"
                );
                self.record_event(own, Normal, "Pulled", message);
                self.pulls.remove(text);
                Ok(())
            }
            Err(failure) => {
                self.set_obstacle(own, Some(StartObstacle::Pull(failure)));
                let error = failure.message(image);
                self.record_event(
                    own,
                    Warning,
                    "Failed",
                    format!("Failed to pull image \"{text}\": {error}"),
                );
                self.record_event(own, Warning, "Failed", "Error: ErrImagePull".to_owned());
                let now = self.kubelet.now();
                let (backoff, last) = self.pulls.entry(text.to_owned()).or_default();
                backoff.next(now, now);
                last.clone_from(&error);
                self.waiting.insert(own.name.to_owned(), Waiting { reason: "ErrImagePull", message: error });
                Err(RetryAt(Instant::now() + RELIST))
            }
        }
    }

    /// Records why a container waits. If the reason is new, calls `emit` to record events. The next sync, one relist
    /// later, reports the reason in the pod's status.
    fn set_waiting(
        &mut self,
        own: ContainerRef<'_>,
        waiting: Waiting,
        until: Timestamp,
        emit: impl FnOnce(&mut PodWorker),
    ) -> RetryAt {
        let now = self.kubelet.now();
        let is_new = self.waiting.get(own.name) != Some(&waiting);
        let left = Duration::try_from(until.duration_since(now)).unwrap_or_default();
        // Limits the delay to a year, which a timer can represent.
        let left = left.min(Duration::from_secs(365 * 24 * 3600));
        if !is_new {
            return RetryAt(Instant::now() + left);
        }
        self.waiting.insert(own.name.to_owned(), waiting);
        emit(self);
        RetryAt(Instant::now() + left.min(RELIST))
    }

    fn record_event(
        &self,
        own: ContainerRef<'_>,
        event_type: EventType,
        reason: &'static str,
        message: String,
    ) {
        self.kubelet.events.container(&self.pod, own, event_type, reason, message);
    }
}
