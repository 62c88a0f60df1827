//! `awk`: the output of programs.

use super::*;

const INPUT: &str = "a 1 x\nb 2 y\nc 3 z\n";

#[track_caller]
fn check_awk(arguments: &[&str], code: i32, printed: &str) {
    let command = [&["awk"], arguments].concat();
    let (found, text, _) = result_of(&command, INPUT);
    assert_eq!((found, text.as_str()), (Ok(code), printed), "{arguments:?}");
}

#[test]
fn fields_and_patterns_select_text() {
    check_awk(&["{print $1}"], 0, "a\nb\nc\n");
    check_awk(&["{print $NF, $1 \"-\" NR}"], 0, "x a-1\ny b-2\nz c-3\n");
    check_awk(&["/b/"], 0, "b 2 y\n");
    check_awk(&["NR==2,/c/{print NR}"], 0, "2\n3\n");
    check_awk(&["$2 > 1 && $1 != \"c\" {print $1}"], 0, "b\n");
    check_awk(&["-F", " ", "-v", "n=2", "NR == n {print $n; exit 3}"], 3, "2\n");
    check_awk(&["!seen[length($1)]++"], 0, "a 1 x\n");
    check_awk(&["{$2=\"\"; print; NF=1; print}"], 0, "a  x\na\nb  y\nb\nc  z\nc\n");
}

#[test]
fn programs_compute() {
    check_awk(&["{s+=$2} END {print s, s/NR, s/4}"], 0, "6 2 1.5\n");
    check_awk(&["{n[$3]=$2*2} END {for (k in n) if (k != \"y\") print k, n[k]}"], 0, "x 2\nz 6\n");
    check_awk(
        &["BEGIN {while (i<3) printf \"%d,\", i++; print \"\"; for (;;) {if (++j>2) break}; print j}"],
        0,
        "0,1,2,\n3\n",
    );
    check_awk(
        &["BEGIN {x = 7; x -= 1; x *= 3; x /= 2; x %= 5; x ^= 2; print x++, ++x, x--, --x}"],
        0,
        "16 18 18 16\n",
    );
    check_awk(
        &["BEGIN {print 1 2 + 3 * 4, 2 ^ 3 ^ 2, -2 ^ 2, 8 - 2 - 1, +\"3a\", 1 -1}"],
        0,
        "114 512 -4 5 3 0\n",
    );
    check_awk(
        &["BEGIN {print (2 < 10) (\"2\" < \"10\") (2 <= 2) (2 >= 3) (2 > 1) (\"a\" !~ /b/)}"],
        0,
        "101011\n",
    );
    check_awk(
        &["BEGIN {a[1]; a[1, 2]; print 1 in a && (1, 2) in a, 1 || n++, 0 && n++, n + 0}"],
        0,
        "1 1 0 0\n",
    );
    check_awk(&["NR == 1 {i = 1; print $++i, $NF-1, (i) i}"], 0, "1 -1 22\n");
    check_awk(&["BEGIN {print 0.1+0.2, 2^10, 7%3, -3, 1e6, 1/3}"], 0, "0.3 1024 1 -3 1000000 0.333333\n");
    check_awk(
        &["BEGIN {printf \"%5.2f|%-4s|%03d|%x\\n\", 3.14159, \"ab\", 7, 255}"],
        0,
        " 3.14|ab  |007|ff\n",
    );
    let script = "BEGIN {x=\"hello\"; gsub(/l/, \"[&]\", x); print x, substr(x, 2, 3), toupper(\"q\"), index(x, \"o\"), split(\"a,b\", p, \",\") p[2]}";
    check_awk(&[script], 0, "he[l][l]o e[l Q 9 2b\n");
    check_awk(
        &["BEGIN {print (1==1) ? \"yes\" : \"no\"; print match(\"foobar\", /o+/), RLENGTH}"],
        0,
        "yes\n2 2\n",
    );
}

#[test]
fn endless_and_unsupported_programs_are_refused() {
    check_awk(&["BEGIN {while (1) n++}"], 2, "awk: labkit stops a program after 1000000 steps\n");
    check_awk(&["BEGIN {x=\"xxxxxxxxxx\"; while (1) x = x x}"], 2, "awk: a text is too long\n");
    check_awk(&["BEGIN {system(\"ls\")}"], 1, "awk: labkit: 'system' in awk is not simulated\n");
    check_awk(&["{print $1 > \"file\"}"], 1, "awk: labkit: a redirection within awk is not simulated\n");
    check_awk(&["{print $1"], 1, "awk: syntax error: expected ';' or '}', found end of program\n");
    check_awk(&["BEGIN {print 1/0}"], 2, "awk: division by zero\n");
}
