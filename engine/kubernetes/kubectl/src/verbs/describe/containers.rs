//! The containers of a Pod or a Pod template.

use labkit_api::Quantity;
use labkit_api::json::Json;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;

use super::page::{Page, plain, sorted_by};

const SECCOMP: &str = "    SeccompProfile:\t{type?}\n      LocalhostProfile:\t{localhostProfile?}\n";
const TERMINATED: &str = "\tTerminated
      Reason:\t{reason?}
      Message:\t{message?}
      Exit Code:\t{exitCode|0}
      Signal:\t{signal?}
      Started:\t{startedAt:time}
      Finished:\t{finishedAt:time}
";
const PROBE_TIMES: &str = " delay={initialDelaySeconds|0}s timeout={timeoutSeconds|0}s period={periodSeconds|0}s \
    #success={successThreshold|0} #failure={failureThreshold|0}";
const FIELD: &str = " ({apiVersion}:{fieldPath})";
/// The characters that Go does not escape in the path of a URL, apart from letters and digits.
const KEPT_IN_PATH: &str = "-_.~$&+,/:;=@";

/// Adds a title and the containers, unless there are none. For a template, `statuses` and `pod` are null.
pub(super) fn list(page: &mut Page, title: &str, containers: &Value, statuses: &Value, pod: &Value) {
    if !containers.items().is_empty() {
        page.line(title);
    }
    for container in containers.items() {
        let status = statuses.items().iter().find(|status| status["name"] == container["name"]);
        let status = status.unwrap_or(&Value::Null);
        page.put(container, if pod.is_null() { "   {name}:\n" } else { "  {name}:\n" });
        page.put_some(status, "    Container ID:\t{containerID}\n");
        page.put(container, "    Image:\t{image}\n");
        page.put_some(status, "    Image ID:\t{imageID}\n");
        ports(page, "Port", "{containerPort}", container["ports"].items());
        ports(page, "Host Port", "{hostPort|0}", container["ports"].items());
        page.put(&container["securityContext"]["seccompProfile"], SECCOMP);
        words(page, "Command", container["command"].items());
        words(page, "Args", container["args"].items());
        if !status.is_null() {
            state(page, "State", &status["state"]);
            if !status["lastState"]["terminated"].is_null() {
                state(page, "Last State", &status["lastState"]);
            }
            page.put(status, "    Ready:\t{ready:Bool}\n    Restart Count:\t{restartCount|0}\n");
        }
        resources(page, &container["resources"], "    ");
        probe(page, "Liveness", &container["livenessProbe"]);
        probe(page, "Readiness", &container["readinessProbe"]);
        probe(page, "Startup", &container["startupProbe"]);
        environment(page, container, pod);
        mounts(page, container);
    }
}

fn ports(page: &mut Page, title: &str, number: &str, ports: &[Value]) {
    let port =
        |port: &Value| [number, "/{protocol}", " ({name?})"].map(|part| page.render(port, part)).concat();
    let text = ports.iter().map(port).collect::<Vec<_>>().join(", ");
    page.line(match ports.len() {
        0 => format!("    {title}:\t<none>"),
        1 => format!("    {title}:\t{text}"),
        _ => format!("    {title}s:\t{text}"),
    });
}

fn words(page: &mut Page, title: &str, words: &[Value]) {
    if !words.is_empty() {
        page.line(format!("    {title}:"));
    }
    words.iter().flat_map(|word| word.text().split('\n')).for_each(|line| page.line(format!("      {line}")));
}

fn state(page: &mut Page, title: &str, state: &Value) {
    let (details, layout) = match (&state["running"], &state["terminated"]) {
        (Value::Null, Value::Null) => (&state["waiting"], "\tWaiting\n      Reason:\t{reason?}\n"),
        (Value::Null, terminated) => (terminated, TERMINATED),
        (running, _) => (running, "\tRunning\n      Started:\t{startedAt:time}\n"),
    };
    page.put_all(details, &["    ", title, ":", layout]);
}

pub(super) fn resources(page: &mut Page, resources: &Value, indent: &str) {
    page.fields(&resources["limits"], indent, "Limits");
    page.fields(&resources["requests"], indent, "Requests");
}

fn probe(page: &mut Page, title: &str, probe: &Value) {
    let actions = [
        ("exec", "exec {command:list}"),
        ("tcpSocket", "tcp-socket {host}:{port}"),
        ("grpc", "grpc <pod>:{port} {service}"),
    ];
    let action = match actions.into_iter().find(|(field, _)| !probe[field].is_null()) {
        Some((field, layout)) => page.render(&probe[field], layout),
        None if !probe["httpGet"].is_null() => format!("http-get {}", url(&probe["httpGet"])),
        None => return,
    };
    let times = page.render(probe, PROBE_TIMES);
    page.line(format!("    {title}:\t{action}{times}"));
}

fn url(action: &Value) -> String {
    let escape = |letter: char| {
        let text = letter.to_string();
        if KEPT_IN_PATH.contains(letter) {
            text
        } else {
            utf8_percent_encode(&text, NON_ALPHANUMERIC).to_string()
        }
    };
    let (host, path) = (action["host"].text(), action["path"].text());
    let host = if host.contains(':') { format!("[{host}]") } else { host.to_owned() };
    let slash = if path.is_empty() || path.starts_with('/') { "" } else { "/" };
    let (scheme, port) = (action["scheme"].text().to_lowercase(), plain(&action["port"]));
    format!("{scheme}://{host}:{port}{slash}{}", path.chars().map(escape).collect::<String>())
}

fn environment(page: &mut Page, container: &Value, pod: &Value) {
    let (sources, variables) = (container["envFrom"].items(), container["env"].items());
    if !sources.is_empty() {
        page.line("    Environment Variables from:");
    }
    for source in sources {
        let (kind, field) = if source["secretRef"].is_null() {
            ("ConfigMap", "configMapRef")
        } else {
            ("Secret", "secretRef")
        };
        page.put_all(&source[field], &["      {name}\t", kind]);
        page.put(source, " with prefix '{prefix?}'");
        page.put(&source[field], "\tOptional: {optional|false}\n");
    }
    page.line(if variables.is_empty() { "    Environment:\t<none>" } else { "    Environment:" });
    for variable in variables {
        if let Some(value) = value_of(page, variable, container, pod) {
            page.line(format!("      {}:\t{value}", variable["name"].text()));
        }
    }
}

/// Describes the value of an environment variable. Returns `None` for a source that kubectl omits.
fn value_of(page: &Page, variable: &Value, container: &Value, pod: &Value) -> Option<String> {
    let entries = variable["valueFrom"].entries();
    let Some(&(kind, source)) = entries.first() else {
        return Some(variable["value"].text().replace('\n', "\n      \t"));
    };
    let (value, layout) = match (kind, source["fieldPath"].text()) {
        ("secretKeyRef", _) => {
            ("", "<set to the key '{key}' in secret '{name}'>\tOptional: {optional|false}")
        }
        ("configMapKeyRef", _) => {
            ("", "<set to the key '{key}' of config map '{name}'>\tOptional: {optional|false}")
        }
        ("resourceFieldRef", _) => {
            return Some(resource_value(source, container) + &page.render(source, " ({resource})"));
        }
        ("fieldRef", "metadata.name") => (pod.name(), FIELD),
        ("fieldRef", "metadata.namespace") => (pod.namespace(), FIELD),
        ("fieldRef", _) => ("", FIELD),
        _ => return None,
    };
    Some(format!("{value}{}", page.render(source, layout)))
}

/// Returns a request or limit of the container, in multiples of the divisor.
fn resource_value(source: &Value, container: &Value) -> String {
    let resource = source["resource"].text();
    let (list, name) = resource.split_once('.').unwrap_or_default();
    let amount = |value: &Value| Quantity::from_value(value).unwrap_or_default().milli().unsigned_abs();
    let divisor = Some(amount(&source["divisor"])).filter(|milli| *milli > 0).unwrap_or(1000);
    match amount(&container["resources"][list][name]).div_ceil(divisor) {
        0 if matches!(resource, "limits.cpu" | "limits.memory") => "node allocatable".to_owned(),
        value => value.to_string(),
    }
}

fn mounts(page: &mut Page, container: &Value) {
    let mounts = sorted_by(&container["volumeMounts"], "mountPath");
    let none = if mounts.is_empty() { "\t<none>" } else { "" };
    page.line(format!("    Mounts:{none}"));
    for mount in mounts {
        page.put_all(
            mount,
            &["      {mountPath} from {name} (", if mount["readOnly"] == true { "ro" } else { "rw" }],
        );
        page.put(mount, ",path=\"{subPath?}\"");
        page.line(")");
    }
    let devices = sorted_by(&container["volumeDevices"], "devicePath");
    if !devices.is_empty() {
        page.line(format!("    Devices:{none}"));
    }
    devices.into_iter().for_each(|device| page.put(device, "      {devicePath} from {name}\n"));
}
