//! Korean translations of the nouns in diagnostics.

use crate::text::Text;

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
