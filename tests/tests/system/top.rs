use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;
use woad_tests::{Cluster, eventually, find_program};

const TIMEOUT: Duration = Duration::from_secs(30);
/// The escape sequence that switches a terminal to the alternate screen.
const ENTER_ALT_SCREEN: &str = "\u{1b}[?1049h";
/// The escape sequence that switches a terminal back to the normal screen.
const LEAVE_ALT_SCREEN: &str = "\u{1b}[?1049l";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn top_shows_the_activity_of_all_nodes_and_restores_the_terminal() -> Result<()> {
    let cluster = Cluster::start_three_nodes().await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let client = cluster.create_client(0, &realm, "caller").await?;
    let [first_node, second_node, third_node] = &cluster.nodes[..] else { panic!("expected three nodes") };
    let is_healthy = async || (second_node.status().await.ok()?["health"]["condition"] == "healthy").then_some(());
    eventually("the cluster is healthy", TIMEOUT, is_healthy).await?;
    let woadctl = find_program("woadctl")?.display().to_string();
    let socket = second_node.data_dir().join("woad.sock").display().to_string();
    let busy = async {
        loop {
            for node in [first_node, third_node] {
                node.https.obtain_token(&client).await?;
            }
        }
    };
    let checks = async {
        let once_output =
            Command::new(&woadctl).args(["--socket", &socket, "top", "--once", "--every", "1s"]).output().await?;
        let text = String::from_utf8(once_output.stdout)?;
        let lines: Vec<Vec<&str>> = text.lines().map(|line| line.split_whitespace().collect()).collect();
        let find_line = |first: &str| lines.iter().find(|line| line.first() == Some(&first)).context(text.clone());
        ensure!(find_line("healthy:").or_else(|_| find_line("healthy")).is_ok(), "{text}");
        for node in ["1", "3"] {
            let requests: f64 = find_line(node)?.get(2).context("no rate")?.parse()?;
            ensure!(requests > 0.0, "{text}");
        }
        ensure!(find_line("client_credentials")?.get(1).is_some_and(|rate| *rate != "0"), "{text}");

        // Run it interactively, in its own terminal.
        let command = format!("stty rows 30 cols 130; {woadctl} --socket {socket} top --every 1s");
        let mut terminal = Command::new("script")
            .args(["--quiet", "--return", "--command", &command, "/dev/null"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let mut keys = terminal.stdin.take().context("no keys")?;
        let mut screen = terminal.stdout.take().context("no screen")?;
        let mut output = String::new();
        let mut buffer = [0; 4096];
        while !output.contains("client_credentials") {
            let read = screen.read(&mut buffer).await?;
            ensure!(read > 0, "woadctl top exited: {output:?}");
            output.push_str(&String::from_utf8_lossy(buffer.get(..read).unwrap_or_default()));
        }
        keys.write_all(b"q").await?;
        screen.read_to_string(&mut output).await?;
        ensure!(
            terminal.wait().await?.success() && output.contains(ENTER_ALT_SCREEN) && output.contains(LEAVE_ALT_SCREEN),
            "{output:?}"
        );
        anyhow::Ok(())
    };
    tokio::select! {
        load_result = busy => { let never: Result<()> = load_result; never? }
        result = tokio::time::timeout(TIMEOUT, checks) => result.context("the checks timed out")??,
    }
    cluster.finish().await
}
