//! Work in the forms in which students and further platforms bring it.

use labkit_test_host::{has, isolated};

use super::weeks::{PARTLY, RIGHT, check_scores, course, grade, submission, unzipped};
use crate::home::{Home, SAMPLES};

#[test]
fn an_export_of_a_page_is_graded_as_the_work_that_it_holds() {
    let home = Home::with_samples("0.1.0-2718534");
    let export = std::fs::read(format!("{SAMPLES}/0.1.0-2718534/browser/secret.labkit.json")).unwrap();
    for name in ["ara.labkit.json", "bomi/secret.labkit (1).json", "jun_703_81_work.json"] {
        home.write(&format!("class/{name}"), &export);
    }
    let class = home.json(&["grade", "secret", "class"]);
    let points: Vec<_> =
        class["submissions"].as_array().unwrap().iter().map(|graded| &graded["points"]).collect();
    assert_eq!(points, [10; 3], "{class:#}");
    home.run(&["run", "secret", "--submission", "class/ara.labkit.json"]).exits_with(0);
}

#[test]
fn a_handout_counts_only_where_it_has_work() {
    let home = course("");
    for id in ["1001", "1002", "1003"] {
        home.run(&["pack", "--student", "--out", &format!("in/{id}/handout")]).exits_with(0);
    }
    home.write("in/1001/handout/one/submission.yaml", submission("one", RIGHT));
    home.write("in/1002/handout/labs/one/start/submission.yaml", submission("one", PARTLY));
    home.write("in/K-1/준 이_19_assignsubmission_file/submission.yaml", submission("one", RIGHT));
    home.run(&["pack", "--student", "--out", "in/1004"]).exits_with(0);
    grade(&home, "in").exits_with(0).out_has(&["only the handout"]);
    check_scores(&home, "10 6 10 absent");
    assert!(!home.path().join("grades/two").exists());
}

#[test]
fn a_repository_has_the_time_of_the_last_commit_of_the_work() {
    if !has("git") {
        return;
    }
    let home = course("labs: {one: {due: 2026-10-05}}");
    let commit = |folder: &str, file: &str, text: &str, day: u32| {
        home.write(&format!("{folder}/{file}"), text);
        let script =
            "git init -q && git add . && git -c user.name=a -c user.email=a@x.example commit -qm work";
        let mut shell = isolated("sh");
        shell.args(["-c", script]).env("GIT_COMMITTER_DATE", format!("2026-10-0{day}T12:00:00+09:00"));
        assert!(shell.current_dir(home.path().join(folder)).status().unwrap().success());
    };
    commit("in/k8s-1001", "one/submission.yaml", &submission("one", RIGHT), 5);
    commit("in/k8s-1001", "README.md", "Notes", 9);
    commit("in/k8s-1002", "submission.yaml", &submission("one", PARTLY), 5);
    commit("in/k8s-1002", "submission.yaml", &submission("one", RIGHT), 7);
    // Git refuses a repository with this configuration, so the time shows that it was not read.
    home.write("in/k8s-1002/.git/config", "[broken");
    grade(&home, "in").exits_with(0).err_has(&["come from Git commits (2)"]);
    check_scores(&home, "10 8 absent absent");
}

#[test]
fn brightspace_gets_the_last_attempt_graded_and_both_files_back() {
    let home = course("labs: {one: {due: 2026-10-05}}");
    let header = "OrgDefinedId,Username,Last Name,First Name,Lab one Points Grade <Numeric MaxPoints:50 Weight:10>,End-of-Line Indicator";
    home.write("roster.csv", format!("{header}\n#1001,#sora,Han,Sora,,#\n#1002,#bomi,Ko,Bomi,,#\n"));
    for (folder, answers) in [
        ("71-9 - Sora Han - Oct 6, 2026 903 AM", RIGHT),
        ("71-9 - Sora Han - Sep 30, 2026 1159 PM", PARTLY),
        ("72-9 - 1002 - B. Ko - Oct 5, 2026 11_59 PM", PARTLY),
    ] {
        home.write(&format!("in/Download/{folder}/submission.yaml"), submission("one", answers));
    }
    home.write("in/Download/index.html", "");
    assert!(!grade(&home, "in").exits_with(0).err.contains("warning"));
    assert!(home.read("grades/one/reports/1001.md").contains("instead of the earlier"));
    assert_eq!(
        home.read("grades/import/brightspace.csv"),
        "OrgDefinedId,Lab one Points Grade,End-of-Line Indicator\r\n#1001,45,#\r\n#1002,30,#\r\n"
    );
    assert_eq!(
        unzipped(&home, "grades/feedback/brightspace-one.zip")[0].0,
        "71-9 - Sora Han - Oct 6, 2026 903 AM/feedback.html"
    );
}

#[test]
fn the_files_of_google_classroom_are_matched_by_their_names_or_their_ids() {
    let home = course("");
    let students = "Han,Sora,sora@x.example,\nKo,Bomi,bomi@x.example,\nLee,Jun,jun@x.example,\n";
    home.write(
        "roster.csv",
        format!("Фамилия,Имя,Адрес,Lab one\nДата,,,5 окт. 2026\nБаллы,,,10\n{students}"),
    );
    let played = |id: &str, answers| {
        format!(
            "{}played: {{student: {id}, chance: 1, tasks: [{{id: find, lasted: 1ms}}]}}\n",
            submission("one", answers)
        )
    };
    home.write("in/Lab/submission.yaml", played("sora@x.example", RIGHT));
    home.write("in/Lab/submission(1).yaml", played("bomi@x.example", PARTLY));
    home.write("in/Lab/submission - Jun Lee.yaml", submission("one", RIGHT));
    grade(&home, "in").exits_with(0);
    assert!(home.read("grades/one/summary.md").contains("the id in the submission was used"));
    check_scores(&home, "6 10 10");
}

#[test]
fn a_team_on_the_roster_shares_one_submission_and_one_extension() {
    let home = course(
        "labs: {one: {due: 2026-10-05, teams: true}}\noverrides: [{student: 1001, lab: one, due: 2026-10-09}]",
    );
    let students = "\"Han, Sora\",71,1001,sora,A\n\"Ko, Bomi\",72,1002,bomi,A\n\"Lee, Jun\",73,1003,jun,A\n\"Park, Mina\",74,1004,mina,A\n";
    home.write(
        "canvas.csv",
        format!(
            "Student,ID,SIS User ID,SIS Login ID,Section\n{students}테스트 학생,99,,{},A\n",
            "8f".repeat(20)
        ),
    );
    home.write("roster.csv", "name,canvas_user_id,user_id,group_name\nSora Han,71,sora,Team Blue\nBomi Ko,72,bomi,Team Blue\nJun Lee,73,jun,Red\nMina Park,74,mina,Red\n");
    home.write("in/s/teamblue_LATE_72_801_submission.yaml", submission("one", RIGHT));
    home.write("in/s/leejun_73_802_submission.yaml", submission("one", RIGHT));
    home.write("in/s/parkmina_74_803_submission.yaml", submission("one", PARTLY));
    let words = "grade --all in --roster canvas.csv --roster roster.csv --policy grading.yaml --out grades --as-of 2026-12-01";
    home.run(&words.split(' ').collect::<Vec<_>>()).exits_with(0);
    assert!(home.read("grades/one/reports/1003.md").contains("for the team instead of leejun"));
    check_scores(&home, "pending pending 6 6");
    home.run(&format!("{words} --decide one/unknown-time/1002=on-time").split(' ').collect::<Vec<_>>())
        .exits_with(0);
    check_scores(&home, "10 10 6 6");
    assert!(home.read("grades/import/canvas.csv").contains("\"Han, Sora\",71,1001,sora,A,10\r\n"));
    let feedback = unzipped(&home, "grades/feedback/canvas-one.zip");
    assert_eq!(feedback[0].0, "parkmina_74_803_feedback.txt");
    assert!(feedback[0].1.contains("✕ Word (0/4)"), "{feedback:?}");
}
