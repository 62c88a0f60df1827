//! `cloud` on a node: the command-line client of the simulated cloud, like `gcloud` or `aws`.

use std::sync::Arc;

use labkit_network::cloud::{CloudClient, CloudState};
use labkit_shell::{Call, Program, columns, program_fn};
use labkit_sim::effects;
use serde_json::json;

use super::Placement;
use crate::cluster::Cluster;
use crate::process;
use crate::target::Target;

const USAGE: &str =
    "Usage: cloud instances | routes | load-balancers | delete-instance NODE | delete-route NODE";

pub(super) fn program(Placement { inner, node, .. }: Placement) -> Option<Arc<dyn Program>> {
    let api = CloudClient::new(inner.cloud.as_ref()?, &inner.world, &Target::Node(node).component());
    Some(program_fn((Cluster { inner }, api), |(cluster, api), call| {
        Box::pin(async move {
            match run(cluster, api, call).await {
                Ok(text) => call.print(text).await.map(|()| 0),
                Err(why) => call.fail(1, why + "\n").await,
            }
        })
    }))
}

async fn run(cluster: &Cluster, api: &CloudClient, call: &Call<'_>) -> Result<String, String> {
    match call.arguments().iter().map(String::as_str).collect::<Vec<_>>()[..] {
        [list @ ("instances" | "routes" | "load-balancers")] => {
            api.call("Describe", json!({"list": list}), |cloud| table(cloud, list)).await
        }
        ["delete-route", node] => {
            let deleted =
                api.call("DeleteRoute", json!({"node": node}), |cloud| cloud.routes.remove(node)).await?;
            deleted.ok_or_else(|| format!("route {node:?} not found"))?;
            effects::note_change();
            Ok(format!("route {node:?} deleted\n"))
        }
        ["delete-instance", node] => {
            let delete = |cloud: &mut CloudState| {
                cloud.instances.remove(node)?;
                effects::note_change();
                // The task cannot run on a machine, which may be the deleted one.
                let (ending, target) = (cluster.clone(), Target::Node(node.to_owned()));
                let component = cluster.world().component(&format!("deletion/{node}"));
                component.spawn(async move { process::end(&ending, &target).await });
                Some(format!("instance {node:?} deleted\n"))
            };
            let deleted = api.call("DeleteInstance", json!({"node": node}), delete).await?;
            deleted.ok_or_else(|| format!("instance {node:?} not found"))
        }
        _ => Err(USAGE.to_owned()),
    }
}

fn table(cloud: &CloudState, list: &str) -> String {
    let (header, rows): (&[&str], Vec<Vec<String>>) = match list {
        "instances" => {
            let rows = cloud.instances.iter().map(|(name, instance)| {
                let state = if instance.is_running { "running" } else { "stopped" };
                vec![name.clone(), instance.zone.to_owned(), instance.address.to_string(), state.to_owned()]
            });
            (&["NAME", "ZONE", "ADDRESS", "STATE"], rows.collect())
        }
        "routes" => {
            let rows = cloud.routes.iter().map(|(node, range)| vec![range.clone(), node.clone()]);
            (&["DESTINATION", "INSTANCE"], rows.collect())
        }
        _ => {
            let rows =
                cloud.load_balancers.iter().map(|(key, one)| vec![key.to_string(), one.address.to_string()]);
            (&["SERVICE", "ADDRESS"], rows.collect())
        }
    };
    let header = header.iter().map(|title| (*title).to_owned()).collect();
    columns(&[vec![header], rows].concat(), 0)
}
