use raft_store_core::Revision;
use serde_json::{Value, json};

use super::policy::{self, ExchangePolicyFields, ExchangePolicyId, ScopeRule, Which};
use super::*;
use crate::audience::Audience;
use crate::client::{self, ClientPatch};
use crate::grant::{GrantDead, GrantRefused};
use crate::ids::ClientId;
use crate::policy::{Matching, Rule};
use crate::refresh::{self, PresentedRefresh, RefreshError};
use crate::scope::Scope;
use crate::testing::{START, id, root, vo};
use crate::token::scene::{Scene, list, uid};
use crate::token::{self, GrantId, IssueRefused, Permit};
use crate::user;

const ALL: &str = "openid offline_access email storage.read:/ storage.modify:/";

/// A realm with Alice's client `app`, the service `rucio`, and `fts`, which exchanges their tokens.
struct Grid(Scene);

impl std::ops::Deref for Grid {
    type Target = Scene;
    fn deref(&self) -> &Scene {
        &self.0
    }
}

fn any(rule: Rule) -> ExchangePolicyFields {
    let description = String::new();
    ExchangePolicyFields { description, rule, origin: Which::Any, destination: Which::Any, scopes: Vec::new() }
}

impl Grid {
    fn new() -> Self {
        let grid = Self(Scene::plain("openid offline_access email storage.read:/"));
        grid.exchanger("fts", false);
        grid.client("rucio", ALL, ClientPatch::default());
        grid
    }

    fn permitted() -> Self {
        let grid = Self::new();
        grid.put(&any(Rule::Permit));
        grid
    }

    fn exchanger(&self, name: &str, up_scoping: bool) {
        let grants = ["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token", "client_credentials"];
        let fields = ClientPatch {
            grant_types: Some(grants.map(str::to_owned).to_vec()),
            up_scoping_enabled: Some(up_scoping),
            allow_introspection: Some(true),
            ..ClientPatch::default()
        };
        self.client(name, ALL, fields);
    }

    fn put(&self, fields: &ExchangePolicyFields) -> ExchangePolicyId {
        self.decided(|tx| policy::create(tx, &vo(), fields, &root())).unwrap().0
    }

    fn exchange_with(&self, client: &str, presented: &PresentedExchange<'_>) -> Result<Exchanged, ExchangeError> {
        let (realm, client) = (self.realm(), self.login(client).unwrap());
        self.decided(|tx| redeem(tx, &realm, &self.keys, &client, presented))
    }

    fn exchange(&self, subject: &str, scopes: &str) -> Result<Exchanged, ExchangeError> {
        self.exchange_with("fts", &presented(subject, Some(&list(scopes))))
    }

    fn sign(&self, permit: &Permit) -> String {
        let signer = self.signer();
        token::issue(permit, &signer, [8; 16], Some(self.revision())).unwrap().sign(&signer).unwrap()
    }

    fn refresh(&self, token: &str) -> Result<refresh::Refreshed, RefreshError> {
        let (realm, client) = (self.realm(), self.login("fts").unwrap());
        let presented =
            PresentedRefresh { token, scopes: None, audience: &Audience::default(), expires_in: None, seed: &[3; 32] };
        self.decided(|tx| refresh::redeem(tx, &realm, &client, &presented, &root()))
    }
}

fn presented<'a>(subject_token: &'a str, scopes: Option<&'a crate::scope::ScopeList>) -> PresentedExchange<'a> {
    static ANY: std::sync::OnceLock<Audience> = std::sync::OnceLock::new();
    PresentedExchange {
        subject_token,
        actor_token: None,
        scopes,
        lasting: false,
        audience: ANY.get_or_init(Audience::default),
        expires_in: None,
        grant: GrantId([6; 16]),
        secret: &[5; 32],
    }
}

fn scope(text: &str) -> Scope {
    Scope::parse(text).unwrap()
}

#[test]
fn a_service_gets_a_token_about_the_same_person_that_names_it_as_actor() {
    let grid = Grid::permitted();
    let exchanged = grid.exchange(&grid.access("openid email storage.read:/"), "storage.read:/data").unwrap();
    assert!(exchanged.refresh.is_none());
    let claims = grid.claims(&exchanged.permit);
    assert_eq!(claims["sub"], uid(1).to_string());
    assert_eq!((&claims["client_id"], &claims["act"]), (&json!("fts"), &json!({"sub": "fts"})));
    assert_eq!(claims["scope"], "storage.read:/data");
    let seen = grid.introspect("storage", &grid.sign(&exchanged.permit));
    assert_eq!((&seen["active"], &seen["username"]), (&json!(true), &json!("alice")));
    assert_eq!(seen["act"], json!({"sub": "fts"}));
}

/// RFC 9068 access tokens include the authentication claims, and userinfo and introspection report what the token
/// contains.
#[test]
fn what_a_person_proved_stays_with_exchanged_tokens_and_never_rises() {
    let grid = Grid::permitted();
    let form = |client: &str, rfc9068: bool| {
        let (realm, patch) =
            (grid.realm(), ClientPatch { rfc9068_access_tokens: Some(rfc9068), ..ClientPatch::default() });
        grid.decided(|tx| client::update(tx, &realm, &id(client), &patch, &root())).unwrap();
    };
    let told = |claims: &Value| ["auth_time", "acr", "amr"].map(|name| claims[name].clone());
    let by_password = [
        json!(START.0 / 1000 - 5),
        json!("urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport"),
        json!(["pwd"]),
    ];
    form("fts", true);
    for (tells, expected) in [(true, by_password), (false, [Value::Null, Value::Null, Value::Null])] {
        form("app", tells);
        let subject = grid.access("openid");
        assert_eq!(told(&grid.userinfo(&subject).unwrap()), expected);
        assert_eq!(told(&grid.introspect("storage", &subject)), expected);
        let exchanged = grid.exchange(&subject, "openid offline_access").unwrap();
        assert_eq!(told(&grid.claims(&exchanged.permit)), expected);
        grid.pass(3_600);
        let refreshed = grid.refresh(exchanged.refresh.unwrap().reveal()).unwrap();
        assert_eq!(told(&grid.claims(&refreshed.permit)), expected);
    }
}

#[test]
fn without_scopes_it_gets_those_of_the_token_but_no_refresh_token() {
    let grid = Grid::permitted();
    let subject = grid.access("openid offline_access email storage.read:/a");
    let exchanged = grid.exchange_with("fts", &presented(&subject, None)).unwrap();
    assert_eq!(exchanged.permit.scopes().to_string(), "openid email storage.read:/a");
    assert!(exchanged.refresh.is_none());
}

#[test]
fn who_may_exchange_what() {
    let grid = Grid::permitted();
    let subject = grid.access("openid storage.read:/a");
    let refused = |client: &str, token: &str, scopes: &str| {
        grid.exchange_with(client, &presented(token, Some(&list(scopes)))).unwrap_err()
    };
    let grant = client::GrantType::TokenExchange;
    assert_eq!(refused("app", &subject, "openid"), IssueRefused::Grant(grant).into());
    assert_eq!(refused("fts", &subject, "email"), ExchangeError::AddedScope(scope("email")));
    assert_eq!(refused("fts", &subject, "storage.read:/b"), ExchangeError::AddedScope(scope("storage.read:/b")));
    assert_eq!(refused("fts", &subject, "scim:read"), ExchangeError::OwnScope(scope("scim:read")));
    assert!(matches!(refused("fts", "a.b.c", "openid"), ExchangeError::Subject(_)));
    let id_token = grid.id_token(&grid.permit("openid"), None, false);
    assert!(matches!(refused("fts", &id_token, "openid"), ExchangeError::Subject(_)));
    grid.exchanger("portal", true);
    assert_eq!(
        refused("portal", &subject, "storage.modify:/"),
        ExchangeError::OriginScope(scope("storage.modify:/")),
        "a client that may add scopes adds none that the first client could not have"
    );
    let more = grid.exchange_with("portal", &presented(&subject, Some(&list("email storage.read:/b")))).unwrap();
    assert_eq!(more.permit.scopes().to_string(), "email storage.read:/b");
    let own = grid.token("fts");
    assert_eq!(refused("fts", &own, "offline_access"), ExchangeError::OwnRefreshToken);
    grid.pass(4000);
    assert_eq!(refused("fts", &subject, "openid"), ExchangeError::SubjectInactive(token::Inactive::Expired));
}

#[test]
fn a_revoked_token_is_not_exchanged() {
    let grid = Grid::permitted();
    let (subject, realm, app) = (grid.access("openid"), grid.realm(), grid.login("app").unwrap());
    assert!(grid.exchange(&subject, "openid").is_ok());
    let revoked = grid.store.run(|tx| token::revoke(tx, &realm, &grid.keys, &app, &subject, &root())).unwrap();
    assert_eq!(revoked, token::Revocation::Revoked);
    let refused = grid.exchange(&subject, "openid").unwrap_err();
    assert_eq!(refused, ExchangeError::SubjectInactive(token::Inactive::Revoked));
}

#[test]
fn a_refresh_token_goes_on_after_the_subject_token_and_ends_with_the_person() {
    let grid = Grid::permitted();
    let exchanged = grid.exchange(&grid.access("openid storage.read:/"), "storage.read:/ offline_access").unwrap();
    let first = exchanged.refresh.unwrap();
    grid.pass(100_000);
    let second = grid.refresh(first.reveal()).unwrap();
    let claims = grid.claims(&second.permit);
    assert_eq!((&claims["sub"], &claims["act"]), (&json!(uid(1).to_string()), &json!({"sub": "fts"})));
    grid.decided(|tx| user::set_status(tx, &vo(), uid(1), false, &root())).unwrap();
    assert!(matches!(grid.refresh(second.token.reveal()), Err(RefreshError::Grant(GrantRefused::Dead(_)))));
}

/// There may be hundreds of refresh tokens, so users see the service instead.
#[test]
fn people_see_who_exchanged_their_tokens_and_end_it() {
    let grid = Grid::permitted();
    let (subject, scopes) = (grid.access("openid email storage.read:/"), list("storage.read:/a offline_access"));
    let exchange = |n| {
        let presented = PresentedExchange { grant: GrantId([n; 16]), ..presented(&subject, Some(&scopes)) };
        grid.exchange_with("fts", &presented).unwrap().refresh.unwrap()
    };
    let seen = || {
        let all = grid.store.look(|view| crate::consent::accesses(view, &vo(), uid(1))).unwrap().clients;
        all.iter().map(|one| format!("{}: {}", one.client.key.1, one.scopes)).collect::<Vec<_>>()
    };
    let tokens = [exchange(1), exchange(2)];
    assert_eq!(seen(), ["fts: offline_access storage.read:/"]);
    let take_back = |client| grid.decided(|tx| crate::consent::remove(tx, &vo(), uid(1), &id(client), &root()));
    assert_eq!(take_back("fts"), Ok(()));
    assert_eq!(seen(), Vec::<String>::new());
    for token in tokens {
        let refused = grid.refresh(token.reveal()).unwrap_err();
        assert_eq!(refused, RefreshError::Grant(GrantRefused::Dead(GrantDead::ConsentRemoved)));
    }
    // Without a refresh token nothing is recorded, but revocation still works.
    let short = grid.sign(&grid.exchange(&subject, "storage.read:/a").unwrap().permit);
    assert!(grid.active(&short));
    assert_eq!(take_back("fts"), Err(crate::consent::NoAccess));
    assert!(!grid.active(&short));
}

#[test]
fn more_refresh_tokens_of_one_person_than_somebody_signs_in() {
    let grid = Grid::permitted();
    let (subject, scopes) = (grid.access("openid storage.read:/"), list("storage.read:/ offline_access"));
    let tokens = (0..=refresh::MAX_FAMILIES_PER_CLIENT).map(|n| {
        let grant = GrantId(u128::try_from(n).unwrap().to_be_bytes());
        let presented = PresentedExchange { grant, ..presented(&subject, Some(&scopes)) };
        grid.exchange_with("fts", &presented).unwrap().refresh.unwrap()
    });
    let tokens: Vec<_> = tokens.collect();
    assert!(grid.refresh(tokens[0].reveal()).is_ok(), "each is a transfer that goes on");
}

#[test]
fn a_service_gets_a_token_about_another_service() {
    let grid = Grid::permitted();
    let subject = grid.token("rucio");
    let exchanged = grid.exchange(&subject, "storage.read:/a offline_access").unwrap();
    let claims = grid.claims(&exchanged.permit);
    assert_eq!((&claims["sub"], &claims["client_id"]), (&json!("rucio"), &json!("fts")));
    let access = grid.sign(&exchanged.permit);
    assert_eq!(grid.introspect("storage", &access)["sub"], "rucio");
    let refresh = exchanged.refresh.unwrap();
    let seen = grid.introspect("fts", refresh.reveal());
    assert_eq!((&seen["active"], &seen["sub"], &seen["username"]), (&json!(true), &json!("rucio"), &Value::Null));
    let next = grid.refresh(refresh.reveal()).unwrap();
    assert_eq!(grid.claims(&next.permit)["sub"], "rucio");
    grid.decided(|tx| client::set_active(tx, &vo(), &id("rucio"), false, &root())).unwrap();
    assert_eq!(grid.introspect("storage", &access)["active"], false);
    assert!(matches!(grid.refresh(next.token.reveal()), Err(RefreshError::Grant(GrantRefused::Dead(_)))));
}

#[test]
fn the_chain_of_actors_is_told_and_ends() {
    let grid = Grid::permitted();
    let mut subject = grid.access("openid");
    for n in 0..token::MAX_ACTORS {
        let name = format!("s{n}");
        grid.exchanger(&name, false);
        let exchanged = grid.exchange_with(&name, &presented(&subject, Some(&list("openid")))).unwrap();
        subject = grid.sign(&exchanged.permit);
    }
    assert_eq!(
        grid.introspect("storage", &subject)["act"],
        json!({"sub": "s3", "act": {"sub": "s2", "act": {"sub": "s1", "act": {"sub": "s0"}}}})
    );
    assert_eq!(grid.exchange(&subject, "openid").unwrap_err(), ExchangeError::TooManyActors);
}

#[test]
fn an_actor_token_names_who_acts() {
    let grid = Grid::permitted();
    let subject = grid.access("openid");
    let with = |actor: &str| {
        let presented = PresentedExchange { actor_token: Some(actor), ..presented(&subject, None) };
        grid.exchange_with("fts", &presented)
    };
    let exchanged = with(&grid.token("fts")).unwrap();
    assert_eq!(grid.claims(&exchanged.permit)["act"], json!({"sub": "fts"}));
    assert_eq!(with(&grid.token("rucio")).unwrap_err(), ExchangeError::ActorOfOther);
    assert!(matches!(with("x").unwrap_err(), ExchangeError::Actor(_)));
    let own = grid.sign(&exchanged.permit);
    assert_eq!(with(&own).unwrap_err(), ExchangeError::ActorIsSubject);
}

#[test]
fn the_closest_policy_decides_and_of_equals_the_one_that_denies() {
    let grid = Grid::new();
    let subject = grid.access("openid storage.read:/a");
    let outcome = || grid.exchange(&subject, "storage.read:/a").map(|_| ());
    let by_id = |name: &str| Which::ById(ClientId::parse(name).unwrap());
    assert_eq!(outcome(), Err(ExchangeError::NoPolicy));
    grid.put(&any(Rule::Permit));
    assert_eq!(outcome(), Ok(()));
    let denies = grid.put(&any(Rule::Deny));
    assert_eq!(outcome(), Err(ExchangeError::Denied(denies)));
    grid.put(&ExchangePolicyFields { destination: Which::ByScope(scope("storage.read:/x")), ..any(Rule::Permit) });
    assert_eq!(outcome(), Ok(()));
    let closest = ExchangePolicyFields { origin: by_id("app"), destination: by_id("fts"), ..any(Rule::Permit) };
    let rule = |rule, matching, scope: &str| ScopeRule { rule, matching, scope: scope.into() };
    let permits = rule(Rule::Permit, Matching::Path, "storage.read:/");
    let scopes = vec![permits.clone(), rule(Rule::Deny, Matching::Equal, "storage.read:/a")];
    let one = grid.put(&ExchangePolicyFields { scopes, ..closest.clone() });
    assert_eq!(outcome(), Err(ExchangeError::PolicyScope(scope("storage.read:/a"))));
    grid.decided(|tx| policy::delete(tx, &vo(), one, &root())).unwrap();
    grid.put(&ExchangePolicyFields { scopes: vec![permits], ..closest });
    assert_eq!(outcome(), Ok(()));
    assert_eq!(grid.exchange(&subject, "openid").unwrap_err(), ExchangeError::PolicyScope(scope("openid")));
}

/// The `claims` parameter requests single-claim scopes, which a service may also request directly.
#[test]
fn a_policy_about_a_scope_decides_on_its_parts() {
    let grid = Grid::new();
    let subject = grid.access("openid email");
    let rule = |rule, matching, scope: &str| ScopeRule { rule, matching, scope: scope.into() };
    let scopes = vec![rule(Rule::Permit, Matching::Regexp, ".*"), rule(Rule::Deny, Matching::Equal, "email")];
    let denies = grid.put(&ExchangePolicyFields { scopes, ..any(Rule::Permit) });
    let outcome =
        || grid.exchange(&subject, "openid claim:email").map(|exchanged| exchanged.permit.scopes().to_string());
    assert_eq!(outcome(), Err(ExchangeError::PolicyScope(scope("claim:email"))));
    grid.decided(|tx| policy::delete(tx, &vo(), denies, &root())).unwrap();
    let scopes = ["openid", "email"].map(|scope| rule(Rule::Permit, Matching::Equal, scope)).to_vec();
    grid.put(&ExchangePolicyFields { scopes, ..any(Rule::Permit) });
    assert_eq!(outcome(), Ok("openid claim:email".to_owned()));
}

#[test]
fn what_is_no_policy_is_refused() {
    let grid = Grid::permitted();
    let refused =
        |fields: &ExchangePolicyFields| grid.decided(|tx| policy::create(tx, &vo(), fields, &root())).unwrap_err();
    let nobody = Which::ById(id("nobody"));
    let text = |fields: ExchangePolicyFields| refused(&fields).to_string();
    assert_eq!(text(ExchangePolicyFields { origin: nobody, ..any(Rule::Deny) }), "no such client: nobody");
    assert_eq!(text(any(Rule::Permit)), "exchange policy 1 says the same");
    let rule = |scope: &str| ScopeRule { rule: Rule::Permit, matching: Matching::Regexp, scope: scope.into() };
    let bad = ExchangePolicyFields { scopes: vec![rule("a"), rule("(")], ..any(Rule::Permit) };
    assert_eq!(text(bad), "scope 2: not a regular expression, or one that looks around or back");
    let denies = ExchangePolicyFields { scopes: vec![rule("a")], ..any(Rule::Deny) };
    assert!(text(denies).starts_with("a policy that denies has no rules"));
    assert_ne!(grid.revision(), Revision(0));
}

/// The result of `explain` for a scope equals the result of an exchange that requests only that scope.
#[test]
fn an_explanation_is_what_happens() {
    let grid = Grid::new();
    let explained = |scopes: &str| {
        let (realm, scopes) = (grid.realm(), list(scopes));
        grid.store.look(|view| {
            let client = |name| Ok::<_, raft_store_core::Abort>(client::get(view, &vo(), &id(name))?.unwrap());
            explain(view, &realm, &client("app")?, &client("fts")?, &scopes)
        })
    };
    assert_eq!(explained("openid").unwrap(), Err(ExchangeError::NoPolicy));
    let rule = ScopeRule { rule: Rule::Permit, matching: Matching::Path, scope: "storage.read:/data".into() };
    grid.put(&ExchangePolicyFields { scopes: vec![rule], ..any(Rule::Permit) });
    let subject = grid.access("openid offline_access email storage.read:/");
    for scope in ["storage.read:/data/a", "storage.read:/b", "profile", "storage.read:a"] {
        let told = explained(scope).unwrap().unwrap().remove(0).1;
        assert_eq!(told.as_ref(), grid.exchange(&subject, scope).as_ref().err(), "{scope}");
        assert_eq!(told.is_none(), scope == "storage.read:/data/a");
    }
}
