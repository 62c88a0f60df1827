//! Tests of reading kubeadm files.

use super::*;

fn read(text: &str) -> Result<Kubeadm, Vec<String>> {
    let file = |path: &Path| match path.file_name().and_then(|name| name.to_str()) {
        Some("missing") => Err(std::io::ErrorKind::NotFound.into()),
        name => Ok(format!("PEM of {}", name.unwrap_or_default())),
    };
    parse(text, Some(&file)).map_err(|problems| english(&problems))
}

fn english(texts: &[Text]) -> Vec<String> {
    texts.iter().map(|text| text.en.clone()).collect()
}

const HEAD: &str = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n";

#[test]
fn both_forms_of_extra_args_are_equivalent() {
    let three = "apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\nclusterName: mine\n\
            apiServer: {extraArgs: {authorization-mode: RBAC, profiling: 'false'}}\n\
            controllerManager: {extraArgs: {node-monitor-grace-period: 20s}}\n\
            networking: {serviceSubnet: 10.7.0.0/24, podSubnet: 10.244.0.0/16}\n\
            etcd: {local: {extraArgs: {heartbeat-interval: '200', quota-backend-bytes: '1'}}}\n";
    let four = "---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n---\n".to_owned()
        + HEAD
        + "clusterName: mine\n\
            apiServer: {extraArgs: [{name: authorization-mode, value: RBAC}, {name: profiling, value: 'false'}]}\n\
            controllerManager: {extraArgs: [{name: node-monitor-grace-period, value: 20s}]}\n\
            networking: {serviceSubnet: 10.7.0.0/24, podSubnet: 10.244.0.0/16}\n\
            etcd: {local: {extraArgs: [{name: heartbeat-interval, value: '200'}, {name: quota-backend-bytes, value: '1'}]}}\n";
    let mut three = read(three).unwrap();
    let mut four = read(&four).unwrap();
    let unsupported = [
        "etcd.local.extraArgs: quota-backend-bytes is not supported",
        "apiServer.extraArgs: profiling is not supported",
    ];
    assert!(three.warnings.remove(0).en.contains("deprecated API spec"));
    assert_eq!(english(&three.warnings), unsupported);
    assert_eq!(four.warnings.remove(0).en, "InitConfiguration is not supported");
    assert_eq!(three, four);
    assert_eq!(three.cluster_name.as_deref(), Some("mine"));
    assert_eq!(three.api_server["authorization-mode"], "RBAC");
    assert_eq!(three.api_server["service-cluster-ip-range"], "10.7.0.0/24");
    assert_eq!(three.controller_manager["node-monitor-grace-period"], "20s");
    assert_eq!(three.etcd.heartbeat_interval, "200ms");
}

#[test]
fn an_external_etcd_has_its_certificates() {
    let text = HEAD.to_owned()
        + "etcd: {external: {endpoints: ['https://10.0.0.1:2379'], caFile: /pki/ca, certFile: /pki/crt, keyFile: /pki/key}}";
    let external = read(&text).unwrap().etcd.external.unwrap();
    assert_eq!(external.endpoints, ["https://10.0.0.1:2379"]);
    assert_eq!(external.ca.as_deref(), Some("PEM of ca"));
    assert_eq!((external.cert.as_deref(), external.key.as_deref()), (Some("PEM of crt"), Some("PEM of key")));
}

#[test]
fn an_etcd_without_certificates_here_is_simulated() {
    let text = HEAD.to_owned()
        + "controlPlaneEndpoint: k8s-api.example.com:6443\napiServer: {certSANs: [10.0.0.100]}\n\
               etcd: {external: {endpoints: ['https://a:2379', 'https://b:2379', 'https://c:2379'], \
               caFile: /a/missing, certFile: /b/missing, keyFile: /c/missing}}";
    let kubeadm = read(&text).unwrap();
    assert_eq!((kubeadm.etcd.members, kubeadm.etcd.external), (3, None));
    assert!(kubeadm.warnings[0].en.contains("3 etcd members of its own"), "{:?}", kubeadm.warnings);
    assert_eq!(kubeadm.certificate_names, ["10.0.0.100", "k8s-api.example.com"]);
}

#[test]
fn empty_file_names_are_ignored_and_arguments_override_the_subnet() {
    let text = HEAD.to_owned()
        + "networking: {serviceSubnet: 10.7.0.0/24}\n\
               apiServer: {extraArgs: [{name: service-cluster-ip-range, value: 10.8.0.0/24}]}\n\
               etcd: {external: {endpoints: ['http://10.0.0.1:2379'], caFile: '', certFile: '', keyFile: ''}}";
    let kubeadm = read(&text).unwrap();
    assert_eq!(kubeadm.api_server["service-cluster-ip-range"], "10.8.0.0/24");
    let external = kubeadm.etcd.external.unwrap();
    assert_eq!((external.ca, external.cert, external.key), (None, None, None));
}

#[test]
fn flags_that_need_each_other_are_kept() {
    let flags = "[{name: oidc-issuer-url, value: 'https://a'}, {name: oidc-client-id, value: b}]";
    assert_eq!(read(&format!("{HEAD}apiServer: {{extraArgs: {flags}}}")).unwrap().api_server.len(), 2);
}

#[track_caller]
fn check_problems(text: &str, expected: &[&str]) {
    assert_eq!(read(text).unwrap_err(), expected);
}

#[test]
fn all_problems_are_reported() {
    check_problems("kind: Pod", &["the file contains no ClusterConfiguration"]);
    check_problems(
        &format!("{HEAD}apiServer: {{certSANs: [서버]}}"),
        &["apiServer.certSANs must be a list of DNS names and IP addresses"],
    );
    check_problems("", &["the file contains no ClusterConfiguration"]);
    check_problems(&format!("{HEAD}---\n{HEAD}"), &["the file contains more than one ClusterConfiguration"]);
    check_problems(
        "apiVersion: kubeadm.k8s.io/v1beta1\nkind: ClusterConfiguration",
        &[
            "apiVersion \"kubeadm.k8s.io/v1beta1\" is not supported; use kubeadm.k8s.io/v1beta3 or kubeadm.k8s.io/v1beta4",
        ],
    );
    check_problems(
        &(HEAD.to_owned()
            + "apiserver: {}\nnetworking: {serviceSubnet: 5, podsubnet: x}\n\
                   apiServer: {timeoutForControlPlane: 4m, extraArgs: {authorization-mode: RBAC}}\n\
                   etcd: {local: {}, external: {endpoints: ['http://a:1'], caFile: ca, certFile: /missing}}"),
        &[
            "etcd.local and etcd.external are mutually exclusive",
            "etcd.external.caFile must be an absolute path",
            "etcd.external.certFile: /missing: entity not found",
            "etcd.external: certFile and keyFile must be set together",
            "apiServer.extraArgs must be a list of {name, value} in v1beta4",
            "networking.serviceSubnet must be a string",
        ],
    );
    check_problems(
        &(HEAD.to_owned() + "etcd: {external: {endpoints: ['http://a:1'], caFile: /ca}}\nscheduler: 5"),
        &[
            "scheduler must be a map",
            "etcd.external.endpoints: \"http://a:1\" must use https if certificates are set",
        ],
    );
    check_problems(
        &(HEAD.to_owned() + "apiServer: {extraArgs: [{name: authorization-mode, value: Wrong}]}"),
        &[
            "apiServer: invalid argument \"Wrong\" for \"--authorization-mode\" flag: \"Wrong\" is not a valid mode; \
               Node, RBAC, ABAC, Webhook, AlwaysAllow and AlwaysDeny are",
        ],
    );
    let warned = read(
        &(HEAD.to_owned()
            + "apiserver: {}\nnetworking: {podsubnet: x}\napiServer: {timeoutForControlPlane: 4m}\n---\nkind: Pod"),
    );
    assert_eq!(
        english(&warned.unwrap().warnings),
        [
            "\"Pod\" is not a kubeadm kind, so the document is ignored",
            "strict decoding error: unknown field \"apiserver\"; it is ignored",
            "strict decoding error: unknown field \"networking.podsubnet\"; it is ignored",
            "strict decoding error: unknown field \"apiServer.timeoutForControlPlane\"; it is ignored",
        ]
    );
    let warned = read(
        &(HEAD.to_owned() + "kubernetesVersion: v1.31.0\ncertificatesDir: /etc\nproxy: {disabled: true}"),
    );
    assert_eq!(
        english(&warned.unwrap().warnings),
        [
            "certificatesDir is not supported",
            "proxy.disabled is not supported",
            &format!("kubernetesVersion: v1.31.0 is not supported; using {KUBERNETES_RELEASE}")
        ]
    );
}
