//! The fields of the Gateway API that the kit reads. Its kinds are custom resources, which k8s-openapi does not have.

use labkit_cluster::network::gateway::GROUP;
use serde::{Deserialize, Serialize};

use crate::kinds::with_serde;
use crate::object::{Condition, Kind, Object, Typed};

#[derive(Deserialize)]
pub struct Resource<Spec, Status> {
    #[serde(default)]
    pub spec: Spec,
    #[serde(default)]
    pub status: Status,
}

/// Declares a kind of the Gateway API, by its name and the types of its spec and its status.
macro_rules! kind {
    ($name:ident, $kind:literal, $spec:ty, $status:ty) => {
        pub type $name = Typed<Resource<$spec, $status>>;

        impl Kind for $name {
            const GROUP: &'static str = GROUP;
            const NAME: &'static str = $kind;

            fn decode(object: &Object) -> Option<$name> {
                Typed::parse(object, with_serde)
            }
        }
    };
}

kind!(GatewayClass, "GatewayClass", GatewayClassSpec, GatewayClassStatus);
kind!(Gateway, "Gateway", GatewaySpec, GatewayStatus);
kind!(HttpRoute, "HTTPRoute", RouteSpec, RouteStatus);

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewayClassSpec {
    pub controller_name: String,
}

/// It has only conditions, which every [`Object`] has.
#[derive(Default, Deserialize)]
pub struct GatewayClassStatus {}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct GatewaySpec {
    pub gateway_class_name: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct GatewayStatus {
    pub listeners: Vec<ListenerStatus>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ListenerStatus {
    pub name: String,
    pub attached_routes: i32,
    pub conditions: Vec<Condition>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RouteSpec {
    pub parent_refs: Vec<ParentReference>,
    pub rules: Vec<RouteRule>,
}

#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ParentReference {
    pub group: Option<String>,
    pub kind: Option<String>,
    pub namespace: Option<String>,
    pub name: String,
    pub section_name: Option<String>,
    pub port: Option<i32>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RouteRule {
    pub backend_refs: Vec<BackendReference>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct BackendReference {
    pub kind: String,
    pub namespace: Option<String>,
    pub name: String,
    pub port: Option<i32>,
    pub weight: Option<i32>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct RouteStatus {
    pub parents: Vec<ParentStatus>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ParentStatus {
    pub parent_ref: ParentReference,
    pub conditions: Vec<Condition>,
}
