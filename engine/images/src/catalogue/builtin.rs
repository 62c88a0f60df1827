//! The built-in images: those that tutorials use. Their sizes are approximate.

use std::collections::BTreeMap;

use super::{Catalogue, Exits, HttpAnswer, HttpService, Image, OtherPaths, OwnProgram, contents};
use crate::components::PodProgram;
use crate::components::SystemProgram;
use crate::uses::Uses;

pub(super) fn catalogue() -> Catalogue {
    let images = [
        ("nginx", with_usage(1, 6, web_server(72_000_000, "Welcome to nginx!", &["start worker processes"]))),
        ("httpd", with_usage(1, 9, web_server(58_000_000, "It works!", &["resuming normal operations"]))),
        ("redis", with_usage(2, 7, server(43_000_000, &["Ready to accept connections tcp"]))),
        (
            "postgres",
            with_usage(3, 42, server(155_000_000, &["database system is ready to accept connections"])),
        ),
        ("mysql", with_usage(6, 390, server(230_000_000, &["mysqld: ready for connections."]))),
        ("registry.k8s.io/pause", with_usage(0, 1, server(320_000, &[]))),
        ("registry.k8s.io/metrics-server/metrics-server", metrics_server()),
        ("registry.k8s.io/coredns/coredns", core_dns()),
        ("registry.k8s.io/etcd", system(SystemProgram::Etcd, 20, 60)),
        ("registry.k8s.io/kube-apiserver", system(SystemProgram::ApiServer, 50, 250)),
        ("registry.k8s.io/kube-controller-manager", system(SystemProgram::ControllerManager, 15, 60)),
        ("registry.k8s.io/kube-scheduler", system(SystemProgram::Scheduler, 3, 25)),
        ("registry.k8s.io/kube-proxy", system(SystemProgram::KubeProxy, 1, 20)),
        ("registry.k8s.io/e2e-test-images/agnhost", with_usage(0, 6, server(57_000_000, &[]))),
        ("registry.k8s.io/e2e-test-images/sample-apiserver", sample_api_server()),
        ("registry.k8s.io/e2e-test-images/kitten", update_test_image("kitten")),
        ("registry.k8s.io/e2e-test-images/nautilus", update_test_image("nautilus")),
        // The image volume in Kubernetes' documentation.
        ("quay.io/crio/artifact", shell(1_000)),
        ("registry.k8s.io/echoserver", tutorial_server(8080, OtherPaths::Echo)),
        ("registry.k8s.io/serve_hostname", tutorial_server(9376, OtherPaths::HostName)),
        ("busybox", with_usage(0, 1, shell(2_160_000))),
        ("alpine", with_usage(0, 1, shell(3_640_000))),
        ("debian", with_usage(0, 2, shell(48_000_000))),
        ("ubuntu", with_usage(0, 2, shell(29_700_000))),
    ];
    let known = |name, image| Image { contents: Some(contents::of(name)), ..image };
    Catalogue(images.into_iter().map(|(name, image)| (name.to_owned(), known(name, image))).collect())
}

/// Sets the usage of the image's containers, in millicores and MiB.
fn with_usage(cpu: i64, memory: i64, image: Image) -> Image {
    Image { uses: Uses::new(cpu, memory << 20), ..image }
}

fn metrics_server() -> Image {
    Image { runs: Some(OwnProgram::MetricsServer), ..with_usage(4, 18, server(19_500_000, &[])) }
}

fn sample_api_server() -> Image {
    let runs = Some(OwnProgram::InPod(PodProgram::SampleApiServer));
    Image { runs, ..with_usage(5, 30, server(26_000_000, &[])) }
}

/// A component of Kubernetes.
fn system(program: SystemProgram, cpu: i64, memory: i64) -> Image {
    Image { runs: Some(OwnProgram::System(program)), ..with_usage(cpu, memory, server(28_000_000, &[])) }
}

fn core_dns() -> Image {
    let service = |port: u16, path: &str| HttpService {
        port,
        paths: BTreeMap::from([(
            path.to_owned(),
            HttpAnswer { body: "OK".to_owned(), ..HttpAnswer::default() },
        )]),
        ..HttpService::default()
    };
    let serves = vec![service(8080, "/health"), service(8181, "/ready")];
    Image { runs: Some(OwnProgram::CoreDns), serves, ..with_usage(2, 14, server(22_400_000, &[])) }
}

fn server(size_bytes: u64, logs: &[&str]) -> Image {
    Image { size_bytes, logs: logs.iter().map(|line| (*line).to_owned()).collect(), ..Image::default() }
}

/// An image from Kubernetes' rolling-update tests. It serves `/data.json`, which names a picture: `kitten.jpg`.
fn update_test_image(name: &str) -> Image {
    let body = format!("{{\n  \"image\": \"{name}.jpg\"\n}}\n");
    let paths = BTreeMap::from([("/data.json".to_owned(), HttpAnswer { body, ..HttpAnswer::default() })]);
    let service = HttpService { port: 80, paths, ..HttpService::default() };
    Image { serves: vec![service], ..with_usage(0, 6, server(57_000_000, &[])) }
}

/// A server from the tutorials of Kubernetes' documentation.
fn tutorial_server(port: u16, other_paths: OtherPaths) -> Image {
    let service = HttpService { port, other_paths, ..HttpService::default() };
    Image { serves: vec![service], ..with_usage(0, 4, server(20_000_000, &[])) }
}

fn web_server(size_bytes: u64, welcome: &str, logs: &[&str]) -> Image {
    let answer = HttpAnswer { body: format!("<h1>{welcome}</h1>\n"), ..HttpAnswer::default() };
    let paths = BTreeMap::from([("/".to_owned(), answer)]);
    let service = HttpService { port: 80, paths, ..HttpService::default() };
    Image { serves: vec![service], ..server(size_bytes, logs) }
}

/// A shell image. Without a stdin its containers exit at once.
fn shell(size_bytes: u64) -> Image {
    Image { size_bytes, exits: Some(Exits::default()), ..Image::default() }
}
