//! Tests that a role revoked on one node is revoked on all, including for tokens issued under it.

use anyhow::{Result, ensure};
use bytes::Bytes;
use serde_json::json;
use woad_tests::{Application, Kind};

use crate::world::World;

const CALLBACK: &str = "https://console.test/callback";

/// Adds a user to a group of readers and removes them again, on a different node each time.
pub(crate) async fn ends_everywhere_at_once(world: &World) -> Result<()> {
    let admin = |place: usize| &world.cluster.nodes[place % 3].admin;
    let mut body = Application::body("console", Kind::Confidential, CALLBACK);
    body["client"]["scope"] = "openid scim:read".into();
    let console = Application::of(world.realm.client_of(admin(0), &body).await?, CALLBACK, Kind::Confidential);
    let reader = world.person(0, "reader").await?;
    let realm = format!("/v1/realms/{}", world.realm.id);
    admin(0).post(&format!("{realm}/groups"), &json!({"full_name": "readers"})).await?.expect(201)?;
    admin(1).post(&format!("{realm}/roles"), &json!({"role": "reader", "group": "readers"})).await?.expect(200)?;
    let member = format!("{realm}/groups/name:readers/members/{}", reader.id);
    let mut browser = world.browser();
    for round in 0..3 {
        admin(round).send("PUT", &member, "", Bytes::new()).await?.expect(200)?;
        let token = console.sign_in(&mut browser, world.https(round), &reader, "openid scim:read").await?.access;
        let everywhere = async |expected: u16| -> Result<()> {
            for place in 0..3 {
                let here = world.https(place);
                let answer =
                    here.send(here.request(http::Method::GET, "/scim/v2/Users?count=1").bearer_auth(&token)).await?;
                ensure!(answer.status == expected, "round {round}, node {place}: {} {}", answer.status, answer.body);
            }
            Ok(())
        };
        everywhere(200).await?;
        admin(round + 1).send("DELETE", &member, "", Bytes::new()).await?.expect(204)?;
        everywhere(403).await?;
    }
    Ok(())
}
