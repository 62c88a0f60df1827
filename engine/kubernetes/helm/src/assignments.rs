//! The syntax of `--set` and its relatives: `a.b=1,list[0].name=x,names={a,b}`. Counterpart: `pkg/strvals`.

use serde_json::{Value, json};

use crate::error::{Result, error};
use crate::values::with_floats;

/// Helm's limits for the keys of a path and for an index.
const KEYS_MAX: usize = 30;
const INDEX_MAX: usize = 65536;

/// How the text after `=` is read.
#[derive(Clone, Copy)]
pub(crate) enum Reading<'a> {
    /// Integers, booleans and `null` have their types.
    Typed,
    Text,
    Json,
    /// The rest of the line is one string, without escapes.
    Literal,
    /// The text names a file, which this function reads.
    File(&'a dyn Fn(&str) -> Result<String>),
}

/// Applies all assignments of a line.
pub(crate) fn assign(values: &mut Value, line: &str, reading: Reading<'_>) -> Result {
    let mut parser = Parser { rest: line };
    while !parser.rest.is_empty() {
        let place = parser.place(values)?;
        *place = parser.value(reading)?;
    }
    Ok(())
}

struct Parser<'a> {
    rest: &'a str,
}

impl Parser<'_> {
    /// Reads up to and including one of the `stops` that has no backslash before it.
    fn until(&mut self, stops: &[char]) -> (String, Option<char>) {
        let mut text = String::new();
        let mut letters = self.rest.chars();
        let stop = loop {
            match letters.next() {
                Some('\\') => text.extend(letters.next()),
                Some(letter) if !stops.contains(&letter) => text.push(letter),
                stop => break stop,
            }
        };
        self.rest = letters.as_str();
        (text, stop)
    }

    /// Reads a path with its `=`, and creates the maps and lists on the way.
    fn place<'v>(&mut self, mut place: &'v mut Value) -> Result<&'v mut Value> {
        const STOPS: [char; 4] = ['=', '[', ',', '.'];
        let (mut key, mut stop) = self.until(&STOPS);
        place = field(place, &key);
        for _ in 0..KEYS_MAX {
            match stop {
                Some('=') => return Ok(place),
                Some('.') => {
                    (key, stop) = self.until(&STOPS);
                    place = field(place, &key);
                }
                Some('[') => {
                    place = element(place, &self.until(&[']']).0)?;
                    let (unexpected, next) = self.until(&STOPS);
                    if !unexpected.is_empty() {
                        return Err(error!("unexpected data at end of array index: {unexpected:?}"));
                    }
                    stop = next;
                }
                Some(_) => return Err(error!("key {key:?} has no value (cannot end with ,)")),
                None => return Err(error!("key {key:?} has no value")),
            }
        }
        Err(error!("value name nested level is greater than maximum supported nested level of {KEYS_MAX}"))
    }

    fn value(&mut self, reading: Reading<'_>) -> Result<Value> {
        match reading {
            Reading::Literal => return Ok(std::mem::take(&mut self.rest).into()),
            Reading::Json => return self.json(),
            _ => {}
        }
        let Some(list) = self.rest.strip_prefix('{') else { return scalar(self.until(&[',']).0, reading) };
        self.rest = list;
        let mut items = Vec::new();
        loop {
            let (text, stop) = self.until(&[',', '}']);
            items.push(scalar(text, reading)?);
            match stop {
                Some(',') => {}
                Some(_) => break,
                None => return Err(error!("list must terminate with '}}'")),
            }
        }
        self.skip_comma();
        Ok(items.into())
    }

    fn json(&mut self) -> Result<Value> {
        let mut stream = serde_json::Deserializer::from_str(self.rest).into_iter::<Value>();
        let value = stream.next().transpose().map_err(|cause| error!("{cause}"))?;
        self.rest = self.rest[stream.byte_offset()..].trim_start();
        self.skip_comma();
        Ok(with_floats(&value.unwrap_or_default()))
    }

    fn skip_comma(&mut self) {
        self.rest = self.rest.strip_prefix(',').unwrap_or(self.rest);
    }
}

fn field<'v>(map: &'v mut Value, key: &str) -> &'v mut Value {
    if !map.is_object() {
        *map = json!({});
    }
    &mut map[key]
}

fn element<'v>(list: &'v mut Value, index: &str) -> Result<&'v mut Value> {
    let Ok(index) = index.parse::<usize>() else {
        return Err(error!("error parsing index: strconv.Atoi: parsing {index:?}: invalid syntax"));
    };
    if index > INDEX_MAX {
        return Err(error!("index of {index} is greater than maximum supported index of {INDEX_MAX}"));
    }
    let mut items = if let Value::Array(items) = list.take() { items } else { Vec::new() };
    items.resize(items.len().max(index + 1), Value::Null);
    *list = items.into();
    Ok(&mut list[index])
}

fn scalar(text: String, reading: Reading<'_>) -> Result<Value> {
    Ok(match reading {
        Reading::File(read) => read(&text)?.into(),
        Reading::Typed => match text.to_lowercase().as_str() {
            "true" => true.into(),
            "false" => false.into(),
            "null" => Value::Null,
            "0" => 0.into(),
            _ if text.starts_with('0') => text.into(),
            _ => text.parse::<i64>().map_or(text.into(), Value::from),
        },
        _ => text.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(line: &str) -> Result<Value> {
        let mut values = json!({});
        assign(&mut values, line, Reading::Typed).map(|()| values)
    }

    #[test]
    fn paths_lists_and_escapes_are_read() {
        assert_eq!(
            set("a.b=1,a.c=true,d=007,e=1.5"),
            Ok(json!({"a": {"b": 1, "c": true}, "d": "007", "e": "1.5"}))
        );
        assert_eq!(set("a[1].b=x,c={1,y},d="), Ok(json!({"a": [null, {"b": "x"}], "c": [1, "y"], "d": ""})));
        assert_eq!(set(r"a\.b=x\,y=z"), Ok(json!({"a.b": "x,y=z"})));
    }

    #[test]
    fn mistakes_are_named() {
        assert_eq!(set("a=1,b"), Err(error!("key \"b\" has no value")));
        assert!(set("a[99999999]=1").is_err());
        assert!(set(&format!("{}=1", "a.".repeat(100))).is_err());
    }
}
