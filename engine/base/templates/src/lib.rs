//! Translates the messages of templates and scripts. Both contain the English text: `{{t "Task {number}" number=index}}`
//! in a template, `t("Task {number}", { number })` in a script. A `context` comes first among the values.

#[cfg(test)]
use labkit_test_translations as _;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use handlebars::{Context, Handlebars, Helper, HelperResult, JsonRender, Output, RenderContext, html_escape};
use labkit_text::{Language, Message, Text, plural_form};
use regex::{Captures, Regex};
use serde_json::json;

/// The second form is for the theme's `index.hbs`, where only mdBook's helpers exist.
static IN_TEMPLATE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"\{\{(?:t |> t en=)"(?<id>[^"]+)"(?: context="(?<context>[^"]+)")?(?: \w+=[^\s"}]+)*\}\}"#)
        .expect("the pattern is valid")
});

/// A message must be in double quotes, and have no escapes.
static IN_SCRIPT: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r#"\b(?:t|plural)\(\s*"(?<id>[^"\\]+)"(?:,\s*(?:"(?<plural>[^"\\]+)"|\{\s*context: "(?<context>[^"]+)"))?"#)
        .expect("the pattern is valid")
});

/// Scripts get the plural form of each count below this one.
const COUNTS_LISTED: u64 = 200;

fn message<'a>(found: &Captures<'a>) -> Message<'a> {
    let part = |name| found.name(name).map_or("", |part| part.as_str());
    Message { context: part("context"), id: part("id"), plural: part("plural") }
}

/// Lists the messages of a Handlebars template.
pub fn in_template(source: &str) -> impl Iterator<Item = Message<'_>> {
    IN_TEMPLATE.captures_iter(source).map(|found| message(&found))
}

/// Lists the messages of a script.
pub fn in_script(source: &str) -> impl Iterator<Item = Message<'_>> {
    IN_SCRIPT.captures_iter(source).map(|found| message(&found))
}

/// Returns a script that provides the translations of the messages in `scripts` to `book/theme/book/messages.js`. It is
/// safe inside a `<script>` element.
pub fn catalogue_script(scripts: &str, language: Language) -> String {
    let translated = in_script(scripts).filter_map(|message| {
        let key = match message.context {
            "" => message.id.to_owned(),
            context => format!("{context}\u{4}{}", message.id),
        };
        let forms = message.forms(language);
        (forms != message.forms(Language::En)).then_some((key, forms))
    });
    let forms: BTreeMap<String, Vec<String>> = translated.collect();
    let plural_forms: Vec<usize> = (0..COUNTS_LISTED).map(|count| plural_form(language, count)).collect();
    let catalogue = json!({"forms": forms, "pluralForms": plural_forms}).to_string();
    format!("globalThis.labkitCatalogue = {};\n", catalogue.replace('<', "\\u003c"))
}

/// Returns a registry with these templates, by name, and the helper `t`.
pub fn templates(sources: &[(&str, &str)], language: Language) -> Handlebars<'static> {
    let mut registry = Handlebars::new();
    registry.set_strict_mode(true);
    for (name, source) in sources {
        registry.register_template_string(name, source).expect("the templates are checked by a test");
    }
    register(&mut registry, "t", move |helper| {
        let context = helper.hash_get("context").and_then(|context| context.value().as_str());
        let message = Message { context: context.unwrap_or_default(), ..Message::new(argument(helper)) };
        let values = helper.hash().iter();
        let values = values.map(|(name, value)| (*name, Cow::Owned(Text::plain(value.value().render()))));
        html_escape(message.format(0, &Vec::from_iter(values)).for_language(language))
    });
    registry
}

/// Adds a helper that returns HTML.
pub fn register(
    registry: &mut Handlebars<'static>,
    name: &str,
    helper: impl Fn(&Helper<'_>) -> String + Send + Sync + 'static,
) {
    let call = move |given: &Helper<'_>,
                     _: &Handlebars<'_>,
                     _: &Context,
                     _: &mut RenderContext<'_, '_>,
                     out: &mut dyn Output|
          -> HelperResult { Ok(out.write(&helper(given))?) };
    registry.register_helper(name, Box::new(call));
}

/// The first argument of a helper, if it is a string.
pub fn argument<'a>(helper: &'a Helper<'_>) -> &'a str {
    helper.param(0).and_then(|text| text.value().as_str()).unwrap_or_default()
}

/// Replaces the messages of a template that mdBook renders by their translations.
pub fn translate_template(source: &str, language: Language) -> String {
    let translate = |found: &Captures<'_>| {
        html_escape(message(found).format(0, &[]).for_language(language)).replace('{', "&#123;")
    };
    IN_TEMPLATE.replace_all(source, translate).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_gets_only_the_messages_of_its_scripts() {
        let script = r#"t("Close"); split("Search"); t(
            "Pause", { context: "clock" }); plural("{count} result", "{count} results", count); t("unknown")"#;
        let forms =
            r#"{"Close":["닫기"],"clock\u0004Pause":["멈추기"],"{count} result":["검색 결과 {count}개"]}"#;
        assert!(catalogue_script(script, Language::Ko).contains(forms));
        assert!(catalogue_script(script, Language::En).contains(r#""forms":{},"pluralForms":[1,0,1,"#));
    }

    #[test]
    fn a_translation_is_never_markup() {
        let language = "eo".parse().unwrap();
        let catalogue =
            labkit_text::Catalogue::parse("msgid \"\"\nmsgstr \"\"\nmsgid \"Close\"\nmsgstr \"</script>\"");
        labkit_text::install(language, catalogue.unwrap());
        assert!(catalogue_script(r#"t("Close")"#, language).contains(r"\u003c/script>"));
        assert_eq!(translate_template(r#"{{> t en="Close"}}"#, language), "&lt;/script&gt;");
        let registry =
            templates(&[("page", r#"{{t "Close"}} {{t "{points} points" points=this}}"#)], language);
        assert_eq!(registry.render("page", &"<").unwrap(), "&lt;/script&gt; &lt; points");
    }
}
