//! A running lab.
