//! Writes compact JSON, byte for byte as `serde_json` does. That crate tests a string for escapes one byte at a time,
//! which would be a seventh of the cost of a pod. This serializer tests eight bytes at a time.

use serde::ser::{self, Error as _, Impossible};
use serde::{Deserialize, Serialize};
use serde_json::Error;

/// Returns the JSON of a value. The value must have strings as keys, and no enum variants with data or raw JSON.
pub fn to_vec(value: &(impl Serialize + ?Sized)) -> Vec<u8> {
    const LEN_EXPECTED: usize = 4096;
    let mut json = Vec::with_capacity(LEN_EXPECTED);
    append(&mut json, value);
    json
}

/// Like [`to_vec`], but appends the JSON to a buffer.
pub fn append(json: &mut Vec<u8>, value: &(impl Serialize + ?Sized)) {
    let mut writer = Writer(std::mem::take(json));
    value.serialize(&mut writer).expect("objects are made of JSON values and strings");
    *json = writer.0;
}

/// Parses JSON. `serde_json::from_slice` would check the encoding of each string separately, which is slower.
pub fn parse<'a, T: Deserialize<'a>>(json: &'a [u8]) -> Result<T, Error> {
    serde_json::from_str(str::from_utf8(json).map_err(Error::custom)?)
}

/// Each element and each field is followed by a comma, which the closing bracket replaces.
struct Writer(Vec<u8>);

/// Whether a byte of the word is a control character, a quote or a backslash.
fn has_escape(word: u64) -> bool {
    const ONES: u64 = u64::MAX / 0xff;
    let (quotes, backslashes) = (word ^ (ONES * b'"' as u64), word ^ (ONES * b'\\' as u64));
    // A subtraction sets the highest bit of a byte that is below the subtrahend.
    let below = word.wrapping_sub(ONES * 0x20) | quotes.wrapping_sub(ONES) | backslashes.wrapping_sub(ONES);
    below & !word & (ONES * 0x80) != 0
}

/// The last word overlaps the one before it, so that no single bytes are left.
fn needs_escapes(bytes: &[u8]) -> bool {
    let last = match *bytes {
        [] => return false,
        [.., a, b, c, d, e, f, g, h] => u64::from_le_bytes([a, b, c, d, e, f, g, h]),
        [a, b, c, d, ..] if let [.., e, f, g, h] = *bytes => {
            u64::from(u32::from_le_bytes([a, b, c, d])) << 32 | u64::from(u32::from_le_bytes([e, f, g, h]))
        }
        _ => return next_escape(bytes, 0) < bytes.len(),
    };
    for word in bytes.as_chunks().0 {
        if has_escape(u64::from_le_bytes(*word)) {
            return true;
        }
    }
    has_escape(last)
}

/// Returns the position of the next byte that needs an escape, or else the length.
fn next_escape(bytes: &[u8], mut at: usize) -> usize {
    let mut rest = &bytes[at..];
    while let [a, b, c, d, e, f, g, h, more @ ..] = rest
        && !has_escape(u64::from_le_bytes([*a, *b, *c, *d, *e, *f, *g, *h]))
    {
        (rest, at) = (more, at + 8);
    }
    while at < bytes.len() && !matches!(bytes[at], 0..0x20 | b'"' | b'\\') {
        at += 1;
    }
    at
}

impl Writer {
    fn put(&mut self, byte: u8) {
        self.0.push(byte);
    }

    #[inline(never)]
    fn string(&mut self, text: &str) {
        self.put(b'"');
        if needs_escapes(text.as_bytes()) {
            self.escaped(text.as_bytes())
        } else {
            self.0.extend_from_slice(text.as_bytes())
        }
        self.put(b'"');
    }

    #[cold]
    fn escaped(&mut self, bytes: &[u8]) {
        let mut from = 0;
        loop {
            let at = next_escape(bytes, from);
            self.0.extend_from_slice(&bytes[from..at]);
            if at == bytes.len() {
                return;
            }
            self.put(b'\\');
            match bytes[at] {
                byte @ (b'"' | b'\\') => self.put(byte),
                byte @ (8 | 9 | 10 | 12 | 13) => self.put(b"btn fr"[usize::from(byte) - 8]),
                byte => self.0.extend_from_slice(format!("u{byte:04x}").as_bytes()),
            }
            from = at + 1;
        }
    }

    #[inline(never)]
    fn close(&mut self, bracket: u8) -> Result<(), Error> {
        match &mut self.0[..] {
            [.., last @ b','] => *last = bracket,
            _ => self.put(bracket),
        }
        Ok(())
    }

    fn value(&mut self, value: &(impl Serialize + ?Sized), followed_by: u8) -> Result<(), Error> {
        let written = value.serialize(&mut *self);
        self.put(followed_by);
        written
    }
}

/// Implements methods of the serializer by those of `serde_json`.
macro_rules! delegate {
    ($($method:ident: $type:ty),*) => {$(
        fn $method(self, value: $type) -> Result<(), Error> {
            ser::Serializer::$method(&mut serde_json::Serializer::new(&mut self.0), value)
        }
    )*};
}

/// Implements methods for shapes that no object has.
macro_rules! refuse {
    ($($method:ident($($type:ty),*)),*) => {$(
        fn $method(self, $(_: $type),*) -> Result<Impossible<(), Error>, Error> {
            Err(Error::custom(stringify!($method)))
        }
    )*};
}

impl ser::Serializer for &mut Writer {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Impossible<(), Error>;
    type SerializeTupleVariant = Impossible<(), Error>;
    type SerializeStructVariant = Impossible<(), Error>;

    delegate!(serialize_bool: bool, serialize_char: char, serialize_bytes: &[u8]);
    delegate!(serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64, serialize_f32: f32);
    delegate!(serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64, serialize_f64: f64);
    refuse!(serialize_tuple_struct(&'static str, usize));
    refuse!(serialize_tuple_variant(&'static str, u32, &'static str, usize));
    refuse!(serialize_struct_variant(&'static str, u32, &'static str, usize));

    fn serialize_str(self, text: &str) -> Result<(), Error> {
        self.string(text);
        Ok(())
    }

    fn serialize_unit(self) -> Result<(), Error> {
        self.0.extend_from_slice(b"null");
        Ok(())
    }

    fn serialize_none(self) -> Result<(), Error> {
        self.serialize_unit()
    }

    fn serialize_unit_struct(self, _: &'static str) -> Result<(), Error> {
        self.serialize_unit()
    }

    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> Result<(), Error> {
        self.serialize_str(variant)
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        value: &T,
    ) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        _: &T,
    ) -> Result<(), Error> {
        Err(Error::custom(variant))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Self, Error> {
        self.put(b'[');
        Ok(self)
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Error> {
        self.serialize_seq(None)
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self, Error> {
        self.put(b'{');
        Ok(self)
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Self, Error> {
        self.serialize_map(None)
    }
}

impl ser::SerializeSeq for &mut Writer {
    type Ok = ();
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.value(value, b',')
    }

    fn end(self) -> Result<(), Error> {
        self.close(b']')
    }
}

impl ser::SerializeTuple for &mut Writer {
    type Ok = ();
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.value(value, b',')
    }

    fn end(self) -> Result<(), Error> {
        self.close(b']')
    }
}

impl ser::SerializeMap for &mut Writer {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        self.value(key, b':')
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.value(value, b',')
    }

    fn end(self) -> Result<(), Error> {
        self.close(b'}')
    }
}

impl ser::SerializeStruct for &mut Writer {
    type Ok = ();
    type Error = Error;

    fn serialize_field<T: Serialize + ?Sized>(&mut self, name: &'static str, value: &T) -> Result<(), Error> {
        self.string(name);
        self.put(b':');
        self.value(value, b',')
    }

    fn end(self) -> Result<(), Error> {
        self.close(b'}')
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::Object;

    #[track_caller]
    fn check(value: &impl Serialize) {
        assert_eq!(String::from_utf8(to_vec(value)).unwrap(), serde_json::to_string(value).unwrap());
    }

    #[test]
    fn each_character_at_each_position_is_written_as_by_serde_json() {
        for letter in ('\0'..='\u{17f}').chain(['한', '😀']) {
            for at in 0..20 {
                check(&format!("{}{letter}{}", "a".repeat(at), "é".repeat(10 - at / 2)));
            }
        }
    }

    #[test]
    fn values_and_objects_are_written_as_by_serde_json() {
        check(&json!([[], {}, [[], ","], {",": {}, "": null}, -1, u64::MAX, 0.1, 1e300, true, ""]));
        let pod: Value = serde_json::from_str(include_str!("protobuf/pod.json")).unwrap();
        check(&Object::from_value(pod).unwrap());
        check(&([1, 2], "a"));
    }
}
