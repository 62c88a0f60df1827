//! Workloads in a whole cluster, where several components must work together in time.

use std::time::Duration;

use labkit_cluster::ClusterSpec;
use labkit_tests::chaos::for_each_cluster;
use serde_json::{Value, json};
use tokio::time::sleep;

/// An autoscaler syncs every 15 s. Its first sync raises the replicas to the minimum.
#[test]
fn a_new_autoscaler_knows_the_usage_of_cpu_at_its_second_sync() {
    let spec = ClusterSpec { metrics_server: Some(Default::default()), ..ClusterSpec::whole(1, 1) };
    // Each delay gives another distance between the start of the pod and the next scrape.
    for delay_ms in [0, 3500, 7000, 10_500, 14_000] {
        for_each_cluster(1, &spec, |_, cluster| async move {
            sleep(Duration::from_millis(delay_ms)).await;
            let client = cluster.client("user").unwrap();
            let (metadata, labels) = (json!({"name": "web"}), json!({"app": "web"}));
            let container =
                json!({"name": "c", "image": "nginx", "resources": {"requests": {"cpu": "100m"}}});
            let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [container]}});
            let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata,
                "spec": {"selector": {"matchLabels": labels}, "template": template}});
            let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
            let autoscaler = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler",
                "metadata": metadata, "spec": {"scaleTargetRef": target, "minReplicas": 2, "maxReplicas": 4}});
            let autoscalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
            for (path, object) in
                [("/apis/apps/v1/namespaces/default/deployments", deployment), (autoscalers, autoscaler)]
            {
                assert_eq!(client.raw(http::Method::POST, path, Some(object)).await.unwrap().0, 201);
            }
            sleep(Duration::from_secs(31)).await;
            let (_, body) = client.raw(http::Method::GET, &format!("{autoscalers}/web"), None).await.unwrap();
            let status = &serde_json::from_slice::<Value>(&body).unwrap()["status"];
            let usage = &status["currentMetrics"][0]["resource"]["current"]["averageUtilization"];
            assert_eq!(
                (&status["currentReplicas"], usage),
                (&json!(2), &json!(1)),
                "after {delay_ms} ms: {status}"
            );
        });
    }
}
