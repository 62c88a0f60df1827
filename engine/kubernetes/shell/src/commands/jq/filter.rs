//! Compiles a jq filter and runs it on documents. Pure.
//!
//! jaq offers regular expressions and base64 only together with functions that read the host's clock, time zones and
//! environment, so this module defines them itself.

use std::cell::Cell;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use jaq_core::data::JustLut;
use jaq_core::load::parse::Def;
use jaq_core::load::{self, Arena, File, Loader};
use jaq_core::native::{self, Filter, bome, v};
use jaq_core::{Compiler, Ctx, Cv, Error, RunPtr, ValR, Vars};
use jaq_json::write::Pp;
use jaq_json::{Val, read};
use labkit_gaps::Gap;
use regex::{Regex, RegexBuilder};

use crate::options::Options;

pub(crate) type Data = JustLut<Val>;
pub(crate) type Native = Filter<RunPtr<Data>>;
pub(crate) type Compiled = jaq_core::Filter<Data>;

/// Limits on one run: iterations of loops, bytes of the filter, and bytes of the output.
const STEPS_MAX: u32 = 20_000;
pub(crate) const FILTER_MAX: usize = 1000;
const OUTPUT_MAX: usize = 64 << 20;

/// The definitions of jaq whose native functions are missing here.
const UNAVAILABLE: &str = "@html @htmld @uri @urid debug drem fromdate gamma halt halt_error logb nexttoward pow10 \
                           scalb significand stderr todate";

/// Replaces the loops by ones that count their iterations.
const COUNTED_LOOPS: &str = "
    def _step: if _has_steps then . else halt(5) end;
    def _range($from; $to; $by): range($from; $to; $by);
    def range($from; $to; $by): _range($from; $to; $by) | _step;
    def range($from; $to): range($from; $to; 1);
    def range($to): range(0; $to);
    def _repeat(f): repeat(f); def repeat(f): _repeat(_step | f);
    def _recurse(f): recurse(f); def recurse(f): _recurse(_step | f);
    def recurse(f; condition): recurse(f | select(condition));
    def _while(condition; f): while(condition; f); def while(condition; f): _while(condition; _step | f);
    def _until(condition; f): until(condition; f); def until(condition; f): _until(condition; _step | f);";

/// The formats for rows of a table.
const TABLES: &str = r#"
    def _cells(f): map(if type == "string" then f elif . == null then "" else tojson end);
    def _replace($old; $new): split($old) | join($new);
    def @csv: _cells("\"" + _replace("\""; "\"\"") + "\"") | join(",");
    def @tsv: _cells(_replace("\\"; "\\\\") | _replace("\t"; "\\t") | _replace("\r"; "\\r") | _replace("\n"; "\\n"))
        | join("\t");"#;

thread_local! {
    /// The iterations of the current run. A native function of jaq cannot capture state.
    static STEPS: Cell<u32> = const { Cell::new(0) };
}

pub(super) struct Settings<'a> {
    pub filter: &'a str,
    /// Names with their `$`, and values.
    pub variables: Vec<(String, String)>,
    pub options: &'a Options,
}

#[derive(Default)]
pub(super) struct Output {
    pub text: Vec<u8>,
    /// Whether the last value is neither false nor null.
    pub is_last_true: Option<bool>,
    /// The exit code and the message.
    pub error: Option<(i32, String)>,
}

/// Checks that a text consists of JSON documents. Unlike the parser of jaq, this one limits their depth.
pub(super) fn check(text: &[u8]) -> Result<(), serde_json::Error> {
    serde_json::Deserializer::from_slice(text)
        .into_iter::<serde_json::Value>()
        .try_for_each(|value| value.map(drop))
}

impl Settings<'_> {
    pub fn run(&self, documents: &[u8]) -> Output {
        let mut output = Output::default();
        output.error = self.write_results(documents, &mut output).err();
        output
    }

    fn write_results(&self, documents: &[u8], output: &mut Output) -> Result<(), (i32, String)> {
        let filter = self.compile().map_err(|why| (3, why))?;
        check(documents).map_err(|error| (2, format!("the input is not JSON: {error}")))?;
        let mut inputs: Vec<Val> = read::parse_many(documents).map_while(Result::ok).collect();
        if self.options.has("s") {
            inputs = vec![inputs.into_iter().collect()];
        }
        let has = |option| self.options.has(option);
        let indent = (!has("c")).then(|| "  ".to_owned());
        let format = Pp { indent, sort_keys: has("S"), sep_space: !has("c"), ..Pp::default() };
        STEPS.set(0);
        for input in inputs {
            let values = self.variables.iter().map(|(_, value)| Val::from(value.clone()));
            for result in filter.id.run((Ctx::<Data>::new(&filter.lut, Vars::new(values)), input)) {
                let too_long =
                    || (5, format!("the filter exceeds {STEPS_MAX} iterations or 64 MiB of output"));
                let value = result.map_err(|stop| {
                    stop.get_err().map_or_else(|_| too_long(), |error| (5, error.to_string()))
                })?;
                output.is_last_true = Some(!matches!(value, Val::Null | Val::Bool(false)));
                match &value {
                    Val::TStr(text) if has("r") || has("j") => output.text.extend_from_slice(text),
                    value => {
                        jaq_json::write::write(&mut output.text, &format, 0, value).expect("a vector grows")
                    }
                }
                output.text.extend((!has("j")).then_some(b'\n'));
                if output.text.len() > OUTPUT_MAX {
                    return Err(too_long());
                }
            }
        }
        Ok(())
    }

    fn compile(&self) -> Result<Compiled, String> {
        let code = self.filter;
        if code.len() > FILTER_MAX {
            return Err(format!("labkit runs filters of at most {FILTER_MAX} bytes"));
        }
        // Nothing could stop an endless recursion.
        if Regex::new(r"(^|[\s(|;,:\[])def\s+[\w@]+\s*[(:]").expect("the pattern is valid").is_match(code) {
            return Err(Gap::feature("`def`").message());
        }
        let variables: Vec<&str> = self.variables.iter().map(|(name, _)| name.as_str()).collect();
        compile(code, Vec::new(), Vec::new(), &variables)
    }
}

/// Compiles a filter that can use further `definitions` and `natives`, and the variables with these names.
pub(crate) fn compile(
    code: &str,
    definitions: Vec<Def<&str>>,
    natives: Vec<Native>,
    variables: &[&str],
) -> Result<Compiled, String> {
    let arena = Arena::default();
    let standard = jaq_std::defs().filter(|def| !UNAVAILABLE.split(' ').any(|name| name == def.name));
    let parse = |code| load::parse(code, |parser| parser.defs()).expect("the definitions are valid");
    let replaced = [COUNTED_LOOPS, TABLES].into_iter().flat_map(parse);
    let built_in: Vec<Def> =
        jaq_core::defs().chain(standard).chain(jaq_json::defs()).chain(replaced).collect();
    let loader = Loader::new([built_in, definitions].into_iter().flatten());
    let modules =
        loader.load(&arena, File { code, path: () }).map_err(|_| format!("syntax error in {code}"))?;
    let functions = jaq_core::funs().chain(jaq_std::base_funs()).chain(jaq_json::funs());
    let compiler = Compiler::default()
        .with_funs(functions.chain(own_functions().into_iter().chain(natives).map(native::run::<Data>)))
        .with_global_vars(variables.iter().copied());
    compiler.compile(modules).map_err(|errors| {
        let names: Vec<&str> =
            errors.into_iter().flat_map(|(_, names)| names).map(|(name, _)| name).collect();
        format!("{} is not defined", names.join(", "))
    })
}

/// Runs a filter without variables on one value.
pub(crate) fn results(filter: &Compiled, input: Val) -> Result<Vec<Val>, String> {
    STEPS.set(0);
    let mut values = Vec::new();
    for result in filter.id.run((Ctx::<Data>::new(&filter.lut, Vars::new([])), input)) {
        match result.map_err(|stop| stop.get_err()) {
            Ok(value) => values.push(value),
            Err(Ok(error)) => {
                // Take the text itself, because an error displays it in quotes.
                let message = error.into_val();
                return Err(text(&message).unwrap_or_else(|_| message.to_string()));
            }
            Err(Err(_)) => return Err(format!("the filter exceeds {STEPS_MAX} iterations")),
        }
    }
    Ok(values)
}

fn own_functions() -> [Native; 6] {
    [
        ("_has_steps", v(0), |_| bome(Ok(Val::from(STEPS.replace(STEPS.get() + 1) < STEPS_MAX)))),
        ("encode_base64", v(0), |call| bome(text(&call.1).map(|text| BASE64_STANDARD.encode(text).into()))),
        ("decode_base64", v(0), |call| {
            let decoded = text(&call.1).and_then(|text| BASE64_STANDARD.decode(text).map_err(Error::str));
            bome(decoded.map(Val::utf8_str))
        }),
        ("matches", v(2), |call| bome(search(call, false, true))),
        ("split_", v(2), |call| bome(search(call, true, false))),
        ("split_matches", v(2), |call| bome(search(call, true, true))),
    ]
}

pub(crate) fn text(value: &Val) -> Result<String, Error<Val>> {
    match value {
        Val::TStr(bytes) => Ok(String::from_utf8_lossy(bytes).into_owned()),
        other => Err(Error::typ(other.clone(), "string")),
    }
}

/// Returns the texts between the matches of a regular expression, the groups of each match, or both in turn.
fn search((mut context, input): Cv<'_, Data>, has_texts: bool, has_matches: bool) -> ValR<Val> {
    let (flags, pattern, input) = (text(&context.pop_var())?, text(&context.pop_var())?, text(&input)?);
    if let Some(flag) = flags.chars().find(|flag| !"gix".contains(*flag)) {
        return Err(Error::str(Gap::feature(format!("the regex flag {flag}")).message()));
    }
    let mut builder = RegexBuilder::new(&pattern);
    let regex = builder.ignore_whitespace(flags.contains('x'));
    let regex = regex.case_insensitive(flags.contains('i')).build().map_err(Error::str)?;
    let (mut parts, mut end) = (Vec::new(), 0);
    for groups in regex.captures_iter(&input).take(if flags.contains('g') { usize::MAX } else { 1 }) {
        let describe = |(group, name): (Option<regex::Match<'_>>, Option<&str>)| {
            let (offset, string) =
                group.map(|group| (input[..group.start()].chars().count(), group.as_str()))?;
            let fields = [
                ("offset", Val::from(offset)),
                ("length", string.chars().count().into()),
                ("string", string.to_owned().into()),
                ("name", name.map_or(Val::Null, |name| name.to_owned().into())),
            ];
            Some(Val::obj(fields.into_iter().map(|(key, value)| (key.to_owned().into(), value)).collect()))
        };
        let whole = groups.get(0).expect("a match is its own first group");
        parts.extend(has_texts.then(|| Val::from(input[end..whole.start()].to_owned())));
        parts.extend(
            has_matches.then(|| groups.iter().zip(regex.capture_names()).filter_map(describe).collect()),
        );
        end = whole.end();
    }
    parts.extend(has_texts.then(|| Val::from(input[end..].to_owned())));
    Ok(parts.into_iter().collect())
}
