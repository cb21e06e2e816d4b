//! Tests importing from a running SCIM server, which is another Woad.

use anyhow::Result;
use serde_json::{Value, json};
use woad_tests::ScimClient;

use crate::fixture::Fixture;

#[tokio::test]
async fn running_server_is_read_page_by_page() -> Result<()> {
    let (old, fixture) = tokio::try_join!(Fixture::new(1), Fixture::new_secondary())?;
    let scim =
        ScimClient::connect(old.endpoint(), &ScimClient::register_client(old.admin(), &old.realm).await?).await?;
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
    fixture.write_file("ca.pem", old.cluster.ca.pem())?;
    let import = format!("scim --from {}/scim --bearer-file token --server-ca-file ca.pem --page-size 2", old.origin());
    fixture.write_file("token", "none")?;
    fixture.import(&import).await?.assert_aborted("returned 401")?;
    fixture.write_file("token", scim.token())?;
    fixture.cluster.register_secret(scim.token());
    let report = fixture.import(&import).await?;
    assert!(report.succeeded, "{report:?}");
    for name in ["a", "e"] {
        let original = old.get_user(name).await?;
        let imported = fixture.get_user(name).await?;
        assert_eq!(["id", "active"].map(|field| &original[field]), ["id", "active"].map(|field| &imported[field]));
    }
    assert_eq!(
        [fixture.list_user_names().await?, fixture.list_group_names("a").await?],
        ["a b c d e", "cms cms/analysis"]
    );

    fixture.call("DELETE", "/users/name:b", &Value::Null).await?;
    old.call("POST", "/users", &json!({ "user_name": "f" })).await?;
    fixture.import(&import).await?.assert_only_lines("kept", &["Users, b: was deleted here"])?;
    assert_eq!(fixture.list_user_names().await?, "a c d e f");
    tokio::try_join!(old.cluster.finish(), fixture.cluster.finish()).map(drop)
}
