//! npm's `oidc-provider`: one Node process with an in-memory store, on the same CPU as the node that it is compared
//! with.

use std::path::Path;

use anyhow::Context as _;
use tokio::process::Child;
use woad_tests::{Client, free_address};

use crate::compared_systems;
use crate::harness::{ProcessWrapper, SCOPE};
use crate::load::LoadTarget;

/// The running server, and the target for sending requests to it.
pub(crate) struct OidcProvider {
    process: Child,
    pub(crate) target: LoadTarget,
}

impl OidcProvider {
    /// Starts the server, if it is installed.
    pub(crate) async fn start(dir: &Path, alg: &str, cpu: Option<usize>) -> anyhow::Result<Option<Self>> {
        let Some(script) = compared_systems::find("oidc-provider.mjs") else { return Ok(None) };
        let client = Client { id: "bench".to_owned(), secret: "not-a-secret".to_owned() };
        let address = free_address()?;
        let mut command =
            compared_systems::build_command(Path::new("node"), ProcessWrapper { cpu, ..ProcessWrapper::default() });
        command.arg(script).args([alg, &address.port().to_string(), &client.id, &client.secret, SCOPE]);
        command.env("NODE_ENV", "production");
        let process = compared_systems::start(&mut command, &dir.join("oidc-provider.log"))?;
        compared_systems::wait_until_listening(address).await?;
        Ok(Some(Self { process, target: LoadTarget::for_client(vec![address], &address.to_string(), &client)? }))
    }

    pub(crate) fn pid(&self) -> anyhow::Result<u32> {
        self.process.id().context("oidc-provider has exited")
    }

    pub(crate) async fn stop(mut self) -> anyhow::Result<()> {
        Ok(self.process.kill().await?)
    }
}
