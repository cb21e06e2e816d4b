//! npm's `oidc-provider`: one Node process with an in-memory store, on the same CPU as the node that it is compared
//! with.

use std::path::Path;

use anyhow::Context as _;
use tokio::process::Child;
use woad_tests::{Client, free_address};

use crate::load::Call;
use crate::peers;
use crate::world::{SCOPE, Under};

/// The running server, and the target for sending requests to it.
pub(crate) struct OidcProvider {
    process: Child,
    pub(crate) call: Call,
}

impl OidcProvider {
    /// Starts the server, if it is installed.
    pub(crate) async fn start(folder: &Path, alg: &str, cpu: Option<usize>) -> anyhow::Result<Option<Self>> {
        let Some(script) = peers::find("oidc-provider.mjs") else { return Ok(None) };
        let client = Client { id: "bench".to_owned(), secret: "not-a-secret".to_owned() };
        let address = free_address()?;
        let mut command = peers::command(Path::new("node"), Under { cpu, ..Under::default() });
        command.arg(script).args([alg, &address.port().to_string(), &client.id, &client.secret, SCOPE]);
        command.env("NODE_ENV", "production");
        let process = peers::start(&mut command, &folder.join("oidc-provider.log"))?;
        peers::listens(address).await?;
        Ok(Some(Self { process, call: Call::by_client(vec![address], &address.to_string(), &client)? }))
    }

    pub(crate) fn id(&self) -> anyhow::Result<u32> {
        self.process.id().context("oidc-provider has exited")
    }

    pub(crate) async fn stop(mut self) -> anyhow::Result<()> {
        Ok(self.process.kill().await?)
    }
}
