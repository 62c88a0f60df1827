//! Carries the requests of steps to the cluster. It refuses those that would reach beyond the run, records what they create,
//! and answers a write only when checks can see it.
//!
//! - `roles`: the student's rights in the cluster. `built_image`: the student's own image.

mod built_image;
mod roles;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::{HeaderValue, Method, StatusCode, header};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use labkit_api::json::Json;
use labkit_api::{Status, UserInfo};
use labkit_cluster::client::{Body, Request, Response};
use labkit_course::PodSecurity;
use labkit_run::cluster::Actor;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::api::{ApiServer, IMPERSONATE_GROUP, IMPERSONATE_USER, MERGE_PATCH, body_of, has_option, parse};
use crate::creators::annotate_creations;
use crate::error::ClusterError;
use crate::kinds::{discover, folder_of, key_in};
use crate::mirror::{Mirror, is_newer};
use crate::ownership::Ownership;
use crate::reservation::Reservation;
use crate::rules::{self, DEFAULT, ENFORCE, Permit, STUDENT};
use crate::target::Target;

pub use built_image::BuiltImage;

/// The longest wait for a write to arrive in the mirror.
const MIRROR_WAIT: Duration = Duration::from_secs(3);
/// The longest wait for the service account of a new namespace, without which no pod can be created in it.
const ACCOUNT_WAIT: Duration = Duration::from_secs(10);

/// The groups whose objects are questions, which the server answers without storing them.
const REVIEW_GROUPS: [&str; 2] = ["authentication.k8s.io", "authorization.k8s.io"];

pub(crate) struct Guard {
    pub api: ApiServer,
    pub mirror: Arc<Mirror>,
    pub reservation: Arc<Reservation>,
    pub ownership: Arc<Ownership>,
    /// The level of the run's namespaces. There is none on a student's own cluster, where only the lab has steps.
    pub pod_security: Option<PodSecurity>,
    pub image: Option<BuiltImage>,
}

/// Why a request gets no response of the server.
enum Failure {
    Refused(String),
    Cluster(ClusterError),
}

impl From<ClusterError> for Failure {
    fn from(error: ClusterError) -> Failure {
        Failure::Cluster(error)
    }
}

#[derive(Deserialize)]
struct ObjectWithMetadata {
    metadata: ObjectMeta,
}

impl Guard {
    /// Creates the student's rights, enforces the level in `default`, and begins to observe what pods create.
    pub async fn prepare(&self) -> Result<(), ClusterError> {
        let Some(level) = self.pod_security else { return Ok(()) };
        let earlier = self.enforced_level(DEFAULT);
        let kinds = discover(&self.api).await?;
        let is_observed = annotate_creations(&self.ownership, &kinds).await?;
        let record = self.reservation.update(|record| {
            record.trusts_permissions = !is_observed;
            record.labels_of_default.insert(ENFORCE.to_owned(), earlier);
        });
        record.await?;
        roles::create(&self.ownership, &kinds, level).await?;
        self.open_namespace(DEFAULT).await
    }

    /// Sends the request of a step. `user` is the one in its field `as`.
    pub async fn send(
        &self,
        actor: Actor,
        user: Option<&UserInfo>,
        request: Request,
    ) -> Result<Response, ClusterError> {
        match self.decide_and_send(actor, user, request).await {
            Ok(response) => Ok(response),
            Err(Failure::Refused(why)) => Ok(response_of(&Status::failure(403, "Forbidden", why))),
            Err(Failure::Cluster(error)) => Err(error),
        }
    }

    async fn decide_and_send(
        &self,
        actor: Actor,
        user: Option<&UserInfo>,
        mut request: Request,
    ) -> Result<Response, Failure> {
        request.headers_mut().remove(header::AUTHORIZATION);
        let impersonates =
            user.is_some() || request.headers().keys().any(|name| name.as_str().starts_with("impersonate-"));
        if actor == Actor::Student && impersonates {
            return Err(Failure::Refused(
                "on a real cluster, a submission cannot act as another user".to_owned(),
            ));
        }
        if let Some(user) = user {
            impersonate(&mut request, &user.name, &user.groups)?;
        }
        let target = Target::parse(request.uri().path());
        let is_read = request.method().is_safe() && !request.headers().contains_key(header::UPGRADE);
        if is_read || target.as_ref().is_some_and(|target| REVIEW_GROUPS.contains(&target.group.as_str())) {
            return self.send_as(actor, request).await;
        }
        let mut target = target.ok_or_else(|| Failure::Refused("this path names no object".to_owned()))?;
        self.apply_rules_to_body(&mut target, &mut request)?;
        self.write(actor, &target, request).await
    }

    /// Refuses a body with too many replicas, names the target of a creation after it, and puts the student's built
    /// image into it. A body that is not JSON is left as it is.
    fn apply_rules_to_body(&self, target: &mut Target, request: &mut Request) -> Result<(), Failure> {
        let Ok(mut body) = serde_json::from_slice::<Value>(request.body()) else { return Ok(()) };
        rules::limit_replicas(&body).map_err(Failure::Refused)?;
        if request.method() == Method::POST && target.name.is_none() {
            let generated = || format!("{}*", body["metadata"]["generateName"].text());
            target.name = Some(body["metadata"]["name"].as_str().map_or_else(generated, str::to_owned));
        }
        if let Some(image) = &self.image {
            image.replace_in(&mut body);
            request.headers_mut().remove(header::CONTENT_LENGTH);
            *request.body_mut() = body.to_string().into();
        }
        Ok(())
    }

    /// Sends a write that the rules permit, and records what it creates.
    async fn write(&self, actor: Actor, target: &Target, request: Request) -> Result<Response, Failure> {
        let key = target.key();
        let mut exists = self.mirror.get(&key).is_some();
        if exists && request.method() == Method::POST && target.subresource.is_none() {
            // Clients expect the server's own answer, unless the object has gone in the meantime.
            let response = self.api.send(as_dry_run(&request)).await?;
            if !response.status().is_success() {
                return Ok(response);
            }
            exists = false;
        }
        let sender = match self.permit(actor, target).await? {
            Permit::Plain if !exists && roles::creates_unbound_role(target, &request, &self.mirror) => {
                Actor::Lab
            }
            Permit::Plain => actor,
            Permit::Inspected => {
                self.inspect(target, &request).await?;
                Actor::Lab
            }
        };
        if has_option(&request, "dryRun") {
            return self.send_as(sender, request).await;
        }
        let method = request.method().clone();
        // The write may delete an owner and orphan its dependents.
        self.ownership.store().await?;
        // In practice, the student also creates objects in the lab's namespaces.
        let is_contained = self.pod_security.is_some()
            && target.namespace.as_deref().is_some_and(|name| self.ownership.has_namespace(name));
        let needs_entry = !is_contained && target.subresource.is_none() && method != Method::DELETE;
        if needs_entry && !exists {
            self.ownership.begin_request(&key).await?;
        }
        let send = async {
            let response = self.send_as(sender, request).await?;
            let status = response.status();
            // Not every response is an object with metadata.
            let written =
                parse::<ObjectWithMetadata>(&body_of(&response)).ok().map(|written| written.metadata);
            let created = if status == StatusCode::CREATED { written.as_ref() } else { None };
            // After an error of the server, the object may exist all the same.
            if needs_entry && !status.is_server_error() {
                self.ownership
                    .end_request(&key, created.and_then(|metadata| metadata.uid.as_deref()))
                    .await?;
            }
            if status.is_success() {
                let target = self.await_mirror(target, &method, written.as_ref()).await;
                if status == StatusCode::CREATED && target.subresource.is_none() {
                    self.grant_use_of(&target).await?;
                }
            }
            Ok(response)
        };
        self.mirror.as_step(&key, send).await
    }

    /// Applies the rules to the objects that the cluster has now.
    async fn permit(&self, actor: Actor, target: &Target) -> Result<Permit, Failure> {
        let inventory = self.ownership.inventory();
        let mut permit = rules::permit(actor, target, &inventory);
        // A dependent can reach the mirror before its owner, and then looks like somebody else's.
        if permit.is_err() && target.is_among(&inventory.of_others) {
            self.mirror.refresh().await?;
            self.ownership.store().await?;
            permit = rules::permit(actor, target, &self.ownership.inventory());
        }
        permit.map_err(Failure::Refused)
    }

    async fn send_as(&self, actor: Actor, mut request: Request) -> Result<Response, Failure> {
        if actor == Actor::Student {
            impersonate(&mut request, STUDENT, &[])?;
        }
        Ok(self.api.send(request).await?)
    }

    /// Looks at the object that a request would leave, which a patch does not show.
    async fn inspect(&self, target: &Target, request: &Request) -> Result<(), Failure> {
        let Some(level) = self.pod_security else { return Ok(()) };
        if request.method() == Method::DELETE {
            return Ok(());
        }
        let response = self.api.send(as_dry_run(request)).await?;
        let body = body_of(&response);
        if !response.status().is_success() {
            let status = serde_json::from_slice::<Status>(&body);
            return Err(Failure::Refused(
                status.map_or_else(|error| error.to_string(), |status| status.message),
            ));
        }
        let inspected = if target.is("", "namespaces") {
            rules::inspect_namespace(&parse(&body)?, response.status() == StatusCode::CREATED, level)
        } else {
            rules::inspect_volume(&parse(&body)?, level)
        };
        inspected.map_err(Failure::Refused)
    }

    /// Waits until the mirror has a write. Returns its target, with the name that the response has.
    async fn await_mirror(&self, target: &Target, method: &Method, written: Option<&ObjectMeta>) -> Target {
        let is_deletion = *method == Method::DELETE;
        let name = written.and_then(|metadata| metadata.name.clone()).or_else(|| target.name.clone());
        let target = Target { name, ..target.clone() };
        let key = target.key();
        let has_arrived = || match (self.mirror.get(&key), written) {
            (None, _) => is_deletion,
            (Some(object), _) if is_deletion => object.metadata.deletion_timestamp.is_some(),
            (Some(object), Some(written)) if written.resource_version.is_some() => {
                !is_newer(written, &object.metadata)
            }
            (Some(_), _) => true,
        };
        self.mirror.wait_for(MIRROR_WAIT, || has_arrived().then_some(())).await;
        target
    }

    /// Gives the student the rights to use a new namespace, or the kind of a new definition.
    async fn grant_use_of(&self, target: &Target) -> Result<(), ClusterError> {
        let Some(name) = target.name.as_deref() else { return Ok(()) };
        if target.is("", "namespaces") {
            self.open_namespace(name).await?;
        } else if target.is("apiextensions.k8s.io", "customresourcedefinitions")
            && self.pod_security.is_some()
            && let Some((plural, group)) = name.split_once('.')
        {
            roles::grant_kind(&self.api, group, plural).await?;
        }
        Ok(())
    }

    /// Makes a namespace ready for the student's pods. The level is enforced before the student gets any right in it.
    async fn open_namespace(&self, name: &str) -> Result<(), ClusterError> {
        if let Some(level) = self.pod_security {
            if !self.enforced_level(name).is_some_and(|enforced| rules::is_at_least(&enforced, level)) {
                let patch = json!({"metadata": {"labels": {ENFORCE: level.name()}}});
                self.api.patch(&format!("/api/v1/namespaces/{name}"), MERGE_PATCH, &patch).await?;
            }
            roles::grant_namespace(&self.ownership, name).await?;
        }
        let account = key_in(&folder_of("", "serviceaccounts"), Some(name), "default");
        self.mirror.wait_for(ACCOUNT_WAIT, || self.mirror.get(&account)).await;
        Ok(())
    }

    fn enforced_level(&self, namespace: &str) -> Option<String> {
        let object = self.mirror.get(&key_in(&folder_of("", "namespaces"), None, namespace))?;
        object.metadata.labels.as_ref()?.get(ENFORCE).cloned()
    }
}

fn impersonate(request: &mut Request, user: &str, groups: &[String]) -> Result<(), Failure> {
    let value = |name: &str| {
        HeaderValue::from_str(name).map_err(|_| Failure::Refused(format!("invalid name {name:?}")))
    };
    request.headers_mut().insert(IMPERSONATE_USER, value(user)?);
    for group in groups {
        request.headers_mut().append(IMPERSONATE_GROUP, value(group)?);
    }
    Ok(())
}

fn as_dry_run(request: &Request) -> Request {
    let query = request.uri().query().map_or_else(String::new, |query| format!("&{query}"));
    let mut dry_run = request.clone();
    *dry_run.uri_mut() =
        format!("{}?dryRun=All{query}", request.uri().path()).parse().expect("its parts were valid");
    dry_run.headers_mut().insert(header::ACCEPT, HeaderValue::from_static("application/json"));
    dry_run
}

pub(crate) fn response_of(status: &Status) -> Response {
    let body = Bytes::from(serde_json::to_vec(status).expect("a status is plain data"));
    let response =
        http::Response::builder().status(status.code).header(header::CONTENT_TYPE, "application/json");
    response.body(Body::Full(body)).expect("a status has a valid code")
}
