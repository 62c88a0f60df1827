//! The modes of kube-proxy, and the flag that selects one.

use std::collections::BTreeMap;

use labkit_api::FlagError;

/// The facility of the kernel that kube-proxy writes its rules to.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ProxyMode {
    #[default]
    Iptables,
    Ipvs,
    Nftables,
}

impl ProxyMode {
    /// Parses the name of a mode. The error is kube-proxy's.
    pub fn parse(name: &str) -> Result<ProxyMode, String> {
        match name {
            "" | "iptables" => Ok(ProxyMode::Iptables),
            "ipvs" => Ok(ProxyMode::Ipvs),
            "nftables" => Ok(ProxyMode::Nftables),
            _ => Err(format!(
                "KubeProxyConfiguration.Mode.ProxyMode: Invalid value: {name:?}: must be iptables, ipvs, nftables or \
                 blank (blank means the best-available proxy [currently iptables])"
            )),
        }
    }

    /// Parses the flags of kube-proxy, which are named without the dashes.
    pub fn from_flags(flags: &BTreeMap<String, String>) -> Result<ProxyMode, FlagError> {
        match flags.keys().find(|name| *name != "proxy-mode") {
            Some(name) => Err(FlagError::Unknown(name.clone())),
            None => ProxyMode::parse(flags.get("proxy-mode").map_or("", String::as_str))
                .map_err(FlagError::Invalid),
        }
    }
}
