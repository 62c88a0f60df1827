//! What the text of a task asks for. A value that the text does not mention is the choice of the solution's author, so
//! no check needs to demand it. Commands and hints are left out: they are a part of the solution. `reading` finds words in
//! the text, `glossary` translates Korean terms, and this file knows with which words a text asks for a field.

mod glossary;
mod reading;

use labkit_api::json::Json;
use labkit_notation::template::{escaped, plain_text};
use serde_json::Value;

use crate::effect::workloads::reference_in;
use crate::effect::{Part, STATED_DEFAULTS, decoded};
pub use reading::{Demands, places_of_word};

/// The words for the numbers from 1, in the languages of the course.
const NUMBERS: [&[&str]; 5] = [
    &["one", "single", "하나", "한 개"],
    &["two", "both", "둘", "두 개"],
    &["three", "셋", "세 개"],
    &["four", "넷", "네 개"],
    &["five", "다섯"],
];

/// Other words with which a text names a field. A field of several words is also found by those.
const TOPICS: [(&str, &[&str]); 11] = [
    ("affinity", &["affinity"]),
    ("capabilities", &["capabilities", "capability"]),
    ("clusterIP", &["headless"]),
    ("livenessProbe", &["liveness"]),
    ("privileged", &["privileged"]),
    ("readinessProbe", &["readiness"]),
    ("runAsNonRoot", &["non-root", "nonroot", "as root"]),
    ("schedule", &["every", "schedule", "마다"]),
    ("suspend", &["suspend", "suspended"]),
    ("tolerations", &["tolerate", "tolerates", "toleration", "tolerations"]),
    ("unschedulable", &["cordon", "drain", "unschedulable"]),
];

/// Words with which a text rules out everything else, and those with which it forbids something.
const RESTRICTIONS: [&str; 6] = ["only", "least privilege", "no other", "no others", "nothing else", "만 "];
const PROHIBITIONS: [&str; 9] =
    ["do not", "don't", "must not", "마세요", "마십시오", "마시오", "말 것", "안 된다", "안 됩니다"];

/// Words with which a text asks to leave the rest of an object alone.
const KEEPING: [&str; 7] = ["keep", "stays", "unchanged", "preserve", "leave", "유지", "그대로"];

/// The beginnings of the words for an edit, and of those for a deletion.
const EDITING: [&str; 11] =
    ["chang", "modif", "edit", "touch", "alter", "updat", "수정", "변경", "바꾸", "고치", "건드"];
const DELETING: [&str; 4] = ["delet", "remov", "삭제", "지우"];

/// Words for the objects besides the one that a task is about.
const OTHERS: [&str; 4] = ["other", "others", "다른", "나머지"];

/// The phrases that make a number a lower bound, or an upper one. `#` stands for the number.
const AT_LEAST: [&str; 8] =
    ["least #", "minimum #", "minimum of #", "# or more", "최소 #", "# 이상", "#개 이상", "no fewer than #"];
const AT_MOST: [&str; 12] = [
    "most #",
    "maximum #",
    "maximum of #",
    "up to #",
    "no more than #",
    "within #",
    "exceed #",
    "# or fewer",
    "# or less",
    "최대 #",
    "# 이하",
    "#개 이하",
];

/// Words with which a text prescribes an order.
pub(crate) const ORDER_WORDS: [&str; 11] =
    ["first", "then", "before", "after", "order", "먼저", "다음", "순서", "전에", "뒤", "후"];

/// Words with which a text asks for the paths below the one that it gives.
const SUBPATHS: [&str; 8] =
    ["prefix", "below", "beneath", "starting with", "start with", "begin with", "other paths", "하위"];

/// The annotation of the default storage class.
pub const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";

/// Values that most texts contain for another reason.
const COMMON_VALUES: [&str; 8] = ["Always", "Exists", "Equal", "HTTP", "In", "TCP", "default", "sleep"];

/// A number up to this one is only taken for a value if the text also names the field.
const SMALL_NUMBER_MAX: u64 = 10;

/// The length of the beginning by which a word of a field is recognized: `parallel` for `parallelism`.
const STEM_LETTERS: usize = 7;

/// A value in a part.
#[derive(Debug, Clone)]
pub struct Leaf<'a> {
    /// A JSON pointer into the part.
    pub pointer: String,
    pub key: &'a str,
    pub value: &'a Value,
}

/// Which values besides the one in the text are right.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Bound {
    Exactly,
    AtLeast,
    AtMost,
}

impl Demands {
    pub fn restrict(&self) -> bool {
        self.mention_any(&RESTRICTIONS) || self.mention_any(&PROHIBITIONS)
    }

    pub fn bound_of(&self, number: &Value) -> Bound {
        let digits = plain_text(number);
        let spellings =
            Vec::from_iter(number.as_u64().into_iter().flat_map(words_for).chain([digits.as_str()]));
        let says = |phrases: &[&str]| {
            let has =
                |phrase: &&str| spellings.iter().any(|number| self.mention(&phrase.replace('#', number)));
            self.has_text() && phrases.iter().any(has)
        };
        match (says(&AT_LEAST), says(&AT_MOST)) {
            (true, false) => Bound::AtLeast,
            (false, true) => Bound::AtMost,
            _ => Bound::Exactly,
        }
    }

    pub fn prescribe_order(&self) -> bool {
        self.mention_any(&ORDER_WORDS)
    }

    /// Whether it matters that a path of an Ingress has this type.
    pub fn give_path_type(&self, path_type: &str) -> bool {
        self.mention(path_type) || (path_type == "Prefix" && self.mention_any(&SUBPATHS))
    }

    /// Whether a sentence says that an object must stay. It may name the object, or forbid changes of its kind without
    /// naming one of `all`.
    pub(crate) fn protect(&self, object: &Value, all: &[Value]) -> bool {
        let kind = object["kind"].text();
        let noun = &kind[kind.rfind(char::is_uppercase).unwrap_or_default()..];
        let nouns = [kind.to_owned(), noun.to_owned(), format!("{noun}s"), format!("{noun}es")];
        self.sentences().any(|sentence| {
            let is_named = sentence.mention(object.name());
            let is_about = |other: &Value| other["kind"] == kind && sentence.mention(other.name());
            let is_about_kind =
                || nouns.iter().any(|noun| sentence.mention(noun)) && !all.iter().any(is_about);
            (sentence.limit_changes() && (is_named || is_about_kind()))
                || (is_named && sentence.mention_near(object.name(), &["remain", "stay", "unchanged"]))
        })
    }

    /// Whether a sentence forbids a change to "the others". It may use any verb, such as "resize".
    pub(crate) fn protect_others(&self) -> bool {
        self.sentences().any(|sentence| {
            sentence.mention_any(&OTHERS)
                && (sentence.mention_any(&PROHIBITIONS) || sentence.mention("leave"))
                && (sentence.forbid_edits() || !sentence.forbid(&DELETING))
        })
    }

    /// Whether the text limits which objects a student may change.
    pub fn limit_changes(&self) -> bool {
        self.forbid_edits() || self.forbid(&DELETING)
    }

    /// Whether a sentence forbids edits of what a word names.
    pub(crate) fn forbid_edits_of(&self, word: &str) -> bool {
        self.sentences().any(|sentence| sentence.forbid_edits() && sentence.mention_near(word, &EDITING))
    }

    fn forbid_edits(&self) -> bool {
        self.forbid(&EDITING)
    }

    fn forbid(&self, verbs: &[&str]) -> bool {
        let mut limits = RESTRICTIONS.iter().chain(&PROHIBITIONS).chain(&["without"]);
        self.has_text() && limits.any(|word| self.mention_near(word, verbs))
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
        // The other volumes count through their mounts.
        if part.key() == "volumes" {
            return self.has_text() && own_storage(part).is_some_and(|source| self.name_field(source));
        }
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
            "limits" => &["limit", "limits", "leak", "leaks"],
            "requests" => &["request", "requests"],
            "data" => return self.restrict() || KEEPING.iter().any(|word| self.mention(word)),
            "ports" => return self.mention("port") && KEEPING.iter().any(|word| self.mention(word)),
            _ => return self.name_field(part.key()),
        };
        self.mention(part.key()) && words.iter().any(|word| self.mention(word))
    }

    /// The values of a part that the text gives.
    pub fn values_in<'a>(&self, part: &Part<'a>) -> Vec<Leaf<'a>> {
        let mut leaves = leaves(part);
        leaves.retain(|leaf| {
            if is_local_name(part, leaf) {
                return leaf.key == "name" && self.call("volume", leaf.value.text());
            }
            !self.has_text() || self.give(part, leaf)
        });
        leaves
    }

    fn give(&self, part: &Part<'_>, leaf: &Leaf<'_>) -> bool {
        let object = &part.change.after;
        match leaf.value {
            Value::String(value) if part.is_encoded() => {
                decoded(value).is_some_and(|value| self.mention(&value) || self.assign(leaf.key, &value))
            }
            value
                if (part.parent() == "data" || part.parent() == "hard")
                    && self.assign(leaf.key, &plain_text(value)) =>
            {
                true
            }
            _ if leaf.key == DEFAULT_CLASS => self.mention("default") || self.mention("기본"),
            // A text calls it "the change cause", or gives a sentence without its key.
            Value::String(value) if part.parent() == "annotations" && value.contains(' ') => {
                self.mention(value)
            }
            value if part.is_in_map() => self.mention(leaf.key) && self.mention(plain_text(value).trim()),
            Value::String(path_type) if leaf.key == "pathType" => self.give_path_type(path_type),
            Value::String(image) if leaf.key == "image" => self.mention(short_name_of_image(image)),
            Value::String(_) if is_command(part) => self.give_command(part.after),
            Value::String(_) if matches!(leaf.key, "schedule" | "clusterIP") => self.name_field(leaf.key),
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

    /// Whether the text says what a thing is called, as in "a volume named `data`".
    pub fn call(&self, thing: &str, name: &str) -> bool {
        let phrases = ["named ", "called ", "name ", "name: ", "name="];
        self.has_text()
            && phrases.iter().any(|phrase| self.mention(format!("{thing} {phrase}{name}").trim_start()))
    }

    pub fn give_port(&self, port: &str) -> bool {
        self.mention_near(port, &["port", &format!(":{port}")])
    }

    /// Whether the text has a command word for word. A program without arguments may be there for another reason.
    pub fn give_command(&self, words: &Value) -> bool {
        let script = script_of(words);
        let is_common = ["", "sh", "bash", "sleep"].contains(&script.trim_start_matches("/bin/"));
        !is_common && (self.code.contains(&script) || self.mention(&script.replace('"', "")))
    }

    /// A small number counts only near a word about its field, such as "pods" for `replicas`.
    pub fn give_number(&self, key: &str, number: u64) -> bool {
        let mut spellings = Vec::from_iter(words_for(number).map(str::to_owned).chain([number.to_string()]));
        let topics = match key {
            "replicas" => ["replica", "pod", "instance", "copies", "scale", "개"].map(str::to_owned).to_vec(),
            "minReplicas" => ["min", "least", "between", "최소"].map(str::to_owned).to_vec(),
            "maxReplicas" => ["max", "most", "between", "최대"].map(str::to_owned).to_vec(),
            "backoffLimit" => ["backoff", "retr", "재시도"].map(str::to_owned).to_vec(),
            _ if key.ends_with("Seconds") => {
                if number.is_multiple_of(60)
                    && self.mention_near(&(number / 60).to_string(), &["minute", "분"])
                {
                    return true;
                }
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

    /// Whether a part is one that tools and habits add, unless the text spells it out.
    fn is_incidental(&self, part: &Part<'_>) -> bool {
        let object = &part.change.after;
        let is_spelled = |words: &[String]| self.has_text() && words.iter().any(|word| self.mention(word));
        let value = plain_text(part.after);
        match (part.parent(), part.key()) {
            ("labels", key)
                if self.has_text() || ["app", "run"].contains(&key) || key.contains("kubernetes.io") =>
            {
                let is_named = self.mention_any(&["label", "labels", "labeled", "labelled"])
                    && self.mention(key)
                    && self.mention(&value)
                    && value != object.name();
                !(is_spelled(&[format!("{key}={value}"), format!("{key}: {value}")])
                    || (self.has_text() && is_named))
            }
            ("containers" | "initContainers", "name") => {
                let image = part.change.after.at_pointer(&part.pointer.replace("/name", "/image"));
                let is_borrowed = value == object.name() || image.text().contains(&value);
                let is_named = self.call("container", &value)
                    || (self.has_text() && !is_borrowed && self.mention_near(&value, &["container"]));
                value == object.name() || !is_named
            }
            _ if is_command(part) => part.after.to_string().contains("sleep") && !self.has_text(),
            ("spec", "replicas" | "type") if is_default(part) => !self.has_text(),
            ("ports", "containerPort") => {
                let is_of_container = |sentence: Demands| {
                    sentence.mention("container")
                        && sentence.give_port(&value)
                        && !sentence.mention("service")
                };
                !self.mention_any(&["containerPort", "container port"])
                    && !self.sentences().any(is_of_container)
            }
            // A text that asks for the type NodePort leaves the number to the cluster.
            ("ports", "nodePort") => !self.mention(&value),
            ("ports", "name") => {
                let names_port = |sentence: Demands| sentence.mention("port") && sentence.call("", &value);
                // A Service often borrows the name of the container's port.
                let is_borrowed =
                    object.at_pointer(&part.pointer.replace("/name", "/targetPort")) == part.after;
                is_borrowed || !self.sentences().any(names_port)
            }
            (_, "imagePullPolicy") => !(self.has_text() && self.name_field(part.key())),
            _ => false,
        }
    }
}

/// `two` and `both` for 2.
pub(crate) fn words_for<'a>(number: u64) -> impl Iterator<Item = &'a str> {
    (1..).zip(NUMBERS).filter(move |(other, _)| number == *other).flat_map(|(_, words)| words).copied()
}

/// `0.5` for `500m`.
fn in_cores(amount: &str) -> Option<String> {
    let millicores: u32 = amount.strip_suffix('m')?.parse().ok()?;
    Some((f64::from(millicores) / 1000.0).to_string())
}

pub fn is_command(part: &Part<'_>) -> bool {
    matches!(part.key(), "command" | "args") && !part.is_in_map()
}

/// Whether a value is a constant of Kubernetes, such as `NoSchedule`.
pub fn is_constant(leaf: &Leaf<'_>) -> bool {
    let value = leaf.value.text();
    let is_camel_case =
        value.starts_with(char::is_uppercase) && value.chars().all(|letter| letter.is_ascii_alphabetic());
    is_camel_case && !matches!(leaf.key, "name" | "key" | "value")
}

/// The words of a command as one line, without the shell that runs it.
pub fn script_of(words: &Value) -> String {
    let words = Vec::from_iter(words.items().iter().map(|word| word.text().trim()));
    match words[..] {
        ["-c", ref script @ ..] => script.join(" "),
        [shell, "-c", ref script @ ..] if shell.ends_with("sh") => script.join(" "),
        _ => words.join(" "),
    }
}

/// The type of a volume that refers to no object, such as `emptyDir`.
pub fn own_storage<'a>(volume: &Part<'a>) -> Option<&'a str> {
    let source = volume.after.entries().into_iter().map(|(key, _)| key).find(|key| *key != "name");
    source.filter(|source| ["emptyDir", "hostPath", "downwardAPI"].contains(source))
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
pub fn is_local_name(part: &Part<'_>, leaf: &Leaf<'_>) -> bool {
    matches!(leaf.key, "apiGroup" | "apiVersion" | "kind")
        || (matches!(part.key(), "volumeMounts" | "volumes") && leaf.pointer == "/name")
}

/// All single values of a part.
pub fn leaves<'a>(part: &Part<'a>) -> Vec<Leaf<'a>> {
    let mut all = places(part);
    all.retain(|leaf| !matches!(leaf.value, Value::Object(_) | Value::Array(_) | Value::Null));
    all
}

/// All mappings and lists of a part, each before those in it.
pub(crate) fn branches<'a>(part: &Part<'a>) -> Vec<Leaf<'a>> {
    let mut all = places(part);
    all.retain(|branch| matches!(branch.value, Value::Object(_) | Value::Array(_)));
    all
}

fn places<'a>(part: &Part<'a>) -> Vec<Leaf<'a>> {
    fn collect<'a>(place: Leaf<'a>, found: &mut Vec<Leaf<'a>>) {
        found.push(place.clone());
        for (key, value) in place.value.entries() {
            collect(Leaf { pointer: format!("{}/{}", place.pointer, escaped(key)), key, value }, found);
        }
        for (index, value) in place.value.items().iter().enumerate() {
            collect(Leaf { pointer: format!("{}/{index}", place.pointer), key: place.key, value }, found);
        }
    }
    let mut found = Vec::new();
    collect(Leaf { pointer: String::new(), key: part.key(), value: part.after }, &mut found);
    found
}
