//! The commands that print a certificate or a request, or parts of it.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use jiff::SignedDuration;
use labkit_gaps::Gap;
use labkit_shell::Call;
use x509_parser::pem::Pem;
use x509_parser::prelude::{FromDer, X509CertificationRequest};

use super::{ProgramResult, failure, number, options, read, refuse, text, write};

/// Runs `x509` without `-req`.
pub(super) async fn certificate(call: &Call<'_>) -> ProgramResult {
    let options =
        options(call, "checkend ext in out", "dates enddate issuer noout serial startdate subject text")?;
    let block = block(&read(call, options.value("in")).await?, "CERTIFICATE");
    let Some((block, certificate)) = block.as_ref().and_then(|block| Some((block, block.parse_x509().ok()?)))
    else {
        let name = options.value("in").unwrap_or("<stdin>");
        return failure(1, format!("Could not find certificate from {name}"));
    };
    let names: Vec<&str> = options.value("ext").into_iter().flat_map(|names| names.split(',')).collect();
    if let Some(name) = names.iter().find(|name| text::EXTENSIONS.iter().all(|known| known.1 != **name)) {
        return refuse(call, Gap::feature(format!("the extension {name}")).message());
    }
    let chosen = certificate.extensions().iter().filter(|own| text::is_one_of(own, &names));
    let chosen = text::extensions(chosen);
    if options.has("ext") && chosen.is_empty() {
        call.io.stderr.write("No extensions in certificate\n").await?;
    }
    let validity = certificate.validity();
    let start = format!("notBefore={}\n", text::date(validity.not_before));
    let end = format!("notAfter={}\n", text::date(validity.not_after));
    let part = |option: &String| match option.strip_prefix('-').unwrap_or_default().trim_start_matches('-') {
        "dates" => format!("{start}{end}"),
        "enddate" => end.clone(),
        "ext" => chosen.clone(),
        "issuer" => format!("issuer={}\n", text::name(certificate.issuer(), ", ")),
        "serial" => format!("serial={}\n", text::hex(&certificate.serial.to_bytes_be(), "").to_uppercase()),
        "startdate" => start.clone(),
        "subject" => format!("subject={}\n", text::name(certificate.subject(), ", ")),
        "text" => text::certificate(&certificate),
        _ => String::new(),
    };
    let (mut shown, mut expires) = (call.arguments().iter().map(part).collect::<String>(), false);
    if let Some(seconds) = options.value("checkend") {
        let left = SignedDuration::from_secs(validity.not_after.timestamp()) - call.now().as_duration();
        expires = left < SignedDuration::from_secs(number(call, seconds)?);
        shown += if expires { "Certificate will expire\n" } else { "Certificate will not expire\n" };
    } else if !options.has("noout") {
        shown += &encode(block);
    }
    write(call, options.value("out"), shown).await?;
    Ok(i32::from(expires))
}

/// Runs `req` for an existing request.
pub(super) async fn request(call: &Call<'_>) -> ProgramResult {
    let options = options(call, "in out", "noout subject text")?;
    let Some([text, subject, pem]) = request_parts(&read(call, options.value("in")).await?) else {
        return refuse(call, "Unable to load X509 request");
    };
    let parts =
        [(options.has("text"), text), (options.has("subject"), subject), (!options.has("noout"), pem)];
    let shown = parts.into_iter().filter_map(|(is_shown, text)| is_shown.then_some(text));
    write(call, options.value("out"), shown.collect::<String>()).await
}

/// Returns the output of `-text`, that of `-subject`, and the request itself.
pub(super) fn request_parts(pem: &str) -> Option<[String; 3]> {
    let block = block(pem, "CERTIFICATE REQUEST")?;
    let (_, request) = X509CertificationRequest::from_der(&block.contents).ok()?;
    let subject = text::name(&request.certification_request_info.subject, ", ");
    Some([text::request(&request), format!("subject={subject}\n"), encode(&block)])
}

fn block(pem: &str, label: &str) -> Option<Pem> {
    Pem::iter_from_buffer(pem.as_bytes()).map_while(Result::ok).find(|own| own.label == label)
}

/// Returns a block without the rest of its file, which may hold a private key.
fn encode(Pem { label, contents }: &Pem) -> String {
    let lines: String = contents.chunks(48).map(|line| STANDARD.encode(line) + "\n").collect();
    format!("-----BEGIN {label}-----\n{lines}-----END {label}-----\n")
}
