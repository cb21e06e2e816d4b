//! Tests policy decisions against a model that follows the documented rules literally.

use super::{MatchingPolicy, PolicyRule, UserSelector};
use crate::testing::new_realm;
use crate::tokens::token::testing::{TokenFixture, gid, uid};

const SCOPES: [&str; 6] =
    ["openid", "profile", "compute.read", "storage.read:/atlas", "storage.read:/atlas/x", "storage.read:/atlas2"];

/// Returns selectors that apply to Alice, who is in groups 1, 2 and 3, and some that do not.
fn selectors() -> [UserSelector; 6] {
    [
        UserSelector::Account(uid(1)),
        UserSelector::Account(uid(2)),
        UserSelector::Group(gid(1)),
        UserSelector::Group(gid(2)),
        UserSelector::Group(gid(4)),
        UserSelector::AllUsers,
    ]
}

const SCOPE_LISTS: [(MatchingPolicy, Option<&[&str]>); 6] = [
    (MatchingPolicy::Equal, None),
    (MatchingPolicy::Equal, Some(&["profile", "storage.read:/atlas"])),
    (MatchingPolicy::Equal, Some(&["openid", "compute.read"])),
    (MatchingPolicy::Path, Some(&["storage.read:/atlas"])),
    (MatchingPolicy::Regexp, Some(&["storage\\.read:.*", "p.*"])),
    (MatchingPolicy::Path, Some(&["storage.read:/"])),
];

type ModelPolicy = (PolicyRule, UserSelector, (MatchingPolicy, Option<&'static [&'static str]>));

/// A small deterministic random generator, so that every run tests the same combinations.
struct TestRng(u64);

impl TestRng {
    fn pick<T: Copy>(&mut self, from: &[T]) -> T {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        from[usize::try_from(self.0 >> 33).unwrap() % from.len()]
    }
}

fn model_matches(matching: MatchingPolicy, scopes: Option<&[&str]>, requested: &str) -> bool {
    let Some(scopes) = scopes else { return true };
    scopes.iter().any(|scope| match matching {
        MatchingPolicy::Equal => *scope == requested,
        MatchingPolicy::Path => {
            requested == *scope || requested.starts_with(&format!("{}/", scope.trim_end_matches('/')))
        }
        MatchingPolicy::Regexp => match *scope {
            "p.*" => requested.starts_with('p'),
            _ => requested.starts_with("storage.read:"),
        },
    })
}

fn model_granted_scopes(policies: &[ModelPolicy]) -> Vec<&'static str> {
    let selector_level = |selector| match selector {
        UserSelector::Account(id) if id == uid(1) => Some(0),
        UserSelector::Group(id) if id != gid(4) => Some(1),
        UserSelector::AllUsers => Some(2),
        _ => None,
    };
    let is_granted = |scope: &&'static str| {
        if *scope == "openid" {
            return true;
        }
        for current_level in 0..3 {
            let has_matching_policy = |rule| {
                let mut candidates = policies.iter();
                candidates.any(|(policy_rule, policy_selector, (matching, policy_scopes))| {
                    *policy_rule == rule
                        && selector_level(*policy_selector) == Some(current_level)
                        && model_matches(*matching, *policy_scopes, scope)
                })
            };
            if has_matching_policy(PolicyRule::Deny) {
                return false;
            }
            if has_matching_policy(PolicyRule::Permit) {
                return true;
            }
        }
        false
    };
    SCOPES.into_iter().filter(is_granted).collect()
}

#[test]
fn two_hundred_combinations_match_the_model() {
    let mut rng = TestRng(7);
    let mut empty = 0;
    let mut full = 0;
    for round in 0..200 {
        let fixture = TokenFixture::new(&new_realm("vo"), "openid profile compute.read storage.read:/");
        fixture.add_user(2, "bob");
        fixture.add_group(4, "lhcb", None);
        fixture.delete_policy(1);
        let mut policies: Vec<ModelPolicy> = Vec::new();
        for _ in 0..rng.pick(&[0, 1, 2, 3, 5, 8]) {
            let entry =
                (rng.pick(&[PolicyRule::Permit, PolicyRule::Deny]), rng.pick(&selectors()), rng.pick(&SCOPE_LISTS));
            let (rule, policy_selector, (matching, scopes)) = entry;
            if fixture.add_policy(rule, matching, policy_selector, scopes).is_ok() {
                policies.push(entry);
            }
        }
        let granted = fixture.explain("app", 1, &SCOPES.join(" ")).outcome.unwrap();
        let expected = model_granted_scopes(&policies);
        assert_eq!(granted.to_string(), expected.join(" "), "round {round}: {policies:?}");
        empty += usize::from(expected.len() == 1);
        full += usize::from(expected.len() == SCOPES.len());
    }
    assert!(empty > 10 && full > 10, "too few empty or full results: {empty} {full}");
}

/// The two examples from INDIGO IAM's documentation: only one group may write, and one user has no access there.
#[test]
fn the_documented_examples_hold() {
    let fixture = TokenFixture::with_default_realm("openid storage.read:/ storage.write:/");
    let is_granted =
        |user| fixture.explain("app", user, "openid storage.read:/ storage.write:/x").outcome.unwrap().to_string();
    fixture.add_user(2, "bob");
    let write = Some(&["storage.write:/"][..]);
    fixture.add_policy(PolicyRule::Deny, MatchingPolicy::Path, UserSelector::AllUsers, write).unwrap();
    fixture.add_policy(PolicyRule::Permit, MatchingPolicy::Path, UserSelector::Group(gid(1)), write).unwrap();
    assert_eq!(is_granted(1), "openid storage.read:/ storage.write:/x");
    assert_eq!(is_granted(2), "openid storage.read:/");
    fixture
        .add_policy(PolicyRule::Deny, MatchingPolicy::Regexp, UserSelector::Account(uid(1)), Some(&["storage\\..*"]))
        .unwrap();
    assert_eq!(is_granted(1), "openid");
    assert_eq!(is_granted(2), "openid storage.read:/");
}
