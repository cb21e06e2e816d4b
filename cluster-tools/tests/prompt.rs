//! Tests of the password prompt on a terminal.

#![cfg(test)]

#[expect(dead_code, reason = "other tests use the rest")]
mod fake_node;

use std::ffi::OsStr;
use std::fs::{File, OpenOptions};
use std::io::{Read as _, Write as _};
use std::os::fd::OwnedFd;
use std::os::unix::ffi::OsStrExt as _;
use std::process::{Child, Command, ExitStatus, Stdio};

use fake_node::FakeNode;
use rustix::fs::OFlags;
use rustix::process::{Pid, Signal, kill_process};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use rustix::termios::{LocalModes, tcgetattr};

/// A pseudo-terminal in which `woadctl` runs.
struct Terminal {
    keyboard: File,
    screen: File,
    tty: File,
    child: Child,
}

impl Terminal {
    fn spawn(node: &FakeNode, line: &str) -> Self {
        let pty = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
        grantpt(&pty).unwrap();
        unlockpt(&pty).unwrap();
        let name = ptsname(&pty, Vec::new()).unwrap();
        let noctty = i32::try_from(OFlags::NOCTTY.bits()).unwrap();
        let mut open = OpenOptions::new();
        std::os::unix::fs::OpenOptionsExt::custom_flags(open.read(true).write(true), noctty);
        let tty = open.open(OsStr::from_bytes(name.as_bytes())).unwrap();
        let tty_stdio = || Stdio::from(OwnedFd::from(tty.try_clone().unwrap()));
        let mut command = Command::new(env!("CARGO_BIN_EXE_woadctl"));
        command.arg("--socket").arg(node.socket()).args(line.split(' ')).env_remove("WOAD_OPERATIONS_SOCKET");
        let child = command.stdin(tty_stdio()).stdout(tty_stdio()).stderr(tty_stdio()).spawn().unwrap();
        let keyboard = File::from(pty);
        Self { screen: keyboard.try_clone().unwrap(), keyboard, tty, child }
    }

    /// Reads the screen until the output ends with this text.
    fn read_until(&mut self, suffix: &str) -> String {
        let mut output = Vec::new();
        while !output.ends_with(suffix.as_bytes()) {
            let mut byte = [0];
            self.screen.read_exact(&mut byte).unwrap();
            output.push(byte[0]);
        }
        String::from_utf8(output).unwrap()
    }

    fn type_in(&mut self, text: &str) {
        self.keyboard.write_all(text.as_bytes()).unwrap();
    }

    fn is_echo_on(&self) -> bool {
        tcgetattr(&self.tty).unwrap().local_modes.contains(LocalModes::ECHO)
    }

    fn send_signal(&mut self, signal: Signal) -> ExitStatus {
        kill_process(Pid::from_child(&self.child), signal).unwrap();
        self.child.wait().unwrap()
    }
}

#[test]
fn password_is_prompted_twice_without_echo() {
    let node = FakeNode::with_response(204, "");
    let mut terminal = Terminal::spawn(&node, "user set-password vo alice");
    terminal.read_until("New password of alice: ");
    assert!(!terminal.is_echo_on());
    terminal.type_in("s3cret horse\n");
    let output = terminal.read_until("Repeat the password: ");
    terminal.type_in("s3cret horse\n");
    let rest = terminal.read_until("password of alice is set\r\n");
    assert!(!output.contains("s3cret") && !rest.contains("s3cret"), "{output}{rest}");
    assert!(terminal.child.wait().unwrap().success());
    assert!(terminal.is_echo_on());
    assert_eq!(node.bodies(), [r#"{"password":"s3cret horse"}"#]);
}

#[test]
fn mismatched_passwords_are_rejected() {
    let node = FakeNode::with_response(204, "");
    let mut terminal = Terminal::spawn(&node, "user set-password vo alice");
    terminal.read_until(": ");
    terminal.type_in("s3cret horse\n");
    terminal.read_until(": ");
    terminal.type_in("s3cret house\n");
    terminal.read_until("nothing was changed\r\n");
    assert_eq!(terminal.child.wait().unwrap().code(), Some(2));
    assert!(node.requests().is_empty());
}

#[test]
fn set_password_without_response_has_unknown_outcome() {
    let node = FakeNode::without_response();
    let mut terminal = Terminal::spawn(&node, "user set-password vo alice");
    for _ in 0..2 {
        terminal.read_until(": ");
        terminal.type_in("s3cret horse\n");
    }
    let output = terminal.read_until("the outcome of the request is unknown");
    assert!(!output.contains("s3cret"), "{output}");
    assert_eq!(terminal.child.wait().unwrap().code(), Some(4));
}

#[test]
fn signal_at_the_prompt_restores_the_terminal() {
    for (signal, code) in [(Signal::INT, 130), (Signal::TERM, 143), (Signal::HUP, 129), (Signal::QUIT, 131)] {
        let node = FakeNode::with_response(204, "");
        let mut terminal = Terminal::spawn(&node, "user set-password vo alice");
        terminal.read_until("New password of alice: ");
        terminal.type_in("s3cr");
        assert!(!terminal.is_echo_on());
        assert_eq!(terminal.send_signal(signal).code(), Some(code), "{signal:?}");
        assert!(terminal.is_echo_on(), "{signal:?}");
        assert!(node.requests().is_empty());
    }
}
