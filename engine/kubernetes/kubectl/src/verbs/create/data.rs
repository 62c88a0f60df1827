//! `kubectl create configmap` and `secret`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use labkit_api::canonical::sorted;
use labkit_api::validation::{is_config_map_key, is_env_var_name};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::{GENERATOR, WRITE, name, submit};
use crate::command::shared::OUTPUT;
use crate::command::{Command, Flag, run};
use crate::context::Kubectl;
use crate::error::{Result, error, os_message};
use crate::host::Endpoint;
use crate::output::go_json;

/// A key and its content.
type Entry = (String, Vec<u8>);

const DOCKER_KEY: &str = ".dockerconfigjson";

const APPEND_HASH: Flag = Flag::bool("append-hash", "Append a hash of the content to the name.");
const SOURCES: &[Flag] = &[
    Flag::slice("from-env-file", "A file with lines of the form KEY=VALUE."),
    Flag::slice("from-file", "A file as PATH or KEY=PATH, or a directory of files. Can be repeated."),
    Flag::array("from-literal", "An entry as KEY=VALUE. Can be repeated."),
    APPEND_HASH,
];

pub(super) static CONFIG_MAP: Command = Command {
    name: "configmap",
    aliases: &["cm"],
    summary: "Create a ConfigMap from files or values",
    examples: "kubectl create configmap settings --from-literal=color=blue --from-file=app.conf",
    flags: &[SOURCES, WRITE, OUTPUT],
    run: run!(config_map),
    ..GENERATOR
};

async fn config_map(kubectl: &Kubectl) -> Result {
    let name = name(kubectl)?;
    let mut fields = json!({"data": {}});
    for (key, content) in entries(kubectl, "config")? {
        let problems = is_config_map_key(&key);
        if !problems.is_empty() {
            return Err(error!("{key:?} is not a valid key name for a ConfigMap: {}", problems.join(",")));
        }
        let places = [("data", "Data"), ("binaryData", "BinaryData")];
        if let Some((_, place)) = places.iter().find(|(field, _)| fields[field].get(&key).is_some()) {
            return Err(error!(
                "cannot add key {key:?}, another key by that name already exists in {place} for ConfigMap {name:?}"
            ));
        }
        match std::str::from_utf8(&content) {
            Ok(text) => fields["data"][key] = json!(text),
            Err(_) => fields["binaryData"][key] = json!(STANDARD.encode(&content)),
        }
    }
    submit(kubectl, ("v1", "ConfigMap"), with_hash(kubectl, "ConfigMap", fields)?, "configmap:").await
}

pub(super) static SECRET: Command = Command {
    name: "secret",
    summary: "Create a Secret",
    examples: "kubectl create secret generic database --from-literal=password=example",
    subcommands: &[
        &Command {
            name: "docker-registry",
            summary: "Create a Secret with the credentials for an image registry",
            usage: "NAME --docker-username=USER --docker-password=PASSWORD",
            flags: &[
                &[
                    Flag::string("docker-email", "The email address."),
                    Flag::string("docker-password", "The password."),
                    Flag::string("docker-server", "The registry.").default("https://index.docker.io/v1/"),
                    Flag::string("docker-username", "The user."),
                    Flag::slice("from-file", "Use this configuration file of Docker instead."),
                    APPEND_HASH,
                ],
                WRITE,
                OUTPUT,
            ],
            run: run!(docker_registry),
            ..GENERATOR
        },
        &Command {
            name: "generic",
            summary: "Create a Secret from files or values",
            flags: &[SOURCES, &[Flag::string("type", "The type of the Secret.")], WRITE, OUTPUT],
            run: run!(generic),
            ..GENERATOR
        },
        &Command {
            name: "tls",
            summary: "Create a Secret with a certificate and its key",
            usage: "NAME --cert=FILE --key=FILE",
            flags: &[
                &[
                    Flag::string("cert", "The certificate in PEM format."),
                    Flag::string("key", "The private key in PEM format."),
                    APPEND_HASH,
                ],
                WRITE,
                OUTPUT,
            ],
            run: run!(tls),
            ..GENERATOR
        },
    ],
    ..Command::DEFAULT
};

async fn generic(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    secret(kubectl, kubectl.flags.string("type"), entries(kubectl, "secret")?).await
}

async fn docker_registry(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let [user, password, server, email] = ["username", "password", "server", "email"]
        .map(|part| kubectl.flags.string(&format!("docker-{part}")));
    let mut entries = Vec::new();
    for source in kubectl.flags.strings("from-file") {
        let source = if source.contains('=') { source } else { format!("{DOCKER_KEY}={source}") };
        entries.extend(file_entries(kubectl, &source)?);
    }
    if entries.is_empty() {
        if [user, password, server].contains(&"") {
            return Err(error!(
                "either --from-file or the combination of --docker-username, --docker-password and --docker-server \
                 is required"
            ));
        }
        let mut account = json!({"username": user, "password": password});
        if !email.is_empty() {
            account["email"] = json!(email);
        }
        account["auth"] = json!(STANDARD.encode(format!("{user}:{password}")));
        entries.push((DOCKER_KEY.to_owned(), go_json(&json!({"auths": {server: account}})).into_bytes()));
    }
    secret(kubectl, "kubernetes.io/dockerconfigjson", entries).await
}

async fn tls(kubectl: &Kubectl) -> Result {
    name(kubectl)?;
    let (certificate, key) = (kubectl.flags.string("cert"), kubectl.flags.string("key"));
    if certificate.is_empty() || key.is_empty() {
        return Err(error!("key and cert must be specified"));
    }
    let read = |path| kubectl.read_file(path).map_err(|cause| error!("Cannot read file {path}, {cause}"));
    let (certificate, key) = (read(certificate)?, read(key)?);
    check_key_pair(kubectl, &certificate, &key)?;
    let entries = vec![("tls.crt".to_owned(), certificate), ("tls.key".to_owned(), key)];
    secret(kubectl, "kubernetes.io/tls", entries).await
}

fn check_key_pair(kubectl: &Kubectl, certificate: &[u8], key: &[u8]) -> Result {
    let has = |pem: &[u8], label: &str| String::from_utf8_lossy(pem).contains(&format!("{label}-----"));
    let problem = match (has(certificate, "CERTIFICATE"), has(key, "PRIVATE KEY")) {
        (false, _) if has(certificate, "PRIVATE KEY") => {
            "failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may \
             have been switched"
        }
        (false, _) => "failed to find any PEM data in certificate input",
        (_, false) if has(key, "CERTIFICATE") => {
            "found a certificate rather than a key in the PEM for the private key"
        }
        // The host loads a client's certificate and key without contacting the server.
        _ => {
            let (certificate_pem, key_pem, host) =
                (certificate.to_vec(), key.to_vec(), "localhost".to_owned());
            let endpoint = Endpoint {
                is_tls: true,
                skips_verification: true,
                host,
                certificate_pem,
                key_pem,
                ..Endpoint::default()
            };
            return Ok(kubectl.host.connect(&endpoint).map(drop)?);
        }
    };
    Err(error!("tls: {problem}"))
}

async fn secret(kubectl: &Kubectl, secret_type: &str, entries: Vec<Entry>) -> Result {
    let mut data = json!({});
    for (key, content) in entries {
        let problems = is_config_map_key(&key);
        if !problems.is_empty() {
            return Err(error!("{key:?} is not valid key name for a Secret {}", problems.join(";")));
        }
        if data.get(&key).is_some() {
            return Err(error!("cannot add key {key}, another key by that name already exists"));
        }
        data[key] = json!(STANDARD.encode(content));
    }
    let fields = with_hash(kubectl, "Secret", json!({"type": secret_type, "data": data}))?;
    submit(kubectl, ("v1", "Secret"), fields, "secret").await
}

/// Applies `--append-hash`.
fn with_hash(kubectl: &Kubectl, kind: &str, mut fields: Value) -> Result<Value> {
    // Hexadecimal digits, except that vowels and the digits that resemble them are replaced.
    const DIGITS: &[u8; 16] = b"gh2k456789mbcdtf";
    if kubectl.flags.bool("append-hash") {
        let (name, mut hashed) = (name(kubectl)?, fields.clone());
        (hashed["kind"], hashed["name"]) = (json!(kind), json!(name));
        let digest = Sha256::digest(go_json(&sorted(&hashed)));
        let digits = digest.iter().take(5).flat_map(|byte| [byte >> 4, byte & 15]);
        let hash: String = digits.map(|digit| char::from(DIGITS[usize::from(digit)])).collect();
        fields["metadata"]["name"] = json!(format!("{name}-{hash}"));
    }
    Ok(fields)
}

/// Reads the entries of [`SOURCES`]. `noun` is `config` or `secret`.
fn entries(kubectl: &Kubectl, noun: &str) -> Result<Vec<Entry>> {
    let [files, literals, env_files] =
        ["from-file", "from-literal", "from-env-file"].map(|flag| kubectl.flags.strings(flag));
    if !env_files.is_empty() && files.len() + literals.len() > 0 {
        return Err(error!("from-env-file cannot be combined with from-file or from-literal"));
    }
    let mut entries = Vec::new();
    for source in files {
        entries.extend(file_entries(kubectl, &source)?);
    }
    for literal in literals {
        let Some((key, value)) = literal.split_once('=').filter(|(key, _)| !key.is_empty()) else {
            return Err(error!("invalid literal source {literal}, expected key=value"));
        };
        entries.push((key.to_owned(), value.into()));
    }
    for path in env_files {
        if is_directory(kubectl, &path)? {
            return Err(error!("env {noun} file cannot be a directory"));
        }
        entries.extend(env_entries(kubectl, &path)?);
    }
    Ok(entries)
}

fn is_directory(kubectl: &Kubectl, path: &str) -> Result<bool> {
    let file = kubectl.host.metadata(path);
    Ok(file.map_err(|cause| error!("error reading {path}: {}", os_message(&cause)))?.is_directory)
}

/// Reads `PATH`, `KEY=PATH`, or the files of a directory without its subdirectories.
fn file_entries(kubectl: &Kubectl, source: &str) -> Result<Vec<Entry>> {
    let (key, path) = match source.split('=').collect::<Vec<_>>()[..] {
        [path] => (path.rsplit('/').next().unwrap_or(path), path),
        ["", path] => return Err(error!("key name for file path {path} missing")),
        [key, ""] => return Err(error!("file path for key name {key} missing")),
        [key, path] => (key, path),
        _ => return Err(error!("key names or file paths cannot contain '='")),
    };
    if !is_directory(kubectl, path)? {
        return Ok(vec![(key.to_owned(), kubectl.read_file(path)?)]);
    }
    if source != path {
        return Err(error!("cannot give a key name for a directory path"));
    }
    let names = kubectl.host.list(path);
    let mut entries = Vec::new();
    for name in names.map_err(|cause| error!("error listing files in {path}: {}", os_message(&cause)))? {
        let file = format!("{path}/{name}");
        if is_directory(kubectl, &file) == Ok(false) {
            entries.push((name, kubectl.read_file(&file)?));
        }
    }
    Ok(entries)
}

/// Reads lines of the form `KEY=VALUE`. A line with only a key takes its value from the environment.
fn env_entries(kubectl: &Kubectl, path: &str) -> Result<Vec<Entry>> {
    let (content, mut entries) = (kubectl.read_file(path)?, Vec::new());
    for (bytes, number) in content.split(|byte| *byte == b'\n').zip(1..) {
        let bytes = bytes.strip_suffix(b"\r").unwrap_or(bytes);
        let Ok(line) = std::str::from_utf8(bytes) else {
            let bytes = format!("{bytes:?}").replace(',', "");
            return Err(error!("env file {path} contains invalid utf8 bytes at line {number}: {bytes}"));
        };
        let line = line.trim_start_matches('\u{feff}').trim_start();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let (key, value) = match line.split_once('=') {
            Some((key, value)) => (key, value.to_owned()),
            None => (line, kubectl.host.variable(line).unwrap_or_default()),
        };
        let problems = is_env_var_name(key);
        if !problems.is_empty() {
            return Err(error!("{key:?} is not a valid key name: {}", problems.join(";")));
        }
        entries.push((key.to_owned(), value.into_bytes()));
    }
    Ok(entries)
}
