//! Requests of a service account that the API server forbids. The server's own authorizer answers all questions here.

use std::time::Duration;

use k8s_openapi::api::rbac::v1::Subject;
use labkit_cluster::{AccessRequest, Authorizer, Call, CallEnd};
use labkit_objects::kinds::Pod;
use labkit_objects::{ContainerRole, Id, Object, OrEmpty, date};
use labkit_text::{Text, text};

use super::container::containers_of;
use super::programs::failing_program;
use crate::Inquiry;
use crate::answer::{Chain, Link, Linked, Origin, chain, quote, some_of};
use crate::health::Health;

const API_SERVER_PORT: u16 = 6443;
const BINDING_KINDS: [&str; 2] = ["RoleBinding", "ClusterRoleBinding"];

/// A request that is still forbidden.
struct Denial {
    account: Id,
    request: AccessRequest,
    authorizer: Authorizer,
}

impl Denial {
    fn is_allowed_by(&self, binding: &Object, request: &AccessRequest) -> bool {
        binding.untyped().is_some_and(|binding| self.authorizer.role_allows(&binding, request))
    }

    /// Whether a binding applies in the namespace of the request.
    fn is_in_scope_of(&self, binding: &Object) -> bool {
        binding.id.namespace.is_empty() || binding.id.namespace == self.request.namespace
    }

    /// Whether a binding names the account, or one of its groups.
    fn is_bound_by(&self, binding: &Object) -> bool {
        let bindings = self.authorizer.bindings_of(&self.request.user, &binding.id.namespace);
        bindings.iter().any(|bound| bound.metadata.uid == binding.uid())
    }
}

impl Inquiry<'_> {
    /// Explains a request of a pod that was forbidden since a time. `calls` are the pod's since then.
    ///
    /// Programs try requests and ignore the refusal. So it counts only in a pod that fails, or that reports it.
    pub(super) fn forbidden_request(&self, pod: &Pod, since: Duration, calls: &[Call]) -> Option<Chain> {
        let id = &pod.id;
        let account =
            self.objects.id("ServiceAccount", &id.namespace, pod.spec().service_account_name.or_empty());
        let user = user_of(&account);
        let denial = self.cluster.refusals().denial_of(&user, Some(&id.name));
        if let Some(denial) = denial.filter(|denial| denial.at >= since.max(self.created(pod))) {
            let links = self.explain_denial(account, denial.value, Some(pod))?;
            if (self.fails(pod) && !self.is_of_finished_init(pod, denial.at)) || self.has_logged(pod, &user) {
                return Some(links);
            }
            self.note_harmless(&links);
            return None;
        }
        let code = calls.iter().rev().find_map(|call| match call.end {
            CallEnd::Http(code @ (401 | 403)) if call.route.packet.port == API_SERVER_PORT => Some(code),
            _ => None,
        })?;
        let text = text!(
            "The API server answers the {id} with {code}. The request does not carry a valid token of this pod."
        );
        Some(vec![id.link(text).open()])
    }

    /// Examines the last request of a ServiceAccount that the API server has forbidden.
    pub(super) fn examine_account(&self, account: &Object) -> Option<Chain> {
        let denial = self.cluster.refusals().denial_of(&user_of(&account.id), None)?;
        let mut pods = self.objects.list::<Pod>(&account.id.namespace);
        pods.retain(|pod| pod.spec().service_account_name.or_empty() == account.id.name);
        // The failed pod of a Job that has completed since is no failure any more.
        pods.retain(|pod| {
            pod.phase() != "Succeeded"
                && !self.objects.owner_of(pod).is_some_and(|owner| owner.is("Complete"))
        });
        if let Some(links) = pods.iter().find_map(|pod| self.forbidden_request(pod, Duration::ZERO, &[])) {
            return Some(links);
        }
        self.note_harmless(&self.explain_denial(account.id.clone(), denial.value, None)?);
        None
    }

    /// Whether a pod does not work, or answers a request with an error.
    fn fails(&self, pod: &Pod) -> bool {
        matches!(self.health_of(pod), Health::Down | Health::Recurring { .. })
            || self.visited.lock().contains(&failing_program(pod))
    }

    /// Whether an init container has succeeded after this time.
    fn is_of_finished_init(&self, pod: &Pod, at: Duration) -> bool {
        let second = self.cluster.world().clock().date_at(at).as_second();
        let init = containers_of(pod).filter(|container| container.role == ContainerRole::Init);
        let successes = init.filter_map(|container| container.end()).filter(|end| end.exit_code == 0);
        successes.filter_map(|end| date(end.finished_at.as_ref())).any(|end| end.as_second() >= second)
    }

    /// Whether the end of a log of a pod has the name of a user, as the API server's refusal does.
    fn has_logged(&self, pod: &Pod, user: &str) -> bool {
        let unfinished =
            containers_of(pod).filter(|container| container.end().is_none_or(|end| end.exit_code != 0));
        unfinished.filter_map(|container| self.relevant_run(container)).any(|run| run.log.contains(user))
    }

    /// Notes a forbidden request as a doubt, because no failure follows from it.
    fn note_harmless(&self, denial: &[Link]) {
        let remark = text!("labkit sees no failure that follows from it.");
        let sentences = denial.first().into_iter().map(|link| &link.text).chain([&remark]);
        self.notes.lock().add_doubt(Text::joined(sentences, " "));
    }

    /// Finds a binding whose role does not exist.
    pub(super) fn missing_role(&self, binding: &Object) -> Option<Chain> {
        let id = &binding.id;
        let role = self.role_of(binding)?;
        if self.objects.get(&role).is_some() {
            return None;
        }
        let reference = id.setting("roleRef", text!("The {id} refers to the {role}."));
        Some(vec![reference.neutral(), self.missing_object(&role).open()])
    }

    /// Explains a forbidden request by the account's bindings and roles. Returns `None` if it is allowed by now.
    fn explain_denial(&self, account: Id, request: AccessRequest, pod: Option<&Pod>) -> Option<Chain> {
        let authorizer = self.cluster.refusals().authorizer()?;
        if authorizer.allows(&request) == Some(true) {
            return None;
        }
        let command =
            format!("kubectl auth can-i --list --as {}{}", request.user.name, account.namespace_flag());
        let text = text!("The API server forbids the {account} to {request}.", request = describe(&request));
        let link = account.link(text).command(command);
        if !authorizer.has_rbac() {
            return Some(vec![link.open()]);
        }
        let denial = Denial { account, request, authorizer };
        let mut bindings: Vec<&Object> =
            BINDING_KINDS.iter().flat_map(|kind| self.objects.list_of_kind(kind, "")).collect();
        bindings.retain(|binding| binding.label("kubernetes.io/bootstrapping").is_none());
        let mut rest = self
            .near_binding(&denial, &bindings, pod)
            .unwrap_or_else(|| self.describe_roles(&denial, &bindings));
        let last = rest.pop()?;
        rest.push(last.origins(self.deleted_bindings(&denial.account)));
        Some(chain(link, rest))
    }

    /// Finds a binding whose role allows the request, but for another namespace or another subject.
    fn near_binding(&self, denial: &Denial, bindings: &[&Object], pod: Option<&Pod>) -> Option<Chain> {
        let Denial { account, request, .. } = denial;
        let allowing: Vec<&Object> =
            bindings.iter().copied().filter(|binding| denial.is_allowed_by(binding, request)).collect();
        if let Some(binding) = allowing.iter().find(|binding| denial.is_bound_by(binding)) {
            let id = &binding.id;
            let text =
                text!("The {id} allows that only in its namespace {namespace}.", namespace = id.namespace);
            let remark = text!("A request for the whole cluster needs a ClusterRoleBinding.");
            return Some(vec![
                id.setting("metadata", text).and_maybe(request.namespace.is_empty().then_some(remark)),
            ]);
        }
        let in_scope = allowing.iter().filter(|binding| denial.is_in_scope_of(binding));
        let subjects =
            in_scope.flat_map(|binding| binding.subjects().iter().map(|subject| (&binding.id, subject)));
        if let Some((id, subject)) = subjects.clone().find(|(_, subject)| subject.name == account.name) {
            let name = &account.name;
            let text = match subject.kind.as_str() {
                "ServiceAccount" => text!(
                    "The {id} names a service account {name} in the namespace {namespace}, not this one.",
                    namespace = subject.namespace.or_empty()
                ),
                kind => text!("The {id} names the {kind} {name}, and not the service account."),
            };
            return Some(vec![id.setting("subjects", text)]);
        }
        if account.name != "default" {
            return None;
        }
        let mut subjects = subjects.filter(|(_, subject)| subject.kind == "ServiceAccount");
        let (id, subject) =
            subjects.find(|(_, subject)| subject.namespace.or_empty() == account.namespace)?;
        let name = &subject.name;
        let text = text!(
            "The {id} allows that to the ServiceAccount {name}, but the pod has no serviceAccountName, and so runs as default."
        );
        Some(vec![self.blame_template(id.link(text), pod?, &["serviceAccountName"])])
    }

    /// Lists the roles that the account has in the namespace of the request.
    fn describe_roles(&self, denial: &Denial, bindings: &[&Object]) -> Chain {
        let account = &denial.account;
        let applies = |binding: &&Object| denial.is_in_scope_of(binding) && denial.is_bound_by(binding);
        let bound: Vec<&Object> = bindings.iter().copied().filter(applies).collect();
        if let Some(chain) = bound.iter().find_map(|binding| self.missing_role(binding)) {
            return chain;
        }
        match bound[..] {
            [] => {
                let link = account.link(text!(
                    "The {account} has no role there, apart from the default roles of all users."
                ));
                vec![link.command("kubectl get rolebindings,clusterrolebindings -A -o wide".to_owned())]
            }
            [binding] => self.role_without_rule(denial, binding).into_iter().collect(),
            _ => {
                let ids: Vec<Id> = bound.iter().filter_map(|binding| self.role_of(binding)).collect();
                let roles = some_of(ids.iter().map(Id::to_string));
                let origins = ids.iter().map(|role| role.update("rules"));
                vec![account.link(text!("None of its roles allows that: {roles}.")).origins(origins)]
            }
        }
    }

    /// Explains the account's only role, and points out a rule that has the wrong API group.
    fn role_without_rule(&self, denial: &Denial, binding: &Object) -> Option<Link> {
        let id = &binding.id;
        let role = self.role_of(binding)?;
        let link =
            role.setting("rules", text!("The {id} gives it the {role}, whose rules do not allow that."));
        let request = &denial.request;
        let rules = self.objects.get(&role)?.policy_rules();
        let mut groups = rules.iter().flat_map(|rule| rule.api_groups.or_empty());
        let in_group = |group: &str| AccessRequest { group: group.to_owned(), ..request.clone() };
        let remark = groups.find(|group| denial.is_allowed_by(binding, &in_group(group))).map(|named| {
            text!(
                "A rule names the API group \"{named}\", but {resource} are in \"{group}\".",
                resource = request.resource,
                group = request.group
            )
        });
        Some(link.and_maybe(remark))
    }

    fn role_of(&self, binding: &Object) -> Option<Id> {
        let (role, _) = binding.binding()?;
        Some(self.objects.id(&role.kind, &binding.id.namespace, &role.name))
    }

    fn deleted_bindings(&self, account: &Id) -> Vec<Origin> {
        let is_account = |subject: &Subject| {
            subject.name == account.name && subject.namespace.or_empty() == account.namespace
        };
        let names_account = |binding: &Object| binding.subjects().iter().any(is_account);
        BINDING_KINDS.iter().filter_map(|kind| self.last_deletion(kind, "", names_account)).collect()
    }
}

fn user_of(account: &Id) -> String {
    format!("system:serviceaccount:{}:{}", account.namespace, account.name)
}

/// Writes a request as `kubectl auth can-i` takes it.
fn describe(request: &AccessRequest) -> Text {
    let mut words = format!("{} {}", request.verb, request.path.as_deref().unwrap_or(&request.resource));
    for (separator, part) in [(".", &request.group), ("/", &request.subresource), (" ", &request.name)] {
        if !part.is_empty() {
            words.extend([separator, part]);
        }
    }
    let words = quote(&words);
    match request.namespace.as_str() {
        "" => text!("`{words}` in the whole cluster"),
        namespace => text!("`{words}` in the namespace {namespace}"),
    }
}
