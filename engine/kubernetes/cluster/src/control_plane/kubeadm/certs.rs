//! `kubeadm certs` and `kubeadm init phase certs`. Counterpart: `cmd/certs.go`.

use std::fmt::Write as _;
use std::time::Duration;

use jiff::Timestamp;
use labkit_api::duration::human_duration;
use labkit_flags::{Flag, FlagSet, Syntax};
use labkit_gaps::Gap;
use labkit_node::Machine;
use labkit_shell::columns;
use serde_json::{Value, json};

use super::super::Caller;
use super::super::certificates::list::KUBERNETES;
use super::super::certificates::{Expiration, Renewal, create_missing, expirations, renew, renewable};
use super::super::manifests::NAMESPACE;
use super::command::{Kubeadm, Outcome};
use super::config::CONFIG;
use crate::cluster::Cluster;

const DONE: &str = "\nDone renewing certificates. You must restart the kube-apiserver, kube-controller-manager, \
                    kube-scheduler and etcd, so that they can use the new certificates.\n";
/// kubeadm's limit for reading its configuration.
const CONFIG_TIMEOUT: Duration = Duration::from_millis(350);

impl Cluster {
    /// Returns the names of a node's certificates that have expired, as `kubeadm certs check-expiration` has them.
    pub fn expired_certificates(&self, node: &str) -> Vec<&'static str> {
        let now = self.inner.world.clock().now();
        let found = self.machine(node).and_then(|machine| expirations(machine).ok());
        let expired = found
            .into_iter()
            .flatten()
            .flatten()
            .filter(|entry| entry.expires.is_some_and(|date| date < now));
        expired.map(|entry| entry.name).collect()
    }
}

pub(super) async fn run(kubeadm: &Kubeadm<'_>, words: &[&str]) -> Outcome {
    let Kubeadm { cluster, machine, call, .. } = *kubeadm;
    let mut stdout = String::new();
    let result = match words {
        ["certs", "check-expiration", arguments @ ..] if asks_for_json(arguments) => {
            let now = cluster.inner.world.clock().now();
            expirations(machine).map(|[certificates, authorities]| {
                stdout = format!("{:#}\n", expiration_info(&certificates, &authorities, now));
            })
        }
        ["init", "phase", "certs", ..] => {
            create_missing(&cluster.inner.world, machine, &call.arguments()[3..], &mut stdout)
        }
        ["certs", .., flag] if flag.starts_with('-') => {
            Gap::Option { program: "kubeadm certs".to_owned(), option: (*flag).to_owned() }.report();
            Err(format!("unknown flag: {flag}"))
        }
        ["certs", "check-expiration"] => {
            stdout = read_config(cluster, machine, "check-expiration").await;
            let now = cluster.inner.world.clock().now();
            expirations(machine).map(|[certificates, authorities]| {
                stdout.push_str(&tables(&certificates, &authorities, now));
            })
        }
        ["certs", "renew"] => Err("subcommand is required".to_owned()),
        ["certs", "renew", name] => {
            let named: Vec<_> = renewable().filter(|(known, _)| *name == "all" || known == name).collect();
            if named.is_empty() {
                Err(format!("unknown command {name:?} for \"kubeadm certs renew\""))
            } else {
                stdout = read_config(cluster, machine, "renew").await;
                renew_all(cluster, machine, &named, &mut stdout).map(|()| {
                    if *name == "all" {
                        stdout.push_str(DONE);
                    }
                })
            }
        }
        _ => Err(super::unsupported()),
    };
    call.print(stdout).await?;
    Ok(result?)
}

/// Whether the arguments are a spelling of `--output=json`, and nothing else.
fn asks_for_json(arguments: &[&str]) -> bool {
    let parsed = FlagSet::new(Syntax::Pflag, [Flag::value("output").letter('o')]).parse(arguments);
    parsed.is_ok_and(|flags| flags.value("output") == Some("json") && flags.operands.is_empty())
}

fn renew_all(
    cluster: &Cluster,
    machine: &Machine,
    named: &[(&str, &str)],
    stdout: &mut String,
) -> Result<(), String> {
    for (name, description) in named {
        let line = match renew(&cluster.inner.world, machine, name)? {
            Renewal::Renewed => format!("{description} renewed\n"),
            Renewal::Missing => format!("MISSING! {description}\n"),
            Renewal::External(authority) => {
                format!("Detected external {authority}, {description} can't be renewed\n")
            }
        };
        stdout.push_str(&line);
    }
    Ok(())
}

/// Reads the cluster's configuration, which kubeadm does first. It works without it, too. Returns what kubeadm prints.
async fn read_config(cluster: &Cluster, machine: &Machine, prefix: &str) -> String {
    let mut text = format!(
        "[{prefix}] Reading configuration from the \"{CONFIG}\" ConfigMap in namespace \"{NAMESPACE}\"...\n\
         [{prefix}] Use 'kubeadm init phase upload-config kubeadm --config your-config-file' to re-upload it.\n"
    );
    let admin = machine.read_file(&format!("{KUBERNETES}/admin.conf"));
    let is_read = match admin.and_then(|config| Caller::from_kubeconfig(&config)) {
        // Without a kubeconfig, kubeadm does not try.
        Err(_) => return String::new(),
        Ok(caller) => {
            let client = cluster.client_of_program("kubeadm", caller);
            let path = format!("/api/v1/namespaces/{NAMESPACE}/configmaps/{CONFIG}");
            let request = client.raw(http::Method::GET, &path, None);
            matches!(tokio::time::timeout(CONFIG_TIMEOUT, request).await, Ok(Ok((200, _))))
        }
    };
    if !is_read {
        let _ = writeln!(
            text,
            "[{prefix}] Error reading configuration from the Cluster. Falling back to default configuration"
        );
    }
    text.push('\n');
    text
}

fn tables(certificates: &[Expiration], authorities: &[Expiration], now: Timestamp) -> String {
    let heads = |heads: &[&str]| heads.iter().map(|head| (*head).to_owned()).collect::<Vec<_>>();
    let row = |entry: &Expiration| {
        let Some(expires) = entry.expires else {
            let cells = if entry.authority.is_some() { 4 } else { 3 };
            return [vec![format!("!MISSING! {}", entry.name)], vec![String::new(); cells]].concat();
        };
        let is_external = if entry.is_external { "yes" } else { "no" };
        let mut row = vec![
            entry.name.to_owned(),
            expires.strftime("%b %d, %Y %H:%M UTC").to_string(),
            left(now, expires),
        ];
        row.extend(entry.authority.map(str::to_owned));
        row.push(format!("{is_external:<8}"));
        row
    };
    let first =
        heads(&["CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "CERTIFICATE AUTHORITY", "EXTERNALLY MANAGED"]);
    let second = heads(&["CERTIFICATE AUTHORITY", "EXPIRES", "RESIDUAL TIME", "EXTERNALLY MANAGED"]);
    let table = |heads, entries: &[Expiration]| {
        columns(&[heads].into_iter().chain(entries.iter().map(row)).collect::<Vec<_>>(), 10)
    };
    let first = table(first, certificates);
    let second = table(second, authorities);
    format!("{first}\n{second}")
}

/// Counterpart: `CertificateExpirationInfo`.
fn expiration_info(certificates: &[Expiration], authorities: &[Expiration], now: Timestamp) -> Value {
    let item = |entry: &Expiration| {
        let mut item = json!({
            "name": entry.name,
            "expirationDate": entry.expires.map(|date| date.strftime("%FT%TZ").to_string()),
            "residualTime": entry.expires.map_or(0, |date| date.duration_since(now).as_secs()),
            "externallyManaged": entry.is_external,
            "missing": entry.expires.is_none(),
        });
        if let Some(authority) = entry.authority {
            item["caName"] = json!(authority);
        }
        item
    };
    json!({
        "kind": "CertificateExpirationInfo", "apiVersion": "output.kubeadm.k8s.io/v1alpha3",
        "certificates": certificates.iter().map(item).collect::<Vec<_>>(),
        "certificateAuthorities": authorities.iter().map(item).collect::<Vec<_>>(),
    })
}

/// Returns the time until the expiry, in the form of `kubectl get`.
fn left(now: Timestamp, expires: Timestamp) -> String {
    match expires.duration_since(now).as_secs() {
        ..-1 => "<invalid>".to_owned(),
        seconds => human_duration(Duration::from_secs(u64::try_from(seconds).unwrap_or_default())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn certificates_are_listed_as_by_kubeadm() {
        let now: Timestamp = "2027-01-02T00:00:00Z".parse().unwrap();
        let entry = |name, expires: Option<&str>, authority| Expiration {
            name,
            expires: expires.map(|date| date.parse().unwrap()),
            authority,
            is_external: false,
        };
        let certificates = [
            entry("admin.conf", Some("2027-01-01T00:00:00Z"), Some("ca")),
            entry("apiserver", Some("2028-01-02T00:00:00Z"), Some("ca")),
            entry("etcd-peer", None, Some("etcd-ca")),
        ];
        let authorities = [entry("ca", Some("2035-12-30T00:00:00Z"), None)];
        let expected = [
            "CERTIFICATE           EXPIRES                  RESIDUAL TIME   CERTIFICATE AUTHORITY   EXTERNALLY MANAGED",
            "admin.conf            Jan 01, 2027 00:00 UTC   <invalid>       ca                      no",
            "apiserver             Jan 02, 2028 00:00 UTC   365d            ca                      no",
            "!MISSING! etcd-peer",
            "",
            "CERTIFICATE AUTHORITY   EXPIRES                  RESIDUAL TIME   EXTERNALLY MANAGED",
            "ca                      Dec 30, 2035 00:00 UTC   8y              no",
        ];
        let printed = tables(&certificates, &authorities, now);
        assert_eq!(printed.lines().map(str::trim_end).collect::<Vec<_>>(), expected);
    }
}
