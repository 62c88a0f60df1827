//! The parts of protobuf's `descriptor.proto` that the schema needs. A `DescriptorPool` resolves all messages at once,
//! which takes longer than booting a cluster. With these types, a message is decoded at its first use.

use prost::Message;
use prost::bytes::Bytes;

#[derive(Message)]
pub(super) struct FileSet {
    #[prost(message, repeated, tag = "1")]
    pub files: Vec<File>,
}

#[derive(Message)]
pub(super) struct File {
    #[prost(string, tag = "2")]
    pub package: String,
    /// Each is a [`MessageType`].
    #[prost(bytes = "bytes", repeated, tag = "4")]
    pub messages: Vec<Bytes>,
}

/// The first field of a [`MessageType`].
#[derive(Message)]
pub(super) struct MessageName {
    #[prost(string, tag = "1")]
    pub name: String,
}

#[derive(Message)]
pub(super) struct MessageType {
    #[prost(string, tag = "1")]
    pub name: String,
    #[prost(message, repeated, tag = "2")]
    pub fields: Vec<FieldType>,
    /// The entries of maps, which are the only nested messages in `proto/`.
    #[prost(message, repeated, tag = "3")]
    pub entries: Vec<MessageType>,
    #[prost(message, required, tag = "7")]
    pub options: MessageOptions,
}

#[derive(Message)]
pub(super) struct FieldType {
    #[prost(string, tag = "1")]
    pub name: String,
    #[prost(int32, tag = "4")]
    pub label: i32,
    #[prost(int32, tag = "5")]
    pub kind: i32,
    /// For a message: a dot and its full name.
    #[prost(string, tag = "6")]
    pub type_name: String,
    #[prost(message, required, tag = "8")]
    pub options: FieldOptions,
    #[prost(string, tag = "10")]
    pub json_name: String,
    #[prost(bool, tag = "17")]
    pub is_optional: bool,
}

/// The options of a field, see `proto/options.proto`.
#[derive(Message)]
pub(crate) struct FieldOptions {
    #[prost(bool, tag = "50001")]
    pub always: bool,
    #[prost(bool, tag = "50002")]
    pub atomic: bool,
    #[prost(string, tag = "50003")]
    pub list_type: String,
    #[prost(string, tag = "50004")]
    pub list_map_keys: String,
    #[prost(string, tag = "50005")]
    pub patch_strategy: String,
    #[prost(string, tag = "50006")]
    pub patch_merge_key: String,
    #[prost(string, tag = "50007")]
    pub go_type: String,
}

/// The options of a message, see `proto/options.proto`.
#[derive(Message)]
pub(crate) struct MessageOptions {
    #[prost(bool, tag = "50001")]
    pub atomic_struct: bool,
    #[prost(bool, tag = "50002")]
    pub deduced: bool,
}
