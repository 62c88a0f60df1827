//! Converts etcd errors to API errors. Counterpart: `k8s.io/apiserver/pkg/storage/errors`, `ErrorToAPIStatus`.

use labkit_api::{Status, StatusDetails};
use labkit_etcd::{Code, EtcdError};

/// Returns 504 if the request's deadline passed. Any other error is a 500 without a reason: it has etcd's message, or
/// gRPC's if etcd did not respond.
pub(crate) fn status(error: EtcdError) -> Status {
    match &error {
        EtcdError::Refused { .. } | EtcdError::Handshake { .. } | EtcdError::ConnectionLost => {
            Status::failure(500, "", format!("rpc error: code = Unavailable desc = {error}"))
        }
        error if error.code() == Code::DeadlineExceeded => {
            timeout(&format!("request did not complete within requested timeout - {error}"))
        }
        error => Status::failure(500, "", error.to_string()),
    }
}

/// Returns 504 with the message `Timeout: ...`.
pub(crate) fn timeout(why: &str) -> Status {
    let mut status = Status::failure(504, "Timeout", format!("Timeout: {why}"));
    status.details = Some(StatusDetails::default());
    status
}

/// The error for a list or watch at a revision that is not reached yet.
pub(crate) fn too_large_resource_version(requested: i64, current: i64) -> Status {
    let mut status = timeout(&format!("Too large resource version: {requested}, current: {current}"));
    let message = "Too large resource version".to_owned();
    let cause = labkit_api::StatusCause {
        reason: "ResourceVersionTooLarge".to_owned(),
        message,
        field: String::new(),
    };
    status.message = format!("Timeout: Too large resource version: {requested}, current: {current}");
    status.details =
        Some(StatusDetails { causes: vec![cause], retry_after_seconds: Some(1), ..Default::default() });
    status
}

/// Returns 410 with a message such as `too old resource version: 5 (120)`.
pub(crate) fn too_old_resource_version(requested: i64, oldest: i64) -> Status {
    Status::expired(format!("too old resource version: {requested} ({oldest})"))
}
