//! Tests importing from a running SCIM server, which is another Woad.

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::Scim;

use crate::world::World;

#[tokio::test]
async fn a_running_server_is_read_page_by_page() -> Result<()> {
    let (old, world) = tokio::try_join!(World::new(1), World::beside())?;
    let scim = Scim::connect(old.at(), &Scim::client(old.admin(), &old.realm).await?).await?;
    for name in ["a", "b", "c", "d", "e"] {
        old.call(
            "POST",
            "/users",
            &json!({ "user_name": name, "active": name != "e", "name": { "family": "Müller" } }),
        )
        .await?;
    }
    for name in ["cms", "cms/analysis"] {
        old.call("POST", "/groups", &json!({ "full_name": name })).await?;
    }
    old.call("PUT", "/groups/name:cms%2Fanalysis/members/name:a", &Value::Null).await?;
    world.write("ca.pem", old.cluster.authority.pem())?;
    let import = format!("scim --from {}/scim --bearer-file token --server-ca-file ca.pem --page-size 2", old.origin());
    world.write("token", "none")?;
    world.import(&import).await?.stopped("answers 401")?;
    world.write("token", scim.token())?;
    world.cluster.secret(scim.token());
    let report = world.import(&import).await?;
    assert!(report.succeeded, "{report:?}");
    for name in ["a", "e"] {
        let (there, here) = (old.user(name).await?, world.user(name).await?);
        assert_eq!(["id", "active"].map(|field| &there[field]), ["id", "active"].map(|field| &here[field]));
    }
    assert_eq!([world.people().await?, world.groups_of("a").await?], ["a b c d e", "cms cms/analysis"]);

    world.call("DELETE", "/users/name:b", &Value::Null).await?;
    old.call("POST", "/users", &json!({ "user_name": "f" })).await?;
    world.import(&import).await?.has_only("kept", &["Users, b: was deleted here"])?;
    assert_eq!(world.people().await?, "a c d e f");
    tokio::try_join!(old.cluster.finish(), world.cluster.finish()).map(drop)
}
