//! Tests how each type reads what students type.

use serde_json::{Value, json};

use super::AnswerForm;
use crate::verbs::answer::AnswerCheck;

const REFUSED: Value = Value::Null;

#[track_caller]
fn check(form: &str, spellings: &[&str], expected: Value) {
    let form: AnswerForm = serde_yaml::from_str(form).unwrap();
    let mut candidates = form.fixed_candidates();
    if form.resource.is_some() {
        candidates = ["order-15", "order-16", "bill-16"].map(str::to_owned).into();
    }
    for typed in spellings {
        assert_eq!(form.read(&json!(typed), &candidates).unwrap_or(REFUSED), expected, "{typed}");
    }
    if expected != REFUSED {
        assert_eq!(form.read(&expected, &candidates), Ok(expected));
    }
}

#[test]
fn a_choice_is_read_in_any_case_width_and_layout() {
    let form = "{type: choice, options: [manifest, unit], aliases: {unit: [systemd*]}}";
    check(form, &["Manifest.", "ｍａｎｉｆｅｓｔ", "ㅡ무ㅑㄹㄷㄴㅅ", "the manifest"], json!("manifest"));
    check(form, &["ㅕㅜㅑㅅ", r#""type":"UNIT""#, "systemd file", "unit (I think)"], json!("unit"));
    check(form, &["mainfest", "no unit", "not unit", "manifest, unit", "unit (manifest)", ""], REFUSED);
    check("{type: choice, options: ['1', '1.2']}", &["-1", "12"], REFUSED);
}

#[test]
fn a_component_has_the_names_of_its_program_its_pod_and_its_target() {
    let form = "{type: component}";
    let names = ["api-server/0", "pod/kube-apiserver-master", "the Kubernetes API server", "API 서버"];
    check(form, &names, json!("kube-apiserver"));
    check(form, &["the container runtime (containerd)", "cri/worker1"], json!("cri"));
    check(form, &["/usr/bin/kubelet", "kubelet.service", "ㅏㅕㅠ딛ㅅ"], json!("kubelet"));
    check(form, &["kublet", "worker1", "etcd kubelet", "controller"], REFUSED);
}

#[test]
fn an_object_must_be_named_unambiguously() {
    let form = "{type: object, resource: configmaps, namespace: shop}";
    check(form, &["cm/order-15", "shop/order-15", "ConfigMap order-15", "order 15", "15"], json!("order-15"));
    check(form, &["order", "order-17", "16", "default/order-15"], REFUSED);
}

#[test]
fn a_number_is_converted_to_the_unit_of_the_question() {
    let seconds = "{type: number, unit: seconds}";
    check(seconds, &["90", "９０", "1분 30초", "1.5 min", "90000ms", "90ㄴ", "about 90 s"], json!(90));
    check(seconds, &["5 minuts", "90%", "80-90", "soon", "1e999"], REFUSED);
    check("{type: number, unit: milliseconds}", &["1.4s", "1400", "1400 ms"], json!(1400));
    check("{type: number, unit: percent}", &["168 %", "168퍼센트"], json!(168));
    check("{type: number, unit: percent}", &["168m"], REFUSED);
    check("{type: number}", &["three", "3 pods", "세 개", "3/4", "3 out of 4"], json!(3));
    check("{type: number}", &["3m", "3 or 4", "NUMBER"], REFUSED);
}

#[test]
fn a_list_needs_the_right_number_of_readable_items() {
    let form = "{type: list, of: component, options: [cri, cni, csi], forEach: [worker1, worker2]}";
    let lists = ["containerd,csi", "cri csi", "worker2=csi, worker1=cri", "container runtime，CSI"];
    check(form, &lists, json!(["cri", "csi"]));
    check(form, &["cri", "cri,cni,csi", "cri,kubelet", ","], REFUSED);
    check("{type: list, of: number}", &["403 422", "403,422", "403 Forbidden -> 422"], json!([403, 422]));
}

#[test]
fn a_text_must_have_its_shape() {
    check("{type: text, shape: cidr}", &["--range=10.96.0.0/12", "１０.96.0.0/12"], json!("10.96.0.0/12"));
    check("{type: text, shape: ip}", &["10.0.0", "10.0.0.256", "worker1"], REFUSED);
    check("{type: text, shape: word}", &["NAME", "two words", "모름", "..."], REFUSED);
}

#[test]
fn only_the_significant_part_of_an_answer_is_compared() {
    let accepts = |form: &str, right: Value, answer: &str| {
        let check: AnswerCheck = serde_yaml::from_str(&format!("{{id: a, form: {form}}}")).unwrap();
        check.accepts(&right, &json!(answer))
    };
    assert!(accepts("{type: text, pattern: 't?-?([0-9]+)'}", json!("T-512"), "512"));
    assert!(!accepts("{type: text, pattern: 't?-?([0-9]+)'}", json!("T-512"), "T-513"));
    assert!(accepts("{type: text, shape: key}", json!("/registry/minions/a"), "minions/a"));
    assert!(accepts("{type: number}", json!(4500), "4.500"));
    assert!(!accepts("{type: number}", json!(1.234), "1234"));
    assert!(!accepts("{type: number, unit: milliseconds}", json!(5), "5s"));
}
