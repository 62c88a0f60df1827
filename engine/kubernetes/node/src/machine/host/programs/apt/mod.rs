//! `apt`, `apt-get`, `apt-cache` and `apt-mark`, for the packages of Kubernetes. `install`: changes their versions.

mod install;

use std::fmt::Write as _;

use labkit_gaps::Gap;
use labkit_shell::{Call, OptionSpec, Options};
use labkit_text::text;

use super::super::packages::{NAMES, Package, Source, debian_version, repository};
use super::outcome::{ProgramError, ProgramResult, failure, refuse_in_preview};
use crate::machine::Machine;
use crate::version::Version;

/// The exit code of every error.
const FAILED: i32 = 100;
const READING: &str = "Reading package lists... Done\n";
/// A package has no recommendations and is always installed, so the last two options change nothing.
const OPTIONS: &[OptionSpec] = &[
    ("y", "yes", false),
    ("q", "quiet", false),
    ("", "allow-change-held-packages", false),
    ("", "allow-downgrades", false),
    ("", "no-install-recommends", false),
    ("", "only-upgrade", false),
];

pub(super) async fn run(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let program = call.name();
    let options = Options::parse(program, OPTIONS, call.arguments())
        .or_else(|error| failure(FAILED, format!("E: {}", error.getopt_message())))?;
    let operands: Vec<&str> = options.operands.iter().map(String::as_str).collect();
    if program != "apt-mark" {
        check_sources(machine)?;
    }
    let text = match (program, operands.as_slice()) {
        ("apt-cache", ["madison", names @ ..]) => for_each(machine, names, madison)?,
        ("apt" | "apt-cache", ["policy", names @ ..]) => for_each(machine, names, policy)?,
        ("apt-mark", ["showhold"]) => {
            let held = machine.packages().into_iter().filter(|package| package.is_held);
            held.map(|package| package.name.to_owned() + "\n").collect()
        }
        (_, [verb, ..]) if let Err(refusal) = refuse_in_preview(call, verb) => return Err(refusal),
        ("apt" | "apt-get", ["update"]) => return update(machine, call).await,
        ("apt" | "apt-get", ["install", wanted @ ..]) => {
            return install::run(machine, call, &options, wanted).await;
        }
        ("apt-mark", ["hold", names @ ..]) => for_each(machine, names, hold)?,
        ("apt-mark", ["unhold", names @ ..]) => for_each(machine, names, unhold)?,
        _ => {
            let supported = match program {
                "apt-cache" => "`madison PACKAGE`, `policy PACKAGE`",
                "apt-mark" => "`hold PACKAGE`, `unhold PACKAGE`, `showhold`",
                _ => "`update`, `install PACKAGE[=VERSION]`",
            };
            return failure(FAILED, Gap::only(program, supported).message());
        }
    };
    call.print(text).await?;
    Ok(0)
}

fn check_sources(machine: &Machine) -> Result<(), ProgramError> {
    for source in machine.package_sources() {
        if let Source::Malformed { path, line } = source {
            let why = format!("E: Malformed entry {line} in list file {path}");
            return failure(FAILED, why + "\nE: The list of sources could not be read.");
        }
    }
    Ok(())
}

async fn update(machine: &Machine, call: &Call<'_>) -> ProgramResult {
    let mut text = String::new();
    let mut repositories = Vec::new();
    for source in machine.package_sources() {
        match source {
            Source::Kubernetes(latest) => {
                repositories.push(latest);
                let _ = writeln!(text, "Get:{} {}  Packages", repositories.len(), repository(latest));
            }
            Source::Other(address) => {
                let oldest = repository(Version::oldest());
                let newest = Version::current().minor;
                let gap = Gap::Difference(text!(
                    "the only simulated repositories are those from {oldest} to v1.{newest}"
                ));
                return failure(FAILED, format!("E: Failed to fetch {address}/InRelease\n{}", gap.message()));
            }
            Source::Malformed { .. } => {}
        }
    }
    machine.write_package_lists(&repositories).or_else(write_error)?;
    call.print(text + READING).await?;
    Ok(0)
}

fn write_error<T>(why: String) -> Result<T, ProgramError> {
    failure(FAILED, format!("E: Could not write {why}"))
}

fn find(machine: &Machine, name: &str) -> Result<Package, ProgramError> {
    if let Some(package) = machine.packages().into_iter().find(|package| package.name == name) {
        return Ok(package);
    }
    Gap::only("APT", NAMES.join(", ")).report();
    failure(FAILED, format!("E: Unable to locate package {name}"))
}

/// Applies a command to each package, and returns the output.
fn for_each(
    machine: &Machine,
    names: &[&str],
    command: fn(&Machine, Package) -> Result<String, ProgramError>,
) -> Result<String, ProgramError> {
    if names.is_empty() {
        return failure(FAILED, "E: No packages found");
    }
    let packages: Vec<Package> = names.iter().map(|name| find(machine, name)).collect::<Result<_, _>>()?;
    packages.into_iter().map(|package| command(machine, package)).collect()
}

/// Returns the version that `install` chooses if none is given.
fn candidate(machine: &Machine, package: Package) -> Version {
    machine.available_versions(package.name).into_iter().fold(package.version, Version::max)
}

fn madison(machine: &Machine, package: Package) -> Result<String, ProgramError> {
    let line = |version: Version| {
        format!("{:>10} | {} | {}  Packages\n", package.name, debian_version(version), repository(version))
    };
    Ok(machine.available_versions(package.name).into_iter().map(line).collect())
}

fn policy(machine: &Machine, package: Package) -> Result<String, ProgramError> {
    let mut text = format!(
        "{}:\n  Installed: {}\n  Candidate: {}\n  Version table:\n",
        package.name,
        debian_version(package.version),
        debian_version(candidate(machine, package))
    );
    let available = machine.available_versions(package.name);
    let mut versions = available.clone();
    versions.push(package.version);
    versions.sort();
    versions.dedup();
    for version in versions.into_iter().rev() {
        let mark = if version == package.version { "***" } else { "" };
        let priority = if available.contains(&version) { 500 } else { 100 };
        let _ = writeln!(text, " {mark:3} {} {priority}", debian_version(version));
        if available.contains(&version) {
            let _ = writeln!(text, "        500 {}  Packages", repository(version));
        }
        if version == package.version {
            text.push_str("        100 /var/lib/dpkg/status\n");
        }
    }
    Ok(text)
}

fn hold(machine: &Machine, package: Package) -> Result<String, ProgramError> {
    machine.set_package(Package { is_held: true, ..package }).or_else(write_error)?;
    let result = if package.is_held { "was already set on hold" } else { "set on hold" };
    Ok(format!("{} {result}.\n", package.name))
}

fn unhold(machine: &Machine, package: Package) -> Result<String, ProgramError> {
    if !package.is_held {
        return Ok(format!("{} was already not on hold.\n", package.name));
    }
    machine.set_package(Package { is_held: false, ..package }).or_else(write_error)?;
    Ok(format!("Canceled hold on {}.\n", package.name))
}
