//! Functions for strings: CEL's own, and version 2 of cel-go's `ext/strings.go`. Indexes count characters.

use crate::failure::Failure;
use crate::value::Value;

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    use Value::{Bool, Int, List, String};
    let limit = |count: &i64| usize::try_from(*count).unwrap_or(usize::MAX);
    Ok(match (name, arguments) {
        ("contains", [String(text), String(part)]) => Bool(text.contains(&**part)),
        ("startsWith", [String(text), String(part)]) => Bool(text.starts_with(&**part)),
        ("endsWith", [String(text), String(part)]) => Bool(text.ends_with(&**part)),
        ("lowerAscii", [String(text)]) => text.to_ascii_lowercase().into(),
        ("upperAscii", [String(text)]) => text.to_ascii_uppercase().into(),
        ("trim", [String(text)]) => text.trim().into(),
        ("strings.quote", [String(text)]) => quote(text).into(),
        ("charAt", [String(text), Int(index)]) => {
            let rest = &text[offset(text, *index)?..];
            rest[..rest.ceil_char_boundary(1)].into()
        }
        ("substring", [String(text), Int(start)]) => text[offset(text, *start)?..].into(),
        ("substring", [String(_), Int(start), Int(end)]) if start > end => {
            return Err(format!("invalid substring range. start: {start}, end: {end}").into());
        }
        ("substring", [String(text), Int(start), Int(end)]) => {
            text[offset(text, *start)?..offset(text, *end)?].into()
        }
        ("indexOf", [String(text), String(part)]) => index_at(text, text.find(&**part)),
        ("lastIndexOf", [String(text), String(part)]) => index_at(text, text.rfind(&**part)),
        ("indexOf" | "lastIndexOf", [String(_), String(part), Int(from)]) if part.is_empty() => Int(*from),
        ("indexOf" | "lastIndexOf", [String(text), String(_), Int(from)])
            if *from >= text.chars().count() as i64 =>
        {
            Int(-1)
        }
        ("indexOf", [String(text), String(part), Int(from)]) => {
            let start = offset(text, *from)?;
            index_at(text, text[start..].find(&**part).map(|found| start + found))
        }
        ("lastIndexOf", [String(text), String(part), Int(from)]) => {
            let end = text.floor_char_boundary(offset(text, *from)? + part.len());
            index_at(text, text[..end].rfind(&**part))
        }
        ("replace", [String(text), String(old), String(new)]) => text.replace(&**old, new).into(),
        ("replace", [String(text), String(old), String(new), Int(count)]) => {
            text.replacen(&**old, new, limit(count)).into()
        }
        ("split", [String(text), String(separator)]) => split(text, separator, usize::MAX),
        ("split", [String(text), String(separator), Int(count)]) => split(text, separator, limit(count)),
        ("join", [List(list)]) => join(&list.items, "")?,
        ("join", [List(list), String(separator)]) => join(&list.items, separator)?,
        _ => return Err(Failure::NotInLibrary),
    })
}

/// Returns the byte offset of a character, or of the end.
fn offset(text: &str, index: i64) -> Result<usize, Failure> {
    let mut offsets = text.char_indices().map(|(offset, _)| offset).chain([text.len()]);
    let found = usize::try_from(index).ok().and_then(|index| offsets.nth(index));
    found.ok_or_else(|| format!("index out of range: {index}").into())
}

fn index_at(text: &str, offset: Option<usize>) -> Value {
    Value::Int(offset.map_or(-1, |offset| text[..offset].chars().count() as i64))
}

/// An empty separator splits between characters.
fn split(text: &str, separator: &str, count: usize) -> Value {
    if !separator.is_empty() {
        return Value::list(text.splitn(count, separator).map(Value::from).collect());
    }
    let starts: Vec<usize> = text.char_indices().map(|(offset, _)| offset).take(count).collect();
    let ends = starts.iter().copied().skip(1).chain([text.len()]);
    Value::list(starts.iter().zip(ends).map(|(start, end)| text[*start..end].into()).collect())
}

fn join(items: &[Value], separator: &str) -> Result<Value, Failure> {
    let mut texts = Vec::new();
    for item in items {
        let Value::String(text) = item else {
            return Err(format!("join: invalid input: {}", item.to_text()).into());
        };
        texts.push(&**text);
    }
    Ok(texts.join(separator).into())
}

pub(super) fn quote(text: &str) -> String {
    let mut quoted = String::from('"');
    for character in text.chars() {
        match "\x07\x08\x0c\n\r\t\x0b\\\"".find(character) {
            Some(index) => quoted.extend(['\\', char::from(b"abfnrtv\\\""[index])]),
            None => quoted.push(character),
        }
    }
    quoted + "\""
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, gives, holds};

    #[test]
    fn indexes_count_characters() {
        holds("'éab'.charAt(0) == 'é' && 'éab'.charAt(3) == '' && 'éab'.substring(1, 2) == 'a'");
        holds("'éaéa'.indexOf('a') == 1 && 'éaéa'.indexOf('a', 2) == 3 && 'éa'.indexOf('a', 9) == -1");
        holds(
            "'éaéa'.lastIndexOf('a') == 3 && 'éaéa'.lastIndexOf('éa', 1) == 0 && 'éa'.lastIndexOf('') == 2",
        );
        fails("'ab'.charAt(3)", "index out of range: 3");
        fails("'ab'.indexOf('a', -1)", "index out of range: -1");
        fails("'ab'.substring(2, 1)", "invalid substring range. start: 2, end: 1");
    }

    #[test]
    fn strings_are_split_joined_and_changed() {
        holds("'a,b,c'.split(',', 2) == ['a', 'b,c'] && 'a,b'.split(',', 0) == [] && ''.split(',') == ['']");
        holds("'éab'.split('') == ['é', 'a', 'b'] && 'éab'.split('', 2) == ['é', 'ab']");
        gives(
            "[' É a '.trim().upperAscii(), 'aaa'.replace('a', 'b', 2), 'ÉB'.lowerAscii()].join('|')",
            "É A|bba|Éb",
        );
        gives(r#"strings.quote('a"\n\\é')"#, r#""a\"\n\\é""#);
        fails("dyn([1]).join()", "join: invalid input: 1");
    }
}
