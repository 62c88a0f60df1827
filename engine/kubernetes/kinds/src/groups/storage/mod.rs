//! The API group `storage.k8s.io`.

pub(crate) mod csi_drivers;
pub mod csi_nodes;
pub(crate) mod csi_storage_capacities;
pub mod storage_classes;
pub mod volume_attachments;
pub(crate) mod volume_attributes_classes;
