//! Tests the demo as a first-time user sees it: it suggests commands to try, the guides work against it, and it leaves
//! nothing behind.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::process::{Child, Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, Signal, kill_process};
use woad_tests::guide::script::{against_demo, tools_present};
use woad_tests::guide::{Stage, block, page};
use woad_tests::program;

/// A search path that does not contain the Woad binaries.
const PATH: &str = "/usr/bin:/bin";
/// The pages whose command blocks are run, in this order.
const GUIDES: [&str; 4] = ["README.md", "docs/demo.md", "docs/people.md", "docs/joining.md"];

/// The running demo. Dropping it stops the demo and its nodes, however the test ends.
struct Demo(Child);

impl Demo {
    fn interrupt(&self) -> Result<()> {
        Ok(kill_process(Pid::from_child(&self.0), Signal::INT)?)
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        if self.0.try_wait().is_ok_and(|ended| ended.is_none()) && self.interrupt().is_ok() {
            drop(self.0.wait());
        }
    }
}

/// Returns the rest of the first line that starts with the given text.
fn after<'a>(text: &'a str, words: &str) -> Result<&'a str> {
    text.lines()
        .find_map(|line| line.trim().strip_prefix(words))
        .with_context(|| format!("no line {words:?} in\n{text}"))
}

fn shell(script: &str) -> Result<String> {
    let output = Command::new("sh").args(["-euc", script]).env_clear().env("PATH", PATH).output()?;
    ensure!(output.status.success(), "{script}: {output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

/// Runs the guides' command blocks in a shell that has sourced the demo's environment file.
fn guides(stage: &Stage) -> Result<()> {
    let mut blocks = Vec::new();
    for name in GUIDES {
        let of_page = block::parse(&page(name)?)?;
        ensure!(!of_page.is_empty(), "{name} has lost its blocks");
        blocks.extend(of_page);
    }
    stage.run(&against_demo(stage, &blocks)?)
}

#[test]
fn the_demo_says_what_to_try_the_guides_work_against_it_and_nothing_is_left() -> Result<()> {
    if !tools_present(&[])? {
        return Ok(());
    }
    let (folder, stage) = (tempfile::tempdir()?, Stage::new()?);
    let file = stage.path().join("demo.env");
    let mut demo = Command::new(program("woadctl")?);
    // With an empty `PATH` the demo finds no grid client and uses its built-in one.
    demo.args(["demo", "--env-file"])
        .arg(&file)
        .env("TMPDIR", folder.path())
        .env("PATH", "")
        .stdin(Stdio::null())
        .stdout(Stdio::piped());
    let mut demo = Demo(demo.spawn()?);
    let mut lines = BufReader::new(demo.0.stdout.take().context("no output")?).lines();
    let mut until = |words: &str| -> Result<String> {
        let mut seen = String::new();
        for line in lines.by_ref() {
            let line = line?;
            seen.push_str(&line);
            seen.push('\n');
            if line.contains(words) {
                return Ok(seen);
            }
        }
        anyhow::bail!("the demo ended without {words:?}:\n{seen}")
    };

    let told = until("Ctrl-C")?;
    let variables = after(&told, ". ")?;
    let secret =
        shell(&format!(". {variables}\nwoadctl realm show \"$WOAD_REALM\" >/dev/null\necho \"$WOAD_CLIENT_SECRET\""))?;
    ensure!(secret.len() > 40 && !told.contains(secret.trim()), "a secret is on the screen:\n{told}");
    let check = after(&told, "woadctl voms check ")?;
    shell(&format!(". {variables}\n. \"$WOAD_VOMS_DIR/env\"\nwoadctl voms check {check}"))?;
    guides(&stage).with_context(|| format!("the demo said:\n{told}"))?;
    shell(&format!("kill -9 {}", after(&told, "kill -9 ")?))?;
    let ended = until("has ended")?;
    let number = after(&ended, "Node ")?.split(' ').next().unwrap_or_default();
    // The cluster reports the node under the same number.
    shell(&format!(". {variables}\nwoadctl cluster status | grep '^{number} '"))?;
    until("To start it again: env -u WOAD_OPERATIONS_SOCKET ")?;

    demo.interrupt()?;
    let status = demo.0.wait()?;
    ensure!(status.success(), "the demo ended with {status}");
    let left = fs::read_dir(folder.path())?.count();
    ensure!(left == 0 && !file.exists(), "{left} files are left behind");
    Ok(())
}
