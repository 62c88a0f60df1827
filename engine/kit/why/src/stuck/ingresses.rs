//! Ingresses: their class, their controller, their certificates and their backends.

use labkit_api::json::Json;
use labkit_cluster::network::ingress::{NAME, NAMESPACE, rewrites};
use labkit_text::text;
use serde_json::Value;

use super::calls::{Answer, no_such_port};
use super::policies::denial;
use super::services::target_port;
use crate::Inquiry;
use crate::answer::{Chain, Link, chain, misfit};
use crate::objects::Object;

impl Inquiry<'_> {
    pub(super) async fn ingress(&self, ingress: &Object) -> Option<Chain> {
        let id = &ingress.id;
        let class = ingress["spec"]["ingressClassName"].text();
        if !class.is_empty() && self.objects.find("IngressClass", "", class).is_none() {
            let text = text!("No controller serves the {id}, because it asks for the class {class}.");
            return Some(misfit(
                id.setting("ingressClassName", text),
                self.missing(&self.objects.id("IngressClass", "", class)),
            ));
        }
        let controller = self.objects.find("Service", NAMESPACE, NAME);
        // A controller that is ready works, even if the calls to some of its backends fail.
        for proxy in controller.iter().flat_map(|controller| self.backends_of(controller)) {
            if proxy.is("Ready") {
                self.visit(proxy.id.key.clone());
            }
        }
        if let Some(rest) = self.first_of(controller.as_slice()).await {
            return Some(chain(id.link(text!("The controller of the {id} does not work.")), rest));
        }
        if let Some(link) = self.unserved(ingress, controller) {
            return Some(vec![link]);
        }
        for name in ingress["spec"]["tls"].items().iter().filter_map(|tls| tls["secretName"].as_str()) {
            let secret = self.objects.id("Secret", &id.namespace, name);
            if self.objects.get(&secret).is_none() {
                let link = id.setting("tls", text!("The {id} takes its certificate from the {secret}."));
                return Some(misfit(link, self.missing(&secret)));
            }
        }
        let paths = ingress["spec"]["rules"].items().iter().flat_map(|rule| rule["http"]["paths"].items());
        let mut backends: Vec<(&str, &Value)> =
            paths.map(|path| (path["path"].text(), &path["backend"])).collect();
        backends.extend(ingress["spec"].get("defaultBackend").map(|backend| ("/", backend)));
        for (path, backend) in backends {
            if let Some(chain) = self.backend(ingress, path, &backend["service"], controller).await {
                return Some(chain);
            }
        }
        None
    }

    /// Explains an Ingress that no controller has given an address.
    fn unserved(&self, ingress: &Object, controller: Option<&Object>) -> Option<Link> {
        let id = &ingress.id;
        if !ingress["status"]["loadBalancer"]["ingress"].items().is_empty() {
            return None;
        }
        if controller.is_none() {
            let text = text!("The {id} has no address, because this cluster has no ingress controller.");
            return Some(Link::new("ingress-controller", text, "kubectl get ingressclasses"));
        }
        Some(match ingress["spec"]["ingressClassName"].text() {
            "" => id.setting(
                "ingressClassName",
                text!("No controller serves the {id}, which has no ingressClassName."),
            ),
            class => id
                .setting(
                    "ingressClassName",
                    text!("No controller of the class {class} has given the {id} an address."),
                )
                .open(),
        })
    }

    async fn backend(
        &self,
        ingress: &Object,
        path: &str,
        backend: &Value,
        controller: Option<&Object>,
    ) -> Option<Chain> {
        let id = &ingress.id;
        let wanted = backend.get("port")?;
        let target = self.objects.id("Service", &id.namespace, backend["name"].text());
        let link = id.setting("backend", text!("The {id} sends requests for {path} to the {target}."));
        let link = link.neutral().command(id.kubectl("describe"));
        let Some(service) = self.objects.get(&target) else {
            return Some(misfit(link, self.missing(&target)));
        };
        let is_wanted = |port: &&Value| {
            port["port"] == wanted["number"] || (port["name"].is_string() && port["name"] == wanted["name"])
        };
        let Some(port) = service["spec"]["ports"].items().iter().find(is_wanted) else {
            let port = wanted["name"].as_str().map_or_else(|| wanted["number"].to_string(), str::to_owned);
            return Some(misfit(link, no_such_port(service, &port)));
        };
        if let Some(rest) = self.policy_against(controller, service, port).await {
            return Some(chain(link, rest));
        }
        let is_rewritten = ingress.typed().is_some_and(|ingress| rewrites(&ingress));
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
        ingress: &Object,
        service: &Object,
        port: &Value,
        path: &str,
    ) -> Option<Link> {
        let id = &ingress.id;
        let pod = self.backends_of(service).into_iter().find(|pod| pod.is("Ready"))?;
        let number = target_port(port, pod)?;
        let Answer::Response { code, .. } = self.get(pod, number, path).await? else { return None };
        self.note_answer(
            id,
            text!("The pods of the {service} answer GET {path} with {code}.", service = service.id),
        );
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
        controller: Option<&Object>,
        service: &Object,
        port: &Value,
    ) -> Option<Chain> {
        let proxy = self.backends_of(controller?).into_iter().find(|pod| pod.is("Ready"))?;
        let number = u16::try_from(port["port"].as_i64()?).ok()?;
        let probe = self.connect(proxy, service["spec"]["clusterIP"].text(), number).await?;
        let denied = probe.calls.iter().find(|call| call.question().is_none() && denial(call).is_some())?;
        self.obstacle(proxy, denied).await
    }
}
