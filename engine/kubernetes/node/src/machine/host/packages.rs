//! The Debian packages kubeadm, kubectl and kubelet, and their repository. Their state is in the machine's files, as
//! with dpkg and APT.

use super::super::Machine;
use super::{kubelet_config, kubelet_unit};
use crate::version::Version;

pub(super) const NAMES: [&str; 3] = ["kubeadm", "kubectl", "kubelet"];
const STATUS: &str = "/var/lib/dpkg/status";
const SOURCES: &str = "/etc/apt/sources.list.d";
const LISTS: &str = "/var/lib/apt/lists";
const KEYRING: &str = "/etc/apt/keyrings/kubernetes-apt-keyring.gpg";
/// The address of a repository, up to its minor version.
const REPOSITORY: &str = "https://pkgs.k8s.io/core:/stable:/v1.";

/// An installed package.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Package {
    pub name: &'static str,
    pub version: Version,
    pub is_held: bool,
}

/// A line of a sources file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Source {
    /// The repository of the minor version that this release is the last one of.
    Kubernetes(Version),
    /// The address of any other repository.
    Other(String),
    /// The place of a line that APT cannot read.
    Malformed { path: String, line: usize },
}

/// Returns the version of a package: `1.35.4-1.1`.
pub(super) fn debian_version(version: Version) -> String {
    format!("1.{}.{}-1.1", version.minor, version.patch)
}

/// Returns the address of the repository that has a release.
pub(super) fn repository(version: Version) -> String {
    format!("{REPOSITORY}{}/deb", version.minor)
}

fn list_path(version: Version) -> String {
    format!("{LISTS}/{}_Packages", repository(version).trim_start_matches("https://").replace('/', "_"))
}

/// Returns the value of a field in a paragraph of dpkg's format.
fn field<'a>(paragraph: &'a str, name: &str) -> Option<&'a str> {
    paragraph.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
}

fn version_in(paragraph: &str) -> Option<Version> {
    Version::parse(field(paragraph, "Version")?.split('-').next()?)
}

/// Parses `deb [OPTIONS] ADDRESS SUITE`.
fn parse_source(line: &str) -> Option<Source> {
    let mut rest = line.strip_prefix("deb")?.trim_start();
    if rest.starts_with('[') {
        (_, rest) = rest.split_once(']')?;
    }
    let mut words = rest.split_whitespace();
    let address = words.next()?.trim_end_matches('/');
    words.next()?;
    let minor = address.strip_prefix(REPOSITORY).and_then(|rest| rest.strip_suffix("/deb")?.parse().ok());
    Some(
        minor
            .and_then(Version::latest_of)
            .map_or_else(|| Source::Other(address.to_owned()), Source::Kubernetes),
    )
}

impl Machine {
    /// Installs and holds the packages of the machine's version, as the installation guide of kubeadm does.
    pub fn install_packages(&self) -> Result<(), String> {
        let version = self.config().version;
        self.write_usual_files();
        let source = format!("deb [signed-by={KEYRING}] {}/ /\n", repository(version));
        self.write_file(&format!("{SOURCES}/kubernetes.list"), &source)?;
        self.write_package_lists(Version::latest_of(version.minor).as_slice())?;
        self.write_packages(&NAMES.map(|name| Package { name, version, is_held: true }))
    }

    /// Returns the version of an installed package, such as `kubeadm`.
    pub fn package_version(&self, name: &str) -> Version {
        let package = self.packages().into_iter().find(|package| package.name == name);
        package.map_or(self.config().version, |package| package.version)
    }

    /// Returns the configuration that kubeadm gives to every kubelet, and the path of its file.
    pub fn usual_kubelet_config() -> (&'static str, &'static str) {
        (kubelet_config::DEFAULT, kubelet_config::PATH)
    }

    pub(super) fn packages(&self) -> Vec<Package> {
        let status = self.read_file(STATUS).unwrap_or_default();
        let package = |paragraph: &str| {
            let name = NAMES.into_iter().find(|name| field(paragraph, "Package") == Some(*name))?;
            let is_held = field(paragraph, "Status")?.starts_with("hold");
            Some(Package { name, version: version_in(paragraph)?, is_held })
        };
        status.split("\n\n").filter_map(package).collect()
    }

    /// Records the state of a package.
    pub(super) fn set_package(&self, package: Package) -> Result<(), String> {
        let mut packages = self.packages();
        packages.retain(|other| other.name != package.name);
        packages.push(package);
        packages.sort_by_key(|package| package.name);
        self.write_packages(&packages)
    }

    /// Installs a version of a package. A kubelet that is running keeps its version.
    pub(super) fn unpack(&self, name: &'static str, version: Version) -> Result<(), String> {
        if name == "kubelet" {
            self.write_file(kubelet_unit::PROGRAM, &kubelet_unit::program_file(version))?;
            let files = self.inner.state.lock().host_files.clone();
            files.set_mode(kubelet_unit::PROGRAM, 0o755).map_err(|error| error.to_string())?;
        }
        self.set_package(Package { name, version, is_held: false })
    }

    fn write_packages(&self, packages: &[Package]) -> Result<(), String> {
        let paragraph = |package: &Package| {
            let selection = if package.is_held { "hold" } else { "install" };
            let version = debian_version(package.version);
            format!("Package: {}\nStatus: {selection} ok installed\nVersion: {version}\n\n", package.name)
        };
        self.write_file(STATUS, &packages.iter().map(paragraph).collect::<String>())
    }

    pub(super) fn package_sources(&self) -> Vec<Source> {
        let mut sources = Vec::new();
        for (path, content) in self.files_in(SOURCES).into_iter().filter(|(path, _)| path.ends_with(".list"))
        {
            for (index, line) in String::from_utf8_lossy(&content).lines().map(str::trim).enumerate() {
                if line.is_empty() || line.starts_with('#') {
                    continue;
                }
                let malformed = || Source::Malformed { path: path.clone(), line: index + 1 };
                sources.push(parse_source(line).unwrap_or_else(malformed));
            }
        }
        sources
    }

    /// Replaces the downloaded lists with those of the repositories whose last releases these are.
    pub(super) fn write_package_lists(&self, repositories: &[Version]) -> Result<(), String> {
        for (path, _) in self.files_in(LISTS) {
            self.remove_file(&path)?;
        }
        for latest in repositories {
            let versions = (0..=latest.patch).map(|patch| debian_version(Version { patch, ..*latest }));
            let paragraphs = versions
                .flat_map(|version| NAMES.map(|name| format!("Package: {name}\nVersion: {version}\n\n")));
            self.write_file(&list_path(*latest), &paragraphs.collect::<String>())?;
        }
        Ok(())
    }

    /// Returns the versions of a package in the downloaded lists of the present sources, newest first.
    pub(super) fn available_versions(&self, name: &str) -> Vec<Version> {
        let mut versions = Vec::new();
        for source in self.package_sources() {
            let Source::Kubernetes(latest) = source else { continue };
            let list = self.read_file(&list_path(latest)).unwrap_or_default();
            let own = list.split("\n\n").filter(|paragraph| field(paragraph, "Package") == Some(name));
            versions.extend(own.filter_map(version_in));
        }
        versions.sort_by(|one, other| other.cmp(one));
        versions.dedup();
        versions
    }
}
