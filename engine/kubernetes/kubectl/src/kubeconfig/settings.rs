//! Selects the server and the credentials from the kubeconfig, the flags, and the service account of a Pod.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use labkit_api::duration::parse_duration;
use labkit_api::json::Json;
use serde_json::Value;

use super::{Kubeconfig, Section, Settings};
use crate::context::Kubectl;
use crate::error::{Error, Result, bulleted, error};
use crate::host::Endpoint;

const SERVICE_ACCOUNT: &str = "/var/run/secrets/kubernetes.io/serviceaccount";
/// The server of a kubectl without any configuration.
const DEFAULT_SERVER: &str = "http://localhost:8080";
/// The fields of an entry that the flags with the same names override.
const OVERRIDABLE: [&str; 8] = [
    "server",
    "tls-server-name",
    "certificate-authority",
    "client-certificate",
    "client-key",
    "token",
    "as",
    "as-uid",
];
/// The fields that name a file.
const PATHS: [&str; 4] = ["certificate-authority", "client-certificate", "client-key", "tokenFile"];
const UNSUPPORTED: [&str; 5] = ["exec", "auth-provider", "proxy-url", "username", "as-user-extra"];

/// The fields of the selected cluster and user in one object, with absolute paths.
struct Fields<'a> {
    kubectl: &'a Kubectl,
    values: Value,
    cluster: String,
    user: String,
}

impl Settings {
    pub fn load(kubectl: &Kubectl) -> Result<Settings> {
        let kubeconfig = Kubeconfig::load(kubectl)?;
        let name = first_of([kubectl.flags.global("context"), kubeconfig.current_context()]);
        let context = match kubeconfig.get(Section::Context, name) {
            None if !name.is_empty() => {
                let text =
                    format!("Error in configuration: context was not found for specified context: {name}");
                return Err(Error::Exit { text, code: 1 });
            }
            context => context.unwrap_or(&Value::Null),
        };
        let mut fields = Fields::select(kubectl, &kubeconfig, context)?;
        let own_namespace =
            if fields.text("server").is_empty() { fields.use_service_account() } else { String::new() };
        let namespaces =
            [kubectl.flags.global("namespace"), context["namespace"].text(), &own_namespace, "default"];
        let server = fields.server();
        let uri: http::Uri = server
            .parse()
            .map_err(|_| error!("host must be a URL or a host:port pair: {:?}", fields.text("server")))?;
        Ok(Settings {
            path_prefix: uri.path().trim_end_matches('/').to_owned(),
            endpoint: fields.endpoint(&uri),
            headers: fields.headers(&server)?,
            namespace: first_of(namespaces).to_owned(),
            timeout: timeout(kubectl.flags.string("request-timeout"))?,
            server,
        })
    }
}

fn first_of<const N: usize>(texts: [&str; N]) -> &str {
    texts.into_iter().find(|text| !text.is_empty()).unwrap_or_default()
}

fn timeout(text: &str) -> Result<Duration> {
    text.parse().map(Duration::from_secs).or_else(|_| parse_duration(text)).map_err(|_| {
        error!(
            "Invalid timeout value. Timeout must be a single integer in seconds, or an integer followed by a \
             corresponding time unit (e.g. 1s | 2m | 3h)"
        )
    })
}

impl<'a> Fields<'a> {
    fn select(kubectl: &'a Kubectl, kubeconfig: &Kubeconfig, context: &Value) -> Result<Fields<'a>> {
        let (flags, mut values) = (&kubectl.flags, serde_json::json!({}));
        let name_of = |noun: &str| first_of([flags.global(noun), context[noun].text()]).to_owned();
        for (section, noun) in [(Section::Cluster, "cluster"), (Section::User, "auth info")] {
            let name = name_of(section.noun());
            let entry = kubeconfig.get(section, &name);
            if entry.is_none() && !flags.global(section.noun()).is_empty() {
                return Err(error!("{noun} {name:?} does not exist"));
            }
            for (field, value) in entry.into_iter().flat_map(Json::entries) {
                let resolved =
                    PATHS.contains(&field).then(|| kubeconfig.resolve(section, &name, value.text()));
                values[field] = resolved.map_or_else(|| value.clone(), Value::from);
            }
        }
        for field in OVERRIDABLE.into_iter().filter(|field| !flags.global(field).is_empty()) {
            values[field] = flags.global(field).into();
        }
        if flags.bool("insecure-skip-tls-verify") || flags.is_set("certificate-authority") {
            values["insecure-skip-tls-verify"] = flags.bool("insecure-skip-tls-verify").into();
            values["certificate-authority"] = flags.string("certificate-authority").into();
            values.remove("certificate-authority-data");
        }
        if flags.is_set("as-group") {
            values["as-groups"] = flags.strings("as-group").into();
        }
        Ok(Fields { kubectl, values, cluster: name_of("cluster"), user: name_of("user") })
    }

    fn text(&self, field: &str) -> &str {
        self.values[field].text()
    }

    fn has(&self, field: &str) -> bool {
        !self.text(field).is_empty() || !self.text(&format!("{field}-data")).is_empty()
    }

    /// Uses the cluster of the Pod in which kubectl runs, if it does. Returns the Pod's namespace.
    fn use_service_account(&mut self) -> String {
        let (host, token) = (&self.kubectl.host, format!("{SERVICE_ACCOUNT}/token"));
        let address = host.variable("KUBERNETES_SERVICE_HOST").zip(host.variable("KUBERNETES_SERVICE_PORT"));
        let Some((address, port)) = address.filter(|_| host.metadata(&token).is_ok()) else {
            return String::new();
        };
        self.values["server"] = format!("https://{address}:{port}").into();
        self.values["tokenFile"] = token.into();
        if !self.has("certificate-authority") && self.values["insecure-skip-tls-verify"] != true {
            self.values["certificate-authority"] = format!("{SERVICE_ACCOUNT}/ca.crt").into();
        }
        let namespace = host.read(&format!("{SERVICE_ACCOUNT}/namespace")).unwrap_or_default();
        host.variable("POD_NAMESPACE")
            .unwrap_or_else(|| String::from_utf8_lossy(&namespace).trim().to_owned())
    }

    fn server(&self) -> String {
        let has_tls = ["certificate-authority", "client-certificate"].iter().any(|field| self.has(field))
            || self.values["insecure-skip-tls-verify"] == true;
        match self.text("server") {
            "" => DEFAULT_SERVER.to_owned(),
            server if server.contains("://") => server.to_owned(),
            server => format!("{}://{server}", if has_tls { "https" } else { "http" }),
        }
    }

    fn endpoint(&self, uri: &http::Uri) -> Result<Endpoint> {
        if self.text("server").is_empty() {
            self.kubectl.host.default_kubeconfig()?;
        }
        if let Some(field) = UNSUPPORTED.iter().find(|field| !self.values[**field].is_null()) {
            return Err(Error::unsupported(format!("the field {field} of a kubeconfig")));
        }
        let mut problems = Vec::new();
        let mut pem = |field: &str, label: &str, owner: &str| {
            self.pem(field, label, owner).map_err(|problem| problems.push(problem)).unwrap_or_default()
        };
        let endpoint = Endpoint {
            server_name: self.values["tls-server-name"].as_str().map(str::to_owned),
            skips_verification: self.values["insecure-skip-tls-verify"] == true,
            certificate_pem: pem("client-certificate", "client-cert", &self.user),
            key_pem: pem("client-key", "client-key", &self.user),
            authority_pem: pem("certificate-authority", "certificate-authority", &self.cluster),
            ..Endpoint::of(uri)
        };
        if self.has("client-certificate") && !self.has("client-key") {
            let user = &self.user;
            problems.push(format!(
                "client-key-data or client-key must be specified for {user} to use the clientCert authentication method."
            ));
        }
        match problems.as_slice() {
            [] if endpoint.skips_verification && !endpoint.authority_pem.is_empty() => {
                Err(error!("specifying a root certificates file with the insecure flag is not allowed"))
            }
            [] if self.has("client-certificate") && endpoint.certificate_pem.is_empty() => {
                let text =
                    "Unable to connect to the server: tls: failed to find any PEM data in certificate input";
                Err(Error::Exit { text: text.to_owned(), code: 1 })
            }
            [] => Ok(endpoint),
            problems => Err(Error::Exit { text: bulleted("Error in configuration: ", problems), code: 1 }),
        }
    }

    /// Returns the content of the field `FIELD-data`, or of the file in `FIELD`. `label` is its name in errors.
    fn pem(&self, field: &str, label: &str, owner: &str) -> Result<Vec<u8>, String> {
        match (self.text(field), self.text(&format!("{field}-data"))) {
            ("", data) => BASE64_STANDARD
                .decode(data.replace(['\r', '\n'], ""))
                .map_err(|_| format!("{label}-data for {owner} has illegal base64 data")),
            (path, "") => self
                .kubectl
                .read_file(path)
                .map_err(|cause| format!("unable to read {label} {path} for {owner} due to {cause}")),
            _ => {
                let (separator, end) = if label == "client-key" { (";", "") } else { (".", ".") };
                let both = format!("{label}-data and {label} are both specified for {owner}");
                Err(format!("{both}{separator} {label}-data will override{end}"))
            }
        }
    }

    fn headers(&self, server: &str) -> Result<Vec<(&'static str, String)>> {
        let token = match (self.text("token"), self.text("tokenFile")) {
            // A token is never sent without TLS.
            _ if !server.starts_with("https:") => String::new(),
            ("", path) if !path.is_empty() => {
                String::from_utf8_lossy(&self.kubectl.read_file(path)?).trim().to_owned()
            }
            (token, _) => token.to_owned(),
        };
        let mut headers = vec![
            ("authorization", if token.is_empty() { token } else { format!("Bearer {token}") }),
            ("impersonate-user", self.text("as").to_owned()),
            ("impersonate-uid", self.text("as-uid").to_owned()),
        ];
        let groups = self.values["as-groups"].items();
        headers.extend(groups.iter().map(|group| ("impersonate-group", group.text().to_owned())));
        headers.retain(|(_, value)| !value.is_empty());
        if !self.has("as") && (self.has("as-uid") || !groups.is_empty()) {
            let user = &self.user;
            return Err(error!(
                "requesting uid, groups or user-extra for {user} without impersonating a user"
            ));
        }
        Ok(headers)
    }
}
