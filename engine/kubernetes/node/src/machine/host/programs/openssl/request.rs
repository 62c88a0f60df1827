//! `openssl req`: creates a signing request or a self-signed certificate.

use labkit_gaps::Gap;
use labkit_pki::{Extensions, Key, SigningRequest};
use labkit_shell::{Call, Options};

use super::config::{Config, setting};
use super::{ProgramError, ProgramResult, keys, options, read, refuse, show, sign, write};

/// The attributes that `req` asks for: the short name, the long name, the question, and the answer to an empty line.
const QUESTIONS: [(&str, &str, &str, &str); 7] = [
    ("C", "countryName", "Country Name (2 letter code)", "AU"),
    ("ST", "stateOrProvinceName", "State or Province Name (full name)", "Some-State"),
    ("L", "localityName", "Locality Name (eg, city)", ""),
    ("O", "organizationName", "Organization Name (eg, company)", "Internet Widgits Pty Ltd"),
    ("OU", "organizationalUnitName", "Organizational Unit Name (eg, section)", ""),
    ("CN", "commonName", "Common Name (e.g. server FQDN or YOUR name)", ""),
    ("emailAddress", "emailAddress", "Email Address", ""),
];

/// The extensions of an authority in OpenSSL's own configuration file.
const AUTHORITY: [(&str, &str); 3] = [
    ("subjectKeyIdentifier", "hash"),
    ("authorityKeyIdentifier", "keyid:always"),
    ("basicConstraints", "critical,CA:true"),
];

pub(super) async fn run(call: &Call<'_>) -> ProgramResult {
    if !call.arguments().iter().any(|word| ["-new", "-newkey", "-x509"].contains(&word.as_str())) {
        return show::request(call).await;
    }
    let values = "addext config days extensions key keyout newkey out pkeyopt reqexts set_serial subj";
    let options = options(call, values, "new nodes noenc sha256 x509")?;
    let text = match options.value("config") {
        Some(name) => read(call, Some(name)).await?,
        None => String::new(),
    };
    let config = Config::parse(&text).or_else(|why| refuse(call, why))?;
    let extensions = extensions(&options, &config).or_else(|why| refuse(call, why))?;
    let key = key(call, &options, &config).await?;
    let subject = subject(call, &options, &config).await?;
    let subject: Vec<(&str, &str)> =
        subject.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    let mut pem = SigningRequest::create(&key, &subject, &extensions).or_else(|why| refuse(call, why))?;
    if options.has("x509") {
        let terms = sign::terms(call, &options, &pem, extensions).await?;
        let signed = SigningRequest::parse(&pem).and_then(|request| request.certify(None, &key, terms));
        pem = signed.or_else(|why| refuse(call, why))?;
    } else if options.has("days") {
        call.io.stderr.write("Ignoring -days without -x509; not generating a certificate\n").await?;
    }
    write(call, options.value("out"), pem).await
}

/// Reads the key, or generates and writes one.
async fn key(call: &Call<'_>, options: &Options, config: &Config<'_>) -> Result<Key, ProgramError> {
    let key = match options.value("key") {
        Some(name) => keys::load(call, Some(name)).await?,
        None if !options.has("nodes")
            && !options.has("noenc")
            && config.value("req", "encrypt_key") != Some("no") =>
        {
            return refuse(
                call,
                Gap::Difference(labkit_text::text!("keys are not encrypted with a pass phrase. Add -nodes"))
                    .message(),
            );
        }
        None => {
            let default = format!("rsa:{}", config.value("req", "default_bits").unwrap_or("2048"));
            keys::generate(call, options.value("newkey").unwrap_or(&default), options)?
        }
    };
    let default =
        if options.has("config") { config.value("req", "default_keyfile") } else { Some("privkey.pem") };
    if options.has("keyout") || !options.has("key") {
        keys::save(call, options.value("keyout").or(default), &key.pem()).await?;
    }
    Ok(key)
}

fn extensions(options: &Options, config: &Config<'_>) -> Result<Extensions, String> {
    let setting_name = if options.has("x509") { "x509_extensions" } else { "req_extensions" };
    let section =
        options.value("extensions").or(options.value("reqexts")).or(config.value("req", setting_name));
    let mut settings = match section {
        Some(name) if options.has("config") => config.section(name)?,
        Some("v3_ca") => AUTHORITY.to_vec(),
        None if options.has("x509") && !options.has("config") => AUTHORITY.to_vec(),
        Some(name) => return Err(Gap::feature(format!("the section {name} without -config")).message()),
        None => Vec::new(),
    };
    for line in options.values("addext") {
        settings.push(setting(line).ok_or(format!("missing equal sign in -addext {line}"))?);
    }
    config.extensions(&settings)
}

/// Returns the attributes of `-subj`, of the configuration, or of the user's answers.
async fn subject(
    call: &Call<'_>,
    options: &Options,
    config: &Config<'_>,
) -> Result<Vec<(String, String)>, ProgramError> {
    let attributes = match (options.value("subj"), config.value("req", "distinguished_name")) {
        (Some(subject), _) if subject.contains(['\\', '+']) => {
            return refuse(call, Gap::feature("\\ or + in -subj").message());
        }
        (Some(subject), _) => {
            let parts = subject.strip_prefix('/').map(|subject| subject.split_terminator('/'));
            let format = "subject name is expected to be in the format /type0=value0/type1=value1";
            let attributes = parts.and_then(|parts| parts.map(|part| part.split_once('=')).collect());
            attributes.map_or_else(|| refuse(call, format), Ok)?
        }
        (None, Some(section)) if config.value("req", "prompt") == Some("no") => {
            config.section(section).or_else(|why| refuse(call, why))?
        }
        (None, _) if options.has("config") => {
            return refuse(
                call,
                "labkit needs -subj, or prompt = no and distinguished_name in the section req",
            );
        }
        (None, _) => return ask(call).await,
    };
    let attribute = |(name, value): (&str, &str)| {
        // In a file, a prefix as in `1.O` allows an attribute to repeat.
        let name = name.rsplit('.').next().unwrap_or(name);
        let short = QUESTIONS.iter().find(|question| question.1 == name).map_or(name, |question| question.0);
        (short.to_owned(), value.to_owned())
    };
    Ok(attributes.into_iter().filter(|(_, value)| !value.is_empty()).map(attribute).collect())
}

async fn ask(call: &Call<'_>) -> Result<Vec<(String, String)>, ProgramError> {
    call.io.stderr.write("Enter the fields of the subject. For an empty field, enter '.'.\n-----\n").await?;
    let mut attributes = Vec::new();
    for (name, _, question, default) in QUESTIONS {
        call.io.stderr.write(format!("{question} [{default}]:")).await?;
        let Some(line) = call.io.stdin.read_line().await else {
            return refuse(call, "the input has ended. Give the subject with -subj /CN=NAME");
        };
        let answer = Some(line.trim()).filter(|answer| !answer.is_empty()).unwrap_or(default);
        attributes.extend((!["", "."].contains(&answer)).then(|| (name.to_owned(), answer.to_owned())));
    }
    Ok(attributes)
}
