//! Tests that a role revoked on one node is revoked on all, including for tokens issued under it.

use anyhow::{Result, ensure};
use bytes::Bytes;
use serde_json::json;
use woad_tests::{ClientType, TestApplication};

use crate::fixture::Fixture;

const CALLBACK: &str = "https://console.test/callback";

/// Adds a user to a group of readers and removes them again, on a different node each time.
pub(crate) async fn assert_role_revocation_is_immediate(fixture: &Fixture) -> Result<()> {
    let admin = |index: usize| &fixture.cluster.nodes[index % 3].admin;
    let mut body = TestApplication::registration_body("console", ClientType::Confidential, CALLBACK);
    body["client"]["scope"] = "openid scim:read".into();
    let console = TestApplication::from_client(
        fixture.realm.create_client_from(admin(0), &body).await?,
        CALLBACK,
        ClientType::Confidential,
    );
    let reader = fixture.create_user(0, "reader").await?;
    let realm = format!("/v1/realms/{}", fixture.realm.id);
    admin(0).post(&format!("{realm}/groups"), &json!({"full_name": "readers"})).await?.expect_status(201)?;
    admin(1)
        .post(&format!("{realm}/roles"), &json!({"role": "reader", "group": "readers"}))
        .await?
        .expect_status(200)?;
    let member = format!("{realm}/groups/name:readers/members/{}", reader.id);
    let mut browser = fixture.browser();
    for round in 0..3 {
        admin(round).send("PUT", &member, "", Bytes::new()).await?.expect_status(200)?;
        let token =
            console.sign_in(&mut browser, fixture.https(round), &reader, "openid scim:read").await?.access_token;
        let assert_everywhere = async |expected: u16| -> Result<()> {
            for index in 0..3 {
                let endpoint = fixture.https(index);
                let response = endpoint
                    .send(endpoint.request(http::Method::GET, "/scim/v2/Users?count=1").bearer_auth(&token))
                    .await?;
                ensure!(
                    response.status == expected,
                    "round {round}, node {index}: {} {}",
                    response.status,
                    response.body
                );
            }
            Ok(())
        };
        assert_everywhere(200).await?;
        admin(round + 1).send("DELETE", &member, "", Bytes::new()).await?.expect_status(204)?;
        assert_everywhere(403).await?;
    }
    Ok(())
}
