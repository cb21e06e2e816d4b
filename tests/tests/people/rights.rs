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
    Answer, Application, Browser, Client, Cluster, Endpoint, Kind, Person, Realm, Scim, Site, free_address, program,
};

/// The expected responses to requests with an access token: `+` the caller has the permission, `-` the caller lacks it,
/// `?` the caller is asked to authenticate. The columns are the callers in `tokens` in the test below.
const TOKENS: &str = "
                                  nobody stranger client reads provisions administers person self manager reader people administrator
    GET    /userinfo              ?      ?        -      -     -          -           +      +    +       +      +      +
    GET    /scim/v2/Me            ?      ?        -      -     -          -           +      +    +       +      +      +
    PATCH  /scim/v2/Me            ?      ?        -      -     -          -           -      +    +       -      +      +
    GET    /scim/v2/Users         ?      ?        -      +     -          +           -      -    -       +      +      +
    POST   /scim/v2/Users         ?      ?        -      -     +          +           -      -    -       -      +      +
    GET    /scim/v2/Users/OTHER   ?      ?        -      +     -          +           -      -    -       +      +      +
    PATCH  /scim/v2/Users/OTHER   ?      ?        -      -     +          +           -      -    -       -      +      +
    DELETE /scim/v2/Users/NONE    ?      ?        -      -     +          +           -      -    -       -      +      +
    GET    /scim/v2/Groups        ?      ?        -      +     -          +           -      -    -       +      +      +
    POST   /scim/v2/Groups        ?      ?        -      -     +          +           -      -    -       -      +      +
    GET    /scim/v2/Groups/OURS   ?      ?        -      +     -          +           -      -    +       +      +      +
    PATCH  /scim/v2/Groups/OURS   ?      ?        -      -     +          +           -      -    +       -      +      +
    PATCH  /scim/v2/Groups/BELOW  ?      ?        -      -     +          +           -      -    +       -      +      +
    PATCH  /scim/v2/Groups/THEIRS ?      ?        -      -     +          +           -      -    -       -      +      +
    PATCH  /scim/v2/Users/ADMIN   ?      ?        -      -     +          +           -      -    -       -      -      +
    DELETE /scim/v2/Groups/STAFF  ?      ?        -      -     +          +           -      -    -       -      -      +
";

/// The expected responses for browsers, by the owner of their session. They post a form taken from another user's page.
const PAGES: &str = "
                                     nobody stranger person reader administrator
    GET    /account                  ?      ?        +      +      +
    POST   /account/sessions/end     -      -        -      -      -
    POST   /account/sessions/end-all -      -        -      -      -
    POST   /account/approvals/remove -      -        -      -      -
    POST   /account/password         -      -        -      -      -
";

/// The expected results of `woadctl` commands, by the token that they are given.
const COMMANDS: &str = "
                               nobody provisions administrator operator
    realm list                 ?      ?          ?             +
    user list main             ?      ?          ?             +
    user list other            ?      ?          ?             +
    client list other          ?      ?          ?             +
    role list main             ?      ?          ?             +
    cluster status             ?      ?          ?             +
";

const OPERATOR: &str = "operator-token-that-only-this-test-knows";

/// Sends every request in a table as every caller, and compares the responses with the table.
async fn check<F>(table: &str, callers: &[(&str, F)], ask: impl AsyncFn(&F, &str) -> Result<char>) -> Result<()> {
    let mut lines = table.lines().filter(|line| !line.trim().is_empty());
    let head: Vec<&str> = lines.next().context("no head")?.split_whitespace().collect();
    ensure!(head.iter().copied().eq(callers.iter().map(|(name, _)| *name)), "other callers: {head:?}");
    let mut wrong = Vec::new();
    for line in lines {
        let words: Vec<&str> = line.split_whitespace().collect();
        let (operation, cells) = words.split_at(words.len() - head.len());
        let operation = operation.join(" ");
        for ((name, caller), expected) in callers.iter().zip(cells) {
            let found = ask(caller, &operation).await.with_context(|| format!("{operation} by {name}"))?;
            if *expected != found.to_string() {
                wrong.push(format!("{operation} by {name}: {found} in place of {expected}"));
            }
        }
    }
    ensure!(wrong.is_empty(), "{}", wrong.join("\n"));
    Ok(())
}

/// Maps a response to its table symbol. If only the request or the state prevents the operation (400, 404, 409), the
/// caller has the permission.
fn verdict(answer: &Answer) -> Result<char> {
    Ok(match answer.status {
        401 => '?',
        303 if answer.header("location").contains("/login") => '?',
        403 => '-',
        200..=299 | 303 | 400 | 404 | 409 => '+',
        other => anyhow::bail!("{other} {}", answer.body),
    })
}

struct World {
    cluster: Cluster,
    realm: Realm,
    other: Realm,
    application: Application,
    scim: Scim,
    operations: String,
    _folder: TempDir,
}

impl World {
    async fn new() -> Result<Self> {
        let folder = TempDir::with_prefix("woad-rights-")?;
        let token = folder.path().join("operator");
        fs::write(&token, OPERATOR)?;
        fs::set_permissions(&token, fs::Permissions::from_mode(0o600))?;
        let operations = free_address()?;
        let sections = format!("[operations]\nlisten = '{operations}'\ntoken_file = '{}'\n", token.display());
        let site = Site { sections, ..Site::loopback()? };
        let cluster = Cluster::at(vec![site], 1, folder.path()).await?;
        let (realm, other) = (cluster.realm(0, json!({})).await?, cluster.other_realm(0).await?);
        let admin = &cluster.node(0)?.admin;
        let mut body = Application::body("portal", Kind::Confidential, "https://portal.test/callback");
        body["client"]["scope"] = "openid profile scim:read scim:write iam:self.write".into();
        let application =
            Application::of(realm.client_of(admin, &body).await?, "https://portal.test/callback", Kind::Confidential);
        let provisioner = Scim::client(admin, &realm).await?;
        let scim = Scim::connect(&cluster.node(0)?.https, &provisioner).await?;
        let operations = format!("http://{operations}");
        Ok(Self { cluster, realm, other, application, scim, operations, _folder: folder })
    }

    fn https(&self) -> &Endpoint {
        &self.cluster.nodes[0].https
    }

    async fn order(&self, method: &str, path: &str) -> Result<()> {
        let path = format!("/v1/realms/{}{path}", self.realm.id);
        let answer = self.cluster.node(0)?.admin.send(method, &path, "", bytes::Bytes::new()).await?;
        ensure!(matches!(answer.status, 200 | 204), "{method} {path}: {} {}", answer.status, answer.body);
        Ok(())
    }

    async fn person(&self, name: &str) -> Result<Person> {
        Person::create(&self.cluster.node(0)?.admin, &self.realm, name).await
    }

    /// Creates a subgroup and returns its ID.
    async fn subgroup(&self, full_name: &str) -> Result<String> {
        let admin = &self.cluster.node(0)?.admin;
        let made = admin.post("/v1/realms/main/groups", &json!({"full_name": full_name})).await?.expect(201)?.json()?;
        Ok(made["id"].as_str().context("no id")?.to_owned())
    }

    /// Creates a user with the role `people-administrator`, and a group of auditors. The group is not empty, so a
    /// caller who may delete it gets a conflict instead.
    async fn with_roles(&self) -> Result<(Person, String)> {
        let (people, staff) = (self.person("people").await?, self.scim.group("staff").await?);
        self.subgroup("staff/trainees").await?;
        for role in
            [json!({"role": "people-administrator", "user": "people"}), json!({"role": "auditor", "group": "staff"})]
        {
            self.cluster.node(0)?.admin.post("/v1/realms/main/roles", &role).await?.expect(200)?;
        }
        Ok((people, staff))
    }

    /// Creates a client in the realm and returns its access token for this scope. `at` is an endpoint of the realm.
    async fn program(&self, at: &Endpoint, realm: &Realm, name: &str, scope: &str) -> Result<Option<String>> {
        let body = json!({"client_id": name, "client": {
            "client_name": name, "grant_types": ["client_credentials"], "scope": scope,
        }});
        let client: Client = realm.client_of(&self.cluster.node(0)?.admin, &body).await?;
        let answer = at.ask_token(&client, scope).await?.expect(200)?.json()?;
        Ok(Some(answer["access_token"].as_str().context("no token")?.to_owned()))
    }

    /// Returns the access token that the client gets when this user signs in.
    async fn token(&self, person: &Person, scope: &str) -> Result<Option<String>> {
        let mut browser = Browser::at(self.https(), &self.realm.issuer);
        let tokens = self.application.sign_in(&mut browser, self.https(), person, scope).await?;
        Ok(Some(tokens.access))
    }

    async fn session(&self, person: &Person) -> Result<Browser> {
        let mut browser = Browser::at(self.https(), &self.realm.issuer);
        let page = browser.open("/login").await?;
        browser.log_in(page, &person.user_name, &person.password).await?;
        Ok(browser)
    }
}

fn patch(field: &str) -> Value {
    let operation = json!({"op": "replace", "path": field, "value": "x"});
    json!({"schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"], "Operations": [operation]})
}

#[tokio::test(flavor = "multi_thread")]
async fn every_caller_may_do_what_the_tables_say_and_no_more() -> Result<()> {
    let world = World::new().await?;
    let (person, somebody) = (world.person("person").await?, world.person("somebody").await?);
    let (manager, reader) = (world.person("manager").await?, world.person("reader").await?);
    let administrator = world.person("administrator").await?;
    for (of, authority) in [(&reader, "reader"), (&administrator, "administrator")] {
        world.order("PUT", &format!("/users/{}/authorities/{authority}", of.id)).await?;
    }
    let (ours, theirs) = (world.scim.group("ours").await?, world.scim.group("theirs").await?);
    let below = world.subgroup("ours/below").await?;
    world.order("PUT", &format!("/groups/{ours}/managers/{}", manager.id)).await?;
    let (people, staff) = world.with_roles().await?;

    let (here, elsewhere) = (world.https().clone(), world.https().elsewhere());
    let everything = "scim:read scim:write iam:admin.read iam:admin.write";
    let provisions = world.program(&here, &world.realm, "provisions", "scim:write").await?;
    let by_administrator = world.token(&administrator, "openid scim:read scim:write").await?;
    let tokens = [
        ("nobody", None),
        ("stranger", world.program(&elsewhere, &world.other, "stranger", everything).await?),
        ("client", world.program(&here, &world.realm, "client", "storage.read:/").await?),
        ("reads", world.program(&here, &world.realm, "reads", "scim:read").await?),
        ("provisions", provisions.clone()),
        ("administers", world.program(&here, &world.realm, "administers", "iam:admin.write").await?),
        ("person", world.token(&person, "openid").await?),
        ("self", world.token(&person, "openid iam:self.write").await?),
        ("manager", world.token(&manager, "openid iam:self.write").await?),
        ("reader", world.token(&reader, "openid scim:read").await?),
        ("people", world.token(&people, "openid scim:read scim:write").await?),
        ("administrator", by_administrator.clone()),
    ];
    let named = |operation: &str| {
        let ids = [
            ("OTHER", &somebody.id),
            ("ADMIN", &administrator.id),
            ("OURS", &ours),
            ("BELOW", &below),
            ("THEIRS", &theirs),
            ("STAFF", &staff),
        ];
        let none = operation.replace("NONE", "00000000-0000-4000-8000-000000000000");
        ids.iter().fold(none, |text, (name, id)| text.replace(name, id))
    };
    check(TOKENS, &tokens, async |token: &Option<String>, operation| {
        let operation = named(operation);
        let (method, path) = operation.split_once(' ').context("no path")?;
        let mut request = here.request(method.parse::<Method>()?, path);
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        let body = match (method, path.contains("/Groups")) {
            // The name is taken, so a caller who may create users gets 409 and nothing is created.
            ("POST", false) => Scim::person_body(&somebody.user_name),
            ("POST", true) => {
                json!({"schemas": ["urn:ietf:params:scim:schemas:core:2.0:Group"], "displayName": "ours"})
            }
            (_, false) => patch("nickName"),
            (_, true) => patch("urn:indigo-dc:scim:schemas:IndigoGroup:description"),
        };
        if matches!(method, "POST" | "PATCH") {
            request = request.header(CONTENT_TYPE, "application/scim+json").body(body.to_string());
        }
        verdict(&here.send(request).await?)
    })
    .await?;

    let stranger = Person::create(&world.cluster.node(0)?.admin, &world.other, "stranger").await?;
    let mut there = Browser::at(&elsewhere, &world.other.issuer);
    let page = there.open("/login").await?;
    there.log_in(page, &stranger.user_name, &stranger.password).await?;
    let sessions = [
        ("nobody", Browser::at(&here, &world.realm.issuer)),
        ("stranger", there.among(std::slice::from_ref(&here))),
        ("person", world.session(&person).await?),
        ("reader", world.session(&reader).await?),
        ("administrator", world.session(&administrator).await?),
    ];
    let theirs = world.session(&somebody).await?.open("/account").await?.form("current")?.fields;
    check(PAGES, &sessions, async |browser: &Browser, operation| {
        let (method, path) = operation.split_once(' ').context("no path")?;
        let form = (method == "POST").then_some(&theirs[..]);
        verdict(&browser.clone().fetch(method.parse()?, path, form).await?)
    })
    .await?;

    operators_alone_operate(&world, provisions, by_administrator).await?;
    world.cluster.finish().await
}

/// Checks that the CLI and the admin API accept only the operator's token.
async fn operators_alone_operate(
    world: &World,
    provisions: Option<String>,
    by_administrator: Option<String>,
) -> Result<()> {
    let callers = [
        ("nobody", None),
        ("provisions", provisions),
        ("administrator", by_administrator),
        ("operator", Some(OPERATOR.to_owned())),
    ];
    let woadctl = program("woadctl")?;
    check(COMMANDS, &callers, async |token: &Option<String>, operation| {
        let mut command = Command::new(&woadctl);
        command.args(["--url", &world.operations]).args(operation.split(' ')).env_remove("WOAD_OPERATOR_TOKEN");
        if let Some(token) = token {
            command.env("WOAD_OPERATOR_TOKEN", token);
        }
        let done = command.output()?;
        let said = String::from_utf8_lossy(&done.stderr).into_owned();
        ensure!(done.status.success() || said.contains("operator token"), "{said}");
        Ok(if done.status.success() { '+' } else { '?' })
    })
    .await?;
    no_operation_forgets_to_ask(world, &callers[1..3]).await
}

/// Calls every operation in the admin API's OpenAPI document as callers who are not operators. All calls must be
/// rejected.
async fn no_operation_forgets_to_ask(world: &World, callers: &[(&str, Option<String>)]) -> Result<()> {
    let document = world.cluster.node(0)?.admin.show("/v1/openapi.json").await?;
    let client = reqwest::Client::builder().no_proxy().build()?;
    let mut asked = 0;
    for (path, operations) in document["paths"].as_object().context("no paths")? {
        for method in operations.as_object().context("no operations")?.keys() {
            for (name, token) in callers {
                let url = format!("{}{}", world.operations, path.replace(['{', '}'], ""));
                let request = client.request(method.to_ascii_uppercase().parse()?, url);
                let answer = request.bearer_auth(token.as_deref().unwrap_or_default()).body("{}").send().await?;
                ensure!(answer.status() == 401, "{method} {path} by {name}: {}", answer.status());
                asked += 1;
            }
        }
    }
    ensure!(asked > 100, "only {asked}");
    Ok(())
}
