//! The metrics server, and the autoscaler that reads it.

use super::*;

#[test]
fn the_metrics_server_reports_the_usage_of_nodes_and_pods() {
    run(Pace::Virtual, 1, |world| async move {
        let spec = ClusterSpec {
            metrics_server: Some(Default::default()),
            images: serde_json::from_value(json!({"busy": {"uses": {"cpu": "250m", "memory": "64Mi"}}}))
                .unwrap(),
            ..ClusterSpec::whole(1, 2)
        };
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        assert_eq!(raw(&cluster, "/apis/metrics.k8s.io/v1beta1/nodes").await, Err(503));
        let mut web = deployment("web", 1);
        web.set_at(&["spec", "template", "spec", "containers"], json!([{"name": "c", "image": "busy"}]));
        let client = cluster.client("kubectl").unwrap();
        client.create(&resource("apps", "Deployment", "deployments"), &web).await.unwrap();
        tokio::time::sleep(Duration::from_secs(70)).await;
        let pods = raw(&cluster, "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods").await.unwrap();
        assert_eq!(pods["items"].as_array().unwrap().len(), 1, "{pods}");
        let usage = &pods["items"][0]["containers"][0];
        assert_eq!(usage, &json!({"name": "c", "usage": {"cpu": "250000000n", "memory": "65536Ki"}}));
        assert_eq!(pods["items"][0]["window"], "10s");
        let nodes = raw(&cluster, "/apis/metrics.k8s.io/v1beta1/nodes").await.unwrap();
        assert_eq!(nodes["items"].as_array().unwrap().len(), 2);
        let gone = raw(&cluster, "/apis/metrics.k8s.io/v1beta1/namespaces/default/pods/nope").await;
        assert_eq!(gone, Err(404));
        let _fault = cluster.inject(&Fault::Kill("kubelet/worker2".to_owned())).await.unwrap();
        tokio::time::sleep(Duration::from_secs(16)).await;
        let nodes = raw(&cluster, "/apis/metrics.k8s.io/v1beta1/nodes").await.unwrap();
        assert_eq!(nodes["items"].as_array().unwrap().len(), 1, "nobody asks a kubelet that is dead");
    });
}

/// A load of 400m, a request of 100m per replica and a target of 80 % need five replicas.
#[test]
fn an_autoscaler_finds_the_number_of_replicas_for_a_shared_load() {
    run(Pace::Virtual, 1, |world| async move {
        let spec = ClusterSpec {
            metrics_server: Some(Default::default()),
            images: serde_json::from_value(json!({"shop": {"uses": {"cpu": "0", "sharedCpu": "400m"}}}))
                .unwrap(),
            ..ClusterSpec::whole(1, 2)
        };
        let cluster = Cluster::boot(&world, &spec).await.unwrap();
        let client = cluster.client("kubectl").unwrap();
        let mut shop = deployment("shop", 1);
        let requests = json!({"requests": {"cpu": "100m"}});
        let container = json!({"name": "shop", "image": "shop", "resources": requests});
        shop.set_at(&["spec", "template", "spec", "containers"], json!([container]));
        client.create(&resource("apps", "Deployment", "deployments"), &shop).await.unwrap();
        let target = json!({"type": "Utilization", "averageUtilization": 80});
        let autoscaler = json!({
            "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": "shop", "namespace": "default"},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "shop"}, "maxReplicas": 20,
                "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
            },
        });
        let mut autoscalers = resource("autoscaling", "HorizontalPodAutoscaler", "horizontalpodautoscalers");
        autoscalers.gvk.version = "v2".to_owned();
        client.create(&autoscalers, &Object::from_value(autoscaler).unwrap()).await.unwrap();
        tokio::time::sleep(Duration::from_secs(600)).await;
        let shop = client.get(&autoscalers, "default", "shop").await.unwrap();
        assert_eq!(shop.i64_at(&["status", "currentReplicas"]), Some(5), "{:?}", shop.rest["status"]);
        let current = &shop.rest["status"]["currentMetrics"][0]["resource"]["current"];
        assert_eq!(current, &json!({"averageUtilization": 80, "averageValue": "80m"}));
    });
}
