//! `labkit fault`: injects faults, heals them, and lists them.

use clap::{Args, Subcommand, ValueEnum};
use labkit_live::protocol::replies::{AffectedTargets, ComponentState, FaultView};
use labkit_live::protocol::{Client, requests};
use labkit_notation::duration::{LabDuration, Offset};
use labkit_screen::{Exit, Failure, Outcome, Screen};
use labkit_text::{Text, text};
use serde::Serialize;
use serde_json::Value;

use super::status::{hides_faults, print_components, print_faults};
use crate::arguments::LabSelector;

/// The faults that delete data from a disk. Healing ends them, but does not restore the data.
const DATA_LOSS_VERBS: &[&str] = &["wipeDisk", "powerLoss"];

#[derive(Debug, Args)]
#[command(subcommand_help_heading = "Verbs", subcommand_value_name = "VERB", disable_help_subcommand = true)]
pub struct FaultArguments {
    #[command(subcommand)]
    pub verb: Option<FaultVerb>,
    #[command(flatten)]
    pub selector: LabSelector,
}

#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum FaultVerb {
    #[command(flatten)]
    Inject(Injection),
    /// Undo one fault, the faults of a component, or all faults.
    #[command(aliases = [
        "resume", "unpause", "continue", "unfreeze", "thaw", "undo", "revert", "restore", "recover", "repair", "fix",
        "clear", "reconnect",
    ])]
    Heal {
        /// ID of the fault, as listed by `labkit fault`, or its target [default: all faults].
        id: Option<String>,
    },
    /// Stop a component gracefully. Use `labkit fault start` to start it again.
    Stop {
        /// The target component, such as etcd/leader, etcd/etcd1, kube-apiserver or kubelet/worker1.
        target: String,
    },
    /// Start a component that was stopped, killed or paused.
    #[command(aliases = ["power-on", "boot", "restart"])]
    Start {
        /// The target component, such as etcd/leader, etcd/etcd1, kube-apiserver or kubelet/worker1.
        target: String,
    },
}

// The faults have the same names as in lab files, but in kebab case.
#[derive(Debug, Clone, PartialEq, Subcommand)]
pub enum Injection {
    /// Kill a process immediately, like SIGKILL. Its disk is preserved.
    Kill {
        /// The target component, such as etcd/leader, etcd/etcd1, kube-apiserver or kubelet/worker1.
        target: String,
    },
    /// Freeze a process, like SIGSTOP.
    Pause {
        /// The target component, such as etcd/leader, etcd/etcd1, kube-apiserver or kubelet/worker1.
        target: String,
    },
    /// Cut the power to a machine, such as node/worker2.
    PowerOff {
        /// The target machine, such as node/worker1.
        target: String,
    },
    /// Shut down a machine after its kubelet has terminated the pods.
    ShutDown {
        /// The target machine, such as node/worker1.
        target: String,
    },
    /// Kill an etcd member and discard any data that it has not synced to disk.
    PowerLoss {
        /// The target etcd member, such as etcd/leader or etcd/etcd1.
        target: String,
    },
    /// Drop all messages between groups of components, such as "etcd1 | etcd2, etcd3".
    Partition {
        /// Two or more groups of components separated by `|`, for example "etcd1 | etcd2, etcd3".
        link: String,
    },
    /// Delay messages between groups of components.
    Delay {
        /// Two or more groups of components separated by `|`, for example "etcd1 | etcd2, etcd3".
        link: String,
        /// The delay to add, such as 200ms or 1s.
        by: String,
    },
    /// Randomly drop messages between groups of components.
    Drop {
        /// Two or more groups of components separated by `|`, for example "etcd1 | etcd2, etcd3".
        link: String,
        /// The probability that a message is dropped, from 0 to 1 (for example, 0.3).
        probability: f64,
    },
    /// Make a component's writes to the API server fail or wait.
    Api {
        /// What happens at a write.
        #[arg(value_enum)]
        effect: ApiEffect,
        /// A client of the API server, such as program/websites, controllerManager, scheduler or kubelet/worker1.
        target: String,
        /// Affect only this resource, such as pods [default: all resources].
        #[arg(long)]
        resource: Option<String>,
        /// Affect only the Nth write from now on.
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
        write: Option<u32>,
        /// The probability that a write is affected, from 0 to 1 [default: 1].
        #[arg(long, value_name = "P")]
        probability: Option<f64>,
        /// The length of a delay or a pause [default: 5s for delay, 30s for pause].
        #[arg(long, value_name = "DURATION")]
        by: Option<String>,
    },
    /// Delay a component's watch events, so that its cache is out of date.
    StaleCache {
        /// A client of the API server, such as program/websites, controllerManager, scheduler or kubelet/worker1.
        target: String,
        /// The delay to add, such as 200ms or 1s.
        #[arg(value_name = "DURATION")]
        by: String,
        /// Affect only this resource, such as pods [default: all resources].
        #[arg(long)]
        resource: Option<String>,
    },
    /// Delay every disk sync on an etcd member.
    SlowDisk {
        /// The target etcd member, such as etcd/leader or etcd/etcd1.
        target: String,
        /// The delay to add, such as 200ms or 1s.
        by: String,
    },
    /// Fill the disk of an etcd member (so that writes fail) or of a machine (so that pods are evicted).
    FullDisk {
        /// The target etcd member or machine, such as etcd/leader or node/worker1.
        target: String,
    },
    /// Fill a machine's memory so that pods are evicted.
    FullMemory {
        /// The target machine, such as node/worker1.
        target: String,
    },
    /// Flip a byte in an etcd member's log. The member detects the corruption the next time it starts.
    CorruptByte {
        /// The target etcd member, such as etcd/leader or etcd/etcd1.
        target: String,
    },
    /// Kill an etcd member and erase its disk. The member must then be removed and added again.
    WipeDisk {
        /// The target etcd member, such as etcd/leader or etcd/etcd1.
        target: String,
    },
    /// Set a component's clock forward or back. This affects its timestamps but not its timers.
    ClockSkew {
        /// The target component, such as etcd/leader, etcd/etcd1, kube-apiserver or kubelet/worker1.
        target: String,
        /// The clock offset, such as 10m or -30s.
        #[arg(allow_hyphen_values = true)]
        by: String,
    },
    /// Replace a control plane certificate with an expired one.
    ExpireCertificate {
        /// The certificate to replace. One of: apiserver, apiserver-etcd-client, apiserver-kubelet-client, etcd-server,
        /// etcd-peer, controller-manager.conf, scheduler.conf.
        certificate: String,
    },
    /// Replace a control plane certificate authority with a different one that has the same name.
    SwapAuthority {
        /// The certificate authority to replace, either ca or etcd-ca.
        certificate: String,
    },
    /// Replace a server's certificate with one issued for different hostnames.
    WrongNames {
        /// The certificate to replace. One of: apiserver, etcd-server, etcd-peer.
        certificate: String,
    },
}

// The aliases are the spellings of lab files.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum ApiEffect {
    Crash,
    #[value(alias = "lostReply")]
    LostReply,
    #[value(alias = "lostRequest")]
    LostRequest,
    Conflict,
    #[value(alias = "serverError")]
    ServerError,
    #[value(alias = "tooManyRequests")]
    TooManyRequests,
    Pause,
    Delay,
}

/// A fault as a lab file spells it. The lab parses it, so that it can report errors in its own terms.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum FaultEntry<'a> {
    Kill(&'a str),
    Pause(&'a str),
    PowerOff(&'a str),
    ShutDown(&'a str),
    PowerLoss(&'a str),
    Partition(&'a str),
    Delay { link: &'a str, by: String },
    Drop { link: &'a str, probability: f64 },
    Api(ApiFault<'a>),
    StaleCache(StaleCacheFault<'a>),
    SlowDisk { target: &'a str, by: String },
    FullDisk(&'a str),
    FullMemory(&'a str),
    CorruptByte(&'a str),
    WipeDisk(&'a str),
    ClockSkew { target: &'a str, by: String },
    ExpireCertificate(&'a str),
    SwapAuthority(&'a str),
    WrongNames(&'a str),
}

#[derive(Serialize)]
struct ApiFault<'a> {
    target: &'a str,
    effect: ApiEffect,
    #[serde(skip_serializing_if = "Option::is_none")]
    resource: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    write: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    probability: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    by: Option<String>,
}

#[derive(Serialize)]
struct StaleCacheFault<'a> {
    target: &'a str,
    by: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    resource: Option<&'a str>,
}

impl Injection {
    /// Returns the fault in the form of a lab file.
    pub fn to_json(&self) -> Result<Value, Failure> {
        let entry = match self {
            Injection::Kill { target } => FaultEntry::Kill(target),
            Injection::Pause { target } => FaultEntry::Pause(target),
            Injection::PowerOff { target } => FaultEntry::PowerOff(target),
            Injection::ShutDown { target } => FaultEntry::ShutDown(target),
            Injection::PowerLoss { target } => FaultEntry::PowerLoss(target),
            Injection::Partition { link } => FaultEntry::Partition(link),
            Injection::Delay { link, by } => FaultEntry::Delay { link, by: normalize_duration(by)? },
            Injection::Drop { link, probability } => FaultEntry::Drop { link, probability: *probability },
            // JSON would turn NaN into null, which means every write.
            Injection::Api { probability: Some(value), .. } if !(0.0..=1.0).contains(value) => {
                return Err(Failure::usage(text!("a probability is from 0 to 1, not {value}")));
            }
            Injection::Api { effect, target, resource, write, probability, by } => {
                FaultEntry::Api(ApiFault {
                    target,
                    effect: *effect,
                    resource: resource.as_deref(),
                    write: *write,
                    probability: *probability,
                    by: by.as_deref().map(normalize_duration).transpose()?,
                })
            }
            Injection::StaleCache { target, by, resource } => FaultEntry::StaleCache(StaleCacheFault {
                target,
                by: normalize_duration(by)?,
                resource: resource.as_deref(),
            }),
            Injection::SlowDisk { target, by } => {
                FaultEntry::SlowDisk { target, by: normalize_duration(by)? }
            }
            Injection::FullDisk { target } => FaultEntry::FullDisk(target),
            Injection::FullMemory { target } => FaultEntry::FullMemory(target),
            Injection::CorruptByte { target } => FaultEntry::CorruptByte(target),
            Injection::WipeDisk { target } => FaultEntry::WipeDisk(target),
            Injection::ClockSkew { target, by } => {
                let offset = Offset::parse(by).map_err(Failure::usage)?;
                FaultEntry::ClockSkew { target, by: offset.to_string() }
            }
            Injection::ExpireCertificate { certificate } => FaultEntry::ExpireCertificate(certificate),
            Injection::SwapAuthority { certificate } => FaultEntry::SwapAuthority(certificate),
            Injection::WrongNames { certificate } => FaultEntry::WrongNames(certificate),
        };
        Ok(serde_json::to_value(entry).expect("a fault is plain data"))
    }
}

/// Checks a duration of the command line, and spells it as a lab file does.
fn normalize_duration(text: &str) -> Result<String, Failure> {
    Ok(LabDuration::parse(text).map_err(Failure::usage)?.to_string())
}

/// Injects or heals a fault, or stops or starts a component. Without a verb, lists the faults.
pub async fn run(screen: &Screen, lab: &dyn Client, verb: Option<FaultVerb>) -> Outcome {
    let Some(verb) = verb else { return list(screen, lab).await };
    let faults_before = match verb {
        FaultVerb::Heal { .. } => lab.ask(requests::Faults {}).await?.faults,
        _ => Vec::new(),
    };
    let affected = match verb.clone() {
        FaultVerb::Inject(fault) => lab.ask(requests::Fault { fault: fault.to_json()? }).await?,
        FaultVerb::Heal { id } => lab.ask(requests::Heal { id }).await?,
        FaultVerb::Stop { target } => lab.ask(requests::StopComponent { target }).await?,
        FaultVerb::Start { target } => lab.ask(requests::StartComponent { target }).await?,
    };
    if screen.json {
        screen.print_json(&affected);
        return Ok(Exit::Passed);
    }
    let targets = affected.targets.join(", ");
    let members = members_with_lost_data(&faults_before, &affected).join(", ");
    let text = match (verb, affected.id) {
        (FaultVerb::Heal { .. }, _) if affected.targets.is_empty() => nothing_to_heal(lab).await,
        (FaultVerb::Heal { .. }, _) if !members.is_empty() => text!(
            "Ended the faults of {targets}, but healing does not restore data that was lost on {members}. To see which components are running: labkit fault"
        ),
        (FaultVerb::Heal { .. }, _) => text!("Healed: {targets}"),
        (FaultVerb::Stop { .. }, _) => {
            text!("Stopped {targets}. To start it again: labkit fault start {targets}")
        }
        (FaultVerb::Start { .. }, _) => text!("Started {targets}."),
        (FaultVerb::Inject(Injection::Kill { .. }), _) if is_static_pod(lab, &targets).await => {
            text!("Killed {targets}. It runs as a static pod, so the kubelet of its node starts it again.")
        }
        (_, Some(id)) => text!("Injected a fault into {targets}. To heal it: labkit fault heal {id}"),
        (_, None) => Text::plain(targets),
    };
    screen.print_prose(&text);
    Ok(Exit::Passed)
}

/// Returns the etcd members that lost data in the faults that were just healed.
fn members_with_lost_data(faults_before: &[FaultView], healed: &AffectedTargets) -> Vec<String> {
    let mut members = Vec::new();
    for fault in faults_before {
        let is_healed = match &healed.id {
            Some(id) => fault.id == *id,
            None => fault.healed_at.is_none() && healed.targets.contains(&fault.target),
        };
        if is_healed && DATA_LOSS_VERBS.contains(&fault.verb.as_str()) && !members.contains(&fault.target) {
            members.push(fault.target.clone());
        }
    }
    members
}

/// Whether a component runs as a static pod. This only chooses a message, so a failed request counts as no.
async fn is_static_pod(lab: &dyn Client, target: &str) -> bool {
    ["etcd/", "apiServer/", "controllerManager/", "scheduler/"].iter().any(|kind| target.starts_with(kind))
        && lab.ask(requests::ControlPlaneNodes {}).await.is_ok_and(|nodes| !nodes.is_empty())
}

/// Says that there is no fault. If a component was stopped, which is not a fault, also says how to start it.
async fn nothing_to_heal(lab: &dyn Client) -> Text {
    let components = lab.ask(requests::Faults {}).await.map(|faults| faults.components).unwrap_or_default();
    if hides_faults(&components) {
        return text!(
            "There is no fault to heal. To start a component that is not running: labkit fault start TARGET"
        );
    }
    let mut down = components.into_iter().filter(|component| component.state == ComponentState::Down);
    match down.next().map(|component| component.target) {
        Some(target) => {
            text!(
                "There is no fault to heal, but {target} is not running. To start it: labkit fault start {target}"
            )
        }
        None => text!("There is no fault to heal."),
    }
}

/// Lists the faults and the components.
pub async fn list(screen: &Screen, lab: &dyn Client) -> Outcome {
    let faults = lab.ask(requests::Faults {}).await?;
    if screen.json {
        screen.print_json(&faults);
        return Ok(Exit::Passed);
    }
    if faults.faults.is_empty() {
        screen.print(if hides_faults(&faults.components) {
            text!("You have not injected any faults.")
        } else {
            text!("No faults have been injected.")
        });
    }
    print_faults(screen, &faults.faults);
    screen.print("");
    print_components(screen, &faults.components);
    screen.print("");
    screen.print(text!("To inject a fault: labkit fault kill TARGET (see labkit fault --help)"));
    Ok(Exit::Passed)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn faults_are_sent_in_the_form_of_lab_files() {
        let link = || "etcd1 | etcd2".to_owned();
        let delay = Injection::Delay { link: link(), by: "0.2s".to_owned() }.to_json().unwrap();
        assert_eq!(delay, json!({"delay": {"link": "etcd1 | etcd2", "by": "200ms"}}));
        let wrong = Injection::Delay { link: link(), by: "soon".to_owned() }.to_json().unwrap_err();
        assert!(
            wrong.exit == labkit_screen::Exit::Usage && wrong.message.en.contains("`soon` is not a duration")
        );
    }
}
