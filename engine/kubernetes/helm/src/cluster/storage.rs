//! Keeps each revision of a release in a Secret, as compressed JSON. Counterpart: `pkg/storage/driver/secrets.go`.

use base64::prelude::{BASE64_STANDARD, Engine};
use labkit_api::json::Json;
use labkit_kubectl::formats::go_json;
use serde_json::{Value, json};

use super::MANAGER;
use crate::chart::{gunzip, gzip};
use crate::context::Helm;
use crate::error::{Error, Result, error};
use crate::release::Release;

/// The default of `--history-max`.
const HISTORY_MAX: i64 = 10;

/// Returns all revisions in a namespace that match a selector. An empty namespace stands for all of them.
pub(crate) async fn list(helm: &Helm, namespace: &str, selector: &str) -> Result<Vec<Release>> {
    if let Some(driver) =
        helm.host.variable("HELM_DRIVER").filter(|name| !["", "secret", "secrets"].contains(&&**name))
    {
        return Err(Error::gap(format!("HELM_DRIVER={driver}")));
    }
    let selector = format!("owner=helm,{selector}");
    let mut releases = Vec::new();
    for secret in helm.client.list(&collection(namespace), selector.trim_end_matches(',')).await? {
        match decode(&secret) {
            Some(release) => releases.push(release),
            None => {
                helm.warn(format!("WARNING: the Secret {} does not hold a valid release", secret.name()))
                    .await
            }
        }
    }
    releases.sort_by_key(Release::revision);
    Ok(releases)
}

/// Returns the revisions of a release, the oldest first.
pub(crate) async fn history(helm: &Helm, name: &str) -> Result<Vec<Release>> {
    crate::release::check_name(name).map_err(|_| error!("release name is invalid: {name}"))?;
    list(helm, helm.namespace(), &format!("name={name}")).await
}

/// Returns the revision of `--revision`, or else the latest one.
pub(crate) async fn find(helm: &Helm, name: &str) -> Result<Release> {
    let wanted = helm.flags.int("revision").filter(|revision| *revision > 0);
    let mut history = history(helm, name).await?.into_iter();
    history.rfind(|release| wanted.is_none_or(|wanted| release.revision() == wanted)).ok_or_else(not_found)
}

pub(crate) fn not_found() -> Error {
    error!("release: not found")
}

pub(super) async fn create(helm: &Helm, release: &Release) -> Result {
    let secret = encode(helm, release, "createdAt");
    match helm.client.create(&collection(release.namespace()), &secret, MANAGER).await {
        Ok(_) => Ok(()),
        Err(cause) if cause.is("AlreadyExists") => Err(error!("release: already exists")),
        Err(cause) => Err(error!("create: failed to create: {cause}")),
    }
}

pub(crate) async fn update(helm: &Helm, release: &Release) -> Result {
    let updated = helm.client.update(&path(release), &encode(helm, release, "modifiedAt"), MANAGER).await;
    updated.map(drop).map_err(|cause| error!("update: failed to update: {cause}"))
}

pub(crate) async fn delete(helm: &Helm, release: &Release) -> Result {
    Ok(helm.client.delete(&path(release)).await?)
}

/// Makes room for one more revision. The deployed one stays.
pub(super) async fn prune(helm: &Helm, history: &[Release]) -> Result {
    let Ok(limit @ 1..) = usize::try_from(helm.flags.int("history-max").unwrap_or(HISTORY_MAX)) else {
        return Ok(());
    };
    let removable = history.iter().filter(|release| release.status() != "deployed");
    for release in removable.take((history.len() + 1).saturating_sub(limit)) {
        delete(helm, release).await?;
    }
    Ok(())
}

fn collection(namespace: &str) -> String {
    if namespace.is_empty() {
        "/api/v1/secrets".to_owned()
    } else {
        format!("/api/v1/namespaces/{namespace}/secrets")
    }
}

fn secret_name(release: &Release) -> String {
    format!("sh.helm.release.v1.{}.v{}", release.name(), release.revision())
}

fn path(release: &Release) -> String {
    format!("{}/{}", collection(release.namespace()), secret_name(release))
}

/// Helm encodes the release in Base64, and the Secret's format does so once more.
fn encode(helm: &Helm, release: &Release, time_label: &str) -> Value {
    let content = BASE64_STANDARD.encode(gzip(go_json(&release.0).as_bytes()));
    let labels = json!({
        time_label: helm.host.now().as_second().to_string(),
        "name": release.name(),
        "owner": "helm",
        "status": release.status(),
        "version": release.revision().to_string(),
    });
    json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": secret_name(release), "labels": labels},
        "type": "helm.sh/release.v1",
        "data": {"release": BASE64_STANDARD.encode(content)},
    })
}

fn decode(secret: &Value) -> Option<Release> {
    let content = BASE64_STANDARD.decode(secret["data"]["release"].text()).ok()?;
    let release: Value =
        serde_json::from_slice(&gunzip(&BASE64_STANDARD.decode(content).ok()?).ok()?).ok()?;
    let is_valid = release["info"].is_object()
        && release["version"].as_i64().is_some_and(|revision| i32::try_from(revision).is_ok())
        && release["hooks"].items().iter().all(Value::is_object);
    is_valid.then_some(Release(release))
}
