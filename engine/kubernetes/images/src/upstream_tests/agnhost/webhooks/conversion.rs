//! The conversion webhook of agnhost: `hostPort` in version `v1` is `host` and `port` in `v2`.

use std::time::Duration;

use serde_json::{Map, Value, json};

use super::{Answer, Webhook};

pub(crate) fn webhook_at(path: &str) -> Option<Webhook> {
    (path == "/crdconvert").then_some(review)
}

fn review(request: &Value) -> Answer {
    let to = request["desiredAPIVersion"].as_str().unwrap_or_default();
    let objects = request["objects"].as_array().into_iter().flatten();
    let converted: Result<Vec<Value>, String> = objects.map(|object| convert(object, to)).collect();
    let response = match converted {
        Ok(objects) => json!({"convertedObjects": objects, "result": {"status": "Success"}}),
        Err(why) => json!({"result": {"status": "Failure", "message": why}}),
    };
    Answer::After(Duration::ZERO, response)
}

fn convert(object: &Value, to: &str) -> Result<Value, String> {
    let mut object = object.as_object().cloned().unwrap_or_default();
    let from = object.get("apiVersion").and_then(Value::as_str).unwrap_or_default().to_owned();
    match (from.as_str(), to) {
        ("stable.example.com/v1", "stable.example.com/v2") => split(&mut object)?,
        ("stable.example.com/v2", "stable.example.com/v1") => join(&mut object),
        (from, to) if from == to => {
            return Err(format!("conversion from a version to itself should not call the webhook: {to}"));
        }
        _ => return Err(format!("unexpected conversion version {to:?}")),
    }
    object.insert("apiVersion".to_owned(), json!(to));
    Ok(Value::Object(object))
}

fn split(object: &mut Map<String, Value>) -> Result<(), String> {
    let Some(host_port) = object.shift_remove("hostPort") else { return Ok(()) };
    let text = host_port.as_str().unwrap_or_default();
    let (host, port) = text.split_once(':').ok_or_else(|| format!("invalid hostPort value `{text}`"))?;
    object.insert("host".to_owned(), json!(host));
    object.insert("port".to_owned(), json!(port));
    Ok(())
}

fn join(object: &mut Map<String, Value>) {
    let [host, port] = ["host", "port"].map(|name| object.shift_remove(name));
    if host.is_none() && port.is_none() {
        return;
    }
    let text = |value: &Option<Value>| value.as_ref().and_then(Value::as_str).unwrap_or_default().to_owned();
    object.insert("hostPort".to_owned(), json!(format!("{}:{}", text(&host), text(&port))));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_and_port_are_converted_and_back() {
        let first = json!({"apiVersion": "stable.example.com/v1", "hostPort": "localhost:80"});
        let second = json!({"apiVersion": "stable.example.com/v2", "host": "localhost", "port": "80"});
        assert_eq!(convert(&first, "stable.example.com/v2"), Ok(second.clone()));
        assert_eq!(convert(&second, "stable.example.com/v1"), Ok(first.clone()));
        assert!(convert(&first, "stable.example.com/v1").is_err());
    }
}
