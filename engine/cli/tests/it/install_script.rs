//! Tests `scripts/install` against a release on the loopback. Nothing here compiles labkit.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};
use std::{fs, thread};

use base16ct::HexDisplay;
use labkit_test_host::{isolated, reserve_port};
use sha2::{Digest, Sha256};

use crate::home::{CommandOutput, Home};

pub const CHECKOUT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The program of the tests' release. `scripts/dist` tests the installer with the real one.
pub const BINARY: &str = "#!/bin/sh\necho labkit downloaded\n";

const SYSTEMS: [&str; 4] = ["linux-x86_64", "linux-arm64", "macos-x86_64", "macos-arm64"];

/// The programs of a computer that has no compiler of any kind.
const TOOLS: &str = "bash cat chmod curl cut dirname grep gzip mkdir mktemp mv rm sed sh sha256sum";

/// The files of a release, by name.
type Files = BTreeMap<String, Vec<u8>>;

pub fn release_files(binary: &str) -> Files {
    let mut gzip = isolated("gzip").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    gzip.stdin.take().unwrap().write_all(binary.as_bytes()).unwrap();
    let archive = gzip.wait_with_output().unwrap().stdout;
    let checksums =
        SYSTEMS.map(|system| format!("{:x}  labkit-{system}.gz\n", HexDisplay(&Sha256::digest(&archive))));
    let mut files = Files::from(SYSTEMS.map(|system| (format!("labkit-{system}.gz"), archive.clone())));
    files.insert("SHA256SUMS".to_owned(), checksums.concat().into());
    files
}

#[derive(Clone, Copy, PartialEq)]
enum Server {
    Healthy,
    CutsTheBinaryOff,
    Overloaded,
    AsksForLogin,
}

impl Server {
    /// Serves the files until the test ends, and returns the address of the repository.
    fn start(self, files: Files) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = format!("http://{}/labkit", listener.local_addr().unwrap());
        let serve = move || listener.incoming().for_each(|stream| self.answer(stream.unwrap(), &files));
        thread::Builder::new().spawn(serve).unwrap();
        address
    }

    fn answer(self, mut stream: TcpStream, files: &Files) {
        let lines = BufReader::new(&stream).lines().map(Result::unwrap);
        let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
        let path = head[0].split(' ').nth(1).unwrap();
        let name = path.trim_start_matches(&format!("/labkit/releases/download/v{VERSION}/"));
        let (status, mut body): (u16, &[u8]) = match (self, files.get(name)) {
            (Server::Overloaded, _) => (503, b"try later"),
            (Server::AsksForLogin, _) => (200, b"<html>Log in to the campus network</html>"),
            (_, Some(content)) => (200, content),
            (_, None) => (404, b"not found"),
        };
        write!(stream, "HTTP/1.1 {status} -\r\nContent-Length: {}\r\n\r\n", body.len()).unwrap();
        if self == Server::CutsTheBinaryOff && name.ends_with(".gz") {
            body = &body[..body.len() / 2];
        }
        stream.write_all(body).unwrap();
    }
}

/// A home folder with an earlier labkit in `prefix/bin`.
struct Computer {
    home: Home,
}

impl Computer {
    fn new() -> Computer {
        Computer::with_system("Linux", "x86_64")
    }

    fn with_system(kernel: &str, processor: &str) -> Computer {
        let home = Home::new();
        home.path_with_only(&TOOLS.split(' ').collect::<Vec<_>>());
        let uname = format!("#!/bin/sh\ncase $1 in -s) echo {kernel} ;; -m) echo {processor} ;; esac\n");
        fs::set_permissions(home.write("bin/uname", uname), fs::Permissions::from_mode(0o755)).unwrap();
        home.write("prefix/bin/labkit", "earlier");
        Computer { home }
    }

    fn command(&self, program: &str) -> Command {
        let home = self.home.path();
        let mut command = isolated(program);
        command.env("PATH", home.join("bin")).env("HOME", home).env("WASI_SYSROOT", home).current_dir(home);
        command
    }

    fn install(&self, repository: &str, words: &[&str]) -> CommandOutput {
        let mut script = self.command(&format!("{CHECKOUT}/scripts/install"));
        script.env("LABKIT_REPOSITORY", repository).args(["--root", "prefix"]).args(words);
        CommandOutput::of(script.output().unwrap())
    }

    fn run_from_pipe(&self, script: &str) -> CommandOutput {
        self.home.write("install.sh", script);
        CommandOutput::of(self.command("sh").args(["-c", "cat install.sh | sh"]).output().unwrap())
    }

    /// Also checks that the installer has left no temporary file.
    #[track_caller]
    fn has_labkit(&self, content: &str) {
        assert_eq!(self.home.read("prefix/bin/labkit"), content);
        assert_eq!(fs::read_dir(self.home.path().join("prefix/bin")).unwrap().count(), 1);
    }
}

/// The installer as `scripts/dist` writes it.
fn released_installer(repository: &str) -> String {
    let script = fs::read_to_string(format!("{CHECKOUT}/scripts/install")).unwrap();
    let script = script.replace("\nversion=''", &format!("\nversion='{VERSION}'"));
    script.replace("\nrepository=''", &format!("\nrepository='{repository}'"))
}

#[track_caller]
fn check_refusal(repository: &str, message: &str) {
    let computer = Computer::new();
    computer.install(repository, &[]).exits_with(1).err_has(&[message, "Nothing was installed."]);
    computer.has_labkit("earlier");
}

#[test]
fn each_system_gets_its_binary_without_a_compiler() {
    let repository = Server::Healthy.start(release_files(BINARY));
    for (kernel, processor, system) in [
        ("Linux", "x86_64", "linux-x86_64"),
        ("Linux", "aarch64", "linux-arm64"),
        ("Darwin", "arm64", "macos-arm64"),
    ] {
        let computer = Computer::with_system(kernel, processor);
        computer.install(&repository, &[]).exits_with(0).out_has(&[system, "Installed labkit downloaded"]);
        computer.has_labkit(BINARY);
    }
}

#[test]
fn the_one_line_installs_into_the_home_folder_or_over_an_earlier_build() {
    let installer = released_installer(&Server::Healthy.start(release_files(BINARY)));
    let computer = Computer::new();
    computer.run_from_pipe(&installer).exits_with(0).out_has(&["export PATH=", "/.local/bin:$PATH"]);
    assert_eq!(computer.home.read(".local/bin/labkit"), BINARY);

    computer.home.write(".cargo/bin/labkit", "earlier");
    computer.run_from_pipe(&installer).exits_with(0);
    assert_eq!(computer.home.read(".cargo/bin/labkit"), BINARY);
}

#[test]
fn an_installer_that_was_cut_off_does_nothing() {
    let installer = released_installer(&Server::Healthy.start(release_files(BINARY)));
    let computer = Computer::new();
    for length in [installer.len() / 2, installer.rfind(" \"$@\"").unwrap()] {
        computer.run_from_pipe(&installer[..length]);
        assert!(!computer.home.path().join(".local/bin").exists());
    }
}

#[test]
fn a_wrong_checksum_is_refused() {
    let mut files = release_files("#!/bin/sh\necho replaced\n");
    files.extend(release_files(BINARY).remove_entry("SHA256SUMS"));
    check_refusal(&Server::Healthy.start(files), "The checksum of labkit-linux-x86_64.gz is wrong");
}

#[test]
fn a_failed_download_names_its_cause() {
    check_refusal(&Server::CutsTheBinaryOff.start(release_files(BINARY)), "was cut off");
    check_refusal(&Server::Overloaded.start(Files::new()), "with the status 503");
    check_refusal(&Server::AsksForLogin.start(Files::new()), "requires a login");
    check_refusal(&format!("http://127.0.0.1:{}", reserve_port()), "Check your network connection");
}

#[test]
fn a_binary_that_does_not_run_is_not_installed() {
    check_refusal(&Server::Healthy.start(release_files("#!/absent\n")), "does not run on this system");
}

#[test]
fn an_unsupported_system_is_named() {
    let computer = Computer::with_system("MINGW64_NT-10.0", "x86_64");
    let repository = Server::Healthy.start(release_files(BINARY));
    computer.install(&repository, &[]).exits_with(1).err_has(&["does not support MINGW64_NT-10.0", "WSL2"]);
    computer.has_labkit("earlier");
}

#[test]
fn without_a_binary_the_installer_says_so_and_builds() {
    let computer = Computer::with_system("Linux", "riscv64");
    for (files, reason) in
        [(release_files(BINARY), "no binary for linux-riscv64"), (Files::new(), "has no release")]
    {
        let repository = Server::Healthy.start(files);
        computer.install(&repository, &["--no-build"]).exits_with(3).out_has(&[reason]);
        let output = computer.install(&repository, &[]).exits_with(1);
        output.out_has(&[reason, "Building labkit from source"]).err_has(&["these tools are missing"]);
        computer.has_labkit("earlier");
    }
}

#[test]
fn a_build_on_request_lists_the_missing_tools_together() {
    let computer = Computer::new();
    let repository = Server::Healthy.start(release_files(BINARY));
    let rust = format!("- Rust {} or later", env!("CARGO_PKG_RUST_VERSION"));
    let tools = [&rust, "- a C compiler", "- clang", "- llvm-ar", "- wasi-libc"];
    computer.install(&repository, &["--from-source"]).exits_with(1).err_has(&tools);
    computer.has_labkit("earlier");
}

#[test]
fn wrong_arguments_get_the_usage() {
    let computer = Computer::new();
    for words in [&["--prefix", "here"][..], &["--root"], &["here"], &["--no-build", "--from-source"]] {
        computer.install("", words).exits_with(2).err_has(&["Usage: ./scripts/install [--root DIR]"]);
    }
}
