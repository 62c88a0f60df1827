//! Replaces the Korean terms of Kubernetes by the English ones, so that one rule reads both languages.

/// A term comes before those that are a part of it.
const TERMS: [(&str, &str); 34] = [
    ("네임스페이스", "namespace"),
    ("노드 포트", "nodeport"),
    ("노드", "node"),
    ("디플로이먼트", "deployment"),
    ("라벨", "label"),
    ("라이브니스", "liveness"),
    ("레디니스", "readiness"),
    ("레이블", "label"),
    ("레플리카", "replicas"),
    ("리소스", "resources"),
    ("메모리", "memory"),
    ("복제본", "replicas"),
    ("볼륨", "volume"),
    ("서비스", "service"),
    ("시크릿", "secret"),
    ("어피니티", "affinity"),
    ("요청량", "requests"),
    ("요청", "request"),
    ("이미지", "image"),
    ("인그레스", "ingress"),
    ("읽기 전용", "readonly"),
    ("자원", "resources"),
    ("제한", "limit"),
    ("준비성", "readiness"),
    ("컨테이너", "container"),
    ("컨피그맵", "configmap"),
    ("클레임", "claim"),
    ("톨러레이션", "toleration"),
    ("파드", "pod"),
    ("포트", "port"),
    ("활성 프로브", "liveness probe"),
    ("활성프로브", "liveness probe"),
    ("프로브", "probe"),
    ("헤드리스", "headless"),
];

pub(super) fn with_english_terms(text: String) -> String {
    if text.is_ascii() {
        return text;
    }
    TERMS.iter().fold(text, |text, (korean, english)| text.replace(korean, english))
}
