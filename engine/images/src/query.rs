//! Query parameters of HTTP requests to containers.

/// Returns the first value of a parameter; empty if it is missing.
pub fn query_value(query: &str, name: &str) -> String {
    let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    let text = pairs.find(|(found, _)| *found == name).map(|(_, value)| value.replace('+', " "));
    percent_encoding::percent_decode_str(&text.unwrap_or_default()).decode_utf8_lossy().into_owned()
}
