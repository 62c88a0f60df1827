//! Invalid and excessive input on the client port. The server rejects it like etcd, and keeps serving other clients.

use std::time::Duration;

use bytes::Bytes;
use futures::{Stream, StreamExt};
use labkit_sim::{Pace, World};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tonic::transport::Channel;
use tonic::{Request, Status, Streaming};

use super::client::{streaming, unary, watch_response};
use super::codec::{decode, encode};
use super::etcdserverpb::watch_request::RequestUnion;
use super::etcdserverpb::{self as pb, PutRequest, SnapshotRequest, WatchCreateRequest, WatchRequest};
use crate::{Etcd, EtcdConfig};

/// A member that serves clients on a socket.
struct TestServer {
    etcd: Etcd,
    address: String,
}

fn with_member<Fut: Future<Output = ()>>(body: impl FnOnce(TestServer) -> Fut) {
    labkit_sim::run(Pace::Wall, 1, |world: World| async move {
        let etcd = Etcd::boot(&world, EtcdConfig::default()).await;
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        super::serve(&etcd, "etcd1", listener, None).unwrap();
        body(TestServer { etcd, address }).await;
        assert_eq!(world.bugs(), Vec::<String>::new());
    });
}

impl TestServer {
    async fn channel(&self) -> Channel {
        Channel::from_shared(format!("http://{}", self.address)).unwrap().connect().await.unwrap()
    }

    /// Checks that the server still handles requests.
    async fn check_serves(&self) {
        let put = put(self.channel().await, b"yes".to_vec());
        tokio::time::timeout(Duration::from_secs(10), put).await.expect("in time").unwrap();
    }

    async fn watch(&self, requests: impl Stream<Item = WatchRequest> + Send + 'static) -> Streaming<Bytes> {
        let requests = Request::new(requests.map(|request| encode(&request)).boxed());
        streaming(self.channel().await, "/etcdserverpb.Watch/Watch", requests).await.unwrap()
    }

    async fn metrics(&self) -> String {
        let answer = self.send_raw(b"GET /metrics HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n").await;
        String::from_utf8(answer).unwrap()
    }

    /// Sends bytes and returns the response, up to the end of the connection or a short silence.
    async fn send_raw(&self, bytes: &[u8]) -> Vec<u8> {
        let mut socket = TcpStream::connect(&self.address).await.unwrap();
        // The server may close the connection before it has read everything.
        let _ = socket.write_all(bytes).await;
        let mut answer = Vec::new();
        let _ = tokio::time::timeout(Duration::from_millis(300), socket.read_to_end(&mut answer)).await;
        answer
    }
}

async fn put(channel: Channel, value: Vec<u8>) -> Result<Bytes, Status> {
    let put = PutRequest { key: "k".into(), value: value.into(), ..PutRequest::default() };
    unary(channel, "/etcdserverpb.KV/Put", encode(&put)).await
}

fn resident_bytes() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let line = status.lines().find(|line| line.starts_with("VmRSS:")).unwrap_or_default();
    line.split_whitespace().nth(1).and_then(|kb| kb.parse::<u64>().ok()).unwrap_or_default() * 1024
}

#[test]
fn garbage_on_the_client_port_does_not_affect_other_clients() {
    with_member(async |server| {
        let preface = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
        let noise: Vec<u8> = (0..100_000_u32).map(|n| (n.wrapping_mul(2_654_435_761) >> 13) as u8).collect();
        let huge_frame = [&preface[..], &[0xff, 0xff, 0xff, 1, 4, 0, 0, 0, 1], &noise[..]].concat();
        let bad_block = [&preface[..], &[0, 0, 4, 1, 4, 0, 0, 0, 1, 0xff, 0xff, 0xff, 0xff]].concat();
        let other_stream = [&preface[..], &[0, 0, 1, 0, 0, 0, 0, 0, 9, 0]].concat();
        let client_hello = vec![0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3];
        for bytes in [&noise, &preface[..9].to_vec(), &huge_frame, &bad_block, &other_stream, &client_hello] {
            server.send_raw(bytes).await;
        }
        let refused = server.send_raw(b"NONSENSE / HTTP/1.1\r\nhost: x\r\n\r\n").await;
        let refused = String::from_utf8_lossy(&refused);
        assert!(
            refused.starts_with("HTTP/1.1 404 ") && refused.ends_with("404 page not found\n"),
            "{refused}"
        );
        // Connections that send nothing must not block other clients.
        let mut silent = Vec::new();
        for _ in 0..200 {
            silent.push(TcpStream::connect(&server.address).await.unwrap());
        }
        server.check_serves().await;
    });
}

#[test]
fn a_too_large_request_fails_with_the_same_error_as_in_etcd() {
    with_member(async |server| {
        let channel = server.channel().await;
        let put = |bytes: usize| put(channel.clone(), vec![b'x'; bytes]);
        put(1_500_000).await.unwrap();
        let refused = put(1_600_000).await.unwrap_err();
        assert_eq!(refused.code(), tonic::Code::InvalidArgument);
        assert_eq!(refused.message(), "etcdserver: request is too large");
        let refused = put(3_000_000).await.unwrap_err();
        assert_eq!(refused.code(), tonic::Code::ResourceExhausted);
        assert_eq!(refused.message(), "grpc: received message larger than max (3000008 vs. 2097152)");
        let put = |code: &str| {
            format!(
                "{{grpc_code=\"{code}\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}} 1\n"
            )
        };
        let metrics = server.metrics().await;
        for code in ["OK", "InvalidArgument", "ResourceExhausted"] {
            assert!(metrics.contains(&put(code)), "{code}: {metrics}");
        }
        assert!(metrics.contains("grpc_server_started_total{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} 3\n"));
        assert!(metrics.contains(
            "etcd_server_client_requests_total{client_api_version=\"unknown\",type=\"unary\"} 3\n"
        ));
        server.check_serves().await;
    });
}

/// The bytes are a valid gRPC message, but of another type.
#[test]
fn a_request_with_an_invalid_message_is_rejected() {
    with_member(async |server| {
        let channel = server.channel().await;
        // Field 1 is a number in this message, but bytes in a range request.
        let request = encode(&pb::MemberRemoveRequest { id: 7 });
        let refused = unary(channel.clone(), "/etcdserverpb.KV/Range", request.clone()).await.unwrap_err();
        assert_eq!(refused.code(), tonic::Code::Internal, "{refused}");
        let refused = unary(channel, "/etcdserverpb.KV/Nonsense", request).await.unwrap_err();
        assert_eq!(refused.code(), tonic::Code::Unimplemented, "{refused}");
        let expected = "grpc_server_handled_total{grpc_code=\"Internal\",grpc_method=\"Range\"";
        let metrics = server.metrics().await;
        assert!(metrics.contains(expected) && !metrics.contains("Nonsense"), "{metrics}");
        server.check_serves().await;
    });
}

#[test]
fn one_client_can_have_ten_thousand_watches() {
    const WATCHES: i64 = 10_000;
    with_member(async |server| {
        let before = resident_bytes();
        let (sender, receiver) = mpsc::unbounded_channel();
        let create = |number: i64| {
            let key = format!("w/{}", number % 100).into();
            let create = WatchCreateRequest { key, ..WatchCreateRequest::default() };
            WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) }
        };
        (0..WATCHES).for_each(|number| sender.send(create(number)).unwrap());
        let requests = futures::stream::unfold(receiver, async |mut receiver| {
            let next = receiver.recv().await?;
            Some((next, receiver))
        });
        let mut answers = server.watch(requests).await;
        for number in 0..WATCHES {
            let answer = watch_response(&mut answers).await.unwrap().unwrap();
            assert!(answer.created && answer.watch_id == number, "{answer:?}");
        }
        server.etcd.client("writer").put(crate::PutRequest::new("w/7", "x")).await.unwrap();
        for _ in 0..WATCHES / 100 {
            let answer = watch_response(&mut answers).await.unwrap().unwrap();
            assert_eq!((answer.events.len(), answer.watch_id % 100), (1, 7));
        }
        let grown = resident_bytes().saturating_sub(before);
        assert!(grown < 100 << 20, "{} bytes for each watch", grown / WATCHES.unsigned_abs());
        drop((answers, sender));
        let member = server.etcd.cluster.running(server.etcd.members()[0].id).unwrap();
        let forgotten = async {
            while member.locked().watchers.count() > 0 {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        tokio::time::timeout(Duration::from_secs(20), forgotten)
            .await
            .expect("watches end with their stream");
        server.check_serves().await;
    });
}

#[test]
fn a_slow_watch_uses_limited_memory_and_misses_no_event() {
    const WRITES: usize = 4000;
    with_member(async |server| {
        let create =
            WatchCreateRequest { key: "s/".into(), range_end: "s0".into(), ..WatchCreateRequest::default() };
        let create = WatchRequest { request_union: Some(RequestUnion::CreateRequest(create)) };
        let requests = futures::stream::iter([create]).chain(futures::stream::pending());
        let mut answers = server.watch(requests).await;
        assert!(watch_response(&mut answers).await.unwrap().unwrap().created);
        let member = server.etcd.cluster.running(server.etcd.members()[0].id).unwrap();
        let writer = server.etcd.client("writer");
        for number in 0..WRITES {
            writer.put(crate::PutRequest::new(format!("s/{}", number % 10), vec![b'x'; 1000])).await.unwrap();
        }
        assert_eq!(member.locked().watchers.count(), 0, "the store has nothing more to tell it");
        let mut revisions = Vec::new();
        while revisions.len() < WRITES {
            let answer = watch_response(&mut answers).await.unwrap().unwrap();
            assert!(!answer.created && !answer.canceled, "{answer:?}");
            revisions.extend(answer.events.into_iter().map(|event| event.kv.unwrap().mod_revision));
        }
        assert!(revisions.windows(2).all(|pair| pair[1] == pair[0] + 1), "once and in order");
        assert_eq!(member.locked().watchers.count(), 1);
    });
}

#[test]
fn an_abandoned_snapshot_download_frees_its_memory() {
    with_member(async |server| {
        let client = server.etcd.client("writer");
        for number in 0..20 {
            let put = crate::PutRequest::new(format!("big/{number}"), vec![b'x'; 500_000]);
            client.put(put).await.unwrap();
        }
        let before = resident_bytes();
        for _ in 0..20 {
            let request = Request::new(futures::stream::iter([encode(&SnapshotRequest {})]).boxed());
            let path = "/etcdserverpb.Maintenance/Snapshot";
            let mut parts = streaming(server.channel().await, path, request).await.unwrap();
            let part: pb::SnapshotResponse = decode(parts.message().await.unwrap().unwrap()).unwrap();
            assert!(part.remaining_bytes > 0);
        }
        server.check_serves().await;
        let expected = "grpc_server_handled_total{grpc_code=\"Canceled\",grpc_method=\"Snapshot\",\
            grpc_service=\"etcdserverpb.Maintenance\",grpc_type=\"server_stream\"} 20\n";
        let mut metrics = String::new();
        for _ in 0..100 {
            metrics = server.metrics().await;
            if metrics.contains(expected) {
                break;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        assert!(metrics.contains(expected), "{metrics}");
        let grown = resident_bytes().saturating_sub(before);
        assert!(grown < 150 << 20, "{grown} bytes are kept");
    });
}
