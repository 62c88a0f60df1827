//! Tests `some`, the aliases for objects whose names a student chooses, and the preset `local`.

use crate::goals::{check, load};

const STANDARD: &str = "cluster: standard";

#[test]
fn later_checks_refer_to_the_object_of_an_alias() {
    check(
        STANDARD,
        &[
            "create namespace mine",
            "create deployment shop -n mine --image=nginx",
            "expose deployment shop -n mine --name=front --port=80",
        ],
        &[
            ("some: {web: deployments -A}, runs: {image: nginx}", ""),
            ("some: {entry: services -A}, runs: {ownedBy: '${web}'}", ""),
            ("reach: {from: '${web}', to: 'http://${entry.name}.${entry.namespace}/'}", ""),
            ("reach: {from: '${web}', to: '${entry}'}", ""),
            ("reach: {from: '${web}', to: service/front}", "nothing"),
            ("when: [{replacePods: '${web}'}], runs: '${entry}'", ""),
            ("runs: {of: '${web}', pods: 2}", "deployment/shop -n mine"),
        ],
    );
}

#[test]
fn each_alias_gets_the_object_that_fits_best() {
    let commands = [
        "create configmap a --from-literal=drink=tea --from-literal=price=5",
        "create configmap b --from-literal=drink=juice --from-literal=price=1",
        "create configmap c --from-literal=drink=coffee --from-literal=price=3",
    ];
    check(
        STANDARD,
        &commands,
        &[
            ("some: {coffee: configmaps}, has: '${coffee}'", ""),
            ("some: {tea: configmaps}, has: {fields: {data: {drink: tea, price: '4'}}}", "configmap/a"),
            ("has: {of: '${coffee}', fields: {data: {drink: coffee}}}", ""),
        ],
    );
}

#[test]
fn an_alias_needs_an_object_of_its_own_that_the_student_has_created() {
    check(
        "cluster: standard\nsetup: [{kubectl: create deployment given --image=nginx}]",
        &["create namespace mine", "create deployment shop -n mine --image=nginx"],
        &[
            ("some: {one: deployments -A}, runs: '${one}'", ""),
            ("some: {two: deployments -A}, runs: '${two}'", "one more"),
            ("some: {here: deployments}, runs: '${here}'", "deployment/shop -n mine"),
            ("some: {pod: pods -A}, has: '${pod}'", "nothing"),
            ("some: {settings: configmaps -A}, has: '${settings}'", "nothing"),
            ("some: {account: serviceaccounts -A}, has: '${account}'", "nothing"),
            ("has: '${one}'", ""),
        ],
    );
}

#[test]
fn a_misused_alias_is_refused() {
    for (checks, message) in [
        (&["runs: '${web}'", "some: {web: deployments}, has: '${web}'"][..], "web"),
        (&["some: {web: deployments}, has: '${web}'", "some: {web: pods}, has: '${web}'"], "duplicate `web`"),
        (&["some: {web: deployments}, title: '${web.name}', has: '${web}'"], "web.name"),
        (&["some: {web: deployments}, has: '${web}', throughout: task"], "the present state"),
        (&["some: {web: secrets}, runs: '${web}'"], "unknown workload `Secret`"),
        (&["all: [{some: {web: deployments}, has: deployments}]"], "not to a part"),
    ] {
        let problems = load(STANDARD, "", checks, &[]).unwrap_err();
        assert!(problems.contains(message), "{checks:?}: {problems}");
    }
}

#[test]
fn the_preset_local_is_like_the_clusters_of_students() {
    let commands = [
        "create deployment app --image=somebody/todo:1.0 --port=8080",
        "expose deployment app --port=80 --target-port=8080",
        "create ingress app --rule=/*=app:80",
    ];
    check(
        "cluster: local",
        &commands,
        &[
            (
                "reach: {from: deployment/app, to: 'http://ingress-nginx-controller.ingress-nginx/', server: deployment/app}",
                "",
            ),
            ("has: storageclass/standard", ""),
            ("can: {as: nobody, verb: list, resource: secrets, is: false}", ""),
        ],
    );
}

#[test]
fn a_missing_object_hides_no_mistake_in_another_one() {
    check(
        STANDARD,
        &["create deployment shop --image=nginx"],
        &[
            ("some: {web: deployments}, has: '${web}'", ""),
            (
                "some: {web: deployments, account: serviceaccounts}, has: {of: '${web}', fields: {spec: {replicas: 3, \
                 template: {spec: {serviceAccountName: '${account.name}'}}}}}",
                ".spec.replicas",
            ),
        ],
    );
}

#[test]
fn a_star_stands_for_any_path_and_any_variable() {
    check(
        STANDARD,
        &[
            "create configmap settings --from-literal=MODE=fast",
            "create configmap other",
            "create deployment shop --image=nginx",
            "set env deployment/shop --from=configmap/settings",
        ],
        &[
            ("runs: {of: deployment/shop, envFrom: {'*': configmap/settings}}", ""),
            ("runs: {of: deployment/shop, envFrom: {'*': configmap/other}}", "variables come from"),
            ("runs: {of: deployment/shop, mounts: {'*': configmap/settings}}", "any path"),
            ("runs: {of: deployment/shop, shares: '*'}", "any path"),
        ],
    );
}
