//! Tests of a running lab through the library alone, in virtual time.

mod browser;
mod exam;
mod explain;
mod faults;
mod hidden_setup;
mod history;
mod laptop;
mod no_io;
mod pace;
mod page;
mod picture;
mod programs;
mod protocol;
mod quiz;
mod released;
mod replay;
mod reset;
mod setbacks;
mod student;
mod tasks;
mod timeline;
mod trial;
mod tries;
mod why;
mod worker;
mod workstation;
