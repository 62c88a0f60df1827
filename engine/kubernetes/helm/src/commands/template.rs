//! `helm template`

use labkit_flags::{Flag, Kind};

use super::{Command, flags, input, install, run};
use crate::constraint::parse_version;
use crate::context::Helm;
use crate::error::{Result, error};
use crate::release::check_name;
use crate::render::{Capabilities, Document, definitions, glob, render};

pub(super) static COMMAND: Command = Command {
    name: "template",
    summary: "Print the manifests of a chart, without a cluster",
    usage: "[NAME] CHART",
    flags: &[
        &[
            Flag::new("api-versions", Kind::Slice).letter('a'),
            Flag::switch("create-namespace"),
            Flag::switch("include-crds"),
            Flag::value("kube-version"),
            Flag::switch("no-hooks"),
            Flag::value("show-only").letter('s'),
            Flag::switch("skip-crds"),
            Flag::switch("skip-tests"),
        ],
        flags::CHART,
        flags::VALUES,
    ],
    run: run!(template),
    ..Command::DEFAULT
};

async fn template(helm: &Helm) -> Result {
    let (name, reference) = match helm.flags.operands.as_slice() {
        [name, reference] => (name.as_str(), reference.as_str()),
        _ => ("release-name", helm.operand(0)),
    };
    check_name(name).map_err(|cause| cause.during("release name check failed"))?;
    let chart = input::chart(helm, reference).await?;
    let given = input::values(helm).await?;
    let mut rendered = render(&chart, &given, &install::target(helm, name, capabilities(helm)?))?;
    for gap in rendered.gaps {
        helm.report(gap).await;
    }
    let mut documents =
        if helm.flags.is_on("include-crds") { definitions(&chart, &given)? } else { Vec::new() };
    documents.extend(rendered.documents);
    rendered.hooks.retain(|hook| {
        let is_test = hook.hook_events().iter().any(|event| event.starts_with("test"));
        !(helm.flags.is_on("no-hooks") || (is_test && helm.flags.is_on("skip-tests")))
    });
    let text = format!("{}\n{}", concatenate(&documents).trim(), concatenate(&rendered.hooks));
    if !helm.flags.has("show-only") {
        return helm.print(text).await;
    }
    documents.extend(rendered.hooks);
    helm.print(concatenate(&select(helm, &documents)?)).await
}

fn concatenate(documents: &[Document]) -> String {
    documents.iter().map(Document::to_string).collect()
}

fn capabilities(helm: &Helm) -> Result<Capabilities> {
    let mut capabilities = Capabilities::default();
    capabilities.api_versions.extend(helm.flags.values("api-versions").map(str::to_owned));
    if let Some(text) = helm.flags.value("kube-version") {
        parse_version(text).ok_or_else(|| error!("invalid kube version '{text}'"))?;
        capabilities.kube_version = format!("v{}", text.trim_start_matches('v'));
    }
    Ok(capabilities)
}

/// Returns the documents from the files of `--show-only`.
fn select(helm: &Helm, documents: &[Document]) -> Result<Vec<Document>> {
    let mut selected = Vec::new();
    for path in helm.flags.values("show-only") {
        let pattern = glob(path)?;
        let is_named = |document: &&Document| {
            document.source.split_once('/').is_some_and(|(_, own)| pattern.is_match(own))
        };
        let count = selected.len();
        selected.extend(documents.iter().filter(is_named).cloned());
        if selected.len() == count {
            return Err(error!("could not find template {path} in chart"));
        }
    }
    for document in &mut selected {
        document.text.truncate(document.text.trim_end().len());
    }
    Ok(selected)
}
