//! Update: replaces an object, or creates it if the kind allows creation by update.

use std::sync::Arc;

use futures::future::BoxFuture;
use http::StatusCode;
use labkit_api::{Object, Status, Verb};
use labkit_client::Response;
use labkit_kinds::kind::{Kind, Subresource};

use super::field_manager::FieldManager;
use super::read;
use crate::admission::plugin::Operation;
use crate::admission::validation::{AdmittedChange, AdmittedScaleChange, Validation};
use crate::auth::authz::Attributes;
use crate::codec::decode::FieldValidation;
use crate::codec::respond;
use crate::endpoints::resource_request::ResourceRequest;
use crate::registry::update::UpdateOptions;
use crate::registry::{self, scale};
use crate::storage::Entry;

/// Number of attempts when other clients create and delete the object meanwhile.
const ATTEMPTS: usize = 5;

pub(super) fn update(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        let (kind, subresource) = (request.info.kind, request.info.subresource);
        let options = UpdateOptions { subresource, dry_run: request.query.dry_run("UpdateOptions")? };
        let validation = FieldValidation::parse(&request.query, "UpdateOptions")?;
        let field_manager = FieldManager::of(&request, "UpdateOptions")?;
        let gvk = subresource.map_or_else(|| kind.gvk(), |subresource| subresource.gvk(kind));
        let (mut object, warnings) = request.decode_object(&gvk, validation)?;
        request.check_names(&mut object)?;
        if subresource == Some(Subresource::Scale) {
            return update_scale(&request, options, &field_manager, |_| Ok(object.clone())).await;
        }
        let mut object = kind.strategy.to_storage_version(object);
        kind.storage_kind().strategy.set_defaults(&mut object);
        let change = |current: &Object| {
            let mut object = object.clone();
            field_manager.update_managed_fields(Some(current), &mut object);
            Ok(object)
        };
        let stored = kind.storage_kind();
        let makes = subresource.is_none() && stored.allows_create_on_update;
        let (namespace, name) = (&request.info.namespace, &request.info.name);
        for _ in 0..ATTEMPTS {
            match request
                .registry()
                .update(stored, namespace, name, options, AdmittedChange::new(&request, change))
                .await
            {
                Err(status) if status.is_not_found() && makes => {}
                updated => return read::written_response(&request, StatusCode::OK, &updated?, &warnings),
            }
            match Box::pin(create(&request, stored, object.clone(), &field_manager, options.dry_run)).await {
                Err(status) if status.is_already_exists() => {}
                created => {
                    return read::written_response(&request, StatusCode::CREATED, &created?, &warnings);
                }
            }
        }
        Err(Status::modified(&stored.resource(), name))
    })
}

/// Creates the object of an update that found none. This requires the verb `create`, too.
async fn create(
    request: &ResourceRequest,
    kind: &'static Kind,
    mut object: Object,
    field_manager: &FieldManager,
    dry_run: bool,
) -> Result<Arc<Entry>, Status> {
    let attributes = || Attributes {
        verb: Verb::Create.as_str().to_owned(),
        ..Attributes::of_resource(&request.user, &request.info, &request.query)
    };
    request.server.access_control.authorize(attributes).await?;
    registry::update::check_uid(kind, &object, &Object::new(&kind.gvk(), "", &request.info.name))?;
    object.metadata.resource_version.clear();
    kind.strategy.set_requester(&mut object, &request.user);
    field_manager.update_managed_fields(None, &mut object);
    request.admit(Operation::Create, Some(&mut object), None).await?;
    request.registry().create(kind, object, dry_run, &mut Validation::new(request, Operation::Create)).await
}

/// Updates the workload's replicas from a Scale. `change` returns the new Scale for the current one.
pub(super) async fn update_scale(
    request: &ResourceRequest,
    options: UpdateOptions,
    field_manager: &FieldManager,
    mut change: impl FnMut(&Object) -> Result<Object, Status> + Send,
) -> Result<Response, Status> {
    let kind = request.info.kind;
    let options = UpdateOptions { subresource: None, ..options };
    let apply = |workload: &Object| {
        let mut scaled = scale::apply_scale(kind, workload, &change(&scale::to_scale(kind, workload))?)?;
        field_manager.update_managed_fields(Some(workload), &mut scaled);
        Ok(scaled)
    };
    let entry = request
        .registry()
        .update(
            kind,
            &request.info.namespace,
            &request.info.name,
            options,
            AdmittedScaleChange::new(request, apply),
        )
        .await?;
    Ok(respond::object(request.encoding(), StatusCode::OK, &scale::to_scale(kind, &entry.object())))
}
