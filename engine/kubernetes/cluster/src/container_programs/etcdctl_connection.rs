//! The connection of `etcdctl` on a node to etcd: its endpoints and its files for TLS have to fit those of a member.

use std::sync::Weak;

use labkit_flags::flag_value;
use labkit_pki::{Certificate, Leaf};
use labkit_shell::Call;
use serde_json::json;

use crate::cluster::Inner;
use crate::control_plane::connect_to_etcd;

/// The node on which etcdctl runs.
pub(super) struct Origin {
    pub cluster: Weak<Inner>,
    pub node: String,
}

pub(super) enum Refusal {
    /// etcdctl exits at once with this error.
    Files(String),
    /// etcdctl tries again until its timeout, and then logs this.
    Connection(String),
}

struct TlsFiles {
    authorities: Option<Vec<Certificate>>,
    certificate: Option<Certificate>,
}

impl Origin {
    /// Succeeds if one of the endpoints, which are separated by commas, accepts the connection.
    pub fn connect(&self, call: &Call<'_>, endpoints: &str) -> Result<(), Refusal> {
        let TlsFiles { authorities, certificate } = TlsFiles::read(call).map_err(Refusal::Files)?;
        let Some(inner) = self.cluster.upgrade() else { return Ok(()) };
        let has_files = authorities.is_some() || certificate.is_some();
        let authorities = authorities.unwrap_or_default();
        let mut reason = String::new();
        for endpoint in endpoints.split(',') {
            let scheme = if has_files || endpoint.contains("://") { "" } else { "http://" };
            let url = format!("{scheme}{endpoint}");
            match connect_to_etcd(&inner, &self.node, &url, &authorities, certificate.as_ref()) {
                Ok(()) => return Ok(()),
                Err(why) => reason = why,
            }
        }
        Err(Refusal::Connection(warning(call, endpoints, &reason)))
    }
}

impl TlsFiles {
    fn read(call: &Call<'_>) -> Result<TlsFiles, String> {
        let certificate = match (read(call, "cert")?, read(call, "key")?) {
            (Some(certificate), Some(key)) => {
                Some(Certificate::parse(&Leaf::load(&certificate, &key)?.cert_pem)?)
            }
            (None, None) => None,
            _ => return Err("KeyFile and CertFile must both be present".to_owned()),
        };
        // A file without certificates makes etcdctl trust nobody.
        let authorities = read(call, "cacert")?.map(|pem| Certificate::parse_all(&pem).unwrap_or_default());
        Ok(TlsFiles { authorities, certificate })
    }
}

/// Reads the file that a flag, or else its variable, names.
fn read(call: &Call<'_>, flag: &str) -> Result<Option<String>, String> {
    let variable = call.context.variable(&format!("ETCDCTL_{}", flag.to_uppercase()));
    let Some(file) = flag_value(call.arguments(), flag).or(variable).filter(|file| !file.is_empty()) else {
        return Ok(None);
    };
    match call.files().read(&call.path(file)) {
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into_owned())),
        Err(error) => Err(format!("open {file}: {}", error.to_string().to_lowercase())),
    }
}

fn warning(call: &Call<'_>, endpoints: &str, reason: &str) -> String {
    let error = format!(
        "rpc error: code = DeadlineExceeded desc = latest balancer error: last connection error: connection error: \
         desc = \"transport: {reason}\""
    );
    let line = json!({
        "level": "warn", "ts": format!("{:.3}", call.now()), "msg": "retrying of unary invoker failed",
        "target": endpoints, "error": error,
    });
    format!("{line}\n")
}
