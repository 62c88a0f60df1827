//! The configuration file of `kubectl` and of the components that use the API.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::authority::Leaf;

/// Returns a kubeconfig with one cluster, one user and the context `user@cluster`. All credentials are inline.
pub fn kubeconfig(cluster: &str, server: &str, authority_pem: &str, user: &str, leaf: &Leaf) -> String {
    let context = format!("{user}@{cluster}");
    let config = json!({
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": cluster, "cluster": {
            "server": server, "certificate-authority-data": STANDARD.encode(authority_pem),
        }}],
        "users": [{"name": user, "user": {
            "client-certificate-data": STANDARD.encode(&leaf.cert_pem),
            "client-key-data": STANDARD.encode(&leaf.key_pem),
        }}],
        "contexts": [{"name": context, "context": {"cluster": cluster, "user": user}}],
        "current-context": context,
    });
    serde_yaml::to_string(&config).expect("JSON is YAML")
}

/// Returns the indexes of the current context's cluster and user in a kubeconfig.
pub fn current_context(config: &Value) -> Result<(usize, usize), String> {
    let find = |list: &str, name: &Value| {
        let entries = config[list].as_array()?;
        entries.iter().position(|entry| name.is_string() && entry["name"] == *name)
    };
    let context = find("contexts", &config["current-context"]).ok_or("missing context")?;
    let context = &config["contexts"][context]["context"];
    let cluster = find("clusters", &context["cluster"]).ok_or("missing cluster")?;
    Ok((cluster, find("users", &context["user"]).ok_or("missing user")?))
}

/// A parsed kubeconfig, whose current context has a client certificate.
#[derive(Debug, Clone, PartialEq)]
pub struct Kubeconfig {
    config: Value,
    /// Indexes of the current context's cluster and user.
    cluster: usize,
    user: usize,
    /// URL of the API server.
    pub server: String,
    /// CA certificates of the API server, as PEM.
    pub authority_pem: String,
    pub cert_pem: String,
    pub key_pem: String,
}

impl Kubeconfig {
    /// Parses a file whose credentials are inline.
    pub fn parse(text: &str) -> Result<Kubeconfig, String> {
        Kubeconfig::load(text, &|path| Err(format!("{path}: the credentials must be inline")))
    }

    /// Parses a file. `read` returns the files that it names.
    pub fn load(text: &str, read: &dyn Fn(&str) -> Result<String, String>) -> Result<Kubeconfig, String> {
        let config: Value = serde_yaml::from_str(text).map_err(|error| error.to_string())?;
        let (cluster, user) = current_context(&config)?;
        let data = |entry: &Value, field: &str| {
            let (inline, path) = (entry[format!("{field}-data")].as_str(), entry[field].as_str());
            if let (None, Some(path)) = (inline, path) {
                return read(path).map_err(|why| format!("unable to read {field}: {why}"));
            }
            let decoded = inline.and_then(|text| STANDARD.decode(text).ok());
            decoded.and_then(|bytes| String::from_utf8(bytes).ok()).ok_or(format!("missing {field}-data"))
        };
        let (of_cluster, of_user) = (&config["clusters"][cluster]["cluster"], &config["users"][user]["user"]);
        Ok(Kubeconfig {
            server: of_cluster["server"].as_str().unwrap_or_default().to_owned(),
            authority_pem: data(of_cluster, "certificate-authority")?,
            cert_pem: data(of_user, "client-certificate")?,
            key_pem: data(of_user, "client-key")?,
            config,
            cluster,
            user,
        })
    }

    /// Returns the file with other credentials. Everything else stays.
    pub fn with_credentials(&self, authority_pem: &str, leaf: &Leaf) -> String {
        let mut config = self.config.clone();
        let cluster = &mut config["clusters"][self.cluster]["cluster"];
        cluster["certificate-authority-data"] = STANDARD.encode(authority_pem).into();
        let user = &mut config["users"][self.user]["user"];
        user["client-certificate-data"] = STANDARD.encode(&leaf.cert_pem).into();
        user["client-key-data"] = STANDARD.encode(&leaf.key_pem).into();
        serde_yaml::to_string(&config).expect("JSON is YAML")
    }
}

#[cfg(test)]
mod tests {
    use labkit_sim::{Pace, run};

    use super::*;
    use crate::{Authority, LeafSpec};

    #[test]
    fn credentials_are_read_and_replaced() {
        run(Pace::Virtual, 1, |world| async move {
            let authority = Authority::new(&world, "kubernetes");
            let [old, new] = ["a", "b"].map(|name| authority.issue(&LeafSpec::new(name)));
            let text = kubeconfig("kubernetes", "https://10.0.0.1:6443", authority.cert_pem(), "ana", &old);
            let parsed = Kubeconfig::parse(&text).unwrap();
            assert_eq!((&parsed.cert_pem, &parsed.key_pem), (&old.cert_pem, &old.key_pem));
            let replaced = Kubeconfig::parse(&parsed.with_credentials(authority.cert_pem(), &new)).unwrap();
            assert_eq!((&replaced.cert_pem, &replaced.key_pem), (&new.cert_pem, &new.key_pem));
            assert_eq!(replaced.authority_pem, parsed.authority_pem);
            assert_eq!(Kubeconfig::parse("kind: Config").unwrap_err(), "missing context");
        });
    }
}
