//! The cloud controller manager and its cloud, and the ingress controller.

use std::sync::Arc;

use labkit_cluster::node::WorkstationDisk;
use labkit_cluster::spec::{CloudSpec, ControlPlaneSpec, IngressControllerSpec, NetworkSpec};
use labkit_cluster::timeline::timeline;
use labkit_cluster::{Cluster, ClusterSpec, Fault};

use super::{on_node, options, result_of};
use crate::{RBAC, wait, with_cluster, with_flags};

/// Runs a test in a cloud with two workers and RBAC. The pod `web` on worker2 has a Service.
fn run<F: Future<Output = ()>>(
    ingress_controller: Option<IngressControllerSpec>,
    test: impl FnOnce(Cluster) -> F,
) {
    let spec = ClusterSpec {
        control_plane: Some(ControlPlaneSpec::default()),
        network: Some(NetworkSpec::default()),
        cloud: Some(CloudSpec {}),
        ingress_controller,
        ..ClusterSpec::whole(1, 2)
    };
    with_cluster(1, with_flags(spec, &[RBAC]), |cluster| async move {
        let web = r#"kubectl run web --image=nginx --port=80 --expose --overrides='{"spec": {"nodeName": "worker2"}}'"#;
        master(&cluster, web).await;
        test(cluster).await;
    });
}

/// Runs a command on the control-plane node, and lets the cluster react.
async fn master(cluster: &Cluster, command: &str) -> String {
    let printed = on_node(cluster, "master", command).await;
    wait(5).await;
    printed
}

/// Returns the status code that curl gets on the workstation.
async fn curl(cluster: &Cluster, arguments: &str) -> String {
    let workstation =
        cluster.workstation(WorkstationDisk::default(), Arc::new(|_| Box::pin(std::future::pending())));
    let command = format!("curl -s -m 3 -o /dev/null -w '%{{http_code}}' {arguments}");
    result_of(workstation.open_session(options(&command))).await.0
}

#[test]
fn nodes_follow_their_instances() {
    run(None, |cluster| async move {
        let get = async |path: &str| {
            master(&cluster, &format!("kubectl get node worker2 -o jsonpath='{path}'")).await
        };
        let facts =
            get(r"{.spec.providerID} {.metadata.labels.topology\.kubernetes\.io/zone} {.spec.taints}").await;
        assert_eq!(facts, "labkit://lab-1c/worker2 lab-1c ");
        let off = cluster.inject(&Fault::PowerOff("node/worker2".to_owned())).await.unwrap();
        wait(60).await;
        assert!(get("{.spec.taints}").await.contains("node.cloudprovider.kubernetes.io/shutdown"));
        off.heal().await.unwrap();
        wait(15).await;
        assert_eq!(get("{.spec.taints}").await, "");
        master(&cluster, "cloud delete-instance worker2").await;
        wait(60).await;
        assert!(get("{.spec}").await.contains("NotFound"));
        assert!(!master(&cluster, "cloud routes").await.contains("worker2"));
        assert!(cluster.start("node/worker2").await.unwrap_err().to_string().contains("was deleted"));
        // Without the controller, a node that registers keeps its taint.
        let killed = cluster.inject(&Fault::Kill("cloudControllerManager".to_owned())).await.unwrap();
        master(&cluster, "kubectl delete node worker1").await;
        on_node(&cluster, "worker1", "systemctl restart kubelet").await;
        wait(5).await;
        let taints = "kubectl get nodes -o jsonpath='{..taints}' | grep -c uninitialized";
        assert_eq!(master(&cluster, taints).await, "1\n");
        killed.heal().await.unwrap();
        wait(5).await;
        assert_eq!(master(&cluster, taints).await, "0\n");
    });
}

#[test]
fn load_balancers_and_routes_need_the_cloud() {
    run(None, |cluster| async move {
        let expose = "kubectl expose pod web --type=LoadBalancer --name";
        master(&cluster, &format!("{expose} a")).await;
        assert_eq!(curl(&cluster, "192.0.2.1").await, "200");
        let cut =
            cluster.inject(&Fault::Partition("cloudControllerManager | cloud".to_owned())).await.unwrap();
        master(&cluster, "cloud delete-route worker2; kubectl delete service a --wait=false").await;
        master(&cluster, &format!("{expose} b")).await;
        wait(30).await;
        assert_eq!(curl(&cluster, "192.0.2.1").await, "000");
        let services = master(&cluster, "kubectl get service a b; kubectl get events").await;
        for expected in ["192.0.2.1", "<pending>", "EnsureLoadBalancer: context deadline exceeded"] {
            assert!(services.contains(expected), "{services}");
        }
        cut.heal().await.unwrap();
        wait(60).await;
        let balancers = master(&cluster, "cloud load-balancers | awk 'NR > 1 {print $1, $2}'").await;
        assert_eq!(curl(&cluster, balancers.strip_prefix("default/b ").unwrap().trim()).await, "200");
        let texts: Vec<String> = timeline(cluster.world()).into_iter().map(|entry| entry.text).collect();
        assert!(texts.iter().any(|text| text == "EnsureLoadBalancerDeleted service=default/a"));
    });
}

#[test]
fn an_ingress_leads_to_the_pods_of_its_services() {
    run(Some(IngressControllerSpec::default()), |cluster| async move {
        let apply = async |name: &str, metadata: &str, class: &str, service: &str, port: u16| {
            let backend = format!("{{service: {{name: {service}, port: {{number: {port}}}}}}}");
            let rule = format!(
                "{{host: {name}.test, http: {{paths: [{{path: /, pathType: Prefix, backend: {backend}}}]}}}}"
            );
            let ingress = format!(
                "{{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: {name}, {metadata}}}, spec: {{rules: [{rule}], {class}}}}}"
            );
            master(&cluster, &format!("echo '{ingress}' | kubectl apply -f -")).await;
            curl(&cluster, &format!("-H 'Host: {name}.test' 192.0.2.1")).await
        };
        let affinity = "annotations: {nginx.ingress.kubernetes.io/affinity: cookie}";
        assert_eq!(apply("shop", affinity, "", "web", 80).await, "200");
        assert_eq!(apply("typo", "", "", "web", 81).await, "503");
        assert_eq!(apply("other", "", "ingressClassName: other", "web", 80).await, "404");
        assert_eq!(
            apply("loop", "namespace: ingress-nginx", "", "ingress-nginx-controller", 80).await,
            "502"
        );
        let addresses = "kubectl get ingress -o jsonpath='{range .items[*]}{.metadata.name}={..ip} {end}'";
        assert_eq!(master(&cluster, addresses).await, "other= shop=192.0.2.1 typo=192.0.2.1 ");
        let events = master(&cluster, "kubectl get events").await;
        assert!(events.contains("/affinity has no effect"), "{events}");
    });
}
