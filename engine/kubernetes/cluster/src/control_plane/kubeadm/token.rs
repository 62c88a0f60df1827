//! `kubeadm token`: bootstrap tokens, which are Secrets in `kube-system`. Counterpart: `cmd/token.go`.

use std::fmt;
use std::time::Duration;

use http::Method;
use jiff::Timestamp;
use labkit_api::duration::{human_duration, parse_duration};
use labkit_flags::Flag;
use labkit_pki::Certificate;
use labkit_shell::columns;
use labkit_sim::World;
use rand::Rng as _;
use serde_json::{Value, json};

use super::api::from_base64;
use super::command::{ADMIN_CONF, Kubeadm, Outcome, parse};
use super::config::TOKEN_GROUP;

const SECRETS: &str = "/api/v1/namespaces/kube-system/secrets";
const TYPE: &str = "bootstrap.kubernetes.io/token";
const KUBECONFIG: Flag = Flag::value("kubeconfig");
const ID_LENGTH: usize = 6;
const SECRET_LENGTH: usize = 16;
const CHARACTERS: &[u8] = b"0123456789abcdefghijklmnopqrstuvwxyz";

/// A token such as `abcdef.0123456789abcdef`. Its ID is public.
pub(super) struct Token {
    pub id: String,
    pub secret: String,
}

impl Token {
    /// A replay draws the same tokens, so that the recorded `kubeadm join` works.
    pub fn generate(world: &World) -> Token {
        let mut rng = world.draw("kubeadm/token").rng;
        let mut part = |length: usize| -> String {
            (0..length).map(|_| char::from(CHARACTERS[usize::from(rng.gen_range(0..36_u8))])).collect()
        };
        Token { id: part(ID_LENGTH), secret: part(SECRET_LENGTH) }
    }

    pub fn parse(text: &str) -> Result<Token, String> {
        match text.split_once('.') {
            Some((id, secret)) if is_part(id, ID_LENGTH) && is_part(secret, SECRET_LENGTH) => {
                Ok(Token { id: id.to_owned(), secret: secret.to_owned() })
            }
            _ => Err(format!("the bootstrap token {text:?} is not of the form [a-z0-9]{{6}}.[a-z0-9]{{16}}")),
        }
    }
}

impl fmt::Display for Token {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}.{}", self.id, self.secret)
    }
}

fn is_part(text: &str, length: usize) -> bool {
    text.len() == length && text.bytes().all(|byte| CHARACTERS.contains(&byte))
}

pub(super) async fn create(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let known =
        [KUBECONFIG, Flag::value("description"), Flag::value("ttl"), Flag::switch("print-join-command")];
    let flags = parse("token create", arguments, &known, 1)?;
    let ttl = flags.value("ttl").unwrap_or("24h");
    let invalid = || format!("invalid argument {ttl:?} for \"--ttl\" flag");
    let ttl = parse_duration(ttl).map_err(|_| invalid())?;
    let path = flags.value("kubeconfig").unwrap_or(ADMIN_CONF);
    let api = kubeadm.connect_with(path)?;
    let token = match flags.operands.first() {
        Some(text) => Token::parse(text)?,
        None => Token::generate(kubeadm.cluster.world()),
    };
    let mut data = json!({
        "token-id": token.id, "token-secret": token.secret, "auth-extra-groups": TOKEN_GROUP,
        "usage-bootstrap-authentication": "true", "usage-bootstrap-signing": "true",
    });
    if !ttl.is_zero() {
        let expiration = kubeadm.call.now().checked_add(ttl).map_err(|_| invalid())?;
        data["expiration"] = json!(expiration.strftime("%FT%TZ").to_string());
    }
    if let Some(description) = flags.value("description") {
        data["description"] = json!(description);
    }
    let metadata = json!({"name": format!("bootstrap-token-{}", token.id)});
    let secret =
        json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": TYPE, "stringData": data});
    let created = api.send(Method::POST, SECRETS, Some(secret)).await;
    created.map_err(|error| format!("failed to create the bootstrap token {:?}: {error}", token.id))?;
    if !flags.is_on("print-join-command") {
        return kubeadm.say(token).await;
    }
    let pin = Certificate::parse(&kubeadm.kubeconfig(path)?.authority_pem)?.public_key_pin();
    kubeadm
        .say(format!("kubeadm join {} --token {token} --discovery-token-ca-cert-hash {pin}", api.server))
        .await
}

pub(super) async fn list(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let flags = parse("token list", arguments, &[KUBECONFIG], 0)?;
    let api = kubeadm.connect_with(flags.value("kubeconfig").unwrap_or(ADMIN_CONF))?;
    let secrets = api.list(&format!("{SECRETS}?fieldSelector=type%3D{TYPE}")).await;
    let secrets = secrets.map_err(|error| format!("failed to list bootstrap tokens: {error}"))?;
    if secrets.is_empty() {
        return Ok(());
    }
    let heads = ["TOKEN", "TTL", "EXPIRES", "USAGES", "DESCRIPTION", "EXTRA GROUPS"];
    let mut rows = vec![heads.map(str::to_owned).to_vec()];
    rows.extend(secrets.iter().map(|secret| row(secret, kubeadm.call.now())));
    Ok(kubeadm.call.print(columns(&rows, 10)).await?)
}

fn row(secret: &Value, now: Timestamp) -> Vec<String> {
    let data = |key: &str| from_base64(&secret["data"][key]);
    let or = |text: String, empty: &str| if text.is_empty() { empty.to_owned() } else { text };
    let ttl = match data("expiration").parse::<Timestamp>() {
        Ok(end) => Duration::try_from(end.duration_since(now)).map_or("<invalid>".to_owned(), human_duration),
        Err(_) => "<forever>".to_owned(),
    };
    let mut usages = vec!["authentication", "signing"];
    usages.retain(|usage| data(&format!("usage-bootstrap-{usage}")) == "true");
    vec![
        format!("{}.{}", data("token-id"), data("token-secret")),
        ttl,
        or(data("expiration"), "<never>"),
        or(usages.join(","), "<none>"),
        or(data("description"), "<none>"),
        or(data("auth-extra-groups"), "<none>"),
    ]
}

pub(super) async fn delete(kubeadm: &Kubeadm<'_>, arguments: &[&str]) -> Outcome {
    let flags = parse("token delete", arguments, &[KUBECONFIG], usize::MAX)?;
    if flags.operands.is_empty() {
        return Err("missing argument; 'token delete' needs a token or its ID".to_owned().into());
    }
    let api = kubeadm.connect_with(flags.value("kubeconfig").unwrap_or(ADMIN_CONF))?;
    for word in &flags.operands {
        let id = if is_part(word, ID_LENGTH) { word.clone() } else { Token::parse(word)?.id };
        let deleted = api.send(Method::DELETE, &format!("{SECRETS}/bootstrap-token-{id}"), None).await;
        deleted.map_err(|error| format!("failed to delete bootstrap token {id:?}: {error}"))?;
        kubeadm.say(format!("bootstrap token {id:?} deleted")).await?;
    }
    Ok(())
}
