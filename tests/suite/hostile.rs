//! Sends invalid and incomplete requests over TLS. The server must refuse or drop them and keep serving other clients.

use std::io::ErrorKind;
use std::time::Duration;

use labkit_test_host::{isolated, skip};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::support::live::{api_servers, with_cluster};

const CONFIG_MAPS: &str = "/api/v1/namespaces/default/configmaps";
const JSON: [(&str, &str); 1] = [("content-type", "application/json")];

#[test]
fn hostile_bodies_and_targets_are_refused_over_tls() {
    with_cluster(api_servers(1), |live| async move {
        let endpoint = live.endpoint();
        let deep = format!("{{\"data\":{}1{}}}", "{\"a\":".repeat(10_000), "}".repeat(10_000));
        let large = vec![b' '; 3 * 1024 * 1024 + 1];
        let long = format!("{CONFIG_MAPS}?labelSelector={}", "a%2C".repeat(20_000));
        let cases: [(&str, &str, &str, &[u8], u16); 8] = [
            ("POST", CONFIG_MAPS, "application/json", deep.as_bytes(), 400),
            ("POST", CONFIG_MAPS, "application/json", &large, 413),
            ("POST", CONFIG_MAPS, "text/html", b"{}", 415),
            ("POST", CONFIG_MAPS, "application/vnd.kubernetes.protobuf", b"k8s\0\xff\xff\xff", 400),
            ("POST", CONFIG_MAPS, "application/yaml", b"a: &a [*a, *a]\nb: *a", 400),
            ("GET", &long, "application/json", b"", 414),
            ("GET", "/api/v1/namespaces/default/configmaps/%2e%2e", "application/json", b"", 400),
            ("BREW", CONFIG_MAPS, "application/json", b"", 405),
        ];
        for (method, target, content_type, body, code) in cases {
            let mut client = endpoint.connect().await.unwrap();
            let answer = client.send(method, target, &[("content-type", content_type)], body).await.unwrap();
            assert_eq!(answer.code, code, "{method} {} {content_type}", &target[..target.len().min(60)]);
            if code == 413 {
                assert_eq!(answer.json()["message"], "Request entity too large: limit is 3145728");
            }
        }
        let mut client = endpoint.connect().await.unwrap();
        assert_eq!(client.send("GET", CONFIG_MAPS, &[], b"").await.unwrap().code, 200);
    });
}

#[test]
fn half_open_connections_do_not_block_others() {
    with_cluster(api_servers(1), |live| async move {
        let endpoint = live.endpoint();
        let mut open = Vec::new();
        for number in 0..40 {
            let mut silent = TcpStream::connect(endpoint.address).await.unwrap();
            if number % 2 == 0 {
                silent.write_all(b"\x16\x03\x01\x02\x00\x01\x00").await.unwrap();
            }
            open.push(silent);
        }
        let head = format!("POST {CONFIG_MAPS} HTTP/1.1\r\nhost: x\r\ncontent-length: 1000\r\n");
        let stall = async |sent: &str| {
            let mut client = endpoint.connect().await.unwrap();
            client.write(sent.as_bytes()).await.unwrap();
            client
        };
        let (mut without_head, mut without_body) = (vec![stall("").await], Vec::new());
        for _ in 0..20 {
            without_head.push(stall(&head).await);
            without_body.push(stall(&format!("{head}\r\n{{\"metadata\":")).await);
        }
        let mut client = endpoint.connect().await.unwrap();
        let body = br#"{"metadata":{"name":"a"}}"#;
        assert_eq!(client.send("POST", CONFIG_MAPS, &JSON, body).await.unwrap().code, 201);
        // An incomplete request does not count as work, so the virtual clock advances. The server's timeouts use that
        // clock.
        let before = live.world.clock().elapsed();
        live.world.clock().fast_forward(Duration::from_secs(120)).await;
        assert!(live.world.clock().elapsed() - before >= Duration::from_secs(120));
        let mut client = endpoint.connect().await.unwrap();
        assert_eq!(client.send("GET", CONFIG_MAPS, &[], b"").await.unwrap().code, 200);
        for mut stream in open {
            assert_eq!(stream.read(&mut [0]).await.unwrap(), 0, "an unfinished handshake is closed");
        }
        for mut client in without_head {
            assert_eq!(client.answer().await.unwrap_err().kind(), ErrorKind::UnexpectedEof);
        }
        for mut client in without_body {
            let answer = client.answer().await.unwrap();
            assert_eq!(answer.code, 504);
            assert_eq!(
                answer.json()["message"],
                "Timeout: request did not complete within requested timeout - context deadline exceeded"
            );
        }
    });
}

#[test]
fn slow_watchers_do_not_block_others() {
    with_cluster(api_servers(1), |live| async move {
        let endpoint = live.endpoint();
        let target = format!("{CONFIG_MAPS}?watch=true&resourceVersion=0");
        let mut silent = Vec::new();
        for _ in 0..200 {
            let mut watch = endpoint.connect().await.unwrap();
            watch.watch(&target).await.unwrap();
            silent.push(watch);
        }
        let mut reader = endpoint.connect().await.unwrap();
        reader.watch(&target).await.unwrap();
        let mut writer = endpoint.connect().await.unwrap();
        let padding = "x".repeat(20_000);
        for number in 0..150 {
            let body = format!(r#"{{"metadata":{{"name":"c{number}"}},"data":{{"x":"{padding}"}}}}"#);
            let created = writer.send("POST", CONFIG_MAPS, &JSON, body.as_bytes()).await.unwrap();
            assert_eq!(created.code, 201);
            let event: serde_json::Value = serde_json::from_slice(&reader.line().await.unwrap()).unwrap();
            assert_eq!(event["object"]["metadata"]["name"], format!("c{number}"));
        }
        // A client that starts reading late gets all events in order.
        for number in 0..150 {
            let event: serde_json::Value = serde_json::from_slice(&silent[7].line().await.unwrap()).unwrap();
            assert_eq!(event["object"]["metadata"]["name"], format!("c{number}"));
        }
    });
}

/// Returns the number of watches. `LABKIT_WATCHES=10000 ./tests/run` runs the full test, which needs `ulimit -n 32768`.
fn watches() -> usize {
    let asked = std::env::var("LABKIT_WATCHES").ok();
    asked.map_or(400, |asked| asked.parse().expect("LABKIT_WATCHES is a number"))
}

/// Returns the resident set size of this process in bytes.
fn resident() -> usize {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let kib = line.and_then(|line| line.trim().trim_end_matches(" kB").parse::<usize>().ok());
    kib.unwrap() * 1024
}

#[test]
fn idle_watches_use_little_memory() {
    if !cfg!(target_os = "linux") {
        return skip("only Linux has /proc/self/status");
    }
    // `cargo test` runs other tests in this process, whose memory would count. So the test starts itself again.
    if !std::env::args().any(|argument| argument == "--exact") {
        let mut alone = isolated(std::env::current_exe().unwrap());
        alone.args(["--exact", "hostile::idle_watches_use_little_memory"]);
        let output = alone.env("LABKIT_WATCHES", watches().to_string()).output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains("ok. 1 passed"), "{printed}");
        return;
    }
    with_cluster(api_servers(1), |live| async move {
        let endpoint = live.endpoint();
        let target = format!("{CONFIG_MAPS}?watch=true&resourceVersion=0&timeoutSeconds=3000");
        let (count, before) = (watches(), resident());
        let mut idle = Vec::new();
        for _ in 0..count {
            let mut watch = endpoint.connect().await.unwrap();
            watch.watch(&target).await.unwrap();
            idle.push(watch);
        }
        // This includes both ends of a connection, because they are in the same process.
        let each = resident().saturating_sub(before) / count;
        println!("{count} idle watches: {} KiB for each, both ends together", each / 1024);
        assert!(each < 256 * 1024, "{each} bytes for each watch");
        let mut writer = endpoint.connect().await.unwrap();
        let body = br#"{"metadata":{"name":"a"}}"#;
        assert_eq!(writer.send("POST", CONFIG_MAPS, &JSON, body).await.unwrap().code, 201);
        for watch in [0, count / 2, count - 1] {
            let event: serde_json::Value =
                serde_json::from_slice(&idle[watch].line().await.unwrap()).unwrap();
            assert_eq!(event["object"]["metadata"]["name"], "a");
        }
        drop(idle);
        let target = format!("{CONFIG_MAPS}/a");
        assert_eq!(writer.send("GET", &target, &[], b"").await.unwrap().code, 200);
    });
}

#[test]
fn a_large_list_is_compressed_on_a_persistent_connection() {
    with_cluster(api_servers(1), |live| async move {
        let endpoint = live.endpoint();
        let mut client = endpoint.connect().await.unwrap();
        for name in ["a", "b"] {
            let body =
                format!(r#"{{"metadata":{{"name":"{name}"}},"data":{{"x":"{}"}}}}"#, "y".repeat(100_000));
            assert_eq!(client.send("POST", CONFIG_MAPS, &JSON, body.as_bytes()).await.unwrap().code, 201);
        }
        let plain = client.send("GET", CONFIG_MAPS, &[], b"").await.unwrap();
        assert!(plain.header("content-encoding").is_none() && plain.body.len() > 200_000);
        let compressed = client.send("GET", CONFIG_MAPS, &[("accept-encoding", "gzip")], b"").await.unwrap();
        assert_eq!(compressed.header("content-encoding"), Some("gzip"));
        assert!(compressed.body.starts_with(&[0x1f, 0x8b]) && compressed.body.len() < 20_000);
    });
}
