//! Handlers of the API verbs: each one decodes the request, calls the registry and encodes the response.
//! Counterpart: `k8s.io/apiserver/pkg/endpoints/handlers`.

pub(crate) mod apply;
mod connect;
mod create;
mod delete;
mod evict;
pub(crate) mod field_manager;
mod html_links;
pub(crate) mod json_patch;
mod log;
mod patch;
mod proxy;
mod read;
mod token;
mod update;
mod watch;

use futures::future::BoxFuture;
use labkit_api::{Status, Verb};
use labkit_client::Response;
use labkit_kinds::kind::{Source, Subresource};

pub(crate) use create::bind_pod;

use super::resource_request::ResourceRequest;

/// Calls the handler of the request's verb and subresource.
pub(crate) fn dispatch(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    match (request.info.verb, request.info.subresource) {
        (Verb::Get, Some(Subresource::Log)) => log::log(request),
        (_, Some(Subresource::Exec | Subresource::Attach | Subresource::PortForward)) => {
            connect::connect(request)
        }
        (_, Some(Subresource::Proxy)) => proxy::proxy(request),
        (Verb::Get | Verb::List, None) if request.info.kind.source == Source::Computed => {
            read::computed(request)
        }
        (Verb::Get, _) => Box::pin(read::get(request)),
        (Verb::List, _) => Box::pin(read::list(request)),
        (Verb::Watch, _) => watch::watch(request),
        (Verb::Create, Some(Subresource::Binding)) => create::bind(request),
        (Verb::Create, Some(Subresource::Eviction)) => evict::evict(request),
        (Verb::Create, Some(Subresource::Token)) => token::request(request),
        (Verb::Create, _) => create::create(request),
        (Verb::Update, _) => update::update(request),
        (Verb::Patch, _) => patch::patch(request),
        (Verb::Delete, _) => delete::delete(request),
        (Verb::DeleteCollection, _) => delete::delete_collection(request),
    }
}
