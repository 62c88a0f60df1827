//! The section `etcd` of a kubeadm file: flags of local members, or an external cluster with its certificates.

use std::path::Path;

use labkit_cluster::spec::{EtcdSpec, ExternalEtcd};
use labkit_text::{Text, text};
use serde_yaml::Value;

use super::{Argument, ReadFile, Reader};

impl Reader {
    pub(super) fn etcd(&mut self, etcd: &mut EtcdSpec, read: ReadFile<'_>) {
        for Argument { name, value } in self.arguments("etcd.local.extraArgs") {
            let field = match name.as_str() {
                "heartbeat-interval" => &mut etcd.heartbeat_interval,
                "election-timeout" => &mut etcd.election_timeout,
                _ => {
                    self.unsupported(&format!("etcd.local.extraArgs: {name}"));
                    continue;
                }
            };
            match value.parse::<u32>() {
                Ok(millis) => *field = format!("{millis}ms"),
                Err(_) => {
                    let wanted = text!("a number of milliseconds");
                    self.invalid(&format!("etcd.local.extraArgs: {name}"), wanted);
                }
            }
        }
        if self.at("etcd.external").is_some() {
            self.external_etcd(etcd, read);
        }
    }

    fn external_etcd(&mut self, etcd: &mut EtcdSpec, read: ReadFile<'_>) {
        if self.at("etcd.local").is_some() {
            self.problems.push(text!("etcd.local and etcd.external are mutually exclusive"));
        }
        let endpoints = match self.at("etcd.external.endpoints").map(serde_yaml::from_value::<Vec<String>>) {
            Some(Ok(endpoints)) if !endpoints.is_empty() => endpoints,
            _ => {
                self.invalid("etcd.external.endpoints", text!("a list of URLs"));
                return;
            }
        };
        match read {
            None => self.use_local_members(etcd, &endpoints, text!("a lab cannot reach other hosts")),
            Some(read) if self.lacks_all_etcd_certificates(read) => {
                self.use_local_members(etcd, &endpoints, text!("its certificates are not on this computer"));
            }
            Some(read) => {
                let ca = self.certificate_file("caFile", read);
                let cert = self.certificate_file("certFile", read);
                let key = self.certificate_file("keyFile", read);
                self.validate_tls_fields(&endpoints);
                etcd.external = Some(ExternalEtcd { endpoints, ca, cert, key });
            }
        }
    }

    /// Replaces an external etcd that cannot be used by as many local members, with a warning.
    fn use_local_members(&mut self, etcd: &mut EtcdSpec, endpoints: &[String], why: Text) {
        let members = endpoints.len();
        let endpoints = endpoints.join(", ");
        self.warnings.push(text!(
            "etcd.external: {why}, so labkit runs {members} etcd members of its own in place of {endpoints}"
        ));
        etcd.members = u8::try_from(members).unwrap_or(u8::MAX);
    }

    /// Reports certificate fields that do not fit each other or the endpoints.
    fn validate_tls_fields(&mut self, endpoints: &[String]) {
        // An empty name counts as missing.
        let is_set = |name: &str| {
            self.at(&format!("etcd.external.{name}")).is_some_and(|named| named.as_str() != Some(""))
        };
        if is_set("certFile") != is_set("keyFile") {
            self.problems.push(text!("etcd.external: certFile and keyFile must be set together"));
        } else if is_set("certFile") && !is_set("caFile") {
            self.problems.push(text!("etcd.external: certFile and keyFile require caFile"));
        } else if is_set("caFile")
            && let Some(plain) = endpoints.iter().find(|url| !url.starts_with("https://"))
        {
            self.problems
                .push(text!("etcd.external.endpoints: {plain:?} must use https if certificates are set"));
        }
    }

    /// Returns the content of the file that a field of `etcd.external` names.
    fn certificate_file(
        &mut self,
        field: &str,
        read: &dyn Fn(&Path) -> std::io::Result<String>,
    ) -> Option<String> {
        let path = format!("etcd.external.{field}");
        let file = self.text(&path)?;
        if !Path::new(&file).is_absolute() {
            self.invalid(&path, text!("an absolute path"));
            return None;
        }
        match read(Path::new(&file)) {
            Ok(content) => Some(content),
            Err(error) => {
                self.problems.push(Text::plain(format!("{path}: {file}: {error}")));
                None
            }
        }
    }

    /// Whether the file names certificates for the external etcd and none of them exists. This is typical of an example
    /// copied from a textbook.
    fn lacks_all_etcd_certificates(&self, read: impl Fn(&Path) -> std::io::Result<String>) -> bool {
        let named = ["caFile", "certFile", "keyFile"].map(|name| self.at(&format!("etcd.external.{name}")));
        let mut files =
            named.iter().flatten().filter_map(Value::as_str).filter(|file| !file.is_empty()).peekable();
        let is_missing = |file: &str| {
            Path::new(file).is_absolute()
                && read(Path::new(file)).is_err_and(|error| error.kind() == std::io::ErrorKind::NotFound)
        };
        files.peek().is_some() && files.all(is_missing)
    }
}
