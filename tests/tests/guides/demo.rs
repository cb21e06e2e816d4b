//! Tests the demo as a first-time user sees it: it suggests commands to try, the guides work against it, and it leaves
//! nothing behind.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, Lines, Write as _};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use rustix::pty::{OpenptFlags, ioctl_tiocgptpeer, openpt, unlockpt};
use woad_tests::find_program;
use woad_tests::guide::script::{has_required_tools, render_for_demo};
use woad_tests::guide::{GuideSandbox, block, read_page};

/// A search path that does not contain the Woad binaries.
const PATH: &str = "/usr/bin:/bin";
/// The pages whose command blocks are run, in this order.
const GUIDES: [&str; 12] = [
    "README.md",
    "docs/get-started/demo.md",
    "docs/administer/roles.md",
    "docs/integrate/scim.md",
    "docs/administer/groups.md",
    "docs/administer/authentication.md",
    "docs/administer/scope-policies.md",
    "docs/administer/users.md",
    "docs/administer/console.md",
    "docs/administer/registration.md",
    "docs/administer/aup.md",
    "docs/administer/lifecycle.md",
];

/// The running demo. Dropping it stops the demo and its nodes, however the test ends.
struct DemoProcess {
    child: Child,
    output: Lines<BufReader<ChildStdout>>,
}

impl DemoProcess {
    fn start(env_file: &Path, temporary_dir: &Path, stdin: Stdio, options: &[&str]) -> Result<Self> {
        let mut command = Command::new(find_program("woadctl")?);
        command.args(["demo", "--env-file"]).arg(env_file).args(options).env("TMPDIR", temporary_dir);
        // With an empty `PATH` the demo finds no grid client and uses its built-in one.
        let mut child = command.env("PATH", "").stdin(stdin).stdout(Stdio::piped()).spawn()?;
        let output = BufReader::new(child.stdout.take().context("no output")?).lines();
        Ok(Self { child, output })
    }

    /// Returns the output up to and including the next line that contains the given text.
    fn read_until(&mut self, needle: &str) -> Result<String> {
        let mut output = String::new();
        for line in self.output.by_ref() {
            let line = line?;
            output.push_str(&line);
            output.push('\n');
            if line.contains(needle) {
                return Ok(output);
            }
        }
        anyhow::bail!("the demo exited without printing {needle:?}:\n{output}")
    }

    fn interrupt(&self) -> Result<()> {
        Ok(kill_process(Pid::from_child(&self.child), Signal::INT)?)
    }
}

impl Drop for DemoProcess {
    fn drop(&mut self) {
        if self.child.try_wait().is_ok_and(|exited| exited.is_none()) && self.interrupt().is_ok() {
            drop(self.child.wait());
        }
    }
}

/// Returns the rest of the first line that starts with the given text.
fn find_line_after<'a>(text: &'a str, needle: &str) -> Result<&'a str> {
    text.lines()
        .find_map(|line| line.trim().strip_prefix(needle))
        .with_context(|| format!("no line {needle:?} in\n{text}"))
}

fn run_shell(script: &str) -> Result<String> {
    let output = Command::new("sh").args(["-euc", script]).env_clear().env("PATH", PATH).output()?;
    ensure!(output.status.success(), "{script}: {output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

/// Runs the guides' command blocks in a shell that has sourced the demo's environment file.
fn run_guides(stage: &GuideSandbox) -> Result<()> {
    let mut blocks = Vec::new();
    for name in GUIDES {
        let page_blocks = block::parse(&read_page(name)?)?;
        ensure!(!page_blocks.is_empty(), "{name} has no command blocks");
        blocks.extend(page_blocks);
    }
    stage.run(&render_for_demo(stage, &blocks)?)
}

#[test]
fn demo_suggests_commands_supports_the_guides_and_cleans_up() -> Result<()> {
    if !has_required_tools(&[])? {
        return Ok(());
    }
    let dir = tempfile::tempdir()?;
    let stage = GuideSandbox::new()?;
    let file = stage.path().join("demo.env");
    let mut demo = DemoProcess::start(&file, dir.path(), Stdio::null(), &[])?;

    let banner = demo.read_until("Ctrl-C")?;
    let console = find_line_after(banner.split("\n3. ").next().unwrap_or_default(), "Admin console: ")?;
    ensure!(console.starts_with("https://localhost:"), "passkeys do not work at {console}");
    ensure!(banner.contains("Three requests await approval."), "the realm has no sample data:\n{banner}");
    let env_file = find_line_after(&banner, ". ")?;
    run_shell(&format!(". {env_file}\ngrep -q 'src=\"data:image/png' \"$WOAD_DIR\"/emails/*-cleo@example.org.html"))?;
    ensure!(banner.contains("20 members signed in"), "the realm has no activity:\n{banner}");
    let secret = run_shell(&format!(
        ". {env_file}\nwoadctl realm show \"$WOAD_REALM\" >/dev/null\necho \"$WOAD_CLIENT_SECRET\""
    ))?;
    ensure!(secret.len() > 40 && !banner.contains(secret.trim()), "a secret is on the screen:\n{banner}");
    let check = find_line_after(&banner, "woadctl voms check ")?;
    run_shell(&format!(". {env_file}\n. \"$WOAD_VOMS_DIR/env\"\nwoadctl voms check {check}"))?;
    run_guides(&stage).with_context(|| format!("the demo said:\n{banner}"))?;
    run_shell(&format!("kill -9 {}", find_line_after(&banner, "kill -9 ")?))?;
    let exited = demo.read_until("has exited")?;
    let number = find_line_after(&exited, "Node ")?.split(' ').next().unwrap_or_default();
    // The cluster reports the node under the same number.
    run_shell(&format!(". {env_file}\nwoadctl cluster status | grep '^{number} '"))?;
    demo.read_until("To start it again: env -u WOAD_OPERATIONS_SOCKET ")?;

    demo.interrupt()?;
    let status = demo.child.wait()?;
    ensure!(status.success(), "the demo exited with {status}");
    let leftovers = fs::read_dir(dir.path())?.count();
    ensure!(leftovers == 0 && !file.exists(), "{leftovers} files are left behind");
    Ok(())
}

#[test]
fn enter_restarts_a_node_and_updates_its_process_id() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let file = dir.path().join("demo.env");
    let flags = OpenptFlags::RDWR | OpenptFlags::NOCTTY | OpenptFlags::CLOEXEC;
    let mut keyboard = File::from(openpt(flags)?);
    unlockpt(&keyboard)?;
    let terminal = ioctl_tiocgptpeer(&keyboard, flags)?;
    let mut demo = DemoProcess::start(&file, dir.path(), terminal.into(), &["--keep"])?;
    let banner = demo.read_until("Ctrl-C")?;
    ensure!(banner.contains("Ctrl-C stops the nodes and keeps their files"), "{banner}");

    let with_variables = |command: &str| run_shell(&format!(". '{}'\n{command}", file.display()));
    for _ in 0..2 {
        with_variables("kill -9 $WOAD_PID_2")?;
        demo.read_until("Press Enter here")?;
        keyboard.write_all(b"\n")?;
        let message = demo.read_until("is restarting")?;
        let pid = with_variables("echo $WOAD_PID_2")?;
        ensure!(message.contains(&format!("process ID {}.", pid.trim())), "the file has {pid}, but: {message}");
    }
    Ok(())
}
