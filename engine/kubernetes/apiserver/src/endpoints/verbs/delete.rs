//! Delete, for one object or for a collection.

use futures::future::BoxFuture;
use http::StatusCode;
use labkit_api::{Status, StatusDetails};
use labkit_client::Response;

use crate::admission::plugin::Operation;
use crate::admission::validation::Validation;
use crate::codec::{decode, respond};
use crate::endpoints::query::{DeleteOptions, Selectors};
use crate::endpoints::resource_request::ResourceRequest;
use crate::registry::delete::DeleteResult;
use crate::registry::list::List;

pub(super) fn delete(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let kind = request.info.kind.storage_kind();
        let options = options(&request)?;
        request.admit(Operation::Delete, None, None).await?;
        let mut validation = Validation::new(&request, Operation::Delete);
        let (namespace, name) = (&request.info.namespace, &request.info.name);
        let deleted = request.registry().delete(kind, namespace, name, &options, &mut validation).await?;
        let entry = match deleted {
            DeleteResult::Removed(entry) if !kind.returns_deleted_object => {
                let object = entry.object();
                let meta = &object.metadata;
                let status = Status::success(StatusDetails {
                    name: meta.name.clone(),
                    group: kind.group.to_owned(),
                    kind: kind.plural.to_owned(),
                    uid: meta.uid.clone(),
                    ..Default::default()
                });
                request.audit.set_response_status(&status);
                let mut response = respond::status(request.encoding(), &Status { code: 0, ..status });
                *response.status_mut() = StatusCode::OK;
                return Ok(response);
            }
            DeleteResult::Terminating(entry) if options.returns_accepted => {
                return Ok(respond::entry(&request.object_format()?, StatusCode::ACCEPTED, &entry));
            }
            DeleteResult::Removed(entry) | DeleteResult::Terminating(entry) => entry,
        };
        Ok(respond::entry(&request.object_format()?, StatusCode::OK, &entry))
    })
}

pub(super) fn delete_collection(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let options = options(&request)?;
        let selectors = Selectors::parse(request.info.kind, &request.query)?;
        request.admit(Operation::Delete, None, None).await?;
        let mut validation = Validation::new(&request, Operation::Delete);
        let (kind, namespace) = (request.info.kind.storage_kind(), &request.info.namespace);
        let entries = request
            .registry()
            .delete_collection(kind, namespace, &selectors, &options, &mut validation)
            .await?;
        let revision = request.registry().cache(request.info.kind).revision();
        let list = List { entries, revision, continue_token: String::new(), remaining: None };
        Ok(respond::list(&request.object_format()?, list))
    })
}

fn options(request: &ResourceRequest) -> Result<DeleteOptions, Status> {
    let options = decode::delete_options(request.http.headers(), request.http.body())?;
    request.audit.set_delete_options(&options);
    DeleteOptions::parse(&options, &request.query)
}
