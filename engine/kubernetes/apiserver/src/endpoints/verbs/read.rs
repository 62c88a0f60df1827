//! Get and list.

use std::sync::Arc;

use futures::future::BoxFuture;
use http::StatusCode;
use labkit_api::{Object, Status, Verb};
use labkit_client::Response;
use labkit_kinds::kind::Subresource;

use crate::codec::negotiate::View;
use crate::codec::respond;
use crate::endpoints::query::Selectors;
use crate::endpoints::resource_request::ResourceRequest;
use crate::endpoints::reviews;
use crate::registry::list::{List, ListOptions, parse_version};
use crate::registry::scale;
use crate::storage::Entry;

pub(super) async fn get(request: ResourceRequest) -> Result<Response, Status> {
    let format = request.object_format()?;
    let version = match request.query.get("resourceVersion") {
        "" => -1,
        text => parse_version(text)?,
    };
    let found = request
        .registry()
        .get(request.info.kind.storage_kind(), &request.info.namespace, &request.info.name, version)
        .await;
    let reads_scale = request.info.subresource == Some(Subresource::Scale);
    let entry = match found {
        Err(error) if reads_scale && error.is_not_found() => {
            return Err(scale::not_found(request.info.kind, &request.info.name));
        }
        found => found?,
    };
    if reads_scale {
        let scale = scale::scale_for_read(request.info.kind, &entry.object())?;
        return Ok(match format.view {
            View::Table => respond::value(StatusCode::OK, &scale::table(&scale, format.now)),
            _ => respond::object(request.encoding(), StatusCode::OK, &scale),
        });
    }
    Ok(respond::entry(&format, StatusCode::OK, &entry))
}

pub(super) async fn list(request: ResourceRequest) -> Result<Response, Status> {
    let format = request.object_format()?;
    let kind = request.info.kind.storage_kind();
    let selectors = Selectors::parse(request.info.kind, &request.query)?;
    let options = ListOptions::parse(&request.query)?;
    let list = request.registry().list(kind, &request.info.namespace, &selectors, &options).await?;
    Ok(respond::list(&format, list))
}

/// Get and list for kinds that are computed on each request and not stored.
pub(super) fn computed(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let format = request.object_format()?;
        let entry = |mut object: Object| {
            object.metadata.resource_version.clear();
            Arc::new(Entry::unstored(object))
        };
        let mut objects = reviews::computed(&request).await?;
        if request.info.verb == Verb::Get {
            objects.retain(|object| object.metadata.name == request.info.name);
            let found = objects
                .pop()
                .ok_or_else(|| Status::not_found(&request.info.kind.resource(), &request.info.name))?;
            return Ok(respond::entry(&format, StatusCode::OK, &entry(found)));
        }
        let selectors = Selectors::parse(request.info.kind, &request.query)?;
        objects.retain(|object| selectors.matches(object));
        let entries = objects.into_iter().map(entry).collect();
        let list = List { entries, revision: 0, continue_token: String::new(), remaining: None };
        Ok(respond::list(&format, list))
    })
}

/// Returns the written object, with warnings.
pub(super) fn written_response(
    request: &ResourceRequest,
    code: StatusCode,
    entry: &Arc<Entry>,
    warnings: &[String],
) -> Result<Response, Status> {
    let mut warnings = warnings.to_vec();
    if code == StatusCode::CREATED && request.reads_warnings() {
        warnings.extend(request.info.kind.storage_kind().strategy.warnings(&entry.object()));
    }
    Ok(respond::add_warnings(respond::entry(&request.object_format()?, code, entry), &warnings))
}
