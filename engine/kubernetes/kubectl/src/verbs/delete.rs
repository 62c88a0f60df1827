//! `kubectl delete`, and [`Deletion`], with which `apply --force` and `replace --force` delete objects.

use std::time::Duration;

use http::Method;
use labkit_api::Scope;
use labkit_api::json::Json;
use labkit_flags::parse_bool;
use serde_json::{Value, json};

use crate::command::shared::{ALL, ALL_NAMESPACES, DRY_RUN, FIELD_SELECTOR, FILES, SELECTOR};
use crate::command::{Command, Flag, Operands, run};
use crate::context::{DryRun, Kubectl};
use crate::error::{Error, Result, TIMED_OUT, error};
use crate::output::dry_run_suffix;
use crate::selection::{Item, Selection};

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The flags that [`Deletion`] reads.
pub(super) const DELETION: &[Flag] = &[
    Flag::string("cascade", "How dependents are deleted: background, foreground or orphan.")
        .default("background")
        .bare("background"),
    Flag::int("grace-period", "The seconds that a Pod gets to terminate. -1 uses the Pod's own setting.")
        .default("-1"),
    Flag::duration("timeout", "How long to wait until the objects are gone."),
];

pub(super) static COMMAND: Command = Command {
    name: "delete",
    summary: "Delete objects",
    usage: "(-f FILENAME | TYPE (NAME... | -l SELECTOR | --all))",
    examples: "kubectl delete pod web\nkubectl delete pods,services -l app=web\nkubectl delete -f web.yaml",
    flags: &[
        &[
            Flag::bool("force", "Remove a Pod from the API without waiting until it has terminated."),
            Flag::bool("ignore-not-found", "Do not fail if an object does not exist."),
            Flag::bool("interactive", "Ask for confirmation.").letter('i'),
            Flag::bool("now", "The same as --grace-period=1."),
            Flag::string("output", "The output format: name.").letter('o'),
            Flag::string("raw", "Send a DELETE request to this path."),
            Flag::bool("wait", "Wait until the objects are gone, which includes their finalizers.")
                .default("true"),
        ],
        &[ALL, ALL_NAMESPACES, DRY_RUN, FIELD_SELECTOR, SELECTOR],
        DELETION,
        FILES,
    ],
    operands: Operands::Objects,
    run: run!(delete),
    ..Command::DEFAULT
};

async fn delete(kubectl: &Kubectl) -> Result {
    let flags = &kubectl.flags;
    let mut deletion = Deletion::from_flags(kubectl).await?;
    deletion.grace_period = match deletion.grace_period {
        -1 if flags.bool("now") => 1,
        _ if flags.bool("now") => return Err("--now and --grace-period cannot be specified together".into()),
        0 if !flags.bool("force") => 1,
        ..0 if flags.bool("force") => 0,
        seconds => seconds,
    };
    if !flags.string("raw").is_empty() {
        if flags.bool("interactive") {
            return Err("--interactive can not be used with --raw".into());
        }
        return super::raw::send(kubectl, Method::DELETE).await;
    }
    let selection = Selection { names_only: true, ..Selection::from_flags(kubectl, &kubectl.operands) };
    let is_bulk = selection.all || !selection.selector.is_empty() || !selection.field_selector.is_empty();
    let mut objects = selection.resolve(kubectl).await?;
    check_flags(kubectl, deletion.grace_period).await?;

    let ignores_missing =
        if flags.is_set("ignore-not-found") { flags.bool("ignore-not-found") } else { is_bulk };
    let is_reported = |error: &Error| !(ignores_missing && error.is_not_found());
    let (items, mut errors) = objects.partial().await;
    errors.retain(is_reported);
    if items.is_empty() && errors.is_empty() {
        kubectl.println("No resources found").await;
        return Ok(());
    }
    if flags.bool("interactive") {
        Error::all(errors.clone())?;
        if !confirm(kubectl, &items).await {
            kubectl.println("deletion is cancelled").await;
            return Ok(());
        }
    }
    let mut uids = Vec::new();
    for item in &items {
        if item.resource.scope == Scope::Cluster
            && kubectl.has_explicit_namespace()
            && !flags.bool("all-namespaces")
        {
            kubectl.warn("deleting cluster-scoped resources, not scoped to the provided namespace").await;
        }
        let result = deletion.run(item).await;
        errors.extend(result.clone().err().filter(is_reported));
        uids.push(result.ok());
    }
    Error::all(errors)?;
    if flags.bool("wait") && kubectl.dry_run() == DryRun::None {
        wait_for_all(kubectl, &items, &uids).await?;
    }
    Ok(())
}

async fn check_flags(kubectl: &Kubectl, grace_period: i64) -> Result {
    let output = kubectl.flags.string("output");
    if !["", "name"].contains(&output) {
        return Err(error!("unexpected -o output mode: {output}. We only support '-o name'"));
    }
    if kubectl.flags.bool("force") {
        if grace_period > 0 {
            return Err("--force and --grace-period greater than 0 cannot be specified together".into());
        }
        let warning = "Immediate deletion does not wait for confirmation that the running resource has been \
                       terminated. The resource may continue to run on the cluster indefinitely.";
        kubectl.warn(warning).await;
    }
    Ok(())
}

async fn confirm(kubectl: &Kubectl, items: &[Item]) -> bool {
    kubectl.println(format!("You are about to delete the following {} resource(s):", items.len())).await;
    for item in items {
        kubectl.println(format!("{}/{}", item.group_kind().to_lowercase(), item.name)).await;
    }
    kubectl.print("Do you want to continue? (y/N): ").await;
    kubectl.host.stdin().read_line().await.is_some_and(|answer| answer.trim().eq_ignore_ascii_case("y"))
}

async fn wait_for_all(kubectl: &Kubectl, items: &[Item], uids: &[Option<String>]) -> Result {
    for (item, uid) in items.iter().zip(uids) {
        let gone = wait_until_gone(kubectl, item, uid.as_deref().unwrap_or_default());
        match kubectl.within(kubectl.flags.duration("timeout"), gone).await {
            None => {
                return Err(error!("{TIMED_OUT} on {}/{}", item.resource.plural, item.name));
            }
            // A user who may delete an object does not need permission to read it.
            Some(Err(error)) if error.is("Forbidden") || error.is("MethodNotAllowed") => break,
            Some(result) => result?,
        }
    }
    Ok(())
}

/// Waits until the object is gone, or until a new object has its name.
async fn wait_until_gone(kubectl: &Kubectl, item: &Item, uid: &str) -> Result {
    let mut observer = kubectl.observe(&item.resource, &item.namespace, &item.name);
    let mut state = kubectl.get(item.path()).optional().await?;
    while state.is_some_and(|object| object["metadata"]["uid"] == uid) {
        state = observer.next().await?;
    }
    Ok(())
}

/// Deletes objects with the options of [`DELETION`].
pub(super) struct Deletion<'a> {
    kubectl: &'a Kubectl,
    policy: &'static str,
    /// In seconds. A negative period is not sent.
    pub grace_period: i64,
}

impl Deletion<'_> {
    pub async fn from_flags(kubectl: &Kubectl) -> Result<Deletion<'_>> {
        let mut cascade = kubectl.flags.string("cascade");
        if let Some(is_on) = parse_bool(cascade) {
            let new = if is_on { "background" } else { "orphan" };
            let advice = format!("is deprecated (boolean value) and can be replaced with --cascade={new}.");
            kubectl.eprintln(format!("warning: --cascade={cascade} {advice}")).await;
            cascade = new;
        }
        let policy = match cascade {
            "background" => "Background",
            "foreground" => "Foreground",
            "orphan" => "Orphan",
            _ => {
                return Err(error!(
                    r#"invalid cascade value ({cascade}). Must be "background", "foreground", or "orphan""#
                ));
            }
        };
        Ok(Deletion { kubectl, policy, grace_period: kubectl.flags.int("grace-period") })
    }

    /// Sends the request. The response is the object or a `Status`.
    pub async fn send(&self, item: &Item) -> Result<Value> {
        let mut options = delete_options(self.kubectl, self.grace_period);
        options["propagationPolicy"] = self.policy.into();
        self.kubectl.delete(item.checked_path()?, &options).json().await
    }

    /// Deletes an object, prints its name and returns its UID, which is empty for `--dry-run=client`.
    pub async fn run(&self, item: &Item) -> Result<String> {
        let dry_run = self.kubectl.dry_run();
        let response = match dry_run {
            DryRun::Client => Value::Null,
            _ => self.send(item).await.map_err(|error| error.when("deleting", &item.source))?,
        };
        let (kind, Item { name, namespace, .. }) = (item.group_kind().to_lowercase(), item);
        let line = if self.kubectl.flags.string("output") == "name" {
            format!("{kind}/{name}")
        } else {
            let force = if self.grace_period == 0 { "force " } else { "" };
            let from =
                if namespace.is_empty() { String::new() } else { format!(" from {namespace} namespace") };
            format!("{kind} \"{name}\" {force}deleted{from}{}", dry_run_suffix(dry_run))
        };
        self.kubectl.println(line).await;
        let identity = if response["kind"] == "Status" { "details" } else { "metadata" };
        Ok(response[identity]["uid"].text().to_owned())
    }

    /// Waits until no object has the name, so that it can be created again.
    pub async fn wait_for_name(&self, item: &Item, limit: Duration) -> Result {
        let poll = async {
            while self.kubectl.get(item.path()).optional().await?.is_some() {
                self.kubectl.host.sleep(POLL_INTERVAL).await;
            }
            Ok(())
        };
        self.kubectl.within(limit, poll).await.unwrap_or_else(|| Err("context deadline exceeded".into()))
    }
}

/// Returns `DeleteOptions` with `--dry-run`, and with the grace period unless it is negative.
pub(super) fn delete_options(kubectl: &Kubectl, grace_period: i64) -> Value {
    let mut options = json!({});
    if grace_period >= 0 {
        options["gracePeriodSeconds"] = grace_period.into();
    }
    if kubectl.dry_run() == DryRun::Server {
        options["dryRun"] = json!(["All"]);
    }
    options
}
