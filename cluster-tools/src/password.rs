//! Reads passwords from a file or a terminal. They are never accepted as arguments, which appear in process lists and
//! in the shell's history.

use std::io::{self, BufRead as _, IsTerminal as _, Read as _, Write as _};
use std::path::Path;
use std::sync::OnceLock;

use rustix::termios::{LocalModes, OptionalActions, SpecialCodeIndex, Termios, tcgetattr, tcsetattr};
use tokio::signal::unix::{SignalKind, signal};
use zeroize::Zeroizing;

use crate::error::CliError;
use crate::input;

/// Maximum length of a file's first line in bytes. The longest password is a quarter of this.
const MAX_LINE_BYTES: usize = 4096;

/// The offset that shells add to the signal number to form the exit code of a terminated program.
const SIGNAL_EXIT_BASE: i32 = 128;
/// The value that disables a terminal control character (`_POSIX_VDISABLE`).
const DISABLED_KEY: u8 = 0;

/// Reads a password from the first line of a file; `-` is standard input.
pub(crate) fn from_file(path: &Path) -> Result<Zeroizing<String>, CliError> {
    let mut bytes = Zeroizing::new(Vec::with_capacity(MAX_LINE_BYTES));
    let read = input::open(path)?.take(MAX_LINE_BYTES as u64).read_to_end(&mut bytes);
    read.map_err(|source| CliError::File { path: path.to_owned(), source })?;
    let usage_error = |reason: &str| CliError::Usage(format!("{} {reason}", path.display()));
    let line = bytes.split(|byte| *byte == b'\n').next().unwrap_or_default();
    if line.len() == MAX_LINE_BYTES {
        return Err(usage_error("has a first line that is longer than any password"));
    }
    let line = woad_text_file::decode_utf8(line.strip_suffix(b"\r").unwrap_or(line));
    let line = line.map_err(|error| usage_error(&error.to_string()))?;
    if line.is_empty() { Err(usage_error("has no password in its first line")) } else { Ok(line.to_owned().into()) }
}

/// Prompts for a password twice, without echo. Echo is restored even if a signal ends the program in the meantime.
pub(crate) fn from_terminal(prompt: &str) -> Result<Zeroizing<String>, CliError> {
    if !io::stdin().is_terminal() {
        return Err(CliError::Usage(
            "no terminal is available to prompt for the password; pass --file FILE, or --file -".to_owned(),
        ));
    }
    let first = prompt_secret(prompt)?;
    let second = prompt_secret("Repeat the password")?;
    if *first == *second {
        Ok(first)
    } else {
        Err(CliError::Usage("the passwords do not match; nothing was changed".to_owned()))
    }
}

/// Turns the terminal's echo off, and back on when dropped.
struct NoEchoGuard(Termios);

impl NoEchoGuard {
    fn new() -> io::Result<Self> {
        let original = tcgetattr(io::stdin())?;
        let mut no_echo = original.clone();
        no_echo.local_modes.remove(LocalModes::ECHO);
        // Ctrl-Z here would leave the terminal without echo.
        no_echo.special_codes[SpecialCodeIndex::VSUSP] = DISABLED_KEY;
        // Install the handlers first, so that a signal can never end the program with echo off.
        restore_terminal_on_signal(&original)?;
        tcsetattr(io::stdin(), OptionalActions::Flush, &no_echo)?;
        Ok(Self(original))
    }
}

impl Drop for NoEchoGuard {
    fn drop(&mut self) {
        restore_terminal(&self.0);
    }
}

fn restore_terminal(original: &Termios) {
    // If the terminal is gone, there is nothing to restore.
    let _ = tcsetattr(io::stdin(), OptionalActions::Flush, original);
}

/// Installs handlers, for the rest of the program, that restore the terminal and then exit on a terminating signal.
fn restore_terminal_on_signal(original: &Termios) -> io::Result<()> {
    static ONCE: OnceLock<()> = OnceLock::new();
    if ONCE.set(()).is_err() {
        return Ok(());
    }
    for kind in [SignalKind::interrupt(), SignalKind::terminate(), SignalKind::hangup(), SignalKind::quit()] {
        let mut signals = signal(kind)?;
        let original = original.clone();
        tokio::spawn(async move {
            if signals.recv().await.is_some() {
                restore_terminal(&original);
                // If standard error is closed, there is nowhere to report that.
                let _ = writeln!(io::stderr());
                std::process::exit(SIGNAL_EXIT_BASE.saturating_add(kind.as_raw_value()));
            }
        });
    }
    Ok(())
}

/// Prompts for a secret once, without echo.
pub(crate) fn prompt_secret(prompt: &str) -> Result<Zeroizing<String>, CliError> {
    // Standard error is not locked while waiting for input, so that the signal handler can write to it too.
    let print_prompt = |text: &str| write!(io::stderr(), "{text}").map_err(CliError::Io);
    let mut line = Zeroizing::new(String::new());
    {
        let _no_echo_guard = NoEchoGuard::new().map_err(CliError::Io)?;
        print_prompt(&format!("{prompt}: "))?;
        io::stdin().lock().read_line(&mut line).map_err(CliError::Io)?;
    }
    print_prompt("\n")?;
    let password = line.trim_end_matches(['\r', '\n']);
    if password.is_empty() { Err(CliError::NotConfirmed) } else { Ok(Zeroizing::new(password.to_owned())) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn password_is_the_first_line_verbatim() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("password");
        let long = format!("x\n{}", "\u{e9}".repeat(MAX_LINE_BYTES));
        for (content, expected) in [
            ("correct horse \r\nmore", "correct horse "),
            ("batterystaple", "batterystaple"),
            (" x\n", " x"),
            // Only the first line is read.
            (&long, "x"),
        ] {
            // As saved on Windows: with a byte order mark, or as its shell writes the output of `echo`.
            let marked = format!("\u{feff}{content}");
            let utf16 = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
            for saved in [content.as_bytes().to_vec(), marked.into_bytes(), utf16] {
                std::fs::write(&path, saved).unwrap();
                assert_eq!(from_file(&path).unwrap().as_str(), expected);
            }
        }
        let long = "x".repeat(MAX_LINE_BYTES);
        for bad in [&b""[..], b"\nsecond", b"\xff\xfe", b"\xef\xbb\xbf\r\n", b"Zo\xeb\n", long.as_bytes()] {
            std::fs::write(&path, bad).unwrap();
            assert!(matches!(from_file(&path), Err(CliError::Usage(_))), "{bad:?}");
        }
    }
}
