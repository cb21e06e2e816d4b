//! The fault lab as two tests that can run at once: the rows of the gate, and in full all of the quick profile.

use std::io;
use std::process::{Command, ExitStatus};

fn played(part: &str) -> io::Result<ExitStatus> {
    let profile = woad_tests::sized("gate", "quick");
    Command::new(env!("CARGO_BIN_EXE_woad-chaos")).args(["--profile", profile, "--part", part]).status()
}

#[test]
fn every_row_of_the_first_half_passes() {
    let status = played("1/2").unwrap();
    assert!(status.success(), "{status}: 1 is a broken promise or a row not exercised, 2 a broken lab");
}

#[test]
fn every_row_of_the_second_half_passes() {
    let status = played("2/2").unwrap();
    assert!(status.success(), "{status}: 1 is a broken promise or a row not exercised, 2 a broken lab");
}
