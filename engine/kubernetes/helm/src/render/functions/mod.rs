//! The functions that Helm adds to Go's templates, most of them from the library Sprig.
//!
//! - `text`, `patterns`, `numbers`, `lists`, `maps`, `encodings`, `logic`, `files`: tables of pure functions.
//! - This file checks arguments, and has the functions that depend on the run, such as `include`.

mod encodings;
mod files;
mod lists;
mod logic;
mod maps;
mod numbers;
mod patterns;
mod text;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use labkit_gaps::Gap;
use labkit_kubectl::formats::go_template::{Data, Library, Map, Run, Templates};
use sha2::{Digest, Sha256};

use self::Parameter::{Int, Text, Unread};
pub(crate) use self::patterns::glob;
use super::{LIMITS, Target};

/// The functions that only the real Helm has. A chart can name them, and fails if it calls one.
const MISSING: &str = "abbrev abbrevboth addf add1f adler32sum ago b32dec b32enc bcrypt biggest buildCustomCert call \
    camelcase chunk date dateInZone dateModify date_in_zone date_modify decryptAES derivePassword divf duration \
    durationRound encryptAES fromToml genCA genCAWithKey genPrivateKey genSelfSignedCert genSelfSignedCertWithKey \
    genSignedCert genSignedCertWithKey getHostByName hello html htmlDate htmlDateInZone htpasswd initials js kebabcase \
    maxf minf mulf mustChunk mustDateModify must_date_modify mustToDate mustToToml now osBase osClean osDir osExt osIsAbs \
    clean isAbs randAscii randBytes randInt semver seq sha1sum sha512sum shuffle snakecase splitn subf swapcase toDate \
    toDecimal toToml toYamlPretty trimall typeIsLike unixEpoch untitle urlJoin urlParse urlquery uuidv4 wrap wrapWith \
    Files.GetBytes";

type Outcome = Result<Data, String>;

/// What a function accepts in one position.
#[derive(Clone, Copy)]
enum Parameter {
    Text,
    Int,
    Bool,
    List,
    Dict,
    Any,
    /// A map whose values the function does not look into, so that their size does not count.
    UnreadDict,
    Unread,
}

#[derive(Clone, Copy)]
struct Function {
    name: &'static str,
    parameters: &'static [Parameter],
    /// Whether the last parameter can occur any number of times.
    is_variadic: bool,
    body: Body,
}

#[derive(Clone, Copy)]
enum Body {
    Pure(fn(Arguments<'_>) -> Outcome),
    OfRun(fn(&Functions, Arguments<'_>, &mut Run<'_>) -> Outcome),
}

const fn function(
    name: &'static str,
    parameters: &'static [Parameter],
    body: fn(Arguments<'_>) -> Outcome,
) -> Function {
    Function { name, parameters, is_variadic: false, body: Body::Pure(body) }
}

const fn variadic(
    name: &'static str,
    parameters: &'static [Parameter],
    body: fn(Arguments<'_>) -> Outcome,
) -> Function {
    Function { is_variadic: true, ..function(name, parameters, body) }
}

const fn of_run(
    name: &'static str,
    parameters: &'static [Parameter],
    body: fn(&Functions, Arguments<'_>, &mut Run<'_>) -> Outcome,
) -> Function {
    Function { name, parameters, is_variadic: false, body: Body::OfRun(body) }
}

/// Arguments that match the parameters of their function.
#[derive(Clone, Copy)]
struct Arguments<'a>(&'a [Data]);

impl<'a> Arguments<'a> {
    fn get(self, at: usize) -> &'a Data {
        &self.0[at]
    }

    fn from(self, at: usize) -> &'a [Data] {
        &self.0[at..]
    }

    fn text(self, at: usize) -> String {
        self.0[at].to_string()
    }

    /// Converts any value as Sprig does: what is no number is 0.
    fn int(self, at: usize) -> i64 {
        numbers::to_int(&self.0[at])
    }

    fn list(self, at: usize) -> &'a [Data] {
        if let Data::List(items) = &self.0[at] { items } else { &[] }
    }

    fn map(self, at: usize) -> Map {
        if let Data::Map(map) = &self.0[at] { map.clone() } else { Map::default() }
    }
}

const LETTERS_AND_DIGITS: &[u8] = b"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

const OF_RUN: &[Function] = &[
    of_run("include", &[Text, Unread], |_, given, run| {
        run.render(&given.text(0), given.get(1)).map(Data::text)
    }),
    of_run("tpl", &[Text, Parameter::UnreadDict], Functions::tpl),
    of_run("fail", &[Text], |functions, given, _| functions.fail(given.text(0))),
    of_run("required", &[Text, Unread], |functions, given, _| match given.get(1) {
        Data::Nil => functions.fail(given.text(0)),
        Data::Text(text) if text.is_empty() => functions.fail(given.text(0)),
        value => Ok(value.clone()),
    }),
    of_run("lookup", &[Text, Text, Text, Text], |functions, _, _| {
        if functions.has_cluster { Err(missing("lookup")) } else { Ok(Data::Map(Map::default())) }
    }),
    of_run("randAlphaNum", &[Int], |functions, given, _| functions.random(given.int(0), LETTERS_AND_DIGITS)),
    of_run("randAlpha", &[Int], |functions, given, _| {
        functions.random(given.int(0), &LETTERS_AND_DIGITS[..52])
    }),
    of_run("randNumeric", &[Int], |functions, given, _| {
        functions.random(given.int(0), &LETTERS_AND_DIGITS[52..])
    }),
];

/// The functions for one rendering of a chart.
pub(super) struct Functions {
    by_name: BTreeMap<&'static str, Function>,
    has_cluster: bool,
    /// Is hashed again for each 32 random characters.
    random_state: Cell<[u8; 32]>,
    failure: RefCell<Option<String>>,
}

impl Functions {
    pub fn new(target: &Target) -> Functions {
        let tables = [
            OF_RUN,
            encodings::FUNCTIONS,
            files::FUNCTIONS,
            lists::FUNCTIONS,
            logic::FUNCTIONS,
            maps::FUNCTIONS,
            numbers::FUNCTIONS,
            patterns::FUNCTIONS,
            text::FUNCTIONS,
        ];
        Functions {
            by_name: tables.into_iter().flatten().map(|function| (function.name, *function)).collect(),
            has_cluster: target.capabilities.has_cluster,
            random_state: Cell::new(Sha256::digest(target.seed.to_le_bytes()).into()),
            failure: RefCell::new(None),
        }
    }

    /// Returns the message with which the chart has ended the run.
    pub fn failure(&self) -> Option<String> {
        self.failure.take()
    }

    /// `mustFirst` is `first`, because every function fails the template on an error here.
    fn find(&self, name: &str) -> Option<&Function> {
        self.by_name.get(name).or_else(|| {
            let (first, rest) = name.strip_prefix("must")?.split_at_checked(1)?;
            self.by_name.get((first.to_lowercase() + rest).as_str())
        })
    }

    fn fail(&self, message: String) -> Outcome {
        self.failure.replace(Some(message.clone()));
        Err(message)
    }

    fn tpl(&self, given: Arguments<'_>, run: &mut Run<'_>) -> Outcome {
        const NAME: &str = "gotpl";
        let text = given.text(0);
        let mut templates = Templates::default();
        let added = templates.add(NAME, &text, Some(self));
        added.map_err(|cause| {
            format!("cannot parse template {text:?}: template: {NAME}:{}: {}", cause.line, cause.message)
        })?;
        Ok(Data::text(without_placeholders(&run.render_with(templates, NAME, given.get(1))?)))
    }

    fn random(&self, count: i64, alphabet: &[u8]) -> Outcome {
        let count = checked_size(count, 1)?;
        let mut text = Vec::new();
        while text.len() < count {
            self.random_state.set(Sha256::digest(self.random_state.get()).into());
            text.extend(self.random_state.get().map(|byte| alphabet[usize::from(byte) % alphabet.len()]));
        }
        Ok(Data::text(&text[..count]))
    }
}

impl Library for Functions {
    fn has(&self, name: &str) -> bool {
        self.find(name).is_some() || MISSING.split(' ').any(|missing| missing == name)
    }

    fn call(&self, name: &str, arguments: &[Data], run: &mut Run<'_>) -> Outcome {
        let Function { parameters, is_variadic, body, .. } = *self.find(name).ok_or_else(|| missing(name))?;
        let wanted = parameters.len() - usize::from(is_variadic);
        if arguments.len() < wanted || (arguments.len() > wanted && !is_variadic) {
            let least = if is_variadic { "at least " } else { "" };
            return Err(format!(
                "wrong number of args for {name}: want {least}{wanted} got {}",
                arguments.len()
            ));
        }
        for (at, argument) in arguments.iter().enumerate() {
            let parameter = parameters[at.min(parameters.len() - 1)];
            check_type(parameter, argument)?;
            if !matches!(parameter, Parameter::Unread | Parameter::UnreadDict) {
                run.count_value(argument)?;
            }
        }
        match body {
            Body::Pure(body) => body(Arguments(arguments)),
            Body::OfRun(body) => body(self, Arguments(arguments), run),
        }
    }

    fn refuse(&self, feature: &str) -> String {
        Gap::feature(format!("{feature} in a template")).message()
    }
}

fn missing(name: &str) -> String {
    Gap::feature(format!("the template function {name}")).message()
}

fn check_type(parameter: Parameter, argument: &Data) -> Result<(), String> {
    let expected = match (parameter, argument) {
        (Parameter::Any | Parameter::Unread, _)
        | (Parameter::Text, Data::Text(_))
        | (Parameter::Int, Data::Int(_, "int"))
        | (Parameter::Bool, Data::Bool(_))
        | (Parameter::List, Data::List(_))
        | (Parameter::Dict | Parameter::UnreadDict, Data::Map(_) | Data::Nil) => return Ok(()),
        (Parameter::Text, _) => "string",
        (Parameter::Int, _) => "int",
        (Parameter::Bool, _) => "bool",
        (Parameter::List, _) => "[]interface {}",
        (Parameter::Dict | Parameter::UnreadDict, _) => "map[string]interface {}",
    };
    Err(match argument {
        Data::Nil => format!("invalid value; expected {expected}"),
        _ => format!("wrong type for value; expected {expected}; got {}", argument.type_name()),
    })
}

/// Returns `count` if that many parts of this size fit into one value. A function asks before it allocates them.
fn checked_size(count: impl TryInto<usize>, part_bytes: usize) -> Result<usize, String> {
    let fitting =
        count.try_into().ok().filter(|count| count.saturating_mul(part_bytes) <= LIMITS.value_bytes);
    fitting.ok_or_else(|| {
        format!(
            "the count is negative, or the result exceeds labkit's limit of {} MiB",
            LIMITS.value_bytes >> 20
        )
    })
}

/// Returns the output of a template without the text that Go prints for a missing value.
pub(super) fn without_placeholders(output: &[u8]) -> String {
    String::from_utf8_lossy(output).replace("<no value>", "")
}

fn text_list(texts: impl IntoIterator<Item = impl AsRef<[u8]>>) -> Data {
    Data::List(texts.into_iter().map(Data::text).collect())
}
