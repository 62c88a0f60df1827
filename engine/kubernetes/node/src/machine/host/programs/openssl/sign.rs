//! `openssl x509 -req`, which signs a request, and `openssl verify`, which checks the result.

use jiff::{SignedDuration, Timestamp};
use labkit_pki::{Certificate, Extensions, SigningRequest, Terms};
use labkit_shell::{Call, Options};
use labkit_sim::seed::fnv1a;
use rand::RngCore;
use x509_parser::num_bigint::BigUint;

use super::config::Config;
use super::{
    ProgramError, ProgramResult, failure, keys, number, options, options_and_operands, read, refuse, show,
    text, write,
};

/// Maximum size of a serial number in bytes, as in RFC 5280.
const SERIAL_MAX: usize = 20;

pub(super) async fn run(call: &Call<'_>) -> ProgramResult {
    let values = "CA CAkey CAserial days extensions extfile in key out set_serial signkey";
    let options = options(call, values, "CAcreateserial req sha256")?;
    let pem = read(call, options.value("in")).await?;
    let request = SigningRequest::parse(&pem).or_else(|why| refuse(call, why))?;
    let mut terms = terms(call, &options, &pem, extensions(call, &options).await?).await?;
    let signed = match (options.value("CA"), options.value("signkey").or(options.value("key"))) {
        (Some(name), None) => {
            let authority = certificates(call, Some(name)).await?.swap_remove(0);
            let key = keys::load(call, options.value("CAkey").or(Some(name))).await?;
            if !authority.has_key(&key) {
                return failure(1, "CA certificate and CA private key do not match");
            }
            if !options.has("set_serial") {
                count_serial(call, &options, name, &mut terms.serial).await?;
            }
            request.certify(Some(&authority), &key, terms)
        }
        (None, Some(name)) => request.certify(None, &keys::load(call, Some(name)).await?, terms),
        _ => return refuse(call, "to sign a request, use either -signkey, or -CA and -CAkey"),
    };
    let certificate = signed.or_else(|why| refuse(call, why))?;
    let [_, subject, _] = show::request_parts(&pem).unwrap_or_default();
    call.io.stderr.write(subject).await?;
    write(call, options.value("out"), certificate).await
}

/// Returns the terms of `-days` and `-set_serial`.
pub(super) async fn terms(
    call: &Call<'_>,
    options: &Options,
    request: &str,
    extensions: Extensions,
) -> Result<Terms, ProgramError> {
    let days = number::<i32>(call, options.value("days").unwrap_or("30"))?;
    let (now, nonce) = date_and_nonce(call).await;
    let end = now.checked_add(SignedDuration::from_hours(24 * i64::from(days))).ok().filter(|_| days >= -1);
    let Some(not_after) = end else { return refuse(call, format!("-days {days} is out of range")) };
    let serial = match options.value("set_serial") {
        Some(text) => number::<u128>(call, text)?.to_be_bytes().to_vec(),
        None => {
            let hashes =
                (0..3).flat_map(|round| fnv1a(format!("{round}{nonce}{request}").as_bytes()).to_be_bytes());
            // The first byte keeps the number positive, and its length the same.
            [0x40].into_iter().chain(hashes).take(SERIAL_MAX).collect()
        }
    };
    Ok(Terms { serial, not_before: now, not_after, extensions })
}

/// Returns the date of a new certificate, and a text that makes its serial number unique. A replay gets the same ones.
async fn date_and_nonce(call: &Call<'_>) -> (Timestamp, String) {
    let now = call.now();
    let stream = if call.context.is_replayed() { call.context.random_stream("certificate") } else { None };
    let Some(mut stream) = stream else { return (now, now.to_string()) };
    let nonce = stream.next_u64();
    let date = call.context.component.world().repeatable_date(nonce);
    // In a replay that is early, the next command would find the certificate not valid yet.
    if date > now {
        tokio::time::sleep(date.duration_since(now).unsigned_abs()).await;
    }
    (date, nonce.to_string())
}

/// A certificate gets only the extensions of `-extfile`, never those of the request.
async fn extensions(call: &Call<'_>, options: &Options) -> Result<Extensions, ProgramError> {
    let Some(name) = options.value("extfile") else {
        if options.has("extensions") {
            call.io.stderr.write("Warning: ignoring -extensions option without -extfile\n").await?;
        }
        return Ok(Extensions::default());
    };
    let text = read(call, Some(name)).await?;
    let parsed = Config::parse(&text).and_then(|config| {
        let section = options.value("extensions").or(config.value("default", "extensions"));
        config.extensions(&config.section(section.unwrap_or("default"))?)
    });
    parsed.or_else(|why| refuse(call, format!("{name}: {why}")))
}

/// Takes the next number from the authority's file of serial numbers. `-CAcreateserial` creates a missing file.
async fn count_serial(
    call: &Call<'_>,
    options: &Options,
    authority: &str,
    serial: &mut Vec<u8>,
) -> ProgramResult {
    let stem =
        authority.rsplit_once('.').filter(|(_, end)| !end.contains('/')).map_or(authority, |parts| parts.0);
    let file = options.value("CAserial").map_or_else(|| format!("{stem}.srl"), str::to_owned);
    match read(call, Some(&file)).await {
        Ok(text) => {
            let digits = Some(text.trim().as_bytes()).filter(|digits| digits.len() <= 2 * SERIAL_MAX);
            let last = digits.and_then(|digits| BigUint::parse_bytes(digits, 16));
            let next = last.map(|last| (last + 1_u32).to_bytes_be());
            *serial = next.map_or_else(|| refuse(call, format!("Unable to load number from {file}")), Ok)?;
        }
        Err(_) if options.has("CAcreateserial") => {}
        Err(error) if options.has("CAserial") => return Err(error),
        Err(_) => return Ok(0),
    }
    write(call, Some(&file), text::hex(serial, "").to_uppercase() + "\n").await
}

/// Runs `verify -CAfile FILE [CERTIFICATE]...`.
pub(super) async fn verify(call: &Call<'_>) -> ProgramResult {
    let options = options_and_operands(call, "CAfile", "", usize::MAX)?;
    let Some(file) = options.value("CAfile") else { return refuse(call, "labkit needs -CAfile") };
    let authorities = certificates(call, Some(file)).await?;
    let names = options.operands.iter().map(|name| Some(name.as_str()));
    let names: Vec<Option<&str>> = names.chain(options.operands.is_empty().then_some(None)).collect();
    let mut code = 0;
    for name in names {
        let (certificate, name) = (certificates(call, name).await?.swap_remove(0), name.unwrap_or("stdin"));
        let (number, why) = if certificate.check_authority(&authorities, call.now()).is_err() {
            (20, "unable to get local issuer certificate")
        } else if call.now() > certificate.not_after {
            (10, "certificate has expired")
        } else if call.now() < certificate.not_before {
            (9, "certificate is not yet valid")
        } else {
            call.print(format!("{name}: OK\n")).await?;
            continue;
        };
        let text = format!("error {number} at 0 depth lookup: {why}\nerror {name}: verification failed\n");
        code = call.fail(2, text).await?;
    }
    Ok(code)
}

/// Reads a file with at least one certificate.
async fn certificates(call: &Call<'_>, name: Option<&str>) -> Result<Vec<Certificate>, ProgramError> {
    Certificate::parse_all(&read(call, name).await?)
        .or_else(|_| failure(1, format!("Could not find certificate from {}", name.unwrap_or("<stdin>"))))
}
