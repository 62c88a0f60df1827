//! The DefaultIngressClass plugin.

use super::*;

const CLASSES: &str = "/apis/networking.k8s.io/v1/ingressclasses";
const INGRESSES: &str = "/apis/networking.k8s.io/v1/namespaces/default/ingresses";

async fn create_class(cluster: &TestCluster, name: &str, is_default: &str) {
    let annotations = json!({"ingressclass.kubernetes.io/is-default-class": is_default});
    let metadata = json!({"name": name, "annotations": annotations});
    cluster.post(CLASSES, json!({"metadata": metadata, "spec": {"controller": "example.com/proxy"}})).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
}

/// Creates an ingress with these annotations and this class, and returns the class that it gets.
async fn class_of_new_ingress(cluster: &TestCluster, annotations: Value, class: Value) -> Value {
    let backend = json!({"service": {"name": "web", "port": {"number": 80}}});
    let metadata = json!({"generateName": "web-", "annotations": annotations});
    let spec = json!({"defaultBackend": backend, "ingressClassName": class});
    let made = cluster.post(INGRESSES, json!({"metadata": metadata, "spec": spec})).await;
    made["spec"]["ingressClassName"].clone()
}

#[test]
fn an_ingress_without_a_class_gets_the_newest_default_class() {
    run_test(|cluster| async move {
        let class = async || class_of_new_ingress(&cluster, json!({}), Value::Null).await;
        create_class(&cluster, "other", "false").await;
        assert_eq!(class().await, Value::Null);
        create_class(&cluster, "older", "true").await;
        assert_eq!(class().await, "older");
        create_class(&cluster, "newer", "true").await;
        assert_eq!(class().await, "newer");
    });
}

#[test]
fn an_ingress_keeps_the_class_that_it_names() {
    run_test(|cluster| async move {
        create_class(&cluster, "usual", "true").await;
        assert_eq!(class_of_new_ingress(&cluster, json!({}), json!("other")).await, "other");
        let annotation = json!({"kubernetes.io/ingress.class": "other"});
        assert_eq!(class_of_new_ingress(&cluster, annotation, Value::Null).await, Value::Null);
    });
}
