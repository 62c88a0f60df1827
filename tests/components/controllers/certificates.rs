//! Tests of the signers and of the approver. The requests were made with `openssl req`.

use std::time::Duration;

use k8s_openapi::ByteString;
use k8s_openapi::api::certificates::v1::CertificateSigningRequest;
use labkit_api::Object;
use labkit_client::{Decode, Encode, Kind};
use labkit_pki::{Authority, Certificate, Usage};
use serde_json::json;

use crate::controllers::test_cluster::{TestCluster, run, typed};

/// `/CN=jane/O=dev/O=ops/O=qa/OU=web/C=KR`, with a DNS name, an IP address and an email address.
const JANE: &str = include_str!("testdata/jane.csr");
/// `/O=system:nodes/CN=system:node:worker1`.
const KUBELET: &str = include_str!("testdata/kubelet-client.csr");
/// The same subject, with a DNS name and an IP address.
const KUBELET_SERVER: &str = include_str!("testdata/kubelet-serving.csr");

const CLIENT: &[&str] = &["digital signature", "client auth"];
const SERVER: &[&str] = &["digital signature", "server auth"];

fn request(name: &str, signer: &str, pem: &str, usages: &[&str]) -> CertificateSigningRequest {
    let spec = json!({"signerName": format!("kubernetes.io/{signer}"), "request": ByteString(pem.into()), "usages": usages});
    typed(json!({"metadata": {"name": name}, "spec": spec}))
}

/// Returns the messages of the request's conditions and its certificate, a second later.
async fn outcome(cluster: &TestCluster, name: &str) -> (Vec<String>, Option<Certificate>) {
    tokio::time::sleep(Duration::from_secs(1)).await;
    let status = cluster.get::<CertificateSigningRequest>(name).await.unwrap().status.unwrap();
    let messages = status.conditions.into_iter().flatten().filter_map(|condition| condition.message);
    let certificate =
        status.certificate.map(|pem| Certificate::parse(&String::from_utf8(pem.0).unwrap()).unwrap());
    (messages.collect(), certificate)
}

/// Approves a request. Returns its certificate, which the cluster's CA must have signed, or the reason of its failure.
fn sign(signer: &str, pem: &str, usages: &[&str]) -> Result<Certificate, String> {
    run(1, |cluster| async move {
        let created = cluster.client.api().create(&request("r", signer, pem, usages)).await.unwrap();
        let mut approved = Object::decode(&created.encode()).unwrap();
        approved.set_at(&["status", "conditions"], json!([{"type": "Approved", "status": "True"}]));
        let resource = CertificateSigningRequest::resource();
        cluster.client.replace_subresource(&resource, "approval", &approved).await.unwrap();
        cluster.manager();
        let (messages, certificate) = outcome(&cluster, "r").await;
        let certificate = certificate.ok_or(messages.concat())?;
        let authority = Certificate::parse(Authority::new(&cluster.world, "kubernetes").cert_pem()).unwrap();
        assert!(certificate.is_signed_by(&authority));
        Ok(certificate)
    })
}

#[test]
fn a_certificate_has_the_organizations_names_and_usages_of_its_request() {
    let jane = sign("kube-apiserver-client", JANE, CLIENT).unwrap();
    assert_eq!((jane.common_name.as_str(), jane.usage), ("jane", Usage::Client));
    assert_eq!(jane.organizations, ["dev", "ops", "qa"]);
    assert_eq!(jane.names(), ["jane.example.com", "10.0.0.7"]);
    assert_eq!(jane.not_after.duration_since(jane.not_before).as_hours(), 365 * 24);
    let server = sign("kubelet-serving", KUBELET_SERVER, SERVER).unwrap();
    assert_eq!((server.names().join(" ").as_str(), server.usage), ("worker1 10.0.0.11", Usage::Server));
}

/// This signer would sign any subject, also `system:masters`.
#[test]
fn the_legacy_signer_is_refused() {
    run(1, |cluster| async move {
        let refused =
            cluster.client.api().create(&request("r", "legacy-unknown", JANE, CLIENT)).await.unwrap_err();
        assert!(refused.to_string().ends_with("the legacy signerName is not allowed via this API version"));
    });
}

#[track_caller]
fn check_refused(signer: &str, pem: &str, usages: &[&str], expected: &str) {
    assert_eq!(sign(signer, pem, usages).unwrap_err(), expected);
}

#[test]
fn each_signer_refuses_requests_for_other_purposes() {
    let (client, kubelet, serving) =
        ("kube-apiserver-client", "kube-apiserver-client-kubelet", "kubelet-serving");
    check_refused(client, JANE, SERVER, "invalid usage for client certificate: server auth");
    check_refused(client, JANE, &CLIENT[..1], "missing required usage for client certificate: client auth");
    check_refused(kubelet, JANE, CLIENT, "subject organization is not system:nodes");
    check_refused(kubelet, KUBELET_SERVER, CLIENT, "DNS subjectAltNames are not allowed");
    check_refused(serving, KUBELET, SERVER, "DNS or IP subjectAltName is required");
    let usages = "usages did not match [digital signature key encipherment server auth]";
    check_refused(serving, KUBELET_SERVER, CLIENT, usages);
}

#[test]
fn only_client_certificates_of_kubelets_are_approved_automatically() {
    run(2, |cluster| async move {
        cluster.manager();
        let signer = "kube-apiserver-client-kubelet";
        for (name, user, kind) in
            [("join", "system:bootstrap:abcdef", "kubelet"), ("renew", "system:node:worker1", "self kubelet")]
        {
            cluster
                .client_of("kubelet", user)
                .api()
                .create(&request(name, signer, KUBELET, CLIENT))
                .await
                .unwrap();
            let (messages, certificate) = outcome(&cluster, name).await;
            assert_eq!(
                messages,
                [format!("Auto approving {kind} client certificate after SubjectAccessReview.")]
            );
            assert_eq!(certificate.unwrap().common_name, "system:node:worker1");
        }
        for (name, signer, pem, usages) in [
            ("person", signer, JANE, CLIENT),
            ("server", "kubelet-serving", KUBELET_SERVER, SERVER),
            ("other", "kube-apiserver-client", KUBELET, CLIENT),
        ] {
            cluster.client.api().create(&request(name, signer, pem, usages)).await.unwrap();
            assert_eq!(outcome(&cluster, name).await, (vec![], None), "{name}");
        }
    });
}
