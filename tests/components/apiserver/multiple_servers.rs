//! Several API servers with one etcd cluster.

use std::collections::BTreeSet;

use super::*;

/// Starts an API server with its own name and address.
async fn replica(world: &World, etcd: &Etcd, number: u8) -> TestCluster {
    let mut config = config(etcd);
    config.public_address = Some((std::net::Ipv4Addr::new(10, 0, 0, number).into(), 6443));
    TestCluster::start(world, etcd, &format!("apiserver{number}"), config).await
}

fn replicas<Fut: Future<Output = ()>>(body: impl FnOnce(Vec<TestCluster>) -> Fut) {
    labkit_sim::run(Pace::Virtual, 1, |world| async move {
        let etcd = Etcd::boot(&world, EtcdConfig { members: 1, ..EtcdConfig::default() }).await;
        let mut labs = Vec::new();
        for number in 1..=3 {
            labs.push(replica(&world, &etcd, number).await);
        }
        body(labs).await;
        assert_eq!(world.bugs(), [""; 0]);
    });
}

fn service(name: &str) -> Value {
    json!({"metadata": {"name": name}, "spec": {"type": "NodePort", "ports": [{"port": 80}]}})
}

#[test]
fn servers_never_allocate_the_same_address_or_port() {
    replicas(|labs| async move {
        let posts = (0..90).map(|number| {
            let cluster = &labs[number % 3];
            async move { cluster.post(SERVICES, service(&format!("s{number}"))).await }
        });
        let services = futures::future::join_all(posts).await;
        let all = |path: &str| -> BTreeSet<String> {
            services.iter().map(|service| service.pointer(path).unwrap().to_string()).collect()
        };
        assert_eq!((all("/spec/clusterIP").len(), all("/spec/ports/0/nodePort").len()), (90, 90));
    });
}

#[test]
fn an_address_allocated_by_another_server_is_refused() {
    replicas(|labs| async move {
        let mut wanted = service("a");
        wanted["spec"]["clusterIP"] = json!("10.96.0.77");
        let port = labs[0].post(SERVICES, wanted.clone()).await["spec"]["ports"][0]["nodePort"].clone();
        wanted["metadata"]["name"] = json!("b");
        let message = "Service \"b\" is invalid: spec.clusterIPs: Invalid value: [\"10.96.0.77\"]: failed to \
                       allocate IP 10.96.0.77: provided IP is already allocated";
        labs[1].refused("POST", SERVICES, wanted, 422, message).await;
        let mut taken = service("c");
        taken["spec"]["ports"][0]["nodePort"] = port.clone();
        let message = format!(
            "Service \"c\" is invalid: spec.ports[0].nodePort: Invalid value: {port}: provided port is already allocated"
        );
        labs[2].refused("POST", SERVICES, taken.clone(), 422, &message).await;
        // A deleted address can be allocated again by any server.
        labs[1].json("DELETE", &format!("{SERVICES}/a"), Value::Null).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        labs[2].post(SERVICES, taken).await;
    });
}

#[test]
fn updates_wait_for_other_allocations() {
    replicas(|labs| async move {
        for name in ["a", "b", "c"] {
            let mut plain = service(name);
            plain["spec"]["type"] = json!("ClusterIP");
            labs[0].post(SERVICES, plain).await;
        }
        let patches = ["a", "b", "c"].iter().zip(&labs).map(|(name, cluster)| async move {
            cluster.patch(&format!("{SERVICES}/{name}"), json!({"spec": {"type": "NodePort"}})).await
        });
        let ports: BTreeSet<String> = futures::future::join_all(patches)
            .await
            .iter()
            .map(|service| service["spec"]["ports"][0]["nodePort"].to_string())
            .collect();
        assert!(ports.len() == 3 && !ports.contains("null"), "{ports:?}");
    });
}

async fn addresses(cluster: &TestCluster) -> String {
    let slice = cluster.get("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes").await;
    let legacy = cluster.get("/api/v1/namespaces/default/endpoints/kubernetes").await;
    let addresses = strings_at(&slice["endpoints"], "/addresses/0");
    assert_eq!(addresses, strings_at(&legacy["subsets"][0]["addresses"], "/ip"));
    addresses.join(" ")
}

#[test]
fn the_kubernetes_endpoints_list_the_live_servers() {
    replicas(|mut labs| async move {
        let (world, etcd) = (labs[0].world.clone(), labs[0].etcd.clone());
        assert_eq!(addresses(&labs[2]).await, "10.0.0.1 10.0.0.2 10.0.0.3");
        labs[0].component.kill().await;
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert_eq!(addresses(&labs[2]).await, "10.0.0.1 10.0.0.2 10.0.0.3", "its lease lasts 15 s");
        tokio::time::sleep(Duration::from_secs(16)).await;
        assert_eq!(addresses(&labs[2]).await, "10.0.0.2 10.0.0.3");
        let before = labs[1].get("/api/v1/namespaces/default/endpoints/kubernetes").await;
        tokio::time::sleep(Duration::from_secs(120)).await;
        let after = labs[1].get("/api/v1/namespaces/default/endpoints/kubernetes").await;
        assert_eq!(before, after, "what is as it should be is not written again");
        labs[0] = replica(&world, &etcd, 1).await;
        assert_eq!(addresses(&labs[1]).await, "10.0.0.1 10.0.0.2 10.0.0.3");
    });
}

#[test]
fn an_expired_endpoint_lease_is_granted_again() {
    replicas(|labs| async move {
        let etcd = &labs[0].etcd;
        for lease in etcd.client("test").leases().await.unwrap().leases {
            etcd.client("test").lease_revoke(lease).await.unwrap();
        }
        tokio::time::sleep(Duration::from_secs(21)).await;
        assert_eq!(addresses(&labs[0]).await, "10.0.0.1 10.0.0.2 10.0.0.3");
    });
}

#[test]
fn a_write_through_one_server_is_seen_through_the_others() {
    replicas(|labs| async move {
        let mut watches = Vec::new();
        for cluster in &labs {
            watches.push(cluster.watch(&format!("{CONFIG_MAPS}?watch=true")).await);
        }
        let created = labs[0].post(CONFIG_MAPS, config_map("a")).await;
        for watch in &mut watches {
            assert_eq!(watch.line().await, "ADDED a");
        }
        for cluster in &labs {
            assert_eq!(cluster.get(&format!("{CONFIG_MAPS}/a")).await, created);
        }
        // An update of an outdated object is a conflict, even if this server's cache lags behind.
        let mut newer = created.clone();
        newer["data"]["key"] = json!("newer");
        assert_eq!(labs[1].json("PUT", &format!("{CONFIG_MAPS}/a"), newer).await.0, 200);
        assert_eq!(labs[2].json("PUT", &format!("{CONFIG_MAPS}/a"), created).await.0, 409);
    });
}

#[test]
fn one_of_several_servers_compacts_etcd() {
    replicas(|labs| async move {
        tokio::time::sleep(Duration::from_secs(3 * 300 + 10)).await;
        assert_eq!(labs[0].stored("compact_rev_key").await.version, 3, "once a period, whoever is first");
    });
}
