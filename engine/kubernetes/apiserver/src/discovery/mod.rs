//! Documents that describe the API: groups with their resources, and OpenAPI.

pub(crate) mod api_groups;
mod openapi_custom;
mod openapi_operations;
pub(crate) mod openapi_v2;
pub(crate) mod openapi_v3;
