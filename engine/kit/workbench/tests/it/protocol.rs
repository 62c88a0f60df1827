//! Tests the parsing of requests.

use labkit_live::protocol::Request;

#[test]
fn an_unknown_verb_or_field_is_rejected() {
    for line in [r#"{"verb":"explode"}"#, r#"{"verb":"check","twice":true}"#] {
        assert!(serde_json::from_str::<Request>(line).is_err(), "{line}");
    }
}
