//! The instructions that a student can read. Anything else in the solution is its author's choice, which a check must not
//! demand. Folded commands and hints are a part of the solution.

use labkit_api::json::Json;
use labkit_course::page::{Page, Reader, by_task, up_to_next_section};
use serde_json::{Value, json};

use crate::actions::{is_generator, manifests};
use crate::demands::{places_of_word, words_for};
use crate::subject::Subject;

pub(super) struct Instructions {
    /// The task's section in all languages, and its titles, in lower case.
    task: String,
    /// The whole README, the titles, the cluster and its setup, and the steps and answers that refer to manifests.
    lab: String,
    /// The objects before the task, as JSON.
    objects: String,
}

impl Instructions {
    pub fn of(subject: &Subject<'_>) -> Instructions {
        let titles = Vec::from_iter(subject.task.checks.iter().map(|check| &check.title));
        let mut task = json!([subject.task.title, titles]).to_string();
        let setup = Vec::from_iter(subject.lab.lab.setup_steps());
        let commands = subject.steps_where(|step| manifests(step).is_empty() && !is_generator(step));
        let mut lab =
            json!([task, subject.lab.lab.cluster, setup, commands, subject.lab.solution.answers]).to_string();
        for readme in subject.lab.readme.values() {
            let blocks = Page::parse(readme).blocks_for(Reader::Terminal { commands: false });
            lab.extend(blocks.iter().map(|block| &*block.source));
            for (_, part) in by_task(&blocks).filter(|(id, _)| *id == Some(subject.task.id.as_str())) {
                task.extend(up_to_next_section(&part[1..]).iter().map(|block| &*block.source));
            }
        }
        Instructions { task: task.to_lowercase(), lab, objects: without_managers(&subject.skipped.inventory) }
    }

    /// Whether the task's text has one of these words. A Korean word may have a particle.
    pub fn mention(&self, words: &[&str]) -> bool {
        words.iter().any(|word| !places_of_word(&self.task, word).is_empty())
    }

    pub fn give_number(&self, number: u64) -> bool {
        let digits = number.to_string();
        self.mention(&Vec::from_iter(words_for(number).chain([digits.as_str()])))
    }

    pub fn give_name(&self, name: &str) -> bool {
        self.lab.contains(name) || self.objects.contains(&format!("\"{name}\""))
    }

    pub fn give_label(&self, key: &str, value: &str) -> bool {
        let spellings = match key {
            // kubectl derives these two from the name. Both words also occur in most texts.
            "app" | "run" => vec![
                format!("{key}={value}"),
                format!("{key}: {value}"),
                format!("\"{key}\":\"{value}\""),
                format!("`{key}`"),
                format!("create deployment {value}"),
                format!("kubectl run {value}"),
            ],
            _ if key.contains('/') => return true,
            _ => vec![key.to_owned()],
        };
        spellings.iter().any(|own| self.lab.contains(own.as_str()) || self.objects.contains(own.as_str()))
    }
}

fn without_managers(objects: &[Value]) -> String {
    let mut objects = objects.to_vec();
    objects.iter_mut().for_each(|object| drop(object["metadata"].remove("managedFields")));
    json!(objects).to_string()
}
