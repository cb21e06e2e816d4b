//! Applications built with pysaml2, python3-saml and node-saml admit a user of SimpleSAMLphp.

use anyhow::{Result, ensure};
use woad_tests::skip_test;

use crate::saml_proxy_fixture::{LIBRARIES, ProxyFixture, REQUIREMENTS};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn libraries_with_their_defaults_admit_a_user_of_simplesamlphp() -> Result<()> {
    let Some(proxy) = ProxyFixture::start(1).await? else { return skip_test(REQUIREMENTS) };
    for library in LIBRARIES {
        let user = proxy.sign_in(library).await?;
        ensure!(user["email"] == "mira@lab.example", "{library}: {user}");
        // node-saml asks for the email address as the name ID.
        ensure!((user["name_id"] == user["email"]) == (library == "node-saml"), "{library}: {user}");
    }
    proxy.fixture.cluster.finish().await
}
