//! Tests the VOMS ports of a realm that is deleted and recovered.

use anyhow::Result;
use tokio::net::TcpStream;
use woad_tests::eventually;

use crate::fixture::{Fixture, LISTEN_TIMEOUT};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn ports_close_when_the_realm_is_deleted_and_open_when_it_is_recovered() -> Result<()> {
    let fixture = Fixture::new().await?;
    let realm = &fixture.realm.id;
    for (command, is_open) in [(format!("realm delete {realm} --yes"), false), (format!("realm recover {realm}"), true)]
    {
        fixture.woadctl(&command)?;
        for port in &fixture.ports {
            let probe = async || (TcpStream::connect(("127.0.0.1", *port)).await.is_ok() == is_open).then_some(());
            eventually(&format!("the effect of `{command}` on port {port}"), LISTEN_TIMEOUT, probe).await?;
        }
    }
    fixture.cluster.finish().await
}
