//! Tests with rosters as platforms export them and as spreadsheets save them.

use encoding_rs::{EUC_KR, GBK, SHIFT_JIS, WINDOWS_1251, WINDOWS_1252};

use super::*;

fn roster(files: &[&str]) -> Roster {
    let mut roster = Roster::default();
    files.iter().for_each(|text| roster.add("roster.csv", text.as_bytes()).unwrap());
    roster
}

/// Checks the students of a file, each as `id=name`.
#[track_caller]
fn check(bytes: impl AsRef<[u8]>, expected: &[&str]) {
    let mut roster = Roster::default();
    roster.add("roster.csv", bytes.as_ref()).unwrap();
    let found = roster.students.iter().map(|student| format!("{}={}", student.id, student.name));
    assert_eq!(found.collect::<Vec<_>>(), expected);
}

#[track_caller]
fn check_problem(bytes: impl AsRef<[u8]>, expected: &str) {
    let problems = Roster::default().add("roster.csv", bytes.as_ref()).unwrap_err();
    assert!(problems.len() == 1 && problems[0].to_string().starts_with(expected), "{problems:#?}");
}

#[test]
fn an_id_may_be_written_as_a_fraction_and_a_row_without_words_is_no_student() {
    check("id,name\n1001.0,Sora Han\n---,---\nv1.0,Bomi Ko\n", &["1001=Sora Han", "v1.0=Bomi Ko"]);
}

#[test]
fn the_exports_of_the_platforms_are_rosters() {
    check(
        "Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (41),Current Score\n,,,,,Manual Posting,\n    \
         Points Possible,,,,,20.00,(read only)\n\"Han, Sora\",703,2031,shan,A,,\n\"Ko, Bomi\",704,,bko,A,,\n\
         \"Student, Test\",999,,8f1c,A,,\n",
        &["2031=Han, Sora", "bko=Ko, Bomi"],
    );
    check(
        "\u{feff}\"First name\",\"Last name\",\"Email address\",Groups\nSora,Han,s@x.example,\n",
        &["s@x.example=Sora Han"],
    );
    check(
        "Name,SID,Email,Role\nSora Han,2031,s@x.example,Student\nStaff,,t@x.example,TA\n",
        &["2031=Sora Han"],
    );
    check(
        "\"identifier\",\"github_username\",\"github_id\",\"name\"\n\"2031\",\"sora-h\",\"5\",\"\"\n\"2032\",\"\",\"\",\"\"\n",
        &["2031=", "2032="],
    );
}

#[test]
fn any_separator_title_and_language_gives_the_same_students() {
    let expected = ["0012=Sora Han", "13=Bomi Ko"];
    check("id,name\r\n0012,Sora Han\r\n\r\n,\r\n13,Bomi Ko", &expected);
    check(
        "sep=;\nKurs 2026, Gruppe A;;\nMatrikelnummer;Name;Vorname\n0012;Han;Sora\n13;Ko;Bomi\n",
        &expected,
    );
    check("No.\tStudent Name\tSTUDENT_ID\r1\t Sora Han \t'0012\r2\tBomi Ko\t13\r", &expected);
    check("id,name,section\n0012,Sora Han,A\n13,Bomi Ko,A\n0012,Sora Han,B\n", &expected);
    check("성,이름,연락처\n한,소라,s@x.example\n", &["s@x.example=한소라"]);
    check("name\nHan, Sora\n", &["Han, Sora=Han, Sora"]);
}

#[test]
fn any_encoding_gives_the_same_students() {
    for (encoding, header, names) in [
        (EUC_KR, "학번,이름", ["한소라", "고보미"]),
        (WINDOWS_1252, "id,name", ["Jürgen Müller", "Ángel Núñez"]),
        (WINDOWS_1251, "id,name", ["Иван Петров", "Мария Смирнова"]),
        (SHIFT_JIS, "学籍番号,氏名", ["山田 太郎", "佐藤 花子"]),
        (GBK, "学号,姓名", ["张伟", "王小明"]),
    ] {
        let text = format!("{header}\r\n1,{}\r\n2,{}\r\n", names[0], names[1]);
        let expected = [format!("1={}", names[0]), format!("2={}", names[1])];
        let expected = [expected[0].as_str(), expected[1].as_str()];
        check(encoding.encode(&text).0, &expected);
        check(
            format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>(),
            &expected,
        );
    }
}

#[test]
fn a_roster_that_is_refused_after_a_guess_names_the_guess_first() {
    for (text, problem) in [("이름\n똠\n", "has no header"), ("id,name\n,똠\n", "has no id")] {
        let problems = Roster::default().add("roster.csv", &EUC_KR.encode(text).0).unwrap_err();
        assert!(problems[0].message.en.contains("labkit has guessed its encoding"), "{problems:#?}");
        assert!(problems[1].message.en.contains(problem), "{problems:#?}");
    }
}

#[test]
fn an_invalid_row_is_reported_with_its_line() {
    check_problem(
        "id,name\r\n12,Sora\r\n\r\n012,Bomi\r\n",
        "roster.csv:4:1: 012 also identifies the student in line 2",
    );
    check_problem("id,email\n1,a@x\n2,A@x\n", "roster.csv:3:1: A@x also identifies");
    check_problem("name\nSora\nSora\n", "roster.csv:3:1: Sora also identifies");
    check_problem("id;name\n1;Sora\n;Bomi\n", "roster.csv:3:1: the student has no id");
    check_problem("id;name\n2,02612E+11;Sora\n", "roster.csv:2:1: a spreadsheet has rounded");
    check_problem("name,id\nHan, Sora,1\n", "roster.csv:2:1: the row has more cells");
    check_problem("id,name\n1,\"Sora\n2,Bomi\n", "roster.csv:2:1: a name or an id spans several lines");
    check_problem("id,name\n", "roster.csv:1:1: the roster has no students");
    check_problem("1,Sora\n", "roster.csv:1:1: the roster has no header");
    check_problem("PK\x03\x04", "roster.csv:1:1: this is a workbook");
}

#[test]
fn students_are_found_by_id_by_name_and_within_a_label() {
    let roster = roster(&[
        "id,name,github\n2031,\"Han, Sora\",sora-h\n2032,Min Kim,h\n2033,Min Kim,\n2034,José Núñez,\n",
    ]);
    for (label, expected) in [
        ("02031", Match::Id(0)),
        ("Sora Han", Match::Name(0)),
        ("nunezjose", Match::Name(3)),
        ("lab-1-sora-h", Match::Name(0)),
        ("2033_Min Kim", Match::Name(2)),
        ("Kim Min", Match::Unclear(vec![1, 2])),
        ("Sora", Match::Unclear(vec![])),
    ] {
        assert_eq!(roster.find_label(label), expected, "{label}");
    }
    let namesake = Student { name: "Sora Han".to_owned(), number: "9".to_owned(), ..Student::default() };
    assert_eq!(roster.find(&namesake), Match::Unclear(vec![]));
}

#[test]
fn several_files_describe_the_same_students_or_another_group() {
    let mut roster =
        roster(&["id,name\n1,Sora Han\n", "name,email\n\"Han, Sora\",s@x\n", "id,name\n2,Sora Han\n"]);
    let found: Vec<_> = roster.students.iter().map(|student| (&*student.id, &*student.email)).collect();
    assert_eq!(found, [("1", "s@x"), ("2", "")]);
    let problems = roster.add("b.csv", b"id,name\n1,Bomi Ko\n").unwrap_err();
    assert_eq!(problems[0].to_string(), "b.csv:2:1: another roster gives the id 1 to Sora Han");
}

#[test]
fn an_id_that_an_earlier_roster_gave_to_someone_else_is_reported() {
    let earlier = roster(&["id,name\n1,Sora Han\n2,Min Kim\n"]);
    let current = roster(&["id,name\n1,Bomi Ko\n2,Kim Min\n"]);
    let warning = current.reassignment(&earlier.students[0]).unwrap();
    assert!(
        warning.en.starts_with("the id 1 belonged to Sora Han and now belongs to Bomi Ko"),
        "{warning:?}"
    );
    assert!(current.reassignment(&earlier.students[1]).is_none());
}

#[test]
fn a_moodle_worksheet_is_recognized_in_german() {
    let worksheet = "ID,Vollständiger Name,E-Mail-Adresse,Status,Bewertung,Bestwertung,Änderbar,Abgabe,Bewertet,Kommentar\n\
        Teilnehmer/in17,Min Kim,a@x,Abgegeben,,\"50,00\",Ja,\"Montag, 5. Oktober 2026, 23:12\",-,- gut\n\
        Teilnehmer/in18,Min Kim,b@x,Keine Abgabe,,\"50,00\",Ja,-,-,\n";
    let roster = roster(&["id,name,email\n1,Min Kim,b@x\n2,Min Kim,a@x\n", worksheet]);
    let receipt = roster.receipt("17").unwrap();
    assert_eq!(
        (receipt.student, receipt.submitted.as_deref()),
        (Some(1), Some("Montag, 5. Oktober 2026, 23:12"))
    );
    assert_eq!((roster.students.len(), roster.worksheets[0].points_max), (2, Some(50.0)));
    assert_eq!(
        roster.worksheets[0]
            .with_grades(|number| (number.replace("18", ""), (number == "17").then(|| "8/10".to_owned()))),
        "ID,Vollständiger Name,Bewertung,Bestwertung,Bewertet,Kommentar\r\n\
         Teilnehmer/in17,Min Kim,17,\"50,00\",,<p>[labkit: 8/10]</p>- gut\r\nTeilnehmer/in18,Min Kim,,\"50,00\",,\r\n"
    );
}

#[test]
fn columns_with_unknown_headers_are_recognized_by_their_cells() {
    let expected = ["20260001=Sora Han", "20260002=Bomi Han"];
    check(
        "Etunimi,Sukunimi,Tunnistenumero,Sähköposti,Puhelin\nSora,Han,20260001,s@x,5550001\nBomi,Han,20260002,b@x,5550002\n",
        &expected,
    );
    check("Kurssi 2026\nTunniste;Nimi\n２０２６０００１;Sora Han\n20260002;Bomi Han\n", &expected);
    check("name,email,phone\nSora Han,s@x,5550001\n", &["s@x=Sora Han"]);
}

#[test]
fn a_roster_past_the_limit_is_refused() {
    check_problem(
        format!("id,name\n{}", "1,a\n".repeat(60_000)),
        "roster.csv:1:1: the file exceeds the limit of 50000 rows",
    );
}

#[test]
fn a_worksheet_may_have_a_title_a_scale_and_deadlines() {
    let roster = roster(&["Week 1\nA,B,C,D,E,F,G,H,I,J,K,L,M\n\
        Osallistuja17,Min Kim,a@x,Sent,,\"5 October 2026, 23:59\",,,\"No\nYes\",Released,Yes,\"4 October 2026, 9:00\",-\n\
        Osallistuja18,Jun Lee,b@x,\"Sent - 2 days late - Until: 9 October 2026, 1:00 PM - \",,\"5 October 2026, 23:59\",,,\"No\nYes\",Released,Yes,-,-\n"]);
    let due = |number| roster.receipt(number).unwrap().due.as_deref();
    assert_eq!([due("17"), due("18")], [Some("5 October 2026, 23:59"), Some("9 October 2026, 1:00 PM")]);
    assert_eq!((roster.worksheets[0].points_max, roster.students[1].name.as_str()), (None, "Jun Lee"));
}
