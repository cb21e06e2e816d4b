//! Tests the cases in which migrations from INDIGO IAM, and between other servers, have gone wrong.

use anyhow::Result;
use http::Method;
use serde_json::{Value, json};
use woad_tests::PASSWORD;

use crate::fixture::{as_text, client, pluck};
use crate::indigo::{
    EXTENSION, IMPORT_ARGS, IndigoFixture, MIRA, REGISTRATION_TOKEN, build_unsigned_jwt, old_refresh_token,
    portal_client, read_keystore, storage_client,
};

#[tokio::test]
async fn users_locked_out_of_indigo_stay_locked_out() -> Result<()> {
    let Some((site, _)) = IndigoFixture::imported().await? else { return Ok(()) };
    for name in ["locked", "ended", "applicant", "unconfirmed"] {
        assert!(!site.fixture.can_sign_in(name, PASSWORD).await?, "{name}");
        assert_eq!(site.refresh(name).await?.error(), "invalid_grant", "{name}");
    }
    // Changes on the old server between the trial import and the cutover.
    assert!(site.fixture.can_sign_in("mira", PASSWORD).await?);
    site.database
        .execute("UPDATE iam_account SET active = 0 WHERE ID = 2; UPDATE client_details SET active = 0 WHERE id = 3")?;
    site.import().await?.assert_line("kept", &["mira", "was suspended at the source since"])?;
    assert!(!site.fixture.can_sign_in("mira", PASSWORD).await?);
    assert_eq!(site.refresh("mira").await?.error(), "invalid_grant");
    assert_eq!(site.fixture.endpoint().request_token(&storage_client(), "scim:read").await?.error(), "invalid_grant");
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn token_does_not_pass_to_the_new_holder_of_its_user_name() -> Result<()> {
    let Some((site, report)) = IndigoFixture::imported().await? else { return Ok(()) };
    report.assert_line("not carried", &["refresh_token 4, bert", "older than the account"])?;
    report.assert_line("not carried", &["refresh_token 5, gone", "no user has this user name"])?;
    for name in ["bert", "gone"] {
        assert_eq!(site.refresh(name).await?.error(), "invalid_grant", "{name}");
    }
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn default_indigo_secrets_are_not_imported() -> Result<()> {
    let Some(site) = IndigoFixture::new(1).await? else { return Ok(()) };
    let mut keys: Value = serde_json::from_str(&read_keystore()?)?;
    // The publicly known key is recognised by the start of its modulus.
    keys["keys"][0]["n"] = format!("4GRvJuFantVV3JdjwQOAkf{}", &as_text(&keys["keys"][0]["n"])[22..]).into();
    site.fixture.write_file("keystore.jwks", keys.to_string())?;
    let report = site.import().await?;
    report.assert_only_lines("see to this", &["iam_account 1, admin", "client_details 1, client", "keystore, rsa1"])?;
    assert_eq!(report.json["lines"][0]["verdict"], "see to this");
    assert!(!site.fixture.can_sign_in("admin", "password").await?);
    assert_eq!(site.fixture.endpoint().request_token(&client("client", "secret"), "openid").await?.status, 401);
    let published = site.fixture.endpoint().get("/jwk").await?.json()?;
    let kids = pluck(&published["keys"], "kid");
    assert!(kids.contains(&"ec1") && !kids.contains(&"rsa1"), "{kids:?}");
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn second_run_adds_new_records_and_reverts_nothing() -> Result<()> {
    let Some((site, _)) = IndigoFixture::imported().await? else { return Ok(()) };
    let fixture = &site.fixture;
    let new_password = "quite another 93 phrase";
    fixture.call("PUT", &format!("/users/{MIRA}/password"), &json!({ "password": new_password })).await?;
    fixture
        .call("DELETE", &format!("/groups/bbbbbbbb-0000-4000-8000-000000000002/members/{MIRA}"), &Value::Null)
        .await?;
    fixture.call("DELETE", "/users/name:twin1", &Value::Null).await?;
    fixture.call("DELETE", "/clients/survey", &Value::Null).await?;
    fixture.endpoint().revoke(&portal_client().client, &old_refresh_token("mira")).await?.expect_status(200)?;
    site.database.execute("INSERT INTO iam_account_group (account_id, group_id) VALUES (6, 1)")?;
    let report = site.import().await?;
    assert_eq!((report.count("", "carried"), fixture.list_group_names("tove").await?.as_str()), (1, "cms"));
    for fragments in [
        ["iam_account 2, mira", "password"],
        ["mira: cms/analysis", "removed here"],
        ["twin1", "deleted here"],
        ["client_details 6, survey", "deleted here"],
    ] {
        report.assert_line("kept", &fragments)?;
    }
    assert_eq!(
        [fixture.can_sign_in("mira", new_password).await?, fixture.can_sign_in("mira", PASSWORD).await?],
        [true, false]
    );
    assert_eq!(fixture.list_group_names("mira").await?, "cms");
    assert!(fixture.get_user("twin1").await.is_err() && fixture.get_json("/clients/survey").await.is_err());
    assert_eq!(site.refresh("mira").await?.error(), "invalid_grant");
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn ids_are_preserved_and_conflicts_are_reported() -> Result<()> {
    let Some(site) = IndigoFixture::new(1).await? else { return Ok(()) };
    let user_id = |number: u8| format!("aaaaaaaa-0000-4000-8000-{number:012}");
    site.fixture.call("POST", "/users", &json!({ "id": user_id(3), "user_name": "earlier" })).await?;
    let report = site.import().await?;
    report.assert_line("not carried", &["iam_account 3, bert"])?;
    report.assert_line("not carried", &["iam_account 9, odd", "is not replaced"])?;
    let earlier = site.fixture.get_user("earlier").await?;
    assert!(
        earlier["reader"] != true && site.fixture.list_group_names("earlier").await?.is_empty(),
        "the user must not get Bert's role or groups: {earlier}"
    );
    for (name, number) in [("mira", 2), ("twin1", 12), ("twin2", 13)] {
        assert_eq!(site.fixture.fetch_subject(name).await?, user_id(number));
    }
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn old_refresh_token_is_valid_only_by_exact_match() -> Result<()> {
    let Some((site, _)) = IndigoFixture::imported().await? else { return Ok(()) };
    let endpoint = site.fixture.endpoint();
    let portal = portal_client();
    let token = old_refresh_token("mira");
    site.refresh("mira").await?.expect_status(200)?;
    let longer = build_unsigned_jwt(&json!({ "jti": "mira", "exp": 4_000_000_000_u64 }));
    assert_eq!(portal.refresh(endpoint, &longer).await?.error(), "invalid_grant");
    assert_eq!(
        site.fixture.probe_client.refresh(endpoint, &token).await?.error(),
        "invalid_grant",
        "another client's token must be rejected"
    );
    assert_eq!(endpoint.get_with_bearer("/userinfo", &token).await?.status, 401);
    assert_eq!(endpoint.introspect(&storage_client(), &token).await?.active(), Some(true));
    endpoint.revoke(&portal.client, &token).await?.expect_status(200)?;
    assert_eq!(endpoint.introspect(&storage_client(), &token).await?.active(), Some(false));
    site.import().await?.assert_line("kept", &["refresh_token 1", "is no longer valid here"])?;
    assert_eq!(site.refresh("mira").await?.error(), "invalid_grant");
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn client_can_be_updated_with_its_old_registration_token() -> Result<()> {
    let Some((site, _)) = IndigoFixture::imported().await? else { return Ok(()) };
    let endpoint = site.fixture.endpoint();
    let path = "/iam/api/client-registration/agent";
    let mut agent = endpoint.get_with_bearer(path, REGISTRATION_TOKEN).await?.expect_status(200)?.json()?;
    agent["client_name"] = "Mira's agent".into();
    endpoint
        .send(endpoint.request(Method::PUT, path).bearer_auth(REGISTRATION_TOKEN).json(&agent))
        .await?
        .expect_status(200)?;
    assert_eq!(site.fixture.get_json("/clients/agent").await?["client_name"], "Mira's agent");
    assert_eq!(endpoint.get_with_bearer("/iam/api/client-registration/portal", REGISTRATION_TOKEN).await?.status, 401);
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn indigo_totp_secrets_need_their_password_and_keep_working() -> Result<()> {
    let Some(site) = IndigoFixture::new(1).await? else { return Ok(()) };
    site.fixture.write_file("iam.sql", site.database.dump("")?)?;
    site.fixture.write_file("wrong", "not that one")?;
    site.fixture
        .import(&IMPORT_ARGS.replace("totp.password", "wrong"))
        .await?
        .assert_aborted("decrypts no second factor")?;
    site.fixture.import("indigo --dump iam.sql").await?.assert_aborted("--totp-password-file is required")?;
    assert_eq!(site.fixture.list_user_names().await?, "");
    assert!(!site.fixture.endpoint().get("/jwk").await?.body.contains("rsa1"));
    site.database.execute("INSERT INTO iam_totp_mfa (ID, ACCOUNT_ID, active, secret) VALUES (3, 12, 1, 'broken')")?;
    site.import().await?.assert_line("altered", &["twin1", "suspended: none of their second factors"])?;
    assert!(!site.fixture.can_sign_in("tove", PASSWORD).await? && !site.fixture.can_sign_in("twin1", PASSWORD).await?);
    site.fixture.sign_in_with_totp("tove", "KRUGS4ZANFZSAYJAONSWKZBAMZXXEIDU").await?;
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn timestamps_from_a_server_in_rome_are_correct_in_winter_and_summer() -> Result<()> {
    let Some((site, report)) = IndigoFixture::imported().await? else { return Ok(()) };
    for (number, end) in [(2, "2040-01-15T11:00:00"), (3, "2040-07-15T10:00:00")] {
        let user = site.read(&format!("/scim/Users/aaaaaaaa-0000-4000-8000-{number:012}")).await?;
        assert!(as_text(&user[EXTENSION]["endTime"]).starts_with(end), "{user}");
    }
    let created_at = [
        site.fixture.get_user("mira").await?["created_ms"].as_u64(),
        site.read("/iam/api/clients/portal").await?["created_at"].as_u64(),
    ];
    assert_eq!(created_at, [Some(1_709_290_642_000); 2], "both column types must yield the same time");
    assert!(report.assert_line("see to this", &["--zone"]).is_err());
    let wrong_zone = site.fixture.import(&(IMPORT_ARGS.replace("Europe/Rome", "UTC") + " --dry-run")).await?;
    wrong_zone.assert_line("see to this", &["--zone", "60 minutes"])?;
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn common_scopes_are_merged_and_privileged_ones_stay_restricted() -> Result<()> {
    let Some((site, report)) = IndigoFixture::imported().await? else { return Ok(()) };
    report.assert_line("altered", &["scim:write", "stays restricted"])?;
    let scopes = site.read("/iam/api/scopes").await?;
    let is_restricted =
        |name: &str| scopes.as_array()?.iter().find(|scope| scope["value"] == name)?["restricted"].as_bool();
    assert_eq!(
        ["entitlements", "scim:write", "telescope"].map(is_restricted),
        [Some(true), Some(true), Some(false)],
        "{scopes}"
    );
    site.fixture.cluster.finish().await
}

#[tokio::test]
async fn emails_invented_by_an_indigo_upgrade_are_reported() -> Result<()> {
    let Some((site, report)) = IndigoFixture::imported().await? else { return Ok(()) };
    for email in ["12_mira@example.org", "13_mira@example.org"] {
        report.assert_line("altered", &[email, "probably generated"])?;
    }
    site.fixture.cluster.finish().await
}
