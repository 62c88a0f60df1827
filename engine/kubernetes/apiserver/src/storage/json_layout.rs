//! Finds the parts of an encoded object that responses add or omit, without decoding it.

use std::ops::Range;

use labkit_api::json_text;

/// Byte positions in compact JSON with the field order of [`super::entry::encode`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct JsonLayout {
    /// Where to insert the resourceVersion: after the names and the uid.
    version: u32,
    /// The value of `labels`; empty if there are none.
    labels: Range<u32>,
    /// `managedFields` and the comma before it.
    managed_fields: Range<u32>,
}

/// Metadata fields that are encoded before the resourceVersion.
const BEFORE_VERSION: [&[u8]; 4] = [b"name", b"generateName", b"namespace", b"uid"];

impl JsonLayout {
    /// Returns `None` if the JSON has another layout or contains a resourceVersion.
    pub fn of(json: &[u8]) -> Option<JsonLayout> {
        let mut cursor = Cursor { json, at: 0 };
        cursor.skip(b"{\"apiVersion\":")?;
        cursor.string()?;
        cursor.skip(b",\"kind\":")?;
        cursor.string()?;
        cursor.skip(b",\"metadata\":{")?;
        let (mut version, mut labels, mut managers) = (0, 0..0, 0..0);
        let mut is_head = true;
        loop {
            let start = cursor.at;
            let name = cursor.string()?;
            cursor.skip(b":")?;
            let value = cursor.last_list().or_else(|| cursor.value())?;
            is_head &= BEFORE_VERSION.contains(&name);
            match name {
                _ if is_head => version = value.end,
                b"resourceVersion" => return None,
                name if BEFORE_VERSION.contains(&name) => return None,
                b"labels" => labels = value,
                b"managedFields" => managers = start.checked_sub(1)?..value.end,
                _ => {}
            }
            match cursor.next()? {
                b',' => {}
                b'}' if version > 0 => break,
                _ => return None,
            }
        }
        let short = |at: usize| u32::try_from(at).ok();
        let range = |range: Range<usize>| Some(short(range.start)?..short(range.end)?);
        Some(JsonLayout {
            version: short(version)?,
            labels: range(labels)?,
            managed_fields: range(managers)?,
        })
    }

    /// Appends the JSON to `into`, with a resourceVersion unless `revision` is 0, and with or without managedFields.
    pub fn write(&self, json: &[u8], revision: i64, managed_fields: bool, into: &mut Vec<u8>) {
        let at = |place: u32| place as usize;
        into.extend_from_slice(&json[..at(self.version)]);
        if revision > 0 {
            into.extend_from_slice(b",\"resourceVersion\":\"");
            json_text::append(into, &revision);
            into.push(b'"');
        }
        if managed_fields || self.managed_fields.is_empty() {
            into.extend_from_slice(&json[at(self.version)..]);
        } else {
            into.extend_from_slice(&json[at(self.version)..at(self.managed_fields.start)]);
            into.extend_from_slice(&json[at(self.managed_fields.end)..]);
        }
    }

    /// The managers as a JSON list.
    pub fn managed_fields<'a>(&self, json: &'a [u8]) -> Option<&'a [u8]> {
        json[self.managed_fields.start as usize..self.managed_fields.end as usize]
            .strip_prefix(b",\"managedFields\":")
    }

    /// The labels as a JSON object; empty if there are none.
    pub fn labels<'a>(&self, json: &'a [u8]) -> &'a [u8] {
        &json[self.labels.start as usize..self.labels.end as usize]
    }
}

/// A position in well-formed JSON. Malformed JSON leads to wrong positions, but never to a panic.
struct Cursor<'a> {
    json: &'a [u8],
    at: usize,
}

impl<'a> Cursor<'a> {
    fn next(&mut self) -> Option<u8> {
        self.at += 1;
        if self.at <= self.json.len() { Some(self.json[self.at - 1]) } else { None }
    }

    fn skip(&mut self, text: &[u8]) -> Option<()> {
        self.json.get(self.at..)?.strip_prefix(text)?;
        self.at += text.len();
        Some(())
    }

    /// Reads a string and returns its raw content, with escapes.
    fn string(&mut self) -> Option<&'a [u8]> {
        self.skip(b"\"")?;
        let start = self.at;
        self.end_of_string()?;
        Some(&self.json[start..self.at - 1])
    }

    /// The loop calls no function, because the first build inlines few of them.
    fn end_of_string(&mut self) -> Option<()> {
        let (json, mut at) = (self.json, self.at);
        while at < json.len() && json[at] != b'"' {
            at += if json[at] == b'\\' { 2 } else { 1 };
        }
        self.at = at + 1;
        if at < json.len() { Some(()) } else { None }
    }

    /// Reads a list without inner brackets at the end of an object, such as `managedFields`, without scanning its strings.
    /// A quote before a letter begins a string, so the bracket in `]},"s` is not part of one.
    fn last_list(&mut self) -> Option<Range<usize>> {
        let (start, rest) = (self.at, self.json.get(self.at..)?.strip_prefix(b"[")?);
        let length = memchr::memchr2(b'[', b']', rest)?;
        let [b']', b'}', b',', b'"', b'a'..=b'z', ..] = rest[length..] else { return None };
        self.at += length + 2;
        Some(start..self.at)
    }

    /// Reads a value and returns its position.
    fn value(&mut self) -> Option<Range<usize>> {
        let start = self.at;
        match self.next()? {
            b'"' => self.end_of_string()?,
            b'{' | b'[' => {
                let mut depth = 1;
                while depth > 0 {
                    match self.next() {
                        // If the string has no end, the next step finds the end of the text.
                        Some(b'"') => _ = self.end_of_string(),
                        Some(b'{' | b'[') => depth += 1,
                        Some(b'}' | b']') => depth -= 1,
                        Some(_) => {}
                        None => return None,
                    }
                }
            }
            b'-' | b'0'..=b'9' | b't' | b'f' | b'n' => {
                while !matches!(self.json.get(self.at)?, b',' | b'}') {
                    self.at += 1;
                }
            }
            _ => return None,
        }
        Some(start..self.at)
    }
}
