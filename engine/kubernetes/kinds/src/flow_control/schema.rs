//! Flow schemas, and the requests that they match. Counterpart: `util/flowcontrol/rule.go`.

use labkit_api::UserInfo;
use labkit_api::json::{list, string_list, text};
use serde_json::Value;

/// What flow control knows about a request. Counterpart: `RequestDigest`.
#[derive(Debug, Clone, Copy)]
pub struct RequestDigest<'a> {
    pub user: &'a UserInfo,
    /// The API verb, or the HTTP method in lower case if the request is not for a resource.
    pub verb: &'a str,
    pub path: &'a str,
    pub resource: Option<RequestedResource<'a>>,
}

#[derive(Debug, Clone, Copy, Default)]
pub struct RequestedResource<'a> {
    pub group: &'a str,
    pub version: &'a str,
    pub resource: &'a str,
    pub subresource: &'a str,
    pub namespace: &'a str,
    pub name: &'a str,
}

impl RequestDigest<'_> {
    pub fn is_watch(&self) -> bool {
        self.verb == "watch"
    }

    pub fn is_mutating(&self) -> bool {
        !matches!(self.verb, "get" | "list" | "watch")
    }

    /// Whether the request is for a subresource that streams. Such a request takes no seat.
    pub fn is_stream(&self) -> bool {
        let subresource = self.resource.as_ref().map_or("", |resource| resource.subresource);
        matches!(subresource, "attach" | "exec" | "log" | "portforward" | "proxy")
    }
}

/// The spec of a FlowSchema.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SchemaSpec {
    pub level: String,
    pub precedence: i64,
    distinguisher: Distinguisher,
    rules: Vec<Rule>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Distinguisher {
    None,
    ByUser,
    ByNamespace,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Rule {
    subjects: Vec<Subject>,
    resource_rules: Vec<ResourceRule>,
    path_rules: Vec<PathRule>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum Subject {
    Everybody,
    User(String),
    Group(String),
    /// All service accounts of a namespace, whose user names have this prefix.
    ServiceAccounts(String),
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct ResourceRule {
    verbs: Vec<String>,
    groups: Vec<String>,
    resources: Vec<String>,
    namespaces: Vec<String>,
    has_cluster_scope: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct PathRule {
    verbs: Vec<String>,
    paths: Vec<String>,
}

impl SchemaSpec {
    pub fn parse(spec: &Value) -> SchemaSpec {
        let resource_rule = |rule: &Value| ResourceRule {
            verbs: string_list(rule, "verbs"),
            groups: string_list(rule, "apiGroups"),
            resources: string_list(rule, "resources"),
            namespaces: string_list(rule, "namespaces"),
            has_cluster_scope: rule["clusterScope"] == true,
        };
        let path_rule = |rule: &Value| PathRule {
            verbs: string_list(rule, "verbs"),
            paths: string_list(rule, "nonResourceURLs"),
        };
        let rule = |rule: &Value| Rule {
            subjects: list(rule, "subjects").iter().map(Subject::parse).collect(),
            resource_rules: list(rule, "resourceRules").iter().map(resource_rule).collect(),
            path_rules: list(rule, "nonResourceRules").iter().map(path_rule).collect(),
        };
        SchemaSpec {
            level: text(&spec["priorityLevelConfiguration"], "name").to_owned(),
            precedence: spec["matchingPrecedence"].as_i64().unwrap_or_default(),
            distinguisher: match spec["distinguisherMethod"]["type"].as_str() {
                Some("ByUser") => Distinguisher::ByUser,
                Some("ByNamespace") => Distinguisher::ByNamespace,
                _ => Distinguisher::None,
            },
            rules: list(spec, "rules").iter().map(rule).collect(),
        }
    }

    pub fn matches(&self, request: &RequestDigest<'_>) -> bool {
        self.rules.iter().any(|rule| {
            rule.subjects.iter().any(|subject| subject.matches(request.user))
                && match &request.resource {
                    Some(resource) => {
                        rule.resource_rules.iter().any(|rule| rule.matches(request.verb, resource))
                    }
                    None => rule.path_rules.iter().any(|rule| rule.matches(request.verb, request.path)),
                }
        })
    }

    /// Returns the name of the request's flow within this schema.
    pub fn flow<'a>(&self, request: &RequestDigest<'a>) -> &'a str {
        match self.distinguisher {
            Distinguisher::None => "",
            Distinguisher::ByUser => &request.user.name,
            Distinguisher::ByNamespace => request.resource.map_or("", |resource| resource.namespace),
        }
    }
}

impl Subject {
    fn parse(subject: &Value) -> Subject {
        match subject["kind"].as_str().unwrap_or_default() {
            "User" if subject["user"]["name"] == "*" => Subject::Everybody,
            "User" => Subject::User(text(&subject["user"], "name").to_owned()),
            "Group" if subject["group"]["name"] == "*" => Subject::Everybody,
            "Group" => Subject::Group(text(&subject["group"], "name").to_owned()),
            _ => {
                let account = &subject["serviceAccount"];
                let prefix = format!("system:serviceaccount:{}:", text(account, "namespace"));
                match account["name"].as_str().unwrap_or_default() {
                    "*" => Subject::ServiceAccounts(prefix),
                    name => Subject::User(prefix + name),
                }
            }
        }
    }

    fn matches(&self, user: &UserInfo) -> bool {
        match self {
            Subject::Everybody => true,
            Subject::User(name) => user.name == *name,
            Subject::Group(name) => user.groups.contains(name),
            Subject::ServiceAccounts(prefix) => user.name.starts_with(prefix.as_str()),
        }
    }
}

fn includes(list: &[String], wanted: &str) -> bool {
    list.iter().any(|item| item == "*" || item == wanted)
}

impl ResourceRule {
    fn matches(&self, verb: &str, request: &RequestedResource<'_>) -> bool {
        let is_resource = |item: &String| {
            item == "*"
                || item.split_once('/').unwrap_or((item, "")) == (request.resource, request.subresource)
        };
        let is_in_scope = match request.namespace {
            "" => self.has_cluster_scope,
            namespace => includes(&self.namespaces, namespace),
        };
        is_in_scope
            && includes(&self.verbs, verb)
            && includes(&self.groups, request.group)
            && self.resources.iter().any(is_resource)
    }
}

impl PathRule {
    /// As upstream, a path also matches the paths below it, with or without `/*`.
    fn matches(&self, verb: &str, path: &str) -> bool {
        let is_below = |item: &str| {
            let parent = item.trim_end_matches('*').trim_end_matches('/');
            path.strip_prefix(parent).is_some_and(|rest| rest.starts_with('/'))
        };
        includes(&self.verbs, verb) && self.paths.iter().any(|item| item == path || is_below(item))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// `target` is a path, or `NAMESPACE RESOURCE SUBRESOURCE`.
    #[track_caller]
    fn check(user: &str, verb: &str, target: &str, expected: bool) {
        let spec = SchemaSpec::parse(&json!({"rules": [{
            "subjects": [
                {"kind": "User", "user": {"name": "ana"}},
                {"kind": "ServiceAccount", "serviceAccount": {"namespace": "shop", "name": "*"}},
            ],
            "resourceRules": [
                {"verbs": ["get"], "apiGroups": [""], "resources": ["pods", "nodes/status"], "namespaces": ["*"]},
                {"verbs": ["list"], "apiGroups": ["*"], "resources": ["*"], "clusterScope": true},
            ],
            "nonResourceRules": [{"verbs": ["*"], "nonResourceURLs": ["/livez", "/debug/*"]}],
        }]}));
        let resource = match target.split(' ').collect::<Vec<_>>()[..] {
            [namespace, resource, subresource] => {
                Some(RequestedResource { namespace, resource, subresource, ..RequestedResource::default() })
            }
            _ => None,
        };
        let user = UserInfo::new(user, &[]);
        assert_eq!(spec.matches(&RequestDigest { user: &user, verb, path: target, resource }), expected);
    }

    #[test]
    fn a_rule_selects_subjects() {
        check("ana", "get", "a pods ", true);
        check("bob", "get", "a pods ", false);
        check("system:serviceaccount:shop:web", "get", "a pods ", true);
        check("system:serviceaccount:shop2:web", "get", "a pods ", false);
    }

    #[test]
    fn a_rule_selects_verbs_resources_and_scopes() {
        check("ana", "delete", "a pods ", false);
        check("ana", "get", "a pods status", false);
        check("ana", "get", "a nodes status", true);
        check("ana", "get", " pods ", false);
        check("ana", "list", " pods ", true);
        check("ana", "list", "a pods ", false);
    }

    #[test]
    fn a_path_includes_the_paths_below_it() {
        check("ana", "get", "/livez", true);
        check("ana", "get", "/livez/etcd", true);
        check("ana", "get", "/livezz", false);
        check("ana", "get", "/debug/a", true);
        check("ana", "get", "/debug", false);
    }
}
