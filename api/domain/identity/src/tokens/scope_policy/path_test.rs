//! Tests that a policy that denies a path cannot be bypassed by another spelling, a parent directory or a stronger
//! scope.

use super::*;
use crate::testing::{root, vo};
use crate::tokens::token::testing::{TokenFixture, uid};

fn granted_scopes(fixture: &TokenFixture, scopes: &str) -> String {
    fixture.explain("app", 1, scopes).outcome.unwrap().to_string()
}

#[test]
fn a_denial_covers_every_encoding_of_its_path() {
    let spellings_of_paths: [&[&str]; 3] = [
        &["/secret", "/s%65cret", "/%73%65%63%72%65%74/"],
        &["/caf%c3%a9", "/caf%C3%A9", "/c%61f%C3%a9"],
        &["/a=b%20c", "/a%3Db%20c", "/a%3db%20c"],
    ];
    for matching in [MatchingPolicy::Equal, MatchingPolicy::Path, MatchingPolicy::Regexp] {
        for spellings in spellings_of_paths {
            let fixture = TokenFixture::with_default_realm("storage.read:/");
            let denied = format!("storage.read:{}", spellings[0]);
            fixture.add_policy(PolicyRule::Deny, matching, UserSelector::AllUsers, Some(&[&denied])).unwrap();
            for path in spellings {
                let requested = format!("storage.read:{path} storage.read:/p%75blic");
                assert_eq!(granted_scopes(&fixture, &requested), "storage.read:/public", "{matching:?} {path}");
            }
        }
    }
}

#[test]
fn parent_directories_are_denied_only_with_block_parents() {
    let requested =
        "storage.read:/ storage.read:/c%6ds storage.read:/cms/secret/a storage.read:/cms/sec storage.modify:/";
    let deny_policy = |block_parents| PolicyFields {
        rule: PolicyRule::Deny,
        matching: MatchingPolicy::Path,
        scopes: Some(vec!["storage.read:/cms/secret".into()]),
        block_parents,
        ..PolicyFields::permit_all()
    };
    for (block_parents, parents) in [(false, "storage.read:/ storage.read:/cms "), (true, "")] {
        let fixture = TokenFixture::with_default_realm("storage.read:/ storage.modify:/");
        fixture.transact(|tx| create(tx, &vo(), &deny_policy(block_parents), &root())).unwrap();
        assert_eq!(granted_scopes(&fixture, requested), format!("{parents}storage.read:/cms/sec storage.modify:/"));
        assert_eq!(deny_policy(block_parents).leaves_parents_open(), !block_parents);
    }
    let block_parents = true;
    let permission = PolicyFields { rule: PolicyRule::Permit, ..deny_policy(block_parents) };
    assert_eq!(permission.validate(), Err(InvalidPolicyError::BlockParentsNotApplicable));
}

#[test]
fn a_denial_covers_the_scope_that_implies_the_denied_one() {
    for matching in [MatchingPolicy::Equal, MatchingPolicy::Path, MatchingPolicy::Regexp] {
        for (weak, strong) in [("storage.create", "storage.modify"), ("storage.poll", "storage.stage")] {
            let fixture = TokenFixture::with_default_realm(&format!("{weak}:/ {strong}:/"));
            let add_policy = |rule, selector, scope: &str| {
                fixture.add_policy(rule, matching, selector, Some(&[scope])).unwrap();
            };
            add_policy(PolicyRule::Deny, UserSelector::AllUsers, &format!("{weak}:/x"));
            add_policy(PolicyRule::Deny, UserSelector::AllUsers, &format!("{strong}:/y"));
            let others = format!("{weak}:/y {strong}:/z");
            assert_eq!(granted_scopes(&fixture, &format!("{strong}:/x {strong}:/x;a {others}")), others);

            let requested = format!("{strong}:/x {others}");
            add_policy(PolicyRule::Permit, UserSelector::Account(uid(1)), &format!("{weak}:/x"));
            assert_eq!(granted_scopes(&fixture, &requested), others, "a permit covers no stronger scope");
            add_policy(PolicyRule::Permit, UserSelector::Account(uid(1)), &format!("{strong}:/x"));
            assert_eq!(granted_scopes(&fixture, &requested), requested, "an earlier level still decides");
        }
    }
}
