//! `labkit etcdctl`: the built-in etcdctl. It also runs if labkit is called through a link named `etcdctl`.

use std::ffi::OsString;

use labkit_cluster::etcd::ctl;
use labkit_commands::arguments::LabSelector;
use labkit_flags::flag_names;
use labkit_local::storage::environment::variable;
use labkit_local::storage::running::select_cluster;
use labkit_sim::Pace;

/// The flags that select a cluster. Each has an environment variable.
const CONNECTION_FLAGS: [&str; 4] = ["endpoints", "cacert", "cert", "key"];

pub fn run(arguments: &[OsString]) -> ! {
    let arguments: Option<Vec<&str>> = arguments.iter().map(|word| word.to_str()).collect();
    let Some(arguments) = arguments else {
        eprintln!("Error: an argument is not valid UTF-8. Pass a binary value on the standard input.");
        std::process::exit(1);
    };
    let is_on_real_cluster =
        || select_cluster(&LabSelector { name: None }).is_ok_and(|lab| lab.is_on_real_cluster());
    if !selects_cluster(&arguments) && is_on_real_cluster() {
        eprintln!(
            "Error: the lab runs on a real cluster, and only the simulation lets etcdctl reach its etcd."
        );
        std::process::exit(1);
    }
    let lab = if selects_cluster(&arguments) { Vec::new() } else { flags_of_lab().unwrap_or_default() };
    let words: Vec<&str> = lab.iter().map(String::as_str).chain(arguments).collect();
    std::process::exit(labkit_sim::run(Pace::Wall, 0, async |world| ctl::run_process(&world, &words).await))
}

/// Whether a flag or an environment variable says which etcd to connect to.
fn selects_cluster(arguments: &[&str]) -> bool {
    flag_names(arguments).any(|flag| CONNECTION_FLAGS.contains(&flag))
        || CONNECTION_FLAGS.iter().any(|flag| variable(&format!("ETCDCTL_{}", flag.to_uppercase())).is_some())
}

/// Returns the flags that connect to the running lab, if there is one.
fn flags_of_lab() -> Option<Vec<String>> {
    let lab = select_cluster(&LabSelector { name: None }).ok()?;
    let exports = std::fs::read_to_string(lab.env()).ok()?;
    let endpoints = exports.lines().find_map(|line| line.strip_prefix("export ETCDCTL_ENDPOINTS="))?;
    let file = |name: &str| lab.etcd().join(name).display().to_string();
    let values =
        [endpoints.trim_matches('\'').to_owned(), file("ca.crt"), file("client.crt"), file("client.key")];
    Some(CONNECTION_FLAGS.iter().zip(values).map(|(flag, value)| format!("--{flag}={value}")).collect())
}
