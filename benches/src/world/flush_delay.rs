//! Slows down the flushes of any program in the same way: `strace` delays the return of each one, as a disk without a
//! write cache would. Other system calls are unaffected (seccomp), and other threads keep running.

use std::process::Command;
use std::time::Duration;

const CALLS: &str = "fdatasync,fsync";

/// Returns the arguments to put before a program to slow down its flushes. With `-D`, the program is the child and
/// strace the grandchild, so signals and CPU time accounting go to the program.
pub(crate) fn words(delay: Duration) -> Vec<String> {
    let (trace, inject) = (format!("trace={CALLS}"), format!("inject={CALLS}:delay_exit={}", delay.as_micros()));
    ["strace", "-D", "--seccomp-bpf", "-f", "-qq", "-e", &trace, "-e", &inject, "-o", "/dev/null"]
        .map(str::to_owned)
        .to_vec()
}

/// Returns whether this machine allows delaying flushes with `strace`.
pub(crate) fn works() -> bool {
    let words = words(Duration::from_micros(1));
    let Some((program, rest)) = words.split_first() else { return false };
    Command::new(program).args(rest).arg("true").output().is_ok_and(|done| done.status.success())
}
