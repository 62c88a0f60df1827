//! Values that differ from student to student. Students cannot copy from each other, and every submission can still be
//! graded again with the same values.
//!
//! - `templates`: the forms in which files use a variant.

mod templates;

use std::collections::BTreeMap;
use std::time::Duration;

use labkit_api::duration::format_duration;
use labkit_notation::duration::{LabDuration, millis};
use labkit_notation::template::plain_text;
use labkit_sim::Seed;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use unicode_normalization::UnicodeNormalization;

pub(crate) use templates::{is_template_of, uses_variant};
pub use templates::{template_names, template_values};

/// Validation tries at least both ends of each range, and not all choices of a very long list.
const SAMPLES_MIN: usize = 2;
const SAMPLES_MAX: usize = 32;

/// A pseudorandom value, derived from the names of the lab and the student.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[schemars(extend("x-one-of-fields" = {"what": "variant", "fields": ["duration", "choice", "integer", "word"]}))]
pub struct Variant {
    /// A duration in this range, with millisecond precision.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duration: Option<[LabDuration; 2]>,
    /// One of the listed values.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(min = 1))]
    pub choice: Option<Vec<Value>>,
    /// An integer in this range, including both bounds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub integer: Option<[i64; 2]>,
    /// An invented word of lowercase letters, whose length is in this range.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub word: Option<[u8; 2]>,
}

impl Variant {
    /// Returns a fixed value for validation: the ends of a range in turn, or each choice in turn.
    fn sample_value(&self, index: usize) -> Value {
        let end = index % 2;
        if let Some(lengths) = self.word {
            return invent_word(lengths[end].into(), index as u64).into();
        }
        if let Some(ends) = self.duration {
            return Value::from(ends[end].to_string());
        }
        if let Some(ends) = self.integer {
            return Value::from(ends[end]);
        }
        let choices = self.choice.as_deref().unwrap_or_default();
        choices.get(index % choices.len().max(1)).cloned().unwrap_or(Value::Null)
    }

    fn draw(&self, seed: Seed) -> Value {
        let between = |low: u64, high: u64| low + seed.0 % (high.saturating_sub(low) + 1).max(1);
        if let Some([low, high]) = self.word {
            return invent_word(between(low.into(), high.into()), seed.0).into();
        }
        if let Some([low, high]) = self.duration {
            let drawn = Duration::from_millis(between(millis(low.0), millis(high.0)));
            return Value::from(format_duration(drawn));
        }
        if let Some([low, high]) = self.integer {
            let offset = between(0, high.saturating_sub(low).unsigned_abs());
            return Value::from(low.saturating_add_unsigned(offset));
        }
        let choices = self.choice.as_deref().unwrap_or_default();
        let index = usize::try_from(between(0, choices.len().saturating_sub(1) as u64)).unwrap_or(0);
        choices.get(index).cloned().unwrap_or(Value::Null)
    }
}

/// Generates a word from a seed. Consonants and vowels take turns, so that it can be pronounced.
fn invent_word(length: u64, seed: u64) -> String {
    let letter = |index: u64| {
        let letters: &[u8] = if index.is_multiple_of(2) { b"bdfgklmnprstvz" } else { b"aeiou" };
        let drawn = mix_bits(seed.wrapping_add(mix_bits(index + 1))) % letters.len() as u64;
        char::from(letters[drawn as usize])
    };
    (0..length).map(letter).collect()
}

/// Returns the inputs for the run of a trial. Seed 0 has the first values. The others go through the choices in their
/// order, so that a few seeds try all of them.
pub(crate) fn draw_inputs(inputs: &BTreeMap<String, Variant>, seed: u64) -> BTreeMap<String, Value> {
    let of_input = |(name, input): (&String, &Variant)| {
        let value = if input.choice.is_some() || (seed == 0 && input.word.is_none()) {
            input.sample_value(usize::try_from(seed).unwrap_or_default())
        } else {
            input.draw(Seed(mix_bits(Seed(seed).derive(&format!("input/{name}")).0)))
        };
        (name.clone(), value)
    };
    inputs.iter().map(of_input).collect()
}

/// Draws the value of each variant from a seed.
pub fn draw(variants: &BTreeMap<String, Variant>, lab: &str, seed: Seed) -> BTreeMap<String, Value> {
    let of = |name: &str| Seed(mix_bits(seed.derive(&format!("variant/{lab}/{name}")).0));
    variants.iter().map(|(name, variant)| (name.clone(), variant.draw(of(name)))).collect()
}

/// Returns sample draws for validation: the lowest values, the highest values, and each choice at least once.
pub(crate) fn samples(variants: &BTreeMap<String, Variant>) -> Vec<BTreeMap<String, Value>> {
    let choices =
        variants.values().filter_map(|variant| variant.choice.as_ref()).map(Vec::len).max().unwrap_or(0);
    let count = if variants.is_empty() { 1 } else { choices.clamp(SAMPLES_MIN, SAMPLES_MAX) };
    let sample = |index: usize| {
        variants.iter().map(|(name, variant)| (name.clone(), variant.sample_value(index))).collect()
    };
    (0..count).map(sample).collect()
}

/// Reads the variants and the inputs of a file that may have errors elsewhere. Invalid ones are skipped.
pub(crate) fn parse_valid(lab: &Value) -> BTreeMap<String, Variant> {
    parse_field(lab, "inputs").into_iter().chain(parse_field(lab, "variants")).collect()
}

/// Reads `variants` or `inputs`. Invalid entries are skipped, because the schema reports them.
pub(crate) fn parse_field(lab: &Value, field: &str) -> BTreeMap<String, Variant> {
    let variants = lab.get(field).and_then(Value::as_object);
    let read =
        |(name, value): (&String, &Value)| Some((name.clone(), serde_json::from_value(value.clone()).ok()?));
    variants.into_iter().flatten().filter_map(read).collect()
}

/// The seed of a student's lab. It depends only on the two names, so that it is the same on every machine. Names are
/// normalized to NFC, because macOS stores Korean file names in decomposed form.
pub fn student_seed(lab: &str, student: &str) -> u64 {
    // Other spellings of an ID are not unified, because that would change the variants of existing work.
    let name: String = format!("{lab}/{student}").nfc().collect();
    labkit_sim::seed::fnv1a(name.as_bytes())
}

/// The seed of a lab that is started with this student ID, or with none.
pub fn starting_seed(lab: &str, student: Option<&str>) -> u64 {
    student.map_or(1, |student| student_seed(lab, student))
}

/// Fills in the variants in a README. Any other `${...}` stays, because the page may contain shell commands.
pub fn fill_in(page: &str, values: &BTreeMap<String, Value>) -> String {
    values.iter().fold(page.to_owned(), |page, (name, value)| {
        page.replace(&format!("${{{name}}}"), &plain_text(value))
    })
}

/// Mixes the bits with SplitMix64's final steps, so that neighbouring seeds give unrelated values.
pub(crate) fn mix_bits(mut bits: u64) -> u64 {
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_seed_does_not_depend_on_unicode_normalization() {
        let apart: String = "한지우 É".nfd().collect();
        assert_ne!(apart, "한지우 É");
        assert_eq!(student_seed("lab", &apart), student_seed("lab", "한지우 É"));
        assert_ne!(student_seed("lab", "kim"), student_seed("lab", "Kim"));
    }

    #[test]
    fn seeds_go_through_the_choices_of_an_input_and_invent_words() {
        let inputs = json!({"size": {"choice": [2, 0, 7]}, "name": {"word": [4, 9]}});
        let inputs = serde_json::from_value(inputs).unwrap();
        let draws: Vec<_> = (0..6).map(|seed| draw_inputs(&inputs, seed)).collect();
        assert_eq!(
            draws.iter().map(|drawn| drawn["size"].as_i64().unwrap()).collect::<Vec<_>>(),
            [2, 0, 7, 2, 0, 7]
        );
        let words = draws
            .iter()
            .map(|drawn| drawn["name"].as_str().unwrap())
            .collect::<std::collections::BTreeSet<_>>();
        assert_eq!(words.len(), 6);
        assert!(words.iter().all(|word| (4..=9).contains(&word.len())), "{words:?}");
    }

    #[test]
    fn draws_are_reproducible_and_cover_the_range() {
        let variants = serde_json::from_value(json!({
            "killAt": {"duration": ["2s", "6s"]}, "n": {"integer": [-3, 3]}, "node": {"choice": ["worker1", "worker2"]}
        }))
        .unwrap();
        let draws: Vec<_> = (0..100).map(|seed| draw(&variants, "lab", Seed(seed))).collect();
        assert_eq!(draws[7], draw(&variants, "lab", Seed(7)));
        for drawn in &draws {
            let kill_at = LabDuration::parse(drawn["killAt"].as_str().unwrap()).unwrap();
            assert!((LabDuration::seconds(2)..=LabDuration::seconds(6)).contains(&kill_at));
            assert!((-3..=3).contains(&drawn["n"].as_i64().unwrap()));
        }
        assert!(
            draws.iter().any(|drawn| drawn["node"] == "worker1")
                && draws.iter().any(|drawn| drawn["node"] == "worker2")
        );
        assert!((-3..=3).all(|n| draws.iter().any(|drawn| drawn["n"] == n)));
    }
}
