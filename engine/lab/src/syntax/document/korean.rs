//! Korean translations of the schemas' descriptions, and of the nouns in diagnostics.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::text::Text;

/// Korean translations of the schema descriptions. Keys are the English texts, joined to one line.
pub(crate) static KOREAN: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    serde_json::from_str(include_str!("../../schema.ko.json")).expect("schema.ko.json is checked by a test")
});

/// Korean translation of a schema description. `text` must be on one line.
pub fn korean(text: &str) -> Option<&'static str> {
    KOREAN.get(text).map(String::as_str)
}

/// A noun such as `task`, in English and Korean.
pub(crate) fn noun(english: &str) -> Text {
    let korean = match english {
        "answer" => "답",
        "check" => "검사",
        "component" => "컴포넌트",
        "`keys` entry" => "keys 항목",
        "fault" => "장애",
        "load" => "부하",
        "location" => "위치",
        "start time" => "시점",
        "node" => "노드",
        "resource" => "리소스",
        "step" => "단계",
        "task" => "과제",
        "value" => "값",
        "variant" => "변형",
        "verb" => "동사",
        other => other,
    };
    Text::new(english, korean)
}
