//! Reads the optional fields of k8s-openapi's types. As in Go, a missing text, list or map is an empty one.

use std::collections::BTreeMap;

use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::api::resource::Quantity;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

pub trait OrEmpty {
    type Value: ?Sized;

    fn or_empty(&self) -> &Self::Value;
}

impl OrEmpty for Option<String> {
    type Value = str;

    fn or_empty(&self) -> &str {
        self.as_deref().unwrap_or("")
    }
}

impl<T> OrEmpty for Option<Vec<T>> {
    type Value = [T];

    fn or_empty(&self) -> &[T] {
        self.as_deref().unwrap_or(&[])
    }
}

impl OrEmpty for Option<BTreeMap<String, String>> {
    type Value = BTreeMap<String, String>;

    fn or_empty(&self) -> &Self::Value {
        static EMPTY: BTreeMap<String, String> = BTreeMap::new();
        self.as_ref().unwrap_or(&EMPTY)
    }
}

impl OrEmpty for Option<BTreeMap<String, Quantity>> {
    type Value = BTreeMap<String, Quantity>;

    fn or_empty(&self) -> &Self::Value {
        static EMPTY: BTreeMap<String, Quantity> = BTreeMap::new();
        self.as_ref().unwrap_or(&EMPTY)
    }
}

pub fn date(time: Option<&Time>) -> Option<Timestamp> {
    time.map(|time| time.0)
}

/// Parses the amount of a resource in a list of requests, limits or capacities.
pub fn amount_in(list: &BTreeMap<String, Quantity>, resource: &str) -> Option<labkit_api::Quantity> {
    labkit_api::Quantity::parse(&list.get(resource)?.0).ok()
}
