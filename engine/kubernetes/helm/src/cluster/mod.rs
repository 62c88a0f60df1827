//! Changes the cluster for a release. Counterparts: `pkg/action` and `pkg/kube`.
//!
//! - `storage`: the Secrets with the revisions. `objects`: finds, applies and deletes the objects of a manifest.
//! - `hooks`: runs the hooks of an event. `readiness`: waits for objects.
//! - This file has the order of steps that an installation, an upgrade and a rollback share.

pub(crate) mod hooks;
pub(crate) mod objects;
pub(crate) mod readiness;
pub(crate) mod storage;

use labkit_api::json::Json;
use labkit_kubectl::client::ServedApis;

use self::objects::Object;
use crate::context::Helm;
use crate::error::{Error, Result, error};
use crate::release::Release;
use crate::render::Capabilities;

/// The name under which `managedFields` records Helm's changes.
const MANAGER: &str = "helm";

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Action {
    Install,
    Upgrade,
    Rollback,
}

impl Action {
    /// Returns the word in the names of statuses and hooks: `pending-install`, `post-install`.
    pub fn word(self) -> &'static str {
        match self {
            Action::Install => "install",
            Action::Upgrade => "upgrade",
            Action::Rollback => "rollback",
        }
    }
}

/// The objects that a new revision applies, and those of the current one that it deletes.
pub(crate) struct Plan {
    apis: ServedApis,
    wanted: Vec<Object>,
    obsolete: Vec<Object>,
}

pub(crate) async fn capabilities(helm: &Helm) -> Result<Capabilities> {
    let version = helm.client.get("/version").await?.unwrap_or_default();
    let ServedApis { mut versions, resources } = helm.client.served_apis().await?;
    versions.extend(
        resources.iter().map(|resource| format!("{}/{}", resource.gvk.api_version(), resource.gvk.kind)),
    );
    Ok(Capabilities {
        kube_version: version["gitVersion"].text().to_owned(),
        api_versions: versions,
        has_cluster: true,
    })
}

/// Fails if a kind is unknown, or if a new object exists and belongs to somebody else.
pub(crate) async fn plan(
    helm: &Helm,
    action: Action,
    release: &Release,
    current: Option<&Release>,
) -> Result<Plan> {
    if current.is_some_and(|current| current.0["apply_method"] != "ssa") {
        return Err(Error::gap("changing a release that was installed with client-side apply"));
    }
    let apis = helm.client.served_apis().await?;
    let build = |release: &Release| {
        let built = objects::build(release.manifest(), release.namespace(), &apis);
        built.map_err(|cause| cause.during("unable to build kubernetes objects from release manifest"))
    };
    let wanted = build(release)?;
    let mut obsolete = current.map(build).transpose()?.unwrap_or_default();
    let is_checked = action != Action::Rollback && !helm.flags.is_on("take-ownership");
    for object in wanted.iter().filter(|object| is_checked && !obsolete.iter().any(|old| old.is_same(object)))
    {
        let word = if action == Action::Install { "install" } else { "update" };
        let checked = object.check_owner(helm, release).await;
        checked.map_err(|cause| cause.during(format!("unable to continue with {word}")))?;
    }
    obsolete.retain(|old| !wanted.iter().any(|object| object.is_same(old)));
    Ok(Plan { apis, wanted, obsolete })
}

/// Stores a new revision, applies it, and records the result. `history` has the earlier revisions, and `description` is
/// that of a success.
pub(crate) async fn deploy(
    helm: &Helm,
    action: Action,
    plan: &Plan,
    release: &mut Release,
    history: &[Release],
    description: &str,
) -> Result {
    release.set_status(&format!("pending-{}", action.word()));
    storage::prune(helm, history).await?;
    storage::create(helm, release).await?;
    if let Err(cause) = apply(helm, action, plan, release).await {
        let subject = match action {
            Action::Install => "Release",
            Action::Upgrade => "Upgrade",
            Action::Rollback => "Rollback",
        };
        release.describe(format!("{subject} {:?} failed: {cause}", release.name()));
        release.set_status("failed");
        storage::update(helm, release).await?;
        return Err(cause);
    }
    for mut earlier in history.iter().filter(|earlier| earlier.status() == "deployed").cloned() {
        earlier.set_status("superseded");
        storage::update(helm, &earlier).await?;
    }
    release.set_status("deployed");
    release.describe(helm.flags.value("description").unwrap_or(description));
    storage::update(helm, release).await
}

async fn apply(helm: &Helm, action: Action, plan: &Plan, release: &mut Release) -> Result {
    hooks::run(helm, release, &format!("pre-{}", action.word()), &plan.apis).await?;
    let mut failures = Vec::new();
    for object in &plan.wanted {
        failures.extend(object.owned_by(release).apply(helm).await.err().map(|cause| cause.to_string()));
    }
    if !failures.is_empty() {
        return Err(error!("{}", failures.join(" && ")));
    }
    for object in plan.obsolete.iter().filter(|object| !object.is_kept()) {
        helm.client.delete(&object.path()).await?;
    }
    if readiness::is_requested(helm) {
        readiness::wait_until_ready(helm, &plan.wanted).await?;
    }
    hooks::run(helm, release, &format!("post-{}", action.word()), &plan.apis).await
}
