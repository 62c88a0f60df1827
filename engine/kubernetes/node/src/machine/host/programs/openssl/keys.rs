//! The commands that create private keys and random bytes.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use labkit_gaps::Gap;
use labkit_pki::Key;
use labkit_shell::{Call, Options};
use labkit_sim::Rng;
use rand::RngCore;

use super::{
    ProgramError, ProgramResult, failure, number, options, options_and_operands, read, refuse, write,
};

const BITS_DEFAULT: &str = "2048";
/// Maximum size of the output of `rand`, in bytes.
const RANDOM_MAX: usize = 1 << 20;

/// Runs `genrsa [BITS]`.
pub(super) async fn genrsa(call: &Call<'_>) -> ProgramResult {
    let options = options_and_operands(call, "out", "", 1)?;
    let key = rsa(call, options.operands.first().map_or(BITS_DEFAULT, String::as_str))?;
    save(call, options.value("out"), &key.pem()).await
}

pub(super) async fn genpkey(call: &Call<'_>) -> ProgramResult {
    let options = options(call, "algorithm out pkeyopt", "quiet")?;
    let key = generate(call, options.value("algorithm").unwrap_or_default(), &options)?;
    save(call, options.value("out"), &key.pem()).await
}

pub(super) async fn ecparam(call: &Call<'_>) -> ProgramResult {
    let options = options(call, "name out", "genkey noout")?;
    if !options.has("genkey") {
        return refuse(call, "labkit needs -genkey");
    }
    let blocks = elliptic(call, options.value("name").unwrap_or_default())?.sec1_pem().unwrap_or_default();
    // `-noout` omits the parameters.
    save(call, options.value("out"), &blocks[usize::from(options.has("noout"))..].concat()).await
}

/// Runs `rsa` and `pkey`.
pub(super) async fn convert(call: &Call<'_>) -> ProgramResult {
    let options = options(call, "in out", "pubout")?;
    let key = load(call, options.value("in")).await?;
    if call.arguments()[0] == "rsa" && key.sec1_pem().is_some() {
        failure(1, "Not an RSA key")
    } else if options.has("pubout") {
        write(call, options.value("out"), key.public_pem()).await
    } else {
        save(call, options.value("out"), &key.pem()).await
    }
}

/// Runs `rand LENGTH`.
pub(super) async fn rand(call: &Call<'_>) -> ProgramResult {
    let options = options_and_operands(call, "out", "base64 hex", 1)?;
    let length: usize = number(call, options.operands.first().map_or("", String::as_str))?;
    if length > RANDOM_MAX {
        return refuse(call, format!("labkit creates at most {RANDOM_MAX} bytes"));
    }
    let mut bytes = vec![0; length];
    random_stream(call).fill_bytes(&mut bytes);
    if options.has("hex") {
        bytes = bytes.iter().flat_map(|byte| format!("{byte:02x}").into_bytes()).chain(*b"\n").collect();
    } else if options.has("base64") {
        bytes = bytes.chunks(48).flat_map(|line| (STANDARD.encode(line) + "\n").into_bytes()).collect();
    }
    write(call, options.value("out"), bytes).await
}

/// Generates a key of an algorithm such as `rsa:2048` or `EC`, with the settings of `-pkeyopt`.
pub(super) fn generate(call: &Call<'_>, algorithm: &str, options: &Options) -> Result<Key, ProgramError> {
    let algorithm = algorithm.to_lowercase();
    let (name, mut value, create): (_, _, fn(&Call<'_>, &str) -> _) = match algorithm.split_once(':') {
        Some(("rsa", bits)) => ("rsa_keygen_bits:", bits, rsa),
        None if algorithm == "rsa" => ("rsa_keygen_bits:", BITS_DEFAULT, rsa),
        None if algorithm == "ec" => ("ec_paramgen_curve:", "", elliptic),
        _ => return refuse(call, "labkit creates only keys of the algorithms RSA and EC"),
    };
    for setting in options.values("pkeyopt") {
        let Some(given) = setting.strip_prefix(name) else {
            return refuse(call, Gap::only("-pkeyopt", format!("{name}VALUE")).message());
        };
        value = given;
    }
    create(call, value)
}

fn rsa(call: &Call<'_>, bits: &str) -> Result<Key, ProgramError> {
    let key = Key::generate_rsa(&mut random_stream(call), number(call, bits)?);
    key.map_or_else(|| refuse(call, "labkit creates only RSA keys of 2048, 3072 or 4096 bits"), Ok)
}

fn elliptic(call: &Call<'_>, curve: &str) -> Result<Key, ProgramError> {
    match curve {
        "prime256v1" | "secp256r1" | "P-256" => Ok(Key::generate(&mut random_stream(call))),
        _ => refuse(call, Gap::only("openssl", "the curve prime256v1 (P-256)").message()),
    }
}

fn random_stream(call: &Call<'_>) -> Rng {
    let mut rng = call.context.random_stream("openssl").unwrap_or_else(|| stream_of_earlier_editions(call));
    call.context.component.world().secret().stream(&format!("openssl/{}", rng.next_u64()))
}

fn stream_of_earlier_editions(call: &Call<'_>) -> Rng {
    let world = call.context.component.world();
    if call.context.runtime.is_replayed() {
        world.draw("openssl").rng
    } else {
        world.draw(&format!("openssl/{}", call.now())).rng
    }
}

pub(super) async fn load(call: &Call<'_>, name: Option<&str>) -> Result<Key, ProgramError> {
    Key::parse(&read(call, name).await?)
        .or_else(|why| refuse(call, format!("{}: {why}", name.unwrap_or("<stdin>"))))
}

/// Writes a private key. Only its owner can read a new file.
pub(super) async fn save(call: &Call<'_>, name: Option<&str>, pem: &str) -> ProgramResult {
    let new = name.map(|name| call.path(name)).filter(|path| call.files().node(path).is_none());
    write(call, name, pem).await?;
    if let Some(path) = new {
        // `-` is no file.
        let _ = call.files().set_mode(&path, 0o600);
    }
    Ok(0)
}
