//! `labkit kubectl` as a process: how it finds its cluster, and what it does without one. `own_kubectl` compares its
//! commands with those of the real kubectl.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::process::Stdio;

use labkit_test_host::isolated;

use crate::home::{CommandOutput, Home, interrupt};
use crate::live::start;

fn start_lab(home: &Home) -> String {
    start(home, "rest-by-curl");
    std::fs::read_to_string(home.state().join("rest-by-curl/kubeconfig")).unwrap()
}

#[track_caller]
fn check_error(home: &Home, line: &str, expected: &str) {
    let words: Vec<&str> = ["kubectl"].into_iter().chain(line.split(' ')).collect();
    home.run(&words).exits_with(1).err_has(&[expected]);
}

#[test]
fn kubectl_finds_the_running_lab_and_explains_why_it_cannot_connect() {
    let home = Home::new();
    let own = home.write(".kube/config", "not for labkit");
    check_error(&home, "auth whoami", "labkit shell");
    check_error(&home, "config set-context shop", "labkit shell");
    let current = start_lab(&home);
    home.run(&["kubectl", "auth", "whoami"]).exits_with(0).out_has(&["kubernetes-admin"]);

    // The lab of another student has another authority.
    let other = start_lab(&Home::new());
    let line = |text: &str, field| text.lines().find(|line| line.contains(field)).unwrap().to_owned();
    home.write("other", other.replace(&line(&other, "server:"), &line(&current, "server:")));
    check_error(&home, "--kubeconfig other auth whoami", "x509: certificate signed by unknown authority");
    home.run(&["stop"]).exits_with(0);
    let stale = home.state().join("rest-by-curl/kubeconfig");
    home.run_with("KUBECONFIG", stale, &["kubectl", "auth", "whoami"])
        .exits_with(1)
        .err_has(&["If its lab has stopped"]);

    std::fs::write(&own, &current).unwrap();
    check_error(&home, "--kubeconfig .kube/config config set-context shop", "labkit never changes this file");
    assert_eq!(std::fs::read_to_string(own).unwrap(), current);
}

#[test]
fn ages_follow_the_clock_of_the_lab() {
    let home = Home::new();
    start_lab(&home);
    home.run(&["clock", "+20m"]).exits_with(0);
    let created = ["kubectl", "create", "configmap", "a", "-o", "jsonpath={.metadata.creationTimestamp}"];
    let created = home.run(&created).exits_with(0).out;
    let about = "involvedObject: {kind: ConfigMap, namespace: default, name: a}";
    let times = format!("firstTimestamp: {created}, lastTimestamp: {created}");
    home.write("event", format!("{{apiVersion: v1, kind: Event, metadata: {{name: a}}, {about}, {times}}}"));
    home.run(&["kubectl", "create", "-f", "event"]).exits_with(0);
    home.run(&["clock", "+30m5s"]).exits_with(0);
    home.run(&["kubectl", "events"]).exits_with(0).out_has(&["\n30m "]);
}

#[test]
fn a_link_named_kubectl_runs_it_and_a_closed_pipe_ends_it_quietly() {
    let home = Home::new();
    let link = home.path().join("kubectl");
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_labkit"), &link).unwrap();
    let help =
        |stdout: Stdio| CommandOutput::of(isolated(&link).arg("--help").stdout(stdout).output().unwrap());
    assert!(help(Stdio::piped()).exits_with(0).out.contains("kubectl COMMAND"));
    let (_, closed) = std::io::pipe().unwrap();
    assert_eq!(help(closed.into()).exits_with(141).err, "");
}

#[test]
fn ctrl_c_or_a_closed_pipe_ends_a_watch_quietly() {
    let home = Home::new();
    start_lab(&home);
    let create = |name| home.run(&["kubectl", "create", "namespace", name]).exits_with(0);
    let watch = |name| {
        let mut command = home.command(&["kubectl", "get", "namespaces", "--watch"]);
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(child.stdout.as_mut().unwrap()).lines().map(Result::unwrap);
        assert!(lines.next().unwrap().starts_with("NAME"));
        create(name);
        assert!(lines.any(|line| line.starts_with(name)));
        child
    };
    let mut child = watch("first");
    interrupt(&mut child);
    assert_eq!(CommandOutput::of(child.wait_with_output().unwrap()).exits_with(1).err, "");

    let mut child = watch("second");
    drop(child.stdout.take());
    create("third");
    assert_eq!(CommandOutput::of(child.wait_with_output().unwrap()).exits_with(141).err, "");
}

/// Starts a web server with a manifest, and returns its URL. It closes the first connection for `/restarting` early.
fn serve_manifest() -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let mut is_ready = false;
    let serve = move || {
        for mut connection in listener.incoming().map(Result::unwrap) {
            let lines = BufReader::new(&connection).lines().map(Result::unwrap);
            let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
            let response = match head[0].split(' ').nth(1).unwrap() {
                "/latest" => "302 Found\r\nLocation: /v2/app\r\n\r\n",
                "/v2/app" => "302 Found\r\nLocation: app.yaml?raw\r\n\r\n",
                "/v2/app.yaml?raw" => {
                    "200 OK\r\n\r\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\n"
                }
                "/cut" => "200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\na: \r\n",
                "/restarting" if !std::mem::replace(&mut is_ready, true) => continue,
                "/restarting" => "200 OK\r\n\r\nready",
                "/loop" => "302 Found\r\nLocation: /loop\r\n\r\n",
                _ => "404 Not Found\r\n\r\n",
            };
            connection.write_all(format!("HTTP/1.1 {response}").as_bytes()).unwrap();
        }
    };
    std::thread::Builder::new().spawn(serve).unwrap();
    url
}

#[test]
fn manifests_are_downloaded_from_urls() {
    let (home, url) = (Home::new(), serve_manifest());
    start_lab(&home);
    let applied = home.run(&["kubectl", "apply", "-f", &format!("{url}/latest")]);
    assert_eq!(applied.exits_with(0).out, "configmap/app created\n");
    check_error(&home, &format!("apply -f {url}/none"), "server reported 404 Not Found, status code=404");
    check_error(&home, &format!("apply -f {url}/cut"), "unexpected EOF");
    check_error(&home, &format!("apply -f {url}/loop"), "stopped after 10 redirects");

    // The lab's API server is the HTTPS server. Its version is not a manifest.
    let field = |name: &str| {
        let template = format!("--template={{{{index .clusters 0 `cluster` {name}}}}}");
        home.run(&["kubectl", "config", "view", "--raw", "-o=go-template", &template]).exits_with(0).out
    };
    let url = format!("{}/version", field("`server`"));
    check_error(&home, &format!("apply -f {url}"), "x509: certificate signed by unknown authority");
    let authority = home.write("ca.crt", field("`certificate-authority-data` | base64decode"));
    home.run_with("SSL_CERT_FILE", authority, &["kubectl", "apply", "-f", &url])
        .exits_with(1)
        .err_has(&["kind not set"]);
}

#[test]
fn a_read_is_repeated_if_the_server_closes_the_connection() {
    let ran = Home::new().run(&["kubectl", "get", "--raw=/restarting", "--server", &serve_manifest()]);
    assert_eq!(ran.exits_with(0).out, "ready");
}
