//! Why an object was created, changed or deleted.

use labkit_live::protocol::requests;
use labkit_screen::Exit::{Passed, Usage};
use serde_json::{Value, json};

use super::{check, deployment, first_pod, lab, send, wait};
use crate::student::play;

#[test]
fn a_pod_leads_back_to_the_command_that_created_or_deleted_it() {
    play(&lab("", "look"), None, async |student| {
        send(student, "POST", "deployments", deployment("nginx", 1)).await;
        let pod = first_pod(student).await;
        let created =
            ["nothing wrong", "replicaset-controller created the Pod", "You created the Deployment web."];
        check(student, &format!("po/{pod}"), Passed, &created).await;
        send(student, "DELETE", &format!("pods/{pod}"), Value::Null).await;
        let deleted = format!("You deleted the Pod {pod}.");
        check(
            student,
            &format!("pod/{}", first_pod(student).await),
            Passed,
            &["needed a replacement", &deleted],
        )
        .await;

        send(student, "PUT", "deployments/web", deployment("ngnix", 1)).await;
        let set = "You set spec.template.spec.containers[name=web].image of the Deployment web to `ngnix`.";
        check(
            student,
            "Deploy/WEB",
            Passed,
            &["cannot pull its image ngnix", set, "On a real cluster: kubectl"],
        )
        .await;
        let listed = check(student, "", Passed, &["labkit why deployment/web", "cannot pull"]).await;
        assert_eq!(listed.matches("labkit why").count(), 1, "{listed}");
        check(student, "deploy/web --ko", Passed, &["이미지 ngnix", "실제 클러스터에서는"]).await;
        check(student, "deploy/web --history", Passed, &["You changed it.", "image: nginx -> ngnix"]).await;

        student.send(requests::Fault { fault: json!({"kill": "apiServer"}) }).await;
        let texts = ["no longer exists", &deleted, "kube-apiserver is not running"];
        check(student, &format!("pod/{pod}"), Passed, &texts).await;
    });
}

#[test]
fn an_eviction_leads_back_through_its_timers_to_the_fault() {
    let setup = "{create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: web}, \
        spec: {nodeName: worker1, containers: [{name: web, image: nginx}]}}}}, {wait: 5s}";
    play(&lab(setup, "look").replace("count: 1", "count: 2"), None, async |student| {
        student.send(requests::Fault { fault: json!({"powerOff": "worker1"}) }).await;
        check(student, "pod/web", Passed, &["The machine worker1 is off.", "You powered off worker1."]).await;
        wait(student, 400).await;
        let texts = ["is Terminating", "for 300 s", "tainted the Node worker1", "You powered off worker1."];
        check(student, "pod/web", Passed, &texts).await;
    });
}

#[test]
fn a_task_of_ones_own_gets_one_link_for_each_hint_and_none_of_its_setup() {
    let setup = "{kubectl: create deployment web --image=ngnix}, {kubectl: expose deployment web --port=80}, {wait: 5s}";
    play(&lab(setup, "your-turn"), None, async |student| {
        assert!(!check(student, "", Usage, &["up to you"]).await.contains("web"));
        let first = check(student, "service/web", Passed, &["1 more step"]).await;
        assert!(!first.contains("cannot pull"), "{first}");
        for _ in 0..2 {
            let whole = check(student, "service/web", Passed, &["cannot pull"]).await;
            assert!(!whole.contains("The lab") && !whole.contains("more step"), "{whole}");
        }
        let history = check(student, "deployment/web --history", Passed, &["is hidden"]).await;
        assert!(!history.contains("created"), "{history}");
        assert_eq!(student.lab.session().export().await.played.unwrap().hints["your-turn"], 2);
    });
}

#[test]
fn odd_questions_and_objects_get_a_short_answer() {
    play(&lab("{kubectl: run web --image=nginx}", "look"), None, async |student| {
        check(student, "pod/wbe", Usage, &["did you mean `web`?"]).await;
        check(student, "pdo/web", Usage, &["did you mean `pod`?"]).await;
        check(student, "web", Usage, &["needs its kind: pod/web"]).await;

        let config_map = |name: &str, owner: &Value| {
            let owners = Vec::from_iter(owner.get("metadata").map(|owner| {
                json!({"apiVersion": "v1", "kind": "ConfigMap", "name": owner["name"], "uid": owner["uid"], "controller": true})
            }));
            let metadata =
                json!({"name": name, "ownerReferences": owners, "finalizers": ["example.com/keep"]});
            json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"a": format!("\u{1b}[2J{}", owners.len())}})
        };
        let a = send(student, "POST", "configmaps", config_map("a", &Value::Null)).await;
        let b = send(student, "POST", "configmaps", config_map("b", &a)).await;
        send(student, "PUT", "configmaps/a", config_map("a", &b)).await;
        let history = check(student, "cm/a --history", Passed, &["data.a"]).await;
        assert!(!history.contains('\u{1b}'));
        send(student, "DELETE", "configmaps/a?propagationPolicy=Foreground", Value::Null).await;
        check(student, "cm/a", Passed, &["is Terminating", "You deleted the ConfigMap a."]).await;
    });
}

#[test]
fn a_budget_and_a_probe_lead_to_what_they_depend_on() {
    let setup = "{kubectl: create deployment db --image=ngnix}, {kubectl: expose deployment db --port=80}, \
        {kubectl: create pdb db --selector=app=db --min-available=1}, \
        {create: {manifest: {apiVersion: v1, kind: Pod, metadata: {name: app}, spec: {terminationGracePeriodSeconds: 0, \
        containers: [{name: app, image: nginx, livenessProbe: {periodSeconds: 2, exec: {command: [curl, -f, db]}}}]}}}}";
    play(&lab(setup, "look").replace("nodes:", "network: {}, nodes:"), None, async |student| {
        wait(student, 25).await;
        let cause = "cannot pull its image ngnix";
        check(student, "pdb/db", Passed, &["allows no eviction", cause]).await;
        check(student, "pod/app", Passed, &["livenessProbe fails", "calls Service db", cause]).await;
    });
}

#[test]
fn a_taint_and_a_refusal_are_told_as_they_happened() {
    let setup = "{kubectl: run guest --image=nginx}, {kubectl: create deployment web --image=nginx}, {wait: 5s}, \
        {kubectl: set serviceaccount deployment web gone}, {kubectl: taint node worker1 repair=yes:NoExecute}";
    play(&lab(setup, "your-turn"), None, async |student| {
        wait(student, 5).await;
        student.answer("a", "1").await.unwrap();
        check(student, "pod/guest", Passed, &["does not tolerate", "The lab tainted the Node worker1"]).await;
        check(student, "deploy/web", Passed, &["needs 1 new pod", "There is no ServiceAccount gone"]).await;
    });
}

#[test]
fn a_trail_ends_at_the_change_that_made_the_difference() {
    let setup = "{kubectl: label node worker1 logs=a}, {create: {manifest: {apiVersion: apps/v1, kind: DaemonSet, \
        metadata: {name: a}, spec: {selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, \
        spec: {nodeSelector: {logs: a}, containers: [{name: c, image: nginx}]}}}}}}, {wait: 5s}";
    play(&lab(setup, "look"), None, async |student| {
        let agent = first_pod(student).await;
        let client = student.lab.session().cluster().kubectl("kubectl").unwrap();
        let (_, node) = client.raw("GET".parse().unwrap(), "/api/v1/nodes/worker1", None).await.unwrap();
        let mut node: Value = serde_json::from_slice(&node).unwrap();
        let mut web = deployment("nginx", 1);
        web["spec"]["template"]["spec"]["nodeSelector"] = json!({"logs": "a"});
        send(student, "POST", "deployments", web.clone()).await;
        node["metadata"]["labels"]["logs"] = json!("b");
        node["metadata"]["resourceVersion"] = Value::Null;
        client.raw("PUT".parse().unwrap(), "/api/v1/nodes/worker1", Some(node)).await.unwrap();
        web["spec"]["replicas"] = json!(2);
        send(student, "PUT", "deployments/web", web).await;
        for object in [&format!("pod/{agent}"), "deploy/web"] {
            let answer = check(student, object, Passed, &["You set metadata.labels.logs of the Node"]).await;
            assert!(!answer.contains("created"), "{answer}");
        }
    });
}

#[test]
fn a_change_to_another_object_is_not_blamed_on_the_one_that_is_stuck() {
    let setup = "{kubectl: run cache --image=nginx}, {kubectl: create service clusterip web --tcp=80:http}, {wait: 5s}";
    play(&lab(setup, "look"), None, async |student| {
        let mut web = deployment("nginx", 1);
        let term = json!({"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"run": "cache"}}});
        let spec = &mut web["spec"]["template"]["spec"];
        spec["affinity"] = json!({"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}});
        spec["containers"][0]["ports"] = json!([{"name": "http", "containerPort": 80}]);
        send(student, "POST", "deployments", web.clone()).await;
        web["spec"]["template"]["spec"]["containers"][0]["ports"][0]["name"] = json!("web");
        send(student, "PUT", "deployments/web", web.clone()).await;
        check(student, "svc/web", Passed, &["port named http", "from the Deployment web"]).await;
        send(student, "DELETE", "pods/cache", Value::Null).await;
        web["spec"]["replicas"] = json!(2);
        send(student, "PUT", "deployments/web", web).await;
        check(student, "deploy/web", Passed, &["labels run=cache", "You deleted the Pod cache"]).await;
    });
}

#[test]
fn commands_on_a_node_are_named() {
    let setup = "{kubectl: run web --image=nginx}, {wait: 5s}, \
        {node: {name: worker1, command: ['crictl stop $(crictl ps -q --name web)']}}, {wait: 15s}";
    play(&lab(setup, "your-turn"), None, async |student| {
        student.answer("a", "1").await.unwrap();
        check(student, "pod/web", Passed, &["restarted", "The lab ran `crictl stop` on worker1."]).await;
    });
}
