//! `helm install`, and the rendering of a new revision, which `upgrade` shares.

use labkit_flags::Flag;
use serde_json::Value;

use super::{Command, flags, input, run, status};
use crate::chart::Chart;
use crate::cluster::{self, Action, objects, readiness, storage};
use crate::context::Helm;
use crate::error::{Result, error};
use crate::release::{Release, check_name};
use crate::render::{Capabilities, Target, definitions, render};

pub(super) static COMMAND: Command = Command {
    name: "install",
    summary: "Install a chart as a new release",
    usage: "[NAME] CHART",
    flags: &[
        &[Flag::switch("generate-name").letter('g'), Flag::switch("replace")],
        flags::APPLY,
        flags::CHANGE,
        flags::CHART,
        flags::INSTALL,
        flags::VALUES,
    ],
    run: run!(command),
    ..Command::DEFAULT
};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum DryRun {
    None,
    /// Sends no request for the chart's objects.
    Client,
    Server,
}

impl DryRun {
    pub fn of(helm: &Helm) -> DryRun {
        match helm.flag("dry-run") {
            "client" | "true" => DryRun::Client,
            "server" => DryRun::Server,
            _ => DryRun::None,
        }
    }
}

async fn command(helm: &Helm) -> Result {
    let release = install_operands(helm).await.map_err(|cause| cause.during("INSTALLATION FAILED"))?;
    status::print_result(helm, &release).await
}

async fn install_operands(helm: &Helm) -> Result<Release> {
    let (name, reference) = match (helm.flags.operands.as_slice(), helm.flags.is_on("generate-name")) {
        ([name, reference], false) => (Some(name.clone()), reference),
        ([reference], true) => (None, reference),
        (_, true) => return Err(error!("cannot set --generate-name and also specify a name")),
        (_, false) => return Err(error!("must either provide a name or specify --generate-name")),
    };
    let chart = input::chart(helm, reference).await?;
    let name = name.unwrap_or_else(|| format!("{}-{}", chart.name(), helm.host.now().as_second()));
    install(helm, &name, &chart, &input::values(helm).await?).await
}

pub(super) async fn install(helm: &Helm, name: &str, chart: &Chart, given: &Value) -> Result<Release> {
    const CHECK: &str = "release name check failed";
    check_name(name).map_err(|cause| cause.during(CHECK))?;
    let dry_run = DryRun::of(helm);
    let history = if dry_run == DryRun::None { storage::history(helm, name).await? } else { Vec::new() };
    let may_replace = helm.flags.is_on("replace") || helm.flags.is_on("install");
    if history.last().is_some_and(|last| !may_replace || !["uninstalled", "failed"].contains(&last.status()))
    {
        return Err(error!("{CHECK}: cannot reuse a name that is still in use"));
    }
    if dry_run == DryRun::None && !helm.flags.is_on("skip-crds") {
        install_definitions(helm, chart, given).await?;
    }
    let capabilities =
        if dry_run == DryRun::Client { Capabilities::default() } else { cluster::capabilities(helm).await? };
    let revision = history.last().map_or(1, |last| last.revision() + 1);
    let mut release =
        new_revision(helm, chart, given, &Target { revision, ..target(helm, name, capabilities) }).await?;
    if dry_run == DryRun::Client {
        return Ok(as_dry_run(release, Action::Install));
    }
    let plan = cluster::plan(helm, Action::Install, &release, None).await?;
    if dry_run == DryRun::Server {
        return Ok(as_dry_run(release, Action::Install));
    }
    if helm.flags.is_on("create-namespace") {
        objects::create_namespace(helm, release.namespace()).await?;
    }
    release.describe("Initial install underway");
    cluster::deploy(helm, Action::Install, &plan, &mut release, &history, "Install complete").await?;
    Ok(release)
}

/// Returns the target of a first revision.
pub(super) fn target(helm: &Helm, name: &str, capabilities: Capabilities) -> Target {
    let namespace = helm.namespace().to_owned();
    Target {
        name: name.to_owned(),
        namespace,
        revision: 1,
        is_upgrade: false,
        capabilities,
        seed: helm.host.random(),
    }
}

pub(super) async fn new_revision(
    helm: &Helm,
    chart: &Chart,
    given: &Value,
    target: &Target,
) -> Result<Release> {
    let rendered = render(chart, given, target)?;
    for gap in &rendered.gaps {
        helm.report(gap.clone()).await;
    }
    Release::new(chart, given, target, &rendered, helm.host.now())
}

pub(super) fn as_dry_run(mut release: Release, action: Action) -> Release {
    release.set_status(&format!("pending-{}", action.word()));
    release.describe("Dry run complete");
    release
}

/// Creates the objects in `crds/` that do not exist. They belong to no release, and no later command changes them.
async fn install_definitions(helm: &Helm, chart: &Chart, given: &Value) -> Result {
    let files = definitions(chart, given)?;
    if files.is_empty() {
        return Ok(());
    }
    let apis = helm.client.served_apis().await?;
    let mut created = Vec::new();
    for file in files {
        let failed = format!("failed to install CRD {}", file.source);
        for object in
            objects::build(&file.text, helm.namespace(), &apis).map_err(|cause| cause.during(&failed))?
        {
            if helm.client.get(&object.path()).await?.is_none() {
                object.apply(helm).await.map_err(|cause| cause.during(&failed))?;
                created.push(object);
            }
        }
    }
    readiness::wait_until_ready(helm, &created).await
}
