//! `openssl`: creates a P-256 key and a certificate signing request, and shows a certificate. Counterpart: OpenSSL 3.

use jiff::{SignedDuration, Timestamp};
use labkit_pki::{Certificate, Key, SigningRequest, Usage};
use labkit_shell::{Call, OptionError, OptionSpec, Options, Word};
use rand::RngCore;
use x509_parser::pem::Pem;

use super::{ProgramError, ProgramResult, failure};

const CREATE_KEY: &str = "openssl ecparam -name prime256v1 -genkey -noout -out FILE";
/// Maximum size of the standard input, in bytes.
const INPUT_MAX: usize = 1 << 20;

/// Runs `openssl COMMAND [OPTION]...`.
pub(super) async fn run(call: &Call<'_>) -> ProgramResult {
    match call.arguments().first().map_or("", String::as_str) {
        "ecparam" => create_key(call).await,
        "req" => create_request(call).await,
        "x509" => show_certificate(call).await,
        "genrsa" | "genpkey" => failure(1, format!("openssl: labkit creates only P-256 keys: {CREATE_KEY}")),
        _ => failure(1, "openssl: labkit simulates only the commands ecparam, req and x509"),
    }
}

/// Parses the options of a command: those with a value, and those without one.
fn options(call: &Call<'_>, values: &'static str, switches: &'static str) -> Result<Options, ProgramError> {
    let specs =
        |names: &'static str, has_value: bool| names.split(' ').map(move |name| ("", name, has_value));
    let specs: Vec<OptionSpec> = specs(values, true).chain(specs(switches, false)).collect();
    let classify = |word: &str| match word.strip_prefix('-') {
        Some(name) => Word::Long(name.trim_start_matches('-').to_owned()),
        None => Word::Operand,
    };
    let command = &call.arguments()[0];
    match Options::parse_with(&specs, &call.arguments()[1..], classify) {
        Ok(options) if options.operands.is_empty() => Ok(options),
        Ok(options) => failure(1, format!("{command}: Extra option: \"{}\"", options.operands[0])),
        Err(OptionError::ValueMissing(option)) => {
            failure(1, format!("{command}: Option {} needs a value", &option[1..]))
        }
        Err(OptionError::Unknown(option)) => {
            let known = format!("-{}", format!("{values} {switches}").replace(' ', ", -"));
            failure(1, format!("{command}: labkit does not simulate the option {option}, only {known}"))
        }
    }
}

async fn create_key(call: &Call<'_>) -> ProgramResult {
    let options = options(call, "name out", "genkey noout")?;
    if !options.has("genkey") || !matches!(options.value("name"), Some("prime256v1" | "secp256r1" | "P-256"))
    {
        return failure(1, format!("ecparam: labkit creates only P-256 keys: {CREATE_KEY}"));
    }
    let world = call.context.component.world();
    let stream = format!("openssl/{}", world.draw("openssl").rng.next_u64());
    write(call, &options, &Key::generate(&mut world.secret().stream(&stream)).pem()).await
}

async fn create_request(call: &Call<'_>) -> ProgramResult {
    let options = options(call, "key out subj", "new sha256")?;
    let (true, Some(key), Some(subject)) = (options.has("new"), options.value("key"), options.value("subj"))
    else {
        return failure(1, "req: labkit needs -new, -key FILE and -subj /CN=NAME");
    };
    let key =
        Key::parse(&read(call, Some(key)).await?).or_else(|why| failure(1, format!("req: {key}: {why}")))?;
    let attributes: Option<Vec<(&str, &str)>> = subject
        .strip_prefix('/')
        .and_then(|subject| subject.split_terminator('/').map(|part| part.split_once('=')).collect());
    let Some(attributes) = attributes else {
        return failure(1, "req: subject name is expected to be in the format /type0=value0/type1=value1");
    };
    let request =
        SigningRequest::create(&key, &attributes).or_else(|why| failure(1, format!("req: {why}")))?;
    write(call, &options, &request).await
}

async fn show_certificate(call: &Call<'_>) -> ProgramResult {
    let options =
        options(call, "checkend ext in out", "dates enddate issuer noout serial startdate subject text")?;
    let pem = read(call, options.value("in")).await?;
    let Some(fields) = Fields::parse(&pem) else {
        return failure(
            1,
            format!("Could not find certificate from {}", options.value("in").unwrap_or("<stdin>")),
        );
    };
    if options.value("ext").is_some_and(|extension| extension != "subjectAltName") {
        return failure(1, "x509: labkit simulates -ext only for subjectAltName");
    }
    let Fields { certificate, subject, issuer, serial, .. } = &fields;
    let start = format!("notBefore={}\n", date(certificate.not_before));
    let end = format!("notAfter={}\n", date(certificate.not_after));
    let part = |option: &String| match option.strip_prefix('-').unwrap_or_default().trim_start_matches('-') {
        "dates" => format!("{start}{end}"),
        "enddate" => end.clone(),
        "ext" => fields.alternative_names(""),
        "issuer" => format!("issuer={issuer}\n"),
        "serial" => format!("serial={}\n", serial.replace(':', "").to_uppercase()),
        "startdate" => start.clone(),
        "subject" => format!("subject={subject}\n"),
        "text" => fields.text(),
        _ => String::new(),
    };
    let text: String = call.arguments().iter().map(part).collect();
    let Some(seconds) = options.value("checkend") else {
        return write(call, &options, &(text + if options.has("noout") { "" } else { &pem })).await;
    };
    let seconds =
        seconds.parse().or_else(|_| failure(1, format!("x509: Can't parse \"{seconds}\" as a number")))?;
    let expires = call.now().duration_until(certificate.not_after) < SignedDuration::from_secs(seconds);
    write(call, &options, &format!("{text}Certificate will {}expire\n", if expires { "" } else { "not " }))
        .await?;
    Ok(i32::from(expires))
}

/// The parts of a certificate that `x509` shows.
struct Fields {
    certificate: Certificate,
    subject: String,
    issuer: String,
    /// Hexadecimal bytes with colons.
    serial: String,
    is_authority: bool,
    has_usage: bool,
}

impl Fields {
    fn parse(pem: &str) -> Option<Fields> {
        let block = Pem::iter_from_buffer(pem.as_bytes())
            .map_while(Result::ok)
            .find(|own| own.label == "CERTIFICATE")?;
        let parsed = block.parse_x509().ok()?;
        Some(Fields {
            certificate: Certificate::parse(pem).ok()?,
            subject: parsed.subject().to_string(),
            issuer: parsed.issuer().to_string(),
            serial: parsed.raw_serial_as_string().trim_start_matches("00:").to_owned(),
            is_authority: parsed.is_ca(),
            has_usage: matches!(parsed.extended_key_usage(), Ok(Some(_))),
        })
    }

    /// Returns the output of `-text`, without the public key and the signature.
    fn text(&self) -> String {
        let Fields { certificate, subject, issuer, serial, .. } = self;
        let (start, end) = (date(certificate.not_before), date(certificate.not_after));
        let indent = " ".repeat(12);
        let extension = |name: &str, value: &str| format!("{indent}X509v3 {name}\n{indent}    {value}\n");
        let usage = match certificate.usage {
            Usage::Server => "TLS Web Server Authentication",
            Usage::Client => "TLS Web Client Authentication",
            Usage::Both => "TLS Web Server Authentication, TLS Web Client Authentication",
        };
        let usage = if self.has_usage { extension("Extended Key Usage:", usage) } else { String::new() };
        let authority = if self.is_authority {
            extension("Basic Constraints: critical", "CA:TRUE")
        } else {
            String::new()
        };
        format!(
            "Certificate:\n    Data:\n        Version: 3 (0x2)\n        Serial Number:\n{indent}{serial}\n        \
             Issuer: {issuer}\n        Validity\n{indent}Not Before: {start}\n{indent}Not After : {end}\n        \
             Subject: {subject}\n        X509v3 extensions:\n{usage}{authority}{}",
            self.alternative_names(&indent)
        )
    }

    fn alternative_names(&self, indent: &str) -> String {
        let hosts = self.certificate.dns_names.iter().map(|name| format!("DNS:{name}"));
        let addresses = self.certificate.ip_addresses.iter().map(|address| format!("IP Address:{address}"));
        match hosts.chain(addresses).collect::<Vec<String>>().join(", ").as_str() {
            "" => String::new(),
            names => format!("{indent}X509v3 Subject Alternative Name:\n{indent}    {names}\n"),
        }
    }
}

fn date(time: Timestamp) -> String {
    time.strftime("%b %e %T %Y GMT").to_string()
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

/// Writes to the file of `-out`, or to stdout.
async fn write(call: &Call<'_>, options: &Options, text: &str) -> ProgramResult {
    match options.value("out") {
        None | Some("-") => call.print(text).await?,
        Some(name) => (call.files().write(&call.path(name), text.as_bytes(), false, call.now()))
            .or_else(|error| failure(1, format!("Can't open \"{name}\" for writing, {error}")))?,
    }
    Ok(0)
}
