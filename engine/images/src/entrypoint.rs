//! Decides what a container's first process is: a command that the shell runs, or the image's own program. Pure.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use labkit_shell::{Files, Program, program_fn};

use crate::catalogue::{AddOn, Contents, Exits, Image, OnSigterm};
use crate::declared::Declared;
use crate::programs::{self, kubectl};
use crate::uses::Uses;

/// Usual programs that the shell does not have: those that end, and those that run until they are stopped.
const TOOLS: &[&str] = &["apk", "apt", "apt-get", "free", "gzip", "md5sum", "netstat", "sync", "unzip", "vi"];
const SERVERS: &[&str] = &["crond", "httpd", "ncat", "telnetd", "top"];

/// What a pod says about a container's first process.
#[derive(Debug, Default)]
pub struct Launch {
    pub command: Vec<String>,
    pub arguments: Vec<String>,
    pub environment: Arc<BTreeMap<String, String>>,
    pub stdin: bool,
    /// The pod's address.
    pub address: Option<Ipv4Addr>,
    /// Ports that the container or its probes name.
    pub ports: Vec<u16>,
}

/// The first process of one container.
#[derive(Debug, Clone)]
pub struct Entrypoint {
    /// Command and arguments. If there are none, the image's own program runs.
    pub command: Vec<String>,
    /// Whether `command` replaces the image's entrypoint, so that it must be a program.
    pub replaces_entrypoint: bool,
    /// The image's own program.
    pub program: Arc<dyn Program>,
    /// The name of a program of the crate `cluster` that runs instead. The ports of `program` are open, too.
    pub cluster_program: Option<&'static str>,
    /// Whether the image's own program exits on SIGTERM.
    pub handles_sigterm: bool,
    pub uses: Uses,
    /// Path, content and mode of the files that the program needs.
    pub(crate) files: &'static [(&'static str, &'static str, u32)],
    contents: Option<&'static Contents>,
}

/// A program of an image that the shell does not have.
pub enum ImageProgram {
    /// The image's own program.
    Own,
    /// A program that only says that it is not simulated.
    Tool(Arc<dyn Program>),
}

impl Entrypoint {
    /// With an open stdin, a shell image's shell reads commands from it.
    pub fn new(image: &Image, launch: &Launch) -> Entrypoint {
        let mut command = [&launch.command[..], &launch.arguments[..]].concat();
        let is_shell = image.exits == Some(Exits::default());
        if command.is_empty() && is_shell && launch.stdin {
            command.push("sh".to_owned());
        }
        let name = image.contents.and_then(|contents| contents.entrypoint.as_deref());
        let start = name.and_then(programs::find);
        let mut entrypoint = Entrypoint {
            replaces_entrypoint: !launch.command.is_empty() || is_shell,
            program: Arc::new(Declared::new(image, &launch.ports)),
            cluster_program: image.runs.map(AddOn::name).or(name.filter(|_| start.is_none())),
            handles_sigterm: image.on_sigterm == OnSigterm::Exits,
            uses: stress_usage(&command).unwrap_or(image.uses),
            command,
            files: &[],
            contents: image.contents,
        };
        if let Some(start) = start {
            start(&mut entrypoint, launch);
        }
        entrypoint
    }

    /// Finds a program that the shell does not have. Returns `None` if the image does not contain it either.
    pub fn find(&self, word: &str) -> Option<ImageProgram> {
        let name = word.rsplit('/').next().unwrap_or_default();
        match self.contents {
            Some(contents) if contents.programs.iter().any(|own| own == name) => Some(ImageProgram::Own),
            _ if TOOLS.contains(&name) || SERVERS.contains(&name) => {
                Some(ImageProgram::Tool(not_simulated(SERVERS.contains(&name))))
            }
            Some(_) => None,
            None if name == kubectl::NAME => Some(ImageProgram::Tool(kubectl::in_unknown_image())),
            None => (!name.is_empty()).then_some(ImageProgram::Own),
        }
    }

    /// Returns the names of the programs of the crate `cluster` that the image has in `/bin`.
    pub fn tools(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.contents.into_iter().flat_map(|contents| &contents.tools).map(String::as_str)
    }

    /// Adds the image's files to a new file system.
    pub fn add_files(&self, files: &Files, now: Timestamp) {
        let has_bash = self.contents.is_none_or(|contents| contents.programs.iter().any(|own| own == "bash"));
        let bash = has_bash.then_some(("/bin/bash", "exec sh \"$@\"\n", 0o755));
        for (path, content, mode) in bash.iter().chain(self.files) {
            files.seed(path, content.as_bytes(), now);
            files.set_mode(path, *mode).expect("the file is there");
        }
        if let Some(site) = self.contents.and_then(|contents| contents.site.as_ref()) {
            files.make_directories(&site.root, now).expect("an empty file system has space");
            files.seed(&format!("{}/index.html", site.root), site.index.as_bytes(), now);
        }
    }
}

fn not_simulated(is_server: bool) -> Arc<dyn Program> {
    program_fn(is_server, |is_server, call| {
        Box::pin(async move {
            call.context.log(format!("{}: labkit does not simulate this program", call.words[0]));
            if *is_server {
                return std::future::pending().await;
            }
            tokio::time::sleep(Duration::ZERO).await;
            Ok(0)
        })
    })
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

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::{Catalogue, ImageName};

    pub fn of(image: &str, command: &[&str], arguments: &[&str], stdin: bool) -> Entrypoint {
        let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect::<Vec<_>>();
        let image = Catalogue::builtin().find(&ImageName::parse(image).unwrap()).into_owned();
        let (command, arguments) = (owned(command), owned(arguments));
        Entrypoint::new(&image, &Launch { command, arguments, stdin, ports: vec![8080], ..Launch::default() })
    }

    pub fn ports(entrypoint: &Entrypoint) -> Vec<u16> {
        entrypoint.program.ports(Duration::ZERO).iter().map(|port| port.number).collect()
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
    fn kubectl_is_the_entrypoint_of_images_with_its_name() {
        for image in ["bitnami/kubectl:1.33", "rancher/kubectl:v1.34.1", "registry.example/k8s-kubectl"] {
            assert_eq!(of(image, &[], &["get", "pods"], false).command, ["kubectl", "get", "pods"]);
            assert_eq!(of(image, &["sleep"], &["1"], false).command, ["sleep", "1"]);
        }
        assert_eq!(of("alpine/k8s:1.34.1", &[], &[], false).tools().collect::<Vec<_>>(), ["kubectl"]);
    }

    #[test]
    fn an_unknown_image_serves_the_ports_that_its_pod_names() {
        let ports = |image: &str| ports(&of(image, &[], &[], false));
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
        let find = |image: &str, name: &str| of(image, &[], &[], false).find(name);
        assert!(matches!(find("nginx", "/usr/sbin/nginx"), Some(ImageProgram::Own)));
        assert!(find("nginx", "slep").is_none());
        assert!(matches!(find("busybox", "crond"), Some(ImageProgram::Tool(_))));
        assert!(matches!(find("busybox", "free"), Some(ImageProgram::Tool(_))));
        assert!(matches!(find("registry.example/shop:1", "./shop"), Some(ImageProgram::Own)));
    }
}
