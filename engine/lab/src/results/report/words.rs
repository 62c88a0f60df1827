//! Labels for reports in English and Korean.

use super::types::Verdict;
use crate::text::Language;

pub(super) struct Words {
    pub points: &'static str,
    pub expected: &'static str,
    pub actual: &'static str,
    pub error: &'static str,
    pub hint: &'static str,
    pub faults: &'static str,
    pub healed: &'static str,
    pub bugs: &'static str,
    pub warning: &'static str,
    pub not_reached: &'static str,
    pub steps: &'static str,
    pub check: &'static str,
    pub student: &'static str,
    pub result: &'static str,
    pub seed: &'static str,
    pub took: &'static str,
    pub all_passed: &'static str,
}

pub(super) fn words(language: Language) -> Words {
    Words {
        points: language.pick("points", "점"),
        expected: language.pick("expected", "기대"),
        actual: language.pick("actual", "실제"),
        error: language.pick("error", "오류"),
        hint: language.pick("hint", "힌트"),
        faults: language.pick("Faults", "주입된 장애"),
        healed: language.pick("healed", "복구"),
        bugs: language.pick(
            "Engine or lab errors (not your mistake)",
            "엔진 또는 실습 자체의 문제(여러분의 잘못이 아닙니다)",
        ),
        warning: language.pick("warning", "경고"),
        not_reached: language.pick(
            "This submission has no score because grading was interrupted.",
            "이 제출물을 채점하기 전에 중단되어 점수가 없습니다.",
        ),
        steps: language.pick("Steps", "실행한 단계"),
        check: language.pick("Check", "검사 항목"),
        student: language.pick("Student", "학생"),
        result: language.pick("Result", "결과"),
        seed: language.pick("seed", "시드"),
        took: language.pick("virtual time", "가상 시간"),
        all_passed: language.pick("All checks passed.", "모든 검사를 통과했습니다."),
    }
}

impl Verdict {
    /// Label for users.
    pub fn word(self, language: Language) -> &'static str {
        match self {
            Verdict::Passed => language.pick("passed", "통과"),
            Verdict::Failed => language.pick("failed", "실패"),
            Verdict::Skipped => language.pick("skipped", "건너뜀"),
            Verdict::NotYet => language.pick("not yet", "아직 아님"),
            Verdict::SoFar => language.pick("passing so far", "현재까지 충족"),
        }
    }

    pub(super) fn mark(self) -> char {
        match self {
            Verdict::Passed => '✓',
            Verdict::Failed => '✗',
            Verdict::Skipped => '-',
            Verdict::NotYet => '…',
            Verdict::SoFar => '~',
        }
    }
}
