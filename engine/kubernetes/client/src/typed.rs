//! The API client for k8s-openapi's types, which controllers, the scheduler and the kubelet use.

use std::any::TypeId;
use std::fmt::Debug;
use std::marker::PhantomData;

use bytes::Bytes;
use http::Method;
use k8s_openapi::api::{
    apps, autoscaling, batch, certificates, coordination, core, discovery, networking, policy, rbac, storage,
};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use k8s_openapi::{Metadata, NamespaceResourceScope};
use labkit_api::{GroupVersionKind, Object, ObjectList, Resource, Scope};
use serde::Deserialize;
use serde_json::Value;

use crate::client::{Client, DeleteOptions, Error, ListMeta, PatchKind, encoded, parse};

/// A type that this crate can parse from JSON. The trait shortens builds: a generic function would be compiled,
/// together with the parser of the whole object, in each crate that calls it.
pub trait Decode: Sized + Send + Sync + 'static {
    fn decode(json: &[u8]) -> Result<Self, Error>;

    fn from_value(value: &Value) -> Result<Self, Error> {
        Self::decode(value.to_string().as_bytes())
    }

    /// `None` for types that are only parts of objects.
    fn uid_of(_object: &Self) -> Option<&str> {
        None
    }
}

impl Decode for Object {
    fn decode(json: &[u8]) -> Result<Object, Error> {
        parse(json)
    }

    fn uid_of(object: &Object) -> Option<&str> {
        Some(&object.metadata.uid)
    }
}

impl Decode for ObjectList {
    fn decode(json: &[u8]) -> Result<ObjectList, Error> {
        #[derive(Deserialize)]
        struct List {
            metadata: ListMeta,
            #[serde(default)]
            items: Vec<Object>,
        }
        let List { metadata, items } = parse(json)?;
        Ok(ObjectList { items, resource_version: metadata.resource_version })
    }
}

/// A type that this crate can write as JSON, for the same reason.
pub trait Encode {
    fn encode(&self) -> Bytes;

    fn to_value(&self) -> Value {
        parse(&self.encode()).expect("the encoding is JSON")
    }
}

/// A kind with a Rust type.
pub trait Kind: Decode + Encode + Metadata<Ty = ObjectMeta> + Clone + Debug {
    fn resource() -> Resource;
}

macro_rules! json {
    ($type:ty $(, $then:ident)? $(; $metadata:ident)?) => {
        impl Decode for $type {
            fn decode(json: &[u8]) -> Result<$type, Error> {
                parse(json)$(.map($then))?
            }

            $(fn uid_of(object: &Self) -> Option<&str> {
                object.$metadata.uid.as_deref()
            })?
        }

        impl Encode for $type {
            fn encode(&self) -> Bytes {
                encoded(self)
            }
        }
    };
}

macro_rules! kinds {
    ($($kind:ty $(=> $then:ident)?),* $(,)?) => {$(
        json!($kind $(, $then)?; metadata);

        impl Kind for $kind {
            fn resource() -> Resource {
                resource_of::<$kind>()
            }
        }
    )*};
}

json!(core::v1::NodeStatus);
json!(core::v1::PodTemplateSpec);

kinds! {
    apps::v1::ControllerRevision,
    apps::v1::DaemonSet,
    apps::v1::Deployment,
    apps::v1::ReplicaSet,
    apps::v1::StatefulSet,
    autoscaling::v2::HorizontalPodAutoscaler,
    batch::v1::CronJob,
    batch::v1::Job,
    certificates::v1::CertificateSigningRequest,
    coordination::v1::Lease,
    core::v1::ConfigMap,
    core::v1::Endpoints,
    core::v1::Event,
    core::v1::Namespace,
    core::v1::Node,
    core::v1::PersistentVolume,
    core::v1::PersistentVolumeClaim,
    core::v1::Pod => without_spare_room,
    core::v1::ReplicationController,
    core::v1::ResourceQuota,
    core::v1::Secret,
    core::v1::Service,
    core::v1::ServiceAccount,
    discovery::v1::EndpointSlice,
    networking::v1::IPAddress,
    networking::v1::NetworkPolicy,
    networking::v1::ServiceCIDR,
    policy::v1::PodDisruptionBudget,
    rbac::v1::ClusterRole,
    storage::v1::StorageClass,
}

impl Encode for core::v1::PodStatus {
    fn encode(&self) -> Bytes {
        encoded(self)
    }

    /// Kubelets convert each status. For other types, a second serializer would not be worth its time in the build.
    fn to_value(&self) -> Value {
        serde_json::to_value(self).expect("a status is made of JSON values")
    }
}

/// A parsed list has room for at least four elements. In a pod, the spare room would be half of its memory.
fn without_spare_room(mut pod: core::v1::Pod) -> core::v1::Pod {
    fn shrink<T>(list: &mut Option<Vec<T>>) {
        list.iter_mut().for_each(Vec::shrink_to_fit);
    }
    if let Some(spec) = &mut pod.spec {
        spec.containers.shrink_to_fit();
        shrink(&mut spec.init_containers);
        shrink(&mut spec.volumes);
        shrink(&mut spec.tolerations);
        spec.containers.iter_mut().for_each(|container| shrink(&mut container.volume_mounts));
        for projected in spec.volumes.iter_mut().flatten().filter_map(|volume| volume.projected.as_mut()) {
            for source in projected.sources.iter_mut().flatten() {
                source.downward_api.iter_mut().for_each(|source| shrink(&mut source.items));
            }
        }
    }
    shrink(&mut pod.metadata.owner_references);
    pod.status.iter_mut().for_each(|status| shrink(&mut status.container_statuses));
    pod
}

fn resource_of<K>() -> Resource
where
    K: k8s_openapi::Resource,
    K::Scope: 'static,
{
    let namespaced = TypeId::of::<K::Scope>() == TypeId::of::<NamespaceResourceScope>();
    Resource {
        gvk: GroupVersionKind::new(K::GROUP, K::VERSION, K::KIND),
        plural: K::URL_PATH_SEGMENT.to_owned(),
        scope: if namespaced { Scope::Namespaced } else { Scope::Cluster },
    }
}

/// Requests for one typed kind. Created by [`Client::api`].
#[derive(Debug, Clone)]
pub struct Api<K> {
    client: Client,
    resource: Resource,
    kind: PhantomData<fn() -> K>,
}

impl Client {
    pub fn api<K: Kind>(&self) -> Api<K> {
        Api { client: self.clone(), resource: K::resource(), kind: PhantomData }
    }
}

impl<K: Kind> Api<K> {
    pub fn client(&self) -> &Client {
        &self.client
    }

    pub async fn get(&self, namespace: &str, name: &str) -> Result<K, Error> {
        let path = self.resource.path(namespace, Some(name));
        K::decode(&self.client.bytes(Method::GET, &path, None, "").await?)
    }

    pub async fn create(&self, object: &K) -> Result<K, Error> {
        let namespace = object.metadata().namespace.as_deref().unwrap_or_default();
        let path = self.resource.path(namespace, None);
        K::decode(&self.client.bytes(Method::POST, &path, Some(object.encode()), "application/json").await?)
    }

    pub async fn replace(&self, object: &K) -> Result<K, Error> {
        self.put(object, "").await
    }

    pub async fn replace_status(&self, object: &K) -> Result<K, Error> {
        self.put(object, "/status").await
    }

    /// Applies a strategic merge patch to the object, or to a subresource such as `status`.
    pub async fn patch(
        &self,
        namespace: &str,
        name: &str,
        subresource: Option<&str>,
        patch: Value,
    ) -> Result<K, Error> {
        let kind = PatchKind::Strategic;
        K::decode(&self.client.patched(&self.resource, namespace, name, subresource, kind, patch).await?)
    }

    pub async fn delete(&self, namespace: &str, name: &str, options: &DeleteOptions) -> Result<(), Error> {
        self.client.delete(&self.resource, namespace, name, options).await.map(drop)
    }

    async fn put(&self, object: &K, suffix: &str) -> Result<K, Error> {
        let metadata = object.metadata();
        let name = metadata.name.as_deref().unwrap_or_default();
        let namespace = metadata.namespace.as_deref().unwrap_or_default();
        let path = format!("{}{suffix}", self.resource.path(namespace, Some(name)));
        K::decode(&self.client.bytes(Method::PUT, &path, Some(object.encode()), "application/json").await?)
    }
}
