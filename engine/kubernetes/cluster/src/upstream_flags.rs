//! Tells a flag that Kubernetes has and labkit lacks from a typing mistake.

use labkit_api::FlagError;
use labkit_controllers::ControllerManagerConfig;
use labkit_gaps::Gap;
use labkit_network::ProxyMode;
use labkit_scheduler::SchedulerConfig;

use crate::spec::Flags;

const LIST: &str = include_str!("upstream_flags.txt");

/// The flags of etcd that a member uses, besides those that connect it. A member with data ignores all but the first.
const ETCD_FLAGS: [&str; 5] = [
    "data-dir",
    "initial-advertise-peer-urls",
    "initial-cluster",
    "initial-cluster-state",
    "initial-cluster-token",
];

/// Returns upstream's flags of a program, such as `kube-scheduler`.
pub fn of(program: &str) -> impl Iterator<Item = &'static str> + use<> {
    let section = LIST.split_once(&format!("[{program}]")).map_or("", |(_, rest)| rest);
    section.split_whitespace().take_while(|word| !word.starts_with('['))
}

/// Whether upstream has the flag, and labkit's counterpart does not.
pub fn is_ignored(program: &str, name: &str) -> bool {
    let alone = Flags::from([(name.to_owned(), String::new())]);
    of(program).any(|known| known == name) && matches!(parse(program, &alone), Err(FlagError::Unknown(_)))
}

/// Checks the flags that a lab gives to a program. A lab may not depend on one that has no effect.
pub(crate) fn check(program: &str, flags: &Flags) -> Result<(), String> {
    parse(program, flags).map_err(|error| match flags.keys().find(|name| is_ignored(program, name)) {
        Some(name) => notice(program, name),
        None => message(program, &error),
    })
}

/// Returns the error as the program words it. etcd has another flag parser than the programs of Kubernetes.
pub(crate) fn message(program: &str, error: &FlagError) -> String {
    match error {
        FlagError::Unknown(name) if program == "etcd" => format!("flag provided but not defined: -{name}"),
        error => error.to_string(),
    }
}

pub(crate) fn notice(program: &str, name: &str) -> String {
    Gap::NoEffect { setting: labkit_text::text!("the flag --{name} of {program}") }.message()
}

/// Checks flags as the simulated program does.
pub fn parse(program: &str, flags: &Flags) -> Result<(), FlagError> {
    match program {
        "kube-apiserver" => labkit_apiserver::Flags::parse(flags).map(drop),
        "kube-controller-manager" => ControllerManagerConfig::from_flags(flags).map(drop),
        "kube-scheduler" => SchedulerConfig::from_flags(flags).map(drop),
        "etcd" => {
            let unknown = flags.keys().find(|name| !ETCD_FLAGS.contains(&name.as_str()));
            unknown.map_or(Ok(()), |name| Err(FlagError::Unknown(name.clone())))
        }
        _ => ProxyMode::from_flags(flags).map(drop),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flag_of_upstream_is_not_taken_for_a_typing_mistake() {
        for program in ["kube-apiserver", "kube-controller-manager", "kube-scheduler"] {
            let error = |name: &str| check(program, &Flags::from([(name.to_owned(), "false".to_owned())]));
            assert_eq!(error("profiling"), Err(notice(program, "profiling")));
            assert_eq!(error("profilling"), Err("unknown flag: --profilling".to_owned()));
        }
        assert!(is_ignored("kube-proxy", "profiling"));
        assert!(is_ignored("etcd", "snapshot-count") && !is_ignored("etcd", "data-dir"));
        assert!(!is_ignored("kube-scheduler", "leader-elect"));
    }
}
