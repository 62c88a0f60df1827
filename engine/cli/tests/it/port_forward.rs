//! `labkit kubectl port-forward`, which the comparison with the real kubectl cannot run in the background.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::Stdio;

use crate::home::{CommandOutput, Home, interrupt};

const LAB: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}, controllerManager: {}, scheduler: {}, nodes: {count: 1}}
setup:
  - kubectl: run web --image=nginx
  - kubectl: expose pod web --port=8000 --target-port=80
  - kubectl: wait --for=condition=Ready pod/web
tasks:
  - id: one
    checks: [{id: gone, title: {en: Gone}, points: 1, has: {of: {kind: Pod}, count: 0}}]
";

fn get(mut connection: TcpStream, path: &str) -> String {
    write!(connection, "GET {path} HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n").unwrap();
    let mut response = String::new();
    // A port that refuses the connection resets it.
    let _ = connection.read_to_string(&mut response);
    response
}

#[test]
fn connections_reach_the_pod_until_one_is_refused() {
    let home = Home::new();
    home.write_lab("mine", LAB);
    home.run(&["start", "./mine"]).exits_with(0);
    let forward = |target: &str, ports: &str| {
        let mut command = home.command(&["kubectl", "port-forward", "--address=127.0.0.1", target, ports]);
        let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        BufReader::new(child.stdout.as_mut().unwrap()).read_line(&mut line).unwrap();
        (child, line.split(' ').nth(2).unwrap().to_owned())
    };

    let (mut child, address) = forward("service/web", ":8000");
    let [first, second] = [(); 2].map(|()| TcpStream::connect(&address).unwrap());
    assert!(get(second, "/").ends_with("<h1>Welcome to nginx!</h1>\n"));
    assert!(get(first, "/missing").starts_with("HTTP/1.1 404"));
    assert_eq!(interrupt(&mut child), Some(0));

    let (child, address) = forward("web", ":81");
    assert_eq!(get(TcpStream::connect(&address).unwrap(), "/"), "");
    let ended = CommandOutput::of(child.wait_with_output().unwrap()).exits_with(1);
    assert!(
        ended.err.contains("connection refused") && ended.err.ends_with("lost connection to pod\n"),
        "{ended:?}"
    );
}
