//! Describes requests for flow control.

use labkit_api::UserInfo;
use labkit_kinds::flow_control::schema::{RequestDigest, RequestedResource};
use labkit_kinds::groups::core::namespaces;
use labkit_kinds::kind::Subresource;

use crate::audit::Target;
use crate::endpoints::request_info::RequestInfo;

/// Describes a request for a resource of this server.
pub(crate) fn of_resource<'a>(user: &'a UserInfo, info: &'a RequestInfo, path: &'a str) -> RequestDigest<'a> {
    let resource = RequestedResource {
        group: info.kind.group,
        version: info.kind.version,
        resource: info.kind.plural,
        subresource: info.subresource.map_or("", Subresource::name),
        // As upstream, a request for a namespace is in that namespace.
        namespace: if std::ptr::eq(info.kind, &namespaces::KIND) { &info.name } else { &info.namespace },
        name: &info.name,
    };
    RequestDigest { user, verb: info.verb.as_str(), path, resource: Some(resource) }
}

/// Describes a request for another server, whose kinds are unknown.
pub(crate) fn of_target<'a>(user: &'a UserInfo, target: &'a Target) -> RequestDigest<'a> {
    let resource = target.object.as_ref().map(|object| RequestedResource {
        group: &object.api_group,
        version: &object.api_version,
        resource: &object.resource,
        subresource: &object.subresource,
        namespace: &object.namespace,
        name: &object.name,
    });
    RequestDigest { user, verb: &target.verb, path: &target.path, resource }
}
