//! Tests of sign-in rules. `voms/access_methods.rs` tests them with every way of signing in.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::BrowserPage;

use crate::extension_fixture::{ExtensionFixture, SCOPE, expect_page, has_session};
use crate::fixture::decode_claims;

impl ExtensionFixture {
    fn set_rule(&self, options: &str, condition: &str) -> Result<String> {
        self.woadctl_with(&format!("sign-in-rule set main {options}"), &["--if", condition])
    }

    fn explain_mira(&self) -> Result<Value> {
        let args = "explain token --realm main --client wiki --user mira -o json";
        Ok(serde_json::from_str(&self.woadctl_with(args, &["--scope", SCOPE])?)?)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_matching_rule_decides_and_a_trial_saves_nothing() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let tokens = fixture.sign_in().await?;
    for command in ["group create main guests", "member add main guests mira"] {
        fixture.woadctl(command)?;
    }
    let deny = "no-guests --action deny --message Ask-<HR>";
    let trial = fixture.set_rule(&format!("{deny} --try mira"), "'guests' in groups")?;
    ensure!(trial.contains("outcome: deny") && trial.contains("'no-guests' of the realm"), "{trial}");
    fixture.sign_in().await?;

    fixture.set_rule(deny, "'guests' in groups")?;
    let (browser, page) = fixture.visit(&fixture.mira).await?;
    expect_page(&page, 403, "Ask-&#60;HR&#62;")?;
    ensure!(!has_session(&browser));
    fixture.refresh(&tokens).await?.expect_status(400)?;
    ensure!(fixture.explain_mira()?["sign_in_rules"][0]["rule"] == "no-guests");

    // The rule follows its group, and protects it.
    fixture.admin_request("PATCH", "/groups/name:guests", &json!({ "leaf": "visitors" })).await?.expect_status(200)?;
    ensure!(fixture.woadctl("sign-in-rule list main")?.contains("'visitors' in groups"));
    let membership = "/groups/name:visitors/members/name:mira";
    fixture.admin_request("DELETE", membership, &Value::Null).await?;
    fixture.assert_woadctl_fails("group delete main visitors --yes", "no-guests")?;
    fixture.admin_request("PUT", membership, &Value::Null).await?.expect_status(200)?;

    fixture.set_rule("exception --action ALLOW --position 1", "user.username == 'mira'")?;
    fixture.refresh(&tokens).await?.expect_status(200)?;
    fixture.woadctl("sign-in-rule delete main exception --yes")?;
    expect_page(&fixture.visit(&fixture.mira).await?.1, 403, "Ask-")?;
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn client_rule_holds_for_its_audience_and_can_require_a_second_factor() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let tokens = fixture.sign_in().await?;
    fixture.set_rule("closed --client todo --action deny", "true")?;
    let form = [("grant_type", "refresh_token"), ("refresh_token", &tokens.refresh_token), ("audience", "todo")];
    let denied = fixture.wiki.request_token(fixture.endpoint(), &form).await?.expect_status(400)?;
    ensure!(denied.body.contains("'closed' of the client todo"), "{denied:?}");
    fixture.endpoint().obtain_token(&fixture.todo_client).await?;
    fixture.sign_in().await?;

    fixture.set_rule("strong --client wiki --action require-mfa", "'profile' in scopes")?;
    fixture.refresh(&tokens).await?.expect_status(400)?;
    let (_, page) = fixture.visit(&fixture.mira).await?;
    ensure!(page.response().is_ok() && page.parameter("code").is_empty(), "{page:?}");
    let trial = |options: &str| fixture.woadctl(&format!("sign-in-rule try main --user mira --client wiki {options}"));
    ensure!(trial("--scope profile")?.contains("outcome: require_mfa") && trial("--mfa")?.contains("outcome: allow"));
    ensure!(trial("--scope openid")?.contains("no rule applies"));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn previewed_claim_is_identical_to_the_claim_in_the_token() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let expression = "{'login': user.username | upper, 'client': client.id, 'methods': amr}";
    fixture.woadctl_with(
        "claim set main facts --client wiki --type object --destination access-token --expression",
        &[expression],
    )?;
    let issued = decode_claims(&fixture.sign_in().await?.access_token)?;
    assert_eq!(issued["facts"]["login"], "MIRA");
    assert_eq!(fixture.explain_mira()?["access_token_claims"]["facts"], issued["facts"]);
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn preview_and_request_agree_on_a_nested_value_in_a_condition() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.set_rule("untrained --client wiki --action deny", "attributes.training[0] != 'passed'")?;
    for (value, verdict) in [("passed", "issued"), ("failed", "refused")] {
        fixture.woadctl(&format!("user attribute set main mira training={value}"))?;
        assert_eq!(fixture.explain_mira()?["verdict"], verdict);
        assert_eq!(fixture.visit(&fixture.mira).await?.1.parameter("code").is_empty(), verdict == "refused");
    }
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn condition_that_reads_a_missing_attribute_denies_access() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let tokens = fixture.sign_in().await?;
    fixture.set_rule("banned --action deny", "attributes.banned[0] == 'yes'")?;
    expect_page(&fixture.visit(&fixture.mira).await?.1, 403, "Access denied")?;
    fixture.refresh(&tokens).await?.expect_status(400)?;
    let explained = fixture.explain_mira()?;
    ensure!(
        explained["why"].as_str().is_some_and(|why| why.contains("'banned'") && why.contains("condition fails")),
        "{explained}"
    );
    fixture.set_rule("banned", "'yes' in attributes.banned")?;
    fixture.refresh(&tokens).await?.expect_status(200)?;
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_and_outdated_lists_are_rejected_and_files_keep_the_order() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    for (condition, action, status, expected) in [
        ("user.username", "deny", 400, "true or false"),
        ("'a' in groups", "deny", 404, "there is no group"),
        ("groups | length > 1", "deny", 400, "one name at a time"),
        ("client.id == 'wiki'", "deny", 400, "add the rule to a client"),
        ("attributes.status == 'left'", "deny", 400, "is a list"),
        ("'left' != attributes['status']", "deny", 400, "is a list"),
        ("attributes.status in ['left']", "deny", 400, "is a list"),
        ("attributes.status is eq('left')", "deny", 400, "is a list"),
        ("attributes.status == true", "deny", 400, "is a list"),
        ("user == 'mira'", "deny", 400, "are objects"),
        ("'storage.modify:/' in scopes", "deny", 400, "requesting another"),
        ("true", "block", 400, "is not allow, deny or require_mfa"),
    ] {
        let body = json!({ "rules": [{ "name": "r", "condition": condition, "action": action }] });
        let response = fixture.admin_request("PUT", "/sign-in-rules", &body).await?.expect_status(status)?;
        ensure!(response.body.contains(expected), "{condition}: {response:?}");
    }
    let [allow, deny] =
        ["allow", "deny"].map(|action| json!({ "name": action, "condition": "true", "action": action }));
    let to_file = |rules: [&Value; 2]| {
        json!({ "sign_in_rules": {}, "client_sign_in_rules": { "wiki": { "rules": rules } } }).to_string()
    };
    fixture.apply_config(&to_file([&allow, &deny]))?;
    assert_eq!(fixture.explain_mira()?["verdict"], "issued");
    fixture.apply_config(&to_file([&deny, &allow]))?;
    assert_eq!(fixture.explain_mira()?["verdict"], "refused");
    let outdated = json!({ "rules": [], "expected": [allow, deny] });
    fixture.admin_request("PUT", "/clients/wiki/sign-in-rules", &outdated).await?.expect_status(409)?;
    fixture.apply_config("client_sign_in_rules: {}")?;
    fixture.sign_in().await?;
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_cannot_avoid_a_rule_by_entering_or_editing_its_attribute() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.woadctl("realm update main --editable-fields attribute:status")?;
    fixture.set_rule("left --client wiki --action deny", "'left' in attributes.status")?;
    let tokens = fixture.sign_in().await?;
    let mut browser = fixture.browser();
    let page = browser.open("/account/profile").await?;
    let form = browser.log_in(page, "mira", &fixture.mira.password).await?.form("attribute:status")?;
    browser.submit(&form.clone().with("attribute:status", "left")).await?;
    ensure!(fixture.woadctl("user show main mira")?.contains("left") && fixture.explain_mira()?["verdict"] == "issued");

    fixture.woadctl("user attribute set main mira status=left")?;
    let current = browser.open("/account/profile").await?.form("attribute:status")?;
    expect_page(&browser.submit(&current.with("attribute:status", "active")).await?, 403, "only an administrator")?;
    fixture.refresh(&tokens).await?.expect_status(400)?;
    fixture.wait_for_output("user sign-in list main mira", "rule").await?;

    fixture.woadctl("user attribute remove main mira status")?;
    browser.submit(&form.with("attribute:status", "left")).await?;
    let hook = fixture.start_hook("hr", "--point sign-in --attribute status", std::time::Duration::ZERO).await?;
    hook.respond_with(200, &json!({ "decision": "allow", "attributes": { "status": "left" } }));
    expect_page(&fixture.visit(&fixture.mira).await?.1, 403, "")?;
    ensure!(fixture.explain_mira()?["verdict"] == "refused");
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn documented_test_for_a_path_scope_covers_every_path() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture
        .admin_request("PATCH", "/clients/wiki", &json!({ "scope": "openid storage.modify:/" }))
        .await?
        .expect_status(200)?;
    fixture.set_rule(
        "read-only --client wiki --action deny",
        "scopes | select('startingwith', 'storage.modify:') | list | length > 0",
    )?;
    for (scope, is_denied) in [("openid", false), ("openid storage.modify:/cms", true)] {
        let result = fixture.wiki.sign_in(&mut fixture.browser(), fixture.endpoint(), &fixture.mira, scope).await;
        ensure!(result.is_err() == is_denied, "{scope}");
    }
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn self_entered_value_is_marked_also_after_an_import_until_an_administrator_sets_it() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.woadctl("realm update main --editable-fields attribute:training")?;
    fixture.set_rule("untrained --client wiki --action deny", "'passed' not in attributes.training")?;
    let mut browser = fixture.browser();
    let page = browser.open("/account/profile").await?;
    let form = browser.log_in(page, "mira", &fixture.mira.password).await?.form("attribute:training")?;
    browser.submit(&form.with("attribute:training", "passed")).await?;
    let is_admitted = |user: &str| {
        let trial = fixture.woadctl(&format!("sign-in-rule try main --client wiki --user {user}"));
        trial.map(|trial| trial.contains("outcome: allow"))
    };
    ensure!(
        fixture.woadctl("user show main mira")?.contains("training=passed (self-entered)") && !is_admitted("mira")?
    );

    let export = fixture.dir.path().join("users.jsonl");
    fixture.woadctl(&format!("export --realm main --out {}", export.display()))?;
    let lines = std::fs::read_to_string(&export)?;
    let copy = lines.replace(&fixture.mira.id, "01890a5d-ac96-474b-bcce-b302099a8057").replace("mira", "copy");
    fixture.woadctl(&format!("import --realm main --file {}", fixture.write_file("copy.jsonl", &copy)?.display()))?;
    ensure!(!is_admitted("copy")?);

    let attributes = &fixture.admin_request("GET", "/users/name:mira", &Value::Null).await?.json()?["attributes"];
    fixture
        .admin_request("PATCH", "/users/name:mira", &json!({ "attributes": attributes }))
        .await?
        .expect_status(200)?;
    ensure!(!is_admitted("mira")?, "sending the record back confirms nothing");
    let group = json!({ "full_name": "lab", "attributes": attributes });
    ensure!(fixture.admin_request("POST", "/groups", &group).await?.body.contains("only a user's attribute"));
    fixture.woadctl("user update main mira --attribute training=passed")?;
    ensure!(is_admitted("mira")? && !fixture.woadctl("user show main mira")?.contains("self-entered"));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn denied_user_changes_nothing_unless_a_second_factor_could_admit_them() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.set_rule("closed --action deny --message Closed", "true")?;
    let set_password = async |is_temporary: bool| {
        let body = json!({ "password": fixture.mira.password, "temporary": is_temporary });
        ensure!(fixture.admin_request("PUT", "/users/name:mira/password", &body).await?.status < 300);
        Ok(())
    };
    set_password(true).await?;
    expect_page(&fixture.visit(&fixture.mira).await?.1, 403, "Closed")?;
    set_password(false).await?;
    fixture
        .admin_request("PATCH", "", &json!({ "settings": { "second_factor_for": "everybody" } }))
        .await?
        .expect_status(200)?;
    expect_page(&fixture.visit(&fixture.mira).await?.1, 403, "Closed")?;

    fixture.set_rule("step-up --action require-mfa --position 1", "amr | length < 2")?;
    expect_page(&fixture.visit(&fixture.mira).await?.1, 403, "Closed")?;

    fixture.woadctl("sign-in-rule delete main step-up --yes")?;
    for condition in ["'pop' not in amr", "'mfa' not in amr"] {
        fixture.set_rule("closed --action deny", condition)?;
        let (_, page) = fixture.visit(&fixture.mira).await?;
        ensure!(matches!(&page, BrowserPage::Rendered { path, .. } if path == "/login/factor/new"), "{page:?}");
    }
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_factor_that_a_rule_requires_needs_the_emailed_link() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let scope = "openid iam:self.write";
    let client = json!({ "scope": format!("{SCOPE} iam:self.write") });
    fixture.admin_request("PATCH", "/clients/wiki", &client).await?.expect_status(200)?;
    let tokens = fixture.wiki.sign_in(&mut fixture.browser(), fixture.endpoint(), &fixture.mira, scope).await?;
    let add_secret = async || {
        let request = fixture.endpoint().request(http::Method::PUT, "/iam/authenticator-app/add-secret");
        fixture.endpoint().send(request.bearer_auth(&tokens.access_token)).await
    };
    fixture.set_rule("strong --action require-mfa", "true")?;
    for (language, needs_link) in [("", false), ("en", true)] {
        let settings = json!({ "settings": { "mail_language": language } });
        fixture.admin_request("PATCH", "", &settings).await?.expect_status(200)?;
        assert_eq!(fixture.visit(&fixture.mira).await?.1.response()?.body.contains("Send the link"), needs_link);
        add_secret().await?.expect_status(if needs_link { 403 } else { 200 })?;
    }

    fixture.woadctl("sign-in-rule delete main strong --yes")?;
    fixture.woadctl("user grant main mira administrator")?;
    fixture.assert_woadctl_fails("sign-in-rule set main strong --action require-mfa --if true", "none has a second")?;
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_grant_asks_the_hook_whose_attribute_makes_a_rule_require_mfa() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let client = json!({ "client_name": "Tool", "grant_types": ["password"], "scope": "openid" });
    let body = json!({ "client_id": "tool", "client": client });
    let tool = fixture.realm.create_client_from(&fixture.cluster.nodes[0].admin, &body).await?;
    fixture.woadctl("user attribute set main mira risk=high")?;
    fixture.set_rule("risky --action require-mfa", "'high' in attributes.risk")?;
    let hook = fixture.start_hook("risk", "--point sign-in --attribute risk", std::time::Duration::ZERO).await?;
    let form = [("grant_type", "password"), ("username", "mira"), ("password", &fixture.mira.password)];
    for (risk, status) in [("high", 400), ("low", 200)] {
        hook.respond_with(200, &json!({ "decision": "allow", "attributes": { "risk": risk } }));
        fixture.endpoint().post_as_client("/token", &tool, &form).await?.expect_status(status)?;
    }
    fixture.base.cluster.finish().await
}
