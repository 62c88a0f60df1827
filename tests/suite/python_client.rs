//! Runs an unchanged script with the official Python client, PyPI's `kubernetes`. `./tests/run` installs it.

use labkit_cluster::ClusterSpec;
use labkit_tests::live::with_cluster;

const PRINTS: &str = "\
version v1.36.3
nodes ['worker1', 'worker2']
created web RollingUpdate
watched web 1
patched 2 2
watched web 2
scale 2 app=web
page 1 True
log True
refused 409 Conflict
replaced {'a': '2'}
may True
deleted True
";

#[test]
fn the_official_python_client_works_unchanged() {
    let Ok(python) = std::env::var("LABKIT_PYTHON") else {
        assert!(std::env::var_os("CI").is_none(), "LABKIT_PYTHON is not set: use ./tests/run");
        eprintln!("SKIPPED: LABKIT_PYTHON is not set: use ./tests/run");
        return;
    };
    with_cluster(ClusterSpec::whole(1, 2), |live| async move {
        live.file("client.py", include_str!("clients/python_client.py"));
        let printed = live.shell(&format!("'{python}' client.py"), None).await;
        assert_eq!((printed.code, printed.stdout.as_str()), (0, PRINTS), "{}", printed.stderr);
    });
}
