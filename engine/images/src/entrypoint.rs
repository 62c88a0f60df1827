//! Decides what a container's first process does: a command that the simulated shell runs, or the image's own program.
//! Pure.

use std::time::Duration;

use crate::catalogue::{
    Exits, GeneratedLog, HttpService, Image, OnSigterm, OtherPaths, OwnProgram, TokenCheck, UdpServer,
    agnhost,
};
use crate::components::PodProgram;
use crate::components::SystemProgram;
use crate::uses::Uses;

/// A container's first process.
#[derive(Debug, Clone, PartialEq)]
pub struct Program {
    /// Command and arguments. If there are none, the image's own program runs.
    pub command: Vec<String>,
    /// Whether `command` replaces the image's entrypoint, so that it must be a program.
    pub replaces_entrypoint: bool,
    pub image: ImageProgram,
    pub uses: Uses,
}

/// The image's own program.
#[derive(Debug, Clone, PartialEq)]
pub struct ImageProgram {
    /// Lines that it prints when it starts.
    pub logs: Vec<String>,
    /// Lines that it prints while it runs. Then it ends.
    pub generated_log: Option<GeneratedLog>,
    pub replica_of: Option<String>,
    pub token_check: Option<TokenCheck>,
    /// When and how it ends by itself.
    pub exits: Option<Exits>,
    pub serves: Vec<HttpService>,
    pub udp: Option<UdpServer>,
    pub on_sigterm: OnSigterm,
    /// The server of labkit that the image runs.
    pub runs: Option<OwnProgram>,
    /// Directory whose files the program serves.
    pub document_root: Option<&'static str>,
    /// Names of the image's programs, or `None` if any name may be one.
    programs: Option<&'static [&'static str]>,
}

/// A program that the simulated shell does not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OtherProgram {
    /// The image's own program.
    OfImage,
    /// A usual program of Linux images, and how long it takes. It has no effect.
    Tool(Duration),
}

/// Usual programs that the simulated shell does not have: those that end, and those that run until they are stopped.
const TOOLS: &[&str] =
    &["apk", "apt", "apt-get", "diff", "free", "gzip", "md5sum", "netstat", "sync", "unzip", "vi"];
const SERVERS: &[&str] = &["crond", "httpd", "ncat", "telnetd", "top", "watch"];
/// A program that runs until it is stopped: 100 years.
pub const FOREVER: Duration = Duration::from_secs(100 * 365 * 24 * 3600);

/// What a pod's spec says about a container's first process.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ProgramRequest {
    pub command: Vec<String>,
    pub arguments: Vec<String>,
    pub stdin: bool,
    /// Ports that the container or its probes name.
    pub ports: Vec<u16>,
    /// Names of the variables that declare ports of `agnhost porter`, such as `SERVE_PORT_80`.
    pub served: Vec<String>,
    pub has_host_network: bool,
}

/// Returns the first process of a container. With an open stdin, a shell image's shell reads commands from it.
pub fn program(image: &Image, request: &ProgramRequest) -> Program {
    let of_agnhost = agnhost::with_subcommand(image, request);
    let (image, request) = of_agnhost.as_ref().map_or((image, request), |(image, request)| (image, request));
    let ProgramRequest { command, arguments, stdin, ports, .. } = request;
    let mut words: Vec<String> = command.iter().chain(arguments).cloned().collect();
    let is_shell = image.exits.as_ref().is_some_and(|exits| *exits == Exits::default());
    if words.is_empty() && is_shell && *stdin {
        words.push("sh".to_owned());
    }
    let contents = image.contents;
    let runs = match image.runs {
        // Only on the network of a node can etcd be a member of the control plane.
        Some(OwnProgram::System(SystemProgram::Etcd)) if !request.has_host_network => {
            Some(OwnProgram::InPod(PodProgram::Etcd))
        }
        runs => runs,
    };
    Program {
        replaces_entrypoint: !command.is_empty() || is_shell,
        image: ImageProgram {
            logs: image.logs.clone(),
            generated_log: image.generated_log.clone(),
            replica_of: image.replica_of.clone(),
            token_check: image.token_check.clone(),
            exits: image.exits.clone(),
            serves: if image.serves_named_ports { any_service(ports) } else { image.serves.clone() },
            udp: image.udp,
            on_sigterm: image.on_sigterm,
            runs,
            document_root: contents.and_then(|contents| contents.document_root),
            programs: contents.map(|contents| contents.programs),
        },
        uses: stress_usage(&words).unwrap_or(image.uses),
        command: words,
    }
}

/// Returns the resources that the program `stress` uses: `--cpu 2`, `--vm 1 --vm-bytes 250M`.
fn stress_usage(words: &[String]) -> Option<Uses> {
    let is_stress = |word: &String| matches!(word.rsplit('/').next(), Some("stress" | "stress-ng"));
    let start = words.iter().position(is_stress)?;
    let value = |long: &str, short: &str| {
        let at = words[start..].iter().position(|word| word == long || word == short)?;
        words.get(start + at + 1).map(String::as_str)
    };
    let number = |text: &str| text.parse::<i64>().ok();
    let bytes = |text: &str| {
        let unit = text.trim_start_matches(|letter: char| letter.is_ascii_digit());
        let shift = ["", "K", "M", "G"].iter().position(|known| known.eq_ignore_ascii_case(unit))?;
        number(&text[..text.len() - unit.len()])?.checked_mul(1 << (10 * shift))
    };
    let cpus = value("--cpu", "-c").and_then(number).unwrap_or_default();
    let workers = value("--vm", "-m").and_then(number).unwrap_or_default();
    let per_worker = value("--vm-bytes", "").and_then(bytes).unwrap_or(256 << 20);
    Some(Uses::new((cpus + workers).max(0).saturating_mul(1000), workers.max(0).saturating_mul(per_worker)))
}

fn any_service(ports: &[u16]) -> Vec<HttpService> {
    let service =
        |port: &u16| HttpService { port: *port, other_paths: OtherPaths::Succeed, ..HttpService::default() };
    ports.iter().map(service).collect()
}

impl Program {
    /// Returns the value of a flag of the command: `--name=value` or `--name value`.
    pub fn flag(&self, name: &str) -> Option<&str> {
        self.command.iter().enumerate().rev().find_map(|(index, word)| {
            match word.strip_prefix("--")?.strip_prefix(name)? {
                "" => self.command.get(index + 1).map(String::as_str),
                rest => rest.strip_prefix('='),
            }
        })
    }
}

impl ImageProgram {
    pub fn has_agnhost(&self) -> bool {
        self.programs.is_some_and(|own| own.contains(&agnhost::PROGRAM))
    }

    pub fn has_bash(&self) -> bool {
        self.programs.is_none_or(|own| own.contains(&"bash"))
    }

    /// Finds a program that the simulated shell does not have. Returns `None` if the image does not contain it either.
    pub fn find(&self, name: &str) -> Option<OtherProgram> {
        let name = name.rsplit('/').next().unwrap_or_default();
        match self.programs {
            Some(own) if own.contains(&name) => Some(OtherProgram::OfImage),
            _ if TOOLS.contains(&name) => Some(OtherProgram::Tool(Duration::ZERO)),
            _ if SERVERS.contains(&name) => Some(OtherProgram::Tool(FOREVER)),
            Some(_) => None,
            None => (!name.is_empty()).then_some(OtherProgram::OfImage),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalogue::Catalogue;
    use crate::image_name::ImageName;

    fn of(image: &str, command: &[&str], arguments: &[&str], stdin: bool) -> Program {
        let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>();
        let image = Catalogue::builtin().find(&ImageName::parse(image).unwrap()).into_owned();
        let (command, arguments) = (owned(command), owned(arguments));
        program(
            &image,
            &ProgramRequest { command, arguments, stdin, ports: vec![8080], ..ProgramRequest::default() },
        )
    }

    #[test]
    fn the_command_comes_from_the_pod_or_is_a_shell() {
        assert_eq!(of("nginx", &["sleep"], &["30"], false).command, ["sleep", "30"]);
        assert_eq!(of("busybox", &[], &[], true).command, ["sh"]);
        assert_eq!(of("busybox", &[], &[], false).command, [""; 0]);
        assert_eq!(of("nginx", &[], &[], true).command, [""; 0]);
        assert!(!of("nginx", &[], &["x"], false).replaces_entrypoint);
        assert!(of("busybox", &[], &["x"], false).replaces_entrypoint);
    }

    #[test]
    fn an_unknown_image_serves_the_ports_that_its_pod_names() {
        let serves = |image: &str| of(image, &[], &[], false).image.serves;
        let ports = |image: &str| serves(image).iter().map(|service| service.port).collect::<Vec<_>>();
        assert_eq!(
            (ports("nginx"), ports("registry.example/shop:1"), ports("busybox")),
            (vec![80], vec![8080], vec![])
        );
    }

    #[test]
    fn stress_uses_what_its_arguments_say() {
        let uses = |arguments: &[&str]| of("polinux/stress", &["stress"], arguments, false).uses;
        assert_eq!(uses(&["--vm", "1", "--vm-bytes", "250M", "--vm-hang", "1"]), Uses::new(1000, 250 << 20));
        assert_eq!(uses(&["-c", "2"]), Uses::new(2000, 0));
    }

    #[test]
    fn only_known_images_lack_programs() {
        let find = |image: &str, name: &str| of(image, &[], &[], false).image.find(name);
        assert_eq!(find("nginx", "/usr/sbin/nginx"), Some(OtherProgram::OfImage));
        assert_eq!(find("nginx", "slep"), None);
        assert_eq!(find("busybox", "httpd"), Some(OtherProgram::Tool(FOREVER)));
        assert_eq!(find("busybox", "free"), Some(OtherProgram::Tool(Duration::ZERO)));
        assert_eq!(find("registry.example/shop:1", "./shop"), Some(OtherProgram::OfImage));
    }
}
