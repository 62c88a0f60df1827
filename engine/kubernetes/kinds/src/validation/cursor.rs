//! A typed view of an object's JSON, for validators.
//!
//! A [`Field<T>`] is a value, its path, and its type in `k8s_openapi`. Nothing is deserialized. [`fields!`] names every
//! field of a struct, so a field that Kubernetes adds does not compile until a validator handles it:
//!
//! ```text
//! fields!(port: v1::ContainerPort { name, container_port, host_port, protocol; host_ip });
//! container_port.require().port();
//! ```
//!
//! The names before the semicolon become variables, and the compiler reports those that are unused. The fields after it
//! accept any value of their type. [`at!`] selects a single field.
//!
//! Deserializing would copy each object, and could not tell a missing required field from an empty one.
//! CustomResourceDefinitions are validated without this view, because their schemas are recursive.

use std::any::type_name;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::ops::{Deref, RangeBounds};
use std::sync::LazyLock;

use k8s_openapi::apimachinery::pkg::api::resource;
use labkit_api::json::{Fields as _, items_of, string_map};
use labkit_api::protobuf::internal_json;
use labkit_api::validation::inclusive_range_error;
use labkit_api::{Object, Quantity, StatusCause};
use serde_json::{Map, Value};

use super::field::{self, FormattedValue};

/// Binds the fields of a struct to variables. See the module's description.
macro_rules! fields {
    ($field:ident: $type:path { $($name:ident),* $(; $($any:ident),+)? }) => {
        $field.probe(|it| {
            let $type { $($name: _,)* $($($any: _,)+)? } = it;
            it
        });
        $(let $name = $crate::validation::cursor::at!($field.$name);)*
    };
}

/// Selects a field: `at!(deployment.spec.replicas)`.
macro_rules! at {
    ($field:ident $(.$name:ident)+) => {
        $field$(.probe(|it| &it.$name).named({
            use $crate::validation::json_name::JsonName;
            const NAME: &str = JsonName::as_str(&JsonName::of(stringify!($name)));
            NAME
        }))+
    };
}

pub(crate) use {at, fields};

/// Returns upstream's messages for an invalid string, and none for a valid one.
pub(crate) type Rule = fn(&str) -> Vec<String>;

/// Validates an object as a `T`. Its metadata is not part of the view.
pub(crate) fn validate_object<T>(object: &Object, validate: impl FnOnce(Field<T>)) -> Vec<StatusCause> {
    let report = Report::default();
    validate(report.object(object));
    report.errors.take()
}

/// Validates the change of an object. `validate` gets the new object and the old one.
pub(crate) fn validate_change<T>(
    object: &Object,
    old: &Object,
    validate: impl FnOnce(Field<T>, Field<T>),
) -> Vec<StatusCause> {
    validate_object(object, |new| validate(new, new.report.object(old)))
}

/// Validates a part of an object as a `T`.
pub(crate) fn validate_value<T>(
    value: &Value,
    path: &str,
    validate: impl FnOnce(Field<T>),
) -> Vec<StatusCause> {
    let report = Report::default();
    validate(report.field(value, 0, Step::Root(path.to_owned())));
    report.errors.take()
}

/// Returns the warnings that `warn` adds.
pub(crate) fn warnings_of<T>(object: &Object, warn: impl FnOnce(Field<T>)) -> Vec<String> {
    let report = Report::default();
    warn(report.object(object));
    report.warnings.take()
}

#[derive(Default)]
struct Report {
    /// The last step of each path, with the index of the step before it. Paths are formatted only for messages.
    steps: RefCell<Vec<(usize, Step)>>,
    errors: RefCell<Vec<StatusCause>>,
    warnings: RefCell<Vec<String>>,
}

enum Step {
    Root(String),
    Name(&'static str),
    Key(String),
    Index(usize),
}

impl Report {
    fn object<'a, T>(&'a self, object: &'a Object) -> Field<'a, T> {
        let mut root = self.field(&Value::Null, 0, Step::Root(String::new()));
        root.0.fields = Some(&object.rest);
        root
    }

    fn field<'a, T>(&'a self, value: &'a Value, parent: usize, step: Step) -> Field<'a, T> {
        let step = self.add_step(parent, step);
        let place =
            Place { value, fields: value.as_object(), step, type_name: type_name::<T>(), report: self };
        Field(place, PhantomData)
    }

    fn add_step(&self, parent: usize, step: Step) -> usize {
        let mut steps = self.steps.borrow_mut();
        steps.push((parent, step));
        steps.len() - 1
    }

    fn path(&self, step: usize) -> String {
        match &self.steps.borrow()[step] {
            (_, Step::Root(path)) => path.clone(),
            (parent, Step::Name(name)) => match self.path(*parent) {
                root if root.is_empty() => (*name).to_owned(),
                path => format!("{path}.{name}"),
            },
            (parent, Step::Key(key)) => format!("{}[{key}]", self.path(*parent)),
            (parent, Step::Index(index)) => format!("{}[{index}]", self.path(*parent)),
        }
    }
}

/// A value of type `T`, which may be missing. Checks of a value skip a missing one, unless they follow
/// [`Field::or_zero`].
pub(crate) struct Field<'a, T>(Place<'a>, PhantomData<T>);

/// The part of a [`Field`] that does not depend on its type.
#[derive(Clone, Copy)]
pub(crate) struct Place<'a> {
    pub value: &'a Value,
    fields: Option<&'a Map<String, Value>>,
    step: usize,
    type_name: &'static str,
    report: &'a Report,
}

impl<T> Clone for Field<'_, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T> Copy for Field<'_, T> {}

impl<'a, T> Deref for Field<'a, T> {
    type Target = Place<'a>;

    fn deref(&self) -> &Place<'a> {
        &self.0
    }
}

/// A field of type `U` in the struct at a place. `named` returns a `Field<U>` for both `U` and `Option<U>`.
pub(crate) struct Probe<'a, U>(Plain<'a, U>);
pub(crate) struct Plain<'a, U>(Place<'a>, PhantomData<U>);

impl<'a, U> Probe<'a, Option<U>> {
    pub fn named(&self, name: &'static str) -> Field<'a, U> {
        Plain(self.0.0, PhantomData).named(name)
    }
}

impl<'a, U> Plain<'a, U> {
    pub fn named(&self, name: &'static str) -> Field<'a, U> {
        self.0.report.field(self.0.get(name), self.0.step, Step::Name(name))
    }
}

impl<'a, U> Deref for Probe<'a, U> {
    type Target = Plain<'a, U>;

    fn deref(&self) -> &Plain<'a, U> {
        &self.0
    }
}

impl<'a> Place<'a> {
    fn get(&self, name: &str) -> &'a Value {
        self.fields.and_then(|fields| fields.field(name)).unwrap_or(&Value::Null)
    }

    /// A path below this one that the type does not have. Some of upstream's messages name such paths.
    pub fn below(&self, name: &'static str) -> Field<'a, String> {
        self.report.field(&Value::Null, self.step, Step::Name(name))
    }

    /// The entry of a map.
    pub fn key(&self, key: &str) -> Field<'a, String> {
        self.report.field(self.get(key), self.step, Step::Key(key.to_owned()))
    }

    /// The same value as another type that has the same fields.
    pub fn cast<U>(&self) -> Field<'a, U> {
        Field(*self, PhantomData)
    }

    pub fn path(&self) -> String {
        self.report.path(self.step)
    }

    fn is_text(&self) -> bool {
        self.type_name == type_name::<String>()
    }

    pub fn is_set(&self) -> bool {
        !self.value.is_null()
    }

    /// Whether the value is missing, or is the zero value of a string, number, list or map.
    pub fn is_empty(&self) -> bool {
        match self.value {
            Value::Null => true,
            Value::Bool(_) => false,
            Value::Number(number) => number.as_i64() == Some(0),
            Value::String(text) => text.is_empty(),
            Value::Array(items) => items.is_empty(),
            Value::Object(fields) => fields.is_empty(),
        }
    }

    /// The value as upstream's messages show it.
    pub fn shown(&self) -> FormattedValue {
        match (self.value, self.type_name) {
            (Value::Null, _) if self.is_text() => "".into(),
            (Value::Null, "i32" | "i64") => 0.into(),
            (Value::Null, "bool") => false.into(),
            (Value::Array(_) | Value::Object(_), name) => {
                // `…::core::v1::taint::Taint` is the message `core.v1.Taint`.
                let message = match name.trim_end_matches('>').split("::").collect::<Vec<_>>()[..] {
                    [.., group, version, _, name] => format!("{group}.{version}.{name}"),
                    _ => String::new(),
                };
                FormattedValue::literal(internal_json(&message, self.value))
            }
            (scalar, _) => scalar.into(),
        }
    }

    pub fn error_count(&self) -> usize {
        self.report.errors.borrow().len()
    }

    pub fn add(&self, errors: impl IntoIterator<Item = StatusCause>) {
        self.report.errors.borrow_mut().extend(errors);
    }

    fn push(&self, error: StatusCause) {
        self.report.errors.borrow_mut().push(error);
    }

    pub fn warn(&self, detail: &str) {
        self.warn_verbatim(format!("{}: {detail}", self.path()));
    }

    pub fn warn_verbatim(&self, warning: String) {
        self.report.warnings.borrow_mut().push(warning);
    }

    pub fn required(&self, detail: &str) {
        self.required_if(true, detail);
    }

    pub fn required_if(&self, condition: bool, detail: &str) {
        if condition {
            self.push(field::required(self.path(), detail));
        }
    }

    pub fn invalid(&self, detail: &str) {
        self.invalid_if(true, detail);
    }

    pub fn invalid_if(&self, condition: bool, detail: &str) {
        if condition {
            self.push(field::invalid(self.path(), self.shown(), detail));
        }
    }

    /// Reports another value than the field's own.
    pub fn invalid_as(&self, value: impl Into<FormattedValue>, detail: &str) {
        self.push(field::invalid(self.path(), value, detail));
    }

    /// Applies a rule to another string than the field's own, such as the key of a map.
    pub fn check_as(&self, text: &str, rule: Rule) {
        for message in rule(text) {
            self.invalid_as(text, &message);
        }
    }

    pub fn forbidden(&self, detail: &str) {
        self.forbidden_if(true, detail);
    }

    pub fn forbidden_if(&self, condition: bool, detail: &str) {
        if condition {
            self.push(field::forbidden(self.path(), detail));
        }
    }

    pub fn forbidden_if_set(&self, detail: &str) {
        self.forbidden_if(self.is_set(), detail);
    }

    pub fn duplicate_if(&self, condition: bool) {
        if condition {
            self.push(field::duplicate(self.path(), self.shown()));
        }
    }

    pub fn not_found_if(&self, condition: bool) {
        if condition {
            self.push(field::not_found(self.path(), self.shown()));
        }
    }

    pub fn unsupported(&self, supported: &[&str]) {
        self.push(field::not_supported(self.path(), self.shown(), supported));
    }

    pub fn too_long_if_above(&self, bytes: usize, bytes_max: usize) {
        if bytes > bytes_max {
            self.push(field::too_long(self.path(), bytes_max));
        }
    }
}

impl<'a, T> Field<'a, T> {
    /// For the macros. The function is never called.
    pub fn probe<U>(self, _: impl FnOnce(&T) -> &U) -> Probe<'a, U> {
        Probe(Plain(self.0, PhantomData))
    }

    /// Another value at the same path.
    pub fn with_value(self, value: &'a Value) -> Self {
        Field(Place { value, fields: value.as_object(), ..self.0 }, PhantomData)
    }

    /// The same value at the path that upstream reports it with.
    pub fn reported_at(self, place: &Place<'_>) -> Self {
        Field(Place { step: place.step, ..self.0 }, PhantomData)
    }

    pub fn if_set(self, validate: impl FnOnce(Self)) {
        if self.is_set() {
            validate(self);
        }
    }

    /// Reports an empty value. Checks that follow skip it.
    pub fn require(self) -> Self {
        self.require_with("")
    }

    pub fn require_with(self, detail: &str) -> Self {
        self.required_if(self.is_empty(), detail);
        self.nonempty()
    }

    /// Checks that follow skip an empty value.
    pub fn nonempty(self) -> Self {
        if self.is_empty() { self.with_value(&Value::Null) } else { self }
    }

    /// Checks that follow take a missing string or number as `""` or 0, as in Go.
    pub fn or_zero(self) -> Self {
        static EMPTY: Value = Value::String(String::new());
        static ZERO: LazyLock<Value> = LazyLock::new(|| 0.into());
        match self.is_set() {
            true => self,
            false => self.with_value(if self.is_text() { &EMPTY } else { &ZERO }),
        }
    }

    pub fn immutable(self, old: Field<T>) {
        if self.value != old.value && !(self.is_empty() && old.is_empty() && !self.value.is_number()) {
            let is_pointer = !self.is_set() && !self.is_text();
            self.invalid_as(if is_pointer { self.value.into() } else { self.shown() }, "field is immutable");
        }
    }
}

impl<'a> Field<'a, String> {
    pub fn text(self) -> &'a str {
        self.value.as_str().unwrap_or_default()
    }

    pub fn is(self, text: &str) -> bool {
        self.text() == text
    }

    pub fn check(self, rule: Rule) -> Self {
        if self.is_set() {
            self.check_as(self.text(), rule);
        }
        self
    }

    pub fn one_of(self, supported: &[&str]) {
        if self.is_set() && !supported.contains(&self.text()) {
            self.unsupported(supported);
        }
    }

    /// Reports a string that is in `seen`, and adds it.
    pub fn unique(self, seen: &mut BTreeSet<&'a str>) {
        self.duplicate_if(self.is_set() && !seen.insert(self.text()));
    }

    pub fn at_most_bytes(self, bytes_max: usize) -> Self {
        self.too_long_if_above(self.text().len(), bytes_max);
        self
    }
}

impl Field<'_, bool> {
    pub fn is_true(self) -> bool {
        self.value == true
    }

    pub fn is_false(self) -> bool {
        self.value == false
    }
}

pub(crate) trait Integer {}
impl Integer for i32 {}
impl Integer for i64 {}

impl<T: Integer> Field<'_, T> {
    pub fn number(self) -> Option<i64> {
        self.value.as_i64()
    }

    pub fn within(self, range: impl RangeBounds<i64>, detail: &str) {
        self.invalid_if(self.number().is_some_and(|number| !range.contains(&number)), detail);
    }

    pub fn between(self, low: i64, high: i64) {
        if self.number().is_some_and(|number| number < low || number > high) {
            self.invalid(&inclusive_range_error(low, high));
        }
    }

    pub fn nonnegative(self) {
        self.within(0.., "must be greater than or equal to 0");
    }

    pub fn positive(self) {
        self.within(1.., "must be greater than zero");
    }

    pub fn port(self) {
        self.between(1, 65535);
    }
}

impl Field<'_, resource::Quantity> {
    pub fn amount(self) -> Option<Quantity> {
        self.is_set().then(|| Quantity::from_value(self.value).ok())?
    }

    pub fn at_least_zero(self) {
        let is_negative = self.amount().is_some_and(|amount| amount.milli() < 0);
        self.invalid_if(is_negative, "must be greater than or equal to 0");
    }

    pub fn above_zero(self, detail: &str) {
        self.invalid_if(self.amount().is_some_and(|amount| amount.milli() <= 0), detail);
    }
}

impl<'a, T> Field<'a, Vec<T>> {
    pub fn len(self) -> usize {
        items_of(Some(self.value)).len()
    }

    pub fn item(self, index: usize) -> Field<'a, T> {
        self.report.field(self.value.get(index).unwrap_or(&Value::Null), self.step, Step::Index(index))
    }

    pub fn items(self) -> Vec<Field<'a, T>> {
        let mut items = Vec::new();
        for index in 0..self.len() {
            items.push(self.item(index));
        }
        items
    }

    pub fn each(self, mut validate: impl FnMut(Field<'a, T>)) {
        for index in 0..self.len() {
            validate(self.item(index));
        }
    }

    /// Reports a list that is too long. Checks that follow skip its items.
    pub fn at_most(self, items_max: usize) -> Self {
        if self.len() <= items_max {
            return self;
        }
        self.push(field::too_many(self.path(), self.len(), items_max as u64));
        self.with_value(&Value::Null)
    }
}

impl<'a> Field<'a, Vec<String>> {
    pub fn texts(self) -> Vec<&'a str> {
        items_of(Some(self.value)).iter().map(|item| item.as_str().unwrap_or_default()).collect()
    }
}

impl<'a, T> Field<'a, BTreeMap<String, T>> {
    pub fn entry(self, key: &str) -> Field<'a, T> {
        self.report.field(self.get(key), self.step, Step::Key(key.to_owned()))
    }

    /// The entries, sorted by key.
    pub fn entries(self) -> Vec<(&'a str, Field<'a, T>)> {
        let mut keys: Vec<&str> = self.fields.into_iter().flatten().map(|(key, _)| key.as_str()).collect();
        keys.sort_unstable();
        keys.into_iter().map(|key| (key, self.entry(key))).collect()
    }
}

impl Field<'_, BTreeMap<String, String>> {
    pub fn to_map(self) -> BTreeMap<String, String> {
        string_map(Some(self.value))
    }
}

/// Fields of which only one may be set. The first one that is set is validated, and the others are refused.
pub(crate) struct Union {
    refusal: &'static str,
    pub is_set: bool,
}

impl Union {
    pub fn new(refusal: &'static str) -> Union {
        Union { refusal, is_set: false }
    }

    pub fn member<'a, T>(&mut self, field: Field<'a, T>, validate: impl FnOnce(Field<'a, T>)) {
        if field.is_set() {
            if self.is_set {
                field.forbidden(self.refusal)
            } else {
                validate(field)
            }
            self.is_set = true;
        }
    }
}
