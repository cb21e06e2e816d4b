use raft_store_core::Revision;
use serde_json::{Value, json};

use super::policy::{self, ClientSelector, ExchangePolicyFields, ExchangePolicyId, ScopeRule};
use super::*;
use crate::clients::client::{self, ClientPatch};
use crate::ids::ClientId;
use crate::protocols::oauth::refresh::{self, PresentedRefresh, RefreshGrantError};
use crate::testing::{START, id, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::grant::{GrantError, InactiveGrantReason};
use crate::tokens::scope::Scope;
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule};
use crate::tokens::token::testing::{TokenFixture, scope_list, uid};
use crate::tokens::token::{self, GrantId, IssueTokenError, TokenPermit};
use crate::users::user;

const ALL: &str = "openid offline_access email storage.read:/ storage.modify:/";

/// A realm with Alice's client `app`, the service `rucio`, and `fts`, which exchanges their tokens.
struct ExchangeFixture(TokenFixture);

impl std::ops::Deref for ExchangeFixture {
    type Target = TokenFixture;
    fn deref(&self) -> &TokenFixture {
        &self.0
    }
}

fn policy_for_any_client(rule: PolicyRule) -> ExchangePolicyFields {
    let description = String::new();
    ExchangePolicyFields {
        description,
        rule,
        origin: ClientSelector::Any,
        destination: ClientSelector::Any,
        scopes: Vec::new(),
    }
}

fn exchanging_client_fields() -> ClientPatch {
    let grants = ["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token", "client_credentials"];
    ClientPatch {
        grant_types: Some(grants.map(str::to_owned).to_vec()),
        up_scoping_enabled: Some(false),
        allow_introspection: Some(true),
        ..ClientPatch::default()
    }
}

impl ExchangeFixture {
    fn new() -> Self {
        let fixture = Self(TokenFixture::with_default_realm("openid offline_access email storage.read:/"));
        fixture.add_exchanging_client("fts");
        fixture.add_client("rucio", ALL, ClientPatch::default());
        fixture
    }

    fn with_permit_policy() -> Self {
        let fixture = Self::new();
        fixture.add_policy(&policy_for_any_client(PolicyRule::Permit));
        fixture
    }

    fn add_exchanging_client(&self, name: &str) {
        self.add_client(name, ALL, exchanging_client_fields());
    }

    fn add_policy(&self, fields: &ExchangePolicyFields) -> ExchangePolicyId {
        self.transact(|tx| policy::create(tx, &vo(), fields, &root())).unwrap().0
    }

    fn exchange_with(&self, client: &str, presented: &PresentedExchange<'_>) -> Result<ExchangeOutcome, ExchangeError> {
        let realm = self.realm();
        let client = self.authenticate_with_secret(client).unwrap();
        self.transact(|tx| redeem(tx, &realm, &self.keys, &client, presented))
    }

    fn exchange(&self, subject: &str, scopes: &str) -> Result<ExchangeOutcome, ExchangeError> {
        self.exchange_with("fts", &build_request(subject, Some(&scope_list(scopes))))
    }

    fn sign(&self, permit: &TokenPermit) -> String {
        let signer = self.signer();
        token::issue(permit, &signer, [8; 16], Some(self.revision())).unwrap().sign(&signer).unwrap()
    }

    fn refresh(&self, token: &str) -> Result<refresh::RefreshOutcome, RefreshGrantError> {
        let realm = self.realm();
        let client = self.authenticate_with_secret("fts").unwrap();
        let presented =
            PresentedRefresh { token, scopes: None, audience: &Audience::default(), expires_in: None, seed: &[3; 32] };
        self.transact(|tx| refresh::redeem(tx, &realm, &client, &presented, &root()))
    }
}

fn build_request<'a>(
    subject_token: &'a str,
    scopes: Option<&'a crate::tokens::scope::ScopeList>,
) -> PresentedExchange<'a> {
    static ANY: std::sync::OnceLock<Audience> = std::sync::OnceLock::new();
    PresentedExchange {
        subject_token,
        actor_token: None,
        scopes,
        wants_refresh_token: false,
        audience: ANY.get_or_init(Audience::default),
        expires_in: None,
        grant_id: GrantId([6; 16]),
        refresh_secret: &[5; 32],
    }
}

fn scope(text: &str) -> Scope {
    Scope::parse(text).unwrap()
}

#[test]
fn exchanged_token_has_the_same_user_and_the_service_as_actor() {
    let fixture = ExchangeFixture::with_permit_policy();
    let exchanged =
        fixture.exchange(&fixture.issue_access_token("openid email storage.read:/"), "storage.read:/data").unwrap();
    assert!(exchanged.refresh_token.is_none());
    let claims = fixture.claims(&exchanged.permit);
    assert_eq!(claims["sub"], uid(1).to_string());
    assert_eq!((&claims["client_id"], &claims["act"]), (&json!("fts"), &json!({"sub": "fts"})));
    assert_eq!(claims["scope"], "storage.read:/data");
    let observed = fixture.introspect("storage", &fixture.sign(&exchanged.permit));
    assert_eq!((&observed["active"], &observed["username"]), (&json!(true), &json!("alice")));
    assert_eq!(observed["act"], json!({"sub": "fts"}));
}

/// RFC 9068 access tokens include the authentication claims, and userinfo and introspection report what the token
/// contains.
#[test]
fn exchanged_token_keeps_the_authentication_level_and_never_raises_it() {
    let fixture = ExchangeFixture::with_permit_policy();
    let set_rfc9068 = |client: &str, rfc9068: bool| {
        let realm = fixture.realm();
        let patch = ClientPatch { rfc9068_access_tokens: Some(rfc9068), ..ClientPatch::default() };
        fixture.transact(|tx| client::update(tx, &realm, &id(client), &patch, &root())).unwrap();
    };
    let auth_claims = |claims: &Value| ["auth_time", "acr", "amr"].map(|name| claims[name].clone());
    let by_password = [
        json!(START.0 / 1000 - 5),
        json!("urn:oasis:names:tc:SAML:2.0:ac:classes:PasswordProtectedTransport"),
        json!(["pwd"]),
    ];
    set_rfc9068("fts", true);
    for (tells, expected) in [(true, by_password), (false, [Value::Null, Value::Null, Value::Null])] {
        set_rfc9068("app", tells);
        let subject = fixture.issue_access_token("openid");
        assert_eq!(auth_claims(&fixture.userinfo(&subject).unwrap()), expected);
        assert_eq!(auth_claims(&fixture.introspect("storage", &subject)), expected);
        let exchanged = fixture.exchange(&subject, "openid offline_access").unwrap();
        assert_eq!(auth_claims(&fixture.claims(&exchanged.permit)), expected);
        fixture.advance_seconds(3_600);
        let refreshed = fixture.refresh(exchanged.refresh_token.unwrap().reveal()).unwrap();
        assert_eq!(auth_claims(&fixture.claims(&refreshed.permit)), expected);
    }
}

#[test]
fn scopes_default_to_the_subject_tokens_without_offline_access() {
    let fixture = ExchangeFixture::with_permit_policy();
    let subject = fixture.issue_access_token("openid offline_access email storage.read:/a");
    let exchanged = fixture.exchange_with("fts", &build_request(&subject, None)).unwrap();
    assert_eq!(exchanged.permit.scopes().to_string(), "openid email storage.read:/a");
    assert!(exchanged.refresh_token.is_none());
}

#[test]
fn unauthorized_exchanges_are_rejected() {
    let fixture = ExchangeFixture::with_permit_policy();
    let subject = fixture.issue_access_token("openid storage.read:/a");
    let rejection_for = |client: &str, token: &str, scopes: &str| {
        fixture.exchange_with(client, &build_request(token, Some(&scope_list(scopes)))).unwrap_err()
    };
    let grant = client::GrantType::TokenExchange;
    assert_eq!(rejection_for("app", &subject, "openid"), IssueTokenError::GrantTypeNotAllowed(grant).into());
    assert_eq!(rejection_for("fts", &subject, "email"), ExchangeError::ScopeNotInSubjectToken(scope("email")));
    assert_eq!(
        rejection_for("fts", &subject, "storage.read:/b"),
        ExchangeError::ScopeNotInSubjectToken(scope("storage.read:/b"))
    );
    assert_eq!(rejection_for("fts", &subject, "scim:read"), ExchangeError::ScopeNotHeldByClient(scope("scim:read")));
    assert!(matches!(rejection_for("fts", "a.b.c", "openid"), ExchangeError::InvalidSubjectToken(_)));
    let id_token = fixture.issue_id_token(&fixture.permit("openid"));
    assert!(matches!(rejection_for("fts", &id_token, "openid"), ExchangeError::InvalidSubjectToken(_)));
    fixture.add_client("portal", ALL, ClientPatch { up_scoping_enabled: Some(true), ..exchanging_client_fields() });
    assert_eq!(
        rejection_for("portal", &subject, "storage.modify:/"),
        ExchangeError::ScopeNotHeldByOrigin(scope("storage.modify:/")),
        "an added scope must be allowed for the origin client"
    );
    let wider_exchange =
        fixture.exchange_with("portal", &build_request(&subject, Some(&scope_list("email storage.read:/b")))).unwrap();
    assert_eq!(wider_exchange.permit.scopes().to_string(), "email storage.read:/b");
    let own_token = fixture.issue_token("fts");
    assert_eq!(rejection_for("fts", &own_token, "offline_access"), ExchangeError::OwnRefreshToken);
    fixture.advance_seconds(4000);
    assert_eq!(
        rejection_for("fts", &subject, "openid"),
        ExchangeError::SubjectInactive(token::InactiveTokenReason::Expired)
    );
}

#[test]
fn a_revoked_token_is_not_exchanged() {
    let fixture = ExchangeFixture::with_permit_policy();
    let subject = fixture.issue_access_token("openid");
    let realm = fixture.realm();
    let app = fixture.authenticate_with_secret("app").unwrap();
    assert!(fixture.exchange(&subject, "openid").is_ok());
    let revoked = fixture.store.run(|tx| token::revoke(tx, &realm, &fixture.keys, &app, &subject, &root())).unwrap();
    assert_eq!(revoked, token::RevocationOutcome::Revoked);
    let rejection = fixture.exchange(&subject, "openid").unwrap_err();
    assert_eq!(rejection, ExchangeError::SubjectInactive(token::InactiveTokenReason::Revoked));
}

#[test]
fn refresh_token_outlives_the_subject_token_but_not_the_user() {
    let fixture = ExchangeFixture::with_permit_policy();
    let exchanged = fixture
        .exchange(&fixture.issue_access_token("openid storage.read:/"), "storage.read:/ offline_access")
        .unwrap();
    let first = exchanged.refresh_token.unwrap();
    fixture.advance_seconds(100_000);
    let second = fixture.refresh(first.reveal()).unwrap();
    let claims = fixture.claims(&second.permit);
    assert_eq!((&claims["sub"], &claims["act"]), (&json!(uid(1).to_string()), &json!({"sub": "fts"})));
    fixture.transact(|tx| user::suspend(tx, &vo(), uid(1), &root())).unwrap();
    assert!(matches!(fixture.refresh(second.token.reveal()), Err(RefreshGrantError::Grant(GrantError::Inactive(_)))));
}

/// There may be hundreds of refresh tokens, so users see the service instead.
#[test]
fn users_see_and_revoke_services_that_exchanged_their_tokens() {
    let fixture = ExchangeFixture::with_permit_policy();
    let subject = fixture.issue_access_token("openid email storage.read:/");
    let scopes = scope_list("storage.read:/a offline_access");
    let exchange = |n| {
        let presented = PresentedExchange { grant_id: GrantId([n; 16]), ..build_request(&subject, Some(&scopes)) };
        fixture.exchange_with("fts", &presented).unwrap().refresh_token.unwrap()
    };
    let list_access = || {
        let clients = fixture
            .store
            .with_view(|view| crate::tokens::consent::list_client_access(view, &vo(), uid(1)))
            .unwrap()
            .clients;
        clients.iter().map(|entry| format!("{}: {}", entry.client.key.1, entry.scopes)).collect::<Vec<_>>()
    };
    let tokens = [exchange(1), exchange(2)];
    assert_eq!(list_access(), ["fts: offline_access storage.read:/"]);
    let revoke_consent =
        |client| fixture.transact(|tx| crate::tokens::consent::revoke(tx, &vo(), uid(1), &id(client), &root()));
    assert_eq!(revoke_consent("fts"), Ok(()));
    assert_eq!(list_access(), Vec::<String>::new());
    for token in tokens {
        let rejection = fixture.refresh(token.reveal()).unwrap_err();
        assert_eq!(rejection, RefreshGrantError::Grant(GrantError::Inactive(InactiveGrantReason::ConsentRevoked)));
    }
    // Without a refresh token nothing is recorded, but revocation still works.
    let short_lived_token = fixture.sign(&fixture.exchange(&subject, "storage.read:/a").unwrap().permit);
    assert!(fixture.is_active(&short_lived_token));
    assert_eq!(revoke_consent("fts"), Err(crate::tokens::consent::AccessNotFoundError));
    assert!(!fixture.is_active(&short_lived_token));
}

#[test]
fn exchanged_refresh_tokens_are_exempt_from_the_family_limit() {
    let fixture = ExchangeFixture::with_permit_policy();
    let subject = fixture.issue_access_token("openid storage.read:/");
    let scopes = scope_list("storage.read:/ offline_access");
    let tokens = (0..=refresh::MAX_FAMILIES_PER_CLIENT).map(|n| {
        let grant = GrantId(u128::try_from(n).unwrap().to_be_bytes());
        let presented = PresentedExchange { grant_id: grant, ..build_request(&subject, Some(&scopes)) };
        fixture.exchange_with("fts", &presented).unwrap().refresh_token.unwrap()
    });
    let tokens: Vec<_> = tokens.collect();
    assert!(fixture.refresh(tokens[0].reveal()).is_ok(), "each exchange has its own valid refresh token");
}

#[test]
fn service_can_exchange_another_services_token() {
    let fixture = ExchangeFixture::with_permit_policy();
    let subject = fixture.issue_token("rucio");
    let exchanged = fixture.exchange(&subject, "storage.read:/a offline_access").unwrap();
    let claims = fixture.claims(&exchanged.permit);
    assert_eq!((&claims["sub"], &claims["client_id"]), (&json!("rucio"), &json!("fts")));
    let access = fixture.sign(&exchanged.permit);
    assert_eq!(fixture.introspect("storage", &access)["sub"], "rucio");
    let refresh = exchanged.refresh_token.unwrap();
    let observed = fixture.introspect("fts", refresh.reveal());
    assert_eq!(
        (&observed["active"], &observed["sub"], &observed["username"]),
        (&json!(true), &json!("rucio"), &Value::Null)
    );
    let next = fixture.refresh(refresh.reveal()).unwrap();
    assert_eq!(fixture.claims(&next.permit)["sub"], "rucio");
    fixture.transact(|tx| client::set_active(tx, &vo(), &id("rucio"), false, &root())).unwrap();
    assert_eq!(fixture.introspect("storage", &access)["active"], false);
    assert!(matches!(fixture.refresh(next.token.reveal()), Err(RefreshGrantError::Grant(GrantError::Inactive(_)))));
}

#[test]
fn actor_chain_is_reported_and_limited() {
    let fixture = ExchangeFixture::with_permit_policy();
    let mut subject = fixture.issue_access_token("openid");
    for n in 0..token::MAX_ACTORS {
        let name = format!("s{n}");
        fixture.add_exchanging_client(&name);
        let exchanged = fixture.exchange_with(&name, &build_request(&subject, Some(&scope_list("openid")))).unwrap();
        subject = fixture.sign(&exchanged.permit);
    }
    assert_eq!(
        fixture.introspect("storage", &subject)["act"],
        json!({"sub": "s3", "act": {"sub": "s2", "act": {"sub": "s1", "act": {"sub": "s0"}}}})
    );
    assert_eq!(fixture.exchange(&subject, "openid").unwrap_err(), ExchangeError::TooManyActors);
}

#[test]
fn actor_token_identifies_the_actor() {
    let fixture = ExchangeFixture::with_permit_policy();
    let subject = fixture.issue_access_token("openid");
    let exchange_as = |actor: &str| {
        let presented = PresentedExchange { actor_token: Some(actor), ..build_request(&subject, None) };
        fixture.exchange_with("fts", &presented)
    };
    let exchanged = exchange_as(&fixture.issue_token("fts")).unwrap();
    assert_eq!(fixture.claims(&exchanged.permit)["act"], json!({"sub": "fts"}));
    assert_eq!(exchange_as(&fixture.issue_token("rucio")).unwrap_err(), ExchangeError::ActorClientMismatch);
    assert!(matches!(exchange_as("x").unwrap_err(), ExchangeError::InvalidActorToken(_)));
    let exchanged_token = fixture.sign(&exchanged.permit);
    assert_eq!(exchange_as(&exchanged_token).unwrap_err(), ExchangeError::ActorIsSubject);
}

#[test]
fn most_specific_policy_decides_and_deny_wins_ties() {
    let fixture = ExchangeFixture::new();
    let subject = fixture.issue_access_token("openid storage.read:/a");
    let try_exchange = || fixture.exchange(&subject, "storage.read:/a").map(|_| ());
    let select_client = |name: &str| ClientSelector::ById(ClientId::parse(name).unwrap());
    assert_eq!(try_exchange(), Err(ExchangeError::NoPolicy));
    fixture.add_policy(&policy_for_any_client(PolicyRule::Permit));
    assert_eq!(try_exchange(), Ok(()));
    let denies = fixture.add_policy(&policy_for_any_client(PolicyRule::Deny));
    assert_eq!(try_exchange(), Err(ExchangeError::Denied(denies)));
    fixture.add_policy(&ExchangePolicyFields {
        destination: ClientSelector::ByScope(scope("storage.read:/x")),
        ..policy_for_any_client(PolicyRule::Permit)
    });
    assert_eq!(try_exchange(), Ok(()));
    let closest = ExchangePolicyFields {
        origin: select_client("app"),
        destination: select_client("fts"),
        ..policy_for_any_client(PolicyRule::Permit)
    };
    let rule = |rule, matching, scope: &str| ScopeRule { rule, matching, scope: scope.into() };
    let permits = rule(PolicyRule::Permit, MatchingPolicy::Path, "storage.read:/");
    let scopes = vec![permits.clone(), rule(PolicyRule::Deny, MatchingPolicy::Equal, "storage.read:/a")];
    let scoped_policy = fixture.add_policy(&ExchangePolicyFields { scopes, ..closest.clone() });
    assert_eq!(try_exchange(), Err(ExchangeError::ScopeDeniedByPolicy(scope("storage.read:/a"))));
    fixture.transact(|tx| policy::delete(tx, &vo(), scoped_policy, &root())).unwrap();
    fixture.add_policy(&ExchangePolicyFields { scopes: vec![permits], ..closest });
    assert_eq!(try_exchange(), Ok(()));
    assert_eq!(fixture.exchange(&subject, "openid").unwrap_err(), ExchangeError::ScopeDeniedByPolicy(scope("openid")));
}

/// The `claims` parameter requests single-claim scopes, which a service may also request directly.
#[test]
fn rule_for_a_scope_applies_to_its_single_claim_scopes() {
    let fixture = ExchangeFixture::new();
    let subject = fixture.issue_access_token("openid email");
    let rule = |rule, matching, scope: &str| ScopeRule { rule, matching, scope: scope.into() };
    let scopes = vec![
        rule(PolicyRule::Permit, MatchingPolicy::Regexp, ".*"),
        rule(PolicyRule::Deny, MatchingPolicy::Equal, "email"),
    ];
    let denies = fixture.add_policy(&ExchangePolicyFields { scopes, ..policy_for_any_client(PolicyRule::Permit) });
    let try_exchange =
        || fixture.exchange(&subject, "openid claim:email").map(|exchanged| exchanged.permit.scopes().to_string());
    assert_eq!(try_exchange(), Err(ExchangeError::ScopeDeniedByPolicy(scope("claim:email"))));
    fixture.transact(|tx| policy::delete(tx, &vo(), denies, &root())).unwrap();
    let scopes = ["openid", "email"].map(|scope| rule(PolicyRule::Permit, MatchingPolicy::Equal, scope)).to_vec();
    fixture.add_policy(&ExchangePolicyFields { scopes, ..policy_for_any_client(PolicyRule::Permit) });
    assert_eq!(try_exchange(), Ok("openid claim:email".to_owned()));
}

#[test]
fn invalid_policy_is_rejected() {
    let fixture = ExchangeFixture::with_permit_policy();
    let rejection_for =
        |fields: &ExchangePolicyFields| fixture.transact(|tx| policy::create(tx, &vo(), fields, &root())).unwrap_err();
    let unknown_client = ClientSelector::ById(id("unknown"));
    let error_message = |fields: ExchangePolicyFields| rejection_for(&fields).to_string();
    assert_eq!(
        error_message(ExchangePolicyFields { origin: unknown_client, ..policy_for_any_client(PolicyRule::Deny) }),
        "no such client: unknown"
    );
    assert_eq!(error_message(policy_for_any_client(PolicyRule::Permit)), "exchange policy 1 is equivalent to this one");
    let permit_rule =
        |scope: &str| ScopeRule { rule: PolicyRule::Permit, matching: MatchingPolicy::Regexp, scope: scope.into() };
    let invalid_policy = ExchangePolicyFields {
        scopes: vec![permit_rule("a"), permit_rule("(")],
        ..policy_for_any_client(PolicyRule::Permit)
    };
    assert_eq!(
        error_message(invalid_policy),
        "scope 2: invalid regular expression (look-around and backreferences are not supported)"
    );
    let denies = ExchangePolicyFields { scopes: vec![permit_rule("a")], ..policy_for_any_client(PolicyRule::Deny) };
    assert!(error_message(denies).starts_with("a policy that denies has no rules"));
    assert_ne!(fixture.revision(), Revision(0));
}

/// The result of `explain` for a scope equals the result of an exchange that requests only that scope.
#[test]
fn explanation_matches_the_actual_exchange() {
    let fixture = ExchangeFixture::new();
    let explain_scopes = |scopes: &str| {
        let realm = fixture.realm();
        let scopes = scope_list(scopes);
        fixture.store.with_view(|view| {
            let load_client =
                |name| Ok::<_, raft_store_core::AbortError>(client::get(view, &vo(), &id(name))?.unwrap());
            explain(view, &realm, &load_client("app")?, &load_client("fts")?, &scopes)
        })
    };
    assert_eq!(explain_scopes("openid").unwrap(), Err(ExchangeError::NoPolicy));
    let rule =
        ScopeRule { rule: PolicyRule::Permit, matching: MatchingPolicy::Path, scope: "storage.read:/data".into() };
    fixture.add_policy(&ExchangePolicyFields { scopes: vec![rule], ..policy_for_any_client(PolicyRule::Permit) });
    let subject = fixture.issue_access_token("openid offline_access email storage.read:/");
    for scope in ["storage.read:/data/a", "storage.read:/b", "profile", "storage.read:a"] {
        let reported = explain_scopes(scope).unwrap().unwrap().remove(0).1;
        assert_eq!(reported.as_ref(), fixture.exchange(&subject, scope).as_ref().err(), "{scope}");
        assert_eq!(reported.is_none(), scope == "storage.read:/data/a");
    }
}
