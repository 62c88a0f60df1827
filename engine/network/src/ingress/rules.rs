//! Finds the backend of a request in the rules of Ingresses. Pure.

use k8s_openapi::api::networking::v1::{HTTPIngressPath, Ingress, IngressBackend, IngressRule};

/// Returns the backend and its Ingress. Among equal rules, the first Ingress wins.
pub(super) fn backend<'a>(
    ingresses: &'a [Ingress],
    host: &str,
    path: &str,
) -> Option<(&'a Ingress, &'a IngressBackend)> {
    let all = || ingresses.iter().flat_map(|ingress| rules(ingress).iter().map(move |rule| (ingress, rule)));
    // Only the rules of the most specific host count, as in a `server` block of nginx.
    let best = all().filter_map(|(_, rule)| host_rank(rule, host)).max();
    let of_host = || all().filter(|(_, rule)| best.is_some() && host_rank(rule, host) == best);
    let paths = of_host().flat_map(|(ingress, rule)| {
        let paths = rule.http.iter().flat_map(|http| &http.paths);
        paths.filter_map(move |own| Some((path_rank(own, path)?, (ingress, &own.backend))))
    });
    let matched = paths.min_by_key(|(rank, _)| std::cmp::Reverse(*rank)).map(|(_, found)| found);
    let without_rules = ingresses.iter().filter(|ingress| rules(ingress).is_empty());
    let mut defaults = of_host().map(|(ingress, _)| ingress).chain(without_rules);
    matched.or_else(|| {
        defaults.find_map(|ingress| Some((ingress, ingress.spec.as_ref()?.default_backend.as_ref()?)))
    })
}

fn rules(ingress: &Ingress) -> &[IngressRule] {
    ingress.spec.as_ref().and_then(|spec| spec.rules.as_deref()).unwrap_or_default()
}

/// A name ranks above a wildcard, and a wildcard above a rule for all hosts.
fn host_rank(rule: &IngressRule, host: &str) -> Option<u8> {
    match rule.host.as_deref().unwrap_or_default() {
        "" => Some(0),
        own if own == host => Some(2),
        own => (own.strip_prefix("*.")? == host.split_once('.')?.1).then_some(1),
    }
}

/// An exact path ranks above all prefixes, and a longer prefix above a shorter one.
fn path_rank(rule: &HTTPIngressPath, path: &str) -> Option<(bool, usize)> {
    let own = rule.path.as_deref().unwrap_or("/");
    let prefix = own.trim_end_matches('/');
    let matches = match rule.path_type.as_str() {
        "Exact" => own == path,
        "Prefix" => path.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('/')),
        _ => path.starts_with(own),
    };
    matches.then_some((rule.path_type == "Exact", prefix.len()))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_most_specific_host_and_path_win() {
        let to = |name: &str| json!({"service": {"name": name}});
        let path =
            |kind: &str, path: &str, name| json!({"pathType": kind, "path": path, "backend": to(name)});
        let paths = [path("Prefix", "/a/", "a"), path("Prefix", "/a/b", "ab"), path("Exact", "/a", "exact")];
        let ingresses: Vec<Ingress> = serde_json::from_value(json!([
            {"spec": {"defaultBackend": to("default"), "rules": [{"host": "shop.test", "http": {"paths": paths}}]}},
            {"spec": {"rules": [
                {"host": "*.test", "http": {"paths": [path("ImplementationSpecific", "/w", "wildcard")]}},
                {"http": {"paths": [path("Prefix", "/", "all")]}},
            ]}},
        ]))
        .unwrap();
        for (host, path, expected) in [
            ("shop.test", "/a", "exact"),
            ("shop.test", "/a/bc", "a"),
            ("shop.test", "/a/b/c", "ab"),
            ("shop.test", "/ab", "default"),
            ("blog.test", "/www", "wildcard"),
            ("blog.test", "/a", ""),
            ("my.blog.test", "/w", "all"),
        ] {
            let found = backend(&ingresses, host, path).and_then(|(_, backend)| backend.service.as_ref());
            assert_eq!(found.map_or("", |service| &service.name), expected, "{host}{path}");
        }
    }
}
