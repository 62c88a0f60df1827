//! The configuration of CoreDNS: servers with their zones and plugins. Pure.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::time::Duration;

use labkit_api::duration::parse_duration;

use super::hosts::Hosts;
use super::rewrite::Rewrite;
use super::syntax::{self, Line};
use super::zones::{Zones, seconds};

/// The Corefile of a cluster that kubeadm created.
pub const KUBEADM_COREFILE: &str = "\
.:53 {
    errors
    health {
       lameduck 5s
    }
    ready
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       pods insecure
       fallthrough in-addr.arpa ip6.arpa
       ttl 30
    }
    prometheus :9153
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30 {
       disable success cluster.local
       disable denial cluster.local
    }
    loop
    reload
    loadbalance
}
";

const PORT: u16 = 53;
/// Plugins that CoreDNS has and labkit does not.
const OTHER_PLUGINS: &str = "acl any auto autopath azure bind bufsize cancel chaos clouddns debug dns64 dnssec dnstap \
    erratic etcd file geoip grpc header import k8s_external local metadata minimal multisocket nsid pprof root route53 \
    secondary sign template timeouts tls trace transfer tsig view whoami";

#[derive(Debug, Clone, Default)]
pub(super) struct Corefile {
    pub servers: Vec<Server>,
    /// How often the file is read again, if at all.
    pub reload: Option<Duration>,
    /// The settings that have no effect in labkit.
    pub warnings: Vec<String>,
}

/// The plugins for one zone on one port.
#[derive(Debug, Clone, Default)]
pub(super) struct Server {
    /// Without the final dot. The root is empty.
    pub zone: String,
    pub port: u16,
    pub logs_errors: bool,
    pub log: Option<Zones>,
    pub balances: bool,
    pub cache: Option<Cache>,
    pub rewrites: Vec<Rewrite>,
    pub hosts: Option<Hosts>,
    pub kubernetes: Option<Kubernetes>,
    pub detects_loops: bool,
    pub forwards: Vec<Forward>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Cache {
    pub ttl_max: u32,
    pub zones: Zones,
    /// Zones whose records are not kept, and zones whose missing names are not.
    pub no_success: Zones,
    pub no_denial: Zones,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Kubernetes {
    pub zones: Zones,
    /// Whether names such as `10-244-1-2.default.pod` exist.
    pub has_pods: bool,
    pub fallthrough: Zones,
    pub ttl: u32,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Forward {
    pub zones: Zones,
    pub except: Zones,
    pub upstreams: Vec<SocketAddrV4>,
    pub concurrent_max: Option<u32>,
}

/// Reads a file of the container. The error is the reason.
pub(super) type ReadFile<'a> = &'a dyn Fn(&str) -> Result<String, String>;

impl Corefile {
    /// Parses the text of the file at `path`. The errors are CoreDNS'.
    pub fn parse(path: &str, text: &str, read: ReadFile<'_>) -> Result<Corefile, String> {
        let (mut corefile, blocks) = (Corefile::default(), syntax::parse(path, text)?);
        for block in &blocks {
            for key in [&block.name].into_iter().chain(&block.arguments) {
                let mut server = Server::at(block, key)?;
                if corefile
                    .servers
                    .iter()
                    .any(|other| (&other.zone, other.port) == (&server.zone, server.port))
                {
                    return Err(format!("cannot serve dns://{} - it is already defined", server.address()));
                }
                for line in &block.block {
                    corefile.add_plugin(&mut server, line, read)?;
                }
                corefile.servers.push(server);
            }
        }
        for name in ["health", "ready"] {
            if !blocks.iter().flat_map(|block| &block.block).any(|line| line.name == name) {
                corefile.warnings.push(format!("the probes succeed even without the plugin '{name}'"));
            }
        }
        if corefile.servers.is_empty() {
            return Err(format!("{path}: labkit needs at least one server block"));
        }
        Ok(corefile)
    }

    fn add_plugin(&mut self, server: &mut Server, line: &Line, read: ReadFile<'_>) -> Result<(), String> {
        let own = Zones::of(&[&server.zone]);
        let arguments = line.arguments();
        let in_plugin = |error: String| format!("plugin/{}: {error}", line.name);
        let once = || in_plugin("this plugin can only be used once per Server Block".to_owned());
        match (line.name.as_str(), arguments.as_slice(), line.block.as_slice()) {
            ("errors", [], []) => server.logs_errors = true,
            ("loop", [], []) => server.detects_loops = true,
            ("loadbalance", [] | ["round_robin"], []) => server.balances = true,
            ("log", names, []) if !names.iter().any(|name| name.contains('{')) => {
                server.log = Some(Zones::or(names, &own));
            }
            ("reload", [], []) => self.reload = Some(Duration::from_secs(30)),
            ("reload", [interval], []) => {
                let interval = parse_duration(interval).map_err(in_plugin)?;
                if interval < Duration::from_secs(2) {
                    return Err(in_plugin("interval value must be greater or equal to 2s".to_owned()));
                }
                self.reload = Some(interval);
            }
            ("health", [] | [":8080"], [])
            | ("ready", [] | [":8181"], [])
            | ("prometheus", [":9153"], []) => {}
            ("health", [] | [":8080"], [one]) if one.name == "lameduck" && one.arguments == ["5s"] => {}
            ("health" | "ready" | "prometheus", ..) => {
                self.warnings.push(format!("{}: the settings of '{}' have no effect", line.place, line.name));
            }
            ("cache", ..) => server.cache = Some(cache(line, &own).map_err(in_plugin)?),
            ("rewrite", ..) => server.rewrites.push(Rewrite::parse(line).map_err(in_plugin)?),
            ("hosts", ..) if server.hosts.is_some() => return Err(once()),
            ("hosts", ..) => {
                server.hosts = Some(Hosts::parse(line, &own, &mut self.warnings).map_err(in_plugin)?)
            }
            ("kubernetes", ..) if server.kubernetes.is_some() => return Err(once()),
            ("kubernetes", ..) => server.kubernetes = Some(kubernetes(line, &own).map_err(in_plugin)?),
            ("forward", ..) => server.forwards.push(forward(line, read).map_err(in_plugin)?),
            ("errors" | "loop" | "loadbalance" | "log" | "reload", _, block) => {
                return Err(in_plugin(block.first().unwrap_or(line).unsupported()));
            }
            (name, ..) if OTHER_PLUGINS.split(' ').any(|other| other == name) => {
                return Err(line.unsupported());
            }
            (name, ..) => return Err(line.error(&format!("Unknown directive '{name}'"))),
        }
        Ok(())
    }
}

impl Server {
    /// Creates the server of a key such as `cluster.local:53`.
    fn at(line: &Line, key: &str) -> Result<Server, String> {
        let key = key.trim_start_matches("dns://").trim_end_matches(',');
        if key.contains(['/', '(']) {
            return Err(line.unsupported());
        }
        let (zone, port) = match key.rsplit_once(':') {
            None => (key, PORT),
            Some((zone, port)) => {
                (zone, port.parse().map_err(|_| line.error(&format!("invalid port '{port}'")))?)
            }
        };
        Ok(Server { zone: zone.trim_end_matches('.').to_ascii_lowercase(), port, ..Server::default() })
    }

    pub fn address(&self) -> String {
        format!("{}.:{}", self.zone, self.port)
    }
}

fn cache(line: &Line, own: &Zones) -> Result<Cache, String> {
    let arguments = line.arguments();
    let ttl = arguments.first().and_then(|text| text.parse::<i64>().ok());
    let zones = Zones::or(&arguments[usize::from(ttl.is_some())..], own);
    let ttl = ttl.unwrap_or(3600);
    let ttl_max = u32::try_from(ttl).ok().filter(|ttl| *ttl > 0);
    let ttl_max = ttl_max.ok_or_else(|| format!("cache TTL can not be zero or negative: {ttl}"))?;
    let mut cache = Cache { ttl_max, zones, ..Cache::default() };
    for property in &line.block {
        match (property.name.as_str(), property.arguments().as_slice()) {
            ("disable", ["success", zones @ ..]) => cache.no_success = Zones::or_all(zones),
            ("disable", ["denial", zones @ ..]) => cache.no_denial = Zones::or_all(zones),
            _ => return Err(property.unsupported()),
        }
    }
    Ok(cache)
}

fn kubernetes(line: &Line, own: &Zones) -> Result<Kubernetes, String> {
    if line.arguments.iter().any(|zone| zone.contains('/')) {
        return Err(line.unsupported());
    }
    let mut plugin = Kubernetes { zones: Zones::or(&line.arguments(), own), ttl: 5, ..Kubernetes::default() };
    if plugin.zones.first_forward().is_none() {
        return Err("non-reverse zone name must be used".to_owned());
    }
    for property in &line.block {
        match (property.name.as_str(), property.arguments().as_slice()) {
            ("pods", [mode @ ("insecure" | "disabled")]) => plugin.has_pods = *mode == "insecure",
            ("pods", [mode]) if *mode != "verified" => {
                return Err(format!(
                    "wrong value for pods: {mode},  must be one of: disabled, verified, insecure"
                ));
            }
            ("fallthrough", zones) => plugin.fallthrough = Zones::or_all(zones),
            ("ttl", _) => plugin.ttl = seconds(property, 0..=3600)?,
            (
                "pods" | "endpoint" | "endpoint_pod_names" | "ignore" | "kubeconfig" | "labels"
                | "namespaces" | "namespace_labels" | "noendpoints" | "tls",
                _,
            ) => return Err(property.unsupported()),
            (name, _) => return Err(property.error(&format!("unknown property '{name}'"))),
        }
    }
    Ok(plugin)
}

fn forward(line: &Line, read: ReadFile<'_>) -> Result<Forward, String> {
    let arguments = line.arguments();
    let [zone, targets @ ..] = arguments.as_slice() else { return Err(line.argument_error()) };
    if targets.is_empty() {
        return Err(line.argument_error());
    }
    let mut plugin = Forward { zones: Zones::of(&[zone]), ..Forward::default() };
    let address = |text: &str| {
        let with_port = text.parse::<Ipv4Addr>().map(|address| SocketAddrV4::new(address, PORT));
        with_port.or_else(|_| text.parse()).ok()
    };
    for target in targets.iter().map(|target| target.trim_start_matches("dns://")) {
        if target.contains("://") {
            return Err(line.unsupported());
        } else if let Some(upstream) = address(target) {
            plugin.upstreams.push(upstream);
        } else {
            let file = read(target).map_err(|_| format!("not an IP address or file: {target:?}"))?;
            let named = file.lines().filter_map(|line| line.strip_prefix("nameserver"));
            plugin.upstreams.extend(named.filter_map(|text| address(text.trim())));
        }
    }
    if plugin.upstreams.is_empty() {
        return Err("no nameservers found".to_owned());
    }
    for property in &line.block {
        match (property.name.as_str(), property.arguments().as_slice()) {
            ("except", zones @ [_, ..]) => plugin.except = Zones::of(zones),
            ("max_concurrent", [count]) => {
                plugin.concurrent_max = Some(count.parse().map_err(|_| property.argument_error())?);
            }
            // Upstreams are always tried in their order, over UDP.
            ("policy", ["sequential"]) | ("prefer_udp", []) => {}
            _ => return Err(property.unsupported()),
        }
    }
    plugin.concurrent_max = plugin.concurrent_max.filter(|count| *count > 0);
    Ok(plugin)
}
