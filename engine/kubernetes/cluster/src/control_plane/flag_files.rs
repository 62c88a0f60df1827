//! Files that flags of the API server name. A lab contains their text; on a node of the control plane they are files.

use std::path::Path;

use labkit_node::SystemFiles;
use serde_json::Value;

use crate::spec::Flags;

pub(super) struct FlagFile {
    pub flag: &'static str,
    /// Name of the volume in the manifest.
    pub volume: &'static str,
    pub path: &'static str,
}

const AUDIT_POLICY_FLAG: &str = "audit-policy-file";
const ADMISSION_FLAG: &str = "admission-control-config-file";
const AUTHORIZATION_FLAG: &str = "authorization-config";

pub(super) static FLAG_FILES: [FlagFile; 11] = [
    file(ADMISSION_FLAG, "admission-config", "/etc/kubernetes/admission-config.yaml"),
    file(AUDIT_POLICY_FLAG, "audit-policy", "/etc/kubernetes/audit-policy.yaml"),
    file("audit-webhook-config-file", "audit-webhook", "/etc/kubernetes/audit-webhook.conf"),
    file("authentication-config", "authentication-config", "/etc/kubernetes/authentication-config.yaml"),
    file("authentication-token-webhook-config-file", "token-webhook", "/etc/kubernetes/token-webhook.conf"),
    file(AUTHORIZATION_FLAG, "authorization-config", "/etc/kubernetes/authorization-config.yaml"),
    file("authorization-policy-file", "authorization-policy", "/etc/kubernetes/authorization-policy.jsonl"),
    file(
        "authorization-webhook-config-file",
        "authorization-webhook",
        "/etc/kubernetes/authorization-webhook.conf",
    ),
    file("encryption-provider-config", "encryption-config", "/etc/kubernetes/encryption-config.yaml"),
    file("oidc-ca-file", "oidc-ca", "/etc/kubernetes/oidc-ca.crt"),
    file("requestheader-client-ca-file", "requestheader-ca", "/etc/kubernetes/requestheader-ca.crt"),
];

const fn file(flag: &'static str, volume: &'static str, path: &'static str) -> FlagFile {
    FlagFile { flag, volume, path }
}

/// Whether the value of this flag of the API server is the text of a file.
pub fn names_a_file(flag: &str) -> bool {
    FLAG_FILES.iter().any(|file| file.flag == flag)
}

/// Replaces the paths in the flags by the texts of the files.
pub(super) fn read(flags: &mut Flags, files: &SystemFiles) -> Result<(), String> {
    for FlagFile { flag, .. } in &FLAG_FILES {
        let Some(value) = flags.get_mut(*flag).filter(|path| !path.is_empty()) else { continue };
        let path = value.clone();
        let text = files.read(&path).map_err(|error| match *flag {
            AUDIT_POLICY_FLAG => {
                format!("loading audit policy file: failed to read file path {path:?}: open {path}: {error}")
            }
            _ => format!("--{flag}: open {path}: {error}"),
        })?;
        let read = |other: &Path| files.read(&other.to_string_lossy()).map_err(|error| error.to_string());
        *value = with_referenced_files(flag, Path::new(&path), text, &read)?;
    }
    Ok(())
}

/// Returns the text of a flag's file at `path`, with the contents of the files that it names in place of their paths:
/// the kubeconfigs of authorizers, and the configurations of admission plugins. The server reports all other mistakes.
pub fn with_referenced_files(
    flag: &str,
    path: &Path,
    text: String,
    read: &dyn Fn(&Path) -> Result<String, String>,
) -> Result<String, String> {
    let list = match flag {
        ADMISSION_FLAG => "plugins",
        AUTHORIZATION_FLAG => "authorizers",
        _ => return Ok(text),
    };
    let Ok(original) = serde_yaml::from_str::<Value>(&text) else { return Ok(text) };
    let read = |name: &str| {
        let other = path.with_file_name("").join(name);
        read(&other).map_err(|error| format!("--{flag}: open {}: {error}", other.display()))
    };
    let mut document = original.clone();
    for entry in document.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten() {
        if let Some(Value::String(file)) = entry.pointer_mut("/webhook/connectionInfo/kubeConfigFile")
            && file.starts_with('/')
        {
            *file = read(file)?;
        }
        if let Some(name) = entry["path"].as_str().filter(|name| !name.is_empty())
            && entry["configuration"].is_null()
        {
            let parsed = serde_yaml::from_str(&read(name)?);
            entry["configuration"] = parsed.map_err(|error| format!("--{flag}: {name}: {error}"))?;
        }
    }
    Ok(if document == original { text } else { document.to_string() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(flag: &str, text: &str, expected: &str) {
        let read = |path: &Path| match path.to_str() {
            Some("/etc/b.yaml") => Ok("a: 1".to_owned()),
            _ => Err("no such file".to_owned()),
        };
        let found = with_referenced_files(flag, Path::new("/etc/a.yaml"), text.to_owned(), &read);
        assert_eq!(found.unwrap_or_else(|error| error), expected);
    }

    #[test]
    fn paths_in_a_file_are_replaced_by_their_contents() {
        let inline = r#"{"plugins":[{"path":"b.yaml","configuration":{"a":1}}]}"#;
        check(ADMISSION_FLAG, "plugins: [{path: b.yaml}]", inline);
        check(ADMISSION_FLAG, "plugins: [{configuration: {}}, 1]", "plugins: [{configuration: {}}, 1]");
        let error = "--admission-control-config-file: open /c.yaml: no such file";
        check(ADMISSION_FLAG, "plugins: [{path: /c.yaml}]", error);
        check(
            AUTHORIZATION_FLAG,
            "authorizers: [{webhook: {connectionInfo: {kubeConfigFile: /etc/b.yaml}}}]",
            r#"{"authorizers":[{"webhook":{"connectionInfo":{"kubeConfigFile":"a: 1"}}}]}"#,
        );
    }
}
