//! `kubectl create deployment`, `job` and `cronjob`.

use labkit_api::json::Json;
use serde_json::{Value, json};

use super::{GENERATOR, WRITE, name, submit};
use crate::command::shared::OUTPUT;
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Result, error};
use crate::json::go_type;
use crate::selection::Selection;

const IMAGE: Flag = Flag::string("image", "The image of the container.");

pub(super) static DEPLOYMENT: Command = Command {
    name: "deployment",
    aliases: &["deploy"],
    summary: "Create a Deployment",
    usage: "NAME --image=IMAGE [-- COMMAND...]",
    examples: "kubectl create deployment web --image=nginx --replicas=3 --port=80",
    flags: &[
        &[
            Flag::slice("image", "The image of a container. Can be repeated."),
            Flag::int32("port", "The port of the first container."),
            Flag::int32("replicas", "The number of Pods.").letter('r').default("1"),
        ],
        WRITE,
        OUTPUT,
    ],
    run: run!(deployment),
    ..GENERATOR
};

async fn deployment(kubectl: &Kubectl) -> Result {
    kubectl.require_flags(&["image"])?;
    let (flags, labels) = (&kubectl.flags, json!({"app": name(kubectl)?}));
    let (images, command) = (flags.strings("image"), &kubectl.operands[1..]);
    if images.len() > 1 && !command.is_empty() {
        return Err(error!("cannot specify multiple --image options and command"));
    }
    let container =
        |image: &String| json!({"name": container_name(kubectl, image), "image": image, "command": command});
    let mut containers: Vec<Value> = images.iter().map(container).collect();
    if let Some(first) = containers.first_mut().filter(|_| flags.is_set("port") && flags.int("port") >= 0) {
        first["ports"] = json!([{"containerPort": flags.int("port")}]);
    }
    let template = json!({"metadata": {"labels": labels}, "spec": {"containers": containers}});
    let spec =
        json!({"replicas": flags.int("replicas"), "selector": {"matchLabels": labels}, "template": template});
    let fields = json!({"metadata": {"labels": labels}, "spec": spec});
    submit(kubectl, ("apps/v1", "Deployment"), fields, "deployment:").await
}

/// Returns `nginx` for `docker.io/library/nginx:1.27`. A name that has to be changed gets a random suffix.
fn container_name(kubectl: &Kubectl, image: &str) -> String {
    let name = image.rsplit('/').next().and_then(|last| last.split([':', '@']).next()).unwrap_or_default();
    let valid = name.replace(['_', '.'], "-");
    if valid == name { valid } else { format!("{valid}-{}", kubectl.random_suffix()) }
}

pub(super) static JOB: Command = Command {
    name: "job",
    summary: "Create a Job",
    usage: "NAME (--image=IMAGE [-- COMMAND...] | --from=cronjob/NAME)",
    examples: "kubectl create job hello --image=busybox -- echo hello",
    flags: &[&[IMAGE, Flag::string("from", "The CronJob whose template to use.")], WRITE, OUTPUT],
    run: run!(job),
    ..GENERATOR
};

async fn job(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let fields = match (kubectl.flags.string("image"), kubectl.flags.string("from")) {
        (image, "") if !image.is_empty() => json!({"spec": job_spec(kubectl, "Never")?}),
        ("", from) if !from.is_empty() => instantiate(kubectl, from).await?,
        _ => return Err(error!("either --image or --from must be specified")),
    };
    submit(kubectl, ("batch/v1", "Job"), fields, "job:").await
}

fn job_spec(kubectl: &Kubectl, restart_policy: &str) -> Result<Value> {
    let (name, image) = (name(kubectl)?, kubectl.flags.string("image"));
    let container = json!({"name": name, "image": image, "command": kubectl.operands[1..]});
    Ok(json!({"template": {"spec": {"containers": [container], "restartPolicy": restart_policy}}}))
}

/// Returns the fields of a Job that a CronJob owns.
async fn instantiate(kubectl: &Kubectl, from: &str) -> Result<Value> {
    if kubectl.operands.len() > 1 {
        return Err(error!("cannot specify --from and command"));
    }
    let items = Selection::from_flags(kubectl, &[from.to_owned()]).resolve(kubectl).await?.all().await?;
    let [item] = items.as_slice() else { return Err(error!("from must be an existing cronjob")) };
    if item.kind() != "CronJob" {
        return Err(error!("unknown object type {}", go_type(&item.object)));
    }
    let template = &item.object["spec"]["jobTemplate"];
    let mut annotations = json!({"cronjob.kubernetes.io/instantiate": "manual"});
    for (key, value) in template["metadata"]["annotations"].entries() {
        annotations[key] = value.clone();
    }
    let (labels, uid) = (&template["metadata"]["labels"], &item.object["metadata"]["uid"]);
    let owner = json!({"apiVersion": "batch/v1", "kind": "CronJob", "name": item.name, "uid": uid, "controller": true});
    let metadata = json!({"annotations": annotations, "labels": labels, "ownerReferences": [owner]});
    Ok(json!({"metadata": metadata, "spec": template["spec"]}))
}

pub(super) static CRON_JOB: Command = Command {
    name: "cronjob",
    aliases: &["cj"],
    summary: "Create a CronJob",
    usage: "NAME --image=IMAGE --schedule=SCHEDULE [-- COMMAND...]",
    examples: "kubectl create cronjob clock --image=busybox --schedule='*/5 * * * *' -- date",
    flags: &[
        &[
            IMAGE,
            Flag::string("restart", "The restart policy: OnFailure or Never.").default("OnFailure"),
            Flag::string("schedule", "The schedule in cron format."),
        ],
        WRITE,
        OUTPUT,
    ],
    run: run!(cron_job),
    ..GENERATOR
};

async fn cron_job(kubectl: &Kubectl) -> Result {
    kubectl.require_flags(&["image", "schedule"])?;
    let spec = job_spec(kubectl, kubectl.flags.string("restart"))?;
    let template = json!({"metadata": {"name": name(kubectl)?}, "spec": spec});
    let fields = json!({"spec": {"schedule": kubectl.flags.string("schedule"), "jobTemplate": template}});
    submit(kubectl, ("batch/v1", "CronJob"), fields, "cronjob:").await
}
