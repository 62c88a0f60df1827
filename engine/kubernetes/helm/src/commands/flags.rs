//! The flags that several commands have.

use labkit_flags::{CommandLine, Flag, Kind};

use crate::error::{Result, error};

pub(super) const GLOBAL: &[Flag] = &[
    Flag::switch("debug"),
    Flag::switch("help").letter('h'),
    Flag::value("kube-apiserver"),
    Flag::value("kube-as-group"),
    Flag::value("kube-as-user"),
    Flag::value("kube-ca-file"),
    Flag::value("kube-context"),
    Flag::value("kube-token"),
    Flag::value("kubeconfig"),
    Flag::value("namespace").letter('n'),
];

/// The flags that only the real Helm has, for any command that does not declare them.
pub(super) const MISSING: &str = "app-version atomic burst-limit ca-file cascade cert-file cleanup-on-fail color colour \
    content-cache date dependency-update devel disable-openapi-validation dry-run enable-dns force force-replace \
    hide-secret insecure-skip-tls-verify is-upgrade json jsonpath key key-file keyring kube-insecure-skip-tls-verify \
    kube-tls-server-name labels max-col-width merge name-template no-headers offset output-dir pass-credentials password \
    password-stdin plain-http post-renderer post-renderer-args prov qps regexp registry-config release-name \
    render-subchart-notes repository-cache repository-config rollback-on-failure server-side sign skip-schema-validation \
    starter template time-format username validate verify version";

pub(super) const OUTPUT: Flag = Flag::value("output").letter('o');
pub(super) const REVISION: Flag = Flag::new("revision", Kind::Int);
pub(super) const HISTORY_MAX: Flag = Flag::new("history-max", Kind::Int);

/// Select a chart of a repository.
pub(super) const CHART: &[Flag] = &[Flag::value("repo"), Flag::value("version")];

pub(super) const VALUES: &[Flag] = &[
    Flag::new("values", Kind::Slice).letter('f'),
    Flag::value("set"),
    Flag::value("set-file"),
    Flag::value("set-json"),
    Flag::value("set-literal"),
    Flag::value("set-string"),
];

/// For every command that changes a release.
pub(super) const CHANGE: &[Flag] =
    &[Flag::switch("no-hooks"), Flag::new("timeout", Kind::Duration), Flag::value("wait").bare("watcher")];

/// For every command that applies objects.
pub(super) const APPLY: &[Flag] = &[Flag::switch("force-conflicts"), Flag::switch("wait-for-jobs")];

/// For `install` and `upgrade`.
pub(super) const INSTALL: &[Flag] = &[
    Flag::switch("create-namespace"),
    Flag::value("description"),
    Flag::value("dry-run").bare("client"),
    Flag::switch("hide-notes"),
    Flag::switch("skip-crds"),
    Flag::switch("take-ownership"),
    OUTPUT,
];

/// Checks the flags that take one of a few words.
pub(super) fn check_values(flags: &CommandLine) -> Result {
    let choices: [(&str, &[&str]); 3] = [
        ("output", &["table", "json", "yaml"]),
        ("dry-run", &["none", "client", "server", "true", "false"]),
        ("wait", &["watcher", "hookOnly", "legacy", "true", "false"]),
    ];
    for (name, allowed) in choices {
        if let Some(value) = flags.value(name).filter(|value| !allowed.contains(value)) {
            return Err(error!(
                "invalid argument {value:?} for \"--{name}\" flag: must be one of {}",
                allowed.join(", ")
            ));
        }
    }
    Ok(())
}
