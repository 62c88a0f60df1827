//! Health endpoints: `ok`, or a line per check. Counterpart: `k8s.io/apiserver/pkg/server/healthz`.
//!
//! `/livez` and the older `/healthz` say whether the server needs a restart, `/readyz` whether it can take requests.

use std::time::Duration;

use http::StatusCode;
use labkit_client::Response;
use labkit_etcd::RangeRequest;
use labkit_kinds::groups::KINDS;

use super::query::Query;
use crate::auth::access_control::AccessControl;
use crate::codec::respond;
use crate::registry::Registry;

/// `--etcd-healthcheck-timeout` and `--etcd-readycheck-timeout`.
const ETCD_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) const ENDPOINTS: [&str; 3] = ["healthz", "livez", "readyz"];

/// Returns the checks of an endpoint. The hooks are the steps of `Server::start` that upstream has, too. They pass,
/// because a server takes no request before they are complete.
pub(crate) fn checks(access: &AccessControl, endpoint: &str) -> Vec<&'static str> {
    let is_readiness = endpoint == "readyz";
    let has_fairness = access.options.flow_control.has_priority_and_fairness;
    let all = [
        ("ping", true),
        ("log", true),
        ("etcd", true),
        ("etcd-readiness", is_readiness),
        ("informer-sync", is_readiness),
        ("poststarthook/generic-apiserver-start-informers", true),
        ("poststarthook/priority-and-fairness-config-consumer", has_fairness),
        ("poststarthook/priority-and-fairness-filter", has_fairness),
        ("poststarthook/max-in-flight-filter", !has_fairness),
        ("poststarthook/start-system-namespaces-controller", true),
        ("poststarthook/rbac/bootstrap-roles", access.has_rbac()),
        ("poststarthook/bootstrap-controller", true),
        ("poststarthook/start-kubernetes-service-cidr-controller", true),
    ];
    all.into_iter().filter_map(|(name, is_present)| is_present.then_some(name)).collect()
}

/// Serves `/readyz` with the options `?verbose` and `?exclude=etcd`, a single check such as `/readyz/etcd`, and the like.
pub(crate) async fn serve(access: &AccessControl, endpoint: &str, rest: &[&str], query: &Query) -> Response {
    let (mut checks, single) = (checks(access, endpoint), rest.join("/"));
    let mut excluded = if single.is_empty() { query.all("exclude") } else { Vec::new() };
    checks.retain(|check| single.is_empty() || *check == single);
    let is_excluded = |check: &str| excluded.iter().any(|excluded| excluded == check);
    // Both checks of etcd share one read.
    let needs_etcd = checks.iter().any(|check| check.starts_with("etcd") && !is_excluded(check));
    let etcd = if needs_etcd { probe_etcd(&access.registry).await } else { Ok(()) };
    let run = |check: &str| match check {
        "etcd" | "etcd-readiness" => etcd.clone(),
        "informer-sync" => check_caches(&access.registry),
        _ => Ok(()),
    };
    if !single.is_empty() {
        return match checks.first().map(|check| run(check)) {
            None => respond::page_not_found(),
            Some(Ok(())) => respond::text(StatusCode::OK, "ok"),
            Some(Err(why)) => {
                respond::text(StatusCode::INTERNAL_SERVER_ERROR, &format!("internal server error: {why}\n"))
            }
        };
    }
    let (mut lines, mut is_healthy) = (String::new(), true);
    for check in &checks {
        let (sign, result) = if is_excluded(check) {
            ("[+]", " excluded: ok\n")
        } else if run(check).is_ok() {
            ("[+]", " ok\n")
        } else {
            ("[-]", " failed: reason withheld\n")
        };
        is_healthy &= sign == "[+]";
        lines.extend([sign, check, result]);
    }
    excluded.retain(|name| !checks.contains(&name.as_str()));
    excluded.sort();
    excluded.dedup();
    if !excluded.is_empty() {
        let names: Vec<String> =
            excluded.iter().map(|name| labkit_kinds::validation::field::quoted(name)).collect();
        lines +=
            &format!("warn: some health checks cannot be excluded: no matches for {}\n", names.join(","));
    }
    if !is_healthy {
        respond::text(StatusCode::INTERNAL_SERVER_ERROR, &format!("{lines}{endpoint} check failed\n"))
    } else if query.has("verbose") {
        respond::text(StatusCode::OK, &format!("{lines}{endpoint} check passed\n"))
    } else {
        respond::text(StatusCode::OK, "ok")
    }
}

/// Checks that the caches which every request may need have their first list.
fn check_caches(registry: &Registry) -> Result<(), String> {
    let waiting = KINDS.iter().filter(|kind| kind.is_eager && registry.cache(kind).revision() == 0).count();
    if waiting == 0 { Ok(()) } else { Err(format!("{waiting} informers not started yet")) }
}

async fn probe_etcd(registry: &Registry) -> Result<(), String> {
    let probe = registry.store.range(RangeRequest::key("/registry/health"));
    let why = match tokio::time::timeout(ETCD_TIMEOUT, probe).await {
        Ok(Ok(_)) => return Ok(()),
        Ok(Err(error)) => error.to_string(),
        Err(_elapsed) => "context deadline exceeded".to_owned(),
    };
    Err(format!("error getting data from etcd: {why}"))
}

pub(crate) async fn etcd_answers(registry: &Registry) -> bool {
    probe_etcd(registry).await.is_ok()
}
