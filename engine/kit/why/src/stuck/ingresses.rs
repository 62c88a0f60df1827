//! Ingresses: their class, their controller, their certificates and their backends.

use k8s_openapi::api::core::v1::ServicePort;
use k8s_openapi::api::networking::v1::IngressBackend;
use labkit_cluster::network::ingress::{NAME, NAMESPACE, rewrites};
use labkit_text::text;

use super::calls::{Answer, no_such_port};
use super::policies::denial;
use super::services::target_port;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, either_at_fault};
use crate::kinds::{Ingress, Service};
use crate::optional::OrEmpty;

impl Inquiry<'_> {
    pub(super) async fn ingress(&self, ingress: &Ingress) -> Option<Chain> {
        let id = &ingress.id;
        let class = ingress.spec().ingress_class_name.or_empty();
        if !class.is_empty() && self.objects.find_of_kind("IngressClass", "", class).is_none() {
            let text = text!("No controller serves the {id}, because it asks for the class {class}.");
            return Some(either_at_fault(
                id.setting("ingressClassName", text),
                self.missing(&self.objects.id("IngressClass", "", class)),
            ));
        }
        let controller = self.objects.find::<Service>(NAMESPACE, NAME);
        // A controller that is ready works, even if the calls to some of its backends fail.
        for proxy in controller.iter().flat_map(|controller| self.backends_of(controller)) {
            if proxy.is("Ready") {
                self.visit(proxy.id.key.clone());
            }
        }
        let doubts = self.notes.lock().doubts.clone();
        if let Some(rest) = self.first_of(controller.as_slice()).await {
            return Some(chain(id.link(text!("The controller of the {id} does not work.")), rest));
        }
        // labkit's request names no host, so the controller's 404 says nothing about this Ingress.
        self.notes.lock().doubts = doubts;
        if let Some(link) = self.unserved(ingress, controller) {
            return Some(vec![link]);
        }
        for name in ingress.spec().tls.or_empty().iter().filter_map(|tls| tls.secret_name.as_ref()) {
            let secret = self.objects.id("Secret", &id.namespace, name);
            if self.objects.get(&secret).is_none() {
                let link = id.setting("tls", text!("The {id} takes its certificate from the {secret}."));
                return Some(either_at_fault(link.neutral(), self.missing(&secret)));
            }
        }
        let mut backends: Vec<(&str, &IngressBackend)> =
            ingress.paths().map(|path| (path.path.or_empty(), &path.backend)).collect();
        backends.extend(ingress.spec().default_backend.as_ref().map(|backend| ("/", backend)));
        for (path, backend) in backends {
            if let Some(chain) = self.backend(ingress, path, backend, controller).await {
                return Some(chain);
            }
        }
        None
    }

    /// Explains an Ingress that no controller has given an address.
    fn unserved(&self, ingress: &Ingress, controller: Option<&Service>) -> Option<Link> {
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

    async fn backend(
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
            return Some(either_at_fault(link, self.missing(&target)));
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
        if let Some(rest) = self.service(service, path).await {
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
        let Answer::Response { code, .. } = self.get(pod, number, path).await? else { return None };
        if code < 400 {
            let text =
                text!("The pods of the {service} answer GET {path} with {code}.", service = service.id);
            self.notes.lock().add_answer(id, text);
        }
        let Answer::Response { code: at_root, .. } = self.get(pod, number, "/").await? else { return None };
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

    /// The controller connects to the pods directly, so only a policy can be in its way.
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
