//! Translates the topics of drills. Counterpart in a page: `book/theme/lab/drill-topics.js`.

use labkit_text::{Text, text};

/// In English, and for a course's own topics, the title is the name that `--topic` takes.
pub fn topic_title(topic: &str) -> Text {
    match topic {
        "control-plane" => text!("control-plane", context = "topic of drills"),
        "network" => text!("network", context = "topic of drills"),
        "nodes" => text!("nodes", context = "topic of drills"),
        "scheduling" => text!("scheduling", context = "topic of drills"),
        "security" => text!("security", context = "topic of drills"),
        "storage" => text!("storage", context = "topic of drills"),
        "workloads" => text!("workloads", context = "topic of drills"),
        _ => Text::plain(topic),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_built_in_topics_are_translated() {
        let korean = "ko".parse().unwrap();
        assert_eq!(topic_title("network").en, "network");
        assert_eq!(topic_title("network").for_language(korean), "네트워크");
        assert_eq!(topic_title("doors").for_language(korean), "doors");
    }
}
