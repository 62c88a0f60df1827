//! Runs kubectl on a machine without a reachable server, for the behavior that has no counterpart in the real kubectl or
//! that a comparison cannot reach.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use jiff::Timestamp;
use labkit_client::{Request, Response};
use labkit_shell::{Sink, Stdin};
use parking_lot::Mutex;

use crate::command::Command;
use crate::verbs::ROOT;
use crate::{Connection, Endpoint, FileInfo, Host};

const KUBECONFIG: &str = "{current-context: a, clusters: [{name: a, cluster: {server: 'https://a:1'}}], \
    users: [{name: cloud, user: {exec: {command: login}}}], contexts: [{name: a, context: {cluster: a}}, {name: b}]}";

/// Has files and variables, which share one map, and refuses all connections.
#[derive(Default)]
struct Offline {
    texts: BTreeMap<&'static str, &'static str>,
    printed: Arc<Mutex<Vec<u8>>>,
}

impl Connection for Offline {
    fn send(&self, _: Request) -> BoxFuture<'_, Result<Response, String>> {
        Box::pin(async { Err("connect: connection refused".to_owned()) })
    }
}

impl Host for Offline {
    fn stdin(&self) -> Stdin {
        Stdin::from_bytes(b"")
    }
    fn stdout(&self) -> Sink {
        Sink::Captured(self.printed.clone())
    }
    fn stderr(&self) -> Sink {
        self.stdout()
    }
    fn terminal_size(&self) -> Option<(u16, u16)> {
        None
    }
    fn raw_mode(&self) -> Box<dyn Send + Sync> {
        Box::new(())
    }
    fn variable(&self, name: &str) -> Option<String> {
        self.texts.get(name).map(|text| (*text).to_owned())
    }
    fn now(&self) -> Timestamp {
        Timestamp::UNIX_EPOCH
    }
    fn sleep(&self, _: Duration) -> BoxFuture<'_, ()> {
        Box::pin(std::future::pending())
    }
    fn random(&self) -> u32 {
        0
    }
    fn working_directory(&self) -> String {
        "/".to_owned()
    }
    fn read(&self, path: &str) -> io::Result<Vec<u8>> {
        self.variable(path).map(String::into_bytes).ok_or(io::ErrorKind::NotFound.into())
    }
    fn write(&self, _: &str, _: &[u8], _: u32) -> io::Result<()> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }
    fn list(&self, _: &str) -> io::Result<Vec<String>> {
        Err(io::ErrorKind::NotFound.into())
    }
    fn metadata(&self, path: &str) -> io::Result<FileInfo> {
        let is_directory = self.texts.keys().any(|file| file.starts_with(&format!("{path}/")));
        if !is_directory {
            self.read(path)?;
        }
        Ok(FileInfo { is_directory, mode: 0o444, modified: self.now() })
    }
    fn create_directories(&self, path: &str) -> io::Result<()> {
        self.write(path, b"", 0)
    }
    fn temporary_file(&self, _: &str, _: &str) -> io::Result<String> {
        Err(io::ErrorKind::ReadOnlyFilesystem.into())
    }
    fn remove(&self, path: &str) -> io::Result<()> {
        self.write(path, b"", 0)
    }
    fn edit<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async { Err("unable to launch the editor \"vi\"".to_owned()) })
    }
    fn connect(&self, _: &Endpoint) -> Result<Arc<dyn Connection>, String> {
        Ok(Arc::new(Offline::default()))
    }
}

#[track_caller]
fn check_on(texts: &[(&'static str, &'static str)], line: &str, code: i32, expected: &str) {
    let host = Arc::new(Offline { texts: texts.iter().copied().collect(), ..Offline::default() });
    let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
    let exit = crate::run(host.clone(), &words).now_or_never();
    let printed = String::from_utf8(host.printed.lock().clone()).unwrap();
    assert!(exit == Some(code) && printed.contains(expected), "{line}: {exit:?} {printed}");
}

#[track_caller]
fn check(line: &str, code: i32, expected: &str) {
    check_on(&[("/.kube/config", KUBECONFIG)], line, code, expected);
}

#[test]
fn the_server_comes_from_the_kubeconfig_or_the_pod_or_is_localhost() {
    check(
        "auth whoami",
        1,
        "The connection to the server a:1 was refused - did you specify the right host or port?\n",
    );
    check_on(&[], "auth whoami", 1, "The connection to the server localhost:8080 was refused");
    let pod = [
        ("KUBERNETES_SERVICE_HOST", "10.96.0.1"),
        ("KUBERNETES_SERVICE_PORT", "443"),
        ("/var/run/secrets/kubernetes.io/serviceaccount/token", "secret"),
        ("/var/run/secrets/kubernetes.io/serviceaccount/ca.crt", "authority"),
        ("/var/run/secrets/kubernetes.io/serviceaccount/namespace", "shop"),
    ];
    check_on(&pod, "auth whoami", 1, "The connection to the server 10.96.0.1:443 was refused");
    check_on(&pod, "auth whoami -v=9", 1, r#"-H "Authorization: Bearer <masked>""#);
    check_on(&pod, "auth can-i --list -v=8", 1, r#"\"namespace\":\"shop\""#);
}

#[test]
fn an_overlay_takes_the_place_of_files() {
    let files = [
        ("/app/kustomization.yaml", "{namePrefix: dev-, commonLabels: {a: b}, resources: [pod.yaml]}"),
        ("/app/pod.yaml", "{apiVersion: v1, kind: Pod, metadata: {name: web}}"),
        ("/old/kustomization.yaml", "vars: [{name: A}]"),
    ];
    check_on(&files, "kustomize app", 0, "automatically.\napiVersion: v1\nkind: Pod\nmetadata:\n  labels:\n");
    check_on(&files, "label -k app --local c=d -o name", 0, "pod/dev-web\n");
    for verb in ["apply", "create", "delete", "describe", "get", "replace", "rollout status"] {
        check_on(&files, &format!("{verb} -k app"), 1, "localhost:8080");
    }
    check_on(
        &files,
        "diff -k old",
        2,
        "does not support the Kustomize field \"vars\" in /old/kustomization.yaml",
    );
    check_on(&files, "apply -k app -f app/pod.yaml", 1, "only one of -f or -k can be specified");
    check_on(&files, "apply -k https://example.com/app", 1, "does not support the remote Kustomize resource");
}

#[test]
fn features_of_the_real_kubectl_are_refused_by_name() {
    check("plugin list", 1, "does not support the command \"kubectl plugin\"");
    check("kustomize --enable-helm", 1, "does not support the flag --enable-helm");
    check("config set-credentials a --exec-command=x", 1, "does not support the flag --exec-command");
    check("auth whoami --user cloud", 1, "does not support the field exec of a kubeconfig");
    check("config view -o kyaml", 1, "does not support the output format kyaml");
    check("certificate deny -f https://example.com/a.yaml", 1, "this machine cannot download files");
}

#[test]
fn help_and_completion_come_from_the_table() {
    check("help auth can-i", 0, "  -q, --quiet ");
    check("auth", 1, "  whoami   Show the user");
    check("options", 0, "  -n, --namespace=VALUE ");
    check(
        "__complete auth wh",
        0,
        "whoami\tShow the user and the groups that the server authenticates\n:4\n",
    );
    check("__completeNoDesc config view --m", 0, "--merge\n--minify\n:4\n");
    check("__complete config use-context ", 0, "a\nb\n:4\n");
    check("__complete version --user c", 0, "cloud\n:4\n");
    check("__complete version --context=", 0, "a\nb\n:4\n");
    check("__complete certificate deny -f ", 0, ":0\n");
}

#[test]
fn commands_are_sorted_and_have_help() {
    fn check_command(command: &Command, path: &str) {
        assert!(!command.summary.is_empty() && !command.summary.ends_with('.'), "{path}");
        assert!(command.subcommands.is_sorted_by_key(|command| command.name), "{path}");
        check(format!("{path} --help").trim(), 0, command.summary);
        command.subcommands.iter().for_each(|inner| check_command(inner, &format!("{path} {}", inner.name)));
    }
    check_command(&ROOT, "");
}
