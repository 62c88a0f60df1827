//! The field manager of a write, for `metadata.managedFields`. Counterpart: `managerOrUserAgent`,
//! `ValidateFieldManager`.

use labkit_api::managed_fields::{self, FieldSchema, Writer};
use labkit_api::{GroupVersionKind, ManagedFields, Object, Status, StatusCause, Time};
use labkit_kinds::kind::{Kind, Subresource};
use labkit_kinds::validation::field;

use crate::endpoints::resource_request::ResourceRequest;

/// Maximum length of a manager's name, in bytes.
const NAME_BYTES_MAX: usize = 128;

/// The field manager of one request.
#[derive(Debug)]
pub(crate) struct FieldManager {
    name: String,
    subresource: &'static str,
    has_status: bool,
    schema: Option<FieldSchema>,
    now: Time,
}

impl FieldManager {
    /// Reads `fieldManager` from the query, or else the user agent. `options` is the kind in error messages, such as
    /// `PatchOptions`.
    pub fn of(request: &ResourceRequest, options: &str) -> Result<FieldManager, Status> {
        let errors = validate(request.query.get("fieldManager"));
        if !errors.is_empty() {
            return Err(Status::invalid(&GroupVersionKind::new("meta.k8s.io", "v1", options), "", errors));
        }
        let name = match request.query.get("fieldManager") {
            "" => user_agent_manager(request),
            name => name.to_owned(),
        };
        Ok(FieldManager {
            name,
            subresource: request.info.subresource.map_or("", Subresource::name),
            has_status: has_status(request.info.kind),
            schema: request.info.kind.strategy.field_schema(),
            now: Time::new(request.registry().world.clock().now()),
        })
    }

    pub fn writer(&self) -> Writer<'_> {
        Writer {
            manager: &self.name,
            subresource: self.subresource,
            has_status: self.has_status,
            schema: self.schema,
            now: self.now,
        }
    }

    /// Updates the managedFields of `new` with the fields that this manager changed.
    pub fn update_managed_fields(&self, live: Option<&Object>, new: &mut Object) {
        new.metadata.managed_fields = managed_fields::update(live, new, self.writer());
    }
}

/// managedFields of an object that the server creates itself.
pub(crate) fn server_managed_fields(kind: &Kind, object: &Object, now: Time) -> ManagedFields {
    let schema = kind.strategy.field_schema();
    let writer =
        Writer { manager: "kube-apiserver", subresource: "", has_status: has_status(kind), schema, now };
    managed_fields::update(None, object, writer)
}

fn has_status(kind: &Kind) -> bool {
    kind.subresources.contains(&Subresource::Status)
}

/// Returns the first part of the user agent, as upstream does. Controllers of this process have user agents of their
/// own and are reported as `kube-controller-manager`.
fn user_agent_manager(request: &ResourceRequest) -> String {
    let program = request.user.name.strip_prefix("system:");
    if let Some(program @ ("kube-controller-manager" | "kube-scheduler")) = program {
        return program.to_owned();
    }
    let agent = request.http.headers().get(http::header::USER_AGENT).and_then(|agent| agent.to_str().ok());
    let agent = agent.unwrap_or_default();
    if request.user.name.starts_with("system:serviceaccount:kube-system:") && agent.ends_with("-controller") {
        return "kube-controller-manager".to_owned();
    }
    let program = agent.split('/').next().unwrap_or_default();
    program.chars().filter(|letter| !letter.is_control()).take(NAME_BYTES_MAX).collect()
}

fn validate(name: &str) -> Vec<StatusCause> {
    let mut errors = Vec::new();
    if name.len() > NAME_BYTES_MAX {
        errors.push(field::too_long("fieldManager", NAME_BYTES_MAX));
    }
    for (at, letter) in name.char_indices().filter(|(_, letter)| letter.is_control()) {
        let detail = format!("invalid character U+{:04X} (at position {at})", u32::from(letter));
        errors.push(field::invalid("fieldManager", name, &detail));
    }
    errors
}
