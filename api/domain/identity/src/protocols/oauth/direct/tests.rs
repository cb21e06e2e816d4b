use super::*;
use crate::client::ClientPatch;
use crate::obstacle::Obstacle;
use crate::policy::{Matching, Rule, Selector};
use crate::session::testing::set_active;
use crate::signin::testing::{ANNA, HOME, from, right_hash, world};
use crate::signin::{CertificateRefused, Proof, SignInRefused};
use crate::testing::{World, root, vo};
use crate::token::IssueRefused;
use crate::token::scene::{Scene, gid, list, uid};
use crate::user::{self, CertificateIdentity, NewCertificate, Provenance};
use crate::voms::Fqan;

const PEM: &str = include_str!("../../../../testdata/person.pem");
const SCOPES: &str = "openid profile offline_access storage.read:/";

fn with_client(world: &World, id: &str, grants: &[&str]) {
    let grant_types = Some(grants.iter().map(|grant| (*grant).to_owned()).collect());
    world.client(id, SCOPES, ClientPatch { grant_types, ..ClientPatch::default() });
}

fn ask<'a>(scopes: Option<&'a ScopeList>, audience: &'a Audience, expires_in: Option<u32>) -> DirectAsk<'a> {
    DirectAsk { scopes, audience, expires_in, grant: GrantId([3; 16]), secret: &[4; 32] }
}

fn by_password(world: &World, client: &str, verified: bool, scope: &str) -> Result<Redeemed, PasswordGrantError> {
    let (realm, client) = (world.realm(), world.login(client).unwrap());
    let attempt = world.decided(|tx| begin_password(tx, &realm, &client, "anna", &from(HOME))).unwrap();
    assert_eq!(attempt.hash(), right_hash());
    let (scopes, audience) = (ScopeList::parse(scope).unwrap(), Audience::default());
    let proof = Proof { verified, rehash: None };
    let presented = PresentedPassword { attempt: &attempt, proof: &proof, ask: ask(Some(&scopes), &audience, None) };
    world.decided(|tx| redeem_password(tx, &realm, &client, &presented))
}

#[test]
fn a_password_gives_tokens_to_a_client_that_was_given_the_grant() {
    let world = world();
    with_client(&world, "cli", &["password", "refresh_token"]);
    with_client(&world, "short", &["password"]);
    let given = by_password(&world, "cli", true, "").unwrap();
    assert_eq!(given.permit.scopes().to_string(), SCOPES);
    assert_eq!((given.user.key.1, given.refresh.is_some()), (ANNA, true));
    assert!(by_password(&world, "short", true, "openid offline_access").unwrap().refresh.is_none());
    let wrong = by_password(&world, "cli", false, "").unwrap_err();
    assert_eq!(wrong, SignInRefused::WrongPassword.into());
    let scope = by_password(&world, "cli", true, "email").unwrap_err();
    assert!(matches!(scope, PasswordGrantError::Grant(GrantRefused::Refused(IssueRefused::Scope(_)))), "{scope}");
}

#[test]
fn a_client_without_the_grant_tries_no_password() {
    let world = world();
    with_client(&world, "web", &["client_credentials"]);
    let (realm, client) = (world.realm(), world.login("web").unwrap());
    let refused = world.decided(|tx| begin_password(tx, &realm, &client, "anna", &from(HOME))).unwrap_err();
    assert_eq!(refused, IssueRefused::Grant(GrantType::Password).into());
}

/// Makes more attempts than a guesser is allowed, with the correct password and a scope that the client does not hold.
#[test]
fn a_right_password_is_no_guess_even_if_there_is_no_token() {
    let world = world();
    with_client(&world, "cli", &["password"]);
    for _ in 0..200 {
        by_password(&world, "cli", true, "email").unwrap_err();
    }
}

fn certificate() -> CertificateIdentity {
    let der = x509_parser::pem::parse_x509_pem(PEM.as_bytes()).unwrap().1.contents;
    CertificateIdentity::presented(&der).unwrap()
}

#[test]
fn a_certificate_gives_a_token_that_ends_with_it() {
    let (world, shown) = (world(), certificate());
    with_client(&world, "cli", &["urn:ietf:params:oauth:grant-type:token-exchange", "refresh_token"]);
    with_client(&world, "web", &["client_credentials"]);
    let give = |client: &str, seconds: u64| {
        let (realm, client, audience) = (world.realm(), world.login(client).unwrap(), Audience::default());
        let ends = world.store.look(|view| Ok(view.now())).unwrap().plus_ms(seconds * 1000);
        let ask = ask(None, &audience, None);
        let presented = PresentedCertificate { certificate: &shown, ends, held: None, ask };
        world.decided(|tx| redeem_certificate(tx, &realm, &client, &presented))
    };
    assert_eq!(give("cli", 7_200).unwrap_err(), CertificateRefused::NotLinked.into());
    let new = NewCertificate { identity: shown.clone(), label: "Grid".into(), primary: false };
    world.decided(|tx| user::add_certificate(tx, &vo(), ANNA, &new, Provenance::Administrator, &root())).unwrap();

    let given = give("cli", 7_200).unwrap();
    assert_eq!(given.permit.scopes().to_string(), "openid profile storage.read:/", "no refresh token is asked for");
    assert!(given.refresh.is_none());
    let lifetime = |given: Redeemed| {
        let signer = world.store.look(|view| world.keys.signer(view, &vo(), crate::keys::SigningAlg::Es256));
        token::issue(&given.permit, &signer.unwrap().unwrap(), [0; 16], None).unwrap().expires_in
    };
    assert_eq!(lifetime(given), 3_600);
    assert_eq!(lifetime(give("cli", 600).unwrap()), 600);
    let refused = give("web", 600).unwrap_err();
    assert!(
        matches!(refused, CertificateGrantError::Grant(GrantRefused::Refused(IssueRefused::Grant(_)))),
        "{refused}"
    );
    set_active(&world, ANNA, false);
    assert_eq!(give("cli", 600).unwrap_err(), CertificateRefused::Stopped(Obstacle::Suspended).into());
}

#[test]
fn groups_that_a_proxy_does_not_name_give_no_scopes_but_still_deny_some() {
    // Alice is in `cms`, `cms/uscms` (2) and `cms/ALARM` (3).
    let (scene, shown) = (Scene::plain(SCOPES), certificate());
    let scopes = "openid profile email storage.read:/ iam:self.write";
    let grants = Some(vec!["urn:ietf:params:oauth:grant-type:token-exchange".to_owned()]);
    scene.client("cli", scopes, ClientPatch { grant_types: grants, ..ClientPatch::default() });
    let new = NewCertificate { identity: shown.clone(), label: String::new(), primary: false };
    scene.decided(|tx| user::add_certificate(tx, &vo(), uid(1), &new, Provenance::Administrator, &root())).unwrap();
    for (rule, whom, scope) in [
        (Rule::Deny, Selector::Everybody, "storage.read:/"),
        (Rule::Permit, Selector::Group(gid(2)), "storage.read:/"),
        (Rule::Deny, Selector::Group(gid(3)), "email"),
    ] {
        let matching = if scope == "email" { Matching::Equal } else { Matching::Path };
        scene.policy(rule, matching, whom, Some(&[scope])).unwrap();
    }
    let given = |held: Option<&[&str]>| {
        let held = held.map(|fqans| fqans.iter().map(|text| Fqan::parse(text).unwrap()).collect());
        let (realm, client, audience) = (scene.realm(), scene.login("cli").unwrap(), Audience::default());
        let (ends, scopes) = (scene.store.look(|view| Ok(view.now())).unwrap().plus_ms(600_000), list(scopes));
        let ask = ask(Some(&scopes), &audience, None);
        let presented = PresentedCertificate { certificate: &shown, ends, held: held.as_ref(), ask };
        let redeemed = scene.decided(|tx| redeem_certificate(tx, &realm, &client, &presented));
        redeemed.unwrap().permit.scopes().to_string()
    };
    assert_eq!(given(None), "openid profile storage.read:/ iam:self.write");
    assert_eq!(given(Some(&["/cms", "/cms/uscms"])), "openid profile storage.read:/");
    assert_eq!(given(Some(&["/cms"])), "openid profile");
}
