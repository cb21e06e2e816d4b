//! Tests the cases in which migrations from INDIGO IAM, and between other servers, have gone wrong.

use anyhow::Result;
use http::Method;
use serde_json::{Value, json};
use woad_tests::PASSWORD;

use crate::indigo::{EXTENSION, IMPORT, MIRA, REGISTRATION_TOKEN, Site, keystore, portal, storage, token_of, unsigned};
use crate::world::{client, each, text};

#[tokio::test]
async fn whoever_was_locked_out_of_indigo_stays_out() -> Result<()> {
    let Some((site, _)) = Site::moved().await? else { return Ok(()) };
    for name in ["locked", "ended", "applicant", "unconfirmed"] {
        assert!(!site.world.signs_in(name, PASSWORD).await?, "{name}");
        assert_eq!(site.refresh(name).await?.error(), "invalid_grant", "{name}");
    }
    // Changes on the old server between the trial import and the cutover.
    assert!(site.world.signs_in("mira", PASSWORD).await?);
    site.old
        .run("UPDATE iam_account SET active = 0 WHERE ID = 2; UPDATE client_details SET active = 0 WHERE id = 3")?;
    site.import().await?.has("kept", &["mira", "was suspended there since"])?;
    assert!(!site.world.signs_in("mira", PASSWORD).await?);
    assert_eq!(site.refresh("mira").await?.error(), "invalid_grant");
    assert_eq!(site.world.at().ask_token(&storage(), "scim:read").await?.error(), "invalid_grant");
    site.world.cluster.finish().await
}

#[tokio::test]
async fn a_token_does_not_pass_to_whoever_has_its_user_name_now() -> Result<()> {
    let Some((site, report)) = Site::moved().await? else { return Ok(()) };
    report.has("not carried", &["refresh_token 4, bert", "older than the account"])?;
    report.has("not carried", &["refresh_token 5, gone", "nobody has this user name"])?;
    for name in ["bert", "gone"] {
        assert_eq!(site.refresh(name).await?.error(), "invalid_grant", "{name}");
    }
    site.world.cluster.finish().await
}

#[tokio::test]
async fn the_first_secrets_of_every_indigo_do_not_come_along() -> Result<()> {
    let Some(site) = Site::new(1).await? else { return Ok(()) };
    let mut keys: Value = serde_json::from_str(&keystore()?)?;
    // The publicly known key is recognised by the start of its modulus.
    keys["keys"][0]["n"] = format!("4GRvJuFantVV3JdjwQOAkf{}", &text(&keys["keys"][0]["n"])[22..]).into();
    site.world.write("keystore.jwks", keys.to_string())?;
    let report = site.import().await?;
    report.has_only("see to this", &["iam_account 1, admin", "client_details 1, client", "keystore, rsa1"])?;
    assert_eq!(report.json["lines"][0]["verdict"], "see to this");
    assert!(!site.world.signs_in("admin", "password").await?);
    assert_eq!(site.world.at().ask_token(&client("client", "secret"), "openid").await?.status, 401);
    let published = site.world.at().get("/jwk").await?.json()?;
    let kids = each(&published["keys"], "kid");
    assert!(kids.contains(&"ec1") && !kids.contains(&"rsa1"), "{kids:?}");
    site.world.cluster.finish().await
}

#[tokio::test]
async fn a_second_run_adds_what_is_new_and_undoes_nothing() -> Result<()> {
    let Some((site, _)) = Site::moved().await? else { return Ok(()) };
    let (world, new) = (&site.world, "quite another 93 phrase");
    world.call("PUT", &format!("/users/{MIRA}/password"), &json!({ "password": new })).await?;
    world.call("DELETE", &format!("/groups/bbbbbbbb-0000-4000-8000-000000000002/members/{MIRA}"), &Value::Null).await?;
    world.call("DELETE", "/users/name:twin1", &Value::Null).await?;
    world.call("DELETE", "/clients/survey", &Value::Null).await?;
    world.at().revoke(&portal().client, &token_of("mira")).await?.expect(200)?;
    site.old.run("INSERT INTO iam_account_group (account_id, group_id) VALUES (6, 1)")?;
    let report = site.import().await?;
    assert_eq!((report.count("", "carried"), world.groups_of("tove").await?.as_str()), (1, "cms"));
    for words in [
        ["iam_account 2, mira", "password"],
        ["mira: cms/analysis", "removed here"],
        ["twin1", "deleted here"],
        ["client_details 6, survey", "deleted here"],
    ] {
        report.has("kept", &words)?;
    }
    assert_eq!([world.signs_in("mira", new).await?, world.signs_in("mira", PASSWORD).await?], [true, false]);
    assert_eq!(world.groups_of("mira").await?, "cms");
    assert!(world.user("twin1").await.is_err() && world.show("/clients/survey").await.is_err());
    assert_eq!(site.refresh("mira").await?.error(), "invalid_grant");
    site.world.cluster.finish().await
}

#[tokio::test]
async fn ids_stay_and_one_that_is_taken_is_named() -> Result<()> {
    let Some(site) = Site::new(1).await? else { return Ok(()) };
    let id = |number: u8| format!("aaaaaaaa-0000-4000-8000-{number:012}");
    site.world.call("POST", "/users", &json!({ "id": id(3), "user_name": "earlier" })).await?;
    let report = site.import().await?;
    report.has("not carried", &["iam_account 3, bert"])?;
    report.has("not carried", &["iam_account 9, odd", "is not replaced"])?;
    let earlier = site.world.user("earlier").await?;
    assert!(
        earlier["reader"] != true && site.world.groups_of("earlier").await?.is_empty(),
        "nothing of Bert's: {earlier}"
    );
    for (name, number) in [("mira", 2), ("twin1", 12), ("twin2", 13)] {
        assert_eq!(site.world.subject(name).await?, id(number));
    }
    site.world.cluster.finish().await
}

#[tokio::test]
async fn an_old_refresh_token_counts_by_its_whole_text_alone() -> Result<()> {
    let Some((site, _)) = Site::moved().await? else { return Ok(()) };
    let (at, portal, token) = (site.world.at(), portal(), token_of("mira"));
    site.refresh("mira").await?.expect(200)?;
    let longer = unsigned(&json!({ "jti": "mira", "exp": 4_000_000_000_u64 }));
    assert_eq!(portal.refresh(at, &longer).await?.error(), "invalid_grant");
    assert_eq!(site.world.probe.refresh(at, &token).await?.error(), "invalid_grant", "another client's");
    assert_eq!(at.get_as("/userinfo", &token).await?.status, 401);
    assert_eq!(at.introspect(&storage(), &token).await?.active(), Some(true));
    at.revoke(&portal.client, &token).await?.expect(200)?;
    assert_eq!(at.introspect(&storage(), &token).await?.active(), Some(false));
    site.import().await?.has("kept", &["refresh_token 1", "has ended here"])?;
    assert_eq!(site.refresh("mira").await?.error(), "invalid_grant");
    site.world.cluster.finish().await
}

#[tokio::test]
async fn a_client_is_changed_with_its_old_registration_token() -> Result<()> {
    let Some((site, _)) = Site::moved().await? else { return Ok(()) };
    let (at, path) = (site.world.at(), "/iam/api/client-registration/agent");
    let mut agent = at.get_as(path, REGISTRATION_TOKEN).await?.expect(200)?.json()?;
    agent["client_name"] = "Mira's agent".into();
    at.send(at.request(Method::PUT, path).bearer_auth(REGISTRATION_TOKEN).json(&agent)).await?.expect(200)?;
    assert_eq!(site.world.show("/clients/agent").await?["client_name"], "Mira's agent");
    assert_eq!(at.get_as("/iam/api/client-registration/portal", REGISTRATION_TOKEN).await?.status, 401);
    site.world.cluster.finish().await
}

#[tokio::test]
async fn indigos_second_factors_need_their_password_and_go_on() -> Result<()> {
    let Some(site) = Site::new(1).await? else { return Ok(()) };
    site.world.write("iam.sql", site.old.dump("")?)?;
    site.world.write("wrong", "not that one")?;
    site.world.import(&IMPORT.replace("totp.password", "wrong")).await?.stopped("opens no second factor")?;
    site.world.import("indigo --dump iam.sql").await?.stopped("--totp-password-file is needed")?;
    assert_eq!(site.world.people().await?, "");
    assert!(!site.world.at().get("/jwk").await?.body.contains("rsa1"));
    site.old.run("INSERT INTO iam_totp_mfa (ID, ACCOUNT_ID, active, secret) VALUES (3, 12, 1, 'broken')")?;
    site.import().await?.has("altered", &["twin1", "suspended: none of their second factors"])?;
    assert!(!site.world.signs_in("tove", PASSWORD).await? && !site.world.signs_in("twin1", PASSWORD).await?);
    site.world.sign_in_with_app("tove", "KRUGS4ZANFZSAYJAONSWKZBAMZXXEIDU").await?;
    site.world.cluster.finish().await
}

#[tokio::test]
async fn times_of_a_server_in_rome_are_right_in_winter_and_summer() -> Result<()> {
    let Some((site, report)) = Site::moved().await? else { return Ok(()) };
    for (number, end) in [(2, "2040-01-15T11:00:00"), (3, "2040-07-15T10:00:00")] {
        let person = site.read(&format!("/scim/Users/aaaaaaaa-0000-4000-8000-{number:012}")).await?;
        assert!(text(&person[EXTENSION]["endTime"]).starts_with(end), "{person}");
    }
    let made = [
        site.world.user("mira").await?["created_ms"].as_u64(),
        site.read("/iam/api/clients/portal").await?["created_at"].as_u64(),
    ];
    assert_eq!(made, [Some(1_709_290_642_000); 2], "the same moment in both kinds of columns");
    assert!(report.has("see to this", &["--zone"]).is_err());
    let wrong = site.world.import(&(IMPORT.replace("Europe/Rome", "UTC") + " --dry-run")).await?;
    wrong.has("see to this", &["--zone", "60 minutes"])?;
    site.world.cluster.finish().await
}

#[tokio::test]
async fn scopes_that_both_have_are_merged_and_power_stays_restricted() -> Result<()> {
    let Some((site, report)) = Site::moved().await? else { return Ok(()) };
    report.has("altered", &["scim:write", "stays restricted"])?;
    let all = site.read("/iam/api/scopes").await?;
    let is_restricted = |name: &str| all.as_array()?.iter().find(|one| one["value"] == name)?["restricted"].as_bool();
    assert_eq!(
        ["entitlements", "scim:write", "telescope"].map(is_restricted),
        [Some(true), Some(true), Some(false)],
        "{all}"
    );
    site.world.cluster.finish().await
}

#[tokio::test]
async fn addresses_that_an_upgrade_made_up_are_named() -> Result<()> {
    let Some((site, report)) = Site::moved().await? else { return Ok(()) };
    for address in ["12_mira@example.org", "13_mira@example.org"] {
        report.has("altered", &[address, "made up"])?;
    }
    site.world.cluster.finish().await
}
