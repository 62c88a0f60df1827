//! Protection and deletion of ServiceCIDRs.

use std::time::Duration;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::ServiceCIDR;
use serde_json::json;

use crate::controllers::test_cluster::run;

#[test]
fn a_range_in_use_is_not_deleted() {
    run(5, |cluster| async move {
        cluster.manager();
        cluster
            .create::<ServiceCIDR>(json!({"metadata": {"name": "more"}, "spec": {"cidrs": ["10.0.0.0/24"]}}))
            .await;
        let ready = async || {
            let range: Option<ServiceCIDR> = cluster.get("more").await;
            let status = range.and_then(|range| range.status).unwrap_or_default();
            let condition = status.conditions.into_iter().flatten().next();
            condition.map(|condition| (condition.status, condition.reason)).unwrap_or_default()
        };
        cluster.within(10, "the range is ready", async || ready().await.0 == "True").await;
        let service = json!({"metadata": {"name": "a", "namespace": "default"}, "spec": {"clusterIP": "10.0.0.7", "ports": [{"port": 80}]}});
        cluster.create::<Service>(service).await;
        cluster.delete::<ServiceCIDR>("more", None).await;
        tokio::time::sleep(Duration::from_secs(60)).await;
        assert_eq!(ready().await, ("False".to_owned(), "Terminating".to_owned()));
        cluster.delete::<Service>("a", None).await;
        cluster.until_gone::<ServiceCIDR>(30, "more").await;
    });
}
