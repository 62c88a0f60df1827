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

use labkit_api::{Status, Verb};
use labkit_client::Response;
use labkit_kinds::kind::{Source, Subresource};

pub(crate) use create::bind_pod;

use super::resource_request::ResourceRequest;

/// Calls the handler of the request's verb and subresource.
pub(crate) async fn dispatch(request: ResourceRequest) -> Result<Response, Status> {
    match (request.info.verb, request.info.subresource) {
        (Verb::Get, Some(Subresource::Log)) => log::log(request).await,
        (_, Some(Subresource::Exec | Subresource::Attach | Subresource::PortForward)) => {
            connect::connect(request).await
        }
        (_, Some(Subresource::Proxy)) => proxy::proxy(request).await,
        (Verb::Get | Verb::List, None) if request.info.kind.source == Source::Computed => {
            read::computed(request).await
        }
        (Verb::Get, _) => read::get(request).await,
        (Verb::List, _) => read::list(request).await,
        (Verb::Watch, _) => watch::watch(request).await,
        (Verb::Create, Some(Subresource::Binding)) => create::bind(request).await,
        (Verb::Create, Some(Subresource::Eviction)) => evict::evict(request).await,
        (Verb::Create, Some(Subresource::Token)) => token::request(request).await,
        (Verb::Create, _) => create::create(request).await,
        (Verb::Update, _) => update::update(request).await,
        (Verb::Patch, _) => patch::patch(request).await,
        (Verb::Delete, _) => delete::delete(request).await,
        (Verb::DeleteCollection, _) => delete::delete_collection(request).await,
    }
}
