//! Compares a student's objects with those of the solution, whatever the student has named and labelled them.

use std::collections::BTreeSet;

use labkit_api::json::Json;
use labkit_notation::template::plain_text;
use labkit_objects::{FieldPath, Versions};
use labkit_reports::finding::Literal;
use labkit_reports::report::{Difference, DifferenceKind};
use serde_json::Value;

/// The fields whose labels a student chooses. The checks show whether they select the right pods.
const LABEL_FIELDS: [&str; 3] = ["labels", "matchLabels", "selector"];

/// Maximum number of objects of a kind, or of items of a list, among which the most similar one is searched.
const CANDIDATES_MAX: usize = 12;

/// Maximum length of a value that is shown, in characters.
const VALUE_LENGTH_MAX: usize = 60;

/// Maximum length of a path that is shown, in characters.
const PATH_LENGTH_MAX: usize = 120;

/// Lists how a student's objects differ from the solution's. `variants` are the values of the lab's variants in the
/// solution; a field that contains one may differ, because each student gets other values.
pub(crate) fn compare(student: &[Value], solution: &[Value], variants: &[String]) -> Vec<Difference> {
    let kinds: BTreeSet<&str> = student.iter().chain(solution).map(|object| object["kind"].text()).collect();
    let student_names = names(student);
    let solution_names = names(solution);
    let mut differences = Vec::new();
    for kind in kinds {
        let comparison =
            Comparison { kind, student_names: &student_names, solution_names: &solution_names, variants };
        for difference in
            comparison.compare_lists(&FieldPath::default(), of_kind(student, kind), of_kind(solution, kind))
        {
            if !differences.contains(&difference) {
                differences.push(difference);
            }
        }
    }
    differences
}

fn names(objects: &[Value]) -> BTreeSet<&str> {
    objects.iter().map(|object| object.name()).collect()
}

fn of_kind<'a>(objects: &'a [Value], kind: &str) -> Vec<&'a Value> {
    objects.iter().filter(|object| object["kind"] == kind).collect()
}

/// The comparison of the objects of one kind.
struct Comparison<'a> {
    kind: &'a str,
    student_names: &'a BTreeSet<&'a str>,
    solution_names: &'a BTreeSet<&'a str>,
    variants: &'a [String],
}

/// An item of the student and one of the solution, by their positions in the lists.
struct Pair {
    student_index: usize,
    solution_index: usize,
    differences: Vec<Difference>,
}

impl Comparison<'_> {
    /// `before` is the solution's value, and `after` the student's.
    fn compare_values(&self, versions: &Versions<'_>) -> Vec<Difference> {
        let Versions { ref path, before: solution, after: student } = *versions;
        let is_list_of_maps = |value: &Value| value.items().first().is_some_and(Value::is_object);
        if student == solution || (is_blank(student) && is_blank(solution)) {
            Vec::new()
        } else if student.is_object() && solution.is_object() {
            let mut fields = versions.fields();
            fields.retain(|field| !LABEL_FIELDS.contains(&field.path.key()));
            fields.sort_by(|one, other| one.path.cmp(&other.path));
            fields.iter().flat_map(|field| self.compare_values(field)).collect()
        } else if is_list_of_maps(student) && is_list_of_maps(solution) {
            self.compare_lists(path, student.items().iter().collect(), solution.items().iter().collect())
        } else if self.is_free_choice(&path.dotted(), student, solution) {
            Vec::new()
        } else {
            vec![self.difference(path, student, solution)]
        }
    }

    fn compare_items(&self, list: &FieldPath, student: &Value, solution: &Value) -> Vec<Difference> {
        self.compare_values(&Versions { path: item_path(list, solution), before: solution, after: student })
    }

    /// Pairs each of the solution's items with the student's that has its name, or else with the most similar one.
    fn compare_lists(
        &self,
        path: &FieldPath,
        mut student: Vec<&Value>,
        solution: Vec<&Value>,
    ) -> Vec<Difference> {
        let mut differences = Vec::new();
        let mut unpaired = Vec::new();
        for wanted in solution {
            let is_same = |item: &&Value| {
                *item == wanted || (identity(item).is_some() && identity(item) == identity(wanted))
            };
            match student.iter().position(is_same) {
                Some(index) => differences.extend(self.compare_items(path, student.remove(index), wanted)),
                None => unpaired.push(wanted),
            }
        }
        while let Some(pair) = self.most_similar(path, &student, &unpaired) {
            student.remove(pair.student_index);
            unpaired.remove(pair.solution_index);
            differences.extend(pair.differences);
        }
        for missing in unpaired {
            differences.push(self.difference(&item_path(path, missing), &Value::Null, missing));
        }
        for added in student {
            differences.push(self.difference(&item_path(path, added), added, &Value::Null));
        }
        differences
    }

    /// Returns the pair with the fewest differences.
    fn most_similar(&self, path: &FieldPath, student: &[&Value], solution: &[&Value]) -> Option<Pair> {
        let mut pairs = Vec::new();
        for (student_index, item) in candidates(student) {
            for (solution_index, wanted) in candidates(solution) {
                let differences = self.compare_items(path, item, wanted);
                pairs.push(Pair { student_index, solution_index, differences });
            }
        }
        pairs.into_iter().min_by_key(|pair| pair.differences.len())
    }

    /// Whether two values differ only because of a name or a variant.
    fn is_free_choice(&self, path: &str, student: &Value, solution: &Value) -> bool {
        if path.ends_with(".name") || path.ends_with(".namespace") {
            return true;
        }
        if student.is_null() || solution.is_null() {
            return false;
        }
        let is_reference =
            self.student_names.contains(student.text()) && self.solution_names.contains(solution.text());
        let text = plain_text(solution);
        let has_variant = self.variants.iter().any(|variant| contains_variant(&text, variant));
        is_reference || has_variant
    }

    fn difference(&self, path: &FieldPath, student: &Value, solution: &Value) -> Difference {
        let path = &path.dotted();
        let how = if is_blank(student) {
            DifferenceKind::Missing
        } else if is_blank(solution) {
            DifferenceKind::Added
        } else {
            DifferenceKind::Changed
        };
        Difference {
            kind: self.kind.to_owned(),
            path: path.chars().filter(|letter| !letter.is_control()).take(PATH_LENGTH_MAX).collect(),
            how,
            found: self.display_value(path, student),
            solution: self.display_value(path, solution),
        }
    }

    /// Formats a value for the report, and a whole object as its name. Returns `None` for a blank or long value,
    /// and for a Secret's data.
    fn display_value(&self, path: &str, value: &Value) -> Option<String> {
        let value = if path.is_empty() { &value["metadata"]["name"] } else { value };
        let is_secret = self.kind == "Secret" && path.starts_with(".data");
        let text = Literal::of(value).text;
        (!is_secret && !is_blank(value) && text.chars().count() <= VALUE_LENGTH_MAX).then_some(text)
    }
}

/// Returns the items that may be paired by similarity, with their indexes. Environment variables pair only by name.
fn candidates<'a>(items: &'a [&'a Value]) -> impl Iterator<Item = (usize, &'a Value)> {
    items
        .iter()
        .copied()
        .enumerate()
        .filter(|(_, item)| env_variable_name(item).is_none())
        .take(CANDIDATES_MAX)
}

/// Whether a value counts as absent: null, an empty list, or a map that has only labels.
fn is_blank(value: &Value) -> bool {
    match value {
        Value::Object(fields) => {
            fields.keys().all(|key| LABEL_FIELDS.contains(&key.as_str())) && !fields.is_empty()
        }
        Value::Array(items) => items.is_empty(),
        other => other.is_null(),
    }
}

/// The namespace and the name of an object, or the name of an item.
fn identity(item: &Value) -> Option<(&str, &str)> {
    let name = item["metadata"]["name"].as_str().or(item["name"].as_str())?;
    Some((item.namespace(), name))
}

/// Returns the name of an item that is an environment variable. No other name in an object can have capitals.
fn env_variable_name(item: &Value) -> Option<&str> {
    item["name"].as_str().filter(|name| name.contains(char::is_uppercase))
}

/// Returns the path of an item in the list at `path`. Whole objects have the empty path. Only a variable is named,
/// because students choose the names and the order of other items.
fn item_path(path: &FieldPath, item: &Value) -> FieldPath {
    if path.is_empty() {
        return FieldPath::default();
    }
    if env_variable_name(item).is_some() { path.item(0, item) } else { path.labelled_item(0, "") }
}

/// Whether a text contains the value of a variant. A number must match whole, but may have a unit, as in `200Mi`.
fn contains_variant(text: &str, variant: &str) -> bool {
    if variant.bytes().all(|byte| byte.is_ascii_digit()) {
        text.split(|letter: char| !letter.is_ascii_digit()).any(|number| number == variant)
    } else {
        text.contains(variant)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOLUTION: &str = "
- {kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop}, spec: {size: 1Gi}}
- {kind: Secret, metadata: {name: key, namespace: shop}, data: {word: dGVh}}
- kind: Pod
  metadata: {name: web, namespace: shop, labels: {app: web}}
  spec:
    containers: [{name: main, image: nginx, env: [{name: MODE, value: red}]}]
    volumes: [{name: one, claim: {claimName: data}}, {name: two, secret: {secretName: key}}]
";

    /// The student's objects are those of the solution after these replacements.
    #[track_caller]
    fn check(replacements: &[(&str, &str)], expected: &[&str]) {
        let parse = |text: &str| serde_yaml::from_str::<Vec<Value>>(text).unwrap();
        let student =
            replacements.iter().fold(SOLUTION.to_owned(), |text, (old, new)| text.replace(old, new));
        let differences = compare(&parse(&student), &parse(SOLUTION), &["red".to_owned()]);
        let line = |Difference { kind, path, how, found, .. }| {
            format!("{kind}{path} {how:?} {}", found.unwrap_or_default())
        };
        assert_eq!(differences.into_iter().map(line).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn names_labels_and_variants_are_no_differences() {
        let names = [
            (": data", ": claim"),
            ("shop", "mine"),
            ("app: web", "tier: front"),
            ("one", "z"),
            ("main", "a"),
        ];
        check(&names, &[]);
        check(&[("red", "blue"), (", labels: {app: web}", "")], &[]);
    }

    #[test]
    fn values_items_and_objects_differ_by_kind_and_path() {
        check(
            &[("1Gi", "2Gi"), (": data", ": claim")],
            &[r#"PersistentVolumeClaim.spec.size Changed "2Gi""#],
        );
        check(&[(", {name: two, secret: {secretName: key}}", "")], &["Pod.spec.volumes[] Missing "]);
        check(
            &[("MODE", "MOOD")],
            &[
                "Pod.spec.containers[].env[name=MODE] Missing ",
                "Pod.spec.containers[].env[name=MOOD] Added {name: MOOD, value: red}",
            ],
        );
        check(&[("kind: Secret", "kind: ConfigMap")], &[r#"ConfigMap Added "key""#, "Secret Missing "]);
    }

    #[test]
    fn the_value_of_a_secret_is_not_shown() {
        check(&[("dGVh", "bWlsaw==")], &["Secret.data.word Changed "]);
    }
}
