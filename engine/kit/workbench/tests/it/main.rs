//! Tests of a running lab through the library alone, in virtual time.

mod application;
mod browser;
mod exam;
mod explain;
mod faults;
mod gaps;
mod helm;
mod hidden_setup;
mod history;
mod laptop;
mod needs;
mod pace;
mod page;
mod picture;
mod programs;
mod protocol;
mod questions;
mod quiz;
mod released;
mod replay;
mod reset;
mod setbacks;
mod slips;
mod student;
mod tasks;
mod timeline;
mod trial;
mod tries;
mod why;
mod worker;
mod workstation;

use labkit_test_translations as _;
