//! Tests the permission matrix: every class of caller tries every operation, in its own realm and in another, through
//! the protocols, the pages, the admin API and the CLI.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use http::header::CONTENT_TYPE;
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Browser, Client, ClientType, Cluster, HttpResponse, HttpsEndpoint, NodeSpec, Realm, ScimClient, TestApplication,
    TestUser, find_program, free_address,
};

/// The expected responses to requests with an access token: `+` the caller has the permission, `-` the caller lacks it,
/// `?` the caller is asked to authenticate. The columns are the callers in `tokens` in the test below.
const TOKEN_MATRIX: &str = "
                                  anonymous stranger client reads provisions administers user self manager reader user-admin administrator
    GET    /userinfo              ?         ?        -      -     -          -           +    +    +       +      +          +
    GET    /scim/v2/Me            ?         ?        -      -     -          -           +    +    +       +      +          +
    PATCH  /scim/v2/Me            ?         ?        -      -     -          -           -    +    +       -      +          +
    GET    /scim/v2/Users         ?         ?        -      +     -          +           -    -    -       +      +          +
    POST   /scim/v2/Users         ?         ?        -      -     +          +           -    -    -       -      +          +
    GET    /scim/v2/Users/OTHER   ?         ?        -      +     -          +           -    -    -       +      +          +
    PATCH  /scim/v2/Users/OTHER   ?         ?        -      -     +          +           -    -    -       -      +          +
    DELETE /scim/v2/Users/NONE    ?         ?        -      -     +          +           -    -    -       -      +          +
    GET    /scim/v2/Groups        ?         ?        -      +     -          +           -    -    -       +      +          +
    POST   /scim/v2/Groups        ?         ?        -      -     +          +           -    -    -       -      +          +
    GET    /scim/v2/Groups/OURS   ?         ?        -      +     -          +           -    -    +       +      +          +
    PATCH  /scim/v2/Groups/OURS   ?         ?        -      -     +          +           -    -    +       -      +          +
    PATCH  /scim/v2/Groups/BELOW  ?         ?        -      -     +          +           -    -    +       -      +          +
    PATCH  /scim/v2/Groups/THEIRS ?         ?        -      -     +          +           -    -    -       -      +          +
    PATCH  /scim/v2/Users/ADMIN   ?         ?        -      -     +          +           -    -    -       -      -          +
    DELETE /scim/v2/Groups/STAFF  ?         ?        -      -     +          +           -    -    -       -      -          +
";

/// The expected responses for browsers, by the owner of their session. They post a form taken from another user's page.
const PAGE_MATRIX: &str = "
                                     anonymous stranger user reader administrator
    GET    /account                  ?         ?        +    +      +
    POST   /account/sessions/end     -         -        -    -      -
    POST   /account/sessions/end-all -         -        -    -      -
    POST   /account/approvals/remove -         -        -    -      -
    POST   /account/password         -         -        -    -      -
";

/// The expected results of `woadctl` commands, by the token that they are given.
const COMMAND_MATRIX: &str = "
                               anonymous provisions administrator operator
    realm list                 ?         ?          ?             +
    user list main             ?         ?          ?             +
    user list other            ?         ?          ?             +
    client list other          ?         ?          ?             +
    role list main             ?         ?          ?             +
    cluster status             ?         ?          ?             +
";

const OPERATOR_TOKEN: &str = "operator-token-that-only-this-test-knows";

/// Sends every request in a table as every caller, and compares the responses with the table.
async fn check_matrix<F>(
    table: &str,
    callers: &[(&str, F)],
    send: impl AsyncFn(&F, &str) -> Result<char>,
) -> Result<()> {
    let mut lines = table.lines().filter(|line| !line.trim().is_empty());
    let header: Vec<&str> = lines.next().context("the table has no header")?.split_whitespace().collect();
    ensure!(
        header.iter().copied().eq(callers.iter().map(|(name, _)| *name)),
        "the header lists different callers: {header:?}"
    );
    let mut mismatches = Vec::new();
    for line in lines {
        let columns: Vec<&str> = line.split_whitespace().collect();
        let (operation, cells) = columns.split_at(columns.len() - header.len());
        let operation = operation.join(" ");
        for ((name, caller), expected) in callers.iter().zip(cells) {
            let actual = send(caller, &operation).await.with_context(|| format!("{operation} by {name}"))?;
            if *expected != actual.to_string() {
                mismatches.push(format!("{operation} by {name}: {actual} in place of {expected}"));
            }
        }
    }
    ensure!(mismatches.is_empty(), "{}", mismatches.join("\n"));
    Ok(())
}

/// Maps a response to its table symbol. If only the request or the state prevents the operation (400, 404, 409), the
/// caller has the permission.
fn classify_response(response: &HttpResponse) -> Result<char> {
    Ok(match response.status {
        401 => '?',
        303 if response.header("location").contains("/login") => '?',
        403 => '-',
        200..=299 | 303 | 400 | 404 | 409 => '+',
        other => anyhow::bail!("{other} {}", response.body),
    })
}

struct Fixture {
    cluster: Cluster,
    realm: Realm,
    other_realm: Realm,
    client: TestApplication,
    scim: ScimClient,
    admin_url: String,
    _dir: TempDir,
}

impl Fixture {
    async fn new() -> Result<Self> {
        let dir = TempDir::with_prefix("woad-rights-")?;
        let token = dir.path().join("operator");
        fs::write(&token, OPERATOR_TOKEN)?;
        fs::set_permissions(&token, fs::Permissions::from_mode(0o600))?;
        let operations = free_address()?;
        let sections = format!("[operations]\nlisten = '{operations}'\ntoken_file = '{}'\n", token.display());
        let site = NodeSpec { config_sections: sections, ..NodeSpec::loopback()? };
        let cluster = Cluster::start_from_specs(vec![site], 1, dir.path()).await?;
        let realm = cluster.create_realm(0, json!({})).await?;
        let other = cluster.create_other_realm(0).await?;
        let admin = &cluster.node(0)?.admin;
        let mut body =
            TestApplication::registration_body("portal", ClientType::Confidential, "https://portal.test/callback");
        body["client"]["scope"] = "openid profile scim:read scim:write iam:self.write".into();
        let client = TestApplication::from_client(
            realm.create_client_from(admin, &body).await?,
            "https://portal.test/callback",
            ClientType::Confidential,
        );
        let provisioner = ScimClient::register_client(admin, &realm).await?;
        let scim = ScimClient::connect(&cluster.node(0)?.https, &provisioner).await?;
        let operations = format!("http://{operations}");
        Ok(Self { cluster, realm, other_realm: other, client, scim, admin_url: operations, _dir: dir })
    }

    fn https(&self) -> &HttpsEndpoint {
        &self.cluster.nodes[0].https
    }

    async fn call_admin(&self, method: &str, path: &str) -> Result<()> {
        let path = format!("/v1/realms/{}{path}", self.realm.id);
        let response = self.cluster.node(0)?.admin.send(method, &path, "", bytes::Bytes::new()).await?;
        ensure!(matches!(response.status, 200 | 204), "{method} {path}: {} {}", response.status, response.body);
        Ok(())
    }

    async fn create_user(&self, name: &str) -> Result<TestUser> {
        TestUser::create(&self.cluster.node(0)?.admin, &self.realm, name).await
    }

    /// Creates a subgroup and returns its ID.
    async fn create_subgroup(&self, full_name: &str) -> Result<String> {
        let admin = &self.cluster.node(0)?.admin;
        let created =
            admin.post("/v1/realms/main/groups", &json!({"full_name": full_name})).await?.expect_status(201)?.json()?;
        Ok(created["id"].as_str().context("no id")?.to_owned())
    }

    /// Creates a user with the role `people-administrator`, and a group of auditors. The group is not empty, so a
    /// caller who may delete it gets a conflict instead.
    async fn create_role_holders(&self) -> Result<(TestUser, String)> {
        let user_admin = self.create_user("staffer").await?;
        let staff = self.scim.create_group("staff").await?;
        self.create_subgroup("staff/trainees").await?;
        for role in
            [json!({"role": "people-administrator", "user": "staffer"}), json!({"role": "auditor", "group": "staff"})]
        {
            self.cluster.node(0)?.admin.post("/v1/realms/main/roles", &role).await?.expect_status(200)?;
        }
        Ok((user_admin, staff))
    }

    /// Creates a client in the realm and returns its access token for this scope. `endpoint` is an endpoint of the
    /// realm.
    async fn issue_client_token(
        &self,
        endpoint: &HttpsEndpoint,
        realm: &Realm,
        name: &str,
        scope: &str,
    ) -> Result<Option<String>> {
        let body = json!({"client_id": name, "client": {
            "client_name": name, "grant_types": ["client_credentials"], "scope": scope,
        }});
        let client: Client = realm.create_client_from(&self.cluster.node(0)?.admin, &body).await?;
        let response = endpoint.request_token(&client, scope).await?.expect_status(200)?.json()?;
        Ok(Some(response["access_token"].as_str().context("no token")?.to_owned()))
    }

    /// Returns the access token that the client gets when this user signs in.
    async fn issue_user_token(&self, user: &TestUser, scope: &str) -> Result<Option<String>> {
        let mut browser = Browser::for_node(self.https(), &self.realm.issuer);
        let tokens = self.client.sign_in(&mut browser, self.https(), user, scope).await?;
        Ok(Some(tokens.access_token))
    }

    async fn start_session(&self, user: &TestUser) -> Result<Browser> {
        let mut browser = Browser::for_node(self.https(), &self.realm.issuer);
        let page = browser.open("/login").await?;
        browser.log_in(page, &user.user_name, &user.password).await?;
        Ok(browser)
    }
}

fn patch_body(field: &str) -> Value {
    let operation = json!({"op": "replace", "path": field, "value": "x"});
    json!({"schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"], "Operations": [operation]})
}

#[tokio::test(flavor = "multi_thread")]
async fn every_caller_has_exactly_the_permissions_in_the_matrix() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user("member").await?;
    let other_user = fixture.create_user("colleague").await?;
    let manager = fixture.create_user("manager").await?;
    let reader = fixture.create_user("reader").await?;
    let administrator = fixture.create_user("administrator").await?;
    for (holder, authority) in [(&reader, "reader"), (&administrator, "administrator")] {
        fixture.call_admin("PUT", &format!("/users/{}/authorities/{authority}", holder.id)).await?;
    }
    let our_group = fixture.scim.create_group("ours").await?;
    let their_group = fixture.scim.create_group("theirs").await?;
    let subgroup_id = fixture.create_subgroup("ours/below").await?;
    fixture.call_admin("PUT", &format!("/groups/{our_group}/managers/{}", manager.id)).await?;
    let (user_admin, staff) = fixture.create_role_holders().await?;

    let own_realm = fixture.https().clone();
    let foreign_realm = fixture.https().with_other_host();
    let all_scopes = "scim:read scim:write iam:admin.read iam:admin.write";
    let provisioner_token = fixture.issue_client_token(&own_realm, &fixture.realm, "provisions", "scim:write").await?;
    let admin_token = fixture.issue_user_token(&administrator, "openid scim:read scim:write").await?;
    let tokens = [
        ("anonymous", None),
        ("stranger", fixture.issue_client_token(&foreign_realm, &fixture.other_realm, "stranger", all_scopes).await?),
        ("client", fixture.issue_client_token(&own_realm, &fixture.realm, "client", "storage.read:/").await?),
        ("reads", fixture.issue_client_token(&own_realm, &fixture.realm, "reads", "scim:read").await?),
        ("provisions", provisioner_token.clone()),
        (
            "administers",
            fixture.issue_client_token(&own_realm, &fixture.realm, "administers", "iam:admin.write").await?,
        ),
        ("user", fixture.issue_user_token(&user, "openid").await?),
        ("self", fixture.issue_user_token(&user, "openid iam:self.write").await?),
        ("manager", fixture.issue_user_token(&manager, "openid iam:self.write").await?),
        ("reader", fixture.issue_user_token(&reader, "openid scim:read").await?),
        ("user-admin", fixture.issue_user_token(&user_admin, "openid scim:read scim:write").await?),
        ("administrator", admin_token.clone()),
    ];
    let substitute_ids = |operation: &str| {
        let ids = [
            ("OTHER", &other_user.id),
            ("ADMIN", &administrator.id),
            ("OURS", &our_group),
            ("BELOW", &subgroup_id),
            ("THEIRS", &their_group),
            ("STAFF", &staff),
        ];
        let template = operation.replace("NONE", "00000000-0000-4000-8000-000000000000");
        ids.iter().fold(template, |text, (name, id)| text.replace(name, id))
    };
    check_matrix(TOKEN_MATRIX, &tokens, async |token: &Option<String>, operation| {
        let operation = substitute_ids(operation);
        let (method, path) = operation.split_once(' ').context("no path")?;
        let mut request = own_realm.request(method.parse::<Method>()?, path);
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        let body = match (method, path.contains("/Groups")) {
            // The name is taken, so a caller who may create users gets 409 and nothing is created.
            ("POST", false) => ScimClient::user_body(&other_user.user_name),
            ("POST", true) => {
                json!({"schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"], "displayName": "ours"})
            }
            (_, false) => patch_body("nickName"),
            (_, true) => patch_body("urn:indigo-dc:scim:schemas:IndigoGroup:description"),
        };
        if matches!(method, "POST" | "PATCH") {
            request = request.header(CONTENT_TYPE, "application/scim+json").body(body.to_string());
        }
        classify_response(&own_realm.send(request).await?)
    })
    .await?;

    let foreign_user = TestUser::create(&fixture.cluster.node(0)?.admin, &fixture.other_realm, "stranger").await?;
    let mut foreign_browser = Browser::for_node(&foreign_realm, &fixture.other_realm.issuer);
    let page = foreign_browser.open("/login").await?;
    foreign_browser.log_in(page, &foreign_user.user_name, &foreign_user.password).await?;
    let sessions = [
        ("anonymous", Browser::for_node(&own_realm, &fixture.realm.issuer)),
        ("stranger", foreign_browser.with_nodes(std::slice::from_ref(&own_realm))),
        ("user", fixture.start_session(&user).await?),
        ("reader", fixture.start_session(&reader).await?),
        ("administrator", fixture.start_session(&administrator).await?),
    ];
    let other_user_fields =
        fixture.start_session(&other_user).await?.open("/account/security").await?.form("current")?.fields;
    check_matrix(PAGE_MATRIX, &sessions, async |browser: &Browser, operation| {
        let (method, path) = operation.split_once(' ').context("no path")?;
        let form = (method == "POST").then_some(&other_user_fields[..]);
        classify_response(&browser.clone().fetch(method.parse()?, path, form).await?)
    })
    .await?;

    assert_only_operators_administer(&fixture, provisioner_token, admin_token).await?;
    fixture.cluster.finish().await
}

/// Checks that the CLI and the admin API accept only the operator's token.
async fn assert_only_operators_administer(
    fixture: &Fixture,
    provisioner_token: Option<String>,
    admin_token: Option<String>,
) -> Result<()> {
    let callers = [
        ("anonymous", None),
        ("provisions", provisioner_token),
        ("administrator", admin_token),
        ("operator", Some(OPERATOR_TOKEN.to_owned())),
    ];
    let woadctl = find_program("woadctl")?;
    check_matrix(COMMAND_MATRIX, &callers, async |token: &Option<String>, operation| {
        let mut command = Command::new(&woadctl);
        command.args(["--url", &fixture.admin_url]).args(operation.split(' ')).env_remove("WOAD_OPERATOR_TOKEN");
        if let Some(token) = token {
            command.env("WOAD_OPERATOR_TOKEN", token);
        }
        let output = command.output()?;
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        ensure!(output.status.success() || stderr.contains("operator token"), "{stderr}");
        Ok(if output.status.success() { '+' } else { '?' })
    })
    .await?;
    assert_every_operation_authenticates(fixture, &callers[1..3]).await
}

/// Calls every operation in the admin API's OpenAPI document as callers who are not operators. All calls must be
/// rejected.
async fn assert_every_operation_authenticates(fixture: &Fixture, callers: &[(&str, Option<String>)]) -> Result<()> {
    let document = fixture.cluster.node(0)?.admin.get_json("/v1/openapi.json").await?;
    let client = reqwest::Client::builder().no_proxy().build()?;
    let mut request_count = 0;
    for (path, operations) in document["paths"].as_object().context("no paths")? {
        for method in operations.as_object().context("no operations")?.keys() {
            for (name, token) in callers {
                let url = format!("{}{}", fixture.admin_url, path.replace(['{', '}'], ""));
                let request = client.request(method.to_ascii_uppercase().parse()?, url);
                let response = request.bearer_auth(token.as_deref().unwrap_or_default()).body("{}").send().await?;
                ensure!(response.status() == 401, "{method} {path} by {name}: {}", response.status());
                request_count += 1;
            }
        }
    }
    ensure!(request_count > 100, "only {request_count}");
    Ok(())
}
