//! Parses answers as people type them: `1.5 s`, `1,250`, `1분 30초`, full-width digits, `"etcd2".`, `etcd/etcd2`. An
//! ambiguous number such as `1,234` has several readings.

use labkit_api::duration::parse_duration;
use labkit_run::normalized;

/// Time units in seconds.
pub(super) const TIME_UNITS: [(&[&str], f64); 7] = [
    (&["ns", "nanosecond", "nanoseconds", "나노초"], 1e-9),
    (&["us", "μs", "microsecond", "microseconds", "마이크로초"], 1e-6),
    (&["ms", "msec", "msecs", "millisecond", "milliseconds", "밀리초"], 1e-3),
    (&["s", "sec", "secs", "second", "seconds", "초"], 1.0),
    (&["m", "min", "mins", "minute", "minutes", "분"], 60.0),
    (&["h", "hr", "hrs", "hour", "hours", "시간"], 3600.0),
    (&["d", "day", "days", "일"], 86400.0),
];

/// Words for factors.
const FACTORS: [(&[&str], f64); 6] = [
    (&["k", "thousand", "천"], 1e3),
    (&["만"], 1e4),
    (&["million", "백만"], 1e6),
    (&["억"], 1e8),
    (&["백"], 1e2),
    (&["십"], 1e1),
];

/// Words before a number, and Korean endings after a number in a sentence.
const WORDS_BEFORE: [&str; 14] = [
    "~",
    "≈",
    "=",
    "약 ",
    "about ",
    "around ",
    "approx. ",
    "approximately ",
    "term",
    "ttl",
    "revision",
    "리비전",
    "arrow",
    "화살표",
];
const WORDS_AFTER: [&str; 7] = ["입니다", "이에요", "예요", "이다", "정도", "쯤", "동안"];

/// Nouns that may follow a name, as in `the DELETE event`.
pub(super) const NOUNS_AFTER: [&str; 6] = [" event", " message", " member", " 이벤트", " 메시지", " 멤버"];

/// Whether an answer is this name. An article or the kind may precede it, as in `etcd/etcd2` and `pod/web`, or follow it.
pub(super) fn matches_name(right: &str, answer: &str) -> bool {
    let right = normalized(right);
    let answer = normalized(answer);
    let bare = answer.strip_prefix("the ").unwrap_or(&answer);
    if !right.is_empty()
        && NOUNS_AFTER.iter().chain(&[""]).any(|noun| bare.strip_suffix(noun) == Some(&right))
    {
        return true;
    }
    let is_kind = |word: &str| {
        let word = word.split('.').next().unwrap_or_default();
        let served = labkit_cluster::resources();
        word == "etcd"
            || served
                .iter()
                .any(|resource| resource.plural == word || resource.gvk.kind.to_lowercase() == word)
    };
    answer == right || answer.split_once('/').is_some_and(|(kind, name)| name == right && is_kind(kind))
}

/// Returns a number in digits with its unit, without the words around them.
pub(super) fn quantity(text: &str) -> String {
    let text = normalized(text);
    let mut bare = text.as_str();
    while let Some(rest) = WORDS_BEFORE.iter().find_map(|word| bare.strip_prefix(word)) {
        bare = rest.trim_start();
    }
    let bare = WORDS_AFTER.iter().find_map(|word| bare.strip_suffix(word)).unwrap_or(bare).trim();
    with_digits(bare)
}

/// Returns all readings of a number. Durations are in seconds.
pub(super) fn numbers(text: &str) -> Vec<f64> {
    let bare = &quantity(text);
    let mut found: Vec<f64> = bare.parse().into_iter().collect();
    found.extend(parse_duration(bare).map(|time| time.as_secs_f64()));
    found.extend(figures(bare));
    found.extend(with_units(bare));
    found.retain(|number| number.is_finite());
    found
}

/// Small numbers as words. In Korean they have another form before a counter.
const NUMBER_WORDS: [&[&str]; 13] = [
    &["zero", "none", "없음"],
    &["one", "once", "하나", "한"],
    &["two", "twice", "둘", "두"],
    &["three", "셋", "세"],
    &["four", "넷", "네"],
    &["five", "다섯"],
    &["six", "여섯"],
    &["seven", "일곱"],
    &["eight", "여덟"],
    &["nine", "아홉"],
    &["ten", "열"],
    &["eleven", "열하나", "열한"],
    &["twelve", "열둘", "열두"],
];
const KOREAN_COUNTERS: [&str; 5] = ["개", "대", "번", "명", "초"];

/// Replaces a number word at the start, as in `three`, `one pod` and `세 개`, by its digits.
fn with_digits(text: &str) -> String {
    let is_whole = |rest: &str| rest.is_empty() || rest.starts_with(' ') || KOREAN_COUNTERS.contains(&rest);
    for (number, words) in NUMBER_WORDS.iter().enumerate() {
        for word in *words {
            if let Some(rest) = text.strip_prefix(word)
                && is_whole(rest)
            {
                return format!("{number}{rest}");
            }
        }
    }
    text.to_owned()
}

/// Readings of a number without a unit. `,` and `.` may each be the decimal point; the other one, a space, `'` or `_`
/// separates thousands.
fn figures(text: &str) -> Vec<f64> {
    let (sign, digits) = match text.strip_prefix(['-', '−']) {
        Some(digits) => (-1.0, digits),
        None => (1.0, text.strip_prefix('+').unwrap_or(text)),
    };
    let marks = [(',', '.'), ('.', ','), (' ', '.'), (' ', ','), ('\'', '.'), ('_', '.')];
    let readings = marks.into_iter().filter_map(|(thousands, point)| parse_figure(digits, thousands, point));
    readings.map(|number| sign * number).collect()
}

/// Parses a number without a sign, given its separator of thousands and its decimal point.
fn parse_figure(digits: &str, thousands: char, point: char) -> Option<f64> {
    let all_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let (whole, decimals) = digits.split_once(point).unwrap_or((digits, "0"));
    let mut groups = whole.split(thousands);
    let first = groups.next()?;
    if !all_digits(first) || !all_digits(decimals) {
        return None;
    }
    if whole.contains(thousands) && (first.len() > 3 || first.starts_with('0')) {
        return None;
    }
    if !groups.all(|group| group.len() == 3 && all_digits(group)) {
        return None;
    }
    format!("{}.{decimals}", whole.replace(thousands, "")).parse().ok()
}

/// A number with the word after it, such as `30 s` in `1 min 30 s`.
struct Term<'a> {
    /// The possible values of the digits.
    readings: Vec<f64>,
    unit: &'a str,
}

impl Term<'_> {
    /// What the unit multiplies the number by, if it is a unit of time or a word such as `thousand`.
    fn factor(&self) -> Option<f64> {
        let (_, factor) = TIME_UNITS.iter().chain(&FACTORS).find(|(words, _)| words.contains(&self.unit))?;
        Some(*factor)
    }

    /// The possible values of a quantity that has only this term.
    fn values(&self) -> Vec<f64> {
        if self.unit == "%" {
            return self.readings.iter().flat_map(|percent| [*percent, percent / 100.0]).collect();
        }
        if let Some(factor) = self.factor() {
            return self.readings.iter().map(|reading| reading * factor).collect();
        }
        let is_number_word = NUMBER_WORDS.iter().any(|words| words.contains(&self.unit));
        let is_noun = !self.unit.is_empty() && self.unit.chars().all(char::is_alphabetic) && !is_number_word;
        if is_noun { self.readings.clone() } else { Vec::new() }
    }
}

fn split_into_terms(text: &str) -> Vec<Term<'_>> {
    let is_in_figure =
        |c: char| c.is_ascii_digit() || matches!(c, '.' | ',' | ' ' | '\'' | '_' | '+' | '-' | '−');
    let mut terms = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let (figure, after) = rest.split_at(rest.find(|c| !is_in_figure(c)).unwrap_or(rest.len()));
        let (unit, next) = after.split_at(after.find(|c: char| c.is_ascii_digit()).unwrap_or(after.len()));
        terms.push(Term { readings: figures(figure.trim()), unit: unit.trim().trim_end_matches(',') });
        rest = next;
    }
    terms
}

/// Readings of a number with units, such as `1 min 30 s` and `1만 2천`, or with a counted noun, such as `3 members`.
fn with_units(text: &str) -> Vec<f64> {
    match split_into_terms(text).as_slice() {
        [] => Vec::new(),
        [term] => term.values(),
        terms => sum_of(terms).into_iter().collect(),
    }
}

/// Adds the terms of one quantity, whose units must decrease: `1s, 2s` is a list.
fn sum_of(terms: &[Term<'_>]) -> Option<f64> {
    if !terms.is_sorted_by(|term, next| term.factor() > next.factor()) {
        return None;
    }
    terms.iter().map(|term| Some(term.readings.first()? * term.factor()?)).sum()
}

/// Parses yes or no.
pub(super) fn boolean(text: &str) -> Option<bool> {
    match normalized(text).as_str() {
        "true" | "yes" | "y" | "o" | "예" | "네" | "참" | "맞다" => Some(true),
        "false" | "no" | "n" | "x" | "아니오" | "아니요" | "거짓" | "아니다" => Some(false),
        _ => None,
    }
}

/// Returns several ways to split a text into a list: at commas, at all common separators, and at spaces.
pub(super) fn lists(text: &str) -> Vec<Vec<&str>> {
    let bare = without_brackets(text);
    vec![text.split(',').map(str::trim).collect(), at_separators(bare), bare.split_whitespace().collect()]
}

/// Returns the items of a list, or `None` if it has more than `count_max`. Spaces separate items, unless the list
/// has other separators and would then be too long: `the quota, a pod` has two items, and each must match as a whole.
pub(super) fn items(text: &str, count_max: usize) -> Option<Vec<String>> {
    let parts = at_separators(without_brackets(text));
    let is_item = |word: &&str| !["and", "&", "그리고", "및"].contains(word);
    let words: Vec<&str> = parts.iter().flat_map(|part| part.split_whitespace()).filter(is_item).collect();
    let items: Vec<&str> = if words.len() <= count_max {
        // A correct answer may have several words.
        parts.into_iter().chain(words).collect()
    } else if (2..=count_max).contains(&parts.len()) {
        parts
    } else {
        return None;
    };
    Some(items.into_iter().map(str::to_owned).collect())
}

pub(super) fn without_brackets(text: &str) -> &str {
    let text = text.trim();
    text.strip_prefix(['[', '(']).and_then(|text| text.strip_suffix([']', ')'])).unwrap_or(text)
}

/// Splits a list at commas, semicolons, line breaks, arrows and the word `and`.
pub(super) fn at_separators(text: &str) -> Vec<&str> {
    let parts = text.split([',', ';', '\n', '、', '，', '→', '>']);
    let parts = parts.flat_map(|part| part.trim_end_matches('-').split(" and ")).map(str::trim);
    parts.filter(|part| !part.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(text: &str, expected: &[f64]) {
        let mut found = numbers(text);
        found.sort_by(f64::total_cmp);
        found.dedup_by(|a, b| (*a - *b).abs() < 1e-9);
        assert_eq!(found, expected, "{text}");
    }

    #[test]
    fn numbers_are_read_as_people_type_them() {
        check("1250", &[1250.0]);
        check("1,250", &[1.25, 1250.0]);
        check("1.250", &[1.25, 1250.0]);
        check("1,250.5", &[1250.5]);
        check("1.250,5", &[1250.5]);
        check("1 250 000", &[1_250_000.0]);
        check("0.500", &[0.5]);
        check("2,5", &[2.5]);
        check("１，２５０", &[1.25, 1250.0]);
        check("-3", &[-3.0]);
        check("1e3", &[1000.0]);
        check("12,34", &[12.34]);
        check("1만 2천", &[12_000.0]);
        check("4.3k", &[4300.0]);
        check("50 %", &[0.5, 50.0]);
    }

    #[test]
    fn durations_are_converted_to_seconds() {
        for text in
            ["90", "90s", "90 s", "90초", "1분 30초", "1m30s", "1 min 30 s", "90 seconds.", "1.5 minutes"]
        {
            check(text, &[90.0]);
        }
        check("1500 ms", &[1.5]);
        check("약 1,5초 정도", &[1.5]);
        check("~2.5 sec", &[2.5]);
        check("2.5초입니다.", &[2.5]);
    }

    #[test]
    fn a_number_may_have_a_counted_noun_but_no_other_text() {
        for text in ["TERM 3", "ttl=3", "3 members", "3개", "three", "Three members", "셋", "세 개", "세개"]
        {
            check(text, &[3.0]);
        }
        for text in [
            "three or four",
            "onerous",
            "세상",
            "3 or 4",
            "not 3",
            "etcd3",
            "3/4",
            "NaN",
            "inf",
            "1.2.3",
            "",
            "~",
            "-",
            "3 of 5",
        ] {
            check(text, &[]);
        }
    }

    #[test]
    fn names_may_have_quotes_and_a_kind() {
        for answer in [
            "etcd2",
            "etcd2 멤버",
            "(etcd2)",
            "- etcd2",
            " ETCD2 ",
            "\"etcd2\"",
            "“etcd2”.",
            "etcd2.",
            "etcd/etcd2",
            "ｅｔｃｄ２",
            "`etcd2`",
        ] {
            assert!(matches_name("etcd2", answer), "{answer}");
        }
        assert!(matches_name("web", "deployment.apps/web") && matches_name("web", "pods/web"));
        assert!(matches_name("한지우", "\u{1112}\u{1161}\u{11ab}\u{110c}\u{1175}\u{110b}\u{116e}"));
        for answer in ["etcd1", "etcd1/etcd2", "a/b/etcd2", "etcd2 or etcd3", ".", "\"\""] {
            assert!(!matches_name("etcd2", answer), "{answer}");
        }
        assert!(!matches_name("", ".") && !matches_name("b", "a/b"));
    }

    #[test]
    fn lists_are_split_at_common_separators() {
        for text in
            ["a, b, c", "[a, b, c]", "a -> b -> c", "a → b → c", "a;b;c", "a b c", "a, b and c", "a\nb\nc\n"]
        {
            assert!(lists(text).contains(&vec!["a", "b", "c"]), "{text}: {:?}", lists(text));
        }
    }
}
