//! Slows down the flushes of any program in the same way: `strace` delays the return of each one, as a disk without a
//! write cache would. Other system calls are unaffected (seccomp), and other threads keep running.

use std::process::Command;
use std::time::Duration;

const SYSCALLS: &str = "fdatasync,fsync";

/// Returns the arguments to put before a program to slow down its flushes. With `-D`, the program is the child and
/// strace the grandchild, so signals and CPU time accounting go to the program.
pub(crate) fn wrapper_args(delay: Duration) -> Vec<String> {
    let trace = format!("trace={SYSCALLS}");
    let inject = format!("inject={SYSCALLS}:delay_exit={}", delay.as_micros());
    ["strace", "-D", "--seccomp-bpf", "-f", "-qq", "-e", &trace, "-e", &inject, "-o", "/dev/null"]
        .map(str::to_owned)
        .to_vec()
}

/// Returns whether this machine allows delaying flushes with `strace`.
pub(crate) fn is_supported() -> bool {
    let args = wrapper_args(Duration::from_micros(1));
    let Some((program, rest)) = args.split_first() else { return false };
    Command::new(program).args(rest).arg("true").output().is_ok_and(|output| output.status.success())
}
