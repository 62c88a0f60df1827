//! Ingresses: their class, their controller, their certificates and their backends.

use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::networking::v1::IngressBackend;
use labkit_cluster::network::ingress::{NAME, NAMESPACE, rewrites};
use labkit_objects::OrEmpty;
use labkit_objects::kinds::{Ingress, Service};
use labkit_text::text;

use super::calls::{Answer, no_such_port};
use super::policies::denial;
use super::services::target_port;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, chain, either_at_fault};

impl Inquiry<'_> {
    /// Examines an Ingress in the order in which a request depends on its parts.
    pub(super) async fn examine_ingress(&self, ingress: &Ingress) -> Option<Chain> {
        let id = &ingress.id;
        let class = ingress.spec().ingress_class_name.or_empty();
        if !class.is_empty() && self.objects.find_of_kind("IngressClass", "", class).is_none() {
            let text = text!("No controller serves the {id}, because it asks for the class {class}.");
            return Some(either_at_fault(
                id.setting("ingressClassName", text),
                self.missing_object(&self.objects.id("IngressClass", "", class)),
            ));
        }
        let controller = self.objects.find::<Service>(NAMESPACE, NAME);
        if let Some(rest) = self.examine_ingress_controller(controller).await {
            return Some(chain(id.link(text!("The controller of the {id} does not work.")), rest));
        }
        if let Some(link) = self.missing_address(ingress, controller) {
            return Some(vec![link]);
        }
        if let Some(chain) = self.missing_certificate(ingress) {
            return Some(chain);
        }
        let mut backends: Vec<(&str, &IngressBackend)> =
            ingress.paths().map(|path| (path.path.or_empty(), &path.backend)).collect();
        backends.extend(ingress.spec().default_backend.as_ref().map(|backend| ("/", backend)));
        for (path, backend) in backends {
            if let Some(chain) = self.examine_backend(ingress, path, backend, controller).await {
                return Some(chain);
            }
        }
        None
    }

    /// Examines the Service of the ingress controller, without the backends that the controller calls.
    async fn examine_ingress_controller(&self, controller: Option<&Service>) -> Option<Chain> {
        let controller = controller?;
        // A controller that is ready works, even if the calls to some of its backends fail.
        for proxy in self.backends_of(controller) {
            if proxy.is("Ready") {
                self.visit(proxy.id.key.clone());
            }
        }
        let earlier_doubts = self.notes.lock().doubts.clone();
        let links = self.first_problem(&[controller]).await;
        if links.is_none() {
            // labkit's request names no host, so the controller's 404 says nothing about an Ingress.
            self.notes.lock().doubts = earlier_doubts;
        }
        links
    }

    /// Finds a TLS Secret that an Ingress names, but that does not exist.
    fn missing_certificate(&self, ingress: &Ingress) -> Option<Chain> {
        let id = &ingress.id;
        let names = ingress.spec().tls.or_empty().iter().filter_map(|tls| tls.secret_name.as_ref());
        let mut secrets = names.map(|name| self.objects.id("Secret", &id.namespace, name));
        let secret = secrets.find(|secret| self.objects.get(secret).is_none())?;
        let link = id.setting("tls", text!("The {id} takes its certificate from the {secret}."));
        Some(either_at_fault(link.neutral(), self.missing_object(&secret)))
    }

    /// Explains an Ingress that no controller has given an address.
    fn missing_address(&self, ingress: &Ingress, controller: Option<&Service>) -> Option<Link> {
        let id = &ingress.id;
        let balancer = ingress.status().load_balancer.as_ref();
        if balancer.is_some_and(|balancer| !balancer.ingress.or_empty().is_empty()) {
            return None;
        }
        if controller.is_none() {
            let text = text!("The {id} has no address, because this cluster has no ingress controller.");
            return Some(Link::new("ingress-controller", text, "kubectl get ingressclasses"));
        }
        let class = ingress.spec().ingress_class_name.or_empty();
        if class.is_empty() {
            let text = text!("No controller serves the {id}, which has no ingressClassName.");
            return Some(id.setting("ingressClassName", text));
        }
        let text = text!("No controller of the class {class} has given the {id} an address.");
        Some(id.setting("ingressClassName", text).open())
    }

    /// Examines the Service and the port to which one path of an Ingress leads.
    async fn examine_backend(
        &self,
        ingress: &Ingress,
        path: &str,
        backend: &IngressBackend,
        controller: Option<&Service>,
    ) -> Option<Chain> {
        let id = &ingress.id;
        let backend = backend.service.as_ref()?;
        let wanted = backend.port.as_ref()?;
        let target = self.objects.id("Service", &id.namespace, &backend.name);
        let link = id.setting("backend", text!("The {id} sends requests for {path} to the {target}."));
        let link = link.neutral().command(id.kubectl("describe"));
        let Some(service) = self.objects.get_typed::<Service>(&target) else {
            return Some(either_at_fault(link, self.missing_object(&target)));
        };
        if service.has_type("ExternalName") {
            return None;
        }
        let is_wanted = |port: &&ServicePort| {
            Some(port.port) == wanted.number || (port.name.is_some() && port.name == wanted.name)
        };
        let Some(port) = service.ports().iter().find(is_wanted) else {
            let port = wanted.name.clone().or(wanted.number.map(|number| number.to_string()))?;
            return Some(either_at_fault(link, no_such_port(service, &port)));
        };
        if let Some(rest) = self.policy_against(controller, service, port).await {
            return Some(chain(link, rest));
        }
        let is_rewritten = ingress.untyped().is_some_and(|ingress| rewrites(&ingress));
        let is_plain = path.starts_with('/') && !path.contains(['(', '*', '$']) && !is_rewritten;
        let path = if is_plain { path } else { "/" };
        if let Some(rest) = self.examine_service(service, path).await {
            return Some(chain(link, rest));
        }
        Some(vec![link, self.unserved_prefix(ingress, service, port, path).await?])
    }

    /// Finds a backend that serves `/`, but not the path that the Ingress passes on.
    async fn unserved_prefix(
        &self,
        ingress: &Ingress,
        service: &Service,
        port: &ServicePort,
        path: &str,
    ) -> Option<Link> {
        let id = &ingress.id;
        let pod = self.backends_of(service).into_iter().find(|pod| pod.is("Ready"))?;
        let number = target_port(port, pod)?;
        let Answer::Response { code, .. } = self.http_get(pod, number, path).await? else { return None };
        if code < 400 {
            let text =
                text!("The pods of the {service} answer GET {path} with {code}.", service = service.id);
            self.notes.lock().add_answer(id, text);
        }
        let Answer::Response { code: at_root, .. } = self.http_get(pod, number, "/").await? else {
            return None;
        };
        if code != 404 || at_root >= 400 {
            return None;
        }
        Some(id.setting(
            "paths",
            text!(
                "The {other} serves /, but answers {path} with 404. An Ingress passes the path on unchanged.",
                other = pod.id
            ),
        ))
    }

    /// Finds a network policy between a controller and a backend. The controller connects to the pods directly, so
    /// nothing else can be in its way.
    pub(super) async fn policy_against(
        &self,
        controller: Option<&Service>,
        service: &Service,
        port: &ServicePort,
    ) -> Option<Chain> {
        let proxy = self.backends_of(controller?).into_iter().find(|pod| pod.is("Ready"))?;
        let number = u16::try_from(port.port).ok()?;
        let probe = self.connect(proxy, service.cluster_ip(), number).await?;
        let denied = probe.calls.iter().find(|call| call.question().is_none() && denial(call).is_some())?;
        self.obstacle(proxy, denied).await
    }
}
