//! Flags that many commands have. `Selection`, `Printer` and `Request::write_options` read them by name.

use super::Flag;

pub(crate) const FILES: &[Flag] = &[
    Flag::slice("filename", "A file, directory or URL with manifests, or - for the standard input.")
        .letter('f'),
    Flag::bool("recursive", "Also read the subdirectories of a directory.").letter('R'),
    Flag::string("kustomize", "A directory with a kustomization, whose output is used instead of files.")
        .letter('k'),
];

pub(crate) const OUTPUT: &[Flag] = &[
    Flag::string("output", "The output format: json, yaml, name, jsonpath=... or go-template=...")
        .letter('o'),
    Flag::string("template", "The template for -o go-template or -o jsonpath."),
    Flag::bool("allow-missing-template-keys", "Ignore fields that a template does not find.").default("true"),
    Flag::bool("show-managed-fields", "Keep managedFields in JSON and YAML output."),
];

pub(crate) const SELECTOR: Flag =
    Flag::string("selector", "Select objects by label, for example app=web,tier!=db.").letter('l');
pub(crate) const FIELD_SELECTOR: Flag =
    Flag::string("field-selector", "Select objects by field, for example status.phase=Running.");
pub(crate) const ALL: Flag = Flag::bool("all", "Select all objects of the type in the namespace.");
pub(crate) const ALL_NAMESPACES: Flag =
    Flag::bool("all-namespaces", "Select objects in all namespaces.").letter('A');
pub(crate) const LOCAL: Flag = Flag::bool("local", "Work on the files without contacting the server.");
pub(crate) const RECORD: Flag =
    Flag::bool("record", "Deprecated. Write the command into the annotation kubernetes.io/change-cause.");
pub(crate) const SUBRESOURCE: Flag =
    Flag::string("subresource", "Use a subresource, such as status or scale.");
pub(crate) const CHUNK_SIZE: Flag =
    Flag::int("chunk-size", "Request lists in pages of this size. 0 turns paging off.").default("500");

pub(crate) const DRY_RUN: Flag = Flag::string(
    "dry-run",
    "Change nothing: client sends no request, and server sends one that is not stored.",
)
.default("none")
.bare("unchanged");
pub(crate) const VALIDATE: Flag =
    Flag::string("validate", "How the server treats unknown fields: strict, warn or ignore.")
        .default("strict")
        .bare("strict");

pub(crate) const fn field_manager(default: &'static str) -> Flag {
    Flag::string("field-manager", "The name under which managedFields records the change.").default(default)
}

pub(super) const GLOBAL: &[Flag] = &[
    Flag::string("as", "Impersonate this user or service account."),
    Flag::array("as-group", "Impersonate this group. Can be repeated."),
    Flag::string("as-uid", "Impersonate this UID."),
    Flag::string("cache-dir", "Has no effect, because this kubectl keeps no cache."),
    Flag::string("certificate-authority", "The file with the certificate of the cluster's authority."),
    Flag::string("client-certificate", "The file with the client's certificate."),
    Flag::string("client-key", "The file with the client's key."),
    Flag::string("cluster", "The cluster of the kubeconfig to use."),
    Flag::string("context", "The context of the kubeconfig to use."),
    Flag::bool("disable-compression", "Has no effect, because this kubectl never requests compression."),
    Flag::bool("help", "Show the help of a command.").letter('h'),
    Flag::bool("insecure-skip-tls-verify", "Accept any certificate from the server."),
    Flag::string("kubeconfig", "The kubeconfig file to use."),
    Flag::string("namespace", "The namespace of the request.").letter('n'),
    Flag::string("request-timeout", "How long to wait for a response, for example 5s.").default("0"),
    Flag::string("server", "The URL of the API server.").letter('s'),
    Flag::string("tls-server-name", "The name that the server's certificate must have."),
    Flag::string("token", "The bearer token to authenticate with."),
    Flag::string("user", "The user of the kubeconfig to use."),
    Flag::int("v", "The log level. 6 shows requests, 7 their headers, and 8 and 9 their bodies.").letter('v'),
    Flag::bool("warnings-as-errors", "Fail if the server sends a warning."),
    Flag::refused("as-user-extra"),
    Flag::refused("kuberc"),
    Flag::refused("log-flush-frequency"),
    Flag::refused("match-server-version"),
    Flag::refused("password"),
    Flag::refused("profile"),
    Flag::refused("profile-output"),
    Flag::refused("proxy-url"),
    Flag::refused("username"),
    Flag::refused("vmodule"),
];
