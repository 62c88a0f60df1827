//! Ingresses: their class, their controller, their certificates and their backends.

use labkit_api::json::Json;
use labkit_text::text;
use serde_json::{Value, json};

use super::calls::no_such_port;
use super::policies::denial;
use crate::Inquiry;
use crate::answer::{Chain, chain, misfit};
use crate::objects::Object;

impl Inquiry<'_> {
    pub(super) async fn ingress(&self, ingress: &Object) -> Option<Chain> {
        let (id, class) = (&ingress.id, ingress["spec"]["ingressClassName"].text());
        if !class.is_empty() && self.objects.find("IngressClass", "", class).is_none() {
            let link = id.setting(
                "ingressClassName",
                text!("No controller serves the {id}, because it asks for the class {class}."),
            );
            return Some(misfit(link, self.missing(&self.objects.id("IngressClass", "", class))));
        }
        let mut controllers = self.objects.list("Service", "");
        controllers
            .retain(|own| own["metadata"]["labels"]["app.kubernetes.io/name"].text().contains("ingress"));
        if let Some(rest) = self.first_of(&controllers).await {
            return Some(chain(id.link(text!("The controller of the {id} does not work.")), rest));
        }
        if class.is_empty() && ingress["status"]["loadBalancer"]["ingress"].items().is_empty() {
            return Some(vec![id.setting(
                "ingressClassName",
                text!("No controller serves the {id}, which has no ingressClassName."),
            )]);
        }
        for name in ingress["spec"]["tls"]
            .items()
            .iter()
            .map(|tls| tls["secretName"].text())
            .filter(|name| !name.is_empty())
        {
            let secret = self.objects.id("Secret", &id.namespace, name);
            if self.objects.get(&secret).is_none() {
                let link = id.setting("tls", text!("The {id} takes its certificate from the {secret}."));
                return Some(misfit(link, self.missing(&secret)));
            }
        }
        let paths = ingress["spec"]["rules"].items().iter().flat_map(|rule| rule["http"]["paths"].items());
        let default = ingress["spec"].get("defaultBackend").map(|backend| ("/", backend));
        for (path, backend) in
            Vec::from_iter(paths.map(|path| (path["path"].text(), &path["backend"])).chain(default))
        {
            if let Some(chain) = self.backend(ingress, path, &backend["service"], &controllers).await {
                return Some(chain);
            }
        }
        None
    }

    async fn backend(
        &self,
        ingress: &Object,
        path: &str,
        backend: &Value,
        controllers: &[&Object],
    ) -> Option<Chain> {
        let (id, wanted) = (&ingress.id, backend.get("port")?);
        let target = self.objects.id("Service", &id.namespace, backend["name"].text());
        let link = id
            .setting("backend", text!("The {id} sends requests for {path} to the {target}."))
            .neutral(true)
            .command(id.kubectl("describe"));
        let Some(service) = self.objects.get(&target) else {
            return Some(misfit(link, self.missing(&target)));
        };
        let (ports, name) = (service["spec"]["ports"].items(), wanted["name"].text());
        let Some(port) = ports
            .iter()
            .find(|port| port["port"] == wanted["number"] || (!name.is_empty() && port["name"] == name))
        else {
            let port = wanted["number"].as_i64().map_or_else(|| name.to_owned(), |number| number.to_string());
            return Some(misfit(link, no_such_port(service, &port)));
        };
        let is_plain = path.starts_with('/') && !path.contains(['(', '*', '$']);
        let rest = match self.policy_against(controllers.first().copied(), service, port).await {
            Some(rest) => rest,
            None => self.service(service, if is_plain { path } else { "/" }).await?,
        };
        Some(chain(link, rest))
    }

    /// The controller connects to the pods directly, so only a policy can be in its way.
    async fn policy_against(
        &self,
        controller: Option<&Object>,
        service: &Object,
        port: &Value,
    ) -> Option<Chain> {
        let selector = json!({"matchLabels": controller?["spec"]["selector"]});
        let pods = self.objects.list("Pod", &controller?.id.namespace);
        let proxy = pods.into_iter().find(|pod| pod.is("Ready") && pod.is_selected_by(&selector))?;
        let probe = self
            .connect(proxy, service["spec"]["clusterIP"].text(), u16::try_from(port["port"].as_i64()?).ok()?)
            .await?;
        self.obstacle(
            proxy,
            probe.calls.iter().find(|call| call.question().is_none() && denial(call).is_some())?,
        )
        .await
    }
}
