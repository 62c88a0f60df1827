//! Regular expressions in Go's syntax: `matches`, `find` and `findAll`. Counterpart: `regex.go` in Kubernetes' library.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use regex::Regex;

use crate::failure::Failure;
use crate::value::Value;

pub(crate) const CACHED_MAX: usize = 128;

type Compiled = Result<Arc<Regex>, String>;

/// Recently used patterns. The result and the cost of an evaluation do not depend on them.
static CACHE: Mutex<BTreeMap<Arc<str>, Compiled>> = Mutex::new(BTreeMap::new());

pub(super) fn call(name: &str, arguments: &[Value]) -> Result<Value, Failure> {
    let [Value::String(text), Value::String(pattern), rest @ ..] = arguments else {
        return Err(Failure::NotInLibrary);
    };
    let legal = || compiled(pattern).map_err(|why| format!("Illegal regex: {why}"));
    let find_all = |count: i64| -> Result<Value, Failure> {
        let (pattern, count) = (legal()?, usize::try_from(count).unwrap_or(usize::MAX));
        Ok(Value::list(pattern.find_iter(text).take(count).map(|found| found.as_str().into()).collect()))
    };
    match (name, rest) {
        ("matches", []) => Ok(Value::Bool(compiled(pattern)?.is_match(text))),
        ("find", []) => Ok(legal()?.find(text).map_or("", |found| found.as_str()).into()),
        ("findAll", []) => find_all(-1),
        ("findAll", [Value::Int(count)]) => find_all(*count),
        _ => Err(Failure::NotInLibrary),
    }
}

fn compiled(pattern: &Arc<str>) -> Compiled {
    if let Some(compiled) = CACHE.lock().get(pattern) {
        return compiled.clone();
    }
    let compiled = labkit_go_regex::compile(pattern).map(Arc::new).map_err(|error| error.to_string());
    let mut cache = CACHE.lock();
    if cache.len() == CACHED_MAX {
        cache.clear();
    }
    cache.insert(pattern.clone(), compiled.clone());
    compiled
}

#[cfg(test)]
mod tests {
    use crate::examples::{fails, holds};

    #[test]
    fn patterns_find_text() {
        holds("'a1b22'.find('[0-9]+') == '1' && 'a'.find('[0-9]') == '' && matches('ab', '^a')");
        holds("'a1b22'.findAll('[0-9]+') == ['1', '22'] && 'a1b22'.findAll('[0-9]', 2) == ['1', '2']");
        fails("'a'.find('(' + '')", "Illegal regex: error parsing regexp: missing closing ): `(`");
        fails(
            "'a'.matches('((a{500}){500}){500}' + '')",
            "error parsing regexp: expression too large: `((a{500}){500}){500}`",
        );
    }

    #[test]
    fn patterns_have_the_syntax_of_go() {
        holds(r"!'é'.matches(r'\w') && 'a-1'.matches(r'^[\w-]{1,253}$') && 'é'.matches(r'^\p{L}$')");
    }
}
