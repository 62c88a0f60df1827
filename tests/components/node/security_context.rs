//! What a security context changes in containers and in their volumes.

use serde_json::{Value, json};

use crate::node::test_cluster::{TestCluster, run};

const TOKEN: &str = "/v/token";

/// Returns a pod that mounts a volume at `/v`.
fn pod(context: Value, kind: &str, source: Value) -> Value {
    let mounts = json!([{"name": "v", "mountPath": "/v"}]);
    let container =
        json!({"name": "c", "image": "busybox", "command": ["sleep", "1h"], "volumeMounts": mounts});
    json!({"securityContext": context, "containers": [container], "volumes": [{"name": "v", kind: source}]})
}

async fn printed(cluster: &TestCluster, name: &str, spec: Value, script: &str) -> String {
    cluster.pod(name, spec).await;
    cluster.until_ready(name).await;
    cluster.exec(name, &["sh", "-c", script]).await
}

#[test]
fn the_security_context_decides_who_can_use_a_volume() {
    run(1, 1, |cluster| async move {
        cluster.put("Secret", "keys", json!({"key": "1234"})).await;
        let (user, member) = (json!({"runAsUser": 1000}), json!({"runAsUser": 1000, "fsGroup": 2000}));
        let secret = json!({"secretName": "keys", "defaultMode": 0o400});
        let host = json!({"path": "/srv/data", "type": "DirectoryOrCreate"});
        let write = "echo > /v/f && stat -c '%a %u:%g' /v /v/f";
        let mut part = pod(member.clone(), "emptyDir", json!({}));
        part["containers"][0]["volumeMounts"][0]["subPath"] = json!("a/b");
        let mut prepared = pod(user.clone(), "hostPath", json!({"path": "/srv/own"}));
        prepared["initContainers"] = prepared["containers"].clone();
        let init = &mut prepared["initContainers"][0];
        (init["name"], init["securityContext"]) = (json!("init"), json!({"runAsUser": 0}));
        init["command"] = json!(["chown", "-R", "1000:nobody", "/v"]);
        let cases = [
            (pod(user.clone(), "emptyDir", json!({})), write, "777 0:0\n644 1000:0\n"),
            (pod(member.clone(), "emptyDir", json!({})), write, "2777 0:2000\n644 1000:2000\n"),
            (part, write, "2777 0:2000\n644 1000:2000\n"),
            (pod(member.clone(), "hostPath", host), write, "sh: can't create /v/f: Permission denied\n"),
            (prepared, write, "755 1000:65534\n644 1000:0\n"),
            (
                pod(user.clone(), "secret", secret.clone()),
                "cat /v/key",
                "cat: can't open '/v/key': Permission denied\n",
            ),
            (pod(member, "secret", secret), "cat /v/key; stat -Lc ' %a %g' /v/key", "1234 440 2000\n"),
            (
                pod(user, "emptyDir", json!({})),
                "touch /tmp/a /dev/shm/a /dev/termination-log; echo $?",
                "0\n",
            ),
        ];
        for (index, (spec, script, expected)) in cases.into_iter().enumerate() {
            assert_eq!(printed(&cluster, &format!("p{index}"), spec, script).await, expected, "case {index}");
        }
    });
}

#[test]
fn a_token_is_private_if_its_user_or_group_is_known() {
    run(1, 1, |cluster| async move {
        cluster.put("ServiceAccount", "default", Value::Null).await;
        cluster.put("ConfigMap", "kube-root-ca.crt", json!({"ca.crt": "the CA"})).await;
        let source = json!({"sources": [{"serviceAccountToken": {"path": "token"}}]});
        let script = format!("test -r {TOKEN} && stat -Lc '%a %u:%g' {TOKEN}");
        for (name, context, expected) in [
            ("a", json!({}), "644 0:0\n"),
            ("b", json!({"runAsUser": 5}), "600 5:0\n"),
            ("c", json!({"fsGroup": 6}), "640 0:6\n"),
        ] {
            assert_eq!(
                printed(&cluster, name, pod(context, "projected", source.clone()), &script).await,
                expected
            );
        }
    });
}

#[test]
fn the_groups_of_the_image_count_unless_the_policy_is_strict() {
    run(1, 1, |cluster| async move {
        for (policy, groups) in [("Merge", json!([3000, 4000, 50000])), ("Strict", json!([3000, 4000]))] {
            let context = json!({"runAsUser": 1000, "runAsGroup": 3000, "supplementalGroups": [4000], "supplementalGroupsPolicy": policy});
            let (name, mut spec) = (policy.to_lowercase(), pod(context, "emptyDir", json!({})));
            spec["containers"][0]["image"] = json!("registry.k8s.io/e2e-test-images/agnhost:2.45");
            let listed = printed(&cluster, &name, spec, "id -G").await;
            assert_eq!(format!("[{}]", listed.trim().replace(' ', ",")), groups.to_string());
            assert_eq!(cluster.container_status(&name).await["user"]["linux"]["supplementalGroups"], groups);
        }
    });
}

#[test]
fn the_status_of_a_process_shows_its_capabilities() {
    run(1, 1, |cluster| async move {
        let script = "grep CapEff /proc/1/status; grep NoNew /proc/$$/status";
        for (name, context, effective, flag) in [
            ("a", json!({"capabilities": {"add": ["NET_ADMIN", "SYS_TIME"]}}), "00000000aa0435fb", 0),
            ("b", json!({"privileged": true}), "000001ffffffffff", 0),
            ("c", json!({"runAsUser": 1, "allowPrivilegeEscalation": false}), "0000000000000000", 1),
        ] {
            let mut spec = pod(json!({}), "emptyDir", json!({}));
            spec["containers"][0]["securityContext"] = context;
            let expected = format!("CapEff:\t{effective}\nNoNewPrivs:\t{flag}\n");
            assert_eq!(printed(&cluster, name, spec, script).await, expected);
        }
    });
}

#[test]
fn an_ephemeral_container_reaches_the_files_of_its_target() {
    run(1, 1, |cluster| async move {
        let mut spec = pod(json!({}), "emptyDir", json!({}));
        spec["containers"][0]["name"] = json!("app");
        spec["containers"][0]["command"] = json!(["sh", "-c", "echo one > /a; echo two > /v/b; sleep 1h"]);
        cluster.pod("web", spec).await;
        cluster.until_ready("web").await;
        let command = ["cat", "/proc/1/root/a", "/proc/1/root/v/b"];
        let debugger =
            json!({"name": "c", "image": "busybox", "command": command, "targetContainerName": "app"});
        cluster.add_ephemeral("web", debugger).await;
        cluster.until("cat has run", async |cluster| cluster.log("web") == "one\ntwo\n").await;
    });
}
