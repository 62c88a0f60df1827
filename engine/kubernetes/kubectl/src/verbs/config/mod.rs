//! `kubectl config`: the list of its subcommands. `show` reads the kubeconfig, and `change` writes it.

mod change;
mod show;

use crate::command::shared::OUTPUT;
use crate::command::{Command, Flag, Operands, Run, run};

const EMBED: Flag = Flag::bool("embed-certs", "Store the contents of the files instead of their paths.");

/// A command whose operands are names from a list of the kubeconfig.
const fn named(name: &'static str, summary: &'static str, list: &'static str, run: Option<Run>) -> Command {
    Command { name, summary, usage: "NAME", operands: Operands::Kubeconfig(list), run, ..Command::DEFAULT }
}

const fn plain(name: &'static str, summary: &'static str, run: Option<Run>) -> Command {
    Command { name, summary, run, ..Command::DEFAULT }
}

pub(super) static COMMAND: Command = Command {
    name: "config",
    summary: "Show or change the kubeconfig",
    subcommands: &[
        &plain("current-context", "Print the name of the current context", run!(show::current_context)),
        &named("delete-cluster", "Delete a cluster", "clusters", run!(change::delete)),
        &named("delete-context", "Delete a context", "contexts", run!(change::delete)),
        &named("delete-user", "Delete a user", "users", run!(change::delete)),
        &plain("get-clusters", "List the clusters", run!(show::names)),
        &Command {
            usage: "[NAME...]",
            flags: &[&[
                Flag::bool("no-headers", "Omit the header."),
                Flag::string("output", "The output format: name.").letter('o'),
            ]],
            ..named("get-contexts", "List the contexts", "contexts", run!(show::contexts))
        },
        &plain("get-users", "List the users", run!(show::names)),
        &Command {
            usage: "NAME NEW_NAME",
            ..named("rename-context", "Rename a context", "contexts", run!(change::rename_context))
        },
        &Command {
            usage: "PROPERTY VALUE",
            examples: "kubectl config set contexts.dev.namespace shop",
            flags: &[&[Flag::bool("set-raw-bytes", "The value of a -data field is not base64-encoded yet.")]],
            ..plain("set", "Set one field", run!(change::set))
        },
        &Command {
            flags: &[&[
                Flag::string(
                    "certificate-authority",
                    "The file with the certificate of the cluster's authority.",
                ),
                Flag::bool("insecure-skip-tls-verify", "Accept any certificate from the server."),
                Flag::string("proxy-url", "The URL of a proxy. Only the real kubectl can use it."),
                Flag::string("server", "The URL of the API server."),
                Flag::string("tls-server-name", "The name that the server's certificate must have."),
                EMBED,
            ]],
            ..named("set-cluster", "Add or change a cluster", "clusters", run!(change::set_cluster))
        },
        &Command {
            usage: "(NAME | --current)",
            examples: "kubectl config set-context --current --namespace shop",
            flags: &[&[
                Flag::string("cluster", "The cluster of the context."),
                Flag::bool("current", "Change the current context."),
                Flag::string("namespace", "The default namespace of the context.").letter('n'),
                Flag::string("user", "The user of the context."),
            ]],
            ..named("set-context", "Add or change a context", "contexts", run!(change::set_context))
        },
        &Command {
            flags: &[&[
                Flag::string("client-certificate", "The file with the user's certificate."),
                Flag::string("client-key", "The file with the user's key."),
                Flag::string("password", "The user's password. Only the real kubectl can use it."),
                Flag::string("token", "The user's bearer token."),
                Flag::string("username", "The name that belongs to the password."),
                EMBED,
            ]],
            refused: &[
                "auth-provider",
                "auth-provider-arg",
                "exec-api-version",
                "exec-arg",
                "exec-command",
                "exec-env",
                "exec-interactive-mode",
                "exec-provide-cluster-info",
            ],
            ..named("set-credentials", "Add or change a user", "users", run!(change::set_credentials))
        },
        &Command { usage: "PROPERTY", ..plain("unset", "Remove one field or entry", run!(change::unset)) },
        &Command {
            aliases: &["use"],
            ..named("use-context", "Select the current context", "contexts", run!(change::use_context))
        },
        &Command {
            flags: &[
                &[
                    Flag::bool("flatten", "Replace the paths of certificates and keys with their contents."),
                    Flag::bool("merge", "Merge the files of $KUBECONFIG.").default("true"),
                    Flag::bool("minify", "Show only the current context."),
                    Flag::bool("raw", "Show certificates, keys and tokens."),
                ],
                OUTPUT,
            ],
            ..plain("view", "Print the merged kubeconfig", run!(show::view))
        },
    ],
    ..Command::DEFAULT
};

/// Returns the noun at the end of a command such as `kubectl config delete-user`.
fn noun(path: &str) -> &str {
    path.rsplit('-').next().unwrap_or_default()
}
