//! `kubeadm init phase certs`: creates the certificates that a node lacks. Counterpart: `cmd/phases/init/certs.go`.

use std::fmt::Write as _;
use std::net::{IpAddr, Ipv4Addr};

use labkit_api::cidr::parse_v4;
use labkit_flags::{CommandLine, ErrorKind, Flag, FlagSet, Spelling, Syntax};
use labkit_gaps::Gap;
use labkit_node::Machine;
use labkit_pki::{Certificate, Usage};
use labkit_sim::World;

use super::list::{AUTHORITIES, CERTIFICATES, NodeNames, PKI, authority, contents};
use super::renewal::load_authority;

const ADDRESS: &str = "apiserver-advertise-address";
const NAMES: &str = "apiserver-cert-extra-sans";
const RANGE: &str = "service-cidr";

/// Runs the phase that the arguments name, and appends kubeadm's messages to `stdout`.
pub(in crate::control_plane) fn create_missing(
    world: &World,
    machine: &Machine,
    arguments: &[String],
    stdout: &mut String,
) -> Result<(), String> {
    let options = parse(arguments)?;
    let pairs = || CERTIFICATES.iter().filter_map(|entry| Some((entry, entry.file?)));
    let named: Vec<_> = pairs()
        .filter(|(entry, _)| options.operands == ["all"] || options.operands == [entry.name])
        .collect();
    if named.is_empty() {
        let phases: Vec<&str> = pairs().map(|(entry, _)| entry.name).collect();
        return Err(Gap::only("kubeadm init phase certs", format!("all, {}", phases.join(", "))).message());
    }
    let names = node_names(machine, &options)?;
    let exists = |file: &str| machine.read_file(&format!("{PKI}/{file}")).is_ok();
    let shared = AUTHORITIES.iter().map(|entry| format!("{}.crt", entry.file));
    let mut shared = shared.chain(["sa.key", "sa.pub"].map(str::to_owned));
    if let Some(file) = shared.find(|file| options.operands == ["all"] && !exists(file)) {
        return Err(Gap::feature(format!("creating {PKI}/{file}")).message());
    }
    for (entry, file) in named {
        let issuer = authority(entry.authority).file;
        let read = |file: &str| Certificate::parse(&machine.read_file(&format!("{PKI}/{file}.crt"))?);
        match read(file) {
            Ok(certificate) if certificate.is_signed_by(&read(issuer)?) => {
                let _ = writeln!(stdout, "[certs] Using existing {file} certificate and key on disk");
                continue;
            }
            Ok(_) => return Err(format!("[certs] certificate {file} not signed by CA certificate {issuer}")),
            Err(why) if exists(&format!("{file}.crt")) || exists(&format!("{file}.key")) => {
                return Err(format!("failure loading {file} certificate: {why}"));
            }
            Err(_) => {}
        }
        let mut spec = contents(entry.name, &names);
        let mut seen = std::collections::BTreeSet::new();
        spec.names.retain(|name| seen.insert(name.clone()));
        let leaf = load_authority(world, machine, issuer)?.repeatable(&spec.common_name).issue(&spec);
        machine.write_file(&format!("{PKI}/{file}.key"), &leaf.key_pem)?;
        machine.write_file(&entry.path(), &leaf.cert_pem)?;
        let _ = writeln!(stdout, "[certs] Generating {file:?} certificate and key");
        if spec.usage != Usage::Client {
            let (addresses, hosts): (Vec<String>, Vec<String>) =
                spec.names.into_iter().partition(|name| name.parse::<IpAddr>().is_ok());
            let (hosts, addresses) = (hosts.join(" "), addresses.join(" "));
            let _ = writeln!(
                stdout,
                "[certs] {file} serving cert is signed for DNS names [{hosts}] and IPs [{addresses}]"
            );
        }
    }
    Ok(())
}

fn parse(arguments: &[String]) -> Result<CommandLine, String> {
    let unsupported =
        |flag: &str| Gap::Option { program: "kubeadm".to_owned(), option: flag.to_owned() }.message();
    let flag_set = FlagSet::new(Syntax::Pflag, [ADDRESS, NAMES, RANGE].map(Flag::value));
    flag_set.parse(arguments).map_err(|error| match error.kind {
        ErrorKind::Unknown(Spelling::Letter { letter, .. }) => unsupported(&format!("-{letter}")),
        ErrorKind::Unknown(_) => unsupported(&error.word),
        _ => error.to_string(),
    })
}

/// Returns the names from the flags and their defaults. This phase does not read the cluster's configuration.
fn node_names(machine: &Machine, options: &CommandLine) -> Result<NodeNames, String> {
    let config = machine.config();
    let address = match options.value(ADDRESS).unwrap_or_default() {
        "" | "0.0.0.0" => config.internal_ip,
        text => text
            .parse::<Ipv4Addr>()
            .map_err(|_| format!("couldn't use {text:?} as {ADDRESS:?}, must be ipv4 or ipv6 address"))?,
    };
    let range = options.value(RANGE).unwrap_or("10.96.0.0/12");
    let service = parse_v4(range).and_then(|range| range.hosts().next());
    let service = service.ok_or_else(|| format!("networking.serviceSubnet: Invalid value: {range:?}"))?;
    let more: Vec<String> =
        options.values(NAMES).flat_map(|names| names.split(',')).map(str::to_owned).collect();
    let is_valid = |name: &str| {
        !name.is_empty() && name.chars().all(|own| own.is_ascii_alphanumeric() || ".-:*".contains(own))
    };
    if let Some(name) = more.iter().find(|name| !is_valid(name)) {
        return Err(format!(
            "apiServer.certSANs: Invalid value: {name:?}: altname is not a valid IP address or DNS label"
        ));
    }
    Ok(NodeNames {
        node: config.name.clone(),
        address: address.to_string(),
        service: service.to_string(),
        more,
    })
}
