//! `POST serviceaccounts/NAME/token`: issues a token for a service account.
//! Counterpart: `pkg/registry/core/serviceaccount/storage/token.go`.

use std::sync::Arc;

use futures::future::BoxFuture;
use http::StatusCode;
use jiff::{SignedDuration, Timestamp};
use labkit_api::json::{spec_of, string_list};
use labkit_api::{Object, Status, StatusCause, Time};
use labkit_client::{AcceptsLazyToken, Response};
use labkit_kinds::groups::core::{nodes, pods, secrets, service_accounts};
use labkit_kinds::kind::{Kind, Subresource};
use labkit_kinds::validation::field;
use labkit_sim::Difference;
use serde_json::json;

use crate::admission::plugin::Operation;
use crate::auth::authn::service_account::{self, Claims, ObjectRef, PrivateClaims};
use crate::codec::decode::FieldValidation;
use crate::codec::respond;
use crate::endpoints::resource_request::ResourceRequest;
use crate::registry::random_uid;

/// Minimum and default lifetime of a token, in seconds.
const SECONDS_MIN: i64 = 600;
const SECONDS_DEFAULT: i64 = 3600;
/// The token that every pod gets asks for this time. It is valid for a year, for programs that read it only once.
const SECONDS_OF_DEFAULT_VOLUME: i64 = 3607;
const SECONDS_EXTENDED: i64 = 365 * 24 * 3600;

pub(super) fn request(request: ResourceRequest) -> BoxFuture<'static, Result<Response, Status>> {
    Box::pin(async move {
        request.object_format()?;
        let gvk = Subresource::Token.gvk(request.info.kind);
        let validation = FieldValidation::parse(&request.query, "CreateOptions")?;
        let (mut token_request, warnings) = request.decode_object(&gvk, validation)?;
        request.check_names(&mut token_request)?;
        let seconds = token_request.i64_at(&["spec", "expirationSeconds"]).unwrap_or(SECONDS_DEFAULT);
        let causes = validate(seconds);
        if !causes.is_empty() {
            return Err(Status::invalid(&gvk, &token_request.metadata.name, causes));
        }
        request.admit_and_validate(Operation::Create, &mut token_request).await?;
        let (namespace, name) = (&request.info.namespace, &request.info.name);
        let account = request.registry().get(&service_accounts::KIND, namespace, name, -1).await?;
        let private = PrivateClaims {
            namespace: namespace.clone(),
            serviceaccount: ObjectRef { name: name.clone(), uid: account.object().metadata.uid.clone() },
            ..bound_object_claims(&request, &token_request).await?
        };
        let now = request.registry().world.clock().now();
        let audiences: Vec<String> = string_list(spec_of(&token_request), "audiences");
        let aud = request.server.access_control.audiences_or_default(&audiences);
        let is_extended = seconds == SECONDS_OF_DEFAULT_VOLUME
            && private.pod.is_some()
            && aud == request.server.access_control.audiences_or_default(&[]);
        let private = PrivateClaims { warnafter: is_extended.then(|| now.as_second() + seconds), ..private };
        let claims = Claims {
            aud,
            exp: now.as_second() + if is_extended { SECONDS_EXTENDED } else { seconds },
            iat: now.as_second(),
            iss: service_account::ISSUER.to_owned(),
            jti: token_id(&request, &private),
            private,
            nbf: now.as_second(),
            sub: service_account::user_name(namespace, name),
        };
        let expires: Timestamp = now
            .checked_add(SignedDuration::from_secs(seconds))
            .map_err(|_| Status::bad_request("the token would never expire"))?;
        token_request.metadata.creation_timestamp = Some(Time(now));
        token_request.set_at(&["spec", "expirationSeconds"], json!(seconds));
        token_request.set_at(&["spec", "audiences"], json!(claims.aud));
        let token = service_account::sign(&request.server.access_control, &claims);
        let is_lazy = request.http.extensions().get::<AcceptsLazyToken>().is_some()
            && !request.audit.records_response();
        let text = if is_lazy { "" } else { token.text() };
        token_request.set_at(&["status"], json!({"token": text, "expirationTimestamp": Time(expires)}));
        let mut response = respond::value(StatusCode::CREATED, &token_request);
        response.extensions_mut().insert(token);
        Ok(respond::add_warnings(response, &warnings))
    })
}

/// Each pod has its own series, because a replay lacks the tokens that the student has requested from outside.
fn token_id(request: &ResourceRequest, claims: &PrivateClaims) -> String {
    let registry = request.registry();
    if !registry.world.edition().has(Difference::RepeatableKeys) {
        return registry.uid();
    }
    let holder = claims.pod.as_ref().unwrap_or(&claims.serviceaccount);
    let second = registry.world.clock().now().as_second();
    random_uid(&mut registry.world.draw(&format!("token/{}/{second}", holder.uid)).rng)
}

fn validate(seconds: i64) -> Vec<StatusCause> {
    let field = "spec.expirationSeconds";
    if seconds < SECONDS_MIN {
        vec![field::invalid(field, seconds, "may not specify a duration less than 10 minutes")]
    } else if seconds > 1 << 32 {
        vec![field::invalid(field, seconds, "may not specify a duration larger than 2^32 seconds")]
    } else {
        Vec::new()
    }
}

/// The object that the token is bound to: a pod and its node, a secret or a node. The token is invalid when that object
/// is deleted.
async fn bound_object_claims(
    request: &ResourceRequest,
    token_request: &Object,
) -> Result<PrivateClaims, Status> {
    let reference =
        |field: &str| token_request.str_at(&["spec", "boundObjectRef", field]).unwrap_or_default();
    let (kind, name, uid) = (reference("kind"), reference("name"), reference("uid"));
    let mut private = PrivateClaims::default();
    let find = async |of: &'static Kind, namespace: &str| -> Result<(ObjectRef, Arc<Object>), Status> {
        let entry = request.registry().get(of, namespace, name, -1).await?;
        let object = entry.object();
        let own = &object.metadata.uid;
        if !uid.is_empty() && uid != own {
            let why = format!(
                "the UID in the bound object reference ({uid}) does not match the UID in record. The object might have been deleted and then recreated"
            );
            return Err(Status::conflict(&of.resource(), name, &why));
        }
        Ok((ObjectRef { name: name.to_owned(), uid: own.clone() }, object))
    };
    match kind {
        "" => {}
        "Pod" => {
            let (bound, pod) = find(&pods::KIND, &request.info.namespace).await?;
            if pod.str_at(&["spec", "serviceAccountName"]) != Some(&request.info.name) {
                let (pod, wanted) = (&pod.metadata.name, &request.info.name);
                let why = format!(
                    "cannot bind token for serviceaccount {wanted:?} to pod {pod:?} running with different serviceaccount name."
                );
                return Err(Status::bad_request(why));
            }
            if let Some(node) = pod.str_at(&["spec", "nodeName"]).filter(|node| !node.is_empty()) {
                let found = request.registry().get(&nodes::KIND, "", node, -1).await.ok();
                let uid = found.map(|entry| entry.object().metadata.uid.clone()).unwrap_or_default();
                private.node = Some(ObjectRef { name: node.to_owned(), uid });
            }
            private.pod = Some(bound);
        }
        "Secret" => private.secret = Some(find(&secrets::KIND, &request.info.namespace).await?.0),
        "Node" => private.node = Some(find(&nodes::KIND, "").await?.0),
        other => {
            let cause = field::not_supported("spec.boundObjectRef.kind", other, &["Pod", "Secret", "Node"]);
            return Err(Status::invalid(
                &Subresource::Token.gvk(request.info.kind),
                &request.info.name,
                vec![cause],
            ));
        }
    }
    Ok(private)
}
