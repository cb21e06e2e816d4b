//! Tests OpenID Federation with two trust anchors and an intermediate under both. The leaf is a mock relying party, or
//! Woad as both relying party and provider.

use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use reqwest::Url;
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use woad_tests::saml::now;
use woad_tests::{Answer, Authority, Client, Documents, PASSWORD, Page, Person, Tokens, eventually};

use crate::mock_entity::Entity;
use crate::world::{PATIENCE, SCOPE, World, claims, text, with};

const BACK: &str = "https://notebook.example/back";
const SIRTFI: &str = "https://refeds.org/sirtfi";
const NOTHING: Value = Value::Null;

struct Federation {
    world: World,
    server: Arc<Documents>,
    strict: Entity,
    open: Entity,
    network: Entity,
    notebook: Entity,
    trusted: NamedTempFile,
}

fn policy(of_client: &Value) -> Value {
    json!({ "metadata_policy": { "openid_relying_party": of_client } })
}

impl Federation {
    /// Starts a cluster whose realm trusts only the anchor `strict`. For HTTPS, the nodes trust the given CAs in
    /// addition to the CA of the statement server.
    async fn new(nodes: usize, authorities: &str) -> Result<Self> {
        let (authority, trusted) = (Authority::named("Federation")?, NamedTempFile::new()?);
        std::fs::write(&trusted, [authority.pem(), authorities].concat())?;
        let world = World::with_outgoing(nodes, &format!("authorities = '{}'\n", trusted.path().display())).await?;
        let server = Arc::new(Documents::start(&authority).await?);
        let [strict, open, network, notebook] =
            ["strict", "open", "network", "notebook"].map(|name| Entity::new(&server, name));
        let it = Self { world, strict: strict?, open: open?, network: network?, notebook: notebook?, server, trusted };
        it.world.set(&json!({ "federation_anchors": it.strict.pinned() })).await?;
        Person::create(it.world.admin(), &it.world.realm, "alice").await?;
        it.mend().map(|()| it)
    }

    /// Publishes every link of the trust chains, without policies.
    fn mend(&self) -> Result<()> {
        for anchor in [&self.strict, &self.open] {
            anchor.publish(&[], &NOTHING)?;
            anchor.vouch(&self.network, &NOTHING)?;
        }
        self.network.publish(&[&self.strict, &self.open], &NOTHING)?;
        self.network.vouch(&self.notebook, &NOTHING)
    }

    fn metadata(&self, more: &Value) -> Value {
        let own = json!({
            "client_name": "Notebook", "redirect_uris": [BACK], "scope": "openid profile email offline_access", "jwks": self.notebook.jwks(),
            "grant_types": ["authorization_code", "refresh_token"], "contacts": ["own@example.org"],
        });
        json!({ "metadata": { "openid_relying_party": with(&own, more) } })
    }

    fn request(&self, more: &Value) -> Result<String> {
        let own = with(&self.metadata(&NOTHING), &json!({ "aud": self.world.realm.issuer }));
        self.notebook.configuration(&[&self.network], &with(&own, more))
    }

    async fn send(&self, request: &str) -> Result<Answer> {
        let post = self.world.at().request(Method::POST, "/iam/api/oid-fed/client-registration");
        self.world
            .at()
            .send(post.header("content-type", "application/entity-statement+jwt").body(request.to_owned()))
            .await
    }

    /// Asserts that registration is rejected with the given message, then publishes every link again.
    async fn refuses(&self, more: &Value, words: &str) -> Result<()> {
        let answer = self.send(&self.request(more)?).await?;
        ensure!(answer.status == 400 && answer.body.contains(words), "not {words}: {} {}", answer.status, answer.body);
        self.mend()
    }

    fn authorize(&self, parameters: &[(&str, &str)]) -> Result<String> {
        let own = [("client_id", self.notebook.id.as_str()), ("response_type", "code")];
        let url = Url::parse_with_params(BACK, own.iter().chain(parameters))?;
        Ok(format!("/authorize?{}", url.query().unwrap_or_default()))
    }

    fn signed_request(&self) -> Result<String> {
        let asked = json!({ "aud": self.world.realm.issuer, "response_type": "code", "redirect_uri": BACK, "scope": "openid offline_access" });
        self.authorize(&[("request", &self.notebook.sign("oauth-authz-req+jwt", &asked)?)])
    }

    /// Posts a form, authenticated as the notebook client.
    async fn post(&self, path: &str, form: &[(&str, &str)]) -> Result<Answer> {
        let assertion =
            self.notebook.sign("JWT", &json!({ "sub": self.notebook.id, "aud": self.world.realm.issuer }))?;
        let proof = [
            ("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"),
            ("client_assertion", &assertion),
        ];
        self.world.at().post_form(path, &[form, &proof].concat()).await
    }

    async fn client(&self) -> Result<Value> {
        let all = self.world.call("GET", "/clients", &NOTHING).await?.expect(200)?.json()?;
        let mut all = all["clients"].as_array().into_iter().flatten();
        all.find(|one| one["client_id"] == self.notebook.id).cloned().context("no such client")
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_is_a_client_from_its_first_request_until_its_chain_ends() -> Result<()> {
    let mut it = Federation::new(3, "").await?;
    let scopes = json!({ "subset_of": ["openid", "profile", "offline_access"] });
    it.strict
        .vouch(&it.network, &policy(&json!({ "scope": scopes, "contacts": { "add": ["anchor@example.org"] } })))?;
    let named =
        json!({ "metadata": { "openid_relying_party": { "client_name": "Notebook of the lab" } }, "exp": now() + 12 });
    let below = policy(&json!({ "scope": { "subset_of": ["openid", "email", "offline_access"] } }));
    it.network.vouch(&it.notebook, &with(&named, &below))?;
    it.notebook.publish(&[&it.network], &it.metadata(&NOTHING))?;

    let mut browser = it.world.browser();
    let page = browser.open(&it.signed_request()?).await?;
    let client = it.client().await?;
    ensure!(client["client_name"] == "Notebook of the lab" && client["scope"] == "openid offline_access", "{client}");
    ensure!(
        client["contacts"] == json!(["own@example.org", "anchor@example.org"])
            && client["trust_anchor"] == it.strict.id
    );
    let unsigned = it.world.browser().open(&it.authorize(&[("redirect_uri", BACK)])?).await?;
    ensure!(unsigned.parameter("error") == "invalid_request", "{unsigned:?}");

    // The intermediate drops the client.
    it.network.vouch(&it.notebook, &json!({ "exp": now() - 1 }))?;
    let has_ended = async || {
        it.world.browser().open(&it.signed_request().ok()?).await.ok().filter(|page| !page.asks_for("password"))
    };
    let (ended, _) = eventually("the chain ends", PATIENCE, has_ended).await?;
    ensure!(ended.answer()?.status == 400 || ended.answer()?.status == 403, "{ended:?}");
    let pushed = [("response_type", "code"), ("redirect_uri", BACK)];
    it.post("/par", &pushed).await?.expect(401)?;

    // Once the intermediate lists it again, the client recovers automatically, even under another leader.
    it.mend()?;
    it.world.woadctl("cluster transfer")?;
    it.post("/par", &pushed).await?.expect(201)?;
    let page = browser.log_in(page, "alice", PASSWORD).await?;
    let code = browser.approve(page).await?.parameter("code");
    it.world.place = 0;
    let redeemed =
        it.post("/token", &[("grant_type", "authorization_code"), ("code", &code), ("redirect_uri", BACK)]).await?;
    ensure!(claims(&Tokens::of(redeemed)?.access)?["client_id"] == it.notebook.id);
    it.world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_one_anchor_forbids_another_may_allow_and_a_registration_counts_once() -> Result<()> {
    let it = Federation::new(1, "").await?;
    let forbid = policy(&json!({ "token_endpoint_auth_method": { "one_of": ["private_key_jwt"] } }));
    let with_secret = it.metadata(&json!({ "token_endpoint_auth_method": "client_secret_basic" }));
    it.strict.vouch(&it.network, &forbid)?;
    it.refuses(&with_secret, "token_endpoint_auth_method: it is not in one_of").await?;
    it.strict.vouch(&it.network, &forbid)?;
    it.network.vouch(&it.notebook, &policy(&json!({ "token_endpoint_auth_method": { "value": "none" } })))?;
    it.refuses(&NOTHING, "can't be used: token_endpoint_auth_method: value is not in one_of").await?;

    it.strict.vouch(&it.network, &forbid)?;
    it.world.set(&json!({ "federation_anchors": format!("{}\n{}", it.strict.pinned(), it.open.id) })).await?;
    let mut clients = Vec::new();
    for _ in 0..2 {
        let request = it.request(&with_secret)?;
        let answer = claims(&it.send(&request).await?.expect(200)?.body)?;
        ensure!(
            answer["trust_anchor"] == it.open.id && answer["authority_hints"] == json!([it.network.id]),
            "{answer}"
        );
        ensure!(answer["aud"] == it.notebook.id && answer["exp"].as_u64().is_some_and(|ends| ends <= now() + 600));
        let made = &answer["metadata"]["openid_relying_party"];
        clients
            .push(Client { id: text(&made["client_id"]).to_owned(), secret: text(&made["client_secret"]).to_owned() });
        ensure!(it.send(&request).await?.expect(400)?.body.contains("sent before"));
    }
    for (client, status) in clients.iter().zip([401, 201]) {
        let form = [
            ("client_id", client.id.as_str()),
            ("client_secret", &client.secret),
            ("response_type", "code"),
            ("redirect_uri", BACK),
        ];
        it.world.at().post_form("/par", &form).await?.expect(status)?;
    }
    it.world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_chain_with_a_forged_ended_or_forbidden_link_makes_no_client() -> Result<()> {
    let it = Federation::new(1, "").await?;
    let forged = "signed by a key that is vouched for";
    it.refuses(&json!({ "aud": "https://other.example" }), "as its aud").await?;
    it.refuses(&json!({ "crit": ["novelty"] }), "critical").await?;
    it.refuses(&json!({ "authority_hints": [it.notebook.id] }), "404").await?;
    for (name, superiors) in [("notebook", None), ("network", Some(&[&it.strict][..])), ("strict", Some(&[][..]))] {
        // An attacker has taken over the entity's server but does not have its key.
        let impostor = Entity::new(&it.server, name)?;
        if let Some(superiors) = superiors {
            impostor.publish(superiors, &NOTHING)?;
            impostor.vouch(if name == "network" { &it.notebook } else { &it.network }, &NOTHING)?;
        } else {
            it.network.vouch(&impostor, &NOTHING)?;
        }
        it.refuses(&NOTHING, forged).await?;
    }
    for (said, words) in [
        (json!({ "exp": now() - 1 }), "has ended"),
        (json!({ "sub": it.open.id }), "not of"),
        (json!({ "constraints": { "max_path_length": 0 } }), "fewer intermediates"),
        (json!({ "constraints": { "naming_constraints": { "permitted": [".example.org"] } } }), "the name of"),
        (json!({ "constraints": { "naming_constraints": { "excluded": ["127.0.0.1"] } } }), "the name of"),
        (json!({ "constraints": { "allowed_entity_types": ["openid_provider"] } }), "is no openid_relying_party"),
        (json!({ "metadata_policy_crit": ["regexp"] }), "critical operator"),
    ] {
        it.strict.vouch(&it.network, &said)?;
        it.refuses(&NOTHING, words).await?;
    }
    // Two superiors that name each other form a cycle.
    it.open.publish(&[&it.network], &NOTHING)?;
    it.network.publish(&[&it.open], &NOTHING)?;
    it.refuses(&NOTHING, "leads to a trust anchor").await?;
    ensure!(it.client().await.is_err());
    it.strict.vouch(&it.network, &json!({ "constraints": { "max_path_length": 1 } }))?;
    it.send(&it.request(&NOTHING)?).await?.expect(200)?;
    it.world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_trust_mark_counts_from_an_issuer_that_the_anchor_names_and_its_owner_allows() -> Result<()> {
    let it = Federation::new(1, "").await?;
    it.world.set(&json!({ "federation_required_marks": SIRTFI })).await?;
    let about = |whom: &Entity| json!({ "sub": whom.id, "trust_mark_type": SIRTFI });
    let marked = |issuer: &Entity, more: &Value| {
        let mark = issuer.sign("trust-mark+jwt", &with(&about(&it.notebook), more))?;
        anyhow::Ok(json!({ "trust_marks": [{ "trust_mark_type": SIRTFI, "trust_mark": mark }] }))
    };
    let issuers = json!({ "trust_mark_issuers": { SIRTFI: [it.network.id] } });
    let owned =
        with(&issuers, &json!({ "trust_mark_owners": { SIRTFI: { "sub": it.open.id, "jwks": it.open.jwks() } } }));
    let delegated =
        |by: &Entity| anyhow::Ok(json!({ "delegation": by.sign("trust-mark-delegation+jwt", &about(&it.network))? }));
    for (anchor, sent) in [
        (&issuers, NOTHING),
        (&NOTHING, marked(&it.network, &NOTHING)?),
        (&issuers, marked(&it.notebook, &NOTHING)?),
        (&issuers, marked(&Entity::new(&it.server, "network")?, &NOTHING)?),
        (&issuers, marked(&it.network, &about(&it.open))?),
        (&issuers, marked(&it.network, &json!({ "exp": now() - 1 }))?),
        (&owned, marked(&it.network, &NOTHING)?),
        (&owned, marked(&it.network, &delegated(&Entity::new(&it.server, "open")?)?)?),
    ] {
        it.strict.publish(&[], anchor)?;
        it.refuses(&sent, "no trust mark").await?;
    }
    let soon = json!({ "exp": now() + 300 });
    for (anchor, sent) in [
        (&NOTHING, marked(&it.strict, &soon)?),
        (&issuers, marked(&it.network, &soon)?),
        (&owned, marked(&it.network, &with(&soon, &delegated(&it.open)?))?),
    ] {
        it.strict.publish(&[], anchor)?;
        ensure!(claims(&it.send(&it.request(&sent)?).await?.expect(200)?.body)?["exp"] == soon["exp"]);
    }
    it.world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_sign_in_at_a_provider_with_which_nobody_has_registered_us() -> Result<()> {
    let world = World::beside().await?;
    let it = Federation::new(1, world.cluster.authority.pem()).await?;
    let theirs = &it.world.realm.issuer;
    let settings = json!({
        "issuer": theirs, "trust_anchors": it.open.pinned(), "newcomers": "create", "scopes": "openid profile email",
        "certificate": std::fs::read_to_string(&it.trusted)? + it.world.cluster.authority.pem(),
    });
    for side in [&world, &it.world] {
        side.set(&json!({ "federation_authorities": it.network.id })).await?;
        let refused = world.connect("lab", "openid-federation", &settings).await;
        ensure!(refused.is_err(), "the provider has no chain yet");
        let own = claims(&side.at().get("/.well-known/openid-federation").await?.expect(200)?.body)?;
        it.network.vouch_for(&side.realm.issuer, &own["jwks"], &NOTHING)?;
    }
    world.connect("lab", "openid-federation", &settings).await?;

    let (mut here, mut there) = (world.browser(), it.world.browser());
    let login = here.open(&world.portal.authorize(SCOPE, &[])).await?;
    let Page::Shown { path, .. } = login else { anyhow::bail!("no sign-in page") };
    let left = here.open(&path.replace("/login?", "/login/with/lab?")).await?;
    let page = there.open(left.left()?.strip_prefix(theirs.trim_end_matches('/')).context("another provider")?).await?;
    let page = there.log_in(page, "alice", PASSWORD).await?;
    let back = there.approve(page).await?;
    let page =
        here.open(back.left()?.strip_prefix(world.realm.issuer.trim_end_matches('/')).context("not back")?).await?;
    let tokens = world.tokens(&mut here, page).await?;
    ensure!(claims(&tokens.access)?["sub"] == world.user("alice").await?["id"]);
    it.world.cluster.finish().await?;
    world.cluster.finish().await
}
