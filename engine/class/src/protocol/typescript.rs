//! Generates the types of the class's scripts. Only the tests compile this.

use schemars::generate::SchemaSettings;

use super::{Acknowledgement, JournalStored, Link, Pulse, PulseRequest, Refused, Wall, Welcome};

const HEAD: &str = "\
// The messages between a page and the class server, generated from the types in engine/class/src/protocol.
// Do not edit. To update: LABKIT_BLESS=1 cargo test -p labkit-class typescript
";

#[test]
fn the_types_of_the_page_are_up_to_date() {
    let mut requests = SchemaSettings::default().into_generator();
    requests.subschema_for::<PulseRequest>();
    let mut replies = SchemaSettings::default().for_serialize().into_generator();
    replies.subschema_for::<(Refused, Welcome, Pulse, Acknowledgement, JournalStored, Wall, Link)>();
    let mut types = Vec::from_iter(requests.take_definitions(false));
    types.extend(replies.take_definitions(false));
    let declarations = labkit_test_host::typescript::declare(&types);
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../book/theme/class/protocol.d.ts");
    labkit_test_host::check_golden(file, &format!("{HEAD}\n{declarations}"));
}
