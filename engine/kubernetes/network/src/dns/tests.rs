//! The effect of a Corefile's plugins, and its errors.

use std::net::{Ipv4Addr, SocketAddrV4};
use std::time::Duration;

use futures::future::BoxFuture;
use labkit_sim::{Pace, run};
use parking_lot::Mutex;

use super::corefile::Corefile;
use super::plugins::{Plugins, Query};
use super::records::tests::objects;
use super::*;
use crate::message::{ConnectError, Message, Reply};

const WEB: &str = "web.shop.svc.cluster.local";

/// A container whose messages are never answered.
#[derive(Default)]
struct Container(Mutex<Vec<String>>);

impl DnsContainer for Container {
    fn read(&self, path: &str) -> Result<String, String> {
        (path == "/etc/resolv.conf").then(|| "nameserver 8.8.8.8\n".to_owned()).ok_or_else(String::new)
    }

    fn print(&self, line: &str) {
        self.0.lock().push(line.to_owned());
    }

    fn send(&self, _: SocketAddrV4, _: Message) -> BoxFuture<'static, Result<Reply, ConnectError>> {
        Box::pin(std::future::pending())
    }
}

fn parse(text: &str) -> Result<Corefile, String> {
    Corefile::parse("Corefile", text, &|path| Container::default().read(path))
}

/// Returns kubeadm's Corefile with more plugins, from line 3 on.
fn with(plugins: &str) -> String {
    KUBEADM_COREFILE.replacen("errors\n", &format!("errors\n{plugins}\n"), 1)
}

/// Asks for the addresses of names, every ten seconds. Compares the log and the answers.
#[track_caller]
fn check(text: &str, names: &[&str], expected: &[&str]) {
    let (plugins, container, objects) =
        (Plugins::new(parse(text).unwrap()), &Container::default(), &objects());
    run(Pace::Virtual, 1, |_| async move {
        for name in names {
            let (question, source) = (&Question::new(name, RecordType::A), Ipv4Addr::new(10, 244, 1, 9));
            let answer = plugins.answer(Query { question, source, port: 53, objects, container }).await;
            container.print(&match answer.addresses().next().zip(answer.records.first()) {
                Some((address, first)) => format!("{} {} {address}", first.name, answer.ttl),
                None => answer.code.to_string(),
            });
            tokio::time::sleep(Duration::from_secs(10)).await;
        }
    });
    assert_eq!(*container.0.lock(), expected);
}

#[test]
fn the_zone_of_the_cluster_can_be_changed() {
    let (web, pod) = ("web.shop.svc.cluster.local 30 10.96.7.7", "10-244-9-9.shop.pod.cluster.local");
    assert_eq!(parse(KUBEADM_COREFILE).unwrap().warnings, [""; 0]);
    check(KUBEADM_COREFILE, &[WEB, WEB, "example.com"], &[web, web, "NXDOMAIN"]);
    let other = KUBEADM_COREFILE.replace("cluster.local", "lab.test").replace("ttl 30", "ttl 7");
    check(&other, &[WEB, "web.shop.svc.lab.test"], &["NXDOMAIN", "web.shop.svc.lab.test 7 10.96.7.7"]);
    check(&KUBEADM_COREFILE.replace("insecure", "disabled"), &[pod], &["NXDOMAIN"]);
    check(&KUBEADM_COREFILE.replace(".:53", "cluster.local"), &[WEB, "example.com"], &[web, "REFUSED"]);
}

#[test]
fn hosts_hides_the_cluster_unless_it_falls_through() {
    let mail = "mail.example.com";
    let cached = ["mail.example.com 30 10.1.2.3", "mail.example.com 20 10.1.2.3", "SERVFAIL"];
    check(&with("hosts {\n10.1.2.3 mail.example.com\n}"), &[mail, mail, WEB], &cached);
    let passing = with("hosts {\n10.1.2.3 mail.example.com\nfallthrough\n}");
    check(&passing, &["mail.shop.svc.cluster.local"], &["mail.shop.svc.cluster.local 30 10.1.2.3"]);
}

#[test]
fn names_are_rewritten() {
    let (asked, rewritten) = (["web.example.com 30 10.96.7.7"], ["web.shop.svc.cluster.local 30 10.96.7.7"]);
    let check = |rule: &str, expected: &[&str]| check(&with(rule), &["web.example.com"], expected);
    check("rewrite name web.example.com web.shop.svc.cluster.local", &asked);
    check("rewrite name suffix .example.com .shop.svc.cluster.local", &rewritten);
    check("rewrite name substring example.com shop.svc.cluster.local answer auto", &asked);
    check(
        "rewrite continue name prefix web db\nrewrite name db.example.com web.shop.svc.cluster.local",
        &["db.example.com 30 10.96.7.7"],
    );
    check(
        "rewrite stop {\nname regex (.*)\\.example\\.com {1}.shop.svc.cluster.local\n\
         answer name (.*)\\.shop\\.svc {1}.example.com\n}",
        &asked,
    );
}

#[test]
fn questions_and_errors_are_logged() {
    let logged = "[INFO] 10.244.1.9:32768 - 1 \"A IN web.shop.svc.cluster.local. udp 44 false 512\" NOERROR qr,aa,rd 86 0s";
    check(&with("log"), &[WEB], &[logged, "web.shop.svc.cluster.local 30 10.96.7.7"]);
    let stub = format!("{KUBEADM_COREFILE}consul.local:53 {{\nerrors\nforward . 10.150.0.1\n}}");
    let error = "[ERROR] plugin/errors: 2 db.consul.local. A: read udp 10.150.0.1:53: i/o timeout";
    check(&stub, &["db.consul.local"], &[error, "SERVFAIL"]);
}

#[test]
fn nothing_is_ignored_in_silence() {
    let refuses = |plugins: &str, end: &str| {
        let error = parse(&with(plugins)).unwrap_err();
        assert!(error.ends_with(end), "{error}");
    };
    refuses("hots", "Corefile:3 - Error during parsing: Unknown directive 'hots'");
    refuses("file db.example", "labkit: 'file db.example' is not simulated");
    refuses(
        "log {\nclass error\n}",
        "plugin/log: Corefile:4 - Error during parsing: labkit: 'class error' is not simulated",
    );
    refuses("rewrite name web", "plugin/rewrite: too few arguments for a name rule");
    refuses("rewrite name regex ( x", "invalid regex matching pattern: (");
    refuses("forward . dns.example", "plugin/forward: not an IP address or file: \"dns.example\"");
    refuses("kubernetes lab.test", "this plugin can only be used once per Server Block");
    refuses("cache 0", "cache TTL can not be zero or negative: 0");
    refuses("reload 1ms", "greater or equal to 2s");
    refuses("hosts {", "Unexpected end of file, expecting '}'");
    refuses("}", "Unexpected '}' because no matching opening brace");
    let warnings = parse(&with("hosts {\n10.1.2 db\n}")).unwrap().warnings;
    assert_eq!(warnings, ["Corefile:4: ignored: not an IPv4 address with names"]);
}
