//! Requests of a pod that the API server forbids.

use std::time::Duration;

use labkit_api::ObjectKey;
use labkit_api::json::Json;
use labkit_api::resource_path::{self, ResourcePath};
use labkit_cluster::CallEnd;
use labkit_text::text;

use crate::Inquiry;
use crate::answer::{Chain, quote};
use crate::objects::Object;

const API_SERVER_PORT: u16 = 6443;

impl Inquiry<'_> {
    /// Explains a request of a pod's service account whose latest try was forbidden.
    pub(super) fn forbidden(&self, pod: &Object, since: Duration) -> Option<Chain> {
        let (id, name) = (&pod.id, pod["spec"]["serviceAccountName"].text());
        let forbidden = self.cluster.forbidden_request(&ObjectKey::new(&id.namespace, &id.name));
        // kubectl keeps a connection, and other programs send single messages.
        let calls = self.cluster.calls_from(pod["status"]["podIP"].text().parse().ok()?);
        let call = calls
            .into_iter()
            .rfind(|call| call.end == CallEnd::Http(403) && call.route.packet.port == API_SERVER_PORT);
        let forbidden = forbidden.into_iter().chain(call.and_then(|call| Some((call.at, call.asked?))));
        let request = quote(&with_verb(forbidden.max().filter(|(at, _)| *at >= since)?.1));
        let user = format!("system:serviceaccount:{}:{name}", id.namespace);
        let account = self.objects.id("ServiceAccount", &id.namespace, name);
        let link = account.link(text!("The API server forbids the {account} the request {request}."));
        let link = link.command(format!("kubectl auth can-i --list --as {user}{}", id.namespace_flag()));
        let bindings = Vec::from_iter(
            ["RoleBinding", "ClusterRoleBinding"].iter().flat_map(|kind| self.objects.list(kind, "")),
        );
        let subject = |binding: &'_ Object| {
            let mut subjects = binding["subjects"].items().iter();
            subjects
                .find(|own| own["kind"] == "ServiceAccount" && own["name"] == name)
                .map(|own| own["namespace"].text().to_owned())
        };
        let own = bindings.iter().find(|binding| {
            subject(binding).is_some_and(|namespace| namespace == id.namespace || namespace.is_empty())
        });
        let near = bindings
            .iter()
            .filter(|binding| binding.id.namespace == id.namespace)
            .find_map(|binding| Some((&binding.id, subject(binding)?)));
        let cause = match (own, near) {
            (Some(binding), _) => {
                let role = self.objects.id(
                    binding["roleRef"]["kind"].text(),
                    &binding.id.namespace,
                    binding["roleRef"]["name"].text(),
                );
                match self.objects.get(&role) {
                    Some(_) => role.setting(
                        "rules",
                        text!(
                            "The {binding} gives it the {role}, whose rules do not allow that.",
                            binding = binding.id
                        ),
                    ),
                    None => {
                        return Some(vec![
                            link,
                            binding.id.setting(
                                "roleRef",
                                text!("The {binding} refers to the {role}.", binding = binding.id),
                            ),
                            self.missing(&role).open(),
                        ]);
                    }
                }
            }
            (None, Some((binding, namespace))) => binding.setting(
                "subjects",
                text!(
                    "The {binding} names a service account {name} in the namespace {namespace}, not this one."
                ),
            ),
            (None, None) => {
                let text = text!("No binding gives the {account} a role.");
                account.link(text).command(format!("kubectl get rolebindings -o wide{}", id.namespace_flag()))
            }
        };
        let gone = ["RoleBinding", "ClusterRoleBinding"].into_iter().filter_map(|kind| {
            self.deleted(kind, "", |binding| {
                let mut subjects = binding["subjects"].items().iter();
                subjects.any(|own| own["name"] == name && own["namespace"] == *id.namespace)
            })
        });
        Some(vec![link, cause.origins(gone)])
    }
}

/// Replaces the method in `GET /api/v1/pods` with the verb that a role needs, which is `list`.
fn with_verb(request: String) -> String {
    let Some((method, path)) = request.split_once(' ') else { return request };
    let segments = Vec::from_iter(resource_path::segments(path));
    let verb = ResourcePath::parse(&segments).and_then(|parsed| parsed.verb(method, false));
    verb.map_or_else(|| request.clone(), |verb| format!("{} {path}", verb.as_str()))
}
