use std::fs::{self, File};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::json;
use tokio::net::TcpStream;
use tokio::process::Command;
use woad_tests::{Foreign, eventually, free_address, not_exercised, python};

use crate::world::World;

/// Startup takes five seconds, or many more on a busy machine. A visit takes two or three.
const PATIENCE: Duration = Duration::from_secs(60);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn jupyterhub_lets_a_person_in_with_a_second_factor_until_they_sign_out_everywhere() -> Result<()> {
    let Some(python) = python() else { return not_exercised("WOAD_PYTHON names no Python with JupyterHub") };
    let world = World::new().await?;
    let (address, unused) = (free_address()?, free_address()?);
    let hub = format!("http://{address}");
    let redirect_uri = format!("{hub}/hub/oauth_callback");
    let client = world.application("jupyterhub", &redirect_uri, &hub).await?;
    world.change(&client, &json!({ "require_second_factor": true })).await?;
    let asked = json!({
        "authority": world.authority(),
        "issuer": world.realm.issuer,
        "client_id": client.id,
        "client_secret": client.secret,
        "redirect_uri": redirect_uri,
        "hub": hub,
        "unused": format!("http://{unused}"),
        "user": world.person.user_name,
        "password": world.person.password,
    });

    let log = world.folder.path().join("jupyterhub.log");
    let output = File::create(&log)?;
    let config = concat!(env!("CARGO_MANIFEST_DIR"), "/python/jupyterhub_config.py");
    let mut command = Command::new(&python);
    command.args(["-m", "jupyterhub", "--config", config]).current_dir(world.folder.path());
    command.env("WOAD_ASKED", asked.to_string()).env("SSL_CERT_FILE", world.authority());
    command.env("PYTHONDONTWRITEBYTECODE", "1").env("NO_PROXY", "localhost,127.0.0.1");
    command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output).kill_on_drop(true);
    let _hub = command.spawn()?;
    let said = || format!("JupyterHub said: {}", fs::read_to_string(&log).unwrap_or_default());
    let look = async || TcpStream::connect(address).await.ok().map(drop);
    eventually("JupyterHub listens", PATIENCE, look).await.with_context(said)?;

    let visit = Foreign::python(&python, "jupyterhub_visit.py");
    visit.converse(&asked, &world.gate, PATIENCE).await.with_context(said)?;
    world.finish().await
}
