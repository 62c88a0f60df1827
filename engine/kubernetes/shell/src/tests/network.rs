//! Messages and exit codes of the commands that use the network.

use std::net::Ipv4Addr;

use crate::sockets::dns::{Answer, Record, RecordData, RecordType, ResponseCode};
use crate::sockets::{ConnectError, Message, Reply};
use futures::FutureExt;

use super::*;

const WEB: Ipv4Addr = Ipv4Addr::new(10, 96, 0, 80);

/// A network with a name server and the web server `web`, which has one page.
pub(super) struct FakeNetwork;

impl Sockets for FakeNetwork {
    fn send(
        &self,
        address: Ipv4Addr,
        port: u16,
        message: Message,
    ) -> BoxFuture<'static, Result<Reply, ConnectError>> {
        async move {
            match message {
                Message::Dns(question) if question.name == "web.default.svc.cluster.local" => {
                    let record = Record { name: question.name, data: RecordData::A(WEB) };
                    let records = (question.record_type == RecordType::A).then_some(record);
                    Ok(Reply::Dns(Answer {
                        code: ResponseCode::NoError,
                        records: records.into_iter().collect(),
                        ttl: 30,
                    }))
                }
                Message::Dns(_) => Ok(Reply::Dns(Answer::error(ResponseCode::NxDomain))),
                _ if address != WEB => std::future::pending().await,
                Message::Ping => Ok(Reply::Pong { ttl: 62 }),
                _ if port != 80 => Err(ConnectError::Refused),
                Message::Connect => Ok(Reply::Connected),
                Message::Text(text) | Message::Datagram(text) => Ok(Reply::Text(text.repeat(2).into())),
                Message::Http { request, .. } => {
                    let is_found = request.uri().path() == "/";
                    let body =
                        if is_found { format!("{} hello\n", request.method()) } else { "gone\n".to_owned() };
                    let response = http::Response::builder().status(if is_found { 200 } else { 404 });
                    Ok(Reply::Http(response.header("server", "nginx").body(body.into()).unwrap()))
                }
            }
        }
        .boxed()
    }
}

#[track_caller]
fn check_network(script: &str, code: i32, printed: &str) {
    let setup = "echo nameserver 10.96.0.10 >/etc/resolv.conf; echo search default.svc.cluster.local >>/etc/resolv.conf";
    check(&format!("{setup}; {script}"), code, printed);
}

#[test]
fn wget_saves_or_prints_a_page() {
    check_network("wget -qO- http://web/", 0, "GET hello\n");
    check_network(
        "cd /tmp; wget -q web; cat index.html; wget -q web",
        1,
        "GET hello\nwget: can't open 'index.html': File exists\n",
    );
    check_network(
        "wget -O - web | cat",
        0,
        "Connecting to web (10.96.0.80:80)\nwriting to stdout\n-                     100% |*******************************|    10  0:00:00 ETA\nwritten to stdout\nGET hello\n",
    );
    check_network("wget -q web/nope", 1, "wget: server returned error: HTTP/1.1 404 Not Found\n");
    check_network("wget -qO- --post-data a=b web", 0, "POST hello\n");
    check_network("wget --mirror web", 1, "wget: unrecognized option: mirror\n");
    check_network("wget -qT 3 10.0.0.1", 1, "wget: download timed out\n");
    check_network(
        "wget -q web:81",
        1,
        "wget: can't connect to remote host (10.96.0.80): Connection refused\n",
    );
}

#[test]
fn curl_reports_errors_with_its_exit_codes() {
    check_network("curl -s web; curl -so /dev/null -w '%{http_code}\\n' web/nope", 0, "GET hello\n404\n");
    check_network("curl -i web", 0, "HTTP/1.1 200 OK\r\nserver: nginx\r\n\r\nGET hello\n");
    check_network("curl -sSf web/nope", 22, "curl: (22) The requested URL returned error: 404\n");
    check_network("curl nope", 6, "curl: (6) Could not resolve host: nope\n");
    check_network("curl -X DELETE -H 'A: b' web", 0, "DELETE hello\n");
    check_network(
        "curl web:81",
        7,
        "curl: (7) Failed to connect to web port 81 after 0 ms: Could not connect to server\n",
    );
    check_network(
        "curl https://web",
        60,
        "curl: (60) SSL certificate problem: unable to get local issuer certificate\n",
    );
}

#[test]
fn nc_and_ping_check_whether_a_host_answers() {
    check_network("nc -zv web 80; nc -z web 81; echo $?", 0, "web (10.96.0.80:80) open\n1\n");
    check_network("nc -zvw 1 10.0.0.1 80", 1, "nc: 10.0.0.1 (10.0.0.1:80): Connection timed out\n");
    check_network("echo hello | nc -t -w 2 web 80", 0, "hello\nhello\n");
    check_network(
        "echo hello | nc -u -w 2 web 80; echo hi | nc -uw 1 web 81; echo $?",
        0,
        "hello\nhello\n1\n",
    );
    check_network("dig +short web; dig +search +short web; dig +short -x 10.0.0.1", 0, "10.96.0.80\n");
    check_network("getent hosts web", 0, "10.96.0.80      web.default.svc.cluster.local\n");
    check_network("getent hosts nope", 2, "");
    check_network("printf 'GET / HTTP/1.1\\r\\n\\r\\n' | nc web 80 | tail -n 1", 0, "GET hello\n");
    let answered = "PING web (10.96.0.80): 56 data bytes\n64 bytes from 10.96.0.80: seq=0 ttl=62 time=0.000 ms\n\n\
                    --- web ping statistics ---\n1 packets transmitted, 1 packets received, 0% packet loss\n\
                    round-trip min/avg/max = 0.000/0.000/0.000 ms\n";
    check_network("ping -c 1 web", 0, answered);
    check_network(
        "ping -c 2 -W 1 10.0.0.1 | tail -n 1",
        0,
        "2 packets transmitted, 0 packets received, 100% packet loss\n",
    );
}

#[test]
fn curl_reads_options_and_data_from_files() {
    let config = r#"printf '# a comment\nconnect-to = shop::web:80\n-X PUT\nurl = "shop:81"\n' > /tmp/c"#;
    check_network(&format!("{config}; curl -K /tmp/c"), 0, "PUT hello\n");
    check_network(
        "curl -d @/etc/resolv.conf web; curl -d @no web",
        26,
        "POST hello\ncurl: (26) Failed to open no\n",
    );
    check_network("curl --cacert no https://web", 77, "curl: (77) error setting certificate file: no\n");
}

#[test]
fn curl_requests_each_url_and_explains_itself() {
    check_network("cd /tmp; curl -o a web web/x; curl -O web/y; cat a y", 0, "gone\nGET hello\ngone\n");
    check_network(
        "curl -v -u a:b --resolve shop:80:10.96.0.80 shop",
        0,
        "*   Trying 10.96.0.80:80...\n* Connected to 10.96.0.80 (10.96.0.80) port 80\n> GET / HTTP/1.1\n> host: shop\n\
         > user-agent: curl/8.14.1\n> authorization: Basic YTpi\n> \n< HTTP/1.1 200 OK\n< server: nginx\n< \nGET hello\n",
    );
    check_network(
        "curl -o /dev/null -w '%{time_total} %{certs}' web",
        0,
        "labkit: curl --write-out %{certs} is not simulated\n0.000000 %{certs}",
    );
}

#[test]
fn ip_shows_only_what_is_asked_for() {
    let check_ip = |script: &str, code, printed: &str| {
        check(&format!("echo 10.244.1.5 web > /etc/hosts; {script}"), code, printed);
    };
    check_ip(
        "ip addr show eth0 | grep -o 'inet [^ ]*'; ip a s dev lo | grep -c inet",
        0,
        "inet 10.244.1.5/24\n1\n",
    );
    check_ip(
        "ip -o -4 addr list eth0 | awk '{print $2, $4}'; ip link show type bridge",
        0,
        "eth0 10.244.1.5/24\n",
    );
    check_ip(
        "ip -br a",
        0,
        "lo               UNKNOWN        127.0.0.1/8 \neth0@if8         UP             10.244.1.5/24 \n",
    );
    check_ip("ip route show default", 0, "default via 10.244.1.1 dev eth0\n");
    check_ip("ip r get 10.96.0.1", 0, "10.96.0.1 via 10.244.1.1 dev eth0 src 10.244.1.5\n");
    check_ip("ip link show docker0", 1, "ip: can't find device 'docker0'\n");
    check_ip("ip link set eth0 down", 2, "ip: RTNETLINK answers: Operation not permitted\n");
}
