//! Tests that all commands take labs and kinds by the same names.

use crate::home::Home;
use crate::running_lab::tiny;

const COURSE: &str = "\
apiVersion: labkit.dev/v1
kind: Course
title: A
sessions: [{id: a, title: A, labs: [tiny]}]
";

const WITH_CUSTOM_KIND: &str = "\
cluster: {etcd: {members: 1}, apiServer: {}}
setup:
  - create:
      manifest:
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: mice.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {kind: Mouse, plural: mice, shortNames: [ms]}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
  - wait: 1s
  - create: {manifest: {apiVersion: example.com/v1, kind: Mouse, metadata: {name: a}}}
  - kubectl: create ingress a --rule=/=web:80
tasks:
  - id: ask
    checks: [{id: a, title: A, points: 1, answer: {id: a, equals: '1'}}]
";

#[test]
fn a_lab_is_selected_by_its_name_its_number_or_its_path() {
    let home = Home::new();
    tiny(&home);
    home.write("course.yaml", COURSE);
    let course = home.json(&[]);
    let number = course["labs"][0]["number"].as_str().unwrap();
    home.run(&["check", number]).exits_with(2).err_has(&["tiny is not running"]);
    home.run(&["start", number]).exits_with(0);
    for lab in ["tiny", number, "./tiny"] {
        home.run(&["check", lab]).exits_with(1).out_has(&["0/3"]);
        home.run(&["task", "2", "--lab", lab]).exits_with(0).out_has(&["Name it."]);
    }
    home.run(&["stop", "tiny", "--all"]).exits_with(2);
    home.run(&["stop", "other"]).exits_with(2).err_has(&["currently running: tiny"]);
    home.run(&["stop", number]).exits_with(0).out_has(&["Stopped: tiny"]);
    home.run(&["resume", number]).exits_with(2).err_has(&["labkit shell tiny"]);
}

#[test]
fn the_timeline_takes_the_kinds_of_kubectl_also_after_the_lab_has_stopped() {
    let home = Home::new();
    home.write_lab("kinds", WITH_CUSTOM_KIND);
    home.run(&["start", "./kinds"]).exits_with(0);
    let check = |object: &str, key: &str| {
        home.run(&["timeline", object, "--at", "0"]).exits_with(0).out_has(&[key]);
    };
    for object in ["Mouse/a", "ms/a", "mouse.example.com/a", "mice.v1.example.com/a"] {
        check(object, "/registry/example.com/mice/default/a");
    }
    check("ing/a", "/registry/ingress/default/a");
    home.run(&["timeline", "mosue/a"]).exits_with(2).err_has(&["`mouse`"]);
    home.run(&["stop"]).exits_with(0);
    check("ms/a", "/registry/example.com/mice/default/a");
}
