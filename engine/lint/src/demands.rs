//! What the text of a task asks for. A value that the text does not mention is the choice of the solution's author, so
//! no check needs to demand it. Commands and hints are left out: they are a part of the solution.

use labkit_api::json::Json;
use labkit_lab::files::load::LabFolder;
use labkit_lab::files::page::{Block, Kind, Page, Reader, by_task, up_to_next_section};
use labkit_syntax::template::{escaped, plain_text};
use serde_json::Value;

use crate::effect::workloads::reference_in;
use crate::effect::{Part, STATED_DEFAULTS, decoded};

/// The words for the numbers from 1, in the languages of the course.
pub(crate) const NUMBERS: [&[&str]; 5] = [
    &["one", "single", "하나", "한 개"],
    &["two", "both", "둘", "두 개"],
    &["three", "셋", "세 개"],
    &["four", "넷", "네 개"],
    &["five", "다섯"],
];

/// Other words with which a text names a field. A field of several words is also found by those.
const TOPICS: [(&str, &[&str]); 10] = [
    ("affinity", &["affinity", "어피니티"]),
    ("capabilities", &["capabilities", "capability"]),
    ("livenessProbe", &["liveness"]),
    ("privileged", &["privileged"]),
    ("readinessProbe", &["readiness"]),
    ("runAsNonRoot", &["non-root", "nonroot", "as root"]),
    ("schedule", &["every", "schedule", "마다"]),
    ("suspend", &["suspend", "suspended"]),
    ("tolerations", &["tolerate", "tolerates", "toleration", "tolerations", "톨러레이션"]),
    ("unschedulable", &["cordon", "drain", "unschedulable"]),
];

/// Words with which a text rules out everything else.
const RESTRICTIONS: [&str; 10] = [
    "only",
    "least privilege",
    "no other",
    "no others",
    "nothing else",
    "do not",
    "don't",
    "must not",
    "만 ",
    "마세요",
];

/// Words with which a text asks to leave the rest of an object alone.
const KEEPING: [&str; 6] = ["keep", "unchanged", "preserve", "leave", "유지", "그대로"];

/// Values that most texts contain for another reason.
const COMMON_VALUES: [&str; 8] = ["Always", "Exists", "Equal", "HTTP", "In", "TCP", "default", "sleep"];

/// A number up to this one is only taken for a value if the text also names the field.
const SMALL_NUMBER_MAX: u64 = 10;

/// Maximum distance between two words that belong together.
const NEAR_WORDS: usize = 4;

/// The length of the beginning by which a word of a field is recognized: `parallel` for `parallelism`.
const STEM_LETTERS: usize = 7;

#[derive(Debug, Clone, Default)]
pub struct Demands {
    /// In lower case. Without a text, the task asks for everything that its solution does on purpose.
    text: Option<String>,
    /// The code blocks, which count only for the command of a container.
    code: String,
}

/// A single value in a part.
#[derive(Debug, Clone)]
pub struct Leaf<'a> {
    /// A JSON pointer into the part.
    pub pointer: String,
    pub key: &'a str,
    pub value: &'a Value,
}

impl Demands {
    /// `markdown` is the text of one task.
    pub fn of_text(markdown: &str) -> Demands {
        Demands::of_blocks(&Page::parse(markdown).blocks)
    }

    fn of_blocks(blocks: &[Block<'_>]) -> Demands {
        let is_given = |line: &&str| !line.contains("kubectl ");
        let code = blocks
            .iter()
            .filter(|block| matches!(block.kind, Kind::Code { .. }))
            .flat_map(|block| block.source.lines());
        Demands { text: Some(prose(blocks)), code: code.filter(is_given).collect() }
    }

    pub(crate) fn of_task(lab: &LabFolder, id: &str) -> Demands {
        let mut own = Vec::new();
        for readme in lab.readme.values() {
            let blocks = Page::parse(readme).blocks_for(Reader::Terminal { commands: false });
            for (_, part) in by_task(&blocks).filter(|(task, _)| *task == Some(id)) {
                own.extend_from_slice(up_to_next_section(&part[1..]));
            }
        }
        Demands::of_blocks(&own)
    }

    pub fn has_text(&self) -> bool {
        self.text.is_some()
    }

    /// Whether the text has this word. A Korean word may have a particle.
    pub fn mention(&self, word: &str) -> bool {
        !self.has_text() || self.places_of(word).next().is_some()
    }

    fn places_of(&self, word: &str) -> impl Iterator<Item = usize> {
        let (text, word) = (self.text.as_deref().unwrap_or_default(), word.to_lowercase());
        let continues = |rest: &mut dyn Iterator<Item = char>| match rest.next() {
            Some('-' | '_' | '.') => rest.next().is_some_and(|letter| letter.is_ascii_alphanumeric()),
            letter => letter.is_some_and(|letter| letter.is_ascii_alphanumeric()),
        };
        let is_whole = |start: usize| {
            !continues(&mut text[..start].chars().rev())
                && !continues(&mut text[start + word.len()..].chars())
        };
        let places = text.match_indices(&word).map(|(start, _)| start);
        Vec::from_iter(places.filter(|start| !word.is_empty() && (!word.is_ascii() || is_whole(*start))))
            .into_iter()
    }

    pub fn restrict(&self) -> bool {
        self.has_text() && RESTRICTIONS.iter().any(|word| self.mention(word))
    }

    /// Whether the text names a field, as `readinessProbe`, as "readiness probe", or in other words.
    pub fn name_field(&self, key: &str) -> bool {
        let Some(text) = &self.text else { return true };
        let mut synonyms = TOPICS.iter().filter(|(field, _)| *field == key).flat_map(|(_, words)| *words);
        let has_words = key.contains(char::is_uppercase);
        let squashed = || text.replace([' ', '-', '\n'], "");
        synonyms.any(|word| self.mention(word))
            || (has_words && squashed().contains(key.to_lowercase().trim_end_matches('s')))
    }

    pub fn ask_for(&self, part: &Part<'_>) -> bool {
        let reference = reference_in(&part.change.after, part.after);
        !self.is_incidental(part)
            && (!self.values_in(part).is_empty()
                || (!part.is_in_map() && self.name_field(part.key()))
                || (part.is_in_map() && self.mention(part.key()))
                || reference.is_some_and(|reference| self.mention(reference.name)))
    }

    /// Whether the text names one of the [safeguards](crate::effect::Change::safeguards), which must then stay.
    pub fn keep(&self, part: &Part<'_>) -> bool {
        let words: &[&str] = match part.parent() {
            _ if !self.has_text() => return false,
            "limits" => &["limit", "limits", "leak", "leaks", "제한"],
            "requests" => &["request", "requests"],
            "data" => return self.restrict() || KEEPING.iter().any(|word| self.mention(word)),
            _ => return self.name_field(part.key()),
        };
        self.mention(part.key()) && words.iter().any(|word| self.mention(word))
    }

    /// The values of a part that the text gives.
    pub fn values_in<'a>(&self, part: &Part<'a>) -> Vec<Leaf<'a>> {
        let mut leaves = leaves(part);
        leaves.retain(|leaf| !is_local_name(part, leaf) && (!self.has_text() || self.give(part, leaf)));
        leaves
    }

    fn give(&self, part: &Part<'_>, leaf: &Leaf<'_>) -> bool {
        let object = &part.change.after;
        match leaf.value {
            Value::String(value) if part.is_encoded() => {
                decoded(value).is_some_and(|value| self.mention(&value))
            }
            value if part.is_in_map() => self.mention(leaf.key) && self.mention(plain_text(value).trim()),
            Value::String(image) if leaf.key == "image" => self.mention(short_name_of_image(image)),
            Value::String(script) if is_command(part) => {
                let is_whole_command =
                    part.after.items().len() == 1 && !["sh", "bash", "sleep"].contains(&script.as_str());
                (script.contains(' ') || is_whole_command)
                    && (self.code.contains(script.trim()) || self.mention(&script.trim().replace('"', "")))
            }
            Value::String(_) if leaf.key == "schedule" => self.name_field(leaf.key),
            Value::String(value) if leaf.key == "value" => self.mention(value),
            Value::String(amount)
                if leaf.key == "cpu"
                    && let Some(cores) = in_cores(amount) =>
            {
                self.mention(amount) || self.mention(&cores)
            }
            Value::String(value) => {
                let is_common = COMMON_VALUES.contains(&value.as_str())
                    || (value.len() < 3 && !value.contains(char::is_numeric));
                let is_own_name = [object.name(), object.namespace()].contains(&value.as_str());
                !is_common && !is_own_name && self.mention(value)
            }
            Value::Number(number) => number.as_u64().is_some_and(|number| self.give_number(leaf.key, number)),
            _ => self.name_field(leaf.key),
        }
    }

    /// A small number counts only near a word about its field, such as "pods" for `replicas`.
    fn give_number(&self, key: &str, number: u64) -> bool {
        let words = (1_u64..).zip(NUMBERS).filter(|(own, _)| *own == number).flat_map(|(_, words)| words);
        let mut spellings = Vec::from_iter(words.map(|word| (*word).to_owned()).chain([number.to_string()]));
        let topics = match key {
            "replicas" => ["replica", "pod", "instance", "copies", "scale", "개"].map(str::to_owned).to_vec(),
            "minReplicas" => ["min", "least", "between", "최소"].map(str::to_owned).to_vec(),
            "maxReplicas" => ["max", "most", "between", "최대"].map(str::to_owned).to_vec(),
            "backoffLimit" => ["backoff", "retr", "재시도"].map(str::to_owned).to_vec(),
            _ if key.ends_with("Seconds") => {
                spellings.push(format!("{number}s"));
                vec!["second".to_owned(), "초".to_owned(), format!("{number}s")]
            }
            _ => key
                .split(char::is_uppercase)
                .map(|word| word.chars().take(STEM_LETTERS).collect())
                .filter(|stem: &String| stem.len() > 3)
                .collect(),
        };
        spellings.iter().any(|word| {
            if number > SMALL_NUMBER_MAX { self.mention(word) } else { self.mention_near(word, &topics) }
        })
    }

    /// Whether a word has one of the others, or a word that contains one, a few words away in its sentence.
    pub fn mention_near(&self, word: &str, others: &[impl AsRef<str>]) -> bool {
        let Some(text) = &self.text else { return true };
        self.places_of(word).any(|place| {
            let before =
                text[..place].rsplit(". ").next().unwrap_or_default().split(' ').rev().take(NEAR_WORDS + 1);
            let after = text[place..].split(". ").next().unwrap_or_default().split(' ').take(NEAR_WORDS + 1);
            before.chain(after).any(|near| others.iter().any(|other| near.contains(other.as_ref())))
        })
    }

    /// Whether a part is one that tools and habits add, unless the text spells it out.
    fn is_incidental(&self, part: &Part<'_>) -> bool {
        let object = &part.change.after;
        let is_spelled = |words: &[String]| self.has_text() && words.iter().any(|word| self.mention(word));
        let value = plain_text(part.after);
        match (part.parent(), part.key()) {
            ("labels", key)
                if self.has_text() || ["app", "run"].contains(&key) || key.contains("kubernetes.io") =>
            {
                let is_named = self.mention("label")
                    && self.mention(key)
                    && self.mention(&value)
                    && value != object.name();
                !(is_spelled(&[format!("{key}={value}"), format!("{key}: {value}")])
                    || (self.has_text() && is_named))
            }
            ("containers" | "initContainers", "name") => {
                let phrases = ["container named", "container called", "container name", "container"];
                value == object.name() || !is_spelled(&phrases.map(|phrase| format!("{phrase} {value}")))
            }
            _ if is_command(part) => part.after.to_string().contains("sleep") && !self.has_text(),
            ("spec", "replicas" | "type") if is_default(part) => !self.has_text(),
            ("ports", "containerPort") => {
                !is_spelled(&["containerPort".to_owned(), "container port".to_owned()])
            }
            ("ports", "name") | (_, "volumes" | "imagePullPolicy") => {
                !(self.has_text() && self.name_field(part.key()))
            }
            _ => false,
        }
    }
}

/// `0.5` for `500m`.
fn in_cores(amount: &str) -> Option<String> {
    let millicores: u32 = amount.strip_suffix('m')?.parse().ok()?;
    Some((f64::from(millicores) / 1000.0).to_string())
}

pub fn is_command(part: &Part<'_>) -> bool {
    matches!(part.key(), "command" | "args") && !part.is_in_map()
}

/// Whether a new object has one of the defaults that a [`Change`](crate::effect::Change) keeps.
pub fn is_default(part: &Part<'_>) -> bool {
    part.change.is_creation()
        && STATED_DEFAULTS
            .iter()
            .any(|(pointer, value)| part.pointer == *pointer && plain_text(part.after) == *value)
}

/// `nginx` for `docker.io/library/nginx:1.27`.
pub fn short_name_of_image(image: &str) -> &str {
    image.rsplit('/').next().and_then(|name| name.split([':', '@']).next()).unwrap_or(image)
}

/// Whether a value only connects the fields of one object, or repeats what its place says.
fn is_local_name(part: &Part<'_>, leaf: &Leaf<'_>) -> bool {
    matches!(leaf.key, "apiGroup" | "apiVersion" | "kind")
        || (part.key() == "volumeMounts" && leaf.key == "name")
}

/// All single values of a part.
pub fn leaves<'a>(part: &Part<'a>) -> Vec<Leaf<'a>> {
    fn collect<'a>(leaf: Leaf<'a>, found: &mut Vec<Leaf<'a>>) {
        for (key, value) in leaf.value.entries() {
            collect(Leaf { pointer: format!("{}/{}", leaf.pointer, escaped(key)), key, value }, found);
        }
        for (index, value) in leaf.value.items().iter().enumerate() {
            collect(Leaf { pointer: format!("{}/{index}", leaf.pointer), key: leaf.key, value }, found);
        }
        if !matches!(leaf.value, Value::Object(_) | Value::Array(_) | Value::Null) {
            found.push(leaf);
        }
    }
    let mut found = Vec::new();
    collect(Leaf { pointer: String::new(), key: part.key(), value: part.after }, &mut found);
    found
}

/// The text in lower case, without code blocks, emphasis, quotes, and the numbers of lists.
fn prose(blocks: &[Block<'_>]) -> String {
    let is_prose = |block: &&Block<'_>| {
        matches!(block.kind, Kind::Prose | Kind::Quote | Kind::Table(_) | Kind::Heading { .. })
    };
    let mut text = String::new();
    for line in blocks.iter().filter(is_prose).flat_map(|block| block.source.lines()) {
        let line = line.trim();
        let item = line.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok());
        text += &item.map_or(line, |(_, item)| item).replace(['`', '"'], "").replace("**", "").to_lowercase();
        text.push(' ');
    }
    text
}
