//! The image agnhost, which Kubernetes' own tests use: what its subcommands print and serve, as far as a simulated
//! container can. A container with another subcommand or flag fails and says so. Counterpart: `test/images/agnhost`.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::parse_duration;
use rand::Rng;

use super::{
    Exits, GRPC_HEALTH_PATH, HttpAnswer, HttpService, Image, LaterAnswer, OnSigterm, OtherPaths, TextDuration,
};
use crate::entrypoint::ProgramRequest;

/// The program's name. The catalogue lists it among the image's programs to identify agnhost.
pub const PROGRAM: &str = "agnhost";
/// The subcommands that work on the container's files, as a script for the simulated shell.
pub const SCRIPT: &str = include_str!("agnhost.sh");
/// Paths of the program in the image.
pub const SCRIPT_PATHS: [&str; 2] = ["/agnhost", "/agnhost-2"];
const SCRIPT_SUBCOMMANDS: [&str; 5] =
    ["dns-server-list", "dns-suffix", "entrypoint-tester", "etc-hosts", "mounttest"];
/// How long the subcommand `liveness` is healthy.
const HEALTHY: Duration = Duration::from_secs(10);

/// Lines that a container prints at regular intervals. Then it ends.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GeneratedLog {
    pub lines: u32,
    pub interval: Duration,
}

/// A server that answers datagrams.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UdpServer {
    pub port: u16,
    /// Whether it reads commands, such as `echo hello`. Otherwise, it always answers with the host name.
    pub has_commands: bool,
}

/// A token that `test-service-account-issuer-discovery` verifies with the keys of its issuer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TokenCheck {
    pub path: String,
    pub audience: String,
}

/// Flags with their values.
type Flags<'a> = BTreeMap<&'a str, &'a str>;

/// Returns the image with the behaviour of the requested subcommand, and the request without the subcommand. Returns
/// `None` for other images.
pub fn with_subcommand(image: &Image, request: &ProgramRequest) -> Option<(Image, ProgramRequest)> {
    if !image.contents.is_some_and(|contents| contents.programs.contains(&PROGRAM)) {
        return None;
    }
    let (program, words) = match request.command.split_first() {
        None => (PROGRAM, request.arguments.clone()),
        Some((program, words)) => (program.as_str(), [words, &request.arguments[..]].concat()),
    };
    if !SCRIPT_PATHS.contains(&format!("/{}", program.trim_start_matches('/')).as_str()) {
        // The command may be a shell that starts agnhost, which is not supported.
        return Some((refused(image, "labkit starts agnhost only without a shell"), request.clone()));
    }
    if words.first().is_some_and(|name| SCRIPT_SUBCOMMANDS.contains(&name.as_str())) {
        let program = if program == PROGRAM { SCRIPT_PATHS[0] } else { program };
        let command = [&[program.to_owned()], &words[..]].concat();
        return Some((image.clone(), ProgramRequest { command, arguments: Vec::new(), ..request.clone() }));
    }
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let adapted = subcommand(image, &words, &request.served).unwrap_or_else(|why| refused(image, &why));
    let request = ProgramRequest { command: Vec::new(), arguments: Vec::new(), ..request.clone() };
    Some((adapted, request))
}

fn refused(image: &Image, why: &str) -> Image {
    let exits = Exits { after: TextDuration::default(), code: 1 };
    Image { logs: vec![format!("agnhost: {why}")], exits: Some(exits), ..image.clone() }
}

fn subcommand(image: &Image, words: &[&str], served: &[String]) -> Result<Image, String> {
    let (name, words) = words.split_first().unwrap_or((&"pause", &[][..]));
    let adapted =
        |serves: Vec<HttpService>, logs: &[String]| Image { serves, logs: logs.to_vec(), ..image.clone() };
    Ok(match *name {
        "pause" => {
            flags(name, words, &[])?;
            adapted(Vec::new(), &["Paused".to_owned(), "Signals registered".to_owned()])
        }
        "serve-hostname" => {
            let has_udp = words.contains(&"--udp");
            // The port answers requests of both HTTP and plain TCP.
            let ignored = ["--http=false", "--http=true", "--http", "--tcp", "--udp"];
            let words: Vec<&str> = words.iter().copied().filter(|word| !ignored.contains(word)).collect();
            let port = port(&flags(name, &words, &["port"])?, "port", 9376)?;
            let served =
                adapted(vec![service(port, OtherPaths::HostName)], &[format!("Serving on port {port}.")]);
            let udp = has_udp.then_some(UdpServer { port, has_commands: false });
            // After SIGTERM it serves for another minute.
            Image { on_sigterm: OnSigterm::Ignores, udp, ..served }
        }
        "test-webserver" => {
            let port = port(&flags(name, words, &["port"])?, "port", 80)?;
            adapted(vec![service(port, OtherPaths::Files)], &[])
        }
        "netexec" => {
            let flags = flags(name, words, &["http-port", "udp-port"])?;
            let port = port(&flags, "http-port", 8080)?;
            let mut logs = vec![format!("Started HTTP server on port {port}")];
            let has_udp = flags.get("udp-port").is_none_or(|port| *port != "-1");
            let udp_port = if has_udp { self::port(&flags, "udp-port", 8081)? } else { 0 };
            logs.extend(has_udp.then(|| format!("Started UDP server on port  {udp_port}")));
            let udp = has_udp.then_some(UdpServer { port: udp_port, has_commands: true });
            Image { udp, ..adapted(vec![service(port, OtherPaths::Netexec)], &logs) }
        }
        "porter" => {
            let in_json = match words {
                [] => false,
                ["--json-response"] => true,
                _ => {
                    return Err(format!(
                        "labkit does not simulate {:?} of the subcommand {name:?}",
                        words.join(" ")
                    ));
                }
            };
            let services = served.iter().filter_map(|variable| {
                let (kind, port) = variable.rsplit_once('_')?;
                let certificate_file = (kind == "SERVE_TLS_PORT").then(|| "/localhost.crt".to_owned());
                let is_known = certificate_file.is_some() || matches!(kind, "SERVE_PORT" | "SERVE_TCP_PORT");
                let port = port.parse().ok().filter(|_| is_known)?;
                Some(HttpService { certificate_file, ..service(port, OtherPaths::Porter { in_json }) })
            });
            adapted(services.collect(), &[])
        }
        "liveness" => {
            flags(name, words, &[])?;
            adapted(vec![liveness()], &[])
        }
        "grpc-health-checking" => adapted(vec![grpc_health(name, words)?], &[]),
        "nettest" => {
            let port = port(&flags(name, words, &["port"])?, "port", 8080)?;
            adapted(vec![service(port, OtherPaths::Nettest)], &[])
        }
        "guestbook" => {
            let flags = flags(name, words, &["http-port", "backend-port", "replicaof"])?;
            let (port, backend_port) = (port(&flags, "http-port", 80)?, port(&flags, "backend-port", 6379)?);
            let replica_of = flags.get("replicaof").map(|host| format!("{host}:{backend_port}"));
            Image { replica_of, ..adapted(vec![service(port, OtherPaths::Guestbook { backend_port })], &[]) }
        }
        "webhook" => webhook(image, name, words, OtherPaths::AdmissionWebhooks)?,
        "crd-conversion-webhook" => webhook(image, name, words, OtherPaths::ConversionWebhook)?,
        "logs-generator" => {
            let flags = flags(name, words, &["log-lines-total", "run-duration"])?;
            Image { generated_log: Some(generated_log(&flags)?), ..adapted(Vec::new(), &[]) }
        }
        "test-service-account-issuer-discovery" => {
            let flags = flags(name, words, &["token-path", "audience"])?;
            let [path, audience] = ["token-path", "audience"]
                .map(|name| flags.get(name).copied().unwrap_or_default().to_owned());
            Image { token_check: Some(TokenCheck { path, audience }), ..adapted(Vec::new(), &[]) }
        }
        other => return Err(format!("labkit does not simulate the subcommand {other:?}")),
    })
}

fn service(port: u16, other_paths: OtherPaths) -> HttpService {
    HttpService { port, other_paths, ..HttpService::default() }
}

/// A server with the certificate of a file.
fn webhook(image: &Image, name: &str, words: &[&str], other_paths: OtherPaths) -> Result<Image, String> {
    let flags = flags(name, words, &["port", "tls-cert-file", "tls-private-key-file", "v"])?;
    let file = |name: &str| {
        let path = flags.get(name).filter(|path| !path.is_empty());
        path.map(|path| (*path).to_owned()).ok_or_else(|| "open : no such file or directory".to_owned())
    };
    file("tls-private-key-file")?;
    let certificate_file = Some(file("tls-cert-file")?);
    let service = HttpService { certificate_file, ..service(port(&flags, "port", 443)?, other_paths) };
    Ok(Image { serves: vec![service], logs: Vec::new(), ..image.clone() })
}

fn liveness() -> HttpService {
    let then = Some(LaterAnswer { after: TextDuration(HEALTHY), code: 500 });
    let healthz = HttpAnswer { body: "ok".to_owned(), then, ..HttpAnswer::default() };
    let paths = BTreeMap::from([("/healthz".to_owned(), healthz)]);
    HttpService { paths, ..service(8080, OtherPaths::NotFound) }
}

/// A gRPC server that is healthy, always or for some seconds.
fn grpc_health(name: &str, words: &[&str]) -> Result<HttpService, String> {
    let flags = flags(name, words, &["port", "delay-unhealthy-sec"])?;
    let seconds = flags.get("delay-unhealthy-sec").and_then(|seconds| seconds.parse().ok());
    let then =
        seconds.map(|seconds| LaterAnswer { after: TextDuration(Duration::from_secs(seconds)), code: 503 });
    let paths = BTreeMap::from([(GRPC_HEALTH_PATH.to_owned(), HttpAnswer { then, ..HttpAnswer::default() })]);
    Ok(HttpService { paths, ..service(port(&flags, "port", 5000)?, OtherPaths::NotFound) })
}

fn generated_log(flags: &Flags<'_>) -> Result<GeneratedLog, String> {
    let value = |name: &str| flags.get(name).copied().unwrap_or("0");
    let (total, duration) = (value("log-lines-total"), value("run-duration"));
    let lines = total.parse::<u32>().ok().filter(|lines| *lines > 0);
    let lines = lines.ok_or_else(|| format!("Invalid total number of lines: {total}"))?;
    let duration = parse_duration(duration)?;
    if duration.is_zero() {
        return Err("Invalid duration: 0s".to_owned());
    }
    Ok(GeneratedLog { lines, interval: duration / lines })
}

/// Returns a line of `logs-generator`. It looks like one of an API server.
pub fn generated_line(number: u32, now: Timestamp, random: &mut impl Rng) -> String {
    let method = ["GET", "POST", "PUT"][random.gen_range(0..3)];
    let namespace = ["kube-system", "default", "ns"][random.gen_range(0..3)];
    let pod: String = (0..4).map(|_| char::from(random.gen_range(b'a'..=b'z'))).collect();
    let code = random.gen_range(200..600);
    let time = now.strftime("%m%d %H:%M:%S%.6f");
    format!(
        "I{time}       1 logs_generator.go:76] {number} {method} /api/v1/namespaces/{namespace}/pods/{pod} {code}"
    )
}

/// Parses `--name=value` and `--name value`, and some short names.
fn flags<'a>(subcommand: &str, words: &[&'a str], known: &[&str]) -> Result<Flags<'a>, String> {
    let mut flags = Flags::new();
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let (name, value) = word.split_once('=').map_or((*word, None), |(name, value)| (name, Some(value)));
        let name = match name {
            "-t" => "log-lines-total",
            "-d" => "run-duration",
            "-v" => "v",
            name => name.strip_prefix("--").unwrap_or_default(),
        };
        if !known.contains(&name) {
            return Err(format!("labkit does not simulate {word:?} of the subcommand {subcommand:?}"));
        }
        let value = value.or_else(|| words.next().copied());
        flags.insert(name, value.ok_or_else(|| format!("flag needs an argument: --{name}"))?);
    }
    Ok(flags)
}

fn port(flags: &Flags<'_>, name: &str, default: u16) -> Result<u16, String> {
    let Some(text) = flags.get(name) else { return Ok(default) };
    text.parse().map_err(|_| format!("invalid argument {text:?} for \"--{name}\" flag"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Catalogue;
    use crate::image_name::ImageName;

    /// Returns the ports, the log and the exit code of a container with this command and these arguments.
    fn start(command: &[&str], arguments: &[&str]) -> (Vec<u16>, String, Option<i32>) {
        let image = ImageName::parse("registry.k8s.io/e2e-test-images/agnhost:2.56").unwrap();
        let owned = |words: &[&str]| words.iter().map(|word| (*word).to_owned()).collect();
        let request = ProgramRequest {
            command: owned(command),
            arguments: owned(arguments),
            ..ProgramRequest::default()
        };
        let (image, _) = with_subcommand(&Catalogue::builtin().find(&image), &request).unwrap();
        let ports = image.serves.iter().map(|service| service.port).collect();
        (ports, image.logs.join("\n"), image.exits.map(|exits| exits.code))
    }

    #[test]
    fn a_subcommand_decides_what_is_printed_and_served() {
        let paused = "Paused\nSignals registered".to_owned();
        assert_eq!(start(&[], &[]), (vec![], paused.clone(), None));
        assert_eq!(start(&["/agnhost"], &["pause"]), (vec![], paused, None));
        let catalogue = Catalogue::builtin();
        let image =
            catalogue.find(&ImageName::parse("registry.k8s.io/e2e-test-images/agnhost:2.56").unwrap());
        let (command, arguments) = (vec!["/agnhost-2".to_owned()], vec!["entrypoint-tester".to_owned()]);
        let request = ProgramRequest { command, arguments, ..ProgramRequest::default() };
        let (_, request) = with_subcommand(&image, &request).unwrap();
        assert_eq!(request.command, ["/agnhost-2", "entrypoint-tester"]);
        let started = "Started HTTP server on port 8083\nStarted UDP server on port  8081".to_owned();
        assert_eq!(start(&["/agnhost", "netexec"], &["--http-port", "8083"]), (vec![8083], started, None));
        assert_eq!(start(&[], &["test-webserver", "--port=81"]), (vec![81], String::new(), None));
        let files = ["--tls-cert-file=/tls.crt", "--tls-private-key-file=/tls.key"];
        let webhook = ["webhook", files[0], files[1], "-v=4", "--port=8444"];
        assert_eq!(start(&[], &webhook), (vec![8444], String::new(), None));
    }

    #[test]
    fn what_is_not_simulated_is_refused() {
        let refused = |arguments: &[&str], expected: &str| {
            assert_eq!(start(&[], arguments), (vec![], format!("agnhost: {expected}"), Some(1)));
        };
        refused(&["inclusterclient"], "labkit does not simulate the subcommand \"inclusterclient\"");
        refused(&["pause", "--fast"], "labkit does not simulate \"--fast\" of the subcommand \"pause\"");
        refused(&["serve-hostname", "--port=x"], "invalid argument \"x\" for \"--port\" flag");
        refused(&["logs-generator", "-t", "5"], "Invalid duration: 0s");
        assert_eq!(start(&["sh", "-c"], &["agnhost pause"]).2, Some(1));
    }
}
