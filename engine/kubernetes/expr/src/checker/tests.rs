//! Types, errors and costs of expressions about one small schema.

use serde_json::{Map, json};

use super::*;

fn trip() -> Shape {
    let text = |length: u64| json!({"type": "string", "maxLength": length});
    let formatted = |format: &str| json!({"type": "string", "format": format});
    let leg = json!({"type": "object", "properties": {"by": text(9), "fare": {"type": "integer"}}});
    let schema = json!({"type": "object", "properties": {
        "to": text(25), "days": {"type": "integer"}, "share": {"type": "number"}, "note": {"type": "string"},
        "legs": {"type": "array", "maxItems": 16, "items": leg}, "home": leg,
        "stops": {"type": "array", "maxItems": 10, "items": text(5)},
        "tags": {"type": "object", "maxProperties": 8, "additionalProperties": text(10)},
        "start": formatted("date-time"), "pause": formatted("duration"), "ticket": formatted("byte"),
        "seat": {"x-kubernetes-int-or-string": true}, "extra": {"x-kubernetes-preserve-unknown-fields": true},
        "namespace": text(5), "a-b": text(5),
    }});
    Shape::of_schema(&schema, "Trip", true, &Map::new()).unwrap()
}

fn checked(source: &str) -> Result<Checked, String> {
    let authorizer = CelType::named("kubernetes.authorization.Authorizer");
    Checker::new(Dialect::Common).with("self", trip().of).with("authorizer", authorizer).check(source)
}

#[track_caller]
fn has_type(source: &str, expected: &str) {
    assert_eq!(checked(source).map(|found| found.result.to_string()).as_deref(), Ok(expected), "{source}");
}

/// Compares the messages, each after its column.
#[track_caller]
fn fails(source: &str, expected: &[&str]) {
    let report = checked(source).unwrap_err();
    let found: Vec<&str> = report.lines().filter_map(|line| line.strip_prefix("ERROR: <input>:1:")).collect();
    assert_eq!(found, expected, "{report}");
}

#[track_caller]
fn costs(source: &str, expected: u64) {
    assert_eq!(checked(source).unwrap().max_cost(&trip()), expected, "{source}");
}

#[test]
fn types_follow_from_the_schema() {
    has_type("self.legs", "list(Trip.legs.@idx)");
    has_type("self.start + self.pause", "timestamp");
    has_type("self.ticket", "bytes");
    has_type("self.seat", "dyn");
    has_type("self.tags.any + self.metadata.name + self.kind", "string");
    has_type("self.namespace + self.__namespace__ + self.a__dash__b", "string");
    fails("self.extra", &["5: undefined field 'extra'"]);
    fails("self.metadata.labels", &["14: undefined field 'labels'"]);
}

#[test]
fn type_parameters_are_inferred() {
    has_type("[]", "list(dyn)");
    has_type("self.days > 1 ? [] : [self.share]", "list(double)");
    has_type("self.legs.filter(leg, leg.fare > 0.5).map(leg, {leg.by: leg.fare})", "list(map(string, int))");
    has_type("self.?home.by", "optional_type(string)");
    has_type("self.tags[?'a'].optMap(tag, tag.size()).orValue(0)", "int");
    has_type("[?self.?to, 'a']", "list(string)");
    has_type("self.seat + 1", "int");
    has_type("self.seat + self.seat", "dyn");
    has_type(
        "type(self.seat) == string && self.home != null && type(self.start) == google.protobuf.Timestamp",
        "bool",
    );
}

#[test]
fn loops_can_have_two_variables() {
    has_type("self.stops.all(i, stop, stop.size() > i) && self.tags.existsOne(k, v, k == v)", "bool");
    has_type("self.tags.transformList(k, v, k != v, v.size())", "list(int)");
    has_type("self.stops.transformMap(i, stop, [stop])", "map(int, list(string))");
    has_type("self.stops.transformMapEntry(i, stop, {stop: i})", "map(string, int)");
    fails("self.tags.exists(k, k, true)", &["21: duplicate variable name: k"]);
}

#[test]
fn the_libraries_of_kubernetes_are_declared() {
    has_type("url(self.to).getQuery()", "map(string, list(string))");
    has_type("cidr(self.to).containsIP(ip('::1')) && ip.isCanonical(string(cidr(self.to).ip()))", "bool");
    has_type("quantity(self.to).add(1).compareTo(quantity('1')) + semver(self.to, true).major()", "int");
    has_type("format.dns1123Label().validate(self.to)", "optional_type(list(string))");
    has_type("authorizer.group('').resource('pods').namespace('a').check('get').allowed()", "bool");
    has_type("sets.contains(self.stops, self.to.findAll('a+', 2))", "bool");
    has_type("self.legs.sortBy(leg, leg.by).map(leg, leg.fare).sum()", "int");
    has_type("'%s: %.2f%%'.format([self.to, self.share]).split(':').join()", "string");
}

#[test]
fn errors_have_the_words_of_cel_go() {
    fails("self.days + self.to", &["11: found no matching overload for '_+_' applied to '(int, string)'"]);
    fails("self.days == 1.0", &["11: found no matching overload for '_==_' applied to '(int, double)'"]);
    fails("self.to == null", &["9: found no matching overload for '_==_' applied to '(string, null)'"]);
    fails(
        "self.to.contains(1)",
        &["17: found no matching overload for 'contains' applied to 'string.(int)'"],
    );
    fails(
        "self.home in self.legs",
        &["11: found no matching overload for '@in' applied to '(Trip.home, list(Trip.legs.@idx))'"],
    );
    fails("self.days.x", &["10: type 'int' does not support field selection"]);
    fails("true && self.days", &["13: expected type 'bool' but found 'int'"]);
    fails(
        "has(self.x) || y > 1",
        &["4: undefined field 'x'", "16: undeclared reference to 'y' (in container '')"],
    );
    fails("self.to.shout()", &["14: undeclared reference to 'shout' (in container '')"]);
    fails("Object{}", &["7: undeclared reference to 'Object' (in container '')"]);
    fails(
        "self.to.all(x, true)",
        &[
            "5: expression of type 'string' cannot be range of a comprehension (must be list, map, or dynamic)",
        ],
    );
}

#[test]
fn constants_are_checked() {
    fails("[1, 'a']", &["5: expected type 'int' but found 'string'"]);
    fails("{'a': 1, 'b': self.seat}", &["19: expected type 'int' but found 'dyn'"]);
    fails("duration('1d')", &["10: invalid duration argument"]);
    fails("timestamp('noon')", &["11: invalid timestamp argument"]);
    fails("self.to.matches('(')", &["17: invalid matches argument"]);
    fails("'%s %s'.format([1])", &["15: index 1 out of range"]);
    has_type("timestamp('2026-01-02T03:04:05Z') + duration('1h2.5ms')", "timestamp");
}

#[test]
fn an_error_shows_its_line() {
    let expected = "ERROR: <input>:2:12: undefined field 'x'\n | '한' == self.x\n | .．.........^";
    assert_eq!(checked("true &&\n'한' == self.x").unwrap_err(), expected);
    let report = checked("self.days >").unwrap_err();
    assert!(report.starts_with("ERROR: <input>:1:12: Syntax error: mismatched input '<EOF>'"), "{report}");
    let report = checked(&format!("{}x", "x || ".repeat(102))).unwrap_err();
    assert!(report.ends_with("^\n3 more errors were truncated"), "{report}");
}

#[test]
fn costs_agree_with_those_of_cel_go() {
    costs("has(self.to)", 1);
    costs("!has(self.to) || has(self.days)", 3);
    costs("self.days > 1", 3);
    costs("self.to == 'here'", 3);
    costs("self.to.startsWith('a') ? true : self.days > 1", 6);
    costs("self.to + self.to != ''", 24);
    costs("self.to.matches('^a+$')", 2 + 11);
    costs("self == self", 2);
    costs("self.note.contains('a')", 2 + 314_573);
    costs("self.to in ['a', 'b']", 2 + 10 + 2);
    costs("self.stops.isSorted()", 2 + 10 * (1 + 2));
    costs("self.stops.join(', ').lowerAscii()", 2 + 22 + 22);
    costs("sets.equivalent(self.stops, self.stops)", 4 + 2 * 100 + 1);
    costs("authorizer.path('/').check('get')", 2 + 350_000);
    assert!(checked("'days: ' + string(self.days)").unwrap().max_cost(&trip()) > 1 << 60);
}

#[test]
fn a_loop_costs_its_body_for_each_element() {
    // In each round, the condition costs 2. The step reads the result, and the body costs 3: `leg`, `.fare`, `>`.
    costs("self.legs.all(leg, leg.fare > 0)", 2 + 16 * (2 + 4) + 1);
    costs("self.tags.all(k, k.matches('^a+$'))", 2 + 8 * (2 + 1 + 1 + 1) + 1);
    costs("self.tags.all(k, v, v.matches('^a+$'))", 2 + 8 * (2 + 1 + 1 + 5) + 1);
    costs("self.stops.map(stop, stop).size()", 2 + 10 + 10 * (1 + 11 + 1) + 1 + 1);
}

#[test]
fn long_and_deep_expressions_are_checked() {
    let conditionals = format!("{}1", "true ? 1 : ".repeat(100));
    assert_eq!(checked(&conditionals).unwrap_err(), "ERROR: <input>:-1:0: max recursion depth exceeded");
    has_type(&format!("{}1", "true ? 1 : ".repeat(96)), "int");
    has_type(&format!("{}true", "self.days > 1 && ".repeat(500)), "bool");
    has_type(&format!("1{}", " + 1".repeat(250)), "int");
    has_type(&format!("[1]{}.size()", ".map(x, {x: x})".repeat(100)), "int");
}
