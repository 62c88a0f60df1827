use http::Method;
use k8s_openapi::api::core::v1::{Secret, ServiceAccount};
use labkit_controllers::ControllerManagerConfig;
use serde_json::{Value, json};

use crate::controllers::test_cluster::{TestCluster, run};

fn secret() -> Value {
    json!({
        "metadata": {"name": "robot", "namespace": "default",
            "annotations": {"kubernetes.io/service-account.name": "robot"}},
        "type": "kubernetes.io/service-account-token",
    })
}

async fn user_of(cluster: &TestCluster, token: &str) -> Value {
    let review =
        json!({"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token}});
    let path = "/apis/authentication.k8s.io/v1/tokenreviews";
    let (_, body) = cluster.client.raw(Method::POST, path, Some(review)).await.unwrap();
    serde_json::from_slice::<Value>(&body).unwrap()["status"]["user"]["username"].clone()
}

#[test]
fn a_token_secret_is_filled_and_deleted_with_its_account() {
    run(1, |cluster| async move {
        let config = ControllerManagerConfig { root_ca_pem: "the CA".to_owned(), ..Default::default() };
        cluster.manager_with(0, config);
        let account = json!({"metadata": {"name": "robot", "namespace": "default"}});
        cluster.create::<ServiceAccount>(account).await;
        cluster.create::<Secret>(secret()).await;
        let is_filled = || async { cluster.get::<Secret>("robot").await.unwrap().data.is_some() };
        cluster.within(20, "the secret is filled", is_filled).await;
        let data = cluster.get::<Secret>("robot").await.unwrap().data.unwrap();
        let text = |name: &str| String::from_utf8(data[name].0.clone()).unwrap();
        assert_eq!((text("ca.crt"), text("namespace")), ("the CA".to_owned(), "default".to_owned()));
        assert_eq!(user_of(&cluster, &text("token")).await, "system:serviceaccount:default:robot");
        cluster.delete::<ServiceAccount>("robot", None).await;
        cluster.until_gone::<Secret>(5, "robot").await;
        assert_eq!(user_of(&cluster, &text("token")).await, Value::Null);
    });
}

#[test]
fn a_token_secret_without_an_account_is_deleted() {
    run(2, |cluster| async move {
        cluster.manager();
        cluster.create::<Secret>(secret()).await;
        cluster.until_gone::<Secret>(20, "robot").await;
    });
}
