//! Decides from the spec of a cluster whether a fault can find its target, so that a lab is refused before it runs.

use labkit_text::text;

use super::leader::ELECTED;
use super::{Fault, FaultError};
use crate::boot::targets_besides_etcd;
use crate::control_plane::{AUTHORITIES_IN_USE, CLIENTS, SERVERS};
use crate::spec::ClusterSpec;
use crate::target::Target;

/// The members that etcd has when a fault is injected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EtcdMembers {
    OfSpec,
    /// Members with any name may have been added.
    Unknown,
}

/// The components that a cluster can have.
struct Components<'a> {
    spec: &'a ClusterSpec,
    members: EtcdMembers,
    targets: Vec<Target>,
}

impl Fault {
    /// Fails if the injection cannot succeed in a cluster of this spec, whatever has happened before.
    pub fn validate(&self, spec: &ClusterSpec, members: EtcdMembers) -> Result<(), FaultError> {
        let components = Components::of(spec, members);
        match self {
            Fault::Kill(name)
            | Fault::Pause(name)
            | Fault::FullDisk(name)
            | Fault::ClockSkew { target: name, .. }
            | Fault::StaleCache { target: name, .. } => components.find(name).map(drop),
            Fault::Api(fault) => components.find(&fault.target).map(drop),
            Fault::PowerOff(name) => components.machine("powerOff", name),
            Fault::ShutDown(name) => components.machine("shutDown", name),
            Fault::FullMemory(name) => components.machine("fullMemory", name),
            Fault::PowerLoss(name) => components.member("powerLoss", name),
            Fault::SlowDisk { target: name, .. } => components.member("slowDisk", name),
            Fault::CorruptByte(name) => components.member("corruptByte", name),
            Fault::WipeDisk(name) => components.member("wipeDisk", name),
            Fault::Partition(link) | Fault::Delay { link, .. } | Fault::Drop { link, .. } => {
                components.link(link)
            }
            Fault::ExpireCertificate(name) => {
                components.certificate(name, &[&SERVERS[..], &CLIENTS].concat())
            }
            Fault::SwapAuthority(name) => components.certificate(name, &AUTHORITIES_IN_USE),
            Fault::WrongNames(name) => components.certificate(name, &SERVERS),
        }
    }
}

impl Components<'_> {
    fn of(spec: &ClusterSpec, members: EtcdMembers) -> Components<'_> {
        let member_count = spec.etcd.as_ref().map_or(0, |etcd| etcd.members);
        let mut targets: Vec<Target> =
            (1..=member_count).map(|number| Target::Etcd(format!("etcd{number}"))).collect();
        targets.extend(targets_besides_etcd(spec));
        for (name, program) in &spec.programs {
            let mut components = program.components(name);
            // The name of a program also stands for all of its replicas.
            components.push(format!("program/{name}"));
            components.dedup();
            targets.extend(
                components.into_iter().map(|component| Target::Program { name: name.clone(), component }),
            );
        }
        Components { spec, members, targets }
    }

    /// Returns the component with a name. For a role, it is any of the replicas.
    fn find(&self, name: &str) -> Result<Target, FaultError> {
        let replica = match name.strip_suffix("/leader") {
            Some("etcd") => "etcd1",
            Some(kind) if ELECTED.iter().any(|(elected, _)| *elected == kind) => kind,
            _ => name,
        };
        if let Some(target) = self.targets.iter().find(|target| target.has_name(replica)) {
            return Ok(target.clone());
        }
        match name.split_once('/') {
            Some(("client", client)) => Ok(Target::Client(client.to_owned())),
            Some(("etcd", member)) if self.members == EtcdMembers::Unknown => {
                Ok(Target::Etcd(member.to_owned()))
            }
            _ => {
                let mut known: Vec<String> = self.targets.iter().map(Target::to_string).collect();
                // For the name of a node, only its machine and its components are of interest.
                let is_of_node =
                    |target: &String| target.split_once('/').is_some_and(|(_, node)| node == name);
                if known.iter().any(is_of_node) {
                    known.retain(is_of_node);
                }
                Err(FaultError::UnknownTarget { target: name.to_owned(), known })
            }
        }
    }

    fn machine(&self, verb: &'static str, name: &str) -> Result<(), FaultError> {
        match self.find(name)? {
            Target::Node(_) => Ok(()),
            target => Err(FaultError::WrongKind { verb, wants: text!("a machine (node/...)"), target }),
        }
    }

    fn member(&self, verb: &'static str, name: &str) -> Result<(), FaultError> {
        match self.find(name)? {
            Target::Etcd(_) => Ok(()),
            target => {
                Err(FaultError::WrongKind { verb, wants: text!("a member of the store (etcd/...)"), target })
            }
        }
    }

    fn link(&self, link: &str) -> Result<(), FaultError> {
        if !link.contains('|') {
            return Err(FaultError::BadLink(link.to_owned()));
        }
        let mut names = link.split(['|', ',']).map(str::trim).filter(|name| !name.is_empty());
        names.try_for_each(|name| self.find(name).map(drop))
    }

    fn certificate(&self, name: &str, known: &[&str]) -> Result<(), FaultError> {
        if self.spec.control_plane.is_none() {
            return Err(FaultError::NoCertificates);
        }
        if !known.contains(&name) {
            return Err(FaultError::UnknownCertificate { name: name.to_owned(), known: known.join(", ") });
        }
        Ok(())
    }
}
