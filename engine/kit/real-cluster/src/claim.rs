//! The permission to use a cluster. It is stored in the cluster itself, so it holds on every computer, and it does not pass
//! to another cluster that gets the same name.

use http::StatusCode;
use k8s_openapi::api::core::v1::ConfigMap;
use labkit_reports::report::ClusterReport;
use labkit_sim::Pace;
use serde_json::json;

use crate::api::{ApiServer, MERGE_PATCH};
use crate::cluster::{Notice, Purpose, RealCluster};
use crate::error::ClusterError;
use crate::reservation::{NAMESPACE, RECORDS};

/// The image from which `reach` connects. It needs `sh` and `curl`.
pub const DEFAULT_PROBE_IMAGE: &str = "curlimages/curl:latest";

const NAME: &str = "claim";
const PROBE_IMAGE: &str = "probeImage";

pub(crate) struct Claim {
    pub probe_image: String,
}

impl Claim {
    pub async fn read(api: &ApiServer) -> Result<Claim, ClusterError> {
        let record: Option<ConfigMap> = api.find(&format!("{RECORDS}/{NAME}")).await?;
        let mut data = record.ok_or(ClusterError::Unclaimed)?.data.unwrap_or_default();
        Ok(Claim { probe_image: data.remove(PROBE_IMAGE).unwrap_or_else(|| DEFAULT_PROBE_IMAGE.to_owned()) })
    }
}

/// Allows labkit to write to the cluster of a context. Like the functions below, it starts its own async runtime.
pub fn claim(context: &str, probe_image: &str) -> Result<ClusterReport, ClusterError> {
    labkit_sim::run(Pace::Wall, 1, async |_| {
        let api = ApiServer::of_context(context).await?;
        let version = api.version().await?;
        let namespace = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}});
        unless_existing(api.create("/api/v1/namespaces", &namespace).await)?;
        let record = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME}});
        unless_existing(api.create(RECORDS, &record).await)?;
        api.patch(&format!("{RECORDS}/{NAME}"), MERGE_PATCH, &json!({"data": {PROBE_IMAGE: probe_image}}))
            .await?;
        Ok(ClusterReport::new(context, version))
    })
}

/// Checks that a context leads to a claimed cluster. It writes nothing.
pub fn verify_claim(context: &str) -> Result<ClusterReport, ClusterError> {
    labkit_sim::run(Pace::Wall, 1, async |_| {
        let api = ApiServer::of_context(context).await?;
        Claim::read(&api).await?;
        Ok(ClusterReport::new(context, api.version().await?))
    })
}

/// Removes what an interrupted run has left, and then the claim.
pub fn release(context: &str, notify: &(dyn Fn(Notice) + Sync)) -> Result<(), ClusterError> {
    labkit_sim::run(Pace::Wall, 1, async |world| {
        RealCluster::open(&world, context, Purpose::Practice, notify).await?.close().await?;
        let api = ApiServer::of_context(context).await?;
        api.delete(&format!("{RECORDS}/{NAME}"), &json!({})).await?;
        api.delete(&format!("/api/v1/namespaces/{NAMESPACE}"), &json!({})).await
    })
}

fn unless_existing<T>(created: Result<T, ClusterError>) -> Result<(), ClusterError> {
    match created {
        Err(error) if !error.has_code(StatusCode::CONFLICT) => Err(error),
        _ => Ok(()),
    }
}
