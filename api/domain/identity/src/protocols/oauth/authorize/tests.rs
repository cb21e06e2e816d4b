//! Tests for the evaluation of authorization requests.

use proptest::prelude::*;

use super::testing::{ANNA, BEN, FlowFixture, WEB_QUERY, challenge, parse_query, public_client_query, query_parameter};
use super::*;
use crate::authentication::session::testing::set_active;
use crate::clients::client::ClientPatch;
use crate::testing::{START, root, vo};
use crate::tokens::consent::ConsentDuration;
use crate::tokens::keys::IdTokenSigner;
use crate::tokens::scope_policy::{self, MatchingPolicy, PolicyFields, PolicyRule, UserSelector};
use crate::tokens::token::{self, IdTokenRequest};

const ALL: &str = "openid profile offline_access";

/// Returns the query with `changes` replacing the parameters of the same name. An empty value removes a parameter.
fn override_parameters(query: &str, changes: &str) -> String {
    let changes = parse_query(changes);
    let unchanged =
        parse_query(query).into_iter().filter(|(name, _)| changes.iter().all(|(changed, _)| changed != name));
    let pairs = unchanged.chain(changes.iter().filter(|(_, value)| !value.is_empty()).cloned());
    url::form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish()
}

#[test]
fn errors_are_shown_to_the_user_until_the_client_is_validated() {
    let flow = FlowFixture::new();
    for (change, reason) in [
        ("client_id=", "client_id is missing"),
        ("client_id=unknown", "client_id is unknown"),
        ("client_id=a%20b", "client_id is unknown"),
        ("redirect_uri=https://evil.example/", "redirect_uri is not registered for this client"),
        ("client_id=unknown&response_type=token", "client_id is unknown"),
        ("redirect_uri=https://evil.example/&scope=%22", "redirect_uri is not registered for this client"),
    ] {
        assert_eq!(flow.outcome(&override_parameters(WEB_QUERY, change)), format!("page: {reason}"), "{change}");
    }
    assert_eq!(flow.outcome(&format!("{WEB_QUERY}&client_id=web")), "page: client_id is repeated");
    assert_eq!(flow.outcome(&format!("{WEB_QUERY}&redirect_uri=x")), "page: redirect_uri is repeated");
    assert_eq!(flow.outcome("response_type=code&client_id=web&redirect_uri="), "page: redirect_uri is missing");
    flow.fixture.disable_client("web");
    assert_eq!(flow.outcome(WEB_QUERY), "page: the client is suspended");
}

/// RFC 6749 §4.1.2.1.
#[test]
fn other_errors_are_redirected_to_the_client() {
    let flow = FlowFixture::new();
    let long = "x".repeat(10 * 1024);
    let scopes: Vec<_> = (0..10_000).map(|n| format!("a{n}")).collect();
    let deep = format!(r#"{{"id_token":{{"a":{}1{}}}}}"#, "[".repeat(200), "]".repeat(200));
    let with_value = |name: &str, value: &str| {
        override_parameters(
            WEB_QUERY,
            &url::form_urlencoded::Serializer::new(String::new()).append_pair(name, value).finish(),
        )
    };
    for (name, value, error) in [
        ("response_type", "", "invalid_request"),
        ("response_type", "token", "unsupported_response_type"),
        ("response_type", "id_token", "unsupported_response_type"),
        ("response_type", "code id_token", "unsupported_response_type"),
        ("response_type", "CODE", "unsupported_response_type"),
        ("response_mode", "fragment", "invalid_request"),
        ("response_mode", "form_post.jwt", "invalid_request"),
        ("scope", "nonsense", "invalid_scope"),
        ("scope", "openid \"", "invalid_scope"),
        ("scope", "openid\\", "invalid_scope"),
        ("scope", "openid\tprofile", "invalid_scope"),
        ("scope", "e\u{301}", "invalid_scope"),
        ("scope", &scopes.join(" "), "invalid_scope"),
        ("scope", &"x".repeat(64 * 1024), "invalid_scope"),
        ("scope", "storage.read:/a/../b", "invalid_scope"),
        ("scope", "storage.read:/%2e%2e", "invalid_scope"),
        ("scope", "storage.read:", "invalid_scope"),
        ("scope", "storage.read:a", "invalid_scope"),
        ("state", &long, "invalid_request"),
        ("nonce", &long, "invalid_request"),
        ("claims", &deep, "invalid_request"),
        ("claims", &"x".repeat(1 << 20), "invalid_request"),
        ("claims", "[]", "invalid_request"),
        ("max_age", "-1", "invalid_request"),
        ("max_age", "1e9", "invalid_request"),
        ("max_age", "abc", "invalid_request"),
        ("max_age", "99999999999", "invalid_request"),
        ("prompt", "none login", "invalid_request"),
        ("prompt", "create", "invalid_request"),
        ("display", "x", "invalid_request"),
        ("request", "eyJhbGciOiJub25lIn0.e30.", "request_not_supported"),
        ("request", "x", "request_not_supported"),
        ("request_uri", "http://169.254.169.254/", "request_uri_not_supported"),
        ("registration", "{}", "registration_not_supported"),
        ("resource", "https://a#b", "invalid_target"),
        ("resource", "a", "invalid_target"),
        ("audience", "a\u{1}", "invalid_request"),
        ("code_challenge_method", "S256", "invalid_request"),
        ("code_challenge", &challenge(), "invalid_request"),
        ("id_token_hint", &"x".repeat(token::MAX_ID_TOKEN_BYTES + 1), "invalid_request"),
    ] {
        let query = with_value(name, value);
        assert_eq!(flow.outcome(&query), error, "{name}={value:.60}");
        assert!(flow.evaluate(&query).url().is_some(), "{name}");
    }
    for ignored in [("ui_locales", "x".repeat(4096)), ("unknown", "x".into()), ("acr_values", "x".into())] {
        assert_eq!(flow.outcome(&with_value(ignored.0, &ignored.1)), "consent", "{}", ignored.0);
    }
    for repeated in ["scope=a", "state=a", "nonce=a", "unknown=a&unknown=b", "response_type=code"] {
        assert_eq!(flow.outcome(&format!("{WEB_QUERY}&{repeated}")), "invalid_request", "{repeated}");
    }
    assert_eq!(
        flow.outcome(&format!("{WEB_QUERY}&resource=https://a&resource=https://b&audience=&audience=")),
        "consent"
    );
}

impl AuthorizeDecision {
    fn url(&self) -> Option<&RedirectUrl> {
        match self {
            Self::RedirectError { url, .. } => Some(url),
            _ => None,
        }
    }
}

#[test]
fn public_clients_must_use_pkce_with_s256() {
    let flow = FlowFixture::new();
    let app = public_client_query("app", "https://app.example/cb");
    assert_eq!(flow.outcome(&app), "consent");
    for change in [
        "code_challenge=&code_challenge_method=".to_owned(),
        "code_challenge_method=plain".to_owned(),
        "code_challenge_method=".to_owned(),
        "code_challenge_method=s256".to_owned(),
        format!("code_challenge={}", "a".repeat(42)),
        format!("code_challenge={}", "a".repeat(129)),
        format!("code_challenge={}%3D", "a".repeat(43)),
        format!("code_challenge={}%2B", "a".repeat(43)),
    ] {
        assert_eq!(flow.outcome(&override_parameters(&app, &change)), "invalid_request", "{change}");
    }
    assert_eq!(flow.outcome(WEB_QUERY), "consent", "PKCE is optional for a confidential client");
    for method in ["S256", "plain"] {
        flow.patch_client("web", &ClientPatch { code_challenge_method: Some(method.into()), ..ClientPatch::default() });
        assert_eq!(flow.outcome(WEB_QUERY), "invalid_request", "PKCE is required if the client is configured for it");
    }
}

#[test]
fn client_needs_the_authorization_code_grant_type() {
    let flow = FlowFixture::new();
    let grants = Some(vec!["client_credentials".to_owned()]);
    flow.patch_client("web", &ClientPatch { grant_types: grants, ..ClientPatch::default() });
    assert_eq!(flow.outcome(WEB_QUERY), "unauthorized_client");
    let types = Some(vec!["token".to_owned()]);
    flow.patch_client("other", &ClientPatch { response_types: types, ..ClientPatch::default() });
    assert_eq!(flow.outcome(&override_parameters(WEB_QUERY, "client_id=other")), "unauthorized_client");
}

#[test]
fn prompt_none_shows_no_page() {
    let flow = FlowFixture::new();
    let silent = format!("{WEB_QUERY}&prompt=none");
    assert_eq!(flow.outcome(&silent), "consent_required");
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    assert_eq!(flow.outcome(&silent), "grant");
    assert_eq!(flow.outcome(&format!("{silent}&max_age=0&state2=")), "grant", "the user has just signed in");
    flow.fixture.advance_seconds(1);
    assert_eq!(flow.outcome(&format!("{silent}&max_age=0")), "login_required");
    set_active(&flow.fixture, ANNA, false);
    assert_eq!(flow.outcome(&silent), "login_required");
    assert_eq!(flow.outcome(WEB_QUERY), "login");
}

#[test]
fn only_a_login_after_the_request_satisfies_it() {
    let flow = FlowFixture::new();
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    flow.fixture.advance_seconds(100);
    let is_granted_after_login = |query: &str, login_offset_seconds: u64| {
        matches!(
            flow.evaluate_after_login(query, Some(START.0 + login_offset_seconds * 1000)),
            AuthorizeDecision::Grant(_)
        )
    };
    for prompt in ["prompt=login", "prompt=select_account", "max_age=99", "max_age=0"] {
        let query = format!("{WEB_QUERY}&{prompt}");
        assert_eq!(flow.outcome(&query), "login", "{prompt}");
        assert!(!is_granted_after_login(&query, 1) && is_granted_after_login(&query, 0), "{prompt}");
    }
    for enough in ["max_age=100", "max_age=4294967295"] {
        assert_eq!(flow.outcome(&format!("{WEB_QUERY}&{enough}")), "grant", "{enough}");
    }
    flow.patch_client("web", &ClientPatch { default_max_age: Some(50), ..ClientPatch::default() });
    assert_eq!(flow.outcome(WEB_QUERY), "login", "the client's default_max_age applies");
    assert_eq!(flow.outcome(&format!("{WEB_QUERY}&max_age=100")), "grant", "max_age overrides default_max_age");
}

#[test]
fn request_for_one_user_is_not_granted_to_another() {
    let flow = FlowFixture::new();
    flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::UntilRevoked))).unwrap();
    let redeemed = flow.redeem(&flow.issue_code(WEB_QUERY)).unwrap();
    let access = flow.issue_access_token(&redeemed.permit);
    let signer = flow
        .fixture
        .store
        .with_view(|view| flow.fixture.keys.signer(view, &vo(), flow.fixture.realm().row.access_token_alg()?));
    let prompt = IdTokenRequest { nonce: None, auth_time_requested: false, access_token: &access };
    let hint =
        token::issue_id_token(&redeemed.permit, &prompt, &IdTokenSigner::from_key(signer.unwrap().unwrap()), [1; 16])
            .unwrap();
    let hinted = format!("{WEB_QUERY}&prompt=none&id_token_hint={hint}");
    let query_with_sub = |user_id| {
        format!("{WEB_QUERY}&claims=%7B%22id_token%22%3A%7B%22sub%22%3A%7B%22value%22%3A%22{user_id}%22%7D%7D%7D")
    };
    assert_eq!((flow.outcome(&hinted), flow.outcome(&query_with_sub(ANNA))), ("grant".into(), "grant".into()));
    assert_eq!(flow.outcome(&query_with_sub(BEN)), "login");
    assert_eq!(
        flow.outcome(&format!("{WEB_QUERY}&prompt=none&id_token_hint={access}")),
        "login_required",
        "not an ID token"
    );
    assert_eq!(flow.outcome(&format!("{WEB_QUERY}&id_token_hint=x")), "grant", "an invalid hint is ignored");
    flow.sign_in(BEN);
    assert_eq!(flow.outcome(&hinted), "login_required");
    // If the user signed in with another account for this request, prompting again won't help, so the client gets an
    // error.
    assert_eq!(flow.outcome(&query_with_sub(ANNA)), "login");
    let evaluate_for_anna = |login_ms: u64| flow.evaluate_after_login(&query_with_sub(ANNA), Some(login_ms));
    assert!(matches!(evaluate_for_anna(START.0 + 1), AuthorizeDecision::Login(_)), "signed in before the request");
    let reported = evaluate_for_anna(START.0);
    assert!(
        matches!(reported, AuthorizeDecision::RedirectError { error: AuthorizeError::DifferentUser, .. }),
        "{reported:?}"
    );
    assert_eq!(query_parameter(reported.url().unwrap(), "error").as_deref(), Some("login_required"));
    assert!(
        matches!(flow.evaluate_after_login(WEB_QUERY, Some(START.0)), AuthorizeDecision::Consent(_)),
        "a request for any user continues"
    );
}

/// Scopes that a policy denies are left out before the user is asked for consent, and are not issued later either.
#[test]
fn scopes_are_filtered_before_consent_and_at_each_issuance() {
    let flow = FlowFixture::new();
    let code = flow.issue_code(WEB_QUERY);
    let token = flow.issue_refresh_token("web");
    let fields = PolicyFields {
        description: String::new(),
        rule: PolicyRule::Deny,
        matching: MatchingPolicy::Equal,
        selector: UserSelector::AllUsers,
        attribute: None,
        block_parents: false,
        scopes: Some(vec!["profile".into()]),
    };
    flow.fixture.transact(|tx| scope_policy::create(tx, &vo(), &fields, &root())).unwrap();
    let AuthorizeDecision::Consent(prompt) = flow.evaluate(WEB_QUERY) else { panic!("expected a consent prompt") };
    assert_eq!(prompt.scopes.to_string(), "openid offline_access");
    assert_eq!(flow.redeem(&code).unwrap().permit.scopes().to_string(), "openid offline_access");
    let refreshed = flow.refresh_with("web", &token, None, &[]).unwrap();
    assert_eq!(refreshed.permit.scopes().to_string(), "openid offline_access");
    assert_eq!(
        flow.outcome(&override_parameters(WEB_QUERY, "scope=profile")),
        "invalid_scope",
        "no requested scope is allowed"
    );
}

#[test]
fn scopes_that_differ_from_the_consent_page_are_not_granted() {
    let flow = FlowFixture::new();
    let before = flow.fixture.revision();
    for displayed in ["openid", "openid profile email offline_access", "", "profile openid offline_access"] {
        let second_decision = flow.approve(WEB_QUERY, Some((displayed, ConsentDuration::UntilRevoked))).unwrap_err();
        assert!(
            matches!(&*second_decision, AuthorizeDecision::Consent(prompt) if prompt.scopes.to_string() == ALL),
            "{displayed}"
        );
    }
    assert_eq!(flow.fixture.revision(), before);
    assert!(flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::Once))).is_ok());
}

#[test]
fn responses_contain_state_and_issuer() {
    let flow = FlowFixture::new();
    let state = "%00%22%3E%3Cscript%3E%20%26%3D%25%0D%0A";
    let query = override_parameters(WEB_QUERY, &format!("state={state}"));
    let url = flow.approve(&query, Some((ALL, ConsentDuration::Once))).unwrap();
    assert!(url.as_str().starts_with("https://rp.example/cb?code="));
    assert!(url.as_str().ends_with(&format!("&state={state}&iss=https%3A%2F%2Fvo.example.org%2F")), "{}", url.as_str());
    assert!(!format!("{url:?}").contains("code"));
    let url = flow.approve(&override_parameters(WEB_QUERY, "state="), Some((ALL, ConsentDuration::Once))).unwrap();
    assert_eq!((query_parameter(&url, "state"), query_parameter(&url, "iss").is_some()), (None, true));

    let request = flow.parse_request(&query);
    let denied = flow.fixture.store.with_view(|view| deny(view, &flow.fixture.realm(), &request)).unwrap();
    let url = denied.url().unwrap();
    assert_eq!(query_parameter(url, "error").as_deref(), Some("access_denied"));
    assert!(
        query_parameter(url, "state").is_some()
            && query_parameter(url, "iss").is_some()
            && query_parameter(url, "code").is_none()
    );
}

#[test]
fn redirect_uri_defaults_to_the_only_registered_one() {
    let flow = FlowFixture::new();
    let bare = override_parameters(WEB_QUERY, "redirect_uri=");
    let bare = bare.replace("redirect_uri=&", "");
    let code = flow.issue_code(&bare);
    assert!(flow.redeem_with("web", &code, |presented| presented.redirect_uri = None).is_ok());
    assert!(flow.redeem(&flow.issue_code(&bare)).is_ok(), "redirect_uri may be sent even if the request omitted it");
    let two_uris = Some(vec!["https://rp.example/cb".to_owned(), "https://rp.example/2".to_owned()]);
    flow.patch_client("web", &ClientPatch { redirect_uris: two_uris, ..ClientPatch::default() });
    assert_eq!(flow.outcome(&bare), "page: redirect_uri is missing");
}

#[test]
fn a_loopback_client_chooses_its_port() {
    let flow = FlowFixture::new();
    for port in [":1", ":4711", ""] {
        assert_eq!(
            flow.outcome(&public_client_query("native", &format!("http://127.0.0.1{port}/cb"))),
            "consent",
            "{port}"
        );
    }
    assert!(flow.outcome(&public_client_query("native", "http://localhost/cb")).starts_with("page"));
}

#[test]
fn request_round_trips_through_its_encoding() {
    let flow = FlowFixture::new();
    let request =
        flow.parse_request(&format!("{WEB_QUERY}&max_age=5&prompt=login%20consent&login_hint=anna&resource=https://a"));
    let decoded_request = AuthorizationRequest::from_bytes(&request.to_bytes()).unwrap();
    assert_eq!(decoded_request, request);
    assert_eq!(
        (decoded_request.client_id(), decoded_request.state(), decoded_request.login_hint()),
        ("web", Some("s1"), Some("anna"))
    );
    assert_eq!(AuthorizationRequest::from_bytes(b"\xff"), None);
    let large = format!("{WEB_QUERY}&nonce={}", "n".repeat(2000)).replace("nonce=n1&", "").replace("&nonce=n1", "");
    let large = override_parameters(&large, &format!("state={}", "s".repeat(2000)));
    assert_eq!(flow.outcome(&large), "consent");
    let wide: Vec<_> = (0..30).map(|n| format!("resource=https://{}{n}", "r".repeat(50))).collect();
    assert_eq!(
        flow.outcome(&format!("{large}&{}", wide.join("&"))),
        "invalid_request",
        "the request is too large for a URL"
    );
}

proptest! {
    #[test]
    fn any_parameters_parse_or_are_rejected(
        all in prop::collection::vec((
            "(client_id|redirect_uri|response_type|scope|state|nonce|prompt|max_age|claims|code_challenge|request|x)",
            any::<String>(),
        ), 0..12),
    ) {
        if let Ok(parsed) = AuthorizationRequest::parse(&all) {
            prop_assert!(parsed.request.to_bytes().len() <= MAX_REQUEST_BYTES);
        }
    }
}

#[test]
fn no_code_is_stored_unless_the_request_is_granted() {
    let flow = FlowFixture::new();
    let before = flow.fixture.revision();
    assert!(matches!(*flow.approve(WEB_QUERY, None).unwrap_err(), AuthorizeDecision::Consent(_)));
    set_active(&flow.fixture, ANNA, false);
    let suspended = flow.fixture.revision();
    assert!(before < suspended);
    assert!(matches!(
        *flow.approve(WEB_QUERY, Some((ALL, ConsentDuration::Once))).unwrap_err(),
        AuthorizeDecision::Login(_)
    ));
    assert_eq!(flow.fixture.revision(), suspended);
}

/// A claim is released without the rest of its scope and is shown on the consent page. A claim that the client may not
/// have is omitted.
#[test]
fn requested_claim_needs_consent_like_a_scope() {
    let flow = FlowFixture::new();
    let claims = "claims=%7B%22userinfo%22%3A%7B%22email%22%3Anull%2C%22phone_number%22%3Anull%7D%7D";
    let AuthorizeDecision::Consent(prompt) = flow.evaluate(&format!("{WEB_QUERY}&{claims}")) else {
        panic!("no consent prompt")
    };
    assert_eq!(prompt.scopes.to_string(), "openid profile offline_access claim:email");
    // A user who consented to the whole scope is not asked again for a part of it.
    let extended_query = WEB_QUERY.replace("profile", "profile%20email");
    flow.approve(&extended_query, Some(("openid profile email offline_access", ConsentDuration::UntilRevoked)))
        .unwrap();
    assert!(matches!(flow.evaluate(&format!("{WEB_QUERY}&{claims}")), AuthorizeDecision::Grant(_)));
}

#[test]
fn the_id_token_has_the_claims_that_were_requested_for_it() {
    for (requested, scopes, expected) in [
        (
            r#"{"id_token":{"updated_at":null},"userinfo":{"preferred_username":null}}"#,
            "openid offline_access claim:updated_at claim:preferred_username",
            [true, false],
        ),
        (
            r#"{"id_token":{"preferred_username":null},"userinfo":{"preferred_username":null,"updated_at":null}}"#,
            "openid offline_access claim:preferred_username claim:updated_at",
            [false, true],
        ),
    ] {
        let flow = FlowFixture::new();
        let claims: String = url::form_urlencoded::byte_serialize(requested.as_bytes()).collect();
        let request = format!("{}&claims={claims}", WEB_QUERY.replace("profile", "openid"));
        let redirect = flow.approve(&request, Some((scopes, ConsentDuration::Once))).unwrap();
        let permit = flow.redeem(&super::testing::query_parameter(&redirect, "code").unwrap()).unwrap().permit;
        let realm = flow.fixture.realm();
        let client = flow.authenticate_client("web");
        let signer =
            flow.fixture.store.with_view(|view| flow.fixture.keys.id_token_signer(view, &realm.row, client.stored()));
        let prompt = IdTokenRequest { nonce: None, auth_time_requested: false, access_token: "a" };
        let token = super::testing::decode_claims(
            &token::issue_id_token(&permit, &prompt, &signer.unwrap().unwrap(), [0; 16]).unwrap(),
        );
        assert_eq!(
            ["updated_at", "preferred_username"].map(|claim| token.get(claim).is_some()),
            expected,
            "{requested}"
        );
    }
}
