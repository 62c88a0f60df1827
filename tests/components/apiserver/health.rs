//! `/healthz`, `/livez` and `/readyz`, and a server whose etcd is away.

use super::*;

/// Returns the status code and the body, without the lines of hooks.
async fn get(cluster: &TestCluster, target: &str) -> String {
    let response = cluster.send("GET", target, &[], "").await;
    let code = response.status().as_u16();
    let text = String::from_utf8(body_bytes(response).to_vec()).unwrap();
    let lines: Vec<&str> = text.lines().filter(|line| !line.starts_with("[+]poststarthook/")).collect();
    format!("{code} {}", lines.join("; "))
}

#[test]
fn only_readiness_depends_on_the_caches() {
    run_test(|cluster| async move {
        for (target, expected) in [
            ("/healthz", "200 ok"),
            ("/healthz?verbose", "200 [+]ping ok; [+]log ok; [+]etcd ok; healthz check passed"),
            (
                "/readyz?verbose",
                "200 [+]ping ok; [+]log ok; [+]etcd ok; [+]etcd-readiness ok; [+]informer-sync ok; readyz check passed",
            ),
            ("/readyz/informer-sync?verbose", "200 ok"),
            ("/livez/informer-sync", "404 404 page not found"),
            ("/livez/poststarthook/bootstrap-controller", "200 ok"),
            ("/livez/poststarthook/rbac/bootstrap-roles", "404 404 page not found"),
            (
                "/livez?verbose&exclude=log&exclude=b&exclude=a",
                "200 [+]ping ok; [+]log excluded: ok; [+]etcd ok; \
                 warn: some health checks cannot be excluded: no matches for \"a\",\"b\"; livez check passed",
            ),
        ] {
            assert_eq!(get(&cluster, target).await, expected, "{target}");
        }
        assert!(
            cluster.get("/").await["paths"].as_array().unwrap().contains(&json!("/readyz/etcd-readiness"))
        );
    });
}

#[test]
fn health_checks_fail_without_etcd() {
    run_test(|cluster| async move {
        cluster.etcd.kill("etcd1").await.unwrap();
        for (target, expected) in [
            ("/livez", "500 [+]ping ok; [+]log ok; [-]etcd failed: reason withheld; livez check failed"),
            ("/livez?exclude=etcd", "200 ok"),
            ("/livez/ping", "200 ok"),
            ("/livez/etcd?exclude=etcd", "500 internal server error: error getting data from etcd: "),
            (
                "/readyz?exclude=etcd",
                "500 [+]ping ok; [+]log ok; [+]etcd excluded: ok; [-]etcd-readiness failed",
            ),
            ("/readyz?exclude=etcd&exclude=etcd-readiness", "200 ok"),
        ] {
            let found = get(&cluster, target).await;
            assert!(found.starts_with(expected), "{target}: {found}");
        }
        let (code, _) = cluster.json("POST", CONFIG_MAPS, config_map("a")).await;
        assert!(code == 500 || code == 504, "{code}");
        cluster.etcd.start("etcd1").await.unwrap();
        tokio::time::sleep(Duration::from_secs(10)).await;
        cluster.post(CONFIG_MAPS, config_map("b")).await;
        assert_eq!(get(&cluster, "/readyz").await, "200 ok");
    });
}
