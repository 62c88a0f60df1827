//! `kubectl debug`: adds an ephemeral container to a Pod, copies a Pod, or starts a Pod on a node.

mod profile;

use std::collections::BTreeMap;

use labkit_api::json::Json;
use serde_json::{Value, json};

use self::profile::{Profile, Style};
use super::{attach, logs};
use crate::command::{Command, Flag, Operands, run};
use crate::containers::new::{self, PULL_POLICIES, TTY_NEEDS_STDIN, is_image_name};
use crate::containers::{self, STREAMS, all_containers};
use crate::context::Kubectl;
use crate::error::{Error, Result, error};
use crate::generate::typed;
use crate::json::kind_of;
use crate::patches::strategic_diff;
use crate::selection::Selection;
use crate::server::{PatchType, resource};

pub(super) static COMMAND: Command = Command {
    name: "debug",
    summary: "Start a container to troubleshoot a Pod or a node",
    usage: "(POD | node/NAME) --image=IMAGE [-- COMMAND [ARGUMENT...]]",
    examples: "kubectl debug -it web --image=busybox\n\
        kubectl debug web --copy-to=web-copy --set-image=web=nginx:1.28\n\
        kubectl debug -it node/worker1 --image=busybox",
    flags: &[
        &[
            Flag::bool(
                "arguments-only",
                "Use the words after -- as the container's args instead of its command.",
            ),
            Flag::string("container", "The name of the debug container.").letter('c'),
            Flag::string("copy-to", "Create a copy of the Pod with this name."),
            Flag::string("custom", "A file with more fields for the debug container."),
            Flag::slice("filename", "A file with the manifest of the Pod or node.").letter('f'),
            Flag::bool("keep-annotations", "Keep the annotations in the copy."),
            Flag::bool("keep-init-containers", "Keep the init containers in the copy.").default("true"),
            Flag::bool("keep-labels", "Keep the labels in the copy."),
            Flag::bool("keep-liveness", "Keep the liveness probes in the copy."),
            Flag::bool("keep-readiness", "Keep the readiness probes in the copy."),
            Flag::bool("keep-startup", "Keep the startup probes in the copy."),
            Flag::string("profile", "The privileges: general, baseline, restricted, netadmin or sysadmin.")
                .default("general"),
            Flag::bool("replace", "Delete the original of the copy."),
            Flag::bool("same-node", "Run the copy on the node of the original."),
            Flag::array(
                "set-image",
                "Images for the containers of the copy, as NAME=IMAGE. * stands for all.",
            ),
            Flag::bool("share-processes", "Let the containers of the copy see each other's processes.")
                .default("true"),
            Flag::string("target", "The container whose processes the ephemeral container sees."),
        ],
        new::FLAGS,
        STREAMS,
    ],
    operands: Operands::ObjectsOf(&["pods", "nodes"]),
    run: run!(debug),
    ..Command::DEFAULT
};

/// The parsed command line.
struct Debugger<'a> {
    kubectl: &'a Kubectl,
    profile: Profile<'a>,
    command: &'a [String],
    variables: Vec<Value>,
    images: BTreeMap<String, String>,
}

/// A Pod and the name of its debug container, which is empty if the Pod only got other images.
type Started = (Value, String);

async fn debug(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let (names, command) = kubectl.operands.split_at(kubectl.dash.unwrap_or(kubectl.operands.len()));
    let variables =
        pairs(kubectl, "env")?.into_iter().map(|(name, value)| json!({"name": name, "value": value}));
    let (images, profile) = (pairs(kubectl, "set-image")?, Profile::from_flags(kubectl)?);
    let debugger = Debugger { kubectl, profile, command, variables: variables.collect(), images };
    debugger.check(!names.is_empty() || flags.is_set("filename"))?;
    if !flags.string("target").is_empty() {
        let note = "If you don't see processes from this container it may be because the container runtime doesn't \
            support this feature.";
        debugger.inform(format!("Targeting container {:?}. {note}", flags.string("target"))).await;
    }
    if flags.string("profile") == "legacy" {
        let advice = r#"It is recommended to specify other profile, for example "--profile=general"."#;
        kubectl
            .eprintln(format!("--profile=legacy is deprecated and planned to be removed in v1.39. {advice}"))
            .await;
    }
    let selection = Selection { files: flags.strings("filename"), ..Selection::named("pods", names) };
    let mut objects = selection.resolve(kubectl).await?;
    while let Some(item) = objects.next().await {
        let object = item?.object;
        let kind = kind_of(&object);
        let (pod, name) = match kind.kind.as_str() {
            "Node" => debugger.start_on_node(object.name()).await?,
            "Pod" if flags.string("copy-to").is_empty() => {
                debugger.add_ephemeral_container(&typed(&object)?).await?
            }
            "Pod" => debugger.copy(&typed(&object)?).await?,
            name => {
                return Err(error!(
                    "\"{}/{}, Kind={name}\" not supported by debug",
                    kind.group, kind.version
                ));
            }
        };
        if new::attaches(kubectl) && !name.is_empty() {
            attach_when_started(kubectl, &pod, &name).await?;
        }
    }
    Ok(())
}

/// Parses a flag whose values are `KEY=VALUE,...`. Counterpart: `StringToString` in pflag.
fn pairs(kubectl: &Kubectl, flag: &str) -> Result<BTreeMap<String, String>> {
    let mut pairs = BTreeMap::new();
    for text in kubectl.flags.strings(flag) {
        let count = if text.matches('=').count() > 1 { usize::MAX } else { 1 };
        for pair in text.splitn(count, ',') {
            let (key, value) = pair.split_once('=').ok_or_else(|| {
                let why =
                    format!("{pair} must be formatted as key=value\nSee 'kubectl debug --help' for usage.");
                error!("invalid argument {text:?} for \"--{flag}\" flag: {why}")
            })?;
            pairs.insert(key.to_owned(), value.to_owned());
        }
    }
    Ok(pairs)
}

impl Debugger<'_> {
    fn check(&self, has_target: bool) -> Result {
        let flags = &self.kubectl.flags;
        let has = |flag: &str| !flags.string(flag).is_empty();
        let (image, policy) = (flags.string("image"), flags.string("image-pull-policy"));
        let (is_copy, has_container) = (has("copy-to"), has("image") || has("container"));
        let (sets_images, has_command) = (!self.images.is_empty(), !self.command.is_empty());
        let mistakes: [(bool, &str); 12] = [
            (
                flags.bool("attach") && !has_container,
                "you must specify --container or create a new container using --image in order to attach.",
            ),
            (
                is_copy && !has("image") && !sets_images && !has_command,
                "you must specify --image, --set-image or command arguments.",
            ),
            (
                is_copy && has_command && !has_container,
                "you must specify an existing container or a new image when specifying args.",
            ),
            (!is_copy && flags.bool("replace"), "--replace may only be used with --copy-to."),
            (!is_copy && flags.bool("same-node"), "--same-node may only be used with --copy-to."),
            (!is_copy && sets_images, "--set-image may only be used with --copy-to."),
            (!is_copy && !has("image"), "you must specify --image when not using --copy-to."),
            (
                has("image") && !is_image_name(image),
                &format!("invalid image name {image:?}: invalid reference format"),
            ),
            (!has_target, "NAME or filename is required for debug"),
            (!PULL_POLICIES.contains(&policy), &format!("invalid image pull policy: {policy}")),
            (
                is_copy && has("target"),
                "--target is incompatible with --copy-to. Use --share-processes instead.",
            ),
            (flags.bool("tty") && !flags.bool("stdin"), TTY_NEEDS_STDIN),
        ];
        if let Some((_, message)) = mistakes.into_iter().find(|(is_made, _)| *is_made) {
            return Err(message.into());
        }
        self.images.iter().find(|(_, image)| !is_image_name(image)).map_or(Ok(()), |(name, image)| {
            Err(error!("invalid image name {image:?} for container {name:?}: invalid reference format"))
        })
    }

    async fn inform(&self, line: String) {
        if !self.kubectl.flags.bool("quiet") {
            self.kubectl.println(line).await;
        }
    }

    async fn new_name(&self, pod: &Value) -> String {
        let given = self.kubectl.flags.string("container");
        if !given.is_empty() {
            return given.to_owned();
        }
        loop {
            let name = format!("debugger-{}", self.kubectl.random_suffix());
            if !all_containers(pod).any(|container| container["name"] == name) {
                self.inform(format!("Defaulting debug container name to {name}.")).await;
                return name;
            }
        }
    }

    /// Makes the container with this name the debug container of a Pod. It is added if it does not exist.
    fn configure(&self, style: Style, pod: &mut Value, name: &str) -> Result<Value> {
        let flags = &self.kubectl.flags;
        let position = |list: &'static str| {
            Some((list, pod["spec"][list].items().iter().position(|container| container["name"] == name)?))
        };
        let existing = position("containers").or(position("initContainers")).filter(|_| style == Style::Copy);
        let (list, index) = existing.unwrap_or_else(|| {
            let list = if style == Style::Ephemeral { "ephemeralContainers" } else { "containers" };
            let mut all = pod["spec"][list].items().to_vec();
            all.push(json!({"name": name, "terminationMessagePolicy": "File"}));
            pod["spec"][list] = json!(all);
            (list, all.len() - 1)
        });
        let container = &mut pod["spec"][list][index];
        if !self.command.is_empty() {
            container["args"] = Value::Null;
            container[if flags.bool("arguments-only") { "args" } else { "command" }] = json!(self.command);
        }
        if !self.variables.is_empty() {
            container["env"] = json!(self.variables);
        }
        let fields =
            [("image", "image"), ("image-pull-policy", "imagePullPolicy"), ("target", "targetContainerName")];
        for (flag, field) in fields.into_iter().filter(|(flag, _)| !flags.string(flag).is_empty()) {
            container[field] = json!(flags.string(flag));
        }
        (container["stdin"], container["tty"]) = (json!(flags.bool("stdin")), json!(flags.bool("tty")));
        self.profile.apply(style, pod, (list, index))?;
        typed(pod)
    }

    async fn add_ephemeral_container(&self, pod: &Value) -> Result<Started> {
        let name = self.new_name(pod).await;
        // The patch would merge the new container into the old one, and the server would accept it.
        if pod["spec"]["ephemeralContainers"].items().iter().any(|container| container["name"] == name) {
            let cause = format!("Forbidden: existing ephemeral containers {name:?} may not be changed");
            let text = format!("The Pod {:?} is invalid: spec.ephemeralContainers: {cause}\n\n", pod.name());
            return Err(Error::Exit { text, code: 1 });
        }
        let changed = self.configure(Style::Ephemeral, &mut pod.clone(), &name)?;
        self.warn_of_lost_privileges(&changed, &name).await;
        let (path, patch) = (containers::path_of(pod, "ephemeralcontainers"), strategic_diff(pod, &changed));
        Ok((self.kubectl.patch(path, PatchType::Strategic, &patch).json().await?, name))
    }

    async fn start_on_node(&self, node: &str) -> Result<Started> {
        let name = Some(self.kubectl.flags.string("container"))
            .filter(|name| !name.is_empty())
            .unwrap_or("debugger");
        let pod_name = format!("node-debugger-{node}-{}", self.kubectl.random_suffix());
        self.inform(format!("Creating debugging pod {pod_name} with container {name} on node {node}.")).await;
        let mut pod = json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": pod_name, "labels": {"app.kubernetes.io/managed-by": "kubectl-debug"}},
            "spec": {"nodeName": node, "restartPolicy": "Never", "tolerations": [{"operator": "Exists"}]},
        });
        let pod = self.configure(Style::Node, &mut pod, name)?;
        let path = resource::pods().path(self.kubectl.namespace()?, None);
        Ok((self.kubectl.post(path, &pod).json().await?, name.to_owned()))
    }

    async fn copy(&self, original: &Value) -> Result<Started> {
        let (kubectl, flags) = (self.kubectl, &self.kubectl.flags);
        let mut copy = self.plain_copy(original);
        let mut name = flags.string("container").to_owned();
        let exists = all_containers(&copy).any(|container| container["name"] == name);
        if exists || !flags.string("image").is_empty() {
            name = self.new_name(&copy).await;
            copy = self.configure(Style::Copy, &mut copy, &name)?;
            self.warn_of_lost_privileges(&copy, &name).await;
        } else if self.images.is_empty() {
            return Err(error!("you must specify image when creating new container"));
        } else {
            name.clear();
        }
        let path = |name| resource::pods().path(original.namespace(), name);
        let created = kubectl.post(path(None), &typed(&copy)?).json().await?;
        if flags.bool("replace") {
            kubectl.delete(path(Some(original.name())), &json!({"gracePeriodSeconds": 0})).bytes().await?;
        }
        Ok((created, name))
    }

    /// Returns a copy of a Pod with the images of `--set-image`, and without a debug container.
    fn plain_copy(&self, original: &Value) -> Value {
        let (flags, metadata) = (&self.kubectl.flags, &original["metadata"]);
        let mut spec = original["spec"].clone();
        spec.remove("ephemeralContainers");
        if flags.is_set("share-processes") {
            spec["shareProcessNamespace"] = json!(flags.bool("share-processes"));
        }
        if !flags.bool("same-node") {
            spec.remove("nodeName");
        }
        for container in spec["containers"].as_array_mut().into_iter().flatten() {
            if let Some(image) = self.images.get(container["name"].text()).or(self.images.get("*")) {
                container["image"] = json!(image);
            }
        }
        let metadata = json!({
            "name": flags.string("copy-to"), "namespace": original.namespace(),
            "labels": metadata["labels"], "annotations": metadata["annotations"],
        });
        json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
    }

    async fn warn_of_lost_privileges(&self, pod: &Value, name: &str) {
        let Ok(container) = containers::container(pod, name) else { return };
        let context = &container["securityContext"];
        let has_privileges =
            context["privileged"] == true || !context["capabilities"]["add"].items().is_empty();
        if has_privileges
            && pod["spec"]["securityContext"]["runAsUser"].integer() != 0
            && context["runAsUser"] != 0
        {
            let warning = "Non-root user is configured for the entire target Pod, and some capabilities granted by \
                debug profile may not work. Please consider using \"--custom\" with a custom profile that specifies \
                \"securityContext.runAsUser: 0\".";
            self.kubectl.eprintln(format!("Warning: {warning}")).await;
        }
    }
}

async fn attach_when_started(kubectl: &Kubectl, pod: &Value, name: &str) -> Result {
    let mut observer = kubectl.observe(&resource::pods(), pod.namespace(), pod.name());
    loop {
        let pod = observer.next().await?.ok_or_else(|| containers::deleted(pod))?;
        let lists = ["initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses"];
        let statuses: Vec<&Value> = lists.iter().flat_map(|list| pod["status"][list].items()).collect();
        let Some(status) = statuses.into_iter().find(|status| status["name"] == name) else { continue };
        let (state, why) = (&status["state"], status["state"]["waiting"]["message"].text());
        if !state["terminated"].is_null() {
            kubectl.print(logs::read(kubectl, &pod, name).await?).await;
            return Ok(());
        } else if !state["running"].is_null() {
            return attach::attach_or_print_log(kubectl, &pod, name, 0).await;
        } else if !why.is_empty() && !kubectl.flags.bool("quiet") {
            kubectl.warn(format!("container {name}: {why}")).await;
        }
    }
}
