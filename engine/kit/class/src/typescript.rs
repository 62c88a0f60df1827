//! Generates the types of the class's scripts. Only the tests compile this.

use labkit_gradebook::Feedback;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value, json};

use crate::protocol::{
    Acknowledgement, Identity, OwnGrades, Pulse, PulseRequest, Refused, RosterEffect, Wall, Welcome,
};
use crate::staff::calls;

const HEAD: &str = "\
// The messages between a page and the class server, generated from the types in engine/kit/class/src/protocol.
// Do not edit. To update: LABKIT_BLESS=1 cargo test -p labkit-class typescript
";

#[test]
fn the_types_of_the_page_are_up_to_date() {
    let mut requests = SchemaSettings::default().into_generator();
    requests.subschema_for::<PulseRequest>();
    let mut replies = SchemaSettings::default().for_serialize().into_generator();
    replies.subschema_for::<(Refused, Identity, Welcome, Pulse, Acknowledgement, OwnGrades, Feedback)>();
    replies.subschema_for::<(Wall, RosterEffect)>();
    let object = |fields: Map<String, Value>| {
        let required: Vec<&String> = fields.keys().collect();
        json!({"type": "object", "required": required, "properties": fields})
    };
    let mut by_path = Map::new();
    for call in calls() {
        let request = (call.request_schema)(&mut requests);
        let reply = (call.reply_schema)(&mut replies);
        let fields = [("request".to_owned(), request.to_value()), ("reply".to_owned(), reply.to_value())];
        by_path.insert(call.path.to_owned(), object(Map::from_iter(fields)));
    }
    // A type that is also part of a reply has all its fields.
    let mut types = requests.take_definitions(false);
    types.extend(replies.take_definitions(false));
    types.insert("StaffCalls".to_owned(), object(by_path));
    let declarations = labkit_test_host::typescript::declare(&types.into_iter().collect::<Vec<_>>());
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../book/theme/class/protocol.d.ts");
    labkit_test_host::check_golden(file, &format!("{HEAD}\n{declarations}"));
}
