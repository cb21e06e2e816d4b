use super::*;
use crate::RecordKey as _;
use crate::authentication::session::testing::set_active;
use crate::authentication::signin::testing::{ANNA, HOME_IP, caller_from, correct_password_hash, setup};
use crate::authentication::signin::{CertificateSignInError, PasswordProof, PasswordSignInError};
use crate::clients::client::ClientPatch;
use crate::protocols::voms::Fqan;
use crate::testing::{TestRealm, root, vo};
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule, UserSelector};
use crate::tokens::token::IssueTokenError;
use crate::tokens::token::testing::{TokenFixture, gid, scope_list, uid};
use crate::users::access_blocker::AccessBlocker;
use crate::users::user::{self, CertificateIdentity, NewCertificate, Provenance};

const PEM: &str = include_str!("../../../../testdata/user.pem");
const SCOPES: &str = "openid profile offline_access storage.read:/";
const CORRECT: &PasswordProof = &PasswordProof { verified: true, rehash: None };
const WRONG: &PasswordProof = &PasswordProof { verified: false, rehash: None };

fn add_client(fixture: &TestRealm, id: &str, grants: &[&str]) {
    let grant_types = Some(grants.iter().map(|grant| (*grant).to_owned()).collect());
    fixture.add_client(id, SCOPES, ClientPatch { grant_types, ..ClientPatch::default() });
}

fn build_request<'a>(
    scopes: Option<&'a ScopeList>,
    audience: &'a Audience,
    expires_in: Option<u32>,
) -> DirectGrantRequest<'a> {
    DirectGrantRequest { scopes, audience, expires_in, grant_id: GrantId([3; 16]), refresh_secret: &[4; 32] }
}

fn redeem_with_password(
    fixture: &TestRealm,
    client: &str,
    proof: &PasswordProof,
    scope: &str,
) -> Result<RedeemedGrant, PasswordGrantError> {
    let realm = fixture.realm();
    let client = fixture.authenticate_with_secret(client).unwrap();
    let attempt =
        fixture.transact(|tx| begin_password_attempt(tx, &realm, &client, "anna", &caller_from(HOME_IP))).unwrap();
    assert_eq!(attempt.hash(), correct_password_hash());
    let scopes = ScopeList::parse(scope).unwrap();
    let audience = Audience::default();
    let presented =
        PresentedPassword { attempt: &attempt, proof, request: build_request(Some(&scopes), &audience, None) };
    fixture.transact(|tx| redeem_password(tx, &realm, &client, &presented))
}

#[test]
fn password_yields_tokens_for_a_client_with_the_grant_type() {
    let fixture = setup();
    add_client(&fixture, "cli", &["password", "refresh_token"]);
    add_client(&fixture, "short", &["password"]);
    let issued = redeem_with_password(&fixture, "cli", CORRECT, "").unwrap();
    assert_eq!(issued.permit.scopes().to_string(), SCOPES);
    assert_eq!((issued.user.id(), issued.refresh_token.is_some()), (ANNA, true));
    assert!(redeem_with_password(&fixture, "short", CORRECT, "openid offline_access").unwrap().refresh_token.is_none());
    let error = redeem_with_password(&fixture, "cli", WRONG, "").unwrap_err();
    assert_eq!(error, PasswordSignInError::WrongPassword.into());
    let scope = redeem_with_password(&fixture, "cli", CORRECT, "email").unwrap_err();
    assert!(matches!(scope, PasswordGrantError::Grant(GrantError::Issue(IssueTokenError::Scope(_)))), "{scope}");
}

#[test]
fn client_without_the_grant_type_cannot_try_a_password() {
    let fixture = setup();
    add_client(&fixture, "web", &["client_credentials"]);
    let realm = fixture.realm();
    let client = fixture.authenticate_with_secret("web").unwrap();
    let error =
        fixture.transact(|tx| begin_password_attempt(tx, &realm, &client, "anna", &caller_from(HOME_IP))).unwrap_err();
    assert_eq!(error, IssueTokenError::GrantTypeNotAllowed(GrantType::Password).into());
}

/// Makes more attempts than a guesser is allowed, with the correct password and a scope that the client does not hold.
#[test]
fn correct_password_is_not_throttled_even_if_no_token_is_issued() {
    let fixture = setup();
    add_client(&fixture, "cli", &["password"]);
    for _ in 0..200 {
        redeem_with_password(&fixture, "cli", CORRECT, "email").unwrap_err();
    }
}

fn certificate() -> CertificateIdentity {
    let der = x509_parser::pem::parse_x509_pem(PEM.as_bytes()).unwrap().1.contents;
    CertificateIdentity::from_presented(&der).unwrap()
}

#[test]
fn token_expires_with_the_certificate() {
    let fixture = setup();
    let identity = certificate();
    add_client(&fixture, "cli", &["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token"]);
    add_client(&fixture, "web", &["client_credentials"]);
    let present_certificate = |client: &str, seconds: u64| {
        let realm = fixture.realm();
        let client = fixture.authenticate_with_secret(client).unwrap();
        let audience = Audience::default();
        let ends = fixture.store.with_view(|view| Ok(view.now())).unwrap().plus_ms(seconds * 1000);
        let request = build_request(None, &audience, None);
        let presented = PresentedCertificate { certificate: &identity, expires_at: ends, fqans: None, request };
        fixture.transact(|tx| redeem_certificate(tx, &realm, &client, &presented))
    };
    assert_eq!(present_certificate("cli", 7_200).unwrap_err(), CertificateSignInError::NotLinked.into());
    let new = NewCertificate { identity: identity.clone(), label: "Grid".into(), primary: false };
    fixture.transact(|tx| user::add_certificate(tx, &vo(), ANNA, &new, Provenance::Administrator, &root())).unwrap();

    let issued = present_certificate("cli", 7_200).unwrap();
    assert_eq!(issued.permit.scopes().to_string(), "openid profile storage.read:/", "offline_access is not requested");
    assert!(issued.refresh_token.is_none());
    let token_lifetime = |issued: RedeemedGrant| {
        let signer =
            fixture.store.with_view(|view| fixture.keys.signer(view, &vo(), crate::tokens::keys::SigningAlg::Es256));
        token::issue(&issued.permit, &signer.unwrap().unwrap(), [0; 16], None).unwrap().expires_in
    };
    assert_eq!(token_lifetime(issued), 3_600);
    assert_eq!(token_lifetime(present_certificate("cli", 600).unwrap()), 600);
    let error = present_certificate("web", 600).unwrap_err();
    assert!(
        matches!(error, CertificateGrantError::Grant(GrantError::Issue(IssueTokenError::GrantTypeNotAllowed(_)))),
        "{error}"
    );
    set_active(&fixture, ANNA, false);
    assert_eq!(
        present_certificate("cli", 600).unwrap_err(),
        CertificateSignInError::UserBlocked(AccessBlocker::Suspended).into()
    );
}

#[test]
fn groups_missing_from_a_proxy_grant_no_scopes_but_still_deny() {
    // Alice is in `cms`, `cms/uscms` (2) and `cms/ALARM` (3).
    let fixture = TokenFixture::with_default_realm(SCOPES);
    let identity = certificate();
    let scopes = "openid profile email storage.read:/ iam:self.write";
    let grants = Some(vec!["urn:ietf:params:oauth:grant-type:token-exchange".to_owned()]);
    fixture.add_client("cli", scopes, ClientPatch { grant_types: grants, ..ClientPatch::default() });
    let new = NewCertificate { identity: identity.clone(), label: String::new(), primary: false };
    fixture.transact(|tx| user::add_certificate(tx, &vo(), uid(1), &new, Provenance::Administrator, &root())).unwrap();
    for (rule, selector, scope) in [
        (PolicyRule::Deny, UserSelector::AllUsers, "storage.read:/"),
        (PolicyRule::Permit, UserSelector::Group(gid(2)), "storage.read:/"),
        (PolicyRule::Deny, UserSelector::Group(gid(3)), "email"),
    ] {
        let matching = if scope == "email" { MatchingPolicy::Equal } else { MatchingPolicy::Path };
        fixture.add_policy(rule, matching, selector, Some(&[scope])).unwrap();
    }
    let issued_scopes = |proxy_groups: Option<&[&str]>| {
        let proxy_groups = proxy_groups.map(|fqans| fqans.iter().map(|text| Fqan::parse(text).unwrap()).collect());
        let realm = fixture.realm();
        let client = fixture.authenticate_with_secret("cli").unwrap();
        let audience = Audience::default();
        let ends = fixture.store.with_view(|view| Ok(view.now())).unwrap().plus_ms(600_000);
        let scopes = scope_list(scopes);
        let request = build_request(Some(&scopes), &audience, None);
        let presented =
            PresentedCertificate { certificate: &identity, expires_at: ends, fqans: proxy_groups.as_ref(), request };
        let redeemed = fixture.transact(|tx| redeem_certificate(tx, &realm, &client, &presented));
        redeemed.unwrap().permit.scopes().to_string()
    };
    assert_eq!(issued_scopes(None), "openid profile storage.read:/ iam:self.write");
    assert_eq!(issued_scopes(Some(&["/cms", "/cms/uscms"])), "openid profile storage.read:/");
    assert_eq!(issued_scopes(Some(&["/cms"])), "openid profile");
}
