use std::fs::{self, File};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::json;
use tokio::net::TcpStream;
use tokio::process::Command;
use woad_tests::{ExternalProgram, eventually, find_python, free_address, skip_test};

use crate::fixture::Fixture;
use crate::pasted_settings::copy_settings;

/// Startup takes five seconds, or many more on a busy machine. A visit takes two or three.
const TIMEOUT: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn jupyterhub_admits_a_user_with_mfa_until_they_sign_out_everywhere() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with JupyterHub") };
    let fixture = Fixture::new().await?;
    let address = free_address()?;
    let unused = free_address()?;
    let hub = format!("http://{address}");
    let redirect_uri = format!("{hub}/hub/oauth_callback");
    let client = fixture.register_client("jupyterhub", &redirect_uri, &hub).await?;
    fixture.update_client(&client, &json!({ "require_second_factor": true })).await?;
    let input = json!({
        "authority": fixture.ca_file(),
        "issuer": fixture.realm.issuer,
        "hub": hub,
        "unused": format!("http://{unused}"),
        "user": fixture.user.user_name,
        "password": fixture.user.password,
    });

    let log = fixture.dir.path().join("jupyterhub.log");
    let output = File::create(&log)?;
    let config = "jupyterhub_config.py";
    let settings = copy_settings(&fixture, &client, "JupyterHub").await?;
    fs::write(
        fixture.dir.path().join(config),
        [include_str!("../../python/jupyterhub_config.py"), &settings].concat(),
    )?;
    let mut command = Command::new(&python);
    command.args(["-m", "jupyterhub", "--config", config]).current_dir(fixture.dir.path());
    command.env("WOAD_ASKED", input.to_string()).env("SSL_CERT_FILE", fixture.ca_file());
    command.env("PYTHONDONTWRITEBYTECODE", "1").env("NO_PROXY", "localhost,127.0.0.1");
    command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
    let _hub = command.spawn()?;
    let read_log = || format!("JupyterHub said: {}", fs::read_to_string(&log).unwrap_or_default());
    let probe = async || TcpStream::connect(address).await.ok().map(drop);
    eventually("JupyterHub listens", TIMEOUT, probe).await.with_context(read_log)?;

    let visit = ExternalProgram::python(&python, "jupyterhub_visit.py");
    visit.run_interactive(&input, &fixture.load_balancer, TIMEOUT).await.with_context(read_log)?;
    fixture.finish().await
}
