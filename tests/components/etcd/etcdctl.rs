//! The real etcdctl with the gRPC API, at wall-clock pace, with and without TLS. The expected texts are those of
//! etcdctl 3.4 with a real etcd.

use std::sync::Arc;

use labkit_etcd::grpc;
use labkit_test_host::{has, isolated};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use rustls::RootCertStore;
use rustls::pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};
use rustls::server::WebPkiClientVerifier;
use tempfile::TempDir;
use tokio::net::TcpListener;

use super::*;

struct Tls {
    server: Arc<rustls::ServerConfig>,
    /// The clients' certificates and keys.
    files: TempDir,
}

/// Creates a CA, a certificate for the server, and client certificates, which the server requires.
fn tls() -> Tls {
    let authority_key = KeyPair::generate().unwrap();
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = params.self_signed(&authority_key).unwrap();
    let stranger = Issuer::new(params.clone(), KeyPair::generate().unwrap());
    let issuer = Issuer::new(params, authority_key);
    let named = |names: &[&str]| {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        CertificateParams::new(names).unwrap()
    };
    let leaf = |params: CertificateParams, issuer: &Issuer<'_, KeyPair>| {
        let key = KeyPair::generate().unwrap();
        (params.signed_by(&key, issuer).unwrap(), key)
    };
    let kim = || {
        let mut kim = named(&[]);
        kim.distinguished_name.push(DnType::CommonName, "kim");
        kim
    };
    let (server, server_key) = leaf(named(&["localhost", "127.0.0.1"]), &issuer);
    let mut expired = named(&["etcdctl"]);
    (expired.not_before, expired.not_after) =
        (rcgen::date_time_ymd(2020, 1, 1), rcgen::date_time_ymd(2021, 1, 1));

    let files = tempfile::tempdir().unwrap();
    std::fs::write(files.path().join("ca.crt"), authority.pem()).unwrap();
    for (name, (certificate, key)) in [
        ("client", leaf(named(&["etcdctl"]), &issuer)),
        ("kim", leaf(kim(), &issuer)),
        ("stranger", leaf(named(&["etcdctl"]), &stranger)),
        ("expired", leaf(expired, &issuer)),
    ] {
        std::fs::write(files.path().join(format!("{name}.crt")), certificate.pem()).unwrap();
        std::fs::write(files.path().join(format!("{name}.key")), key.serialize_pem()).unwrap();
    }

    let mut roots = RootCertStore::empty();
    roots.add(authority.der().clone()).unwrap();
    let provider = Arc::new(labkit_pki::tls::provider());
    let verifier =
        WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider.clone()).build().unwrap();
    let key = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(server_key.serialize_der()));
    let config = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_client_cert_verifier(verifier)
        .with_single_cert(vec![server.der().clone()], key)
        .unwrap();
    Tls { server: Arc::new(config), files }
}

/// A store that serves clients on sockets.
struct ServedStore {
    etcd: Etcd,
    endpoints: Vec<String>,
    tls: Option<Tls>,
}

struct Output {
    stdout: String,
    stderr: String,
    code: i32,
}

impl ServedStore {
    async fn boot(world: &World, members: u8, tls: Option<Tls>) -> ServedStore {
        let etcd = boot(world, members).await;
        let scheme = if tls.is_some() { "https" } else { "http" };
        let mut endpoints = Vec::new();
        for member in etcd.members() {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let url = format!("{scheme}://{}", listener.local_addr().unwrap());
            etcd.set_client_urls(&member.name, vec![url.clone()]).unwrap();
            let server = tls.as_ref().map(|tls| tls.server.clone());
            grpc::serve(&etcd, &member.name, listener, server).unwrap();
            endpoints.push(url);
        }
        ServedStore { etcd, endpoints, tls }
    }

    /// Runs a command with all members as endpoints.
    async fn run(&self, command: &str) -> Output {
        self.run_at(&self.endpoints.join(","), command).await
    }

    async fn run_at(&self, endpoints: &str, command: &str) -> Output {
        let mut process = isolated("sh");
        process.arg("-c").arg(command).env("ETCDCTL_API", "3").env("ETCDCTL_ENDPOINTS", endpoints);
        if let Some(Tls { files, .. }) = &self.tls {
            process.env("ETCDCTL_CACERT", files.path().join("ca.crt"));
            process.env("ETCDCTL_CERT", files.path().join("client.crt"));
            process.env("ETCDCTL_KEY", files.path().join("client.key"));
        }
        let output = tokio::task::spawn_blocking(move || process.output()).await.unwrap().unwrap();
        Output {
            stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
            // etcdctl's own log lines are JSON.
            stderr: String::from_utf8_lossy(&output.stderr)
                .lines()
                .filter(|line| !line.starts_with('{'))
                .map(|line| format!("{line}\n"))
                .collect(),
            code: output.status.code().unwrap(),
        }
    }

    #[track_caller]
    fn check(&self, command: &str, stdout: &str) -> impl Future<Output = ()> {
        let caller = std::panic::Location::caller();
        async move {
            let output = self.run(command).await;
            assert_eq!(output.stdout, stdout, "{caller}: {command}: {}", output.stderr);
            assert_eq!(output.code, 0, "{caller}: {command}: {}", output.stderr);
        }
    }

    #[track_caller]
    fn check_fails(&self, command: &str, stderr: &str, code: i32) -> impl Future<Output = ()> {
        let caller = std::panic::Location::caller();
        async move {
            let output = self.run(command).await;
            assert_eq!((output.stderr.as_str(), output.code), (stderr, code), "{caller}: {command}");
        }
    }
}

fn with_store<Fut: Future>(members: u8, tls: Option<Tls>, body: impl FnOnce(World, ServedStore) -> Fut) {
    if !has("etcdctl") {
        return;
    }
    labkit_sim::run(Pace::Wall, 1, |world| async move {
        let store = ServedStore::boot(&world, members, tls).await;
        body(world.clone(), store).await;
        assert!(world.bugs().is_empty(), "{:?}", world.bugs());
    });
}

#[test]
fn keys_and_transactions_over_mutual_tls() {
    with_store(3, Some(tls()), |_, store| async move {
        store.check("etcdctl put foo bar", "OK\n").await;
        store.check("etcdctl get foo", "foo\nbar\n").await;
        store.check("etcdctl put /a/1 x && etcdctl put /a/2 y", "OK\nOK\n").await;
        store
            .check(
                "etcdctl get /a/ --prefix --consistency=s --order=DESCEND --sort-by=VALUE --print-value-only",
                "y\nx\n",
            )
            .await;
        let twice = r#"printf '\n\nput a 1\nput a 2\n\n\n' | sed 1d | etcdctl txn"#;
        store.check_fails(twice, "Error: etcdserver: duplicate key given in txn request\n", 1).await;
        let big = "head -c 1600000 /dev/zero | tr '\\0' a | etcdctl put big";
        store.check_fails(big, "Error: etcdserver: request is too large\n", 1).await;
    });
}

#[test]
fn a_client_without_a_certificate_is_rejected() {
    with_store(1, Some(tls()), |_, store| async move {
        let command = "env -u ETCDCTL_CERT -u ETCDCTL_KEY etcdctl --command-timeout=1s get foo";
        store.check_fails(command, "Error: context deadline exceeded\n", 1).await;
    });
}

#[test]
fn a_certificate_authenticates_a_user_unless_a_password_is_given() {
    with_store(1, Some(tls()), |_, store| async move {
        let root = "etcdctl user add root:pw && etcdctl user grant-role root root";
        store.check(root, "User root created\nRole root is granted to user root\n").await;
        let role = "etcdctl role add r && etcdctl role grant-permission r readwrite a";
        store.check(role, "Role r created\nRole r updated\n").await;
        let kim = "etcdctl user add kim --no-password && etcdctl user grant-role kim r";
        store.check(kim, "User kim created\nRole r is granted to user kim\n").await;
        store.check("etcdctl auth enable", "Authentication Enabled\n").await;
        let as_kim = |command: &str| {
            let own =
                "ETCDCTL_CERT=${ETCDCTL_CERT%client.crt}kim.crt ETCDCTL_KEY=${ETCDCTL_KEY%client.key}kim.key";
            format!("{own} etcdctl {command}")
        };
        let denied = "Error: etcdserver: permission denied\n";
        store.check(&as_kim("put a 1"), "OK\n").await;
        store.check_fails(&as_kim("put b 1"), denied, 1).await;
        store.check_fails(&as_kim("user list"), denied, 1).await;
        store.check(&as_kim("--user root:pw put b 1"), "OK\n").await;
        // This certificate is valid, but contains no user name.
        store.check_fails("etcdctl put a 1", denied, 1).await;
    });
}

#[test]
fn untrusted_and_expired_certificates_are_rejected() {
    with_store(1, Some(tls()), |_, store| async move {
        for name in ["stranger", "expired"] {
            let own = "ETCDCTL_CERT=${ETCDCTL_CERT%client.crt}NAME.crt ETCDCTL_KEY=${ETCDCTL_KEY%client.key}NAME.key";
            let command = format!("{} etcdctl --command-timeout=1s get foo", own.replace("NAME", name));
            store.check_fails(&command, "Error: context deadline exceeded\n", 1).await;
        }
        store.check("etcdctl put foo bar", "OK\n").await;
    });
}

#[test]
fn watches_report_past_and_new_events_and_end_at_a_compaction() {
    with_store(3, None, |_, store| async move {
        store.check("etcdctl put foo 1 && etcdctl put foo 2", "OK\nOK\n").await;
        let watch = store.run(
            "shown=$(mktemp); timeout 60 etcdctl watch foo --rev=2 --prev-kv >$shown & \
             printed() { while [ $(wc -l <$shown) -lt $1 ] && kill -0 $!; do sleep 0.05; done; }; \
             printed 8; etcdctl del foo >/dev/null; printed 13; kill $!; cat $shown; rm $shown",
        );
        assert_eq!(watch.await.stdout, "PUT\nfoo\n1\nPUT\nfoo\n1\nfoo\n2\nDELETE\nfoo\n2\nfoo\n\n");
        store.check("etcdctl compaction 4", "compacted revision 4\n").await;
        let canceled = store.run("timeout 60 etcdctl watch foo --rev=2").await;
        let expected = "watch was canceled (etcdserver: mvcc: required revision has been compacted)\n\
                        Error: watch is canceled by the server\n";
        assert_eq!((canceled.stderr.as_str(), canceled.code), (expected, 5));
        let compacted = "Error: etcdserver: mvcc: required revision has been compacted\n";
        store.check_fails("etcdctl compaction 3", compacted, 1).await;
        store.check_fails("etcdctl get foo --rev=3", compacted, 1).await;
        let empty =
            "watch was canceled (mvcc: watcher range is empty)\nError: watch is canceled by the server\n";
        store.check_fails("timeout 60 etcdctl watch z a", empty, 5).await;
    });
}

#[test]
fn endpoints_and_members() {
    with_store(3, None, |_, store| async move {
        let health = store.run("etcdctl endpoint health").await;
        assert_eq!(health.code, 0, "{}", health.stderr);
        let healthy =
            (health.stdout + &health.stderr).matches("is healthy: successfully committed proposal").count();
        assert_eq!(healthy, 3);
        let status = store.run("etcdctl endpoint status -w table").await;
        assert_eq!(status.stderr, "");
        let status = status.stdout;
        assert!(
            status.contains("|        ENDPOINT        |        ID        | VERSION | DB SIZE | IS LEADER |"),
            "{status}"
        );
        assert_eq!(status.matches(" 3.5.16 |").count(), 3, "{status}");
        assert_eq!(status.matches(" true |").count(), 1, "{status}");
        let members = store.run("etcdctl member list -w table").await.stdout;
        assert_eq!(members.matches("| started | etcd").count(), 3, "{members}");
        let member = store.etcd.client("test").member_list().await.unwrap().members.remove(0);
        let line = format!(
            "{:x}, started, {}, {}, {}, false",
            member.id, member.name, member.peer_urls[0], member.client_urls[0]
        );
        assert_eq!(store.run("etcdctl member list").await.stdout.lines().next().unwrap(), line);
        store.check("etcdctl alarm list", "").await;
    });
}

#[test]
fn etcdctl_works_after_the_leader_was_killed() {
    with_store(3, None, |world, store| async move {
        store.check("etcdctl put foo before", "OK\n").await;
        let old = store.etcd.leader().unwrap();
        store.etcd.kill(&old).await.unwrap();
        new_leader(&world, &store.etcd, &old).await;
        store.check("etcdctl put foo after", "OK\n").await;
        store.check("etcdctl get foo", "foo\nafter\n").await;
        let index = store.etcd.members().iter().position(|member| member.name == old).unwrap();
        let down = store.run_at(&store.endpoints[index], "etcdctl --command-timeout=1s get foo").await;
        assert_eq!(down.code, 1);
        store.etcd.start(&old).await.unwrap();
        let back = store.run_at(&store.endpoints[index], "etcdctl get foo").await;
        assert_eq!(back.stdout, "foo\nafter\n", "{}", back.stderr);
    });
}
