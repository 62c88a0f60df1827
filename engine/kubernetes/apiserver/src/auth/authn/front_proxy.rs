//! `--requestheader-*`: a proxy with a trusted certificate names the user in headers. Counterparts:
//! `authentication/request/headerrequest`, `pkg/controlplane/controller/clusterauthenticationtrust`.

use http::{HeaderMap, HeaderName};
use jiff::Timestamp;
use labkit_api::UserInfo;
use serde_json::{Value, json};
use x509_parser::pem::Pem;

use super::client_certificate::{ClientAuthorities, ClientCertificate};
use super::{decode_extra_key, header_values};

/// The usual headers. They are removed from every request, whatever the flags say.
const STANDARD_HEADERS: [&str; 3] = ["x-remote-user", UID_HEADER, "x-remote-group"];
const STANDARD_EXTRA_PREFIX: &str = "x-remote-extra-";
const UID_HEADER: &str = "x-remote-uid";

/// Settings from the flags. Without authorities, no proxy is trusted.
#[derive(Debug, Clone, Default)]
pub(crate) struct FrontProxy {
    authorities: Option<ClientAuthorities>,
    authorities_pem: String,
    /// Common names of the proxies. If it is empty, all names are allowed.
    allowed_names: Vec<String>,
    username_headers: Vec<String>,
    uid_headers: Vec<String>,
    group_headers: Vec<String>,
    extra_prefixes: Vec<String>,
}

impl FrontProxy {
    /// Sets `--requestheader-NAME`. Returns `None` for an unknown flag.
    pub fn set(&mut self, name: &str, value: &str) -> Option<Result<(), String>> {
        let list = match name {
            "client-ca-file" => {
                value.clone_into(&mut self.authorities_pem);
                let parsed = (!value.is_empty()).then(|| ClientAuthorities::parse(value)).transpose();
                return Some(parsed.map(|authorities| self.authorities = authorities));
            }
            "allowed-names" => &mut self.allowed_names,
            "username-headers" => &mut self.username_headers,
            "uid-headers" => &mut self.uid_headers,
            "group-headers" => &mut self.group_headers,
            "extra-headers-prefix" => &mut self.extra_prefixes,
            _ => return None,
        };
        if value.is_empty() {
            return Some(Ok(()));
        }
        *list = value.split(',').map(|item| item.trim().to_owned()).collect();
        if list.iter().any(String::is_empty) {
            return Some(Err(format!("empty value in \"requestheader-{name}\"")));
        }
        if name == "uid-headers" && !list.iter().any(|header| header.eq_ignore_ascii_case(UID_HEADER)) {
            let why = "--requestheader-uid-headers is set without specifying the standard X-Remote-Uid header - \
                       API aggregation will not work";
            return Some(Err(why.to_owned()));
        }
        Some(Ok(()))
    }

    /// Fails if every user with a certificate of these authorities could act as a proxy.
    pub fn check_overlap(&self, client_ca_pem: &str) -> Result<(), String> {
        let certificates = |pem: &str| -> Vec<Vec<u8>> {
            Pem::iter_from_buffer(pem.as_bytes()).map_while(Result::ok).map(|block| block.contents).collect()
        };
        let own = certificates(&self.authorities_pem);
        if own.is_empty() || !self.allowed_names.is_empty() {
            return Ok(());
        }
        if certificates(client_ca_pem).iter().any(|certificate| own.contains(certificate)) {
            let why = "--requestheader-client-ca-file and --client-ca-file contain overlapping certificates; \
                       --requestheader-allowed-names must be specified";
            return Err(why.to_owned());
        }
        Ok(())
    }

    /// Returns the user in the headers, or `None` if they name none. Fails if the certificate is not a proxy's.
    pub fn authenticate(
        &self,
        certificate: &ClientCertificate,
        headers: &HeaderMap,
        now: Timestamp,
    ) -> Result<Option<UserInfo>, String> {
        let Some(authorities) = &self.authorities else { return Ok(None) };
        let values = |names: &[String]| -> Vec<String> {
            let values = names.iter().flat_map(|name| header_values(headers, name));
            values.filter(|value| !value.is_empty()).collect()
        };
        let first = |names: &[String]| {
            let mut values = names.iter().filter_map(|name| header_values(headers, name).into_iter().next());
            values.find(|value| !value.is_empty())
        };
        let Some(name) = first(&self.username_headers) else { return Ok(None) };
        certificate.verify(authorities, now)?;
        let proxy = certificate.common_name();
        if !self.allowed_names.is_empty() && !self.allowed_names.iter().any(|allowed| allowed == proxy) {
            return Err(format!("x509: subject with cn={proxy} is not in the allowed list"));
        }
        let (uid, groups) = (first(&self.uid_headers).unwrap_or_default(), values(&self.group_headers));
        let mut user = UserInfo { name, uid, groups, ..UserInfo::default() };
        for header in headers.keys().map(HeaderName::as_str) {
            if let Some(key) = self.extra_key(header) {
                user.extra.entry(decode_extra_key(key)).or_default().extend(header_values(headers, header));
            }
        }
        Ok(Some(user))
    }

    /// Whether a proxy describes users with this header. The name is in lower case.
    pub fn has_header(&self, name: &str) -> bool {
        let mut configured = self.username_headers.iter().chain(&self.uid_headers).chain(&self.group_headers);
        STANDARD_HEADERS.contains(&name)
            || name.starts_with(STANDARD_EXTRA_PREFIX)
            || configured.any(|header| header.eq_ignore_ascii_case(name))
            || self.extra_key(name).is_some()
    }

    fn extra_key<'a>(&self, header: &'a str) -> Option<&'a str> {
        self.extra_prefixes.iter().find_map(|prefix| {
            let (start, key) = header.split_at_checked(prefix.len())?;
            start.eq_ignore_ascii_case(prefix).then_some(key)
        })
    }

    /// Returns the data of the config map `extension-apiserver-authentication`, from which aggregated servers learn
    /// the trusted proxies. Returns `None` if no proxy is trusted.
    pub fn published_settings(&self, client_ca_pem: &str) -> Option<Value> {
        self.authorities.as_ref()?;
        let mut data = json!({"requestheader-client-ca-file": self.authorities_pem});
        for (name, list) in [
            ("allowed-names", &self.allowed_names),
            ("username-headers", &self.username_headers),
            ("uid-headers", &self.uid_headers),
            ("group-headers", &self.group_headers),
            ("extra-headers-prefix", &self.extra_prefixes),
        ] {
            if name != "uid-headers" || !list.is_empty() {
                data[format!("requestheader-{name}")] = json!(json!(list).to_string());
            }
        }
        if !client_ca_pem.is_empty() {
            data["client-ca-file"] = json!(client_ca_pem);
        }
        Some(data)
    }
}
