//! Functions for maps. `set`, `unset` and the merges change their first argument.

use labkit_kubectl::formats::go_template::{Data, Map};

use super::Parameter::{Any, Dict, Text, Unread, UnreadDict};
use super::{Arguments, Function, Outcome, function, text_list, variadic};

pub(super) const FUNCTIONS: &[Function] = &[
    variadic("dict", &[Unread], dict),
    function("get", &[UnreadDict, Text], |given| {
        Ok(given.map(0).get(&given.text(1)).unwrap_or(Data::text("")))
    }),
    function("hasKey", &[UnreadDict, Text], |given| {
        Ok(Data::Bool(given.map(0).get(&given.text(1)).is_some()))
    }),
    function("set", &[UnreadDict, Text, Unread], |given| {
        let map = given.map(0);
        map.insert(given.text(1), given.get(2).clone());
        Ok(Data::Map(map))
    }),
    function("unset", &[UnreadDict, Text], |given| {
        let map = given.map(0);
        map.remove(&given.text(1));
        Ok(Data::Map(map))
    }),
    variadic("keys", &[Dict], |given| {
        Ok(text_list((0..given.from(0).len()).flat_map(|at| given.map(at).entries()).map(|(key, _)| key)))
    }),
    function("values", &[Dict], |given| {
        Ok(Data::List(given.map(0).entries().into_iter().map(|(_, value)| value).collect()))
    }),
    variadic("pluck", &[Text, Dict], |given| {
        let key = given.text(0);
        Ok(Data::List((1..given.from(0).len()).filter_map(|at| given.map(at).get(&key)).collect()))
    }),
    variadic("pick", &[Dict, Text], |given| select(given, true)),
    variadic("omit", &[Dict, Text], |given| select(given, false)),
    variadic("dig", &[Any], dig),
    function("deepCopy", &[Any], |given| Ok(deep_copy(given.get(0)))),
    variadic("merge", &[Dict, Dict], |given| merge_all(given, Winner::First)),
    variadic("mergeOverwrite", &[Dict, Dict], |given| merge_all(given, Winner::Last)),
];

/// Which value a merge keeps if both maps have one.
#[derive(Clone, Copy, PartialEq)]
enum Winner {
    /// The first that is not empty.
    First,
    Last,
}

fn dict(given: Arguments<'_>) -> Outcome {
    let map = Map::default();
    for pair in given.from(0).chunks(2) {
        if matches!(pair[0], Data::List(_) | Data::Map(_)) {
            return Err(super::missing("dict with a list or a map as a key"));
        }
        map.insert(pair[0].to_string(), pair.get(1).cloned().unwrap_or(Data::text("")));
    }
    Ok(Data::Map(map))
}

/// Returns the entries whose keys are, or are not, among the arguments.
fn select(given: Arguments<'_>, is_named: bool) -> Outcome {
    let keys: Vec<String> = given.from(1).iter().map(Data::to_string).collect();
    Ok(Data::Map(
        given.map(0).entries().into_iter().filter(|(key, _)| keys.contains(key) == is_named).collect(),
    ))
}

/// `dig KEY... DEFAULT MAP`
fn dig(given: Arguments<'_>) -> Outcome {
    let [keys @ .., default, map] = given.from(0) else {
        return Err("dig needs at least three arguments".to_owned());
    };
    let mut value = map.clone();
    for key in keys {
        let Data::Map(map) = &value else {
            return Err(format!("interface conversion: interface {{}} is {}, not a map", value.type_name()));
        };
        match map.get(&key.to_string()) {
            Some(found) => value = found,
            None => return Ok(default.clone()),
        }
    }
    Ok(value)
}

fn deep_copy(value: &Data) -> Data {
    match value {
        Data::List(items) => Data::List(items.iter().map(deep_copy).collect()),
        // A struct keeps its methods, and no template changes one.
        Data::Map(map) if value.type_name().starts_with("map[") => {
            Data::Map(map.entries().into_iter().map(|(key, field)| (key, deep_copy(&field))).collect())
        }
        _ => value.clone(),
    }
}

fn merge_all(given: Arguments<'_>, winner: Winner) -> Outcome {
    let target = given.map(0);
    // The copies cannot change during the merge, even if a source contains the target.
    let sources: Vec<Data> = given.from(1).iter().map(deep_copy).collect();
    for source in &sources {
        if let Data::Map(source) = source {
            merge(&target, source, winner);
        }
    }
    Ok(Data::Map(target))
}

fn merge(target: &Map, source: &Map, winner: Winner) {
    for (key, value) in source.entries() {
        match (target.get(&key), &value) {
            (Some(Data::Map(inner)), Data::Map(more)) => merge(&inner, more, winner),
            (Some(present), _) if winner == Winner::First && present.is_true() => {}
            (_, Data::Nil) if winner == Winner::First => {}
            _ => target.insert(key, value),
        }
    }
}
