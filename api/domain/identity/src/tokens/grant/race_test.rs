//! Tests that a revocation on one replica conflicts with the concurrent issuance of a code or token on another. One of
//! the two is evaluated again and sees the other.

use raft_store_core::{Tx, TxDecision};

use super::*;
use crate::TxResult;
use crate::authentication::{password, session};
use crate::clients::client;
use crate::ids::GroupId;
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture, WEB_QUERY};
use crate::protocols::oauth::authorize::{AuthorizeContext, CodeSeed, ConsentSource, approve};
use crate::protocols::oauth::code::PresentedCode;
use crate::protocols::oauth::refresh::PresentedRefresh;
use crate::protocols::oauth::{code, refresh};
use crate::realms::realm;
use crate::testing::{id, root, vo};
use crate::tokens::audience::Audience;
use crate::tokens::consent;
use crate::tokens::consent::ConsentDuration;
use crate::tokens::scope_policy::{self, PolicyFields, PolicyRule};
use crate::users::group::{self, NewGroup};
use crate::users::user;
use crate::users::user::Provenance;

fn expect_commit<T, E: std::fmt::Debug>(result: TxResult<T, E>) -> Result<TxDecision<()>, AbortError> {
    match result? {
        TxDecision::Commit(Ok(_)) => Ok(TxDecision::Commit(())),
        TxDecision::NoWrite(Ok(_)) => panic!("expected a write"),
        TxDecision::Commit(Err(error)) | TxDecision::NoWrite(Err(error)) => panic!("{error:?}"),
    }
}

type NamedWrite<'a> = (&'a str, &'a dyn Fn(&mut Tx<'_>) -> Result<TxDecision<()>, AbortError>);

#[test]
fn revocation_conflicts_with_concurrent_issuance() {
    let flow = FlowFixture::new();
    flow.approve(WEB_QUERY, Some(("openid profile offline_access", ConsentDuration::UntilRevoked))).unwrap();
    let token = flow.issue_refresh_token("web");
    let unused = flow.issue_code(WEB_QUERY);
    let realm = flow.fixture.realm();
    let client = flow.authenticate_client("web");
    let request = flow.parse_request(WEB_QUERY);
    let audience = Audience::default();
    let group = GroupId([7; 16]);
    let new = NewGroup { id: group, name: "cms".into(), ..NewGroup::default() };
    flow.fixture.transact(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
    let provenance = Provenance::Administrator;
    flow.fixture.transact(|tx| group::add_member(tx, &vo(), ANNA, group, None, provenance, &root())).unwrap();
    let deny = PolicyFields { rule: PolicyRule::Deny, ..PolicyFields::permit_all() };

    let ends: [NamedWrite<'_>; 9] = [
        ("suspension", &|tx| expect_commit(user::suspend(tx, &vo(), ANNA, &root()))),
        ("deletion", &|tx| expect_commit(user::delete(tx, &vo(), ANNA, &root()))),
        ("another password", &|tx| expect_commit(password::set(tx, &vo(), ANNA, &password::dummy_hash(), &root()))),
        ("end of the realm's tokens", &|tx| token::revoke_all(tx, &vo(), &root())),
        ("disabled client", &|tx| expect_commit(client::set_active(tx, &vo(), &id("web"), false, &root()))),
        ("deleted client", &|tx| expect_commit(client::delete(tx, &vo(), &id("web"), &root()))),
        ("removed approval", &|tx| expect_commit(consent::revoke(tx, &vo(), ANNA, &id("web"), &root()))),
        ("left group", &|tx| expect_commit(group::remove_member(tx, &vo(), ANNA, group, &root()))),
        ("new policy", &|tx| expect_commit(scope_policy::create(tx, &vo(), &deny, &root()))),
    ];
    let issues: [NamedWrite<'_>; 3] = [
        ("a code that is issued", &|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            let session = session::validate(tx, &vo(), &flow.session.get())?.unwrap();
            let context = AuthorizeContext { request: &request, session: Some(&session), login_after_ms: None };
            expect_commit(approve(
                tx,
                &realm,
                &context,
                ConsentSource::Existing,
                &CodeSeed { code: [9; 32], grant: [9; 16] },
                &root(),
            ))
        }),
        ("a code that is redeemed", &|tx| {
            let presented = PresentedCode {
                code: &unused,
                redirect_uri: Some("https://rp.example/cb"),
                verifier: None,
                audience: &audience,
                expires_in: None,
                refresh_secret: &[9; 32],
            };
            expect_commit(code::redeem(tx, &realm, &client, &presented, &root()))
        }),
        ("a refresh", &|tx| {
            let presented =
                PresentedRefresh { token: &token, scopes: None, audience: &audience, expires_in: None, seed: &[9; 32] };
            expect_commit(refresh::redeem(tx, &realm, &client, &presented, &root()))
        }),
    ];
    for (description, end) in ends {
        for (issued, issue) in issues {
            assert!(flow.fixture.has_conflict(end, issue), "{description} and {issued}");
        }
    }
}
