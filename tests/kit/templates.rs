//! Templates in the setup, the solution and the checks of a lab.

use crate::grade_solution;

#[test]
fn escaped_templates_reach_the_cluster_as_literal_text() {
    let tasks = "
  - id: one
    checks:
      - id: kept
        title: Kept
        points: 1
        etcd: {keys: [{key: setup, value: '$${HOME}'}, {key: solution, value: '$${HOME}-2'}]}
      - {id: literal, title: Literal, points: 1, answer: {id: size, equals: \"size('$${HOME}')\"}}";
    let steps = " [{etcdctl: 'put solution $${HOME}-${1 + 1}'}, {answer: {id: size, value: 7}}]";
    let report = grade_solution("{etcd: {members: 1}}", " [{etcdctl: 'put setup $${HOME}'}]", tasks, steps);
    assert!(report.passed(), "{:?}", report.failed());
}
