//! Audit IDs. Counterpart: `k8s.io/apiserver/pkg/endpoints/filters/audit_init.go`.

use http::{HeaderName, HeaderValue};
use labkit_client::Request;
use labkit_sim::World;
use rand::RngCore;

/// Header with the ID of a request in the audit log. The client may choose it.
pub(crate) const AUDIT_ID: HeaderName = HeaderName::from_static("audit-id");

/// Returns the ID that the client sent, or else adds a new ID to the request. A new ID depends on the method, the path
/// and the number of earlier requests with both, so that a replay of a student's work gets the same IDs.
pub(crate) fn ensure(world: &World, request: &mut Request) -> HeaderValue {
    if let Some(given) = request.headers().get(AUDIT_ID).filter(|given| !given.is_empty()) {
        return given.clone();
    }
    let mut bytes = [0; 16];
    let series = format!("auditID/{} {}", request.method(), request.uri().path());
    world.draw(&series).rng.fill_bytes(&mut bytes);
    let id = uuid::Builder::from_random_bytes(bytes).into_uuid().to_string();
    let id = HeaderValue::from_str(&id).expect("a UUID is fit for a header");
    request.headers_mut().insert(AUDIT_ID, id.clone());
    id
}
