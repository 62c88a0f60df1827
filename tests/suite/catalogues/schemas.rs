//! The messages of the schemas: their descriptions, and the nouns of `x-one-of-fields`.

use labkit_text::{Language, Message, Text};
use serde_json::Value;

use super::Messages;

pub(super) fn extract(messages: &mut Messages) {
    labkit_course::schema::schemas().values().for_each(|schema| walk(schema, messages));
    // The loader's errors also describe the verbs that the published schema leaves out.
    walk(&labkit_course::schema::lab(), messages);
}

fn walk(schema: &Value, messages: &mut Messages) {
    for text in
        [&schema["description"], &schema["x-one-of-fields"]["what"]].into_iter().filter_map(Value::as_str)
    {
        messages.add(Message::new(&text.split_whitespace().collect::<Vec<_>>().join(" ")));
    }
    match schema {
        Value::Array(items) => items.iter().for_each(|item| walk(item, messages)),
        Value::Object(fields) => fields.values().for_each(|field| walk(field, messages)),
        _ => {}
    }
}

#[test]
fn translated_descriptions_keep_their_code() {
    let code = |text: &str| {
        text.split('`').skip(1).step_by(2).map(str::to_owned).collect::<std::collections::BTreeSet<_>>()
    };
    let mut messages = Messages::default();
    extract(&mut messages);
    for Message { id, .. } in messages.iter() {
        for language in Language::built_in() {
            assert_eq!(code(Text::translated(id).for_language(language)), code(id), "{language}: {id}");
        }
    }
}
