//! A cluster of `labkit up`, and a terminal with its variables.

use std::io::BufReader;
use std::process::{Child, Command, Stdio};

use labkit_test_host::isolated;
use serde_json::Value;

use crate::home::{Home, interrupt, wait_for};

/// Stands for the exit code of a line that was killed.
pub const STOPPED: i32 = -1;

/// Dropping this stops the cluster with Ctrl-C, and checks its exit code.
pub struct Playground<'a> {
    home: &'a Home,
    /// What the command prints when the cluster is ready.
    pub ready: Value,
    pub process: Child,
}

impl<'a> Playground<'a> {
    pub fn start(home: &'a Home, flags: &[&str]) -> Playground<'a> {
        let words = [&["up", "--json"], flags].concat();
        let mut process = home.command(&words).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().unwrap();
        let mut documents =
            serde_json::Deserializer::from_reader(BufReader::new(process.stdout.as_mut().unwrap()))
                .into_iter();
        let ready = documents.next().expect("it ended before it was ready").unwrap();
        Playground { home, ready, process }
    }

    /// Returns a shell that runs a line.
    fn shell(&self, line: &str) -> Command {
        let env = self.ready["env"].as_object().unwrap().iter();
        let env = env.map(|(name, value)| (name, value.as_str().unwrap()));
        let folder = std::path::Path::new(env!("CARGO_BIN_EXE_labkit")).parent().unwrap();
        let path = format!("{}:{}", folder.display(), std::env::var("PATH").unwrap());
        let mut shell = isolated("sh");
        shell
            .args(["-c", line])
            .env("HOME", self.home.path())
            .env("PATH", path)
            .envs(env)
            .current_dir(self.home.path());
        shell.stdin(Stdio::null());
        shell
    }

    /// Types a line, and kills it once it has printed each of the texts. Returns what it prints and its exit code.
    pub fn line_until(&self, line: &str, expected: &[&str]) -> (String, Option<i32>) {
        let file = self.home.write("printed", "");
        let mut child = self.shell(&format!("exec {line} > ~/printed 2>&1")).spawn().unwrap();
        let printed = || String::from_utf8_lossy(&std::fs::read(&file).unwrap()).into_owned();
        wait_for(line, || expected.iter().all(|text| printed().contains(text)));
        child.kill().unwrap();
        (printed(), child.wait().unwrap().code().or(Some(STOPPED)))
    }

    /// Types a line. Returns what it prints and its exit code.
    pub fn line(&self, line: &str) -> (String, Option<i32>) {
        let output = self.shell(line).output().unwrap();
        let text = String::from_utf8(output.stdout).unwrap() + &String::from_utf8(output.stderr).unwrap();
        (text, output.status.code())
    }

    /// Types a line that must succeed and print each of the texts.
    #[track_caller]
    pub fn check(&self, line: &str, expected: &[&str]) {
        let (text, code) = self.line(line);
        let missing: Vec<&&str> = expected.iter().filter(|expected| !text.contains(**expected)).collect();
        assert!(missing.is_empty() && code == Some(0), "{line}\n{code:?}, missing {missing:?} in:\n{text}");
    }
}

impl Drop for Playground<'_> {
    fn drop(&mut self) {
        let code = self
            .process
            .try_wait()
            .unwrap()
            .map_or_else(|| interrupt(&mut self.process), |status| status.code());
        assert!(code == Some(0) || std::thread::panicking(), "labkit up ended with {code:?}");
    }
}
