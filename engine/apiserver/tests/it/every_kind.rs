//! Creates, reads and deletes an object of every kind, and checks its table row and validation.

use super::*;
use labkit_apiserver::testing::{KINDS, Kind, group_versions, has_watch};

/// A certificate signing request of the user ana in the group dev, as `openssl req` creates it.
pub(super) const REQUEST: &str = "\
    LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIV01INENBUUF3SERFTU1Bb0dBMVVFQ2d3RFpHVjJNUXd3Q2dZ\
    RFZRUUREQU5oYm1Fd1dUQVRCZ2NxaGtqTwpQUUlCQmdncWhrak9QUU1CQndOQ0FBU2cwTHZxZWtQb1BDbVV1RFcvSUcxajVJajhU\
    eTRNV3VxR0pDMmFUMHRUCnZHTDBJSlQ5VjBuSUdxc0h6SVNMVDFjNGlXMnN0SVRDcHZ2SWVPUTd3M3B4b0FBd0NnWUlLb1pJemow\
    RUF3SUQKU0FBd1JRSWdJUGNYcVhCWG5kN010UEY1MHVpNmZqU0ErdTFOWG91Um41bVFGSjlGQnpRQ0lRRHFscWxDR0VWNApJNW9i\
    am1BOFF1T1pBd3YrRlM0c1dzdnVmUHRlTE5wYjh3PT0KLS0tLS1FTkQgQ0VSVElGSUNBVEUgUkVRVUVTVC0tLS0tCg==\
";

/// For each kind: group and version, plural, a manifest without apiVersion and name, and the table cells between NAME
/// and AGE.
fn manifests() -> Vec<(&'static str, &'static str, Value, Vec<&'static str>)> {
    let template = json!({"metadata": {"labels": {"app": "x"}}, "spec": {"containers": [{"name": "c", "image": "nginx:1.27"}]}});
    let once =
        json!({"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "busybox:1.36"}]}});
    let selector = json!({"matchLabels": {"app": "x"}});
    let role = json!({"kind": "Role", "name": "reader"});
    let users = json!([{"kind": "User", "name": "ana"}, {"kind": "ServiceAccount", "name": "robot", "namespace": "default"}]);
    let cluster_role = json!({"kind": "ClusterRole", "name": "reader"});
    let rules = json!([{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]);
    let volume = json!({"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/data"}});
    let claim = json!({"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}});
    let http = json!({"paths": [{"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}]});
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
    vec![
        (
            "apps/v1",
            "daemonsets",
            json!({"spec": {"selector": selector, "template": template}}),
            vec!["0", "0", "0", "0", "0", "<none>", "c", "nginx:1.27", "app=x"],
        ),
        (
            "apps/v1",
            "statefulsets",
            json!({"spec": {"serviceName": "x", "selector": selector, "template": template}}),
            vec!["0/1", "c", "nginx:1.27"],
        ),
        ("apps/v1", "controllerrevisions", json!({"revision": 3, "data": {"spec": {}}}), vec!["<none>", "3"]),
        (
            "v1",
            "replicationcontrollers",
            json!({"spec": {"template": template}}),
            vec!["1", "0", "0", "c", "nginx:1.27", "app=x"],
        ),
        ("v1", "podtemplates", json!({"template": template}), vec!["c", "nginx:1.27", "app=x"]),
        (
            "v1",
            "endpoints",
            json!({"subsets": [{"addresses": [{"ip": "10.1.0.1"}, {"ip": "10.1.0.2"}], "ports": [{"port": 80}]}]}),
            vec!["10.1.0.1:80,10.1.0.2:80"],
        ),
        (
            "v1",
            "limitranges",
            json!({"spec": {"limits": [{"type": "Container", "max": {"cpu": "1"}}]}}),
            vec![],
        ),
        ("v1", "resourcequotas", json!({"spec": {"hard": {"pods": "4"}}}), vec!["", ""]),
        (
            "v1",
            "persistentvolumes",
            json!({"spec": volume}),
            vec!["1Gi", "RWO", "Retain", "Pending", "", "", "<unset>", "", "Filesystem"],
        ),
        (
            "v1",
            "persistentvolumeclaims",
            json!({"spec": claim}),
            vec!["Pending", "", "", "", "", "<unset>", "Filesystem"],
        ),
        (
            "batch/v1",
            "jobs",
            json!({"spec": {"template": once}}),
            vec!["Running", "0/1", "", "c", "busybox:1.36"],
        ),
        (
            "batch/v1",
            "cronjobs",
            json!({"spec": {"schedule": "*/5 * * * *", "jobTemplate": {"spec": {"template": once}}}}),
            vec!["*/5 * * * *", "<none>", "False", "0", "<none>", "c", "busybox:1.36", "<none>"],
        ),
        (
            "autoscaling/v2",
            "horizontalpodautoscalers",
            json!({"spec": {"maxReplicas": 5, "scaleTargetRef": target}}),
            vec!["Deployment/web", "cpu: <unknown>/80%", "1", "5", "0"],
        ),
        (
            "networking.k8s.io/v1",
            "ingresses",
            json!({"spec": {"ingressClassName": "nginx", "rules": [{"host": "a.example", "http": http}]}}),
            vec!["nginx", "a.example", "", "80"],
        ),
        (
            "networking.k8s.io/v1",
            "ingressclasses",
            json!({"spec": {"controller": "example.com/ingress"}}),
            vec!["example.com/ingress", "<none>"],
        ),
        (
            "networking.k8s.io/v1",
            "networkpolicies",
            json!({"spec": {"podSelector": selector}}),
            vec!["app=x"],
        ),
        (
            "networking.k8s.io/v1",
            "servicecidrs",
            json!({"spec": {"cidrs": ["10.0.0.0/24", "2001:db8::/64"]}}),
            vec!["10.0.0.0/24,2001:db8::/64"],
        ),
        (
            "storage.k8s.io/v1",
            "volumeattributesclasses",
            json!({"driverName": "disk.example", "parameters": {"iops": "4000"}}),
            vec!["disk.example"],
        ),
        (
            "certificates.k8s.io/v1",
            "certificatesigningrequests",
            json!({"spec": {"request": REQUEST, "usages": ["client auth"], "signerName": "kubernetes.io/kube-apiserver-client"}}),
            vec!["kubernetes.io/kube-apiserver-client", "kubernetes-admin", "<none>", "Pending"],
        ),
        (
            "policy/v1",
            "poddisruptionbudgets",
            json!({"spec": {"minAvailable": 1, "selector": selector}}),
            vec!["1", "N/A", "0"],
        ),
        ("rbac.authorization.k8s.io/v1", "roles", json!({"rules": rules}), vec![]),
        ("rbac.authorization.k8s.io/v1", "clusterroles", json!({"rules": rules}), vec![]),
        (
            "rbac.authorization.k8s.io/v1",
            "rolebindings",
            json!({"roleRef": role, "subjects": users}),
            vec!["Role/reader", "ana", "", "default/robot"],
        ),
        (
            "rbac.authorization.k8s.io/v1",
            "clusterrolebindings",
            json!({"roleRef": cluster_role, "subjects": users}),
            vec!["ClusterRole/reader", "ana", "", "default/robot"],
        ),
        (
            "storage.k8s.io/v1",
            "storageclasses",
            json!({"provisioner": "example.com/disk"}),
            vec!["example.com/disk", "Delete", "Immediate", "false"],
        ),
        (
            "scheduling.k8s.io/v1",
            "priorityclasses",
            json!({"value": 100}),
            vec!["100", "false", "PreemptLowerPriority"],
        ),
        ("node.k8s.io/v1", "runtimeclasses", json!({"handler": "gvisor"}), vec!["gvisor"]),
    ]
    .into_iter()
    .chain(extensions())
    .chain(devices())
    .collect()
}

/// Like `manifests`, for kinds that extend a cluster.
fn extensions() -> Vec<(&'static str, &'static str, Value, Vec<&'static str>)> {
    let rule =
        json!({"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]});
    let webhook = json!({
        "name": "a.example.com", "sideEffects": "None", "admissionReviewVersions": ["v1"], "rules": [rule],
        "clientConfig": {"service": {"namespace": "default", "name": "hook"}},
    });
    let policy = json!({
        "matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "object.spec.replicas <= 5"}],
        "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
    });
    let reference = json!({"name": "limits", "parameterNotFoundAction": "Deny"});
    let binding = json!({"policyName": "x", "validationActions": ["Deny"], "paramRef": reference});
    let expression = "Object{metadata: Object.metadata{labels: {'a': 'b'}}}";
    let mutation =
        json!({"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}});
    let mutating = json!({
        "matchConstraints": {"resourceRules": [rule]}, "mutations": [mutation], "reinvocationPolicy": "Never",
    });
    let selected = json!({"selector": {"matchLabels": {"a": "b"}}, "parameterNotFoundAction": "Allow"});
    let schema =
        json!({"priorityLevelConfiguration": {"name": "exempt"}, "distinguisherMethod": {"type": "ByUser"}});
    let level = json!({"type": "Limited", "limited": {"limitResponse": {"type": "Queue", "queuing": {"queues": 16}}}});
    let attachment =
        json!({"attacher": "disk.example", "nodeName": "worker1", "source": {"persistentVolumeName": "v"}});
    vec![
        (
            "admissionregistration.k8s.io/v1",
            "mutatingwebhookconfigurations",
            json!({"webhooks": [webhook]}),
            vec!["1"],
        ),
        (
            "admissionregistration.k8s.io/v1",
            "validatingwebhookconfigurations",
            json!({"webhooks": [webhook]}),
            vec!["1"],
        ),
        (
            "admissionregistration.k8s.io/v1",
            "validatingadmissionpolicies",
            json!({"spec": policy}),
            vec!["1", "v1/ConfigMap"],
        ),
        (
            "admissionregistration.k8s.io/v1",
            "validatingadmissionpolicybindings",
            json!({"spec": binding}),
            vec!["x", "*/limits"],
        ),
        (
            "admissionregistration.k8s.io/v1",
            "mutatingadmissionpolicies",
            json!({"spec": mutating}),
            vec!["1", "<unset>"],
        ),
        (
            "admissionregistration.k8s.io/v1",
            "mutatingadmissionpolicybindings",
            json!({"spec": {"policyName": "x", "paramRef": selected}}),
            vec![
                "x",
                "&LabelSelector{MatchLabels:map[string]string{a: b,},MatchExpressions:[]LabelSelectorRequirement{},}",
            ],
        ),
        (
            "flowcontrol.apiserver.k8s.io/v1",
            "flowschemas",
            json!({"spec": schema}),
            vec!["exempt", "1000", "ByUser", "False"],
        ),
        (
            "flowcontrol.apiserver.k8s.io/v1",
            "prioritylevelconfigurations",
            json!({"spec": level}),
            vec!["Limited", "30", "16", "8", "50"],
        ),
        (
            "storage.k8s.io/v1",
            "csidrivers",
            json!({"spec": {"tokenRequests": [{"audience": "vault"}]}}),
            vec!["true", "false", "false", "vault", "false", "Persistent"],
        ),
        (
            "storage.k8s.io/v1",
            "csinodes",
            json!({"spec": {"drivers": [{"name": "d", "nodeID": "n"}]}}),
            vec!["1"],
        ),
        (
            "storage.k8s.io/v1",
            "csistoragecapacities",
            json!({"storageClassName": "fast", "capacity": "1Gi"}),
            vec!["fast", "1Gi"],
        ),
        (
            "storage.k8s.io/v1",
            "volumeattachments",
            json!({"spec": attachment}),
            vec!["disk.example", "v", "worker1", "false"],
        ),
    ]
}

/// Like `manifests`, for devices and claims to them.
fn devices() -> Vec<(&'static str, &'static str, Value, Vec<&'static str>)> {
    let expression = json!({"cel": {"expression": "device.driver == 'gpu.example.com'"}});
    let request = json!({"name": "gpu", "exactly": {"deviceClassName": "gpu.example.com"}});
    let claim = json!({"devices": {"requests": [request]}});
    let pool = json!({"name": "worker1", "resourceSliceCount": 1, "generation": 1});
    let taint = json!({"key": "gpu.example.com/hot", "effect": "NoSchedule"});
    let gpu = json!({"name": "gpu-0", "attributes": {"model": {"string": "a100"}}, "taints": [taint]});
    let slice = json!({"driver": "gpu.example.com", "nodeName": "worker1", "pool": pool, "devices": [gpu]});
    let version = "resource.k8s.io/v1";
    vec![
        (version, "deviceclasses", json!({"spec": {"selectors": [expression]}}), vec![]),
        (version, "resourceclaims", json!({"spec": claim}), vec!["pending"]),
        (version, "resourceclaimtemplates", json!({"spec": {"spec": claim}}), vec![]),
        (version, "resourceslices", json!({"spec": slice}), vec!["worker1", "gpu.example.com", "worker1"]),
    ]
}

#[test]
fn a_claim_keeps_its_spec() {
    run_test(|cluster| async move {
        let claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
        let claim = |class: &str| {
            let request = json!({"name": "gpu", "exactly": {"deviceClassName": class}});
            json!({"metadata": {"name": "gpu"}, "spec": {"devices": {"requests": [request]}}})
        };
        let made = cluster.post(claims, claim("a")).await;
        let exactly = json!({"deviceClassName": "a", "allocationMode": "ExactCount", "count": 1});
        assert_eq!(made["spec"]["devices"]["requests"][0]["exactly"], exactly);
        let message = "ResourceClaim.resource.k8s.io \"gpu\" is invalid: spec: Invalid value: {\"Devices\":{\"Requests\":\
                       [{\"Name\":\"gpu\",\"Exactly\":{\"DeviceClassName\":\"b\",\"Selectors\":null,\"AllocationMode\":\
                       \"ExactCount\",\"Count\":1,\"AdminAccess\":null,\"Tolerations\":null,\"Capacity\":null},\
                       \"FirstAvailable\":null}],\"Constraints\":null,\"Config\":null}}: field is immutable";
        cluster.refused("PUT", &format!("{claims}/gpu"), claim("b"), 422, message).await;
        let result =
            json!({"request": "gpu", "driver": "gpu.example.com", "pool": "worker1", "device": "gpu-0"});
        let user = json!({"resource": "pods", "name": "p", "uid": "u"});
        let status = json!({"allocation": {"devices": {"results": [result]}}, "reservedFor": [user]});
        cluster.patch(&format!("{claims}/gpu/status"), json!({"status": status})).await;
        assert_eq!(cluster.get(&format!("{claims}/gpu")).await["status"], status);
    });
}

#[test]
fn administrative_access_to_devices_needs_a_label_on_the_namespace() {
    run_test(|cluster| async move {
        let claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
        let exactly = json!({"deviceClassName": "a", "adminAccess": true});
        let request = json!({"name": "gpu", "exactly": exactly});
        let claim = json!({"metadata": {"name": "gpu"}, "spec": {"devices": {"requests": [request]}}});
        let message = "ResourceClaim.resource.k8s.io \"gpu\" is invalid: spec.devices.requests[0].adminAccess: Forbidden: \
                       admin access to devices requires the `resource.kubernetes.io/admin-access: true` label on the \
                       containing namespace";
        cluster.refused("POST", claims, claim.clone(), 422, message).await;
        let labels = json!({"metadata": {"labels": {"resource.kubernetes.io/admin-access": "true"}}});
        cluster.patch("/api/v1/namespaces/default", labels).await;
        cluster.post(claims, claim).await;
    });
}

#[test]
fn slices_are_selected_by_node_and_driver() {
    run_test(|cluster| async move {
        let slices = "/apis/resource.k8s.io/v1/resourceslices";
        for (name, node) in [("a", "worker1"), ("b", "worker2")] {
            let pool = json!({"name": node, "resourceSliceCount": 1});
            let taint = json!({"key": "broken", "effect": "NoExecute"});
            let devices = json!([{"name": "gpu-0", "taints": [taint]}]);
            let spec =
                json!({"driver": "gpu.example.com", "nodeName": node, "pool": pool, "devices": devices});
            let made = cluster.post(slices, json!({"metadata": {"name": name}, "spec": spec})).await;
            let created = &made["metadata"]["creationTimestamp"];
            assert_eq!(&made["spec"]["devices"][0]["taints"][0]["timeAdded"], created);
        }
        let selector = "spec.driver=gpu.example.com,spec.nodeName=worker2";
        let found = cluster.get(&format!("{slices}?fieldSelector={selector}")).await;
        assert_eq!(found["items"].as_array().unwrap().len(), 1);
        assert_eq!(found["items"][0]["metadata"]["name"], "b");
        let slice =
            json!({"metadata": {"name": "c"}, "spec": {"driver": "gpu.example.com", "pool": {"name": "p"}}});
        let message = "ResourceSlice.resource.k8s.io \"c\" is invalid: [spec.pool.resourceSliceCount: Invalid value: 0: \
                       must be greater than zero, spec: Required value: exactly one of `nodeName`, `nodeSelector`, \
                       `allNodes`, `perDeviceNodeSelection` is required]";
        cluster.refused("POST", slices, slice, 422, message).await;
    });
}

#[test]
fn a_mutating_policy_says_how_it_mutates() {
    run_test(|cluster| async move {
        let policies = "/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicies";
        let rule = json!({
            "apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE", "DELETE"], "resources": ["deployments"],
        });
        let mutations = json!([{"patchType": "JSONPatch", "applyConfiguration": {"expression": "Object{}"}}]);
        let spec = json!({"matchConstraints": {"resourceRules": [rule]}, "mutations": mutations});
        let message = "MutatingAdmissionPolicy.admissionregistration.k8s.io \"p\" is invalid: [\
            spec.matchConstraints.resourceRules.operations: Unsupported value: \"DELETE\": supported values: \"*\", \
            \"CONNECT\", \"CREATE\", \"UPDATE\", spec.mutations[0].jsonPatch: Required value: must be specified when \
            patchType is JSONPatch, spec.mutations[0].applyConfiguration: Invalid value: \"{applyConfiguration}\": must \
            not be specified when patchType is JSONPatch, spec.reinvocationPolicy: Required value]";
        cluster
            .refused("POST", policies, json!({"metadata": {"name": "p"}, "spec": spec}), 422, message)
            .await;
    });
}

#[test]
fn invalid_extensions_are_refused() {
    run_test(|cluster| async move {
        let group = "/apis/admissionregistration.k8s.io/v1";
        let webhook = json!({"metadata": {"name": "w"}, "webhooks": [{"name": "short", "sideEffects": "Some", "timeoutSeconds": 31, "clientConfig": {}}]});
        let message = "ValidatingWebhookConfiguration.admissionregistration.k8s.io \"w\" is invalid: [\
            webhooks[0].name: Invalid value: \"short\": should be a domain with at least three segments separated by dots, \
            webhooks[0].admissionReviewVersions: Required value: must specify one of v1, v1beta1, \
            webhooks[0].sideEffects: Unsupported value: \"Some\": supported values: \"None\", \"NoneOnDryRun\", \
            webhooks[0].timeoutSeconds: Invalid value: 31: the timeout value must be between 1 and 30 seconds, \
            webhooks[0].clientConfig: Required value: exactly one of url or service is required]";
        cluster
            .refused("POST", &format!("{group}/validatingwebhookconfigurations"), webhook, 422, message)
            .await;
        let level = json!({"metadata": {"name": "p"}, "spec": {"type": "Exempt", "limited": {"limitResponse": {"type": "Reject"}}}});
        let message = "PriorityLevelConfiguration.flowcontrol.apiserver.k8s.io \"p\" is invalid: [spec.type: Invalid value: \"Exempt\": \
            must be 'Exempt' if and only if `name` is 'exempt', spec.limited: Forbidden: must be nil if the type is not Limited]";
        cluster
            .refused(
                "POST",
                "/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations",
                level,
                422,
                message,
            )
            .await;
    });
}

/// Returns a kind and the path of its collection, in the namespace `default` if it is namespaced.
fn collection(api_version: &str, plural: &str) -> (&'static Kind, String) {
    let kind = KINDS.iter().find(|kind| kind.api_version() == api_version && kind.plural == plural).unwrap();
    let namespace = if kind.is_namespaced() { "default" } else { "" };
    (kind, kind.resource().path(namespace, None))
}

#[test]
fn every_kind_is_created_read_and_deleted() {
    run_test(|cluster| async move {
        for (api_version, plural, manifest, cells) in manifests() {
            let (kind, path) = collection(api_version, plural);
            let mut manifest = manifest;
            manifest["apiVersion"] = json!(api_version);
            manifest["metadata"] = json!({"name": "x"});
            let made = cluster.post(&path, manifest.clone()).await;
            assert_eq!((&made["apiVersion"], &made["kind"]), (&json!(api_version), &json!(kind.kind)));
            // Every field in a response must exist in the protobuf schema.
            let mut known = made.clone();
            let unknown = labkit_api::protobuf::prune_unknown(&kind.gvk(), &mut known).unwrap();
            assert_eq!(unknown, [""; 0], "{plural}");
            cluster
                .refused(
                    "POST",
                    &path,
                    manifest,
                    409,
                    &format!("{} \"x\" already exists", kind.resource().qualified()),
                )
                .await;
            let table = [("accept", "application/json;as=Table;v=v1;g=meta.k8s.io")];
            let table: Value = serde_json::from_slice(&body_bytes(
                cluster.send("GET", &format!("{path}/x"), &table, "").await,
            ))
            .unwrap();
            let names = table["columnDefinitions"]
                .as_array()
                .unwrap()
                .iter()
                .map(|column| column["name"].as_str().unwrap());
            let row = table["rows"][0]["cells"].as_array().unwrap();
            let shown: Vec<String> = names
                .zip(row)
                .filter(|(name, _)| !matches!(*name, "Name" | "Age" | "Created At"))
                .map(|(_, cell)| cell.as_str().map_or_else(|| cell.to_string(), str::to_owned))
                .collect();
            // Compares only the listed cells: the selector of a job contains its random uid.
            assert_eq!(&shown[..cells.len()], cells, "{plural}");
            // Finalizers protect volumes and claims.
            let labels = json!({"metadata": {"labels": {"a": "b"}, "finalizers": null}});
            assert_eq!(cluster.patch(&format!("{path}/x"), labels).await["metadata"]["labels"]["a"], "b");
            assert_eq!(
                cluster.get(&format!("{path}?labelSelector=a=b")).await["items"].as_array().unwrap().len(),
                1
            );
            assert_eq!(cluster.json("DELETE", &format!("{path}/x"), Value::Null).await.0, 200, "{plural}");
            assert_eq!(cluster.json("GET", &format!("{path}/x"), Value::Null).await.0, 404, "{plural}");
        }
    });
}

#[test]
fn an_unused_kind_has_no_watch() {
    run_test(|cluster| async move {
        let followed = |plural: &str| {
            let kind = KINDS.iter().find(|kind| kind.plural == plural).unwrap();
            has_watch(&cluster.server, kind)
        };
        assert!(followed("pods") && !followed("jobs") && !followed("roles"));
        cluster.get("/apis/batch/v1/jobs").await;
        assert!(!followed("jobs"));
        cluster.get("/apis/batch/v1/jobs?resourceVersion=0").await;
        assert!(followed("jobs") && !followed("cronjobs"));
        let mut events =
            cluster.watch("/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles?watch=true").await;
        let rules = json!([{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]);
        cluster
            .post(
                "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles",
                json!({"metadata": {"name": "r"}, "rules": rules}),
            )
            .await;
        assert_eq!(events.line().await, "ADDED r");
    });
}

#[test]
fn a_job_selects_its_pods_by_its_uid() {
    run_test(|cluster| async move {
        let jobs = "/apis/batch/v1/namespaces/default/jobs";
        let once =
            json!({"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "busybox"}]}});
        let job = cluster
            .post(jobs, json!({"metadata": {"generateName": "pi-"}, "spec": {"template": once}}))
            .await;
        let (uid, name) = (&job["metadata"]["uid"], &job["metadata"]["name"]);
        assert_eq!(
            job["spec"]["selector"],
            json!({"matchLabels": {"batch.kubernetes.io/controller-uid": uid}})
        );
        let labels = &job["spec"]["template"]["metadata"]["labels"];
        assert_eq!((&labels["batch.kubernetes.io/job-name"], &labels["controller-uid"]), (name, uid));
        assert_eq!(job["spec"]["backoffLimit"], 6);
        let always = json!({"spec": {"containers": [{"name": "c", "image": "busybox"}]}});
        let message = "Job.batch \"a\" is invalid: spec.template.spec.restartPolicy: Required value: valid values: \
                       \"OnFailure\", \"Never\"";
        cluster
            .refused(
                "POST",
                jobs,
                json!({"metadata": {"name": "a"}, "spec": {"template": always}}),
                422,
                message,
            )
            .await;
    });
}

#[test]
fn an_autoscaler_is_one_object_in_two_versions() {
    run_test(|cluster| async move {
        let (v1, v2) = (
            "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers",
            "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers",
        );
        let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
        let spec = json!({"scaleTargetRef": target, "maxReplicas": 3, "targetCPUUtilizationPercentage": 50});
        cluster.post(v1, json!({"metadata": {"name": "web"}, "spec": spec})).await;
        let seen = cluster.get(&format!("{v2}/web")).await;
        assert_eq!(seen["apiVersion"], "autoscaling/v2");
        assert_eq!(seen["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"], 50);
        let seen = cluster.get(&format!("{v1}/web")).await;
        assert_eq!(seen["spec"]["targetCPUUtilizationPercentage"], 50);
        let group = cluster.get("/apis/autoscaling").await;
        assert_eq!(group["preferredVersion"]["version"], "v2");
        assert_eq!(group["versions"].as_array().unwrap().len(), 2);
        let message = "HorizontalPodAutoscaler.autoscaling \"b\" is invalid: spec.maxReplicas: Invalid value: 1: must be \
                       greater than or equal to `minReplicas`";
        let spec = json!({"scaleTargetRef": {"kind": "Deployment", "name": "web"}, "minReplicas": 2, "maxReplicas": 1});
        cluster.refused("POST", v2, json!({"metadata": {"name": "b"}, "spec": spec}), 422, message).await;
    });
}

#[test]
fn a_pod_gets_the_priority_of_its_class() {
    run_test(|cluster| async move {
        let classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
        let mut urgent = pod("a");
        urgent["spec"]["priorityClassName"] = json!("urgent");
        let message = "pods \"a\" is forbidden: no PriorityClass with name urgent was found";
        cluster.refused("POST", PODS, urgent.clone(), 403, message).await;
        cluster
            .post(
                classes,
                json!({"metadata": {"name": "urgent"}, "value": 1000, "preemptionPolicy": "Never"}),
            )
            .await;
        let made = cluster.post(PODS, urgent).await;
        assert_eq!(
            (&made["spec"]["priority"], &made["spec"]["preemptionPolicy"]),
            (&json!(1000), &json!("Never"))
        );
        cluster
            .post(classes, json!({"metadata": {"name": "usual"}, "value": 10, "globalDefault": true}))
            .await;
        cluster.get(&format!("{classes}?resourceVersion=0")).await;
        let made = cluster.post(PODS, pod("b")).await;
        assert_eq!(
            (&made["spec"]["priority"], &made["spec"]["priorityClassName"]),
            (&json!(10), &json!("usual"))
        );
        let message = "PriorityClass.scheduling.k8s.io \"big\" is invalid: value: Forbidden: maximum allowed value of a user \
                       defined priority is 1000000000";
        cluster
            .refused(
                "POST",
                classes,
                json!({"metadata": {"name": "big"}, "value": 2_000_000_000}),
                422,
                message,
            )
            .await;
    });
}

#[test]
fn validation_errors_match_upstream() {
    run_test(|cluster| async move {
        let bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings";
        let binding =
            |role: &str| json!({"metadata": {"name": "b"}, "roleRef": {"kind": "Role", "name": role}});
        cluster.post(bindings, binding("reader")).await;
        let message = "RoleBinding.rbac.authorization.k8s.io \"b\" is invalid: roleRef: Invalid value: rbac.RoleRef{\
                       APIGroup:\"rbac.authorization.k8s.io\", Kind:\"Role\", Name:\"writer\"}: cannot change roleRef";
        cluster.refused("PUT", &format!("{bindings}/b"), binding("writer"), 422, message).await;
        let classes = "/apis/storage.k8s.io/v1/storageclasses";
        cluster.post(classes, json!({"metadata": {"name": "fast"}, "provisioner": "a.example/disk"})).await;
        let message = "StorageClass.storage.k8s.io \"fast\" is invalid: provisioner: Forbidden: updates to provisioner are forbidden.";
        cluster
            .refused(
                "PUT",
                &format!("{classes}/fast"),
                json!({"metadata": {"name": "fast"}, "provisioner": "b"}),
                422,
                message,
            )
            .await;
        let message = "PersistentVolumeClaim \"c\" is invalid: [spec.accessModes: Required value: at least 1 access mode is \
                       required, spec.resources[storage]: Required value]";
        cluster
            .refused(
                "POST",
                "/api/v1/namespaces/default/persistentvolumeclaims",
                json!({"metadata": {"name": "c"}, "spec": {}}),
                422,
                message,
            )
            .await;
        let once =
            json!({"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "busybox"}]}});
        let cron = json!({"metadata": {"name": "c"}, "spec": {"schedule": "61 * * * *", "jobTemplate": {"spec": {"template": once}}}});
        let message = "CronJob.batch \"c\" is invalid: spec.schedule: Invalid value: \"61 * * * *\": end of range (61) above maximum (59): 61";
        cluster.refused("POST", "/apis/batch/v1/namespaces/default/cronjobs", cron, 422, message).await;
        let ingress = json!({"metadata": {"name": "i"}, "spec": {}});
        let message = "Ingress.networking.k8s.io \"i\" is invalid: spec: Invalid value: {}: either `defaultBackend` or `rules` must be specified";
        cluster
            .refused("POST", "/apis/networking.k8s.io/v1/namespaces/default/ingresses", ingress, 422, message)
            .await;
    });
}

#[test]
fn every_kind_has_a_schema_with_valid_references() {
    run_test(|cluster| async move {
        let index = cluster.get("/openapi/v3").await;
        let paths = index["paths"].as_object().unwrap();
        let groups = group_versions();
        assert_eq!(paths.len(), groups.len());
        for kind in KINDS {
            let path = if kind.group.is_empty() {
                "api/v1".to_owned()
            } else {
                format!("apis/{}", kind.api_version())
            };
            let document = cluster.get(paths[&path]["serverRelativeURL"].as_str().unwrap()).await;
            let schemas = document["components"]["schemas"].as_object().unwrap();
            let own = json!([{"group": kind.group, "version": kind.version, "kind": kind.kind}]);
            let of_kind =
                schemas.values().filter(|schema| schema["x-kubernetes-group-version-kind"] == own).count();
            assert_eq!(of_kind, 1, "{}", kind.plural);
            let text = document.to_string();
            for reference in text.split("\"#/components/schemas/").skip(1) {
                let name = reference.split('"').next().unwrap();
                assert!(schemas.contains_key(name), "{name} of {path}");
            }
        }
        let apps = cluster.get("/openapi/v3/apis/apps/v1").await;
        let schemas = &apps["components"]["schemas"];
        let containers = &schemas["io.k8s.api.core.v1.PodSpec"]["properties"]["containers"];
        assert_eq!(containers["x-kubernetes-patch-merge-key"], "name");
        assert_eq!(containers["x-kubernetes-patch-strategy"], "merge");
        assert!(containers["description"].as_str().unwrap().starts_with("List of containers"));
        let strategy = &schemas["io.k8s.api.apps.v1.DeploymentSpec"]["properties"]["strategy"];
        assert_eq!(strategy["x-kubernetes-patch-strategy"], "retainKeys");
        let response = cluster.send("GET", "/openapi/v3/apis/batch/v1?hash=1", &[], "").await;
        assert_eq!(response.headers()["cache-control"], "public, immutable");
        let etag = response.headers()["etag"].to_str().unwrap().to_owned();
        let again = cluster.send("GET", "/openapi/v3/apis/batch/v1", &[("if-none-match", &etag)], "").await;
        assert_eq!(again.status(), 304);
        assert_eq!(cluster.send("GET", "/openapi/v3/apis/batch/v9", &[], "").await.status(), 404);
    });
}
