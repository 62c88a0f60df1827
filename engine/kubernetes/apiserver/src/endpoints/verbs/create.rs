//! Create, including pod bindings and reviews.

use futures::future::BoxFuture;
use http::StatusCode;
use labkit_api::{Object, Status, StatusDetails, Time};
use labkit_client::Response;
use labkit_kinds::groups::core::pods;
use labkit_kinds::kind::{Source, Subresource};

use super::field_manager::FieldManager;
use super::read;
use crate::admission::plugin::Operation;
use crate::admission::validation::{RecordedChange, Validation};
use crate::codec::decode::FieldValidation;
use crate::codec::respond;
use crate::endpoints::resource_request::ResourceRequest;
use crate::endpoints::reviews;
use crate::refusals::RefusedCreation;
use crate::registry::bind;
use crate::registry::update::UpdateOptions;

pub(super) fn create(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let kind = request.info.kind;
        if kind.source == Source::Review {
            return create_review(&request).await;
        }
        let dry_run = request.query.dry_run("CreateOptions")?;
        let validation = FieldValidation::parse(&request.query, "CreateOptions")?;
        let field_manager = FieldManager::of(&request, "CreateOptions")?;
        let (mut object, warnings) = request.decode_object(&kind.gvk(), validation)?;
        request.check_names(&mut object)?;
        let mut object = kind.strategy.to_storage_version(object);
        let kind = kind.storage_kind();
        kind.strategy.set_requester(&mut object, &request.user);
        kind.strategy.set_defaults(&mut object);
        field_manager.update_managed_fields(None, &mut object);
        let owner_uid = object.metadata.controller().map(|owner| owner.uid.clone());
        let mut validation = Validation::new(&request, Operation::Create);
        let created = match request.admit(Operation::Create, Some(&mut object), None).await {
            Ok(()) => request.registry().create(kind, object, dry_run, &mut validation).await,
            Err(status) => Err(status),
        };
        if let Some(owner_uid) = owner_uid
            && !dry_run
        {
            note_outcome(&request, owner_uid, created.as_ref().err());
        }
        let entry = created?;
        read::written_response(&request, StatusCode::CREATED, &entry, &warnings)
    })
}

/// Keeps the reason why a controller could not create an object, until it creates one.
fn note_outcome(request: &ResourceRequest, owner_uid: String, error: Option<&Status>) {
    let refused = error.map(|status| RefusedCreation {
        status: status.clone(),
        refusal: request.refusal.lock().take().map(|refusal| *refusal),
    });
    request.server.refusals.note_creation(owner_uid, request.registry().world.clock().elapsed(), refused);
}

/// Answers a review, such as a SubjectAccessReview, which is not stored.
async fn create_review(request: &ResourceRequest) -> Result<Response, Status> {
    request.object_format()?;
    let validation = FieldValidation::parse(&request.query, "CreateOptions")?;
    let kind = request.info.kind;
    let (mut question, warnings) = request.decode_object(&kind.gvk(), validation)?;
    request.check_names(&mut question)?;
    let answer = reviews::create_review(request, question).await?;
    Ok(respond::add_warnings(respond::value(StatusCode::CREATED, &answer), &warnings))
}

/// `POST pods/NAME/binding`: binds a pod to the node that the scheduler chose.
pub(super) fn bind(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let mut binding = body(&request, Subresource::Binding)?;
        request.check_names(&mut binding)?;
        request.admit_and_validate(Operation::Create, &mut binding).await?;
        bind_pod(&request, &request.info.name, &binding).await?;
        Ok(created_status(&request))
    })
}

/// Binds a pod in the request's namespace to the node that the Binding names.
pub(crate) async fn bind_pod(request: &ResourceRequest, name: &str, binding: &Object) -> Result<(), Status> {
    let options = UpdateOptions {
        subresource: Some(Subresource::Binding),
        dry_run: request.query.dry_run("CreateOptions")?,
    };
    let now = Time::new(request.registry().world.clock().now());
    let change = RecordedChange::new(request, |pod: &Object| bind::bind(pod, binding, now));
    request.registry().update(&pods::KIND, &request.info.namespace, name, options, change).await?;
    Ok(())
}

pub(super) fn body(request: &ResourceRequest, subresource: Subresource) -> Result<Object, Status> {
    let gvk = subresource.gvk(request.info.kind);
    request.decode_object(&gvk, FieldValidation::Ignore).map(|(object, _)| object)
}

/// Returns a Status `Success` with code 201.
pub(super) fn created_status(request: &ResourceRequest) -> Response {
    let mut status = Status::success(StatusDetails::default());
    status.details = None;
    status.code = 201;
    request.status_response(&status)
}
