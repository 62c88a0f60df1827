//! A request for a resource, with everything that verbs and admission plugins need.

use std::sync::Arc;

use labkit_api::{GroupVersionKind, Object, Status, UserInfo, Verb};
use labkit_client::{Request, Response};
use labkit_kinds::kind::{Source, Subresource};
use labkit_kinds::table::IncludeObject;
use parking_lot::Mutex;

use super::query::Query;
use super::request_info::RequestInfo;
use super::shared::Shared;
use crate::admission::devices;
use crate::admission::plugin::{Attributes, Operation};
use crate::admission::refusal::Refusal;
use crate::admission::reinvocation::Reinvocation;
use crate::admission::validation::Validation;
use crate::audit::Audit;
use crate::auth::authz::escalation;
use crate::codec::decode::{self, FieldValidation};
use crate::codec::negotiate::{self, Encoding, SupportedEncodings, View};
use crate::codec::respond::{self, ObjectFormat};
use crate::extensions::served_kinds::ServedKinds;
use crate::metrics::admission::WebhookTime;
use crate::registry::Registry;
use crate::registry::write::Validator;

/// Warnings of webhooks for the client. The server adds them to the response.
#[derive(Debug, Clone, Default)]
pub(crate) struct Warnings(Arc<Mutex<Vec<String>>>);

impl Warnings {
    /// Adds a warning, unless the client gets the same one already.
    pub fn add(&self, warning: &str) {
        let mut warnings = self.0.lock();
        if !warnings.iter().any(|known| known == warning) {
            warnings.push(warning.to_owned());
        }
    }

    pub fn take(&self) -> Vec<String> {
        std::mem::take(&mut *self.0.lock())
    }
}

/// One request for a resource.
pub(crate) struct ResourceRequest {
    pub server: Arc<Shared>,
    /// The kinds that were served when the request arrived.
    pub served: Arc<ServedKinds>,
    pub http: Request,
    pub info: RequestInfo,
    pub query: Query,
    pub user: UserInfo,
    pub audit: Audit,
    pub warnings: Warnings,
    pub webhook_time: WebhookTime,
    /// The reason of the first admission plugin that has refused the request.
    pub refusal: Mutex<Option<Box<Refusal>>>,
}

impl ResourceRequest {
    pub fn registry(&self) -> &Arc<Registry> {
        &self.server.registry
    }

    /// How to encode the response: as an object or a Table, in JSON, YAML or protobuf.
    pub fn object_format(&self) -> Result<ObjectFormat, Status> {
        self.negotiate_format(false)
    }

    /// The same as [`ResourceRequest::object_format`], for a watch.
    pub fn watch_format(&self) -> Result<ObjectFormat, Status> {
        self.negotiate_format(true)
    }

    /// Encoding of a response that is not the resource itself, such as a Status or a Scale.
    pub fn encoding(&self) -> Encoding {
        if self.accepts_json() { Encoding::Json } else { negotiate::status_encoding(self.http.headers()) }
    }

    /// Whether plain JSON is accepted. Most requests accept it, and then need no content negotiation.
    fn accepts_json(&self) -> bool {
        self.http.headers().get(http::header::ACCEPT).is_none_or(|accepted| accepted == "application/json")
    }

    fn negotiate_format(&self, stream: bool) -> Result<ObjectFormat, Status> {
        let (view, encoding) = if self.accepts_json() {
            (View::Object, Encoding::Json)
        } else {
            let protobuf = labkit_api::protobuf::is_known(&self.info.kind.gvk());
            let is_stored =
                self.info.kind.source != Source::Review && self.info.subresource != Some(Subresource::Token);
            negotiate::negotiate(
                self.http.headers(),
                SupportedEncodings { protobuf, stream, tables: is_stored },
            )?
        };
        let include_object = match self.query.get("includeObject") {
            "Object" => IncludeObject::Object,
            "None" => IncludeObject::None,
            _ => IncludeObject::Metadata,
        };
        let now = self.registry().world.clock().now();
        let managed_fields = !self.http.headers().contains_key(labkit_client::OMIT_MANAGED_FIELDS);
        Ok(ObjectFormat { kind: self.info.kind, view, encoding, include_object, managed_fields, now })
    }

    /// Clients that omit managedFields are components of the cluster, which ignore warnings.
    pub fn reads_warnings(&self) -> bool {
        !self.http.headers().contains_key(labkit_client::OMIT_MANAGED_FIELDS)
    }

    /// Decodes the body to an object of the expected kind, with warnings, and records it.
    pub fn decode_object(
        &self,
        expected: &GroupVersionKind,
        validation: FieldValidation,
    ) -> Result<(Object, Vec<String>), Status> {
        let strategy = self.info.kind.strategy;
        let decoded = decode::object(self.http.headers(), self.http.body(), expected, strategy, validation)?;
        self.audit.set_request_object(&decoded.0);
        Ok(decoded)
    }

    /// Returns a response with a Status, and records it.
    pub fn status_response(&self, status: &Status) -> Response {
        self.audit.set_response_status(status);
        respond::status(self.encoding(), status)
    }

    /// This request as admission plugins see it.
    pub fn attributes<'a>(&'a self, operation: Operation, old: Option<&'a Object>) -> Attributes<'a> {
        let (kind, subresource) = (self.info.kind.storage_kind(), self.info.subresource);
        let (reinvocation, locks) = (Reinvocation::default(), Mutex::default());
        Attributes { request: self, operation, kind, subresource, old, reinvocation, locks }
    }

    /// Runs the first phase of admission, which may change the object.
    pub async fn admit(
        &self,
        operation: Operation,
        mut object: Option<&mut Object>,
        old: Option<&Object>,
    ) -> Result<(), Status> {
        self.server.admission.admit(&self.attributes(operation, old), object.as_deref_mut()).await?;
        // These checks guard privileges, so they must see the object that would be stored.
        let Some(object) = object else { return Ok(()) };
        devices::admit(self.registry(), self.info.kind, object, old)?;
        if self.info.subresource.is_none() {
            escalation::check(&self.server.access_control, &self.user, self.info.kind, object).await?;
        }
        Ok(())
    }

    /// Runs both phases for an object that is not stored, such as a Binding or the options of `exec`.
    pub async fn admit_and_validate(&self, operation: Operation, object: &mut Object) -> Result<(), Status> {
        self.admit(operation, Some(object), None).await?;
        Validation::new(self, operation).validate(Some(object), None).await
    }

    /// Checks that the name and namespace in the object match those in the URL, and fills them in if they are empty.
    pub fn check_names(&self, object: &mut Object) -> Result<(), Status> {
        let meta = &mut object.metadata;
        if self.info.kind.is_namespaced() {
            if !meta.namespace.is_empty() && meta.namespace != self.info.namespace {
                return Err(Status::bad_request(
                    "the namespace of the provided object does not match the namespace sent on the request",
                ));
            }
            meta.namespace.clone_from(&self.info.namespace);
        } else {
            meta.namespace.clear();
        }
        if !self.info.name.is_empty() {
            if meta.name.is_empty() && self.info.verb == Verb::Update {
                let why = "was undeterminable: name must be provided";
                let message = format!("the name of the object ({} based on URL) {why}", self.info.name);
                return Err(Status::bad_request(message));
            }
            if meta.name.is_empty() {
                meta.name.clone_from(&self.info.name);
            }
            if meta.name != self.info.name {
                return Err(Status::bad_request(format!(
                    "the name of the object ({}) does not match the name on the URL ({})",
                    meta.name, self.info.name
                )));
            }
        }
        Ok(())
    }
}
