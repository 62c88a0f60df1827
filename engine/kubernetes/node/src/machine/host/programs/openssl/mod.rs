//! `openssl`: the commands with which administrators create keys, requests and certificates. Counterpart: OpenSSL 3.
//!
//! - `keys`: `genrsa`, `genpkey`, `ecparam`, `rsa`, `pkey` and `rand`.
//! - `request`: `req`. `sign`: `x509 -req` and `verify`. `show`, `text`: print certificates and requests.
//! - `config`: configuration files, and the extensions in them.

mod config;
mod keys;
mod request;
mod show;
mod sign;
mod text;

use labkit_gaps::Gap;
use labkit_shell::{Call, OptionError, OptionSpec, Options, Word};

use super::outcome::{ProgramError, ProgramResult, failure, refuse_in_preview};

/// Maximum size of the standard input, in bytes.
const INPUT_MAX: usize = 1 << 20;

/// Runs `openssl COMMAND [OPTION]...`.
pub(super) async fn run(call: &Call<'_>) -> ProgramResult {
    match call.arguments().first().map_or("", String::as_str) {
        "verify" => sign::verify(call).await,
        "x509" if call.arguments().iter().any(|word| word == "-req") => sign::run(call).await,
        "x509" => show::certificate(call).await,
        // A new key advances the world's random numbers.
        command if let Err(refusal) = refuse_in_preview(call, command) => Err(refusal),
        "ecparam" => keys::ecparam(call).await,
        "genpkey" => keys::genpkey(call).await,
        "genrsa" => keys::genrsa(call).await,
        "pkey" | "rsa" => keys::convert(call).await,
        "rand" => keys::rand(call).await,
        "req" => request::run(call).await,
        _ => failure(
            1,
            Gap::only("openssl", "ecparam, genpkey, genrsa, pkey, rand, req, rsa, verify, x509").message(),
        ),
    }
}

/// Parses the options of a command: those with a value, and those without one.
fn options(call: &Call<'_>, values: &'static str, switches: &'static str) -> Result<Options, ProgramError> {
    options_and_operands(call, values, switches, 0)
}

fn options_and_operands(
    call: &Call<'_>,
    values: &'static str,
    switches: &'static str,
    operands_max: usize,
) -> Result<Options, ProgramError> {
    let specs = |names: &'static str, has_value: bool| {
        names.split_whitespace().map(move |name| ("", name, has_value))
    };
    let specs: Vec<OptionSpec> = specs(values, true).chain(specs(switches, false)).collect();
    let classify = |word: &str| match word.strip_prefix('-') {
        Some(name) => Word::Long(name.trim_start_matches('-').to_owned()),
        None => Word::Operand,
    };
    let command = &call.arguments()[0];
    match Options::parse_with(&format!("openssl {command}"), &specs, &call.arguments()[1..], classify) {
        Ok(options) if options.operands.len() <= operands_max => Ok(options),
        Ok(options) => failure(1, format!("{command}: Extra option: \"{}\"", options.operands[operands_max])),
        Err(OptionError::ValueMissing(option)) => {
            failure(1, format!("{command}: Option {} needs a value", &option[1..]))
        }
        Err(OptionError::Unknown(option)) => {
            let known = format!("-{}", format!("{values} {switches}").trim().replace(' ', ", -"));
            failure(1, format!("{command}: Unknown option: {option}\nUsage: openssl {command} [{known}]"))
        }
    }
}

/// Fails with a message after the name of the command.
fn refuse<T>(call: &Call<'_>, why: impl std::fmt::Display) -> Result<T, ProgramError> {
    failure(1, format!("{}: {why}", call.arguments()[0]))
}

fn number<T: std::str::FromStr>(call: &Call<'_>, text: &str) -> Result<T, ProgramError> {
    text.parse().or_else(|_| refuse(call, format!("Can't parse \"{text}\" as a number")))
}

/// Reads a file, or stdin without a name.
async fn read(call: &Call<'_>, name: Option<&str>) -> Result<String, ProgramError> {
    let bytes = match name.filter(|name| !["-", "/dev/stdin"].contains(name)) {
        None => call.io.stdin.read_to_end(INPUT_MAX).await?,
        Some(name) => (call.files().read(&call.path(name)))
            .or_else(|error| failure(1, format!("Can't open \"{name}\" for reading, {error}")))?,
    };
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Writes a file, or to stdout without a name.
async fn write(call: &Call<'_>, name: Option<&str>, content: impl AsRef<[u8]>) -> ProgramResult {
    match name.filter(|name| !["-", "/dev/stdout"].contains(name)) {
        None => call.print(content).await?,
        Some("/dev/null") => {}
        Some(name) => (call.files().write(&call.path(name), content.as_ref(), false, call.now()))
            .or_else(|error| failure(1, format!("Can't open \"{name}\" for writing, {error}")))?,
    }
    Ok(0)
}
