//! `labkit claim`: allows labkit to write to a real cluster, or takes that back.

use clap::Args;
use labkit_local::daemon::cluster_failure;
use labkit_real_cluster::{DEFAULT_PROBE_IMAGE, claim, release};
use labkit_screen::{Exit, Outcome, Screen};
use labkit_text::text;
use serde::Serialize;

#[derive(Debug, Args)]
pub struct ClaimArguments {
    /// The cluster's context in your kubeconfig.
    #[arg(value_name = "CONTEXT")]
    pub context: String,
    /// Remove the claim, and anything that an interrupted run has left.
    #[arg(long)]
    pub release: bool,
    /// The image from which checks connect to pods. It needs sh and curl.
    #[arg(long, value_name = "IMAGE", default_value = DEFAULT_PROBE_IMAGE, conflicts_with = "release")]
    pub probe_image: String,
}

#[derive(Serialize)]
struct ClaimJson<'a> {
    context: &'a str,
    claimed: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<&'a str>,
}

pub fn run(screen: &Screen, arguments: &ClaimArguments) -> Outcome {
    let context = &arguments.context;
    if arguments.release {
        let notify = |notice: labkit_real_cluster::Notice| screen.print_error(notice.message(context));
        release(context, &notify).map_err(|error| cluster_failure(context, &error))?;
        if screen.json {
            screen.print_json_line(&ClaimJson { context, claimed: false, version: None });
        } else {
            screen.print(text!("labkit no longer writes to the cluster {context}."));
        }
        return Ok(Exit::Passed);
    }
    let cluster = claim(context, &arguments.probe_image).map_err(|error| cluster_failure(context, &error))?;
    if screen.json {
        screen.print_json_line(&ClaimJson { context, claimed: true, version: Some(&cluster.version) });
        return Ok(Exit::Passed);
    }
    screen.print(text!("The cluster {cluster} is claimed for labkit."));
    screen.print(text!(
        "Grading runs students' code on it, so keep nothing of value there, and delete it afterwards. To take the claim back, run labkit claim {context} --release"
    ));
    Ok(Exit::Passed)
}
